//! Sales, refunds and incidents, which are kept for good; the history of live sessions' seats; and the reports.

use chrono::{NaiveDate, NaiveDateTime};
use db::{QueryExt, RawSql};
use domain::ids::TillId;
use domain::money::Money;
use sea_orm::{DatabaseConnection, DbErr, FromQueryResult, Value};
use web::report::{ReportBuilder, ReportCell, ReportColumn, ReportTable};

use crate::VenueTime;
use crate::programme::SessionId;
use crate::seats::{SeatRef, SeatState};
use crate::ticket::{Ticket, TicketIssue};
use crate::writer::inserts;

/// A month of a large multiplex. A longer list is refused rather than cut.
pub const ROWS_MAX: usize = 200_000;
const HISTORY_SHOWN_MAX: i64 = 200;

#[derive(Clone, Copy, Debug, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub(crate) enum TicketIncident {
    WrittenOff,
    /// By a till that was written off, or after the backup that the server was restored from. The seat was still free.
    SoldLate,
    SoldTwice,
    AdmittedTwice,
    AdmittedRevoked,
    Excused,
}

/// Rows for the next commit.
#[derive(Debug, Default)]
pub(crate) struct ReportLog {
    /// In order and before the rest, because a seat may be refunded and sold within one commit.
    first: Vec<RawSql>,
    sales: Vec<[Value; 18]>,
    history: Vec<[Value; 5]>,
    incidents: Vec<[Value; 4]>,
}

/// The money that a till paid back for a ticket.
#[derive(Clone, Copy)]
pub(crate) struct RefundPayout {
    pub(crate) till: TillId,
    pub(crate) amount: Money,
    pub(crate) at: VenueTime,
}

#[derive(Clone, Copy)]
struct SaleEvent {
    at: NaiveDateTime,
    /// A sale counts 1 and a refund -1.
    count: i64,
    has_seat: bool,
    till: TillId,
    amount: Money,
}

fn time(at: NaiveDateTime) -> Value {
    at.format("%Y-%m-%d %H:%M:%S").to_string().into()
}

fn sale_row(ticket: &Ticket, issue: &TicketIssue, certificate: &str, event: SaleEvent) -> [Value; 18] {
    let SaleEvent { at, count, has_seat, till, amount } = event;
    [
        time(at),
        count.into(),
        i64::from(has_seat).into(),
        ticket.grant.session.into(),
        ticket.grant.seat.into(),
        till.0.into(),
        issue.till.0.into(),
        (issue.number as i64).into(),
        ticket.title.as_str().into(),
        certificate.into(),
        ticket.hall.as_str().into(),
        time(ticket.starts),
        ticket.section.as_str().into(),
        ticket.row.as_str().into(),
        ticket.seat.as_str().into(),
        ticket.tariff.as_str().into(),
        (count * ticket.price.minor()).into(),
        (count * amount.minor()).into(),
    ]
}

impl ReportLog {
    pub(crate) fn sale(&mut self, ticket: &Ticket, issue: &TicketIssue, certificate: &str, has_seat: bool) {
        let event = SaleEvent { at: issue.at, count: 1, has_seat, till: issue.till, amount: issue.paid };
        self.sales.push(sale_row(ticket, issue, certificate, event));
    }

    /// `freed` is the seat that it gives up.
    pub(crate) fn refund(
        &mut self,
        ticket: &Ticket,
        issue: &TicketIssue,
        certificate: &str,
        RefundPayout { till, amount, at }: RefundPayout,
        freed: Option<SeatRef>,
    ) {
        let event = SaleEvent { at: at.naive_local(), count: -1, has_seat: false, till, amount };
        self.sales.push(sale_row(ticket, issue, certificate, event));
        if let Some((session, seat)) = freed {
            self.first.extend(inserts("INSERT INTO sale", std::mem::take(&mut self.sales)));
            let vacate = "UPDATE sale SET has_seat = 0 WHERE session = $1 AND seat = $2 AND has_seat = 1";
            self.first.push(db::sql(vacate, [session.into(), seat.into()]));
        }
    }

    /// `who` is empty if time has run out.
    pub(crate) fn seat(&mut self, now: VenueTime, (session, seat): SeatRef, state: SeatState, who: &str) {
        self.history.push([time(now.naive_local()), session.into(), seat.into(), state.name().into(), who.into()]);
    }

    pub(crate) fn forget_history(&mut self, session: SessionId) {
        self.first.push(db::sql("DELETE FROM history WHERE session = $1", [session.into()]));
    }

    pub(crate) fn incident(&mut self, now: VenueTime, what: TicketIncident, who: &str, about: String) {
        tracing::warn!(incident = <&str>::from(what), who, about, "the box office has an incident");
        self.incidents.push([time(now.naive_local()), <&str>::from(what).into(), who.into(), about.into()]);
    }

