//! Tax classes: their checks, and the ways in which files name them.

use dataserver::requests::{PutTillSettings, SettingsKey};
use serde_json::{Value, json};

use crate::{Hq, at_hq, notes};

pub(crate) async fn put_classes(hq: &Hq, classes: Value) -> Result<(), String> {
    let key = SettingsKey { section: "tax".to_owned(), store: None };
    let json = json!({"price_vat": "added", "classes": classes}).to_string();
    hq.ask(PutTillSettings { key, json }).await.map(drop).map_err(|error| error.to_string())
}

fn class(id: &str, name: &str, taxes: &[[&str; 2]]) -> Value {
    let taxes = taxes.iter().map(|[name, rate]| json!({"name": name, "rate": rate}));
    json!({"id": id, "name": name, "taxes": Value::from_iter(taxes)})
}

async fn in_new_york(hq: &Hq) {
    let taxed = class("taxed", "Taxable", &[["State", "4"], ["City", "4.5"], ["MCTD", "0.375"]]);
    let classes = json!([taxed, class("food", "Food", &[]), class("reduced", "Reduced", &[["State", "4"]])]);
    put_classes(hq, classes).await.unwrap();
}

/// The code, the class and the rate of each item.
async fn taxes(hq: &Hq) -> Vec<String> {
    let items = hq.items().await.into_iter();
    items
        .map(|item| format!("{} {} {}", item.code, item.tax_class.map_or("-".to_owned(), |id| id.0), item.vat))
        .collect()
}

#[tokio::test]
async fn classes_are_refused_with_the_cause() {
    at_hq(async |hq| {
        for (classes, cause) in [
            (json!([class("a", "A", &[["Tax", "800"]])]), "\"800\" is not a VAT rate"),
            (json!([class("a", "A", &[["Tax", "8.87501"]])]), "at most four decimals"),
            (json!([class("a", "A", &[["Tax", "none"]])]), "the tax \"Tax\" needs a rate"),
            (json!([class("a", "A", &[["One", "60"], ["Two", "60"]])]), "add up to 120 %"),
            (json!([class("a", "A", &[["Tax", "1"], ["TAX", "2"]])]), "is in this class twice"),
            (json!([class("a", "A", &[]), class("a", "B", &[])]), "two tax classes \"a\""),
            (json!([class("a", "Food", &[]), class("b", "food", &[])]), "two tax classes \"food\""),
            (json!([class("a", "", &[])]), "classes.name: it is empty"),
        ] {
            let refusal = put_classes(hq, classes).await.unwrap_err();
            assert!(refusal.contains(cause), "{refusal}");
        }
    })
    .await;
}

#[tokio::test]
async fn a_column_of_tax_holds_rates_names_or_yes_and_no() {
    at_hq(async |hq| {
        in_new_york(hq).await;
        let file = "SKU,Name,Price,Tax\nA,Soda,1.99,8.875\nB,Towels,10,8.25\nC,Bananas,0.69,0\nD,Coat,200,reduced\n\
                    E,Gum,1,Yes\nF,Milk,2,no\nG,Soap,3,\n";
        let view = hq.load(file).await;
        let expected = [
            "A taxed 8.875",
            "B - 8.25",
            "C food none",
            "D reduced 4",
            "E taxed 8.875",
            "F food none",
            "G taxed 8.875",
        ];
        assert_eq!(taxes(hq).await, expected);
        let noted = ["no-tax Taxable: E; G", "no-tax-class 8.25: B", "tax-class Food: C; F", "tax-class Taxable: A"];
        assert_eq!(notes(&view), noted);
        assert_eq!(hq.load(file).await.changed, 0);

        let view = hq.import(b"SKU,Name,Price,Tax\nH,Tea,1,Luxury\nI,Jam,1,1\n", false).await;
        let bad = serde_json::to_string(&view.bad).unwrap();
        assert!(bad.contains("there are: Taxable, Food, Reduced") && bad.contains("may mean yes or 1 %"), "{bad}");
    })
    .await;
}

#[tokio::test]
async fn a_column_for_each_tax_leads_to_the_class_with_those_taxes() {
    at_hq(async |hq| {
        in_new_york(hq).await;
        let file = "Token,Item Name,SKU,Price,Tax - MCTD (0.375%),Tax - State (4%),Tax - City (4.5%)\n\
                    T1,Soda,A,1.99,Y,Y,Y\nT2,Coat,B,200,N,Y,N\nT3,Bread,C,3,N,N,N\nT4,Shoes,D,90,Y,Y,N\n";
        let view = hq.load(file).await;
        assert_eq!(taxes(hq).await, ["A taxed 8.875", "B reduced 4", "C food none", "D - 4.375"]);
        assert!(notes(&view).contains(&"no-tax-class 4.375: D".to_owned()), "{:?}", notes(&view));
        assert_eq!(hq.load(file).await.changed, 0);
    })
    .await;
}

#[tokio::test]
async fn variations_take_the_class_of_their_product_and_an_export_comes_back_unchanged() {
    at_hq(async |hq| {
        hq.load("code,name,price,vat\nOLD,Old stock,5.00,4\n").await;
        in_new_york(hq).await;
        hq.load(
            "ID,Type,SKU,Name,Regular price,Tax status,Tax class,Parent\n5,variable,,Sock,,taxable,reduced-rate,\n\
             6,variation,A,Sock - Red,3,taxable,parent,id:5\n7,simple,B,Soap,2,taxable,,\n8,simple,C,Egg,1,none,,\n",
        )
        .await;
        assert_eq!(taxes(hq).await, ["A reduced 4", "B taxed 8.875", "C food none", "OLD - 4"]);
        let file = tempfile::NamedTempFile::new().unwrap();
        let export =
            dataserver::export::items(&hq.database.reader, sheets::write::SheetFormat::Csv, file.reopen().unwrap());
        export.await.unwrap();
        assert_eq!(hq.load(std::fs::read(file.path()).unwrap()).await.changed, 0);
    })
    .await;
}
