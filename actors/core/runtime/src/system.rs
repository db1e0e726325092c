//! An actix system that ends cleanly: what its tasks hold is dropped while its runtime still exists.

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
