//! The latest state of each till that a batch mentions, changed in memory and written once.
//!
//! A parked document may be applied long after its successors, so an older document never overwrites the state.

use std::collections::{BTreeMap, BTreeSet};

use db::bulk::{self, UpsertSpec};
use db::lookup::LookupSpec;
use db::writes::Writes;
use link::incoming::IncomingDocument;
use messages::v1::document::{ShiftClosed, ShiftOpened};
use messages::v1::receipt::Receipt;
use migrations::trade::till_state::Model;
use sea_orm::{DatabaseTransaction, DbErr, Value};

use super::stored_sequence;

pub(super) struct TillStates {
    states: BTreeMap<(String, i64), Model>,
    changed: BTreeSet<(String, i64)>,
}

impl TillStates {
    pub(super) async fn load(transaction: &DatabaseTransaction, stores: BTreeSet<&str>) -> Result<TillStates, DbErr> {
        let keys = stores.into_iter().map(Value::from).collect();
        Ok(TillStates::new(TILLS_OF_STORES.fetch(transaction, keys).await?))
    }

    /// Loads only the tills that made `documents`.
    pub(super) async fn of_origins(
        transaction: &DatabaseTransaction,
        documents: &[IncomingDocument],
    ) -> Result<TillStates, DbErr> {
        let tills =
            BTreeSet::from_iter(documents.iter().map(|document| (&document.origin.store, document.origin.till)));
        let keys =
            tills.into_iter().flat_map(|(store, till)| [store.as_str().into(), i64::from(till.0).into()]).collect();
        Ok(TillStates::new(SINGLE_TILLS.fetch(transaction, keys).await?))
    }

    fn new(rows: Vec<Model>) -> TillStates {
        let states = rows.into_iter().map(|row| ((row.store.clone(), row.till), row)).collect();
        TillStates { states, changed: BTreeSet::new() }
    }

    /// The till's highest known receipt number.
    pub(super) fn last_sequence(&self, store: &str, till: i64) -> i64 {
        self.states.get(&(store.to_owned(), till)).map_or(0, |state| state.last_sequence)
    }

    /// Whether it is one of the chain's own tills: imported ones open no shifts.
    pub(super) fn is_own(&self, store: &str, till: u32) -> bool {
        self.states.get(&(store.to_owned(), till.into())).is_some_and(|state| state.shift > 0)
    }

    pub(super) fn is_shift_over(&self, receipt: &Receipt) -> bool {
        let shift = i64::from(receipt.shift);
        let state = self.states.get(&(receipt.store.as_str().to_owned(), receipt.till.0.into()));
        state.is_some_and(|state| {
            state.shift > 0 && (shift < state.shift || (shift == state.shift && !state.shift_open))
        })
    }

    fn state_mut(&mut self, store: &str, till: u32) -> &mut Model {
        let key = (store.to_owned(), i64::from(till));
        self.changed.insert(key.clone());
        self.states.entry(key).or_insert_with(|| Model {
            store: store.to_owned(),
            till: i64::from(till),
            last_sequence: 0,
            last_receipt_ms: 0,
            last_total: 0,
            shift: 0,
            shift_open: false,
            operator: None,
        })
    }

    /// A cancelled or parked receipt used up a number.
    pub(super) fn number_used(&mut self, receipt: &Receipt) {
        let state = self.state_mut(receipt.store.as_str(), receipt.till.0);
        state.last_sequence = state.last_sequence.max(stored_sequence(receipt.sequence));
    }

    pub(super) fn receipt_closed(&mut self, receipt: &Receipt) {
        let sequence = stored_sequence(receipt.sequence);
        let state = self.state_mut(receipt.store.as_str(), receipt.till.0);
        if sequence > state.last_sequence {
            state.last_sequence = sequence;
            state.last_receipt_ms = receipt.at.timestamp_millis();
            state.last_total = receipt.total.minor();
            state.operator = Some(receipt.operator.0.clone());
        }
    }

    pub(super) fn shift_opened(&mut self, opened: &ShiftOpened) {
        let state = self.state_mut(opened.store.as_str(), opened.till.0);
        if i64::from(opened.shift) > state.shift {
            state.shift = i64::from(opened.shift);
            state.shift_open = true;
            state.operator = Some(opened.operator.0.clone());
        }
    }

    pub(super) fn shift_closed(&mut self, closed: &ShiftClosed) {
        let shift = i64::from(closed.totals.shift);
        let state = self.state_mut(closed.store.as_str(), closed.till.0);
        if shift >= state.shift {
            state.shift = shift;
            state.shift_open = false;
        }
    }

    pub(super) async fn write(mut self, writes: &mut Writes<'_>) -> Result<(), DbErr> {
        let mut rows: Vec<Value> = Vec::new();
        for key in self.changed {
            let Some(row) = self.states.remove(&key) else { continue };
            let Model { store, till, last_sequence, last_receipt_ms, last_total, shift, shift_open, operator } = row;
            rows.extend([store.into(), till.into()]);
            rows.extend([last_sequence, last_receipt_ms, last_total, shift].map(Value::from));
            rows.extend([shift_open.into(), operator.into()]);
        }
        bulk::add(writes, &TILL_STATE, rows).await
    }
}

const TILLS_OF_STORES: LookupSpec = LookupSpec::new("till_state", &["store"], "till_state.*");
const SINGLE_TILLS: LookupSpec = LookupSpec::new("till_state", &["store", "till"], "till_state.*");
const TILL_STATE: UpsertSpec = UpsertSpec {
    key: &["store", "till"],
    replace: &["last_sequence", "last_receipt_ms", "last_total", "shift", "shift_open", "operator"],
    ..UpsertSpec::new("till_state", &[])
};
