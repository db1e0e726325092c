//! A storekeeper works with goods and sees no costs, while those who saw costs before still do.

use std::collections::BTreeSet;

use domain::stock::document::{DocumentLine, LandedCharge, StockDocument, StockDocumentKind};
use reqwest::Method;
use sandbox::books::{SUPPLIER, document, pieces};
use sandbox::management::{between, office, status, user};
use sandbox::shop::Shop;
use sandbox::stock_room::{at, enter, open};
use sandbox::visitor::{PASSWORD, Visitor};
use sandbox::{in_system, until};
use serde_json::json;
use stock::Stock;
use web::rights::Role;

use crate::stock::cut_off::{at_store, copied, receive, set_line};
use crate::stock::drafts::{DraftForm, cells};

/// The shop's selling prices, and what its stock is worth at those. Any other amount on a page tells a cost.
const PUBLIC_AMOUNTS: [&str; 5] = ["89.90", "45.50", "359.60", "449.50", "0.00"];
const PAGES_MAX: usize = 400;

/// Gives the store four pieces of milk, and documents of every kind that has a cost.
async fn trade(stock: &Stock) {
    use StockDocumentKind::{CostChange, Count, Delivery, Order, SupplierReturn, Transfer, WriteOff};
    let milk = |kind, quantity, price| document(kind, "S1", at("08:00"), &[("MILK", quantity, price)]);
    stock.add_warehouse("W").await.expect("a warehouse");
    let order = enter(stock, milk(Order, 12, "71.13")).await;
    let mut delivery = stock.receive("test", order.id).await.expect("a draft");
    delivery.lines[0] = DocumentLine { quantity: pieces(8), price: "73.17".parse().ok(), ..delivery.lines[0].clone() };
    let invoice_total = "965.84".parse().ok();
    let delivery = StockDocument { at: Some(at("07:00")), reference: "INV-1".to_owned(), invoice_total, ..delivery };
    let delivery = enter(stock, delivery).await;

    let mut note = stock.credit("test", delivery.id).await.expect("a draft");
    note.lines[0].price = "1.19".parse().ok();
    enter(stock, note).await;
    let charge = Some(LandedCharge { amount: "31.37".parse().expect("money"), vat: None, spread: Default::default() });
    let freight = stock.charge("test", delivery.id).await.expect("a draft");
    enter(stock, StockDocument { party: SUPPLIER.to_owned(), charge, ..freight }).await;
    for posted in [milk(WriteOff, 1, ""), milk(SupplierReturn, 1, "73.17"), milk(CostChange, 1, "61.11")] {
        enter(stock, posted).await;
    }
    enter(stock, StockDocument { party: "W".to_owned(), ..milk(Transfer, 1, "") }).await;
    enter(stock, document(Count, "S1", at("08:30"), &[("MILK", 4, "77.77")])).await;

    let full_count = StockDocument { is_full: true, ..document(Count, "S1", at("09:00"), &[("BREAD", 1, "23.19")]) };
    for draft in [full_count, milk(Delivery, 3, "79.31"), milk(Order, 3, "79.31"), milk(WriteOff, 1, "")] {
        stock.save("test", draft).await.expect("a draft");
    }
}

fn amounts(text: &str) -> Vec<&str> {
    let numbers = text.split(|letter: char| !letter.is_ascii_digit() && letter != '.').map(|it| it.trim_matches('.'));
    let is_amount = |number: &&str| number.split_once('.').is_some_and(|(_, cents)| (2..=3).contains(&cents.len()));
    numbers.filter(is_amount).filter(|amount| !PUBLIC_AMOUNTS.contains(amount)).collect()
}

struct CrawlResult {
    opened: usize,
    /// Each entry has an address and the costs that stand there.
    with_costs: Vec<String>,
}

