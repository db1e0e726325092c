//! Requests and answers over one connection to a label scale.
//!
//! Every request is idempotent, but answers carry no request id, so a late answer could be mistaken for the next one. A
//! port with an unanswered request is therefore closed before the next request. The new port has a new source port or
//! connection, and late answers go to the old one.

use std::time::Duration;

use tokio::io::AsyncReadExt;
use tokio::time::{Instant, timeout_at};

use super::LabelScaleError;
use crate::frames::FrameDecoder;
use crate::port::{self, BytePort, Connector};

/// Attempts per request when there is no answer.
pub(super) const TRIES_MAX: u32 = 3;
/// Attempts per request while the scale reports that it is busy.
pub(super) const BUSY_TRIES_MAX: u32 = 10;
/// More than the longest datagram of any of the protocols, so that one read takes a whole one.
const READ_BYTES: usize = 4096;

/// How long to wait for a scale.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LabelScaleTiming {
    /// For an answer.
    pub answer: Duration,
    /// Before a scale that is busy is asked again.
    pub busy: Duration,
    /// Between two checks whether the memory is cleared.
    pub poll: Duration,
    /// For the memory to be cleared.
    pub clear: Duration,
}

impl Default for LabelScaleTiming {
    fn default() -> LabelScaleTiming {
        LabelScaleTiming {
            // The makers' own programs wait from 5 s to 30 s.
            answer: Duration::from_secs(10),
            busy: Duration::from_secs(2),
            poll: Duration::from_millis(200),
            clear: Duration::from_secs(60),
        }
    }
}

/// Why one try failed.
#[derive(Debug)]
pub(super) enum AttemptError {
    NotOpened(String),
    /// The port is gone.
    Lost,
    Silent,
    Busy,
    Unclear(String),
    Refused(LabelScaleError),
}

pub(super) struct ScaleLink<I> {
    connector: Connector,
    pub(super) timing: LabelScaleTiming,
    port: Option<Box<dyn BytePort>>,
    decoder: FrameDecoder<I>,
    /// A request is still unanswered.
    is_answer_pending: bool,
}

impl<I> ScaleLink<I> {
    pub(super) fn new(connector: Connector, timing: LabelScaleTiming, decoder: FrameDecoder<I>) -> ScaleLink<I> {
        ScaleLink { connector, timing, port: None, decoder, is_answer_pending: false }
    }

    pub(super) fn close(&mut self) {
        self.port = None;
    }

    /// Prepare for a request: open a port with no outstanding answer, and discard unsolicited input.
    pub(super) async fn begin(&mut self) -> Result<(), AttemptError> {
        self.decoder.clear();
        if self.is_answer_pending {
            self.port = None;
        }
        if !port::discard_input(&mut self.port) {
            self.port = Some((self.connector)().await.map_err(|error| AttemptError::NotOpened(error.to_string()))?);
            self.is_answer_pending = false;
        }
        Ok(())
    }

    /// Send a frame and listen until `pick` recognises the answer.
    pub(super) async fn ask_once<A>(
        &mut self,
        frame: &[u8],
        pick: impl Fn(I) -> Option<Result<A, AttemptError>>,
    ) -> Result<A, AttemptError> {
        self.is_answer_pending = true;
        self.write(frame).await?;
        let deadline = Instant::now() + self.timing.answer;
        loop {
            if let Some(picked) = pick(self.read_frame(deadline).await?) {
                self.is_answer_pending = picked.is_err();
                return picked;
            }
        }
    }

    pub(super) async fn write(&mut self, bytes: &[u8]) -> Result<(), AttemptError> {
        if port::send_or_close(&mut self.port, bytes, self.timing.answer).await {
            Ok(())
        } else {
            Err(AttemptError::Lost)
        }
    }

    pub(super) async fn read_frame(&mut self, deadline: Instant) -> Result<I, AttemptError> {
        let mut bytes = [0; READ_BYTES];
        // The deadline also applies when noise keeps arriving.
        while Instant::now() < deadline {
            if let Some(item) = self.decoder.next_item() {
                return Ok(item);
            }
            let port = self.port.as_mut().ok_or(AttemptError::Lost)?;
            match timeout_at(deadline, port.read(&mut bytes)).await {
                Ok(Ok(count)) if count > 0 => self.decoder.feed(&bytes[..count]),
                Ok(_) => return Err(AttemptError::Lost),
                Err(_) => break,
            }
        }
        Err(AttemptError::Silent)
    }

    /// Close the port after a failed attempt, pausing if the scale is busy. Returns the error: in `Ok` if a retry may
    /// help, in `Err` if not.
    pub(super) async fn failed(&mut self, failure: AttemptError) -> Result<LabelScaleError, LabelScaleError> {
        self.port = None;
        match failure {
            AttemptError::NotOpened(reason) => Err(LabelScaleError::Offline { reason }),
            AttemptError::Lost => Ok(LabelScaleError::Offline { reason: "the line is closed".into() }),
            AttemptError::Silent => Ok(LabelScaleError::NoAnswer),
            AttemptError::Busy => {
                tokio::time::sleep(self.timing.busy).await;
                Ok(LabelScaleError::Busy)
            }
            AttemptError::Refused(error) => Ok(error),
            AttemptError::Unclear(what) => {
                tracing::warn!(what, "retrying a request to the scale");
                Ok(LabelScaleError::Protocol { what })
            }
        }
    }
}
