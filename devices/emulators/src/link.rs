//! A simulated device that answers at once, or later if its fault says so.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use devices::port::{BytePort, Connector};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use super::fault::InjectedFault;
use super::listen::{self, Emulated};

/// The capacity of an in-memory port.
const READ_BYTES: usize = 4096;

/// A device as a pure machine: bytes in, bytes out.
pub trait DeviceMachine: Send + 'static {
    /// Take bytes and append the bytes that go out.
    fn feed(&mut self, bytes: &[u8], out: &mut Vec<u8>);
    /// Discard a partly received command, because a new host connected or the device is offline.
    fn begin_link(&mut self) {}
    fn fault(&self) -> InjectedFault {
        InjectedFault::None
    }
}

/// The simulated device. Clones are the same one.
#[derive(Debug, Default)]
pub struct AtOnce<M> {
    pub(super) machine: Arc<Mutex<M>>,
}

impl<M> Clone for AtOnce<M> {
    fn clone(&self) -> AtOnce<M> {
        AtOnce { machine: self.machine.clone() }
    }
}

impl<M: DeviceMachine + Default> AtOnce<M> {
    pub fn new() -> AtOnce<M> {
        AtOnce::default()
    }
}

impl<M: DeviceMachine> AtOnce<M> {
    /// Opens a new link in memory each time. Must be used inside a runtime, which then serves the link.
    pub fn connector(&self) -> Connector {
        listen::connector(self)
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, M> {
        self.machine.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<M: DeviceMachine> Emulated for AtOnce<M> {
    async fn serve(&self, mut port: impl BytePort + 'static) {
        self.lock().begin_link();
        let mut bytes = [0; READ_BYTES];
        let mut out = Vec::new();
        while let Ok(count) = port.read(&mut bytes).await
            && count > 0
        {
            out.clear();
            let fault = self.lock().fault();
            match fault {
                InjectedFault::Offline => self.lock().begin_link(),
                _ => self.lock().feed(&bytes[..count], &mut out),
            }
            if let InjectedFault::Slow(delay) = fault {
                tokio::time::sleep(delay).await;
            }
            if port.write_all(&out).await.is_err() {
                return;
            }
        }
    }
}
