//! Sales, refunds and incidents, which are kept for good; the history of live sessions' seats; and the reports.

use chrono::{NaiveDate, NaiveDateTime};
use domain::ids::TillId;
use domain::money::Money;
use sea_orm::{ConnectionTrait, DatabaseConnection, DbErr, Statement, Value};
use web::report::{ColumnKind, ReportCell, ReportColumn, ReportTable};

use crate::VenueTime;
use crate::programme::SessionId;
use crate::seats::{SeatRef, SeatState};
use crate::ticket::{Ticket, TicketIssue};
use crate::writer::{inserts, sql};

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
    first: Vec<Statement>,
    sales: Vec<[Value; 18]>,
    history: Vec<[Value; 5]>,
    incidents: Vec<[Value; 4]>,
}

fn time(at: NaiveDateTime) -> Value {
    at.format("%Y-%m-%d %H:%M:%S").to_string().into()
}

fn sale_row(
    ticket: &Ticket,
    issue: &TicketIssue,
    certificate: &str,
    event: (NaiveDateTime, i64, bool, TillId, Money),
) -> [Value; 18] {
    let (at, count, has_seat, till, amount) = event;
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
        self.sales.push(sale_row(ticket, issue, certificate, (issue.at, 1, has_seat, issue.till, issue.paid)));
    }

    /// `freed` is the seat that it gives up.
    pub(crate) fn refund(
        &mut self,
        ticket: &Ticket,
        issue: &TicketIssue,
        certificate: &str,
        (till, amount, now): (TillId, Money, VenueTime),
        freed: Option<SeatRef>,
    ) {
        self.sales.push(sale_row(ticket, issue, certificate, (now.naive_local(), -1, false, till, amount)));
        if let Some((session, seat)) = freed {
            self.first.extend(inserts("INSERT INTO sale", std::mem::take(&mut self.sales)));
            let vacate = "UPDATE sale SET has_seat = 0 WHERE session = ? AND seat = ? AND has_seat = 1";
            self.first.push(sql(vacate, [session.into(), seat.into()]));
        }
    }

    /// `who` is empty if time has run out.
    pub(crate) fn seat(&mut self, now: VenueTime, (session, seat): SeatRef, state: SeatState, who: &str) {
        self.history.push([time(now.naive_local()), session.into(), seat.into(), state.name().into(), who.into()]);
    }

    pub(crate) fn forget_history(&mut self, session: SessionId) {
        self.first.push(sql("DELETE FROM history WHERE session = ?", [session.into()]));
    }

    pub(crate) fn incident(&mut self, now: VenueTime, what: TicketIncident, who: &str, about: String) {
        tracing::warn!(incident = <&str>::from(what), who, about, "the box office has an incident");
        self.incidents.push([time(now.naive_local()), <&str>::from(what).into(), who.into(), about.into()]);
    }

    pub(crate) fn statements(self) -> Vec<Statement> {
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

const SUMS: &str = "SUM(count > 0), SUM(count < 0), SUM(MAX(amount, 0)), -SUM(MIN(amount, 0)), SUM(amount) FROM sale";

impl TicketReport {
    /// For the days from the first to the second. At most one row more than [`ROWS_MAX`].
    pub async fn run(self, reader: &DatabaseConnection, [from, to]: [NaiveDate; 2]) -> Result<ReportTable, DbErr> {
        let sums = [
            ReportColumn::count("sold"),
            ReportColumn::count("refunded"),
            ReportColumn::money("sales"),
            ReportColumn::money("refunds"),
            ReportColumn::money("net"),
        ];
        let grouped = |names: &[&'static str]| {
            names
                .iter()
                .map(|name| ReportColumn::text(name))
                .chain(sums.map(|column| ReportColumn { summed: true, ..column }))
                .collect()
        };
        let (select, columns): (String, Vec<ReportColumn>) = match self {
            TicketReport::Session => (
                format!("substr(starts, 1, 16), title, hall, {SUMS} WHERE starts BETWEEN ? AND ? GROUP BY 1, 3, 2"),
                grouped(&["starts", "show", "hall"]),
            ),
            TicketReport::Tariff => (format!("tariff, {SUMS} WHERE at BETWEEN ? AND ? GROUP BY 1"), grouped(&["tariff"])),
            TicketReport::Till => (format!("'' || till, {SUMS} WHERE at BETWEEN ? AND ? GROUP BY till"), grouped(&["till"])),
            TicketReport::BoxOffice => (
                "iif(count > 0, 'sale', 'refund'), at, title, certificate, hall, substr(starts, 1, 16), section, row_label, \
                 seat_label, tariff, '' || series, '' || number, amount, iif(count > 0, MAX(price - amount, 0), 0) \
                 FROM sale WHERE at BETWEEN ? AND ? ORDER BY count DESC, at, series, number"
                    .to_owned(),
                ["what", "time", "show", "certificate", "hall", "starts", "section", "row", "seat", "tariff", "form_series", "number"]
                    .map(ReportColumn::text)
                    .into_iter()
                    .chain(["amount", "discount"].map(|name| ReportColumn { summed: true, ..ReportColumn::money(name) }))
                    .collect(),
            ),
            TicketReport::Incidents => (
                "at, what, who, about FROM incident WHERE at BETWEEN ? AND ? ORDER BY rowid DESC".to_owned(),
                ["time", "what", "who", "about"].map(ReportColumn::text).into(),
            ),
        };
        let period = [from.to_string().into(), format!("{to} 24").into()];
        table(reader, sql(format!("SELECT {select} LIMIT {}", ROWS_MAX + 1), period), columns).await
    }
}

/// The last changes of a seat, the newest first.
pub async fn history(reader: &DatabaseConnection, (session, seat): SeatRef) -> Result<ReportTable, DbErr> {
    let select = "SELECT at, what, who FROM history WHERE session = ? AND seat = ? ORDER BY rowid DESC LIMIT ?";
    let columns = ["time", "what", "who"].map(ReportColumn::text).into();
    table(reader, sql(select, [session.into(), seat.into(), HISTORY_SHOWN_MAX.into()]), columns).await
}

async fn table(
    reader: &DatabaseConnection,
    select: Statement,
    columns: Vec<ReportColumn>,
) -> Result<ReportTable, DbErr> {
    let mut rows = Vec::new();
    for row in reader.query_all_raw(select).await? {
        let cell = |(at, column): (usize, &ReportColumn)| match column.kind {
            ColumnKind::Count => row.try_get_by_index(at).map(ReportCell::Count),
            ColumnKind::Money => row.try_get_by_index(at).map(|minor| ReportCell::Money(Money::from_minor(minor))),
            _ => row.try_get_by_index(at).map(if column.name == "what" { ReportCell::Word } else { ReportCell::Text }),
        };
        rows.push(columns.iter().enumerate().map(cell).collect::<Result<_, _>>()?);
    }
    Ok(ReportTable { columns, rows })
}
