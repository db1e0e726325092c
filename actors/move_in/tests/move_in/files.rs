//! The habits of other tills' files, the questions that unknown ones raise, and files that are refused.

use reqwest::Method;
use serde_json::{Value, json};

use super::{MovingShop, PAGE, zipped};

const SHOPIFY: &str = "Name,Email,Financial Status,Currency,Subtotal,Shipping,Taxes,Total,Discount Amount,Created at,\
Lineitem quantity,Lineitem name,Lineitem price,Lineitem sku,Cancelled at,Refunded Amount,Receipt Number
#3,a@example.com,partially_refunded,USD,27.00,5.00,2.70,34.70,3.00,2026-03-01 23:30:00 -0500,2,Cap - Red,10.00,CAP,,11.00,
#3,a@example.com,,,,,,,,2026-03-01 23:30:00 -0500,1,Pin,10.00,,,,
#2,,paid,USD,11.00,0.00,1.00,11.00,0.00,2026-03-01 09:00:00 -0500,1,Cap - Red,11.00,CAP,,0.00,
#1,,paid,USD,99.00,0.00,0.00,99.00,0.00,2026-03-01 08:00:00 -0500,1,Coat,99.00,COAT,2026-03-01 08:10:00 -0500,0.00,
";
const LIGHTSPEED: &str =
    "Date,Receipt Number,Line Type,Quantity,Subtotal,Sales Tax,Discount,Total,Paid,Details,Register,Status,Sku
2026-03-02 10:00:00,7,Sale,2,18.00,1.67,2.00,19.67,,2 X Cap,Main St,CLOSED
2026-03-02 10:00:00,7,Sale Line,2,20.00000,1.85000,0,21.85000,,Cap,,,CAP
2026-03-02 10:00:00,7,Sale Line,-1,-2.00000,-0.18500,0,-2.18500,,Discount,,,vend-discount
2026-03-02 10:01:00,7,Payment,,,,,,19.67,Cash,,,
2026-03-02 10:00:00,7,Sale,-1,-10.00,-0.93,0,-10.93,,-1 X Cap,Harbour,CLOSED,
2026-03-02 10:00:00,7,Sale Line,-1,-10.00000,-0.92500,0,-10.92500,,Cap,,,CAP
2026-03-02 11:00:00,8,Sale,1,5.00,0,0,5.00,,1 X Pin,Main St,VOIDED,
2026-03-02 11:00:00,8,Sale Line,1,5.00000,0,0,5.00000,,Pin,,,PIN
";
const LOYVERSE: &str =
    "Date;Receipt number;Receipt type;SKU;Item;Quantity;Gross sales;Discounts;Net sales;Taxes;Store;Status
03/03/2026 16:50;1-1;Sale;CAP;Cap;1,000;12,00;1,00;11,00;1,00;Main St;Closed
03/03/2026 16:55;1-2;Sale;CAP;Cap;1,000;12,00;0,00;12,00;1,09;Main St;Cancelled
03/04/2026 16:58;1-3;Refund;CAP;Cap;-1,000;-5,50;0,00;-5,50;-0,50;Main St;Closed
03/03/2026 16:50;1-1;Sale;PIN;Pin;2,000;4,40;0,00;4,40;0,40;Main St;Closed
";

#[actix::test]
async fn each_tills_sales_come_in_as_they_were_charged() {
    let shop = MovingShop::open().await;
    for (name, file) in [("shopify.csv", SHOPIFY), ("lightspeed.csv", LIGHTSPEED), ("loyverse.csv", LOYVERSE)] {
        shop.upload(name, file).await.unwrap();
    }
    shop.answer("rows without a shop", "store:=S1").await;
    shop.answer("Which day is 03/04/2026?", "date-order=month").await;
    shop.answer("include the tax?", "tax-included=yes").await;
    let page = shop.text(PAGE).await;
    assert_eq!(page.matches("One cancelled receipt").count(), 3, "{page}");
    shop.press(&[("do", "move")]).await;
    let columns = ["day", "receipts", "sales", "returns", "vat", "goods_discounts"];
    let days = [
        "2026-03-01 3 45.70 11.00 2.84 3.00",
        "2026-03-02 2 19.67 10.93 0.74 2.00",
        "2026-03-03 1 15.40 0.00 1.40 0.91",
        "2026-03-04 1 0.00 5.50 -0.50 0.00",
    ];
    assert_eq!(shop.report("sales?by=day", &columns).await, days);
    shop.close().await;
}

