//! An actix system that ends cleanly: what its tasks hold is dropped while its runtime still exists.

use std::pin::Pin;
use std::task::{Context, Poll};

use tokio::runtime::Handle;

/// Run `work` on a new actix system of this thread, to its end.
pub fn run<T>(work: impl Future<Output = T>) -> T {
    let system = actix::System::new();
    let done = system.block_on(work);
    // A database connection that a task holds returns to its pool in another task, which needs the runtime even now.
    let runtime = system.runtime().tokio_runtime().handle().clone();
    let _entered = runtime.enter();
    drop(system);
    done
}

/// Gives the same guarantee to one future, on a thread that a library starts and stops.
pub struct DropInRuntime<F> {
    work: Option<Pin<Box<F>>>,
    runtime: Handle,
}

impl<F> DropInRuntime<F> {
    /// It must be called within a runtime.
    pub fn new(work: F) -> DropInRuntime<F> {
        DropInRuntime { work: Some(Box::pin(work)), runtime: Handle::current() }
    }
}

impl<F: Future> Future for DropInRuntime<F> {
    type Output = F::Output;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<F::Output> {
        self.work.as_mut().map_or(Poll::Pending, |work| work.as_mut().poll(context))
    }
}

impl<F> Drop for DropInRuntime<F> {
    fn drop(&mut self) {
        let _entered = self.runtime.enter();
        self.work = None;
    }
}
