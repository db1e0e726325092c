//! The publisher over a real database, through real messages.

#![allow(clippy::unwrap_used, reason = "a test binary: a failed step is a failed test")]

mod doubts;
mod exports;
mod fiscal;
mod imports;
mod items;
mod operators;
mod other_systems;
mod partners;
mod previews;
mod taxes;
mod till_settings;
mod units;
mod variants;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use ::imports::{FileNote, FileOptions, FilePhase, ImportReport, ImportStep, SentFile};
use dataserver::import::importer::StepRequest;
use dataserver::import::records::RecordImporter;
use dataserver::publisher::CataloguePublisher;
use dataserver::requests::{ImportSubject, PublishError, PublishSummary};
use db::database::Database;
use db::scratch;
use domain::ids::ItemCode;
use domain::money::Money;
use domain::vat::VatRate;
use link::datasets::DatasetSource;
use link::datasets::table::TableDatasets;
use messages::v1::catalogue::Item;
use runtime::actor::Handle;
use runtime::clock::Clock;
use runtime::node::{ChildRef, Node, Tree};
use tokio::task::{JoinHandle, LocalSet};

struct Hq {
    folder: tempfile::TempDir,
    database: Database,
    clock: Clock,
    publisher: ChildRef<CataloguePublisher>,
    importer: RecordImporter,
    rings: Arc<AtomicU64>,
    node: Node,
}

impl Hq {
    async fn start() -> Hq {
        let folder = tempfile::tempdir().unwrap();
        let database = scratch::open(folder.path(), "hq.sqlite").await;
        let rings = Arc::new(AtomicU64::new(0));
        let counter = rings.clone();
        let clock = Clock::by_hand("2026-11-25T09:00:00+03:00".parse().unwrap());
        let bell = Arc::new(move || {
            counter.fetch_add(1, Ordering::Relaxed);
        });
        let mut tree = Tree::new("hq");
        let (publisher, importer) = dataserver::tree::publisher(&mut tree, &database, &clock, bell, None);
        let node = tree.start().await;
        Hq { folder, database, clock, publisher, importer, rings, node }
    }

    async fn ask<M>(&self, message: M) -> M::Result
    where
        M: actix::Message + Send + 'static,
        M::Result: Send,
        CataloguePublisher: Handle<M>,
    {
        self.publisher.reference::<M>().ask(message).await.unwrap()
    }

    fn file(&self, text: impl AsRef<[u8]>, options: FileOptions) -> ImportStep {
        ImportStep::Begin { name: "items.csv".to_owned(), file: SentFile::InMemory(text.as_ref().to_vec()), options }
    }

    async fn start_step(
        &self,
        subject: ImportSubject,
        id: Option<String>,
        step: ImportStep,
    ) -> Result<JoinHandle<ImportReport>, String> {
        let request = StepRequest { subject, who: String::new(), scratch: self.folder.path().to_owned(), id, step };
        self.importer.start_step(request).await.map_err(|error| error.phrase(subject.kind()).to_string())
    }

    /// The outcome, or the sentence with which the step was refused.
    async fn step(&self, subject: ImportSubject, step: ImportStep) -> Result<ImportReport, String> {
        Ok(self.start_step(subject, None, step).await?.await.unwrap())
    }

    async fn import(&self, text: &[u8], skip_bad: bool) -> ImportReport {
        let options = FileOptions { skip_bad, ..FileOptions::default() };
        self.step(ImportSubject::Items, self.file(text, options)).await.unwrap()
    }

    /// Import a file that must be taken.
    async fn load(&self, text: impl AsRef<[u8]>) -> ImportReport {
        let view = self.import(text.as_ref(), false).await;
        assert_eq!(view.phase, FilePhase::Done, "{:?} {:?}", view.bad, view.failure);
        view
    }

    /// The first page of the catalogue, without past prices.
    async fn items(&self) -> Vec<Item> {
        let page = dataserver::browse::items(&self.database.reader, "", "", None, usize::MAX).await.unwrap();
        page.items.into_iter().map(|item| Item { past_prices: Vec::new(), ..item }).collect()
    }

    /// Replace the publisher by a new one on the same database.
    async fn restart(&mut self) {
        let mut tree = Tree::new("hq");
        (self.publisher, self.importer) =
            dataserver::tree::publisher(&mut tree, &self.database, &self.clock, Arc::new(|| ()), None);
        std::mem::replace(&mut self.node, tree.start().await).shutdown().await;
    }

    async fn versions(&self, dataset: &'static str) -> u64 {
        TableDatasets::new(self.database.clone()).head(dataset).await.unwrap()
    }

    async fn end(self) {
        self.node.shutdown().await;
        self.database.close().await.unwrap();
    }
}

async fn at_hq(test: impl AsyncFnOnce(&mut Hq)) {
    LocalSet::new()
        .run_until(async {
            let mut hq = Hq::start().await;
            test(&mut hq).await;
            hq.end().await;
        })
        .await;
}

fn item(code: &str, price: i64) -> Item {
    let code = ItemCode(code.to_owned());
    Item::new(code.clone(), format!("Name of {code}"), Money::from_minor(price), VatRate::percent(22))
}

fn published(version: u64, changed: u64, unchanged: u64) -> Result<PublishSummary, PublishError> {
    Ok(PublishSummary { version, changed, unchanged })
}

/// The notes of a report as "kind about: examples", sorted.
fn notes(view: &ImportReport) -> Vec<String> {
    let line =
        |note: &FileNote| format!("{}: {}", format!("{} {}", note.kind, note.about).trim(), note.examples.join("; "));
    let mut lines: Vec<String> = view.notes.iter().map(line).collect();
    lines.sort();
    lines
}
