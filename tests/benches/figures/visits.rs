//! The time of a head office's page beside that of a bare query, and the pages about receipts in a large chain.

use std::path::Path;
use std::time::{Duration, Instant};

use backoffice::summing::sum_chain;
use chrono::{DateTime, FixedOffset, TimeDelta};
use db::QueryExt;
use db::scratch;
use domain::ids::{OperatorNumber, StoreId, TillId};
use domain::money::Money;
use domain::receipt::ReceiptKind;
use domain::vat::VatRate;
use messages::v1::document::{Document, VatTotal};
use messages::v1::receipt::{Receipt, ReceiptLine};
use sandbox::books::Books;
use sandbox::office::{Office, token};
use sea_orm::{ConnectOptions, ConnectionTrait, DatabaseConnection};
use serde_json::json;
use uuid::Uuid;
use web::rights::Role;

use crate::table::{Table, Times, ms};
use crate::turns::Turn;
use crate::{ledger, reporting, searching};

pub(crate) const VISITS: usize = 15;
/// Some bare queries take many seconds each.
const BARE_FOR: Duration = Duration::from_secs(2);
pub(crate) const STORES: u64 = 1_000;
const STORES_BOOKED_AT_ONCE: u64 = 50;
const TILLS: u32 = 5;
/// Of each store on each day, unless `OPENSTORE_BENCH_DAILY_RECEIPTS` names another multiple of [`TILLS`].
const RECEIPTS: u64 = 100;
const DAYS: u64 = 10;

/// After a large sort a connection spends a second on its memory, so bare queries must not share one with the pages.
async fn bare_connection(hq: &Office) -> DatabaseConnection {
    let file = format!("sqlite://{}/hq.sqlite", hq.folder.path().display());
    let mut options = ConnectOptions::new(hq.database_url.clone().unwrap_or(file));
    options
        .sqlx_logging(false)
        .map_sqlx_sqlite_opts(|it| it.pragma("cache_size", "-8192").pragma("temp_store", "MEMORY"));
    sea_orm::Database::connect(options).await.expect("a connection")
}

pub(crate) async fn measure(table: &mut Table, hq: &Office, what: &str, path: &str, bare: &str) {
    let client = harness::http_client();
    let reader = bare_connection(hq).await;
    let mut page = Times::default();
    let mut query = Times::default();
    for _ in 0..VISITS {
        let _turn = Turn::take();
        let began = Instant::now();
        let request = client.get(format!("{}{path}", hq.node.pages_url())).bearer_auth(token(Role::HqAdmin));
        let answer = request.send().await.expect("an answer");
        assert!(answer.error_for_status().expect("a page").bytes().await.expect("its body").len() > 1_000);
        page.add(began.elapsed());
    }
    let _turn = Turn::take();
    let first = Instant::now();
    for _ in (0..VISITS).take_while(|_| first.elapsed() < BARE_FOR) {
        let began = Instant::now();
        assert!(
            !reader
                .query_all_raw(db::sql(bare, []).into_statement(reader.get_database_backend()))
                .await
                .expect(bare)
                .is_empty()
        );
        query.add(began.elapsed());
    }
    reader.close().await.expect("it closes");
    let shown = format!("{:.2} ms, longest {:.1}", ms(page.median()), ms(page.per_mille(1_000)));
    table.row(
        what,
        shown,
        format!("the bare query: {:.1} ms", ms(query.median())),
        ms(page.median()) / ms(query.median()),
    );
}

/// Follows the links to next pages, as a browser does while it finds nothing.
async fn all_pages(table: &mut Table, hq: &Office, what: &str, path: String, bare: &str) {
    let client = harness::http_client();
    let reader = bare_connection(hq).await;
    let mut next = Some(path);
    let mut pages = 0;
    let _turn = Turn::take();
    let began = Instant::now();
    while let Some(path) = next {
        let request = client.get(format!("{}{path}", hq.node.pages_url())).bearer_auth(token(Role::HqAdmin));
        let answer = request.send().await.expect("an answer");
        let page = answer.error_for_status().expect("a page").text().await.expect("its body");
        assert!(page.contains("class=\"empty\""), "{path} found something");
        let link = page.split_once("rel=\"next\" href=\"").and_then(|(_, rest)| rest.split_once('"'));
        (next, pages) = (link.map(|it| it.0.replace("&#38;", "&")), pages + 1);
    }
    let took = ms(began.elapsed());
    let began = Instant::now();
    reader.query_all_raw(db::sql(bare, []).into_statement(reader.get_database_backend())).await.expect(bare);
    let bare = ms(began.elapsed());
    reader.close().await.expect("it closes");
    table.row(
        what,
        format!("{took:.0} ms in {pages} pages"),
        format!("fetching its receipts: {bare:.0} ms"),
        took / bare,
    );
}

