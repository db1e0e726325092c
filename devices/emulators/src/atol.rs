//! Simulator of an ATOL registrar behind the web server of its driver 10.
//!
//! Owns the documents it has made and the results of the requests it has received; a till reaches them only through
//! HTTP. A restart keeps what was stored, if a memory file is given, and forgets the requests.
//!
//! Files: `server` keeps requests by their ids, `tasks` executes them.

use devices::fiscal::atol::BODY_BYTES_MAX;
use devices::http::{self, ParseProgress};
use devices::port::BytePort;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::Instant;

use crate::fault::InjectedFault;
use crate::listen::Emulated;
use crate::register::handle::RegistrarHandle;

pub use crate::register::EmulatorSettings;
pub use crate::register::memory::{RegisterOperation, StoredDocument, StoredKind};
pub use server::AtolServer;

mod server;
mod tasks;

/// Enough for a typical request in one read.
const READ_BYTES: usize = 4096;

/// While answers are held back a task is done, but its result is not available.
pub type AtolHandle = RegistrarHandle<AtolServer>;

impl Emulated for AtolHandle {
    /// One request and its answer, then the link is closed; a device that is off keeps it open and silent.
    async fn serve(&self, mut port: impl BytePort + 'static) {
        let mut cut = self.cut();
        let mut bytes = Vec::new();
        let mut chunk = [0; READ_BYTES];
        loop {
            let count = tokio::select! {
                biased;
                _ = cut.changed() => return,
                read = port.read(&mut chunk) => match read {
                    Ok(count) if count > 0 => count,
                    _ => return,
                },
            };
            if self.fault() == InjectedFault::Offline {
                continue;
            }
            bytes.extend_from_slice(&chunk[..count]);

            let answer = match http::read_request(&bytes, BODY_BYTES_MAX) {
                ParseProgress::Whole(request) => {
                    let is_held = *self.held().borrow();
                    self.with(|server| server.receive(&request, is_held, Instant::now()))
                }
                ParseProgress::Part => continue,
                ParseProgress::Noise => Some(server::refuse_noise()),
            };
            // An injected fault may have lost the request or its answer.
            if let Some(answer) = answer
                && let Err(error) = port.write_all(&answer).await
            {
                tracing::debug!(%error, "the answer was not sent");
            }
            return;
        }
    }
}
