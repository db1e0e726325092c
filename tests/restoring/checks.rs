//! What must be true after a restore.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::ensure;
use domain::ids::{ItemCode, OperatorNumber, StoreId};
use messages::v1::catalogue::Item;
use messages::v1::settings::ReceiptText;
use messages::v1::till::TillCommand;
use reqwest::StatusCode;
use runtime::clock::Clock;
use sandbox::house::seats;
use sandbox::{PATIENCE, until};
use serde_json::{Value, json};

use super::company::Server::{self, Restaurant, Shop, Venue};
use super::company::{Node, PIN, STORES};
use super::counter::{Till, operator};
use super::history::{Action, Evidence, Grant, Trial};
use super::trade::{SEATS, WALLET_CARD, WALLET_FUNDS};

/// Tries until `attempt` succeeds, and otherwise fails with its last error.
pub(super) async fn soon<T>(attempt: impl AsyncFn() -> anyhow::Result<T>) -> T {
    let look = async || attempt().await.map_err(|error| format!("{error:#}"));
    harness::eventually("a successful attempt", PATIENCE, Duration::from_millis(100), look).await
}

fn rows(list: &Value) -> &[Value] {
    list.as_array().expect("it is a list")
}

impl Trial {
    pub(super) async fn check(&mut self, restored: Node) {
        use Action::*;
        if let Node::Till(store) = restored {
            let sign_on = TillCommand::SignOn { operator: operator(), pin: PIN.to_owned() };
            let till = self.company.till(store);
            until("the store knows the till", async || till.node().compared.borrow().then_some(())).await;
            soon(async || Ok(till.ask(sign_on.clone()).await?)).await;
        }
        // These come first, while the nodes may still be catching up.
        self.check_nothing_is_taken_twice().await;
        self.check_report(restored).await;
        self.act(&[Reserve, SellSeat, OrderByPhone, Sell, Deliver, Promote, PublishPrices, PlanSession, AddCustomer])
            .await;
        for store in STORES {
            soon(async || self.till_equals_head_office(store).await).await;
        }
        self.check_offers().await;
        if let Some(serial) = &self.history.licence_serial {
            let status = self.company.command("hq", &["licence", "status"]);
            assert!(status.contains(serial), "the licence {serial} is gone: {status}");
        }
        for grant in self.history.revoked.clone() {
            assert!(!self.works(&grant).await, "{grant:?} was revoked, and works");
        }
        let lost = self.report(restored, "lost").await;
        for grant in self.history.granted.clone() {
            assert!(
                lost.contains(&grant.name()) || self.works(&grant).await,
                "{grant:?} is lost without a word: {lost}"
            );
        }
        self.check_nothing_is_taken_twice().await;
        soon(async || self.seats_and_orders_are_whole().await).await;
        while !self.history.open_orders.is_empty() {
            self.pay_order().await;
        }
        self.pay_from_wallet().await;
        self.act(&[OrderOnTheWeb]).await;
        soon(async || self.deposits_are_whole().await).await;
        soon(async || self.money_is_whole().await).await;
    }

    async fn report(&self, restored: Node, outcome: &str) -> String {
        let Node::Server(server) = restored else { return String::new() };
        self.company.admin(server).page(&format!("/api/v1/backups/undone?outcome={outcome}")).await
    }

