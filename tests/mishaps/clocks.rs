//! A wrong date destroys nothing, and a long holiday needs one confirmation.

use std::fs;
use std::process::Command;

use chrono::{TimeDelta, Utc};
use reqwest::Method;
use sandbox::program::{binary, output_of};
use sandbox::terminal::F5;
use sandbox::visitor::Visitor;
use sandbox::webhooks::Receiver;
use sandbox::{in_system, until};
use serde_json::{Value, json};

use super::chain::ChainComputer;
use super::computer::{ShopComputer, between, shows};
use super::lost_computer::back_up;

const UNCHECKED: &str = "the card cannot be checked";
const TRIES_MAX: usize = 30;
const STOCK: &str = "/api/v1/stock/levels?item=1001";

pub(super) async fn count_milk(owner: &Visitor, quantity: &str) {
    let lines = [json!({ "item": "1001", "quantity": quantity })];
    let count = json!({ "kind": "count", "store": "S0001", "state": "posted", "lines": lines });
    owner.send_json(Method::POST, "/api/v1/stock/documents", &count).await;
}

/// Issues a card of 50.00, and returns the address of its balance.
pub(super) async fn issue_gift_card(owner: &Visitor, valid_days: &str) -> String {
    let batch = [
        ("do", "issue"),
        ("label", "Xmas"),
        ("prefix", "2777"),
        ("count", "1"),
        ("value", "50.00"),
        ("valid_days", valid_days),
    ];
    owner.submit("/accounts/gift", &batch).await;
    let numbers = owner.page("/accounts/gift/numbers?q=Xmas&format=csv").await;
    let card = numbers.split(|sign: char| !sign.is_ascii_digit()).find(|digits| digits.starts_with("2777")).unwrap();
    format!("/api/accounts/customers/{card}/balance?wallet=gift")
}

/// Offers the card whose balance is at this address for one milk.
pub(super) async fn offer_gift_card(shop: &mut ShopComputer, balance: &str) {
    shop.scan_milk().await;
    let till = shop.terminal();
    till.pay(F5).await;
    till.shows("Scan the gift card").await;
    till.key_in(&format!("{}\r", between(balance, "customers/", "/"))).await;
    // A computer that has just started sells before its accounts are linked. It says so, and the cashier tries again.
    let answers = [" CLOSED", "has expired", UNCHECKED];
    for _ in 0..TRIES_MAX {
        if till.look("an answer", |words| answers.into_iter().find(|it| words.contains(it))).await != Some(UNCHECKED) {
            return;
        }
        till.refuses(UNCHECKED).await;
        till.key_in("\r").await;
    }
    panic!("the card is never checked:\n{}", till.screen());
}

async fn confirm_time(owner: &Visitor) {
    let page = shows(owner, "/clock", "name=\"at_ms\"").await;
    owner.submit("/clock", &[("at_ms", between(&page, "name=\"at_ms\" value=\"", "\""))]).await;
}

fn days_from_today(receipt: &Value) -> i64 {
    let text = receipt.to_string();
    let day: chrono::NaiveDate = between(&text, "\"business_day\":\"", "\"").parse().unwrap();
    (day - Utc::now().date_naive()).num_days()
}

