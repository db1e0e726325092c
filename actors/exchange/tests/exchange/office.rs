//! A node with one partner on a real database. Its port keeps the records, because their writers are other features.

mod ledger;

use std::io::{Seek, Write};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use actix_web::web::Data;
use actix_web::{App, HttpServer};
use chrono::{DateTime, FixedOffset, NaiveDateTime};
use db::database::Database;
use db::scratch;
use exchange::batch::ExportBatch;
use exchange::format::{ExchangeFormat, FormatSink};
use exchange::formats;
use exchange::partner::{Exchange, Partner};
use messages::v1::document::Document;
use messages::v1::exchange::{
    self as port, FileIntake, ImportFuture, ImportOutcome, ImportRecord, ImportWarning, IncomingFile, IntakeError,
};
use runtime::clock::Clock;
use serde_json::{Value, json};
use tempfile::TempDir;
use web::routes::BodyLimits;

pub(crate) fn noon() -> DateTime<FixedOffset> {
    "2026-03-14T12:00:00+03:00".parse().expect("a time")
}

#[derive(Debug, Default)]
pub(crate) struct Found {
    pub(crate) records: Vec<ImportRecord>,
    pub(crate) oddities: Vec<(u64, String)>,
}

impl FormatSink for Found {
    fn record(&mut self, _: u64, record: ImportRecord) -> anyhow::Result<()> {
        self.records.push(record);
        Ok(())
    }

    fn oddity(&mut self, line: u64, reason: String) {
        self.oddities.push((line, reason));
    }

    fn now(&self) -> NaiveDateTime {
        noon().naive_local()
    }

    fn clock(&self) -> Clock {
        Clock::system()
    }
}

impl port::RecordSink for Found {
    fn record(&mut self, _: u64, record: ImportRecord) {
        self.records.push(record);
    }

    fn oddity(&mut self, line: u64, reason: String) {
        self.oddities.push((line, reason));
    }
}

fn make(name: &str, options: Value) -> anyhow::Result<Arc<dyn ExchangeFormat>> {
    formats::make(name, serde_json::from_value(options)?)
}

pub(crate) fn file(bytes: &[u8]) -> std::fs::File {
    let mut file = tempfile::tempfile().expect("a file");
    file.write_all(bytes).and_then(|()| file.rewind()).expect("written");
    file
}

pub(crate) fn read(format: &str, options: Value, bytes: &[u8]) -> anyhow::Result<Found> {
    let mut found = Found::default();
    make(format, options)?.read(file(bytes), &mut found).map(|()| found)
}

pub(crate) fn write(format: &str, options: Value, documents: &[Document]) -> Vec<u8> {
    write_stream(format, options.clone(), make(format, options).expect("a format").streams()[0], documents)
}

pub(crate) fn write_stream(format: &str, options: Value, stream: &str, documents: &[Document]) -> Vec<u8> {
    let format = make(format, options).expect("a format");
    let mut bytes = Vec::new();
    let stream = *format.streams().iter().find(|name| **name == stream).expect("a stream");
    let batch =
        ExportBatch::of(stream, documents.iter().filter(|document| format.stream(document) == Some(stream)).cloned());
    format.write(&batch.expect("a batch"), &mut bytes).expect("written");
    bytes
}

#[derive(Default)]
pub(crate) struct Port {
    records: Mutex<Vec<ImportRecord>>,
    pub(crate) is_down: AtomicBool,
    /// Imports wait while a test holds it.
    pub(crate) gate: tokio::sync::Mutex<()>,
}

