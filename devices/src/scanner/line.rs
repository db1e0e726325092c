//! A scanner on a serial line, or on USB in serial mode: whole codes as they come.
//!
//! It may send at any time, so listening has no deadline; [`LineScanner::next`] is cancel-safe. A lost line is reopened
//! until it is back; the loss and the return are each reported once.
//!
//! Must never: report a partial code. Input with no terminator after a second was cut off, and is dropped.

use std::time::Duration;

use tokio::io::AsyncReadExt;
use tokio::time::{Instant, sleep_until, timeout_at};

use super::WedgeSettings;
use crate::port::{BytePort, Connector};

/// Longer than any retail code. Longer input is noise, and is skipped up to the next terminator.
const CODE_BYTES_MAX: usize = 512;
/// A scanner sends a code in one go; between two of its bytes even a slow line needs a hundredth of this.
const PARTIAL_CODE_TIMEOUT: Duration = Duration::from_secs(1);
/// Between two tries to open a lost line: short enough that a person who plugs a cable in does not notice.
const REOPEN_AFTER: Duration = Duration::from_secs(1);
const READ_BYTES: usize = 256;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScannerEvent {
    Scan(String),
    /// The scanner is not there; the reason is for a person to read.
    Lost {
        reason: String,
    },
    Back,
}

/// Codes in a stream of bytes: each ends with CR, LF or a tab, or several of them. Pure.
#[derive(Debug, Default)]
pub struct CodeSplitter {
    bytes: Vec<u8>,
    /// The input was too long to be a code: everything up to its end is skipped.
    is_skipping: bool,
}

pub struct LineScanner {
    connector: Connector,
    settings: WedgeSettings,
    reopen_after: Duration,
    port: Option<Box<dyn BytePort>>,
    /// When a line that is gone is tried again.
    reopen_at: Instant,
    codes: CodeSplitter,
    /// When an incomplete code is dropped.
    code_deadline: Instant,
    is_lost: bool,
}

impl LineScanner {
    pub fn new(connector: Connector, settings: WedgeSettings) -> LineScanner {
        LineScanner::with_patience(connector, settings, REOPEN_AFTER)
    }

    pub fn with_patience(connector: Connector, settings: WedgeSettings, reopen_after: Duration) -> LineScanner {
        let codes = CodeSplitter::default();
        let now = Instant::now();
        LineScanner {
            connector,
            settings,
            reopen_after,
            port: None,
            reopen_at: now,
            codes,
            code_deadline: now,
            is_lost: false,
        }
    }

    /// The next code, or that the scanner went away or came back.
    pub async fn next(&mut self) -> ScannerEvent {
        loop {
            if let Some(code) = self.codes.next_code() {
                return ScannerEvent::Scan(self.strip_affixes(&code).to_owned());
            }
            let Some(port) = &mut self.port else {
                if let Some(event) = self.reopen().await {
                    return event;
                }
                continue;
            };

            let mut bytes = [0; READ_BYTES];
            let read = if self.codes.is_torn() {
                timeout_at(self.code_deadline, port.read(&mut bytes)).await
            } else {
                Ok(port.read(&mut bytes).await)
            };
            match read {
                Ok(Ok(count)) if count > 0 => {
                    self.codes.feed(&bytes[..count]);
                    self.code_deadline = Instant::now() + PARTIAL_CODE_TIMEOUT;
                }
                Ok(Ok(_)) => return self.disconnect("the line is closed".into()),
                Ok(Err(error)) => return self.disconnect(error.to_string()),
                Err(_) => self.codes = CodeSplitter::default(),
            }
        }
    }

    /// Tries to open the line once its time has come. Returns an event if the scanner went away or came back.
    async fn reopen(&mut self) -> Option<ScannerEvent> {
        sleep_until(self.reopen_at).await;
        match (self.connector)().await {
            Ok(port) => {
                self.port = Some(port);
                let was_lost = std::mem::take(&mut self.is_lost);
                was_lost.then_some(ScannerEvent::Back)
            }
            Err(error) if !self.is_lost => Some(self.disconnect(error.to_string())),
            Err(_) => {
                self.reopen_at = Instant::now() + self.reopen_after;
                None
            }
        }
    }

    fn disconnect(&mut self, reason: String) -> ScannerEvent {
        self.port = None;
        self.reopen_at = Instant::now() + self.reopen_after;
        self.codes = CodeSplitter::default();
        self.is_lost = true;
        ScannerEvent::Lost { reason }
    }

    /// A code without what the scanner is set to send around it.
    fn strip_affixes<'a>(&self, code: &'a str) -> &'a str {
        let WedgeSettings { prefix, suffix } = &self.settings;
        let code = code.strip_prefix(prefix.as_str()).unwrap_or(code);
        code.strip_suffix(suffix.as_str()).unwrap_or(code)
    }
}

impl CodeSplitter {
    pub fn feed(&mut self, bytes: &[u8]) {
        self.bytes.extend_from_slice(bytes);
    }

    /// The next complete code, with invalid UTF-8 replaced.
    pub fn next_code(&mut self) -> Option<String> {
        loop {
            let Some(end) = self.bytes.iter().position(|byte| matches!(byte, b'\r' | b'\n' | b'\t')) else {
                if self.bytes.len() > CODE_BYTES_MAX {
                    self.bytes.clear();
                    self.is_skipping = true;
                }
                return None;
            };
            let code = String::from_utf8_lossy(&self.bytes[..end]).into_owned();
            self.bytes.drain(..=end);
            if !std::mem::take(&mut self.is_skipping) && (1..=CODE_BYTES_MAX).contains(&end) {
                return Some(code);
            }
        }
    }

    /// A code has begun and not ended.
    pub fn is_torn(&self) -> bool {
        self.is_skipping || !self.bytes.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn codes(pieces: &[&[u8]]) -> Vec<String> {
        let mut codes = CodeSplitter::default();
        let mut found = Vec::new();
        for piece in pieces {
            codes.feed(piece);
            found.extend(std::iter::from_fn(|| codes.next_code()));
        }
        found
    }

    #[test]
    fn a_code_ends_however_the_scanner_ends_it() {
        assert_eq!(codes(&[b"4601234567893\r\n46000\t\n\rAB\x1DCD\r12"]), ["4601234567893", "46000", "AB\u{1d}CD"]);
        let long = [b'7'; CODE_BYTES_MAX + 1];
        assert_eq!(codes(&[&long, b"\r12\r"]), ["12"]);
        assert_eq!(codes(&[&long, &long, b"7", b"7\r", b"12\r"]), ["12"]);
        assert_eq!(codes(&[&long[1..], b"\r"]).len(), 1);
    }

    proptest! {
        #[test]
        fn a_stream_cut_at_any_byte_reads_the_same(text in "[0-9\\r\\n\\x1d]{0,80}", at in 0..80_usize) {
            let (before, after) = text.as_bytes().split_at(at.min(text.len()));
            prop_assert_eq!(codes(&[before, after]), codes(&[text.as_bytes()]));
        }
    }
}
