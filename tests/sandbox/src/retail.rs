//! The UCI Online Retail data as sales, a country being a store, with made-up deliveries.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use chrono::{Datelike, Days, NaiveDate};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding::to_money;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use messages::v1::receipt::Receipt;
use rust_decimal::Decimal;

use crate::books::{Books, Moment, document, receipt};
use crate::model::{self, Event, EventKind};

pub struct Retail {
    pub items: BTreeSet<String>,
    pub receipts: Vec<Receipt>,
    /// In the order of time.
    pub deliveries: Vec<StockDocument>,
}

/// Write-offs, bad debts and invoices that add up to nothing are left out.
pub fn load(folder: &Path) -> Retail {
    let file = std::fs::File::open(folder.join("online_retail.csv.zst")).expect("the data");
    let mut invoices = BTreeMap::<(Moment, String, String), Vec<_>>::new();
    let mut began = BTreeMap::new();
    for row in csv::Reader::from_reader(zstd::Decoder::new(file).expect("zstd")).into_records() {
        let row = row.expect("a row");
        let number = &row[0];
        let quantity = row[3].parse::<Decimal>().expect("a number");
        let price = row[5].parse::<Decimal>().expect("a price");
        if number.starts_with('A')
            || price < Decimal::ZERO
            || quantity.is_zero()
            || (quantity < Decimal::ZERO && !number.starts_with('C'))
        {
            continue;
        }
        let at: Moment = format!("{}Z", row[4].replace(' ', "T")).parse().expect("a time");
        let key = (*began.entry(number.to_owned()).or_insert(at), number.to_owned(), row[7].to_owned());
        let quantity = Quantity::from_decimal_exact(quantity.abs()).expect("whole");
        invoices.entry(key).or_default().push((row[1].trim().to_uppercase(), quantity, to_money(price)));
    }
    invoices.retain(|_, lines| lines.iter().any(|line| line.2.is_positive()));
    let mut sequences = BTreeMap::new();
    let mut receipts = Vec::new();
    let mut demand = BTreeMap::<(NaiveDate, String), BTreeMap<String, (i64, Money)>>::new();
    for ((at, number, store), lines) in invoices {
        let monday = at.date_naive() - Days::new(at.weekday().num_days_from_monday().into());
        for (item, quantity, price) in &lines {
            let week = demand.entry((monday, store.clone())).or_default();
            week.entry(item.clone()).or_insert((0, *price)).0 += quantity.thousandths() / 1_000;
        }
        let sequence = *sequences.entry(store.clone()).and_modify(|it| *it += 1).or_insert(1);
        receipts.push(receipt((&store, 1, sequence), at, number.starts_with('C'), &lines));
    }
    // Each Monday brings 70 to 140 % of the week's demand, at 40 to 70 % of the price: stock runs out and piles up.
    let delivery = |((monday, store), items): ((NaiveDate, String), BTreeMap<String, (i64, Money)>)| {
        let line = |((item, (sold, price)), nth): ((String, (i64, Money)), i64)| {
            let mix = nth * 37 + i64::from(monday.ordinal()) * 11;
            let quantity = Quantity::from_thousandths((sold * (70 + mix % 71) / 100).clamp(1, 99_999) * 1_000);
            DocumentLine {
                price: Some(Money::from_minor(price.minor() * (40 + mix % 31) / 100).into()),
                ..DocumentLine::new(item, quantity)
            }
        };
        let at = monday.and_hms_opt(5, 0, 0).expect("a time").and_utc().fixed_offset();
        StockDocument {
            lines: items.into_iter().zip(0..).map(line).collect(),
            ..document(StockDocumentKind::Delivery, &store, at, &[])
        }
    };
    let items = receipts.iter().flat_map(|it| &it.lines).map(|line| line.code.0.clone()).collect();
    Retail { items, receipts, deliveries: demand.into_iter().map(delivery).collect() }
}

impl Retail {
    pub fn end(&self) -> Moment {
        self.receipts[self.receipts.len() - 1].at + Days::new(1)
    }

    pub fn events(&self) -> Vec<Event> {
        let bought = self.deliveries.iter().flat_map(|it| {
            it.lines.iter().map(|line| {
                let quantity = line.quantity.to_decimal();
                let what = EventKind::Buy { quantity, amount: quantity * line.price.expect("priced").to_decimal() };
                Event {
                    order: (it.at.expect("dated").timestamp_millis(), 0, 0),
                    store: it.store.clone(),
                    item: line.item.clone(),
                    what,
                }
            })
        });
        bought.chain(self.receipts.iter().flat_map(model::sold)).collect()
    }

    /// Week by week. Every third delivery is entered a week late. Returns the time that the stock ledger took.
    pub async fn play(&self, till_state: &Books) -> std::time::Duration {
        let mut took = std::time::Duration::ZERO;
        let mut late = Vec::new();
        let mut receipts = &self.receipts[..];
        for week in self.deliveries.chunk_by(|one, next| one.at == next.at).chain([&[][..]]) {
            let until = week.first().and_then(|it| it.at).map_or(self.end(), |monday| monday + Days::new(7));
            till_state.take(receipts.split_off(..receipts.partition_point(|it| it.at < until)).expect("a part")).await;
            let began = std::time::Instant::now();
            let due: Vec<&StockDocument> = std::mem::replace(&mut late, week.iter().step_by(3).collect());
            for delivery in due.into_iter().chain(week.iter().enumerate().filter(|(nth, _)| nth % 3 > 0).map(|it| it.1))
            {
                till_state.enter(delivery.clone()).await;
            }
            till_state.stock.catch_up().await.expect("posted");
            took += began.elapsed();
        }
        took
    }
}