#[actix::test]
async fn unknown_headings_and_words_are_questions_with_proposals_from_the_values() {
    let shop = MovingShop::open().await;
    let items = "Kod,Wording,Cena,Lager,Strich\nA1,Green tea,7799,4,036000291452\nB2,Plum jam,450,9,4600000000015\n\
                 C3,Rye loaf,300,1,4600000000022\n";
    shop.upload("towary.csv", items).await.unwrap();
    let html = shop.html(PAGE).await;
    assert!(html.contains("What does this file list?") && !html.contains("id=\"move\""));
    let file = html.split_once("name=\"file\" value=\"").unwrap().1.split('"').next().unwrap();
    shop.press(&[("do", "set_kind"), ("file", file), ("kind", "items")]).await;
    shop.answer("“Name”. Is it one of these columns? Wording", "column:name=#2").await;
    shop.answer("“Price”. Is it one of these columns? Cena", "column:price=#3").await;
    shop.answer("What does 450 mean? 4.50 450.00", "price-unit=minor").await;
    shop.answer("Is it one of these columns? Strich", "column:barcodes=#5").await;
    shop.answer("Is it one of these columns? Kod", "column:code=#1").await;
    shop.answer("“Quantity”. Is it one of these columns? Lager", "column:quantity=#4").await;
    shop.answer("rows without a shop", "store:=S1").await;

    shop.upload("count.csv", "SKU,Barcode,Location,On hand\nA1,4600000000015,Harbour,5\n").await.unwrap();
    shop.answer("lead to different items", "line:2=item B2").await;
    shop.upload("members.csv", "Email,First name,Stars\nann@example.com,Ann,12\n").await.unwrap();
    shop.answer("Is it one of these columns? Stars", "column:points=#3").await;
    shop.upload("sales.csv", "Date,Receipt,Total,Status,Store\n2026-03-01,1,5.00,Held,Harbour\n").await.unwrap();
    shop.answer("rows that say “Held”", "status:Held=none").await;

    let page = shop.press(&[("do", "move")]).await;
    for words in ["14 in stock", "5 in stock", "12 points", "One cancelled receipt ($5.00)"] {
        assert!(page.contains(words), "{words}: {page}");
    }
    let tea = shop.office.get("/api/v1/items/A1").await.1;
    assert!(tea.contains("77.99") && tea.contains("036000291452") && tea.contains("Green tea"), "{tea}");
    shop.close().await;
}

