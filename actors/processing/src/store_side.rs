//! The store's shell: answers its tills, and syncs with the root.

use std::time::Duration;

use domain::customer::CustomerRecord;
use link::apply::Peer;
use link::datasets::read::by_keys;
use link::requests::{
    AuthoriseRpc, IdentifyRpc, ReleaseRpc, RequestRefusal, RequestRouter, Responder, TillOperationsRpc,
};
use messages::v1::accounts::{
    Authorisation, Authorise, DeclineCode, Declined, Identification, IdentifyCustomer, OperationsTaken,
    ReceiptSettlement, ReleaseHold, TillOperations,
};
use messages::v1::catalogue::CUSTOMERS;
use messages::v1::receipt::Receipt;
use runtime::actor::{Actor, Scope};
use runtime::spec::StartError;
use tokio::sync::watch;
use tokio::time::Instant;

use crate::ledger_writer::LedgerUnavailable;
use crate::machine::InputTime;
use crate::machine::subordinate::till::operation;
use crate::machine::subordinate::{Subordinate, SyncStatus};
use crate::machine::wire::{NUMBER_BYTES_MAX, WantTarget};
use crate::root_client::RootClient;
use crate::rules::ledger::{AccountId, TransferId};

/// How long a payment waits for other stores to return the rights that it needs.
const GRANT_TIMEOUT: Duration = Duration::from_millis(1_500);
/// How long a look-up waits for the logs to be compared. A till waits three seconds for the whole answer.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(2);
/// How soon the root is asked again for a right that was not available.
const GRANT_RETRY_DELAY: Duration = Duration::from_millis(100);
/// How often a store that is not ready checks again.
const READY_POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The interval for expiring holds, returning unused rights and polling the root.
const TICK: Duration = Duration::from_secs(1);
/// The pause after a failed exchange with the root.
const RETRY_DELAY: Duration = Duration::from_millis(500);

/// The routes of the tills' account requests.
pub fn account_router(root_client: RootClient) -> RequestRouter {
    let mut router = RequestRouter::default();
    router.route::<IdentifyRpc>(root_client.clone());
    router.route::<AuthoriseRpc>(root_client.clone());
    router.route::<ReleaseRpc>(root_client.clone());
    router.route::<TillOperationsRpc>(root_client);
    router
}

fn till_of(peer: &Peer) -> Result<u32, RequestRefusal> {
    let till = peer.till().map(|address| address.till.0);
    till.ok_or_else(|| RequestRefusal::Other(format!("\"{}\" is no till", peer.name)))
}

impl Responder<IdentifyRpc> for RootClient {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        till_of(from).map(drop)
    }

    async fn respond(&self, _: &Peer, request: IdentifyCustomer) -> Result<Identification, RequestRefusal> {
        Ok(self.identify(request).await)
    }
}

impl Responder<AuthoriseRpc> for RootClient {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        till_of(from).map(drop)
    }

    async fn respond(&self, _: &Peer, request: Authorise) -> Result<Authorisation, RequestRefusal> {
        Ok(self.authorise(request).await)
    }
}

impl Responder<ReleaseRpc> for RootClient {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        till_of(from).map(drop)
    }

    async fn respond(&self, _: &Peer, request: ReleaseHold) -> Result<Authorisation, RequestRefusal> {
        self.release(request).await.map(Authorisation::Declined).map_err(RequestRefusal::other)
    }
}

impl Responder<TillOperationsRpc> for RootClient {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        till_of(from).map(drop)
    }

    async fn respond(&self, from: &Peer, report: TillOperations) -> Result<OperationsTaken, RequestRefusal> {
        let till = till_of(from)?;
        let ids = report.settled.iter().flat_map(ids_of_settled).collect::<Vec<_>>();
        let open = report.open.iter().flat_map(|open| transfer_ids(*open));
        let ids = ids.into_iter().chain(open).collect();
        let answer = self
            .handle
            .ask(ids, move |store, now| store.is_enrolled().then(|| store.till_operations(till, &report, now)));
        let answer = answer.await.map_err(RequestRefusal::other)?;
        answer.ok_or_else(|| RequestRefusal::other("this store has no number of the root yet"))
    }
}

fn transfer_ids(operation: uuid::Uuid) -> [TransferId; 2] {
    let operation = self::operation(operation);
    [operation.line(1), operation.line(2)]
}

pub(crate) fn ids_of_settled(settled: &ReceiptSettlement) -> Vec<TransferId> {
    settled.operations.iter().flat_map(|entry| transfer_ids(entry.operation)).collect()
}

