//! The reports of a restaurant, a box office and promotions: as a page, a command, a REST route, a file and a saved report.

use std::path::Path;
use std::process::{Command, Output};

use access::sign_in;
use demo::chain::Chain;
use promotions::book::PublishState;
use reqwest::{Method, StatusCode};
use sandbox::cafe::{BORSCHT, Cafe, Plan, TEA};
use sandbox::house::{House, RED, seats};
use sandbox::management::{between, store};
use sandbox::program::binary;
use sandbox::visitor::{PASSWORD, Visitor};
use sandbox::{PATIENCE, in_system};
use serde_json::json;
use web::rights::{Role, StoreScope};
use web::site::StoreSite;

const STORE_SETTINGS: &str =
    "roles = [\"server\"]\nstore = \"S1\"\ndata = \".\"\n[server]\nhq = \"ws://127.0.0.1:1/link\"\n";

/// An empty list of stores is the whole chain.
async fn analyst(chain: &Chain, name: &str, stores: &[&str]) -> Visitor {
    let office = chain.hq().expect("it runs");
    let stores = StoreScope(stores.iter().map(|code| store(code)).collect());
    sign_in::put_for(office.database(), name, Role::HqAnalyst, &stores, PASSWORD).await.expect("a user");
    Visitor::sign_in(&office.pages_url(), name, PASSWORD).await.expect("a session")
}

/// Gives the store's pages to the head office, and moves on a day, because saved reports end yesterday.
async fn share_site_next_day(chain: &mut Chain) {
    chain.settle(PATIENCE).await.expect("the receipts arrive");
    chain.set_time(None, "2026-06-02T06:00:00+03:00".parse().expect("a time"));
    let site = &chain.store(&store("S1")).expect("it runs").site;
    let shared = StoreSite { site, store: store("S1"), limits: scales::pages::LIMITS };
    chain.hq().expect("it runs").serve_store_pages(&shared, false);
}

fn command(folder: &Path, program: &str, report: &str) -> Output {
    std::fs::write(folder.join("store.toml"), STORE_SETTINGS).expect("settings");
    let place = if program == "hq-node" { ["--data", "."] } else { ["--config", "store.toml"] };
    let mut command = Command::new(binary(program));
    command.current_dir(folder).args(["report", report, "--format", "csv"]).args(place).output().expect("it runs")
}

async fn save(visitor: &Visitor, report: &str) -> Result<String, String> {
    let kept = json!({ "report": report }).to_string();
    let form = [
        ("do", "save"),
        ("kept", &kept),
        ("name", report),
        ("period", "yesterday"),
        ("schedule", "never"),
        ("hour", "7"),
        ("format", "csv"),
    ];
    visitor.post("/saved-reports", &form).await
}

async fn status(visitor: &Visitor, path: &str) -> StatusCode {
    visitor.ask(Method::GET, path).send().await.expect("an answer").status()
}

/// Returns the report as CSV, having checked that every way out gives the same. The visitor must have saved none yet.
async fn same_everywhere(visitor: &Visitor, folder: &Path, program: &str, report: &str) -> String {
    let csv = visitor.page(&format!("/api/v1/reports/{report}?format=csv")).await;
    assert!(visitor.page(&format!("/reports/{report}/export?format=csv")).await.ends_with(&csv));
    let printed = command(folder, program, report);
    assert_eq!(String::from_utf8_lossy(&printed.stdout), csv, "{printed:?}");

    save(visitor, report).await.expect("it is saved");
    let list = visitor.page("/saved-reports").await;
    visitor.submit("/saved-reports", &[("do", "send"), ("id", between(&list, "name=\"id\" value=\"", "\""))]).await;
    let file = format!("reports/{}{report}-2026-06-01-2026-06-01.csv", between(&list, "<dd>reports/", "</dd>"));
    assert!(std::fs::read_to_string(folder.join(file)).expect("the saved file").ends_with(&csv));
    csv
}

/// The page in a feature's menu leads to saving, and explains a period that ends before it begins.
async fn assert_own_page(visitor: &Visitor, path: &str, report: &str) {
    let page = visitor.page(path).await;
    assert!(page.contains(&format!("/saved-reports?report={report}")), "{page}");
    let page = visitor.page(&format!("{path}?from=2026-06-02&to=2026-06-01")).await;
    assert!(page.contains("is after the last"), "{page}");
}

