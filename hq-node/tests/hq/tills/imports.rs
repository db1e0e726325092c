//! Preview, apply, undo and export through the page, the REST API and commands.

use reqwest::{Method, StatusCode};
use sandbox::office::Office;
use serde_json::{Value, json};
use web::rights::Role;

use super::command;

const GOODS: &str = "code,name,price,vat,barcodes\nA,<b>Ale</b>,99.00,22,4600000000015\n";

async fn post(office: &Office, path: &str, file: &str) -> (u16, Value) {
    let request = office.ask_as(Role::HqAdmin, Method::POST, &format!("/api/v1/{path}"));
    let answer = request.body(file.to_owned()).send().await.unwrap();
    (answer.status().as_u16(), answer.json().await.unwrap())
}

async fn price(office: &Office) -> Value {
    office.json(Method::GET, "/api/v1/items?barcode=4600000000015", Value::Null).await.1["items"][0]["price"].clone()
}

/// Presses a button of the import page, and returns the page when the step has ended.
async fn press(office: &Office, fields: &[(&str, &str)]) -> String {
    post_step(office, "import", fields).await
}

async fn post_step(office: &Office, id_field: &str, fields: &[(&str, &str)]) -> String {
    let page = office.get("/catalogue/import").await.1;
    let id = page.split("name=\"import\" value=\"").nth(1).unwrap().split('"').next().unwrap();
    let next = office.send("/catalogue/import/step", &[&[(id_field, id)], fields].concat()).await.unwrap();
    let ended = async {
        loop {
            let page = office.get(&next).await.1;
            if !page.contains("rows checked") && !page.contains("rows saved") {
                return page;
            }
        }
    };
    tokio::time::timeout(std::time::Duration::from_secs(30), ended).await.unwrap()
}

#[actix::test]
async fn the_page_maps_previews_applies_and_undoes() {
    let office = Office::open().await;
    post(&office, "items/import", GOODS).await;
    assert_eq!(post(&office, "items/import?preview=true", "code,Shelf\nA,990\n").await.0, 422);
    let page = press(&office, &[("do", "check"), ("column-0", "code"), ("column-1", "price")]).await;
    assert!(page.contains("0 new, 1 changed") && page.contains("99.00 → 990.00") && !page.contains("<b>Ale"), "{page}");
    assert_eq!(price(&office).await, "99.00");
    assert!(press(&office, &[("do", "apply")]).await.contains("was imported"));
    assert_eq!(price(&office).await, "990.00");
    let stale = office.send("/catalogue/import/step", &[("do", "undo"), ("id", "an older one")]).await.unwrap_err();
    assert!(stale.1.contains("Nothing to undo"));
    assert!(press(&office, &[("do", "undo")]).await.contains("was undone"));
    assert_eq!(price(&office).await, "99.00");
    office.node.shutdown().await;
}

const TWO_PRICES: &str = "code,name,barcodes,Price [A],Price [B]\nA,Ale,4600000000015,2,3\n";

#[actix::test]
async fn the_page_asks_between_two_prices_and_takes_a_default_rate() {
    let office = Office::open().await;
    assert_eq!(post(&office, "items/import", TWO_PRICES).await.1["import"]["phase"], "asking");
    assert!(office.get("/catalogue/import").await.1.contains("Which column is “Price”?"));
    let page = press(&office, &[("answer", "column:price=#5")]).await;
    assert!(page.contains("1 new") && page.contains("new items get VAT none"), "{page}");
    let page = press(&office, &[("do", "apply"), ("answer.vat", "10")]).await;
    assert!(page.contains("new items get VAT 10 %") && page.contains("Nothing is saved yet"), "{page}");
    assert!(press(&office, &[("do", "apply"), ("answer.vat", "10")]).await.contains("was imported"));
    assert_eq!(price(&office).await, "3.00");

    post(&office, "items/import", TWO_PRICES).await;
    assert!(press(&office, &[("do", "undo")]).await.contains("was undone"), "the second file changed nothing");
    assert_eq!(price(&office).await, Value::Null);
    office.node.shutdown().await;
}

#[actix::test]
async fn the_form_posts_of_released_versions_still_work() {
    let office = Office::open().await;
    post(&office, "items/import?preview=true", "code,name,barcodes,Shelf\nA,Ale,4600000000015,9\nB,,,1\n").await;
    let check = |skip_bad| [("do", "check"), ("column-3", "price"), ("vat", "10"), ("skip_bad", skip_bad)];
    assert!(post_step(&office, "id", &check("false")).await.contains("was not imported"));
    assert!(post_step(&office, "id", &check("true")).await.contains("new items get VAT 10 %"));
    assert!(post_step(&office, "id", &[("do", "apply")]).await.contains("was imported"));
    assert_eq!(price(&office).await, "9.00");
    office.node.shutdown().await;
}

