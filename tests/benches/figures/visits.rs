//! The time of a head office's page beside that of a bare query, and the pages about receipts in a large chain.

use std::path::Path;
use std::time::Instant;

use chrono::{DateTime, TimeDelta};
use domain::ids::TillId;
use hq_node::node::HqNode;
use messages::v1::receipt::Receipt;
use migrations::{scratch, sql};
use sea_orm::ConnectionTrait;

use crate::books::Books;
use crate::ledger;
use crate::table::{Table, Times, ms};

const VISITS: usize = 15;
const TOKEN: &str = "the-token-of-the-benches";
const STORES: u64 = 1_000;
const TILLS: u32 = 5;
/// Of each store on each of two days, a week apart.
const RECEIPTS: u64 = 100;

pub(crate) async fn office(folder: &Path) -> HqNode {
    let settings = serde_json::json!({ "data": folder, "listen": "127.0.0.1:0", "database": scratch::address(folder, "hq").await,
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

pub(crate) async fn receipts(table: &mut Table) {
    let (folder, start) =
        (tempfile::tempdir().expect("a folder"), DateTime::parse_from_rfc3339("2026-03-02T08:00:00Z").expect("a time"));
    let hq = office(folder.path()).await;
    let books = Books::on(hq.database().clone(), start, (0..5_000).map(|item| format!("{item:05}"))).await;
    for (week, store) in (0..2).flat_map(|week| (0..STORES).map(move |store| (week, store))) {
        let sale = |nth: u64| {
            let at = start + TimeDelta::seconds(i64::try_from(week * 7 * 86_400 + nth * 420 + store).expect("small"));
            let till = TillId(1 + u32::try_from(nth).expect("small") % TILLS);
            let sequence = 1 + (week * RECEIPTS + nth) / u64::from(TILLS);
            Receipt {
                at,
                business_day: at.date_naive(),
                till,
                sequence,
                ..ledger::receipt(&format!("S{store}"), store * 7 + nth)
            }
        };
        books.take(&(0..RECEIPTS).map(sale).collect::<Vec<_>>()).await;
    }
    let (day, days) = ("business_day = '2026-03-09'", "from=2026-03-09&to=2026-03-09");
    let newest = format!("SELECT body FROM receipt WHERE {day} ORDER BY at_ms DESC LIMIT 50");
    let of_store = format!("SELECT body FROM receipt WHERE {day} AND store = 'S500'");
    let sums = |key: &str, table: &str| {
        format!("SELECT {key}, SUM(sales) FROM {table} WHERE business_day IN ('2026-03-02', '2026-03-09') GROUP BY 1")
    };
    for (what, path, bare) in [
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
    table.note(format!("{STORES} stores with {TILLS} tills each, {} receipts of ten lines a day", STORES * RECEIPTS));
    hq.shutdown().await;
}
