//! Several processes post receipts at once, each under its leases, and a follower keeps pace with the intake.

use std::sync::Arc;
use std::time::Duration;

use backoffice::ledger::TradeLedger;
use chrono::TimeDelta;
use db::lease::{self, FenceError};
use db::partitions::{PartitionShare, lease_role, partition_of};
use db::scratch;
use domain::money::Money;
use domain::stock::document::{StockDocument, StockDocumentKind};
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, join_all};
use harness::eventually;
use link::apply::{Apply, DocumentPipeline};
use messages::v1::receipt::Receipt;
use program::events::{EncodedEvent, EventKind, EventPublisher, EventQueue};
use sandbox::books::{Books, Moment, all_day_sums, assert_same, document, pieces, receipt};
use sandbox::in_system;
use sea_orm::{DatabaseTransaction, DbErr};
use stock::Stock;
use stock::sales::follower::{ROUND_PAUSE, SalesFollower};
use tempfile::TempDir;
use tokio::sync::{Semaphore, watch};
use tokio::time::timeout;

const DEADLINE: Duration = Duration::from_secs(120);

/// Tries to take the lease of the store's partition. It expires at once, so the next caller may take it over.
async fn lease_of(books: &Books, store: &str) -> PartitionShare {
    let writer = &books.database.writer;
    let role = lease_role(partition_of(store));
    lease::offer(writer, std::slice::from_ref(&role)).await.expect("offered");
    PartitionShare::leased(lease::take(writer, &role, "test", Duration::ZERO, 1).await.expect("taken"))
}

pub(super) fn other_process(books: &Books) -> Stock {
    Stock::new(books.database.clone(), books.clock.clone())
}

/// Starts a poster for each store, and a rival that takes its lease if it can. Either may be fenced, but not fail.
pub(super) async fn post_in_rivalry(books: &Books, stores: &[&str]) {
    let post = async |store: &&str| {
        let result = other_process(books).catch_up_share(&lease_of(books, store).await).await;
        assert!(!matches!(result, Err(FenceError::Database(_))), "{result:?}");
    };
    join_all(stores.iter().chain(stores).map(post)).await;
}

/// Keeps postings inside their transactions until it is opened.
struct PostingGate {
    entered: Semaphore,
    is_open: watch::Sender<bool>,
}

impl PostingGate {
    fn closed() -> Arc<PostingGate> {
        Arc::new(PostingGate { entered: Semaphore::new(0), is_open: watch::Sender::new(false) })
    }

    async fn wait_for(&self, postings: u32) {
        timeout(DEADLINE, self.entered.acquire_many(postings)).await.expect("all are inside").expect("open").forget();
    }
}

impl EventQueue for PostingGate {
    fn is_wanted<'a>(&'a self, _: &'a dyn db::Executor, _: EventKind) -> BoxFuture<'a, Result<bool, DbErr>> {
        Box::pin(async { Ok(true) })
    }

    fn queue<'a>(
        &'a self,
        _: &'a DatabaseTransaction,
        _: EventKind,
        _: Vec<EncodedEvent>,
    ) -> BoxFuture<'a, Result<(), DbErr>> {
        Box::pin(async move {
            self.entered.add_permits(1);
            self.is_open.subscribe().wait_for(|is_open| *is_open).await.expect("the gate exists");
            Ok(())
        })
    }
}

fn intake_of(follower: &SalesFollower) -> Arc<dyn Apply> {
    let mut intake = DocumentPipeline::new(TradeLedger::new(false));
    intake.add(follower.hook());
    Arc::new(intake)
}

pub(super) fn hour(number: i64) -> Moment {
    "2026-03-01T00:00:00Z".parse::<Moment>().expect("a time") + TimeDelta::hours(number)
}

/// Each store has one piece of "A" for 1.00.
pub(super) async fn open(stores: &[&str]) -> (TempDir, Books) {
    let folder = tempfile::tempdir().expect("a folder");
    let books = Books::open(folder.path(), hour(72), ["A".to_owned()]).await;
    for store in stores {
        books.enter(document(StockDocumentKind::Delivery, store, hour(0), &[("A", 1, "1.00")])).await;
    }
    (folder, books)
}

