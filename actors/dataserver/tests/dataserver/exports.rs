//! Made-up goods as Lightspeed, Vend, Clover, Wix, PrestaShop, SumUp, ERPNext and MoySklad export them.

use serde_json::json;

use crate::other_systems::imports_as;
use crate::taxes::put_classes;
use crate::{at_hq, notes};

const LIGHTSPEED_FILE: &str = "System ID,UPC,EAN,Custom SKU,Manufact. SKU,Item,Qty.,Price,Tax,MSRP,Tax Class,Default Cost,Category\n\
    210000000007,036000291452,4600000000015,BELL,M-1,Bell,3,$8.50 ,Yes,9,Item,4,Parts\n\
    210000000008,012345678905,0012345678905,,M-2,Map,1,$5.00,No,6,Books,2,Paper\n";
const CLOVER_FILE: &str = "Clover ID,Name,Price,Price Type,Price Unit,Tax Rates,Cost,Product Code,SKU,Quantity,Hidden\n\
    C1,Soda,1.25,Fixed,oz,DEFAULT,0.50,036000291452,,9,No\nC2,Plums,2.10,Per Unit,lb,No Tax,1,,4040,0,Yes\n\
    C3,Flowers,0.00,Variable,,Sales Tax,,,,0,No\n";

#[tokio::test]
async fn lightspeed() {
    imports_as(
        LIGHTSPEED_FILE,
        &[
            "210000000008|Map|5.00|none|pc|Paper|012345678905",
            "BELL|Bell|8.50|none|pc|Parts|036000291452 4600000000015",
        ],
        &["no-code: 210000000008", "stock-columns: Qty.; Default Cost", "unknown-rate none: BELL"],
    )
    .await;
}

#[tokio::test]
async fn clover() {
    imports_as(
        CLOVER_FILE,
        &["4040|Plums|2.10|none|lb||", "C1|Soda|1.25|none|pc||036000291452", "C3|Flowers|open|none|pc||"],
        &["no-code: C1; C3", "no-price: C3", "stock-columns: Cost; Quantity", "unknown-rate none: C1; C3"],
    )
    .await;
}

#[tokio::test]
async fn taxed_goods_get_their_class_once_the_shop_has_one() {
    at_hq(async |hq| {
        hq.load(LIGHTSPEED_FILE).await;
        let taxed = json!({"id": "taxed", "name": "Sales tax", "taxes": [{"name": "State", "rate": "6"}]});
        put_classes(hq, json!([taxed, {"id": "free", "name": "Untaxed", "taxes": []}])).await.unwrap();
        hq.load(LIGHTSPEED_FILE).await;
        hq.load(CLOVER_FILE).await;
        let mut rates: Vec<_> = hq.items().await.iter().map(|item| format!("{} {}", item.name, item.vat)).collect();
        rates.sort();
        assert_eq!(rates, ["Bell 6", "Flowers 6", "Map none", "Plums none", "Soda 6"]);

        let view = hq.load("Product ID;Name;Price (tax incl.)\n1;Tea;3\n").await;
        assert!(notes(&view).contains(&"price-with-tax: Price (tax incl.)".to_owned()), "{:?}", notes(&view));
    })
    .await;
}

#[tokio::test]
async fn vend() {
    imports_as(
        "id,handle,sku,composite_sku,name,type,variant_option_one_name,variant_option_one_value,variant_option_two_value,\
         supply_price,retail_price,tax_name,tax_value,active,inventory_Main_Outlet\n\
         a,hat,H1,,Hat,Wear,Size,S,Red,4,12.50,GST,0.15,1,3\nb,hat,H2,,Hat,Wear,Size,L,Red,4,13,GST,0.15,1,2\n\
         c,old,O1,,Old,Wear,,,,1,2,GST,0.15,0,0\nd,set,S1,,Set,,,,,8,20,No Tax,0,1,\nd,set,S1,H1,Set,,,,,,,,,,\n\
         e,vend-discount,vend-discount,,Discount,,,,,0,0,No Tax,0,1,\n",
        &["H1|Hat, S / Red|12.50|15|pc|Wear|", "H2|Hat, L / Red|13.00|15|pc|Wear|", "S1|Set|20.00|none|pc||"],
        &["skipped: 4; 6; 7", "stock-columns: supply_price; inventory_Main_Outlet"],
    )
    .await;
}

