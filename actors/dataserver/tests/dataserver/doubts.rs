//! Rival columns, ignored columns, damaged numbers and currencies: nothing doubtful goes in without a word.

use dataserver::requests::ImportSubject::Items;
use imports::{FileOptions, FilePhase, ImportStep};

use crate::other_systems::imports_as;
use crate::{at_hq, notes};

#[tokio::test]
async fn rival_columns_are_a_question_and_nothing_is_saved() {
    at_hq(async |hq| {
        for (file, key) in [
            ("SKU,Name,Price [A],Price [B]\n1,Tea,2,3\n", "column:price"),
            ("SKU,Name,Price,Selling price\n1,Tea,2,3\n", "column:price"),
            ("Код;Товар;Цена;Розница\n1;Чай;2;3\n", "column:price"),
            ("name,price,code,code\nTea,2,A,B\n", "column:code"),
        ] {
            let report = hq.import(file.as_bytes(), true).await;
            assert_eq!(report.phase, FilePhase::Asking, "{file}");
            assert_eq!(report.questions[0].key, key, "{file}");
            assert_eq!(Vec::from_iter(report.questions[0].choices.iter().map(|it| &it.value)), ["#3", "#4"], "{file}");
            assert!(hq.step(Items, ImportStep::Apply).await.is_err());
        }
        assert_eq!(hq.items().await, []);

        let file = "Name,Price,Product code,Item code,UPC,EAN\nTea,2,A,B,036000291452,4600000000015\n";
        let report = hq.import(file.as_bytes(), false).await;
        assert_eq!(report.notes.iter().filter(|note| note.kind == "rival-columns").count(), 2);
        let item = hq.items().await.remove(0);
        assert_eq!([item.code.0, item.barcodes.join(" ")], ["B", "4600000000015"]);
    })
    .await;
}

#[tokio::test]
async fn rival_columns_are_judged_by_the_whole_file() {
    at_hq(async |hq| {
        let alike: String = (0..1_500).map(|number| format!("P{number},Tea,3,3,,\n")).collect();
        let file = |last: &str| format!("SKU,Name,Price [A],Price [B],UPC,EAN\n{alike}A,Jam,{last}\n");
        assert_eq!(hq.import(file("3,4,,").as_bytes(), false).await.phase, FilePhase::Asking);
        hq.load(file("3,3,,4600000000015")).await;
        assert_eq!(hq.items().await[0].barcodes, ["4600000000015"]);
    })
    .await;
}

#[tokio::test]
async fn the_answer_about_a_column_is_used_and_remembered() {
    at_hq(async |hq| {
        hq.import(b"SKU,Name,Price [A],Price [B]\n1,Tea,2,3\n", false).await;
        let options = FileOptions { answer: vec!["column:price=#4".to_owned()], ..FileOptions::default() };
        assert_eq!(hq.step(Items, ImportStep::ApplyWith(options)).await.unwrap().phase, FilePhase::Done);
        hq.load("SKU,Name,Price [A],Price [B]\n2,Jam,4,5\n").await;
        assert_eq!(Vec::from_iter(hq.items().await.iter().map(|item| item.price.to_string())), ["3.00", "5.00"]);
    })
    .await;
}

#[tokio::test]
async fn columns_that_differ_in_meaning_or_agree_need_no_question() {
    for file in [
        "Артикул;Код;Товар;Цена\nX;1;Tea;3\n",
        "Item code,code,Title,Name,MSRP,Price\nX,1,Other,Tea,9,3\n",
        "SKU,Name (en),Name (fr),Price,Selling price\n1,Tea,Thé,,3\n",
        "SKU,Name,Price,Selling price\n1,Tea,3,3\n",
        "SKU,Name,Price (trade),Price (retail)\n1,Tea,2,3\n",
    ] {
        at_hq(async |hq| {
            hq.load(file).await;
            let item = hq.items().await.remove(0);
            assert_eq!(format!("{} {} {}", item.code, item.name, item.price), "1 Tea 3.00", "{file}");
        })
        .await;
    }
}

#[tokio::test]
async fn an_ignored_column_of_prices_or_taxes_is_a_warning_once_it_has_a_value() {
    at_hq(async |hq| {
        let plain: String = (0..300).map(|number| format!("P{number},Tea,3,20,0.00,0,No,,x,1\n")).collect();
        let header = "SKU,Name,Price,VAT,Discount %,Markup,Open price?,Eco tax,Private,Compare at price";
        let file = format!("{header}\n{plain}Z,Jam,3,20,15,0,Yes,Levy,x,4\n");
        let report = hq.load(&file).await;
        assert_eq!(notes(&report), ["unread-price: Discount %; Open price?", "unread-tax: Eco tax"]);
        assert!(report.notes.iter().all(|note| note.is_warning));

        let map = ["Discount %=", "Open price?=", "Eco tax="].map(String::from).into();
        let report = hq.step(Items, hq.file(&file, FileOptions { map, ..FileOptions::default() })).await.unwrap();
        assert!(report.notes.is_empty(), "{:?}", notes(&report));
    })
    .await;
}

