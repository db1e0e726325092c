//! Partial files, previews, undo, own mappings, the export, and files of cashiers.

use dataserver::requests::ImportSubject::{Cashiers, Items};
use dataserver::requests::{PutItems, RemoveItems};
use dataserver::{browse, export, pin};
use domain::item::{FIELDS, Item};
use domain::money::Price;
use imports::{FileOptions, FilePhase, ImportStep};
use messages::v1::catalogue::{ITEMS, OperatorRole};
use serde_json::json;
use sheets::write::SheetFormat;

use crate::{at_hq, item, notes};

const GOODS: &str = "code,name,price,vat,barcodes,group,marked,min_age\n\
                     007,Tea,50.00,10,036000291452,Grocery,,\n\
                     ALE,Ale,99.00,22,4600000000039|4600000000022,Drinks,yes,18\n\
                     RYE,Rye bread,40.00,10,4600000000015,Bakery,,\n";

fn preview() -> FileOptions {
    FileOptions { preview: true, ..FileOptions::default() }
}

fn priced(item: &Item, minor: i64) -> Item {
    Item { price: Price::from_minor(minor), ..item.clone() }
}

#[tokio::test]
async fn a_missing_column_leaves_its_field_alone_and_an_empty_cell_clears_it() {
    at_hq(async |hq| {
        hq.load(GOODS).await;
        let [tea, ale, rye] = hq.items().await.try_into().unwrap();
        for (file, price) in [
            ("code,name,price,vat\nALE,Ale,101,22\n", 10_100),
            ("code,price\nALE,102\n", 10_200),
            ("barcode,price\n4600000000022,103\n", 10_300),
            ("Назва;Ціна, грн\nale;104,50\n", 10_450),
        ] {
            hq.load(file).await;
            assert_eq!(hq.items().await, [tea.clone(), priced(&ale, price), rye.clone()], "{file}");
        }
        assert_eq!(browse::item(&hq.database.reader, "ALE").await.unwrap().unwrap().past_prices.len(), 4);
        let view = hq.load("code,min_age,barcodes\nALE,,\n007,,36000291452\n").await;
        assert_eq!(hq.items().await, [tea, Item { min_age: None, barcodes: Vec::new(), ..priced(&ale, 10_450) }, rye]);
        assert_eq!(notes(&view)[..2], ["cleared barcodes: ALE: 4600000000039|4600000000022", "cleared min_age: ALE"]);

        hq.load("code,barcodes\nALE,4600000000015\n").await;
        for (file, why) in [
            ("code,price\n7,1\n", "7 is not in the catalogue"),
            ("code,price\nALE,\n", "price: it is empty"),
            ("barcode,price\n4600000000015,1\n", "several items (ALE, RYE)"),
            ("code;barcodes\r\nALE;4,6E+12\r\n", "items.csv:2 barcodes: \"4,6E+12\""),
        ] {
            let view = hq.import(file.as_bytes(), false).await;
            assert!(view.phase == FilePhase::Refused && view.bad[0].to_string().contains(why), "{view:?}");
        }
    })
    .await;
}

#[tokio::test]
async fn a_preview_shows_changes_and_doubts_and_saves_nothing_until_applied() {
    at_hq(async |hq| {
        hq.load(GOODS).await;
        let file = "code,name,price,vat,barcodes,group,supplier\n\
                    7,Tea,55,10,36000291452,Grocery,Acme\n\
                    ALE,Ale,990,22,4600000000039|4600000000022,,Acme\n\
                    RYE,Rye bread,40,10,4600000000015,Bakery,Acme\n\
                    BUN,Bun,0,10,4600000000015,Bakery,Acme\n";
        let replaced = hq.step(Items, hq.file(file, preview())).await.unwrap();
        let view = hq.step(Items, hq.file(file, preview())).await.unwrap();
        assert_eq!((view.phase, view.new, view.updated, view.unchanged), (FilePhase::Previewed, 2, 1, 1));
        assert_eq!(
            notes(&view),
            [
                "cleared group: ALE",
                "price-jump: ALE Ale: 99.00 → 990.00",
                "shared-barcode: 7 (36000291452), 007 (036000291452); RYE (4600000000015), BUN (4600000000015)",
                "similar-code: 7, 007",
                "zero-price: BUN",
            ]
        );
        assert_eq!(json!(view.changes[1].fields[1]), json!({"field": "price", "old": "99.00", "new": "990.00"}));
        assert_eq!(json!(view.columns.all[6]), json!({"name": "supplier", "field": null}));
        assert!(hq.start_step(Items, Some(replaced.id), ImportStep::Apply).await.is_err());
        assert!(hq.step(Cashiers, ImportStep::Apply).await.is_err());
        assert_eq!(hq.versions(ITEMS).await, 3);

        let by_hand = priced(&hq.items().await[1], 7_900);
        hq.ask(PutItems { items: vec![by_hand.clone()] }).await.unwrap();
        let done = hq.step(Items, ImportStep::Apply).await.unwrap();
        assert_eq!((done.phase, done.changed, notes(&done)[1].as_str()), (FilePhase::Done, 3, "kept: ALE"));
        assert_eq!(hq.items().await[2], Item { group: None, ..by_hand });
        assert!(hq.step(Items, ImportStep::Apply).await.is_err());
    })
    .await;
}