#[actix::test]
async fn a_damaged_or_foreign_file_is_refused_with_its_cause_and_changes_nothing() {
    let shop = MovingShop::open().await;
    let good = zipped(&[("items.csv", b"SKU,Name,Price\nA,Ale,2\n")]);
    let half_good = zipped(&[("items.csv", b"SKU,Name,Price\nA,Ale,2\n"), ("sales.csv", b"%PDF-1.7")]);
    for (name, file, cause) in [
        ("empty.csv", &b""[..], "The file is empty"),
        ("report.pdf", b"%PDF-1.7", "report.pdf: the file is not CSV, XLSX or XLS"),
        ("header.csv", b"SKU,Name,Price\n", "nothing below its first line"),
        ("quote.csv", b"SKU,Name,Price\nA,\"Ale,2\nB,Bun,3\n", "quotation mark"),
        ("cut.zip", &good[..good.len() - 9], "the ZIP file is damaged"),
        ("other.zip", &zipped(&[("notes.doc", b"x")]), "has no CSV or Excel file"),
        ("half.zip", &half_good, "sales.csv: the file is not CSV"),
        ("ale.jpg", b"x", "put the pictures into one ZIP"),
    ] {
        let refusal = shop.upload(name, file).await.unwrap_err();
        assert!(refusal.contains(cause), "{name}: {refusal}");
    }
    assert!(!shop.text(PAGE).await.contains("What moves in"));

    shop.upload("summary.csv", "Item,Sold,Subtotal,Total\nAle,3,6.00,6.60\n").await.unwrap();
    shop.upload("euros.csv", "Date,Receipt,Total,Currency,Store\n2026-03-01,1,5.00,EUR,Harbour\n").await.unwrap();
    let page = shop.text(PAGE).await;
    assert!(page.contains("is a summary and no list of sales") && page.contains("is in another currency"), "{page}");
    assert!(shop.office.send(PAGE, &[("do", "move")]).await.is_err());
    shop.close().await;
}

#[actix::test]
async fn headings_that_mean_other_things_elsewhere_are_told_by_their_values() {
    let shop = MovingShop::open().await;
    let with_tax = "Date,Item,Qty,Product Sales,Discounts,Net Sales,Tax,Gross Sales,Details,Location
2026-03-01,Rum,1,$78.00,($8.00),$70.00,$7.00,$77.00,https://till.example/sales/x7Kq9mZ2/by-unit/L1,Harbour
2026-03-01,Gin,1,$80.00,($80.00),$0.00,$0.00,$0.00,https://till.example/sales/x7Kq9mZ2/by-unit/L1,Harbour
";
    shop.upload("cellar.csv", with_tax).await.unwrap();
    shop.answer("“Receipt number”. Is it one of these columns? Details", "column:number=#9").await;
    let with_tip =
        "Name,Subtotal,Taxes,Total,Discount Amount,Created at,Lineitem quantity,Lineitem name,Lineitem price,Location
#7,50.00,0.00,52.50,0.00,2026-03-02 10:00:00 -0500,1,Tip,2.50,Harbour
#7,,,,,2026-03-02 10:00:00 -0500,1,Hat,50.00,
";
    shop.upload("orders.csv", with_tip).await.unwrap();
    let items =
        "Handle,REF,Nombre,Precio [Harbour],En inventario [Harbour],Existencias bajas [Harbour]\nte,1,Té,2.00,120,30\n";
    shop.upload("items.csv", items).await.unwrap();
    shop.upload("count.csv", "SKU,In stock [Main St],In stock soon [Main St]\n1,7,50\n").await.unwrap();
    shop.answer("Which column is “Quantity”?", "quantity:2=#2").await;
    let people = "First Name,Email,Address_1 Street Line 1,Address_1 City\nAnn,ann@example.com,1 Elm St,Reno\n";
    shop.upload("people.csv", people).await.unwrap();

    let page = shop.press(&[("do", "move")]).await;
    for words in ["120 in stock", "· 7 in stock", "One tip ($2.50)"] {
        assert!(page.contains(words), "{words}: {page}");
    }
    let days = shop.report("sales?by=day", &["receipts", "sales", "returns", "goods_discounts"]).await;
    assert_eq!(days, ["1 77.00 0.00 88.00", "1 50.00 0.00 0.00"]);
    assert!(shop.html("/accounts/1").await.contains("1 Elm St, Reno"));
    shop.close().await;
}

