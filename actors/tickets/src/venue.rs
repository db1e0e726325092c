//! The ticket server's state and rules. Each method is one step of its [`WriterHandle`](crate::writer::WriterHandle).
//!
//! A step checks everything before it changes anything. Sessions and their tickets stay here until [`KEPT`] after
//! their end, for late refunds; after that only the reports have them. A ticket whose money is owed stays until it is paid.

pub mod agents;
pub mod bookings;
mod claims;
mod following;
mod gates;
mod halls;
mod marks;
mod online;
mod orders;
mod passes;
pub mod planning;
mod readmission;
pub mod receipts;
pub(crate) mod recovery;
mod refunds;
pub mod sales;
mod seat_rules;
pub(crate) mod seating;
mod setup_changes;
mod stolen;
mod sync;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use chrono::TimeDelta;
use db::RawSql;
use db::trail::TrailAction;
use domain::business_day::DayRule;
use domain::ids::{ReceiptId, TillId};
use runtime::clock::TrustedTime;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use uuid::Uuid;

use crate::VenueTime;
use crate::admission::TicketUsage;
use crate::chain::wire::ProgrammeDelivery;
use crate::code::{TicketGrant, TicketPublicKey};
use crate::compat;
use crate::ids::{SessionId, TicketId};
use crate::plan::{HallDesign, HallId, SeatNo, SeatingPlan};
use crate::programme::{HallHead, Programme, Session};
use crate::reports::{RefundPayout, ReportLog};
use crate::seats::{BookingNo, SeatHolder, SeatMap, SeatMark, SeatRef, SeatSlot, SeatState};
use crate::setup::VenueSetup;
use crate::shop::purchase::Purchase;
use crate::tables::{RecordTable, SingleRecord, StoredTable};
use crate::ticket_error::TicketError;
use crate::writer::WriterState;
use agents::{AgentSale, AgentTokens};
use bookings::Booking;
use claims::SeatClaim;
pub use marks::Holdings;
use online::{OnlineHold, ShopLine, ShopRecord};
use orders::ObeyedOrder;
use passes::VisitTable;
use receipts::ReceiptJob;
use sales::SoldTicket;
use seat_rules::RuleStage;
use stolen::ServerKeys;

/// Documents that excuse a visitor may follow within 14 days.
pub const KEPT: TimeDelta = TimeDelta::days(15);
const SWEEP_INTERVAL: TimeDelta = TimeDelta::minutes(1);

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Hall {
    pub design: HallDesign,
    pub plan: Arc<SeatingPlan>,
    pub version: u64,
}

/// A till or a gate, as the server knows it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct VenueMachine {
    /// The last is in use. A machine that has lost its database makes a new one.
    keys: Vec<TicketPublicKey>,
    /// The version of its allotment.
    allotment: u64,
    /// Allotted seats that it must give back, each with the version that first left it out.
    recalled: BTreeMap<SeatRef, u64>,
    /// See [`TicketSyncRequest::gate`](crate::wire::TicketSyncRequest::gate).
    gate: (u64, bool),
    /// Who has asked to write it off.
    write_off: Option<String>,
    /// The server was restored, and this machine has not yet reported its sales again.
    is_awaited: bool,
}

impl VenueMachine {
    /// The epoch grows whenever the gate opens or closes.
    fn gate_epoch(&self) -> u64 {
        let (epoch, _) = self.gate;
        epoch
    }