    async fn check_report(&self, restored: Node) {
        let lost = self.report(restored, "lost").await;
        let redone = self.report(restored, "redone").await;
        for trace in &self.history.traces {
            let was_at_risk = trace.is_after_backup && restored == Node::Server(trace.server);
            let is_listed = lost.contains(&trace.name);
            let page = self.company.admin(trace.server).try_page(&trace.page).await.unwrap_or_default();
            let is_right = match &trace.evidence {
                Evidence::Has(text) => page.contains(text) != (was_at_risk && is_listed),
                Evidence::Keeps(text) => page.contains(text) && (!was_at_risk || redone.contains(&trace.name)),
                Evidence::Drops(text) => page.contains(text) != was_at_risk && is_listed == was_at_risk,
                Evidence::StaysWithout(text) => !page.contains(text),
                Evidence::None => !was_at_risk || is_listed || redone.contains(&trace.name),
            };
            assert!(is_right, "{trace:?} must be either in effect or listed.\nLost: {lost}\nRedone: {redone}");
        }
        for grant in &self.history.revoked {
            if let Grant::User { server, name, .. } = grant {
                let log = self.company.admin(*server).json(&format!("/api/v1/changes?area=users&subject={name}")).await;
                assert_eq!(log["changes"][0]["action"], "removed", "{log}");
            }
        }
        let office = self.company.office();
        let shown = [office.page("/accounts").await, office.page("/api/v1/changes").await, lost, redone].concat();
        for name in &self.history.erased_names {
            assert!(!shown.contains(name), "{name} was erased, and is shown");
        }
    }

    async fn check_nothing_is_taken_twice(&self) {
        self.check_no_order_is_given_twice().await;
        for seat in &self.history.taken_seats {
            let scanned =
                self.company.till(Venue).ask(TillCommand::AddTickets(seats(seat.session, [seat.number]))).await;
            assert!(scanned.is_err(), "{seat:?} is sold twice");
        }
        for code in &self.history.admitted_codes {
            assert_eq!(self.light_at_gate(code).await, "red", "a ticket admits twice");
        }
        for coupon in &self.history.used_coupons {
            assert!(self.company.till(Shop).scan(coupon).await.is_err(), "the coupon {coupon} is taken twice");
        }
    }

    async fn till_equals_head_office(&self, store: Server) -> anyhow::Result<()> {
        let office = self.company.office();
        let catalogue = &self.company.till(store).node().catalogue;
        let promotions = office.json("/api/v1/promotions").await;
        let published = BTreeSet::from_iter(rows(&promotions["promotions"]).iter().map(|it| it["id"].to_string()));
        let at_till = BTreeSet::from_iter(catalogue.promotions().promotions.iter().map(|it| it.id.to_string()));
        ensure!(at_till == published, "{store:?} has the promotions {at_till:?}, not {published:?}");

        let text = catalogue.section::<ReceiptText>(&StoreId::new(store.code())?);
        ensure!(
            json!(text.template) == office.json("/api/v1/till-settings/receipt_text").await["template"],
            "{store:?} has {text:?}"
        );

        let items: Vec<Item> = serde_json::from_value(office.json("/api/v1/items?limit=1000").await["items"].take())?;
        let staff = office.json("/api/v1/operators").await;
        for serial in 1..=self.serial {
            for code in [format!("G{serial}"), format!("NEW{serial:03}")].map(ItemCode) {
                let at_till = catalogue.by_code(&code).await?.map(|item| item.price);
                let published = items.iter().find(|item| item.code == code).map(|item| item.price);
                ensure!(at_till == published, "{code} is {at_till:?} at {store:?}, not {published:?}");
            }
            let number = serial.to_string();
            let is_employed = rows(&staff["operators"]).iter().any(|it| it["number"] == number);
            let at_till = catalogue.operator(&OperatorNumber(number)).await?;
            ensure!(at_till.is_some() == is_employed, "cashier {serial} is {at_till:?} at {store:?}");
        }
        Ok(())
    }

    /// Whether the shop's till asks less for the item than its own price.
    async fn is_reduced(&self, item: &str) -> bool {
        let due = self.scan(Shop, item).await.due.expect("something is due");
        self.company.till(Shop).ask(TillCommand::Cancel).await.expect("the receipt is cancelled");
        due.to_string() != "100.00"
    }

    async fn check_offers(&self) {
        for offer in &self.history.offers {
            let is_published = self.company.office().try_page(&offer.page).await.is_some();
            let agrees = async || (self.is_reduced(&offer.item).await == is_published).then_some(());
            until(&format!("the till agrees about {}", offer.name), agrees).await;
        }
    }

