//! Writes sales, refunds and incidents, which are kept for good, and the history of live sessions' seats.

use chrono::NaiveDateTime;
use db::RawSql;
use domain::ids::TillId;
use domain::money::Money;
use sea_orm::Value;

use crate::VenueTime;
use crate::ids::SessionId;
use crate::seats::{SeatRef, SeatState};
use crate::ticket::{Ticket, TicketIssue};
use crate::writer::inserts;

#[derive(Clone, Copy, Debug, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub(crate) enum TicketIncident {
    WrittenOff,
    /// A seat that was still free was sold by a written-off till, or after the backup that the server came from.
    SoldLate,
    SoldTwice,
    AdmittedTwice,
    AdmittedRevoked,
    Excused,
}

/// Rows for the next commit.
#[derive(Debug, Default)]
pub(crate) struct ReportLog {
    /// These run in order and before the rest, because a seat may be refunded and sold within one commit.
    ordered: Vec<RawSql>,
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
            self.ordered.extend(inserts("INSERT INTO sale", std::mem::take(&mut self.sales)));
            let vacate = "UPDATE sale SET has_seat = 0 WHERE session = $1 AND seat = $2 AND has_seat = 1";
            self.ordered.push(db::sql(vacate, [session.into(), seat.into()]));
        }
    }

    /// `who` is empty if time has run out.
    pub(crate) fn seat(&mut self, now: VenueTime, (session, seat): SeatRef, state: SeatState, who: &str) {
        self.history.push([time(now.naive_local()), session.into(), seat.into(), state.name().into(), who.into()]);
    }

    pub(crate) fn forget_history(&mut self, session: SessionId) {
        self.ordered.push(db::sql("DELETE FROM history WHERE session = $1", [session.into()]));
    }

    pub(crate) fn incident(&mut self, now: VenueTime, what: TicketIncident, who: &str, about: String) {
        tracing::warn!(incident = <&str>::from(what), who, about, "the box office has an incident");
        self.incidents.push([time(now.naive_local()), <&str>::from(what).into(), who.into(), about.into()]);
    }

    pub(crate) fn statements(self) -> Vec<RawSql> {
        let sales = inserts("INSERT INTO sale", self.sales);
        let history = inserts("INSERT INTO history", self.history);
        [self.ordered, sales, history, inserts("INSERT INTO incident", self.incidents)].into_iter().flatten().collect()
    }
}
