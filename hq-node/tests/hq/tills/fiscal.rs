//! What a fiscal receipt takes from an item and a cashier, entered on pages, by REST and by a command.

use db::changes;
use messages::v1::catalogue::OPERATORS;
use reqwest::Method;
use sandbox::office::Office;
use serde_json::{Value, json};

use super::browser::OpenForm;
use super::command;

const TAX_NUMBER: &str = "500100732259";

#[actix::test]
async fn an_item_gets_its_fiscal_fields_on_its_form() {
    let office = Office::open().await;
    let form = OpenForm::at(&office, "/catalogue/edit").await.with("code", "W").with("name", "Wine");
    let form = form.with("price", "200").with("vat", "20").with("excise_stamp", "true");
    let form = form.with("customs_code", "22").refused(&office, 422, "4 to 10 digits are expected").await;
    let form = form.with("customs_code", "2204 21.06").with("service", "true");
    let form = form.refused(&office, 422, "cannot be excise goods").await;
    let address = form.with("service", "").save(&office).await;

    let (_, page) = office.get(&address).await;
    assert!(page.contains("22042106") && page.contains("needed at the till"), "{page}");
    office.node.shutdown().await;
}

#[actix::test]
async fn only_an_edit_of_the_tax_number_changes_it() {
    const ANNA: &str = "/api/v1/operators/7";
    let office = Office::open().await;
    let stored = async || office.json(Method::GET, ANNA, Value::Null).await.1["tax_number"].clone();
    let put = async |body: Value| office.json(Method::PUT, ANNA, body).await.0;
    let open = async || OpenForm::at(&office, "/tills/people/person?number=7").await;
    let undo = async || {
        let reader = &office.node.database().reader;
        let author = "a machine as hq_admin";
        let last = changes::read_batch(reader, OPERATORS, author, None, 1).await.unwrap().remove(0);
        office.send("/tills/people/undo", &[("id", &last.id)]).await.unwrap();
    };

    assert_eq!(put(json!({"name": "Anna", "role": "cashier", "pin": "2468", "tax_number": "7707083893"})).await, 422);
    assert_eq!(put(json!({"name": "Anna", "role": "cashier", "pin": "2468", "tax_number": TAX_NUMBER})).await, 200);
    assert_eq!(put(json!({"name": "Anne", "role": "cashier"})).await, 200);
    open().await.with("name", "Annie").save(&office).await;
    office.send("/tills/people/bulk", &[("pick", "7"), ("do", "role"), ("role", "store_admin")]).await.unwrap();
    undo().await;
    assert_eq!(stored().await, TAX_NUMBER);

    let refused = open().await.with("tax_number", "1").refused(&office, 422, "12 digits, with the right").await;
    refused.with("tax_number", "").save(&office).await;
    assert_eq!(stored().await, Value::Null);
    undo().await;
    assert_eq!(stored().await, TAX_NUMBER);
    office.node.shutdown().await;
}

#[test]
fn the_command_keeps_a_tax_number_that_it_is_not_given() {
    let folder = tempfile::tempdir().unwrap();
    let put = ["operator", "put", "7", "--name", "Anna", "--role", "cashier", "--pin", "2468"];
    assert!(command(folder.path(), &[&put[..], &["--tax-number", TAX_NUMBER]].concat()).0);
    assert!(command(folder.path(), &put).0);
    assert_eq!(command(folder.path(), &["operator", "list"]), (true, format!("7  Anna  cashier  INN {TAX_NUMBER}\n")));
}
