//! Receipt printers that speak ESC/POS.
//!
//! The driver checks the status before a document and asks for a confirmation after it. Every printer confirms
//! reception; with [`EscPosSettings::proves`] the confirmation comes only once the document is on paper. So
//! [`PrinterError::NoAnswer`] means that the document may be on paper in whole or in part, and any other error that
//! nothing was sent.
//!
//! Files: `encoder` makes the bytes of a document, `answers` reads what comes back.

use std::time::Duration;

use futures_util::future::BoxFuture;
use tokio::io::AsyncReadExt;
use tokio::time::{Instant, timeout_at};

use super::{Charset, DrawerPin, PaperLevel, PrintLine, PrinterError, PrinterStatus, ReceiptPrinter};
use crate::port::{self, BytePort, Connector};
use answers::{ReceivedBytes, StateBytes};
pub use encoder::{CodePage, encode, to_text};

pub mod answers;
mod encoder;

const READ_BYTES: usize = 64;

/// Ignored by a printer, unless a cut line has left it in the middle of a command, before its length. It would
/// otherwise read our first question as that length, and skip as many bytes of the next document.
const NO_LENGTH: &[u8] = &[0; 3];
/// Turns automatic status reports off, because they look like the confirmation of a document.
const REPORT_NOTHING: &[u8] = b"\x1D\x61\x00";
const ASK_PRINTER: &[u8] = b"\x10\x04\x01";
const ASK_OFFLINE_CAUSE: &[u8] = b"\x10\x04\x02";
const ASK_ERROR_CAUSE: &[u8] = b"\x10\x04\x03";
const ASK_PAPER: &[u8] = b"\x10\x04\x04";
const ASK_PRINTED: &[u8] = b"\x1D\x72\x31";
/// Followed by a four-letter job number.
const ASK_PROOF: &[u8] = b"\x1D\x28\x48\x06\x00\x30\x30";
/// On for 50 ms and off for 500 ms, queued behind earlier data.
const PULSE: &[u8] = b"\x1B\x70";
const PULSE_TIMES: [u8; 2] = [0x19, 0xFA];
/// On for 100 ms, at once.
const PULSE_NOW: &[u8] = b"\x10\x14\x01";
const PULSE_NOW_TIME: u8 = 1;

/// How long to wait for the printer.
#[derive(Clone, Copy, Debug)]
pub struct PrinterTiming {
    /// For the answer about its state, which it gives at once.
    pub state: Duration,
    /// For taking a document and for printing it; a metre of paper takes less.
    pub printing: Duration,
}

impl Default for PrinterTiming {
    fn default() -> PrinterTiming {
        PrinterTiming { state: Duration::from_secs(2), printing: Duration::from_secs(30) }
    }
}

/// What differs from one make of printer to another.
#[derive(Clone, Copy, Debug, Default)]
pub struct EscPosSettings {
    pub page: CodePage,
    /// The printer confirms each printed job by number. Most printers ignore that request and carry on.
    pub proves: bool,
    pub timing: PrinterTiming,
}

pub struct EscPos {
    connector: Connector,
    settings: EscPosSettings,
    port: Option<Box<dyn BytePort>>,
    /// The number of the last job for which confirmation was requested.
    proof_number: u16,
    /// The length of the last document, if it was not confirmed: a picture or a code in it may still wait for its data.
    unconfirmed_bytes: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ConnectionFault {
    /// The port is gone.
    Lost,
    Silent,
}

impl EscPos {
    pub fn new(connector: Connector) -> EscPos {
        EscPos::with_settings(connector, EscPosSettings::default())
    }

    pub fn with_settings(connector: Connector, settings: EscPosSettings) -> EscPos {
        EscPos { connector, settings, port: None, proof_number: 0, unconfirmed_bytes: 0 }
    }

    async fn print_document(&mut self, document: &[PrintLine]) -> Result<(), PrinterError> {
        let state = self.state().await?;
        if state.paper() == PaperLevel::Out {
            return Err(PrinterError::PaperOut);
        }
        if let Some(problem) = state.problem() {
            return Err(PrinterError::Problem(problem));
        }

        let padding = vec![0; self.unconfirmed_bytes];
        let encoded = encode(document, self.settings.page);
        let mut bytes = [&padding, REPORT_NOTHING, &encoded].concat();
        self.unconfirmed_bytes = self.unconfirmed_bytes.max(encoded.len());
        let timeout = self.settings.timing.printing;
        let confirmation = if self.settings.proves {
            self.proof_number = self.proof_number.wrapping_add(1);
            let number = self.proof_number;
            bytes.extend_from_slice(ASK_PROOF);
            bytes.extend(answers::proof_letters(number));
            self.ask(&bytes, |received| received.has_proof(number).then_some(()), timeout).await
        } else {
            bytes.extend_from_slice(ASK_PRINTED);
            self.ask(&bytes, |received| received.has_taken().then_some(()), timeout).await
        };

        if let Err(trouble) = confirmation {
            tracing::warn!(?trouble, bytes = encoded.len(), "the printer did not confirm a document");
            self.port = None;
            return Err(PrinterError::NoAnswer);
        }
        self.unconfirmed_bytes = 0;
        Ok(())
    }

