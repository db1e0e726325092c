//! Stock through tills, stores and the head office's pages.

use domain::ids::TillId;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use sandbox::books::{document, pieces};
use sandbox::in_system;
use sandbox::shop::Shop;
use sandbox::stock_room::{at, enter, open};
use sandbox::visitor::Visitor;
use sea_orm::ConnectionTrait;

/// Sells at that time of day, and waits until it is posted.
pub(super) async fn sell(shop: &mut Shop, time: &str, code: &str, quantity: i64, amount: &str) {
    shop.run(&format!(
        r#"{{"do":"sell","at":"2026-06-01T{time}:00+03:00","code":"{code}","quantity":"{quantity}"}}
{{"do":"pay","tender":"cash","amount":"{amount}"}}
{{"do":"settle"}}"#
    ))
    .await;
    shop.chain().hq().expect("it runs").stock().catch_up().await.expect("posted");
}

/// The rows of a page's table as CSV, without its heading.
pub(super) async fn rows(visitor: &Visitor, path: &str) -> Vec<String> {
    visitor.page(&format!("{path}&format=csv")).await.lines().skip(1).map(str::to_owned).collect()
}

async fn stock_at(admin: &Visitor, store: &str, time: &str) -> Vec<String> {
    rows(admin, &format!("/stock?store={store}&at=2026-06-01T{time}")).await
}

#[test]
fn a_pack_takes_its_pieces_and_its_return_brings_them_back() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        shop.run(
            r#"{"do":"item","code":"COLA","name":"Cola","price":"60.00","vat":"22","barcodes":["4600000000152","4600000000169"]}
{"do":"prices","name":"Packs","rows":[{"item":"COLA","price":"600.00","pack":{"barcode":"4600000000169","pieces":12}}]}"#,
        )
        .await;
        enter(&stock, document(StockDocumentKind::Delivery, "S1", at("09:00"), &[("COLA", 48, "30.00")])).await;
        shop.run(
            r#"{"do":"scan","data":"4600000000169"}
{"do":"pay","id":"pack","tender":"cash","amount":"600.00"}
{"do":"settle"}"#,
        )
        .await;
        stock.catch_up().await.expect("posted");
        assert_eq!(rows(&admin, "/stock?store=S1").await, ["COLA,Cola,36,30.00,1080.00"]);
        assert_eq!(rows(&admin, "/stock/reports?report=margin").await, ["COLA,Cola,12,491.80,360.00,131.80,26.8"]);
        shop.run(
            r#"{"do":"return","of":"@pack","lines":[{"line":1,"quantity":"12"}],"tender":"cash","approver":"9"}
{"do":"settle"}"#,
        )
        .await;
        stock.catch_up().await.expect("posted");
        assert_eq!(rows(&admin, "/stock?store=S1").await, ["COLA,Cola,48,30.00,1440.00"]);
        assert_eq!(rows(&admin, "/stock/reports?report=margin").await, [""; 0]);
        shop.close().await;
    });
}

