//! Catches the panics of actors, with their message and location.
//!
//! A panic inside `caught` belongs to an actor: it is logged and its text is kept. Any other panic goes to the hook that
//! was there before, so a failed assertion of a test or a fault of `main` is still printed as usual.

use std::cell::{Cell, RefCell};
use std::panic::{self, AssertUnwindSafe};
use std::pin::pin;
use std::sync::Once;
use std::task::Poll;

thread_local! {
    static LAST_PANIC: RefCell<Option<String>> = const { RefCell::new(None) };
    static CATCH_DEPTH: Cell<u32> = const { Cell::new(0) };
}

static HOOK: Once = Once::new();

/// Keep the text of each panic that belongs to an actor, and log it once. Later calls do nothing.
pub fn install_hook() {
    HOOK.call_once(|| {
        let previous_hook = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            if CATCH_DEPTH.get() == 0 {
                previous_hook(info);
                return;
            }
            let message = info.payload_as_str().unwrap_or(NO_MESSAGE);
            let place = info.location().map(|at| format!(" at {}:{}", at.file(), at.line())).unwrap_or_default();
            let text = format!("{message}{place}");
            tracing::error!(panic = %text, "an actor panicked");
            LAST_PANIC.with(|last| *last.borrow_mut() = Some(text));
        }));
    });
}

const NO_MESSAGE: &str = "a panic without a message";

pub(crate) struct CaughtPanic {
    /// The message is followed by its place in the source, if that is known.
    pub(crate) text: String,
}

struct ActorGuard;

impl ActorGuard {
    fn enter() -> ActorGuard {
        CATCH_DEPTH.set(CATCH_DEPTH.get() + 1);
        ActorGuard
    }
}

impl Drop for ActorGuard {
    fn drop(&mut self) {
        CATCH_DEPTH.set(CATCH_DEPTH.get().saturating_sub(1));
    }
}

/// Run `work`. A panic becomes an error with its message.
pub(crate) fn caught_now<T>(work: impl FnOnce() -> T) -> Result<T, CaughtPanic> {
    let _inside = ActorGuard::enter();
    panic::catch_unwind(AssertUnwindSafe(work)).map_err(|_| CaughtPanic { text: take_last() })
}

/// Await `work`. A panic becomes an error with its message.
pub(crate) async fn caught<F: Future>(work: F) -> Result<F::Output, CaughtPanic> {
    let mut work = pin!(work);
    std::future::poll_fn(|context| match caught_now(|| work.as_mut().poll(context)) {
        Ok(Poll::Pending) => Poll::Pending,
        Ok(Poll::Ready(done)) => Poll::Ready(Ok(done)),
        Err(panic) => Poll::Ready(Err(panic)),
    })
    .await
}

fn take_last() -> String {
    LAST_PANIC.with(|last| last.borrow_mut().take()).unwrap_or_else(|| NO_MESSAGE.to_owned())
}
