//! A cashier finds the receipts of all tills by what a customer remembers, and acts on them.

use sandbox::in_system;
use sandbox::shop::Shop;
use serde_json::{Value, json};

const SALES: &str = r#"{"do":"sell","code":"COFFEE"}
{"do":"pay","tender":"card","amount":"349.00"}
{"do":"sell","code":"MILK"}
{"do":"pay","tender":"cash","amount":"100.00"}
{"do":"open_shift","till":2,"operator":"2","pin":"2222","float":"5000.00"}
{"do":"sell","code":"BREAD"}
{"do":"pay","tender":"cash","amount":"100.00"}
{"do":"settle"}"#;

async fn press(shop: &mut Shop, keys: &str) -> Value {
    shop.try_run(&json!({ "do": "keys", "till": 2, "text": keys }).to_string()).await.remove(0)
}

/// Prints a gift receipt of the first receipt that is found, and returns what is new on the paper.
async fn gift_receipt(shop: &mut Shop, typed: &str) -> String {
    let before = shop.paper(2).len();
    press(shop, &format!("<Ctrl+F>{typed}<F5><Esc>")).await;
    shop.paper(2).split_off(before)
}

#[test]
fn a_receipt_of_another_till_is_found_printed_and_refunded() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(SALES).await;
        for (typed, number) in [("coff", "1-1"), ("1234", "1-1"), ("89,9", "1-2"), ("1-2", "1-2"), ("", "2-1")] {
            let paper = gift_receipt(&mut shop, typed).await;
            assert!(paper.contains(&format!("S1/{number}")), "{typed}: {paper}");
            assert!(["349", "89", "45"].iter().all(|price| !paper.contains(price)), "{paper}");
        }
        assert_eq!(gift_receipt(&mut shop, "sofa").await, "");

        press(&mut shop, "<Ctrl+F>coff<F6><Esc>").await;
        assert!(shop.paper(2).contains("349"), "{}", shop.paper(2));
        press(&mut shop, "<Ctrl+F>milk<F8>*<+><+>").await;
        shop.run(r#"{"do":"settle"}"#).await;
        let owner = shop.visitor("admin").await;
        let actions = owner.json("/api/v1/reports/cashier_actions?from=2026-06-01&to=2026-06-30").await;
        let action = |row: &Value| format!("{} {}", row["action"].as_str().unwrap(), row["amount"].as_str().unwrap());
        let actions = Vec::from_iter(actions.as_array().unwrap().iter().map(action));
        assert_eq!(actions, ["did_refunded_cash 89.90", "did_reprinted 0.00"]);

        shop.run(r#"{"do":"link","till":2,"between":["till","store"],"up":false}"#).await;
        assert_eq!(gift_receipt(&mut shop, "coff").await, "");
        assert!(gift_receipt(&mut shop, "bread").await.contains("S1/2-1"));
        shop.close().await;
    });
}