/// Follows every link to a stock page, and also tries addresses to which no link may lead.
async fn crawl(visitor: &Visitor) -> CrawlResult {
    let pages = ["", "?store=S1&sort=-value", "?store=S1&at=2026-06-01T07:30", "/suppliers?id=1", "/debts", "/reports"];
    let pages = pages.into_iter().chain(["/periods", "/periods?format=xml", "/margins", "/waiting", "/item?item=MILK"]);
    let mut waiting = Vec::from_iter(pages.map(|path| format!("/stock{path}")));
    let api = ["stock/documents", "stock/levels?store=S1", "stock/suppliers/1/offers", "stock/suppliers/1/entries"];
    waiting.extend(api.into_iter().chain(["reports/stock_turnover"]).map(|path| format!("/api/v1/{path}")));
    waiting.extend(["/", "/inbox", "/changes", "/search?q=INV-1", "/search?q=milk"].map(str::to_owned));
    for id in 1..=13 {
        waiting.push(format!("/api/v1/stock/documents/{id}"));
        let views = ["", "&view=differences", "&view=differences&format=csv", "&view=matrix", "&format=pdf"];
        waiting.extend(views.map(|view| format!("/stock/document?id={id}{view}")));
    }

    let mut seen = BTreeSet::from_iter(waiting.clone());
    let mut result = CrawlResult { opened: 0, with_costs: Vec::new() };
    while let Some(path) = waiting.pop() {
        assert!(seen.len() < PAGES_MAX, "the crawl does not end");
        let answer = visitor.ask(Method::GET, &path).send().await.expect("an answer");
        assert_ne!(answer.status().as_u16(), 500, "{path}");
        result.opened += usize::from(answer.status().is_success());
        let text = answer.text().await.expect("a text");
        let content = if text.contains("<main") { between(&text, "<main", "</main>") } else { &text };
        if text.starts_with("%PDF") || !amounts(content).is_empty() {
            result.with_costs.push(format!("{path}: {:?}", amounts(content)));
        }
        // A workbook is compressed, and has the same table as the other files.
        let links = text.split("href=\"").filter_map(|rest| rest.split('"').next());
        let links =
            links.filter(|link| link.starts_with("/stock") && !link.contains("xlsx") && !link.ends_with(".css"));
        let links = links.map(|link| link.replace("&amp;", "&").replace("&#38;", "&"));
        waiting.extend(links.filter(|link| seen.insert(link.clone())));
    }
    result
}

async fn local_keeper(shop: &mut Shop, administrator: &Visitor) -> Visitor {
    let store = shop.store.clone();
    let database = shop.chain().store(&store).expect("it runs").database.clone();
    access::sign_in::put(&database, "keeper", Role::Storekeeper, PASSWORD).await.expect("a user");
    Visitor::sign_in(&administrator.at, "keeper", PASSWORD).await.expect("a session")
}

#[test]
#[ignore = "slow"]
fn no_page_file_or_route_shows_a_storekeeper_a_cost() {
    in_system(async {
        let (mut shop, stock, _) = open().await;
        trade(&stock).await;
        let administrator = copied(&mut shop, "body LIKE '%Dairy%'").await;
        let of_chain = user(&mut shop, "chain", Role::Storekeeper, &[]).await;
        let at_the_store = local_keeper(&mut shop, &administrator).await;
        for keeper in [&of_chain, &at_the_store] {
            assert_eq!(status(keeper, "/").await, 303, "it leads to their first page");
            let found = crawl(keeper).await;
            assert_eq!(found.with_costs, [""; 0]);
            assert!(found.opened > 80, "{}", found.opened);
            assert_eq!(cells(keeper, "/stock?store=S1", &["item", "quantity", "value"]).await, ["MILK 4 null"]);
        }
        // The same crawl does find the costs where they are shown.
        assert!(crawl(&administrator).await.with_costs.len() > 40);

        set_line(&mut shop, false).await;
        receive(&administrator, "CUT", &[["MILK", "1", "79.31"]]).await.expect("it waits");
        assert!(at_the_store.page("/stock/waiting").await.contains("CUT"));
        assert_eq!(crawl(&at_the_store).await.with_costs, [""; 0]);
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_storekeeper_receives_counts_and_moves_goods_and_changes_no_price() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        stock.add_warehouse("W").await.expect("a warehouse");
        let administrator = at_store(&mut shop).await;
        let keeper = local_keeper(&mut shop, &administrator).await;
        let order =
            enter(&stock, document(StockDocumentKind::Order, "S1", at("08:00"), &[("MILK", 12, "71.13")])).await;
        let order_page = format!("/stock/document?id={}", order.id);
        keeper.submit(&order_page, &[("do", "receive")]).await;
        let delivery = order.id + 1;

        let with_bread = DraftForm::open(&keeper, delivery).await.row(1, &[("item", "BREAD"), ("quantity", "1")]);
        let refusal = with_bread.press(&keeper, "post").await.expect_err("bread has no price");
        assert!(refusal.contains("ask somebody who sees costs"), "{refusal}");
        let form = DraftForm::open(&keeper, delivery).await.row(0, &[("quantity", "10")]);
        form.with("lines.price", "1.00").with("invoice_total", "1.00").press(&keeper, "post").await.expect("posted");
        let delivery_page = format!("/stock/document?id={delivery}");
        assert_eq!(cells(&admin, &delivery_page, &["received", "amount"]).await, ["10 711.30"]);
        assert!(keeper.page(&delivery_page).await.contains("action=\"/labels/print\""));
        assert_eq!(status(&keeper, "/labels/print").await, 200);

        for (id, (kind, quantity)) in (delivery + 1..).zip([("count", "9"), ("write_off", "1"), ("transfer", "2")]) {
            keeper.submit("/stock/documents", &[("do", "create"), ("new", kind)]).await;
            let form = DraftForm::open(&keeper, id).await.row(0, &[("item", "MILK"), ("quantity", quantity)]);
            let form = if kind == "transfer" { form.with("to_store", "W") } else { form };
            form.press(&keeper, "post").await.expect(kind);
        }
        assert_eq!(cells(&admin, "/stock?store=S1", &["quantity", "unit_cost"]).await, ["6 71.13"]);

        for kind in ["order", "supplier_return", "credit_note", "cost_change"] {
            keeper.post("/stock/documents", &[("do", "create"), ("new", kind)]).await.expect_err(kind);
        }
        for (path, action) in [(&delivery_page, "credit"), (&delivery_page, "send_back"), (&order_page, "mail")] {
            keeper.post(path, &[("do", action)]).await.expect_err(action);
        }
        let scan = json!([{ "id": "a", "document": order.id, "code": "MILK", "quantity": "1" }]);
        keeper.try_send_json(Method::POST, "/api/v1/stock/scans", &scan).await.expect_err("it is an order");
        assert_eq!(cells(&admin, "/stock/documents?state=draft", &["kind"]).await, [""; 0]);
        shop.close().await;
    });
}

