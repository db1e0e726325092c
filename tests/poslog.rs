//! A chain's POSLog, imported into an empty head office by the real commands, gives the same sales reports.

use std::process::Command;

use sandbox::program::binary;

const DAYS: &str = r#"
{"do": "open_shift", "store": "S1", "till": 1, "at": "2026-06-01T23:00:00+03:00", "operator": "1", "float": "100.00"}
{"do": "sell", "code": "MILK", "quantity": "3", "price": "89.90", "vat": "10"}
{"do": "sell", "code": "TEA", "quantity": "1", "price": "210.49", "vat": "22"}
{"do": "sell", "code": "NEWS", "quantity": "1", "price": "35.00", "vat": "none"}
{"do": "void", "line": 2}
{"do": "discount", "percent": "7.5", "reason": "damaged"}
{"do": "pay", "tender": "cash", "amount": "500.00", "id": "milk"}
{"do": "return", "of": "@milk", "lines": [{"line": 1, "quantity": "1"}], "tender": "cash", "at": "2026-06-02T00:30:00+03:00"}
{"do": "sell", "code": "TEA", "quantity": "1", "price": "210.49", "vat": "22"}
{"do": "cancel"}
{"do": "open_shift", "store": "Main & Co", "till": 2, "at": "2026-06-02T09:00:00+03:00", "operator": "2", "float": "0.00"}
{"do": "sell", "code": "TEA", "quantity": "2", "price": "210.49", "vat": "22"}
{"do": "pay", "tender": "card", "amount": "400.00"}
{"do": "pay", "tender": "cash", "amount": "50.00"}
{"do": "settle"}
"#;

#[test]
fn an_export_imported_twice_gives_the_same_sales_reports() {
    let folder = tempfile::tempdir().unwrap();
    let run = |program: &str, args: &str| {
        let output = Command::new(binary(program)).args(args.split(' ')).current_dir(&folder).output().unwrap();
        assert!(output.status.success(), "{args}: {output:?}");
        String::from_utf8(output.stdout).unwrap()
    };
    std::fs::write(folder.path().join("days.jsonl"), DAYS.trim_start()).unwrap();
    run("store-node", "replay days.jsonl --data chain");
    let period = "--from 2026-06-01 --to 2026-06-02";
    run("hq-node", &format!("exchange export --data chain --format poslog {period} --out days.xml"));
    for outcome in ["receipts: 4 new", "receipts: 4 unchanged"] {
        let said = run("hq-node", "exchange import days.xml --data empty --format poslog");
        assert!(said.contains(outcome), "{said}");
    }
    for by in ["day", "store", "till", "product", "hour", "tender", "vat"] {
        let report = |data| run("hq-node", &format!("report sales --data {data} --by {by} --format csv {period}"));
        let original = report("chain");
        assert!(original.lines().count() > 2, "{original}");
        assert_eq!(report("empty").replace("1000001", "1").replace("1000002", "2"), original, "by {by}");
    }
}
