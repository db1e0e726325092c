//! The buttons under each sheet. Most send the key that answers the same dialog on the terminal.

use messages::v1::till::TillPrompt;
use tui::tap::ScreenTap;

use super::button::key_tap;
use super::{PageSource, TouchButton, capitalised};
use crate::actions::CashierAction;
use crate::model::figures::tender_key;
use crate::screen::{Confirmation, InfoDialog, ScreenPage, ScreenStage, corrected_tenders, may_park_payment};

pub(super) fn of_stage(source: &PageSource<'_>, stage: ScreenStage) -> Vec<TouchButton> {
    let PageSource { screen, view, .. } = source;
    let key = |label, name| source.button(label, &key_tap(name));
    let back = || source.button("tap-back", &ScreenTap::Back);
    let close = || source.button("tap-close", &ScreenTap::Back).dark();
    let next = || {
        let is_last = screen.open_form_at(stage).is_none_or(|form| form.is_at_last_question());
        source.button(if is_last { "tap-done" } else { "tap-next" }, &ScreenTap::Next).dark()
    };
    match (stage, &screen.overlay.page) {
        _ if screen.help.is_some() => vec![close()],
        (ScreenStage::Stopped, _) => Vec::new(),
        (ScreenStage::Form, _) => vec![back(), next()],
        (ScreenStage::Customers, _) => vec![back()],

        (ScreenStage::Asking, _) => match screen.prompt.asking.as_ref().map(|asking| &asking.ask) {
            Some(TillPrompt::Age { .. } | TillPrompt::Clock { .. }) => {
                vec![source.button("tap-no", &ScreenTap::Back).dark(), key("tap-yes", "y")]
            }
            Some(TillPrompt::Item { .. }) => vec![back()],
            _ if screen.prompt.offers_voucher() => vec![back(), key("tap-voucher", "F7").icon("printer"), next()],
            Some(TillPrompt::Quantity { unit, .. }) if unit.is_weight() && view.counter.has_scale => {
                vec![back(), key("tap-weigh", "/").icon("scale"), next()]
            }
            _ => vec![back(), next()],
        },
        (ScreenStage::Terminal { .. }, _) => {
            let mut buttons = vec![key("tap-ask-again", "r").dark(), key("tap-by-slip", "s")];
            buttons.extend(may_park_payment(view).then(|| key("tap-park-sale", "F7")));
            buttons
        }
        (ScreenStage::Waiting, _) => {
            let mut buttons = vec![key("tap-try-again", "r").dark(), key("tap-by-printout", "s")];
            if !view.lines.is_empty() {
                buttons.extend([key("tap-take-out", "t"), key("tap-cancel-sale", "9")]);
            }
            buttons
        }
        (ScreenStage::Expired, _) => {
            vec![key("tap-close-uncounted", "z"), source.action("tap-more", CashierAction::Menu).dark()]
        }
        (ScreenStage::Ask, ScreenPage::Ask(question)) => of_question(source, question),
        (ScreenStage::Report, ScreenPage::Report { report: InfoDialog::Count { .. }, .. }) => {
            vec![key("tap-recount", "r"), close()]
        }
        (ScreenStage::Report, _) => vec![close()],
        _ => vec![back()],
    }
}

/// The dark button is the answer that changes nothing.
fn of_question(source: &PageSource<'_>, question: &Confirmation) -> Vec<TouchButton> {
    let key = |label, name| source.button(label, &key_tap(name));
    let no = |label| source.button(label, &ScreenTap::Back).dark();
    match question {
        Confirmation::Leave => vec![no("tap-back")],
        Confirmation::Number { .. } => vec![no("tap-no-change"), key("tap-yes-right", "y")],
        Confirmation::CorrectTender(sale) => {
            let tender = |tender| {
                let name = source.screen.shop.keys_of(CashierAction::Pay(tender)).next()?;
                Some(TouchButton::new(capitalised(&source.texts.tr(&tender_key(tender))), &key_tap(name)))
            };
            let tenders = corrected_tenders(source.view, sale).filter_map(tender);
            [no("tap-back")].into_iter().chain(tenders).collect()
        }
        _ => vec![no("tap-no"), key("tap-yes", "Enter")],
    }
}
