//! The dialog of one customer's order: its figures, what can be done with it, and its goods.

use domain::customer_order::{CustomerOrderKind, CustomerOrderStatus, CustomerOrderSummary, CustomerOrderView};
use tui::model::{Dialog, DialogRow};

use super::lists::digit;
use super::{WIDE, sum};
use crate::screen::OrderChoice;
use crate::texts::ScreenTexts;

/// With this many lines the dialog still fits a screen of 25 rows.
const LINES_SHOWN: usize = 4;

fn kind(order: &CustomerOrderSummary, texts: &ScreenTexts) -> String {
    texts.tr(match order.kind {
        CustomerOrderKind::Quote => "order-kind-quote",
        CustomerOrderKind::Order => "order-kind-order",
        CustomerOrderKind::Layaway => "order-kind-layaway",
    })
}

/// An open order is called by its kind.
pub(super) fn state(order: &CustomerOrderSummary, texts: &ScreenTexts) -> String {
    match order.status {
        CustomerOrderStatus::Open => kind(order, texts),
        CustomerOrderStatus::Collected => texts.tr("order-collected"),
        CustomerOrderStatus::Cancelled => texts.tr("order-cancelled"),
    }
}

pub(super) fn title(order: &CustomerOrderSummary, texts: &ScreenTexts) -> String {
    format!("{} {}", kind(order, texts), order.number)
}

pub(super) fn order(order: &CustomerOrderView, at: usize, texts: &ScreenTexts) -> Dialog {
    let summary = &order.summary;
    let standing = match (summary.status, summary.due) {
        (CustomerOrderStatus::Open, Some(due)) => texts.tr_with("order-until", [("day", texts.date(due).into())]),
        (CustomerOrderStatus::Open, None) => String::new(),
        _ => state(summary, texts),
    };
    let mut rows = vec![DialogRow::Sum {
        left: format!("{}  {}", summary.customer.name, summary.customer.phone),
        right: standing,
    }];

    let mut lines = Vec::from_iter(&order.lines);
    lines.sort_by_key(|line| line.collected >= line.quantity);
    let shown = if lines.len() > LINES_SHOWN { LINES_SHOWN - 1 } else { lines.len() };
    for line in &lines[..shown] {
        let mut left = format!("{} × {}", texts.measure(line.quantity, line.unit), line.name);
        if line.collected.is_positive() {
            left = format!("({}) {left}", texts.tr_with("order-taken", [("n", texts.quantity(line.collected).into())]));
        }
        rows.push(DialogRow::Sum { left, right: texts.money(line.amount) });
    }
    if shown < lines.len() {
        rows.push(DialogRow::Text(texts.tr_with("order-more", [("n", (lines.len() - shown).into())])));
    }
    rows.extend([
        sum(texts, "deposit", summary.deposit),
        sum(texts, "order-balance", summary.balance),
        DialogRow::Blank,
    ]);

    rows.extend(OrderChoice::all_for(summary).into_iter().enumerate().map(|(index, choice)| DialogRow::Choice {
        key: digit(index),
        left: texts.tr(choice.text()),
        right: String::new(),
        chosen: index == at,
    }));
    Dialog::new(title(summary, texts), rows, texts.tr("foot-list"), WIDE)
}
