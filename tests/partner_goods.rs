//! What a till charges for the goods, packs and scale labels that partners' files bring.

use std::io::Write;
use std::path::{Path, PathBuf};

use exchange::partner::Exchange;
use sandbox::in_system;
use sandbox::shop::Shop;
use sea_orm::ConnectionTrait;
use serde_json::json;

const BEFORE_PACKS_WERE_KNOWN: [&str; 3] = [
    "DELETE FROM pos_identity WHERE value = '4600000000169'",
    "DELETE FROM pos_identity_recent WHERE value = '4600000000169'",
    "PRAGMA user_version = 0",
];

fn find_file(folder: &Path, name: &str) -> Option<PathBuf> {
    let mut paths = std::fs::read_dir(folder).ok()?.flatten().map(|entry| entry.path());
    paths.find_map(|path| if path.ends_with(name) { Some(path) } else { find_file(&path, name) })
}

/// Connects a partner that is named after its format.
async fn shop_with(format: &str) -> Shop {
    let mut shop = Shop::open().await;
    let form = [("do", "save"), ("name", format), ("from", "erp"), ("options.dialect", "frontol6")];
    shop.visitor("admin").await.submit(&format!("/exchange/partner?kind={format}"), &form).await;
    shop
}

/// Returns the oddities once the till has the goods.
async fn import(shop: &mut Shop, format: &str, text: &str) -> String {
    let mut file = tempfile::tempfile().unwrap();
    file.write_all(text.as_bytes()).unwrap();
    let exchange = shop.chain().hq().unwrap().site().app_state::<Exchange>().unwrap().clone();
    let entry = exchange.partner(format).unwrap().import("goods", None, file).await.unwrap();
    shop.run(r#"{"do":"settle"}"#).await;
    Vec::from_iter(entry.oddities.into_iter().map(|(_, reason)| reason)).join("\n")
}

#[test]
fn a_split_commerceml_export_sells_at_retail_prices_with_vat() {
    let file = |content: &str| format!("<КоммерческаяИнформация ВерсияСхемы='3.1'>{content}</КоммерческаяИнформация>");
    let types = "<Классификатор><ТипыЦен><ТипЦены><Ид>t1</Ид><Наименование>Розничная</Наименование></ТипЦены>\
        <ТипЦены><Ид>t2</Ид><Наименование>Закупочная</Наименование></ТипЦены></ТипыЦен></Классификатор>";
    let product = |id: &str, fields: &str| {
        format!(
            "<Товар><Ид>{id}</Ид><Наименование>{id}</Наименование>{fields}\
             <СтавкиНалогов><СтавкаНалога><Ставка>22</Ставка></СтавкаНалога></СтавкиНалогов></Товар>"
        )
    };
    let pack =
        "<Упаковки><Упаковка><Коэффициент>12</Коэффициент><Штрихкод>4600000000169</Штрихкод></Упаковка></Упаковки>";
    let goods = [product("Soap", pack), product("Towel", ""), product("Sock", "<Штрихкод>4600000000152</Штрихкод>")];
    let price = |kind: &str, amount: u32, factor: u32, has_vat: bool| {
        format!(
            "<Цена><ИдТипаЦены>{kind}</ИдТипаЦены><ЦенаЗаЕдиницу>{amount}</ЦенаЗаЕдиницу>\
             <Коэффициент>{factor}</Коэффициент><Налог><УчтеноВСумме>{has_vat}</УчтеноВСумме></Налог></Цена>"
        )
    };
    let offer = |id: &str, prices: &[String]| {
        format!("<Предложение><Ид>{id}</Ид><Цены>{}</Цены></Предложение>", prices.concat())
    };
    let offers = [
        offer("Soap", &[price("t2", 30, 1, true), price("t1", 50, 1, false), price("t1", 500, 12, false)]),
        offer("Towel", &[price("t2", 80, 1, true)]),
        offer("Sock#red", &[price("t1", 100, 1, true)]),
        offer("Sock#blue", &[price("t1", 110, 1, true)]),
    ];

    in_system(async {
        let mut shop = shop_with("commerceml").await;
        import(&mut shop, "commerceml", &file(types)).await;
        import(&mut shop, "commerceml", &file(&format!("<Каталог><Товары>{}</Товары></Каталог>", goods.concat())))
            .await;
        let offers = format!("<ПакетПредложений><Предложения>{}</Предложения></ПакетПредложений>", offers.concat());
        let said = import(&mut shop, "commerceml", &file(&offers)).await;
        assert!(said.contains("price of Towel skipped: no retail price") && said.contains("Закупочная"), "{said}");
        shop.run(
            r#"{"do":"scan","data":"Soap","expect":{"due":"61.00"}}
{"do":"scan","data":"4600000000169","expect":{"due":"671.00"}}
{"do":"scan","data":"Towel","expect":{"ok":false,"error.code":"unknown_code"}}
{"do":"scan","data":"4600000000152","expect":{"ok":false,"error.code":"asks_item"}}
{"do":"answer","item":"Sock#blue","expect":{"due":"781.00"}}
{"do":"pay","tender":"cash","amount":"781.00","expect":{"receipt.lines.1.quantity":"12"}}"#,
        )
        .await;
        shop.close().await;
    });
}

#[test]
fn the_goods_of_set_retail_are_counted_weighed_and_checked_for_age() {
    let good = |code: &str, kind: &str, measure: &str, price: u32, rest: &str| {
        format!(
            "<good marking-of-the-good='{code}'><name>{code}</name><product-type>Product{kind}Entity</product-type>\
             <vat>22</vat><price-entry price='{price}'/><measure-type><name>{measure}</name></measure-type>\
             <plugin-property key='precision' value='0.001'/>{rest}</good>"
        )
    };
    let pack = "<bar-code code='4600000000169'><count>10</count><price-entry price='18'/></bar-code>";
    let goods = [
        good("GUM", "Piece", "ШТ", 20, pack),
        good("CIDER", "Spirits", "ШТ", 90, ""),
        good(
            "HAM",
            "Weight",
            "КГ",
            600,
            "<bar-code code='2600077'/><bar-code code='4600000000152'><count>0.25</count></bar-code>",
        ),
        // Its labels have the number that is the PLU of the apples.
        good("SALAD", "Weight", "КГ", 200, "<bar-code code='2600123'/><plugin-property key='plu-number' value='815'/>"),
    ];

    in_system(async {
        let mut shop = shop_with("set-retail").await;
        let said = import(&mut shop, "set-retail", &format!("<goods-catalog>{}</goods-catalog>", goods.concat())).await;
        assert!(said.contains("labels that begin with 26: adding one"), "{said}");
        shop.run(
            r#"{"do":"scan","data":"GUM","expect":{"due":"20.00"}}
{"do":"scan","data":"4600000000169","expect":{"due":"200.00"}}
{"do":"scan","data":"2600077005007","expect":{"due":"500.00"}}
{"do":"scan","data":"2600123002509","expect":{"due":"550.00"}}
{"do":"scan","data":"4600000000152","expect":{"due":"700.00"}}
{"do":"scan","data":"CIDER","expect":{"ok":false,"error.code":"asks_age"}}
{"do":"answer","old_enough":true,"expect":{"due":"790.00"}}
{"do":"pay","tender":"cash","amount":"790.00","expect":{"receipt.lines.1.quantity":"10","receipt.lines.3.code":"SALAD"}}"#,
        )
        .await;
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_frontol_pack_follows_the_price_and_promotions_stop_at_the_least_price() {
    in_system(async {
        let mut shop = shop_with("frontol").await;
        let goods =
            "##@@&&\n#\n$$$ADDQUANTITY\nCOLA;4600000000152;Cola;;60;;;;55\n$$$ADDBARCODES\n4600000000169;COLA;;6\n";
        import(&mut shop, "frontol", goods).await;
        shop.run(
            r#"{"do":"price_check","data":"4600000000169","expect":{"item.price":"360.00"}}
{"do":"scan","data":"04600000000169","expect":{"due":"360.00"}}
{"do":"pay","tender":"cash","amount":"360.00","expect":{"receipt.lines.0.quantity":"6"}}"#,
        )
        .await;

        import(&mut shop, "frontol", "##@@&&\n#\n$$$ADDQUANTITY\nCOLA;;;;70;\n").await;
        shop.run(
            r#"{"do":"scan","data":"4600000000169","expect":{"due":"420.00"}}
{"do":"pay","tender":"cash","amount":"420.00"}
{"do":"promotion","id":1,"name":"Half","goods":{"items":["COLA"]},"offer":{"off":{"percent":"50"}}}
{"do":"scan","data":"4600000000152","expect":{"due":"55.00"}}
{"do":"park"}
{"do":"recall","expect":{"due":"55.00"}}
{"do":"pay","tender":"cash","amount":"55.00"}"#,
        )
        .await;
        shop.close().await;
    });
}

#[test]
fn a_pack_from_the_form_is_sold_also_by_a_till_that_got_it_before_its_upgrade() {
    in_system(async {
        let mut shop = Shop::open().await;
        let owner = shop.visitor("admin").await;
        let form = |packs| {
            let item = [("is_new", "true"), ("code", "COLA"), ("name", "Cola"), ("price", "60"), ("vat", "22")];
            [&item[..], &[("unit", "pc"), ("least_price", "55"), ("pack_barcodes", packs)]].concat()
        };
        assert!(owner.post("/catalogue/edit", &form("a dozen")).await.unwrap_err().contains("is not a pack"));
        owner.submit("/catalogue/edit", &form("4600000000169 x 12 = 660,00")).await;
        let item = owner.json("/api/v1/items/COLA").await;
        assert_eq!(item["pack_barcodes"], json!(["4600000000169 x 12 = 660.00"]));
        assert_eq!(item["least_price"], "55.00");
        assert!(owner.page("/catalogue/edit?code=COLA").await.contains("4600000000169 x 12 = 660.00"));

        shop.run(r#"{"do":"settle"}"#).await;
        let file = find_file(shop.folder.path(), "catalogue.sqlite").unwrap();
        let database = sea_orm::Database::connect(format!("sqlite://{}", file.display())).await.unwrap();
        for statement in BEFORE_PACKS_WERE_KNOWN {
            database.execute_unprepared(statement).await.unwrap();
        }
        database.close().await.unwrap();
        shop.run(
            r#"{"do":"scan","data":"4600000000169","expect":{"ok":false}}
{"do":"crash","node":"till"}
{"do":"scan","data":"4600000000169","expect":{"due":"660.00"}}"#,
        )
        .await;
        shop.close().await;
    });
}