#[test]
#[ignore = "needs faketime"]
fn a_wrong_year_and_a_lost_clock_write_nothing_off_and_selling_goes_on() {
    in_system(async {
        let mut shop = ShopComputer::set_up("store").await;
        let balance = issue_gift_card(&shop.owner().await, "20").await;
        count_milk(&shop.owner().await, "10").await;
        let receiver = Receiver::start();
        let url = format!("http://{}/alarms", receiver.address);
        let hook = [("name", "pager"), ("url", &url), ("events", "alarm.raised")];
        shop.owner().await.submit("/deliveries/channel?kind=webhook", &hook).await;

        shop.start(Some("+365d"));
        shows(&shop.owner().await, "/api/v1/alarms", "clock_doubted").await;
        let is_told = || receiver.calls().iter().any(|call| call.event["data"]["kind"] == "clock_doubted");
        until("the webhook is called under the doubted time", async || is_told().then_some(())).await;
        offer_gift_card(&mut shop, &balance).await;
        shop.terminal().closed(1).await;
        shop.terminal().shows(" clock").await;
        let owner = shop.owner().await;
        shows(&owner, STOCK, "\"9\"").await;

        shop.start(None);
        let owner = shop.owner().await;
        let inbox = shows(&owner, "/inbox", "The clock has jumped, and is right again").await;
        assert!(!inbox.contains("was not closed"), "{inbox}");
        shows(&owner, &balance, "\"balance\":\"49.00\"").await;
        // Midnight may pass during the test.
        assert!((-1..=0).contains(&days_from_today(&shop.sell(2).await)));

        let inbox = shows(&owner, "/inbox", "Some receipts count for a wrong day").await;
        assert!(inbox.contains("/misdated-receipts"), "{inbox}");
        let runs = owner.json("/api/v1/misdated-receipts").await["runs"].take();
        assert_eq!(
            (&runs[0]["cause"], &runs[0]["proposal"]["last"], &runs[1]),
            (&json!("wrong_clock"), &json!(1), &Value::Null)
        );
        let typo =
            [("do", "move"), ("store", "S0001"), ("till", "1"), ("first", "1"), ("last", "1"), ("day", "2017-01-04")];
        let asked = owner.post("/misdated-receipts", &typo).await.unwrap_err();
        assert!(asked.contains("Check the year") && asked.contains("is_meant"), "{asked}");
        owner.submit("/misdated-receipts", &[("do", "all")]).await;
        let by_day = owner.json("/api/v1/reports/sales?by=day").await;
        assert_eq!((&by_day[0]["receipts"], &by_day[1]), (&json!(2), &Value::Null));
        assert!(days_from_today(&shop.receipt(1).await) > 360, "the receipt itself stays as it was printed");
        shows(&owner, "/changes", "Days of receipts").await;
        shows(&owner, "/stores", "2.00").await;
        count_milk(&owner, "5").await;
        shows(&owner, STOCK, "\"5\"").await;

        shop.start(Some("-9000d"));
        assert!((-1..=0).contains(&days_from_today(&shop.sell(3).await)));
        shows(&shop.owner().await, "/clock", "This time is right").await;
    });
}

#[test]
#[ignore = "needs faketime"]
fn after_a_month_away_one_confirmation_lets_cards_expire_and_a_token_says_why_it_fails() {
    in_system(async {
        let mut shop = ShopComputer::set_up("store").await;
        let owner = shop.owner().await;
        let balance = issue_gift_card(&owner, "20").await;
        let issued =
            owner.submit("/users/tokens", &[("do", "issue"), ("name", "BI"), ("role", "shop"), ("days", "30")]).await;
        let token = &issued[issued.find("os_").unwrap()..][..67];

        shop.start(Some("+31d"));
        let owner = shop.owner().await;
        shows(&owner, "/inbox", "Check the time").await;
        shows(&owner, "/inbox", "An API token runs out or has expired").await;
        let refused =
            harness::http_client().get(format!("{}/api/v1/items", shop.at)).bearer_auth(token).send().await.unwrap();
        assert_eq!(refused.status(), 401);
        assert!(refused.text().await.unwrap().contains("This token expired on"));

        let other_time = json!({ "at_ms": (Utc::now() + TimeDelta::days(30)).timestamp_millis() });
        assert_eq!(
            owner.send_json(Method::POST, "/api/v1/clock", &other_time).await["in_doubt"].as_array().unwrap().len(),
            1
        );
        assert_eq!(owner.json(&balance).await["balance"], "50.00");

        shop.sell(1).await;
        shows(&owner, "/api/v1/misdated-receipts", "clock_in_doubt").await;
        confirm_time(&owner).await;
        let is_trusted = async || (!owner.page("/api/v1/misdated-receipts").await.contains("clock_in")).then_some(());
        until("the receipt is trusted without another sale", is_trusted).await;
        shows(&owner, &balance, "\"balance\":\"0.00\"").await;
        offer_gift_card(&mut shop, &balance).await;
        shop.terminal().shows("this gift card has expired").await;
        let is_quiet = async || (!owner.page("/api/v1/alarms").await.contains("clock")).then_some(());
        until("the end of the alarm", is_quiet).await;
    });
}

