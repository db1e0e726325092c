//! Every document reaches a folder once, whatever arrives late and wherever a delivery stops.

use std::fs;
use std::task::Poll;

use chrono::Days;
use domain::ids::ReceiptId;
use exchange::batch::{ExportBatch, ExportPeriod};
use messages::v1::document::Document;
use messages::v1::exchange::FIRST_FOREIGN_TILL;
use serde_json::{Value, json};
use tempfile::TempDir;
use uuid::Uuid;

use crate::office::{ExchangeRig, collect, keys_of};
use crate::trade::{self, DAY};

pub(crate) async fn with_folder(mut settings: Value) -> (ExchangeRig, TempDir) {
    let folder = TempDir::new().expect("a folder");
    settings["to"] = json!(folder.path());
    (ExchangeRig::new(settings).await, folder)
}

/// The first till's shift, repeated on each of `count` days.
fn days(count: u32) -> Vec<Vec<Document>> {
    let all = trade::documents();
    let mut sequence = 0;
    let first = all.split_inclusive(|document| matches!(document, Document::ShiftClosed(_))).next().expect("a shift");
    let mut days = vec![first.to_vec(); count as usize];
    for (shift, documents) in (1_u32..).zip(&mut days) {
        let day = DAY + Days::new((shift - 1).into());
        let mut renumber = |it: &mut messages::v1::receipt::Receipt| {
            sequence += 1;
            (it.uid, it.sequence) = (ReceiptId(Uuid::from_u64_pair(0, sequence)), sequence);
            (it.shift, it.business_day) = (shift, day);
            it.lines.truncate(1);
        };
        for document in documents {
            match document {
                Document::ReceiptClosed(it) => renumber(it),
                Document::ReceiptCancelled(it) => renumber(&mut it.receipt),
                Document::ShiftOpened(it) => (it.shift, it.business_day) = (shift, day),
                Document::ShiftClosed(it) => (it.totals.shift, it.totals.business_day) = (shift, day),
                Document::CashMoved(it) => it.shift = shift,
                other => panic!("unexpected {other:?}"),
            }
        }
    }
    days
}

fn documents(batch: &ExportBatch) -> Vec<Document> {
    batch.documents().collect::<Result<_, _>>().expect("readable")
}

#[actix::test]
async fn a_partner_away_for_a_day_gets_everything_once() {
    let (office, out) = with_folder(json!({"format": "json"})).await;
    let all = trade::documents();
    office.record(&all[..5]).await;
    office.partner.send().await.expect("sent");
    let mut got = collect(out.path());
    fs::remove_dir(out.path()).expect("nothing is left behind");
    for hour in all[5..].chunks(3) {
        office.record(hour).await;
        office.partner.send().await.expect_err("the share is away");
    }
    assert_eq!(office.partner.status().await.expect("status").waiting, 1);
    fs::create_dir(out.path()).expect("the share is back");
    for _ in 0..2 {
        office.reopen().await.partner.send().await.expect("sent");
        got.extend(collect(out.path()));
    }
    got.sort();
    assert_eq!(got, keys_of(&all));
}

#[actix::test]
async fn invariant_ex1_late_tills_and_filled_holes_are_sent_once() {
    let (office, out) = with_folder(json!({"format": "json"})).await;
    let mut rounds = [Vec::new(), Vec::new(), Vec::new(), Vec::new()];
    for (index, document) in trade::documents().into_iter().enumerate() {
        // The first till is offline until the last round; the others' documents arrive out of order.
        let is_offline = !matches!(rounds[3].last(), Some(Document::ShiftClosed(_)));
        let round = if matches!(document, Document::ShiftOpened(_)) { 0 } else { index % 3 };
        rounds[if is_offline { 3 } else { round }].push(document);
    }
    let mut got = Vec::new();
    for round in &rounds {
        office.record(round).await;
        office.partner.send().await.expect("sent");
        let new = collect(out.path());
        assert_eq!(new.len(), keys_of(round).len());
        got.extend(new);
    }
    got.sort();
    assert_eq!(got, keys_of(&trade::documents()));
}

#[actix::test]
async fn invariant_ex2_a_delivery_may_stop_at_every_step() {
    let (office, out) = with_folder(json!({"format": "json"})).await;
    let mut receipt = trade::receipts().remove(2);
    for steps in 1..1_000 {
        (receipt.uid, receipt.sequence) = (ReceiptId(Uuid::from_u64_pair(0, steps)), steps);
        let new = [Document::ReceiptClosed(Box::new(receipt.clone()))];
        office.record(&new).await;
        let mut sending = Box::pin(office.partner.send());
        let mut left = steps;
        let stopped = std::future::poll_fn(move |context| {
            left -= 1;
            if left == 0 { Poll::Ready(None) } else { sending.as_mut().poll(context).map(Some) }
        });
        let finished = stopped.await;
        let mut got = collect(out.path());
        office.partner.send().await.expect("sent");
        got.extend(collect(out.path()));
        assert_eq!(got, keys_of(&new), "stopped after {steps} steps");
        if let Some(sent) = finished {
            sent.expect("sent");
            return fs::remove_dir(out.path()).expect("nothing is left behind");
        }
    }
    panic!("a delivery never ends");
}

