//! The simulated web server: requests in, answers out, each id run once. Pure.
//!
//! A task is done as soon as its request arrives; the fault `slow` delays its result.

use std::collections::{HashMap, VecDeque};
use std::time::Duration;

use data_encoding::BASE64;
use devices::fiscal::Login;
use devices::fiscal::atol::tasks::REQUESTS;
use devices::http::{self, DeviceRequest};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::time::Instant;

use super::tasks;
use crate::fault::InjectedFault;
use crate::register::CashRegister;
use crate::register::handle::RegisterFrontEnd;

/// Requests whose results are remembered.
const REQUESTS_MAX: usize = 10_000;
/// The request size limit, taken from the vendor's scripts.
const BODY_BYTES_MAX: usize = 32_768;
/// Tasks of one request.
const TASKS_MAX: usize = 64;
const ID_BYTES_MAX: usize = 64;

#[derive(Debug)]
pub struct AtolServer {
    pub(super) register: CashRegister,
    requests: HashMap<String, AcceptedTasks>,
    /// Their ids, the oldest first.
    order: VecDeque<String>,
    /// Counts requests for the fault `loses`.
    count: u32,
}

/// An accepted request.
#[derive(Debug)]
struct AcceptedTasks {
    results: Vec<Value>,
    at: Instant,
    delay: Duration,
}

#[derive(Deserialize)]
struct RequestBody {
    uuid: String,
    request: Tasks,
}

/// A single task is also accepted without brackets.
#[derive(Deserialize)]
#[serde(untagged)]
enum Tasks {
    Many(Vec<Value>),
    One(Value),
}

impl RegisterFrontEnd for AtolServer {
    const WORDS: &'static str = "fault WORD, documents, printed, hold, release, cut or advance MINUTES";
    const FAULTS: &'static [&'static str] =
        &["paper_out", "offline", "no_answer_after_commit", "loses", "refuse", "garbage", "slow"];

    fn new(register: CashRegister) -> AtolServer {
        AtolServer { register, requests: HashMap::new(), order: VecDeque::new(), count: 0 }
    }

    fn register(&mut self) -> &mut CashRegister {
        &mut self.register
    }
}

impl AtolServer {
    /// The answer to a request; `None` if either is lost. While answers are held back, tasks are reported as blocked.
    pub(super) fn receive(&mut self, request: &DeviceRequest<'_>, is_held: bool, now: Instant) -> Option<Vec<u8>> {
        self.count = self.count.wrapping_add(1);
        let lost = match self.register.fault {
            InjectedFault::Loses(count) if self.count.is_multiple_of(count) => Some(self.count / count),
            _ => None,
        };
        if lost.is_some_and(|times| times % 2 == 1) {
            return None;
        }
        self.register.stored = false;
        let (status, body, is_changed) = match (request.method, request.path.strip_prefix(REQUESTS)) {
            _ if !self.lets_in(request.authorization) => {
                ("401 Unauthorized", error(504, "Авторизация не пройдена"), false)
            }
            _ if request.body.len() > BODY_BYTES_MAX => {
                ("413 Payload Too Large", error(0, "Слишком длинное задание"), false)
            }
            ("POST", Some("")) => self.take(request.body, now),
            ("GET", Some(id)) => self.tell(id.trim_start_matches('/'), is_held, now),
            _ => ("404 Not Found", json!({}), false),
        };
        if is_changed && self.register.fault == InjectedFault::NoAnswerAfterCommit {
            self.register.fault = InjectedFault::None;
            return None;
        }
        if lost.is_some() {
            return None;
        }
        let mut bytes = Vec::new();
        http::put_response(status, "application/json; charset=utf-8", "", body.to_string().as_bytes(), &mut bytes);
        if self.register.fault == InjectedFault::Garbage {
            bytes.iter_mut().for_each(|byte| *byte = !*byte);
        }
        Some(bytes)
    }

    fn lets_in(&self, authorization: &[u8]) -> bool {
        let Some(Login { user, password }) = &self.register.settings.login else { return true };
        let told = authorization.strip_prefix(b"Basic ").and_then(|told| BASE64.decode(told).ok());
        told.is_some_and(|told| told == format!("{user}:{password}").as_bytes())
    }

    fn take(&mut self, body: &[u8], now: Instant) -> (&'static str, Value, bool) {
        let Ok(RequestBody { uuid, request }) = serde_json::from_slice(body) else {
            return ("400 Bad Request", error(0, "this is not a request"), false);
        };
        let tasks = match request {
            Tasks::Many(tasks) => tasks,
            Tasks::One(task) => vec![task],
        };
        if uuid.is_empty() || uuid.len() > ID_BYTES_MAX || tasks.is_empty() || tasks.len() > TASKS_MAX {
            return ("400 Bad Request", error(0, "an id and a few tasks are expected"), false);
        }
        if self.requests.contains_key(&uuid) {
            return ("409 Conflict", error(0, "this id is known"), false);
        }
        let delay = if let InjectedFault::Slow(delay) = self.register.fault { delay } else { Duration::ZERO };
        let mut is_changed = false;
        let mut results = Vec::with_capacity(tasks.len());
        for task in &tasks {
            let (result, has_changed) = tasks::perform(&mut self.register, task);
            is_changed |= has_changed;
            results.push(result);
        }
        if self.order.len() == REQUESTS_MAX
            && let Some(oldest) = self.order.pop_front()
        {
            self.requests.remove(&oldest);
        }
        self.order.push_back(uuid.clone());
        self.requests.insert(uuid, AcceptedTasks { results, at: now, delay });
        ("201 Created", json!({}), is_changed)
    }

    fn tell(&self, id: &str, is_held: bool, now: Instant) -> (&'static str, Value, bool) {
        let Some(heard) = self.requests.get(id) else { return ("404 Not Found", json!({}), false) };
        let passed = now.saturating_duration_since(heard.at);
        let status = match passed {
            _ if is_held => Some("blocked"),
            passed if passed < heard.delay / 2 => Some("wait"),
            passed if passed < heard.delay => Some("inProgress"),
            _ => None,
        };
        let results = match status {
            Some(status) => heard.results.iter().map(|_| json!({ "status": status })).collect(),
            None => heard.results.clone(),
        };
        ("200 OK", json!({ "results": results }), false)
    }
}

fn error(code: u16, description: &str) -> Value {
    json!({ "error": { "code": code, "description": description } })
}

/// The answer to anything that is not a request.
pub(super) fn refuse_noise() -> Vec<u8> {
    let mut bytes = Vec::new();
    http::put_response("400 Bad Request", "application/json; charset=utf-8", "", b"{}", &mut bytes);
    bytes
}
