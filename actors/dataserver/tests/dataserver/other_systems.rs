//! Made-up goods in the layouts that other programs export.

use domain::item::Item;
use domain::word::word_of;

use crate::{at_hq, notes};

/// The file gives these items and notes, and changes nothing when it is imported again.
pub(crate) async fn imports_as(file: &str, items: &[&str], noted: &[&str]) {
    at_hq(async |hq| {
        let view = hq.load(file).await;
        let line = |Item { code, name, price, vat, unit, group, barcodes, open_price, .. }| {
            let price = open_price.map_or(price.to_string(), |_| "open".to_owned());
            format!(
                "{code}|{name}|{price}|{vat}|{}|{}|{}",
                word_of(&unit),
                group.unwrap_or_default(),
                barcodes.join(" ")
            )
        };
        let mut lines: Vec<String> = hq.items().await.into_iter().map(line).collect();
        lines.sort();
        assert_eq!(lines, items);
        assert_eq!(notes(&view), noted);
        assert_eq!(hq.load(file).await.changed, 0);
    })
    .await;
}

#[tokio::test]
async fn shopify() {
    for header in [
        "Handle,Title,Type,Option1 Value,Variant SKU,Variant Price,Variant Taxable,Variant Barcode,Image Src",
        "URL handle,Title,Type,Option1 value,SKU,Price,Charge tax,Barcode,Product image URL",
    ] {
        let rows = "cap,Cap,Hats,S,CAP,9.50,true,'036000291452,a.png\ncap,,,L,CAP,11,true,4600000000016,\n\
                    cap,,,,,,,,b.png\nmug,Mug,,Default Title,,4,false,8.5E+11,\n";
        imports_as(
            &format!("{header}\n{rows}"),
            &[
                "CAP|Cap, S|9.50|none|pc|Hats|036000291452",
                "cap L|Cap, L|11.00|none|pc|Hats|",
                "mug|Mug|4.00|none|pc||",
            ],
            &[
                "code-taken: CAP → cap L",
                "left-out: cap L: 4600000000016; mug: 8.5E+11",
                "no-code: mug",
                "no-vat none: CAP; cap L",
                "skipped: 4",
            ],
        )
        .await;
    }
}

#[tokio::test]
async fn square() {
    imports_as(
        "Token,Item Name,Variation Name,SKU,Categories,Price,Archived,Tax - State (6%),Tax - City (1.5%)\n\
         T1,Latte,Large,L1,Drinks,$4.20,N,Y,Y\nT2,Cake,Regular,,Food,variable,N,N,N\nT3,Old,Regular,,,1,Y,N,N\n",
        &["L1|Latte, Large|4.20|7.5|pc|Drinks|", "T2|Cake|open|none|pc|Food|"],
        &["no-code: T2", "no-price: T2", "skipped: 4", "taxes: Tax - State (6%); Tax - City (1.5%)"],
    )
    .await;
}

#[tokio::test]
async fn woocommerce() {
    imports_as(
        "ID,Type,SKU,\"GTIN, UPC, EAN, or ISBN\",Name,Sale price,Regular price,Categories,Parent\n\
         5,variable,,,Sock,,,\"Wear > Feet, Sale\",\n6,variation,,4600000000015,Sock - Red,2,3,,id:5\n",
        &["6|Sock - Red|3.00|none|pc|Wear > Feet|4600000000015"],
        &["no-code: 6", "no-vat none: 6", "rival-columns Regular price: Sale price", "skipped: 2"],
    )
    .await;
}

#[tokio::test]
async fn loyverse() {
    imports_as(
        "Handle,SKU,Name,Category,Sold by weight,Option 1 value,SKU of included item,Price [A],Price [B],Tax - VAT (20%)\n\
         nuts,1,Nuts,Snacks,Y,Raw,,12.00,12.00,Y\nnuts,2,,,,Salted,,14.00,14.00,\n,,,,,,1,,,\n",
        &["1|Nuts, Raw|12.00|20|kg|Snacks|", "2|Nuts, Salted|14.00|20|kg|Snacks|"],
        &["skipped: 4", "taxes: Tax - VAT (20%)", "unread-price: Price [B]"],
    )
    .await;
}

