//! Set Retail 10 reports, as an ERP reads them from files.

mod calls;
mod catalogue;

use std::collections::BTreeSet;
use std::fs;

use exchange::batch::ExportPeriod;
use exchange::format::IncomingKind;
use serde_json::{Value, json};

use crate::dom::{self, Node};
use crate::office::{self, ExchangeRig};
use crate::trade::{self, DAY, Sums, minor};

const FORMAT: &str = "set-retail";

fn text<'a>(node: &'a Node, name: &str) -> &'a str {
    node.attribute(name).unwrap_or_else(|| panic!("no {name} in {node:?}"))
}

fn sums(purchase: &Node) -> Sums {
    let sign = if text(purchase, "operationType") == "true" { 1 } else { -1 };
    let money = |node: &Node, name: &str| sign * minor(text(node, name));
    let of_lines = |name| purchase.descendants("position").into_iter().map(|line| money(line, name)).sum();
    let paid = purchase.descendants("payment").into_iter().map(|payment| match text(payment, "typeClass") {
        "CashChangePaymentEntity" => -money(payment, "amount"),
        _ => money(payment, "amount"),
    });
    let total = of_lines("amount");
    let discount = of_lines("discountValue");
    assert_eq!((total, discount), (money(purchase, "amount"), money(purchase, "discountAmount")));
    Sums { total, vat: of_lines("ndsSum"), discount, paid: paid.sum() }
}

pub(crate) fn read_back(file: &[u8]) -> Vec<Sums> {
    documents_of(file).iter().map(sums).collect()
}

fn documents_of(file: &[u8]) -> Vec<Node> {
    let root = dom::parse(file);
    assert_eq!(text(&root, "count"), root.children.len().to_string());
    root.children
}

fn report(stream: &'static str, options: Value) -> Vec<Node> {
    documents_of(&office::write_stream(FORMAT, options, stream, &trade::documents()))
}

fn property<'a>(node: &'a Node, key: &str) -> Option<&'a str> {
    node.all("plugin-property").find(|property| text(property, "key") == key)?.attribute("value")
}

#[test]
fn a_z_report_equals_the_documents_of_its_shift() {
    let options = json!({ "shops": { "Main & Co": 7 } });
    let reports = report("zreports", options.clone());
    assert_eq!(reports.iter().map(|z| z.text_of("shopNumber")).collect::<Vec<_>>(), ["12", "12", "7"]);
    for z in &reports {
        let shift = ["shopNumber", "cashNumber", "shiftNumber"].map(|name| z.text_of(name));
        let total = |stream, amount: fn(&Node) -> i64| {
            let mut documents = report(stream, options.clone());
            documents.retain(|document| ["shop", "cash", "shift"].map(|name| text(document, name)) == shift);
            let numbers: BTreeSet<_> = documents.iter().map(|document| text(document, "number")).collect();
            assert_eq!(numbers.len(), documents.len());
            documents.iter().map(amount).sum::<i64>()
        };
        let stated = |name| minor(z.text_of(name));
        let net = stated("amountByPurchaseFiscal") - stated("amountByReturnFiscal");
        assert_eq!(total("purchases", |purchase| sums(purchase).total), net);
        assert_eq!(total("introductions", |cash| minor(text(cash, "amount"))), stated("amountCashIn"));
        assert_eq!(total("withdrawals", |cash| minor(text(cash, "amount"))), stated("amountCashOut"));
    }
}