impl FileIntake for Port {
    fn take(&self, incoming: IncomingFile) -> ImportFuture<'_> {
        Box::pin(async move {
            drop(self.gate.lock().await);
            if self.is_down.load(Ordering::Relaxed) {
                return Err(IntakeError::unavailable("the catalogue is busy"));
            }
            let mut found = Found::default();
            (incoming.source)(&mut found).map_err(IntakeError::Refused)?;
            found
                .oddities
                .into_iter()
                .for_each(|(line, reason)| incoming.observer.oddity(ImportWarning { line, reason }));
            let outcome = ImportOutcome { records: found.records.len() as u64, ..ImportOutcome::default() };
            self.records.lock().expect("the records").extend(found.records);
            Ok(outcome)
        })
    }
}

pub(crate) struct ExchangeRig {
    /// Named "erp".
    pub(crate) partner: Partner,
    pub(crate) exchange: Exchange,
    pub(crate) database: Database,
    pub(crate) port: Arc<Port>,
    settings: Value,
    folder: Arc<TempDir>,
}

impl ExchangeRig {
    pub(crate) async fn new(mut settings: Value) -> ExchangeRig {
        settings.as_object_mut().expect("a table").entry("settle_ms").or_insert(json!(0));
        ExchangeRig::open(settings, Arc::new(TempDir::new().expect("a folder")), Arc::default()).await
    }

    /// Another process on the same data.
    pub(crate) async fn reopen(&self) -> ExchangeRig {
        ExchangeRig::open(self.settings.clone(), self.folder.clone(), self.port.clone()).await
    }

    async fn open(settings: Value, folder: Arc<TempDir>, port: Arc<Port>) -> ExchangeRig {
        let database = scratch::open(folder.path(), "hq.sqlite").await;
        let all = serde_json::from_value(json!({ "erp": settings })).expect("valid settings");
        let intake: Arc<dyn FileIntake> = port.clone();
        let exchange = Exchange::new(&all, &database, folder.path(), &Clock::by_hand(noon()), &intake).expect("opened");
        ExchangeRig { partner: exchange.partners()[0].clone(), exchange, database, port, settings, folder }
    }

    pub(crate) async fn record(&self, documents: &[Document]) {
        ledger::record(&self.database, documents).await.expect("recorded");
    }

    pub(crate) fn imported(&self) -> Vec<ImportRecord> {
        self.port.records.lock().expect("the records").clone()
    }

    /// Serve the routes of all formats, and return the base address.
    pub(crate) fn serve(&self) -> String {
        let exchange = Data::new(self.exchange.clone());
        let server = HttpServer::new(move || {
            let routes = formats::all().iter().flat_map(|kind| (kind.routes)()).collect();
            let limits = BodyLimits { json_bytes_max: 1 << 16, form_bytes_max: 1 << 16 };
            App::new().app_data(exchange.clone()).configure(|config| web::routes::configure(config, routes, limits))
        });
        let server = server.workers(1).disable_signals().bind("127.0.0.1:0").expect("a port");
        let url = format!("http://{}", server.addrs()[0]);
        actix::spawn(server.run());
        url
    }
}

/// Read and remove the JSON files in `folder`, as a partner does. Returns their [`keys`].
pub(crate) fn collect(folder: &Path) -> Vec<String> {
    let paths = std::fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("an entry").path());
    let mut all = Vec::new();
    for path in paths.filter(|path| path.is_file()) {
        all.extend(keys(&std::fs::read(&path).expect("a file")));
        std::fs::remove_file(path).expect("removed");
    }
    all.sort();
    all
}

/// What identifies each receipt, cash movement and shift of a JSON export, sorted.
pub(crate) fn keys(file: &[u8]) -> Vec<String> {
    let file: Value = serde_json::from_slice(file).expect("a whole file");
    let mut keys = Vec::new();
    for table in ["receipts", "cash", "shifts"] {
        let key = |row: &Value| format!("{table} {} {} {} {}", row["store"], row["till"], row["shift"], row["number"]);
        keys.extend(file[table].as_array().expect("a list").iter().map(key));
    }
    keys.sort();
    keys
}

pub(crate) fn keys_of(documents: &[Document]) -> Vec<String> {
    keys(&write("json", json!({}), documents))
}
