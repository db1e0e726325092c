//! The form of a draft: packs, what an invoice said about a line, and too little stock.

use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use reqwest::Method;
use sandbox::books::{document, pieces};
use sandbox::in_system;
use sandbox::stock_room::{at, enter, open};
use sandbox::visitor::Visitor;
use serde_json::{Value, json};

const CASE: &str = "4600000000169";

/// The fields of a draft's form, as a browser would send them.
pub(super) struct DraftForm {
    address: String,
    fields: Vec<(String, String)>,
}

fn attribute<'a>(tag: &'a str, name: &str) -> Option<&'a str> {
    tag.split_once(&format!(" {name}=\""))?.1.split('"').next()
}

impl DraftForm {
    pub(super) async fn open(visitor: &Visitor, id: i64) -> DraftForm {
        let address = format!("/stock/document?id={id}");
        let page = visitor.page(&address).await;
        let form = page.split("<form").find(|form| form.contains("name=\"version\"")).expect("the form");
        let mut fields = Vec::<(String, String)>::new();
        for tag in form.split("</form>").next().expect("its end").split('<') {
            let value = attribute(tag, "value").unwrap_or_default().to_owned();
            let is_unticked = tag.contains("type=\"checkbox\"") && !tag.contains(" checked");
            if tag.starts_with("option") && tag.contains(" selected") {
                fields.last_mut().expect("its list").1 = value;
            } else if (tag.starts_with("input") || tag.starts_with("select")) && !is_unticked {
                fields.push((attribute(tag, "name").expect("a name").to_owned(), value));
            }
        }
        DraftForm { address, fields }
    }

    /// Types into the row with this index. Rows beyond the page's are added, as a program may.
    pub(super) fn row(mut self, index: usize, cells: &[(&str, &str)]) -> DraftForm {
        let count = |fields: &[(String, String)], name: &str| fields.iter().filter(|(own, _)| own == name).count();
        let rows = count(&self.fields, "lines.item").max(index + 1);
        let shown = self.fields.iter().map(|(name, _)| name.clone()).filter(|name| name.starts_with("lines."));
        for name in Vec::from_iter(shown.chain(cells.iter().map(|(column, _)| format!("lines.{column}")))) {
            let missing = rows - count(&self.fields, &name);
            self.fields.extend(std::iter::repeat_n((name, String::new()), missing));
        }
        for (column, text) in cells {
            let mut inputs = self.fields.iter_mut().filter(|(name, _)| *name == format!("lines.{column}"));
            inputs.nth(index).expect(column).1 = (*text).to_owned();
        }
        self
    }

    pub(super) fn with(mut self, name: &str, text: &str) -> DraftForm {
        self.fields.retain(|(known, _)| known != name);
        self.fields.push((name.to_owned(), text.to_owned()));
        self
    }

    /// The error is the page of a refusal.
    pub(super) async fn press(self, visitor: &Visitor, button: &str) -> Result<String, String> {
        let fields = self.fields.iter().map(|(name, text)| (name.as_str(), text.as_str()));
        visitor.post(&self.address, &Vec::from_iter(fields.chain([("do", button)]))).await
    }
}

/// Returns these columns of each row of a table, with a space between them.
pub(super) async fn cells(visitor: &Visitor, path: &str, columns: &[&str]) -> Vec<String> {
    let table = visitor.json(&format!("{path}&format=json")).await;
    let text = |cell: &Value| cell.as_str().map_or_else(|| cell.to_string(), str::to_owned);
    let row = |row: &Value| Vec::from_iter(columns.iter().map(|column| text(&row[column]))).join(" ");
    table.as_array().expect("rows").iter().map(row).collect()
}

pub(super) async fn send_document(visitor: &Visitor, document: Value) -> i64 {
    visitor.send_json(Method::POST, "/api/v1/stock/documents", &document).await["id"].as_i64().expect("an id")
}

