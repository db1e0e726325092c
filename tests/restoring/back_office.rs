//! What managers do with goods, prices, stock and settings.

use std::process::Command;

use chrono::{Days, Local};
use reqwest::Method;
use sandbox::program::{binary, output_of};
use sandbox::until;
use serde_json::{Value, json};

use super::company::Server::{HeadOffice, Shop};
use super::history::{Action, Evidence, Grant, Offer, Trial};

impl Trial {
    /// Returns the item's address.
    async fn put_item(&self, code: &str, price: &str) -> String {
        let address = format!("/api/v1/items/{code}");
        let item = json!({ "code": code, "name": code, "price": price, "vat": "10" });
        self.company.office().send_json(Method::PUT, &address, &item).await;
        address
    }

    pub(super) async fn add_item(&mut self) {
        let code = self.name("NEW");
        let address = self.put_item(&code, "7.00").await;
        self.history.expect_kept(HeadOffice, &address, &code);
    }

    pub(super) async fn change_price(&mut self) {
        let price = format!("{}.77", 500 + self.serial);
        let address = self.put_item(&self.own_item(), &price).await;
        self.history.expect_kept(HeadOffice, &address, &price);
    }

    pub(super) async fn remove_item(&mut self) {
        let code = self.own_item();
        let address = format!("/api/v1/items/{code}");
        self.company.office().send_json(Method::DELETE, &address, &Value::Null).await;
        self.history.expect(HeadOffice, &format!("{code} {code}"), &address, Evidence::StaysWithout(code));
    }

    /// `list` is "promotions" or "price-documents". Returns the new id.
    pub(super) async fn publish(&mut self, list: &str, name: &str, mut record: Value) -> u64 {
        record["name"] = json!(name);
        let published = self.company.office().send_json(Method::POST, &format!("/api/v1/{list}"), &record).await;
        let id = published["id"].as_u64().expect("it has an id");
        let page = format!("/{list}/{id}");
        self.history.take_number(&page);
        self.history.expect_kept(HeadOffice, &page, name);
        id
    }

    pub(super) async fn publish_prices(&mut self) {
        let name = self.name("Prices");
        let item = self.own_item();
        let id = self.publish("price-documents", &name, json!({ "rows": [{ "item": item, "price": "10.00" }] })).await;
        self.history.offers.push(Offer { name, item, page: format!("/price-documents/{id}") });
    }

    pub(super) async fn promote(&mut self) {
        let name = self.name("Promotion");
        let item = self.own_item();
        let promotion = json!({ "offer": { "off": { "percent": "90" } }, "goods": { "items": [item] } });
        let id = self.publish("promotions", &name, promotion).await;
        self.history.granted.push(Grant::Promotion { id, name: name.clone(), item: item.clone() });
        self.history.offers.push(Offer { name, item, page: format!("/promotions/{id}") });
    }

    pub(super) async fn end_promotion(&mut self) {
        let Grant::Promotion { id, name, .. } = self.revoke(Action::Promote).await else { unreachable!() };
        self.company.office().send_json(Method::POST, &format!("/api/v1/promotions/{id}/end"), &json!({})).await;
        self.history.offers.retain(|offer| offer.name != name);
    }

    pub(super) async fn change_till_settings(&mut self) {
        let address = "/api/v1/till-settings/receipt_text";
        let name = self.name("Thanks");
        self.company.office().send_json(Method::PUT, address, &json!({ "template": name })).await;
        self.history.expect_last_kept(HeadOffice, address, &name);
    }

    pub(super) async fn rename_store(&mut self) {
        let name = self.name("Corner");
        self.company.office().send_json(Method::PUT, "/api/v1/stores/S1", &json!({ "name": name })).await;
        self.history.expect_alone_on(HeadOffice, "/api/v1/stores", &name);
    }

    pub(super) async fn send_partner_file(&mut self) {
        let code = self.name("NEW");
        let name = format!("{}.csv", self.name("prices"));
        let unfinished = self.company.path(&name);
        let file = self.company.path("partner").join(&name);
        std::fs::write(&unfinished, format!("code,name,price,vat\n{code},{code},3.00,10\n")).expect("it is written");
        std::fs::rename(unfinished, &file).expect("it is moved");
        let address = format!("/api/v1/items/{code}");
        until("the item of the file", async || self.company.office().try_page(&address).await).await;
        let is_put_away = async || {
            let mut done = std::fs::read_dir(self.company.path("partner/done")).ok()?.flatten();
            done.find(|entry| entry.file_name().to_string_lossy().contains(&name))
        };
        until("the file is put away", is_put_away).await;
        self.history.expect(HeadOffice, &name, &address, Evidence::Has(code));
    }