    pub(crate) fn statements(self) -> Vec<RawSql> {
        let sales = inserts("INSERT INTO sale", self.sales);
        let history = inserts("INSERT INTO history", self.history);
        [self.first, sales, history, inserts("INSERT INTO incident", self.incidents)].concat()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::EnumString, strum::IntoStaticStr, strum::VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum TicketReport {
    /// By the day of the session; all others by the day of the sale or refund.
    Session,
    Tariff,
    Till,
    /// Every ticket, sales before refunds, as a cinema must report them.
    BoxOffice,
    Incidents,
}

const BOX_OFFICE: &str = "SELECT iif(count > 0, 'sale', 'refund') AS what, at, title, certificate, hall,
    substr(starts, 1, 16) AS start_minute, section, row_label, seat_label, tariff, series, number, amount,
    iif(count > 0, MAX(price - amount, 0), 0) AS discount
    FROM sale WHERE at BETWEEN $1 AND $2 ORDER BY count DESC, at, series, number";

const INCIDENTS: &str = "SELECT at, what, who, about FROM incident WHERE at BETWEEN $1 AND $2 ORDER BY rowid DESC";

const SUMS: &str = "SUM(count > 0) AS sold, SUM(count < 0) AS refunded, SUM(MAX(amount, 0)) AS sales,
    -SUM(MIN(amount, 0)) AS refunds, SUM(amount) AS net";

/// Only the sums of a session have a title and a hall.
#[derive(FromQueryResult)]
struct SumsRow {
    label: String,
    title: Option<String>,
    hall: Option<String>,
    sold: i64,
    refunded: i64,
    sales: i64,
    refunds: i64,
    net: i64,
}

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

#[derive(FromQueryResult)]
struct IncidentRow {
    at: String,
    what: String,
    who: String,
    about: String,
}

#[derive(FromQueryResult)]
struct HistoryRow {
    at: String,
    what: String,
    who: String,
}

impl TicketReport {
    /// Covers the days from the first to the second. The table has at most one row more than [`ROWS_MAX`].
    pub async fn run(self, reader: &DatabaseConnection, [from, to]: [NaiveDate; 2]) -> Result<ReportTable, DbErr> {
        let in_period = |select: &str| {
            db::sql(format!("{select} LIMIT {}", ROWS_MAX + 1), [from.to_string().into(), format!("{to} 24").into()])
        };
        let select = match self {
            TicketReport::Session => format!(
                "SELECT substr(starts, 1, 16) AS label, title, hall, {SUMS}
                FROM sale WHERE starts BETWEEN $1 AND $2 GROUP BY 1, 3, 2"
            ),
            TicketReport::Tariff => {
                format!("SELECT tariff AS label, {SUMS} FROM sale WHERE at BETWEEN $1 AND $2 GROUP BY 1")
            }
            TicketReport::Till => {
                format!("SELECT '' || till AS label, {SUMS} FROM sale WHERE at BETWEEN $1 AND $2 GROUP BY till")
            }
            TicketReport::BoxOffice => return Ok(box_office(in_period(BOX_OFFICE).fetch_rows(reader).await?)),
            TicketReport::Incidents => return Ok(incidents(in_period(INCIDENTS).fetch_rows(reader).await?)),
        };
        Ok(self.sums(in_period(&select).fetch_rows(reader).await?))
    }

    fn sums(self, rows: Vec<SumsRow>) -> ReportTable {
        let report = ReportBuilder::new(rows);
        let labelled = if self == TicketReport::Session {
            report
                .text("starts", |row| row.label.clone())
                .text("show", |row| row.title.clone().unwrap_or_default())
                .text("hall", |row| row.hall.clone().unwrap_or_default())
        } else {
            report.text(self.into(), |row| row.label.clone())
        };
        labelled
            .count("sold", |row| row.sold)
            .summed()
            .count("refunded", |row| row.refunded)
            .summed()
            .money("sales", |row| row.sales)
            .summed()
            .money("refunds", |row| row.refunds)
            .summed()
            .money("net", |row| row.net)
            .summed()
            .table()
    }
}

/// This report is long, so its texts are moved into the cells, where a [`ReportBuilder`] would copy them.
fn box_office(rows: Vec<BoxOfficeRow>) -> ReportTable {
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
    ReportTable { columns, rows: rows.into_iter().map(cells).collect() }
}

fn incidents(rows: Vec<IncidentRow>) -> ReportTable {
    ReportBuilder::new(rows)
        .text("time", |row| row.at.clone())
        .word("what", |row| row.what.clone())
        .text("who", |row| row.who.clone())
        .text("about", |row| row.about.clone())
        .table()
}

/// The last changes of a seat, the newest first.
pub async fn history(reader: &DatabaseConnection, (session, seat): SeatRef) -> Result<ReportTable, DbErr> {
    let select = "SELECT at, what, who FROM history WHERE session = $1 AND seat = $2 ORDER BY rowid DESC LIMIT $3";
    let values = [session.into(), seat.into(), HISTORY_SHOWN_MAX.into()];
    let rows: Vec<HistoryRow> = db::sql(select, values).fetch_rows(reader).await?;
    Ok(ReportBuilder::new(rows)
        .text("time", |row| row.at.clone())
        .word("what", |row| row.what.clone())
        .text("who", |row| row.who.clone())
        .table())
}
