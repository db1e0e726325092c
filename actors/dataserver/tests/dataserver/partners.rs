//! Partners' prices with dates, and their catalogues beside items entered by hand. Hours count from the test's start.

use std::cell::RefCell;
use std::sync::Arc;
use std::time::Duration;

use chrono::{DateTime, FixedOffset, NaiveDateTime, TimeDelta};
use dataserver::browse;
use dataserver::import::records::{RecordImporter, RecordOptions};
use dataserver::requests::{ImportSubject, PutItems, RemoveItems};
use domain::item::Item;
use domain::money::Price;
use domain::vat::VatRate;
use messages::v1::exchange::{CashierChange, ImportRecord, IntakeError, ItemChange, PriceChange, RecordFeed};
use runtime::node::Tree;

use super::{Hq, at_hq};

struct File(Option<Vec<(u64, ImportRecord)>>, RefCell<String>);

impl RecordFeed for File {
    fn next(&mut self, _: usize) -> Result<Option<Vec<(u64, ImportRecord)>>, IntakeError> {
        Ok(self.0.take())
    }

    fn oddity(&self, _: u64, reason: String) {
        self.1.borrow_mut().push_str(&format!("\n{reason}"));
    }

    fn advance(&mut self, _: u64) {}
}

fn hour(hours: i64) -> DateTime<FixedOffset> {
    DateTime::parse_from_rfc3339("2026-11-25T09:00:00+03:00").unwrap() + TimeDelta::hours(hours)
}

fn local(hours: impl Into<Option<i64>>) -> Option<NaiveDateTime> {
    hours.into().map(|hours| hour(hours).naive_local())
}

fn dated(code: &str, change: PriceChange) -> ImportRecord {
    ItemChange { name: Some(code.into()), dated_prices: vec![change], ..ItemChange::of(code) }.into()
}

fn set(code: &str, minor: i64, from: i64, until: Option<i64>) -> ImportRecord {
    dated(code, PriceChange::Set { price: Price::from_minor(minor), from: local(from), until: local(until) })
}

fn regular(code: &str, minor: i64) -> ImportRecord {
    ItemChange { name: Some(code.into()), price: Some(Price::from_minor(minor)), ..ItemChange::of(code) }.into()
}

async fn take(importer: &RecordImporter, records: &[ImportRecord]) -> String {
    take_from("office", importer, records).await
}

/// The counts and the oddities, which a preview must foretell.
async fn take_from(partner: &str, importer: &RecordImporter, records: &[ImportRecord]) -> String {
    let has_cashiers = matches!(records.first(), Some(ImportRecord::Cashier(_)));
    let subject = if has_cashiers { ImportSubject::Cashiers } else { ImportSubject::Items };
    let mut said = Vec::new();
    for preview in [true, false] {
        let mut file = File(Some((1..).zip(records.to_vec()).collect()), RefCell::default());
        let name = "prices".into();
        let scratch = std::env::temp_dir();
        let options = RecordOptions {
            name,
            partner: partner.to_owned(),
            scratch,
            preview,
            default_vat: Some(VatRate::None),
            stated_rates: Default::default(),
            owns_barcode_rules: true,
        };
        let counts = importer.take(subject, &mut file, &options).await.unwrap();
        said.push(format!("{counts}{}", file.1.take()));
    }
    assert_eq!(said[0], said[1]);
    said.remove(0)
}

impl Hq {
    /// Run a second process on the database from this hour, until `work` is done.
    async fn run_at<T>(&self, hours: i64, work: impl AsyncFnOnce(&RecordImporter) -> T) -> T {
        self.clock.set(hour(hours));
        let mut tree = Tree::new("other");
        let importer = dataserver::tree::importer(&mut tree, &self.database, &self.clock, Arc::new(|| ()));
        let node = tree.start().await;
        let done = work(&importer).await;
        node.shutdown().await;
        done
    }

    async fn send(&self, records: &[ImportRecord]) -> String {
        self.run_at(0, async |importer| take(importer, records).await).await
    }

    async fn prices(&self) -> String {
        let shown = |item: Item| format!("{}{}", item.code, item.price.rounded().minor());
        self.items().await.into_iter().map(shown).collect::<Vec<_>>().join(" ")
    }

    async fn await_prices(&self, expected: &str) {
        let look = async || {
            let prices = self.prices().await;
            if prices == expected { Ok(()) } else { Err(prices) }
        };
        harness::eventually(expected, Duration::from_secs(30), Duration::from_millis(20), look).await;
    }

    async fn expect_at(&self, hours: i64, expected: &str) {
        self.run_at(hours, async |_| self.await_prices(expected).await).await;
    }
}