    pub(super) async fn add_supplier(&mut self) {
        let name = self.name("Dairy");
        let form = [("do", "supplier"), ("name", &name), ("lead_days", "2"), ("interval_days", "7")];
        self.company.office().submit("/stock/suppliers", &form).await;
        self.history.expect_kept(HeadOffice, "/stock/suppliers", &name);
    }

    pub(super) async fn bank_cash(&mut self) {
        let bag = self.name("Bag");
        let banking = json!({ "store": "S1", "kind": "banking", "amount": "100.00", "note": bag });
        self.company.office().send_json(Method::POST, "/api/v1/cash/entries", &banking).await;
        self.history.expect_kept(HeadOffice, "/api/v1/cash?store=S1", &bag);
    }

    pub(super) async fn add_label_printer(&mut self) {
        let name = self.name("Zebra");
        let printer =
            json!({ "name": name, "width_mm": 58, "height_mm": 40, "resolution": "203", "reports_status": true });
        self.company.admin(Shop).send_json(Method::POST, "/api/v1/label-printers", &printer).await;
        self.history.expect_kept(Shop, "/labels/printers", &name);
    }

    /// Nothing in these stories makes the event, so the webhook is never called.
    pub(super) async fn replace_webhook(&mut self) {
        let form = "/deliveries/channel?kind=webhook";
        if let Some(old) = self.history.webhook.take() {
            self.company.office().submit(&format!("{form}&id=webhook-{old}"), &[("do", "remove")]).await;
            self.history.overwrite(|trace| trace.name == old);
            self.history.expect(HeadOffice, &old, "/deliveries", Evidence::StaysWithout(old.clone()));
        }
        let name = self.name("hook");
        let url = format!("{}/never-called", self.company.office().at);
        self.company.office().submit(form, &[("name", &name), ("url", &url), ("events", "ticket_order.changed")]).await;
        self.history.expect(HeadOffice, &name, "/deliveries", Evidence::Drops(name.clone()));
        self.history.webhook = Some(name);
    }

    pub(super) async fn deliver(&mut self) {
        let invoice = self.name("Invoice");
        let delivery = json!({
            "kind": "delivery", "store": "S1", "state": "posted", "party": "1", "reference": invoice,
            "lines": [{ "item": "MILK", "quantity": "20", "price": "50" }],
        });
        let posted = self.company.office().send_json(Method::POST, "/api/v1/stock/documents", &delivery).await;
        self.history.take_number(&format!("delivery {}", posted["number"]));
        self.history.take_number(&format!("stock document {}", posted["id"]));
        self.history.expect_kept(HeadOffice, "/stock/documents", &invoice);
    }

    pub(super) async fn save_report(&mut self) {
        let name = self.name("Report");
        let what = [("do", "save"), ("name", &name), ("kept", r#"{"report":"sales"}"#), ("format", "csv")];
        let when = [("period", "yesterday"), ("schedule", "daily"), ("hour", "7"), ("to", "")];
        self.company.office().submit("/saved-reports", &[what, when].concat()).await;
        self.history.expect_on(HeadOffice, "/saved-reports", &name);
    }

    pub(super) async fn silence_alarm(&mut self) {
        let why = self.name("Repairs");
        let form = [("do", "silence"), ("node", "S2"), ("kind", ""), ("hours", "8"), ("why", &why)];
        until("the store is among the nodes", async || self.company.office().post("/alarms", &form).await.ok()).await;
        self.history.expect_alone_on(HeadOffice, "/alarms", &why);
    }

    pub(super) async fn close_day(&mut self) {
        let day = (Local::now().date_naive() - Days::new(u64::from(200 - self.serial))).to_string();
        let close = async || self.company.admin(Shop).post("/days", &[("day", &day)]).await.ok();
        until("the till has reported", close).await;
        self.history.expect(Shop, &day, "/days", Evidence::None);
    }

    pub(super) async fn install_licence(&mut self) {
        let serial = self.name("7");
        let key = self.company.path(&serial);
        output_of(Command::new(binary("hq-node")).args(["licence", "keygen", "--development", "--out"]).arg(&key))
            .expect("there is a key");
        let terms = format!("--customer Acme --serial {serial} --seats store=20 --seats service=5 --seats show=5");
        let mut issue = Command::new(binary("hq-node"));
        issue.args(["licence", "issue", "--key"]).arg(key).args(terms.split(' '));
        let licence = output_of(&mut issue).expect("it is issued");
        self.company.office().submit("/licence", &[("do", "install"), ("licence", &licence)]).await;
        self.history.licence_serial = Some(serial);
    }

    pub(super) async fn clear_scale(&mut self) {
        self.company.admin(Shop).submit("/scales/deli", &[("do", "clear")]).await;
        self.history.expect(Shop, "deli", "/scales", Evidence::None);
    }
}
