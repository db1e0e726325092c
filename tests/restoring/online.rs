//! A web site orders food and reserves a table for a later day.

use anyhow::Context;
use chrono::{TimeDelta, Utc};
use reqwest::Method;
use serde_json::{Value, json};

use super::checks::soon;
use super::company::Server::HeadOffice;
use super::history::Trial;

impl Trial {
    /// Tries again until the restaurant has reported what it offers.
    async fn post_online(&mut self, path: &str, name: &str, body: impl Fn(&Value) -> Value) {
        let admin = self.company.admin(HeadOffice);
        let made = soon(async || {
            let list = admin.json("/api/v1/restaurants").await;
            let store = list["restaurants"][0]["store"].as_str().context("no restaurant has reported")?;
            let offer = admin.json(&format!("/api/v1/restaurants/{store}")).await;
            admin.try_send_json(Method::POST, path, &body(&offer)).await
        })
        .await;
        self.history.expect_on(HeadOffice, &format!("{path}/{}", made["id"].as_str().expect("an id")), name);
    }

    pub(super) async fn order_and_book_online(&mut self) {
        let time = Utc::now() + TimeDelta::hours(24 + 3 * i64::from(self.serial));
        let name = self.name("Diner");
        self.post_online("/api/v1/online-orders", &name, |offer| {
            let line = json!({ "dish": offer["dishes"][0]["code"], "count": 1 });
            json!({ "dining": "takeaway", "name": name, "due": time, "lines": [line] })
        })
        .await;
        let name = self.name("Party");
        self.post_online(
            "/api/v1/reservations",
            &name,
            |offer| json!({ "name": name, "start": time, "guests": 2, "tables": [offer["tables"][0]["name"]] }),
        )
        .await;
    }
}
