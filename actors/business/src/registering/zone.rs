//! A store that traded before time zones were recorded keeps the zone of its server's machine.
//!
//! The server offers that zone only if the last shift of each of its tills was written in it. A server that was left in
//! UTC, or in the zone of a data centre, would otherwise move the times of tills that were set correctly. A new store has
//! no shift yet, so it takes the zone that its owner chooses for the business.

use std::cell::Cell;
use std::time::Duration;

use chrono::DateTime;
use domain::zone::Zone;
use link::apply::Peer;
use link::requests::{self, EmptyBody, LinkRequest, Question, RequestRefusal, Responder, require_store};
use link::uplink::ASK_TIMEOUT;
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

/// A store offers the time zone of its machine.
pub(super) enum OfferZoneRpc {}

impl LinkRequest for OfferZoneRpc {
    const ID: u32 = 24;
    type Params = Zone;
    type Response = EmptyBody;
}

/// At a store server: `registering/zone` offers the machine's zone until the head office has answered once.
pub fn register_at_store(context: &mut NodeContext, upstream: ActorRef<Question>) -> Registration {
    let Some(zone) = machine_zone().filter(|_| context.clock.is_system()) else { return Ok(None) };
    let clock = context.clock.clone();
    let reader = context.database.reader.clone();
    let is_answered = Cell::new(false);
    let offer = async move || {
        if !is_answered.get() && is_worth_offering(&zone, &clock, &reader).await? {
            // A head office of an earlier release refuses the request, which is an answer too.
            let answer = requests::ask::<OfferZoneRpc>(&upstream, &zone, ASK_TIMEOUT).await;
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
    pub(super) records: BusinessRecords,
}

impl Responder<OfferZoneRpc> for ZoneOffers {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        require_store(from, "only a store has a time zone")
    }

    async fn respond(&self, from: &Peer, zone: Zone) -> Result<EmptyBody, RequestRefusal> {
        let store = from.name.parse().map_err(RequestRefusal::other)?;
        self.records.adopt_zone(&store, zone).await.map_err(RequestRefusal::other)?;
        Ok(EmptyBody)
    }
}
