//! Periodic housekeeping as a supervised child, so that an operator sees it and a panic does not end it for good.

use std::cell::RefCell;
use std::fmt::Display;
use std::rc::Rc;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::LocalBoxFuture;
use serde_json::{Value, json};

use crate::actor::{Actor, Scope};
use crate::spec::{ChildSpec, StartError};

#[derive(Clone)]
pub struct PeriodicTask {
    delay: Duration,
    pause: Duration,
    run: Rc<dyn Fn() -> LocalBoxFuture<'static, Option<String>>>,
    last_error: Rc<RefCell<Option<String>>>,
}

impl PeriodicTask {
    /// Runs `work` after `delay`, then with `pause` between runs. An error is logged, and shown until the next run.
    pub fn spec<T, E: Display>(
        path: &str,
        delay: Duration,
        pause: Duration,
        work: impl AsyncFn() -> Result<T, E> + 'static,
    ) -> ChildSpec<PeriodicTask> {
        let work = Rc::new(work);
        let run = Rc::new(move || {
            let work = work.clone();
            async move { work().await.err().map(|error| error.to_string()) }.boxed_local()
        });
        PeriodicTask { delay, pause, run, last_error: Rc::default() }.into_spec(path)
    }

    fn into_spec(self, path: &str) -> ChildSpec<PeriodicTask> {
        ChildSpec::of(path, "chore", move || PeriodicTask { last_error: Rc::default(), ..self.clone() })
    }
}

impl Actor for PeriodicTask {
    type State = Value;

    async fn started(&mut self, scope: &Scope<PeriodicTask>) -> Result<(), StartError> {
        let task = self.clone();
        let actor = scope.path().to_owned();
        scope.spawn(async move {
            tokio::time::sleep(task.delay).await;
            loop {
                let error = (task.run)().await;
                if let Some(error) = &error {
                    tracing::error!(actor, error, "housekeeping needs attention");
                }
                task.last_error.replace(error);
                tokio::time::sleep(task.pause).await;
            }
        });
        Ok(())
    }

    fn observe(&self) -> Value {
        json!({ "last_error": *self.last_error.borrow() })
    }
}