#[tokio::test]
async fn prices_start_and_end_on_time_also_after_a_restart() {
    at_hq(async |hq| {
        hq.send(&[regular("A", 50), regular("B", 50), regular("C", 50)]).await;
        let offers = [set("B", 40, -1, Some(9)), set("B", 30, 1, Some(2)), set("C", 10, 3, Some(4))];
        let file = [&offers[..], &[set("A", 60, 1, None), set("NEW", 70, 2, None)]].concat();
        hq.run_at(0, async |importer| {
            let waiting = "1 waiting for a price or name, 4 with scheduled prices";
            assert_eq!(take(importer, &file).await, format!("3 changed, {waiting}"));
            assert_eq!(take(importer, &file).await, format!("3 unchanged, {waiting}"));
            assert_eq!(hq.prices().await, "A50 B40 C50");
            hq.clock.set(hour(1));
            hq.await_prices("A60 B30 C50").await;
        })
        .await;
        hq.expect_at(5, "A60 B40 C50 NEW70").await;
        hq.send(&[regular("B", 55)]).await;
        assert_eq!(hq.prices().await, "A60 B40 C50 NEW70", "the nightly catalogue does not end an offer");
        hq.expect_at(9, "A60 B55 C50 NEW70").await;
        let item = dataserver::browse::item(&hq.database.reader, "A").await.unwrap().unwrap();
        assert_eq!((item.past_prices[0].price, item.past_prices[0].until), (Price::from_minor(50), hour(1)));
    })
    .await;
}

#[tokio::test]
async fn a_later_file_replaces_or_cancels_prices() {
    at_hq(async |hq| {
        hq.send(&["A", "B", "C", "D", "E", "F"].map(|code| regular(code, 50))).await;
        hq.send(&["A", "B", "C"].map(|code| set(code, 60, 1, None))).await;
        hq.send(&["D", "E", "F"].map(|code| set(code, 40, -2, Some(9)))).await;
        let file = [
            set("A", 65, 1, None),
            dated("B", PriceChange::Cancel { from: local(1) }),
            dated("C", PriceChange::Delete { from: local(1), until: None }),
            dated("D", PriceChange::Delete { from: local(-2), until: local(9) }),
            set("E", 45, -2, Some(1)),
            set("F", 70, -1, None),
        ];
        assert_eq!(hq.send(&file).await, "6 changed, 2 with scheduled prices");
        assert_eq!(hq.send(&file).await, "6 unchanged, 2 with scheduled prices");
        assert_eq!(hq.prices().await, "A50 B50 C50 D50 E45 F70");
        hq.expect_at(1, "A65 B50 C50 D50 E50 F70").await;
        hq.send(&["A", "B"].map(|code| set(code, 1, 3, None))).await;
        hq.send(&[ImportRecord::CancelFuturePrices, set("B", 80, 2, None)]).await;
        hq.expect_at(9, "A65 B80 C50 D50 E50 F70").await;
    })
    .await;
}

#[tokio::test]
async fn edits_by_hand_and_undo_hold_when_prices_come_due() {
    at_hq(async |hq| {
        hq.send(&["A", "B", "C", "D", "E"].map(|code| regular(code, 50))).await;
        hq.send(&["A", "B", "C", "D"].map(|code| set(code, 40, 0, Some(2)))).await;
        hq.send(&[regular("C", 1), ImportRecord::RemoveItem { code: "D".into() }, set("E", 1, 1, None)]).await;
        hq.step(ImportSubject::Items, imports::ImportStep::Undo).await.unwrap();
        let items = hq.items().await;
        hq.ask(PutItems { items: vec![Item { price: Price::from_minor(44), ..items[0].clone() }] }).await.unwrap();
        hq.ask(RemoveItems { codes: vec![items[1].code.clone()] }).await.unwrap();
        hq.expect_at(2, "A44 C50 D50 E50").await;
    })
    .await;
}

#[tokio::test]
async fn a_file_does_not_remove_a_deposit_that_an_item_charges() {
    at_hq(async |hq| {
        hq.send(&["A", "D", "X"].map(|code| regular(code, 50))).await;
        let items = hq.items().await;
        let drink = Item { deposit: Some(items[1].code.clone()), ..items[0].clone() };
        hq.ask(PutItems { items: vec![drink] }).await.unwrap();
        let said = hq.send(&["D", "X"].map(|code| ImportRecord::RemoveItem { code: code.into() })).await;
        assert!(said.contains("item D is the deposit of other items"), "{said}");
        assert_eq!(hq.prices().await, "A50 D50");
    })
    .await;
}

