//! What a finger can do on a touch screen. The till writes a tap into each button, and the browser sends it back.

use domain::ids::ItemCode;
use domain::quantity::Quantity;
use messages::v1::till::AttendantTask;
use serde::{Deserialize, Serialize};
use web::texts::Language;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ScreenTap {
    /// It names a key of the terminal screen, as a till script does.
    Key(String),
    /// These characters are typed on a keypad or keyboard of the page.
    Type(String),
    Erase,
    /// It goes on to the next field of a form, or sends the form if only remarks are left.
    Next,
    /// It leaves a dialog, whatever has been typed into it.
    Back,
    /// It leaves dialogs and the payment for the sale.
    Home,
    Parked,
    /// It asks whether the goods that came back are to leave the sale.
    CancelExchange,
    /// It puts refusals and notices away.
    Dismiss,
    /// It names an action as a shop's key bindings do. The argument is what would be typed before the action's key.
    Action {
        name: String,
        argument: String,
    },
    /// It puts an amount into the input line, for the next tender.
    Amount(String),
    /// It gives one of the usual reasons for a drawer's difference.
    Reason(String),
    /// It picks a row of a list or a menu, counted from 0.
    Row(usize),
    Field(usize),
    /// It gives the number of whoever signs on. An empty one asks for it again.
    Operator(String),
    Item(ItemCode),
    Weigh(ItemCode),
    /// `None` shows the favourites.
    Group(Option<String>),
    Line(u32),
    Quantity {
        line: u32,
        quantity: Quantity,
    },
    Remove {
        line: u32,
    },
    /// Without a line the discount is on the whole receipt.
    Percent {
        line: Option<u32>,
        hundredths: u32,
    },
    /// It says how much of a sold line comes back.
    TakeBack {
        line: u32,
        quantity: Quantity,
    },
    /// It says why a sold line comes back. The same reason again takes it away.
    ReturnReason {
        line: u32,
        reason: domain::returns::ReturnReason,
    },
    /// `None` puts the keyboard away.
    Keyboard(Option<KeyboardLayer>),
    Receipt(ReceiptDelivery),
    Language(Language),
    /// A customer calls the attendant, or takes the call back.
    Help(bool),
    /// The attendant wants to key a number and a PIN for this.
    Attend(AttendantTask),
    /// The attendant hands the till back to the customers.
    SelfService,
    /// Only the product's own screen knows what it means.
    Product(serde_json::Value),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum KeyboardLayer {
    Digits,
    Latin { is_capital: bool },
    Cyrillic { is_capital: bool },
    Accents { is_capital: bool },
}

/// Says how the customer gets the receipt.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReceiptDelivery {
    #[default]
    Print,
    Mail,
    QrCode,
    None,
}

/// A tap with what the person saw. It is dropped if the screen has moved on since.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SeenTap {
    pub tap: ScreenTap,
    /// The screen changes this number whenever its buttons take on another meaning.
    pub scene: u32,
    /// It counts milliseconds on the browser's own clock, so that a slow network does not move taps together.
    pub at_ms: u64,
    /// The scene had been on the screen for this many milliseconds.
    pub scene_age_ms: u64,
}
