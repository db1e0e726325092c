//! Suppliers' papers, counts and recipes, as they come in through the import flow.

use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use reqwest::Method;
use sandbox::books::{document, pieces};
use sandbox::management::user;
use sandbox::stock_room::{at, enter, open};
use sandbox::visitor::Visitor;
use sandbox::{in_system, until};
use serde_json::Value;
use stock::Stock;
use web::rights::Role;

/// Returns the report, also that of a refused file.
async fn send(admin: &Visitor, path: &str, file: impl AsRef<[u8]>) -> Value {
    let request = admin.ask(Method::POST, &format!("/api/v1/stock/{path}")).body(file.as_ref().to_vec());
    let answer: Value = request.send().await.expect("an answer").json().await.expect("JSON");
    answer.get("import").cloned().unwrap_or(answer)
}

async fn draft(stock: &Stock, kind: StockDocumentKind) -> i64 {
    stock.save("test", StockDocument { at: None, ..document(kind, "S1", at("09:00"), &[]) }).await.expect("a draft").id
}

/// Returns each line as "item quantity amount", or else the key of the open question, or else the whole report.
async fn read(stock: &Stock, admin: &Visitor, id: i64, options: &str, file: impl AsRef<[u8]>) -> String {
    let report = send(admin, &format!("documents/import?document={id}{options}"), file).await;
    if report["phase"] != "done" {
        let open = report["questions"].as_array().into_iter().flatten().find(|it| it["answer"].is_null());
        return open.map_or_else(|| report.to_string(), |question| format!("asks {}", question["key"]));
    }
    let lines = stock.document(id).await.expect("the draft").lines;
    Vec::from_iter(lines.iter().map(|line| format!("{} {} {}", line.item, line.quantity, line.amount()))).join("; ")
}

const TORG_12: &str = ";;ТОВАРНАЯ НАКЛАДНАЯ;417;\n\
    Номер по порядку;Товар;;Количество;;\"Коли-\nчество (масса нетто)\";Цена, руб. коп.;Сумма без учета НДС, руб. коп.;НДС;;Сумма с учетом НДС, руб. коп.\n\
    ;наименование, характеристика, сорт;код;в одном месте;мест, штук;;;;ставка, %;сумма, руб. коп.;\n\
    1;2;3;4;5;6;7;8;9;10;11\n\
    1;Молоко;MILK;6;3;18;40,00;720,00;10;72,00;792,00\n\
    ;;;;Итого;18;Х;720,00;Х;72,00;792,00\n\
    Номер по порядку;Товар;;Количество;;\"Коли-\nчество (масса нетто)\";Цена, руб. коп.;Сумма без учета НДС, руб. коп.;НДС;;Сумма с учетом НДС, руб. коп.\n\
    ;наименование, характеристика, сорт;код;в одном месте;мест, штук;;;;ставка, %;сумма, руб. коп.;\n\
    1;2;3;4;5;6;7;8;9;10;11\n\
    2;Хлеб;BREAD;;;5;20,00;100,00;10;10,00;110,00\n\
    ;;;;Итого;5;Х;100,00;Х;10,00;110,00\n\
    ;;;;Всего по накладной;23;Х;820,00;Х;82,00;902,00\n\
    ;Отпуск разрешил;;;;подпись;;;;;\n";
const UPD_TABLE: &str = "Код товара/ работ, услуг;№ п/п;Наименование товара (описание работ);Количество (объем);\
    Цена (тариф) за единицу измерения;Стоимость товаров (работ, услуг) без налога - всего;Налоговая ставка\n\
    А;1;1а;3;4;5;7\nMILK;1;Молоко;4;45,00;180,00;10%\n";
const UPD_XML: &str = r#"<?xml version="1.0" encoding="utf-8"?><Файл><Документ><СвСчФакт НомерДок="88"/><ТаблСчФакт>
    <СведТов НаимТов="Молоко &quot;Луг&quot;" КолТов="3" ЦенаТов="33.333" СтТовБезНДС="100.00" НалСт="10%" СтТовУчНал="110.00">
    <ДопСведТов КодТов="MILK"/></СведТов><ВсегоОпл СтТовБезНДСВсего="100.00" СтТовУчНалВсего="110.00"/></ТаблСчФакт></Документ></Файл>"#;
