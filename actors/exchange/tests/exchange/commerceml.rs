//! CommerceML: goods and offers as versions of 1C write them, and our documents read back.

mod site;
mod split;

use domain::quantity::Unit;
use domain::receipt::ReceiptKind;
use domain::vat::VatRate;
use messages::v1::document::Document;
use messages::v1::exchange::{ImportRecord, ItemChange};
use serde_json::{Value, json};

use crate::dom::{self, Node};
use crate::office::{self, Found};
use crate::trade::{self, Sums, minor};

const PRODUCT: &str = "aaaaaaaa-0000-11ee-8000-000000000001";
const VARIANT: &str = "aaaaaaaa-0000-11ee-8000-000000000001#bbbbbbbb-0000-11ee-8000-000000000002";

/// Sums the lines of each document, and checks its totals against them.
pub(crate) fn read_back(file: &[u8]) -> Vec<Sums> {
    dom::parse(file).all("Документ").map(sums_of).collect()
}

fn sums_of(document: &Node) -> Sums {
    let sign = if document.text_of("ХозОперация") == "Возврат товара" { -1 } else { 1 };
    let amount = |node: &Node| sign * minor(node.text_of("Сумма"));
    let paid = document.descendants("СуммаОплаты").iter().map(|sum| sign * minor(&sum.text)).sum();
    let mut sums =
        Sums { paid, discount: document.descendants("Скидка").into_iter().map(amount).sum(), total: 0, vat: 0 };
    for item in document.descendants("Товар") {
        let tax = item.child("Налоги/Налог").expect("a tax");
        sums.total += amount(item) + if tax.text_of("УчтеноВСумме") == "true" { 0 } else { amount(tax) };
        sums.vat += amount(tax);
    }
    let vat: i64 = document.all("Налоги").flat_map(|taxes| &taxes.children).map(amount).sum();
    assert_eq!((amount(document), vat), (sums.total, sums.vat));
    sums
}

fn file(content: &str) -> String {
    format!("<КоммерческаяИнформация>{content}</КоммерческаяИнформация>")
}

/// A catalogue with one product, on line 2.
fn product(id: &str, fields: &str) -> String {
    file(&format!("<Каталог><Товары>\n<Товар><Ид>{id}</Ид>{fields}</Товар></Товары></Каталог>"))
}

/// A full package with one offer, on line 2. A price is the name of its type and its amount; ids count from 1.
fn offer(id: &str, prices: &[(&str, &str)]) -> String {
    let mut types = String::new();
    let mut list = String::new();
    for (id, (name, amount)) in (1..).zip(prices) {
        types += &format!(
            "<ТипЦены><Ид>{id}</Ид><Наименование>{name}</Наименование><Валюта>руб.</Валюта>\
             <Налог><Наименование>НДС</Наименование><УчтеноВСумме>true</УчтеноВСумме></Налог></ТипЦены>"
        );
        list += &format!("<Цена><ИдТипаЦены>{id}</ИдТипаЦены><ЦенаЗаЕдиницу>{amount}</ЦенаЗаЕдиницу></Цена>");
    }
    file(&format!(
        "<ПакетПредложений СодержитТолькоИзменения='false'><ТипыЦен>{types}</ТипыЦен><Предложения>\n<Предложение>\
         <Ид>{id}</Ид><Наименование>Shirt</Наименование><Цены>{list}</Цены></Предложение></Предложения></ПакетПредложений>"
    ))
}

fn read(options: Value, file: &str) -> Found {
    office::read("commerceml", options, file.as_bytes()).expect("CommerceML")
}

fn item(found: &Found) -> ItemChange {
    let [ImportRecord::Item(change)] = &found.records[..] else { panic!("{:?}", found.records) };
    (**change).clone()
}