#[tokio::test]
async fn the_latest_valid_price_of_a_history_applies() {
    at_hq(async |hq| {
        let history = [set("A", 50, -5, Some(900_000)), set("A", 1, -9, None), set("A", 2, -3, Some(-2))];
        let doubtful = [set("A", 0, 1, None), set("A", 3, 5, Some(4)), set("B", 40, 0, Some(1))];
        let expected = "2 new, 1 with scheduled prices\nitem A: the price ended on 2026-11-25; skipped\n\
            item A: the price is zero; 0.50 is kept\nitem A: the price ends before it starts; skipped\n\
            item B has no regular price to go back to";
        assert_eq!(hq.send(&[history, doubtful].concat()).await, expected);
        assert_eq!(hq.prices().await, "A50 B40");
        hq.send(&[dated("A", PriceChange::Delete { from: local(-1), until: None }), set("A", 60, 2, None)]).await;
        assert_eq!(hq.prices().await, "B40");
        hq.expect_at(2, "A60 B40").await;
    })
    .await;
}

#[tokio::test]
async fn replacing_the_catalogue_spares_what_no_partner_can_send() {
    at_hq(async |hq| {
        hq.send(&["BEER", "BOTTLE", "EMPTY", "GIFT", "OLD"].map(|code| regular(code, 1))).await;
        let mut items = hq.items().await;
        items[0].deposit = Some(items[1].code.clone());
        (items[2].buy_back, items[3].gift_card) = (true, true);
        hq.ask(PutItems { items }).await.unwrap();
        assert_eq!(hq.send(&[ImportRecord::ReplaceItems, regular("BEER", 2)]).await, "1 changed, 1 removed");
        assert_eq!(hq.prices().await, "BEER2 BOTTLE1 EMPTY1 GIFT1");
    })
    .await;
}

#[tokio::test]
async fn replacing_the_catalogue_spares_the_items_of_people_and_of_other_partners() {
    at_hq(async |hq| {
        hq.send(&["BEER", "OLD"].map(|code| regular(code, 1))).await;
        hq.run_at(0, async |importer| take_from("bakery", importer, &[regular("BUN", 1)]).await).await;
        let by_hand = Item { code: domain::ids::ItemCode("JAM".into()), ..hq.items().await.remove(0) };
        hq.ask(PutItems { items: vec![by_hand] }).await.unwrap();
        assert_eq!(hq.send(&[ImportRecord::ReplaceItems, regular("BEER", 2)]).await, "1 changed, 1 removed");
        assert_eq!(hq.prices().await, "BEER2 BUN1 JAM1");
    })
    .await;
}

#[tokio::test]
async fn a_partner_sets_the_fiscal_fields_and_a_bad_value_costs_only_itself() {
    at_hq(async |hq| {
        let send = async |change: ItemChange| hq.send(&[change.into()]).await;
        let coded = |text: &str| ItemChange { customs_code: Some(text.into()), ..ItemChange::of("A") };
        hq.send(&[regular("A", 100)]).await;
        assert_eq!(
            send(ItemChange { excise: Some(true), ..coded("402101900") }).await,
            "1 changed\nitem A: the customs code 402101900 lacks a zero; read as 0402101900"
        );
        assert_eq!(send(coded("402101900")).await, "1 unchanged");
        assert_eq!(
            send(ItemChange { service: Some(true), ..coded("2,2E+09") }).await,
            "1 unchanged\n\
             item A, service: a service cannot be excise goods or have an excise stamp; the value was left out\n\
             item A, customs_code: 4 to 10 digits are expected; the value was left out"
        );
        hq.send(&[regular("A", 200)]).await;
        assert_eq!(super::fiscal::described(hq).await, ["A excise 0402101900"]);
        assert_eq!(send(ItemChange { service: Some(true), excise: Some(false), ..coded("0") }).await, "1 changed");
        assert_eq!(super::fiscal::described(hq).await, ["A service"]);
        assert_eq!(
            send(ItemChange { service: Some(false), excise_stamp: Some(true), ..coded("2204") }).await,
            "1 changed"
        );
        assert_eq!(super::fiscal::described(hq).await, ["A stamp 2204"]);
    })
    .await;
}

#[tokio::test]
async fn a_partners_cashier_keeps_the_tax_number_unless_a_valid_one_comes() {
    at_hq(async |hq| {
        let send = async |name: &str, tax_number: Option<&str>| {
            let change = CashierChange {
                number: "7".into(),
                name: Some(name.into()),
                pin: Some("4817".into()),
                tax_number: tax_number.map(str::to_owned),
                ..CashierChange::default()
            };
            hq.send(&[ImportRecord::Cashier(Box::new(change))]).await
        };
        assert_eq!(send("Anna", Some("500100732259")).await, "1 new");
        assert_eq!(send("Anna", None).await, "1 unchanged");
        let said = send("Anne", Some("123")).await;
        assert!(said.starts_with("1 changed\n") && said.ends_with("check digits; the value was left out"), "{said}");
        let anne = browse::operator(&hq.database.reader, "7").await.unwrap().unwrap();
        assert_eq!((anne.name.as_str(), anne.tax_number.as_deref()), ("Anne", Some("500100732259")));
    })
    .await;
}