const COMDOC: &str = "<?xml version=\"1.0\"?><ЕлектроннийДокумент><Заголовок><НомерДокументу>7</НомерДокументу></Заголовок>\
    <Таблиця><Рядок><АртикулПокупця>MILK</АртикулПокупця><Найменування>Молоко</Найменування>\
    <ПрийнятаКількість>5</ПрийнятаКількість><БазоваЦіна>40.000</БазоваЦіна><ПДВ>8.00</ПДВ><Ціна>48.000</Ціна>\
    <ВсьогоПоРядку><СумаБезПДВ>200.00</СумаБезПДВ><СумаПДВ>40.00</СумаПДВ><Сума>240.00</Сума></ВсьогоПоРядку></Рядок></Таблиця>\
    <ВсьогоПоДокументу><Сума>240.00</Сума></ВсьогоПоДокументу></ЕлектроннийДокумент>";
const UBL: &str = r#"<Invoice xmlns:a="a" xmlns:b="b"><b:ID>R-9</b:ID><a:TaxTotal><b:TaxAmount>19.00</b:TaxAmount></a:TaxTotal>
    <a:LegalMonetaryTotal><b:TaxInclusiveAmount>209.00</b:TaxInclusiveAmount><b:AllowanceTotalAmount>10.00</b:AllowanceTotalAmount>
    </a:LegalMonetaryTotal><a:InvoiceLine><b:ID>1</b:ID><b:InvoicedQuantity unitCode="H87">4</b:InvoicedQuantity>
    <b:LineExtensionAmount>200.00</b:LineExtensionAmount><a:Item><b:Name>Milk &amp; more</b:Name>
    <a:StandardItemIdentification><b:ID>4600000000015</b:ID></a:StandardItemIdentification>
    <a:ClassifiedTaxCategory><b:Percent>10</b:Percent></a:ClassifiedTaxCategory></a:Item></a:InvoiceLine></Invoice>"#;
const MORE_GOODS: &str = r#"{"do":"item","code":"CHEESE","name":"Cheese","price":"900.00","vat":"10","unit":"kg"}
{"do":"item","code":"SHIRT","name":"Shirt, S","price":"900.00","vat":"22"}"#;
const UNNAMED_DISCOUNT: &str = "Code,Qty,Price,Promo,Route\nMILK,4,50.00,10,7\nBREAD,2,25.00,0,7\nTotal,,230.00,,\n";

