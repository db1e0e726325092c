//! A store without its line: the last known stock, and deliveries that wait.

use chrono::TimeDelta;
use db::scratch;
use domain::ids::ItemCode;
use domain::item::Item;
use domain::money::Money;
use domain::stock::document::{DocumentLine, DocumentState, StockDocument, StockDocumentKind};
use domain::vat::VatRate;
use runtime::clock::Clock;
use sandbox::books::{Books, add_items, document, pieces, receipt, supplier};
use sandbox::management::{between, office, shows, status};
use sandbox::shop::Shop;
use sandbox::stock_room::{at, enter, open};
use sandbox::visitor::Visitor;
use sandbox::{in_system, until};
use stock::Stock;
use stock::rules::recipe::Recipe;

use crate::stock::drafts::cells;
use crate::stock::restores::{BackedUpServer, ServerBackup};

const WAITING: &str = "/stock/waiting";

pub(super) async fn at_store(shop: &mut Shop) -> Visitor {
    let store = shop.store.clone();
    Visitor::admin_of(shop.chain(), &store).await
}

pub(super) async fn set_line(shop: &mut Shop, is_up: bool) {
    let store = shop.store.clone();
    shop.chain().set_store_link(&store, is_up).await.expect("the store runs");
}

/// Starts the store again, which makes it ask for its stock at once. Returns when its copy has these figures.
pub(super) async fn copied(shop: &mut Shop, condition: &str) -> Visitor {
    let store = shop.store.clone();
    shop.chain().crash_store(&store).await.expect("it comes back");
    await_copy(shop, condition).await;
    at_store(shop).await
}

async fn await_copy(shop: &mut Shop, condition: &str) {
    let store = shop.store.clone();
    let reader = shop.chain().store(&store).expect("it runs").database.reader.clone();
    let select = format!("SELECT key FROM stock_setting WHERE key = 'copied lists' AND {condition}");
    until(condition, async || scratch::rows::<String>(&reader, &select, []).await.ok()?.pop()).await;
}

/// Makes the condition for [`copied`] that the copy has this many pieces in all.
pub(super) fn pieces_in_all(pieces: i64) -> String {
    format!("(SELECT SUM(quantity) FROM stock_known_level) = {pieces}000")
}

/// Enters a delivery of the first supplier. Lines are item, quantity and price.
pub(super) async fn receive(local: &Visitor, reference: &str, lines: &[[&str; 3]]) -> Result<String, String> {
    let page = local.page(WAITING).await;
    let form_id = between(&page, "name=\"form_id\" value=\"", "\"");
    let mut form = vec![("do", "enter"), ("form_id", form_id), ("supplier", "1"), ("reference", reference)];
    for &[item, quantity, price] in lines {
        form.extend([("lines.item", item), ("lines.quantity", quantity), ("lines.price", price)]);
    }
    local.post(WAITING, &form).await?;
    // A second click changes nothing.
    local.post(WAITING, &form).await
}

pub(super) async fn all_handed_in(local: &Visitor) {
    shows(local, WAITING, "Nothing waits.").await;
}

async fn documents(admin: &Visitor) -> Vec<String> {
    let mut listed = cells(admin, "/stock/documents?kind=delivery", &["reference", "state", "amount"]).await;
    listed.sort();
    listed
}

/// Returns the text of a page's first table, with one space between its cells.
async fn table_text(local: &Visitor, path: &str) -> String {
    let page = local.page(path).await;
    let texts = between(&page, "<tbody>", "</tbody>").split('<').filter_map(|tag| Some(tag.split_once('>')?.1.trim()));
    Vec::from_iter(texts.filter(|text| !text.is_empty())).join(" ")
}

