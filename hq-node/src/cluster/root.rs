//! Accounts are kept by one process; stores can ask about them at any gateway.

use std::sync::Arc;
use std::time::Duration;

use async_nats::{Message, Request, RequestErrorKind};
use futures_util::TryFutureExt;
use futures_util::future::BoxFuture;
use link::apply::Peer;
use link::requests::{RequestHandler, RequestRefusal};
use processing::ledger_writer::LedgerHandle;
use processing::machine::root::Root;
use runtime::actor::{Actor, Scope};
use runtime::spec::StartError;
use serde::Serialize;
use tokio::sync::Semaphore;

use super::Cluster;
use super::wire::{read_request_headers, request_headers};

const SUBJECT: &str = "os1.root";
/// Longer than any caller waits.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(60);
/// Concurrent requests: each store uses one of them to wait for news.
const REQUESTS_MAX: usize = 4_096;
/// First byte of an answer.
const ANSWERED: u8 = 0;
const REFUSED: u8 = 1;

/// Answers with the root in this process if it is open, or passes the request to the process that keeps the accounts.
pub struct AnyRoot {
    cluster: Cluster,
    handle: LedgerHandle<Root>,
    local: Arc<dyn RequestHandler>,
}

impl AnyRoot {
    pub fn new(cluster: Cluster, handle: LedgerHandle<Root>, local: Arc<dyn RequestHandler>) -> AnyRoot {
        AnyRoot { cluster, handle, local }
    }

    async fn forward(&self, from: &Peer, type_id: u32, body: Vec<u8>) -> Result<Vec<u8>, RequestRefusal> {
        let request =
            Request::new().headers(request_headers(from, type_id)).payload(body.into()).timeout(Some(ANSWER_TIMEOUT));
        let reply = self.cluster.client.send_request(SUBJECT, request).await.map_err(|error| match error.kind() {
            RequestErrorKind::NoResponders => RequestRefusal::unreachable("no process keeps the accounts just now"),
            _ => {
                RequestRefusal::unreachable(format_args!("the process that keeps the accounts did not answer: {error}"))
            }
        })?;
        match reply.payload.split_first() {
            Some((&ANSWERED, body)) => Ok(body.to_vec()),
            Some((&REFUSED, reason)) => Err(RequestRefusal::from_text(String::from_utf8_lossy(reason).into_owned())),
            _ => Err(RequestRefusal::unreachable("the answer of the process that keeps the accounts cannot be read")),
        }
    }
}

impl RequestHandler for AnyRoot {
    fn handle<'a>(&'a self, from: &'a Peer, type_id: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        if self.handle.is_open() {
            self.local.handle(from, type_id, body)
        } else {
            Box::pin(self.forward(from, type_id, body).map_err(RequestRefusal::into_text))
        }
    }
}

/// The supervised actor of a process that may keep the accounts: it answers requests of stores linked to other
/// processes. While another process keeps the accounts it stays silent and lets that one answer.
pub struct RootService {
    cluster: Cluster,
    handle: LedgerHandle<Root>,
    handler: Arc<dyn RequestHandler>,
    permits: Arc<Semaphore>,
}

/// Operators see this state of the service.
#[derive(Clone, Debug, Serialize)]
pub struct RootServiceState {
    pub keeps: bool,
    pub questions: usize,
}

impl RootService {
    pub fn new(cluster: Cluster, handle: LedgerHandle<Root>, handler: Arc<dyn RequestHandler>) -> RootService {
        RootService { cluster, handle, handler, permits: Arc::new(Semaphore::new(REQUESTS_MAX)) }
    }
}

impl Actor for RootService {
    type State = RootServiceState;

    async fn started(&mut self, scope: &Scope<RootService>) -> Result<(), StartError> {
        let cluster = self.cluster.clone();
        let handle = self.handle.clone();
        let handler = self.handler.clone();
        let permits = self.permits.clone();
        scope.spawn(async move {
            let on_request = |request| handle.is_open().then(|| reply(handler.clone(), request));
            cluster.serve(SUBJECT.to_owned(), permits, on_request).await;
        });
        Ok(())
    }

    fn observe(&self) -> RootServiceState {
        RootServiceState { keeps: self.handle.is_open(), questions: REQUESTS_MAX - self.permits.available_permits() }
    }
}

async fn reply(handler: Arc<dyn RequestHandler>, request: Message) -> Vec<u8> {
    let answered = match read_request_headers(request.headers.as_ref()) {
        Some((from, type_id)) => handler.handle(&from, type_id, request.payload.to_vec()).await,
        None => Err("the question of another process cannot be read".to_owned()),
    };
    match answered {
        Ok(body) => [&[ANSWERED][..], &body].concat(),
        Err(reason) => [&[REFUSED][..], reason.as_bytes()].concat(),
    }
}