#[tokio::test]
async fn odoo() {
    imports_as(
        "Name,Internal Reference,Sales Price,Cost,Customer Taxes,Unit of Measure\n\
         Desk,D1,120.0,80,15% S,Units\n,,,,Eco fee,\nRope,,,1,Tax 5.50%,m²\nRope,,7,1,15%,\n",
        &["D1|Desk|120.00|15|pc||", "Rope #2|Rope|7.00|15|pc||", "Rope|Rope|open|5.5|pc||"],
        &[
            "code-taken: Rope → Rope #2",
            "cost-columns: Cost",
            "no-code: Rope; Rope",
            "no-price: Rope",
            "other-unit: Rope: m²",
            "skipped: 3",
        ],
    )
    .await;
}

#[tokio::test]
async fn price_lists_of_1c_in_russian_and_ukrainian() {
    for header in [
        "Код;Номенклатура;Характеристика;Ед. изм.;Цена, закупочная;Цена, руб.;Ставка НДС;Штрихкод",
        "Артикул;Найменування;Характеристика;Од. вим.;Ціна (без ПДВ);Ціна, грн;ПДВ;Штрих-код",
    ] {
        let rows = ";Сыры;;;;;;\n01;Брынза;;кг;900;1 200,50;10%;4600000000015\n01;Брынза;;кг;900;1 200,50;10%;4600000000022\n\
                    09;Одежда;;;;;;\n02;Шарф;синий;шт;1;500;Без НДС;\n;Итого;;;;2901;;\n";
        imports_as(
            &format!("Прайс-лист\n\n{header}\n{rows}"),
            &[
                "01|Брынза|1200.50|10|kg|Сыры|4600000000015 4600000000022",
                "02 синий|Шарф, синий|500.00|none|pc|Одежда|",
            ],
            &["heading: 01: Сыры; 02 синий: Одежда", "repeated: 6", "skipped: 4; 7; 9"],
        )
        .await;
    }
}

#[tokio::test]
async fn an_item_without_a_price_is_priced_at_the_till_until_a_price_comes() {
    at_hq(async |hq| {
        let view = hq.load("Артикул;Наименование;Дата\n5;Гвоздь;01.02.26\n5;Гвоздь;02.02.26\n").await;
        assert_eq!(notes(&view), ["no-price: 5", "no-vat none: 5", "repeated: 3"]);
        assert!(hq.items().await[0].open_price.unwrap()[0].is_positive());
        hq.load("Артикул;Цена\n5;3\n").await;
        assert_eq!(notes(&hq.load("Артикул;Наименование;Цена\n5;Гвоздь;\n").await), ["gap: 5"]);
        let nail = hq.items().await.remove(0);
        assert_eq!((nail.price.to_string().as_str(), nail.open_price), ("3.00", None));
    })
    .await;
}

#[tokio::test]
async fn a_known_name_with_another_unit_is_ignored() {
    at_hq(async |hq| {
        let file = "Код;Товар;Цена (опт);НДС, руб.;Тара, г;Срок годности, мес.\n1;Сыр;90;9;15;6\n";
        let view = hq.import(file.as_bytes(), false).await;
        assert_eq!(view.questions[0].key, "column:price");
        assert_eq!(view.columns.all.iter().filter_map(|column| column.field).collect::<Vec<_>>(), ["code", "name"]);
    })
    .await;
}

#[tokio::test]
async fn the_selling_price_is_found_among_others() {
    for (header, unit) in [
        ("default_code;name;price;list_price;uom_id/id", "uom.product_uom_kgm"),
        ("Part Number;Description;DDP;SRP, US;Unit", "kg"),
        ("SKU;Name;Price;New price;Unit", "kg"),
        ("Item_ID;Item_Desc;Cost_price;Selling_price;Base_UOM", "KG"),
        ("Код;Номенклатура;Закупочная;Розничная;Ед. измер", "кг"),
        ("SKU;Name;Age (product.metafields.custom.age);Price in EUR;Unit", "kg"),
        ("Код;ТМЦ;Цена без НДС руб.;Цена за 1 ед. с НДС руб.;Ед.", "кг"),
        ("Номенклатура.Код;Ценовая группа/ Номенклатура;Дилер;Розничные;\n;;Цена;Цена;Ед.", "кг"),
    ] {
        at_hq(async |hq| {
            hq.load(&format!("{header}\n1;Feta;3;5;{unit}\n")).await;
            let Item { name, price, unit, min_age, .. } = hq.items().await.remove(0);
            assert_eq!(format!("{name} {price} {} {min_age:?}", word_of(&unit)), "Feta 5.00 kg None", "{header}");
        })
        .await;
    }
}

