//! The visits of passes by their seats, with indexes that keep a scan from reading them all.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;

use messages::codec::{DecodeError, decode};
use uuid::Uuid;

use super::PassVisit;
use crate::ids::{SessionId, TicketId};
use crate::plan::SeatNo;
use crate::seats::SeatRef;
use crate::tables::{RecordTable, StoredTable};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum VisitKey {
    /// The seat waits for this pass.
    Awaited(TicketId),
    /// The holder came in with this scan.
    Entered(Uuid),
}

impl PassVisit {
    fn key(&self) -> VisitKey {
        self.entry.map_or(VisitKey::Awaited(self.pass), |entry| VisitKey::Entered(entry.scan))
    }
}

#[derive(Debug, Default)]
pub(crate) struct VisitTable {
    rows: RecordTable<SeatRef, PassVisit>,
    index: BTreeSet<(VisitKey, SeatRef)>,
}

impl Deref for VisitTable {
    type Target = BTreeMap<SeatRef, PassVisit>;

    fn deref(&self) -> &Self::Target {
        &self.rows
    }
}

impl VisitTable {
    pub(crate) fn insert(&mut self, seat: SeatRef, visit: PassVisit) -> Option<PassVisit> {
        let before = self.remove(seat);
        self.rows.insert(seat, visit);
        self.index.insert((visit.key(), seat));
        before
    }

    pub(crate) fn remove(&mut self, seat: SeatRef) -> Option<PassVisit> {
        let visit = self.rows.remove(seat)?;
        self.index.remove(&(visit.key(), seat));
        Some(visit)
    }

    pub(crate) fn retain(&mut self, stays: impl Fn(SeatRef, &PassVisit) -> bool) {
        self.rows.retain(stays);
        self.index.retain(|(_, seat)| self.rows.contains_key(seat));
    }

    pub(super) fn seats(&self, key: VisitKey) -> impl DoubleEndedIterator<Item = SeatRef> {
        self.index.range((key, (0, 0))..=(key, (SessionId::MAX, SeatNo::MAX))).map(|(_, seat)| *seat)
    }
}

impl StoredTable for VisitTable {
    fn changes(&mut self) -> Vec<(Vec<u8>, Option<Vec<u8>>)> {
        self.rows.changes()
    }

    fn load(&mut self, key: &[u8], row: &[u8]) -> Result<(), DecodeError> {
        self.rows.load(key, row)?;
        let seat = decode(key)?;
        self.index.insert((self.rows[&seat].key(), seat));
        Ok(())
    }
}

impl VisitTable {
    pub(crate) fn seat_of_entry(&self, scan: Uuid) -> Option<SeatRef> {
        self.seats(VisitKey::Entered(scan)).next_back()
    }
}
