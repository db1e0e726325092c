//! Hands what a partner's file brings to the features that own it, at a head office or at a store.
//!
//! The file is read to its end first, so a truncated one changes nothing. Every writer skips what it already has, so
//! an import that was interrupted is completed by taking the file in again.

mod spool;

use std::path::{Path, PathBuf};

use backoffice::ledger::foreign;
use dataserver::import::records::{RecordImporter, RecordOptions};
use dataserver::requests::ImportSubject;
use db::database::Database;
use link::notifier::Notifier;
use messages::v1::exchange::{
    FileIntake, ImportCounts, ImportFuture, ImportOutcome, ImportWarning, IncomingFile, IntakeError,
};
use processing::intake::CustomerIntake;
use tokio::sync::Mutex;

use spool::{Spool, SpoolKind};

/// The writers of a node.
pub struct ImportWriters {
    /// For temporary files.
    folder: PathBuf,
    catalogue: Option<RecordImporter>,
    chain: Option<ChainWriters>,
    /// One file at a time, so that each is compared with what the one before has left.
    turn: Mutex<()>,
}

/// What only a head office writes.
pub struct ChainWriters {
    pub customers: CustomerIntake,
    pub ledger: Database,
    /// Rung when receipts were booked.
    pub committed: Notifier,
}

impl ImportWriters {
    pub fn of_office(folder: &Path, catalogue: RecordImporter, chain: ChainWriters) -> ImportWriters {
        ImportWriters { chain: Some(chain), ..ImportWriters::of_store(folder, Some(catalogue)) }
    }

    /// A store takes in only items, and only if it owns them.
    pub fn of_store(folder: &Path, catalogue: Option<RecordImporter>) -> ImportWriters {
        ImportWriters { folder: folder.to_owned(), catalogue, chain: None, turn: Mutex::default() }
    }

    async fn import(&self, incoming: IncomingFile) -> Result<ImportOutcome, IntakeError> {
        let IncomingFile { name, source, preview, default_vat, observer } = incoming;
        // A command for a database server may have no data folder.
        let scratch = if self.folder.is_dir() { self.folder.clone() } else { std::env::temp_dir() };
        let folder = scratch.clone();
        let hears = observer.clone();
        let reading = tokio::task::spawn_blocking(move || Spool::read(source, folder, hears));
        let unreadable =
            |error| IntakeError::Refused(ImportWarning::new(0, format!("the file cannot be read: {error}")));
        let mut spool = reading.await.map_err(unreadable)??;
        let options = RecordOptions { name, scratch, preview, default_vat };
        let _turn = self.turn.lock().await;
        let mut outcome = ImportOutcome::default();
        let mut refusals = Vec::new();
        let mut has_taken = false;
        while let Some(mut part) = spool.next_part()? {
            let kind = part.kind;
            let count = part.count;
            let line = part.first_line;
            let taken = match (kind, &self.catalogue, &self.chain) {
                (SpoolKind::Customers, _, Some(chain)) => Some(chain.customers.take(&mut part, preview).await?),
                (SpoolKind::Items, Some(to), _) => Some(to.take(ImportSubject::Items, &mut part, &options).await?),
                (SpoolKind::Cashiers, Some(to), Some(_)) => {
                    Some(to.take(ImportSubject::Cashiers, &mut part, &options).await?)
                }
                (SpoolKind::Receipts, _, Some(chain)) => {
                    let booked = foreign::take(&chain.ledger, &mut part, preview).await;
                    chain.committed.notify();
                    Some(booked?)
                }
                _ => None,
            };
            let (counts, why_not) = match kind {
                SpoolKind::Items => {
                    (&mut outcome.items, "a store takes in items only with [catalogue] owner = \"store\"")
                }
                SpoolKind::Customers => (&mut outcome.customers, "only the head office takes in customers and cards"),
                SpoolKind::Cashiers => (&mut outcome.cashiers, "only the head office takes in cashiers"),
                SpoolKind::Receipts => (&mut outcome.receipts, "only the head office takes in receipts"),
            };
            *counts = taken.unwrap_or(ImportCounts { skipped: count, ..ImportCounts::default() });
            refusals.extend(taken.is_none().then(|| ImportWarning::new(line, why_not)));
            has_taken |= taken.is_some();
            outcome.records += count;
        }
        let refusal = refusals.pop_if(|_| !has_taken);
        refusals.into_iter().for_each(|warning| observer.oddity(warning));
        refusal.map_or(Ok(outcome), |refusal| Err(IntakeError::Refused(refusal)))
    }
}

impl FileIntake for ImportWriters {
    fn take(&self, incoming: IncomingFile) -> ImportFuture<'_> {
        Box::pin(self.import(incoming))
    }

    fn is_ready(&self) -> bool {
        !matches!(&self.chain, Some(ChainWriters { customers: CustomerIntake::Running(handle), .. }) if !handle.is_open())
    }
}
