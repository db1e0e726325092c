//! A store's allotment and who holds its seats. Pure: `clock_ms` is a reading of the store's clock.

use std::collections::BTreeSet;

use domain::ids::{StoreId, TillId};
use messages::v1::licence::Product;
use runtime::clock::DAY_MS;
use serde::{Deserialize, Serialize};

use crate::check_in::{CheckIn, CheckInGrant, LicensedMachine, MACHINES_MAX};
use crate::documents::{Allotment, SeatLease, SeatRelease, Seats, seats_of};
use crate::fingerprint::Computer;
use crate::grace::{GraceStage, LicenceFault};
use crate::heartbeat::{Heartbeat, HeartbeatReason, HeartbeatReply, LEASE_MS, VerifiedGrant};
use crate::keys::SecretKey;
use crate::reason::LicenceReason;
use crate::signed::Signed;
use crate::time::LicenceTime;

/// A machine that is silent for this long leaves the list.
const FORGET_AFTER_MS: i64 = 90 * DAY_MS;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Leases {
    key: SecretKey,
    time: LicenceTime,
    /// This is taken off `time`, so that a wrong date on this server does not reach its tills.
    lead_ms: i64,
    /// The last check-in failed.
    #[serde(skip)]
    pub(super) is_cut_off: bool,
    pub(super) terms: Option<VerifiedGrant>,
    pub(super) machines: Vec<LeaseEntry>,
    /// Tills that leave room for a new one until they are heard from again, even if the settings still name them.
    dropped: BTreeSet<TillId>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct LeaseEntry {
    pub(super) till: TillId,
    pub(super) product: String,
    pub(super) computer: Computer,
    pub(super) seen_ms: i64,
    pub(super) state: LeaseState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum LeaseState {
    Seated,
    /// The till has no seat, but is not refused: there is no licence, or seats cannot be counted now.
    Running,
    /// The till counts on a seat that was spare when the head office last answered.
    Provisional,
    Refused(LicenceReason),
    Off,
}

impl Default for Leases {
    fn default() -> Leases {
        let key = SecretKey::generate();
        let time = LicenceTime::default();
        Leases { key, time, lead_ms: 0, is_cut_off: false, terms: None, machines: Vec::new(), dropped: BTreeSet::new() }
    }
}

impl Leases {
    /// Frees the seats of silent machines and returns the trusted time. Every decision begins with it.
    pub(super) fn sweep(&mut self, clock_ms: i64) -> i64 {
        let now_ms = self.time.tick(clock_ms) - self.lead_ms;
        self.machines.retain_mut(|machine| {
            // The head office may have corrected a time that was far ahead.
            machine.seen_ms = machine.seen_ms.min(now_ms);
            if now_ms - machine.seen_ms >= LEASE_MS {
                machine.state = LeaseState::Off;
            }
            now_ms - machine.seen_ms < FORGET_AFTER_MS
        });
        now_ms
    }

    /// Gives, renews or takes back a seat. `None` until the head office has answered once.
    pub fn heartbeat(&mut self, till: TillId, beat: &Heartbeat, clock_ms: i64) -> Option<HeartbeatReply> {
        let now_ms = self.sweep(clock_ms);
        self.dropped.remove(&till);
        // Another computer under the same number keeps its seat until its lease ends.
        self.machines.retain(|other| {
            let is_same_till = other.till == till && other.product == beat.product;
            !is_same_till || (other.state == LeaseState::Seated && !beat.computer.matches(&other.computer.parts))
        });

        let state = self.decide(beat, now_ms);
        let product = beat.product.clone();
        let computer = beat.computer.clone();
        if self.machines.len() < MACHINES_MAX {
            self.machines.push(LeaseEntry { till, product, computer, seen_ms: now_ms, state });
            self.machines.sort_by_key(|machine| machine.till);
        }

        let VerifiedGrant { grant, allotment, .. } = self.terms.as_ref()?;
        let lease = SeatLease {
            store: allotment.store.clone(),
            till,
            product: beat.product.clone(),
            machine: beat.computer.parts.to_vec(),
            issued_ms: now_ms,
            until_ms: if state == LeaseState::Seated { allotment.until_ms.min(now_ms + LEASE_MS) } else { now_ms },
        };
        let refusal = if state == LeaseState::Provisional { Some(LicenceReason::Overdue) } else { state.refusal() };
        Some(HeartbeatReply { grant: grant.clone(), lease: Signed::new(&lease, &self.key), refusal })
    }

    fn decide(&self, beat: &Heartbeat, now_ms: i64) -> LeaseState {
        if beat.occasion == HeartbeatReason::Stopping {
            return LeaseState::Off;
        }
        let Some(terms @ VerifiedGrant { licence: Some(licence), allotment, .. }) = &self.terms else {
            return LeaseState::Running;
        };
        if let Err(reason) = licence.covers(&beat.product, &beat.modules) {
            return LeaseState::Refused(reason);
        }

        let has_free_seat = seats_of(&self.in_use(), &beat.product) < seats_of(&allotment.seats, &beat.product);
        if has_free_seat && now_ms < allotment.until_ms && self.machines.len() < MACHINES_MAX {
            return LeaseState::Seated;
        }

        let provisional = self.count(|state| state == LeaseState::Provisional);
        let was_spare = seats_of(&provisional, &beat.product) < seats_of(&allotment.spare, &beat.product);
        match terms.shortage(now_ms) {
            Some(LicenceReason::NoSeat) if self.is_cut_off && was_spare => LeaseState::Provisional,
            Some(reason) => LeaseState::Refused(reason),
            None => LeaseState::Running,
        }
    }

    /// Forgets the machines of `till` and frees their seats. Returns whether there were any.
    pub fn drop_till(&mut self, till: TillId) -> bool {
        let is_known = self.knows(till);
        self.machines.retain(|machine| machine.till != till);
        if self.dropped.len() < MACHINES_MAX && is_known {
            self.dropped.insert(till);
        }
        is_known
    }

    pub(super) fn knows(&self, till: TillId) -> bool {
        self.machines.iter().any(|machine| machine.till == till)
    }

    fn count(&self, counts: impl Fn(LeaseState) -> bool) -> Seats {
        let mut seats = Seats::new();
        for machine in self.machines.iter().filter(|machine| counts(machine.state)) {
            *seats.entry(machine.product.clone()).or_default() += 1;
        }
        seats
    }

    pub fn in_use(&self) -> Seats {
        self.count(|state| state == LeaseState::Seated)
    }

    pub(super) fn needed(&self) -> Seats {
        self.count(|state| {
            !matches!(state, LeaseState::Off | LeaseState::Refused(LicenceReason::NoProduct | LicenceReason::NoModule))
        })
    }

    /// The seats that the head office must not give to another store.
    pub(super) fn keeps(&self) -> Seats {
        let mut keeps = self.in_use();
        for (product, allotted) in self.terms.iter().flat_map(|terms| &terms.allotment.seats) {
            let seats = keeps.entry(product.clone()).or_default();
            *seats = (*seats).max(*allotted);
        }
        keeps
    }

    pub(super) fn lacks_seats(&self) -> bool {
        let Some(VerifiedGrant { licence: Some(_), allotment, .. }) = &self.terms else { return false };
        self.needed().iter().any(|(product, needed)| *needed > seats_of(&allotment.seats, product))
    }

    /// Asks for seats for `expected` tills too, so that they can start while the line to the head office is down.
    pub fn check_in(
        &mut self,
        expected: &BTreeSet<TillId>,
        product: Product,
        modules: &[String],
        clock_ms: i64,
    ) -> CheckIn {
        self.sweep(clock_ms);
        let mut wanted = self.count(|_| true);
        // Dropped tills count too: their replacements will need the seats.
        let unseen = expected.iter().filter(|till| !self.knows(**till));
        for _ in unseen.take(MACHINES_MAX.saturating_sub(self.machines.len())) {
            *wanted.entry(product.name().to_owned()).or_default() += 1;
        }

        let terms = self.terms.as_ref();
        CheckIn {
            store_key: self.key.public(),
            licence: terms.and_then(|terms| terms.grant.licence.clone()),
            allotment: terms.map(|terms| terms.grant.allotment.clone()),
            release: terms.map(|terms| self.sign_release(&terms.allotment)),
            needed: self.needed(),
            wanted,
            machines: self.machines.iter().map(LeaseEntry::for_check_in).collect(),
            modules: modules.to_vec(),
        }
    }

    fn sign_release(&self, allotment: &Allotment) -> Signed<SeatRelease> {
        let release = SeatRelease { store: allotment.store.clone(), serial: allotment.serial, keeps: self.keeps() };
        Signed::new(&release, &self.key)
    }

    /// Takes the answer to the latest check-in. A refused answer changes nothing.
    pub fn accept(&mut self, store: &StoreId, mut grant: CheckInGrant, clock_ms: i64) -> Result<(), LicenceReason> {
        let dropped = std::mem::take(&mut grant.dropped);
        let terms = VerifiedGrant::try_from(grant)?;
        if terms.allotment.store != *store || terms.allotment.store_key != self.key.public() {
            return Err(LicenceReason::Foreign);
        }
        terms.may_replace(self.terms.as_ref())?;

        self.time.confirm(terms.allotment.issued_ms, clock_ms, DAY_MS);
        self.lead_ms = self.time.lead_ms(terms.allotment.issued_ms);
        self.terms = Some(terms);
        for till in dropped {
            self.drop_till(till);
        }
        Ok(())
    }

    /// Returns the fault that the store's administrator should know of.
    pub fn fault(&mut self, clock_ms: i64) -> Option<LicenceFault> {
        let now_ms = self.sweep(clock_ms);
        let refusals = self.machines.iter().filter_map(|machine| machine.state.refusal());
        let refusals = refusals.map(|reason| LicenceFault::new(reason, GraceStage::Administrator));
        LicenceFault::worst(refusals.chain(self.terms.as_ref()?.fault(now_ms)))
    }

    /// Whether the licence has room for `till` beside the `existing` ones. Replacing a till's computer needs none.
    pub fn may_add(&mut self, existing: &BTreeSet<TillId>, till: TillId, clock_ms: i64) -> Result<(), LicenceReason> {
        let now_ms = self.sweep(clock_ms);
        if existing.contains(&till) {
            return Ok(());
        }
        let Some(terms @ VerifiedGrant { licence: Some(licence), allotment, .. }) = &self.terms else { return Ok(()) };
        if let Some(LicenceFault { reason, stage: GraceStage::Refused, .. }) = terms.fault(now_ms) {
            return Err(reason);
        }

        // Which product the new till will run is not known yet.
        let mut seats = 0;
        for product in licence.products.keys() {
            seats += seats_of(&allotment.seats, product) as usize + seats_of(&allotment.spare, product) as usize;
        }
        let has_room = existing.difference(&self.dropped).count() < seats;
        match terms.shortage(now_ms) {
            Some(reason) if !has_room || reason == LicenceReason::TooManyStores => Err(reason),
            _ => Ok(()),
        }
    }
}

impl LeaseEntry {
    fn for_check_in(&self) -> LicensedMachine {
        LicensedMachine {
            till: self.till,
            product: self.product.clone(),
            name: self.computer.name.clone(),
            seen_ms: self.seen_ms,
            has_seat: self.state == LeaseState::Seated,
        }
    }
}

impl LeaseState {
    fn refusal(self) -> Option<LicenceReason> {
        if let LeaseState::Refused(reason) = self { Some(reason) } else { None }
    }
}
