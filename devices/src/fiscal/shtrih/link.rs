//! The host's side of low level 1: ask whether the device is idle, send, wait for the answer, recover.
//!
//! Why a command never runs twice: before a frame is sent the device must say that it is idle, so it holds no old
//! answer. After that, any answer it holds can only be ours. A frame is sent again only if the device refused to accept
//! it and then says twice that it is idle, or if running it twice changes nothing.

use std::time::Duration;

use tokio::io::AsyncReadExt;
use tokio::time::{Instant, timeout_at};

use super::codec::{self, Decoder, Item};
use super::commands::{self, Answer, Command};
use super::errors;
use crate::fiscal::FiscalError;
use crate::port::{self, BytePort, Connector};

/// Unanswered ENQs before the device counts as unreachable; each waits for [`Timing::enquiry`].
const ENQUIRIES_MAX: u32 = 3;
/// How many times a refused frame is sent; the protocol allows ten.
const FRAMES_MAX: u32 = 10;
/// How many times a garbled answer is requested again.
const REPEATS_MAX: u32 = 10;
/// Room for two frames of the maximum length, so that one read is enough.
const READ_BYTES: usize = 1024;
/// Between two checks whether printing has ended; the vendor's drivers check just as often.
const PRINTING_POLL: Duration = Duration::from_millis(10);

/// How long to wait for the device. The defaults are those of the protocol.
#[derive(Clone, Copy, Debug)]
pub struct Timing {
    /// For the answer to one control byte.
    pub enquiry: Duration,
    /// How long to wait for an answer before sending ENQ, to detect a lost answer early.
    pub look: Duration,
    /// The inter-byte timeout: this much silence aborts a frame, or shows that the line is quiet.
    pub byte: Duration,
    /// How long a device may be silent after accepting a command, unless the command's timeout is shorter. Some do not
    /// respond while they print.
    pub working: Duration,
}

impl Default for Timing {
    fn default() -> Timing {
        Timing {
            enquiry: Duration::from_secs(1),
            look: Duration::from_secs(2),
            byte: Duration::from_millis(100),
            working: Duration::from_secs(120),
        }
    }
}

pub(super) struct Link {
    connector: Connector,
    timing: Timing,
    port: Option<Box<dyn BytePort>>,
    /// How many times the port was opened.
    opened: u64,
    decoder: Decoder,
    frame: Vec<u8>,
    answer: Vec<u8>,
}

/// The device's reply to ENQ.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Presence {
    Idle,
    HasAnswer,
    Unclear,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Sent {
    Answered,
    Refused,
    /// It was accepted, and nothing has come since.
    Taken,
    Unclear,
}

/// How the wait for an answer ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Read {
    Good,
    Garbled,
    Nothing,
}

/// The outcome of a command after a line error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Recovered {
    Answer,
    /// The device has reported twice that it has no pending answer.
    Idle,
    Nothing,
}

impl Link {
    pub(super) fn new(connector: Connector, timing: Timing) -> Link {
        Link {
            connector,
            timing,
            port: None,
            opened: 0,
            decoder: codec::decoder(),
            frame: Vec::new(),
            answer: Vec::new(),
        }
    }

    pub(super) fn opened(&self) -> u64 {
        self.opened
    }