pub(super) fn one_piece(store: &str, sequence: u64, at: Moment, is_return: bool) -> Receipt {
    receipt((store, 1, sequence), at, is_return, &[("A".to_owned(), pieces(1), Money::from_minor(900))])
}

pub(super) fn sales(store: &str, count: u32) -> Vec<Receipt> {
    (1..=count).map(|nth| one_piece(store, nth.into(), hour(2) + TimeDelta::seconds(nth.into()), false)).collect()
}

async fn count_sold(books: &Books) -> u64 {
    sandbox::movements::count_by_tills(&books.database).await
}

pub(super) async fn assert_equals_rebuild(books: &Books) {
    let posted = books.history().await;
    books.stock.rebuild().await.expect("rebuilt");
    assert_same(&posted, &books.history().await, "against a rebuild");
}

#[test]
#[ignore = "needs PostgreSQL"]
fn costs_cross_between_stores_that_are_posted_at_once_and_a_closing_waits_for_them() {
    in_system(async {
        let (_folder, books) = open(&["S1", "S2"]).await;
        // This indexes the catalogue, for which a poster would otherwise need the chain's lock.
        books.stock.rebuild().await.expect("rebuilt");
        // Each store sends its older piece to the other. Late receipts then show that it had sold that one.
        for (sender, receiver, price) in [("S1", "S2", "3.00"), ("S2", "S1", "7.00")] {
            books.enter(document(StockDocumentKind::Delivery, sender, hour(3), &[("A", 1, price)])).await;
            let transfer = document(StockDocumentKind::Transfer, sender, hour(4), &[("A", 1, "")]);
            let sent = books.enter(StockDocument { party: receiver.to_owned(), ..transfer }).await;
            let arrival = books.stock.receive("test", sent.id).await.expect("a draft");
            books.enter(StockDocument { at: Some(hour(5)), ..arrival }).await;
        }
        // The gate sees only quantities that change, and the returns make up for the sales of "A".
        let lines = ["A", "B"].map(|item| (item.to_owned(), pieces(1), Money::from_minor(900)));
        let sold = ["S1", "S2"].map(|store| receipt((store, 1, 1), hour(2), false, &lines));
        let back = |store, sale: &Receipt| Receipt { of: Some(sale.uid), ..one_piece(store, 2, hour(6), true) };
        books.take(&sold).await;
        books.take(&[back("S2", &sold[0]), back("S1", &sold[1])]).await;

        let gate = PostingGate::closed();
        let post = async |store| {
            let share = lease_of(&books, store).await;
            other_process(&books)
                .publishing_to(EventPublisher::new(gate.clone()))
                .catch_up_share(&share)
                .await
                .expect("posted");
        };
        tokio::join!(post("S1"), post("S2"), async {
            gate.wait_for(2).await;
            gate.is_open.send_replace(true);
        });
        assert_eq!(books.rows::<i64>("SELECT COUNT(document) FROM stock_pending_cost").await, [2]);

        books.stock.close("test", hour(0).date_naive()).await.expect("closed");
        assert_eq!(books.held("S1", "A").await, [2_000, 800, 800]);
        assert_eq!(books.held("S2", "A").await, [2_000, 400, 400]);
        assert_eq!(
            books.rows::<i64>(&format!("SELECT COUNT(*) FROM {} WHERE day > '2026-03-01'", all_day_sums())).await,
            [0]
        );
        assert_equals_rebuild(&books).await;
    });
}

