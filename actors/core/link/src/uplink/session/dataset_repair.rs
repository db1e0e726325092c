//! Runs the database jobs that compare this node's datasets with those above and repair them.

use std::sync::Arc;

use futures_util::FutureExt;
use sea_orm::DbErr;

use super::{UplinkError, UplinkSession};
use crate::connection::Connection;
use crate::datasets::digest::{BucketSums, RepairSummary};
use crate::datasets::{DatasetSink, Versioned};
use crate::frame::{Anew, Digest, Frame};
use crate::session::dataset_repair::RepairJob;

/// The result of comparing rows.
pub(super) enum RowComparison {
    Sums { dataset: &'static str, round: u32, sums: Option<Versioned<BucketSums>> },
    Repaired { dataset: &'static str, round: u32, summary: Option<RepairSummary> },
}

impl UplinkSession<'_> {
    pub(super) fn on_digest(&mut self, digest: &Digest) {
        if let Some(dataset) = self.dataset_receiver.subscribed(&digest.dataset) {
            self.repair.on_digest(dataset, self.dataset_receiver.synced_version(dataset), digest);
        }
    }

    pub(super) fn on_repair_rows(&mut self, anew: Anew) -> Result<(), UplinkError> {
        match self.dataset_receiver.subscribed(&anew.dataset) {
            Some(dataset) => Ok(self.repair.on_rows(dataset, anew)?),
            None => Ok(()),
        }
    }

    pub(super) fn start_repair_job(&mut self) {
        if self.repair_job.is_none()
            && let Some(sink) = self.context.sink.clone()
            && let Some(job) = self.repair.next_job()
        {
            self.repair_job = Some(run_job(sink, job).boxed_local());
        }
    }

    pub(super) fn on_repair_result(
        &mut self,
        connection: &mut Connection,
        result: Result<RowComparison, DbErr>,
    ) -> Result<(), UplinkError> {
        match result? {
            RowComparison::Sums { dataset, round, sums } => {
                if let Some(answer) = self.repair.on_sums(dataset, round, sums) {
                    connection.send(&Frame::Digest(answer))?;
                }
            }
            RowComparison::Repaired { dataset, round, summary } => {
                if let Some(summary) = summary.as_ref().filter(|summary| summary.rows() > 0) {
                    tracing::error!(dataset, rows = %summary, "repaired rows that differed from the node above");
                    self.status.borrow_mut().mended += summary.rows();
                    self.context.datasets_notifier.notify();
                }
                self.repair.on_repaired(dataset, round, summary);
            }
        }
        Ok(())
    }
}

async fn run_job(sink: Arc<dyn DatasetSink>, job: RepairJob) -> Result<RowComparison, DbErr> {
    Ok(match job {
        RepairJob::Sum { dataset, round } => {
            RowComparison::Sums { dataset, round, sums: sink.own_digest(dataset).await? }
        }
        RepairJob::Replace { dataset, version, round, buckets, rows } => {
            let summary = sink.repair(dataset, version, buckets, rows).await?;
            RowComparison::Repaired { dataset, round, summary }
        }
    })
}
