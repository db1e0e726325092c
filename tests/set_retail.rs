//! An ERP written with zeep, which knows only our WSDLs, exchanges with a real head office.

use std::process::Command;

use sandbox::program::{Program, binary, free_port};
use sandbox::{PATIENCE, eventually, in_system};
use serde_json::{Value, json};

const TOKEN: &str = "a long token for reading the items";
const DAY: &str = r#"
{"do": "open_shift", "store": "S1", "till": 1, "at": "2026-06-01T09:00:00", "operator": "1", "float": "100.00"}
{"do": "sell", "code": "MILK", "quantity": "2", "price": "89.90", "vat": "10"}
{"do": "pay", "tender": "cash", "amount": "200.00", "id": "milk"}
{"do": "return", "of": "@milk", "lines": [{"line": 1, "quantity": "1"}], "tender": "cash"}
{"do": "cash_in", "amount": "50.00", "reason": "coins"}
{"do": "cash_out", "amount": "120.00", "reason": "pickup"}
{"do": "close_shift", "counted": "119.90"}
{"do": "settle"}
"#;

#[test]
#[ignore = "needs ZEEP_PYTHON, a Python with the package zeep"]
fn zeep_sends_goods_and_pulls_and_receives_reports() {
    let python = std::env::var("ZEEP_PYTHON").expect("ZEEP_PYTHON is set");
    let folder = tempfile::tempdir().unwrap();
    let path = |name: &str| folder.path().join(name);
    std::fs::write(path("day.jsonl"), DAY.trim_start()).unwrap();
    let replay = ["replay", "day.jsonl", "--out", "result.jsonl", "--data", "data"];
    let replayed = Command::new(binary("store-node")).args(replay).current_dir(&folder).output().unwrap();
    assert!(replayed.status.success(), "{replayed:?}");

    let hq_port = free_port();
    let erp_port = free_port();
    let data = path("data");
    let settings = format!(
        r#"
        data = {data:?}
        listen = "127.0.0.1:{hq_port}"
        admin_password = "not for a shop"
        machines = [{{ machine = "test", token = "{TOKEN}", role = "hq_admin" }}]
        [exchange.erp]
        format = "set-retail"
        to = "http://127.0.0.1:{erp_port}/"
        every_s = 1
        user = "erp"
        password = "the password of the ERP"
        options = {{ shops = {{ S1 = 7 }} }}
        "#
    );
    std::fs::write(path("hq.toml"), settings).unwrap();

    in_system(async {
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/set_retail/erp.py");
        let args = [script, &hq_port.to_string(), &erp_port.to_string()];
        let mut erp = Program::begin(python.as_ref(), &args, path("erp.log"));
        erp.listens(erp_port).await;
        let mut hq =
            Program::start("hq-node", &["serve", "--config", &path("hq.toml").to_string_lossy()], path("hq.log"));
        hq.listens(hq_port).await;
        let erp = std::cell::RefCell::new(erp);
        let ended = async || (!erp.borrow_mut().is_running()).then_some(());
        eventually("the end of the ERP", PATIENCE, ended).await;

        let said = erp.borrow().said();
        let seen: Value = serde_json::from_str(&said).unwrap_or_else(|_| panic!("{said}\n{}", hq.said()));
        let reports = json!({
            "Purchases": ["7: 179.80", "7: -89.90"],
            "Introductions": ["7: 50.00"],
            "Withdrawals": ["7: 120.00"],
            "ZReports": ["7: 179.80 - 89.90"],
        });
        let statuses = json!({ "goods": 3, "prices": 3, "cards": 3, "truncated": -1 });
        assert_eq!(seen, json!({ "statuses": statuses, "pulled": reports, "pushed": reports }));

        let request = harness::http_client().get(format!("http://127.0.0.1:{hq_port}/api/v1/items/TEA"));
        let item: Value = request.bearer_auth(TOKEN).send().await.unwrap().json().await.unwrap();
        assert_eq!((&item["name"], &item["price"]), (&json!("Чай & мята"), &json!("210.49")), "{item}");
    });
}