#[test]
fn the_barcode_of_a_pack_counts_packs_at_the_price_of_a_pack_however_it_is_entered() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        shop.run(
            r#"{"do":"item","code":"COLA","name":"Cola","price":"60.00","vat":"22","barcodes":["4600000000152","4600000000169"]}
{"do":"prices","name":"Packs","rows":[{"item":"COLA","price":"600.00","pack":{"barcode":"4600000000169","pieces":12}}]}"#,
        )
        .await;
        let draft = async |kind| stock.save("test", document(kind, "S1", at("09:00"), &[])).await.expect("a draft").id;
        let lines = async |id: i64, columns: &[&str]| cells(&admin, &format!("/stock/document?id={id}"), columns).await;
        let columns = ["item", "expected", "received", "damaged", "price", "amount"];

        let typed = draft(StockDocumentKind::Delivery).await;
        let form = DraftForm::open(&admin, typed)
            .await
            .row(0, &[("item", CASE), ("quantity", "3"), ("expected", "4"), ("damaged", "1"), ("price", "18.00")])
            .row(1, &[("item", CASE), ("quantity", "200"), ("price", "10.00")])
            .row(2, &[("item", "2200456012505"), ("price", "500.00")]);
        form.press(&admin, "save").await.expect("saved");
        // The price of a piece is rounded, and that of weighed goods is not divided.
        let expected = ["COLA 48 36 12 1.50 36.00", "COLA 2400 2400 0 0.833 2000.00", "CHEESE  1.25 0 500.00 625.00"];
        assert_eq!(lines(typed, &columns).await, expected);
        DraftForm::open(&admin, typed).await.press(&admin, "post").await.expect("posted");
        assert_eq!(lines(typed, &columns).await, expected);

        let line = json!({ "item": CASE, "quantity": "3", "expected": "4", "damaged": "1", "price": "10.00" });
        let sent =
            send_document(&admin, json!({ "kind": "delivery", "store": "S1", "party": "1", "lines": [line] })).await;
        assert_eq!(lines(sent, &columns).await, ["COLA 48 36 12 0.833 20.00"]);
        let scan = |id, quantity, is_damaged| json!({ "id": id, "document": sent, "code": CASE, "quantity": quantity, "is_damaged": is_damaged });
        admin
            .send_json(Method::POST, "/api/v1/stock/scans", &json!([scan("a", "3", false), scan("b", "1", true)]))
            .await;
        assert_eq!(lines(sent, &columns).await, ["COLA 48 48 12 0.833 30.00"]);

        // The sum of an order stays exact when its quantity changes, and passes to its delivery.
        let order = draft(StockDocumentKind::Order).await;
        let form =
            DraftForm::open(&admin, order).await.row(0, &[("item", CASE), ("quantity", "100"), ("price", "10.00")]);
        form.press(&admin, "save").await.expect("saved");
        DraftForm::open(&admin, order)
            .await
            .row(0, &[("quantity", "600")])
            .press(&admin, "post")
            .await
            .expect("posted");
        assert_eq!(lines(order, &["quantity", "expected", "amount"]).await, ["600 null 500.00"]);
        assert_eq!(stock.receive("test", order).await.expect("a draft").amount().to_string(), "500.00");
        shop.close().await;
    });
}

