//! Dialogs of a blocked till: waiting for the fiscal device or a payment terminal, or with an expired shift.

use chrono::{DateTime, FixedOffset};
use messages::v1::view::TillView;
use tui::model::{Dialog, DialogRow};

use super::{sum, warning_dialog};
use crate::model::figures::tender_key;
use crate::screen::{Screen, may_park_payment};
use crate::texts::ScreenTexts;

fn reason(screen: &Screen, view: &TillView, texts: &ScreenTexts) -> Option<DialogRow> {
    let reason = screen.waiting_reason.as_ref().or(view.fiscal.reason.as_ref()).map(|reason| texts.reason(reason))?;
    Some(DialogRow::Text(texts.tr_with("waiting-why", [("reason", reason.into())])))
}

fn text_rows(texts: &ScreenTexts, keys: &[&str]) -> impl Iterator<Item = DialogRow> {
    keys.iter().map(|key| DialogRow::Text(texts.tr(key)))
}

pub(super) fn fiscal(screen: &Screen, view: &TillView, texts: &ScreenTexts) -> Dialog {
    // Opening and closing a shift, cash in and out are on the device too; then there is no receipt.
    let (title, what, keys): (_, _, &[&str]) = if view.printer.as_ref().is_some_and(|printer| !printer.has_registrar) {
        // Without a fiscal device only a failed commit leaves a receipt unfinished.
        ("paper-unstored-title", "paper-unstored", &["waiting-safe", "waiting-do-9"])
    } else if view.lines.is_empty() {
        ("waiting-operation-title", "waiting-operation", &["waiting-do-1", "waiting-do-2", "waiting-do-s"])
    } else {
        const KEYS: [&str; 6] =
            ["waiting-safe", "waiting-do-1", "waiting-do-2", "waiting-do-t", "waiting-do-9", "waiting-do-s"];
        ("waiting-title", "waiting-what", &KEYS)
    };

    let mut rows = vec![DialogRow::Text(texts.tr(what))];
    rows.extend(reason(screen, view, texts));
    rows.push(DialogRow::Blank);
    rows.extend(text_rows(texts, keys));
    warning_dialog(texts.tr(title), rows, texts.tr("waiting-foot"))
}

pub(super) fn terminal(
    screen: &Screen,
    view: &TillView,
    lost: bool,
    texts: &ScreenTexts,
    now: DateTime<FixedOffset>,
) -> Dialog {
    let work = view.terminal.as_ref();
    let mut rows: Vec<DialogRow> = Vec::new();
    rows.extend(work.map(|work| sum(texts, &tender_key(work.tender), work.amount)));
    if lost {
        rows.push(DialogRow::Text(texts.tr("terminal-lost")));
        rows.extend(reason(screen, view, texts));
        rows.push(DialogRow::Blank);
        rows.extend(text_rows(texts, &["waiting-safe", "terminal-do-r", "terminal-do-s"]));
        let may_park = may_park_payment(view);
        rows.extend(may_park.then(|| DialogRow::Text(texts.tr("terminal-do-park"))));
        let foot = if may_park { "terminal-lost-foot" } else { "terminal-held-foot" };
        return warning_dialog(texts.tr("terminal-lost-title"), rows, texts.tr(foot));
    }

    let seconds = work.map_or(0, |work| now.signed_duration_since(work.since).num_seconds().max(0));
    let is_refund = work.is_some_and(|work| work.gives_back);
    rows.push(DialogRow::Sum { left: texts.tr("terminal-waits"), right: texts.seconds(seconds) });
    rows.push(DialogRow::Blank);
    let hint = if screen.cancelling { "terminal-cancelling" } else { "terminal-nothing-else" };
    rows.push(DialogRow::Text(texts.tr(hint)));
    let title = texts.tr(if is_refund { "terminal-back-title" } else { "terminal-title" });
    warning_dialog(title, rows, texts.tr("terminal-foot"))
}

/// Says that the till cannot start.
pub(super) fn stopped(screen: &Screen, texts: &ScreenTexts) -> Dialog {
    let reason = texts.reason(&screen.trouble.as_deref().unwrap_or_default().into());
    let mut rows = vec![DialogRow::Text(texts.tr_with("waiting-why", [("reason", reason.into())])), DialogRow::Blank];
    rows.extend(text_rows(texts, &["stopped-what", "stopped-do-1", "stopped-do-2", "stopped-do-3"]));
    warning_dialog(texts.tr("stopped-title"), rows, texts.tr("stopped-foot"))
}

pub(super) fn expired(view: &TillView, texts: &ScreenTexts) -> Dialog {
    let mut rows = vec![DialogRow::Text(texts.tr("expired-what")), DialogRow::Blank];
    if !view.lines.is_empty() {
        rows.push(DialogRow::Text(texts.tr("expired-cancel")));
    }
    rows.extend(text_rows(texts, &["expired-z", "expired-count"]));
    warning_dialog(texts.tr("expired-title"), rows, texts.tr("expired-foot"))
}
