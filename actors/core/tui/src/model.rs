//! The view-model: everything on the screen, as texts and figures in the cashier's language. Plain data; drawing it, in
//! a terminal or on a page, decides only layout and colours.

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
    /// Only a free seat shows its zone.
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
    /// It is drawn in big digits, and is empty if there is nothing to say.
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
    pub fn new(title: String, rows: Vec<DialogRow>, foot: String, width: u16) -> Dialog {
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