#[tokio::test]
async fn wix_with_surcharges() {
    imports_as(
        "handleId,fieldType,name,collection,sku,price,surcharge,visible,inventory,cost,productOptionName1,productOptionDescription1\n\
         p1,Product,Vase,Home;Gifts,V,20.0,,true,InStock,,Colour,#000000:Black;#ffffff:White\n\
         p1,Variant,,,V-B,,,true,4,9,,#000000:Black\np1,Variant,,,,,2.5,true,1,9,,White\n\
         p2,Product,Card,,C,3.0,,false,7,1,Text,Hello;Thanks\n",
        &["C|Card|3.00|none|pc||", "V-B|Vase, Black|20.00|none|pc|Home|", "p1 White|Vase, White|22.50|none|pc|Home|"],
        &["no-code: p1 White", "no-vat none: V-B; p1 White; C", "skipped: 2", "stock-columns: inventory; cost"],
    )
    .await;
}

#[tokio::test]
async fn wix_with_prices_of_variants() {
    imports_as(
        "handle,fieldType,name,categorySlugs,media,price,strikethroughPrice,sku,barcode,baseUnit,productOptionChoices1\n\
         oil,PRODUCT,Oil,pantry;new,,,,,,,Small;Big\noil,MEDIA,,,a.png,,,,,,\n\
         oil,VARIANT,,,,4,5,O-S,4600000000015,L,Small\noil,VARIANT,,,,7,,O-B,,L,Big\n",
        &["O-B|Oil, Big|7.00|none|pc|pantry|", "O-S|Oil, Small|4.00|none|pc|pantry|4600000000015"],
        &["no-vat none: O-S; O-B", "skipped: 3; 2"],
    )
    .await;
}

#[tokio::test]
async fn prestashop_without_tax() {
    imports_as(
        "Product ID;Active (0/1);Name *;Categories (x,y,z...);Price tax excluded;Tax rules ID;Wholesale price;Reference #;\
         EAN13;UPC;Quantity;Unity;Unit price\n\
         1;1;Syrup;Pantry,Sale;3.00;1;1.20;SY;4600000000015;036000291452;8;per litre;12.00\n2;0;Old;Pantry;1;1;1;OL;;;0;;\n",
        &["SY|Syrup|3.00|none|pc|Pantry|4600000000015 036000291452"],
        &["no-vat none: SY", "price-without-tax: Price tax excluded", "skipped: 3", "stock-columns: Wholesale price; Quantity", "unread-tax: Tax rules ID"],
    )
    .await;
}

#[tokio::test]
async fn the_price_of_zoho_is_its_rate() {
    imports_as(
        "Item ID,Item Name,SKU,Rate,Purchase Rate\n41,Mug,M1,INR 156.00,INR 115.96\n",
        &["M1|Mug|156.00|none|pc||"],
        &["no-vat none: M1"],
    )
    .await;
}

#[tokio::test]
async fn prestashop_with_tax() {
    imports_as(
        "Product ID;Name;Reference;Category;Price (tax excl.);Price (tax incl.);Status\n\
         7;Poster;;Art;16.658333;19.989999;1\n8;Old;OL;Art;1.000000;1.200000;0\n",
        &["7|Poster|19.99|none|pc|Art|"],
        &["no-code: 7", "no-vat none: 7", "rival-columns Price (tax incl.): Price (tax excl.)", "skipped: 3"],
    )
    .await;
}

#[tokio::test]
async fn sumup() {
    imports_as(
        "Item name,Variations,Option set 1,Option 1,Price,Cost price,Regular price (before sale),Tax rate (%),Unit,Quantity,\
         SKU,Barcode,Category,Item id (Do not change),Variant id (Do not change)\n\
         Tea,,,,,,,7.00,each.each,,,,Drinks,i1,\n,Small,Size,Small,2.50,1,3,,,5,T-S,,,,v1\n,,Size,Big,3.50,1,,,,5,,,,,v2\n\
         Bun,,,,1.20,0.40,,19.00,,9,,4600000000015,Food,i2,v3\nJam,,,,,,,,,,,,,,\n,Plum,,,4,,,7,,,J-P,,,,\n",
        &[
            "J-P|Jam, Plum|4.00|7|pc||",
            "T-S|Tea, Small|2.50|7|pc|Drinks|",
            "i2|Bun|1.20|19|pc|Food|4600000000015",
            "v2|Tea, Big|3.50|7|pc|Drinks|",
        ],
        &["no-code: v2; i2", "skipped: 2; 6", "stock-columns: Cost price; Quantity"],
    )
    .await;
}

