//! The statement for distributors: what each film took on each day at each tariff, and the rental that is due.

use chrono::NaiveDate;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding;
use sea_orm::FromQueryResult;
use web::report::{ReportBuilder, ReportParameter, ReportResult};

use super::period::{CountedDay, TicketPeriod, facts};

pub(crate) const DISTRIBUTOR: ReportParameter = ReportParameter { name: "distributor", values: &[] };
const KEYS: &str = "distributor, title, store, day, tariff, share";
/// A share is given in hundredths of a per cent.
const WHOLE_SHARE: i64 = 10_000;

#[derive(FromQueryResult)]
struct StatementLine {
    distributor: String,
    title: String,
    store: String,
    day: NaiveDate,
    tariff: String,
    share: Option<i64>,
    tickets: i64,
    gross: i64,
    tax: i64,
}

impl StatementLine {
    fn net(&self) -> i64 {
        self.gross - self.tax
    }

    fn rental(&self) -> Option<i64> {
        let rental = rounding::share(Money::from_minor(self.net().abs()), self.share?, WHOLE_SHARE);
        Some(rental.minor() * self.net().signum())
    }
}

/// The sale of a pass belongs to no film, so its money is here only as the credit of its visits. A cancelled
/// session earns no rental, even while its money has not been paid back.
pub(super) async fn table(period: TicketPeriod<'_>) -> ReportResult {
    let facts = facts(CountedDay::OfSession);
    let select = format!(
        "SELECT {KEYS}, CAST(SUM(count) AS BIGINT) AS tickets, CAST(SUM(amount) AS BIGINT) AS gross,
        CAST(SUM(tax) AS BIGINT) AS tax FROM {facts} WHERE state <> 'cancelled' AND kind IN ('sale', 'refund', 'visit')
        GROUP BY {KEYS} HAVING SUM(count) <> 0 OR SUM(amount) <> 0 OR SUM(tax) <> 0 ORDER BY {KEYS}"
    );
    let mut lines: Vec<StatementLine> = period.rows(&select).await?;
    if let Some(wanted) = period.arguments.chosen(DISTRIBUTOR.name) {
        let wanted = wanted.trim().to_lowercase();
        lines.retain(|line| line.distributor.to_lowercase() == wanted);
    }
    let table = ReportBuilder::new(lines)
        .text("distributor", |line| line.distributor.clone())
        .text("show", |line| line.title.clone());
    Ok(period
        .with_store(table, |line| line.store.clone())
        .text("day", |line| line.day)
        .text("tariff", |line| line.tariff.clone())
        .count("tickets", |line| line.tickets)
        .summed()
        .money("gross", |line| line.gross)
        .summed()
        .money("tax", |line| line.tax)
        .summed()
        .money("net", StatementLine::net)
        .summed()
        .quantity("share", |line| line.share.map(|hundredths| Quantity::from_thousandths(hundredths * 10)))
        .money("rental", StatementLine::rental)
        .summed()
        .table())
}
