//! Picks the open dialog, and builds those for forms, menus and confirmations.

mod asking;
mod causes;
pub(crate) mod customers;
mod help;
mod lists;
mod orders;
pub(crate) mod quick_add;
mod reports;
mod waiting;

use chrono::{DateTime, FixedOffset};
use domain::money::Money;
use domain::quantity::{Quantity, Unit};
use messages::v1::receipt::{Receipt, ReceiptLine};
use messages::v1::view::TillView;
use tui::model::{Dialog, DialogRow};

use crate::actions::{self, CashierAction};
use crate::model::figures::paid_by;
use crate::model::figures::tender_key;
use crate::screen::{
    CashierMenu, Confirmation, DialogFieldKind, FormDialog, FormKind, FormLayout, Screen, ScreenPage, ScreenStage,
    UnusualNumber, corrected_tenders, rows,
};
use crate::texts::ScreenTexts;

/// Inner widths of dialogs: the longest labels of forms and reports fit.
const NARROW: u16 = 46;
const WIDE: u16 = 72;

pub(super) fn dialog(
    screen: &Screen,
    view: &TillView,
    stage: ScreenStage,
    texts: &ScreenTexts,
    now: DateTime<FixedOffset>,
) -> Option<Dialog> {
    if let Some(from) = screen.help {
        return Some(help::help(screen, stage, super::frame::keys(screen, view, stage, texts), from, texts));
    }
    match (stage, &screen.overlay.page) {
        (ScreenStage::Stopped, _) => Some(waiting::stopped(screen, texts)),
        (ScreenStage::SignOn, _) => Some(sign_on(screen, view, texts, now)),
        (ScreenStage::Waiting, _) => Some(waiting::fiscal(screen, view, texts)),
        (ScreenStage::Terminal { lost }, _) => Some(waiting::terminal(screen, view, lost, texts, now)),
        (ScreenStage::Expired, _) => Some(waiting::expired(view, texts)),
        (ScreenStage::Asking, _) => {
            screen.prompt.asking.as_ref().map(|asking| asking::asking(screen, asking, view, texts))
        }
        (ScreenStage::Menu, ScreenPage::Menu { menu, at }) => Some(self::menu(*menu, *at, view, texts)),
        (ScreenStage::Form, ScreenPage::Form(open)) => Some(form(open, view, texts)),
        (ScreenStage::Ask, ScreenPage::Ask(question)) => Some(confirmation(question, screen, view, texts)),
        (ScreenStage::List, ScreenPage::List(list)) => Some(lists::list(list, view, texts)),
        (ScreenStage::Back, ScreenPage::Back(dialog)) => Some(lists::return_lines(dialog, texts)),
        (ScreenStage::Search, ScreenPage::Search(search)) => Some(lists::search(search, texts)),
        (ScreenStage::QuickAdd, ScreenPage::QuickAdd(dialog)) => Some(quick_add::dialog(dialog, texts)),
        (ScreenStage::Customers, ScreenPage::Customers(dialog)) => Some(customers::search(dialog, view, texts)),
        (ScreenStage::Receipts, ScreenPage::Receipts(dialog)) => Some(lists::receipts(dialog, texts)),
        (ScreenStage::QuickKeys, _) => Some(lists::quick_keys(screen, texts)),
        (ScreenStage::Count, ScreenPage::Count(count)) => Some(reports::count(count, texts)),
        (ScreenStage::Report, ScreenPage::Report { report, from }) => {
            Some(reports::report(report, *from, view, texts, now))
        }
        _ => None,
    }
}

/// Makes a wide dialog in the warning colour.
fn warning_dialog(title: String, rows: Vec<DialogRow>, foot: String) -> Dialog {
    Dialog { warning: true, ..Dialog::new(title, rows, foot, WIDE) }
}

fn menu(menu: CashierMenu, at: usize, view: &TillView, texts: &ScreenTexts) -> Dialog {
    let title = match menu {
        CashierMenu::Cashier => "menu-title",
        CashierMenu::CashIn => "menu-cash-in",
        CashierMenu::CashOut => "menu-cash-out",
        CashierMenu::Away => "menu-away",
        CashierMenu::Discounts => "menu-discounts",
        CashierMenu::Returns => "menu-returns",
        CashierMenu::Orders => "menu-orders",
        CashierMenu::Settle => "menu-settle",
        CashierMenu::Ways(_) => "menu-ways",
    };
    let text = |key: &'static str| match key {
        "menu-train" if view.training => texts.tr("menu-train-end"),
        key => texts.tr(key),
    };
    let rows = rows(menu, view).into_iter().enumerate().map(|(index, row)| DialogRow::Choice {
        key: row.digit.to_string(),
        left: match (row.name(view), row.limit(view)) {
            (Some(name), Some(limit)) => {
                texts.tr_with("menu-way-up-to", [("name", name.into()), ("amount", texts.money(limit).into())])
            }
            (name, _) => name.map_or_else(|| text(row.text), str::to_owned),
        },
        right: row.act().map(|act| help::word(actions::of(act), texts.language())).unwrap_or_default(),
        chosen: index == at,
    });
    Dialog::new(texts.tr(title), rows.collect(), texts.tr("foot-menu"), NARROW)
}

