//! Offers as shops print them, typed into the page in a browser, published, and bought at a till.
//!
//! A line of `leaflets.txt` has the offer, its kind, the fields, the basket, and its cost as computed by hand. A field is
//! `name=text`, `row.name=text` in a table, or a box to tick in brackets. The short run takes ten of them.

use harness::effort;
use sandbox::browser::Browser;
use sandbox::in_system;
use sandbox::shop::Shop;
use sandbox::visitor::PASSWORD;
use serde_json::{Value, json};

/// Code, name, price, group.
const GOODS: [[&str; 4]; 15] = [
    ["YOGHURT", "Strawberry yoghurt", "39.90", "Dairy/Yoghurts"],
    ["GREEK", "Greek yoghurt", "45.00", "Dairy/Yoghurts"],
    ["CHEESE", "Gouda", "749.00", "Dairy/Cheese"],
    ["MILK", "Milk", "89.90", "Dairy"],
    ["BREAD", "Bread", "45.50", "Bakery"],
    ["CROISSANT", "Croissant", "65.00", "Bakery"],
    ["SHAMPOO", "Shampoo", "259.00", "Care"],
    ["PASTE", "Toothpaste", "100.00", "Care"],
    ["RED", "Merlot", "600.00", "Wine"],
    ["WHITE", "Riesling", "500.00", "Wine"],
    ["CIGS", "Cigarettes", "220.00", "Tobacco"],
    ["COLA", "Cola", "60.00", "Drinks"],
    ["SANDWICH", "Sandwich", "180.00", "Snacks"],
    ["CRISPS", "Crisps", "70.00", "Snacks"],
    ["MUG", "Mug", "250.00", "Home"],
];

async fn stock(shop: &mut Shop) {
    let item = |[code, name, price, group]: [&str; 4]| {
        let unit = if code == "CHEESE" { "kg" } else { "pc" };
        let barcodes = Vec::from_iter((code == "MILK").then_some("4600000000015"));
        json!({ "do": "item", "code": code, "name": name, "price": price, "vat": "10", "group": group, "unit": unit, "barcodes": barcodes })
            .to_string()
    };
    shop.run(&GOODS.map(item).join("\n")).await;
    shop.run(
        r#"{"do":"account","card":"7000000001"}
{"do":"account","card":"7000000002"}
{"do":"groups","customers":{"pensioners":["7000000002"]}}"#,
    )
    .await;
}

async fn fill_in(browser: &Browser, field: &str) {
    if let Some(ticked) = field.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
        let (name, value) = ticked.split_once('=').unwrap_or((ticked, "true"));
        return browser.click(&format!("[name={name}][value={value}]")).await;
    }
    let (name, text) = field.split_once('=').expect("a name and a text");
    let (place, name) = match name.split_once('.') {
        Some((row, name)) => (format!("tbody tr:nth-child({row})"), name),
        None => ("main".to_owned(), name),
    };
    // A picker hides its field behind a search box, and closes its list when Tab leaves the box.
    let selector = format!("{place} :is([role=combobox]:has(+ [name='{name}']), [name='{name}'])");
    browser.retype(&selector, &format!("{text}\t")).await;
}

/// The script that buys `basket`.
fn purchase(basket: &str, coupon: &str, cost: &str) -> String {
    let mut steps = vec![json!({ "do": "settle" })];
    let mut tender = "cash";
    for step in basket.split("; ") {
        match step.split_once(' ').expect("two words") {
            ("at", time) => steps[0]["at"] = json!(format!("2026-06-01T{time}:00")),
            ("card", number) => steps.push(json!({ "do": "card", "number": number })),
            ("scan", data) => steps.push(json!({ "do": "scan", "data": data.replace("coupon", coupon) })),
            ("pay", by) => tender = by,
            (quantity, code) => steps.push(json!({ "do": "sell", "code": code, "quantity": quantity })),
        }
    }
    steps.push(json!({ "do": "pay", "tender": tender, "amount": cost, "expect": { "receipt.total": cost } }));
    steps.iter().map(Value::to_string).collect::<Vec<_>>().join("\n")
}

#[test]
#[ignore = "needs Chromium and its driver"]
fn thirty_offers_cost_what_their_leaflets_say() {
    in_system(async {
        let mut shop = Shop::open().await;
        stock(&mut shop).await;
        let list = format!("{}/promotions", shop.visitor("admin").await.at);
        let browser = Browser::open(shop.folder.path()).await;
        browser.go(&list).await;
        browser.key_in("[name=name]", "admin").await;
        browser.key_in("[name=password]", &format!("{PASSWORD}\n")).await;
        let offers: Vec<Vec<&str>> = include_str!("leaflets.txt").lines().map(|it| it.split(" | ").collect()).collect();
        assert_eq!(offers.len(), 30);
        for (id, offer) in (1..).zip(effort::some_of(&offers, 2)) {
            let [name, kind, fields, basket, cost] = offer[..] else { panic!("not five columns: {offer:?}") };
            println!("{name}");
            browser.click("a[href='/promotions/new']").await;
            browser.click(&format!("a[href$='kind={kind}']")).await;
            for fold in 1..=4 {
                browser.click(&format!(".more:nth-of-type({fold}) > summary")).await;
            }
            for field in format!("name={name} & {fields}").split(" & ") {
                fill_in(&browser, field).await;
            }
            for button in ["button[value=save]", "summary:has(~ [value=publish])", "button[value=publish]"] {
                browser.click(button).await;
            }
            browser.holds("location.search == '?done=publish'").await;
            let coupon = shop.coupon(id, 1).await;
            shop.run(&purchase(basket, &coupon, cost)).await;
            shop.run(&format!(r#"{{"do":"end_promotion","number":{id}}}"#)).await;
            browser.go(&list).await;
        }
        browser.close().await;
        shop.close().await;
    });
}
