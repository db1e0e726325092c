//! The view-model: everything on the screen, as texts and figures in the cashier's language. Plain data; drawing it, in
//! a terminal or on a page, decides only layout and colours.

mod dialogs;
mod figures;
mod frame;
mod taxes;

use std::time::Duration;

use chrono::{DateTime, FixedOffset};
use domain::receipt::ReceiptKind;
use domain::tender::TenderKind;
use messages::v1::view::{TillMode, TillView};

use super::actions::{self, CashierAction};
use super::screen::{Screen, ScreenStage};
use super::shop::ShopKeys;
use super::texts::ScreenTexts;

/// The mode that the frame's border, colour and label show from a distance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FrameMode {
    Sale,
    Return,
    Training,
    /// No selling: signed off, or waiting for a device.
    Stopped,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ViewModel {
    pub mood: FrameMode,
    /// Store, till, operator.
    pub place: String,
    /// Shift, receipt, time of day.
    pub document: String,
    pub table: ReceiptTable,
    pub last: LargeFigure,
    /// The change, shown beside `last` while paying.
    pub change: Option<LargeFigure>,
    pub total: LargeFigure,
    /// Shown instead of the table and the figures.
    pub cover: Option<Overlay>,
    /// A box over the receipt.
    pub dialog: Option<Dialog>,
    pub message: Option<ScreenMessage>,
    pub prompt: Prompt,
    pub mode: String,
    pub lights: Vec<LightModel>,
    /// Receipts that the store does not have yet; empty if none.
    pub unsent: String,
    pub keys: Vec<(String, String)>,
    /// The quick keys and the other keys, shown if the window is wide enough.
    pub panel: Vec<(String, String)>,
    /// The word repeated across the frame in training; empty otherwise.
    pub training: String,
    /// Trouble with the licence or the kitchen, shown on the rule above the status line.
    pub banner: Option<String>,
    pub too_small: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReceiptTable {
    pub heads: ReceiptRow,
    pub rows: Vec<ReceiptRow>,
    /// Index of the row that must be seen.
    pub in_sight: usize,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReceiptRow {
    pub number: String,
    pub name: String,
    pub quantity: String,
    pub price: String,
    /// The amount, or the word for a voided line.
    pub amount: String,
    pub voided: bool,
    pub selected: bool,
    pub last: bool,
}

/// The screen of a waiter, a box office or an usher.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Overlay {
    Panes([Pane; 2]),
    List(Pane),
    /// Rows of seats with their labels, in place of the pane's rows. The cursor is a line and a column.
    Hall {
        pane: Pane,
        lines: Vec<(String, Vec<SeatShown>)>,
        cursor: (usize, usize),
    },
    /// One large answer, and its reasons.
    Answer(Tone, Vec<String>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SeatShown {
    pub column: usize,
    pub sign: char,
    /// Of a free seat.
    pub zone: Option<u8>,
}

/// A list that scrolls between its title and its foot.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Pane {
    pub title: PaneRow,
    pub rows: Vec<PaneRow>,
    pub foot: Vec<PaneRow>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PaneRow {
    pub left: String,
    pub right: String,
    pub tone: Tone,
    pub is_selected: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Tone {
    #[default]
    Plain,
    Heading,
    Good,
    Attention,
    Bad,
}

/// A figure that is readable from two metres, with its captions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LargeFigure {
    pub label: String,
    pub first: String,
    pub second: String,
    pub third: String,
    pub fourth: String,
    /// In big digits; empty if there is nothing to say.
    pub amount: String,
    /// The one thing to look at now.
    pub stressed: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dialog {
    pub title: String,
    pub rows: Vec<DialogRow>,
    /// The footer: which keys to press next.
    pub foot: String,
    /// Minimum inner width.
    pub width: u16,
    pub warning: bool,
    /// The first row that is seen, if there are more than fit and none is chosen.
    pub from: usize,
}

impl Dialog {
    pub(super) fn new(title: String, rows: Vec<DialogRow>, foot: String, width: u16) -> Dialog {
        Dialog { title, rows, foot, width, warning: false, from: 0 }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DialogRow {
    Blank,
    Text(String),
    /// A key or a label, and what it stands for.
    Pair {
        left: String,
        right: String,
    },
    /// A figure at the right edge.
    Sum {
        left: String,
        right: String,
    },
    /// A row of a list: its digit, what it is, and its figures at the right edge.
    Choice {
        key: String,
        left: String,
        right: String,
        chosen: bool,
    },
    /// Two actions side by side: key, text and word of each.
    Keys([Option<[String; 3]>; 2]),
    Field {
        label: String,
        value: String,
        at: bool,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageKind {
    Refusal,
    Notice,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScreenMessage {
    pub kind: MessageKind,
    pub text: String,
    pub way_out: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Prompt {
    pub text: String,
    /// A placeholder, shown while the line is empty.
    pub hint: String,
    /// How many seconds the current command has taken; empty if there is none.
    pub busy: String,
    /// The cursor is here and not in a dialog.
    pub active: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LightModel {
    pub word: String,
    /// `None`: there is no such device.
    pub works: Option<bool>,
    pub detail: String,
}

impl ViewModel {
    /// `busy` is how long the current command has been running.
    pub fn of(
        screen: &Screen,
        view: &TillView,
        texts: &ScreenTexts,
        now: DateTime<FixedOffset>,
        busy: Option<Duration>,
    ) -> ViewModel {
        let texts = &texts.at(&view.place);
        let stage = screen.stage(view);
        let (last, change, total) = figures::figures(screen, view, stage, texts);
        ViewModel {
            mood: match view.mode {
                _ if stage == ScreenStage::Stopped => FrameMode::Stopped,
                _ if view.training => FrameMode::Training,
                _ if stage == ScreenStage::Back => FrameMode::Return,
                TillMode::Selling | TillMode::Paying if !view.shift_expired => match view.kind {
                    ReceiptKind::Sale => FrameMode::Sale,
                    ReceiptKind::Return => FrameMode::Return,
                },
                _ => FrameMode::Stopped,
            },
            place: frame::place(view, texts),
            document: frame::document(view, texts, now),
            table: frame::table(screen, view, texts),
            last,
            change,
            total,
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
}

/// The keys in the bottom line, with the Fluent keys of their words.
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
        ScreenStage::Sale => return acts(SALE.iter(), shop),
        ScreenStage::Payment { begun } => {
            let useless = if begun { CashierAction::ToReceipt } else { CashierAction::GiveBack };
            return acts(PAYMENT.iter().filter(|act| **act != useless), shop);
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
        ScreenStage::Back => {
            &[("+", "key-next"), ("*", "key-all"), ("-", "key-none"), ("F8", "key-exchange"), ("Esc", "key-back")]
        }
        ScreenStage::Ask => &[("Enter", "key-yes"), ("Esc", "key-no")],
        ScreenStage::Report => &[("Esc", "key-close")],
    };
    keys.iter().map(|(key, text)| ((*key).to_owned(), *text)).collect()
}

fn acts<'act>(acts: impl Iterator<Item = &'act CashierAction>, shop: &ShopKeys) -> Vec<(String, &'static str)> {
    acts.filter_map(|act| Some((shop.keys_of(*act).next()?.to_owned(), actions::of(*act).text))).collect()
}