async fn answer_to_token(admin: &Visitor, token: &str, path: &str) -> Option<String> {
    let answer = harness::http_client().get(format!("{}{path}", admin.at)).bearer_auth(token).send().await;
    answer.expect("an answer").error_for_status().ok()?.text().await.ok()
}

#[test]
fn a_list_of_rights_from_before_the_role_keeps_its_costs_and_a_web_shop_reads_only_levels() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        enter(&stock, document(StockDocumentKind::Delivery, "S1", at("08:00"), &[("MILK", 1, "71.13")])).await;
        let site = at_store(&mut shop).await.at;
        let hq = office(&mut shop);
        for (name, rights, sees_costs) in [("old", "ViewStock,KeepStock", true), ("new", "ViewQuantities", false)] {
            let at_office = user(&mut shop, name, Role::StoreAdmin, &["S1"]).await;
            let narrow = format!("UPDATE user_account SET rights = '{rights}' WHERE name = '{name}'");
            sea_orm::ConnectionTrait::execute_unprepared(&hq.writer, &narrow).await.expect("narrowed");
            let local = until("the store knows the user", async || Visitor::sign_in(&site, name, PASSWORD).await).await;
            for visitor in [&at_office, &local] {
                assert_eq!(visitor.page("/stock").await.contains("71.13"), sees_costs, "{name}");
                assert_eq!(visitor.json("/api/v1/stock/levels").await["levels"][0]["available"], "1");
                let draft = visitor.post("/stock/documents", &[("do", "create"), ("new", "count")]).await;
                assert_eq!(draft.is_ok(), sees_costs, "{name}");
            }
        }

        let form = [("do", "issue"), ("name", "web"), ("role", "shop"), ("days", "30")];
        let issued = admin.submit("/users/tokens", &form).await;
        let token = format!("os_{}", between(&issued, "os_", "<").split([' ', '.']).next().expect("a token"));
        let levels = answer_to_token(&admin, &token, "/api/v1/stock/levels?item=MILK").await.expect("levels");
        assert!(levels.contains(r#""quantity":"1","reserved":"0","available":"1""#), "{levels}");
        for path in ["/api/v1/stock/documents", "/api/v1/stock/suppliers", "/stock"] {
            assert_eq!(answer_to_token(&admin, &token, path).await, None, "{path}");
        }
        shop.close().await;
    });
}
