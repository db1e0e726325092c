//! Stocktakes: the moment of each count, what a draft shows before it is posted, and places.

use chrono::TimeDelta;
use domain::stock::document::{StockDocument, StockDocumentKind};
use sandbox::books::{Books, all_day_sums, document};
use sandbox::in_system;
use sandbox::stock_room::{at, enter, open};
use sandbox::visitor::Visitor;
use serde_json::json;

use crate::stock::drafts::{DraftForm, cells, send_document};
use crate::stock::scenarios::sell;

#[test]
fn a_count_from_a_program_or_a_sheet_is_of_the_moment_when_it_was_sent() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        let goods = [("BAG", 10, "1.00"), ("PASTE", 10, "1.00")];
        enter(&stock, document(StockDocumentKind::Delivery, "S1", at("09:00"), &goods)).await;
        shop.chain().set_time(None, at("10:00"));
        let lines = json!([{ "item": "BAG", "quantity": "10" }]);
        let id = send_document(&admin, json!({ "kind": "count", "store": "S1", "lines": lines })).await;
        let sheet = [("do", "add_counts"), ("lines.item", "PASTE"), ("lines.quantity", "9")];
        admin.submit(&format!("/stock/document?id={id}&view=sheet"), &sheet).await;
        sell(&mut shop, "10:30", "BAG", 3, "21.00").await;
        sell(&mut shop, "10:40", "PASTE", 1, "100.00").await;

        let differences = format!("/stock/document?id={id}&view=differences");
        let columns = ["item", "book", "counted", "value"];
        assert_eq!(cells(&admin, &differences, &columns).await, ["PASTE 10 9 -1.00"]);
        DraftForm::open(&admin, id).await.press(&admin, "post").await.expect("posted");
        assert_eq!(cells(&admin, &differences, &columns).await, ["PASTE 10 9 -1.00"]);
        assert_eq!(cells(&admin, "/stock?store=S1", &["item", "quantity"]).await, ["BAG 7", "PASTE 8"]);
        shop.close().await;
    });
}

#[test]
fn the_draft_of_a_full_count_shows_all_that_posting_does() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        for price in ["10.00", "20.00"] {
            let goods = [("MILK", 5, price), ("BREAD", 2, price), ("BAG", 1, price)];
            enter(&stock, document(StockDocumentKind::Delivery, "S1", at("09:00"), &goods)).await;
        }
        shop.chain().set_time(None, at("10:00"));
        let id = send_document(&admin, json!({ "kind": "count", "store": "S1", "lines": [] })).await;
        let form = DraftForm::open(&admin, id)
            .await
            .with("is_full", "true")
            .row(0, &[("item", "MILK"), ("quantity", "3")])
            .row(1, &[("item", "BAG"), ("quantity", "3")])
            .row(2, &[("item", "COFFEE"), ("quantity", "2"), ("price", "7.00")])
            .row(3, &[("item", "MILK"), ("quantity", "1")]);
        let asked = form.press(&admin, "post").await.expect_err("the bread was not seen yet");
        for text in ["saved but not posted", "Not counted: will be set to zero", "Bread", "150.00", "29.00"] {
            assert!(asked.contains(text), "{text}: {asked}");
        }

        // Goods that come after the counting are not lost.
        shop.chain().set_time(None, at("11:00"));
        enter(&stock, document(StockDocumentKind::Delivery, "S1", at("10:30"), &[("PASTE", 8, "1.00")])).await;
        let differences = async |method: &str| {
            let address = format!("/stock/document?id={id}&view=differences&method={method}");
            cells(&admin, &address, &["item", "book", "counted", "value"]).await
        };
        let shown = [differences("average").await, differences("fifo").await];
        assert_eq!(shown[0], ["BAG 2 3 15.00", "COFFEE 0 2 14.00", "MILK 10 4 -90.00", "BREAD 4 0 -60.00"]);
        assert_eq!(shown[1], ["BAG 2 3 20.00", "COFFEE 0 2 14.00", "MILK 10 4 -70.00", "BREAD 4 0 -60.00"]);
        DraftForm::open(&admin, id).await.press(&admin, "post").await.expect("posted");
        assert_eq!([differences("average").await, differences("fifo").await], shown);
        let left = ["BAG 3", "COFFEE 2", "MILK 4", "PASTE 8"];
        assert_eq!(cells(&admin, "/stock?store=S1", &["item", "quantity"]).await, left);
        shop.close().await;
    });
}