    /// Send a command and return its answer. Waits for a device that is still printing.
    pub(super) async fn ask(&mut self, command: &'static Command, body: &[u8]) -> Result<Answer<'_>, FiscalError> {
        let deadline = Instant::now() + command.timeout;
        loop {
            self.exchange(command, body).await?;
            let code = self.error_code(command)?;
            match code {
                0 => break,
                errors::STILL_PRINTING if Instant::now() < deadline => tokio::time::sleep(PRINTING_POLL).await,
                errors::WAITS_FOR_CONTINUE if Instant::now() < deadline => self.continue_printing().await?,
                code => {
                    let text = format!("{} (code {code:02X}h)", errors::text(command.code, code));
                    return Err(FiscalError::Refused { code: code.into(), text });
                }
            }
        }
        Ok(Answer::new(command, &self.answer[code_length(command) + 1..]))
    }

    async fn continue_printing(&mut self) -> Result<(), FiscalError> {
        let mut body = Vec::new();
        commands::begin(&commands::CONTINUE_PRINT, &mut body);
        self.exchange(&commands::CONTINUE_PRINT, &body).await?;
        // If the device refuses, for example because there is still no paper, the waiting command reports it.
        tokio::time::sleep(PRINTING_POLL).await;
        Ok(())
    }

    fn error_code(&self, command: &'static Command) -> Result<u8, FiscalError> {
        self.answer.get(code_length(command)).copied().ok_or_else(|| FiscalError::Protocol {
            what: format!("the answer to \"{}\" has no error code", command.name),
        })
    }

    /// Send one command and leave its answer in `self.answer`.
    async fn exchange(&mut self, command: &'static Command, body: &[u8]) -> Result<(), FiscalError> {
        if body.len() > codec::BODY_MAX {
            return Err(FiscalError::Protocol { what: format!("\"{}\" is longer than a frame", command.name) });
        }
        self.frame.clear();
        codec::encode(body, &mut self.frame);
        self.reach_idle().await?;
        for _ in 0..FRAMES_MAX {
            match self.send_frame(command).await {
                Sent::Answered => return Ok(()),
                Sent::Refused => match self.recover(command, false).await {
                    Recovered::Answer => return Ok(()),
                    Recovered::Idle => {}
                    Recovered::Nothing if command.repeatable => self.reach_idle().await?,
                    Recovered::Nothing => return Err(FiscalError::NoAnswer { command: command.name }),
                },
                sent => match self.recover(command, sent == Sent::Taken).await {
                    Recovered::Answer => return Ok(()),
                    _ if command.repeatable => self.reach_idle().await?,
                    _ => return Err(FiscalError::NoAnswer { command: command.name }),
                },
            }
            tracing::warn!(command = command.name, "resending a command to the fiscal device");
        }
        if command.repeatable {
            Err(FiscalError::NoAnswer { command: command.name })
        } else {
            Err(FiscalError::Offline { reason: "it refuses every frame; the line is too noisy".into() })
        }
    }

    async fn send_frame(&mut self, command: &'static Command) -> Sent {
        if !port::send_or_close(&mut self.port, &self.frame, self.timing.enquiry).await {
            return Sent::Unclear;
        }
        match self.hear(self.timing.enquiry).await {
            Some(Item::Nak) => return Sent::Refused,
            Some(Item::Ack) => {}
            _ => return Sent::Unclear,
        }
        match self.read_frame(self.timing.look).await {
            Read::Good if answers(command, &self.answer) => Sent::Answered,
            Read::Nothing if self.port.is_some() => Sent::Taken,
            _ => Sent::Unclear,
        }
    }

    /// After a line error, fetch the device's pending answer, if any. A device that has accepted the command may be
    /// silent while it works.
    async fn recover(&mut self, command: &'static Command, is_taken: bool) -> Recovered {
        let now = Instant::now();
        let (deadline, working) = (now + command.timeout, now + command.timeout.min(self.timing.working));
        let (mut idle, mut silent, mut repeats) = (0, 0, 0);
        while repeats < REPEATS_MAX && (silent < ENQUIRIES_MAX || is_taken && Instant::now() < working) {
            if self.connect().await.is_err() {
                return Recovered::Nothing;
            }
            self.wait_quiet().await;
            match self.enquire().await {
                Presence::HasAnswer => {
                    idle = 0;
                    let patience = self.timing.look.min(deadline.saturating_duration_since(Instant::now()));
                    match self.read_frame(patience).await {
                        Read::Good if answers(command, &self.answer) => return Recovered::Answer,
                        Read::Good | Read::Garbled => repeats += 1,
                        // It is still working.
                        Read::Nothing if Instant::now() < deadline => {}
                        Read::Nothing => return Recovered::Nothing,
                    }
                }
                // The ENQ itself may have been garbled, so one "idle" proves nothing.
                Presence::Idle if idle == 1 => return Recovered::Idle,
                Presence::Idle => idle += 1,
                Presence::Unclear => silent += 1,
            }
        }
        Recovered::Nothing
    }

    /// Make sure that the device is there and holds no answer to an earlier command.
    async fn reach_idle(&mut self) -> Result<(), FiscalError> {
        let (mut silent, mut stale) = (0, 0);
        while silent < ENQUIRIES_MAX && stale < REPEATS_MAX {
            self.connect().await?;
            if !self.forget_heard() {
                silent += 1;
                continue;
            }
            match self.enquire().await {
                Presence::Idle => return Ok(()),
                Presence::HasAnswer => {
                    stale += 1;
                    self.read_frame(self.timing.enquiry).await;
                }
                Presence::Unclear => {
                    silent += 1;
                    self.wait_quiet().await;
                }
            }
        }
        // A line that opened and stays silent may be half closed: reopen it next time.
        self.port = None;
        Err(FiscalError::Offline { reason: "it does not answer".into() })
    }

    async fn enquire(&mut self) -> Presence {
        if !self.write(&[codec::ENQ]).await {
            return Presence::Unclear;
        }
        match self.hear(self.timing.enquiry).await {
            Some(Item::Nak) => Presence::Idle,
            Some(Item::Ack) => Presence::HasAnswer,
            _ => Presence::Unclear,
        }
    }

    /// Read the next frame into `self.answer`, and reply with ACK or NAK.
    async fn read_frame(&mut self, patience: Duration) -> Read {
        match self.hear(patience).await {
            Some(Item::Frame(answer)) => {
                self.answer = answer;
                // If this is lost, the device offers the frame again, and it is discarded before the next command.
                self.write(&[codec::ACK]).await;
                Read::Good
            }
            Some(_) => {
                self.wait_quiet().await;
                self.write(&[codec::NAK]).await;
                Read::Garbled
            }
            None => Read::Nothing,
        }
    }

    /// The next item; `None` on a timeout or a lost port. A timeout inside a frame gives a bad frame.
    async fn hear(&mut self, patience: Duration) -> Option<Item> {
        if let Some(item) = self.decoder.next_item() {
            return Some(item);
        }
        let port = self.port.as_mut()?;
        let mut deadline = Instant::now() + patience;
        let mut bytes = [0; READ_BYTES];
        loop {
            match timeout_at(deadline, port.read(&mut bytes)).await {
                Ok(Ok(count)) if count > 0 => {
                    self.decoder.feed(&bytes[..count]);
                    if let Some(item) = self.decoder.next_item() {
                        return Some(item);
                    }
                    if self.decoder.is_mid_frame() {
                        deadline = Instant::now() + self.timing.byte;
                    }
                }
                Ok(_) => {
                    self.port = None;
                    return None;
                }
                Err(_) if self.decoder.is_mid_frame() => {
                    self.decoder.clear();
                    return Some(Item::BadFrame);
                }
                Err(_) => return None,
            }
        }
    }

    /// Read and discard until the line is quiet, so that no late byte is taken for an answer to the next question.
    async fn wait_quiet(&mut self) {
        self.decoder.clear();
        let limit = Instant::now() + self.timing.enquiry;
        while Instant::now() < limit && self.hear(self.timing.byte).await.is_some() {}
        self.decoder.clear();
    }

    /// Discard pending input without waiting. False if the port turns out to be closed.
    fn forget_heard(&mut self) -> bool {
        self.decoder.clear();
        port::forget_heard(&mut self.port)
    }

    async fn write(&mut self, bytes: &[u8]) -> bool {
        port::send_or_close(&mut self.port, bytes, self.timing.enquiry).await
    }

    async fn connect(&mut self) -> Result<(), FiscalError> {
        if self.port.is_none() {
            self.decoder.clear();
            let port = (self.connector)().await.map_err(|error| FiscalError::Offline { reason: error.to_string() })?;
            self.port = Some(port);
            self.opened += 1;
            tracing::info!(times = self.opened, "the port of the fiscal device is open");
        }
        Ok(())
    }
}

fn code_length(command: &Command) -> usize {
    if command.code > 0xFF { 2 } else { 1 }
}

fn answers(command: &Command, answer: &[u8]) -> bool {
    let code = command.code.to_be_bytes();
    answer.starts_with(&code[2 - code_length(command)..])
}
