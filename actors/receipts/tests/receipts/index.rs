//! The index gives what a plain scan gives, however far it has been folded and whatever has happened to it.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::time::Duration;

use chrono::{NaiveDate, TimeDelta, Timelike};
use db::database::Database;
use db::scratch;
use domain::money::Money;
use domain::receipt::ReceiptKind;
use domain::tender::TenderKind;
use harness::{effort, eventually};
use messages::v1::document::{Document, ReceiptCancelled};
use messages::v1::receipt::{Receipt, ReceiptLine};
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use receipt_index::folding::{FoldOutcome, audit, catch_up, fold_day, start_over};
use sandbox::books::{Books, Moment, pieces, receipt};
use sandbox::in_system;
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use serde_json::json;

use crate::receipts::links;

/// These are more than one block of a segment holds.
const ITEMS: u32 = 700;
const PAGE_RECEIPTS: usize = 50;

fn start() -> Moment {
    "2026-05-18T00:00:00+03:00".parse().expect("a time")
}

fn both_days() -> [NaiveDate; 2] {
    [0, 7].map(|days| start().date_naive() + TimeDelta::days(days))
}

struct SentReceipt {
    receipt: Receipt,
    is_cancelled: bool,
}

fn random_receipt(random: &mut StdRng, sequence: u64) -> SentReceipt {
    let is_later = random.random_bool(0.7);
    // Many receipts share a moment, and store D is new on the later day.
    let at = start() + TimeDelta::days(7 * i64::from(is_later)) + TimeDelta::seconds(random.random_range(0..540) * 160);
    let store = ["A", "B", "C", "D"][random.random_range(0..3 + usize::from(is_later))];
    let line =
        |_| (format!("I{}", random.random_range(0..ITEMS)), pieces(1), Money::from_minor(random.random_range(1..300)));
    let lines = [0; 3].map(line);
    let mut receipt = receipt((store, random.random_range(1..4), sequence), at, random.random_bool(0.1), &lines);
    receipt.shift = random.random_range(1..4);
    receipt.operator.0 = random.random_range(1..20).to_string();
    receipt.customer =
        random.random_bool(0.3).then(|| format!("7{}000{}", random.random_range(0..3), random.random_range(0..9)));
    if random.random_bool(0.4) {
        let card = format!("4111**{}12{}", random.random_range(0..3), random.random_range(10..20));
        receipt.tenders[0].tender = TenderKind::Card;
        receipt.tenders[0].proof = serde_json::from_value(json!({ "reference": "1", "card": card })).expect("a proof");
    }
    for line in &mut receipt.lines {
        line.name = if random.random_bool(0.03) { "Липовый МЁД" } else { "Plain tea" }.to_owned();
        line.group = random.random_bool(0.5).then(|| format!("G{}", random.random_range(0..30)));
    }
    if random.random_bool(0.1) {
        let name = "Липовый МЁД".to_owned();
        receipt.lines.push(ReceiptLine { line: 4, voided: true, name, ..receipt.lines[0].clone() });
    }
    SentReceipt { receipt, is_cancelled: random.random_bool(0.05) }
}

/// They come in no order of time or number.
fn random_receipts(random: &mut StdRng, count: u64) -> Vec<SentReceipt> {
    let mut all = Vec::from_iter((1..=count).map(|sequence| random_receipt(random, sequence)));
    all.shuffle(random);
    all
}

async fn send(books: &Books, receipts: &[SentReceipt]) {
    let document = |SentReceipt { receipt, is_cancelled }: &SentReceipt| {
        let document = if *is_cancelled {
            Document::ReceiptCancelled(ReceiptCancelled { receipt: receipt.clone() }.into())
        } else {
            Document::ReceiptClosed(receipt.clone().into())
        };
        (receipt.uid.0, receipt.store.clone(), receipt.till, document)
    };
    books.apply(&Vec::from_iter(receipts.iter().map(document))).await;
}

/// Lists queries that must find this receipt. Any other query from such a list must not find it.
fn queries_for(SentReceipt { receipt, is_cancelled }: &SentReceipt) -> BTreeSet<String> {
    let kind = match receipt.kind {
        _ if *is_cancelled => "cancelled",
        ReceiptKind::Sale => "sale",
        ReceiptKind::Return => "return",
    };
    let mut queries = BTreeSet::from([
        format!("kind={kind}&till={}&shift={}", receipt.till, receipt.shift),
        format!("total={}", receipt.total),
        format!("cashier={}&tender={}", receipt.operator.0, receipt.tenders[0].tender.name()),
        format!("hour={}&vat=20", receipt.at.hour()),
    ]);
    queries.extend(matches!(receipt.at.hour(), 23 | 0).then(|| "time=23:00-00:59".to_owned()));
    queries.extend(receipt.customer.iter().map(|customer| format!("customer={customer}")));
    if let Some(proof) = &receipt.tenders[0].proof {
        queries.extend([2, 5].map(|digits| format!("card={}", &proof.card[proof.card.len() - digits..])));
    }
    for line in &receipt.lines {
        if line.voided {
            queries.insert(format!("kind=with_voids&item=мед&store={}", receipt.store));
            continue;
        }
        queries.insert(format!("item={}", line.code.0));
        queries.extend(line.group.iter().map(|group| format!("group={group}")));
        queries.insert(match line.name.as_str() {
            "Plain tea" => format!("item=EA+plain&total={}", receipt.total),
            _ => "item=мед+лип".to_owned(),
        });
    }
    queries
}

async fn all_pages(admin: &Visitor, query: &str) -> Vec<String> {
    let mut found = Vec::new();
    let mut next = Some(format!("/receipts?to=2026-05-31&{query}"));
    while let Some(path) = next {
        let page = admin.page(&path).await;
        next = links(&page, "/receipts?").find(|link| link.contains("before="));
        assert!(next.is_none() || links(&page, "/receipts/").count() >= PAGE_RECEIPTS, "{path} is not full");
        found.extend(links(&page, "/receipts/"));
    }
    found
}

