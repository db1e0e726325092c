//! The lower node's side of comparing datasets: reports its checksums, replaces mismatched buckets, and reports again.
//!
//! The node above is trusted row by row, but not when it has less than half of what is here: then it is being refilled,
//! and a shop must not lose its goods because of that.

use std::collections::{BTreeMap, VecDeque};

use super::LinkIncident;
use super::dataset_receiver::COLLECTED_ROWS_MAX;
use crate::datasets::digest::{BucketSums, Buckets, RepairSummary};
use crate::datasets::{DatasetRow, Versioned};
use crate::frame::{Anew, Digest};

/// The node above may remove all rows of a dataset that has no more than this.
const REMOVABLE_ROWS_MAX: u64 = 100;

#[derive(Clone, Debug, Default)]
pub struct DatasetRepair {
    requests: BTreeMap<&'static str, DigestRequest>,
    /// Run one at a time by the session.
    jobs: VecDeque<RepairJob>,
}

#[derive(Clone, Debug, Default)]
struct DigestRequest {
    version: u64,
    round: u32,
    total: u128,
    /// The row count at the node above.
    rows: u64,
    repaired: RepairSummary,
    collected: Vec<DatasetRow>,
    /// The last round changed nothing: more rounds would not either.
    is_stuck: bool,
}

/// A database job.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RepairJob {
    /// Compute the checksums, then call [`DatasetRepair::on_sums`].
    Sum { dataset: &'static str, round: u32 },
    /// Replace the buckets, then call [`DatasetRepair::on_repaired`].
    Replace { dataset: &'static str, version: u64, round: u32, buckets: Buckets, rows: Vec<DatasetRow> },
}

impl RepairJob {
    fn dataset(&self) -> &'static str {
        let (RepairJob::Sum { dataset, .. } | RepairJob::Replace { dataset, .. }) = self;
        dataset
    }
}

impl DatasetRepair {
    pub fn next_job(&mut self) -> Option<RepairJob> {
        self.jobs.pop_front()
    }

    /// Handle a Digest from the node above. There is a `synced_version` if everything received is committed.
    pub fn on_digest(&mut self, dataset: &'static str, synced_version: Option<u64>, digest: &Digest) {
        let [total] = digest.sums[..] else { return };
        if synced_version != Some(digest.version) {
            return;
        }

        // Repairs from an earlier round are reported in the answer to this one.
        let repaired = self.requests.remove(dataset).map(|earlier| earlier.repaired).unwrap_or_default();
        let Digest { version, round, rows, .. } = *digest;
        self.requests
            .insert(dataset, DigestRequest { version, round, total, rows, repaired, ..DigestRequest::default() });
        self.jobs.retain(|job| job.dataset() != dataset);
        self.queue_sum(dataset, round);
    }

    fn queue_sum(&mut self, dataset: &'static str, round: u32) {
        let sum = RepairJob::Sum { dataset, round };
        if !self.jobs.contains(&sum) {
            self.jobs.push_back(sum);
        }
    }

    /// Takes the sums of the rows here, `None` if the version changed: then the node above will ask again. Returns the
    /// answer to send.
    pub fn on_sums(
        &mut self,
        dataset: &'static str,
        round: u32,
        sums: Option<Versioned<BucketSums>>,
    ) -> Option<Digest> {
        // A job that was still running when the next round began must not end that round.
        let request = self.requests.get(dataset).filter(|request| request.round == round)?;
        let Some(Versioned { version, of: sums }) = sums.filter(|sums| sums.version == request.version) else {
            self.requests.remove(dataset);
            return None;
        };

        let same = sums.total() == request.total;
        let is_plausible = sums.rows() <= REMOVABLE_ROWS_MAX.max(request.rows.saturating_mul(2));
        if !same && !is_plausible {
            tracing::error!(
                dataset,
                here = sums.rows(),
                above = request.rows,
                "the node above has too few rows: nothing is removed here"
            );
        }

        let is_final = same || request.is_stuck || !is_plausible;
        let answer = Digest {
            dataset: dataset.to_owned(),
            version,
            round,
            rows: sums.rows(),
            mended: u32::try_from(request.repaired.rows()).unwrap_or(u32::MAX),
            keys: if request.repaired.rows() > 0 { request.repaired.to_string() } else { String::new() },
            sums: if is_final { vec![sums.total()] } else { sums.buckets().to_vec() },
        };
        if is_final {
            self.requests.remove(dataset);
        }
        Some(answer)
    }

    /// Collect the replacement rows for mismatched buckets.
    pub fn on_rows(&mut self, dataset: &'static str, mut anew: Anew) -> Result<(), LinkIncident> {
        let Some(request) = self.requests.get_mut(dataset) else { return Ok(()) };
        if request.version != anew.version || request.round != anew.round {
            return Ok(());
        }

        request.collected.extend(std::mem::take(&mut anew.rows));
        if request.collected.len() > COLLECTED_ROWS_MAX {
            let what = format!("it sends more than {COLLECTED_ROWS_MAX} rows of {dataset} to mend at once");
            return Err(LinkIncident::Protocol { whose: "the node above".to_owned(), what });
        }
        if !anew.more {
            let rows = std::mem::take(&mut request.collected);
            let Anew { version, round, buckets, .. } = anew;
            self.jobs.push_back(RepairJob::Replace { dataset, version, round, buckets, rows });
        }
        Ok(())
    }

