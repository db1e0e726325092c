//! Price lists as people save or paste them: on the page, by REST and by command.

use std::process::Command;

use reqwest::Method;
use sandbox::in_system;
use sandbox::program::binary;
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use serde_json::Value;

const API: &str = "/api/v1/price-documents/import";
const STEPS: &str = "/price-documents/import";
const GOODS: &str = r#"{"do":"item","code":"KEFIR","name":"Kefir","price":"80.00","vat":"10","group":"Dairy"}
{"do":"item","code":"COLA","name":"Cola","price":"50.00","vat":"22","barcodes":["036000291452","4600000000169"],"pack_barcodes":["4600000000176 x 6"]}"#;

/// Each list, and the rows of its document.
const LISTS: [(&str, &str); 17] = [
    ("Barcode\tPrice\tIn stock\n4600000000015\t91.60\t24\n", "MILK 91.60"),
    ("Barcode\tOld price\tNew price\n4600000000039\t349\t399\n4600000000015\t89.90\t\n", "COFFEE 399.00"),
    ("Code\tName\tPrice\nMILK\tMilk; 1 l\t$91.55\n", "MILK 91.55"),
    ("Prices for June\n\n\tSKU\t\tCost\tPrice\n\tBakery\n\tBREAD\t\t30.00\t47.00\n", "BREAD 47.00"),
    ("Наименование;Цена;Новая цена;Остаток\nCoffee;349,00;1 299,50 руб.;7\n", "COFFEE 1299.50"),
    ("Code,Barcode,Retail price\nTHEIRS,4600000000022,46.00\n", "BREAD 46.00"),
    (
        "Barcode;Price;Pack size\n4600000000169;540;12\n4600000000015;91;1\n",
        "COLA 4600000000169 × 12 540.00, MILK 91.00",
    ),
    ("code;name;pack;catalogue;price\nCOLA;Cola;4600000000169 × 6;50;280\n", "COLA 4600000000169 × 6 280.00"),
    ("4600000000169; 540.00; 12\n", "COLA 4600000000169 × 12 540.00"),
    ("Barcode;Price\n4600000000176;270\n", "COLA 4600000000176 × 6 270.00"),
    ("MILK;94,90\nBAG;8,50\n", "MILK 94.90, BAG 8.50"),
    ("MILK;Milk 1 l;95\n", "MILK 95.00"),
    ("Dairy; +5%\nBAG; 9\n", "KEFIR 84.00, BAG 9.00"),
    ("Item;Price\ngroup: Dairy;-10%\n", "KEFIR 72.00"),
    ("UPC;Price\n36000291452;55\n4600000000169;55\n", "COLA 55.00"),
    ("Barcode;Unit price;Case size\n4600000000169;52;12\n", "COLA 52.00"),
    ("Name;Price\nBag;8\nTotal;8\n", "BAG 8.00"),
];

async fn send(visitor: &Visitor, path: &str, file: &str) -> (u16, Value) {
    let answer = visitor.ask(Method::POST, path).body(file.to_owned()).send().await.expect("an answer");
    (answer.status().as_u16(), answer.json().await.unwrap_or_default())
}

async fn paste(visitor: &Visitor, id: u32, rows: &str, confirmed: &str) -> Result<String, String> {
    let form = [("do", "save"), ("name", "Pasted"), ("rows", rows), ("confirm_packs", confirmed)];
    visitor.post(&format!("/price-documents/{id}"), &form).await
}

/// Returns the code, pack and price of each row.
async fn rows_of(visitor: &Visitor, id: u32) -> String {
    let download = visitor.page(&format!("/price-documents/{id}?format=csv")).await;
    let rows = download.lines().skip(1).map(|line| {
        let cells = Vec::from_iter(line.split(','));
        format!("{} {} {}", cells[0], cells[2], cells[4]).replace("  ", " ")
    });
    Vec::from_iter(rows).join(", ")
}

fn import_id(page: &str) -> &str {
    page.split("name=\"import\" value=\"").nth(1).and_then(|rest| rest.split('"').next()).expect("an import")
}