#[test]
fn goods_are_read_in_old_and_new_spellings() {
    for (unit, rate, expected, oddities) in [
        (" Код='166 '>", "20", (Some(Unit::Kilogram), Some(VatRate::percent(20))), 0),
        (">796", "10/110", (Some(Unit::Piece), Some(VatRate::percent(10))), 0),
        (">кг", "Без налога", (Some(Unit::Kilogram), Some(VatRate::None)), 0),
        (" Код='112'>л", "20", (Some(Unit::Litre), Some(VatRate::percent(20))), 0),
        (">6", "20", (Some(Unit::Metre), Some(VatRate::percent(20))), 0),
        (" Код='055'>м2", "много", (None, None), 2),
    ] {
        let fields = format!(
            "<Наименование>Сыр</Наименование><Штрихкод>4600000000015</Штрихкод><Группы><Ид>g2</Ид></Группы>\
             <БазоваяЕдиница{unit}</БазоваяЕдиница><СтавкиНалогов><СтавкаНалога><Наименование>НДС</Наименование>\
             <Ставка>{rate}</Ставка></СтавкаНалога></СтавкиНалогов>"
        );
        let text = format!("<?xml version='1.0' encoding='windows-1251'?>{}", product("7", &fields));
        let found = office::read("commerceml", json!({}), &encoding_rs::WINDOWS_1251.encode(&text).0[..]).unwrap();
        let name = Some("Сыр".into());
        let group_id = Some("g2".into());
        let add_barcodes = vec!["4600000000015".into()];
        let (unit, vat) = expected;
        assert_eq!(item(&found), ItemChange { name, group_id, add_barcodes, unit, vat, ..ItemChange::of("7") });
        assert_eq!(found.oddities.iter().map(|(line, _)| *line).collect::<Vec<_>>(), vec![2; oddities]);
    }
}

#[test]
fn nested_groups_are_read_and_the_goods_of_an_order_are_not() {
    let content = "<Классификатор><Группы><Группа><Ид>g1</Ид><Наименование>Food</Наименование><Группы>\
        <Группа><Ид>g2</Ид><Наименование>Dairy</Наименование><Группы/></Группа></Группы></Группа></Группы>\
        </Классификатор>\n<Документ><Товары><Товар><Ид>7</Ид></Товар></Товары></Документ>";
    let found = read(json!({}), &file(content));
    let groups =
        [("g1", "Food"), ("g2", "Dairy")].map(|(id, name)| ImportRecord::Group { id: id.into(), name: name.into() });
    assert_eq!(found.records, groups);
    assert_eq!(found.oddities, [(2, "Документ skipped: only goods and offers are imported".to_owned())]);
}

#[test]
fn a_variant_has_one_code_in_all_files_and_goes_back_under_its_id() {
    let fields = "<Наименование>Shirt</Наименование><ХарактеристикиТовара><ХарактеристикаТовара>\
        <Значение>S</Значение></ХарактеристикаТовара></ХарактеристикиТовара>";
    let listed = item(&read(json!({}), &product(VARIANT, fields)));
    assert_eq!((listed.name.as_deref(), listed.variant_of.as_deref()), (Some("Shirt (S)"), Some(PRODUCT)));
    let named = fields.replace("<Значение>", "<Наименование>Size</Наименование><Значение>");
    let branded = item(&read(json!({}), &product(VARIANT, &format!("{named}<ТорговаяМарка>Acme</ТорговаяМарка>"))));
    assert_eq!(Vec::from_iter(branded.variant_options.iter().map(ToString::to_string)), ["Size: S"]);
    assert_eq!(branded.brand.as_deref(), Some("Acme"));
    let offered = item(&read(json!({}), &offer(VARIANT, &[])));
    assert_eq!((&offered.code, offered.name, offered.default_name), (&listed.code, None, Some("Shirt".into())));
    let apart = offer(VARIANT, &[]).replace('#', "</Ид><ИдХарактеристики>").replace("2</Ид>", "2</ИдХарактеристики>");
    let changed = item(&read(json!({}), &apart.replace("ПакетПредложений", "ИзмененияПакетаПредложений")));
    assert_eq!((&changed.code, changed.code.len()), (&listed.code, domain::item::CODE_CHARS_MAX));

    let mut receipt = trade::receipts().remove(0);
    receipt.lines[0].code.0 = listed.code;
    let sold = [Document::ReceiptClosed(Box::new(receipt))];
    let sent = dom::parse(&office::write("commerceml", json!({"sales_as_orders": true}), &sold));
    assert_eq!(sent.text_of("Документ/Товары/Товар/Ид"), VARIANT);
    assert_eq!(sent.text_of("Документ/ХозОперация"), "Заказ товара");
}

