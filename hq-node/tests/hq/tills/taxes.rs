//! Tax classes on the item's page, in the API and under the form of the till settings.

use reqwest::Method;
use sandbox::office::Office;
use serde_json::{Value, json};

use super::browser::OpenForm;

const RULES: &str = "/api/v1/till-settings/tax";

async fn tax_of(office: &Office, code: &str) -> Value {
    let (_, item) = office.json(Method::GET, &format!("/api/v1/items/{code}"), json!(null)).await;
    json!([item["tax_class"], item["vat"]])
}

#[actix::test]
async fn an_item_picks_its_class_from_a_list_and_the_classes_outlive_the_old_form() {
    let office = Office::open().await;
    let taxes = json!([{"name": "GST", "rate": "5"}, {"name": "QST", "rate": "9.975"}]);
    let classes =
        json!([{"id": "both", "name": "Taxable <b>", "taxes": taxes}, {"id": "food", "name": "Food", "taxes": []}]);
    assert_eq!(office.json(Method::PUT, RULES, json!({"classes": classes})).await.0, 200);

    let form = OpenForm::at(&office, "/catalogue/edit").await;
    assert!(form.page.contains("(GST 5 %, QST 9.975 %)") && !form.page.contains("Taxable <b>"));
    form.with("code", "1").with("name", "Soap").with("price", "3.00").save(&office).await;
    assert_eq!(tax_of(&office, "1").await, json!(["both", "14.975"]));
    assert!(office.get("/catalogue/items/1").await.1.contains("(GST 5 %, QST 9.975 %)"));
    let form = OpenForm::at(&office, "/catalogue/edit?code=1").await;
    let form = form.with("vat", "7").refused(&office, 422, "a tax class or enter a rate, but not both").await;
    form.with("tax_class", "").save(&office).await;
    assert_eq!(tax_of(&office, "1").await, json!([null, "7"]));

    let put = async |class| {
        office.json(Method::PUT, "/api/v1/items/2", json!({"name": "Bread", "price": "2.00", "tax_class": class})).await
    };
    let (status, refusal) = put("Drinks").await;
    assert!(status == 422 && refusal.to_string().contains("is not a tax class"), "{status} {refusal}");
    assert_eq!(put("Food").await.0, 200);
    assert_eq!(tax_of(&office, "2").await, json!(["food", "none"]));

    let form = OpenForm::at(&office, "/tills/settings/tax").await.with("default_vat", "much");
    let form = form.with("device_rates", "20\nsome").refused(&office, 422, "is not a VAT rate").await;
    assert_eq!(form.page.matches("aria-invalid").count(), 2, "{}", form.page);
    let form = OpenForm::at(&office, "/tills/settings/sale").await.with("return_days_max", "4000");
    let form = form.with("marks_unchecked_hours_max", "9000").refused(&office, 422, "4000").await;
    assert_eq!(form.page.matches("aria-invalid").count(), 2, "{}", form.page);

    OpenForm::at(&office, "/tills/settings/tax").await.with("price_vat", "added").save(&office).await;
    let (_, rules) = office.json(Method::GET, RULES, json!(null)).await;
    assert_eq!([&rules["price_vat"], &rules["classes"]], [&json!("added"), &classes]);
    office.node.shutdown().await;
}
