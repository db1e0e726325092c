//! Receipt printers: what a till asks of one, and the list of supported protocols.
//!
//! A document is lines of text and barcodes, which a protocol encodes. To add a protocol: write one file here and add
//! one line to [`all`].

use domain::reason::{Reason, ReasonKind};
use futures_util::future::BoxFuture;
use serde::{Deserialize, Serialize};

use crate::choice::{ChosenProtocol, Protocol};
use crate::port::Connector;

mod charset;
pub mod cp866;
pub mod escpos;
mod picture;
pub mod rows;

pub use charset::Charset;
use escpos::{CodePage, EscPos, EscPosSettings};
pub use picture::Picture;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Align {
    #[default]
    Left,
    Centre,
    Right,
}

/// One element of a printed document.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PrintLine {
    /// Must fit the paper's width in columns. `double` doubles the height and width.
    Text { text: String, align: Align, bold: bool, double: bool },
    /// A QR code of this text.
    Qr(String),
    /// A barcode with its text below: EAN-13 if the text is a valid one, otherwise Code 128 (ASCII only).
    Barcode(String),
    /// It is centred, and must fit the width of the paper.
    Picture(Picture),
    /// Feed and cut.
    Cut,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PaperLevel {
    There,
    /// There is some left; how much depends on where the sensor is set.
    NearEnd,
    Out,
}

/// Why a printer that has paper does not print.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PrinterProblem {
    #[error("its cover is open, close it")]
    CoverOpen,
    #[error("its cutter is stuck, take the paper out and switch it off and on")]
    Cutter,
    #[error("its head is hot, it goes on by itself when it is cool")]
    HeadHot,
    #[error("something in it is stuck, take the paper out and switch it off and on")]
    Mechanical,
    #[error("it is broken, have it repaired")]
    ForGood,
    #[error("it reports a fault, look at its lamps")]
    Other,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PrinterStatus {
    pub paper: PaperLevel,
    pub problem: Option<PrinterProblem>,
    /// The sensor of the attached cash drawer; which level means open depends on the drawer. Unknown while out of
    /// paper.
    pub drawer_pin_is_high: bool,
}

/// The connector pin that opens a cash drawer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DrawerPin {
    /// The first or only drawer.
    #[default]
    Two,
    Five,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PrinterError {
    #[error("the printer is not reachable ({reason}): check its power and cable")]
    Offline { reason: String },
    #[error("the printer has no paper")]
    PaperOut,
    #[error("the printer does not print: {0}")]
    Problem(PrinterProblem),
    #[error("the printer did not confirm that it printed")]
    NoAnswer,
}

/// The cashier sees this reason.
impl From<PrinterError> for Reason {
    fn from(error: PrinterError) -> Reason {
        let kind = match error {
            PrinterError::Offline { .. } => ReasonKind::Offline,
            PrinterError::PaperOut => ReasonKind::PaperOut,
            PrinterError::Problem(PrinterProblem::CoverOpen) => ReasonKind::CoverOpen,
            PrinterError::Problem(_) => ReasonKind::Other,
            PrinterError::NoAnswer => ReasonKind::NoAnswer,
        };
        Reason::new(kind, error.to_string())
    }
}

/// A receipt printer. One call at a time; a call may reopen a lost port by itself.
pub trait ReceiptPrinter: Send {
    /// Print a document, and return when the printer confirms it.
    fn print<'a>(&'a mut self, document: &'a [PrintLine]) -> BoxFuture<'a, Result<(), PrinterError>>;

    fn status(&mut self) -> BoxFuture<'_, Result<PrinterStatus, PrinterError>>;

    /// The characters that it prints as they are.
    fn charset(&self) -> Charset;

    /// Whether its confirmation means "on paper", not just "received".
    fn proves(&self) -> bool;

    /// Number the next documents from `number` on. A printer may still owe a proof to an earlier connection, and that
    /// must not pass for the proof of a new document.
    fn number_from(&mut self, number: u16);

    /// Send the opening pulse to a drawer. There is no feedback, so nothing may depend on whether it opened.
    fn open_drawer(&mut self, drawer: DrawerPin) -> BoxFuture<'_, Result<(), PrinterError>>;
}

/// A protocol that the till can be set to.
pub struct PrinterProtocol {
    /// Its name in the settings.
    pub name: &'static str,
    pub driver: fn(Connector) -> Box<dyn ReceiptPrinter>,
}

/// Every supported printer protocol.
pub fn all() -> &'static [PrinterProtocol] {
    &[
        // ESC/POS with code pages 866 and 1252.
        PrinterProtocol { name: "escpos", driver: |connector| escpos(connector, CodePage::default()) },
        // Epson's ESC/POS, which confirms that a document is on paper.
        PrinterProtocol { name: "escpos-epson", driver: epson },
        // ESC/POS with code page 1251.
        PrinterProtocol { name: "escpos-1251", driver: |connector| escpos(connector, CodePage::cp1251(46)) },
        // ESC/POS of POS-5890 and NT-5890K, whose code page 866 has the number 59.
        PrinterProtocol { name: "escpos-5890", driver: |connector| escpos(connector, CodePage::cp866(59)) },
        // ESC/POS of Rongta RP326 and RP332, whose code page 866 has the number 7.
        PrinterProtocol { name: "escpos-rp326", driver: |connector| escpos(connector, CodePage::cp866(7)) },
        // ESC/POS of POS-5890 with code page 1251, which has the number 73.
        PrinterProtocol { name: "escpos-5890-1251", driver: |connector| escpos(connector, CodePage::cp1251(73)) },
        // ESC/POS of Star, whose code page 866 has the number 10.
        PrinterProtocol { name: "escpos-star", driver: |connector| escpos(connector, CodePage::cp866(10)) },
    ]
}

fn escpos(connector: Connector, page: CodePage) -> Box<dyn ReceiptPrinter> {
    Box::new(EscPos::with_settings(connector, EscPosSettings { page, ..EscPosSettings::default() }))
}

fn epson(connector: Connector) -> Box<dyn ReceiptPrinter> {
    Box::new(EscPos::with_settings(connector, EscPosSettings { proves: true, ..EscPosSettings::default() }))
}

pub type PrinterKind = ChosenProtocol<PrinterProtocol>;

impl Protocol for PrinterProtocol {
    const DEVICE: &'static str = "a printer";

    fn all() -> &'static [PrinterProtocol] {
        all()
    }

    fn name(&self) -> &'static str {
        self.name
    }
}