#[test]
#[ignore = "slow"]
fn a_store_without_its_line_shows_its_last_stock_with_its_age_also_after_a_restart() {
    in_system(async {
        let (mut shop, stock, _) = open().await;
        let codes = Vec::from_iter((0..2_100).map(|number| format!("N{number:04}")));
        let item = |code: &String| {
            Item::new(ItemCode(code.clone()), format!("Nail {code}"), Money::from_minor(100), VatRate::None)
        };
        shop.chain().put_items(codes.iter().map(item).collect()).await.expect("they are added");
        shop.run(r#"{"do":"settle"}"#).await;
        let mut lines = Vec::from_iter(codes.iter().map(|code| (code.as_str(), 1, "1.00")));
        lines.push(("MILK", 5, "50.00"));
        enter(&stock, document(StockDocumentKind::Delivery, "S1", at("09:00"), &lines)).await;
        stock.add_warehouse("W").await.expect("a warehouse");
        enter(&stock, document(StockDocumentKind::Delivery, "W", at("09:00"), &[("BREAD", 9, "20.00")])).await;
        copied(&mut shop, &pieces_in_all(2_105)).await;

        // Only what has changed is sent again, so a figure that is spoiled at the store stays spoiled.
        let store = shop.store.clone();
        let writer = shop.chain().store(&store).expect("it runs").database.writer.clone();
        let spoil = "UPDATE stock_known_level SET quantity = 101000 WHERE item = 'N0007'";
        sea_orm::ConnectionTrait::execute_unprepared(&writer, spoil).await.expect("changed");
        enter(&stock, document(StockDocumentKind::WriteOff, "S1", at("09:00"), &[("MILK", 2, "")])).await;
        copied(&mut shop, &pieces_in_all(2_203)).await;
        // A rebuild makes the head office start over.
        stock.rebuild().await.expect("rebuilt");
        copied(&mut shop, &pieces_in_all(2_103)).await;

        set_line(&mut shop, false).await;
        shop.chain().crash_store(&store).await.expect("it comes back");
        shop.chain().set_time(Some(&store), at("12:30"));
        let mut local = at_store(&mut shop).await;
        let page = local.page("/stock").await;
        assert!(page.contains("The head office does not answer") && page.contains("3 h"), "{page}");
        assert!(page.contains("09:00") && page.contains("after=N0198") && !page.contains("50.00"), "{page}");
        assert_eq!(table_text(&local, "/stock?q=4600000000015").await, "MILK Milk 3");
        assert_eq!(table_text(&local, "/stock/item?item=BREAD").await, "BREAD Bread 0");
        assert_eq!(table_text(&local, "/stock?q=nail+2099").await, "N2099 Nail N2099 1");
        assert_eq!(local.json("/stock/scan/items?q=brea").await[0][0], "BREAD");
        assert_eq!(local.json("/stock/scan/items?picker=true&find=brea").await[0]["value"], "BREAD");
        let scanned = local.json("/stock/scan/items?picker=true&find=4600000000015").await;
        assert_eq!(scanned, serde_json::json!([{ "value": "4600000000015", "label": "Milk", "note": "MILK" }]));
        for path in ["/stock?format=json", "/stock/reports", "/api/v1/stock/levels"] {
            assert_eq!(status(&local, path).await, 503, "{path}");
        }
        for language in ["ru", "uk"] {
            local.language = language;
            assert!(!local.page("/stock").await.contains("known-") && !local.page(WAITING).await.contains("waiting-"));
        }
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn deliveries_wait_for_the_line_and_one_that_cannot_be_posted_becomes_a_draft() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        let mut earlier = document(StockDocumentKind::Delivery, "S1", at("08:00"), &[("MILK", 5, "50.00")]);
        earlier.reference = "A-1".to_owned();
        enter(&stock, earlier).await;
        let local = copied(&mut shop, &pieces_in_all(5)).await;
        set_line(&mut shop, false).await;

        for (line, cause) in [
            (["NOTHING", "1", "1"], "Line 1, Item: “NOTHING” is not"),
            (["MILK", "0", "1"], "Line 1, Quantity"),
            (["MILK", "1", "-1"], "Line 1, Price"),
        ] {
            let page = receive(&local, "KEPT", &[line]).await.expect_err(cause);
            assert!(page.contains(cause) && page.contains("value=\"KEPT\""), "{cause}: {page}");
        }
        receive(&local, "GONE", &[["MILK", "100", "1"]]).await.expect("it waits");
        let page = local.page(WAITING).await;
        let gone = between(&page, "name=\"delivery\" value=\"", "\"");
        local.submit(WAITING, &[("do", "delete"), ("delivery", gone)]).await;
        receive(&local, "B-2", &[["4600000000015", "2", ""], ["Bread", "3", "20.00"]]).await.expect("it waits");
        receive(&local, "a1", &[["MILK", "7", "1.00"]]).await.expect("it waits");
        assert!(local.page("/stock").await.contains("waiting: 2"));

        let store = shop.store.clone();
        let entered_at = shop.chain().clock().now();
        shop.chain().crash_store(&store).await.expect("it comes back");
        shop.chain().set_time(Some(&store), entered_at + TimeDelta::hours(2));
        set_line(&mut shop, true).await;
        all_handed_in(&at_store(&mut shop).await).await;
        assert_eq!(documents(&admin).await, ["A-1 posted 250.00", "B-2 posted 160.00", "a1 draft 7.00"]);
        assert_eq!(stock.document(2).await.expect("a document").at, Some(entered_at));
        await_copy(&mut shop, &pieces_in_all(10)).await;
        let incidents = shop.incidents().await;
        assert!(incidents.len() == 1 && incidents[0].contains("already posted as S1-1"), "{incidents:?}");
        shows(&admin, "/inbox", "Delivery was not posted").await;
        shop.close().await;
    });
}

/// Opens a shop whose servers are on SQLite, and whose store knows the supplier.
pub(super) async fn open_on_files() -> (Shop, Visitor) {
    let mut shop = Shop::open().await;
    shop.chain().hq().expect("it runs").stock().put_supplier(supplier()).await.expect("a supplier");
    let local = copied(&mut shop, "body LIKE '%Dairy%'").await;
    (shop, local)
}

#[test]
#[ignore = "slow"]
fn a_delivery_whose_answer_is_lost_is_posted_once_and_cannot_be_deleted_meanwhile() {
    in_system(async {
        let (mut shop, local) = open_on_files().await;
        let admin = shop.visitor("admin").await;
        // The head office gets the request, and cannot write before the line is cut.
        let blocking = office(&mut shop).begin().await.expect("a transaction");
        receive(&local, "", &[["MILK", "4", "10.00"]]).await.expect("it waits");
        shows(&local, WAITING, "the answer has not come yet").await;
        tokio::time::sleep(std::time::Duration::from_millis(300)).await;
        set_line(&mut shop, false).await;
        blocking.rollback().await.expect("it ends");
        until("the posting", async || documents(&admin).await.pop()).await;

        let store = shop.store.clone();
        let reader = shop.chain().store(&store).expect("it runs").database.reader.clone();
        let waiting = scratch::rows::<String>(&reader, "SELECT id FROM stock_waiting_delivery", []).await.expect("ids");
        let refusal = local.post(WAITING, &[("do", "delete"), ("delivery", &waiting[0])]).await.expect_err("sent");
        assert!(refusal.contains("may have it already"), "{refusal}");
        set_line(&mut shop, true).await;
        all_handed_in(&local).await;
        assert_eq!(documents(&admin).await, [" posted 40.00"]);
        shop.close().await;
    });
}

#[test]
fn a_delivery_that_was_entered_without_the_line_answers_its_order() {
    in_system(async {
        let (mut shop, local) = open_on_files().await;
        let admin = shop.visitor("admin").await;
        let order = document(StockDocumentKind::Order, "S1", at("08:00"), &[("MILK", 10, "10.00")]);
        let order = enter(&shop.chain().hq().expect("it runs").stock(), order).await.id;
        receive(&local, "", &[["MILK", "4", "10.00"]]).await.expect("it waits");
        all_handed_in(&local).await;
        let rest = cells(&admin, &format!("/stock/document?id={order}"), &["quantity", "accepted", "rest"]).await;
        assert_eq!(rest, ["10 4 6"]);
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_restored_store_loses_no_delivery_and_posts_none_twice_and_none_that_was_deleted() {
    in_system(async {
        let (mut shop, local) = open_on_files().await;
        let admin = shop.visitor("admin").await;
        set_line(&mut shop, false).await;
        receive(&local, "DELETED", &[["MILK", "1", "1.00"]]).await.expect("it waits");
        let page = local.page(WAITING).await;
        receive(&local, "", &[["MILK", "4", "10.00"]]).await.expect("it waits");
        let backup = ServerBackup::take(&mut shop, BackedUpServer::Store).await;
        let deleted = between(&page, "name=\"delivery\" value=\"", "\"");
        local.submit(WAITING, &[("do", "delete"), ("delivery", deleted)]).await;
        set_line(&mut shop, true).await;
        all_handed_in(&local).await;

        set_line(&mut shop, false).await;
        receive(&local, "LATER", &[["MILK", "2", "1.00"]]).await.expect("it waits");

        backup.restore(&mut shop).await;
        set_line(&mut shop, true).await;
        let later = "LATER draft 2.00".to_owned();
        until("the later delivery", async || documents(&admin).await.contains(&later).then_some(())).await;
        all_handed_in(&copied(&mut shop, &pieces_in_all(4)).await).await;
        // The deletion counts if the trail comes back first.
        let mut found = documents(&admin).await;
        found.retain(|document| document != "DELETED draft 1.00");
        assert_eq!(found, [" posted 40.00", &later]);
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn after_a_restore_of_the_head_office_the_copy_forgets_what_the_books_have_lost() {
    in_system(async {
        let (mut shop, _) = open_on_files().await;
        let deliver = async |shop: &mut Shop, item, pieces| {
            let delivery = document(StockDocumentKind::Delivery, "S1", at("09:00"), &[(item, pieces, "1.00")]);
            enter(&shop.chain().hq().expect("it runs").stock(), delivery).await;
        };
        deliver(&mut shop, "MILK", 1).await;
        let backup = ServerBackup::take(&mut shop, BackedUpServer::HeadOffice).await;
        // Like an import, this item does not come back, so its delivery cannot be posted again.
        add_items(&office(&mut shop), vec!["IMPORTED".to_owned()]).await;
        deliver(&mut shop, "IMPORTED", 20).await;
        copied(&mut shop, &pieces_in_all(21)).await;

        // The lost revision is used again before the store asks.
        set_line(&mut shop, false).await;
        backup.restore(&mut shop).await;
        deliver(&mut shop, "BAG", 300).await;
        set_line(&mut shop, true).await;
        copied(&mut shop, &pieces_in_all(301)).await;
        let kept = shop.chain().hq().expect("it runs").stock().document(2).await.expect("it is kept");
        assert_eq!((kept.state, kept.lines[0].item.as_str()), (DocumentState::Draft, "IMPORTED"));
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_copy_follows_a_long_document_and_starts_over_once_its_revisions_are_gone() {
    in_system(async {
        let (mut shop, _) = open_on_files().await;
        let delivery = |lines: &[_]| document(StockDocumentKind::Delivery, "S1", at("09:00"), lines);
        let stock = shop.chain().hq().expect("it runs").stock();
        enter(&stock, delivery(&[("MILK", 1, "1.00")])).await;
        copied(&mut shop, &pieces_in_all(1)).await;

        let codes = Vec::from_iter((0..1_100).map(|number| format!("N{number}")));
        add_items(&office(&mut shop), codes.clone()).await;
        let lines = Vec::from_iter(codes.iter().map(|code| (code.as_str(), 1, "1.00")));
        enter(&stock, document(StockDocumentKind::Delivery, "S1", at("09:00"), &lines)).await;
        let in_pass = |pass| format!("(SELECT MIN(pass) FROM stock_known_level) = {pass}");
        copied(&mut shop, &format!("{} AND {}", pieces_in_all(1_101), in_pass(1))).await;

        set_line(&mut shop, false).await;
        enter(&stock, delivery(&[("BREAD", 20, "1.00")])).await;
        let overwrite = "UPDATE stock_revision SET revision = revision + 256";
        scratch::run(&office(&mut shop).writer, overwrite, []).await.expect("overwritten");
        set_line(&mut shop, true).await;
        copied(&mut shop, &format!("{} AND {}", pieces_in_all(1_121), in_pass(2))).await;
        shop.close().await;
    });
}

async fn restore_office(shop: &mut Shop, backup: ServerBackup) {
    backup.restore(shop).await;
    let admin = shop.visitor("admin").await;
    let is_done = async || admin.json("/api/v1/backups").await["restores"][0]["is_redoing"] == false;
    until("the restore has ended", async || is_done().await.then_some(())).await;
    assert_eq!(admin.json("/api/v1/backups/undone?outcome=lost").await["actions"], serde_json::json!([]));
}

#[test]
#[ignore = "slow"]
fn a_recipe_that_comes_back_after_its_sales_takes_their_ingredients() {
    in_system(async {
        let (mut shop, _) = open_on_files().await;
        let database = office(&mut shop);
        let clock = Clock::by_hand(at("09:00"));
        let books = Books { stock: Stock::new(database.clone(), clock.clone()), database, clock };
        books.enter(document(StockDocumentKind::Delivery, "S1", at("09:00"), &[("MILK", 10, "1.00")])).await;
        let sold = [("BAG".to_owned(), pieces(3), Money::from_minor(100))];
        books.take(&[receipt(("S1", 9, 1), at("12:00"), false, &sold)]).await;
        books.stock.catch_up().await.expect("it is posted");

        let backup = ServerBackup::take(&mut shop, BackedUpServer::HeadOffice).await;
        let recipe = Recipe { is_made_to_order: true, yields: pieces(1), parts: vec![("MILK".to_owned(), pieces(2))] };
        books.stock.put_recipe("BAG", recipe).await.expect("it holds from 09:00");
        drop(books);
        restore_office(&mut shop, backup).await;

        let held = "SELECT item, quantity FROM stock_balance WHERE quantity <> 0";
        let held = scratch::rows::<(String, i64)>(&office(&mut shop).reader, held, []).await.expect("balances");
        assert_eq!(held, [("MILK".to_owned(), 4_000)]);
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_document_of_thirty_thousand_lines_comes_back() {
    in_system(async {
        let (mut shop, _) = open_on_files().await;
        let backup = ServerBackup::take(&mut shop, BackedUpServer::HeadOffice).await;
        let line = |number: i64| DocumentLine::new(format!("{:013}", number * 7_919), pieces(number % 97));
        let lines = (1..=30_000).map(line).collect();
        let count = StockDocument { lines, ..StockDocument::new(StockDocumentKind::Count, "S1") };
        let saved = shop.chain().hq().expect("it runs").stock().save("test", count).await.expect("a draft");

        restore_office(&mut shop, backup).await;
        let back = shop.chain().hq().expect("it runs").stock().document(saved.id).await.expect("it is back");
        assert!(back == saved);
        shop.close().await;
    });
}
