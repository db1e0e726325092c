//! What a restaurant has sold and what went wrong: rows that are written with their commands, and the reports on them.

use chrono::{NaiveDate, Timelike};
use db::QueryExt;
use domain::quantity::Quantity;
use domain::word::word_of;
use sea_orm::{DatabaseConnection, DbErr, FromQueryResult, Value};
use web::report::{ReportBuilder, ReportCell, ReportColumn, ReportTable};

use crate::bill::SERVICE_CODE;
use crate::event::{OrderEvent, OrderFact, OrderIncident};
use crate::store::WriteBatch;

/// A report has at most this many rows, which is far more than a year has.
const ROWS_MAX: u32 = 100_000;

/// Adds the rows that an event and its incidents leave for the reports.
pub(crate) fn note(batch: &mut WriteBatch, fact: &OrderFact, event: &OrderEvent, incidents: &[OrderIncident]) {
    const SALE: &str = "INSERT INTO sale VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)";
    let day = fact.at.date_naive().to_string();
    let time = fact.at.format("%H:%M:%S").to_string();
    if let OrderEvent::Paid(payment) = event {
        let head = &payment.hold.head;
        let place = head.table.as_deref().unwrap_or(head.kind.name());
        let of_order: [Value; 6] = [
            payment.business_day.to_string().into(),
            head.opened.hour().into(),
            head.id.to_string().into(),
            (&head.waiter).into(),
            place.into(),
            head.guests.into(),
        ];
        for sold in &payment.sold {
            let kind = if sold.code.0 == SERVICE_CODE { "service" } else { "dish" };
            let quantity = sold.quantity.thousandths();
            let amount = sold.amount.minor();
            let own = [kind.into(), (&sold.code.0).into(), (&sold.name).into(), quantity.into(), amount.into()];
            batch.0.push(db::sql(SALE, of_order.iter().cloned().chain(own)));
        }
    }
    if let OrderEvent::Tipped { waiter, place, amount, is_by_card } = event {
        let kind = if *is_by_card { "card_tip" } else { "cash_tip" };
        let none = || Value::from("");
        let of_order = [(&day).into(), fact.at.hour().into(), none(), waiter.into(), place.into(), 0.into()];
        batch.0.push(db::sql(
            SALE,
            of_order.into_iter().chain([kind.into(), none(), none(), 0.into(), amount.minor().into()]),
        ));
    }
    for OrderIncident { kind, place, name, count, amount, reason } in incidents {
        let who = [(&day).into(), (&time).into(), word_of(kind).into(), (&fact.waiter).into()];
        let what = [place.into(), name.into(), (*count).into(), amount.minor().into(), reason.into()];
        batch.0.push(db::sql(
            "INSERT INTO incident VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)",
            who.into_iter().chain(what),
        ));
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::EnumString, strum::IntoStaticStr, strum::VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum RestaurantReport {
    Waiter,
    Table,
    /// In which the order was opened.
    Hour,
    Day,
    Dish,
    /// Voids, discounts, refused service charges and conflicts, each with who and when.
    Incidents,
}

#[derive(FromQueryResult)]
struct SalesRow {
    key: String,
    orders: i64,
    guests: i64,
    sales: i64,
    service: i64,
    cash_tips: i64,
    card_tips: i64,
}

#[derive(FromQueryResult)]
struct DishRow {
    code: String,
    name: String,
    thousandths: i64,
    sales: i64,
}

#[derive(FromQueryResult)]
struct IncidentRow {
    day: String,
    time: String,
    kind: String,
    waiter: String,
    place: String,
    name: String,
    count: i64,
    amount: i64,
    reason: String,
}

impl RestaurantReport {
    /// `days` are the first and the last. Sales count on the business day of their receipt, the rest on the calendar's.
    pub async fn run(self, reader: &DatabaseConnection, days: [NaiveDate; 2]) -> Result<ReportTable, DbErr> {
        let in_period = |select: &str| {
            let select = format!("{select} LIMIT {ROWS_MAX}").replace("IN_PERIOD", "day BETWEEN $1 AND $2");
            db::sql(select, days.map(|day| day.to_string().into()))
        };
        let key = match self {
            RestaurantReport::Waiter => "waiter",
            RestaurantReport::Table => "place",
            RestaurantReport::Hour => "printf('%02d:00', hour)",
            RestaurantReport::Day => "day",
            RestaurantReport::Dish => return Ok(dishes(in_period(DISHES).fetch_rows(reader).await?)),
            RestaurantReport::Incidents => return Ok(incidents(in_period(INCIDENTS).fetch_rows(reader).await?)),
        };
        let rows: Vec<SalesRow> = in_period(&SALES.replace("KEY", key)).fetch_rows(reader).await?;
        let key_cell = |row: &SalesRow| match row.key.as_str() {
            "counter" | "takeaway" if self == RestaurantReport::Table => ReportCell::Word(row.key.clone()),
            _ => ReportCell::Text(row.key.clone()),
        };
        Ok(ReportBuilder::new(rows)
            .column(ReportColumn::text(self.into()), key_cell)
            .count("orders", |row| row.orders)
            .summed()
            .count("guests", |row| row.guests)
            .summed()
            .money("sales", |row| row.sales)
            .summed()
            .money("service", |row| row.service)
            .summed()
            .money("cash_tips", |row| row.cash_tips)
            .summed()
            .money("card_tips", |row| row.card_tips)
            .summed()
            .table())
    }
}

/// An order with several receipts counts once, and so do its guests.
const SALES: &str = "SELECT key, SUM(order_id != '') AS orders, SUM(guests) AS guests, SUM(dishes) AS sales,
    SUM(service) AS service, SUM(cash) AS cash_tips, SUM(card) AS card_tips FROM (
    SELECT KEY AS key, order_id, MAX(guests) AS guests, SUM(amount * (kind = 'dish')) AS dishes,
        SUM(amount * (kind = 'service')) AS service, SUM(amount * (kind = 'cash_tip')) AS cash,
        SUM(amount * (kind = 'card_tip')) AS card
    FROM sale WHERE IN_PERIOD GROUP BY 1, 2) GROUP BY 1 ORDER BY CAST(key AS INTEGER), key";

/// The plainest name of a dish is the one without modifiers.
const DISHES: &str =
    "SELECT code, name, SUM(quantity) AS thousandths, SUM(amount) AS sales, MIN(LENGTH(name)) FROM sale
    WHERE IN_PERIOD AND kind = 'dish' GROUP BY code ORDER BY 4 DESC, 1";

const INCIDENTS: &str = "SELECT day, time, kind, waiter, place, name, count, amount, reason FROM incident
    WHERE IN_PERIOD ORDER BY day DESC, time DESC, rowid DESC";

fn dishes(rows: Vec<DishRow>) -> ReportTable {
    ReportBuilder::new(rows)
        .text("dish", |row| row.name.clone())
        .text("code", |row| row.code.clone())
        .quantity("portions", |row| Quantity::from_thousandths(row.thousandths))
        .summed()
        .money("sales", |row| row.sales)
        .summed()
        .table()
}

fn incidents(rows: Vec<IncidentRow>) -> ReportTable {
    ReportBuilder::new(rows)
        .text("time", |row| format!("{} {}", row.day, row.time))
        .word("incident", |row| row.kind.clone())
        .text("waiter", |row| row.waiter.clone())
        .text("table", |row| row.place.clone())
        .text("dish", |row| row.name.clone())
        .count("portions", |row| row.count)
        .money("amount", |row| row.amount)
        .text("reason", |row| row.reason.clone())
        .table()
}