#[test]
fn a_full_count_spares_what_was_delivered_while_it_went_on() {
    in_system(async {
        let folder = tempfile::tempdir().expect("a folder");
        let books = Books::open(folder.path(), at("18:00"), ["A", "B", "C"].map(str::to_owned)).await;
        books
            .enter(document(StockDocumentKind::Delivery, "S1", at("08:00"), &[("B", 2, "1.00"), ("C", 1, "1.00")]))
            .await;
        books.enter(document(StockDocumentKind::Delivery, "S1", at("11:00"), &[("B", 10, "1.00")])).await;
        books.enter(document(StockDocumentKind::WriteOff, "S1", at("11:00"), &[("C", 1, "")])).await;
        let mut count = document(StockDocumentKind::Count, "S1", at("18:00"), &[("A", 1, ""), ("A", 1, "")]);
        count.lines[0].counted_ms = Some(at("10:00").timestamp_millis());
        count.lines[1].counted_ms = Some(at("12:00").timestamp_millis());
        books.enter(StockDocument { is_full: true, ..count }).await;
        assert_eq!([books.held("S1", "B").await[0], books.held("S1", "C").await[0]], [10_000, 0]);
    });
}

#[test]
fn a_count_says_which_goods_it_would_bring_in_without_a_cost() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        enter(&stock, document(StockDocumentKind::Delivery, "S1", at("09:00"), &[("MILK", 1, "5.00")])).await;
        let yesterday = at("09:00") - TimeDelta::days(1);
        // The milk has a cost now, but had none yesterday.
        for (counted_at, is_milk_free) in [(at("09:00"), false), (yesterday, true)] {
            let id = stock
                .save("test", document(StockDocumentKind::Count, "S1", counted_at, &[]))
                .await
                .expect("a draft")
                .id;
            let form = DraftForm::open(&admin, id)
                .await
                .row(0, &[("item", "MILK"), ("quantity", "3")])
                .row(1, &[("item", "BREAD"), ("quantity", "4")])
                .row(2, &[("item", "BAG"), ("quantity", "5"), ("price", "0.10")]);
            let asked = form.press(&admin, "post").await.expect_err("no cost");
            assert!(
                asked.contains("without any cost") && asked.contains("Bread: 4") && !asked.contains("Bag: 5"),
                "{asked}"
            );
            assert_eq!(asked.contains("Milk: "), is_milk_free);
        }
        DraftForm::open(&admin, 2).await.press(&admin, "post").await.expect("it was seen");
        shop.close().await;
    });
}

