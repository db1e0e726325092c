//! Frontol's load files and sales reports. Whatever is taken names its line, and every receipt adds up.

use std::io::Write;

use chrono::{DateTime, NaiveDateTime};
use domain::limits::LINES_MAX;
use domain::money::Money;
use exchange::format::{FormatOptions, FormatSink};
use exchange::formats::frontol;
use messages::v1::exchange::{ForeignReceipt, ImportRecord};
use runtime::clock::Clock;

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let item = format!(
        "1;4601234567893,17;Сыр¤ 50%;;499,90;;;1,1;;;;;;1;;9;1;;;;;;3;;5{}4{}2",
        ";".repeat(30),
        ";".repeat(11)
    );
    let loads = [
        &format!("$$$DELETEALLWARES\n$$$REPLACEQUANTITY\n9;;Dairy;;;;;;;;;;;;;;0\n{item}"),
        "$$$ADDTAXRATES\n1;VAT 20;;0;20;3\n$$$ADDTAXGROUPRATES\n1;3;1\n$$$ADDQUANTITY\n1;;Tea;;5;;;;;;;;;;;;1;;;;;;3",
        "$$$DELETEALLPRICES\n$$$ADDPRICES\n1;2;;45.50;01.02.2026;08:00:00\n$$$DELETEPRICESBYWARE\n1;2;;01.02.26;08:00",
        "$$$ADDBARCODES\n4601234567893;1;;1\n$$$DELETEBARCODESBYWARECODE\n1;17\n$$$DELETEWARESBYWARECODE\n2",
        "$$$ADDCLIENTDISCS\n1;;Anna;;0;;;;29.02.1992;;;;;;;+79001234567\n$$$ADDCLIENTCCARDS\n1;1;5\n\
         $$$ADDCCARDDISCS\n5;1;2900000000018;;;1\n$$$DELETECCARDDISCSBYVALUE\n77",
        "// Staff\r\n$$$ADDUSERS\r\n7;Anna;;;1234;99\r\n$$$DELETEUSERSBYCODE\r\n8",
    ];
    let reports = [
        report(0, &["42:;;;;", "11:A;;60;2;120", "14:A;;3;;20", "40:;1;0;;200", "40:;1;0;;-80", "55:77;;;;120"]),
        report(0, &["11:A;;6;3;18", "14:A;;10700;;1", "12:A;;6;-1;-6", "40:;2;1;;15", "40:;2;1;;-3", "55:;;;;12"]),
        report(1, &["1:;;21;-0,5;-10,5", "4:;;4;;0", "38:;;;;0,5", "41:;9;6;;-10", "45:;;;;", "55:;;;;-10"]),
        report(0, &["11:A;;5;1;5", "12:A;;5;-1;-5", "38:;;;;1", "40:;1;0;;0", "55:;;;;0"]),
        report(0, &["11:A;;5;1;5", "56:;;;;"]),
    ];
    let loads = loads.map(|commands| format!("##@@&&\n#\n{commands}\n"));
    loads.into_iter().chain(reports).map(String::into_bytes).collect()
}

/// A report of one sale (0) or return (1). Each transaction is its type, a colon, and its fields 8 to 12.
fn report(operation: u8, transactions: &[&str]) -> String {
    let mut file = "#\nS1\n1\n".to_owned();
    for transaction in transactions {
        let (kind, fields) = transaction.split_once(':').expect("a type and fields");
        file.push_str(&format!("1;15.01.26;14:05;{kind};3;9;7;{fields};{operation};8;;;;;;;;72;;4;5\n"));
    }
    file
}

#[derive(Default)]
struct Found {
    records: Vec<ImportRecord>,
    oddities: Vec<String>,
    /// The lines that records and oddities name.
    lines: Vec<u64>,
}

impl FormatSink for Found {
    fn record(&mut self, line: u64, record: ImportRecord) -> anyhow::Result<()> {
        self.lines.push(line);
        self.records.push(record);
        Ok(())
    }

    fn oddity(&mut self, line: u64, reason: String) {
        self.lines.push(line);
        self.oddities.push(reason);
    }

    fn now(&self) -> NaiveDateTime {
        self.clock().now().naive_local()
    }

    fn clock(&self) -> Clock {
        Clock::by_hand(DateTime::parse_from_rfc3339("2026-01-15T18:00:00+03:00").expect("a time"))
    }
}

fn read(input: &[u8]) -> anyhow::Result<Found> {
    let mut file = tempfile::tempfile().expect("a temporary file");
    file.write_all(input).expect("room for the input");
    let format = (frontol::KIND.make)(FormatOptions::new()).expect("no option is required");
    let mut found = Found::default();
    format.read(file, &mut found)?;
    Ok(found)
}

pub(crate) fn check(input: &[u8]) {
    let Ok(found) = read(input) else { return };
    let last_line = input.split(|byte| b"\r\n".contains(byte)).count() as u64;
    assert!(found.lines.iter().all(|line| (1..=last_line).contains(line)));
    for record in &found.records {
        if let ImportRecord::Receipt(receipt) = record {
            check_receipt(receipt);
        }
    }
}

fn check_receipt(foreign: &ForeignReceipt) {
    let receipt = &foreign.receipt;
    assert!(receipt.lines.len() <= LINES_MAX);
    assert!(receipt.lines.iter().all(|line| !line.amount.is_negative()));
    assert!(receipt.tenders.iter().all(|tender| !tender.amount.is_negative()));
    let sold: Money = receipt.lines.iter().filter(|line| !line.voided).map(|line| line.amount).sum();
    assert_eq!(sold, receipt.total);
    if !foreign.cancelled {
        let paid: Money = receipt.tenders.iter().map(|tender| tender.amount).sum();
        assert_eq!(paid - receipt.change, receipt.total, "the payments make the total");
    }
    let stored = serde_json::to_string(receipt).expect("a receipt can be written");
    assert_eq!(serde_json::from_str(&stored).ok().as_ref(), Some(receipt));
}

#[test]
fn nothing_of_the_seeds_is_skipped() {
    for seed in seeds() {
        let found = read(&seed).expect("a Frontol file");
        assert!(!found.oddities.iter().any(|reason| reason.contains("skipped")), "{:?}", found.oddities);
        assert!(!found.records.is_empty());
    }
}

#[test]
fn a_receipt_of_nothing_but_rounding_is_skipped() {
    let file = report(0, &["11:A;;5;1;5", "12:A;;5;-1;-5", "38:;;;;1", "40:;1;0;;1", "55:;;;;1"]);
    let found = read(file.as_bytes()).expect("a report");
    assert!(found.records.is_empty());
    assert_eq!(found.oddities, ["it adds 1.00 but has no lines; receipt 9 skipped"]);
}