async fn check_searches(admin: &Visitor, sent: &[SentReceipt], random: &mut StdRng) {
    let mut known = Vec::from_iter(sent.iter().map(|sent| (&sent.receipt, queries_for(sent))));
    known.sort_by_key(|(receipt, _)| (Reverse(receipt.at), receipt.uid.0));
    let always = [
        "item=nothing",
        "item=мед+лип",
        "kind=with_voids&item=мед&store=A",
        "time=23:00-00:59",
        "card=11215",
        "customer=710003",
    ];
    let chosen = known.choose(random).expect("a receipt").1.iter().map(String::as_str);
    for query in chosen.chain(always) {
        let sought = known.iter().filter(|(_, queries)| queries.contains(query));
        let addresses =
            sought.map(|(receipt, _)| format!("/receipts/{}/{}/{}", receipt.store, receipt.till, receipt.sequence));
        assert_eq!(all_pages(admin, query).await, Vec::from_iter(addresses), "{query}");
    }
}

async fn item_reports(admin: &Visitor) -> String {
    let mut all = String::new();
    for report in ["sales?", "compare?from=2026-05-25&", "compare?from=2026-05-25&like_for_like=yes&"] {
        all += &admin.page(&format!("/api/v1/reports/{report}to=2026-05-25&by=product&format=csv")).await;
    }
    all
}

async fn change(database: &Database, sql: &str) {
    scratch::run(&database.writer, sql, []).await.expect(sql);
}

/// Returns the number of receipts in the index, or `None` unless it covers both days.
async fn indexed_count(database: &Database) -> Option<usize> {
    let mut count = 0;
    for day in both_days() {
        count +=
            receipt_index::find(&database.reader, day, i64::MAX, &[], usize::MAX).await.expect("hits")?.pointers.len();
    }
    Some(count)
}

#[test]
#[ignore = "slow"]
fn searches_and_sums_by_item_equal_a_plain_scan() {
    in_system(async {
        let mut random = StdRng::seed_from_u64(effort::first_seed());
        let mut shop = Shop::open_on_server().await;
        let admin = shop.visitor("admin").await;
        let database = shop.chain().hq().expect("it runs").database().clone();
        let books = Books::on(database.clone(), start(), (0..ITEMS).map(|item| format!("I{item}"))).await;
        let sent = random_receipts(&mut random, 1_300);
        for batch in sent.chunks(100) {
            // The last batch stays a digest.
            for day in both_days() {
                fold_day(&database, day, 1).await.expect("a fold");
            }
            send(&books, batch).await;
        }
        assert_eq!(indexed_count(&database).await, Some(sent.len()));
        for _ in 0..effort::share(1, 100) {
            check_searches(&admin, &sent, &mut random).await;
        }
        let from_index = item_reports(&admin).await;

        // With a damaged index, the receipts and the stores' sums are read.
        change(&database, "UPDATE receipt_segment_part SET body = substr(body, 1, 9)").await;
        assert_eq!(indexed_count(&database).await, None);
        assert_eq!(item_reports(&admin).await, from_index);
        check_searches(&admin, &sent, &mut random).await;

        start_over(&database.writer).await.expect("it is marked");
        let look = async || indexed_count(&database).await.ok_or_else(|| "a day is not covered".to_owned());
        assert_eq!(
            eventually("the head office indexes again", Duration::from_secs(120), Duration::from_millis(100), look)
                .await,
            sent.len()
        );
        change(&database, "UPDATE sales_item SET sales = 0 WHERE store <> 'D'").await;
        assert_eq!(item_reports(&admin).await, from_index, "the index is what is read");
        shop.close().await;
    });
}

#[test]
fn older_receipts_are_indexed_once_while_late_ones_arrive_and_two_processes_fold() {
    in_system(async {
        let mut random = StdRng::seed_from_u64(effort::first_seed());
        let folder = tempfile::tempdir().expect("a folder");
        let sent = random_receipts(&mut random, effort::share(400, 8_000));
        let (older, late) = sent.split_at(sent.len() / 2);
        let books = Books::open(folder.path(), start(), []).await;
        send(&books, older).await;
        for table in ["receipt_digest", "receipt_segment", "receipt_segment_part", "receipt_index_day"] {
            change(&books.database, &format!("DROP TABLE {table}")).await;
        }
        change(&books.database, "DELETE FROM seaql_migrations WHERE version = 'm20270101_receipt_index'").await;
        books.database.close().await.expect("it closes");

        let database = scratch::open(folder.path(), "hq.sqlite").await;
        let books = Books { database: database.clone(), ..books };
        assert_eq!(indexed_count(&database).await, None);
        let fold = async |day| fold_day(&database, day, 20).await.expect("a fold");
        for batch in late.chunks(20) {
            let day = *both_days().choose(&mut random).expect("a day");
            let (one, other, ()) = tokio::join!(fold(day), fold(day), send(&books, batch));
            assert_ne!([one, other], [FoldOutcome::Overtaken; 2]);
        }
        catch_up(&database).await.expect("it is done");
        assert_eq!(indexed_count(&database).await, Some(sent.len()));

        // So it is after a month that was archived before the upgrade has come back.
        for table in ["receipt_segment", "receipt_segment_part", "receipt_index_day"] {
            change(&database, &format!("DELETE FROM {table}")).await;
        }
        assert_eq!(indexed_count(&database).await, None);
        audit(&database).await.expect("an audit");
        catch_up(&database).await.expect("it is done");
        assert_eq!(indexed_count(&database).await, Some(sent.len()));
    });
}
