//! Bad Wi-Fi between the tills and the restaurant or ticket server: requests are delayed, doubled, lost, or arrive late.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::future::BoxFuture;
use link::apply::Peer;
use link::requests::RequestHandler;
use machine::tree::StoreDeps;
use program::feature::Feature;
use program::recovery::FeatureRecovery;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use tokio::time::sleep;

/// Orders and tickets have these numbers in `docs/reference/protocol.md`.
const SPOILED_REQUESTS: [u32; 2] = [17, 18];
/// A second copy arrives up to this much later, behind newer requests.
const LATE_MS_MAX: u64 = 400;

#[derive(Clone, Copy, Debug, Default)]
pub struct Faults {
    pub delay: Duration,
    pub doubled_percent: u32,
    /// The till gets no answer: the request never arrives, arrives late, or was carried out.
    pub unanswered_percent: u32,
    /// The server finds this field in no request, as if the tills were of a release without it.
    pub missing_field: Option<&'static str>,
    /// No request that contains this text arrives.
    pub lost_with: Option<&'static str>,
}

/// Clones are the same line.
#[derive(Clone)]
pub struct Line(Arc<Mutex<(Faults, StdRng)>>);

impl Default for Line {
    fn default() -> Line {
        Line(Arc::new(Mutex::new((Faults::default(), StdRng::seed_from_u64(0)))))
    }
}

impl Line {
    pub fn set(&self, faults: Faults, seed: u64) {
        *self.0.lock().expect("no panic") = (faults, StdRng::seed_from_u64(seed));
    }
}

/// The features of a store server, behind the [`Line`] among its sections. A store without one has a good line.
pub fn features() -> Vec<Feature<StoreDeps>> {
    let spoil = Feature::new(FeatureRecovery::stateless("spoiling"), |context, _| {
        let line = context.sections.get::<Line>().cloned().unwrap_or_default();
        for type_id in SPOILED_REQUESTS {
            context.requests.wrap(type_id, |server| Spoiled { line: line.clone(), server });
        }
        Ok(None)
    });
    machine::features::all().into_iter().chain([spoil]).collect()
}

struct Spoiled {
    line: Line,
    server: Arc<dyn RequestHandler>,
}

impl RequestHandler for Spoiled {
    fn handle<'a>(&'a self, from: &'a Peer, type_id: u32, mut body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        let (faults, random) = &mut *self.line.0.lock().expect("no panic");
        let position_of = |text: &str| body.windows(text.len()).position(|bytes| bytes == text.as_bytes());
        if faults.lost_with.and_then(position_of).is_some() {
            return Box::pin(std::future::ready(Err("lost".to_owned())));
        }
        if let Some(at) = faults.missing_field.and_then(position_of) {
            body[at] = b'_';
        }
        let is_answered = !random.random_ratio(faults.unanswered_percent, 100);
        let arrives = is_answered || random.random_bool(0.5);
        if random.random_ratio(if arrives { faults.doubled_percent } else { 50 }, 100) {
            let late = faults.delay + Duration::from_millis(random.random_range(0..LATE_MS_MAX));
            let server = self.server.clone();
            let from = from.clone();
            let body = body.clone();
            tokio::spawn(async move {
                sleep(late).await;
                server.handle(&from, type_id, body).await
            });
        }
        let delay = faults.delay;
        Box::pin(async move {
            if !delay.is_zero() {
                sleep(delay).await;
            }
            let answer = if arrives { Some(self.server.handle(from, type_id, body).await) } else { None };
            answer.filter(|_| is_answered).unwrap_or(Err("lost".to_owned()))
        })
    }
}
