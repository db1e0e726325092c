//! Lets the benches of two builds run side by side and measure in turns, so that a machine whose speed drifts treats
//! both alike. Both are started with the same socket path in `OPENSTORE_BENCH_TURNS`. They prepare their data at the
//! same time, but one stands still while the other measures.

use std::io::{Read, Write};
use std::os::unix::net::{UnixListener, UnixStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{LazyLock, mpsc};
use std::time::Duration;

const SOCKET_VARIABLE: &str = "OPENSTORE_BENCH_TURNS";
const PARTNER_TIMEOUT: Duration = Duration::from_secs(900);

static PARTNER: LazyLock<Option<Partner>> = LazyLock::new(Partner::connect);

/// The benches of the other build.
struct Partner {
    socket: UnixStream,
    /// The order alternates, because the second turn finds a warmer machine.
    goes_first: AtomicBool,
}

impl Partner {
    fn connect() -> Option<Partner> {
        let path = std::env::var_os(SOCKET_VARIABLE)?;
        let listener = UnixListener::bind(&path);
        let goes_first = AtomicBool::new(listener.is_err());
        let socket = match listener {
            Ok(listener) => {
                let (sender, receiver) = mpsc::channel();
                std::thread::spawn(move || sender.send(listener.accept()));
                let accepted = receiver.recv_timeout(PARTNER_TIMEOUT);
                std::fs::remove_file(&path).expect("the socket is removed");
                accepted.expect("the other build starts").expect("it connects").0
            }
            Err(_) => UnixStream::connect(&path).expect("the other build listens at this path"),
        };
        socket.set_read_timeout(Some(PARTNER_TIMEOUT)).expect("a socket takes a timeout");
        Some(Partner { socket, goes_first })
    }

    /// Blocks until both builds have come this far.
    fn meet(&self) {
        (&self.socket).write_all(&[0]).expect("the other build runs");
        (&self.socket).read_exact(&mut [0]).expect("the other build runs the same benches");
    }
}

/// The other build waits until this is dropped.
pub(crate) struct Turn;

impl Turn {
    /// Blocks until it is this build's turn. A bench that runs alone does not wait.
    pub(crate) fn take() -> Turn {
        if let Some(partner) = &*PARTNER {
            partner.meet();
            if partner.goes_first.load(Ordering::Relaxed) {
                partner.meet();
            }
        }
        Turn
    }
}

impl Drop for Turn {
    fn drop(&mut self) {
        let Some(partner) = PARTNER.as_ref().filter(|_| !std::thread::panicking()) else { return };
        partner.meet();
        let partner_went_first = partner.goes_first.fetch_not(Ordering::Relaxed);
        if !partner_went_first {
            partner.meet();
        }
    }
}
