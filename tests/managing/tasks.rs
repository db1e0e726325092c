//! A manager's everyday questions in Chromium: each from the first page in three clicks at most, by every role that
//! may ask it. Typing into a field and pressing Enter is no click.

use domain::stock::document::StockDocumentKind;
use fleet::wire::NodeReport;
use runtime::clock::Clock;
use sandbox::books::{document, supplier};
use sandbox::browser::Browser;
use sandbox::in_system;
use sandbox::management::{TWO_MONDAYS, json, office, shows, user};
use sandbox::shop::Shop;
use sandbox::visitor::PASSWORD;
use web::rights::Role::{self, HqAdmin, HqAnalyst, Operator, StoreAdmin};

use Step::{Click, Type};

const ENTER: &str = "\u{e007}";

enum Step {
    Click(&'static str),
    Type(&'static str, &'static str),
}

const SETTINGS: Step = Click(".side-foot > li > a");
const SELLERS: &[Role] = &[HqAdmin, HqAnalyst, StoreAdmin];
const EVERYBODY: &[Role] = &[HqAdmin, HqAnalyst, StoreAdmin, Operator];

/// Who asks, their steps, and a pattern for the text that answers.
const TASKS: [(&[Role], &[Step], &str); 9] = [
    // Yesterday against the same day last week, in one store.
    (
        SELLERS,
        &[Click("main a[href='/today?store=S1']"), Click(".switch a[href$='day=2026-06-08']")],
        "190.17 a week before: 81.73",
    ),
    // The receipt of 13:05 with milk.
    (
        SELLERS,
        &[
            Click("nav a[href='/receipts']"),
            Type("[name=time]", "13:05"),
            Type("[name=item]", "milk\u{e007}"),
            Click("main:has([name=item][value=milk]) tbody a"),
        ],
        "S1/1-2 .* dented",
    ),
    // The cashier who voids most.
    (
        SELLERS,
        &[Click("nav a[href='/receipts']"), Click("nav a[href='/reports']"), Click("a[href^='/reports/cashiers']")],
        "Drawer openings 1 Anna Ivanova .*? 349.00",
    ),
    // Who changed a price.
    (
        SELLERS,
        &[
            SETTINGS,
            Click("nav a[href='/nodes']"),
            Click("nav a[href='/changes']"),
            Type("[name=text]", "Chocolate\u{e007}"),
        ],
        "editor .*?119.99 → 125.00",
    ),
    // Stock.
    (
        SELLERS,
        &[
            Click("nav a[href='/stock']"),
            Type("[name=q]", "milk\u{e007}"),
            Click("main:has([name=q][value=milk]) tbody a"),
        ],
        "Milk.* 9 .*450.00",
    ),
    // Why an actor restarted, and who did it.
    (
        EVERYBODY,
        &[SETTINGS, Click("nav a[href='/nodes']"), Click("a[href='/events']")],
        "S1/1 Restarted by order sales/till editor scanner hung",
    ),
    // A till that has been silent for an hour.
    (
        EVERYBODY,
        &[SETTINGS, Click("nav a[href='/nodes']"), Click("a[href$='silent_for_an_hour']")],
        "Unsent S1/7 (Offline|Unknown), 2 h[^/]*$",
    ),
    // A customer's points; give 100.
    (&[HqAnalyst], &[Click("nav a[href='/accounts']"), Click("tbody a")], "Card holder.* 40.00"),
    (
        &[HqAdmin],
        &[
            Click("nav a[href='/accounts']"),
            Click("tbody a"),
            Click("details:has([value=adjust]) summary"),
            Type("form:has([value=adjust]) [name=amount]", "100"),
            Type("form:has([value=adjust]) [name=reason]", "apology\u{e007}"),
        ],
        "Requested. It takes effect when it is allowed",
    ),
];

/// The second person allows the 100 points.
const ALLOW: [Step; 3] =
    [Click("nav a[href='/accounts']"), Click("details:has([value=allow]) summary"), Click("[value=allow]")];

pub(super) async fn sign_in(browser: &Browser, at: &str, name: &str) {
    browser.go(&format!("{at}/sign-in")).await;
    browser.key_in("[name=name]", name).await;
    browser.key_in("[name=password]", &format!("{PASSWORD}{ENTER}")).await;
    browser.holds(&format!("document.querySelector('[popovertarget=user] .word')?.innerText == '{name}'")).await;
}

async fn carry_out(browser: &Browser, at: &str, steps: &[Step], answer: &str) {
    carry_out_within(3, browser, at, steps, answer).await;
}

async fn carry_out_within(clicks: usize, browser: &Browser, at: &str, steps: &[Step], answer: &str) {
    assert!(steps.iter().filter(|step| matches!(step, Click(_))).count() <= clicks);
    browser.go(at).await;
    for step in steps {
        match step {
            Click(selector) => browser.click(selector).await,
            Type(selector, text) => browser.key_in(selector, text).await,
        }
    }
    browser
        .holds(&format!("new RegExp({answer:?}).test(document.querySelector('main').innerText.replace(/\\s+/g, ' '))"))
        .await;
}

#[test]
#[ignore = "needs Chromium and its driver"]
fn each_role_answers_its_questions_in_three_clicks() {
    in_system(async {
        let mut shop = Shop::open().await;
        shop.run(TWO_MONDAYS).await;
        // Silence is measured by the machine's clock: the head office starts with a report that is over two hours old.
        let heard_ms = Clock::system().now_ms() - 150 * 60_000;
        let report = NodeReport { node: "S1/7".to_owned(), ..NodeReport::default() };
        let insert = "INSERT INTO node_report VALUES ('S1/7', $1, $2)";
        db::scratch::run(
            &office(&mut shop).writer,
            insert,
            [heard_ms.into(), messages::codec::to_body(&report).into()],
        )
        .await
        .expect("a row");
        shop.chain().crash_hq().await.expect("it starts again");
        let stock = shop.chain().hq().expect("it runs").stock();
        let at = "2026-06-01T08:00:00+03:00".parse().expect("a time");
        stock.put_supplier(supplier()).await.expect("a supplier");
        stock
            .enter("editor", document(StockDocumentKind::Delivery, "S1", at, &[("MILK", 12, "50.00")]))
            .await
            .expect("it is posted");
        let editor = user(&mut shop, "editor", HqAdmin, &[]).await;
        let mut item = json(&editor, "/api/v1/items/CHOC").await;
        item["price"] = "125.00".into();
        editor.ask(reqwest::Method::PUT, "/api/v1/items/CHOC").json(&item).send().await.expect("an answer");
        shows(&editor, "/nodes/node?node=S1%2F1", "Restart the till").await;
        editor
            .post("/nodes/node", &[("node", "S1/1"), ("do", "restart"), ("why", "scanner hung")])
            .await
            .expect("it is done");
        shows(&editor, "/events", "scanner hung").await;
        shop.run(r#"{"do":"close_shift","till":1,"counted":"0.00","approver":"9"}"#).await;
        shop.run(r#"{"do":"open_shift","operator":"1","pin":"1111","at":"2026-06-09T08:00:00+03:00"}"#).await;
        shows(&editor, "/nodes?show=silent_for_an_hour", "S1/7</a>").await;

        let browser = Browser::open(shop.folder.path()).await;
        let at = editor.at.clone();
        for role in EVERYBODY {
            user(&mut shop, role.as_str(), *role, if *role == StoreAdmin { &["S1"] } else { &[] }).await;
            sign_in(&browser, &at, role.as_str()).await;
            for (place, (roles, steps, answer)) in TASKS.iter().enumerate() {
                // The short run asks each question once, and the roles take turns.
                let has_turn = roles[(place + 1) % roles.len()] == *role;
                if harness::effort::share(has_turn, roles.contains(role)) {
                    carry_out(&browser, &at, steps, answer).await;
                }
            }
        }
        sign_in(&browser, &at, "editor").await;
        carry_out(&browser, &at, &ALLOW, "hq_admin .*editor").await;
        assert_eq!(json(&editor, "/api/accounts/customers/7000000001/balance").await["balance"], "140.00");
        let log = db::scratch::rows::<String>(
            &office(&mut shop).reader,
            "SELECT who FROM change_log WHERE area = 'accounts' ORDER BY id",
            [],
        )
        .await;
        assert_eq!(log.expect("the log"), ["hq_admin", "editor"]);
        browser.close().await;
        shop.close().await;
    });
}

const RAISE_A_GROUP: [Step; 7] = [
    Click("nav a[href='/catalogue']"),
    Click("td a[href='/catalogue?group=Dairy']"),
    Click("main:has(.chip) [name=all]"),
    Click(".bulk [value=prices]"),
    Type("[name=target]", "5"),
    Click("form:has([name=target]) button"),
    Click("form:has([name=previewed]) button"),
];
const THREE_FOR_TWO: [Step; 8] = [
    Click("nav a[href='/promotions']"),
    Click("a[href='/promotions/new']"),
    Click("a[href$='kind=x_for_y']"),
    Type("[role=combobox]", "dai"),
    Click("[role=option]"),
    Type("[name=name]", "Milk: 3 for 2"),
    Click("details:has([value=save_and_publish]) summary"),
    Click("button[value=save_and_publish]"),
];
const SET_UP_POINTS: [Step; 4] = [
    Click("nav a[href='/accounts']"),
    Click("nav a[href$='/loyalty']"),
    Click("a[href$='programmes.new']"),
    Click("form[action$='programmes.new'] [value=save]"),
];
/// Milk now costs 94.40, one of three is free, and one per cent comes back as points.
const SALE_ON_THE_NEW_TERMS: &str = r#"{"do":"settle"}
{"do":"card","number":"7000000001"}
{"do":"sell","code":"MILK","quantity":"3"}
{"do":"pay","tender":"cash","amount":"188.80","expect":{"receipt.total":"188.80"}}"#;

#[test]
#[ignore = "needs Chromium and its driver"]
fn an_owner_sets_up_prices_an_offer_and_points_in_six_clicks_each() {
    in_system(async {
        let mut shop = Shop::open().await;
        shop.run(TWO_MONDAYS).await;
        let owner = shop.visitor("admin").await;
        let browser = Browser::open(shop.folder.path()).await;
        sign_in(&browser, &owner.at, "admin").await;
        carry_out_within(6, &browser, &owner.at, &RAISE_A_GROUP, "Items affected: 1.*94.40").await;
        carry_out_within(6, &browser, &owner.at, &THREE_FOR_TWO[..5], "3 × Milk 283.20 .*94.40 .*188.80").await;
        carry_out_within(6, &browser, &owner.at, &THREE_FOR_TWO, "Published.*group: Dairy").await;
        carry_out_within(6, &browser, &owner.at, &SET_UP_POINTS, "Add a version Points").await;
        browser.close().await;

        shop.run(SALE_ON_THE_NEW_TERMS).await;
        shows(&owner, "/api/accounts/customers/7000000001/balance", "\"41.88\"").await;
        shop.close().await;
    });
}
