//! The head office applies receipts from the link, compared with bare inserts of the same rows in transactions of the
//! same size; in SQLite files, or on the server in `OPENSTORE_TEST_POSTGRES`.

use std::time::{Duration, Instant};

use backoffice::ledger::TradeLedger;
use db::database::Database;
use db::scratch;
use domain::ids::{StoreId, TillId};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::vat::VatRate;
use link::apply::{Peer, PeerRole};
use link::chain::{BodyHash, ChainPosition};
use link::document::{BATCH_DOCUMENTS_MAX, NumberedDocument, Origin, ReceivedDocument};
use link::inbox;
use messages::v1::document::Document;
use messages::v1::receipt::Receipt;
use migrations::link::{inbox_cursor, origin_head};
use migrations::trade::{receipt, sales_hour, sales_item, sales_tender, sales_vat, till_state};
use sea_orm::{ConnectionTrait, DbBackend, EntityTrait, IdenStatic, Iterable, ModelTrait, Statement, Value};
use uuid::Uuid;

use crate::table::{Table, median, ms, rate, worked};
use crate::turns::Turn;

const LINES: u32 = 10;
pub(crate) const ITEMS: u64 = 5_000;
const BATCHES: u64 = 24;
/// Most values that SQLite accepts in one statement.
const VALUES_MAX: usize = 32_766;

pub(crate) async fn measure(table: &mut Table) {
    let folder = tempfile::tempdir().expect("a folder");
    let open = async |name: &str| scratch::open(folder.path(), name).await;
    let ledger = open("ledger.sqlite").await;
    let bare = open("bare.sqlite").await;
    let scratch = open("scratch.sqlite").await;
    let peer = Peer { name: "S1".to_owned(), role: PeerRole::Store };
    let mut place = ChainPosition::default();
    let mut number = 0;
    let mut rows_in_all = 0;
    let mut ledger_s = vec![];
    let mut bare_s = vec![];
    let mut ratios = vec![];
    let mut ledger_worked = Duration::ZERO;
    let mut bare_worked = Duration::ZERO;
    let count = BATCH_DOCUMENTS_MAX as u64;
    for n in 0..BATCHES {
        let before = place;
        let batch = batch(&mut place, &mut number);
        let rows = rows_of(&scratch, &batch, n).await;
        rows_in_all += rows.iter().map(|rows| rows.values.len() / rows.columns.len()).sum::<usize>();
        let _turn = Turn::take();

        let began = Instant::now();
        let worked_before = worked();
        let taken = inbox::take(&ledger, &TradeLedger::new(false), &peer, before, &batch).await.expect("taken");
        let by_ledger = began.elapsed();
        ledger_worked += worked() - worked_before;
        assert_eq!(taken.applied, count);

        let began = Instant::now();
        let worked_before = worked();
        insert(&bare, rows).await;
        let by_inserts = began.elapsed();
        bare_worked += worked() - worked_before;
        ledger_s.push(rate(count, by_ledger));
        bare_s.push(rate(count, by_inserts));
        ratios.push(by_inserts.as_secs_f64() / by_ledger.as_secs_f64());
    }
    let receipts = BATCHES * count;
    let first = ledger_s[1];
    let last = ledger_s[ledger_s.len() - 1];
    table.row(
        "head office: receipts applied",
        format!("{:.0} /s", median(ledger_s)),
        format!("bare inserts of the same rows: {:.0} /s", median(bare_s)),
        median(ratios),
    );
    table.note(format!(
        "receipts of {LINES} lines over {ITEMS} items, {count} a transaction, {:.1} rows a receipt; {first:.0} /s after {count}, {last:.0} /s after {receipts}",
        rows_in_all as f64 / receipts as f64,
    ));
    table.note(format!(
        "processors worked {:.3} ms a receipt, {:.3} ms for its bare rows",
        ms(ledger_worked) / receipts as f64,
        ms(bare_worked) / receipts as f64,
    ));
    for database in [ledger, bare, scratch] {
        database.close().await.expect("closed");
    }
}

/// A full batch of receipts that follow `place` and `number`, as received from the link.
pub(crate) fn batch(place: &mut ChainPosition, number: &mut u64) -> Vec<NumberedDocument> {
    (0..BATCH_DOCUMENTS_MAX)
        .map(|_| {
            *number += 1;
            let numbered = numbered(*place, *number);
            *place = numbered.place;
            numbered
        })
        .collect()
}

fn numbered(before: ChainPosition, number: u64) -> NumberedDocument {
    let document = Document::ReceiptClosed(Box::new(receipt("S1", number)));
    let id = Uuid::now_v7();
    let body = document.to_body();
    let type_id = document.type_id();
    let place = before.next(id, &body);
    let store = StoreId::new("S1").expect("a code");
    // The store has only one till, whose chain is also the store's.
    let origin = Origin { store, till: TillId(1), sequence: place.sequence, chain: place.chain };
    let body_hash = Some(BodyHash::of(&body));
    let document = ReceivedDocument { id, type_id, schema: 1, origin, created_ms: 0, body };
    NumberedDocument { place, document, body_hash }
}

/// The receipt with this number in a store.
pub(crate) fn receipt(store: &str, number: u64) -> Receipt {
    receipt_of_items(store, number, |line| (number * 31 + u64::from(line) * 977) % ITEMS)
}