#[tokio::test]
async fn undo_survives_a_restart_and_keeps_later_edits() {
    at_hq(async |hq| {
        hq.load(GOODS).await;
        let [tea, ale, rye] = hq.items().await.try_into().unwrap();
        let several_blocks: String = (0..2_100).map(|n| format!("Z{n},Z,1,\n")).collect();
        let file =
            format!("code,name,price,buy_back\nALE,Beer,1,yes\nNEW,New,1,\n{several_blocks}007,T,1,\nRYE,R,1,\n");
        hq.load(&file).await;
        assert_eq!(hq.load(&file).await.changed, 0);
        let edited: Vec<Item> = hq.items().await[1..3].iter().map(|item| priced(item, 500)).collect();
        hq.ask(PutItems { items: edited.clone() }).await.unwrap();
        hq.ask(RemoveItems { codes: vec![rye.code] }).await.unwrap();
        hq.restart().await;

        let view = hq.step(Items, ImportStep::Undo).await.unwrap();
        assert_eq!((view.phase, view.changed), (FilePhase::Undone, 2_102));
        assert_eq!(notes(&view), ["kept: RYE; ALE; NEW"]);
        assert_eq!(hq.items().await, [tea, priced(&ale, 500), edited[1].clone()]);
        assert!(hq.step(Items, ImportStep::Undo).await.unwrap_err().starts_with("Nothing to undo"));
    })
    .await;
}

#[tokio::test]
async fn an_own_mapping_is_remembered() {
    at_hq(async |hq| {
        let view = hq.step(Items, hq.file("Ref,Label,Price,Shelf\nA,Name of A,1,2\n", preview())).await.unwrap();
        assert_eq!((view.phase, view.columns.all.len()), (FilePhase::Failed, 4));
        let map = ["Ref=code", "#2=name", "Shelf=price"].map(String::from).into();
        hq.step(Items, ImportStep::Recheck(FileOptions { map, answer: vec!["vat=22".into()], ..preview() }))
            .await
            .unwrap();
        hq.step(Items, ImportStep::Apply).await.unwrap();
        hq.restart().await;
        hq.load("March list\nSHELF,Ref,Label,Price\n4,B,Name of B,3\n").await;
        hq.load("Ref,Label,Price,Shelf,Stock\nC,Name of C,5,6,7\n").await;
        assert_eq!(hq.items().await, [item("A", 200), item("B", 400), item("C", 600)]);
    })
    .await;
}

