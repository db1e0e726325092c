//! Every ticket, with sales before refunds, as a cinema must report them.

use domain::money::Money;
use sea_orm::FromQueryResult;
use web::report::{ReportCell, ReportColumn, ReportResult, ReportTable};

use super::period::TicketPeriod;

const BOX_OFFICE: &str = "SELECT kind AS what, at, title, certificate, hall,
    substr(starts, 1, 16) AS start_minute, section, row_label, seat_label, tariff, series, number, amount,
    iif(count > 0, MAX(price - amount, 0), 0) AS discount
    FROM entries WHERE business_day BETWEEN $1 AND $2 AND kind IN ('sale', 'refund')
    ORDER BY count DESC, at, series, number";

#[derive(FromQueryResult)]
struct BoxOfficeRow {
    what: String,
    at: String,
    title: String,
    certificate: String,
    hall: String,
    start_minute: String,
    section: String,
    row_label: String,
    seat_label: String,
    tariff: String,
    series: i64,
    number: i64,
    amount: i64,
    discount: i64,
}

/// This report is long, so its texts are moved into the cells, where a `ReportBuilder` would copy them.
pub(super) async fn table(period: TicketPeriod<'_>) -> ReportResult {
    let rows: Vec<BoxOfficeRow> = period.rows(BOX_OFFICE).await?;
    let texts = [
        "what",
        "time",
        "show",
        "certificate",
        "hall",
        "starts",
        "section",
        "row",
        "seat",
        "tariff",
        "form_series",
        "number",
    ];
    let sums = ["amount", "discount"].map(|name| ReportColumn { summed: true, ..ReportColumn::money(name) });
    let columns = texts.into_iter().map(ReportColumn::text).chain(sums).collect();
    let cells = |row: BoxOfficeRow| {
        vec![
            ReportCell::Word(row.what),
            ReportCell::Text(row.at),
            ReportCell::Text(row.title),
            ReportCell::Text(row.certificate),
            ReportCell::Text(row.hall),
            ReportCell::Text(row.start_minute),
            ReportCell::Text(row.section),
            ReportCell::Text(row.row_label),
            ReportCell::Text(row.seat_label),
            ReportCell::Text(row.tariff),
            ReportCell::Text(row.series.to_string()),
            ReportCell::Text(row.number.to_string()),
            ReportCell::Money(Money::from_minor(row.amount)),
            ReportCell::Money(Money::from_minor(row.discount)),
        ]
    };
    Ok(ReportTable { columns, rows: rows.into_iter().map(cells).collect() })
}
