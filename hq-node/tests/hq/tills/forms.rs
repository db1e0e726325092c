//! Edit forms: colleagues who work at once, mistyped prices and PINs, errors, and odd text.

use dataserver::requests::{NewOperator, PutOperators};
use dataserver::{browse, pin, sections};
use domain::ids::OperatorNumber;
use messages::v1::catalogue::OperatorRole;
use reqwest::Method;
use runtime::supervisor::SupervisorOrder;
use sandbox::office::Office;
use serde_json::{Value, json};
use web::address::escaped;

use super::browser::OpenForm;
use super::command;

const CHEESE: &str = "/api/v1/items/1";
const CHEESE_FORM: &str = "/catalogue/edit?code=1";

async fn put(office: &Office, path: &str, body: Value) {
    let (status, answer) = office.json(Method::PUT, path, body).await;
    assert_eq!(status, 200, "{answer}");
}

async fn stored(office: &Office, path: &str, fields: &[&str]) -> Value {
    let (_, record) = office.json(Method::GET, path, json!(null)).await;
    fields.iter().map(|field| record[field].clone()).collect()
}

async fn with_cheese() -> Office {
    let office = Office::open().await;
    put(&office, CHEESE, json!({"name": "Cheese", "price": "899.00", "vat": "10"})).await;
    office
}

#[actix::test]
async fn an_old_item_form_undoes_nobodys_change() {
    let office = with_cheese().await;
    let open = async || OpenForm::at(&office, CHEESE_FORM).await;
    let old = open().await.with("name", "Gouda").with("plu", "x").refused(&office, 422, "not a whole number").await;
    open().await.with("price", "799").save(&office).await;
    let merged = old.with("plu", "").refused(&office, 409, "Price: 899.00 → 799.00").await;
    assert_eq!(stored(&office, CHEESE, &["name", "price"]).await, json!(["Cheese", "799.00"]));
    merged.save(&office).await;
    assert_eq!(stored(&office, CHEESE, &["name", "price"]).await, json!(["Gouda", "799.00"]));

    let editing = open().await;
    let removing = open().await;
    open().await.with("group", "Dairy").save(&office).await;
    let removing = removing.with("do", "remove").refused(&office, 409, "→ Dairy").await;
    removing.with("do", "remove").save(&office).await;
    let again = editing.refused(&office, 409, "was removed after you opened the form").await;
    assert_eq!(office.get(CHEESE).await.0, 404);
    again.save(&office).await;
    assert_eq!(office.get(CHEESE).await.0, 200);
    office.node.shutdown().await;
}

#[actix::test]
async fn old_forms_of_cashiers_and_settings_undo_nobodys_change() {
    let office = Office::open().await;
    let anna = "/api/v1/operators/7";
    put(&office, anna, json!({"name": "Anna", "role": "store_admin", "pin": "2468"})).await;
    let old = OpenForm::at(&office, "/tills/people/person?number=7").await.with("name", "Anne");
    put(&office, anna, json!({"name": "Anna", "role": "cashier", "stores": ["North"]})).await;
    old.refused(&office, 409, "Role: Store administrator → Cashier").await.save(&office).await;
    assert_eq!(stored(&office, anna, &["name", "role", "stores"]).await, json!(["Anne", "cashier", ["North"]]));

    // The page of label scales has no fields of its own. `parts.rs` tests the forms that it links to.
    for kind in sections::SECTIONS.iter().filter(|kind| kind.name != "scales") {
        let form = OpenForm::at(&office, &format!("/tills/settings/{}", kind.name)).await;
        assert!(!form.value("seen").is_empty() && !form.page.contains("value=\"9999999999.99"), "{}", kind.name);
        form.save(&office).await;
        let (_, saved) = office.json(Method::GET, &format!("/api/v1/till-settings/{}", kind.name), json!(null)).await;
        let mut expected = kind.defaults();
        if kind.name == "receipt_text" {
            // Programs are told the language that holds while there is no business to take one from.
            expected["language"] = json!("ru");
        }
        assert_eq!(saved, expected);
    }
    // A store's form shows the chain's section until the store has its own.
    let old = OpenForm::at(&office, "/tills/settings/cash?store=North").await.with("round_to", "1");
    put(&office, "/api/v1/till-settings/cash", json!({"difference_max": "50.00"})).await;
    old.refused(&office, 409, "No limit → 50.00").await.save(&office).await;
    let saved = stored(&office, "/api/v1/till-settings/cash/North", &["round_to", "difference_max"]).await;
    assert_eq!(saved, json!(["1.00", "50.00"]));
    office.node.shutdown().await;
}

