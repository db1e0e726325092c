//! One table of awkward names passes through every search of the three products.

use domain::ids::{ItemCode, TillId};
use domain::item::Item;
use domain::money::Money;
use domain::vat::VatRate;
use reqwest::Method;
use sandbox::cafe::{Cafe, Plan};
use sandbox::house::RED;
use sandbox::in_system;
use sandbox::online_house::OnlineHouse;
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use serde_json::json;
use tickets::venue::bookings::{Booking, BookingChannel};
use tickets::wire::{BookingRequest, TicketRequest};
use uuid::Uuid;
use web::address::with_query;

/// Each name comes with what people type for it. No text finds another name.
const NAMES: [(&str, &[&str]); 9] = [
    ("Crème Brûlée", &["creme", "BRULEE crème", "cre\u{300}me"]),
    ("Jose Nunez", &["José", "núñez jose"]),
    ("O’Brien", &["o'brien", "o´brien", "obrien", "brien"]),
    ("Coca-Cola", &["coca cola", "cocacola", "Coca–Cola"]),
    ("Pont-l'Évêque", &["Pont-l'Évêque", "leveque", "pont l’eveque", "eveque"]),
    ("Anne Marie", &["anne-marie"]),
    ("Weißwurst Łódź", &["weisswurst", "lodz"]),
    ("Мёд", &["мед", "МЁД"]),
    ("М'ясо", &["мʼясо", "м’ясо", "мясо"]),
];

/// Pages escape some signs of a name, so it is recognised by this word.
fn mark(number: usize) -> String {
    format!("Q{number}Q")
}

fn names() -> impl Iterator<Item = (usize, String)> {
    (1..).zip(NAMES).map(|(number, (name, _))| (number, format!("{name} {}", mark(number))))
}

/// `search` returns a text with the marks of what it has found.
async fn assert_finds(what: &str, search: impl AsyncFn(&str) -> String) {
    for (number, (name, spellings)) in (1..).zip(NAMES) {
        for typed in spellings {
            let found = search(typed).await;
            let found = Vec::from_iter((1..=NAMES.len()).filter(|other| found.contains(&mark(*other))));
            assert_eq!(found, [number], "{what}: {typed} for {name}");
        }
    }
}

async fn assert_page_finds(visitor: &Visitor, path: &str, parameter: &str) {
    assert_finds(path, async |typed| visitor.page(&with_query(path, [(parameter, typed)])).await).await;
}

#[test]
fn goods_are_found_at_the_till_in_the_console_in_stock_on_labels_in_receipts_and_in_the_log() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        for (number, name) in names() {
            let code = format!("N{number}");
            let item = json!({ "do": "item", "code": code, "name": name, "price": "1.00", "vat": "10" });
            let pay = json!({ "do": "pay", "tender": "cash", "amount": "1.00" });
            shop.run(&format!("{item}\n{}\n{pay}", json!({ "do": "sell", "code": code }))).await;
        }

        let admin = shop.visitor("admin").await;
        for (path, parameter) in [
            ("/search", "find"),
            ("/catalogue", "name"),
            ("/api/v1/items", "name"),
            ("/stock/scan/items", "q"),
            ("/api/v1/changes", "text"),
        ] {
            assert_page_finds(&admin, path, parameter).await;
        }
        assert_finds("receipts", async |typed| {
            let page = admin.page(&with_query("/receipts", [("item", typed)])).await;
            (1..=NAMES.len()).filter(|number| page.contains(&format!("/receipts/S1/1/{number}"))).map(mark).collect()
        })
        .await;

        let store = shop.store.clone();
        let manager = Visitor::admin_of(shop.chain(), &store).await;
        assert_finds("labels", async |typed| manager.submit("/labels/print", &[("find", typed)]).await).await;
        let catalogue = &shop.chain().till(&store, TillId(1)).unwrap().catalogue;
        assert_finds("the till", async |typed| format!("{:?}", catalogue.search(typed, 10).await.unwrap())).await;
        shop.close().await;
    });
}

#[test]
fn customers_orders_suppliers_and_stores_are_found() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let admin = shop.visitor("admin").await;
        for (number, name) in names() {
            shop.run(&json!({ "do": "account", "card": format!("700000000{number}"), "name": name }).to_string()).await;
        }
        assert_page_finds(&admin, "/search", "find").await;

        for (number, name) in names() {
            let lines = json!([{ "item": "MILK", "quantity": "1" }]);
            let order = json!({ "store": "S1", "customer": { "name": name }, "lines": lines, "allow_backorder": true });
            admin.send_json(Method::POST, "/api/v1/customer-orders", &order).await;
            admin.send_json(Method::POST, "/api/v1/stock/suppliers", &json!({ "name": name })).await;
            admin.send_json(Method::PUT, &format!("/api/v1/stores/N{number}"), &json!({ "name": name })).await;
        }
        assert_page_finds(&admin, "/api/v1/customer-orders", "find").await;
        // The switcher of every page lists all stores, so only what follows it counts.
        for (path, parameter) in [("/business/stores", "q"), ("/search", "find")] {
            assert_finds(path, async |typed| {
                let page = admin.page(&with_query(path, [(parameter, typed)])).await;
                page.split_once("<main").unwrap().1.to_owned()
            })
            .await;
        }
        shop.close().await;
    });
}

#[test]
fn a_waiter_finds_dishes() {
    in_system(async {
        let dish = |(number, name): (usize, String)| {
            let item = Item::new(ItemCode(number.to_string()), name, Money::from_minor(100), VatRate::percent(10));
            Item { group: Some("grill".to_owned()), ..item }
        };
        let cafe = Cafe::open(Plan::of(1, names().map(dish).collect())).await;
        let menu = cafe.view(1).menu.clone();
        assert_finds("the menu", async |typed| menu.search(typed).iter().map(|dish| dish.name.as_str()).collect())
            .await;
        cafe.close().await;
    });
}

#[test]
fn a_venue_finds_reservations_and_online_orders() {
    in_system(async {
        let online = OnlineHouse::open(1, 0).await;
        online.change_setup(|setup| setup.visitor_seats = 0).await;
        let session = online.on_sale(RED, 240).await;
        let buyer = online.buyer("fan@example.com");
        for (_, name) in names() {
            buyer.order_with(session, &[("count.Adult", "1"), ("name", &name)]).await.unwrap();
        }
        assert_page_finds(&online.owner, "/api/v1/online-sales/orders", "find").await;

        for (_, name) in names() {
            let request = BookingRequest { id: Uuid::now_v7(), session, count: 1, name, ..BookingRequest::default() };
            let agent = BookingChannel::Public;
            online.venue(move |venue, now| venue.book(request, agent, now)).await.unwrap();
        }
        assert_finds("reservations", async |typed| {
            let found = online.office(1).ask::<Vec<Booking>>(&TicketRequest::Bookings(typed.to_owned())).await;
            found.unwrap().iter().map(|booking| booking.name.as_str()).collect()
        })
        .await;
        online.close().await;
    });
}
