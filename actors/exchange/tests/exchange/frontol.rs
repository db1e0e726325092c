//! Frontol sales reports, and taking turns with a back-office in a folder.

mod load;
mod numbers;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use domain::tender::TenderKind;
use encoding_rs::WINDOWS_1251;
use messages::v1::exchange::ImportRecord;
use serde_json::json;

use crate::office::{self, ExchangeRig};
use crate::trade::{self, Sums, minor};

/// The transactions of a report, padded so that fields count from 1.
fn transactions(file: &[u8]) -> Vec<Vec<String>> {
    let text = WINDOWS_1251.decode(file).0;
    assert!(text.starts_with("#\r\n") && text.ends_with("\r\n"));
    let fields = |line: &str| format!(";{line}").split_terminator(';').map(str::to_owned).collect::<Vec<_>>();
    text.lines().skip(3).map(fields).inspect(|fields| assert_eq!(fields.len(), 45, "{fields:?}")).collect()
}

/// As a back-office would book the report.
pub(crate) fn read_back(file: &[u8]) -> Vec<Sums> {
    let mut closed = Vec::new();
    let mut sums = Sums::default();
    for field in transactions(file).iter().filter(|field| field[13] == "0" || field[13] == "1") {
        match field[4].as_str() {
            "42" => sums = Sums::default(),
            "11" | "12" => sums.total += minor(&field[16]),
            "14" => sums.vat += minor(&field[12]),
            "15" => sums.discount += minor(&field[12]),
            "40" => sums.paid += minor(&field[12]),
            "55" => {
                assert_eq!((minor(&field[12]), minor(&field[20])), (sums.total, sums.total + sums.discount));
                closed.push(sums);
            }
            _ => {}
        }
    }
    closed
}

fn expected() -> Vec<Sums> {
    trade::receipts().iter().map(Sums::of).collect()
}

fn sorted<T: Ord>(mut list: Vec<T>) -> Vec<T> {
    list.sort();
    list
}

#[test]
fn options_set_the_decimal_mark_and_the_partners_codes() {
    let options = json!({"decimal_comma": true, "enterprises": {"Main & Co": 7}, "payments": {"qr": 20}, "tax_groups": {"1": "22"}});
    let file = office::write("frontol", options, &trade::documents());
    assert_eq!(read_back(&file), expected());
    let all = transactions(&file);
    let values = |kind: &str, field: usize| {
        let values: BTreeSet<_> = all.iter().filter(|fields| fields[4] == kind).map(|fields| &*fields[field]).collect();
        Vec::from_iter(values)
    };
    assert_eq!(values("55", 27), ["12", "7"]);
    assert_eq!(values("40", 9), ["1", "2", "20", "4", "8"]);
    assert_eq!(values("14", 10), ["1", "10000", "10850", "2", "3", "4"]);
    assert_eq!((values("50", 12), values("51", 12)), (vec!["500,00"], vec!["1200,50", "19,99"]));
    for bad in [json!({"report_file": "../x"}), json!({"encoding": "utf-16"}), json!({"flag": "a"})] {
        assert!(office::read("frontol", bad, b"##@@&&\n#\n").is_err());
    }
}

#[actix::test]
async fn transaction_numbers_are_unique_and_the_same_however_the_day_is_cut() {
    let out = tempfile::tempdir().expect("a folder");
    let office = ExchangeRig::new(json!({"format": "frontol", "to": out.path()})).await;
    for documents in trade::documents().chunks(7) {
        office.record(documents).await;
        office.partner.send().await.expect("sent");
    }
    let files = fs::read_dir(out.path()).expect("the folder").flatten().filter(|entry| entry.path().is_file());
    let sent: Vec<_> = files.flat_map(|entry| transactions(&fs::read(entry.path()).expect("a report"))).collect();
    let numbers: BTreeSet<_> = sent.iter().map(|field| (&field[27], &field[5], &field[1])).collect();
    assert_eq!(numbers.len(), sent.len());
    let day = office
        .partner
        .period(&exchange::batch::ExportPeriod::days(trade::DAY, trade::DAY), "sales")
        .await
        .expect("a day");
    assert!(sorted(sent) == sorted(transactions(&office.partner.bytes(&day).await.expect("a report"))));
}

