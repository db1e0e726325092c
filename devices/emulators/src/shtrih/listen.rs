//! Links to the simulated registrar.

use std::time::Duration;

use devices::fiscal::shtrih::codec::{self, ShtrihDecoder};
use devices::port::BytePort;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::Instant;

use super::{EmulatorHandle, ShtrihFrontEnd};
use crate::fault::InjectedFault;
use crate::listen::Emulated;

/// The inter-byte timeout; the default of real devices.
const BYTE_TIMEOUT: Duration = Duration::from_millis(50);
/// More than the longest frame.
const READ_BYTES: usize = 1024;

impl ShtrihFrontEnd {
    /// Process input and append the immediate reply. If an answer is pending, returns its delay.
    fn feed(&mut self, decoder: &mut ShtrihDecoder, bytes: &[u8], out: &mut Vec<u8>) -> Option<Duration> {
        let has_pending_answer = self.line.feed(&mut self.registrar, decoder, bytes, out);
        let delay = match self.registrar.register.fault {
            InjectedFault::Slow(delay) | InjectedFault::Deaf(delay) => delay,
            _ => Duration::ZERO,
        };
        has_pending_answer.then_some(delay)
    }
}

impl Emulated for EmulatorHandle {
    /// Move bytes between one host and the device until the link ends or is cut.
    async fn serve(&self, mut port: impl BytePort + 'static) {
        // An answer left over from a dropped connection is offered to this one.
        self.with(|device| device.line.finish());
        let mut cut = self.cut();
        let mut held = self.held();
        let mut decoder = codec::decoder();
        let mut bytes = [0; READ_BYTES];
        let mut out = Vec::with_capacity(READ_BYTES);
        // When the waiting answer is due.
        let mut due: Option<Instant> = None;
        loop {
            out.clear();
            tokio::select! {
                biased;
                _ = cut.changed() => return,
                read = port.read(&mut bytes) => match read {
                    Ok(count) if count > 0 => {
                        if let Some(delay) = self.with(|device| device.feed(&mut decoder, &bytes[..count], &mut out)) {
                            if delay.is_zero() && !*held.borrow() {
                                self.with(|device| device.line.release(&mut out));
                            } else {
                                due = Some(Instant::now() + delay);
                            }
                        }
                    }
                    _ => return,
                },
                () = answer_due(due, &mut held), if due.is_some() => {
                    due = None;
                    self.with(|device| device.line.release(&mut out));
                }
                () = tokio::time::sleep(BYTE_TIMEOUT), if decoder.is_mid_frame() => {
                    self.with(|device| {
                        if device.registrar.register.fault != InjectedFault::Offline {
                            device.line.give_up_frame(&mut decoder, &mut out);
                        }
                    });
                }
            }
            if !out.is_empty() && port.write_all(&out).await.is_err() {
                return;
            }
        }
    }
}

async fn answer_due(due: Option<Instant>, held: &mut tokio::sync::watch::Receiver<bool>) {
    if let Some(due) = due {
        tokio::time::sleep_until(due).await;
    }
    // An error means that the device was dropped, so there is nothing to wait for.
    let _free = held.wait_for(|held| !held).await.is_ok();
}
