//! A till's or a gate's own state and rules: copies of the programme and the plans, what it may decide alone, and what
//! it has yet to tell the server. Each method is one step of its [`WriterHandle`](crate::writer::WriterHandle).

mod gate;
mod holds;
mod sync;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use chrono::NaiveDateTime;
use domain::ids::{ReceiptId, TillId};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::VenueTime;
use crate::admission::TicketUsage;
use crate::ids::{SessionId, TicketId};
use crate::plan::{HallId, SeatNo, SeatingPlan};
use crate::programme::Programme;
use crate::seats::{SeatMap, SeatState};
use crate::tables::{RecordTable, SingleRecord, StoredTable};
use crate::ticket::{Ticket, TicketIssue};
use crate::wire::{SeatAllotment, TicketFact};
use crate::writer::WriterState;
pub use gate::GateDecision;
use holds::SeatHold;
pub use holds::{ReceiptEnding, ReceiptTickets, TicketAmounts};

/// This is enough for months of a busy gate's scans.
const FACTS_MAX: usize = 500_000;
/// The tickets of four of the largest receipts may wait for the printer.
const PAPERS_MAX: usize = 2_000;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
struct ReplicaState {
    /// The key that signs this till's tickets is made from this seed.
    seed: [u8; 32],
    last_number: u64,
    /// The server's versions that are stored here.
    allotment: u64,
    usages: u64,
    run: u64,
    /// See [`TicketSyncRequest::gate`](crate::wire::TicketSyncRequest::gate).
    gate: (u64, bool),
    /// The server knows that this gate decides alone, and has told it everything from before.
    is_open: bool,
}

/// A ticket that is to be printed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingPrint {
    pub ticket: Ticket,
    pub issue: TicketIssue,
    pub is_copy: bool,
}

#[derive(Debug, Default)]
pub struct TicketReplica {
    own: SingleRecord<ReplicaState>,
    programme: SingleRecord<Arc<Programme>>,
    /// Each plan comes with its version.
    plans: RecordTable<HallId, (u64, Arc<SeatingPlan>)>,
    /// These seats are allotted to this till and not sold yet.
    allotted: SingleRecord<SeatAllotment>,
    holds: RecordTable<ReceiptId, SeatHold>,
    facts: RecordTable<u64, TicketFact>,
    /// Sales and refunds that the server has, with the local time until which they are kept for its restore.
    reported: RecordTable<u64, (NaiveDateTime, TicketFact)>,
    papers: RecordTable<u64, PendingPrint>,
    /// The tickets of the last sale.
    last: SingleRecord<Vec<PendingPrint>>,
    /// A gate keeps the usages of the tickets whose home it is.
    usages: RecordTable<TicketId, TicketUsage>,
    // The rest is not stored.
    is_online: bool,
    has_synced: bool,
    watching: Option<SessionId>,
    map: Option<(SessionId, SeatMap)>,
    taken: BTreeMap<SessionId, u32>,
}

/// What the screens and the till see.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReplicaView {
    pub programme: Arc<Programme>,
    pub plans: BTreeMap<HallId, Arc<SeatingPlan>>,
    pub is_online: bool,
    /// The server has answered a report since the start.
    pub(crate) has_synced: bool,
    /// This till's seats that are in no receipt.
    pub allotted: SeatAllotment,
    /// The map shows the session that a screen has asked for.
    pub map: Option<(SessionId, SeatMap)>,
    taken: BTreeMap<SessionId, u32>,
    pub holds: Vec<ReceiptId>,
    pub unsent: usize,
    pub unprinted: usize,
    /// The next to be printed.
    pub paper: Option<PendingPrint>,
}

impl ReplicaView {
    pub fn plan(&self, session: SessionId) -> Option<&Arc<SeatingPlan>> {
        self.plans.get(&self.programme.sessions.get(&session)?.hall)
    }

    /// This till's own allotment counts as free. Returns `None` if the state is not known now.
    pub fn state(&self, session: SessionId, seat: SeatNo) -> Option<SeatState> {
        if self.allotted.get(&session).is_some_and(|seats| seats.contains(&seat)) {
            return Some(SeatState::Free);
        }
        let (_, map) = self.map.as_ref().filter(|(watched, _)| *watched == session)?;
        map.state(seat)
    }

    /// How many seats this till can sell now.
    pub fn free(&self, session: SessionId) -> usize {
        let capacity = self.plan(session).filter(|_| self.is_online).map_or(0, |plan| plan.capacity());
        let own = self.allotted.get(&session).map_or(0, BTreeSet::len);
        capacity.saturating_sub(self.taken.get(&session).copied().unwrap_or(0) as usize) + own
    }

    pub fn gate(&self, till: TillId) -> Option<&str> {
        self.programme.setup.gate_at(till).map(|gate| gate.name.as_str())
    }
}

impl WriterState for TicketReplica {
    fn tables(&mut self) -> Vec<(&'static str, &mut dyn StoredTable)> {
        vec![
            ("own", &mut self.own),
            ("programme", &mut self.programme),
            ("plan", &mut self.plans),
            ("allotted", &mut self.allotted),
            ("hold", &mut self.holds),
            ("fact", &mut self.facts),
            ("reported", &mut self.reported),
            ("paper", &mut self.papers),
            ("last", &mut self.last),
            ("usage", &mut self.usages),
        ]
    }

    fn loaded(&mut self, _: VenueTime) {
        if self.own.seed == [0; 32] {
            self.own.seed = rand::random();
        }
    }

    fn observe(&self) -> Value {
        json!({
            "online": self.is_online,
            "allotted": self.allotted.values().map(BTreeSet::len).sum::<usize>(),
            "unsent": self.facts.len(),
            "unprinted": self.papers.len(),
            "admits_alone": self.own.is_open,
        })
    }
}

/// Adds to the end of a queue.
fn push<V>(queue: &mut RecordTable<u64, V>, row: V) {
    queue.insert(queue.last_key_value().map_or(0, |(last, _)| last + 1), row);
}

impl TicketReplica {
    pub fn view(&self) -> ReplicaView {
        let mut allotted = SeatAllotment::clone(&self.allotted);
        for (session, seat) in self.busy() {
            allotted.entry(session).or_default().remove(&seat);
        }
        ReplicaView {
            programme: self.programme.clone(),
            plans: self.plans.iter().map(|(id, (_, plan))| (*id, plan.clone())).collect(),
            is_online: self.is_online,
            has_synced: self.has_synced,
            allotted,
            map: self.map.clone(),
            taken: self.taken.clone(),
            holds: self.holds.keys().copied().collect(),
            unsent: self.facts.len(),
            unprinted: self.papers.len(),
            paper: self.papers.values().next().cloned(),
        }
    }

    /// Asks the server for the states of that session's seats from now on.
    pub fn watch(&mut self, session: Option<SessionId>) {
        self.watching = session;
        self.map = None;
    }

    /// [`ReplicaView::paper`] has come out.
    pub fn printed(&mut self) {
        if let Some(first) = self.papers.keys().next().copied() {
            self.papers.remove(first);
        }
    }

    /// Prints a copy of a ticket or, with `None`, of the last sale's. Returns how many.
    pub fn reprint(&mut self, papers: Option<Vec<PendingPrint>>) -> usize {
        let mut papers = papers.unwrap_or_else(|| self.last.clone());
        papers.truncate(PAPERS_MAX.saturating_sub(self.papers.len()));
        let count = papers.len();
        for paper in papers {
            push(&mut self.papers, PendingPrint { is_copy: true, ..paper });
        }
        count
    }
}
