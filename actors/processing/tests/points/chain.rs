//! A chain of real keepers in memory: the root and its stores, each with a line that can be cut.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use chrono::NaiveDate;
use domain::ids::{OperatorNumber, ReceiptId};
use domain::money::Money;
use domain::receipt::account::{Lot, MovementKind};
use domain::tender::Wallet;
use futures_util::future::BoxFuture;
use link::apply::{Peer, PeerRole};
use link::requests::RequestError;
use messages::v1::accounts::{AccountOperation, Authorisation, Authorise, ReceiptSettlement};
use processing::ledger_writer::{BookLocation, LedgerFactory, LedgerHandle, LedgerWriter};
use processing::machine::customer::{Card, Customer, CustomerWallet};
use processing::machine::root::{self, DeskAction, DeskRequest, Root};
use processing::machine::subordinate::{Subordinate, SubordinatePolicy};
use processing::root_client::{RootClient, RootConnection};
use processing::root_side::{LocalConnection, root_router};
use processing::rules::ledger::{AccountId, AccountKind, OperationId};
use processing::store::BookStore;
use processing::store_side::RootSync;
use runtime::clock::Clock;
use runtime::node::{Node, Tree};
use runtime::spec::{ChildSpec, Strategy};
use uuid::Uuid;

use crate::journal_store::JournalStore;
use crate::journal_store::memory::MemoryDisk;

const POINTS: u32 = 1;
/// Longest wait for a node to reach some state.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(30);

pub(crate) struct Purchase {
    pub(crate) client: String,
    pub(crate) store: String,
    pub(crate) received: i64,
    pub(crate) spent: i64,
}

struct CutLine {
    line: LocalConnection,
    up: Arc<AtomicBool>,
}

impl RootConnection for CutLine {
    fn exchange(&self, body: Vec<u8>, within: Duration) -> BoxFuture<'_, Result<Vec<u8>, RequestError>> {
        Box::pin(async move {
            if !self.up.load(Ordering::Acquire) {
                return Err(RequestError::NoLine);
            }
            let answer = self.line.exchange(body, within).await;
            // Cut while the answer was on its way: it is lost.
            if self.up.load(Ordering::Acquire) { answer } else { Err(RequestError::Deadline) }
        })
    }
}

pub(crate) struct PointsStore {
    pub(crate) root_client: RootClient,
    pub(crate) up: Arc<AtomicBool>,
    /// The purchase at which its line comes back.
    pub(crate) back_at: u64,
}

pub(crate) struct PointsLedgers {
    pub(crate) root: LedgerHandle<Root>,
    pub(crate) shops: BTreeMap<String, PointsStore>,
    pub(crate) node: Node,
    operations: u128,
}

fn in_memory<M: 'static>(
    machine: impl Fn() -> M + Send + Sync + 'static,
    restored: impl Fn(&mut M) + Send + Sync + 'static,
) -> LedgerFactory<M> {
    let disk = MemoryDisk::new();
    let store = move || -> BoxFuture<'static, Result<Arc<dyn BookStore>, processing::store::StoreError>> {
        let opened = JournalStore::open(disk.clone());
        Box::pin(async move { Ok(Arc::new(opened?) as Arc<dyn BookStore>) })
    };
    LedgerFactory::new(BookLocation::Own(Arc::new(store)), machine, restored)
}

