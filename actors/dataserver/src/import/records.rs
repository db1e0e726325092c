//! Imports the items and cashiers of a partner's file, which arrive as records instead of rows.
//!
//! Records become a plan of edits that the publisher applies like that of any import, with price history and undo.
//! Unlike a person's import it skips what is wrong and goes on, and it leaves a waiting preview alone.

mod cashiers;
pub(crate) mod change;
mod goods;
mod labels;
mod removals;
mod stage;

use std::collections::BTreeMap;
use std::path::PathBuf;

use domain::vat::VatRate;
use imports::ImportReport;
use link::datasets;
use messages::v1::exchange::{ImportCounts, IntakeError, RecordFeed};
use runtime::node::{ChildRef, Node};
use tokio::sync::watch;
use uuid::Uuid;
use web::texts::Language;

use super::history::UndoShelf;
use super::plan::ImportPlan;
use crate::browse;
use crate::publisher::imports::BlockFeeder;
use crate::publisher::{CataloguePublisher, PublisherPorts};
use crate::requests::{ImportSubject, PublishError, PutBarcodeRules};

/// A dataset that no link carries: items that lack a name or a price.
pub(crate) const WAITING: &str = "waiting_items";

/// How a file is taken in.
#[derive(Clone, Debug)]
pub struct RecordOptions {
    pub name: String,
    /// It is empty for a file that somebody imports without naming a partner.
    pub partner: String,
    /// The folder for temporary files.
    pub scratch: PathBuf,
    pub preview: bool,
    pub default_vat: Option<VatRate>,
    /// How many records of the whole file state each rate.
    pub stated_rates: BTreeMap<VatRate, u64>,
    /// A store gets its barcode rules from the head office, even if it owns its items.
    pub owns_barcode_rules: bool,
}

/// Hands records and files to a publisher.
#[derive(Clone)]
pub struct RecordImporter {
    pub(crate) ports: PublisherPorts,
    pub(crate) publisher: ChildRef<CataloguePublisher>,
    /// Keeps the publisher of a command running.
    pub(crate) _node: Option<Node>,
}

impl RecordImporter {
    /// Take in the records about items, or those about cashiers.
    pub async fn take(
        &self,
        subject: ImportSubject,
        feed: &mut dyn RecordFeed,
        options: &RecordOptions,
    ) -> Result<ImportCounts, IntakeError> {
        let result = self.import(subject, feed, options).await;
        result.map_err(|error| error.downcast().unwrap_or_else(IntakeError::unavailable))
    }

    async fn import(
        &self,
        subject: ImportSubject,
        feed: &mut dyn RecordFeed,
        options: &RecordOptions,
    ) -> anyhow::Result<ImportCounts> {
        let database = &self.ports.database;
        let current = self.progress().borrow().clone();
        anyhow::ensure!(options.preview || !current.phase.is_running(), PublishError::Busy(current.name));

        let version = datasets::version(&database.reader, subject.dataset()).await?;
        let mut plan = ImportPlan::new(&options.scratch, version)?;
        let mut rules = Vec::new();
        let counts = match subject {
            ImportSubject::Items => {
                let planned = goods::plan(&self.ports, feed, options, &mut plan).await?;
                let known = browse::barcode_rules(&database.reader).await?;
                rules = planned.label_prefixes.rules_to_add(&known, options.owns_barcode_rules, feed);
                planned.counts
            }
            ImportSubject::Cashiers => cashiers::plan(&database.reader, feed, &mut plan).await?,
        };
        if options.preview {
            return Ok(counts);
        }

        let mut report = ImportReport::new(subject.kind());
        report.id = Uuid::now_v7().to_string();
        report.name.clone_from(&options.name);
        let (sender, mut progress) = watch::channel(report.clone());
        let applying = async move {
            let shelf = UndoShelf::Last(subject.dataset());
            let feeder = BlockFeeder { catalogue: self, shelf, author: "", progress: &sender };
            feeder.apply(plan, &mut report).await.map(|()| report)
        };
        let reporting = async {
            let mut reported = 0;
            while progress.changed().await.is_ok() {
                let written = progress.borrow().changed;
                feed.advance(written - reported);
                reported = written;
            }
        };
        let (applied, ()) = tokio::join!(applying, reporting);

        let words = subject.kind().words(Language::En);
        for note in applied?.notes {
            feed.oddity(0, format!("{}: {}", note.message(&words), note.examples.join(", ")));
        }
        if !rules.is_empty() {
            self.publisher.reference().ask(PutBarcodeRules { rules }).await??;
        }
        if subject == ImportSubject::Items && counts.new > 0 {
            goods::forget_published(database).await?;
        }
        Ok(counts)
    }
}