#[test]
#[ignore = "needs PostgreSQL"]
fn a_poster_that_loses_its_lease_stops_after_its_step_and_the_next_owner_goes_on() {
    in_system(async {
        let (_folder, books) = open(&["S1", "S2"]).await;
        books.take(&[sales("S1", 520), sales("S2", 3)].concat()).await;
        let share = lease_of(&books, "S1").await;
        let gate = PostingGate::closed();
        let first = other_process(&books).publishing_to(EventPublisher::new(gate.clone()));
        let (result, ()) = tokio::join!(first.catch_up_share(&share), async {
            gate.wait_for(1).await;
            assert!(lease_of(&books, "S1").await.is_empty(), "an open step blocks the takeover");
            let fence = share.fence(partition_of("S1")).expect("held").clone();
            lease::release(&books.database.writer, &[fence]).await.expect("released");
            gate.is_open.send_replace(true);
        });
        assert!(matches!(result, Err(FenceError::Fenced(_))), "{result:?}");
        assert_eq!(count_sold(&books).await, 500);

        let partitions = watch::Sender::new(lease_of(&books, "S1").await);
        SalesFollower::new(other_process(&books), partitions.subscribe()).follow().await.expect("posted");
        assert_eq!(count_sold(&books).await, 520, "the other store is not in its share");
        books.stock.catch_up().await.expect("posted");
        assert_eq!(count_sold(&books).await, 523);
        assert_equals_rebuild(&books).await;
    });
}

#[test]
#[ignore = "slow"]
fn the_intake_waits_for_a_follower_that_advances_but_not_for_one_that_is_stuck() {
    in_system(async {
        let (_folder, books) = open(&["S1"]).await;
        let follower = SalesFollower::new(books.stock.clone(), PartitionShare::always_whole());
        let intake = intake_of(&follower);
        books.take_through(&*intake, &sales("S1", 6_100)).await;
        assert!(intake.ready().now_or_never().is_some(), "the follower has never run");

        follower.follow().await.expect("posted");
        assert!(intake.ready().now_or_never().is_none());
        timeout(DEADLINE, intake.ready()).await.expect("the wait is bounded");
        assert!(intake.ready().now_or_never().is_some(), "the follower stands still");
        let status = follower.status();
        assert_eq!([status.posted, status.waiting], [500, 5_600]);
        assert!(status.lag >= Duration::from_secs(3), "{status:?}");

        follower.follow().await.expect("posted");
        let mut held = intake.ready();
        assert!((&mut held).now_or_never().is_none());
        follower.follow().await.expect("posted");
        assert!(held.now_or_never().is_some(), "there is room again");
    });
}

#[test]
fn a_follower_posts_from_memory_only_what_its_database_has() {
    in_system(async {
        let (_folder, books) = open(&["S1", "S2"]).await;
        let (_other_folder, elsewhere) = open(&[]).await;
        let follower = SalesFollower::new(books.stock.clone(), PartitionShare::always_whole());
        let intake = intake_of(&follower);
        let seen = sales("S1", 3);
        books.take_through(&*intake, &seen[..2]).await;
        // To the follower, this is a transaction that was rolled back.
        elsewhere.take_through(&*intake, &seen[2..]).await;
        let half_seen = sales("S2", 4);
        books.take(&half_seen[..1]).await;
        books.take_through(&*intake, &half_seen[1..]).await;
        let damage = "UPDATE receipt SET body = $1 WHERE store = 'S1'";
        scratch::run(&books.database.writer, damage, [vec![0_u8].into()]).await.expect("damaged");

        follower.follow().await.expect("it does not read the damaged bodies");
        assert_eq!(books.held("S1", "A").await, [-1_000, -100, -100]);
        assert_eq!(books.held("S2", "A").await, [-3_000, -300, -300]);
    });
}