#[actix::test]
async fn a_workbook_keeps_the_times_of_its_sales() {
    let shop = MovingShop::open().await;
    let mut book = rust_xlsxwriter::Workbook::new();
    let sheet = book.add_worksheet();
    let shown = |code| rust_xlsxwriter::Format::new().set_num_format(code);
    sheet.write_row(0, 0, ["Receipt", "Total", "Store", "Date", "Time"]).unwrap();
    sheet.write_row(1, 0, ["1", "5.00", "Harbour"]).unwrap().write_row(2, 0, ["2", "7.00", "Harbour"]).unwrap();
    sheet.write_number_with_format(1, 3, 46_150.75, &shown("m/d/yy h:mm")).unwrap();
    sheet.write_number_with_format(2, 3, 46_150.0, &shown("m/d/yy")).unwrap();
    sheet.write_number_with_format(2, 4, 0.375, &shown("h:mm:ss")).unwrap();
    shop.upload("sales.xlsx", book.save_to_buffer().unwrap()).await.unwrap();
    shop.press(&[("do", "move")]).await;
    assert_eq!(shop.report("sales?by=hour", &["hour", "sales"]).await, ["09 7.00", "18 5.00"]);
    shop.close().await;
}

#[actix::test]
async fn what_the_old_till_does_not_sell_or_tax_is_not_sold_or_taxed_here() {
    let shop = MovingShop::open().await;
    let loyverse = "Handle,SKU,Name,Track stock,Available for sale [Main St],Price [Main St],Available for sale [Harbour]\n\
                    flour,L1,Flour,N,N,1.00,N\nbun,L2,Bun,N,N,2.00,Y\n";
    let shopify = "Handle,Title,Option1 Value,Variant SKU,Variant Price,Status\n\
                   hat,Hat,S,S1,9.00,draft\nhat,,L,S2,9.00,\ncap,Cap,S,S3,5.00,active\n";
    let vend = "handle,sku,name,retail_price,outlet_tax_Web,outlet_tax_Shop\n\
                pen,V1,Pen,1.00,No Tax,City Tax\nink,V2,Ink,2.00,Default Tax,No Sales Tax\n";
    for (name, file) in [("loyverse.csv", loyverse), ("shopify.csv", shopify), ("vend.csv", vend)] {
        shop.upload(name, file).await.unwrap();
    }
    shop.answer("outlet_tax_Shop", "column:vat=#6").await;
    shop.press(&[("do", "move")]).await;
    let mut found = Vec::new();
    for code in ["L1", "L2", "S1", "S2", "S3", "V1", "V2"] {
        let item = shop.item(code).await;
        let offer = if item["not_for_sale"] == true { "hidden" } else { "sold" };
        found.push(format!("{offer} {}", item["tax_class"].as_str().unwrap()));
    }
    let expected = "hidden taxed, sold taxed, hidden taxed, hidden taxed, sold taxed, sold taxed, sold food";
    assert_eq!(found.join(", "), expected);
    shop.close().await;
}

#[actix::test]
async fn squares_amounts_without_gst_prove_shelf_prices_with_it() {
    let shop = MovingShop::open().await;
    let classes = json!([{ "id": "gst", "name": "GST", "taxes": [{ "name": "GST", "rate": "10" }] }]);
    shop.put("till-settings/tax", json!({ "price_vat": "included", "classes": classes })).await;
    let items = "Token,Item Name,SKU,Price,Tax - GST (10%)\nT1,Latte,L,4.50,Y\nT2,Pie,P,6.95,Y\n";
    shop.upload("items.csv", items).await.unwrap();
    let sales = "Date,Time,Item,Qty,SKU,Gross Sales,Discounts,Net Sales,Tax,Transaction ID,Event Type,Location
2026-05-01,08:00:00,Latte,3.0,L,$12.27,$0.00,$12.27,$1.23,A1,Payment,Harbour
2026-05-01,08:00:00,Pie,1.0,P,$6.32,$0.00,$6.32,$0.63,A1,Payment,Harbour
2026-05-01,09:00:00,Pie,2.0,P,$12.64,-$1.27,$11.37,$1.14,A2,Payment,Harbour
";
    shop.upload("sales.csv", sales).await.unwrap();
    shop.html(PAGE).await;
    let state = shop.office.json(Method::GET, "/api/v1/move-in", Value::Null).await.1;
    assert_eq!([&state["proof"]["receipts"], &state["proof"]["differing"]], [2, 0], "{state}");
    let sales = &state["files"][1]["parts"][0];
    assert_eq!(sales["tally"]["value"]["ours"], "32.96");
    assert!(sales["import"]["notes"].to_string().contains("Net Sales: 29.96"), "{sales}");
    shop.close().await;
}

