//! The simulated web server: requests in, answers out, each id run once. Pure.
//!
//! A task is done as soon as its request arrives; the fault `slow` delays its result.

use std::collections::{HashMap, VecDeque};
use std::time::Duration;

use data_encoding::BASE64;
use devices::fiscal::Login;
use devices::fiscal::atol::tasks::REQUESTS;
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::time::Instant;

use super::tasks;
use crate::fault::{InjectedFault, LostHalf};
use crate::http::DeviceRequest;
use crate::register::CashRegister;
use crate::register::handle::RegisterFrontEnd;
use crate::web_server::json_response;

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
    request_count: u32,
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

struct Reply {
    status: &'static str,
    body: Value,
    /// The request has changed the device.
    is_changed: bool,
}

impl Reply {
    fn new(status: &'static str, body: Value) -> Reply {
        Reply { status, body, is_changed: false }
    }
}

impl RegisterFrontEnd for AtolServer {
    const WORDS: &'static str =
        "fault WORD, documents, printed, hold, release, cut, unsent, sent, expire DAYS or advance MINUTES";
    const FAULTS: &'static [&'static str] =
        &["paper_out", "offline", "no_answer_after_commit", "loses", "refuse", "garbage", "slow"];

    fn new(register: CashRegister) -> AtolServer {
        AtolServer { register, requests: HashMap::new(), order: VecDeque::new(), request_count: 0 }
    }

    fn register(&mut self) -> &mut CashRegister {
        &mut self.register
    }
}

impl AtolServer {
    /// The answer to a request; `None` if either is lost. While answers are held back, tasks are reported as blocked.
    pub(super) fn receive(&mut self, request: &DeviceRequest<'_>, is_held: bool, now: Instant) -> Option<Vec<u8>> {
        self.request_count = self.request_count.wrapping_add(1);
        let lost = self.register.fault.lost_half(self.request_count);
        if lost == Some(LostHalf::Request) {
            return None;
        }

        self.register.stored = false;
        let Reply { status, body, is_changed } = self.route(request, is_held, now);
        if is_changed && self.register.fault == InjectedFault::NoAnswerAfterCommit {
            self.register.fault = InjectedFault::None;
            return None;
        }
        if lost == Some(LostHalf::Answer) {
            return None;
        }

        let mut bytes = json_response(status, &body);
        if self.register.fault == InjectedFault::Garbage {
            bytes.iter_mut().for_each(|byte| *byte = !*byte);
        }
        Some(bytes)
    }

    fn route(&mut self, request: &DeviceRequest<'_>, is_held: bool, now: Instant) -> Reply {
        if !self.is_authorized(request.header("Authorization").as_bytes()) {
            return Reply::new("401 Unauthorized", error(504, "Авторизация не пройдена"));
        }
        if request.body.len() > BODY_BYTES_MAX {
            return Reply::new("413 Payload Too Large", error(0, "Слишком длинное задание"));
        }
        match (request.method, request.path.strip_prefix(REQUESTS)) {
            ("POST", Some("")) => self.post_tasks(request.body, now),
            ("GET", Some(id)) => self.get_results(id.trim_start_matches('/'), is_held, now),
            _ => Reply::new("404 Not Found", json!({})),
        }
    }

    fn is_authorized(&self, authorization: &[u8]) -> bool {
        let Some(Login { user, password }) = &self.register.settings.login else { return true };
        let Some(encoded) = authorization.strip_prefix(b"Basic ") else { return false };
        BASE64.decode(encoded).is_ok_and(|login| login == format!("{user}:{password}").as_bytes())
    }

    fn post_tasks(&mut self, body: &[u8], now: Instant) -> Reply {
        let Ok(RequestBody { uuid, request }) = serde_json::from_slice(body) else {
            return Reply::new("400 Bad Request", error(0, "this is not a request"));
        };
        let tasks = match request {
            Tasks::Many(tasks) => tasks,
            Tasks::One(task) => vec![task],
        };
        if uuid.is_empty() || uuid.len() > ID_BYTES_MAX || tasks.is_empty() || tasks.len() > TASKS_MAX {
            return Reply::new("400 Bad Request", error(0, "an id and a few tasks are expected"));
        }
        if self.requests.contains_key(&uuid) {
            return Reply::new("409 Conflict", error(0, "this id is known"));
        }

        let delay = if let InjectedFault::Slow(delay) = self.register.fault { delay } else { Duration::ZERO };
        let mut is_changed = false;
        let mut results = Vec::with_capacity(tasks.len());
        for task in &tasks {
            let outcome = tasks::perform(&mut self.register, task);
            is_changed |= outcome.is_changed;
            results.push(outcome.result);
        }

        if self.order.len() == REQUESTS_MAX
            && let Some(oldest) = self.order.pop_front()
        {
            self.requests.remove(&oldest);
        }
        self.order.push_back(uuid.clone());
        self.requests.insert(uuid, AcceptedTasks { results, at: now, delay });
        Reply { status: "201 Created", body: json!({}), is_changed }
    }

    fn get_results(&self, id: &str, is_held: bool, now: Instant) -> Reply {
        let Some(accepted) = self.requests.get(id) else { return Reply::new("404 Not Found", json!({})) };
        let elapsed = now.saturating_duration_since(accepted.at);
        let status = match elapsed {
            _ if is_held => Some("blocked"),
            elapsed if elapsed < accepted.delay / 2 => Some("wait"),
            elapsed if elapsed < accepted.delay => Some("inProgress"),
            _ => None,
        };
        let results = match status {
            Some(status) => accepted.results.iter().map(|_| json!({ "status": status })).collect(),
            None => accepted.results.clone(),
        };
        Reply::new("200 OK", json!({ "results": results }))
    }
}

fn error(code: u16, description: &str) -> Value {
    json!({ "error": { "code": code, "description": description } })
}

/// The answer to anything that is not a request.
pub(super) fn refuse_noise() -> Vec<u8> {
    json_response("400 Bad Request", &json!({}))
}