#[actix::test]
async fn a_price_of_zero_or_one_that_jumps_must_be_confirmed() {
    let office = with_cheese().await;
    let priced = async |price| OpenForm::at(&office, CHEESE_FORM).await.with("price", price);
    priced("8,99").await.refused(&office, 409, "from 899.00 to 8.99").await;
    let asked = priced("89900").await.refused(&office, 409, "name=\"confirmed_price\" value=\"89900.00\"").await;
    let asked = asked.with("price", "0").with("confirmed_price", "89900.00").refused(&office, 409, "is free").await;
    assert_eq!(stored(&office, CHEESE, &["price"]).await, json!(["899.00"]));
    asked.with("confirmed_price", "0.00").save(&office).await;
    priced("0").await.with("name", "Sample").save(&office).await;
    assert_eq!(stored(&office, CHEESE, &["name", "price"]).await, json!(["Sample", "0.00"]));

    let new = OpenForm::at(&office, "/catalogue/edit").await.with("code", "2").with("name", "Bag").with("vat", "10");
    let asked = new.with("price", "0").refused(&office, 409, "is free").await;
    asked.with("open_price_from", "1").with("open_price_to", "9").save(&office).await;
    office.node.shutdown().await;
}

#[actix::test]
async fn weak_pins_and_odd_numbers_are_refused_by_page_rest_and_command() {
    let office = Office::open().await;
    let folder = tempfile::tempdir().unwrap();
    let pins = ["1", "123", "abcd", "12 34", "١٢٣٤"].map(|pin| ("7", pin, "PIN: use digits only, at least 4"));
    let numbers = ["x y", "7\u{a0}1", "=7", "7-"].map(|number| (number, "2468", "number: use digits and letters"));
    for (number, pin, why) in pins.into_iter().chain(numbers) {
        let form = OpenForm::at(&office, "/tills/people/person").await.with("name", "Anna");
        let labelled = why.replace("number:", "Number:");
        let again = form.with("number", number).with("pin", pin).refused(&office, 422, &labelled).await;
        assert_eq!(["number", "name", "pin"].map(|name| again.value(name)), [number, "Anna", ""]);
        let body = json!({"name": "Anna", "role": "cashier", "pin": pin});
        let (status, refusal) = office.json(Method::PUT, &format!("/api/v1/operators/{}", escaped(number)), body).await;
        assert!(status == 422 && refusal.to_string().contains(why), "{refusal}");
        let arguments = ["operator", "put", number, "--name", "Anna", "--role", "cashier", "--pin", pin];
        let (is_done, said) = command(folder.path(), &arguments);
        assert!(!is_done && said.contains(why), "{said}");
    }
    put(&office, "/api/v1/operators/A-07", json!({"name": "Anna", "role": "cashier", "pin": "0070"})).await;
    let misspelt = json!({"name": "Anna", "role": "cashier", "store": "North"});
    let (status, refusal) = office.json(Method::PUT, "/api/v1/operators/A-07", misspelt).await;
    assert!(status == 400 && refusal.to_string().contains("unknown field `store`"), "{refusal}");
    office.node.shutdown().await;
}

