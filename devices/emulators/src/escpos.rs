//! Simulator of a receipt printer that speaks ESC/POS, with paper of 80 mm and a cutter.
//!
//! It starts as printers made in China do, in Kanji mode and with code page 437: a host that does not choose its code
//! page gets unreadable paper. Files: `parser` cuts the stream into commands, this file runs them.

use std::collections::VecDeque;

use encoding_rs::{Encoding, IBM866, WINDOWS_1251, WINDOWS_1252};
use serde_json::{Value, json};

use super::control::{ControlError, Controllable, set_fault};
use super::fault::InjectedFault;
use super::link::{AtOnce, DeviceMachine};
use parser::EscposCommand;

mod parser;

/// Columns of font A on paper of 80 mm; a longer line is broken.
const COLUMNS: usize = 48;
/// A day of receipts.
const PAPER_LINES_MAX: usize = 10_000;

/// The faults that it can simulate.
pub const FAULTS: &[&str] = &["paper_out", "offline", "no_answer", "no_answer_after_commit", "slow"];

/// A handle for controlling and inspecting the simulated printer.
pub type PrinterHandle = AtOnce<PrinterModel>;

#[derive(Debug, Default)]
pub struct PrinterModel {
    paper: VecDeque<String>,
    fault: InjectedFault,
    /// Pulses that were given to drawers.
    pulses: usize,
    /// Automatic status reports are on.
    reports: bool,
    settings: PrintModes,
    line: String,
    /// Columns that the line takes.
    line_columns: usize,
    /// Data of a QR code that was stored and not yet printed.
    qr: Vec<u8>,
    /// A partly received command.
    received: Vec<u8>,
}

/// The command "initialise" resets these modes.
#[derive(Debug)]
struct PrintModes {
    is_kanji: bool,
    /// None is page 437, of which only the ASCII half is known here.
    page: Option<&'static Encoding>,
    /// The width as a multiple of font A.
    width: usize,
}

impl Default for PrintModes {
    fn default() -> PrintModes {
        PrintModes { is_kanji: true, page: None, width: 1 }
    }
}

impl PrinterHandle {
    /// The last ten thousand lines that came out, without their alignment: a QR code is `[QR: text]`, a bar code
    /// `[barcode: data]`, a picture `[picture: 64 x 32]`, a cut `----8<----`.
    pub fn paper(&self) -> Vec<String> {
        self.lock().paper.iter().cloned().collect()
    }

    /// Forget the paper that has come out so far.
    pub fn tear_off(&self) {
        self.lock().paper.clear();
    }

    /// How many times a connected drawer was opened.
    pub fn pulses(&self) -> usize {
        self.lock().pulses
    }

    /// Turn automatic status reports on, as a memory switch would, until a host turns them off.
    pub fn report(&self) {
        self.lock().reports = true;
    }

    pub fn set_fault(&self, fault: InjectedFault) {
        self.lock().fault = fault;
    }

    pub fn fault(&self) -> InjectedFault {
        self.lock().fault
    }
}

impl Controllable for PrinterHandle {
    const WORDS: &'static str = "fault WORD, paper or pulses";

    const SHOWN: &'static [&'static str] = &["paper", "pulses"];
    const FAULTS: &'static [&'static str] = FAULTS;

    fn run_control(&self, word: &str, rest: &str) -> Option<Result<Value, ControlError>> {
        Some(match word {
            "fault" => set_fault::<Self>(rest, |fault| self.set_fault(fault)),
            "paper" => Ok(json!(self.paper())),
            "pulses" => Ok(json!(self.pulses())),
            _ => return None,
        })
    }
}

impl DeviceMachine for PrinterModel {
    fn feed(&mut self, bytes: &[u8], out: &mut Vec<u8>) {
        let mut received = std::mem::take(&mut self.received);
        received.extend_from_slice(bytes);
        let mut at = 0;
        while let Some((command, length)) = parser::next(&received[at..]) {
            self.run(command, out);
            at += length;
        }
        received.drain(..at);
        if received.len() > parser::COMMAND_BYTES_MAX {
            tracing::warn!(bytes = received.len(), "discarding an unterminated command");
            received.clear();
        }
        self.received = received;
    }

    fn begin_link(&mut self) {
        self.received.clear();
        self.line.clear();
        self.line_columns = 0;
    }

    fn fault(&self) -> InjectedFault {
        self.fault
    }
}

