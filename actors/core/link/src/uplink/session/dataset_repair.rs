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
    Sums(&'static str, Option<Versioned<BucketSums>>),
    Mended(&'static str, u32, Option<RepairSummary>),
}

impl UplinkSession<'_> {
    pub(super) fn on_digest(&mut self, digest: &Digest) {
        if let Some(dataset) = self.dataset_receiver.named(&digest.dataset) {
            self.repair.on_digest(dataset, self.dataset_receiver.level(dataset), digest);
        }
    }

    pub(super) fn on_repair_rows(&mut self, anew: Anew) -> Result<(), UplinkError> {
        match self.dataset_receiver.named(&anew.dataset) {
            Some(dataset) => Ok(self.repair.rows(dataset, anew)?),
            None => Ok(()),
        }
    }

    pub(super) fn start_looking(&mut self) {
        if self.looking.is_none()
            && let Some(sink) = self.context.sink.clone()
            && let Some(job) = self.repair.next_job()
        {
            self.looking = Some(look(sink, job).boxed_local());
        }
    }

    pub(super) fn looked(
        &mut self,
        connection: &mut Connection,
        looked: Result<RowComparison, DbErr>,
    ) -> Result<(), UplinkError> {
        match looked? {
            RowComparison::Sums(dataset, sums) => {
                if let Some(answer) = self.repair.summed(dataset, sums) {
                    connection.send(&Frame::Digest(answer))?;
                }
            }
            RowComparison::Mended(dataset, round, mended) => {
                if let Some(mended) = mended.as_ref().filter(|mended| mended.rows() > 0) {
                    tracing::error!(dataset, rows = %mended, "repaired rows that differed from the node above");
                    self.status.borrow_mut().mended += mended.rows();
                    self.context.datasets_bell.notify();
                }
                self.repair.on_repaired(dataset, round, mended);
            }
        }
        Ok(())
    }
}

async fn look(sink: Arc<dyn DatasetSink>, job: RepairJob) -> Result<RowComparison, DbErr> {
    Ok(match job {
        RepairJob::Sum { dataset } => RowComparison::Sums(dataset, sink.own_digest(dataset).await?),
        RepairJob::Mend { dataset, version, round, buckets, rows } => {
            RowComparison::Mended(dataset, round, sink.repair(dataset, version, buckets, rows).await?)
        }
    })
}
