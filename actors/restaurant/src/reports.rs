//! What a restaurant has sold and what went wrong: rows that are written with their commands, and the reports on them.

use chrono::{NaiveDate, Timelike};
use domain::quantity::Quantity;
use domain::word::word_of;
use sea_orm::{ConnectionTrait, DatabaseConnection, DbErr, QueryResult, Value};
use web::report::{ColumnKind, ReportBuilder, ReportCell, ReportColumn, ReportTable};

use crate::bill::SERVICE_CODE;
use crate::event::{OrderEvent, OrderFact, OrderIncident};
use crate::store::{WriteBatch, sql};

/// Of one report; far more than a year has.
const ROWS_MAX: u32 = 100_000;

/// Adds the rows that an event and its incidents leave for the reports.
pub(crate) fn note(batch: &mut WriteBatch, fact: &OrderFact, event: &OrderEvent, incidents: &[OrderIncident]) {
    const SALE: &str = "INSERT INTO sale VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)";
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
            batch.0.push(sql(SALE, of_order.iter().cloned().chain(own)));
        }
    }
    if let OrderEvent::Tipped { waiter, place, amount, is_by_card } = event {
        let kind = if *is_by_card { "card_tip" } else { "cash_tip" };
        let none = || Value::from("");
        let of_order = [(&day).into(), fact.at.hour().into(), none(), waiter.into(), place.into(), 0.into()];
        batch.0.push(sql(
            SALE,
            of_order.into_iter().chain([kind.into(), none(), none(), 0.into(), amount.minor().into()]),
        ));
    }
    for OrderIncident { kind, place, name, count, amount, reason } in incidents {
        let who = [(&day).into(), (&time).into(), word_of(kind).into(), (&fact.waiter).into()];
        let what = [place.into(), name.into(), (*count).into(), amount.minor().into(), reason.into()];
        batch.0.push(sql("INSERT INTO incident VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)", who.into_iter().chain(what)));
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

fn text(row: &QueryResult, index: usize) -> String {
    row.try_get_by_index(index).unwrap_or_default()
}

fn number(row: &QueryResult, index: usize) -> i64 {
    row.try_get_by_index(index).unwrap_or_default()
}

impl RestaurantReport {
    /// `days` are the first and the last. Sales count on the business day of their receipt, the rest on the calendar's.
    pub async fn run(self, reader: &DatabaseConnection, days: [NaiveDate; 2]) -> Result<ReportTable, DbErr> {
        let all = async |select: &str| {
            let select = format!("{select} LIMIT {ROWS_MAX}").replace("IN_PERIOD", "day BETWEEN ? AND ?");
            reader.query_all_raw(sql(&select, days.map(|day| day.to_string().into()))).await.map(ReportBuilder::new)
        };
        let key = match self {
            RestaurantReport::Waiter => "waiter",
            RestaurantReport::Table => "place",
            RestaurantReport::Hour => "printf('%02d:00', hour)",
            RestaurantReport::Day => "day",
            RestaurantReport::Dish => return Ok(dishes(all(DISHES).await?)),
            RestaurantReport::Incidents => return Ok(incidents(all(INCIDENTS).await?)),
        };
        let rows = all(&SALES.replace("KEY", key)).await?;
        let rows = rows.column(ReportColumn::text(self.into()), |row| match text(row, 0) {
            kind if self == RestaurantReport::Table && ["counter", "takeaway"].contains(&kind.as_str()) => {
                ReportCell::Word(kind)
            }
            key => ReportCell::Text(key),
        });
        let rows = rows.count("orders", |row| number(row, 1)).summed().count("guests", |row| number(row, 2)).summed();
        let sums = (3..).zip(["sales", "service", "cash_tips", "card_tips"]);
        Ok(sums.fold(rows, |rows, (index, name)| rows.money(name, |row| number(row, index)).summed()).table())
    }
}

/// An order with several receipts counts once, and so do its guests.
const SALES: &str =
    "SELECT key, SUM(order_id != ''), SUM(guests), SUM(dishes), SUM(service), SUM(cash), SUM(card) FROM (
    SELECT KEY AS key, order_id, MAX(guests) AS guests, SUM(amount * (kind = 'dish')) AS dishes,
        SUM(amount * (kind = 'service')) AS service, SUM(amount * (kind = 'cash_tip')) AS cash,
        SUM(amount * (kind = 'card_tip')) AS card
    FROM sale WHERE IN_PERIOD GROUP BY 1, 2) GROUP BY 1 ORDER BY CAST(key AS INTEGER), key";

/// The plainest name of a dish is the one without modifiers.
const DISHES: &str = "SELECT code, name, SUM(quantity), SUM(amount), MIN(LENGTH(name)) FROM sale
    WHERE IN_PERIOD AND kind = 'dish' GROUP BY code ORDER BY 4 DESC, 1";

const INCIDENTS: &str = "SELECT day || ' ' || time, kind, waiter, place, name, count, amount, reason FROM incident
    WHERE IN_PERIOD ORDER BY day DESC, time DESC, rowid DESC";

fn dishes(rows: ReportBuilder<QueryResult>) -> ReportTable {
    let portions = ReportColumn { name: "portions", kind: ColumnKind::Quantity, summed: true };
    rows.text("dish", |row| text(row, 1))
        .text("code", |row| text(row, 0))
        .column(portions, |row| ReportCell::Quantity(Quantity::from_thousandths(number(row, 2))))
        .money("sales", |row| number(row, 3))
        .summed()
        .table()
}

fn incidents(rows: ReportBuilder<QueryResult>) -> ReportTable {
    rows.text("time", |row| text(row, 0))
        .word("incident", |row| text(row, 1))
        .text("waiter", |row| text(row, 2))
        .text("table", |row| text(row, 3))
        .text("dish", |row| text(row, 4))
        .count("portions", |row| number(row, 5))
        .money("amount", |row| number(row, 6))
        .text("reason", |row| text(row, 7))
        .table()
}
