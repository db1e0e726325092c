//! A supplier's balance against a model, through cuts of the store's line and restores of the head office.

use chrono::{Days, NaiveDate};
use domain::money::Money;
use domain::stock::document::StockDocumentKind;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use reqwest::Method;
use sandbox::books::document;
use sandbox::shop::Shop;
use sandbox::stock_room::enter;
use sandbox::visitor::Visitor;
use sandbox::{in_system, until};
use serde_json::{Value, json};
use stock::Stock;

use crate::stock::cut_off::{all_handed_in, open_on_files, receive, set_line};
use crate::stock::debts::{ENTRIES, days_ago, money};
use crate::stock::restores::{BackedUpServer, ServerBackup};

const ROUNDS: usize = 6;
const STEPS_IN_ROUND: usize = 25;

/// What the test itself knows of an entry that stands.
#[derive(Clone)]
struct KnownEntry {
    day: NaiveDate,
    amount: Money,
    source: EntrySource,
}

#[derive(Clone, Copy)]
enum EntrySource {
    Document(i64),
    ByHand(i64),
    /// The store has entered it without its line.
    HandedIn,
}

struct BalanceTrial {
    shop: Shop,
    admin: Visitor,
    local: Visitor,
    random: StdRng,
    known: Vec<KnownEntry>,
    /// These wait at the store, and are not owed yet.
    waiting: Vec<KnownEntry>,
}

impl BalanceTrial {
    fn stock(&mut self) -> Stock {
        self.shop.chain().hq().expect("it runs").stock()
    }

    fn amount(&mut self) -> Money {
        Money::from_minor(self.random.random_range(1..10_000))
    }

    /// Returns a day that is worth checking.
    async fn step_at_office(&mut self) -> NaiveDate {
        let when = days_ago(self.random.random_range(0..50));
        let day = when.date_naive();
        let amount = self.amount();
        match self.random.random_range(0..10) {
            choice @ 0..=4 => {
                let kind = if choice == 4 { StockDocumentKind::SupplierReturn } else { StockDocumentKind::Delivery };
                let posted =
                    enter(&self.stock(), document(kind, "S1", when, &[("MILK", 1, &amount.to_string())])).await;
                let amount = if choice == 4 { -amount } else { amount };
                self.known.push(KnownEntry { day, amount, source: EntrySource::Document(posted.id) });
            }
            5..=8 => self.enter_by_hand(day, amount).await,
            _ => self.take_back().await,
        }
        day
    }

    async fn enter_by_hand(&mut self, day: NaiveDate, amount: Money) {
        let kinds = [("payment", -amount), ("other_credit", -amount), ("refund", amount), ("other_debt", amount)];
        let (kind, signed) = kinds[self.random.random_range(0..7) % kinds.len()];
        let account = self.admin.json(ENTRIES).await;
        let settles = &account["unpaid"][self.random.random_range(0..6)]["id"];
        let settles = if signed.is_negative() { settles } else { &Value::Null };
        let entry = json!({ "kind": kind, "amount": amount, "day": day, "settles": settles });
        let id = self.admin.send_json(Method::POST, ENTRIES, &entry).await["id"].as_i64().expect("an id");
        self.known.push(KnownEntry { day, amount: signed, source: EntrySource::ByHand(id) });
    }

    async fn take_back(&mut self) {
        if self.known.is_empty() {
            return;
        }
        let index = self.random.random_range(0..self.known.len());
        match self.known[index].source {
            EntrySource::Document(id) => self.stock().reverse("test", id).await.expect("reversed"),
            EntrySource::ByHand(id) => {
                self.admin.send_json(Method::POST, &format!("{ENTRIES}/{id}/void"), &Value::Null).await;
            }
            EntrySource::HandedIn => return,
        }
        self.known.swap_remove(index);
    }

    /// It has no invoice number, so nothing but its id keeps it from being posted twice.
    async fn receive_at_store(&mut self) {
        let amount = self.amount();
        receive(&self.local, "", &[["MILK", "1", &amount.to_string()]]).await.expect("it waits");
        self.waiting.push(KnownEntry { day: days_ago(0).date_naive(), amount, source: EntrySource::HandedIn });
    }

    async fn check(&self, day: NaiveDate) {
        let balance = |until| self.known.iter().filter(|it| it.day <= until).map(|it| it.amount).sum::<Money>();
        let from = day - Days::new(7);
        let account = self.admin.json(&format!("{ENTRIES}?from={from}&to={day}")).await;
        assert_eq!(money(&account["opening"]), balance(from - Days::new(1)), "{day}");
        assert_eq!(money(&account["closing"]), balance(day), "{day}");
        let invoices = account["unpaid"].as_array().expect("a list");
        assert!(invoices.iter().all(|invoice| money(&invoice["unpaid"]) <= money(&invoice["amount"])));
        let unpaid: Money = invoices.iter().map(|invoice| money(&invoice["unpaid"])).sum();
        assert_eq!(unpaid, balance(day).max(Money::ZERO), "{day}");
    }

    /// The store is cut off for a round. A restore from the round's beginning must lose nothing.
    async fn round(&mut self, is_restored: bool) {
        set_line(&mut self.shop, false).await;
        let backup = ServerBackup::take(&mut self.shop, BackedUpServer::HeadOffice).await;
        for _ in 0..harness::effort::share(15, STEPS_IN_ROUND) {
            if self.random.random_range(0..5) == 0 {
                self.receive_at_store().await;
            }
            let day = self.step_at_office().await;
            self.check(day).await;
        }
        if is_restored {
            backup.restore(&mut self.shop).await;
            self.admin = self.shop.visitor("admin").await;
            let is_done = async || self.admin.json("/api/v1/backups").await["restores"][0]["is_redoing"] == false;
            until("the restore has ended", async || is_done().await.then_some(())).await;
            self.check(days_ago(0).date_naive()).await;
        }

        set_line(&mut self.shop, true).await;
        all_handed_in(&self.local).await;
        self.known.append(&mut self.waiting);
        self.check(days_ago(0).date_naive()).await;
    }
}

#[test]
#[ignore = "slow"]
fn on_every_day_the_balance_is_invoices_less_payments_less_credits_through_cuts_and_restores() {
    in_system(async {
        let (mut shop, local) = open_on_files().await;
        shop.run(r#"{"do":"item","code":"MILK","name":"Milk","price":"89.90","vat":"none"}"#).await;
        let admin = shop.visitor("admin").await;
        let random = StdRng::seed_from_u64(harness::effort::first_seed());
        let mut trial = BalanceTrial { shop, admin, local, random, known: Vec::new(), waiting: Vec::new() };
        crate::stock::debts::give_terms(&trial.stock(), 14).await;
        for round in 0..harness::effort::share(3, ROUNDS) {
            trial.round(round % 3 == 1).await;
        }
        assert!(trial.known.iter().any(|entry| matches!(entry.source, EntrySource::HandedIn)));
        trial.shop.close().await;
    });
}
