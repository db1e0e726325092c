//! Takes money for what a customer has bought on credit, at this store or any other.

use domain::money::Money;
use domain::receipt::account::AccountLoad;
use domain::receipt::{OpenReceipt, ReceiptInput, ReceiptKind, ReceiptState};
use domain::sale_error::SaleError;
use domain::tender::Wallet;
use messages::v1::accounts::Identification;
use messages::v1::till::{TillError, TillPrompt, TillReply};

use crate::payment::accounts::{TillAccounts, declined};
use crate::sale::draft::ReceiptDraft;
use crate::sale::goods::money_line;
use crate::storage::store::TillChanges;
use crate::till::Till;
use crate::till_state::{TillState, refused};
use receipt_text::MoneyLine;

struct Debt {
    name: String,
    owed: Money,
}

async fn read_debt(till_state: &mut TillState, accounts: &mut TillAccounts, number: &str) -> Result<Debt, TillError> {
    let customer = match accounts.fetch_balances(till_state, number.to_owned()).await {
        // A store that is cut off knows neither what was bought nor what was paid elsewhere.
        Some(Identification::Customer(customer)) if customer.online => customer,
        Some(Identification::Declined(decline)) => return Err(declined(&decline)),
        _ => return Err(refused(SaleError::AccountsUnreachable)),
    };
    let owed = customer.wallets.iter().find(|state| state.wallet == Wallet::Credit).and_then(|account| account.owed);
    Ok(Debt { name: customer.name, owed: owed.ok_or_else(|| refused(SaleError::NoDebt))? })
}

impl Till {
    /// Another till may have taken the debt since this receipt was opened. A line that has gone since does not stop it.
    pub(crate) async fn require_debt_unpaid(&mut self) -> Result<(), TillError> {
        let unpaid = self.till_state.receipt().filter(|receipt| *receipt.state() == ReceiptState::Open);
        let payment = unpaid.into_iter().flat_map(OpenReceipt::live_lines).find_map(|line| {
            let load = line.traits.load.as_ref().filter(|load| load.wallet == Wallet::Credit)?;
            Some((load.number.clone(), line.amount))
        });
        let Some((number, amount)) = payment else { return Ok(()) };
        match read_debt(&mut self.till_state, &mut self.accounts, &number).await {
            Ok(Debt { owed, .. }) if amount > owed => Err(refused(SaleError::OverDebt { owed })),
            Err(error) if error.code() == SaleError::NoDebt.code() => Err(error),
            _ => Ok(()),
        }
    }

    /// Opens the receipt, which is then paid like a sale.
    pub(crate) async fn pay_debt(&mut self, number: &str, amount: Option<Money>) -> Result<TillReply, TillError> {
        let Till { till_state, accounts, dialogue, .. } = self;
        till_state.require_no_receipt()?;
        let number = crate::customers::number_on_receipt(till_state, number).await?;
        let Debt { name, owed } = read_debt(till_state, accounts, &number).await?;

        let Some(amount) = amount.or(dialogue.answers.price) else {
            return Err(TillError::Asks(TillPrompt::Debt { name, owed }));
        };
        if !amount.is_positive() {
            return Err(refused(SaleError::AmountNotPositive));
        }
        if amount > owed {
            return Err(refused(SaleError::OverDebt { owed }));
        }

        let mut line = money_line(till_state, MoneyLine::Debt, amount);
        line.traits.load = Some(AccountLoad::new(Wallet::Credit, number.clone()));
        let operator = till_state.signed_on()?.number.clone();
        let mut draft = ReceiptDraft::open(till_state.opening(ReceiptKind::Sale, operator, None)?);
        draft.decide(&ReceiptInput::Customer { number }).map_err(refused)?;
        draft.decide(&ReceiptInput::Add(vec![line])).map_err(refused)?;
        till_state.commit(TillChanges::of(draft.records)).await?;
        Ok(dialogue.added(till_state, Some(1)))
    }
}
