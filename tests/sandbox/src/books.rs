//! A head office's database with its trade ledger and its stock ledger, and no nodes around it.

use std::collections::BTreeMap;
use std::path::Path;

use backoffice::ledger::TradeLedger;
use chrono::{DateTime, FixedOffset};
use db::database::Database;
use db::scratch;
use domain::ids::{ItemCode, OperatorNumber, StoreId, TillId};
use domain::item::Item;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::ReceiptKind;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use domain::vat::VatRate;
use link::apply::{Apply, ApplyOutcome};
use link::document::{BATCH_DOCUMENTS_MAX, Origin, ReceivedDocument};
use messages::codec::to_body;
use messages::v1::catalogue::ITEMS;
use messages::v1::document::Document as Sent;
use messages::v1::receipt::Receipt;
use runtime::clock::Clock;
use sea_orm::TryGetableMany;
use stock::Stock;
use stock::suppliers::Supplier;

use crate::movements::{self, BookedMovement};

pub type Moment = DateTime<FixedOffset>;
/// Quantity in thousandths, and value in minor units by the average and by FIFO.
pub type Held = [i64; 3];
/// By store and item: what is held after each moment at which that changed.
pub type History = BTreeMap<(String, String), Vec<(i64, Held)>>;

pub const VAT: VatRate = VatRate::percent(20);
/// The id of the first supplier.
pub const SUPPLIER: &str = "1";

#[derive(Clone)]
pub struct Books {
    pub database: Database,
    pub stock: Stock,
    pub clock: Clock,
}

pub fn pieces(whole: i64) -> Quantity {
    Quantity::from_thousandths(whole * 1_000)
}

pub fn supplier() -> Supplier {
    Supplier { name: "Dairy & <Sons>".to_owned(), lead_days: 2, interval_days: 7, ..Supplier::default() }
}

/// Lines are item, quantity and price; an empty price is none.
pub fn document(kind: StockDocumentKind, store: &str, at: Moment, lines: &[(&str, i64, &str)]) -> StockDocument {
    let lines = lines.iter().map(|(item, whole, price)| DocumentLine {
        price: price.parse().ok(),
        ..DocumentLine::new(*item, pieces(*whole))
    });
    let party = if kind.has_supplier() { SUPPLIER } else { "" }.to_owned();
    StockDocument { at: Some(at), party, lines: lines.collect(), ..StockDocument::new(kind, store) }
}

/// Lines are item, quantity and price.
pub fn receipt(
    (store, till, sequence): (&str, u32, u64),
    at: Moment,
    is_return: bool,
    lines: &[(String, Quantity, Money)],
) -> Receipt {
    let lines = (1..)
        .zip(lines)
        .map(|(number, (code, quantity, price))| harness::receipt::line(number, code, code, *quantity, *price, VAT));
    let sale = harness::receipt::sale(store, sequence, at, lines.collect());
    let kind = if is_return { ReceiptKind::Return } else { ReceiptKind::Sale };
    Receipt { till: TillId(till), kind, operator: OperatorNumber("1".to_owned()), ..sale }
}

/// Puts goods with these codes into the catalogue.
pub async fn add_items(database: &Database, items: impl IntoIterator<Item = String>) {
    let row = |code: String| {
        let item = Item::new(ItemCode(code.clone()), format!("Goods {code}"), Money::from_minor(1_200), VAT);
        (code, to_body(&item))
    };
    let transaction = database.begin().await.expect("a transaction");
    link::datasets::put(&transaction, ITEMS, items.into_iter().map(row).collect()).await.expect("items");
    transaction.commit().await.expect("committed");
}

impl Books {
    /// On PostgreSQL if the tests have a server.
    pub async fn open(folder: &Path, now: Moment, items: impl IntoIterator<Item = String>) -> Books {
        Books::on(scratch::open(folder, "hq.sqlite").await, now, items).await
    }

    pub async fn on(database: Database, now: Moment, items: impl IntoIterator<Item = String>) -> Books {
        add_items(&database, items).await;
        let clock = Clock::by_hand(now);
        let stock = Stock::new(database.clone(), clock.clone());
        stock.put_supplier(supplier()).await.expect("a supplier");
        Books { database, stock, clock }
    }

    pub async fn enter(&self, document: StockDocument) -> StockDocument {
        self.stock.enter("test", document).await.unwrap_or_else(|error| panic!("not posted: {error}"))
    }

    /// Applies receipts as the link does, which also counts each till's documents.
    pub async fn take(&self, receipts: &[Receipt]) {
        self.take_through(&TradeLedger::new(false), receipts).await;
    }

    pub async fn take_through(&self, ledger: &dyn Apply, receipts: &[Receipt]) {
        let closed = |it: &Receipt| (it.uid.0, it.store.clone(), it.till, Sent::ReceiptClosed(Box::new(it.clone())));
        self.apply_through(ledger, &Vec::from_iter(receipts.iter().map(closed))).await;
    }

    /// The same for any documents, each with its id and origin.
    pub async fn apply(&self, documents: &[(uuid::Uuid, StoreId, TillId, Sent)]) {
        self.apply_through(&TradeLedger::new(false), documents).await;
    }