#[test]
#[ignore = "slow"]
fn an_invoice_is_read_rightly_or_asks() {
    let cases = [
        (TORG_12, "MILK 18 720.00; BREAD 5 100.00"),
        (
            "Код;Кол-во;Цена с учетом НДС;Сумма\nX-2;2;59,00;118,00\n;;Итого:;118,00\n;;Итог НДС:;18,00\n",
            "X-2 2 100.00",
        ),
        ("Код;Кол-во;Цена с НДС\nX-2;2;59,00\nИтого;;118,00\nИтог НДС:   18,00;;\n", "X-2 2 100.00"),
        ("Code,Qty,Unit Cost,Cost\nMILK,3,50.00,150.00\n", "MILK 3 150.00"),
        ("Code,Qty,Price,Total\nX-4,2,50.00,118.00\nTotal,,,118.00\n", "X-4 2 100.00"),
        ("Art,Qty,Units,Price / unit\nMILK,3,Nos,50.00\n", "MILK 3 150.00"),
        (
            "Code,Qty,Price,Amount\nMILK,2,50.00,100.00\nBREAD,1,20.00,20.00\nTotal,3,70.00,120.00\n",
            "MILK 2 100.00; BREAD 1 20.00",
        ),
        ("Code,Qty,Unit,Price\nCHEESE,10,pcs,150.00\n", "asks \"units\""),
        ("Code,Qty,Unit,Pack,Price\nCHEESE,10,pcs,20 x 250 g,150.00\n", "CHEESE 2.5 1500.00"),
        ("Code,Qty,Weight kg,Price per kg\nCHEESE,10,3.20,600.00\n", "asks \"weight_of\""),
        ("Code,Qty,Weight kg,Price per kg,Total\nCHEESE,10,3.20,600.00,1920.00\n", "CHEESE 3.2 1920.00"),
        ("Code,Qty,Weight kg,Price per kg,Total\nCHEESE,10,0.32,600.00,1920.00\n", "CHEESE 3.2 1920.00"),
        (
            "Code,Qty,Weight,Price,Amount\nCHEESE,2,1.5,600.00,900.00\nMILK,2,2.1,50.00,100.00\n",
            "CHEESE 1.5 900.00; MILK 2 100.00",
        ),
        ("Code,Barcode,Description,Qty,Price\nMILK,4600000009995,Milk,1,50.00\n", "asks \"line:2\""),
        ("Code,Description,Qty,Price\nSHIRT,\"Shirt, XL\",1,50.00\n", "asks \"line:2\""),
        ("CREDIT NOTE 55,,\nCode,Qty,Price\nMILK,1,50.00\n", "asks \"credit\""),
        ("Code,Qty,Price,Disc 1 %,Disc 2 %\nMILK,4,50.00,50,50\n", "MILK 4 50.00"),
        ("Code,Qty,Price,Discount\nMILK,4,50.00,10+5\nBREAD,1,FOC,\n", "MILK 4 171.00; BREAD 1 0.00"),
        ("Code,Qty,Free qty,Price\nMILK,10,2,48.00\n", "MILK 12 480.00"),
        (
            "Code,Description,Qty,Price\nMILK,Milk,2,50.00\n,Milk promo discount,1,-20.00\nBREAD,Bread,2,25.00\n,Total,,130.00\n",
            "MILK 2 80.00; BREAD 2 50.00",
        ),
        (
            "Code,Qty,Price,Amount\nMILK,2,50.00,100.00\nBREAD,1,20.00,20.00\nAll items:,3,,120.00\n",
            "MILK 2 100.00; BREAD 1 20.00",
        ),
        ("Код;Кол-во;Цена;Скидка %;Цена со скидкой\nMILK;2;50,00;10;45,00\n", "MILK 2 90.00"),
        ("Code,Qty,Price,Discount %,Net price\nMILK,2,50.00,10,45.00\n", "MILK 2 90.00"),
        ("Code,Qty,Price\nMILK,2,50.00\nGrand total,,100.00\nDiscount,,9.00\nNet payable,,91.00\n", "MILK 2 91.00"),
        ("Code,Qty,Price\nMILK,2,50.00\nGrand total,,100.00\nDiscount,,9.00\n", "asks \"total\""),
        (UPD_TABLE, "MILK 4 180.00"),
        (UPD_XML, "MILK 3 100.00"),
        (COMDOC, "MILK 5 200.00"),
        (UBL, "MILK 4 190.00"),
        ("Code,Qty,,Price\nMILK,,3,50.00\n", "MILK 3 150.00"),
        ("Код;Назва;Кількість;Ціна\nб/н;Сіль;2;9,00\n", "Сіль 2 18.00"),
        ("Barcode,Code,Qty,Price\n4.6E+12,MILK,1,50.00\n", "MILK 1 50.00"),
        (UNNAMED_DISCOUNT, "asks \"column:discount_percent\""),
        (
            "Код;Товар;К-сть;Ціна;Сума\nMILK;Молоко;2;50,00;100,00\n;;;Разом:;100,00\n;;;ПДВ:;10,00\n;;;Всього з ПДВ:;110,00\n",
            "MILK 2 100.00",
        ),
        (
            "Код;Товар;Кол-во;Цена;Сумма\nMILK;Молоко;4;55,00;220,00\n;;;Итого:;220,00\n;;;В том числе НДС:;20,00\n",
            "MILK 4 200.00",
        ),
        ("Item #,Qty Ordered,Qty Shipped,Unit Price,Ext Price\nMILK,9,7,40.00,280.00\n", "MILK 7 280.00"),
        ("SKU,Quantity,Purchase cost\nMILK,3,41.00\n", "MILK 3 123.00"),
        ("Code,Qty,Unit price,Discount %\nMILK,4,50.00,25\n", "MILK 4 150.00"),
        (
            "Code,Description,Qty,Price,Amount\nMILK,Milk,3,50.00,150.00\nBREAD,Bread,2,25.00,50.00\n,Discount 5%,,,-10.00\n,Total,,,190.00\n",
            "MILK 3 142.50; BREAD 2 47.50",
        ),
        (
            "Code,Description,Qty,Price,Amount\nMILK,Milk,3,50.00,150.00\n,Delivery charge,1,9.00,9.00\n,Crates returned,-2,4.00,-8.00\n,Total,,,151.00\n",
            "MILK 3 150.00",
        ),
        ("Code,Case size,Qty,Unit,Price,Total\nMILK,6,2,case,300.00,600.00\n", "MILK 12 600.00"),
        ("Code,Pack Size,Qty,Price,Value,VAT\nMILK,6,2,300.00,600.00,B\n", "MILK 12 600.00"),
        ("Code,Pack,Qty,Price\nX-1,6,2,30.00\n", "asks \"counted_in\""),
        ("Code,Qty,Price,Discount\nMILK,4,50.00,5\n", "asks \"discount\""),
        ("Code,Qty,Price,Amount\nMILK,3,50.00,150.00\nTotal,,,175.00\n", "asks \"total\""),
        ("Code,Qty,Price,Amount\nMILK,3,50.00,900.00\n", "asks \"sums\""),
        ("Code,Description,Qty,Price\nBEER,Shoe polish,6,30.00\n", "asks \"line:2\""),
        ("Code,Qty,Charged\nMILK,3,50.00\n", "asks \"column:price\""),
    ];
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        shop.run(MORE_GOODS).await;
        let id = draft(&stock, StockDocumentKind::Delivery).await;
        until("stock knows the new items", async || {
            let report =
                send(&admin, &format!("documents/import?document={id}&preview=true"), "Code,Qty\nSHIRT,1\n").await;
            (report["changes"][0]["name"] == "Shirt, S").then_some(())
        })
        .await;
        let mut wrong = Vec::new();
        for (file, expected) in cases {
            let found = read(&stock, &admin, id, "", file).await;
            wrong.extend((found != expected).then(|| format!("{file}: {found}")));
        }
        assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
        assert_eq!(stock.document(id).await.expect("the draft").reference, "417");

        let path = format!("documents/import?document={id}");
        let report = send(&admin, &path, "Code,Qty,Gross price\nX-3,1,12.00\n").await;
        assert!(report["notes"].to_string().contains("vat-kept"), "{report}");

        let report = send(&admin, &path, &UBL[..UBL.len() - "</Invoice>".len()]).await;
        assert!(report["failure"].to_string().contains("ends in the middle"), "{report}");
        let report = send(&admin, &path, "Code,Qty,Unit,Price,Deposit,Disc %\nBREAD,8,kg,20.00,3,0.1\n").await;
        assert!(
            ["other-unit", "unread", "small-discount"].iter().all(|kind| report["notes"].to_string().contains(kind)),
            "{report}"
        );
        let numbered = draft(&stock, StockDocumentKind::Delivery).await;
        read(&stock, &admin, numbered, "", "Invoice No: BK-1001,Date: 30/12/2026,\nCode,Qty,Price\nMILK,1,50.00\n")
            .await;
        assert_eq!(stock.document(numbered).await.expect("the draft").reference, "BK-1001");
        let declined = "&answer=column:discount_percent%3Dnone";
        assert_eq!(read(&stock, &admin, id, declined, UNNAMED_DISCOUNT).await, "asks \"total\"");
        let accepted = "&answer=column:discount_percent%3D%234";
        assert_eq!(read(&stock, &admin, id, accepted, UNNAMED_DISCOUNT).await, "MILK 4 180.00; BREAD 2 50.00");

        let file = "Code,Qty,Charged\nMILK,3,50.00\n";
        assert_eq!(read(&stock, &admin, id, "&answer=column:price%3D%233", file).await, "MILK 3 150.00");
        assert_eq!(read(&stock, &admin, id, "", file.replace('3', "4")).await, "MILK 4 200.00", "it is remembered");
        assert_eq!(send(&admin, &format!("documents/import/undo?document={id}"), "").await["phase"], "undone");
        assert_eq!(stock.document(id).await.expect("the draft").lines[0].quantity, pieces(3));
        assert_eq!(send(&admin, &format!("documents/import/undo?document={id}"), "").await["phase"], "undone");
        assert_eq!(stock.document(id).await.expect("the draft").amount().to_string(), "230.00");
        shop.close().await;
    });
}

