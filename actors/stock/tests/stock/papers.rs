//! What the pages of documents say: book figures, claims, what has not arrived, and numbers in each language.

use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use sandbox::books::{document, pieces};
use sandbox::in_system;
use sandbox::stock_room::{at, enter, open};
use serde_json::json;

use crate::stock::drafts::{DraftForm, cells, send_document};
use crate::stock::scenarios::sell;

#[test]
fn an_item_on_two_lines_has_one_book_figure_and_a_warning_if_it_moved_in_between() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        let goods = [("BAG", 48, "1.00"), ("PASTE", 10, "1.00"), ("BREAD", 10, "1.00")];
        enter(&stock, document(StockDocumentKind::Delivery, "S1", at("09:00"), &goods)).await;
        shop.chain().set_time(None, at("10:00"));
        let lines = json!([
            { "item": "BAG", "quantity": "46" },
            { "item": "PASTE", "quantity": "6" },
            { "item": "BREAD", "quantity": "6" },
        ]);
        let id = send_document(&admin, json!({ "kind": "count", "store": "S1", "lines": lines })).await;
        sell(&mut shop, "10:30", "BAG", 5, "35.00").await;
        // A delivery of as many as were sold does not make the earlier count right.
        sell(&mut shop, "10:35", "PASTE", 1, "100.00").await;
        shop.chain().set_time(None, at("11:00"));
        enter(&stock, document(StockDocumentKind::Delivery, "S1", at("10:40"), &[("PASTE", 1, "1.00")])).await;

        let form = DraftForm::open(&admin, id)
            .await
            .row(3, &[("item", "BAG"), ("quantity", "3")])
            .row(4, &[("item", "PASTE"), ("quantity", "5")])
            .row(5, &[("item", "BREAD"), ("quantity", "4")]);
        let asked = form.press(&admin, "post").await.expect_err("the sales were not seen yet");
        assert!(asked.contains("Bag: 48 by the books at the first count, 43 at the last"), "{asked}");
        assert_eq!(asked.matches("at the first count").count(), 2, "the bread has not moved: {asked}");

        let address = format!("/stock/document?id={id}");
        let columns = ["item", "book", "counted", "difference"];
        let expected = ["BAG  46 0", "PASTE  6 0", "BREAD  6 0", "BAG 43 3 6", "PASTE 10 5 1", "BREAD 10 4 0"];
        assert_eq!(cells(&admin, &address, &columns).await, expected);
        DraftForm::open(&admin, id).await.press(&admin, "post").await.expect("it was seen");
        assert_eq!(cells(&admin, &address, &columns).await, expected);
        assert!(admin.page(&address).await.contains("49 on all lines"));
        shop.close().await;
    });
}

#[test]
fn the_books_stand_on_the_line_that_was_counted_last_wherever_it_is() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        enter(&stock, document(StockDocumentKind::Delivery, "S1", at("09:00"), &[("BAG", 10, "1.00")])).await;
        shop.chain().set_time(None, at("13:00"));
        let mut count = document(StockDocumentKind::Count, "S1", at("13:00"), &[("BAG", 7, ""), ("BAG", 2, "")]);
        count.lines[0].counted_ms = Some(at("12:00").timestamp_millis());
        count.lines[1].counted_ms = Some(at("10:00").timestamp_millis());
        let address = format!("/stock/document?id={}", enter(&stock, count).await.id);
        assert_eq!(cells(&admin, &address, &["book", "counted", "difference"]).await, ["10 7 -1", " 2 0"]);
        shop.close().await;
    });
}

#[test]
fn the_report_of_differences_totals_what_was_invoiced_and_not_accepted() {
    in_system(async {
        let (shop, _, admin) = open().await;
        let lines = json!([
            { "item": "MILK", "quantity": "46", "expected": "48", "price": "0.285", "vat": "20" },
            { "item": "BREAD", "quantity": "72", "damaged": "2", "price": "0.33", "vat": "20" },
            { "item": "BAG", "quantity": "12", "expected": "10", "price": "1.00", "vat": "20" },
        ]);
        let id =
            send_document(&admin, json!({ "kind": "delivery", "store": "S1", "party": "1", "lines": lines })).await;
        let address = format!("/stock/document?id={id}&view=differences");
        let claims = ["MILK 0.57 0.12", "BREAD 0.66 0.13", "BAG 0.00 0.00"];
        assert_eq!(cells(&admin, &address, &["item", "claim", "claim_vat"]).await, claims);
        let page = admin.page(&address).await;
        for text in ["To claim, with VAT", "1.48", ">1.23<"] {
            assert!(page.contains(text), "{text}: {page}");
        }
        assert!(!page.contains("Amount<") && !page.contains("48.21"), "{page}");
        shop.close().await;
    });
}

#[test]
fn prices_and_rates_are_in_the_readers_language_and_files_keep_theirs() {
    in_system(async {
        let (shop, _, mut admin) = open().await;
        let lines = json!([
            { "item": "MILK", "quantity": "4", "price": "0.779", "vat": "none" },
            { "item": "BREAD", "quantity": "1", "price": "1.250", "vat": "5.5" },
        ]);
        let id =
            send_document(&admin, json!({ "kind": "delivery", "store": "S1", "party": "1", "lines": lines })).await;
        let address = format!("/stock/document?id={id}");
        for (language, no_vat) in [("ru", "Без НДС"), ("uk", "Без ПДВ")] {
            admin.language = language;
            for view in ["", "paper"] {
                let page = admin.page(&format!("{address}&view={view}")).await;
                assert!(["0,779", "5,5", no_vat].iter().all(|text| page.contains(text)), "{page}");
                assert!(["0.779", ">none<", "\"none\" aria"].iter().all(|text| !page.contains(text)), "{page}");
            }
            // The form reads back what it has written.
            DraftForm::open(&admin, id).await.press(&admin, "save").await.expect("saved");
            assert_eq!(cells(&admin, &address, &["price", "vat_rate"]).await, ["0.779 none", "1.25 5.5"]);
        }
        shop.close().await;
    });
}

#[test]
fn a_partly_received_transfer_shows_what_has_not_arrived() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        stock.add_warehouse("W").await.expect("a warehouse");
        let goods = [("MILK", 10, "5.00"), ("BAG", 4, "1.00")];
        enter(&stock, document(StockDocumentKind::Delivery, "S1", at("08:00"), &goods)).await;
        let goods = [("MILK", 10, ""), ("BAG", 4, "")];
        let sent = document(StockDocumentKind::Transfer, "S1", at("08:30"), &goods);
        let id = enter(&stock, StockDocument { party: "W".to_owned(), ..sent }).await.id;
        let mut arrival = stock.receive("test", id).await.expect("a draft");
        arrival.lines[0] = DocumentLine { quantity: pieces(7), ..arrival.lines[0].clone() };
        enter(&stock, StockDocument { at: Some(at("09:00")), ..arrival }).await;

        let address = format!("/stock/document?id={id}");
        assert_eq!(cells(&admin, &address, &["item", "quantity", "not_arrived"]).await, ["MILK 10 3", "BAG 4 0"]);
        assert!(admin.page(&address).await.contains("Not arrived<"));
        shop.close().await;
    });
}