#[test]
fn a_follower_does_not_trust_its_memory_of_a_till_whose_documents_are_not_all_applied() {
    in_system(async {
        let stores = ["S1", "S2"];
        let (_folder, books) = open(&stores).await;
        let (_other_folder, elsewhere) = open(&[]).await;
        let follower = SalesFollower::new(books.stock.clone(), PartitionShare::always_whole());
        let intake = intake_of(&follower);
        // It remembers returns that were rolled back, and the database has sales with their numbers.
        elsewhere.take_through(&*intake, &stores.map(|store| one_piece(store, 1, hour(2), true))).await;
        books.take(&stores.map(|store| one_piece(store, 1, hour(2), false))).await;
        let writer = &books.database.writer;
        let heads = "UPDATE origin_head SET sequence = CASE store WHEN 'S1' THEN 0 ELSE 2 END";
        scratch::run(writer, heads, []).await.expect("written");
        let park = "INSERT INTO parked (store, till, sequence, id, type_id, schema, origin_chain, created_ms, body, \
                    peer, peer_role, reason, parked_ms, tries) VALUES ('S2', 1, 2, $1, 1, 1, $2, 0, $2, 'S2', 'store', '', 0, 0)";
        scratch::run(writer, park, [uuid::Uuid::nil().into(), vec![0_u8; 16].into()]).await.expect("parked");

        follower.follow().await.expect("posted");
        assert_eq!([books.held("S1", "A").await, books.held("S2", "A").await], [[0; 3]; 2]);
    });
}

#[test]
fn a_damaged_receipt_stops_only_its_own_store() {
    in_system(async {
        let stores = ["S1", "S2", "S3"];
        let (_folder, books) = open(&stores).await;
        books.take(&stores.map(|store| sales(store, 2)).concat()).await;
        let damage = "UPDATE receipt SET body = $1 WHERE store = 'S2'";
        scratch::run(&books.database.writer, damage, [vec![0_u8].into()]).await.expect("damaged");

        let follower = SalesFollower::new(books.stock.clone(), PartitionShare::always_whole());
        eventually("the other stores", DEADLINE, ROUND_PAUSE, async || {
            let result = follower.follow().await;
            if count_sold(&books).await == 4 { Ok(()) } else { Err(format!("{result:?}")) }
        })
        .await;
        assert_eq!(follower.status().waiting, 2);
    });
}

#[test]
fn an_upgraded_ledger_goes_on_from_its_balances() {
    const DOWNGRADE: [&str; 14] = [
        "DROP INDEX stock_balance_sales_day",
        "ALTER TABLE stock_balance DROP COLUMN sales_day",
        "ALTER TABLE stock_balance DROP COLUMN day_quantity",
        "ALTER TABLE stock_balance DROP COLUMN day_average",
        "ALTER TABLE stock_balance DROP COLUMN day_fifo",
        "ALTER TABLE stock_balance DROP COLUMN day_sold",
        "ALTER TABLE stock_balance DROP COLUMN day_revenue",
        "ALTER TABLE stock_store DROP COLUMN change_id",
        "DROP TABLE stock_revision",
        "DROP TABLE stock_pending_cost",
        "ALTER TABLE stock_store DROP COLUMN revision",
        "ALTER TABLE stock_balance ADD COLUMN revision BIGINT NOT NULL DEFAULT 7",
        "CREATE INDEX stock_balance_revision ON stock_balance (store, revision, item)",
        "DELETE FROM seaql_migrations WHERE version IN ('m20270101_stock_partitions', 'm20270102_stock_sales_days')",
    ];
    in_system(async {
        let (folder, old) = open(&["S1"]).await;
        let stored: Vec<Vec<u8>> = old.rows("SELECT balance FROM stock_balance").await;
        let balance: stock::rules::StockBalance = messages::codec::from_body(&stored[0]).expect("a balance");
        let with_names = [messages::codec::to_body(&balance).into()];
        scratch::run(&old.database.writer, "UPDATE stock_balance SET balance = $1", with_names).await.expect("written");
        for statement in DOWNGRADE {
            scratch::run(&old.database.writer, statement, []).await.expect(statement);
        }
        old.database.close().await.expect("closed");

        let database = scratch::open(folder.path(), "hq.sqlite").await;
        let books = Books { stock: Stock::new(database.clone(), old.clock.clone()), database, clock: old.clock };
        assert_eq!(books.rows::<i64>("SELECT rebuilds FROM stock_store").await, [1], "the store's copy starts over");
        books.take(&sales("S1", 3)).await;
        books.stock.catch_up().await.expect("posted");
        assert_eq!(books.held("S1", "A").await, [-2_000, -200, -200]);
        assert_equals_rebuild(&books).await;
    });
}