impl PrinterModel {
    fn run(&mut self, command: EscposCommand<'_>, out: &mut Vec<u8>) {
        let has_paper = self.fault != InjectedFault::PaperOut;
        match command {
            EscposCommand::State(question) => out.push(match (question, has_paper) {
                (1, false) => 0x1A,
                (2, false) => 0x32,
                (4, false) => 0x72,
                _ => 0x12,
            }),
            EscposCommand::AutoState(kinds) => {
                self.reports = kinds != 0;
                self.send_status_report(out);
            }
            EscposCommand::Identity(0x42) => out.extend_from_slice(b"_EPSON\0"),
            EscposCommand::Identity(0x43) => out.extend_from_slice(b"_TM-T20II\0"),
            EscposCommand::PulseNow => self.pulses += 1,
            _ if !has_paper => {}
            EscposCommand::Pulse => self.pulses += 1,
            EscposCommand::Printed(_) => self.confirm(&[0], out),
            EscposCommand::Proof([a, b, c, d]) => self.confirm(&[0x37, 0x22, a, b, c, d, 0], out),
            EscposCommand::Text(byte) => self.put_character(byte),
            EscposCommand::LineFeed => self.end_line(),
            EscposCommand::Feed(lines) => self.feed_lines(lines),
            EscposCommand::Initialise => self.initialise(),
            EscposCommand::CodePage(page) => {
                self.settings.page = match page {
                    16 => Some(WINDOWS_1252),
                    17 => Some(IBM866),
                    46 => Some(WINDOWS_1251),
                    _ => None,
                }
            }
            EscposCommand::Kanji(is_kanji) => self.settings.is_kanji = is_kanji,
            EscposCommand::Width(width) => self.settings.width = usize::from(width),
            EscposCommand::Qr(0x50, [0x30, data @ ..]) => self.qr = data.to_vec(),
            EscposCommand::Qr(0x51, [0x30]) => {
                let text = format!("[QR: {}]", String::from_utf8_lossy(&self.qr));
                self.print_element(text);
            }
            EscposCommand::Barcode(data) => self.print_element(format!("[barcode: {}]", data.escape_ascii())),
            EscposCommand::Picture { columns, rows } => {
                self.print_element(format!("[picture: {} x {rows}]", columns * 8))
            }
            EscposCommand::Cut => self.print_element("----8<----".to_owned()),
            EscposCommand::Qr(..) | EscposCommand::Identity(_) | EscposCommand::Ignored => {}
        }
    }

    fn initialise(&mut self) {
        self.settings = PrintModes::default();
        self.line.clear();
        self.line_columns = 0;
        self.qr.clear();
    }

    /// Confirms that everything so far is printed, unless a fault loses the confirmation.
    fn confirm(&mut self, confirmation: &[u8], out: &mut Vec<u8>) {
        match self.fault {
            // Send a status report instead, as if somebody had moved the paper lever.
            InjectedFault::NoAnswer => self.send_status_report(out),
            InjectedFault::NoAnswerAfterCommit => self.fault = InjectedFault::None,
            _ => out.extend_from_slice(confirmation),
        }
    }

    fn feed_lines(&mut self, mut count: u8) {
        if !self.line.is_empty() {
            self.end_line();
            count = count.saturating_sub(1);
        }
        for _ in 0..count {
            self.print(String::new());
        }
    }

    fn send_status_report(&self, out: &mut Vec<u8>) {
        match self.fault {
            _ if !self.reports => {}
            InjectedFault::PaperOut => out.extend_from_slice(&[0x18, 0x00, 0x0C, 0x0F]),
            _ => out.extend_from_slice(&[0x10, 0x00, 0x00, 0x0F]),
        }
    }

    fn put_character(&mut self, byte: u8) {
        let width = self.settings.width;
        if self.line_columns + width > COLUMNS {
            self.end_line();
        }
        match self.settings.page {
            _ if byte.is_ascii() => self.line.push(char::from(byte)),
            Some(page) if !self.settings.is_kanji => {
                self.line.push_str(&page.decode_without_bom_handling(&[byte]).0);
            }
            _ => self.line.push(char::REPLACEMENT_CHARACTER),
        }
        self.line_columns += width;
    }

    fn end_line(&mut self) {
        self.line_columns = 0;
        let line = std::mem::take(&mut self.line);
        self.print(line);
    }

    /// Print a full-width element, after flushing the current line.
    fn print_element(&mut self, element: String) {
        if !self.line.is_empty() {
            self.end_line();
        }
        self.print(element);
    }

    fn print(&mut self, line: String) {
        if self.paper.len() == PAPER_LINES_MAX {
            self.paper.pop_front();
        }
        self.paper.push_back(line);
    }
}
