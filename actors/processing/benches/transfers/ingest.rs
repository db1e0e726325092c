//! Stores that were offline bring what they did; another store asks for rights meanwhile.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use chrono::NaiveDate;
use domain::ids::{OperatorNumber, ReceiptId};
use domain::money::Money;
use domain::receipt::account::{Lot, MovementKind};
use domain::tender::Wallet;
use futures_util::future::join_all;
use link::apply::{Peer, PeerRole};
use link::requests::{LinkRequest, RequestHandler, RequestRouter};
use messages::codec::from_body;
use messages::v1::accounts::{AccountOperation, ReceiptSettlement};
use processing::machine::customer::{Card, Customer, CustomerWallet};
use processing::machine::root::Root;
use processing::machine::subordinate::{Subordinate, SubordinatePolicy};
use processing::machine::wire::{RootRequest, RootResponse, ToRoot, WantTarget};
use processing::machine::{InputTime, LedgerMachine};
use processing::root_client::AccountsSyncRpc;
use processing::root_side::root_router;
use processing::rules::ledger::OperationId;
use processing::rules::ledger::transfer::LedgerTime;
use runtime::clock::Clock;

use crate::{number, per_mille, root_in, timed};

const STORES: u64 = 50;
const CUSTOMERS: u64 = 10_000;
const POINTS: u32 = 1;
const REQUEST_INTERVAL: Duration = Duration::from_millis(20);
const NOW: InputTime =
    InputTime { moment: LedgerTime { elapsed_ms: 1, day: 20_000 }, shown_day: 20_000, wall_ms: 1_700_000_000_000 };

pub(crate) async fn measure() {
    tokio::task::LocalSet::new().run_until(run()).await;
}

/// One store's side of the line.
struct Store {
    machine: Subordinate,
    peer: Peer,
    root: RequestRouter,
}

impl Store {
    fn new(name: String, root: &RequestRouter) -> Store {
        let peer = Peer { name, role: PeerRole::Store };
        Store { machine: Subordinate::new(0, SubordinatePolicy::default(), false), peer, root: root.clone() }
    }

    /// Say it, and what the answers ask for, until there is nothing more.
    async fn talk(&mut self, first: ToRoot) {
        let mut messages = vec![first];
        while !messages.is_empty() {
            let body = RootRequest { node: self.machine.me(), messages, waits: false, has_contacts: true }.to_body();
            let answer = self.root.handle(&self.peer, AccountsSyncRpc::ID, body).await.expect("answered");
            let answered: RootResponse = from_body(&answer).expect("an answer");
            messages = if self.machine.is_enrolled() {
                answered.replies.into_iter().flat_map(|reply| self.machine.on_reply(reply, NOW)).collect()
            } else {
                self.machine.enrol(answered.node);
                vec![self.machine.poll()]
            };
            self.machine.book_mut().take();
        }
    }

    fn earn(&mut self, number: u64, customer: u64) {
        let operation = uuid::Uuid::from_u128(OperationId::from_uuid(u128::from(number) << 32).0);
        let part = Lot {
            origin: uuid::Uuid::nil(),
            amount: Money::from_minor(100),
            activates_on: None,
            expires_on: None,
            campaign: 1,
        };
        let what = AccountOperation {
            operation,
            kind: MovementKind::Earn,
            owner: 1 + customer,
            number: format!("7{customer:09}"),
            wallet: Wallet::Points,
            asset: POINTS,
            amount: Money::from_minor(100),
            lots: vec![part],
            of: None,
            left: None,
        };
        let settled = ReceiptSettlement {
            receipt: ReceiptId(operation),
            operator: OperatorNumber("1".to_owned()),
            business_day: NaiveDate::from_ymd_opt(2024, 10, 4).expect("a day"),
            at_ms: None,
            operations: vec![what],
        };
        self.machine.settle(1, &settled, NOW);
        self.machine.book_mut().take();
    }
}

async fn run() {
    let documents = number("OPENSTORE_DOCUMENTS", 200_000);
    let folder = tempfile::tempdir().expect("a folder");
    let (handle, node) = root_in(folder.path(), &Clock::system()).await;
    let open = |root: &mut Root, _| {
        for n in 0..CUSTOMERS {
            let card = Card::new(format!("7{n:09}"));
            let wallets = vec![CustomerWallet { wallet: Wallet::Points, asset: POINTS, limit: 0 }];
            root.open_customer(Customer { cards: vec![card], wallets, ..Customer::default() }).expect("opened");
        }
    };
    handle.ask(Vec::new(), open).await.expect("opened");
    let root = root_router(handle.clone());
    let mut stores: Vec<Store> = (0..STORES).map(|n| Store::new(format!("S{n}"), &root)).collect();
    let each = documents / STORES;
    for (n, store) in (0..).zip(&mut stores) {
        let hello = store.machine.poll();
        store.talk(hello).await;
        for document in 0..each {
            store.earn(1 + n * each + document, (document * 7 + n) % CUSTOMERS);
        }
    }
    let mut guest = Store::new("guest".to_owned(), &root);
    let hello = guest.machine.poll();
    guest.talk(hello).await;
    let done = Arc::new(AtomicBool::new(false));
    let ended = done.clone();
    let asking = tokio::task::spawn_local(async move {
        let mut times = Vec::new();
        let mut beats = tokio::time::interval(REQUEST_INTERVAL);
        for customer in (0..CUSTOMERS).cycle() {
            if ended.load(Ordering::Acquire) {
                break;
            }
            beats.tick().await;
            let began = Instant::now();
            let want = guest.machine.want(WantTarget::Number(format!("7{customer:09}"))).expect("it agrees");
            guest.talk(want).await;
            times.push(began.elapsed());
        }
        times
    });
    let push = |mut store: Store| async move {
        let first = store.machine.poll();
        store.talk(first).await;
        store
    };
    let (stores, took) = timed(join_all(stores.into_iter().map(push))).await;
    done.store(true, Ordering::Release);
    assert!(stores.iter().all(|store| store.machine.sync_status().unsent == 0), "all has arrived");
    let mut times = asking.await.expect("it asked");
    println!(
        "{documents} documents of {STORES} stores came in in {:.1} s ({:.0}/s); {} wishes of another store meanwhile: p50 {:.1}, p99 {:.1} ms",
        took.as_secs_f64(),
        documents as f64 / took.as_secs_f64(),
        times.len(),
        per_mille(&mut times, 500),
        per_mille(&mut times, 990),
    );
    node.shutdown().await;
}