#[test]
fn a_short_and_damaged_delivery_has_its_report_and_counts_against_the_supplier() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        enter(&stock, document(StockDocumentKind::Order, "S1", at("09:00"), &[("MILK", 100, "50.00")])).await;
        admin.post("/stock/document?id=1", &[("do", "receive")]).await.expect("a draft");
        let line =
            [("lines.item", "MILK"), ("lines.quantity", "97"), ("lines.expected", "100"), ("lines.damaged", "2")];
        let form =
            [&[("do", "post"), ("version", "1"), ("supplier", "1"), ("lines.price", "50,00")], &line[..]].concat();
        admin.post("/stock/document?id=2", &form).await.expect("posted");
        assert!(admin.post("/stock/document?id=2", &form).await.expect_err("twice").contains("no longer a draft"));
        assert_eq!(rows(&admin, "/stock?store=S1").await, ["MILK,Milk,95,50.00,4750.00"]);
        let differences = "/stock/document?id=2&view=differences";
        assert_eq!(
            rows(&admin, differences).await,
            ["MILK,Milk,100,97,-3,2,95,50.00,4750.00,10,475.00,100,250.00,25.00"]
        );
        let paper = admin.page(differences).await;
        assert!(
            paper.contains("Report of differences: Delivery S1-1") && paper.contains("Dairy &#38; &#60;Sons&#62;"),
            "{paper}"
        );
        assert_eq!(
            rows(&admin, "/stock/reports?report=suppliers").await,
            ["Dairy & <Sons>,1,1,100,3,2,95,4750.00,0.00,100,97,0.00"]
        );
        assert_eq!(rows(&admin, "/stock/documents?state=open").await.len(), 1, "the rest of the order follows");
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn what_does_not_arrive_stays_on_the_way_and_is_an_incident() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        shop.run(r#"{"do":"open_shift","store":"S2","at":"2026-06-01T13:00:00+03:00","operator":"1","pin":"1111"}"#)
            .await;
        enter(&stock, document(StockDocumentKind::Delivery, "S1", at("09:00"), &[("MILK", 30, "50.00")])).await;
        let sent = StockDocument {
            party: "S2".to_owned(),
            ..document(StockDocumentKind::Transfer, "S1", at("10:00"), &[("MILK", 10, "")])
        };
        let arrival = stock.receive("test", enter(&stock, sent).await.id).await.expect("a draft");
        let came = |whole| StockDocument {
            at: Some(at("12:00")),
            lines: vec![DocumentLine { quantity: pieces(whole), ..arrival.lines[0].clone() }],
            ..arrival.clone()
        };
        assert!(stock.enter("test", came(11)).await.expect_err("too many").to_string().contains("Only 10 of “MILK”"));
        enter(&stock, came(9)).await;
        for (time, first, second) in [
            ("09:30", "30,50.00,1500.00", "0,,0.00"),
            ("11:00", "20,50.00,1000.00", "0,,0.00"),
            ("12:00", "20,50.00,1000.00", "9,50.00,450.00"),
        ] {
            assert_eq!(
                [stock_at(&admin, "S1", time).await, stock_at(&admin, "S2", time).await],
                [first, second].map(|it| [format!("MILK,Milk,{it}")])
            );
        }
        assert_eq!(rows(&admin, "/stock/reports?report=on_the_way").await, ["MILK,Milk,S1-1,2026-06-01,S2,1,50.00"]);
        assert_eq!(
            shop.incidents().await,
            ["Transfer S1-1 reached S2 without 1 of MILK. The rest is still on the way."]
        );

        admin.post("/stock/document?id=2", &[("do", "lose")]).await.expect("written off");
        assert_eq!(rows(&admin, "/stock/reports?report=on_the_way").await, [""; 0]);
        assert_eq!(rows(&admin, "/stock/reports?report=losses").await, ["MILK,Milk,in_transit,-1,-50.00"]);
        let turnover = [
            "S1,0.00,1500.00,0.00,-500.00,0.00,0.00,0.00,0.00,1000.00,0.00,0.00,0.00,0.00,1000.00",
            "S2,0.00,0.00,500.00,0.00,0.00,0.00,-50.00,0.00,450.00,0.00,0.00,0.00,0.00,450.00",
        ];
        assert_eq!(rows(&admin, "/stock/reports?report=turnover").await, turnover);
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_stocktake_while_selling_goes_by_the_moment_of_each_count() {
    for is_till_late in [false, true] {
        in_system(async {
            let (mut shop, stock, admin) = open().await;
            enter(&stock, document(StockDocumentKind::Delivery, "S1", at("09:00"), &[("BAG", 100, "1.00")])).await;
            shop.run(&format!(r#"{{"do":"link","between":["till","store"],"up":{}}}"#, !is_till_late)).await;
            sell(&mut shop, "12:05", "BAG", 2, "14.00").await;
            sell(&mut shop, "12:15", "BAG", 2, "14.00").await;
            shop.chain().set_time(None, at("12:20"));
            let line = DocumentLine {
                counted_ms: Some(at("12:10").timestamp_millis()),
                ..DocumentLine::new("BAG", pieces(97))
            };
            enter(
                &stock,
                StockDocument { lines: vec![line], ..document(StockDocumentKind::Count, "S1", at("12:00"), &[]) },
            )
            .await;
            shop.run(r#"{"do":"link","between":["till","store"],"up":true}"#).await;
            sell(&mut shop, "12:25", "BAG", 2, "14.00").await;
            assert_eq!(rows(&admin, "/stock/document?id=2").await, ["BAG,Bag,2026-06-01 12:10,98,97,-1,-1.00"]);
            assert_eq!(stock_at(&admin, "S1", "12:00").await, ["BAG,Bag,100,1.00,100.00"]);
            assert_eq!(stock_at(&admin, "S1", "12:20").await, ["BAG,Bag,95,1.00,95.00"]);
            assert_eq!(stock_at(&admin, "S1", "12:30").await, ["BAG,Bag,93,1.00,93.00"]);
            shop.close().await;
        });
    }
}

#[test]
#[ignore = "slow"]
fn a_changed_journal_is_named_at_the_close_and_an_opened_drawer_is_reported() {
    in_system(async {
        let (mut shop, ..) = open().await;
        shop.run(
            r#"{"do":"open_drawer","reason":"change","approver":"9"}
{"do":"close_shift","counted":"5000.00","approver":"9"}
{"do":"settle"}
{"do":"report","name":"audit","args":{"kind":"drawer_opened"},"expect":{"rows.0.reason":"change"}}"#,
        )
        .await;
        assert_eq!(shop.incidents().await, [""; 0]);
        for (shift, change) in [(2, "UPDATE journal SET at_ms = at_ms + 1"), (3, "DELETE FROM journal")] {
            shop.run(r#"{"do":"open_shift","operator":"1","pin":"1111","float":"0.00"}"#).await;
            sell(&mut shop, &format!("1{shift}:00"), "BAG", 1, "7.00").await;
            let store = shop.store.clone();
            let database = shop.chain().till(&store, TillId(1)).expect("it runs").database.clone();
            let head = db::scratch::rows::<i64>(&database.reader, "SELECT MAX(seq) FROM journal", []).await;
            let entry = head.expect("read")[0] - 3;
            database.writer.execute_unprepared(&format!("{change} WHERE seq = {entry}")).await.expect("changed");
            shop.run("{\"do\":\"close_shift\",\"counted\":\"7.00\",\"approver\":\"9\"}\n{\"do\":\"settle\"}").await;
            let incidents = shop.incidents().await;
            assert!(
                incidents[0].starts_with(&format!("Till 1, shift {shift}: entry {entry} of the journal ")),
                "{incidents:?}"
            );
            assert_eq!(incidents.len(), shift - 1);
        }
        shop.close().await;
    });
}

#[test]
fn undoing_an_import_keeps_the_items_that_have_stock_or_were_sold() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        let post = async |path: &str, file: &'static str| -> serde_json::Value {
            let answer = admin.ask(reqwest::Method::POST, path).body(file).send().await.expect("an answer");
            answer.json().await.expect("a report")
        };
        post("/api/v1/items/import", "code,name,price,vat\nU1,Stocked,2,0\nU2,Sold,2,0\nU3,Unused,2,0\n").await;
        shop.run(r#"{"do":"settle"}"#).await;
        // The shop keeps no stock, so only the sales know of this item.
        sell(&mut shop, "10:00", "U2", 1, "2.00").await;
        stock.add_warehouse("W1").await.expect("a store");
        enter(&stock, document(StockDocumentKind::Delivery, "W1", at("08:00"), &[("U1", 10, "1.00")])).await;

        let undone = post("/api/v1/items/import/undo", "").await;
        assert_eq!(undone["changed"], 1, "{undone}");
        assert_eq!(undone["notes"][0]["examples"], serde_json::json!(["U1", "U2"]));
        assert_eq!(rows(&admin, "/stock?store=W1").await, ["U1,Stocked,10,1.00,10.00"]);
        assert!(admin.try_page("/api/v1/items/U2").await.is_some());
        assert!(admin.try_page("/api/v1/items/U3").await.is_none());
        shop.close().await;
    });
}
