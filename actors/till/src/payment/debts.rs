//! Takes money for what a customer has bought on credit, at this store or any other.

use domain::money::Money;
use domain::receipt::account::AccountLoad;
use domain::receipt::{ReceiptInput, ReceiptKind};
use domain::sale_error::SaleError;
use domain::tender::Wallet;
use messages::v1::accounts::Identification;
use messages::v1::till::{TillError, TillPrompt, TillReply};

use crate::payment::accounts::{customer_digits, declined};
use crate::sale::draft::ReceiptDraft;
use crate::sale::goods::money_line;
use crate::storage::store::TillChanges;
use crate::till::Till;
use crate::till_state::refused;
use receipt_text::MoneyLine;

impl Till {
    /// Opens the receipt, which is then paid like a sale.
    pub(crate) async fn pay_debt(&mut self, number: &str, amount: Option<Money>) -> Result<TillReply, TillError> {
        let Till { till_state, accounts, dialogue, .. } = self;
        till_state.require_no_receipt()?;
        let number = customer_digits(number).map_err(refused)?;
        let customer = match accounts.fetch_balances(till_state, number.clone()).await {
            // A store that is cut off knows neither what was bought nor what was paid elsewhere.
            Some(Identification::Customer(customer)) if customer.online => customer,
            Some(Identification::Declined(decline)) => return Err(declined(&decline)),
            _ => return Err(refused(SaleError::AccountsUnreachable)),
        };
        let account = customer.wallets.iter().find(|state| state.wallet == Wallet::Credit);
        let owed = account.and_then(|account| account.owed);
        let owed = owed.ok_or_else(|| refused(SaleError::NoDebt))?;

        let Some(amount) = amount.or(dialogue.answers.price) else {
            return Err(TillError::Asks(TillPrompt::Debt { name: customer.name, owed }));
        };
        if !amount.is_positive() {
            return Err(refused(SaleError::AmountNotPositive));
        }
        if amount > owed {
            return Err(refused(SaleError::OverDebt { owed }));
        }

        let mut line = money_line(till_state, MoneyLine::Debt, amount);
        line.traits.load =
            Some(AccountLoad { wallet: Wallet::Credit, number: number.clone(), points: None, valid_until: None });
        let operator = till_state.signed_on()?.number.clone();
        let mut draft = ReceiptDraft::open(till_state.opening(ReceiptKind::Sale, operator, None)?);
        draft.decide(&ReceiptInput::Customer { number }).map_err(refused)?;
        draft.decide(&ReceiptInput::Add(vec![line])).map_err(refused)?;
        till_state.commit(TillChanges::of(draft.records)).await?;
        Ok(dialogue.added(till_state, Some(1)))
    }
}
