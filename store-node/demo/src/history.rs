//! Makes up a business's last eight weeks. They are booked as an import from the till that it had before, because real
//! tills would need minutes to sell them.

use std::ops::Range;

use anyhow::ensure;
use chrono::{DateTime, Datelike, Days, FixedOffset, NaiveDate, NaiveTime, TimeDelta};
use domain::ids::{ReceiptId, StoreId};
use domain::item::Item;
use domain::quantity::Quantity;
use domain::rounding::line_amount;
use domain::tax::LineTax;
use domain::tender::TenderKind;
use exchange::foreign;
use messages::v1::exchange::{ForeignReceipt, ImportRecord, IntakeError, RecordFeed};
use messages::v1::licence::Product;
use messages::v1::receipt::{Receipt, ReceiptLine, ReceiptTender};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use runtime::clock::Clock;
use serde_json::json;
use uuid::Uuid;

use crate::chain::Chain;
use crate::market::Market;
use crate::{cafe, cinema, customers, deliveries, goods};

/// The home page compares four weeks with the four before them.
const WEEKS: u64 = 8;
/// The first store has this many customers, from Monday to Sunday.
const CUSTOMERS_BY_WEEKDAY: [u32; 7] = [54, 51, 55, 60, 75, 84, 63];
/// These shares of a day's customers come in each hour. Those of the hours in which it is closed do not count.
const SHARES_BY_HOUR: [u32; 24] = [2, 1, 1, 1, 1, 2, 4, 8, 12, 10, 10, 13, 18, 16, 11, 11, 15, 21, 23, 17, 11, 7, 4, 3];
const BASKET_LINES_MAX: usize = 6;

/// Only the grocery keeps stock.
pub(super) async fn enter(chain: &Chain, stores: &[&str], product: Product, market: Market) -> anyhow::Result<()> {
    let hq = chain.hq()?;
    let stock = hq.stock();
    if stock.document(1).await.is_ok() {
        return Ok(());
    }
    let supplier =
        if product == Product::Store { Some(stock.put_supplier(deliveries::supplier()).await?) } else { None };
    let items = match product {
        Product::Store => [goods::items(market), goods::variants(market)].concat(),
        Product::Service => cafe::items(market),
        Product::Show => [cinema::items(market), cinema::past_tickets(market)].concat(),
    };
    let clock = hq.site().clock.clone();
    let first_day = clock.now().date_naive() - Days::new(7 * WEEKS);
    let shelves = items.iter().map(|item| unit_line(market, item)).collect::<Result<_, _>>()?;
    let random = StdRng::seed_from_u64(1);
    let opening_hours = if product == Product::Store { 7..22 } else { 12..23 };
    let mut shoppers = PastShoppers { random, shelves, market, opening_hours, first_till: 1, clock: clock.clone() };

    for (store, size_percent) in stores.iter().zip(if product == Product::Store { [100, 65] } else { [260, 170] }) {
        let code = StoreId::new(store)?;
        for week in 0..=WEEKS {
            let delivery_day = first_day + Days::new(7 * week);
            let days = delivery_day.iter_days().take(if week == WEEKS { 1 } else { 7 });
            // The business grows a little every week.
            let percent = size_percent + 2 * week as u32;
            let receipts = Vec::from_iter(days.flat_map(|day| shoppers.day(&code, day, percent)));
            let at = clock.start_of(delivery_day) - TimeDelta::hours(3);
            if let Some(supplier) = &supplier {
                // Today has hardly begun, so its delivery is sized by the day before.
                let yesterday = (week == WEEKS).then(|| shoppers.day(&code, delivery_day - Days::new(1), percent));
                let expected = [receipts.clone(), yesterday.unwrap_or_default()].concat();
                let delivery = deliveries::covering(&items, &expected, store, supplier, at, week);
                let delivery = stock.enter("demo", delivery).await?;
                if let Some(payment) = deliveries::payment(&delivery, clock.today()) {
                    stock.enter_debt("demo", supplier, payment).await?;
                }
            }
            let mut feed = PastReceipts(receipts.into_iter());
            let counts = backoffice::ledger::foreign::take(hq.database(), &mut feed, false).await?;
            ensure!(counts.skipped == 0, "{} receipts of the past weeks were refused", counts.skipped);
        }
        shoppers.first_till += 2;
    }

    // The books are closed some days after the end of a month.
    let recent_day = clock.today() - Days::new(3);
    let last_closed_day = recent_day - Days::new(recent_day.day().into());
    stock.close("demo", last_closed_day).await?;
    if product == Product::Store && market == Market::Britain {
        place_order(chain, StoreId::new(stores[0])?).await?;
    }
    Ok(())
}