impl PointsLedgers {
    pub(crate) async fn start(stores: impl Iterator<Item = String>) -> PointsLedgers {
        let root: LedgerHandle<Root> = LedgerHandle::default();
        let mut tree = Tree::new("chain");
        tree.group("accounts", Strategy::OneForOne);
        let factory = in_memory(|| Root::new(root::RootPolicy::default()), Root::restored);
        let opened = root.clone();
        tree.child(ChildSpec::new("accounts/root", "keeper", move || {
            std::future::ready(Ok(LedgerWriter::new(factory.clone(), opened.clone(), Clock::system())))
        }));
        let mut shops = BTreeMap::new();
        for store in stores {
            let handle: LedgerHandle<Subordinate> = LedgerHandle::default();
            let factory = in_memory(|| Subordinate::new(0, SubordinatePolicy::default(), false), Subordinate::restored);
            let opened = handle.clone();
            tree.child(ChildSpec::new(format!("accounts/{store}"), "keeper", move || {
                std::future::ready(Ok(LedgerWriter::new(factory.clone(), opened.clone(), Clock::system())))
            }));
            let up = Arc::new(AtomicBool::new(true));
            let peer = Peer { name: store.clone(), role: PeerRole::Store };
            let line = LocalConnection { root: root_router(root.clone()), store: peer };
            let root_client = RootClient::new(handle, Arc::new(CutLine { line, up: up.clone() }));
            let talking = root_client.clone();
            tree.child(ChildSpec::new(format!("talk/{store}"), "store_talk", move || {
                std::future::ready(Ok(RootSync::new(talking.clone())))
            }));
            shops.insert(store, PointsStore { root_client, up, back_at: 0 });
        }
        PointsLedgers { root, shops, node: tree.start().await, operations: 1 }
    }

    pub(crate) async fn open(&self, opening: &BTreeMap<String, i64>) {
        for (number, (client, points)) in opening.iter().enumerate() {
            let client = client.clone();
            let points = *points;
            let work = move |root: &mut Root, now| {
                let card = Card::new(client);
                let wallets = vec![CustomerWallet { wallet: Wallet::Points, asset: POINTS, limit: 0 }];
                let customer = Customer { cards: vec![card], wallets, ..Customer::default() };
                let owner = root.open_customer(customer).expect("opened");
                if points > 0 {
                    let account = AccountId::wallet(AccountKind::Bonus, POINTS, owner);
                    let asked = DeskRequest {
                        operation: OperationId::from_uuid((number as u128 + 1) << 100),
                        by: OperatorNumber("1".to_owned()),
                        reference: 0,
                        what: DeskAction::Give { account, amount: points, campaign: 0, lot: None },
                    };
                    root.ask(&asked, now).expect("given");
                }
            };
            self.root.ask(Vec::new(), work).await.expect("opened");
        }
    }

    fn next(&mut self) -> Uuid {
        self.operations += 1;
        Uuid::from_u128(self.operations << 32)
    }

    async fn settle(&self, store: &str, what: AccountOperation) {
        let settled = ReceiptSettlement {
            receipt: ReceiptId(what.operation),
            operator: OperatorNumber("1".to_owned()),
            business_day: day(),
            at_ms: None,
            operations: vec![what],
        };
        let root_client = &self.shops[store].root_client;
        root_client.settle(1, settled).await.expect("settled");
    }

    /// Wait until the store's centre is at work; before that a till has nothing to give it.
    pub(crate) async fn enrolled(&self) {
        for (store, shop) in &self.shops {
            let until = Instant::now() + TIMEOUT;
            loop {
                let ready = shop.root_client.handle.ask(Vec::new(), |store, _| store.sync_status().trusted).await;
                if matches!(ready, Ok(true)) {
                    break;
                }
                assert!(Instant::now() < until, "{store} does not begin");
                tokio::task::yield_now().await;
            }
        }
    }

    pub(crate) async fn earn(&mut self, purchase: &Purchase) {
        let operation = self.next();
        let part = Lot {
            origin: Uuid::nil(),
            amount: Money::from_minor(purchase.received),
            activates_on: None,
            expires_on: None,
            campaign: 7,
        };
        let what = self.what(operation, purchase, MovementKind::Earn, purchase.received, vec![part]);
        self.settle(&purchase.store, what).await;
    }

    fn what(
        &self,
        operation: Uuid,
        purchase: &Purchase,
        kind: MovementKind,
        amount: i64,
        lots: Vec<Lot>,
    ) -> AccountOperation {
        AccountOperation {
            operation,
            kind,
            owner: 0,
            number: purchase.client.clone(),
            wallet: Wallet::Points,
            asset: POINTS,
            amount: Money::from_minor(amount),
            lots,
            of: None,
            left: None,
        }
    }

