//! A chain of clothes shops with 100,000 products of ten variants each: a scan beside that of a till with as many plain
//! items as there are products, and the pages of products and of customers' orders.

use std::time::Instant;

use dataserver::pages::CatalogueState;
use domain::item::Item;
use domain::item::variant::VariantOption;
use domain::money::Money;
use messages::codec::to_body;
use messages::v1::business::StoreRecord;
use messages::v1::catalogue::ITEMS;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use reqwest::Method;
use sandbox::office::Office;
use serde_json::json;

use crate::counter::{Counter, barcode, item, load, name};
use crate::table::{Table, Times, ms, rate};
use crate::turns::Turn;
use crate::visits;

const PRODUCTS: u64 = 100_000;
const SIZES: [&str; 5] = ["XS", "S", "M", "L", "XL"];
const COLOURS: [&str; 2] = ["Red", "Blue"];
const VARIANTS: u64 = PRODUCTS * 10;
const RECEIPTS: usize = 400;
const RECEIPT_SCANS: usize = 10;
const ORDERS: u64 = 50_000;

fn variant(number: u64) -> Item {
    let product = (number - 1) / 10;
    let size = SIZES[number as usize % SIZES.len()];
    let colour = COLOURS[number as usize % COLOURS.len()];
    let option = |name: &str, value: &str| VariantOption { name: name.to_owned(), value: value.to_owned() };
    Item {
        variant_of: Some(format!("P{product}")),
        base_name: Some(name(product)),
        variant_options: vec![option("Size", size), option("Colour", colour)],
        brand: Some(format!("Brand {}", product % 500)),
        tags: vec!["summer".to_owned()],
        ..item(number, barcode(number), format!("{}, {size} / {colour}", name(product)))
    }
}

pub(crate) async fn measure(table: &mut Table) {
    scans(table).await;
    pages(table).await;
}

async fn sell(counter: &Counter, goods: u64, random: &mut StdRng, times: &mut Times) {
    let mut due = Money::ZERO;
    for _ in 0..RECEIPT_SCANS {
        let number = random.random_range(1..=goods);
        let began = Instant::now();
        due = counter.scan(number).await.due.expect("something is due");
        times.add(began.elapsed());
    }
    counter.pay(due).await;
}

async fn scans(table: &mut Table) {
    let folders = [(); 2].map(|()| tempfile::tempdir().expect("a folder"));
    let plain = Counter::open(folders[0].path(), PRODUCTS).await;
    let clothes = Counter::open(folders[1].path(), 0).await;
    load(&clothes.till.catalogue, (1..=VARIANTS).map(variant)).await;

    let mut random = StdRng::seed_from_u64(1);
    let mut of_items = Times::default();
    let mut of_variants = Times::default();
    for _ in 0..RECEIPTS {
        let _turn = Turn::take();
        sell(&plain, PRODUCTS, &mut random, &mut of_items).await;
        sell(&clothes, VARIANTS, &mut random, &mut of_variants).await;
    }
    table.row(
        "variants: a scan among a million",
        format!("{:.3} ms", ms(of_variants.median())),
        format!("among {PRODUCTS} plain items: {:.3} ms", ms(of_items.median())),
        of_variants.median().as_secs_f64() / of_items.median().as_secs_f64(),
    );
    table.note(format!("variants: {}; plain items: {}", of_variants.spread(), of_items.spread()));
    plain.close().await;
    clothes.close().await;
}

async fn place_orders(table: &mut Table, hq: &Office) {
    let began = Instant::now();
    for number in 1..=ORDERS {
        let lines = [1, 2, 3].map(|line| json!({ "item": variant(number * line).code, "quantity": "1" }));
        let customer = json!({ "name": format!("Customer {number}"), "phone": format!("07700{number:06}") });
        let order = json!({ "customer": customer, "lines": lines, "allow_backorder": true });
        let request = hq.as_admin(Method::POST, "/api/v1/customer-orders");
        request.json(&order).send().await.expect("an answer").error_for_status().expect("it is placed");
    }
    table.note(format!("{ORDERS} orders are placed one by one, {:.0} a second", rate(ORDERS, began.elapsed())));
}

async fn pages(table: &mut Table) {
    let hq = Office::open().await;
    hq.node.records().put_store("bench", &StoreRecord::new("S1".parse().expect("a code"))).await.expect("a store");
    for first in (1..=VARIANTS).step_by(10_000) {
        let rows = (first..first + 10_000).map(variant).map(|item| (item.code.0.clone(), to_body(&item)));
        let transaction = hq.node.database().begin().await.expect("a transaction");
        link::datasets::put(&transaction, ITEMS, rows.collect()).await.expect("items");
        transaction.commit().await.expect("it is committed");
    }
    let began = Instant::now();
    hq.node.site().app_state::<CatalogueState>().expect("the catalogue").index.groups().await.expect("the index");
    table.note(format!("the index of items is built in {:.1} s", began.elapsed().as_secs_f64()));
    place_orders(table, &hq).await;

    let items = "SELECT SUM(LENGTH(body)) FROM dataset_row WHERE dataset = 'items'";
    let orders = "SELECT SUM(LENGTH(words)) FROM customer_order";
    for (what, path, bare) in [
        ("the list of products", "/catalogue/products", items),
        ("a product", "/catalogue/product?code=P77777", items),
        ("  its form", "/catalogue/product/edit?code=P77777", items),
        ("the list of items", "/catalogue", items),
        ("a search for a product", "/search?find=goods+0077777", items),
        ("the list of orders", "/customer-orders", orders),
        ("  by a name", "/customer-orders?find=customer+777", orders),
        ("  by a name that nobody has", "/customer-orders?find=nobody", orders),
        ("an order", "/customer-orders/7777", orders),
        ("the inbox", "/inbox", orders),
    ] {
        visits::measure(table, &hq, what, path, bare).await;
    }
    hq.node.shutdown().await;
}
