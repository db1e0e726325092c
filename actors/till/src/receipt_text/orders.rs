//! The slip of a customer's order, and the names of the lines that move a deposit or pay off a debt.

use domain::customer_order::{CustomerOrderKind, CustomerOrderStatus, CustomerOrderView};
use messages::v1::settings::ReceiptText;
use messages::v1::till::Slip;

use super::PrintContext;
use super::words::{DEPOSIT, NO_RECEIPT, SlipLocalizer, TRAINING, Translations};

const DEPOSIT_FOR: Translations = ["Deposit for order", "Аванс по заказу", "Аванс за замовленням"];
const DEBT: Translations = ["Payment on account", "Погашение долга", "Погашення боргу"];
const VALID_UNTIL: Translations = ["Valid until", "Действует до", "Діє до"];
const COLLECT_BY: Translations = ["Collect by", "Забрать до", "Забрати до"];
const HANDED_OVER: Translations = ["handed over", "выдано", "видано"];
const CANCELLED: Translations = ["CANCELLED", "ОТМЕНЁН", "СКАСОВАНО"];
const TOTAL: Translations = ["Total with tax", "Итого с налогами", "Разом із податками"];
const BALANCE: Translations = ["Left to pay", "Осталось оплатить", "Залишилося сплатити"];

#[derive(Clone, Copy)]
pub(crate) enum MoneyLine<'a> {
    /// It has the number of the order.
    Deposit(&'a str),
    Debt,
}

impl MoneyLine<'_> {
    /// Exports and programs know the line by it.
    pub(crate) fn code(self) -> &'static str {
        match self {
            MoneyLine::Deposit(_) => "order-deposit",
            MoneyLine::Debt => "debt-payment",
        }
    }

    pub(crate) fn name(self, language: &str) -> String {
        let l10n = SlipLocalizer::of(language);
        match self {
            MoneyLine::Deposit(number) => format!("{} {number}", l10n.tr(DEPOSIT_FOR)),
            MoneyLine::Debt => l10n.tr(DEBT).to_owned(),
        }
    }
}

fn title(kind: CustomerOrderKind) -> Translations {
    match kind {
        CustomerOrderKind::Quote => ["QUOTE", "ПРЕДЛОЖЕНИЕ", "ПРОПОЗИЦІЯ"],
        CustomerOrderKind::Order => ["ORDER", "ЗАКАЗ", "ЗАМОВЛЕННЯ"],
        CustomerOrderKind::Layaway => ["LAYAWAY", "ОТЛОЖЕННЫЙ ТОВАР", "ВІДКЛАДЕНИЙ ТОВАР"],
    }
}

/// Its QR code holds the order's number, by which any till finds it.
pub(crate) fn order_slip(settings: &ReceiptText, order: &CustomerOrderView, paper: &PrintContext) -> Slip {
    let l10n = paper.localizer(settings);
    let summary = &order.summary;
    let mut rows = Vec::new();
    let mut row = |left: &str, right: String| {
        if !left.is_empty() {
            rows.push((left.to_owned(), right.replace(char::is_whitespace, " ")));
        }
    };

    row(&paper.business_name(&summary.store), String::new());
    row(&paper.of_store(|store| &store.phone), String::new());
    row(if paper.training { l10n.tr(TRAINING) } else { "" }, String::new());
    row(l10n.tr(title(summary.kind)), summary.number.clone());
    row(if summary.status == CustomerOrderStatus::Cancelled { l10n.tr(CANCELLED) } else { "" }, String::new());
    row(&summary.customer.name, l10n.date(summary.placed_on));
    if let Some(due) = summary.due {
        row(l10n.tr(if summary.kind == CustomerOrderKind::Quote { VALID_UNTIL } else { COLLECT_BY }), l10n.date(due));
    }
    for line in &order.lines {
        row(&format!("{} x {}", l10n.quantity(line.quantity, line.unit), line.name), l10n.figure(line.amount));
        if line.collected.is_positive() {
            row(&format!("  {} {}", l10n.tr(HANDED_OVER), l10n.quantity(line.collected, line.unit)), String::new());
        }
    }
    row(l10n.tr(TOTAL), paper.with_currency(l10n, summary.total));
    if summary.deposit.is_positive() || summary.balance != summary.total {
        row(l10n.tr(DEPOSIT), l10n.figure(summary.deposit));
        row(l10n.tr(BALANCE), l10n.figure(summary.balance));
    }
    row(l10n.tr(NO_RECEIPT), String::new());
    Slip { rows, code: summary.number.clone() }
}
