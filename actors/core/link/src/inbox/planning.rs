//! Decides which documents of a batch are applied and which are parked. Documents are named by their index in it.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use sea_orm::DbErr;

use super::{TillKey, key_of, parked};
use crate::apply::ApplyOutcome;
use crate::document::ReceivedDocument;

/// Says for some documents why they cannot be applied.
pub(super) type ReasonsByIndex = BTreeMap<usize, String>;

pub(super) struct BatchPlan {
    pub(super) to_apply: Vec<usize>,
    pub(super) to_park: ReasonsByIndex,
}

#[derive(Default)]
pub(super) struct OutcomeTally {
    pub(super) applied: u64,
    pub(super) duplicate: u64,
    pub(super) refused: ReasonsByIndex,
}

/// Split a batch into documents to apply and documents to park, with the reason. `known` ones are skipped.
pub(super) fn plan_batch(
    documents: &[ReceivedDocument],
    known: &BTreeSet<usize>,
    blocked_tills: &BTreeSet<TillKey>,
    refused: &ReasonsByIndex,
) -> BatchPlan {
    let mut blocked_tills = blocked_tills.clone();
    let mut to_apply = Vec::new();
    let mut to_park = BTreeMap::new();
    for (index, document) in documents.iter().enumerate().filter(|(index, _)| !known.contains(index)) {
        let key = key_of(document);
        if blocked_tills.contains(&key) {
            to_park.insert(index, parked::blocked_reason());
        } else if let Some(reason) = refused.get(&index) {
            to_park.insert(index, reason.clone());
            blocked_tills.insert(key);
        } else {
            to_apply.push(index);
        }
    }
    BatchPlan { to_apply, to_park }
}

/// Returns the documents at `indexes`. Usually these are all of them, and nothing is copied.
pub(super) fn select_documents<'a>(
    documents: &'a [ReceivedDocument],
    indexes: &[usize],
) -> Cow<'a, [ReceivedDocument]> {
    if indexes.len() == documents.len() {
        return Cow::Borrowed(documents);
    }
    indexes.iter().map(|index| documents[*index].clone()).collect()
}

/// Fails unless there is one outcome for each offered document.
pub(super) fn tally_outcomes(
    documents: &[ReceivedDocument],
    offered: &[usize],
    outcomes: Vec<ApplyOutcome>,
) -> Result<OutcomeTally, DbErr> {
    if outcomes.len() != offered.len() {
        return Err(DbErr::Custom(format!("{} outcomes came for {} documents", outcomes.len(), offered.len())));
    }

    let mut tally = OutcomeTally::default();
    for (&index, outcome) in offered.iter().zip(outcomes) {
        match outcome {
            ApplyOutcome::Applied => tally.applied += 1,
            ApplyOutcome::Duplicate => tally.duplicate += 1,
            ApplyOutcome::Park { reason } => {
                tally.refused.insert(index, reason);
            }
            ApplyOutcome::Unsupported => {
                tally.refused.insert(index, parked::unsupported_reason(&documents[index]));
            }
        }
    }
    Ok(tally)
}

/// Returns whether a document was offered after a refused one of the same till.
pub(super) fn has_followers(documents: &[ReceivedDocument], offered: &[usize], refused: &ReasonsByIndex) -> bool {
    let mut blocked_tills = BTreeSet::new();
    for index in offered {
        let key = key_of(&documents[*index]);
        if blocked_tills.contains(&key) {
            return true;
        }
        if refused.contains_key(index) {
            blocked_tills.insert(key);
        }
    }
    false
}