/// Every store and till has reported once and is away now, which is the most that the pages of nodes have to say.
pub(crate) async fn hear_nodes(folder: &Path) {
    let database = scratch::open(folder, "hq.sqlite").await;
    let transaction = database.begin().await.expect("a transaction");
    for (store, till) in (0..STORES).flat_map(|store| (0..=TILLS).map(move |till| (store, till))) {
        let node = if till == 0 { format!("S{store}") } else { format!("S{store}/{till}") };
        let report = messages::codec::to_body(&fleet::wire::NodeReport { node: node.clone(), ..Default::default() });
        let values = [node.into(), chrono::Utc::now().timestamp_millis().into(), report.into()];
        db::scratch::run(&transaction, "INSERT INTO node_report VALUES ($1, $2, $3)", values).await.expect("a row");
    }
    transaction.commit().await.expect("it is committed");
    database.close().await.expect("it closes");
}

/// The end of a till's shift, which agrees with its receipts, or only its beginning.
fn shift(sold: &[Receipt], till: TillId, is_closed: bool) -> (Uuid, StoreId, TillId, Document) {
    let own = Vec::from_iter(sold.iter().filter(|it| it.till == till));
    let of = |kind| own.iter().filter(move |it| it.kind == kind);
    let both = |part: &dyn Fn(&Receipt) -> Money| {
        [ReceiptKind::Sale, ReceiptKind::Return].map(|kind| of(kind).map(|it| part(it)).sum::<Money>())
    };
    let [sales, returns] = both(&|it| it.total);
    let first = own[0];
    let vat = [10, 22].map(VatRate::percent).map(|rate| {
        let [sales, returns] = both(&|it| {
            it.lines.iter().filter(|line| line.vat_rate == rate && !line.voided).map(|line| line.amount).sum()
        });
        let [sales_vat, returns_vat] =
            both(&|it| it.vat.iter().filter(|sum| sum.rate == rate).map(|sum| sum.amount).sum());
        VatTotal { rate, sales, returns, sales_vat, returns_vat }
    });
    let totals = json!({ "shift": first.shift, "business_day": first.business_day, "opened_at": first.at, "float": "0",
        "cash_in": "0", "cash_out": "0", "cash_expected": sales - returns, "sales": sales, "returns": returns, "vat": vat,
        "sales_count": of(ReceiptKind::Sale).count(), "returns_count": of(ReceiptKind::Return).count(), "cancelled": "0",
        "cancelled_count": 0, "tenders": [{ "tender": "cash", "sales": sales, "returns": returns }] });
    let fields = json!({ "store": first.store, "till": till, "at": first.at, "operator": first.operator, "float": "0",
        "shift": first.shift, "business_day": first.business_day, "counted": sales - returns, "over_short": "0",
        "totals": totals, "devices": { "fiscal": sales - returns, "strays": [], "terminals": [] } });
    let document = if is_closed {
        serde_json::from_value(fields).map(Document::ShiftClosed)
    } else {
        serde_json::from_value(fields).map(Document::ShiftOpened)
    };
    (Uuid::now_v7(), first.store.clone(), till, document.expect("a document"))
}

/// Gives some receipts a card, a customer or a rare item, to be searched for. `serial` counts the chain's receipts.
fn add_particulars(receipt: &mut Receipt, serial: u64) {
    if serial.is_multiple_of(3) {
        // The tender stays cash, so that shifts agree without the totals of a terminal.
        let proof = json!({ "reference": "1", "card": format!("411111******{:04}", serial % 10_000) });
        receipt.tenders[0].proof = serde_json::from_value(proof).expect("a proof");
    }
    if serial.is_multiple_of(25) {
        receipt.customer = Some((7_000_000_000 + serial % 99_991).to_string());
    }
    if serial.is_multiple_of(70_001) {
        receipt.lines[0].name = "Saffron".to_owned();
    }
}

/// Books `daily_receipts` of ten lines for each store and day. Their number is a multiple of [`TILLS`].
pub(crate) async fn sell(hq: &Office, start: DateTime<FixedOffset>, days: u64, daily_receipts: u64) -> Books {
    let till_state = Books::on(hq.node.database().clone(), start, (0..5_000).map(|item| format!("{item:05}"))).await;
    let mut receipts = Vec::new();
    let mut shifts = Vec::new();
    for (day, store) in (0..days).flat_map(|day| (0..STORES).map(move |store| (day, store))) {
        let sale = |nth: u64| {
            let at = start + TimeDelta::seconds(i64::try_from(day * 86_400 + nth * 420 + store).expect("small"));
            let till = TillId(1 + u32::try_from(nth).expect("small") % TILLS);
            let sequence = 1 + (day * daily_receipts + nth) / u64::from(TILLS);
            let mut receipt = Receipt {
                at,
                business_day: at.date_naive(),
                till,
                shift: u32::try_from(1 + day).expect("small"),
                sequence,
                kind: if nth == 50 { ReceiptKind::Return } else { ReceiptKind::Sale },
                operator: OperatorNumber(format!("{store}{till}")),
                ..ledger::receipt(&format!("S{store}"), store * 7 + nth)
            };
            let voided =
                nth.is_multiple_of(50).then(|| ReceiptLine { line: 11, voided: true, ..receipt.lines[0].clone() });
            receipt.lines.extend(voided);
            add_particulars(&mut receipt, (day * STORES + store) * daily_receipts + nth);
            receipt
        };
        let sold = Vec::from_iter((0..daily_receipts).map(sale));
        shifts.extend((1..=TILLS).map(|till| shift(&sold, TillId(till), day + 1 < days)));
        receipts.extend(sold);
        if (store + 1).is_multiple_of(STORES_BOOKED_AT_ONCE) {
            till_state.take(&std::mem::take(&mut receipts)).await;
            till_state.apply(&std::mem::take(&mut shifts)).await;
        }
    }
    backoffice::indexing::catch_up(hq.node.database()).await.expect("the index");
    till_state
}