/// A customer has ordered for a party.
async fn place_order(chain: &Chain, store: StoreId) -> anyhow::Result<()> {
    let site = chain.hq()?.site();
    let request = serde_json::from_value(json!({
        "customer": { "id": customers::card(1), "name": customers::british_name(1) },
        "due": site.clock.today() + Days::new(3),
        "note": "It is for a birthday party. She collects it after four.",
        "lines": [
            { "item": "0011", "quantity": "8" },
            { "item": "0007", "quantity": "1.5" },
            { "item": "0023", "quantity": "6" },
            { "item": "0038", "quantity": "4" },
        ],
        "allow_backorder": true,
    }))?;
    let placed = orders::place(site, "demo", Uuid::new_v5(&Uuid::nil(), b"party"), store, &request).await;
    placed.map(drop).map_err(|error| anyhow::anyhow!("the order was refused: {error:?}"))
}

fn unit_line(market: Market, item: &Item) -> serde_json::Result<ReceiptLine> {
    let taxes = Vec::from_iter(market.only_tax_of(item).map(|tax| LineTax::new(tax.name, tax.rate)));
    serde_json::from_value(json!({
        "line": 1, "code": item.code, "name": item.name, "group": item.group, "unit": item.unit, "quantity": "1",
        "unit_price": item.price, "discount": "0", "amount": "0", "vat_rate": item.vat, "vat": "0", "voided": false,
        "taxes": taxes,
    }))
}

struct PastShoppers {
    random: StdRng,
    shelves: Vec<ReceiptLine>,
    market: Market,
    opening_hours: Range<i64>,
    /// It is the place of the store's first till among all, and so tells who works there.
    first_till: u64,
    clock: Clock,
}

impl PastShoppers {
    /// Leaves out the part of the day that is still to come.
    fn day(&mut self, store: &StoreId, day: NaiveDate, size_percent: u32) -> Vec<Receipt> {
        let usual = CUSTOMERS_BY_WEEKDAY[day.weekday().num_days_from_monday() as usize];
        let shares = Vec::from_iter((0..).zip(SHARES_BY_HOUR).filter(|(hour, _)| self.opening_hours.contains(hour)));
        let all_shares: u32 = shares.iter().map(|(_, share)| share).sum();
        let per_share = f64::from(usual * size_percent) / 100.0 / f64::from(all_shares);
        let mut times = Vec::new();
        for (hour, share) in shares {
            let customers = per_share * f64::from(share) + self.random.random_range(0.0..1.0);
            for _ in 0..customers as u32 {
                let since_midnight = TimeDelta::seconds(hour * 3_600 + self.random.random_range(0..3_600));
                times.push(self.clock.instant_from(day.and_time(NaiveTime::MIN) + since_midnight));
            }
        }
        times.sort();
        let now = self.clock.now();
        times.into_iter().filter(|at| *at < now).map(|at| self.receipt(store, at)).collect()
    }

    fn receipt(&mut self, store: &StoreId, at: DateTime<FixedOffset>) -> Receipt {
        let random = &mut self.random;
        let uid = ReceiptId(Uuid::new_v5(&Uuid::nil(), &random.random::<u128>().to_be_bytes()));
        let cashier = goods::operator_of(self.market, self.first_till + u64::from(random.random_ratio(2, 5)));
        let mut receipt = foreign::receipt(uid, store.clone(), at, &cashier.map(|it| it.number.0).unwrap_or_default());
        let count = random.random_range(1..=BASKET_LINES_MAX.min(self.shelves.len() / 3));
        for (line, shelf) in (1..).zip(self.shelves.sample(random, count)) {
            let pieces = if random.random_ratio(1, 4) { 2 } else { 1 };
            let thousandths = if shelf.unit.is_piece() {
                pieces * 1_000
            } else {
                goods::usual_grams(self.market, shelf.unit_price, random).into()
            };
            let quantity = Quantity::from_thousandths(thousandths);
            let amount = line_amount(shelf.unit_price, quantity);
            let vat = shelf.vat_rate.contained_in(amount);
            let taxes = shelf.taxes.iter().map(|tax| LineTax { amount: vat, ..tax.clone() }).collect();
            receipt.lines.push(ReceiptLine { line, quantity, amount, vat, taxes, ..shelf.clone() });
        }
        receipt.customer =
            random.random_ratio(1, 4).then(|| customers::card(random.random_range(1..=customers::CUSTOMERS)));

        let mut receipt = foreign::with_totals(receipt);
        let tender = if random.random_ratio(2, 3) { TenderKind::Card } else { TenderKind::Cash };
        receipt.tenders.push(ReceiptTender::new(tender, receipt.total));
        receipt
    }
}

struct PastReceipts(std::vec::IntoIter<Receipt>);

impl RecordFeed for PastReceipts {
    fn next(&mut self, count_max: usize) -> Result<Option<Vec<(u64, ImportRecord)>>, IntakeError> {
        let foreign = |receipt| Box::new(ForeignReceipt { workstation: "1".to_owned(), cancelled: false, receipt });
        let records =
            Vec::from_iter(self.0.by_ref().take(count_max).map(|receipt| (0, ImportRecord::Receipt(foreign(receipt)))));
        Ok(Some(records).filter(|records| !records.is_empty()))
    }

    fn oddity(&self, _: u64, reason: String) {
        tracing::warn!(reason, "a receipt of the past weeks is wrong");
    }

    fn advance(&mut self, _: u64) {}
}
