//! An order as a PDF, as a foreign reader sees it.

use domain::stock::document::{StockDocument, StockDocumentKind};
use domain::vat::VatRate;
use reqwest::Method;
use sandbox::books::{SUPPLIER, document, supplier};
use sandbox::in_system;
use sandbox::management::status;
use sandbox::stock_room::{at, enter, open};
use sandbox::visitor::Visitor;
use serde_json::json;
use stock::suppliers::Supplier;

fn address(document: &StockDocument) -> String {
    format!("/stock/document?id={}", document.id)
}

async fn pdf_text(visitor: &Visitor, order: &StockDocument) -> String {
    sandbox::pdf::pdf_text(visitor, &format!("{}&format=pdf", address(order))).await
}

#[test]
#[ignore = "needs pdftotext"]
fn the_supplier_reads_their_own_articles_and_cases_and_no_total_that_lacks_a_price() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        let known = Supplier { id: SUPPLIER.to_owned(), address: "Луговая, 5".to_owned(), ..supplier() };
        stock.put_supplier(known).await.expect("saved");
        let offer = json!([{ "item": "MILK", "article": "D-77", "buying_unit": "12" }]);
        admin.send_json(Method::PUT, "/api/v1/stock/suppliers/1/offers", &offer).await;
        let mut order = document(StockDocumentKind::Order, "S1", at("08:00"), &[("MILK", 24, "50.00")]);
        order.lines[0].vat = Some(VatRate::percent(10));
        let order = enter(&stock, StockDocument { note: "Ring twice.".to_owned(), ..order }).await;

        let store = shop.store.clone();
        for visitor in [&admin, &Visitor::admin_of(shop.chain(), &store).await] {
            let text = pdf_text(visitor, &order).await;
            let line = "D-77 4600000000015 MILK Milk 24 pc 2 × 12 50.00 1,200.00";
            for part in
                ["Purchase order S1-1", "Dairy & <Sons>", "Луговая, 5", line, "With VAT 1,320.00", "Ring twice."]
            {
                assert!(text.contains(part), "{part} is not in {text}");
            }
        }

        let unpriced = document(StockDocumentKind::Order, "S1", at("08:00"), &[("MILK", 5, "50.00"), ("BAG", 1, "")]);
        let text = pdf_text(&admin, &stock.save("test", unpriced).await.expect("a draft")).await;
        assert!(text.contains("(draft)") && !text.contains("Total") && !text.contains('×'), "{text}");
        stock.reverse("test", order.id).await.expect("reversed");
        assert!(pdf_text(&admin, &order).await.contains("S1-1 (cancelled)"));
        shop.close().await;
    });
}

#[test]
fn an_order_that_cannot_be_mailed_says_why() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        let lines = [("MILK", 24, "50.00")];
        let order = enter(&stock, document(StockDocumentKind::Order, "S1", at("08:00"), &lines)).await;
        let refusal = async || admin.post(&address(&order), &[("do", "mail")]).await.expect_err("it is not sent");
        assert!(refusal().await.contains("has no email address"));
        let known = Supplier { id: SUPPLIER.to_owned(), email: "orders@dairy.example".to_owned(), ..supplier() };
        stock.put_supplier(known).await.expect("saved");
        assert!(refusal().await.contains("mail server"));
        assert!(!admin.page(&address(&order)).await.contains("orders@dairy.example"));

        let delivery = enter(&stock, document(StockDocumentKind::Delivery, "S1", at("08:00"), &lines)).await;
        assert_eq!(status(&admin, &format!("{}&format=pdf", address(&delivery))).await, 422);
        shop.close().await;
    });
}