#[tokio::test]
async fn sumup_with_a_variable_price() {
    imports_as(
        "Item name,Variations,Price,Variable price? (Yes/No),Tax rate (%),SKU\nRepair,,1.00,Yes,19,R\nLace,,1.00,No,19,L\n",
        &["L|Lace|1.00|19|pc||", "R|Repair|open|19|pc||"],
        &["no-price: R"],
    )
    .await;
}

#[tokio::test]
async fn erpnext() {
    imports_as(
        "ID,Item Code,Item Name,Item Group,Default Unit of Measure,Disabled,Has Variants,Opening Stock,Valuation Rate,\
         Standard Selling Rate,ID (Barcodes),Barcode (Barcodes),UOM (Barcodes),Item Tax Template (Taxes),Tax Category (Taxes)\n\
         PEN,PEN,Pen,Office,Nos,0,0,5,0.4,1.5,x1,4600000000015,Nos,GST 18% - AB,Local\n\
         ,,,,,,,,,,x2,4600000000022,Nos,,\n,,,,,,,,,,x3,4600000000039,Box,,\n\
         OLD,OLD,Old,Office,Nos,1,0,0,0,2,,,,,\n,,,,,,,,,,x4,4600000000046,,,\nCAP,CAP,Cap,Wear,Nos,0,1,0,0,9,,,,,\n\
         RICE,RICE,Rice,Food,Kg,0,0,0,1,0,x5,4600000000053,Bag,GST 5% - AB,\n",
        &["PEN|Pen|1.50|18|pc|Office|4600000000015 4600000000022", "RICE|Rice|open|5|kg|Food|"],
        &[
            "no-price: RICE",
            "pack-barcode: RICE: 4600000000053",
            "repeated: 3",
            "skipped: 4; 5; 6; 7",
            "stock-columns: Opening Stock; Valuation Rate",
        ],
    )
    .await;
}

#[tokio::test]
async fn moysklad() {
    imports_as(
        "Группы;UUID;Тип;Код;Наименование;Единица измерения;Цена: Опт;Цена: Цена продажи;Валюта (Цена продажи);Закупочная цена;\
         Валюта (Закупочная цена);Штрихкод EAN13;Штрихкод EAN8;НДС;Архивный;Код товара модификации;Характеристика:Цвет;Остаток\n\
         Дом/Текстиль;u1;Товар;01;Плед;шт;700,00;900,00;руб;5,00;евро;4600000000015;46000019;20;нет;;;2\n\
         Дом;u2;Товар;02;Веник;шт;1,00;2,00;руб;1,00;руб;;;20;да;;;0\n\
         ;u3;Модификация;03;;;0,00;0,00;руб;;;;;;нет;01;серый;1\n\
         ;u4;Модификация;04;Плед (белый);;0,00;950,00;руб;;;;;;нет;01;белый;1\n",
        &[
            "01|Плед|900.00|20|pc|Дом/Текстиль|4600000000015 46000019",
            "03|Плед, серый|900.00|20|pc|Дом/Текстиль|",
            "04|Плед (белый)|950.00|20|pc|Дом/Текстиль|",
        ],
        &["skipped: 3", "stock-columns: Закупочная цена; Остаток"],
    )
    .await;
}

#[tokio::test]
async fn yes_and_no_of_european_spreadsheets_are_read() {
    at_hq(async |hq| {
        let words =
            [["WAHR", "FALSCH"], ["VRAI", "FAUX"], ["VERDADERO", "FALSO"], ["PRAWDA", "FAŁSZ"], ["WAAR", "ONWAAR"]];
        let rows = words.map(|[yes, no]| format!("{yes};Brie;2,50;{yes};{no}\n")).concat();
        hq.load(format!("SKU;Name;Price;Sold by weight;Discounts allowed\n{rows}")).await;
        let items = hq.items().await;
        assert_eq!(items.len(), words.len());
        assert!(items.iter().all(|item| !item.unit.is_piece() && !item.discountable), "{items:?}");
    })
    .await;
}

#[tokio::test]
async fn the_report_says_where_stock_is_entered() {
    at_hq(async |hq| {
        let view = hq.load("code,name,price,vat,stock,cost\nA,Tea,3,20,5,1\n").await;
        assert_eq!(notes(&view), ["stock-columns: stock; cost"]);
        assert!(json!(view.notes).to_string().contains("add this file under Settings → Move in"));
    })
    .await;
}