    /// An open gate admits its own tickets without asking.
    fn is_open_gate(&self) -> bool {
        let (_, is_open) = self.gate;
        is_open
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct VenueCounters {
    session: SessionId,
    booking: BookingNo,
    /// Usages and allotments take their versions from this counter.
    version: u64,
    /// The highest ticket number of each till.
    numbers: BTreeMap<TillId, u64>,
}

#[derive(Debug, Default)]
pub struct Venue {
    setup: SingleRecord<Arc<VenueSetup>>,
    counters: SingleRecord<VenueCounters>,
    halls: RecordTable<HallId, Arc<Hall>>,
    sessions: RecordTable<SessionId, Session>,
    seats: RecordTable<SeatRef, SeatSlot>,
    claims: RecordTable<Uuid, SeatClaim>,
    /// When claims and bookings ended, in Unix milliseconds: a late copy of a request must not revive one.
    ended: RecordTable<Uuid, i64>,
    bookings: RecordTable<BookingNo, Booking>,
    tickets: RecordTable<TicketId, SoldTicket>,
    /// After a restore, a refund may be reported before another machine reports the sale.
    early_refunds: RecordTable<TicketId, RefundPayout>,
    usages: RecordTable<TicketId, TicketUsage>,
    machines: RecordTable<TillId, VenueMachine>,
    visits: VisitTable,
    /// These seats are kept in every session of their hall.
    seat_rules: RecordTable<(HallId, SeatNo), SeatMark>,
    rule_stages: RecordTable<SessionId, RuleStage>,
    own_keys: SingleRecord<ServerKeys>,
    /// The venue gives it back to a head office that has lost it.
    pub(crate) followed: SingleRecord<Option<ProgrammeDelivery>>,
    orders: RecordTable<Uuid, ObeyedOrder>,
    /// This has a digest of each session as the last order of the head office left it.
    ordered_states: RecordTable<SessionId, u64>,
    agents: SingleRecord<AgentTokens>,
    agent_sales: RecordTable<Uuid, AgentSale>,
    online: SingleRecord<ShopRecord>,
    online_holds: RecordTable<Uuid, OnlineHold>,
    /// These are copies of what the online shop has issued.
    purchases: RecordTable<Uuid, Purchase>,
    receipt_jobs: RecordTable<ReceiptId, ReceiptJob>,
    // The rest is not stored.
    shop_line: ShopLine,
    /// This has the tickets that got new codes, by the ids in those codes.
    reissued: BTreeMap<TicketId, TicketId>,
    /// These machines run an earlier release.
    earlier_machines: BTreeSet<TillId>,
    /// This has a digest of what the reports were last told of each session.
    logged_sessions: BTreeMap<SessionId, u64>,
    programme: Arc<Programme>,
    /// The tills of earlier releases get this one.
    earlier_programme: Arc<Programme>,
    /// How many seats of each session are not free.
    taken: BTreeMap<SessionId, u32>,
    /// Usages by their home gates and versions.
    changes: BTreeMap<(TillId, u64), TicketId>,
    /// The version up to which each gate has stored its usages, and has reported all that it did before.
    acknowledged: BTreeMap<TillId, u64>,
    swept: Option<VenueTime>,
    /// See [`TicketSyncResponse::run`](crate::wire::TicketSyncResponse::run).
    run: u64,
    log: ReportLog,
    /// The machines that have been told of this run.
    informed: BTreeSet<TillId>,
    /// These go to the trail after the next commit.
    actions: Vec<TrailAction>,
    is_redoing: bool,
    /// A step of a recovery was taken since [`Venue::has_settled`] was last asked.
    is_recovering: bool,
}

impl WriterState for Venue {
    fn tables(&mut self) -> Vec<(&'static str, &mut dyn StoredTable)> {
        vec![
            ("setup", &mut self.setup),
            ("counters", &mut self.counters),
            ("hall", &mut self.halls),
            ("session", &mut self.sessions),
            ("seat", &mut self.seats),
            ("claim", &mut self.claims),
            ("ended", &mut self.ended),
            ("booking", &mut self.bookings),
            ("ticket", &mut self.tickets),
            ("usage", &mut self.usages),
            ("machine", &mut self.machines),
            ("visit", &mut self.visits),
            ("seat_rule", &mut self.seat_rules),
            ("rule_stage", &mut self.rule_stages),
            ("keys", &mut self.own_keys),
            ("followed", &mut self.followed),
            ("order", &mut self.orders),
            ("ordered_state", &mut self.ordered_states),
            ("agents", &mut self.agents),
            ("agent_sale", &mut self.agent_sales),
            ("early_refund", &mut self.early_refunds),
            ("online", &mut self.online),
            ("online_hold", &mut self.online_holds),
            ("purchase", &mut self.purchases),
            ("receipt_job", &mut self.receipt_jobs),
        ]
    }

    fn loaded(&mut self, now: VenueTime) {
        self.run = rand::random();
        self.adopt_earlier_records();
        self.log.started(&self.setup);
        self.rebuild_indexes();
        self.publish(now);
    }

    fn set_day_rule(&mut self, rule: DayRule, now: VenueTime) {
        if std::mem::replace(&mut self.log.day_rule, rule) != rule && !self.logged_sessions.is_empty() {
            self.logged_sessions.clear();
            self.publish(now);
        }
    }

    fn statements(&mut self) -> Vec<RawSql> {
        self.log.statements()
    }

    fn actions(&mut self) -> Vec<TrailAction> {
        std::mem::take(&mut self.actions)
    }

    fn observe(&self) -> Value {
        json!({
            "sessions": self.sessions.len(),
            "claims": self.claims.len(),
            "bookings": self.bookings.len(),
            "tickets": self.tickets.len(),
        })
    }
}

impl Venue {
    fn rebuild_indexes(&mut self) {
        self.taken.clear();
        for (session, _) in self.seats.keys() {
            *self.taken.entry(*session).or_default() += 1;
        }

        let changes = self.usages.values().filter_map(|usage| {
            let key = (usage.grant.home?, usage.version);
            Some((key, usage.grant.id))
        });
        self.changes = changes.collect();

        let reissued = self.tickets.iter().flat_map(|(id, sold)| sold.new_codes.iter().map(|code| (*code, *id)));
        self.reissued = reissued.collect();
        self.index_purchases();
    }

    fn programme_of(&self, setup: &Arc<VenueSetup>, now: VenueTime) -> Programme {
        let head = |Hall { design, plan, version }: &Hall| HallHead {
            name: design.name.clone(),
            version: *version,
            zones: plan.zones.iter().map(|zone| zone.name.clone()).collect(),
        };
        // Sessions drop out by whole days, so that the tills do not fetch the programme after every session.
        let sessions = self.sessions.iter().filter(|(_, session)| session.needed_until().date() >= now.date_naive());
        let programme = Programme {
            version: 0,
            setup: setup.clone(),
            sessions: sessions.map(|(id, session)| (*id, session.clone())).collect(),
            halls: self
                .halls
                .iter()
                .filter(|(_, hall)| !hall.design.is_removed)
                .map(|(id, hall)| (*id, head(hall)))
                .collect(),
            keys: self
                .machines
                .values()
                .flat_map(|machine| machine.keys.clone())
                .chain(self.own_keys.keys.clone())
                .collect(),
        };
        Programme { version: crate::digest(&programme), ..programme }
    }

    fn publish(&mut self, now: VenueTime) {
        self.programme = Arc::new(self.programme_of(&self.setup, now));
        self.earlier_programme = Arc::new(compat::programme(&self.programme));
        self.log_changed_sessions();
    }

    fn log_changed_sessions(&mut self) {
        let capacities: BTreeMap<_, _> = self.halls.iter().map(|(id, hall)| (*id, hall.plan.capacity())).collect();
        for (id, session) in self.sessions.iter() {
            let Some(hall) = self.halls.get(&session.hall) else { continue };
            let show = self.setup.show(&session.show);
            let capacity = capacities[&session.hall];
            let digest = crate::digest(&(session, show, &hall.design.name, capacity));
            if self.logged_sessions.insert(*id, digest) != Some(digest) {
                self.log.session(*id, session, show, &hall.design.name, capacity);
            }
        }
    }

    fn next_version(&mut self) -> u64 {
        self.counters.version += 1;
        self.counters.version
    }

    /// Adds the machine if it is new.
    fn machine_mut(&mut self, till: TillId) -> &mut VenueMachine {
        self.machines.or_insert(till, VenueMachine::default)
    }

    pub fn programme(&self) -> Arc<Programme> {
        self.programme.clone()
    }

    pub fn halls(&self) -> BTreeMap<HallId, Arc<Hall>> {
        self.halls.clone()
    }

    /// Returns each session with the number of its seats that are not free.
    pub fn sessions(&self) -> impl Iterator<Item = (SessionId, &Session, u32)> {
        self.sessions.iter().map(|(id, session)| (*id, session, self.taken.get(id).copied().unwrap_or(0)))
    }

    pub fn session(&self, id: SessionId) -> Result<(&Session, &Arc<SeatingPlan>), TicketError> {
        let session = self.sessions.get(&id).ok_or(TicketError::NoSession)?;
        Ok((session, &self.halls.get(&session.hall).ok_or(TicketError::NoSession)?.plan))
    }

    pub(crate) fn plan_of(&self, session: SessionId) -> Result<&Arc<SeatingPlan>, TicketError> {
        self.session(session).map(|(_, plan)| plan)
    }

    fn slots(&self, session: SessionId) -> impl Iterator<Item = (&SeatRef, &SeatSlot)> {
        self.seats.range((session, 0)..=(session, u32::MAX))
    }

    /// Counts the seats that are sold or reserved.
    pub(crate) fn guest_count(&self, session: SessionId) -> usize {
        self.slots(session).filter(|(_, slot)| slot.is_for_guest()).count()
    }

    fn state_of(&self, slot: &SeatSlot) -> SeatState {
        match (slot.taker, &slot.mark) {
            (Some(SeatHolder::Ticket(_)), _) => SeatState::Sold,
            (Some(SeatHolder::Claim(id)), _) if self.claims.get(&id).is_some_and(|claim| claim.declared.is_paying) => {
                SeatState::Paying
            }
            (Some(SeatHolder::Claim(_)), _) => SeatState::Held,
            (None, Some(SeatMark::Blocked)) => SeatState::Blocked,
            (None, Some(SeatMark::Allotted(_))) => SeatState::Allotted,
            (None, Some(SeatMark::Quota(_))) => SeatState::Quota,
            (None, Some(SeatMark::Reserved(_))) => SeatState::Reserved,
            (None, None) => SeatState::Free,
        }
    }

    pub fn map(&self, session: SessionId) -> Result<SeatMap, TicketError> {
        let seats = &self.plan_of(session)?.seats;
        let mut letters: Vec<char> = seats.iter().map(|seat| if seat.is_removed { '-' } else { 'f' }).collect();
        for ((_, seat), slot) in self.slots(session).filter(|((_, seat), _)| !seats[*seat as usize].is_removed) {
            letters[*seat as usize] = self.state_of(slot).letter();
        }
        Ok(SeatMap(letters.into_iter().collect()))
    }

    fn slot(&self, seat: SeatRef) -> SeatSlot {
        self.seats.get(&seat).cloned().unwrap_or_default()
    }

    /// Refuses a seat that does not exist, or whose slot is not one that `may_take`.
    fn check_seat(&self, seat: SeatRef, may_take: impl FnOnce(SeatSlot) -> bool) -> Result<(), TicketError> {
        let (session, number) = seat;
        let plan = self.plan_of(session)?;
        plan.seat(number).ok_or(TicketError::NoSeat)?;
        if may_take(self.slot(seat)) { Ok(()) } else { Err(TicketError::SeatTaken(plan.name_of(number))) }
    }

    /// Every change of a seat goes through here, and into its history.
    fn put_slot(&mut self, seat: SeatRef, slot: SeatSlot, who: &str, now: VenueTime) {
        self.log.seat(now, seat, self.state_of(&slot), who);
        let is_taken = slot != SeatSlot::default();
        let previous = if is_taken { self.seats.insert(seat, slot) } else { self.seats.remove(seat) };
        let was_taken = previous.is_some();

        let (session, _) = seat;
        self.touch_online_map(session);
        let taken = self.taken.entry(session).or_default();
        *taken = *taken + u32::from(is_taken) - u32::from(was_taken);
    }

    /// Ends what has run out. To be called every second or so.
    pub fn tick(&mut self, now: TrustedTime) {
        let now = now.local();
        self.expire_claims(now);
        if self.swept.is_some_and(|swept| (now - swept).abs() < SWEEP_INTERVAL) {
            return;
        }
        self.expire_bookings(now);
        self.expire_excuses(now);
        self.apply_seat_rules(now);

        let is_new_day = self.swept.is_none_or(|swept| swept.date_naive() != now.date_naive());
        self.swept = Some(now);
        if is_new_day {
            self.forget_old(now);
        }
    }

    fn forget_session(&mut self, id: SessionId) {
        self.log.forget_history(id);
        self.logged_sessions.remove(&id);
        self.rule_stages.remove(id);
        self.ordered_states.remove(id);
        self.sessions.remove(id);
    }

    fn forget_old(&mut self, now: VenueTime) {
        let oldest = now.naive_local() - KEPT;
        let owed: BTreeSet<TicketId> = self.owed_tickets().map(|sold| sold.ticket.grant.id).collect();
        let owing: BTreeSet<SessionId> = owed.iter().map(|id| self.tickets[id].ticket.grant.session).collect();
        let old = self.sessions.iter().filter(|(id, session)| session.needed_until() <= oldest && !owing.contains(id));
        for id in Vec::from_iter(old.map(|(id, _)| *id)) {
            self.forget_session(id);
        }

        let live: BTreeSet<SessionId> = self.sessions.keys().copied().collect();
        self.seats.retain(|(session, _), _| live.contains(&session));
        self.visits.retain(|(session, _), _| live.contains(&session));
        let is_needed = |grant: &TicketGrant| grant.until > oldest || live.contains(&grant.session);
        self.tickets.retain(|id, sold| is_needed(&sold.ticket.grant) || owed.contains(&id));
        self.forget_agent_sales();
        self.early_refunds.retain(|_, payout| payout.at > now - KEPT);
        self.usages.retain(|_, usage| is_needed(&usage.grant));
        self.ended.retain(|_, at_ms| *at_ms > (now - TimeDelta::days(1)).timestamp_millis());
        for till in Vec::from_iter(self.machines.keys().copied()) {
            self.machine_mut(till).recalled.retain(|(session, _), _| live.contains(session));
        }
        self.rebuild_indexes();
        self.publish(now);
    }
}

/// Names a till in a seat's history.
fn till_label(till: TillId) -> String {
    format!("#{till}")
}
