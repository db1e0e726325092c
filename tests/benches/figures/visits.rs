//! The time of a head office's page beside that of a bare query, and the pages about receipts in a large chain.

use std::path::Path;
use std::time::{Duration, Instant};

use backoffice::summing::sum_chain;
use chrono::{DateTime, TimeDelta};
use domain::ids::{OperatorNumber, TillId};
use hq_node::node::HqNode;
use messages::v1::receipt::Receipt;
use migrations::{scratch, sql};
use sea_orm::ConnectionTrait;

use crate::books::Books;
use crate::ledger;
use crate::table::{Table, Times, ms};

const VISITS: usize = 15;
/// Some bare queries take many seconds each.
const BARE_FOR: Duration = Duration::from_secs(2);
const TOKEN: &str = "the-token-of-the-benches";
const STORES: u64 = 1_000;
const TILLS: u32 = 5;
/// Of each store on each day.
const RECEIPTS: u64 = 100;
const DAYS: u64 = 10;

pub(crate) async fn office(folder: &Path) -> HqNode {
    let settings = serde_json::json!({ "data": folder, "listen": "127.0.0.1:0", "database": scratch::address(folder, "hq.sqlite").await,
        "machines": [{ "machine": "bench", "token": TOKEN, "role": "hq_admin" }] });
    HqNode::start(serde_json::from_value(settings).expect("settings")).await.expect("it starts")
}

pub(crate) async fn measure(table: &mut Table, hq: &HqNode, what: &str, path: &str, bare: &str) {
    let (client, reader, mut page, mut query) =
        (reqwest::Client::new(), &hq.database().reader, Times::default(), Times::default());
    for _ in 0..VISITS {
        let began = Instant::now();
        let answer =
            client.get(format!("{}{path}", hq.pages_url())).bearer_auth(TOKEN).send().await.expect("an answer");
        assert!(answer.error_for_status().expect("a page").bytes().await.expect("its body").len() > 1_000);
        page.add(began.elapsed());
    }
    let first = Instant::now();
    for _ in (0..VISITS).take_while(|_| first.elapsed() < BARE_FOR) {
        let began = Instant::now();
        assert!(!reader.query_all_raw(sql(reader, bare, [])).await.expect(bare).is_empty());
        query.add(began.elapsed());
    }
    let shown = format!("{:.1} ms, longest {:.1}", ms(page.median()), ms(page.per_mille(1_000)));
    table.row(
        what,
        shown,
        format!("the bare query: {:.1} ms", ms(query.median())),
        ms(page.median()) / ms(query.median()),
    );
}

/// Every store and till has reported once and is away now, which is the most that the pages of nodes have to say.
async fn hear_nodes(folder: &Path) {
    let database = scratch::open::<migrations::ServerMigrator>(folder, "hq.sqlite").await;
    let transaction = database.begin().await.expect("a transaction");
    for (store, till) in (0..STORES).flat_map(|store| (0..=TILLS).map(move |till| (store, till))) {
        let node = if till == 0 { format!("S{store}") } else { format!("S{store}/{till}") };
        let report = messages::codec::to_body(&fleet::wire::Report { node: node.clone(), ..Default::default() });
        let values = [node.into(), chrono::Utc::now().timestamp_millis().into(), report.into()];
        migrations::run(&transaction, "INSERT INTO node_report VALUES ($1, $2, $3)", values).await.expect("a row");
    }
    transaction.commit().await.expect("it is committed");
    database.close().await.expect("it closes");
}