#[test]
fn a_line_keeps_what_its_invoice_said_through_every_correction_and_stands_once() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        let imported = |article: &str| DocumentLine {
            expected: Some(pieces(2)),
            price: "24.00".parse().ok(),
            billed: Some(pieces(2)),
            article: article.to_owned(),
            description: format!("<Case> of {article}"),
            ..DocumentLine::new(article, pieces(2))
        };
        let lines = vec![imported("X-1"), imported("X-2"), imported("X-3")];
        let draft = StockDocument { lines, ..document(StockDocumentKind::Delivery, "S1", at("09:00"), &[]) };
        let id = stock.save("test", draft).await.expect("a draft").id;
        let kept = async || {
            let lines = stock.document(id).await.expect("the draft").lines;
            Vec::from_iter(
                lines.iter().map(|it| format!("{} {:?} {}", it.item, it.billed == Some(pieces(2)), it.description)),
            )
        };

        let form = DraftForm::open(&admin, id)
            .await
            .row(0, &[("item", "")])
            .row(1, &[("item", "COFFEE"), ("quantity", "24"), ("expected", "24"), ("price", "2.00")])
            .row(3, &[("item", "MILK"), ("quantity", "two")]);
        let refused = form.press(&admin, "save").await.expect_err("no quantity");
        assert!(refused.contains("Line 3, Quantity") && refused.contains("value=\"two\""), "{refused}");
        assert_eq!(refused.matches("aria-invalid").count(), 1);
        let form = DraftForm::open(&admin, id)
            .await
            .row(0, &[("item", "")])
            .row(1, &[("item", "COFFEE"), ("quantity", "24"), ("expected", "24"), ("price", "2.00")])
            .row(3, &[("item", "MILK"), ("quantity", "2")]);
        form.press(&admin, "save").await.expect("saved");
        assert_eq!(kept().await, ["COFFEE true <Case> of X-2", "X-3 true <Case> of X-3", "MILK false "]);
        let page = admin.page(&format!("/stock/document?id={id}")).await;
        assert!(page.contains("2\u{a0}×\u{a0}12") && !page.contains("<Case>"), "{page}");
        assert_eq!(page.matches("of X-2").count(), 1);

        // A program's form does not name its lines.
        let mut form = vec![("do", "post"), ("version", "2"), ("supplier", "1")];
        for [item, quantity] in [["COFFEE", "24"], ["BREAD", "12"], ["MILK", "3"]] {
            form.extend([("lines.item", item), ("lines.quantity", quantity), ("lines.price", "4.00")]);
        }
        admin.submit(&format!("/stock/document?id={id}"), &form).await;
        assert_eq!(kept().await, ["COFFEE true <Case> of X-2", "BREAD true <Case> of X-3", "MILK false "]);
        assert_eq!(stock.document(id).await.expect("posted").lines[1].article, "X-3");
        assert!(admin.page(&format!("/stock/document?id={id}")).await.contains("2\u{a0}×\u{a0}6"));
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn the_page_asks_before_it_takes_out_more_than_there_is_and_programs_are_not_asked() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        stock.add_warehouse("W").await.expect("a warehouse");
        enter(&stock, document(StockDocumentKind::Delivery, "S1", at("09:00"), &[("MILK", 110, "50.00")])).await;
        let milk = async || cells(&admin, "/stock?store=S1&q=milk", &["quantity"]).await;
        let draft = async |kind| {
            let mut draft = document(kind, "S1", at("09:00"), &[]);
            if kind == StockDocumentKind::Transfer {
                draft.party = "W".to_owned();
            }
            stock.save("test", draft).await.expect("a draft").id
        };

        for kind in [StockDocumentKind::Transfer, StockDocumentKind::WriteOff, StockDocumentKind::SupplierReturn] {
            let id = draft(kind).await;
            let line = [("item", "MILK"), ("quantity", "60")];
            let asked = DraftForm::open(&admin, id).await.row(0, &line).row(1, &line).press(&admin, "post").await;
            assert!(asked.expect_err("too much").contains("Milk: 120 to take, 110 in stock"));
            DraftForm::open(&admin, id).await.press(&admin, "post").await.expect_err("the box is not ticked");
            assert_eq!(milk().await, ["110"]);
            DraftForm::open(&admin, id)
                .await
                .with("is_shortage_right", "true")
                .press(&admin, "post")
                .await
                .expect("posted");
            assert_eq!(milk().await, ["-10"]);
            stock.reverse("test", id).await.expect("reversed");
        }

        // All that there is may leave, and a correction does not compete with its original.
        let id = draft(StockDocumentKind::WriteOff).await;
        let form = DraftForm::open(&admin, id).await.row(0, &[("item", "MILK"), ("quantity", "110")]);
        form.press(&admin, "post").await.expect("posted");
        let correction = stock.correct("test", id).await.expect("a draft").id;
        let form =
            DraftForm::open(&admin, correction).await.with("at", "2026-06-01T09:05").row(0, &[("quantity", "100")]);
        form.press(&admin, "post").await.expect("posted");

        let id = draft(StockDocumentKind::WriteOff).await;
        let form = [("do", "post"), ("version", "1"), ("lines.item", "MILK"), ("lines.quantity", "500")];
        admin.submit(&format!("/stock/document?id={id}"), &form).await;
        let lines = json!([{ "item": "MILK", "quantity": "500" }]);
        send_document(&admin, json!({ "kind": "write_off", "store": "S1", "state": "posted", "lines": lines })).await;
        assert_eq!(milk().await, ["-990"]);
        shop.close().await;
    });
}

#[test]
fn the_page_asks_about_an_old_date_unless_a_correction_keeps_it() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        let long_ago = "2026-01-15T09:00:00+03:00".parse().expect("a time");
        let delivery = document(StockDocumentKind::Delivery, "S1", long_ago, &[("MILK", 10, "50.00")]);
        let id = stock.save("test", delivery).await.expect("a draft").id;
        let refusal = DraftForm::open(&admin, id).await.press(&admin, "post").await.expect_err("it asks");
        assert!(refusal.contains("more than 60 days ago"), "{refusal}");
        DraftForm::open(&admin, id)
            .await
            .with("is_date_right", "true")
            .press(&admin, "post")
            .await
            .expect("it is posted");

        let correction = stock.correct("test", id).await.expect("a draft").id;
        let form = async || DraftForm::open(&admin, correction).await.row(0, &[("price", "51.00")]);
        let refusal = form().await.with("at", "2025-01-15T09:00").press(&admin, "post").await.expect_err("it asks");
        assert!(refusal.contains("more than 60 days ago"), "{refusal}");
        form().await.press(&admin, "post").await.expect("it is posted");
        assert_eq!(stock.document(correction).await.expect("the correction").lines[0].amount().to_string(), "510.00");
        shop.close().await;
    });
}
