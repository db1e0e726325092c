//! Live parts of a page: the node sends what changed, the browser puts it into `[data-live="name"]`.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::Arc;
use std::time::Duration;

use actix_web::HttpResponse;
use actix_web::http::header::{CACHE_CONTROL, ContentEncoding};
use actix_web::web::Bytes;
use futures_util::stream::{self, StreamExt};
use serde::Serialize;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, watch};
use tokio::time::Instant;

use crate::http_error::{HttpError, HttpResult};

/// Limit on open live pages; each holds a connection.
pub const VIEWERS_MAX: usize = 200;
/// A stream ends after this and the browser asks again, so that a session that was ended is noticed.
const STREAM_LIFETIME: Duration = Duration::from_secs(300);
/// A comment on an idle connection, so that a proxy does not close it.
const KEEP_ALIVE: Duration = Duration::from_secs(15);
/// A browser that lost its connection waits this long.
const RETRY: Duration = Duration::from_secs(3);
/// Most pages batch their changes for this long; nobody reads figures faster.
pub const GATHER: Duration = Duration::from_millis(500);

/// A part of a page by its name.
#[derive(Clone, Debug)]
pub struct Fragment {
    pub name: &'static str,
    pub html: String,
}

/// Room for the open streams of a node.
#[derive(Clone, Debug)]
pub struct StreamSlots {
    permits: Arc<Semaphore>,
}

impl Default for StreamSlots {
    fn default() -> StreamSlots {
        StreamSlots { permits: Arc::new(Semaphore::new(VIEWERS_MAX)) }
    }
}

/// The start of a table row. A fragment with several rows is updated row by row.
const ROW: &str = "\n<tr>";

/// An update: the whole fragment, or its changed rows by index.
#[derive(Serialize)]
struct FragmentUpdate<'a> {
    name: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    html: Option<&'a str>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    rows: Vec<(usize, &'a str)>,
}

/// Remembers what a browser shows, as a hash of each row of each fragment.
#[derive(Debug, Default)]
struct BrowserState {
    parts: BTreeMap<&'static str, Vec<u64>>,
}

impl BrowserState {
    /// The update for the browser; `None` if it is up to date.
    fn event(&mut self, part: &Fragment) -> Option<String> {
        let rows: Vec<&str> = part.html.split(ROW).collect();
        let hashes: Vec<u64> =
            rows.iter().map(|row| BuildHasherDefault::<DefaultHasher>::default().hash_one(row)).collect();
        let previous = self.parts.insert(part.name, hashes).unwrap_or_default();
        let hashes = &self.parts[part.name];
        let changed = (0..rows.len()).filter(|at| previous.get(*at) != hashes.get(*at));
        let changed: Vec<(usize, &str)> = changed.map(|at| (at, rows[at])).collect();

        let update = if previous.len() != rows.len() {
            FragmentUpdate { name: part.name, html: Some(&part.html), rows: Vec::new() }
        } else if changed.is_empty() {
            return None;
        } else {
            FragmentUpdate { name: part.name, html: None, rows: changed }
        };
        // JSON has no line break of its own, so an event is one line.
        Some(format!("event: fragment\ndata: {}\n\n", serde_json::to_string(&update).ok()?))
    }
}

/// One browser's stream.
struct LiveStream<T, F> {
    state: watch::Receiver<T>,
    draw: F,
    browser: BrowserState,
    gather: Duration,
    ends: Instant,
    _permit: OwnedSemaphorePermit,
}

impl<T, F: Fn(&T) -> Vec<Fragment>> LiveStream<T, F> {
    /// Waits for something to send. Returns `None` when the stream ends.
    async fn next_events(&mut self) -> Option<Bytes> {
        let quiet_until = (Instant::now() + KEEP_ALIVE).min(self.ends);
        loop {
            let is_quiet = match tokio::time::timeout_at(quiet_until, self.state.changed()).await {
                Ok(Ok(())) => false,
                Ok(Err(_closed)) => return None,
                Err(_) if quiet_until == self.ends => return None,
                // Draw an unchanged state too: ages grow, and a state that nobody refreshes becomes unknown.
                Err(_) => true,
            };
            tokio::time::sleep_until((Instant::now() + self.gather).min(self.ends)).await;

            let parts = (self.draw)(&self.state.borrow_and_update());
            let events: String = parts.iter().filter_map(|part| self.browser.event(part)).collect();
            if !events.is_empty() {
                return Some(events.into());
            }
            if is_quiet {
                return Some(Bytes::from_static(b": still here\n\n"));
            }
        }
    }
}

/// Send the fragments of the newest state at once, and after each change what is new in them, as server-sent events.
/// Changes are batched for `gather`.
pub fn stream<T, F>(viewers: &StreamSlots, gather: Duration, mut state: watch::Receiver<T>, draw: F) -> HttpResult
where
    T: Clone + 'static,
    F: Fn(&T) -> Vec<Fragment> + 'static,
{
    let Ok(permit) = viewers.permits.clone().try_acquire_owned() else {
        return Err(HttpError::busy("Too many pages are open just now: reload this one later."));
    };
    state.mark_changed();
    let ends = Instant::now() + STREAM_LIFETIME;
    let page = LiveStream { state, draw, browser: BrowserState::default(), gather, ends, _permit: permit };
    let events = stream::unfold(page, |mut page| async move {
        let events = page.next_events().await?;
        Some((events, page))
    });

    let retry = Bytes::from(format!("retry: {}\n\n", RETRY.as_millis()));
    let all = stream::once(std::future::ready(retry)).chain(events);
    Ok(HttpResponse::Ok()
        .content_type("text/event-stream")
        .insert_header((CACHE_CONTROL, "no-cache"))
        // Compression would hold an event back until the next one.
        .insert_header(ContentEncoding::Identity)
        .streaming(all.map(Ok::<_, Infallible>)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_rows_that_changed_are_sent_again() {
        let mut browser = BrowserState::default();
        let mut event = |html: &str| browser.event(&Fragment { name: "stores", html: html.to_owned() });
        let whole = |html: &str| Some(format!("event: fragment\ndata: {{\"name\":\"stores\",\"html\":{html:?}}}\n\n"));
        let two = "<table>\n<tr>one</tr>\n<tr>two</tr>";
        assert_eq!(event(two), whole(two));
        assert_eq!(event(two), None);
        let rows = "event: fragment\ndata: {\"name\":\"stores\",\"rows\":[[2,\"2</tr>\"]]}\n\n";
        assert_eq!(event("<table>\n<tr>one</tr>\n<tr>2</tr>").as_deref(), Some(rows));
        let three = "<table>\n<tr>one</tr>\n<tr>2</tr>\n<tr>three</tr>";
        assert_eq!(event(three), whole(three));
    }
}