#[test]
fn a_corrected_case_is_known_next_time_and_an_order_keeps_its_lines() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        let file = "Code,Description,Qty,Price,Amount\nS-5,Arabica 8 x 250 g,3,800.00,2400.00\n";
        let id = draft(&stock, StockDocumentKind::Delivery).await;
        assert_eq!(read(&stock, &admin, id, "", file).await, "S-5 3 2400.00");
        let mut corrected = stock.document(id).await.expect("the draft");
        let line = corrected.lines.remove(0);
        corrected.lines.push(DocumentLine {
            item: "COFFEE".into(),
            quantity: pieces(24),
            expected: Some(pieces(24)),
            ..line
        });
        enter(&stock, corrected).await;
        let next = draft(&stock, StockDocumentKind::Delivery).await;
        assert_eq!(read(&stock, &admin, next, "", file).await, "COFFEE 24 2400.00");

        let lines = [("MILK", 10, "50.00"), ("BREAD", 6, "20.00")];
        let order = enter(&stock, document(StockDocumentKind::Order, "S1", at("09:00"), &lines)).await;
        let delivery = stock.receive("test", order.id).await.expect("a draft").id;
        assert_eq!(
            read(&stock, &admin, delivery, "", "Code,Qty,Price\nMILK,7,55.00\n").await,
            "MILK 7 385.00; BREAD 0 0.00"
        );
        shop.close().await;
    });
}

