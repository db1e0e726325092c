//! A store that traded before time zones were recorded keeps the zone of its server's machine.
//!
//! The server offers that zone only if the last shift of each of its tills was written in it. A server that was left in
//! UTC, or in the zone of a data centre, would otherwise move the times of tills that were set correctly. A new store has
//! no shift yet, so it takes the zone that its owner chooses for the business.

use std::cell::Cell;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use chrono::DateTime;
use domain::zone::Zone;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use link::apply::{Peer, PeerRole};
use link::requests::{OFFER_ZONE, Question, RequestHandler, put};
use link::uplink::ASK_TIMEOUT;
use messages::codec::{from_body, to_body};
use program::feature::{NodeContext, Registration};
use runtime::clock::Clock;
use runtime::periodic_task::PeriodicTask;
use runtime::reference::ActorRef;
use runtime::spec::Strategy;
use sea_orm::{DatabaseConnection, DbErr};
use trade::shifts::{self, ShiftClock};

use crate::records::BusinessRecords;

/// The pause between attempts while the store has no shift or no line.
const OFFER_INTERVAL: Duration = Duration::from_secs(2);

/// At a store server: `registering/zone` offers the machine's zone until the head office has answered once.
pub fn register_at_store(context: &mut NodeContext, upstream: ActorRef<Question>) -> Registration {
    let Some(zone) = machine_zone().filter(|_| context.clock.is_system()) else { return Ok(None) };
    let clock = context.clock.clone();
    let reader = context.database.reader.clone();
    let is_answered = Cell::new(false);
    let offer = async move || {
        if !is_answered.get() && is_worth_offering(&zone, &clock, &reader).await? {
            // A head office of an earlier release refuses the request, which is an answer too.
            let answer = put(&upstream, OFFER_ZONE, to_body(&zone), ASK_TIMEOUT).await;
            is_answered.set(!answer.is_err_and(|error| error.is_unreachable()));
        }
        Ok::<(), DbErr>(())
    };
    context.tree.group("registering", Strategy::OneForOne);
    context.tree.child(PeriodicTask::spec("registering/zone", Duration::ZERO, OFFER_INTERVAL, offer));
    Ok(None)
}

/// The zone that this machine is set to, if it stands for a place. `TZ` wins over the system's setting, as in libc.
pub(crate) fn machine_zone() -> Option<Zone> {
    let name = std::env::var("TZ").or_else(|_| iana_time_zone::get_timezone()).ok()?;
    let zone: Zone = name.trim_start_matches(':').parse().ok()?;
    (zone.name().contains('/') && !zone.name().starts_with("Etc/")).then_some(zone)
}

async fn is_worth_offering(zone: &Zone, clock: &Clock, reader: &DatabaseConnection) -> Result<bool, DbErr> {
    if clock.zone().is_some() {
        return Ok(false);
    }
    let shifts = last_shifts(reader).await?;
    Ok(!shifts.is_empty() && shifts.iter().all(|shift| shift.is_in(zone)))
}

/// When a till's last shift was written, and with which offset.
pub struct LastShift {
    pub(crate) store: String,
    at_ms: i64,
    offset_s: i64,
}

impl LastShift {
    pub(crate) fn is_in(&self, zone: &Zone) -> bool {
        DateTime::from_timestamp_millis(self.at_ms)
            .is_some_and(|at| i64::from(zone.offset_at(&at).local_minus_utc()) == self.offset_s)
    }
}

/// The last shift of each till that a server knows, except those of other systems.
pub async fn last_shifts(reader: &DatabaseConnection) -> Result<Vec<LastShift>, DbErr> {
    let shift = |ShiftClock { store, at_ms, offset_s }| LastShift { store: store.to_string(), at_ms, offset_s };
    Ok(shifts::last_clocks(reader).await?.into_iter().map(shift).collect())
}

/// Takes the offers at the head office.
pub(super) struct ZoneOffers {
    records: BusinessRecords,
    next: Arc<dyn RequestHandler>,
}

impl ZoneOffers {
    pub(super) fn new(records: BusinessRecords, next: Arc<dyn RequestHandler>) -> ZoneOffers {
        ZoneOffers { records, next }
    }

    async fn take(&self, from: &Peer, body: Vec<u8>) -> anyhow::Result<()> {
        anyhow::ensure!(from.role == PeerRole::Store, "only a store has a time zone");
        let store = from.name.parse()?;
        let zone: Zone = from_body(&body)?;
        let records = self.records.clone();
        // The link's session does not poll this future while it waits for the database itself, so the transaction
        // needs a task of its own.
        let adopted = tokio::spawn(async move { records.adopt_zone(&store, zone).await });
        Ok(adopted.await.context("the zone was not stored")??)
    }
}

impl RequestHandler for ZoneOffers {
    fn handle<'a>(&'a self, from: &'a Peer, type_id: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        if type_id != OFFER_ZONE {
            return self.next.handle(from, type_id, body);
        }
        self.take(from, body).map(|taken| taken.map(|()| Vec::new()).map_err(|error| error.to_string())).boxed()
    }
}
