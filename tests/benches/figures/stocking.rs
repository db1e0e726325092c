//! The stock ledger: what it costs the intake of receipts, real sales beside bare inserts, and its pages at scale.
//!
//! The real sales are those of the long tests, in `OPENSTORE_SHARED`.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use backoffice::ledger::TradeLedger;
use chrono::{Days, TimeDelta};
use db::bulk::{self, UpsertSpec};
use db::partitions::PartitionShare;
use db::scratch;
use domain::money::Money;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use link::apply::{Apply, DocumentPipeline, Peer, PeerRole};
use link::chain::ChainPosition;
use sandbox::books::{Books, Moment, assert_same, document, pieces, receipt};
use sandbox::movements::{self, BookedMovement};
use sandbox::office::Office;
use sandbox::{model, retail};
use sea_orm::Value;
use stock::sales::follower::{ROUND_PAUSE, SalesFollower};

use crate::table::{Table, median, rate};
use crate::turns::Turn;
use crate::{ledger, visits};

/// Of 500 receipts, in each turn.
const BATCHES: usize = 120;
const TURNS: usize = 5;

pub(crate) async fn measure(table: &mut Table) {
    let shared = std::env::var_os("OPENSTORE_SHARED")
        .map_or(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../shared"), PathBuf::from);
    match shared.join("data/online_retail") {
        data if data.is_dir() => real_sales(table, &data).await,
        data => table.note(format!("no real sales in {}", data.display())),
    }
    growth(table).await;
    intake(table).await;
    pages(table).await;
}

fn start() -> Moment {
    "2025-11-01T00:00:00Z".parse().expect("a time")
}

fn delivery(store: &str, items: impl Iterator<Item = String>) -> StockDocument {
    let lines = items.map(|item| DocumentLine { price: "0.70".parse().ok(), ..DocumentLine::new(item, pieces(500)) });
    StockDocument { lines: lines.collect(), ..document(StockDocumentKind::Delivery, store, start(), &[]) }
}

/// A backlog of receipts: the time to take it in, and then to finish posting it.
async fn take_backlog(keeps_stock: bool) -> (Duration, Duration) {
    let folder = tempfile::tempdir().expect("a folder");
    let codes = || (0..5_000).map(|item| format!("{item:05}"));
    let books = Books::open(folder.path(), start() + Days::new(365), codes()).await;
    let mut place = ChainPosition::default();
    let mut number = 0;
    let batches: Vec<_> = (0..BATCHES).map(|_| (place, ledger::batch(&mut place, &mut number))).collect();
    let stock = books.stock.clone();
    if keeps_stock {
        books.enter(delivery("S1", codes())).await;
    }
    let sales = SalesFollower::new(stock, PartitionShare::always_whole());
    let mut pipeline = DocumentPipeline::new(TradeLedger::new(false));
    if keeps_stock {
        pipeline.add(sales.hook());
    }
    let apply: Arc<dyn Apply> = Arc::new(pipeline);
    let follow = async move {
        loop {
            sales.follow().await.expect("posted");
            tokio::time::sleep(ROUND_PAUSE).await;
        }
    };
    let follower = keeps_stock.then(|| actix::spawn(follow));
    let peer = Peer { name: "S1".to_owned(), role: PeerRole::Store };
    let _turn = Turn::take();
    let began = Instant::now();
    for (before, batch) in &batches {
        apply.ready().await;
        link::inbox::take(&books.database, &*apply, &peer, *before, batch).await.expect("taken");
    }
    let taken = began.elapsed();
    books.stock.catch_up().await.expect("posted");
    follower.inspect(|follower| follower.abort());
    let sold = movements::count_by_tills(&books.database).await;
    assert_eq!(sold, if keeps_stock { number * 10 } else { 0 });
    (taken, began.elapsed() - taken)
}

async fn intake(table: &mut Table) {
    let count = BATCHES as u64 * 500;
    let mut turns = Vec::new();
    for _ in 0..TURNS {
        let (without, _) = take_backlog(false).await;
        let (with, rest) = take_backlog(true).await;
        turns.push([
            rate(count, with),
            rate(count, without),
            without.as_secs_f64() / with.as_secs_f64(),
            rest.as_secs_f64(),
        ]);
    }
    let [with, without, ratio, rest] = [0, 1, 2, 3].map(|nth| median(turns.iter().map(|turn| turn[nth]).collect()));
    table.row(
        "receipts taken in, stock kept",
        format!("{with:.0} /s"),
        format!("without stock: {without:.0} /s"),
        ratio,
    );
    let ratios: Vec<_> = turns.iter().map(|turn| format!("{:.2}", turn[2])).collect();
    table.note(format!(
        "{count} receipts of ten lines; turns: {}; all were posted {rest:.1} s later",
        ratios.join(", ")
    ));
}

/// One store with two tills and 300 items, which gets every day about what it sells.
async fn growth(table: &mut Table) {
    let mut took = Vec::new();
    for days in [60, 600] {
        let folder = tempfile::tempdir().expect("a folder");
        let codes = || (0..300).map(|item| format!("{item:05}"));
        let books = Books::open(folder.path(), start() + Days::new(days), codes()).await;
        for day in 0..days {
            let at = start() + Days::new(day);
            let mut delivery = StockDocument {
                at: Some(at),
                ..delivery("S1", codes().skip(usize::try_from(day % 5).expect("small")).step_by(5))
            };
            delivery.lines.iter_mut().for_each(|line| line.quantity = pieces(5));
            books.enter(delivery).await;
            let sale = |nth: u64| {
                let lines = [0, 1, 2]
                    .map(|line| (format!("{:05}", (nth * 7 + line * 101) % 300), pieces(1), Money::from_minor(100)));
                let at = at + TimeDelta::minutes(i64::try_from(nth).expect("small"));
                receipt(("S1", 1 + u32::from(nth % 2 == 1), day * 50 + nth / 2 + 1), at, false, &lines)
            };
            books.take(&(0..100).map(sale).collect::<Vec<_>>()).await;
            books.stock.catch_up().await.expect("posted");
        }
        let _turn = Turn::take();
        let began = Instant::now();
        assert_eq!(books.stock.rebuild().await.expect("rebuilt").1, 0);
        took.push(began.elapsed().as_secs_f64());
    }
    table.row(
        "rebuild of 600 days",
        format!("{:.1} s", took[1]),
        format!("of 60 days: {:.2} s", took[0]),
        took[1] / took[0],
    );
}

async fn real_sales(table: &mut Table, data: &Path) {
    const COLUMNS: &[&str] = &[
        "store",
        "item",
        "at_ms",
        "till",
        "number",
        "line",
        "kind",
        "day",
        "place",
        "given",
        "about",
        "quantity",
        "average",
        "fifo",
        "shortfall_average",
        "shortfall_fifo",
    ];
    let folder = tempfile::tempdir().expect("a folder");
    let retail = retail::load(data);
    let books = Books::open(folder.path(), retail.end(), retail.items.clone()).await;
    let turn = Turn::take();
    let played = retail.play(&books).await;
    drop(turn);
    let expected = model::history(retail.events());
    assert_same(&books.history().await, &expected, "as it came");
    let turn = Turn::take();
    let began = Instant::now();
    let (balances, differed) = books.stock.rebuild().await.expect("rebuilt");
    let rebuilt = began.elapsed();
    drop(turn);
    assert_same(&books.history().await, &expected, "rebuilt");

    let movements = movements::all(&books.database).await;
    let bare = scratch::open(folder.path(), "bare.sqlite").await;
    let _turn = Turn::take();
    let began = Instant::now();
    // As many rows as 500 receipts have.
    for some in movements.chunks(10_000) {
        let row = |it: &BookedMovement| -> [Value; 16] {
            let BookedMovement { store, item, at_ms, till, number, line, kind, day, quantity, average, fifo } =
                it.clone();
            [
                store.into(),
                item.into(),
                at_ms.into(),
                till.into(),
                number.into(),
                line.into(),
                kind.into(),
                day.into(),
                "".into(),
                quantity.into(),
                "".into(),
                quantity.into(),
                average.into(),
                fifo.into(),
                0_i64.into(),
                0_i64.into(),
            ]
        };
        let transaction = bare.begin().await.expect("a transaction");
        bulk::write(&transaction, &UpsertSpec::new("stock_movement", COLUMNS), some.iter().flat_map(row).collect())
            .await
            .expect("inserted");
        transaction.commit().await.expect("committed");
    }
    let inserted = began.elapsed().as_secs_f64();
    for (what, took) in [("real sales, week by week", played), ("real sales, from nothing", rebuilt)] {
        let limit = format!("bare inserts of the movements: {inserted:.1} s");
        table.row(what, format!("{:.1} s", took.as_secs_f64()), limit, took.as_secs_f64() / inserted);
    }
    let items = retail.items.len();
    let receipts = retail.receipts.len();
    let stores = books.rows::<String>("SELECT store FROM stock_store").await.len();
    table.note(format!(
        "{receipts} receipts, {items} items, {stores} stores, {} movements: all equal the model",
        movements.len()
    ));
    table.note(format!("{differed} of {balances} balances differed after the rebuild"));
}

async fn pages(table: &mut Table) {
    let hq = Office::open().await;
    let codes = |count: usize| (0..count).map(|item| format!("{item:06}"));
    let books = Books::on(hq.node.database().clone(), start(), codes(100_000)).await;
    let began = Instant::now();
    books.enter(delivery("S0", codes(100_000))).await;
    table.note(format!(
        "a catalogue of 100,000 items is indexed, and a document with all of them posted, in {:.1} s",
        began.elapsed().as_secs_f64()
    ));
    for store in 1..1_000 {
        books.enter(delivery(&format!("S{store}"), codes(1_000))).await;
    }
    let list = "SELECT item, quantity, average FROM stock_balance WHERE store = 'S0' ORDER BY item";
    let of_item = "SELECT store, quantity, average FROM stock_balance WHERE item = '000500' AND store IN (SELECT store FROM stock_store)";
    let search = "SELECT code, CAST(0 AS BIGINT), CAST(0 AS BIGINT) FROM stock_item WHERE search LIKE '%99999%'";
    let first = format!("{list} LIMIT 200");
    for (what, path, bare) in [
        ("an item in 1,000 stores", "/stock/item?item=000500", of_item),
        ("  all of them as JSON", "/stock/item?item=000500&format=json", of_item),
        ("list of 100,000 items", "/stock?store=S0", &first),
        ("  its last page", "/stock?store=S0&after=099800", &first),
        ("  at a past moment", "/stock?store=S0&at=2025-10-01T00:00", &first),
        ("  a search", "/stock?store=S0&q=99999", search),
        ("  all of it as CSV", "/stock?store=S0&format=csv", list),
        ("  what to order", "/stock/orders?store=S0", list),
        ("  its warnings", "/stock/warnings?store=S0", list),
    ] {
        visits::measure(table, &hq, what, path, bare).await;
    }
    hq.node.shutdown().await;
}
