//! Hands what a partner's file brings to the features that own it, at a head office or at a store.
//!
//! The file is read to its end first, so a truncated one changes nothing. Every writer skips what it already has, so
//! an import that was interrupted is completed by taking the file in again.

mod spool;

use std::path::{Path, PathBuf};

use backoffice::ledger::foreign;
use dataserver::import::records::{Importer, Options};
use dataserver::requests::Subject;
use link::bell::Bell;
use messages::v1::exchange::{Counts, Incoming, Intake, IntakeError, Oddity, Outcome, Taking};
use migrations::database::Database;
use processing::intake::Customers;
use tokio::sync::Mutex;

use spool::{Kind, Spool};

/// The writers of a node.
pub struct Writers {
    /// For temporary files.
    folder: PathBuf,
    catalogue: Option<Importer>,
    chain: Option<ChainWriters>,
    /// One file at a time, so that each is compared with what the one before has left.
    turn: Mutex<()>,
}

/// What only a head office writes.
pub struct ChainWriters {
    pub customers: Customers,
    pub ledger: Database,
    /// Rung when receipts were booked.
    pub committed: Bell,
}

impl Writers {
    pub fn of_office(folder: &Path, catalogue: Importer, chain: ChainWriters) -> Writers {
        Writers { chain: Some(chain), ..Writers::of_store(folder, Some(catalogue)) }
    }

    /// A store takes in only items, and only if it owns them.
    pub fn of_store(folder: &Path, catalogue: Option<Importer>) -> Writers {
        Writers { folder: folder.to_owned(), catalogue, chain: None, turn: Mutex::default() }
    }

    async fn import(&self, incoming: Incoming) -> Result<Outcome, IntakeError> {
        let Incoming { name, source, preview, default_vat, observer } = incoming;
        // A command for a database server may have no data folder.
        let scratch = if self.folder.is_dir() { self.folder.clone() } else { std::env::temp_dir() };
        let (folder, hears) = (scratch.clone(), observer.clone());
        let reading = tokio::task::spawn_blocking(move || Spool::read(source, folder, hears));
        let unreadable = |error| IntakeError::Refused(Oddity::new(0, format!("the file cannot be read: {error}")));
        let mut spool = reading.await.map_err(unreadable)??;
        let options = Options { name, scratch, preview, default_vat };
        let _turn = self.turn.lock().await;
        let (mut outcome, mut refusals, mut has_taken) = (Outcome::default(), Vec::new(), false);
        while let Some(mut part) = spool.next_part()? {
            let (kind, count, line) = (part.kind, part.count, part.first_line);
            let taken = match (kind, &self.catalogue, &self.chain) {
                (Kind::Customers, _, Some(chain)) => Some(chain.customers.take(&mut part, preview).await?),
                (Kind::Items, Some(to), _) => Some(to.take(Subject::Items, &mut part, &options).await?),
                (Kind::Cashiers, Some(to), Some(_)) => Some(to.take(Subject::Cashiers, &mut part, &options).await?),
                (Kind::Receipts, _, Some(chain)) => {
                    let booked = foreign::take(&chain.ledger, &mut part, preview).await;
                    chain.committed.ring();
                    Some(booked?)
                }
                _ => None,
            };
            let (counts, why_not) = match kind {
                Kind::Items => (&mut outcome.items, "a store takes in items only with [catalogue] owner = \"store\""),
                Kind::Customers => (&mut outcome.customers, "only the head office takes in customers and cards"),
                Kind::Cashiers => (&mut outcome.cashiers, "only the head office takes in cashiers"),
                Kind::Receipts => (&mut outcome.receipts, "only the head office takes in receipts"),
            };
            *counts = taken.unwrap_or(Counts { skipped: count, ..Counts::default() });
            refusals.extend(taken.is_none().then(|| Oddity::new(line, why_not)));
            has_taken |= taken.is_some();
            outcome.records += count;
        }
        let refusal = refusals.pop_if(|_| !has_taken);
        refusals.into_iter().for_each(|oddity| observer.oddity(oddity));
        refusal.map_or(Ok(outcome), |refusal| Err(IntakeError::Refused(refusal)))
    }
}

impl Intake for Writers {
    fn take(&self, incoming: Incoming) -> Taking<'_> {
        Box::pin(self.import(incoming))
    }

    fn is_ready(&self) -> bool {
        !matches!(&self.chain, Some(ChainWriters { customers: Customers::Running(door), .. }) if !door.is_open())
    }
}
