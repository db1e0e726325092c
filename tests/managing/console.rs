//! The pages that join features: home, an item, a customer, search and the inbox, and the store switcher above them.

use domain::stock::document::StockDocumentKind;
use reqwest::header::{COOKIE, LOCATION, REFERER, SET_COOKIE};
use reqwest::{Method, Response, StatusCode};
use sandbox::books::{document, supplier};
use sandbox::management::{STUCK, TWO_MONDAYS, between, shows, status, user};
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use sandbox::{in_system, until};
use web::rights::Role;

/// Returns the words of a page below its top bar, with one space between them.
pub(super) async fn words(visitor: &Visitor, path: &str) -> String {
    words_of(&visitor.page(path).await)
}

fn words_of(page: &str) -> String {
    let texts = between(page, "<main", "</main>").split('<').filter_map(|part| Some(part.split_once('>')?.1));
    Vec::from_iter(texts.flat_map(str::split_whitespace)).join(" ")
}

/// Waits until the page exists and has these texts. A till gets its page only after its store has reported it.
pub(super) async fn says(visitor: &Visitor, path: &str, wanted: &[&str]) -> String {
    let look = async || {
        let answer = visitor.ask(Method::GET, path).send().await.expect("an answer");
        if answer.status() == StatusCode::NOT_FOUND {
            return Err("there is no such page".to_owned());
        }
        assert_eq!(answer.status(), StatusCode::OK, "{path}");
        let text = words_of(&answer.text().await.expect("a page"));
        match wanted.iter().find(|part| !text.contains(**part)) {
            Some(part) => Err(format!("no \"{part}\" in: {text}")),
            None => Ok(text),
        }
    };
    harness::eventually(path, sandbox::PATIENCE, std::time::Duration::from_millis(100), look).await
}

/// S1 got 3 milk at 50.00 before it traded.
pub(super) async fn trading_chain() -> Shop {
    let mut shop = Shop::open_on_server().await;
    let stock = shop.chain().hq().expect("it runs").stock();
    stock.put_supplier(supplier()).await.expect("a supplier");
    let at = "2026-06-01T07:00:00+03:00".parse().expect("a time");
    let mut delivery = document(StockDocumentKind::Delivery, "S1", at, &[("MILK", 3, "50.00"), ("CHOC", 10, "60.00")]);
    delivery.reference = "INV-7731".to_owned();
    stock.enter("admin", delivery).await.expect("it is posted");
    shop.run(TWO_MONDAYS).await;
    shows(&shop.visitor("admin").await, "/sales", "name=\"choice\" value=\"S2\"").await;
    shop
}

#[test]
#[ignore = "slow"]
fn home_compares_the_same_part_of_the_day_with_last_week() {
    in_system(async {
        let mut shop = trading_chain().await;
        let owner = shop.visitor("admin").await;
        // It is 14:00. S2's 286.07 are of the running hour, so the arrow sets 190.17 against 81.73.
        let today =
            ["Net sales 476.24 up 132.7%", "before 14:00", "Coffee 286.07 Milk 154.55", "Milk S1 0 left", "Margin"];
        says(&owner, "/", &today).await;
        says(
            &owner,
            "/?period=7-days",
            &["1 Jun – 7 Jun, compared with 25 May – 31 May", "Net sales 81.73 Margin 38.8%"],
        )
        .await;
        says(&owner, "/?period=yesterday", &["No sales have arrived"]).await;

        let manager = user(&mut shop, "manager", Role::StoreAdmin, &["S2"]).await;
        let own = says(&manager, "/", &["Net sales 286.07"]).await;
        assert!(!own.contains("Milk") && !own.contains("Getting started"), "{own}");
        assert_eq!(status(&manager, "/?store=S1").await, 403);
        let operator = user(&mut shop, "operator", Role::Operator, &[]).await;
        let bare = says(&operator, "/?period=7-days", &["Net sales 476.24 Sales made"]).await;
        assert!(!bare.contains("Coffee") && !bare.contains("81.73"), "{bare}");

        shop.run(STUCK).await;
        says(&owner, "/inbox", &["Till is stuck S1/1 The till cannot go on"]).await;
        assert!(!words(&manager, "/inbox").await.contains("stuck"));
        until("the badge counts the entries", async || {
            let listed = owner.page("/inbox").await.matches("class=\"trouble\"").count();
            (owner.page("/inbox/count").await == listed.to_string()).then_some(())
        })
        .await;
        shop.close().await;
    });
}

