//! Signals that ask the process to stop.

use tokio::signal::unix::{SignalKind, signal};

/// Wait for SIGTERM or SIGINT and return which of them came. Call [`crate::node::Node::shutdown`] then.
pub async fn stop_signal() -> std::io::Result<&'static str> {
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    tokio::select! {
        _ = terminate.recv() => Ok("SIGTERM"),
        _ = interrupt.recv() => Ok("SIGINT"),
    }
}
