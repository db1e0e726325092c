//! Store credit is an exchange of goods for their worth on a gift card, so the books and the card's balance follow it.

use domain::ids::ReceiptId;
use domain::loyalty::gift::gift_number;
use domain::money::Money;
use domain::receipt::{NewLine, OpenReceipt, ReceiptInput, ReceiptKind};
use domain::tender::TenderKind;
use messages::v1::receipt::FoundReceipt;
use messages::v1::settings::Loyalty;
use messages::v1::till::{PromptAnswer, ReturnLine, TillError, TillReply};
use receipt_text::{MoneyLine, Voucher};

use super::exchange::{cancel_exchange, count_unrounded};
use super::finding::sale;
use super::refunds::{refundable, require_not_on_credit};
use super::{ReturnPurpose, permit_refund};
use crate::ReceiptHook;
use crate::payment::accounts::{check_cashier_limits_of, check_load};
use crate::sale::draft::ReceiptDraft;
use crate::sale::goods::{account_load_line, money_line};
use crate::till::Till;
use crate::till_state::refused;

impl Till {
    pub(crate) async fn give_store_credit(
        &mut self,
        of: ReceiptId,
        lines: &[ReturnLine],
    ) -> Result<TillReply, TillError> {
        // The command comes here a second time if its payment has failed.
        let code = MoneyLine::StoreCredit.code();
        let is_begun = |open: &OpenReceipt| open.live_lines().any(|line| line.code.0 == code);
        if !self.till_state.receipt().is_some_and(is_begun) {
            self.till_state.may_sell()?;
            self.till_state.require_no_receipt()?;
            let found = sale(&self.till_state, of).await?;
            let mut returned = self.draft_return(&found, lines, ReturnPurpose::Exchange).await?;
            count_unrounded(&self.till_state, &mut returned).map_err(refused)?;
            require_not_on_credit(
                &found.receipt,
                &refundable(&self.till_state, &found).await?,
                returned.receipt.due(),
            )?;
            let credit = money_line(&self.till_state, MoneyLine::StoreCredit, returned.receipt.due());
            let mut answers = self.dialogue.answers.clone();
            let is_voucher = answers.gift.as_deref() == Some(PromptAnswer::VOUCHER);
            if is_voucher {
                answers.gift = Some(gift_number(&self.till_state.section::<Loyalty>().gift.prefix, rand::random()));
            }
            let mut credit = account_load_line(&self.till_state, &answers, credit)?;
            check_load(&self.till_state, &mut credit).await?;
            Box::pin(self.ask_for_approvals(&found, &credit)).await?;

            self.exchange(of, lines).await?;
            if let Some(number) = answers.gift.filter(|_| is_voucher) {
                Box::pin(self.print_voucher(&credit, number)).await?;
            }
            self.till_state.record(&ReceiptInput::Add(vec![credit])).await?;
        }
        self.participants.change(&mut self.till_state, ReceiptHook::Paying).await?;
        self.pay(TenderKind::Cash, Money::ZERO, None).await
    }

    /// Asks for all that paying will need, so that a refusal leaves neither an open exchange nor a voucher without money.
    /// The approvals are only used up by the payment.
    async fn ask_for_approvals(&mut self, found: &FoundReceipt, credit: &NewLine) -> Result<(), TillError> {
        let till_state = &mut self.till_state;
        let operator = till_state.signed_on()?.number.clone();
        let mut sale = ReceiptDraft::open(till_state.opening(ReceiptKind::Sale, operator, None)?);
        sale.decide(&ReceiptInput::Add(vec![credit.clone()])).map_err(refused)?;
        permit_refund(till_state, found, sale.receipt.total()).await?;
        check_cashier_limits_of(till_state, &sale.receipt, &[]).await.map(drop)
    }

    /// A voucher is a gift card on paper, and no other paper has its number. So it is printed before it is loaded, and
    /// the goods do not come back if that fails.
    async fn print_voucher(&mut self, credit: &NewLine, number: String) -> Result<(), TillError> {
        let till_state = &self.till_state;
        let voucher = Voucher {
            store: &till_state.settings.store,
            title: &credit.name,
            amount: credit.amount.unwrap_or_default(),
            number: &number,
            valid_until: credit.traits.load.as_ref().and_then(|load| load.valid_until),
        };
        let slip = receipt_text::voucher_slip(&till_state.section(), &voucher, &self.devices.paper(till_state));
        let printed = self.devices.print_slip(till_state, slip).await;
        if printed.is_err() {
            cancel_exchange(&mut self.till_state).await?;
            self.drop_unused_sale().await?;
        }
        printed.map(drop)
    }
}