#[actix::test]
async fn after_a_crash_the_staging_folder_tells_whether_the_file_was_delivered() {
    for (gone, is_due) in [(None, true), (Some("file"), false), (Some("folder"), true)] {
        let (office, out) = with_folder(json!({"format": "frontol", "options": {"report_file": "report.txt"}})).await;
        let report = out.path().join("report.txt");
        fs::write(&report, "#\r\n").expect("an unread report");
        office.record(&trade::documents()[..3]).await;
        office.partner.send().await.expect_err("it stops just before the move");
        fs::remove_file(&report).expect("collected");
        let staging = fs::read_dir(out.path()).expect("a folder").next().expect("staged").expect("an entry").path();
        match gone {
            Some("file") => fs::remove_file(staging.join(".part")).expect("moved and collected"),
            Some(_) => fs::remove_dir_all(&staging).expect("the partner has wiped its folder"),
            None => {}
        }
        office.reopen().await.partner.send().await.expect("sent");
        assert_eq!((report.exists(), staging.exists()), (is_due, false), "{gone:?}");
    }
}

#[actix::test]
#[ignore = "slow"]
async fn a_long_history_is_pulled_in_order_and_again_across_restarts() {
    let office = ExchangeRig::new(json!({"format": "frontol", "user": "erp", "password": "secret"})).await;
    let days = days(70);
    office.record(&days.concat()).await;
    let pull = async || {
        let mut batches = Vec::new();
        while let Some(batch) = office.reopen().await.partner.next_batch("sales").await.expect("pulled") {
            assert_eq!(office.partner.next_batch("sales").await.expect("pulled").map(|same| same.id), Some(batch.id));
            assert!(office.partner.confirm("sales").await.expect("confirmed"));
            assert!(!office.partner.confirm("sales").await.expect("nothing to confirm"));
            batches.push(documents(&batch));
        }
        assert_eq!(batches.len(), 2);
        batches.concat()
    };
    assert!(pull().await == days.concat());
    let period = ExportPeriod::days(DAY + Days::new(2), DAY + Days::new(67));
    for _double_click in 0..2 {
        office.partner.resend(&period, "anna").await.expect("queued");
    }
    assert!(pull().await == days[2..68].concat());
    let one = office.partner.period(&ExportPeriod::days(period.from, period.from), "sales").await.expect("a day");
    assert_eq!(documents(&one), days[2]);
    office
        .partner
        .resend(&ExportPeriod::days(period.to, period.from), "anna")
        .await
        .expect_err("it ends before it begins");
}

#[actix::test]
async fn a_partner_gets_only_its_stores_since_its_day_and_no_imported_receipts() {
    let (office, out) = with_folder(json!({"format": "json", "stores": ["12"], "since": DAY + Days::new(2)})).await;
    let days = days(4);
    let mut receipts = trade::receipts();
    let mut others = [receipts.remove(0), receipts.pop().expect("of the other store")];
    others[0].till = FIRST_FOREIGN_TILL;
    others.iter_mut().for_each(|receipt| receipt.business_day = DAY + Days::new(3));
    office.record(&others.map(|receipt| Document::ReceiptClosed(Box::new(receipt)))).await;
    for part in [&days[..1], &days[1..]] {
        office.record(&part.concat()).await;
        office.partner.send().await.expect("sent");
    }
    assert_eq!(collect(out.path()), keys_of(&days[2..].concat()));
}

#[actix::test]
async fn two_processes_that_cut_at_once_make_one_batch_whose_returns_know_earlier_sales() {
    let office = ExchangeRig::new(json!({"format": "json", "user": "erp", "password": "secret"})).await;
    let other = office.reopen().await;
    let all = trade::documents();
    office.record(&all[..2]).await;
    let (first, second) = tokio::join!(office.partner.next_batch("sales"), other.partner.next_batch("sales"));
    assert!(first.is_ok() || second.is_ok());
    assert_eq!(office.partner.journal(None, 10).await.expect("the journal").len(), 1);
    assert!(other.partner.confirm("sales").await.expect("confirmed"));
    office.record(&all[2..3]).await;
    let batch = office.partner.next_batch("sales").await.expect("pulled").expect("the return");
    let sales: Vec<_> = batch.items().map(|item| item.expect("readable").sale.map(|sale| sale.sequence)).collect();
    assert_eq!(sales, [Some(trade::receipts()[0].sequence)]);
}
