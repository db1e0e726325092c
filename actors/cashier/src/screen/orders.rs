//! What a cashier can do with a customer's order, and what the screen shows after each of these.

use domain::customer_order::{CustomerOrderStatus, CustomerOrderSummary};
use messages::v1::orders::{CollectedGoods, CustomerOrderCommand};
use messages::v1::till::{Printout, TillCommand, TillReply};
use tui::input::ScreenEffect;

use super::{
    CashierOverlay, Confirmation, FormDialog, FormKind, InfoDialog, ListChoices, ListDialog, Notice, Screen, ScreenPage,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OrderChoice {
    CollectAll,
    CollectPart,
    TakeDeposit,
    /// Let the deposit of an order that has ended pay for other goods, or for a fee.
    SpendDeposit,
    RefundDeposit,
    Print,
    Cancel,
}

impl OrderChoice {
    /// Lists what can be done with the order now.
    pub(crate) fn all_for(order: &CustomerOrderSummary) -> Vec<OrderChoice> {
        let is_open = order.status == CustomerOrderStatus::Open;
        let has_deposit = order.deposit.is_positive();
        let choices = [
            (OrderChoice::CollectAll, is_open),
            (OrderChoice::CollectPart, is_open),
            (OrderChoice::TakeDeposit, is_open && order.balance.is_positive()),
            (OrderChoice::RefundDeposit, has_deposit),
            (OrderChoice::SpendDeposit, has_deposit && !is_open),
            (OrderChoice::Print, true),
            (OrderChoice::Cancel, is_open),
        ];
        choices.into_iter().filter(|(_, is_offered)| *is_offered).map(|(choice, _)| choice).collect()
    }

    /// Returns the key of its text.
    pub(crate) fn text(self) -> &'static str {
        match self {
            OrderChoice::CollectAll => "order-collect-all",
            OrderChoice::CollectPart => "order-collect-part",
            OrderChoice::TakeDeposit => "order-take-deposit",
            OrderChoice::SpendDeposit => "order-spend",
            OrderChoice::RefundDeposit => "order-refund",
            OrderChoice::Print => "order-print",
            OrderChoice::Cancel => "order-cancel",
        }
    }
}

impl CashierOverlay {
    pub(super) fn show_order_result(&mut self, command: &CustomerOrderCommand, reply: TillReply) {
        let order = reply.order.map(|order| ScreenPage::List(ListDialog::of(ListChoices::Order(order))));
        let matches = reply.orders.map(|orders| ScreenPage::List(ListDialog::of(ListChoices::Orders(orders))));
        self.page = match command {
            CustomerOrderCommand::Place(new) if new.deposit.is_positive() => ScreenPage::Payment,
            CustomerOrderCommand::PayDeposit { .. } | CustomerOrderCommand::RefundDeposit { .. } => ScreenPage::Payment,
            CustomerOrderCommand::Collect { .. } if !reply.notes.is_empty() => {
                ScreenPage::Report { report: InfoDialog::ToScan(reply.notes), from: 0 }
            }
            CustomerOrderCommand::Find { .. } | CustomerOrderCommand::Cancel { .. } => {
                order.or(matches).unwrap_or_default()
            }
            CustomerOrderCommand::Place(_)
            | CustomerOrderCommand::Collect { .. }
            | CustomerOrderCommand::Print { .. } => ScreenPage::Base,
        };
        self.notice = match command {
            CustomerOrderCommand::Place(_) if reply.printout == Some(Printout::Printed) => {
                Some(Notice::Plain("done-order"))
            }
            CustomerOrderCommand::Place(_) => Some(Notice::Plain("done-order-unprinted")),
            CustomerOrderCommand::Collect { goods: CollectedGoods::Scanned, .. } => Some(Notice::Plain("done-collect")),
            CustomerOrderCommand::Print { .. } => Some(Notice::Plain("done-order-printed")),
            _ => None,
        };
    }
}

impl Screen {
    pub(super) fn choose_for_order(
        &mut self,
        order: CustomerOrderSummary,
        choice: OrderChoice,
    ) -> Option<ScreenEffect> {
        let number = order.number.clone();
        let command = match choice {
            OrderChoice::CollectAll => CustomerOrderCommand::Collect { number, goods: CollectedGoods::All },
            OrderChoice::CollectPart | OrderChoice::SpendDeposit => {
                CustomerOrderCommand::Collect { number, goods: CollectedGoods::Scanned }
            }
            OrderChoice::Print => CustomerOrderCommand::Print { number },
            OrderChoice::Cancel => return self.open(ScreenPage::Ask(Confirmation::CancelOrder(Box::new(order)))),
            OrderChoice::TakeDeposit => {
                return self
                    .open(ScreenPage::Form(FormDialog { subject: number, ..FormDialog::new(FormKind::Deposit) }));
            }
            OrderChoice::RefundDeposit => {
                let form = FormDialog::prefilled(FormKind::RefundDeposit, &order.deposit.to_string());
                return self.open(ScreenPage::Form(FormDialog { subject: number, ..form }));
            }
        };
        self.overlay.page = ScreenPage::Base;
        self.send_by_hand(TillCommand::Order(command))
    }
}