fn sign_on(screen: &Screen, view: &TillView, texts: &ScreenTexts, now: DateTime<FixedOffset>) -> Dialog {
    let mut dialog = form(&screen.sign_on, view, texts);
    let Some(locked) = &view.locked else { return dialog };
    let since = now.signed_duration_since(locked.since);
    let key = if locked.break_ { "locked-break" } else { "locked-by" };
    let arguments = [
        ("name", locked.operator.clone().into()),
        ("at", texts.time(locked.since.time()).into()),
        ("age", texts.age(since).into()),
    ];
    dialog.title = texts.tr("form-locked");
    dialog.warning = true;
    dialog.rows.splice(0..0, [DialogRow::Text(texts.tr_with(key, arguments)), DialogRow::Blank]);
    dialog
}

pub(crate) fn form(form: &FormDialog, view: &TillView, texts: &ScreenTexts) -> Dialog {
    let mut rows: Vec<DialogRow> = Vec::new();
    let FormLayout { title, lead, .. } = form.kind.layout();
    if let Some(lead) = lead {
        rows.extend([DialogRow::Text(texts.tr(lead)), DialogRow::Blank]);
    }
    match form.kind {
        FormKind::Discount { line: Some(line), .. }
        | FormKind::ChangePrice { line }
        | FormKind::RestateLine { line }
        | FormKind::MakerCoupon { line } => {
            rows.extend(line_row(line, view, texts));
            rows.push(DialogRow::Blank);
        }
        FormKind::Deposit | FormKind::RefundDeposit => {
            rows.push(DialogRow::Sum { left: texts.tr("order-kind-order"), right: form.subject.clone() });
        }
        FormKind::Gift { amount } => rows.push(sum(texts, "field-amount", amount)),
        FormKind::OpenShift => rows.extend(view.float_left.map(|left| sum(texts, "float-was-left", left))),
        _ => {}
    }
    rows.extend(fields(form, texts));
    Dialog::new(texts.tr(title), rows, texts.tr("foot-form"), WIDE)
}

fn fields(form: &FormDialog, texts: &ScreenTexts) -> Vec<DialogRow> {
    let rows = form.fields.iter().enumerate().map(|(index, field)| DialogRow::Field {
        label: texts.tr_with(field.label, [("pattern", texts.date_pattern().into())]),
        value: match field.kind {
            DialogFieldKind::Pin => "•".repeat(field.value.as_str().chars().count()),
            DialogFieldKind::Flag => texts.tr(if field.value.is_empty() { "flag-off" } else { "flag-on" }),
            _ => field.value.as_str().to_owned(),
        },
        at: index == form.at,
    });
    rows.collect()
}

fn line_row(number: u32, view: &TillView, texts: &ScreenTexts) -> Option<DialogRow> {
    let line = view.lines.iter().find(|line| line.line == number)?;
    Some(DialogRow::Sum { left: line_name(line), right: texts.money(line.amount) })
}

fn line_name(line: &ReceiptLine) -> String {
    format!("{}  {}", line.line, line.name)
}