#[test]
#[ignore = "needs faketime"]
fn cards_that_a_confirmed_wrong_year_has_written_off_come_back_with_the_right_one() {
    in_system(async {
        let mut shop = ShopComputer::set_up("store").await;
        let balance = issue_gift_card(&shop.owner().await, "20").await;
        for (error, left) in [(Some("+365d"), "0.00"), (None, "50.00")] {
            shop.start(error);
            let owner = shop.owner().await;
            confirm_time(&owner).await;
            shows(&owner, &balance, &format!("\"balance\":\"{left}\"")).await;
        }
        shop.start(None);
        shows(&shop.owner().await, &balance, "\"balance\":\"50.00\"").await;
        offer_gift_card(&mut shop, &balance).await;
        shop.terminal().closed(1).await;
        shows(&shop.owner().await, &balance, "\"balance\":\"49.00\"").await;
    });
}

#[test]
#[ignore = "needs faketime"]
fn a_server_in_doubt_names_the_computer_that_shows_another_time() {
    in_system(async {
        let folder = tempfile::tempdir().unwrap();
        let mut office = ChainComputer::office(folder.path(), None).await;
        let _server = office.add_below().await;
        office.ahead_s = Some(20 * 86_400);
        office.start().await;
        let page = shows(&office.owner().await, "/clock", "Other computers").await;
        assert!(page.contains("This time is right"), "{page}");
    });
}

#[test]
#[ignore = "needs faketime"]
fn a_statement_keeps_the_days_of_what_a_restore_has_posted_again() {
    in_system(async {
        let mut shop = ShopComputer::set_up("store").await;
        shop.command(&["backup", "copy"]).unwrap();
        let balance = issue_gift_card(&shop.owner().await, "").await;
        offer_gift_card(&mut shop, &balance).await;
        shows(&shop.owner().await, &balance, "\"balance\":\"49.00\"").await;
        shop.receipt(1).await;
        let made_by = Utc::now().to_rfc3339_opts(chrono::SecondsFormat::Millis, true);
        offer_gift_card(&mut shop, &balance).await;
        shop.receipt(2).await;
        shows(&shop.owner().await, &balance, "\"balance\":\"48.00\"").await;
        shop.stop();

        shop.command(&["restore", "copy"]).unwrap();
        shop.start(Some("+3d"));
        let owner = shop.owner().await;
        shows(&owner, &balance, "\"balance\":\"48.00\"").await;
        let statement = owner.json(&format!("{}&as_of={made_by}", balance.replace("balance?", "statement?"))).await;
        assert_eq!(statement["balance"], "49.00", "{statement}");
    });
}

#[test]
#[ignore = "needs faketime"]
fn a_wrong_month_leaves_a_venue_its_schedule() {
    in_system(async {
        let mut venue = ShopComputer::set_up("show").await;
        shows(&venue.owner().await, "/sessions/1", "<h1").await;
        venue.start(Some("+62d"));
        let owner = venue.owner().await;
        shows(&owner, "/api/v1/alarms", "clock_doubted").await;
        shows(&owner, "/sessions", "<h1").await;
        // The venue looks for what has run out every second.
        tokio::time::sleep(std::time::Duration::from_secs(3)).await;

        venue.start(None);
        shows(&venue.owner().await, "/sessions/1", "<h1").await;
    });
}