    async fn apply_through(&self, ledger: &dyn Apply, documents: &[(uuid::Uuid, StoreId, TillId, Sent)]) {
        for batch in documents.chunks(BATCH_DOCUMENTS_MAX) {
            let transaction = self.database.begin().await.expect("a transaction");
            let mut received = Vec::new();
            for (id, store, till, document) in batch {
                let count = "INSERT INTO origin_head (store, till, sequence, chain) VALUES ($1, $2, 1, $3) \
                             ON CONFLICT (store, till) DO UPDATE SET sequence = origin_head.sequence + 1";
                let values = [store.as_str().into(), i64::from(till.0).into(), vec![0_u8; 16].into()];
                scratch::run(&transaction, count, values).await.expect("counted");
                let origin = Origin { store: store.clone(), till: *till, sequence: 1, chain: [0; 16] };
                let type_id = document.type_id();
                let body = document.to_body();
                received.push(ReceivedDocument { id: *id, type_id, schema: 1, origin, created_ms: 0, body }.into());
            }
            let outcomes = ledger.apply(&transaction, &received).await.expect("applied");
            assert_eq!(outcomes.iter().find(|it| !matches!(it, ApplyOutcome::Applied | ApplyOutcome::Duplicate)), None);
            transaction.commit().await.expect("committed");
        }
    }

    pub async fn rows<T: TryGetableMany>(&self, text: &str) -> Vec<T> {
        scratch::rows(&self.database.reader, text, []).await.expect(text)
    }

    pub async fn held(&self, store: &str, item: &str) -> Held {
        let text =
            format!("SELECT quantity, average, fifo FROM stock_balance WHERE store = '{store}' AND item = '{item}'");
        self.rows::<(i64, i64, i64)>(&text).await.pop().map(Held::from).unwrap_or_default()
    }

    /// From the movements, once balances, stores and the sums of days were found to agree with them.
    pub async fn history(&self) -> History {
        let mut history = History::new();
        for BookedMovement { store, item, at_ms, quantity, average, fifo, .. } in movements::all(&self.database).await {
            let steps = history.entry((store, item)).or_default();
            let held = steps.last().map(|step| step.1).unwrap_or_default();
            add_step(steps, at_ms, [held[0] + quantity, held[1] + average, held[2] + fifo]);
        }
        history.retain(|_, steps| !steps.is_empty());
        let last = |(key, steps): (&(String, String), &Vec<(i64, Held)>)| (key.clone(), steps[steps.len() - 1].1);
        let now: BTreeMap<_, _> = history.iter().map(last).filter(|(_, held)| *held != [0; 3]).collect();
        let sums = ["quantity", "average", "fifo"].map(|column| format!("CAST(SUM({column}) AS BIGINT)")).join(", ");
        for table in ["stock_balance", &all_day_sums()] {
            let found = self
                .rows::<(String, String, i64, i64, i64)>(&format!(
                    "SELECT store, item, {sums} FROM {table} GROUP BY 1, 2"
                ))
                .await;
            let found =
                found.into_iter().map(|it| ((it.0, it.1), [it.2, it.3, it.4])).filter(|(_, held)| *held != [0; 3]);
            assert!(found.collect::<BTreeMap<_, _>>() == now, "{table} differs from the movements");
        }
        for (store, average, fifo, negative) in
            self.rows::<(String, i64, i64, i64)>("SELECT store, average, fifo, negative FROM stock_store").await
        {
            let own = now.iter().filter(|(key, _)| key.0 == store).map(|(_, held)| held);
            let sums =
                own.fold([0; 3], |sums, held| [sums[0] + held[1], sums[1] + held[2], sums[2] + i64::from(held[0] < 0)]);
            assert_eq!([average, fifo, negative], sums, "{store}");
        }
        history
    }
}

/// Keeps one step for each moment, and only those that change something.
pub fn add_step(steps: &mut Vec<(i64, Held)>, at_ms: i64, held: Held) {
    steps.pop_if(|step| step.0 == at_ms);
    if steps.last().map(|step| step.1).unwrap_or_default() != held {
        steps.push((at_ms, held));
    }
}

/// Names the earliest difference, from which the others follow.
#[track_caller]
pub fn assert_same(found: &History, expected: &History, what: &str) {
    let difference = |key| {
        let [found, expected] = [found, expected].map(|it| it.get(key).map_or(&[][..], Vec::as_slice));
        let nth = (0..found.len().max(expected.len())).find(|nth| found.get(*nth) != expected.get(*nth))?;
        Some((found.get(nth).into_iter().chain(expected.get(nth)).min()?.0, key, found.get(nth), expected.get(nth)))
    };
    if let Some((_, key, found, expected)) = found.keys().chain(expected.keys()).filter_map(difference).min() {
        panic!("{what}: {key:?} has {found:?} in place of {expected:?}");
    }
}

/// Names the sums of all days as a table with the columns of `stock_day`, and one row for each key.
pub fn all_day_sums() -> String {
    let sums =
        ["quantity", "average", "fifo", "sold", "revenue"].map(|it| format!("CAST(SUM({it}) AS BIGINT) AS {it}"));
    let key = "store, day, kind, item, about";
    format!("(SELECT {key}, {} FROM {} AS parts GROUP BY {key}) AS days", sums.join(", "), stock::day_sums_sql("TRUE"))
}