pub(crate) fn item_code(item: u64) -> String {
    format!("{item:05}")
}

/// Like [`receipt`], with the item that `item_of` names for each line.
pub(crate) fn receipt_of_items(store: &str, number: u64, item_of: impl Fn(u32) -> u64) -> Receipt {
    let lines = (1..=LINES).map(|line| {
        let item = item_of(line);
        let price = Money::from_minor(i64::try_from(100 + item).expect("small"));
        let vat_rate = VatRate::percent(if item.is_multiple_of(3) { 10 } else { 22 });
        harness::receipt::line(line, &item_code(item), &format!("Goods number {item}"), Quantity::ONE, price, vat_rate)
    });
    let seconds = 1_764_000_000 + i64::try_from(number).expect("small") * 20;
    let at = chrono::DateTime::from_timestamp(seconds, 0).expect("a time").fixed_offset();
    let shift = u32::try_from(seconds / 86_400 - 20_415).expect("one for each day");
    Receipt { shift, ..harness::receipt::sale(store, number, at, lines.collect()) }
}

/// Rows of one table, as a flat list of values.
pub(crate) struct Rows {
    table: &'static str,
    columns: Vec<&'static str>,
    values: Vec<Value>,
}

/// The rows that a batch creates or changes, under a new store name, so that plain inserts never hit an existing row.
pub(crate) async fn rows_of(scratch: &Database, batch: &[NumberedDocument], n: u64) -> Vec<Rows> {
    let before = ChainPosition { sequence: batch[0].place.sequence - 1, ..ChainPosition::default() };
    let transaction = scratch.begin().await.expect("a transaction");
    let received: Vec<_> = batch.iter().map(|numbered| numbered.document.clone().into()).collect();
    let outcomes = link::apply::Apply::apply(&TradeLedger::new(false), &transaction, &received).await;
    outcomes.expect("applied");
    transaction.commit().await.expect("committed");
    let store = format!("S{n:04}");
    let rows = vec![
        rows::<receipt::Entity>(scratch, "receipt", &store).await,
        rows::<sales_hour::Entity>(scratch, "sales_hour", &store).await,
        rows::<sales_item::Entity>(scratch, "sales_item", &store).await,
        rows::<sales_tender::Entity>(scratch, "sales_tender", &store).await,
        rows::<sales_vat::Entity>(scratch, "sales_vat", &store).await,
        rows::<till_state::Entity>(scratch, "till_state", &store).await,
        link_row::<inbox_cursor::Entity>(
            "inbox_cursor",
            vec![store.as_str().into(), 1.into(), signed(before.sequence), vec![0_u8; 16].into(), 0_i64.into()],
        ),
        link_row::<origin_head::Entity>(
            "origin_head",
            vec![store.as_str().into(), 1_i64.into(), signed(before.sequence), vec![0_u8; 16].into()],
        ),
    ];
    for rows in &rows {
        scratch.writer.execute_unprepared(&format!("DELETE FROM {}", rows.table)).await.expect("emptied");
    }
    rows
}

fn signed(number: u64) -> Value {
    i64::try_from(number).expect("small").into()
}

fn columns<E: EntityTrait>() -> Vec<&'static str> {
    E::Column::iter().map(|column| column.as_str()).collect()
}

/// The columns after those of `values` keep their defaults.
fn link_row<E: EntityTrait>(table: &'static str, values: Vec<Value>) -> Rows {
    Rows { table, columns: columns::<E>().into_iter().take(values.len()).collect(), values }
}

async fn rows<E>(scratch: &Database, table: &'static str, store: &str) -> Rows
where
    E: EntityTrait,
    E::Model: ModelTrait<Entity = E>,
{
    let found = E::find().all(&scratch.reader).await.expect("rows");
    let value = |row: &E::Model, column: E::Column| {
        if column.as_str() == "store" { store.into() } else { row.get(column) }
    };
    let values = found.iter().flat_map(|row| E::Column::iter().map(|column| value(row, column))).collect();
    Rows { table, columns: columns::<E>(), values }
}

/// One transaction, with as few statements as SQLite allows.
pub(crate) async fn insert(database: &Database, all: Vec<Rows>) {
    let transaction = database.begin().await.expect("a transaction");
    let backend = transaction.get_database_backend();
    for Rows { table, columns, mut values } in all {
        let width = columns.len();
        while !values.is_empty() {
            let rest = values.split_off(values.len().min(VALUES_MAX / width * width));
            let rows: Vec<String> = (0..values.len() / width).map(|row| place(backend, row * width, width)).collect();
            let places = rows.join(",");
            let sql = format!("INSERT INTO {table} ({}) VALUES {places}", columns.join(","));
            let insert = Statement::from_sql_and_values(backend, sql, values);
            transaction.execute_raw(insert).await.expect("inserted");
            values = rest;
        }
    }
    transaction.commit().await.expect("committed");
}

/// Placeholders of a row, after `before` values in earlier rows. `?` on SQLite, which searches all names for each `$1`.
fn place(backend: DbBackend, before: usize, width: usize) -> String {
    let name = |column| if backend == DbBackend::Postgres { format!("${}", before + column) } else { "?".to_owned() };
    format!("({})", (1..=width).map(name).collect::<Vec<_>>().join(","))
}