const OFFERS: &str = r#"{"do":"prices","name":"Summer prices","stores":["S1"],"until":"2026-06-08T16:00:00","rows":[{"item":"CHOC","price":"97.60"}]}
{"do":"promotion","name":"Dairy days","goods":{"groups":["Dairy"]},"offer":{"off":{"percent":"10"}}}
{"do":"settle"}
{"do":"card","number":"7000000001"}
{"do":"sell","code":"CHOC"}
{"do":"pay","tender":"cash","amount":"97.60","expect":{"receipt.total":"97.60"}}"#;

#[test]
#[ignore = "slow"]
fn an_item_shows_the_price_that_the_till_charges_and_what_other_features_know() {
    in_system(async {
        let mut shop = trading_chain().await;
        shop.run(OFFERS).await;
        let owner = shop.visitor("admin").await;
        let first = user(&mut shop, "first", Role::StoreAdmin, &["S1"]).await;
        let second = user(&mut shop, "second", Role::StoreAdmin, &["S2"]).await;
        let chocolate = "/catalogue/items/CHOC";

        says(&owner, "/catalogue", &["97.60 – 119.99 Regular price 119.99"]).await;
        // 97.60 is 80.00 without its 22 % of VAT.
        let figures = "Price at the till 97.60 Regular price 119.99 Average cost 60.00 Margin 25% 20.00";
        says(&first, chocolate, &[figures, "In stock 9", "Summer prices S1", "Total: 80.00", "No promotion"]).await;
        let elsewhere = says(&second, chocolate, &["Price at the till 119.99"]).await;
        assert!(!elsewhere.contains("97.60") && !elsewhere.contains("60.00"), "{elsewhere}");
        says(&owner, "/catalogue/items/MILK", &["Dairy days", "Total: 236.28", "History of changes"]).await;
        says(
            &owner,
            "/accounts/1",
            &["Points 40.00 Spent in 12 months 97.60 Receipts in 12 months 1", "Latest purchases See all Chocolate"],
        )
        .await;
        let analyst = user(&mut shop, "analyst", Role::HqAnalyst, &[]).await;
        assert!(!analyst.page("/accounts/1").await.contains("customer=7000000001"));

        shop.run(r#"{"do":"settle","at":"2026-06-08T16:00:00+03:00"}"#).await;
        assert!(!says(&first, chocolate, &["Price at the till 119.99"]).await.contains("Summer prices"));
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn search_finds_each_kind_of_thing_for_those_who_may_see_it() {
    in_system(async {
        let mut shop = trading_chain().await;
        shop.run(OFFERS).await;
        shop.run(r#"{"do":"item","code":"G1","name":"Cheese <b>Gouda","price":"1899.00","vat":"10"}"#).await;
        let owner = shop.visitor("admin").await;
        let manager = user(&mut shop, "manager", Role::StoreAdmin, &["S2"]).await;
        let operator = user(&mut shop, "operator", Role::Operator, &[]).await;
        for (typed, found, is_for_manager) in [
            ("gouda+CHEESE", "Cheese &#60;b&#62;Gouda G1 1,899.00", true),
            ("4600000000015", "Milk", true),
            ("G1", "Gouda", true),
            ("s1/1-2", "170.00", false),
            ("dairy", "Dairy Group, items: 1", true),
            ("points", "Loyalty points", false),
            ("7000000001", "Card holder", false),
            ("holder", "Card holder", false),
            ("inv-77", "Delivery S1-1", false),
            ("sons", "Suppliers Dairy", true),
            ("summer", "Summer prices", false),
            ("gift+cards", "Gift cards", false),
        ] {
            let path = format!("/search?find={typed}");
            assert!(!says(&owner, &path, &[found]).await.contains("could not be loaded"), "{typed}");
            assert_eq!(words(&manager, &path).await.contains(found), is_for_manager, "{typed}");
            assert!(!words(&operator, &path).await.contains(found), "{typed}");
        }
        assert!(!says(&owner, "/search?find=%25%00'%5B", &["Nothing was found"]).await.contains("could not be loaded"));
        assert_eq!(status(&owner, &format!("/search?find={}", "a".repeat(201))).await, 400);
        shop.close().await;
    });
}

async fn with_choice(visitor: &Visitor, store: &str, path: &str) -> Response {
    visitor.ask(Method::GET, path).header(COOKIE, format!("store={store}")).send().await.expect("an answer")
}

#[test]
#[ignore = "slow"]
fn the_switcher_narrows_pages_and_headings_sort_them() {
    in_system(async {
        let mut shop = trading_chain().await;
        let owner = shop.visitor("admin").await;
        let choice =
            owner.ask(Method::POST, "/choose-store").header(REFERER, format!("{}/sales?store=S1&by=hour", owner.at));
        let chosen =
            choice.header("content-type", "application/x-www-form-urlencoded").body("choice=S2").send().await.unwrap();
        assert_eq!(chosen.headers()[LOCATION], "/sales?by=hour");
        assert!(chosen.headers()[SET_COOKIE].to_str().unwrap().starts_with("store=S2;"));
        for path in ["/", "/receipts", "/today", "/sales", "/reports/shifts", "/stock"] {
            assert_eq!(with_choice(&owner, "S2", path).await.headers()[LOCATION], format!("{path}?store=S2"));
        }
        let reset = with_choice(&owner, "S2", "/sales?store=").await;
        assert!(reset.headers()[SET_COOKIE].to_str().unwrap().starts_with("store=;"));
        assert_eq!(with_choice(&owner, "S2", "/api/v1/reports/sales").await.status(), 200);
        assert_eq!(with_choice(&owner, "GONE", "/sales").await.status(), 200);

        let manager = user(&mut shop, "manager", Role::StoreAdmin, &["S1"]).await;
        assert!(manager.post("/choose-store", &[("choice", "S2")]).await.is_err());
        assert!(
            !with_choice(&manager, "S2", "/catalogue/items/COFFEE").await.text().await.unwrap().contains("Total: ")
        );

        for (sort, expected) in
            [("-net_sales", ["COFFEE", "MILK", "BREAD", "BAG"]), ("net_sales", ["BAG", "BREAD", "MILK", "COFFEE"])]
        {
            let page = owner.page(&format!("/sales?by=product&sort={sort}")).await;
            let rows = between(&page, "<tbody>", "</tbody>").split("<tr>").skip(1);
            assert_eq!(Vec::from_iter(rows.map(|row| between(row, "/catalogue/items/", "\""))), expected);
        }
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn stores_tills_cashiers_and_suppliers_show_their_own_trade() {
    in_system(async {
        let mut shop = trading_chain().await;
        let owner = shop.visitor("admin").await;
        says(&owner, "/business/store?store=S1", &["Net sales today 190.17 Net sales 81.73"]).await;
        says(&owner, "/business/till?store=S1&till=2", &["Net sales today 35.62 Net sales 0.00"]).await;
        says(&owner, "/tills/people/person?number=2", &["Net sales today 321.69"]).await;
        says(&owner, "/reports/shifts", &["Pavel Smirnov (2)"]).await;
        says(&owner, "/stock/suppliers?id=1", &["INV-7731"]).await;
        says(&owner, "/stock/documents?supplier=1&day=2026-06-01&reference=inv", &["INV-7731"]).await;
        for other in ["supplier=2", "day=2026-06-02", "reference=7732"] {
            assert!(!words(&owner, &format!("/stock/documents?{other}")).await.contains("INV-7731"), "{other}");
        }
        says(&owner, "/catalogue?group=Dairy", &["Sales, 7 days", "Dairy 89.90 10 0 81.73 1–1 of 1"]).await;

        let operator = user(&mut shop, "operator", Role::Operator, &[]).await;
        assert!(!words(&operator, "/business/store?store=S1").await.contains("Net sales"));
        let manager = user(&mut shop, "manager", Role::HqAdmin, &["S1"]).await;
        let analyst = user(&mut shop, "analyst", Role::HqAnalyst, &[]).await;
        for (visitor, expected) in [(&owner, 200), (&operator, 200), (&manager, 401), (&analyst, 401)] {
            assert_eq!(status(visitor, "/ops/tree").await, expected);
        }
        shop.close().await;
    });
}

#[test]
fn only_a_sole_owner_may_allow_their_own_request() {
    in_system(async {
        let mut shop = Shop::open().await;
        shop.run(r#"{"do":"account","card":"7000000001","name":"Card holder","opening":{"points":"40.00"}}"#).await;
        let owner = shop.visitor("admin").await;
        let give_points = async || {
            let page = owner.page("/accounts/1").await;
            let form = page.split("<form").find(|form| form.contains("value=\"adjust\"")).expect("the form");
            let hidden = form.split("type=\"hidden\"").skip(1);
            let mut fields =
                Vec::from_iter(hidden.map(|tag| (between(tag, "name=\"", "\""), between(tag, "value=\"", "\""))));
            fields.push((between(form, "<select name=\"", "\""), between(form, "<option value=\"", "\"")));
            fields.extend([("do", "adjust"), ("amount", "100"), ("reason", "apology")]);
            owner.submit("/accounts/1", &fields).await;
            let requests = owner.page("/accounts/requests").await;
            let operation = between(&requests, "name=\"operation\" value=\"", "\"");
            owner.post("/accounts/requests", &[("do", "allow"), ("operation", operation)]).await
        };

        user(&mut shop, "analyst", Role::HqAnalyst, &[]).await;
        give_points().await.expect("an analyst could not allow it");
        says(&owner, "/accounts/requests", &["admin (alone)"]).await;
        user(&mut shop, "partner", Role::HqAdmin, &[]).await;
        assert!(give_points().await.unwrap_err().contains("Another person must allow it"));
        assert_eq!(owner.json("/api/accounts/customers/7000000001/balance").await["balance"], "140.00");
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn best_sellers_and_an_items_sales_are_the_same_from_the_sums_of_the_chain() {
    in_system(async {
        let mut shop = trading_chain().await;
        let owner = shop.visitor("admin").await;
        // Home takes a moment to follow the script's clock to the second Monday.
        says(&owner, "/", &["Coffee 286.07"]).await;
        let database = shop.chain().hq().unwrap().database().clone();
        let figures = async || {
            let mut found = Vec::new();
            for (path, heading) in
                [("/", "Best sellers"), ("/?period=7-days", "Best sellers"), ("/catalogue/items/MILK", "Total: ")]
            {
                let page = owner.page(path).await;
                found.push(sandbox::management::between(&page, heading, "</section>").to_owned());
            }
            found
        };
        let of_stores = figures().await;
        assert!(of_stores[0].contains("Milk"), "{of_stores:?}");
        let counts = backoffice::summing::sum_chain(&database, &Default::default()).await.unwrap();
        backoffice::summing::sum_chain(&database, &counts).await.unwrap();
        assert_eq!(figures().await, of_stores);

        // The marked ranking shows that it is read, and that it is passed over once it has missed a receipt.
        let change = async |set: &str| {
            let update = format!("UPDATE sales_chain SET {set} WHERE summed_by = 'best_of_7_days'");
            db::scratch::run(&database.writer, &update, []).await.unwrap();
        };
        change("sales = 12345").await;
        assert!(figures().await[1].contains("123.45"));
        change("counted = counted - 1").await;
        assert_eq!(figures().await, of_stores);
        shop.close().await;
    });
}