    /// Record the result of a repair; `None` if the version changed meanwhile.
    pub fn on_repaired(&mut self, dataset: &'static str, round: u32, repaired: Option<RepairSummary>) {
        let Some(request) = self.requests.get_mut(dataset) else { return };
        if request.round != round {
            request.repaired.and(repaired.unwrap_or_default());
            return;
        }
        let Some(repaired) = repaired else {
            self.requests.remove(dataset);
            return;
        };
        request.is_stuck = repaired.rows() == 0;
        request.repaired.and(repaired);
        self.queue_sum(dataset, round);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ITEMS: &str = "items";

    fn row(key: usize, version: u64) -> DatasetRow {
        DatasetRow { key: key.to_string(), version, deleted: false, body: vec![1] }
    }

    fn at(version: u64, rows: impl IntoIterator<Item = DatasetRow>) -> Option<Versioned<BucketSums>> {
        let mut sums = BucketSums::default();
        rows.into_iter().for_each(|row| sums.add(&row));
        Some(Versioned { version, of: sums })
    }

    fn asks(version: u64, rows: u64, sums: Option<Versioned<BucketSums>>) -> Digest {
        let sums = vec![sums.unwrap().of.total()];
        Digest { dataset: ITEMS.to_owned(), version, round: 1, rows, mended: 0, keys: String::new(), sums }
    }

    #[test]
    fn a_wrong_row_is_mended_in_two_rounds() {
        let mut repair = DatasetRepair::default();
        let above = || at(9, [row(1, 9), row(2, 5)]);
        repair.on_digest(ITEMS, Some(8), &asks(9, 2, above()));
        assert_eq!(repair.next_job(), None, "not level");
        repair.on_digest(ITEMS, Some(9), &asks(9, 2, above()));
        assert_eq!(repair.next_job(), Some(RepairJob::Sum { dataset: ITEMS, round: 1 }));
        let differs = repair.on_sums(ITEMS, 1, at(9, [row(1, 4), row(2, 5)])).unwrap();
        assert_eq!(differs.sums.len(), 1_024);
        let part = |rows, more| Anew {
            dataset: ITEMS.to_owned(),
            version: 9,
            round: 1,
            buckets: Buckets::default(),
            more,
            rows,
        };
        repair.on_rows(ITEMS, part(vec![row(1, 9)], true)).unwrap();
        assert_eq!(repair.next_job(), None);
        repair.on_rows(ITEMS, part(vec![row(2, 5)], false)).unwrap();
        assert!(matches!(repair.next_job(), Some(RepairJob::Replace { version: 9, rows, .. }) if rows.len() == 2));
        repair.on_repaired(
            ITEMS,
            1,
            Some(RepairSummary { changed: 1, keys: vec!["1".to_owned()], ..RepairSummary::default() }),
        );
        assert_eq!(repair.next_job(), Some(RepairJob::Sum { dataset: ITEMS, round: 1 }));
        let same = repair.on_sums(ITEMS, 1, above()).unwrap();
        assert_eq!((same.sums.len(), same.mended), (1, 1));
        assert_eq!(same.keys, "0 missing, 1 different, 0 too many: 1");
        assert_eq!(repair.on_sums(ITEMS, 1, above()), None, "it is over");
    }

    #[test]
    fn a_job_that_ends_late_leaves_the_next_round_open() {
        let late_endings: [fn(&mut DatasetRepair); 3] = [
            |repair| assert_eq!(repair.on_sums(ITEMS, 1, None), None),
            |repair| assert_eq!(repair.on_sums(ITEMS, 1, at(9, [])), None),
            |repair| repair.on_repaired(ITEMS, 1, None),
        ];
        for end_late in late_endings {
            let mut repair = DatasetRepair::default();
            repair.on_digest(ITEMS, Some(9), &asks(9, 0, at(9, [])));
            repair.next_job();
            repair.on_digest(ITEMS, Some(10), &Digest { round: 2, ..asks(10, 0, at(10, [])) });
            end_late(&mut repair);

            assert_eq!(repair.next_job(), Some(RepairJob::Sum { dataset: ITEMS, round: 2 }));
            let answer = repair.on_sums(ITEMS, 2, at(10, [row(1, 4)])).expect("the node above waits for it");
            assert_eq!((answer.round, answer.sums.len()), (2, 1_024));
        }
    }

    #[test]
    fn what_does_not_help_ends() {
        let mut repair = DatasetRepair::default();
        repair.on_digest(ITEMS, Some(9), &asks(9, 1, at(9, [row(1, 9)])));
        repair.next_job();
        repair.on_sums(ITEMS, 1, at(9, [])).unwrap();
        repair.on_repaired(ITEMS, 1, Some(RepairSummary::default()));
        assert_eq!(repair.on_sums(ITEMS, 1, at(9, [])).unwrap().sums.len(), 1);
        let many = || at(9, (0..500).map(|key| row(key, 9)));
        repair.on_digest(ITEMS, Some(9), &asks(9, 249, at(9, [row(1, 9)])));
        assert_eq!(repair.on_sums(ITEMS, 1, many()).unwrap().sums.len(), 1, "a shop does not lose its goods");
        repair.on_digest(ITEMS, Some(9), &asks(9, 250, at(9, [row(1, 9)])));
        assert_eq!(repair.on_sums(ITEMS, 1, many()).unwrap().sums.len(), 1_024);
        repair.on_sums(ITEMS, 1, at(10, []));
        repair.on_repaired(ITEMS, 1, Some(RepairSummary::default()));
        assert_eq!(repair.on_sums(ITEMS, 1, many()), None, "the version moved");
    }
}