#[test]
fn places_come_from_a_list_and_keep_their_stock_under_any_spelling() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        let store = shop.store.clone();
        let local = Visitor::admin_of(shop.chain(), &store).await;
        let send = async |kind: &str, place: &str, party: &str, quantity: &str| {
            let lines = json!([{ "item": "MILK", "quantity": quantity, "price": "5.00" }]);
            let document = json!({ "kind": kind, "store": "S1", "place": place, "party": party, "state": "posted", "lines": lines });
            send_document(&admin, document).await
        };
        let milk = async || cells(&admin, "/stock?store=S1", &["quantity", "value"]).await;
        let places = async || cells(&local, "/stock/places?", &["place", "in_stock"]).await;
        let change = async |place: &str, button: &str, name: &str| {
            local.post(&format!("/stock/places?place={place}"), &[("do", button), ("name", name)]).await
        };

        let delivery = send("delivery", "Back room", "1", "10").await;
        send("count", "back  ROOM", "", "10").await;
        change("", "add", "Підвал").await.expect("added");
        send("move", "BACK ROOM", "підвал", "4").await;
        assert_eq!(
            (milk().await, places().await),
            (vec!["10 50.00".to_owned()], vec!["Back room 1".to_owned(), "Підвал 1".to_owned()])
        );
        for name in ["ПІДВАЛ", "sales floor"] {
            assert!(change("", "add", name).await.expect_err(name).contains("is there already"));
            assert!(change("Back%20room", "rename", name).await.expect_err(name).contains("is there already"));
        }

        // A program may go on using the old name.
        change("Back%20room", "rename", "Stockroom").await.expect("renamed");
        assert_eq!(stock.document(delivery).await.expect("it is there").place, "Stockroom");
        send("count", "Back room", "", "5").await;
        assert_eq!(milk().await, ["9 45.00"]);
        assert!(change("Stockroom", "remove", "").await.expect_err("not empty").contains("still has stock"));
        send("move", "Stockroom", "Sales floor", "5").await;
        change("Stockroom", "remove", "").await.expect("removed");
        assert_eq!(places().await, ["Підвал 1"]);
        send("count", "", "", "5").await;
        assert_eq!(milk().await, ["9 45.00"]);

        let id = send_document(&admin, json!({ "kind": "count", "store": "S1", "lines": [] })).await;
        let address = format!("/stock/document?id={id}");
        admin.submit(&address, &[("do", "save"), ("version", "1"), ("place", "Van")]).await;
        let page = admin.page(&address).await;
        assert!(
            page.contains("<option value=\"Van\" selected>") && page.contains("<option value=\"Підвал\">"),
            "{page}"
        );
        assert!(!page.contains("Stockroom"));
        assert_eq!(stock.rebuild().await.expect("rebuilt").1, 0);
        shop.close().await;
    });
}

#[test]
fn places_that_were_typed_in_two_ways_become_one_and_closed_days_stay() {
    in_system(async {
        let folder = tempfile::tempdir().expect("a folder");
        let books = Books::open(folder.path(), at("09:00") + TimeDelta::days(5), ["A".to_owned()]).await;
        for (kind, place, time) in
            [(StockDocumentKind::Delivery, "Back room", "09:00"), (StockDocumentKind::Count, "Other", "10:00")]
        {
            books
                .enter(StockDocument {
                    place: place.to_owned(),
                    ..document(kind, "S1", at(time), &[("A", 10, "5.00")])
                })
                .await;
        }
        books.stock.close("test", at("09:00").date_naive()).await.expect("closed");
        // Earlier versions stored a place as it was typed, and had no lists.
        for change in [
            "UPDATE stock_document SET body = REPLACE(body, 'Other', 'back room')",
            "UPDATE stock_movement SET place = 'back room' WHERE place = 'Other'",
            "DELETE FROM stock_setting WHERE key LIKE 'places%'",
        ] {
            sea_orm::ConnectionTrait::execute_unprepared(&books.database.writer, change).await.expect("changed");
        }
        let closed = &format!("SELECT CAST(SUM(average) AS BIGINT) FROM {} WHERE day <= '2026-06-01'", all_day_sums());
        assert_eq!((books.held("S1", "A").await[0], books.rows::<i64>(closed).await), (20_000, vec![10_000]));

        books.stock.list_places().await.expect("listed");
        assert_eq!(
            (books.held("S1", "A").await, books.rows::<i64>(closed).await),
            ([10_000, 5_000, 5_000], vec![10_000])
        );
        assert_eq!(
            books.rows::<i64>(&format!("SELECT CAST(SUM(average) AS BIGINT) FROM {}", all_day_sums())).await,
            [5_000]
        );
        assert_eq!(books.stock.document(2).await.expect("the count").place, "Back room");
        assert_eq!(books.stock.rebuild().await.expect("rebuilt").1, 0);
    });
}
