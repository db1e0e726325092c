//! Sends one command to the till, and decides how long its answer is waited for.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use messages::v1::till::{TillCommand, TillError, TillReply};
use messages::v1::view::{TillMode, TillView};
use runtime::reference::SendError;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use super::ScreenPorts;

/// An answer and the view that follows it arrive separately; the view is milliseconds behind unless its sender is gone.
const VIEW_TIMEOUT: Duration = Duration::from_millis(50);

/// A payment terminal may ask for half an hour at a time.
const TERMINAL_DEADLINE: Duration = Duration::from_secs(2 * 3_600);

pub(super) type TillResponse = Result<Result<TillReply, TillError>, SendError>;

/// Waits for the till's answer and for the view that follows it, which the next input needs.
pub(super) async fn answer(
    mut ports: ScreenPorts,
    command: TillCommand,
    version: u64,
    is_answered: Rc<Cell<bool>>,
) -> TillResponse {
    let answer = tokio::select! {
        biased;
        answer = ports.till.ask_within(TERMINAL_DEADLINE, command) => answer,
        () = overdue(ports.views.clone(), ports.options.command_deadline) => Err(SendError::Deadline),
    };
    if answer.is_ok() {
        is_answered.set(true);
        let is_terminal_busy = matches!(answer, Ok(Err(TillError::WaitingForTerminal { .. })));
        let is_after = |view: &Arc<TillView>| {
            view.version > version && (is_terminal_busy || view.mode != TillMode::WaitingForTerminal)
        };
        timeout(VIEW_TIMEOUT, ports.views.wait_for(is_after)).await.ok();
    }
    answer
}

/// Time at the payment terminal does not count. A screen that gave up meanwhile would miss that the card was charged,
/// and the customer would be asked to pay again.
async fn overdue(mut views: watch::Receiver<Arc<TillView>>, deadline: Duration) {
    let is_at_terminal = |view: &Arc<TillView>| view.mode == TillMode::WaitingForTerminal;
    loop {
        match timeout(deadline, views.wait_for(is_at_terminal)).await.map(|seen| seen.is_ok()) {
            Err(_elapsed) => return,
            Ok(true) if views.wait_for(|view| !is_at_terminal(view)).await.is_ok() => {}
            // The till publishes no more views.
            Ok(_) => return sleep(deadline).await,
        }
    }
}