#[tokio::test]
async fn a_row_whose_cells_are_names_of_columns_is_not_the_header() {
    imports_as(
        "handle,sku,name,variant_option_one_name,retail_price,outlet_tax_A,outlet_tax_B,outlet_tax_C,outlet_tax_D\n\
         cap,C1,Cap,,5,,,,\nmug,M1,Mug,Title,4,Sales Tax,Sales Tax,Sales Tax,Sales Tax\n",
        &["C1|Cap|5.00|none|pc||", "M1|Mug|4.00|none|pc||"],
        &["no-vat none: C1", "unknown-rate none: M1", "unread-tax: outlet_tax_B; outlet_tax_C; outlet_tax_D"],
    )
    .await;
}

#[tokio::test]
async fn a_damaged_id_or_barcode_of_an_export_is_not_used() {
    imports_as(
        "System ID,UPC,EAN,Custom SKU,Item,Price\n3.2E+11,,,,Bell,1\n3.2E+11,3.2E+11,,,Lamp,2\n\
         3.2E+11,036000291452,,,Pump,3\n3.2E+11,3.2E+11,4600000000015,T1,Tyre,4\n",
        &[
            "036000291452|Pump|3.00|none|pc||036000291452",
            "Bell|Bell|1.00|none|pc||",
            "Lamp|Lamp|2.00|none|pc||",
            "T1|Tyre|4.00|none|pc||4600000000015",
        ],
        &[
            "damaged-id: Bell; Lamp; 036000291452",
            "left-out: Lamp: 3.2E+11; T1: 3.2E+11",
            "no-vat none: Bell; Lamp; 036000291452; T1",
        ],
    )
    .await;
}

#[tokio::test]
async fn a_damaged_number_never_becomes_a_code_or_a_barcode() {
    at_hq(async |hq| {
        for file in [
            "Код;Товар;Характеристика;Цена\n4,6E+12;Шарф;синий;5\n",
            "Name,Price\n4.6E+12,5\n",
            "code,name,price,pack_barcodes\nA,Tea,5,4.6E+12 x 12\n",
        ] {
            let report = hq.import(file.as_bytes(), false).await;
            assert!(report.phase == FilePhase::Refused && report.bad[0].to_string().contains("6E+12"), "{report:?}");
        }
    })
    .await;
}

#[tokio::test]
async fn any_currency_is_read_while_the_business_has_none() {
    at_hq(async |hq| {
        let header = "SKU,Item Name,Selling Price,Tax Percentage";
        hq.load(format!("{header}\nA,Tea,ARS 2625.00,21.000000\nB,Jam,\"1,200.50 ARS\",10.500000\nC,Gum,R$3,0\n"))
            .await;
        let read = Vec::from_iter(hq.items().await.iter().map(|item| format!("{} {}", item.price, item.vat)));
        assert_eq!(read, ["2625.00 21", "1200.50 10.5", "3.00 0"]);
        assert_eq!(
            hq.import(format!("{header}\nD,Nut,12 PCS,0\nE,Egg,ARS -1,0\n").as_bytes(), false).await.bad_rows,
            2
        );
    })
    .await;
}

#[tokio::test]
async fn prices_and_names_under_unknown_headings_are_asked_for_and_cents_are_not_taken_for_dollars() {
    at_hq(async |hq| {
        let open = |report: &imports::ImportReport| {
            let question = report.questions.iter().find(|question| question.is_open()).unwrap();
            format!("{} {}", question.key, question.choices[0].label)
        };
        let answering = async |answers: &[&str]| {
            let options = FileOptions { answer: answers.iter().map(ToString::to_string).collect(), ..Default::default() };
            hq.step(Items, ImportStep::ApplyWith(options)).await.unwrap()
        };
        let file = "Upc,Department,qty,size,cents,Name\n036000291452,Whiskey,1,750,7799,Rye\n,Wine,2,375,-,Port\n,Wine,2,375,900,Red\n,Wine,2,375,9000,Rose\n,Wine,2,375,9500,Sec\n";
        assert_eq!(open(&hq.import(file.as_bytes(), false).await), "column:price cents");
        assert_eq!(open(&answering(&["column:price=#5"]).await), "price-unit 90.00");
        assert_eq!(answering(&["column:price=#5", "price-unit=minor"]).await.phase, FilePhase::Done);
        let items = hq.items().await;
        assert_eq!([items[0].price.to_string(), items[1].price.to_string()], ["77.99", "0.00"]);
        assert!(items[1].open_price.is_some());

        let nameless = hq.import(b"SKU,Kind,Wording,Price\nA,Food,Green tea,2\nB,Food,Plum jam,3\n", false).await;
        assert_eq!(open(&nameless), "column:name Wording");
        assert_eq!(hq.load("Name,Department,Shelf\nRye,Spirits,12\n").await.updated, 1, "a known item needs no price");
    })
    .await;
}