#[actix::test]
async fn the_interface_answers_a_question_and_no_preview_shows_a_pin() {
    let office = Office::open().await;
    let (status, asked) = post(&office, "items/import", TWO_PRICES).await;
    assert_eq!((status, &asked["import"]["questions"][0]["key"]), (422, &json!("column:price")));
    let answers = "answer=column:price%3D%234&vat=10";
    assert_eq!(post(&office, &format!("items/import/check?{answers}"), "").await.1["phase"], "previewed");
    assert_eq!(post(&office, &format!("items/import/apply?{answers}"), "").await.1["changed"], 1);
    assert_eq!(price(&office).await, "2.00");

    post(&office, "operators/import?preview=true", "number,name,pin\n7,Olha,48172635\n").await;
    let page = office.get("/tills/import").await.1;
    assert!(page.contains("Olha") && !page.contains("48172635"), "{page}");
    office.node.shutdown().await;
}

#[actix::test]
async fn the_interface_previews_exports_and_refuses_unknown_names() {
    let office = Office::open().await;
    let (_, preview) = post(&office, "items/import?preview=true", GOODS).await;
    assert_eq!((&preview["new"], price(&office).await), (&json!(1), Value::Null));
    let apply = format!("items/import/apply?id={}", preview["id"].as_str().unwrap());
    assert_eq!(post(&office, &apply, "").await.1["changed"], 1);
    for path in ["/api/v1/items?format=csv", "/catalogue/export"] {
        assert_eq!(post(&office, "items/import", &office.get(path).await.1).await.1["unchanged"], 1);
    }
    let item = json!({"code": "A", "name": "Ale", "price": "1.00", "vat": "22", "colour": "red"});
    for (method, path, body) in [
        (Method::PUT, "items/A", item.clone()),
        (Method::POST, "items", json!([item])),
        (Method::PUT, "barcode-rules", json!([{"prefix": "21", "colour": "red"}])),
        (Method::DELETE, "items/A?colour=red", Value::Null),
        (Method::POST, "items/import?colour=red", Value::Null),
    ] {
        let (status, refusal) = office.json(method, &format!("/api/v1/{path}"), body).await;
        assert!(status == StatusCode::BAD_REQUEST && refusal.to_string().contains("`colour`"), "{path}: {refusal}");
    }
    assert_eq!(office.get("/api/v1/items?colour=red").await.0, StatusCode::OK, "clients that only read keep working");
    assert_eq!(post(&office, "operators/import", "number,name,pin\n7,Olha,4817\n").await.1["changed"], 1);
    assert!(office.get("/tills/import").await.1.contains("Olha"));
    assert!(!office.get("/api/v1/imports/items").await.1.contains("Olha"));
    assert_eq!(post(&office, "items/import/undo", "").await.1["phase"], "undone");
    assert_eq!(price(&office).await, Value::Null);
    office.node.shutdown().await;
}

#[test]
fn commands_preview_import_export_and_undo() {
    let folder = tempfile::tempdir().unwrap();
    let [goods, export] = ["goods.csv", "all.xlsx"].map(|name| folder.path().join(name).display().to_string());
    std::fs::write(&goods, GOODS).unwrap();
    for (arguments, said) in [
        (["import", "items", &goods, "--preview"].as_slice(), "1 new, 0 changed"),
        (&["import", "items", &goods], "1 items changed"),
        (&["export", "items", &export], "all.xlsx: 1 items"),
        (&["import", "items", &export], "0 items changed, 1 unchanged"),
        (&["import", "undo"], "goods.csv was undone: 1 items"),
    ] {
        let (is_done, text) = command(folder.path(), arguments);
        assert!(is_done && text.contains(said), "{text}");
    }
}

#[actix::test]
async fn the_command_keeps_an_imported_item_that_has_stock() {
    let office = Office::open().await;
    post(&office, "items/import", "code,name,price,vat\nU1,Stocked,2,0\nU2,Unused,2,0\n").await;
    office.node.stock().add_warehouse("W1").await.unwrap();
    let count = json!({ "kind": "count", "store": "W1", "state": "posted",
            "lines": [{ "item": "U1", "quantity": "10", "price": "1.00" }] });
    assert_eq!(office.json(Method::POST, "/api/v1/stock/documents", count).await.0, StatusCode::OK);
    let Office { node, database_url, folder, .. } = office;
    node.shutdown().await;
    let mut arguments = vec!["import", "undo"];
    arguments.extend(database_url.iter().flat_map(|url| ["--database", url]));
    let (is_done, text) = command(folder.path(), &arguments);
    assert!(is_done && text.contains("undone: 1 items") && text.contains("they were kept (1): U1"), "{text}");
}
