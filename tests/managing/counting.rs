//! Count sheets, margins by supplier, long stock lists, and lines that are not in the catalogue.

use domain::ids::ItemCode;
use domain::item::Item;
use domain::money::Money;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use domain::vat::VatRate;
use sandbox::books::{document, pieces};
use sandbox::in_system;
use sandbox::management::between;
use sandbox::stock_room::{at, enter, open};

use super::console::{says, trading_chain, words};

#[test]
#[ignore = "slow"]
fn a_count_sheet_lists_what_is_left_and_counts_each_item_once() {
    in_system(async {
        let mut shop = trading_chain().await;
        let owner = shop.visitor("admin").await;
        let stock = shop.chain().hq().unwrap().stock();
        let supplier = stock.document(1).await.unwrap().party;
        let id = stock.save("admin", StockDocument::new(StockDocumentKind::Count, "S1")).await.unwrap().id;
        let sheet = format!("/stock/document?id={id}&view=sheet");
        for filter in ["group=Dairy".to_owned(), format!("supplier={supplier}")] {
            assert!(!says(&owner, &format!("{sheet}&{filter}"), &["MILK"]).await.contains("BREAD"));
        }

        let counts = |milk| {
            [
                ("do", "add_counts"),
                ("lines.item", "BREAD"),
                ("lines.quantity", ""),
                ("lines.item", "MILK"),
                ("lines.quantity", milk),
            ]
        };
        assert!(owner.post(&sheet, &counts("seven")).await.unwrap_err().contains("value=\"seven\""));
        owner.submit(&sheet, &counts("7")).await;
        assert!(owner.post(&sheet, &counts("7")).await.unwrap_err().contains("has been counted meanwhile"));
        assert_eq!(stock.document(id).await.unwrap().quantities(), [("MILK", pieces(7))].into());
        assert!(!says(&owner, &sheet, &["BREAD"]).await.contains("MILK"));

        let mut count = stock.document(id).await.unwrap();
        count.lines.push(DocumentLine { quantity: pieces(100), ..count.lines[0].clone() });
        stock.save("admin", count).await.unwrap();
        says(&owner, &format!("/stock/document?id={id}&view=differences"), &[" 107 "]).await;

        // The page of all stores names the first day in words, and its file as programs know it.
        stock.add_warehouse("W1").await.unwrap();
        says(&owner, "/stock", &["1 Jun 2026"]).await;
        assert!(owner.page("/stock?format=csv").await.contains("2026-06-01"));

        let report = "/reports/stock_margin?from=2026-01-01&to=2026-12-31";
        says(&owner, report, &["MILK"]).await;
        let by_store = words(&owner, &format!("{report}&by=store")).await;
        let by_supplier = words(&owner, &format!("{report}&by=supplier")).await;
        let totals = |page: &str| Vec::from_iter(page.rsplit("Total ").next().unwrap().split(' ').take(4)).join(" ");
        assert_eq!(totals(&by_supplier), totals(&by_store));
        assert_eq!(
            by_store.matches(&totals(&by_store)).count(),
            2,
            "the only store has the total's percentage: {by_store}"
        );
        shop.close().await;
    });
}

#[test]
fn a_long_stock_list_sorts_as_a_whole_and_an_unknown_line_leads_to_a_new_item() {
    in_system(async {
        let (mut shop, stock, owner) = open().await;
        let codes = Vec::from_iter((1..=210).map(|number| format!("N{number:03}")));
        let item =
            |code: &String| Item::new(ItemCode(code.clone()), code.clone(), Money::from_minor(100), VatRate::None);
        shop.chain().put_items(codes.iter().map(item).collect()).await.unwrap();
        let lines = Vec::from_iter(codes.iter().zip(1..).map(|(code, count)| (code.as_str(), count, "1.00")));
        enter(&stock, document(StockDocumentKind::Delivery, "S1", at("09:00"), &lines)).await;
        for (query, first) in [("sort=-value", "N210"), ("sort=-quantity&offset=200", "N010"), ("after=N200", "N201")] {
            assert_eq!(
                between(&owner.page(&format!("/stock?store=S1&{query}")).await, "/stock/item?item=", "&"),
                first
            );
        }

        let draft = document(StockDocumentKind::Delivery, "S1", at("09:00"), &[("5012345678900", 1, "1.00")]);
        let id = stock.save("admin", draft).await.unwrap().id;
        let new_item = "/catalogue/edit?new_code=5012345678900";
        assert!(owner.page(&format!("/stock/document?id={id}")).await.contains(new_item));
        assert!(owner.page(new_item).await.contains("5012345678900</textarea>"));
        shop.close().await;
    });
}