#[actix::test]
async fn a_stored_odd_number_can_be_edited_and_keeps_its_short_pin() {
    let office = Office::open().await;
    let number = OperatorNumber("x y".to_owned());
    let name = "Anna".to_owned();
    let pin = Some("1".to_owned());
    let operators = vec![NewOperator {
        number,
        name,
        pin,
        role: OperatorRole::Cashier,
        card: None,
        stores: None,
        tax_number: None,
    }];
    office.node.changes().put_operators.ask(PutOperators { operators }).await.unwrap().unwrap();
    OpenForm::at(&office, "/tills/people/person?number=x%20y").await.with("name", "Anne").save(&office).await;
    let anne = browse::operator(&office.node.database().reader, "x y").await.unwrap().unwrap();
    assert!(anne.name == "Anne" && pin::verify("1", &anne.pin_hash));
    office.node.shutdown().await;
}

#[actix::test]
async fn errors_keep_the_page_and_what_was_typed() {
    let office = with_cheese().await;
    for (path, status, kept) in [
        ("/sales?by=product&from=2026-11-25&to=2026-11-01", 400, "name=\"from\" value=\"2026-11-25\""),
        ("/sales?by=weather&to=2026-11-01", 400, "name=\"to\" value=\"2026-11-01\""),
        ("/reports/shifts?from=x&to=2026-11-01", 400, "name=\"to\" value=\"2026-11-01\""),
        ("/catalogue/items/none", 404, ">Back<"),
        ("/tills/people?saved=x", 400, ">Back<"),
        ("/nothing", 404, ">Back<"),
    ] {
        let (answered, page) = office.get(path).await;
        assert!(answered == status && page.contains("role=\"alert\""), "{path}: {answered} {page}");
        assert!(page.contains("href=\"/catalogue\"") && page.contains(kept), "{path}: {page}");
    }
    let form = OpenForm::at(&office, CHEESE_FORM).await.with("name", "Gouda");
    office.node.node().order("catalogue/publisher", SupervisorOrder::Stop).await.unwrap();
    assert_eq!(form.refused(&office, 503, "role=\"alert\"").await.value("name"), "Gouda");
    office.node.shutdown().await;
}

#[actix::test]
async fn what_users_type_stays_text_in_pages_queries_and_headers() {
    const ODD: &str = "5%_<em>'\"&я?#";
    let office = with_cheese().await;
    let odd = escaped(ODD);
    let form = OpenForm::at(&office, "/catalogue/edit").await.with("price", "1").with("vat", "10");
    let there = form.with("code", ODD).with("name", ODD).with("group", ODD).save(&office).await;
    assert_eq!(there, format!("/catalogue/items/{odd}"));
    put(&office, "/api/v1/operators/7", json!({"name": ODD, "role": "cashier", "pin": "2468", "stores": [ODD]})).await;
    let asking = ["/catalogue?name", "/catalogue/edit?code", "/sales?by", "/tills/settings/cash?store"];
    let others =
        [&there, "/tills/people", "/tills/people/person?number=7", &format!("/reports/{odd}")].map(String::from);
    for path in asking.map(|path| format!("{path}={odd}")).into_iter().chain(others) {
        let (_, page) = office.get(&path).await;
        assert!(page.contains("5%_&#60;em&#62;") && !page.contains("<em>"), "{path}: {page}");
    }
    let old = OpenForm::at(&office, CHEESE_FORM).await;
    OpenForm::at(&office, CHEESE_FORM).await.with("group", ODD).save(&office).await;
    assert_eq!(old.refused(&office, 409, "→ 5%_&#60;em").await.value("group"), ODD);

    for (query, count) in [("name=%25", 1), ("name=Ch_ese", 0), ("name=%3E'%22", 1), ("code=_", 0), ("code=5%25_", 1)] {
        let found = stored(&office, &format!("/api/v1/items?{query}"), &["items"]).await;
        assert_eq!(found[0].as_array().unwrap().len(), count, "{query}");
    }
    office.node.shutdown().await;
}