pub(crate) async fn receipts(table: &mut Table) {
    let (folder, start) =
        (tempfile::tempdir().expect("a folder"), DateTime::parse_from_rfc3339("2026-03-02T08:00:00Z").expect("a time"));
    hear_nodes(folder.path()).await;
    let hq = office(folder.path()).await;
    let books = Books::on(hq.database().clone(), start, (0..5_000).map(|item| format!("{item:05}"))).await;
    for (day, store) in (0..DAYS).flat_map(|day| (0..STORES).map(move |store| (day, store))) {
        let sale = |nth: u64| {
            let at = start + TimeDelta::seconds(i64::try_from(day * 86_400 + nth * 420 + store).expect("small"));
            let till = TillId(1 + u32::try_from(nth).expect("small") % TILLS);
            let sequence = 1 + (day * RECEIPTS + nth) / u64::from(TILLS);
            Receipt {
                at,
                business_day: at.date_naive(),
                till,
                sequence,
                operator: OperatorNumber(format!("{store}{till}")),
                ..ledger::receipt(&format!("S{store}"), store * 7 + nth)
            }
        };
        books.take(&(0..RECEIPTS).map(sale).collect::<Vec<_>>()).await;
    }
    // The last day is still going on, so its sums for the chain are outdated.
    sum_chain(hq.database(), &Default::default()).await.expect("the sums");
    let at = start + TimeDelta::days(9);
    books
        .take(&[Receipt {
            at,
            business_day: at.date_naive(),
            till: TillId(9),
            sequence: 1,
            ..ledger::receipt("S1", 1)
        }])
        .await;
    let (day, days) = ("business_day = '2026-03-09'", "from=2026-03-09&to=2026-03-09");
    let newest = format!("SELECT body FROM receipt WHERE {day} ORDER BY at_ms DESC LIMIT 50");
    let of_store = format!("SELECT body FROM receipt WHERE {day} AND store = 'S500'");
    let sums = |key: &str, table: &str| {
        format!("SELECT {key}, SUM(sales) FROM {table} WHERE business_day IN ('2026-03-02', '2026-03-09') GROUP BY 1")
    };
    let all = "from=2026-03-02&to=2026-03-11";
    let by = |key: &str, table: &str, only: &str| {
        format!("SELECT {key}, SUM(sales) FROM {table} WHERE {only} GROUP BY {key}")
    };
    let one = "business_day IN ('2026-03-02', '2026-03-09') AND store = 'S500'";
    let tills = "SELECT * FROM till_state".to_owned();
    for (what, path, bare) in [
        ("the first page", "/".to_owned(), &tills),
        ("stores and tills", "/stores".to_owned(), &tills),
        ("nodes", "/nodes".to_owned(), &tills),
        ("alarms", "/alarms".to_owned(), &tills),
        ("changes, searched", "/changes?text=nothing".to_owned(), &"SELECT COUNT(*) FROM change_log".to_owned()),
        ("a store's day", "/today?store=S500&day=2026-03-09".to_owned(), &by("code", "sales_item", one)),
        ("the chain's day", "/today?day=2026-03-11".to_owned(), &sums("hour", "sales_hour")),
        ("a store's ten days by item", format!("/sales?{all}&by=product&store=S500"), &by("code", "sales_item", one)),
        ("the chain's ten days by day", format!("/sales?{all}"), &by("business_day", "sales_hour", "TRUE")),
        ("  by store", format!("/sales?{all}&by=store"), &by("store", "sales_hour", "TRUE")),
        ("  by hour", format!("/sales?{all}&by=hour"), &by("hour", "sales_hour", "TRUE")),
        ("  by till", format!("/sales?{all}&by=till"), &by("store, till", "sales_hour", "TRUE")),
        ("  by item", format!("/sales?{all}&by=product"), &by("code", "sales_item", "TRUE")),
        (
            "  by item, as a file",
            format!("/sales/export?{all}&by=product&format=csv"),
            &by("code", "sales_item", "TRUE"),
        ),
        ("  by group", format!("/sales?{all}&by=group"), &by("code", "sales_item", "TRUE")),
        ("  by cashier, with voids", format!("/reports/cashiers?{all}"), &by("operator", "sales_cashier", "TRUE")),
        ("  by weekday and hour", format!("/reports/weekdays?{all}"), &by("business_day, hour", "sales_hour", "TRUE")),
        ("the chain's newest receipts", format!("/receipts?{days}"), &newest),
        ("  with one item", format!("/receipts?{days}&kind=closed&item=00977"), &newest),
        ("  with a word that none has", format!("/receipts?{days}&item=nothing"), &newest),
        ("a store's, by time and name", format!("/receipts?{days}&store=S500&time=13:05&item=goods"), &of_store),
        (
            "one receipt",
            "/receipts/S500/1/1".to_owned(),
            &"SELECT body FROM receipt WHERE store = 'S500' AND till = 1 AND sequence = 1".to_owned(),
        ),
        ("two days compared by store", format!("/reports/compare?{days}"), &sums("store", "sales_hour")),
        ("  by item", format!("/reports/compare?{days}&by=product"), &sums("code", "sales_item")),
    ] {
        measure(table, &hq, what, &path, bare).await;
    }
    table.note(format!(
        "{STORES} stores with {TILLS} tills each, {} receipts of ten lines a day, {DAYS} days",
        STORES * RECEIPTS
    ));
    hq.shutdown().await;
}
