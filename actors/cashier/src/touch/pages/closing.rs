//! The page on which a cashier checks the count, says what goes to the safe, and closes the shift.

use askama::Template;
use domain::money::Money;
use domain::tender::TenderKind;
use messages::v1::document::{CashKind, ShiftTotals};
use messages::v1::till::CashMoveShown;
use tui::tap::ScreenTap;

use super::button::key_tap;
use super::lines::TotalRow;
use super::{PageSource, TouchButton, TouchMessage, html, icon};
use crate::screen::ShiftClosing;
use crate::texts::ScreenTexts;
use crate::texts::causes::{cause_receipts, cause_sentence};

/// More movements of cash than this are shown as two sums.
const MOVES_LISTED_MAX: usize = 6;
const USUAL_REASONS: [&str; 4] =
    ["closing-wrong-change", "closing-keyed-wrongly", "closing-not-keyed", "closing-not-known"];

struct FigurePanel {
    icon: &'static str,
    title: String,
    rows: Vec<TotalRow>,
    verdict: Option<Verdict>,
}

/// It says how a count differs from what was expected.
struct Verdict {
    tone: &'static str,
    text: String,
}

#[derive(Template)]
#[template(path = "touch/closing.html")]
struct ClosingWork {
    texts: ScreenTexts,
    title: String,
    recount: TouchButton,
    unpaid: Option<String>,
    panels: Vec<FigurePanel>,
    causes: Vec<TouchButton>,
    /// It is empty if the count is exact.
    reasons: Vec<TouchButton>,
    own_reason: TouchButton,
}

#[derive(Template)]
#[template(path = "touch/closing_side.html")]
struct ClosingSide {
    texts: ScreenTexts,
    title: String,
    to_safe: String,
    floats: Vec<TouchButton>,
    bag: TouchButton,
    message: Option<TouchMessage>,
    /// A small screen may have scrolled these out of sight.
    warnings: Vec<String>,
    note: String,
    go: TouchButton,
}

fn row(source: &PageSource<'_>, key: &str, amount: Money) -> TotalRow {
    TotalRow { class: "", label: source.texts.tr(key), amount: source.price(amount) }
}

fn verdict(source: &PageSource<'_>, difference: Money) -> Verdict {
    let key = if difference.is_negative() { "closing-short" } else { "closing-over" };
    match difference {
        Money::ZERO => Verdict { tone: "is-good", text: source.texts.tr("closing-agrees") },
        _ => Verdict {
            tone: "is-warn",
            text: source.texts.tr_with(key, [("amount", source.price(difference.abs()).into())]),
        },
    }
}

fn move_row(source: &PageSource<'_>, moved: &CashMoveShown) -> TotalRow {
    let key = match moved.kind {
        CashKind::Loan => "menu-loan",
        CashKind::Pickup => "menu-pickup",
        CashKind::PaidIn => "report-cash-in",
        CashKind::PaidOut => "report-cash-out",
    };
    let mut row = row(source, key, moved.amount);
    if !moved.reason.is_empty() {
        row.label = format!("{}: {}", row.label, moved.reason);
    }
    row
}

/// Returns how much more the terminal's slip has than the receipts, if both are known.
fn card_difference(closing: &ShiftClosing) -> Option<Money> {
    Some(closing.counted.cards? - closing.totals.as_ref()?.charged_by(TenderKind::Card))
}

fn cash_panel(source: &PageSource<'_>, closing: &ShiftClosing) -> FigurePanel {
    let mut rows = Vec::new();
    if let Some(totals) = &closing.totals {
        let taken = totals.cash_expected - totals.float - totals.cash_in + totals.cash_out;
        rows.extend([row(source, "report-float", totals.float), row(source, "closing-taken", taken)]);
        if (1..=MOVES_LISTED_MAX).contains(&closing.cash_moves.len()) {
            rows.extend(closing.cash_moves.iter().map(|moved| move_row(source, moved)));
        } else {
            let moved = [("report-cash-in", totals.cash_in), ("report-cash-out", -totals.cash_out)];
            rows.extend(moved.into_iter().filter(|(_, sum)| !sum.is_zero()).map(|(key, sum)| row(source, key, sum)));
        }
        rows.push(TotalRow { class: "total", ..row(source, "cash-expected", totals.cash_expected) });
    }
    rows.push(row(source, "counted", closing.counted.amount));
    let verdict = closing.over_short.map(|difference| verdict(source, difference));
    FigurePanel { icon: "cash", title: source.texts.tr("closing-cash"), rows, verdict }
}

fn card_panel(source: &PageSource<'_>, closing: &ShiftClosing) -> Option<FigurePanel> {
    let on_slip = closing.counted.cards;
    let taken = closing.totals.as_ref().map(|totals| totals.charged_by(TenderKind::Card));
    let taken = taken.filter(|taken| !taken.is_zero() || on_slip.is_some());
    let has_tips =
        closing.totals.as_ref().is_some_and(|totals| totals.tips.iter().any(|(by, _)| *by == TenderKind::Card));
    let sums =
        [(if has_tips { "closing-taken-with-tips" } else { "closing-taken" }, taken), ("closing-on-slip", on_slip)];
    let rows = Vec::from_iter(sums.into_iter().filter_map(|(key, sum)| Some(row(source, key, sum?))));
    let verdict = card_difference(closing).map(|difference| verdict(source, difference));
    (!rows.is_empty()).then(|| FigurePanel { icon: "card", title: source.texts.tr("field-cards"), rows, verdict })
}