#[actix::test]
async fn an_unknown_tills_voids_times_and_names_are_read_or_asked_about() {
    let shop = MovingShop::open().await;
    let sales = "Order #,Order Date,Klokken,SKU,Ret,Beløb,Qty,Tax,Void?,Location\n\
                 1,2026-05-01,11:13,,Burger,10.00,1,1.00,TRUE,Harbour\n1,2026-05-01,11:13,,Fries,4.00,1,0.40,FALSE,Harbour\n\
                 2,2026-05-01,15:29,,Soda,2.00,1,0.20,FALSE,Harbour\n2,2026-05-01,15:29,,Steak,30.00,1,3.00,TRUE,Harbour\n";
    shop.upload("sales.csv", sales).await.unwrap();
    shop.answer("Beløb", "column:total=#6").await;
    shop.answer("Klokken", "column:time=#3").await;
    shop.answer("Ret", "column:name=#5").await;
    shop.answer("include the tax?", "tax-included=no").await;
    let page = shop.text(PAGE).await;
    assert!(page.contains("2 voided lines") && page.contains("One warning"), "{page}");
    shop.press(&[("do", "move")]).await;
    assert_eq!(shop.sales("hour").await, ["11 4.40 0.00 0.40", "15 2.20 0.00 0.20"]);
    shop.close().await;
}

#[actix::test]
async fn namesakes_stay_apart_and_a_phone_is_found_among_words() {
    let shop = MovingShop::open().await;
    let file = "Customer ID,Name,Phone,Address,Zip\nA1,Ann,,,\nA2,Ann,,,\nA3,Lan,Mrs Lan 212 555 0101,1 High St,'02615\nA4,Bo,0481,,\n\
                Retail (4),,,,\nA5,Grupo Uno,2125550102,,\nA6,Grupo Dos,2125550102,,\n";
    for content in [file.to_owned(), format!("{file}\n")] {
        shop.upload("customers.csv", content).await.unwrap();
        shop.html(PAGE).await;
        shop.press(&[("do", "move")]).await;
    }
    let page = shop.text("/accounts/3").await;
    assert!(page.contains("(212) 555-0101") && page.contains("1 High St, 02615"), "{page}");
    assert!(shop.text("/accounts/4").await.contains("There are no cards"));
    assert!(shop.text("/accounts/6").await.contains("Grupo Dos"));
    assert_eq!(shop.office.get("/accounts/7").await.0, reqwest::StatusCode::NOT_FOUND);
    shop.close().await;
}

#[actix::test]
async fn lightspeeds_lines_have_rates_under_tax_and_a_minus_behind_the_symbol() {
    let shop = MovingShop::open().await;
    let sales = "ID,Date,Description,Qty,Retail,Subtotal,Discount,Tax,Total,Shop\n\
                 1,2026-05-01,Pack,2,$9.99,$19.98,$0.00,8.25%,$21.63,Harbour\n\
                 2,2026-05-01,Trade in,-1,$7.60,$-7.60,$0.00,0%,$-7.60,Harbour\n";
    shop.upload("lines.csv", sales).await.unwrap();
    let twins = "Token,Item Name,SKU,Price,Current Quantity Main St\nT1,Honey,HON,6.00,2\nCAN-S,Honey,HON,6.00,5\n";
    shop.upload("items.csv", twins).await.unwrap();
    shop.html(PAGE).await;
    shop.press(&[("do", "move")]).await;
    assert_eq!(shop.sales("store").await, ["S2 21.63 7.60 1.65"]);
    assert_eq!(shop.stock("S1").await, "CAN-S 5, HON 2", "Square's two items keep their own stock");
    shop.close().await;
}
