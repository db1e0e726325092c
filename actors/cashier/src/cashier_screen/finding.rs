//! Background search: one query at a time, then only the newest text. Typing never waits for it, and queries over a
//! million goods cannot pile up.

use std::future::pending;

use futures_util::future::{BoxFuture, FutureExt};
use messages::v1::catalogue::Item;

use super::GoodsFinder;

pub(super) struct SearchRunner {
    finder: Option<GoodsFinder>,
    running: Option<BoxFuture<'static, (String, Vec<Item>)>>,
    next: Option<String>,
}

impl SearchRunner {
    pub(super) fn new(finder: Option<GoodsFinder>) -> SearchRunner {
        SearchRunner { finder, running: None, next: None }
    }

    pub(super) fn search(&mut self, text: String) {
        match &self.finder {
            Some(_) if self.running.is_some() => self.next = Some(text),
            Some(finder) => {
                let found = finder(text.clone());
                self.running = Some(async move { (text, found.await) }.boxed());
            }
            None => self.running = Some(std::future::ready((text, Vec::new())).boxed()),
        }
    }

    /// Waits for the next result; never ready while no search is running. Cancel-safe.
    pub(super) async fn found(&mut self) -> (String, Vec<Item>) {
        let Some(running) = &mut self.running else { return pending().await };
        let found = running.await;
        self.running = None;
        if let Some(next) = self.next.take() {
            self.search(next);
        }
        found
    }
}
