//! `hq-node explain` and `hq-node replay-promotions`, run on the data of a chain.

use std::path::Path;
use std::process::Command;

use expect_test::expect;
use sandbox::in_system;
use sandbox::program::binary;
use sandbox::shop::Shop;

const SALES: &str = r#"
{"do":"sell","code":"COFFEE","quantity":"3"}
{"do":"pay","tender":"cash","amount":"1047.00"}
{"do":"promotion","name":"10 % off","goods":{"items":["COFFEE"]},"offer":{"off":{"percent":"10"}}}
{"do":"promotion","name":"Coffee 299","goods":{"items":["COFFEE"]},"offer":{"price":"299.00"}}
{"do":"promotion","name":"=Weekend","offer":{"off":{"percent":"5"}},"when":"weekdays sat sun"}
{"do":"sell","code":"COFFEE"}
{"do":"sell","code":"PASTE","quantity":"2"}
{"do":"pay","id":"sold","tender":"cash","amount":"499.00"}
{"do":"return","of":"@sold","lines":[{"line":2,"quantity":"1"}],"tender":"cash"}
{"do":"open_shift","store":"S2","at":"2026-06-02T10:00:00","operator":"1","pin":"1111"}
{"do":"sell","code":"PASTE","quantity":"3"}
{"do":"pay","tender":"cash","amount":"300.00"}
"#;

/// Its exit status, and all that it has written.
fn hq(data: &Path, arguments: &str) -> String {
    let mut command = Command::new(binary("hq-node"));
    let output = command.current_dir(data).args(arguments.split(' ')).args(["--data", "."]).output().expect("it runs");
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).replace(['\r', '\u{feff}'], "");
    format!("{}{}exit {}\n", text(&output.stdout), text(&output.stderr), output.status.code().unwrap_or(-1))
}

#[test]
#[ignore = "slow"]
fn stored_sales_are_explained_and_replayed_under_other_promotions() {
    let folder = in_system(async {
        let mut shop = Shop::open().await;
        shop.run(SALES).await;
        let owner = shop.visitor("admin").await;
        let mut tagged = owner.json("/api/v1/items/PASTE").await;
        tagged["tags"] = serde_json::json!(["clearance"]);
        owner.send_json(reqwest::Method::PUT, "/api/v1/items/PASTE", &tagged).await;
        let ran = owner.page("/api/v1/promotions").await;
        std::fs::write(shop.folder.path().join("ran.json"), ran).expect("a file");
        shop.close().await
    });
    let data = folder.path();
    expect![[r#"
        item            regular    paid  promotion   saved  why
        --------------  -------  ------  ----------  -----  ------------------------
        1 × Coffee       349.00  299.00  Coffee 299  50.00  applied
                                         10 % off           worse than “Coffee 299”
                                         =Weekend           only on Saturday, Sunday
        2 × Toothpaste   200.00  200.00  =Weekend           only on Saturday, Sunday
        --------------  -------  ------  ----------  -----  ------------------------
        total            549.00  499.00              50.00
        exit 0
    "#]]
    .assert_eq(&hq(data, "explain S1/1-2"));
    expect![[r#"
        item,regular,paid,promotion,saved,why
        1 × Coffee,349.00,299.00,Coffee 299,50.00,застосовано
        ,,,10 % off,,«Coffee 299» вигідніша
        ,,,'=Weekend,,"лише в ці дні: субота, неділя"
        2 × Toothpaste,200.00,200.00,'=Weekend,,"лише в ці дні: субота, неділя"
        exit 0
    "#]]
    .assert_eq(&hq(data, "explain S1/1-2 --language uk --format csv"));
    expect![[r#"
        hq-node: there is no receipt "S1/1-99": give a uid, or S1/2-117
        exit 1
    "#]]
    .assert_eq(&hq(data, "explain S1/1-99"));

    let other = r#"[{"name":"3 for 2","offer":{"x_for_y":{"count":3,"paid":2}},"limits":{"total":2}}]"#;
    // As Notepad saves it.
    let utf_16: Vec<u8> = format!("\u{feff}{other}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    std::fs::write(data.join("other.json"), utf_16).expect("a file");
    std::fs::write(data.join("bad.json"), other.replace("\"paid\":2", "\"paid\":3")).expect("a file");
    let replay = |rest: &str| hq(data, &format!("replay-promotions --from 2026-06-01 {rest}"));
    expect![[r#"
        promotion  name        receipts   gave  would_give
        ---------  ----------  --------  -----  ----------
                2  Coffee 299         0  50.00        0.00
            99999  3 for 2            2   0.00      449.00
        ---------  ----------  --------  -----  ----------
            total                        50.00      449.00

        item    name        receipts  regular     cost  would_cost  difference
        ------  ----------  --------  -------  -------  ----------  ----------
        COFFEE  Coffee             2  1396.00  1346.00      983.43     -362.57
        PASTE   Toothpaste         2   500.00   500.00      463.57      -36.43
        ------  ----------  --------  -------  -------  ----------  ----------
        total                         1896.00  1846.00     1447.00     -399.00

        store  receipts  regular     cost  would_cost  difference
        -----  --------  -------  -------  ----------  ----------
        S1            2  1596.00  1546.00     1147.00     -399.00
        S2            1   300.00   300.00      300.00        0.00
        -----  --------  -------  -------  ----------  ----------
        total            1896.00  1846.00     1447.00     -399.00
        3 of 4 receipts
        3 sales cost 1846.00 and would have cost 1447.00; 2 of them differ
        exit 0
    "#]]
    .assert_eq(&replay("--to 2026-06-07 --with other.json"));
    expect![[r#"
        store,receipts,regular,cost,would_cost,difference
        S1,2,1596.00,1546.00,1396.00,-150.00
        2 sales cost 1546.00 and would have cost 1396.00; 1 of them differ
        exit 0
    "#]]
    .assert_eq(&replay("--to 2026-06-01 --with ran.json --by store --format csv"));
    expect![[r#"
        hq-node: bad.json: "3 for 2": Pay for: 3 is not between 1 and 2.
        exit 1
    "#]]
    .assert_eq(&replay("--to 2026-06-01 --with bad.json"));

    // The item got its tag after these sales.
    let by_tag = r#"[{"name":"Clear","goods":{"facets":[{"tag":"clearance"}]},"offer":{"off":{"percent":"50"}}}]"#;
    std::fs::write(data.join("tag.json"), by_tag).expect("a file");
    let trial = replay("--to 2026-06-07 --with tag.json --by item --format csv");
    assert!(trial.contains("PASTE,Toothpaste,2,500.00,500.00,250.00,-250.00"), "{trial}");
}