#[tokio::test]
async fn narrow_rows_of_woocommerce_and_gaps_of_1c_stop_nothing() {
    let header = "ID,Type,SKU,Name,Regular price,Position,Meta: a\n";
    at_hq(async |hq| {
        assert_eq!(hq.import(format!("{header}5,simple,A,Sock\n").as_bytes(), false).await.bad_rows, 1, "cut off");
        hq.load(&format!("{header}5,simple,A,Sock,3,0\n")).await;
        hq.load("Код;Наименование;Наименование полное;Розничная\n;;;(с налогами)\nB;;Гайка М6;2\n").await;
        let items = hq.items().await.into_iter().map(|item| format!("{} {}", item.name, item.price));
        assert_eq!(items.collect::<Vec<_>>(), ["Sock 3.00", "Гайка М6 2.00"]);
    })
    .await;
}

#[tokio::test]
async fn fillers_long_names_and_prices_on_request_stop_nothing() {
    let longest = "я".repeat(256);
    let cut = "я".repeat(255);
    imports_as(
        &format!("Код;Товар;Цена;НДС\n;;₽;%\n---;---;---;---\n1;{longest};Call;20\n2;;;\n3;{longest}я;По запросу;20\n"),
        &[&format!("1|{longest}|open|20|pc||"), &format!("3|{cut}…|open|20|pc||")],
        &["name-cut: 3", "no-price: 1; 3", "only-code: 5", "skipped: 2; 3"],
    )
    .await;
}

#[tokio::test]
async fn codes_under_a_merged_header_of_names_are_pointed_out() {
    imports_as(
        "Наименование;;Интернет цена;НДС\n0708;Клей;Звоните!!!;20\nЛак;;Н/Д;20\n",
        &["0708|0708|open|20|pc||", "Лак|Лак|open|20|pc||"],
        &["no-code: 0708; Лак", "no-price: 0708; Лак", "numeric-name: 0708: 0708"],
    )
    .await;
}

#[tokio::test]
async fn doubtful_rows_are_still_refused() {
    at_hq(async |hq| {
        for (file, bad_rows) in [
            ("Код;Товар;Цена\n1;;5\n2;Болт;сорок\n3\n", 3),
            ("Товар;Цена\nБолт;5\nБолт;6\n", 1),
            (&format!("code,name,price\n1,,\n2,Bolt,Call\n3,{},5\n", "a".repeat(257)), 3),
        ] {
            assert_eq!(hq.import(file.as_bytes(), false).await.bad_rows, bad_rows, "{file}");
        }
    })
    .await;
}

#[tokio::test]
async fn variants_of_clover_and_sumup_take_what_the_row_above_them_says() {
    imports_as(
        "Clover ID,Name,Price,Price Type,SKU,Categories,Tax Rates,Variant Attribute,Variant Option\n\
         A1,Vino,,,,Wine,Liquor 9%,Colour,\nA2,Vino Red,13.99,Fixed,1001,,,,Red\nA3,Vino White,12.99,Fixed,1002,,,,White\n\
         A4,Ice,2.00,Fixed,1003,,NO_TAX_APPLIED,,\n",
        &["1001|Vino Red|13.99|9|pc|Wine|", "1002|Vino White|12.99|9|pc|Wine|", "1003|Ice|2.00|none|pc||"],
        &["skipped: 2"],
    )
    .await;
    imports_as(
        "Item name,Variations,Price,Tax rate (%),SKU,Variant id (Do not change)\nJug,,,19.00,,\n,,5.95,,J1,v1\n,printed,17.95,,J2,v2\n",
        &["J1|Jug|5.95|19|pc||", "J2|Jug, printed|17.95|19|pc||"],
        &["skipped: 2"],
    )
    .await;
}