#[test]
#[ignore = "needs faketime"]
fn a_linked_computer_with_a_dead_battery_sells_by_the_time_of_its_server() {
    const DAY_S: i64 = 86_400;
    in_system(async {
        let folder = tempfile::tempdir().unwrap();
        let mut office = ChainComputer::office(folder.path(), None).await;
        let mut server = office.add_below().await;
        server.keyboard(1).await.sell_milk().await;
        server.stop();

        office.ahead_s = Some(3 * DAY_S);
        office.start().await;
        server.ahead_s = Some(-4_000 * DAY_S);
        server.start().await;
        let owner = office.owner().await;
        shows(&owner, "/api/v1/alarms", "clock_doubted").await;
        server.keyboard(1).await.sell_milk().await;
        let receipt = serde_json::from_str(&shows(&owner, "/api/v1/receipts/S1/1/2", "business_day").await).unwrap();
        assert!((2..=3).contains(&days_from_today(&receipt)), "{receipt}");
        assert_eq!(owner.json("/api/v1/misdated-receipts").await["runs"], json!([]));
    });
}

#[test]
#[ignore = "needs faketime"]
fn a_date_that_passes_for_a_long_weekend_writes_nothing_off_and_holds_up_no_report() {
    in_system(async {
        let mut shop = ShopComputer::set_up("store").await;
        let owner = shop.owner().await;
        let balance = issue_gift_card(&owner, "1").await;
        let report =
            [("name", "Daily"), ("period", "yesterday"), ("schedule", "daily"), ("hour", "0"), ("format", "csv")];
        owner
            .submit("/saved-reports", &[&report[..], &[("do", "save"), ("kept", r#"{"report":"sales"}"#)]].concat())
            .await;
        let file = shop.path("data/hq/hq.sqlite");
        let due_in_days = || {
            let database = rusqlite::Connection::open(&file).unwrap();
            let due_ms: i64 = database.query_one("SELECT due_ms FROM saved_report", [], |row| row.get(0)).unwrap();
            (due_ms - Utc::now().timestamp_millis()) / 86_400_000
        };

        shop.start(Some("+3d"));
        until("the first missed report", async || (due_in_days() > 0).then_some(())).await;
        shop.start(None);
        let owner = shop.owner().await;
        owner.send_json(Method::POST, "/api/v1/clock", &json!({ "at_ms": Utc::now().timestamp_millis() })).await;
        until("tomorrow's report", async || (due_in_days() == 0).then_some(())).await;
        assert_eq!(owner.json(&balance).await["balance"], "50.00");
    });
}

#[test]
#[ignore = "needs faketime"]
fn a_cut_off_store_in_a_wrong_year_keeps_its_licence() {
    in_system(async {
        let folder = tempfile::tempdir().unwrap();
        let mut office = ChainComputer::office(folder.path(), None).await;
        let vendor = |args: &str| output_of(Command::new(binary("hq-node")).args(args.split(' ')).current_dir(&folder));
        vendor("licence keygen --development --out key").unwrap();
        let terms = "--customer Acme --serial 1 --seats store=2 --after-grace refuse";
        let licence = vendor(&format!("licence issue --key key {terms}")).unwrap();
        office.owner().await.submit("/licence", &[("do", "install"), ("licence", &licence)]).await;
        let mut server = office.add_below().await;
        let mut till = server.keyboard(1).await;
        till.sell_milk().await;
        till.close_shift().await;
        shows(&server.owner().await, "/licence", "Acme").await;

        office.stop();
        server.ahead_s = Some(365 * 86_400);
        server.start().await;
        let mut till = server.keyboard(1).await;
        till.sell_milk().await;
        till.shows("Check the date").await;
    });
}

#[test]
#[ignore = "needs faketime"]
fn a_backup_tells_a_new_computer_that_its_clock_is_lost() {
    in_system(async {
        let folder = tempfile::tempdir().unwrap();
        let mut office = ChainComputer::office(folder.path(), None).await;
        let owner = office.owner().await;
        let disk = folder.path().join("disk");
        fs::create_dir(&disk).unwrap();
        owner.submit("/backups/place", &[("do", "disk"), ("folder", disk.to_str().unwrap())]).await;
        let key = async || between(&owner.page("/backups/key").await, "class=\"recovery-key\">", "<").to_owned();
        let stolen_key = key().await;
        owner.submit("/backups/key/new", &[]).await;
        let new_key = key().await;
        back_up(&owner).await;

        office.stop();
        fs::remove_dir_all(&office.folder).unwrap();
        fs::create_dir(&office.folder).unwrap();
        office.ahead_s = Some(-3_000 * 86_400);
        fs::create_dir(office.folder.join("data")).unwrap();
        fs::write(office.folder.join("data/clock.json"), r#"{"trusted_ms":1,"machine_ms":1,"last_leap":null}"#)
            .unwrap();
        let restore = |key: &str| office.command(&["restore", disk.to_str().unwrap(), "--recovery-key", key]);
        assert!(restore(&stolen_key).unwrap_err().message.contains("another recovery key"));
        restore(&new_key).unwrap();
        office.start().await;
        shows(&office.owner().await, "/api/v1/alarms", "clock_doubted").await;
    });
}

#[test]
#[ignore = "needs faketime"]
fn a_head_office_with_a_dead_battery_blames_no_right_receipt() {
    in_system(async {
        let folder = tempfile::tempdir().unwrap();
        let mut office = ChainComputer::office(folder.path(), None).await;
        let mut server = office.add_below().await;
        office.ahead_s = Some(-4_000 * 86_400);
        office.start().await;
        server.ahead_s = Some(2 * 86_400);
        server.start().await;
        server.keyboard(1).await.sell_milk().await;
        let owner = office.owner().await;
        shows(&owner, "/api/v1/receipts/S1/1/1", "business_day").await;
        shows(&owner, "/api/v1/alarms", "clock_doubted").await;
        assert_eq!(owner.json("/api/v1/misdated-receipts").await["runs"], json!([]));
    });
}

#[test]
#[ignore = "needs faketime"]
fn a_restore_brings_back_on_its_right_day_what_was_entered_in_a_wrong_year() {
    in_system(async {
        let mut shop = ShopComputer::set_up("store").await;
        shop.command(&["backup", "copy"]).unwrap();
        shop.start(Some("+365d"));
        shows(&shop.owner().await, "/api/v1/alarms", "clock_doubted").await;
        count_milk(&shop.owner().await, "10").await;
        let balance = issue_gift_card(&shop.owner().await, "").await;
        shop.start(None);
        shop.sell(1).await;
        shows(&shop.owner().await, STOCK, "\"9\"").await;
        offer_gift_card(&mut shop, &balance).await;
        shop.terminal().closed(2).await;
        let next_month = (Utc::now() + chrono::TimeDelta::days(30)).format("%Y-%m-%dT%H:%M:%SZ");
        let statement = format!("{}&as_of={next_month}", balance.replace("balance", "statement"));
        shows(&shop.owner().await, &statement, "\"balance\":\"49.00\"").await;

        shop.stop();
        shop.command(&["restore", "copy"]).unwrap();
        shop.start(None);
        let owner = shop.owner().await;
        shows(&owner, STOCK, "\"8\"").await;
        shows(&owner, &balance, "\"balance\":\"49.00\"").await;
        let page = shows(&owner, "/backups", "Nothing needs to be entered again").await;
        assert_eq!(page.matches("I have gone through the list").count(), 1, "{page}");
        owner.submit("/backups", &[("do", "review"), ("node", "head office")]).await;
        assert!(!owner.page("/backups").await.contains("I have gone through the list"));
    });
}