#[test]
fn purchases_name_their_sales_cards_and_gross_prices() {
    let purchases = report("purchases", json!({ "tenders": { "qr": "FastPayment" } }));
    let identity = |node| ["shop", "cash", "shift", "number", "saletime"].map(|name| text(node, name));
    assert_eq!(identity(&purchases[0]), ["12", "1", "1", "1", "2026-03-14T09:08:07.125+03:00"]);
    assert_eq!(text(&purchases[0], "operDay"), "2026-03-14+03:00");
    assert_eq!(identity(purchases[1].child("original-purchase").unwrap()), identity(&purchases[0]));

    let first = |index: usize, name| purchases[index].descendants(name)[0];
    assert_eq!(property(first(6, "position"), "gift.card.number"), Some(trade::GIFT_CARD));
    assert_eq!((text(first(6, "position"), "nds"), text(first(6, "payment"), "typeClass")), ("-1", "FastPayment"));
    assert_eq!(property(first(7, "payment"), "card.number"), Some(trade::GIFT_CARD));
    assert_eq!(first(8, "discountCard").text, trade::CUSTOMER_CARD);

    // Three milks at 89.90, with 10 % inside and on top.
    let prices = |index| ["cost", "costWithDiscount", "amount"].map(|name| text(first(index, "position"), name));
    assert_eq!((prices(3), prices(37)), (["89.90", "89.90", "269.70"], ["98.89", "98.89", "296.67"]));
}

#[test]
fn options_choose_what_is_exported() {
    let purchases = report("purchases", json!({ "cancelled": true }));
    let cancelled = purchases.iter().filter(|purchase| purchase.attribute("status") == Some("CANCELLED"));
    assert_eq!((purchases.len(), cancelled.count()), (53, 3));
    assert!(report("zreports", json!({ "reports": ["purchases"] })).is_empty());
    for options in [json!({ "reports": ["sales"] }), json!({ "shops": { "A": 1, "B": 1 } }), json!({ "shop": 1 })] {
        assert!(exchange::formats::make(FORMAT, options.as_object().unwrap().clone()).is_err(), "{options}");
    }
}

#[test]
fn a_request_names_days_shops_and_tills() {
    let folder = tempfile::tempdir().unwrap();
    let format = exchange::formats::make(FORMAT, Default::default()).unwrap();
    let read = |request: &str| {
        let file = folder.path().join("reports.request");
        fs::write(&file, request).unwrap();
        format.incoming(&file).ok()
    };
    let stores = ["S-1", "4", "5"].map(String::from).to_vec();
    let period = ExportPeriod { from: DAY, to: DAY.succ_opt().unwrap(), stores, tills: vec![2] };
    let request = "\u{feff}shopsRange: S-1, 4-5\r\ncash: 2\r\ndateRange: 14.03.2026-15.03.2026\r\nreport: purchases";
    assert_eq!(read(request), Some(IncomingKind::Resend(period)));
    for bad in ["dateRange: 15.03.2026-14.03.2026", "cash: x", "shopsRange: 1-4000000000", "shops: 1"] {
        assert_eq!(read(&format!("date: 14.03.2026\n{bad}")), None, "{bad}");
    }
}

#[actix::test]
async fn goods_reports_and_requests_travel_through_the_usual_folders() {
    let folder = tempfile::tempdir().unwrap();
    let path = |name| folder.path().join(name);
    fs::create_dir_all(path("reports/source")).unwrap();
    fs::create_dir_all(path("products/source")).unwrap();
    let office = ExchangeRig::new(json!({ "format": FORMAT, "from": folder.path(), "to": path("reports") })).await;
    office.record(&trade::documents()).await;
    let collect = |prefix: &str| -> usize {
        let files = fs::read_dir(path("reports")).unwrap().map(Result::unwrap);
        let files = files.filter(|file| file.file_name().to_string_lossy().starts_with(prefix));
        let take = |file: fs::DirEntry| {
            let count = documents_of(&fs::read(file.path()).unwrap()).len();
            fs::remove_file(file.path()).unwrap();
            count
        };
        files.map(take).sum()
    };
    office.partner.send().await.unwrap();
    assert_eq!(["purchases", "cash_in", "cash_out", "zreports"].map(collect), [50, 3, 6, 3]);

    let goods = path("products/source/catalog-goods_1.xml");
    let request = path("reports/source/reports.request");
    fs::write(&goods, catalogue::ONE_PRICE).unwrap();
    fs::write(&request, "shop: 12\ncash: 2\ndateRange: 14.03.2026-14.03.2026\nreport: purchases").unwrap();
    office.partner.receive().await.unwrap();
    office.partner.send().await.unwrap();
    assert_eq!((office.imported().len(), collect("purchases")), (1, 17));
    assert!(!goods.exists() && !request.exists());
}