#[tokio::test]
async fn the_export_comes_back_unchanged() {
    let items: Vec<Item> = serde_json::from_value(json!([
        {"code": "0042", "name": "=1+1; \"Сыр\"", "price": "1.799", "vat": "0.2", "unit": "kg", "plu": 7, "group": "@x",
         "barcodes": ["036000291452", "4600000000015"], "marked": true, "min_age": 18, "discountable": false,
         "no_sale": "22:00-08:00", "deposit": "007", "tare": "1.250", "shelf_life_days": 30, "ingredients": "-a, b",
         "buy_back": true, "has_serial": true, "contents": "6 x 330 ml", "three_decimals": true, "least_price": "1.50",
         "excise": true, "excise_stamp": true, "customs_code": "0406900100",
         "pack_barcodes": ["4600000000169 x 12 = 20.00", "4600000000152 x 0.5"]},
        {"code": "CARD", "name": "'+Card", "price": "0", "vat": "none", "open_price": ["1", "5000"], "gift_card": true,
         "not_for_sale": true},
        {"code": "SODA", "name": "Soda", "price": "1.99", "vat": "8.875", "tax_class": "taxed", "service": true,
         "variant_of": "FIZZ", "base_name": "Fizz", "variant_options": ["Size: 0,5 l", "Time: 10:30"],
         "brand": "=Acme", "tags": ["new", "on ice"]},
    ]))
    .unwrap();
    for field in FIELDS {
        assert!(items.iter().any(|own| json!(own)[field.name] != json!(item("A", 1))[field.name]), "{}", field.name);
    }
    let untidy = Item { name: "Two  spaces\u{a0}#".into(), barcodes: vec!["a,b".into()], ..item("1E+5", 1) };
    for format in [SheetFormat::Csv, SheetFormat::Xlsx] {
        at_hq(async |hq| {
            let path = hq.folder.path().join("export");
            let class = json!({"id": "taxed", "name": "Taxed", "taxes": [{"name": "Sales tax", "rate": "8.875"}]});
            super::taxes::put_classes(hq, json!([class])).await.unwrap();
            hq.ask(PutItems { items: [items.clone(), vec![untidy.clone()]].concat() }).await.unwrap();
            let before = hq.items().await;
            export::items(&hq.database.reader, format, std::fs::File::create(&path).unwrap()).await.unwrap();
            let view = hq.load(std::fs::read(&path).unwrap()).await;
            assert_eq!((view.changed, view.unchanged), (0, 4));
            hq.ask(RemoveItems { codes: items.iter().map(|item| item.code.clone()).collect() }).await.unwrap();
            hq.load(std::fs::read(&path).unwrap()).await;
            assert_eq!(hq.items().await, before);
        })
        .await;
    }
}

#[tokio::test]
async fn search_finds_barcodes_and_names_with_odd_spaces() {
    at_hq(async |hq| {
        hq.load(GOODS).await;
        let honey =
            Item { name: "Мёд\u{a0}липовый  1 кг".into(), barcodes: vec!["B12345".into()], ..item("M", 1) };
        hq.ask(PutItems { items: vec![honey] }).await.unwrap();
        for (typed, code) in [
            ("мед липовый 1", "M"),
            ("B12345", "M"),
            ("rye\u{a0} bread", "RYE"),
            ("4 600000 000022", "ALE"),
            ("0036000291452", "007"),
        ] {
            let found = browse::items(&hq.database.reader, "", typed, None, 9).await.unwrap().items;
            assert_eq!(found.iter().map(|item| item.code.0.as_str()).collect::<Vec<_>>(), [code], "{typed}");
        }
    })
    .await;
}

#[tokio::test]
async fn cashiers_are_previewed_imported_and_undone() {
    at_hq(async |hq| {
        let all = async || browse::operators(&hq.database.reader, None, 9).await.unwrap();
        let import = async |file: &str| hq.step(Cashiers, hq.file(file, FileOptions::default())).await.unwrap();
        let file = "Табельный номер;ФИО;Должность;ПИН;Карта\n1;Анна;Старший кассир;04817;CARD-A\n2;Олег;кассир;9152;\n";
        let view = hq.step(Cashiers, hq.file(file, preview())).await.unwrap();
        let shown = json!(view.changes).to_string();
        assert!(view.new == 2 && ["04817", "CARD-A", "argon"].iter().all(|secret| !shown.contains(secret)), "{shown}");
        assert_eq!(all().await, []);
        hq.step(Cashiers, ImportStep::Apply).await.unwrap();
        let before = all().await;
        assert!(before[0].role == OperatorRole::SeniorCashier && pin::verify("04817", &before[0].pin_hash));
        assert_eq!(import(file).await.unchanged, 2);

        let bad = import("number,name,pin,card,role\n3,A,1,,\n4,B,,,\n5,C,4817,,boss\n2,D,,CARD-A,\n2,E,,,\n").await;
        assert_eq!((bad.phase, bad.bad_rows), (FilePhase::Refused, 5));
        assert_eq!(notes(&import("number,card\n2,CARD-A\n1,\n").await), ["cleared card: 1"]);
        let after = all().await;
        assert_eq!((&after[1].card_hash, &after[1].pin_hash), (&before[0].card_hash, &before[1].pin_hash));
        hq.step(Cashiers, ImportStep::Undo).await.unwrap();
        assert_eq!(all().await, before);
    })
    .await;
}