#[test]
fn a_price_is_taken_only_when_it_is_clearly_the_selling_price() {
    let retail = |amount| offer("7", &[("Оптовая", "70"), ("Розничная", amount)]);
    let with = |field: &str| retail("99").replace("</Цена>", &format!("{field}</Цена>"));
    for (options, file, price, oddity) in [
        (json!({}), retail("1\u{a0}299,5"), "1299.50", ""),
        (json!({"price_type": "оптовая"}), retail("99"), "70.00", ""),
        (json!({"price_type": "1"}), retail("99").replace("ТипыЦен", "Склады"), "70.00", ""),
        (json!({}), offer("7", &[("Сайт", "5"), ("Зал", "5.00")]), "5.00", "using \"Сайт\""),
        (json!({}), offer("7", &[("Сайт", "5"), ("Зал", "6")]), "", "differ"),
        (json!({}), offer("7", &[("Закупочная", "5")]), "", "no retail price"),
        (json!({}), offer("7", &[("Цена поставщика", "5")]), "", "no retail price"),
        (json!({}), offer("7", &[("Минимальная розничная", "5"), ("Розничная (закупка + 30 %)", "6")]), "6.00", ""),
        (json!({}), offer("7", &[("Рекомендованная розничная", "5"), ("Розничная", "6")]), "6.00", ""),
        (json!({}), offer("7", &[("Опт 1", "4"), ("Клубная", "5"), ("РРЦ", "6")]), "6.00", "using \"РРЦ\""),
        (json!({}), offer("7", &[("Сайт", "5")]).replace("ТипыЦен", "Склады"), "5.00", "using \"1\""),
        (json!({"price_type": "Зал"}), retail("99"), "", "no Зал price"),
        (json!({"currency": "UAH"}), retail("99"), "", "it is in руб."),
        (json!({}), with("<Валюта>USD</Валюта>"), "", "it is in USD"),
        (json!({}), with("<Коэффициент>12</Коэффициент>"), "", "single unit"),
        (json!({}), with("<МинКоличество>10</МинКоличество>"), "", "single unit"),
        (json!({}), retail("1,299"), "", "ambiguous"),
        (json!({}), retail("-1"), "", "negative"),
    ] {
        let found = read(options, &file);
        assert_eq!(item(&found).price.map(|price| price.to_string()).unwrap_or_default(), price, "{file}");
        assert_eq!(found.oddities.len(), usize::from(!oddity.is_empty()), "{:?}", found.oddities);
        assert!(found.oddities.iter().all(|(line, said)| *line == 2 && said.contains(oddity)), "{:?}", found.oddities);
    }
    let net = retail("100").replace("true", "false");
    assert!(item(&read(json!({}), &net)).price_excludes_vat);
    assert!(!item(&read(json!({"prices_include_vat": true}), &net)).price_excludes_vat);
}

#[test]
fn the_barcode_of_a_pack_is_never_taken_for_that_of_one_unit() {
    let property = "<ЗначениеРеквизита><Наименование>Штрихкод</Наименование><Значение>B</Значение></ЗначениеРеквизита>";
    let in_unit = |factor| {
        format!(
            "<БазоваяЕдиница Код='796'><Пересчет><Единица>778</Единица><Коэффициент>{factor}</Коэффициент>\
             <ДополнительныеДанные>{property}</ДополнительныеДанные></Пересчет></БазоваяЕдиница>"
        )
    };
    let in_pack = |factor| format!("<Упаковки><Упаковка><Штрихкод>B</Штрихкод>{factor}</Упаковка></Упаковки>");
    for (fields, singles, packs, oddities) in [
        (in_unit("12"), "", "B x 12", 0),
        (in_unit("1"), "B", "", 0),
        (in_unit("много"), "", "", 1),
        (in_pack("<Коэффициент>6</Коэффициент>"), "", "B x 6", 0),
        (in_pack(""), "", "", 1),
        ("<Штрихкоды><Штрихкод>A</Штрихкод><Штрихкод Коэффициент='4'>B</Штрихкод></Штрихкоды>".into(), "A", "B x 4", 0),
        (format!("<ЗначенияРеквизитов>{property}</ЗначенияРеквизитов>"), "B", "", 0),
    ] {
        let found = read(json!({}), &product("7", &fields));
        let change = item(&found);
        assert_eq!(change.add_barcodes.concat(), singles, "{fields}");
        assert_eq!(String::from_iter(change.add_packs.into_iter().map(String::from)), packs, "{fields}");
        assert_eq!(found.oddities.len(), oddities, "{fields}");
    }
}

