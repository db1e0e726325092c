//! Users, tokens, cashiers, tills and customers are let in and shut out.

use messages::v1::till::TillCommand;
use reqwest::Method;
use runtime::clock::Clock;
use sandbox::until;
use sandbox::visitor::shown_password;
use serde_json::{Value, json};

use super::company::PIN;
use super::company::Server::{HeadOffice, Shop};
use super::counter::Till;
use super::history::{Action, Evidence, GiftBatch, Grant, Trial};
use super::trade::WALLET_CARD;

impl Grant {
    pub(super) fn name(&self) -> String {
        match self {
            Grant::Till { number } => format!("S1/{number}"),
            Grant::User { name, .. }
            | Grant::Token { name, .. }
            | Grant::Cashier { name, .. }
            | Grant::Customer { name, .. }
            | Grant::Promotion { name, .. } => name.clone(),
        }
    }

    fn made_by(&self) -> Action {
        match self {
            Grant::User { .. } => Action::AddUser,
            Grant::Token { .. } => Action::IssueToken,
            Grant::Cashier { .. } => Action::AddCashier,
            Grant::Till { .. } => Action::EnrolTill,
            Grant::Customer { .. } => Action::AddCustomer,
            Grant::Promotion { .. } => Action::Promote,
        }
    }
}

impl Trial {
    /// Notes as revoked the oldest thing that `made_by` has made, which a backup is the likeliest to have.
    pub(super) async fn revoke(&mut self, made_by: Action) -> Grant {
        let is_meant = |grant: &Grant| grant.made_by() == made_by;
        if !self.history.granted.iter().any(is_meant) {
            self.act(&[made_by]).await;
        }
        let oldest = self.history.granted.iter().position(is_meant).expect("there is one now");
        let grant = self.history.granted.remove(oldest);
        self.history.revoked.push(grant.clone());
        grant
    }

    pub(super) async fn add_user(&mut self) {
        let server = self.any_server();
        let name = self.name("user");
        let page = self
            .company
            .admin(server)
            .submit("/users", &[("do", "add"), ("name", &name), ("role", "store_admin")])
            .await;
        let password = shown_password(&page).to_owned();
        self.history.expect_on(server, "/users", &name);
        self.history.granted.push(Grant::User { server, name, password });
    }

    pub(super) async fn remove_user(&mut self) {
        let Grant::User { server, name, .. } = self.revoke(Action::AddUser).await else { unreachable!() };
        self.company.admin(server).submit("/users/user", &[("do", "remove"), ("name", &name)]).await;
        self.history.overwrite(|trace| trace.name == name);
    }

    pub(super) async fn issue_token(&mut self) {
        let server = self.any_server();
        let name = self.name("token");
        let form = [("do", "issue"), ("name", &name), ("role", "store_admin")];
        let page = self.company.admin(server).submit("/users/tokens", &form).await;
        let secret = page[page.find("os_").expect("it is shown")..][..67].to_owned();
        self.history.expect_on(server, "/users/tokens", &name);
        self.history.granted.push(Grant::Token { server, name, secret });
    }

    pub(super) async fn revoke_token(&mut self) {
        let Grant::Token { server, name, .. } = self.revoke(Action::IssueToken).await else { unreachable!() };
        self.company.admin(server).submit("/users/tokens", &[("do", "revoke"), ("name", &name)]).await;
        self.history.overwrite(|trace| trace.name == name);
    }

    pub(super) async fn add_cashier(&mut self) {
        let number = self.serial;
        let name = self.name("Cashier");
        let cashier = json!({ "name": name, "role": "cashier", "pin": PIN });
        self.company.office().send_json(Method::PUT, &format!("/api/v1/operators/{number}"), &cashier).await;
        self.history.expect_on(HeadOffice, "/api/v1/operators", &name);
        self.history.granted.push(Grant::Cashier { number, name });
    }

    pub(super) async fn dismiss_cashier(&mut self) {
        let Grant::Cashier { number, name } = self.revoke(Action::AddCashier).await else { unreachable!() };
        self.company.office().send_json(Method::DELETE, &format!("/api/v1/operators/{number}"), &Value::Null).await;
        self.history.overwrite(|trace| trace.name == name);
    }

    pub(super) fn enrol_till(&mut self) {
        self.company.enrol_till(Shop, self.serial);
        self.history.granted.push(Grant::Till { number: self.serial });
    }

    pub(super) async fn revoke_till(&mut self) {
        let Grant::Till { number } = self.revoke(Action::EnrolTill).await else { unreachable!() };
        // The store's accounts then know the till, and must not wait for it ever after.
        let till = Till::start(&self.company.settings_file(&format!("S1-{number}")), Clock::system()).await;
        till.open_shift().await.expect("the shift opens");
        till.ask(TillCommand::Customer { number: WALLET_CARD.to_owned() }).await.expect("the card is taken");
        till.send_all().await;
        till.kill().await;
        self.company.command(Shop.code(), &["node", "revoke", &format!("S1/{number}")]);
    }

    async fn customer_page(&self, card: &str) -> String {
        format!("/accounts/{}", self.company.office().json(&format!("/api/accounts/customers/{card}")).await["owner"])
    }

    pub(super) async fn add_customer(&mut self) {
        let card = self.name("7000000");
        let name = self.name("Customer");
        let form = [("do", "add"), ("name", &name), ("card", &card)];
        until("the stores have reported to the accounts", async || {
            self.company.office().post("/accounts", &form).await.ok()
        })
        .await;
        let page = self.customer_page(&card).await;
        self.history.take_number(&page);
        self.history.expect(HeadOffice, &name, &format!("/api/accounts/customers/{card}"), Evidence::Has(name.clone()));
        self.history.granted.push(Grant::Customer { card, name });
    }

    pub(super) async fn block_card(&mut self) {
        let Grant::Customer { card, .. } = self.revoke(Action::AddCustomer).await else { unreachable!() };
        self.company.office().submit(&self.customer_page(&card).await, &[("do", "block_card"), ("card", &card)]).await;
    }

    pub(super) async fn erase_customer(&mut self) {
        let Grant::Customer { card, name } = self.revoke(Action::AddCustomer).await else { unreachable!() };
        let address = format!("/api/accounts/customers/{card}/personal-data");
        assert!(self.company.office().page(&address).await.contains(&name));
        self.company.office().send_json(Method::DELETE, &address, &Value::Null).await;
        self.history.traces.retain(|trace| trace.name != name);
        self.history.erased_names.push(name);
    }

    pub(super) async fn issue_gift_cards(&mut self) {
        let label = self.name("Gifts");
        let form =
            [("do", "issue"), ("label", &label), ("prefix", &self.name("9")), ("count", "3"), ("value", "50.00")];
        self.company.office().submit("/accounts/gift", &form).await;
        self.history.expect_on(HeadOffice, "/accounts/gift", &label);
        let address = format!("/accounts/gift/numbers?q={label}&format=csv");
        self.history.gift_batches.push(GiftBatch { file: self.company.office().page(&address).await, address });
    }
}