    async fn pulse(&mut self, drawer: DrawerPin) -> Result<(), PrinterError> {
        let state = self.state().await?;
        let pin = match drawer {
            DrawerPin::Two => 0,
            DrawerPin::Five => 1,
        };
        // A printer that cannot print obeys only real-time commands.
        let bytes = if state.is_offline() || state.paper() == PaperLevel::Out {
            [PULSE_NOW, &[pin, PULSE_NOW_TIME]].concat()
        } else {
            [PULSE, &[pin], &PULSE_TIMES].concat()
        };
        // A pulse has no answer; if the printer still responds, the pulse was sent.
        if let Err(fault) = self.ask_state_byte(&[&bytes, ASK_PRINTER].concat()).await {
            self.port = None;
            return Err(not_answering(fault));
        }
        Ok(())
    }

    /// Ask for its state, over a port that is reopened if it was lost.
    async fn state(&mut self) -> Result<StateBytes, PrinterError> {
        let state = self.read_state().await;
        if state.is_err() {
            // A line that opened and stays silent may be half closed: reopen it next time.
            self.port = None;
        }
        state
    }

    async fn read_state(&mut self) -> Result<StateBytes, PrinterError> {
        let was_closed = self.open().await?;
        let preamble = if was_closed { NO_LENGTH } else { &[] };
        let mut paper = self.ask_state_byte(&[preamble, ASK_PAPER].concat()).await;
        if paper == Err(ConnectionFault::Lost) {
            self.port = None;
            self.open().await?;
            paper = self.ask_state_byte(&[NO_LENGTH, ASK_PAPER].concat()).await;
        }
        let mut state = StateBytes { paper: paper.map_err(not_answering)?, ..StateBytes::default() };
        if state.paper() == PaperLevel::Out {
            return Ok(state);
        }

        state.printer = self.ask_state_byte(ASK_PRINTER).await.map_err(not_answering)?;
        if state.is_offline() {
            state.offline_cause = self.ask_state_byte(ASK_OFFLINE_CAUSE).await.map_err(not_answering)?;
        }
        if state.has_error() {
            state.error_cause = self.ask_state_byte(ASK_ERROR_CAUSE).await.map_err(not_answering)?;
        }
        Ok(state)
    }

    async fn ask_state_byte(&mut self, question: &[u8]) -> Result<u8, ConnectionFault> {
        self.ask(question, ReceivedBytes::state, self.settings.timing.state).await
    }

    /// Send bytes and wait until `find` sees the answer; unrelated bytes may come first.
    async fn ask<T>(
        &mut self,
        bytes: &[u8],
        find: impl Fn(&ReceivedBytes) -> Option<T>,
        timeout: Duration,
    ) -> Result<T, ConnectionFault> {
        let port = self.port.as_mut().ok_or(ConnectionFault::Lost)?;
        match timeout_at(Instant::now() + timeout, port::send(port, bytes)).await {
            Ok(Ok(())) => {}
            Ok(Err(_)) => return Err(ConnectionFault::Lost),
            Err(_) => return Err(ConnectionFault::Silent),
        }

        let deadline = Instant::now() + timeout;
        let mut bytes = [0; READ_BYTES];
        let mut received = ReceivedBytes::default();
        loop {
            match timeout_at(deadline, port.read(&mut bytes)).await {
                Ok(Ok(count)) if count > 0 => {
                    received.feed(&bytes[..count]);
                    if let Some(answer) = find(&received) {
                        return Ok(answer);
                    }
                }
                Ok(_) => return Err(ConnectionFault::Lost),
                Err(_) => return Err(ConnectionFault::Silent),
            }
        }
    }

    /// Open the port if it is closed, and discard what has come since the last answer. Returns whether it was closed.
    async fn open(&mut self) -> Result<bool, PrinterError> {
        if port::discard_input(&mut self.port) {
            return Ok(false);
        }
        let port = (self.connector)().await.map_err(|error| PrinterError::Offline { reason: error.to_string() })?;
        self.port = Some(port);
        tracing::debug!("the port of the printer is open");
        Ok(true)
    }
}

impl ReceiptPrinter for EscPos {
    fn print<'a>(&'a mut self, document: &'a [PrintLine]) -> BoxFuture<'a, Result<(), PrinterError>> {
        Box::pin(self.print_document(document))
    }

    fn status(&mut self) -> BoxFuture<'_, Result<PrinterStatus, PrinterError>> {
        Box::pin(async {
            let state = self.state().await?;
            let paper = state.paper();
            let problem = state.problem();
            Ok(PrinterStatus { paper, problem, drawer_pin_is_high: state.drawer_pin_is_high() })
        })
    }

    fn charset(&self) -> Charset {
        self.settings.page.charset()
    }

    fn proves(&self) -> bool {
        self.settings.proves
    }

    fn number_from(&mut self, number: u16) {
        self.proof_number = number.wrapping_sub(1);
    }

    fn open_drawer(&mut self, drawer: DrawerPin) -> BoxFuture<'_, Result<(), PrinterError>> {
        Box::pin(self.pulse(drawer))
    }
}

fn not_answering(_: ConnectionFault) -> PrinterError {
    PrinterError::Offline { reason: "it does not answer".into() }
}
