//! Dataset versions shared by all sessions, so that a change costs one read rather than thousands.

use std::collections::BTreeMap;
use std::sync::Arc;

use sea_orm::DbErr;
use tokio::sync::watch;

use crate::datasets::DatasetSource;
use crate::datasets::table::TableDatasets;
use crate::notifier::{Listener, POLL_INTERVAL};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct DatasetHeads {
    pub(crate) versions: BTreeMap<&'static str, u64>,
    /// See [`DatasetSource::generation`].
    pub(crate) generation: u64,
}

pub(super) async fn read(source: &TableDatasets, datasets: &[&'static str]) -> Result<DatasetHeads, DbErr> {
    // Read this before the versions, so that a concurrent repair is noticed next time.
    let generation = source.generation();
    let versions = source.versions(datasets).await?;
    Ok(DatasetHeads { versions, generation })
}

pub(super) async fn follow(
    source: Arc<TableDatasets>,
    datasets: &'static [&'static str],
    mut listener: Listener,
    heads: watch::Sender<DatasetHeads>,
) {
    loop {
        tokio::time::timeout(POLL_INTERVAL, listener.notified()).await.ok();
        match read(&source, datasets).await {
            Ok(newest) => {
                heads.send_if_modified(|heads| {
                    let changed = *heads != newest;
                    *heads = newest;
                    changed
                });
            }
            Err(error) => tracing::error!(%error, "cannot read dataset versions; updates to nodes below are delayed"),
        }
    }
}