#[test]
fn a_row_with_a_selling_price_becomes_an_item_when_the_file_is_applied() {
    in_system(async {
        let (mut shop, stock, admin) = open().await;
        let id = draft(&stock, StockDocumentKind::Delivery).await;
        let file = "Code,Barcode,Description,Qty,Price,VAT %\nF-5,4600000009995,Oat drink,6,60.00,10\n";
        let status = async || admin.ask(Method::GET, "/api/v1/items/F-5").send().await.expect("an answer").status();
        assert_eq!(read(&stock, &admin, id, "&answer=line:2%3Dcreate", file).await, "asks \"line:2\"");
        let answers = "&answer=price:2%3D110,00&answer=group:2%3DDrinks";
        let without_rate = file.replace(",10\n", ",Z\n");
        assert_eq!(
            read(&stock, &admin, id, answers, without_rate).await,
            "asks \"line:2\"",
            "the rate is never guessed"
        );
        let twice = format!("{file}F-5,4600000009995,Oat drink,2,60.00,10\n");
        let two_prices = format!("{answers}&answer=price:3%3D120,00&answer=group:3%3DDrinks");
        assert_eq!(read(&stock, &admin, id, &two_prices, twice).await, "asks \"line:3\"");
        let report = send(&admin, &format!("documents/import?document={id}&preview=true{answers}"), file).await;
        assert_eq!(report["questions"][0]["remark"], "Cost each 60.00, VAT in your price 10.00, margin 40%");
        assert_eq!(status().await, 404);

        let manager = user(&mut shop, "manager", Role::StoreAdmin, &["S1"]).await;
        assert_eq!(read(&stock, &manager, id, answers, file).await, "F-5 6 360.00");
        assert_eq!(status().await, 404, "a store's manager may not change the catalogue");

        assert_eq!(read(&stock, &admin, id, answers, file).await, "F-5 6 360.00");
        let item = admin.json("/api/v1/items/F-5").await;
        let facts = [&item["name"], &item["price"], &item["vat"], &item["group"], &item["barcodes"][0]];
        assert_eq!(facts, ["Oat drink", "110.00", "10", "Drinks", "4600000009995"]);
        enter(&stock, stock.document(id).await.expect("the draft")).await;
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_count_takes_what_was_counted_at_the_time_of_its_upload() {
    let cases = [
        ("SKU,Quantity,Counted\nMILK,30,27\n", "MILK 27 0.00"),
        ("Код;Количество;Факт\nMILK;30;27\nBREAD;4;\n", "MILK 27 0.00"),
        ("Product,On Hand Quantity,Counted Quantity\n[MILK] Milk,30,27\n", "MILK 27 0.00"),
        ("4600000000015,9\n4600000000022,2\n", "MILK 9 0.00; BREAD 2 0.00"),
        ("4600000000015\n4600000000015\n", "MILK 1 0.00; MILK 1 0.00"),
        ("SKU,Price,Cost,In stock\nMILK,89.90,50.00,2\n", "MILK 2 100.00"),
        ("SKU,Qty,Price\nMILK,2,89.90\n", "asks \"price\""),
        ("SKU,Qty,Price\nX-9,2,5.00\n", "asks \"price\""),
        ("handleId,sku,inventory\np1,MILK,3\np1,MILK,4\n", "asks \"shared\""),
        ("Code,Name,Counted\n,Salt,1\nMILK,Milk,1\n", "Salt 1 0.00; MILK 1 0.00"),
        ("Name,Quantity,Stock value\nDairy,3,150.00\nMilk,3,150.00\nTotal,,150.00\n", "asks \"total\""),
        ("SKU,In stock?\nMILK,1\n", "asks \"column:quantity\""),
        ("SKU,Price,Cost,Qty\nMILK,variable,50.00,2\n", "MILK 2 100.00"),
        ("SKU,Expected\nMILK,30\n", "asks \"column:quantity\""),
        ("sku,supply_price,inventory_Main_Outlet,reorder_point_Main_Outlet\nMILK,50.00,2,9\n", "MILK 2 100.00"),
        ("sku,inventory,cost\nMILK,3,50.00\nBREAD,InStock,20.00\n", "MILK 3 150.00"),
        ("SKU,Brand,Counted\nMILK,Total,3\nBREAD,Mill,2\n", "MILK 3 0.00; BREAD 2 0.00"),
        ("SKU,Counted,Cost\nMILK,3,\nTotal,3,\nBREAD,2,\nTotal,2,\n", "MILK 3 0.00; BREAD 2 0.00"),
        ("SKU,Counted\nMILK,3\nBREAD,2\nTotal,9\n", "asks \"total\""),
        ("Code,Name,Counted\n,Food,5\nMILK,Milk,3\nBREAD,Bread,2\n", "asks \"subtotals\""),
        (
            "Code,Name,Counted\n,Shop,5\n,Dairy,3\nMILK,Milk,3\n,Bakery,2\nBREAD,Bread,2\nTotal,,5\n",
            "MILK 3 0.00; BREAD 2 0.00",
        ),
        (
            "Склад;Нач. ост.;;Кон. ост.;\nНоменклатура;Количество;Сумма;Количество;Сумма\nПродукты;9;90,00;5;190,00\n\
             MILK;8;70,00;3;150,00\nBREAD;1;20,00;2;40,00\nИтого;9;90,00;5;190,00\n",
            "MILK 3 150.00; BREAD 2 40.00",
        ),
    ];
    in_system(async {
        let (shop, stock, admin) = open().await;
        let id = draft(&stock, StockDocumentKind::Count).await;
        for (file, expected) in cases {
            assert_eq!(read(&stock, &admin, id, "", file).await, expected, "{file}");
        }
        assert!(stock.document(id).await.expect("the draft").lines[0].counted_ms.is_some());

        let mut book = rust_xlsxwriter::Workbook::new();
        book.add_worksheet().write_row_matrix(0, 0, [["ID", "Title"], ["1", "Shelf 4 is broken"]]).expect("cells");
        let counted = book.add_worksheet().set_name("Count").expect("a name");
        counted.write_row_matrix(0, 0, [["SKU", "Title", "Counted"], ["MILK", "Milk", "8"]]).expect("cells");
        let book = book.save_to_buffer().expect("a workbook");
        assert_eq!(read(&stock, &admin, id, "", &book).await, "asks \"sheet\"");
        assert_eq!(read(&stock, &admin, id, "&answer=sheet%3DCount", &book).await, "MILK 8 0.00");

        let in_cases = "SKU,Cases,Case size,Counted\nMILK,2,24,5\n";
        assert_eq!(read(&stock, &admin, id, "", in_cases).await, "asks \"loose\"");
        assert_eq!(read(&stock, &admin, id, "&answer=loose%3Dadd", in_cases).await, "MILK 53 0.00");
        let with_a_service = "SKU,Counted\nMILK,3\nREPAIR,1\n";
        assert_eq!(read(&stock, &admin, id, "&answer=unknown%3Dskip", with_a_service).await, "MILK 3 0.00");
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn the_page_previews_a_file_and_changes_nothing_until_it_is_applied() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        let id = draft(&stock, StockDocumentKind::Delivery).await;
        let file = "Code,Description,Qty,Price,Route\nMILK,Milk <b>,2,55.00,R4\nTotal,,,110.00,\n";
        let upload = admin.ask(Method::POST, &format!("/stock/document/file?id={id}&preview=true&name=a.csv"));
        assert_eq!(upload.body(file).send().await.expect("an answer").status(), 303);
        let address = format!("/stock/document?id={id}");
        let page = admin.page(&address).await;
        assert!(page.contains("The totals agree") && page.contains("Columns ignored: Route"), "{page}");
        assert!(!page.contains("Milk <b>") && stock.document(id).await.expect("the draft").lines.is_empty());

        let (_, rest) = page.split_once("name=\"import\" value=\"").expect("the id of the import");
        let import = rest.split('"').next().expect("its end");
        admin.submit(&address, &[("import", import), ("do", "apply"), ("answer.vat", "included")]).await;
        assert_eq!(stock.document(id).await.expect("the draft").amount().to_string(), "100.00");
        admin.submit(&address, &[("import", import), ("do", "undo")]).await;
        assert!(stock.document(id).await.expect("the draft").lines.is_empty());
        shop.close().await;
    });
}

#[test]
fn recipes_are_imported_and_undone() {
    in_system(async {
        let (shop, stock, admin) = open().await;
        let refused = send(&admin, "recipes/import", "Dish,Ingredient,Qty\nCHOC,NOTHING,1\n").await;
        assert_eq!(refused["phase"], "refused", "{refused}");
        let done = send(&admin, "recipes/import", "Dish,Ingredient,Qty,Made to order\nCHOC,MILK,2,no\n,BAG,1,\n").await;
        assert_eq!(done["changed"], 1, "{done}");

        let production = || document(StockDocumentKind::Production, "S1", at("09:00"), &[("CHOC", 3, "")]);
        let parts = enter(&stock, production()).await.lines.remove(0).parts;
        assert_eq!(parts, [("BAG".to_owned(), pieces(3)), ("MILK".to_owned(), Quantity::from_thousandths(6_000))]);
        assert_eq!(send(&admin, "recipes/import/undo", "").await["changed"], 1);
        assert!(admin.page("/stock/item?item=CHOC").await.contains("bought and sold as it is"));
        shop.close().await;
    });
}