    pub(crate) fn question(&mut self, client: &str, amount: i64) -> Authorise {
        let operation = self.next();
        Authorise {
            operation,
            receipt: ReceiptId(operation),
            number: client.to_owned(),
            pin: None,
            wallet: Wallet::Points,
            asset: POINTS,
            amount: Money::from_minor(amount),
            up_to: false,
            operator: OperatorNumber("1".to_owned()),
            business_day: day(),
            timeout_s: 600,
            once: false,
        }
    }

    /// False: declined, for now.
    pub(crate) async fn spend(&mut self, purchase: &Purchase) -> bool {
        let asked = self.question(&purchase.client, purchase.spent);
        let operation = asked.operation;
        match self.shops[&purchase.store].root_client.authorise(asked).await {
            Authorisation::Approved(approval) => {
                let lots = approval.lots;
                let what = self.what(operation, purchase, MovementKind::Spend, purchase.spent, lots);
                self.settle(&purchase.store, what).await;
                true
            }
            Authorisation::Declined(_) => false,
        }
    }

    pub(crate) async fn nobody_below_zero(&self) {
        let work = |root: &mut Root, _| {
            root.book().ledger.check()?;
            let owners: Vec<u64> = root.customers().map(|customer| customer.owner).collect();
            let below =
                owners.into_iter().find(|owner| root.total(AccountId::wallet(AccountKind::Bonus, POINTS, *owner)) < 0);
            match below {
                Some(owner) => Err(format!("customer {owner} is below zero")),
                None => Ok(()),
            }
        };
        self.root.ask(Vec::new(), work).await.expect("an answer").expect("nobody is below zero");
    }

    /// Wait until the root has everything that stores wrote.
    pub(crate) async fn settled(&self) {
        for (store, shop) in &self.shops {
            let until = Instant::now() + TIMEOUT;
            loop {
                let standing =
                    shop.root_client.handle.ask(Vec::new(), |store, _| store.sync_status()).await.expect("an answer");
                if standing.agreed && standing.unsent == 0 && standing.waiting == 0 {
                    break;
                }
                assert!(Instant::now() < until, "{store} is not done: {standing:?}");
                tokio::task::yield_now().await;
            }
        }
    }

    /// Where a customer's points are, for a failure.
    pub(crate) async fn stands(&self, purchase: &Purchase) -> String {
        let client = purchase.client.clone();
        let root = self.root.ask(Vec::new(), move |root, now| {
            let owner = root.owner_of_number(&client).expect("known").owner;
            let account = AccountId::wallet(AccountKind::Bonus, POINTS, owner);
            let free = root.book().ledger.available(account, now.moment.day);
            let total = root.total(account);
            let rights: Vec<_> = root.holders(account).collect();
            let holders: Vec<_> =
                root.peers().into_iter().filter(|peer| rights.iter().any(|(store, _)| *store == peer.store)).collect();
            (account, format!("free {free} of {total}, rights {rights:?}, as the root sees them: {holders:?}"))
        });
        let (account, mut text) = root.await.expect("an answer");
        for (name, shop) in &self.shops {
            let look = move |store: &mut Subordinate, now: processing::machine::InputTime| {
                let right = store.right(account, now.moment.day);
                (right > 0).then(|| format!("right {right}, {:?}", store.sync_status()))
            };
            if let Some(stands) = shop.root_client.handle.ask(Vec::new(), look).await.expect("an answer") {
                text.push_str(&format!("\n{name}: {stands}"));
            }
        }
        text
    }

    pub(crate) async fn movements(&self, opening: &BTreeMap<String, i64>) -> BTreeMap<String, i64> {
        let opening = opening.clone();
        let work = move |root: &mut Root, _| {
            let of = |(client, opening): (&String, &i64)| {
                let owner = root.owner_of_number(client).expect("known").owner;
                let total = root.total(AccountId::wallet(AccountKind::Bonus, POINTS, owner));
                (client.clone(), total - opening)
            };
            opening.iter().map(of).collect()
        };
        self.root.ask(Vec::new(), work).await.expect("an answer")
    }
}

fn day() -> NaiveDate {
    Clock::system().now().date_naive()
}