async fn assert_refused(visitor: &Visitor, report: &str) {
    for path in ["/reports/*", "/reports/*/export?format=csv", "/api/v1/reports/*"] {
        assert_eq!(status(visitor, &path.replace('*', report)).await, StatusCode::FORBIDDEN, "{path}");
    }
    assert!(save(visitor, report).await.expect_err("it is refused").contains("has access only to these stores"));
}

#[test]
fn reports_of_dishes_and_promotions_go_every_way_but_only_to_those_who_may_see_them() {
    in_system(async {
        let mut cafe = Cafe::open(Plan::cafe(1)).await;
        let offer =
            json!({ "name": "Tea time", "goods": { "groups": ["Drinks"] }, "offer": { "off": { "percent": "25" } } });
        let promotion: domain::promotion::Promotion = serde_json::from_value(offer).expect("a promotion");
        let book = cafe.chain.hq().expect("it runs").promotions();
        let number = book.put("test", promotion, PublishState::Published).await.expect("it is published");
        cafe.chain.settle(PATIENCE).await.expect("the till has it");
        let order = cafe.seat(1, "5").await;
        cafe.send(1, order, &[BORSCHT, TEA]).await;
        cafe.pay(1, order).await;
        cafe.sees(0, "a closed order", |view| view.floor.orders.is_empty()).await;
        share_site_next_day(&mut cafe.chain).await;
        let folder = cafe.folder.path();

        let local = analyst(&cafe.chain, "nina", &["S1"]).await;
        let dishes = same_everywhere(&local, folder, "store-node", "restaurant_dish").await;
        assert!(dishes.contains(",11,1,390.00,319.67\n"), "{dishes}");
        let page = local.page("/reports/restaurant_dish").await;
        assert!(page.contains("Restaurant sales: Dishes") && page.contains("390.00"), "{page}");
        assert_refused(&analyst(&cafe.chain, "oleg", &["S2"]).await, "restaurant_dish").await;

        let owner = analyst(&cafe.chain, "owner", &[]).await;
        assert_own_page(&owner, "/restaurant/sales", "restaurant_waiter").await;
        assert_own_page(&owner, "/stock/reports", "stock_margin").await;
        let results = same_everywhere(&owner, folder, "hq-node", "promotion_results").await;
        assert_eq!(results, format!("promotion,name,receipts,sales,given\n{number},Tea time,1,135.00,45.00\n"));
        assert!(owner.page(&format!("/reports/promotion_results?by=day&promotion={number}")).await.contains("135.00"));
        assert_refused(&local, "promotion_results").await;

        assert_eq!(status(&owner, "/api/v1/reports/restaurant_dish?store=S2").await, StatusCode::BAD_REQUEST);
        for (program, report) in [("hq-node", "restaurant_dish"), ("store-node", "promotion_results")] {
            let refused = command(folder, program, report);
            assert!(String::from_utf8_lossy(&refused.stderr).contains("is not made here"), "{refused:?}");
        }
        cafe.close().await;
    });
}

#[test]
fn a_report_of_tickets_goes_every_way_but_not_to_another_store() {
    in_system(async {
        let mut house = House::open(1, 0).await;
        house.sell(1, seats(house.session(RED).await, 4..10)).await;
        house.agree().await;
        share_site_next_day(&mut house.chain).await;

        let local = analyst(&house.chain, "nina", &["S1"]).await;
        let tills = same_everywhere(&local, house.folder.path(), "store-node", "tickets_till").await;
        assert_eq!(tills, "till,sold,refunded,sales,refunds,net\n1,6,0,2700.00,0.00,2700.00\n");
        assert!(local.page("/reports/tickets_till").await.contains("Ticket sales: By till"));
        assert_own_page(&local, "/tickets/sales", "tickets_session").await;
        let by_item = local.page("/sales?by=product").await;
        assert!(by_item.contains("ticket Tickets"), "{by_item}");
        assert_refused(&analyst(&house.chain, "oleg", &["S2"]).await, "tickets_till").await;

        let booker = analyst(&house.chain, "pavel", &["S1"]).await;
        let has_sales = async || booker.page("/reports/venues_film").await.contains("2,700.00").then_some(());
        sandbox::until("the head office has the sales", has_sales).await;
        assert!(
            booker.page("/reports").await.contains("/reports/venues_film"),
            "a business with a venue is offered it"
        );
        let films = same_everywhere(&booker, house.folder.path(), "hq-node", "venues_film").await;
        assert!(films.contains("The Long Tide,6,0,2700.00"), "{films}");
        house.close().await;
    });
}