fn confirmation(question: &Confirmation, screen: &Screen, view: &TillView, texts: &ScreenTexts) -> Dialog {
    let total = || sum(texts, "total", view.total);
    let text = |key| DialogRow::Text(texts.tr(key));
    let cannot_print = view.printer_trouble().is_some();
    let (title, rows) = match question {
        Confirmation::Void { line } => {
            (texts.tr_with("ask-void", [("n", (*line).into())]), line_row(*line, view, texts).into_iter().collect())
        }
        Confirmation::Cancel if !view.tenders.is_empty() => {
            (texts.tr("ask-cancel"), vec![text("ask-cancel-what"), text("ask-cancel-paid"), total()])
        }
        Confirmation::Cancel => (texts.tr("ask-cancel"), vec![text("ask-cancel-what"), total()]),
        Confirmation::GiveUp => (texts.tr("ask-give-up"), vec![text("ask-give-up-what"), total()]),
        Confirmation::CloseExpired if cannot_print => {
            (texts.tr("ask-close-expired"), vec![text("paper-close-expired")])
        }
        Confirmation::CloseExpired => (texts.tr("ask-close-expired"), vec![text("ask-close-expired-what")]),
        Confirmation::Number { number, .. } => return unusual_number(*number, view, texts),
        Confirmation::CloseShift(closing) => {
            let mut rows = reports::closing_rows(closing, texts);
            rows.extend([DialogRow::Blank, text(if cannot_print { "paper-close" } else { "ask-close-what" })]);
            return warning_dialog(texts.tr("ask-close"), rows, texts.tr("foot-close-shift"));
        }
        Confirmation::RemoveDiscount { line: Some(line) } => {
            (texts.tr("menu-line-remove") + "?", line_row(*line, view, texts).into_iter().collect())
        }
        Confirmation::RemoveDiscount { line: None } => (texts.tr("menu-receipt-remove") + "?", vec![total()]),
        Confirmation::CancelExchange => {
            (texts.tr("menu-cancel-exchange") + "?", vec![text("ask-cancel-exchange-what")])
        }
        Confirmation::CancelOrder(order) => (
            texts.tr("order-cancel") + "?",
            vec![DialogRow::Text(orders::title(order, texts)), text("ask-cancel-order")],
        ),
        Confirmation::Retender { receipt, tender, others } => {
            (texts.tr("menu-correct"), causes::retender_rows(*receipt, *tender, others, texts))
        }
        Confirmation::CorrectTender(sale) => return tender_correction(sale, screen, view, texts),
        Confirmation::Leave if screen.has_server => {
            (texts.tr("ask-leave"), vec![text("ask-leave-what"), DialogRow::Blank, text("ask-leave-server")])
        }
        Confirmation::Leave => (texts.tr("ask-leave"), vec![text("ask-leave-what")]),
    };
    warning_dialog(title, rows, texts.tr("foot-ask"))
}

fn tender_correction(sale: &Receipt, screen: &Screen, view: &TillView, texts: &ScreenTexts) -> Dialog {
    let paid: Vec<String> = sale.tenders.iter().map(|paid| paid_by(paid, texts)).collect();
    let left = format!("{:08}  {}", sale.sequence, paid.join(", "));
    let mut rows =
        vec![DialogRow::Sum { left, right: texts.money(sale.total) }, DialogRow::Text(texts.tr("ask-correct-what"))];
    for tender in corrected_tenders(view, sale) {
        if let Some(key) = screen.shop.keys_of(CashierAction::Pay(tender)).next() {
            rows.push(DialogRow::Pair { left: key.to_owned(), right: texts.tr(&tender_key(tender)) });
        }
    }
    warning_dialog(texts.tr("menu-correct"), rows, texts.tr("hint-dialog"))
}

fn unusual_number(number: UnusualNumber, view: &TillView, texts: &ScreenTexts) -> Dialog {
    let question = |key, words: String| DialogRow::Text(texts.tr_with(key, [("number", words.into())]));
    let of_money = |key, amount: Money| {
        vec![question(key, texts.in_words(&amount.to_string())), DialogRow::Blank, sum(texts, "field-amount", amount)]
    };
    let rows = match number {
        UnusualNumber::Cash(cash) => {
            let rest = vec![sum(texts, "to-pay", view.due_in_cash), sum(texts, "change", cash - view.due_in_cash)];
            [of_money("ask-cash", cash), rest].concat()
        }
        UnusualNumber::Amount(key, amount) => of_money(key, amount),
        UnusualNumber::Quantity(pieces, Unit::Piece) => {
            vec![question("ask-pieces", texts.in_words(&pieces.to_string()))]
        }
        UnusualNumber::Quantity(
            amount,
            unit @ (Unit::Gram | Unit::Pound | Unit::Ounce | Unit::Litre | Unit::Metre),
        ) => {
            vec![question("ask-measure", format!("{} {}", texts.in_words(&amount.to_string()), texts.unit(unit)))]
        }
        UnusualNumber::Quantity(weight, Unit::Kilogram) => {
            let as_grams = Quantity::from_thousandths(weight.thousandths() / 1_000);
            vec![
                question("ask-weight", texts.in_words(&weight.to_string())),
                question("ask-weight-grams", texts.quantity(as_grams)),
            ]
        }
    };
    warning_dialog(texts.tr("ask-number"), rows, texts.tr("foot-number"))
}

fn sum(texts: &ScreenTexts, key: &str, amount: Money) -> DialogRow {
    DialogRow::Sum { left: texts.tr(key), right: texts.money(amount) }
}
