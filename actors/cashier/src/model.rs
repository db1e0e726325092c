//! Builds the view-model of the cashier's screen from its state and the till's view.

pub(crate) mod dialogs;
pub(crate) mod figures;
mod frame;
pub(crate) mod taxes;

use std::time::Duration;

use chrono::{DateTime, FixedOffset};
use domain::receipt::ReceiptKind;
use domain::tender::TenderKind;
use messages::v1::view::{TillMode, TillView};
use tui::model::{FrameMode, ViewModel};

use super::actions::{self, CashierAction};
use super::screen::{Screen, ScreenStage};
use super::shop::ShopKeys;
use super::texts::ScreenTexts;

/// `busy` is how long the current command has been running.
pub fn view_model(
    screen: &Screen,
    view: &TillView,
    texts: &ScreenTexts,
    now: DateTime<FixedOffset>,
    busy: Option<Duration>,
) -> ViewModel {
    let texts = &texts.at(&view.place);
    let stage = screen.stage(view);
    let figures = figures::figures(screen, view, stage, texts);
    ViewModel {
        mood: frame_mode(view, stage),
        place: frame::place(view, texts),
        document: frame::document(view, texts, now),
        table: frame::table(screen, view, texts),
        last: figures.left,
        change: figures.middle,
        total: figures.right,
        cover: None,
        dialog: dialogs::dialog(screen, view, stage, texts, now),
        message: frame::message(screen, view, texts),
        prompt: frame::prompt(screen, view, stage, texts, busy),
        mode: frame::mode(view, stage, texts),
        lights: frame::lights(view, texts, now),
        unsent: frame::backlog_text(view, texts, now),
        keys: match screen.help {
            Some(_) => vec![("Esc".to_owned(), texts.tr("key-close"))],
            None => frame::keys(screen, view, stage, texts),
        },
        panel: frame::panel(screen, stage, texts),
        training: if view.training { texts.tr("mode-training") } else { String::new() },
        banner: frame::banner(view, texts),
        too_small: texts.tr("too-small"),
    }
}

/// Whether the store's server answers, and no longer admits this till.
pub(crate) fn is_revoked(view: &TillView) -> bool {
    view.server.reason.as_ref().is_some_and(|why| why.kind == domain::reason::ReasonKind::Declined)
}

fn frame_mode(view: &TillView, stage: ScreenStage) -> FrameMode {
    let is_selling = matches!(view.mode, TillMode::Selling | TillMode::Paying) && !view.shift_expired;
    if stage == ScreenStage::Stopped {
        FrameMode::Stopped
    } else if view.training {
        FrameMode::Training
    } else if stage == ScreenStage::Back || (is_selling && view.kind == ReceiptKind::Return) {
        FrameMode::Return
    } else if is_selling {
        FrameMode::Sale
    } else {
        FrameMode::Stopped
    }
}

/// Lists the keys in the bottom line, with the Fluent keys of their words.
pub(crate) fn keys_of(stage: ScreenStage, shop: &ShopKeys) -> Vec<(String, &'static str)> {
    use CashierAction::Pay;
    use TenderKind::{Card, Cash, Gift, Qr};
    const SALE: [CashierAction; 10] = [
        CashierAction::Total,
        CashierAction::Void,
        CashierAction::Quantity,
        CashierAction::Search,
        CashierAction::Menu,
        CashierAction::Help,
        CashierAction::Weigh,
        CashierAction::Return,
        CashierAction::Customer,
        CashierAction::Park,
    ];
    const PAYMENT: [CashierAction; 9] = [
        Pay(Cash),
        Pay(Card),
        Pay(Qr),
        CashierAction::ToReceipt,
        CashierAction::GiveBack,
        CashierAction::Menu,
        CashierAction::Help,
        CashierAction::Burn,
        Pay(Gift),
    ];
    const GO_ON: &[(&str, &str)] = &[("Enter", "key-next"), ("Esc", "key-back"), ("F1", "key-help")];
    const CHOOSE: &[(&str, &str)] = &[("1-9", "key-choose"), ("Esc", "key-back"), ("F1", "key-help")];
    let keys: &[(&str, &str)] = match stage {
        ScreenStage::Sale => return action_keys(SALE.iter(), shop),
        ScreenStage::Payment { begun } => {
            let useless = if begun { CashierAction::ToReceipt } else { CashierAction::GiveBack };
            return action_keys(PAYMENT.iter().filter(|act| **act != useless), shop);
        }
        ScreenStage::SignOn => &[
            ("Enter", "key-next"),
            ("Esc", "key-back"),
            ("F9", "key-menu"),
            ("F1", "key-help"),
            ("Ctrl+Q", "key-leave"),
        ],
        ScreenStage::Stopped => &[("Ctrl+Q", "key-leave")],
        ScreenStage::Expired => &[("Z", "key-close-shift"), ("F9", "key-menu"), ("Ctrl+Q", "key-leave")],
        ScreenStage::Terminal { lost: false } => &[("Esc", "key-stop")],
        ScreenStage::Terminal { lost: true } => {
            &[("R", "key-resume"), ("S", "key-settle"), ("F7", "key-park"), ("F1", "key-help"), ("Ctrl+Q", "key-leave")]
        }
        ScreenStage::Waiting => &[
            ("R", "key-resume"),
            ("T", "key-take-out"),
            ("9", "key-give-up"),
            ("S", "key-settle"),
            ("F1", "key-help"),
            ("Ctrl+Q", "key-leave"),
        ],
        ScreenStage::Asking | ScreenStage::Form | ScreenStage::Count => GO_ON,
        ScreenStage::Menu | ScreenStage::List | ScreenStage::QuickKeys => CHOOSE,
        ScreenStage::Search => &[("Enter", "key-choose"), ("Esc", "key-back")],
        ScreenStage::QuickAdd => {
            &[("Enter", "key-choose"), ("F2", "key-add-item"), ("F3", "key-tax"), ("Esc", "key-back")]
        }
        ScreenStage::Customers => &[("Enter", "key-choose"), ("F2", "key-new-customer"), ("Esc", "key-back")],
        ScreenStage::Receipts => &[
            ("F8", "key-refund"),
            ("F6", "key-print"),
            ("F5", "key-gift-receipt"),
            ("F7", "key-correct"),
            ("F4", "key-mail"),
        ],
        ScreenStage::Back => &[
            ("+", "key-next"),
            ("*", "key-all"),
            ("-", "key-none"),
            ("F3", "key-reason"),
            ("F8", "key-exchange"),
            ("Esc", "key-back"),
        ],
        ScreenStage::Ask => &[("Enter", "key-yes"), ("Esc", "key-no")],
        ScreenStage::Report => &[("Esc", "key-close")],
    };
    keys.iter().map(|(key, text)| ((*key).to_owned(), *text)).collect()
}

fn action_keys<'act>(acts: impl Iterator<Item = &'act CashierAction>, shop: &ShopKeys) -> Vec<(String, &'static str)> {
    acts.filter_map(|act| Some((shop.keys_of(*act).next()?.to_owned(), actions::of(*act).text))).collect()
}