pub(crate) async fn receipts(table: &mut Table) {
    let folder = tempfile::tempdir().expect("a folder");
    let start = DateTime::parse_from_rfc3339("2026-03-02T08:00:00Z").expect("a time");
    hear_nodes(folder.path()).await;
    let hq = Office::open_in(folder).await;
    let daily_receipts = harness::effort::setting("OPENSTORE_BENCH_DAILY_RECEIPTS").unwrap_or(RECEIPTS);
    let till_state = sell(&hq, start, DAYS, daily_receipts).await;
    let at = start + TimeDelta::days(7);
    till_state.take(&[Receipt { at, business_day: at.date_naive(), ..ledger::receipt("NEW", 1) }]).await;
    // The last day is still going on, so its sums for the chain are outdated.
    sum_chain(hq.node.database(), &Default::default()).await.expect("the sums");
    let at = start + TimeDelta::days(9);
    till_state
        .take(&[Receipt {
            at,
            business_day: at.date_naive(),
            till: TillId(9),
            sequence: 1,
            ..ledger::receipt("S1", 1)
        }])
        .await;
    searching::while_selling(table, &hq, &till_state, at + TimeDelta::hours(13)).await;
    let day = "business_day = '2026-03-09'";
    let days = "from=2026-03-09&to=2026-03-09";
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
        ("a store's, by time and name", format!("/receipts?{days}&store=S500&time=13:05&item=goods"), &of_store),
        (
            "one receipt",
            "/receipts/S500/1/1".to_owned(),
            &"SELECT body FROM receipt WHERE store = 'S500' AND till = 1 AND sequence = 1".to_owned(),
        ),
        ("two days compared by store", format!("/reports/compare?{days}"), &sums("store", "sales_hour")),
        ("  by item", format!("/reports/compare?{days}&by=product"), &sums("code", "sales_item")),
        (
            "  by item, like for like",
            format!("/reports/compare?{days}&by=product&like_for_like=yes"),
            &sums("code", "sales_item"),
        ),
        ("  by till", format!("/reports/compare?{days}&by=till"), &sums("store || till", "sales_hour")),
        ("  by cashier", format!("/reports/compare?{days}&by=cashier"), &sums("operator", "sales_cashier")),
    ] {
        measure(table, &hq, what, &path, bare).await;
    }
    for (report, of) in [
        ("shifts", "shift"),
        ("cash", "shift"),
        ("returns", "receipt"),
        ("voids", "voided_line"),
        ("reconcile", "receipt"),
        ("four_way", "shift"),
    ] {
        let bare = format!("SELECT * FROM {of} WHERE {day} LIMIT 500");
        measure(
            table,
            &hq,
            &format!("a page of {report}"),
            &format!("/reports/{report}?{all}&after=2026-03-09/S500"),
            &bare,
        )
        .await;
    }
    let open = "SELECT * FROM shift WHERE business_day = '2026-03-11' LIMIT 500";
    measure(table, &hq, "  of open shifts", "/reports/shifts?from=2026-03-11&to=2026-03-11", open).await;
    let differences = format!("/reports/four_way?{days}&only=differences");
    all_pages(table, &hq, "a day's differences", differences, &format!("SELECT body FROM receipt WHERE {day}")).await;
    let mut reporting = reporting::stores(&hq.node, STORES, TILLS).await;
    for path in ["/", "/stores", "/nodes", "/alarms", "/events", "/today?day=2026-03-11"] {
        measure(table, &hq, &format!("reporting: {path}"), path, &tills).await;
    }
    let nodes = hq.get("/api/v1/nodes").await.1;
    assert!(
        reporting.try_join_next().is_none() && nodes.matches("\"online\"").count() as u64 > STORES * u64::from(TILLS)
    );
    drop(reporting);
    table.note(format!(
        "{STORES} stores with {TILLS} tills each, {} receipts of ten lines a day, {DAYS} days",
        STORES * daily_receipts
    ));
    hq.node.shutdown().await;
}
