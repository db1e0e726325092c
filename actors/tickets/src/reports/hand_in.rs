//! A venue hands in its entries and sessions, and the head office keeps them for its reports.

use std::collections::BTreeMap;
use std::future::ready;

use chrono::NaiveDate;
use db::bulk::UpsertSpec;
use db::database::Database;
use link::apply::Peer;
use link::requests::{LinkRequest, Question, RequestRefusal, Responder, require_store};
use program::feature::{NodeContext, Registration};
use program::hand_in::{EntryCursor, HandInEntries, HandInTables, sender};
use program::recovery::FeatureRecovery;
use runtime::node::Tree;
use runtime::reference::ActorRef;
use sea_orm::{DatabaseConnection, FromQueryResult, Value};
use serde::{Deserialize, Serialize};
use web::page::AppState;
use web::site::{Pages, Site};
use web::texts::Texts;

use super::{CHAIN_REPORTS, CHAIN_TEXTS};

/// The stores send a restored head office what it lacks.
pub const OFFICE_RECOVERY: FeatureRecovery = FeatureRecovery::stateless("tickets");

/// Nothing goes up until the sales of an earlier release have their tax, because the head office takes an entry once.
const ENTRIES_AT_STORE: &str = "(SELECT position, mark, id, kind, business_day, tariff, count, amount, tax, channel,
    iif(session = 0, 0, session + (SELECT base FROM ticket_numbering)) AS session
    FROM ticket_entry WHERE NOT EXISTS (SELECT 1 FROM ticket_entry WHERE tax IS NULL))";
/// Each change sends the session as it is now.
const SESSIONS_AT_STORE: &str = "(SELECT position, mark, id + (SELECT base FROM ticket_numbering) AS id, business_day,
    starts, title, hall, capacity, state, is_moved, distributor, share
    FROM ticket_session_change JOIN ticket_session ON ticket_session.id = session)";

static ENTRIES_AT_OFFICE: HandInTables = HandInTables {
    entries: UpsertSpec {
        key: &["store", "id"],
        ..UpsertSpec::new(
            "ticket_entry",
            &["kind", "business_day", "session", "tariff", "count", "amount", "tax", "channel"],
        )
    },
    cursors: "ticket_entry_cursor",
};
static SESSIONS_AT_OFFICE: HandInTables = HandInTables {
    entries: UpsertSpec {
        key: &["store", "id"],
        replace: &["business_day", "starts", "title", "hall", "capacity", "state", "is_moved", "distributor", "share"],
        ..UpsertSpec::new("ticket_session", &[])
    },
    cursors: "ticket_session_cursor",
};

#[derive(Serialize, Deserialize, FromQueryResult)]
struct ReportedEntry {
    id: String,
    /// It is `sale`, `refund`, `admission`, or `visit` for the use of a pass.
    kind: String,
    business_day: NaiveDate,
    /// It is 0 if there is none.
    session: i64,
    tariff: String,
    /// These three are negative for a refund, and for what was undone.
    count: i64,
    amount: i64,
    tax: i64,
    #[serde(default)]
    channel: String,
}

impl ReportedEntry {
    fn values(self, store: &str) -> [Value; 10] {
        [
            store.into(),
            self.id.into(),
            self.kind.into(),
            self.business_day.into(),
            self.session.into(),
            self.tariff.into(),
            self.count.into(),
            self.amount.into(),
            self.tax.into(),
            self.channel.into(),
        ]
    }
}

#[derive(Serialize, Deserialize, FromQueryResult)]
struct ReportedSession {
    id: i64,
    business_day: NaiveDate,
    starts: String,
    title: String,
    hall: String,
    capacity: i64,
    /// It is `planned`, `draft`, `cancelled` or `removed`.
    state: String,
    is_moved: bool,
    distributor: String,
    share: Option<i64>,
}

impl ReportedSession {
    fn values(self, store: &str) -> [Value; 11] {
        [
            store.into(),
            self.id.into(),
            self.business_day.into(),
            self.starts.into(),
            self.title.into(),
            self.hall.into(),
            self.capacity.into(),
            self.state.into(),
            self.is_moved.into(),
            self.distributor.into(),
            self.share.into(),
        ]
    }
}

struct HandInTicketsRpc;

impl LinkRequest for HandInTicketsRpc {
    const ID: u32 = 39;
    type Params = HandInEntries<ReportedEntry>;
    type Response = EntryCursor;
}

struct HandInSessionsRpc;

impl LinkRequest for HandInSessionsRpc {
    const ID: u32 = 40;
    type Params = HandInEntries<ReportedSession>;
    type Response = EntryCursor;
}

/// `reader` reads the venue's own database.
pub fn register_at_store(tree: &mut Tree, reader: &DatabaseConnection, upstream: &ActorRef<Question>) {
    tree.child(sender::<HandInSessionsRpc, _>("tickets/sessions", SESSIONS_AT_STORE, reader.clone(), upstream.clone()));
    tree.child(sender::<HandInTicketsRpc, _>("tickets/reporting", ENTRIES_AT_STORE, reader.clone(), upstream.clone()));
}

pub fn register_at_office(context: &mut NodeContext, has_venues: fn(&Site) -> bool) -> Registration {
    let receiver = VenueReceiver { database: context.database.clone() };
    context.requests.route_spawned::<HandInTicketsRpc>(receiver.clone());
    context.requests.route_spawned::<HandInSessionsRpc>(receiver.clone());
    let reports = CHAIN_REPORTS.bind(context.database.reader.clone()).listed_if(has_venues);
    Ok(Some(Pages::new(&[], Vec::new, receiver).reports(reports)))
}

#[derive(Clone)]
struct VenueReceiver {
    database: Database,
}

impl AppState for VenueReceiver {
    fn texts() -> &'static Texts {
        &CHAIN_TEXTS
    }
}

impl Responder<HandInTicketsRpc> for VenueReceiver {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        require_store(from, "only a store reports its tickets")
    }

    async fn respond(&self, from: &Peer, handed: HandInEntries<ReportedEntry>) -> Result<EntryCursor, RequestRefusal> {
        let to_rows = |entries: Vec<ReportedEntry>| {
            ready(Ok(entries.into_iter().flat_map(|entry| entry.values(&from.name)).collect()))
        };
        ENTRIES_AT_OFFICE.take(&self.database, &from.name, handed, to_rows).await.map_err(RequestRefusal::other)
    }
}

impl Responder<HandInSessionsRpc> for VenueReceiver {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        require_store(from, "only a store reports its sessions")
    }

    async fn respond(
        &self,
        from: &Peer,
        handed: HandInEntries<ReportedSession>,
    ) -> Result<EntryCursor, RequestRefusal> {
        let to_rows = |sessions: Vec<ReportedSession>| {
            // PostgreSQL refuses to change a row twice in one statement.
            let distinct = BTreeMap::from_iter(sessions.into_iter().map(|session| (session.id, session)));
            ready(Ok(distinct.into_values().flat_map(|session| session.values(&from.name)).collect()))
        };
        SESSIONS_AT_OFFICE.take(&self.database, &from.name, handed, to_rows).await.map_err(RequestRefusal::other)
    }
}