impl RootClient {
    /// Identify a customer: ask the root if it is reachable, otherwise use local data.
    pub async fn identify(&self, request: IdentifyCustomer) -> Identification {
        let number = request.number;
        if number.len() > NUMBER_BYTES_MAX {
            return Identification::Declined(Declined {
                code: DeclineCode::UnknownCard,
                available: None,
                // The head office has no such number either.
                online: true,
            });
        }
        let online = self.fetch_customer(&number).await;
        let known = self.handle.ask(Vec::new(), move |store, now| store.identify(&number, online, now)).await;
        let mut known = known.unwrap_or_else(|error| Identification::Declined(declined(error, online)));
        if let (Identification::Customer(customer), Some(database)) = (&mut known, &self.names)
            && customer.name.is_empty()
        {
            let key = customer.owner.to_string();
            let records = by_keys::<CustomerRecord>(database, CUSTOMERS, [key.as_str()]).await;
            customer.name = records.unwrap_or_default().remove(&key).unwrap_or_default().name;
        }
        known
    }

    /// Asks the root for a customer. Returns false if it is unreachable.
    ///
    /// The handshake spares the first customer after a start the wait for the next retry. Payments do without it,
    /// because a silent root would use up their time.
    async fn fetch_customer(&self, number: &str) -> bool {
        let is_agreed = self.handle.ask(Vec::new(), |store, _| store.sync_status().agreed).await.unwrap_or(false);
        let can_ask =
            is_agreed || matches!(tokio::time::timeout(HANDSHAKE_TIMEOUT, self.handshake()).await, Ok(Ok(())));
        can_ask && self.want(WantTarget::Number(number.to_owned())).await
    }

    /// Ask the root for a customer or a right. Returns false if it is unreachable.
    async fn want(&self, target: WantTarget) -> bool {
        let messages = self.handle.ask(Vec::new(), move |store, now| {
            let question = store.want(target)?;
            Some(Vec::from_iter(store.push_expired(now).into_iter().chain([question])))
        });
        match messages.await {
            Ok(Some(messages)) => self.send(messages, false).await.is_ok(),
            _ => false,
        }
    }

    pub async fn authorise(&self, request: Authorise) -> Authorisation {
        let deadline = Instant::now() + GRANT_TIMEOUT;
        let ids = transfer_ids(request.operation).to_vec();
        let mut ready_polls = tokio::time::interval(READY_POLL_INTERVAL);
        let mut online = false;
        let mut is_last_try = false;
        loop {
            let question = request.clone();
            // Check and authorise in one job, or another till could take the right in between.
            let attempt = self.handle.ask(ids.clone(), move |store, now| {
                match missing_prerequisite(store, &question, online, now) {
                    Some(need) if !is_last_try => Err(need),
                    _ if store.is_enrolled() => Ok(store.authorise(&question, online, now)),
                    _ => Ok(Authorisation::Declined(Declined { code: DeclineCode::NotReady, available: None, online })),
                }
            });
            match attempt.await {
                Ok(Ok(answer)) => return answer,
                Ok(Err(Prerequisite::Ready)) => drop(ready_polls.tick().await),
                Ok(Err(Prerequisite::Customer)) => {
                    online = self.want(WantTarget::Number(request.number.clone())).await;
                    is_last_try = !online;
                }
                Ok(Err(Prerequisite::Right { account, amount })) => {
                    online = self.want_right(account, amount, &request).await;
                    is_last_try = !online;
                }
                Err(error) => return Authorisation::Declined(declined(error, online)),
            }
            is_last_try |= Instant::now() >= deadline;
        }
    }

    /// Ask the root for a right and wait briefly for it. Returns false if the root is unreachable.
    async fn want_right(&self, account: AccountId, amount: i64, request: &Authorise) -> bool {
        let news = self.handle.blocks().map(|blocks| blocks.listen());
        let online = self.want(WantTarget::Account { account, amount }).await;
        // Other stores were asked to return their rights. Any resulting grant arrives as a new block here.
        let retry_at = Instant::now() + GRANT_RETRY_DELAY;
        if online && let Ok(mut news) = news {
            while self.is_missing(request).await && tokio::time::timeout_at(retry_at, news.notified()).await.is_ok() {}
        }
        online
    }

    /// Whether the right here is smaller than what is asked for.
    async fn is_missing(&self, request: &Authorise) -> bool {
        let request = request.clone();
        let missing = self.handle.ask(Vec::new(), move |store, now| store.lacks(&request, now).is_some()).await;
        missing.unwrap_or(false)
    }