#[test]
fn the_lsfusion_dialect_has_its_sums_where_lsfusion_looks() {
    let mut receipts = BTreeMap::<i32, Sums>::new();
    let all = transactions(&office::write("frontol", json!({"dialect": "lsfusion"}), &trade::documents()));
    for field in all.iter().filter(|field| field[27] == "12") {
        let [_, number] = [1, 6].map(|at| field[at].parse::<i32>().expect("32 bits"));
        match field[4].as_str() {
            "11" | "12" => {
                let sums = receipts.entry(number).or_default();
                let sum = minor(&field[12]);
                sums.total += sum;
                sums.discount += sum - if sum < 0 { -minor(&field[15]) } else { minor(&field[15]) };
            }
            "40" => receipts.entry(number).or_default().paid += minor(&field[10]),
            "56" => assert!(receipts.remove(&number).is_some()),
            _ => {}
        }
    }
    let of_store = trade::receipts().into_iter().filter(|receipt| receipt.store.as_str() == "12");
    assert_eq!(
        Vec::from_iter(receipts.into_values()),
        Vec::from_iter(of_store.map(|receipt| Sums { vat: 0, ..Sums::of(&receipt) }))
    );
}

#[test]
fn the_1c_dialect_tells_tills_apart_by_document_numbers_and_has_no_voids() {
    let file = office::write("frontol", json!({"dialect": "1c"}), &trade::documents());
    assert_eq!(read_back(&file), expected());
    let all = transactions(&file);
    let mut opened = BTreeSet::new();
    for field in &all {
        assert_ne!(field[4], "12");
        assert!(field[4] != "42" || (opened.insert((&field[27], &field[6])) && matches!(&*field[13], "0" | "1")));
    }
    let sold = trade::receipts().into_iter().flat_map(|receipt| receipt.lines).filter(|line| !line.voided);
    let rates: BTreeMap<_, _> = sold.map(|line| (line.vat_rate.to_string(), line.code.0)).collect();
    for (rate, group) in [("20", "1"), ("10", "2"), ("none", "3"), ("0", "4")] {
        assert!(all.iter().any(|field| field[4] == "14" && field[8] == rates[rate] && field[11] == group), "{rate}");
    }
}

#[test]
fn a_partial_upload_of_1c_has_its_tax_groups() {
    for (group, rate) in [(1, "20"), (2, "10"), (3, "none"), (4, "0"), (7, "5"), (8, "7"), (11, "22")] {
        let file = format!("##@@&&\n#\n$$$REPLACEQUANTITY\n// code;barcode\n7{}{group}\n", ";".repeat(22));
        let found = office::read("frontol", json!({"dialect": "1c"}), file.as_bytes()).expect("read");
        let [ImportRecord::Item(item)] = &found.records[..] else { panic!("{:?}", found.records) };
        assert_eq!(item.vat, Some(rate.parse().expect("a rate")));
    }
}

#[test]
fn our_own_report_is_read_with_the_same_ids_sums_and_rates() {
    let found =
        office::read("frontol", json!({}), &office::write("frontol", json!({}), &trade::documents())).expect("read");
    let closed = found.records.into_iter().filter_map(|record| match record {
        ImportRecord::Receipt(foreign) if !foreign.cancelled => Some(foreign.receipt),
        _ => None,
    });
    let [read, written] = [closed.collect(), trade::receipts()].map(|receipts: Vec<_>| {
        Vec::from_iter(
            receipts.into_iter().map(|receipt| (Sums::of(&receipt), receipt.uid, receipt.store, receipt.vat)),
        )
    });
    assert_eq!(read, written);
}

#[test]
fn a_foreign_receipt_goes_in_only_if_it_is_closed_and_adds_up() {
    let file = "@\n5\n1\n\
        1;02.03.26;9:00:00;11;1;70;1;A;;10,25;3;30,75;0;4;10,25;30,75;\n\
        2;02.03.26;9:00:01;11;2;70;1;B;;5;1;5;0;4;5;5;\n\
        3;02.03.26;9:00:02;12;1;70;1;A;;10,25;-1;-10,25;0;4;10,25;-10,25;\n\
        4;02.03.26;9:00:03;38;1;70;1;;;;;0,50;0;4;\n\
        5;02.03.26;9:00:04;40;1;70;1;;1;0;50;50;0;4;\n\
        6;02.03.26;9:00:04;40;1;70;1;;1;0;-30;-30;0;4;\n\
        7;02.03.26;9:00:05;55;1;70;1;;;;2;20;0;4;\n\
        8;02.03.26;9:01:00;11;1;71;1;B;;5;1;5;0;4;5;5;\n\
        9;02.03.26;9:01:01;55;1;71;1;;;;2;9;0;4;\n";
    let found = office::read("frontol", json!({}), file.as_bytes()).expect("read");
    let [ImportRecord::Receipt(foreign)] = &found.records[..] else { panic!("{:?}", found.records) };
    assert_eq!(Sums::of(&foreign.receipt), Sums { total: 2000, vat: 0, discount: 50, paid: 2000 });
    assert_oddities(&found.oddities, &[(4, "without VAT"), (5, "no closing"), (12, "5.00, but the total is 9.00")]);
}