    async fn works(&mut self, grant: &Grant) -> bool {
        match grant {
            Grant::User { server, name, password } => {
                // Each try comes from another address, so that none is refused for the failures of others.
                self.serial += 1;
                let from = format!("192.0.2.{}", self.serial);
                self.company.admin(*server).try_password(name, password, &from).await != StatusCode::UNAUTHORIZED
            }
            Grant::Token { server, secret, .. } => {
                let request = harness::http_client().get(format!("{}/api/v1/nodes", self.company.admin(*server).at));
                request.bearer_auth(secret).send().await.expect("the server answers").status()
                    != StatusCode::UNAUTHORIZED
            }
            Grant::Cashier { number, .. } => {
                let phone = self.company.admin(Restaurant);
                phone.try_password(&number.to_string(), PIN, &format!("198.51.100.{number}")).await
                    != StatusCode::UNAUTHORIZED
            }
            Grant::Till { number } => {
                let till = Till::start(&self.company.settings_file(&format!("S1-{number}")), Clock::system()).await;
                let has_dialled = async || Some(till.link().await).filter(|it| it.connected || it.last_error.is_some());
                let link = until("the till has dialled", has_dialled).await;
                till.kill().await;
                link.connected
            }
            Grant::Customer { card, .. } => {
                let customer = self.company.office().try_page(&format!("/api/accounts/customers/{card}")).await;
                customer.is_some_and(|it| it.contains(r#""state":"active""#) && it.contains(r#""blocked":false"#))
            }
            Grant::Promotion { item, .. } => self.is_reduced(item).await,
        }
    }

    async fn seats_and_orders_are_whole(&self) -> anyhow::Result<()> {
        let taken = &self.history.taken_seats;
        let mut offered = BTreeSet::new();
        for session in &self.history.sessions {
            offered.extend(self.offered_seats(*session).await?);
        }
        ensure!(offered.is_disjoint(taken), "one of {taken:?} is on offer");
        ensure!(offered.len() + taken.len() == SEATS * self.history.sessions.len(), "a free seat is not on offer");
        let shown = self.kitchen_screen(&[]).await;
        ensure!(shown == self.history.uncooked, "the kitchen has {shown:?}, not {:?}", self.history.uncooked);
        let view = self.floor();
        ensure!(
            view.is_online && view.floor.orders.keys().eq(&self.history.open_orders),
            "{:?} are open",
            view.floor.orders
        );
        Ok(())
    }

    async fn money_is_whole(&self) -> anyhow::Result<()> {
        let office = self.company.office();
        let calls = self.company.webhooks.calls();
        for receipt in &self.history.receipts {
            let name = format!("{}/1/{}", receipt.store, receipt.sequence);
            let own = calls.iter().filter(|call| call.event["data"]["uid"] == receipt.uid.to_string());
            let ids = BTreeSet::from_iter(own.map(|call| &call.id));
            ensure!(!ids.is_empty(), "{name} made no webhook");
            assert_eq!(ids.len(), 1, "{name} was sent under several ids");
        }
        let sales = office.json("/api/v1/reports/sales?by=store&format=json").await;
        for store in STORES.map(Server::code) {
            let own = self.history.receipts.iter().filter(|it| it.store.as_str() == store && !it.moves_deposit());
            let total: domain::money::Money = own.map(|receipt| receipt.total).sum();
            let is_right = |row: &Value| row["store"] == store && row["sales"] == total.to_string();
            ensure!(rows(&sales).iter().any(is_right), "{store} has sold for {total}, and the report says {sales}");
        }
        for batch in &self.history.gift_batches {
            assert_eq!(office.page(&batch.address).await, batch.file);
        }
        let wallet = office.json(&format!("/api/accounts/customers/{WALLET_CARD}/balance?wallet=prepaid")).await;
        let left = WALLET_FUNDS - self.history.spent_from_wallet;
        ensure!(wallet["balance"] == left.to_string(), "{left} are left, and the wallet says {wallet}");
        Ok(())
    }
}