    /// Answers `OperationEnded`, or `NotReady` if the till must release it again later.
    pub async fn release(&self, release: ReleaseHold) -> Result<Declined, LedgerUnavailable> {
        let ids = transfer_ids(release.operation).to_vec();
        let ended = self.handle.ask(ids, move |store, now| {
            let enrolled = store.is_enrolled();
            if enrolled {
                store.release(&release, now);
            }
            enrolled
        });
        let code = if ended.await? { DeclineCode::OperationEnded } else { DeclineCode::NotReady };
        Ok(Declined { code, available: None, online: false })
    }

    /// Apply a receipt's account operations. Repeat: yes.
    pub async fn settle(&self, till: u32, settled: ReceiptSettlement) -> Result<(), LedgerUnavailable> {
        let ids = ids_of_settled(&settled);
        self.handle.ask(ids, move |store, now| store.settle(till, &settled, now)).await
    }
}

/// What a store needs before it can answer a till.
enum Prerequisite {
    /// Wait for the tills and the root to report after startup.
    Ready,
    /// Ask the root about an unknown card.
    Customer,
    Right {
        account: AccountId,
        amount: i64,
    },
}

fn missing_prerequisite(
    store: &Subordinate,
    request: &Authorise,
    online: bool,
    now: InputTime,
) -> Option<Prerequisite> {
    if !store.may_spend() {
        return Some(Prerequisite::Ready);
    }
    if !online && store.owner_of_number(&request.number).is_none() {
        return Some(Prerequisite::Customer);
    }
    store.lacks(request, now).map(|(account, amount)| Prerequisite::Right { account, amount })
}

fn declined(error: LedgerUnavailable, online: bool) -> Declined {
    let code = if error == LedgerUnavailable::Busy { DeclineCode::Busy } else { DeclineCode::NotReady };
    Declined { code, available: None, online }
}

/// The supervised actor that syncs a store with the root.
pub struct RootSync {
    root_client: RootClient,
    standing: watch::Sender<Option<SyncStatus>>,
}

impl RootSync {
    pub fn new(root_client: RootClient) -> RootSync {
        RootSync { root_client, standing: watch::Sender::new(None) }
    }
}

impl Actor for RootSync {
    type State = Option<SyncStatus>;

    async fn started(&mut self, scope: &Scope<RootSync>) -> Result<(), StartError> {
        scope.spawn(push(self.root_client.clone(), self.standing.clone()));
        scope.spawn(listen(self.root_client.clone()));
        Ok(())
    }

    fn observe(&self) -> Option<SyncStatus> {
        self.standing.borrow().clone()
    }
}

/// Sends news as soon as it is committed, and does what is due each second.
async fn push(root_client: RootClient, standing: watch::Sender<Option<SyncStatus>>) {
    let mut ticks = tokio::time::interval(TICK);
    ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        let news = root_client.handle.blocks().map(|blocks| blocks.listen());
        let job = root_client.handle.ask(Vec::new(), |store, _| {
            let standing = store.sync_status();
            let has_news = standing.agreed && standing.unsent > 0;
            (has_news.then(|| store.poll()), standing)
        });
        if let Ok((message, status)) = job.await {
            let is_agreed = status.agreed;
            standing.send_replace(Some(status));
            let exchanged = if is_agreed {
                root_client.send(Vec::from_iter(message), false).await
            } else {
                root_client.handshake().await
            };
            if let Err(error) = exchanged {
                tracing::debug!(%error, "the root was not reached");
                tokio::time::sleep(RETRY_DELAY).await;
                continue;
            }
        }

        let changed = async {
            match news {
                Ok(mut news) => news.notified().await,
                Err(_) => std::future::pending().await,
            }
        };
        tokio::select! {
            // Fixed order, so that a busy book cannot starve the tick and simulations are reproducible.
            biased;
            _ = ticks.tick() => drop(root_client.handle.ask(Vec::new(), |store, status| store.tick(status)).await),
            () = changed => {}
        }
    }
}

/// Long-polls the root for news.
async fn listen(root_client: RootClient) {
    loop {
        let message =
            root_client.handle.ask(Vec::new(), |store, _| store.sync_status().agreed.then(|| store.listen())).await;
        let is_answered = match message {
            Ok(Some(message)) => root_client.send(vec![message], true).await.is_ok(),
            _ => false,
        };
        if !is_answered {
            tokio::time::sleep(RETRY_DELAY).await;
        }
    }
}

/// The accounts' part of a receipt.
pub fn settled_of(receipt: Receipt) -> ReceiptSettlement {
    ReceiptSettlement {
        receipt: receipt.uid,
        operator: receipt.operator,
        business_day: receipt.business_day,
        at_ms: Some(receipt.at.timestamp_millis()),
        operations: receipt.accounts,
    }
}