#[test]
fn a_payment_with_the_shops_own_operation_goes_by_its_code() {
    for (options, code_and_operation, tender, oddity) in [
        (json!({}), "2;7", Some(TenderKind::Card), None),
        (json!({}), "2;", Some(TenderKind::Card), None),
        (json!({}), "2;0", Some(TenderKind::Cash), None),
        (json!({}), "6;7", Some(TenderKind::Credit), None),
        (json!({}), "3;7", Some(TenderKind::Qr), Some("code 3 is booked as qr")),
        (json!({"payments": {"qr": 2}}), "2;7", Some(TenderKind::Qr), None),
        (json!({"payments": {"card": 12}}), "2;7", None, Some("code 2 is not in the option")),
        (json!({"dialect": "lsfusion"}), "2;5,50", Some(TenderKind::Card), None),
        (json!({}), "19;7", None, Some("code 19 is not in the option")),
    ] {
        let file = format!(
            "#\n5\n1\n1;02.03.26;9:00:00;11;1;70;1;A;;5,50;1;5,50;0;4;\n2;02.03.26;9:00:00;14;1;70;1;A;;4;4;0;0;4;\n\
             3;02.03.26;9:00:04;40;1;70;1;;{code_and_operation};5,50;5,50;0;4;\n4;02.03.26;9:00:05;55;1;70;1;;;;1;5,50;0;4;\n"
        );
        let found = office::read("frontol", options, file.as_bytes()).expect("read");
        let booked = found.records.first().map(|record| match record {
            ImportRecord::Receipt(foreign) => foreign.receipt.tenders[0].tender,
            other => panic!("{other:?}"),
        });
        assert_eq!(booked, tender, "{code_and_operation}");
        assert_oddities(&found.oddities, oddity.map(|words| (6, words)).as_slice());
    }
}

/// Each oddity, in the order of lines, has the expected line and contains the expected words.
#[track_caller]
pub(crate) fn assert_oddities(found: &[(u64, String)], expected: &[(u64, &str)]) {
    let found = sorted(found.to_vec());
    let same =
        found.iter().zip(expected).all(|((line, reason), (wanted, words))| line == wanted && reason.contains(words));
    assert!(same && found.len() == expected.len(), "{found:#?}");
}

#[actix::test]
async fn a_load_file_waits_for_its_flag_and_is_marked_in_place() {
    let folder = tempfile::tempdir().expect("a folder");
    let office =
        ExchangeRig::new(json!({"format": "frontol", "from": folder.path(), "options": {"dialect": "lsfusion"}})).await;
    let [goods, flag] = ["goods.txt", "goods-flag.txt"].map(|name| folder.path().join(name));
    for (before, price) in ["10", "12", "10"].into_iter().enumerate() {
        let file = |mark: &str| format!("##@@&&\r\n{mark}\r\n$$$ADDQUANTITY\r\n1;;Tea #1;;{price};\r\n");
        fs::write(&goods, file("#")).expect("written");
        office.partner.receive().await.expect("a round");
        assert_eq!(office.imported().len(), before);
        fs::write(&flag, "").expect("written");
        office.partner.receive().await.expect("a round");
        assert_eq!((fs::read_to_string(&goods).expect("still there"), flag.exists()), (file("@"), false));

        // As after a crash between the mark and the flag.
        fs::write(&flag, "").expect("written");
        office.partner.receive().await.expect("a round");
        assert_eq!((office.imported().len(), flag.exists()), (before + 1, false));
    }
}

#[actix::test]
async fn requests_are_answered_in_one_file_that_is_replaced_only_once_taken() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path();
    let options = json!({"report_file": "report.txt", "request_flag": "report.flg"});
    let office =
        ExchangeRig::new(json!({"format": "frontol", "from": path, "to": path, "every_s": 0, "options": options}))
            .await;
    office.record(&trade::documents()).await;
    let [request, report] = ["report.flg", "report.txt"].map(|name| path.join(name));
    let round = async || {
        let outcome = office.partner.receive().await;
        assert!(outcome.is_ok() || request.exists(), "{outcome:?}");
        (request.exists(), read_back(&fs::read(&report).expect("a report")).len())
    };
    fs::write(&request, "").expect("written");
    assert_eq!(round().await, (false, 50));

    fs::write(&request, "$$$TRANSACTIONSBYDATERANGE\r\n01.03.2026; 13.03.2026").expect("written");
    assert_eq!(round().await, (true, 50));
    fs::write(&report, "@\r\n1\r\n1\r\n").expect("marked");
    assert_eq!(round().await, (false, 0));

    fs::remove_file(&report).expect("taken");
    fs::write(&request, "$$$TRANSACTIONSBYDATETIMERANGE\n14.03.2026 00:00:00; 14.03.2026 23:59:59;").expect("written");
    assert_eq!(round().await, (false, 50));
    assert_eq!(office.imported(), []);
}
