//! Exports that declare their price types in one file and use them in another.

use messages::v1::exchange::ImportRecord;
use serde_json::json;

use crate::office::{self, ExchangeRig};

fn tax(is_included: bool) -> String {
    format!("<Налог><Наименование>НДС</Наименование><УчтеноВСумме>{is_included}</УчтеноВСумме></Налог>")
}

/// A type is its id, its name and its other fields.
fn types(types: &[(&str, &str, &str)]) -> String {
    let one = |(id, name, rest): &(&str, &str, &str)| {
        format!("<ТипЦены><Ид>{id}</Ид><Наименование>{name}</Наименование>{rest}</ТипЦены>")
    };
    super::file(&format!(
        "<Классификатор><ТипыЦен>{}</ТипыЦен></Классификатор>",
        String::from_iter(types.iter().map(one))
    ))
}

/// Each offer has one price of 100, with the id of its type and its other fields.
fn prices(prices: &[(&str, &str)]) -> String {
    let one = |(id, rest): &(&str, &str)| {
        format!(
            "<Предложение><Ид>7</Ид><Цены><Цена><ИдТипаЦены>{id}</ИдТипаЦены><ЦенаЗаЕдиницу>100</ЦенаЗаЕдиницу>{rest}\
             </Цена></Цены></Предложение>"
        )
    };
    let offers = String::from_iter(prices.iter().map(one));
    super::file(&format!("<ПакетПредложений><Предложения>{offers}</Предложения></ПакетПредложений>"))
}

/// Returns for each offer whether its price is net, gross or skipped.
async fn import(office: &ExchangeRig, text: &str) -> Vec<&'static str> {
    let before = office.imported().len();
    office.partner.import("file.xml", None, office::file(text.as_bytes())).await.expect("imported");
    let kind = |record: &ImportRecord| match record {
        ImportRecord::Item(change) if change.price.is_none() => "skipped",
        ImportRecord::Item(change) if change.price_excludes_vat => "net",
        _ => "gross",
    };
    office.imported()[before..].iter().map(kind).collect()
}

#[actix::test]
async fn price_types_outlast_their_file_and_a_restart() {
    let office = ExchangeRig::new(json!({"format": "commerceml", "user": "1c", "password": "secret"})).await;
    let offers = prices(&[("t1", ""), ("t1", &tax(true)), ("t2", &tax(true)), ("t3", ""), ("t4", "")]);
    assert_eq!(import(&office, &offers).await, ["skipped"; 5]);
    let entry = office.partner.journal(None, 1).await.expect("a journal").remove(0);
    assert!(entry.oddities[0].1.contains("send the file with the price types first"), "{:?}", entry.oddities);

    import(&office, &types(&[("t3", "Клубная", ""), ("t1", "Розничная", &tax(false)), ("t2", "Закупочная", "")])).await;
    let office = office.reopen().await;
    let expected = ["net", "gross", "skipped", "skipped", "skipped"];
    assert_eq!(import(&office, &offers).await, expected);

    // Neither a change to one type nor a file that was cut off makes another type the selling price.
    import(&office, &types(&[("t3", "Для клуба", "")])).await;
    import(&office, types(&[("t2", "Розничная", "")]).trim_end_matches("</КоммерческаяИнформация>")).await;
    assert_eq!(import(&office, &offers).await, expected);

    import(&office, &types(&[("t1", "Розничная", "<ПометкаУдаления>true</ПометкаУдаления>")])).await;
    assert_eq!(import(&office, &offers).await, ["skipped", "skipped", "skipped", "gross", "skipped"]);
}

#[actix::test]
async fn the_option_names_a_type_of_an_earlier_file() {
    let options = json!({"price_type": "клубная"});
    let office =
        ExchangeRig::new(json!({"format": "commerceml", "user": "1c", "password": "secret", "options": options})).await;
    import(&office, &types(&[("t1", "Розничная", ""), ("t3", "Клубная", "")])).await;
    assert_eq!(import(&office, &prices(&[("t1", ""), ("t3", &tax(false))])).await, ["skipped", "net"]);
}