#[test]
fn goods_are_removed_only_when_marked_or_on_request() {
    for marked in [
        product("7", "").replace("<Товар>", "<Товар Статус='Удален'>"),
        product("7", "<Статус>Удален</Статус>"),
        product("7", "<ПометкаУдаления>true</ПометкаУдаления>"),
    ] {
        let removed =
            [ImportRecord::RemoveVariants { prefix: "7#".into() }, ImportRecord::RemoveItem { code: "7".into() }];
        assert_eq!(read(json!({}), &marked).records, removed);
    }
    let replaces =
        |file: &str, asked| read(json!({"remove_missing": asked}), file).records.contains(&ImportRecord::ReplaceItems);
    let full = offer("7", &[]);
    assert!(replaces(&full, true));
    assert!(!replaces(&full, false));
    assert!(!replaces(&full.replace("false", "true"), true));
    assert!(!replaces(&file("<ПакетПредложений СодержитТолькоИзменения='false'/>"), true));
}

#[test]
fn orders_hold_nothing_on_which_the_built_in_exchange_of_1c_fails() {
    let sent = dom::parse(&office::write("commerceml", json!({"sales_as_orders": true}), &trade::documents()));
    let receipts = trade::receipts();
    let sales = receipts.iter().filter(|receipt| receipt.kind == ReceiptKind::Sale);
    assert_eq!(Vec::from_iter(sent.all("Документ").map(sums_of)), Vec::from_iter(sales.map(Sums::of)));
    assert!(sent.descendants("Ставка").iter().all(|rate| rate.text.parse::<f64>().is_ok()));
    assert!(sent.descendants("Склады").is_empty());
}

#[test]
fn a_deposit_is_a_payment_without_goods_and_no_order() {
    let mut receipt = trade::receipts().remove(0);
    let order = json!({ "id": receipt.uid, "number": "1001", "step": "deposit", "amount": "1", "deposit": "1", "balance": "0" });
    receipt.order = serde_json::from_value(order).expect("an order");
    let paid = [Document::ReceiptClosed(Box::new(receipt))];
    let sent = dom::parse(&office::write("commerceml", json!({}), &paid));
    assert!(sent.text_of("Документ/ХозОперация").starts_with("Выплата") && sent.descendants("Товар").is_empty());
    let as_orders = dom::parse(&office::write("commerceml", json!({"sales_as_orders": true}), &paid));
    assert_eq!(as_orders.all("Документ").count(), 0);
}

#[test]
fn the_type_of_a_product_tells_a_service() {
    let property = |name: &str, value: &str| {
        format!(
            "<ЗначениеРеквизита><Наименование>{name}</Наименование><Значение>{value}</Значение></ЗначениеРеквизита>"
        )
    };
    let of_type = |value| property("ТипНоменклатуры", value);
    let of_kind = |value| property("ВидНоменклатуры", value);
    for (properties, service) in [
        (of_kind("Доставка") + of_type("Услуга").as_str(), Some(true)),
        (of_kind("Услуга") + of_type("Товар").as_str(), Some(false)),
        (of_kind("Услуга"), Some(true)),
        (of_type("Набор"), None),
    ] {
        let found = read(json!({}), &product("7", &format!("<ЗначенияРеквизитов>{properties}</ЗначенияРеквизитов>")));
        assert_eq!(item(&found), ItemChange { service, ..ItemChange::of("7") }, "{properties}");
    }
}