#[test]
#[ignore = "slow"]
fn a_list_means_the_same_in_a_file_and_pasted() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(GOODS).await;
        let admin = shop.visitor("admin").await;
        let mut wrong = Vec::new();
        let mut id = 0;
        for (list, expected) in LISTS {
            let (status, report) = send(&admin, API, list).await;
            let imported = if status == 200 { Ok(String::new()) } else { Err(report.to_string()) };
            for outcome in [imported, paste(&admin, 0, list, "").await] {
                id += u32::from(outcome.is_ok());
                let rows = match outcome {
                    Ok(_) => rows_of(&admin, id).await,
                    Err(page) => page.split("role=\"alert\">").take(2).last().unwrap().chars().take(400).collect(),
                };
                if rows != expected {
                    wrong.push(format!("{list:?}: {rows}"));
                }
            }
        }
        assert!(wrong.is_empty(), "{wrong:#?}");

        for (list, in_file, pasted) in [
            ("Code;Cost\nMILK;60\n", "Which column is “Price”?", "the headings do not say"),
            ("Code;Retail price;Sale price\nMILK;95;85\n", "Which column is “Price”?", "the headings do not say"),
            ("Ware;Betrag;Lager\n4600000000169;55;24\n", "Which column", "has no known heading"),
            ("Item;Price\n4600000000169;540;12\n", "has no known heading", "has no known heading"),
            ("Code;Barcode;Price\nMILK;4600000000022;50\n", "belong to different items", "belong to different items"),
            ("Code;Price\nMILK;0\n", "the price of MILK is zero", "the price of MILK is zero"),
            ("4600000000015; 91.60; 24\n", "no barcode to spare", "is the only barcode of “Milk”"),
        ] {
            let (status, refusal) = send(&admin, API, list).await;
            let text = refusal["text"].as_str().unwrap().to_lowercase();
            assert!(status == 422 && text.contains(&in_file.to_lowercase()), "{list}: {refusal}");
            assert!(paste(&admin, 0, list, "").await.expect_err(list).contains(pasted), "{list}");
        }

        let only_barcode = "4600000000015; 999; 12";
        paste(&admin, 0, only_barcode, "true").await.expect("it is confirmed");
        paste(&admin, id + 1, only_barcode, "").await.expect("a draft does not ask about its own packs again");
        assert_eq!(rows_of(&admin, id + 1).await, "MILK 4600000000015 × 12 999.00");
        assert_eq!(send(&admin, &format!("{API}?answer=packs%3Dpack"), only_barcode).await.0, 200);
        assert_eq!(rows_of(&admin, id + 2).await, "MILK 4600000000015 × 12 999.00");
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_file_is_previewed_answered_saved_and_undone() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let admin = shop.visitor("admin").await;
        let running = serde_json::json!({ "name": "Milk", "rows": [{ "item": "MILK", "price": "70.00" }] });
        admin.send_json(Method::POST, "/api/v1/price-documents", &running).await;
        let file = "Barcode,Name,Price,Pieces\n4600000000015,<b>Soap,91.60,24\n";
        assert_eq!(send(&admin, &format!("{STEPS}/file?preview=true&name=June.csv"), file).await.0, 303);
        let page = admin.page("/price-documents").await;
        for text in ["70.00 → 91.60", "no barcode to spare", "name an item differently"] {
            assert!(page.contains(text) && !page.contains("<b>Soap"), "{text}: {page}");
        }
        let id = import_id(&page);
        admin.submit(STEPS, &[("import", id), ("do", "apply")]).await;
        assert!(admin.try_page("/price-documents/2").await.is_none(), "the question is open");
        admin.submit(STEPS, &[("import", id), ("answer", "packs=piece")]).await;
        admin.submit(STEPS, &[("import", id), ("do", "apply")]).await;
        assert_eq!(rows_of(&admin, 2).await, "MILK 91.60");
        assert_eq!(import_id(&admin.page("/price-documents/2").await), id);
        admin.submit(STEPS, &[("import", id), ("do", "undo")]).await;
        assert!(admin.try_page("/price-documents/2").await.is_none());

        let (_, preview) = send(&admin, &format!("{API}?preview=true&skip_bad=true"), "BAG;8\nNONE;1\n").await;
        assert_eq!([&preview["updated"], &preview["bad_rows"]], [1, 1]);
        assert_eq!(send(&admin, &format!("{API}/apply"), "").await.1["document"], 3);
        paste(&admin, 3, "BAG; 9", "").await.expect("it is edited");
        assert_eq!(send(&admin, &format!("{API}/undo"), "").await.0, 422);
        assert_eq!(rows_of(&admin, 3).await, "BAG 9.00");
        shop.close().await;
    });
}

#[test]
fn the_command_previews_imports_and_undoes() {
    let folder = in_system(async {
        let mut shop = Shop::open().await;
        shop.run(GOODS).await;
        shop.close().await
    });
    std::fs::write(folder.path().join("june.csv"), "code,price\nKEFIR,85\n").expect("a file");
    for (arguments, expected) in [
        ("june.csv --preview", "changed KEFIR Kefir: price 80.00 → 85.00"),
        ("june.csv", "Document 1."),
        ("--undo", "The draft from june.csv is deleted."),
    ] {
        let mut command = Command::new(binary("hq-node"));
        command.current_dir(folder.path()).arg("import-prices").args(arguments.split(' ')).args(["--data", "."]);
        let output = command.output().expect("it runs");
        assert!(output.status.success() && String::from_utf8_lossy(&output.stdout).contains(expected), "{output:?}");
    }
}

#[test]
fn imports_say_when_a_published_price_differs_from_that_of_the_catalogue() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(GOODS).await;
        let admin = shop.visitor("admin").await;
        let rows = serde_json::json!([{ "item": "KEFIR", "price": "90.00" }, { "item": "MILK", "price": "70.00" }]);
        admin
            .send_json(Method::POST, "/api/v1/price-documents", &serde_json::json!({ "name": "June", "rows": rows }))
            .await;
        let notes = async |path: &str, file: &str| {
            let report = send(&admin, &format!("{path}?preview=true"), file).await.1;
            let notes = report["notes"].as_array().expect("a report").iter();
            Vec::from_iter(notes.map(|note| format!("{} {}", note["kind"], note["examples"]).replace('"', "")))
        };

        assert_eq!(notes(API, "KEFIR;+5%\n").await, ["percent-not-of-current [Kefir: 80.00 +5% → 84.00]"]);
        assert!(notes(API, "BAG;+5%\n").await[0].starts_with("percent [Bag: "));
        let items = notes("/api/v1/items/import", "code,price\nKEFIR,95\nMILK,70\nBREAD,46\n").await;
        assert_eq!(items, ["price-overridden [KEFIR: 90.00 ≠ 95.00]"]);
        shop.close().await;
    });
}
