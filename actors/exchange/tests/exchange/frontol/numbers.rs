//! The numbers of transactions, as a reader that keeps only the highest one sees them.

use std::fs;
use std::path::Path;

use exchange::batch::ExportPeriod;
use messages::v1::document::Document;
use sea_orm::ConnectionTrait;
use serde_json::json;

use super::{sorted, transactions};
use crate::office::{self, ExchangeRig};
use crate::trade;

/// Leaves the schema of the releases that had no running numbers.
const DOWNGRADE: [&str; 3] = [
    "ALTER TABLE exchange_partner DROP COLUMN numbers_by_document",
    "DROP TABLE exchange_number",
    "DELETE FROM seaql_migrations WHERE version = 'm20261230_exchange_numbers'",
];

/// Reads and removes the reports in the order of sending.
fn collect(folder: &Path) -> Vec<Vec<String>> {
    let paths = fs::read_dir(folder).expect("a folder").flatten().map(|entry| entry.path());
    let mut all = Vec::new();
    for path in sorted(paths.filter(|path| path.is_file()).collect()) {
        all.extend(transactions(&fs::read(&path).expect("a report")));
        fs::remove_file(path).expect("removed");
    }
    all
}

fn assert_counts_from_one(transactions: &[Vec<String>]) {
    let numbers = Vec::from_iter(transactions.iter().map(|field| field[1].parse::<i32>().expect("32 bits")));
    assert!(numbers.len() > 100);
    assert_eq!(numbers, Vec::from_iter((1..).take(numbers.len())));
}

#[actix::test]
async fn a_new_partner_gets_running_numbers_through_restarts_late_receipts_and_resends() {
    let out = tempfile::tempdir().expect("a folder");
    let mut office = ExchangeRig::new(json!({"format": "frontol", "to": out.path()})).await;
    let mut documents = trade::documents();
    let first_receipt = documents.iter().position(|document| matches!(document, Document::ReceiptClosed(_)));
    let late = documents.remove(first_receipt.expect("a receipt"));
    documents.push(late);

    let mut sent = Vec::new();
    for documents in documents.chunks(25) {
        office.record(documents).await;
        office.partner.send().await.expect("sent");
        sent.extend(collect(out.path()));
        office = office.reopen().await;
    }
    assert_counts_from_one(&sent);
    assert_eq!(sent.len(), transactions(&office::write("frontol", json!({}), &documents)).len());

    office.partner.resend(&ExportPeriod::days(trade::DAY, trade::DAY), "Olga").await.expect("queued");
    office.partner.send().await.expect("sent");
    assert!(sorted(collect(out.path())) == sorted(sent));
}

#[actix::test]
async fn a_partner_of_an_earlier_release_keeps_the_numbers_that_it_knows() {
    let out = tempfile::tempdir().expect("a folder");
    let office = ExchangeRig::new(json!({"format": "frontol", "to": out.path()})).await;
    office.partner.run_now().await.expect("the partner has a journal");
    for statement in DOWNGRADE {
        office.database.writer.execute_unprepared(statement).await.expect("downgraded");
    }

    let office = office.reopen().await;
    office.record(&trade::documents()).await;
    office.partner.send().await.expect("sent");
    let sent = collect(out.path());
    assert!(sent.len() > 100);
    for field in sent {
        let [transaction, document] = [1, 6].map(|place| field[place].parse::<u64>().expect("a number"));
        assert_eq!(transaction / 10_000, document);
    }
}

#[test]
fn a_file_for_no_partner_counts_from_one_only_on_request() {
    let write = |options| transactions(&office::write("frontol", options, &trade::documents()));
    assert_counts_from_one(&write(json!({"transaction_numbers": "running"})));
    assert!(write(json!({})) == write(json!({"transaction_numbers": "by_document"})));
}