fn sales_panel(source: &PageSource<'_>, totals: &ShiftTotals) -> FigurePanel {
    let mut rows = vec![row(source, "report-takings", totals.sales - totals.returns)];
    rows.extend(totals.way_to_sales().iter().map(|step| row(source, step.key, step.amount)));
    if let Some(last) = rows.last_mut() {
        last.class = "total";
    }
    let title = source.texts.tr_with("report-sales", [("n", totals.sales_count.into())]);
    FigurePanel { icon: "bill", title, rows, verdict: None }
}

pub(super) fn work(source: &PageSource<'_>, closing: &ShiftClosing) -> String {
    let texts = &source.texts;
    let given = &closing.counted.handover.reason;
    let usual_reasons = USUAL_REASONS.map(|key| texts.tr(key));
    let reason_choice = |reason: &String| {
        TouchButton::new(reason.clone(), &ScreenTap::Reason(reason.clone()))
            .class("choice tall")
            .current_if(reason == given)
    };
    let is_own_reason = !given.is_empty() && !usual_reasons.contains(given);
    let own_reason = if is_own_reason { given.clone() } else { texts.tr("closing-other-reason") };
    let differs = closing.over_short.is_some_and(|difference| !difference.is_zero());

    let causes = closing.causes.iter().enumerate().map(|(index, cause)| {
        let button = TouchButton::new(cause_sentence(cause, texts), &ScreenTap::Row(index)).class("btn tall option");
        let button = button.note(cause_receipts(cause, texts).unwrap_or_default());
        if cause.correction.is_some() { button.sum(texts.tr("cause-correct")) } else { button }
    });
    let unpaid = (!closing.open_checks.is_empty()).then(|| {
        let places = Vec::from_iter(closing.open_checks.iter().map(|check| check.place.as_str())).join(", ");
        format!("{} · {places}", texts.tr_with("report-unpaid", [("n", closing.open_checks.len().into())]))
    });
    let slips =
        (closing.waiting_slips > 0).then(|| texts.tr_with("report-slips", [("n", closing.waiting_slips.into())]));
    let unpaid = slips.into_iter().chain(unpaid).reduce(|first, second| format!("{first}. {second}"));
    let sales = closing.totals.as_deref().map(|totals| sales_panel(source, totals));
    html(&ClosingWork {
        texts: *texts,
        title: texts.tr("closing-title"),
        recount: source.button("tap-recount", &key_tap("r")).icon("left").class("btn tall"),
        unpaid,
        panels: [Some(cash_panel(source, closing)), card_panel(source, closing), sales].into_iter().flatten().collect(),
        causes: causes.collect(),
        reasons: usual_reasons.iter().filter(|_| differs).map(reason_choice).collect(),
        own_reason: TouchButton::new(own_reason, &key_tap("w")).icon("note").class("btn").current_if(is_own_reason),
    })
}

pub(super) fn side(source: &PageSource<'_>, closing: &ShiftClosing, message: Option<TouchMessage>) -> String {
    let PageSource { view, texts, .. } = source;
    let handover = &closing.counted.handover;
    let todays = closing.totals.as_ref().map(|totals| totals.float);
    let mut amounts = Vec::from_iter([view.float_left, todays, Some(handover.float_left)].into_iter().flatten());
    amounts.retain(|amount| amount.is_positive() && *amount <= closing.counted.amount);
    amounts.sort();
    amounts.dedup();
    let choice = |label, amount: Money| {
        let note =
            if todays == Some(amount) && amount.is_positive() { texts.tr("closing-as-today") } else { String::new() };
        let button = TouchButton::new(label, &ScreenTap::Amount(amount.to_string())).class("choice tall");
        button.note(note).current_if(amount == handover.float_left)
    };
    let mut floats = vec![choice(texts.tr("closing-no-float"), Money::ZERO)];
    floats.extend(amounts.into_iter().map(|amount| choice(source.price(amount), amount)));
    floats.push(source.button("closing-other-float", &key_tap("f")).class("choice tall"));

    let cards = card_difference(closing).filter(|difference| !difference.is_zero());
    let cards = cards.map(|difference| format!("{}: {}", texts.tr("field-cards"), verdict(source, difference).text));
    let over_limit = closing.is_over_limit(&source.screen.shop.cash).then(|| texts.tr("closing-over-limit"));
    let bag = if handover.bag.is_empty() { texts.tr("closing-bag") } else { handover.bag.clone() };
    let cannot_print = view.printer_trouble().is_some();
    html(&ClosingSide {
        texts: *texts,
        title: texts.tr("closing-to-safe"),
        to_safe: source.price(closing.to_safe()),
        floats,
        bag: TouchButton::new(bag, &key_tap("b")).icon("bag").class("btn tall"),
        message,
        warnings: cards.into_iter().chain(over_limit).collect(),
        note: texts.tr(if cannot_print { "paper-close" } else { "ask-close-what" }),
        go: source.button("tap-close-shift", &key_tap("z")).class("go plain"),
    })
}
