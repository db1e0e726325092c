//! The processes of a head office under load, on a new database.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use chrono::{TimeDelta, Utc};
use db::database::Database;
use db::partitions::{PARTITIONS, ROLE_PREFIX};
use db::{QueryExt, lease, scratch};
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use link::admit::TokenTable;
use link::apply::{Peer, PeerRole};
use sandbox::books::{Books, document, pieces};
use sandbox::cluster::nats_server;
use sandbox::office::until_ok;
use sandbox::program::{Program, free_port};
use sandbox::webhooks::SECRET;
use tempfile::TempDir;

use super::generator::{STORE_TOKEN, assortment, store_code};
use super::usage::{ProcessStat, ResourceUsage, family_worked};
use super::{LoadPlan, ReceiptFollowers, SAMPLE_INTERVAL, events_per_call};
use crate::{PATIENCE, ledger, table};

const DATABASE_FILE: &str = "hq.sqlite";
const OPS_TOKEN: &str = "a token of operators with more than 24 characters";
const ADMIN_TOKEN: &str = "a token of an administrator's program";
const DELIVERED_PIECES: i64 = 10_000;

struct ServingProcess {
    port: u16,
    program: Program,
}

pub(super) struct LoadedOffice {
    processes: Vec<ServingProcess>,
    nats: Option<Program>,
    pub(super) database: Database,
    postgres_url: Option<String>,
    client: reqwest::Client,
    _folder: TempDir,
}

#[derive(Default)]
pub(super) struct PostingProgress {
    pub(super) posted: u64,
    pub(super) lag: Duration,
}

impl LoadedOffice {
    pub(super) async fn start(plan: LoadPlan, webhook: SocketAddr) -> LoadedOffice {
        let folder = tempfile::tempdir().expect("a folder");
        let data_of = |number: usize| folder.path().join(format!("hq-{number}"));
        std::fs::create_dir(data_of(0)).expect("a folder");
        let database = scratch::open(&data_of(0), DATABASE_FILE).await;
        let postgres_url = scratch::address(&data_of(0), DATABASE_FILE).await;
        open_stores(&database, plan).await;

        let mut settings = format!("ops_token = {OPS_TOKEN:?}\nadmin_password = \"not for a shop\"\n");
        settings += &format!("machines = [{{ machine = \"bench\", token = {ADMIN_TOKEN:?}, role = \"hq_admin\" }}]\n");
        settings.extend(postgres_url.iter().map(|url| format!("database = {url:?}\n")));
        let mut nats = None;
        if plan.processes > 1 {
            let port = free_port();
            nats = Some(nats_server(port, folder.path()).await);
            settings += &format!("nats = \"nats://127.0.0.1:{port}\"\n");
        }
        settings += "[backup]\nevery_minutes = 0\n";
        if plan.followers == ReceiptFollowers::All {
            settings += &format!(
                "[[dispatch.webhooks]]\nname = \"bench\"\nurl = \"http://{webhook}/\"\nsecret = {SECRET:?}\n\
                 events = [\"receipt.closed\"]\nevents_per_call = {}\n",
                events_per_call()
            );
        }

        let mut processes = Vec::new();
        for number in 0..plan.processes {
            processes.push(serve(&data_of(number), &settings).await);
        }
        if plan.processes > 1 {
            until_shared_evenly(&database, plan.processes).await;
        }
        LoadedOffice { processes, nats, database, postgres_url, client: harness::http_client(), _folder: folder }
    }

    pub(super) fn link_urls(&self) -> Vec<String> {
        self.processes.iter().map(|process| format!("ws://127.0.0.1:{}/link", process.port)).collect()
    }

    /// Calls the REST API of the first process, and panics unless that succeeds.
    pub(super) async fn call(&self, method: reqwest::Method, path: &str, body: String) -> serde_json::Value {
        let request = self.client.request(method, format!("http://127.0.0.1:{}/api/v1/{path}", self.processes[0].port));
        let request = request.bearer_auth(ADMIN_TOKEN).header("Content-Type", "application/json").timeout(PATIENCE);
        let response = request.body(body).send().await.expect("the process answers");
        let status = response.status();
        let answer = response.json().await.expect("JSON");
        assert!(status.is_success(), "{path}: {answer}");
        answer
    }

    /// Reads a whole number. `selection` is what follows `SELECT`.
    pub(super) async fn total(&self, selection: &str) -> u64 {
        let select = db::sql(format!("SELECT CAST((SELECT {selection}) AS BIGINT)"), []);
        let total: Option<i64> = select.fetch_value(&self.database.reader).await.expect(selection);
        total.unwrap_or(0).try_into().expect(selection)
    }

    /// The head office gives each new till a record, once in its life.
    pub(super) async fn until_registered(&self, tills: u64) {
        let look = async || {
            let registered = self.total("COUNT(*) FROM dataset_row WHERE key LIKE 'till/%'").await;
            if registered >= tills { Ok(()) } else { Err(registered.to_string()) }
        };
        harness::eventually("the records of all tills", 5 * PATIENCE, SAMPLE_INTERVAL, look).await;
    }

    pub(super) async fn assert_total(&self, selection: &str, expected: u64) {
        assert_eq!(self.total(selection).await, expected, "{selection}");
    }

    pub(super) async fn stock_progress(&self) -> PostingProgress {
        let mut progress = PostingProgress::default();
        for process in &self.processes {
            let request = self.client.get(format!("http://127.0.0.1:{}/metrics", process.port)).timeout(PATIENCE);
            let response = request.bearer_auth(OPS_TOKEN).send().await.expect("the process answers");
            let metrics = response.text().await.expect("metrics");
            progress.posted += metric(&metrics, "openstore_stock_posted_receipts_total") as u64;
            progress.lag = progress.lag.max(Duration::from_secs_f64(metric(&metrics, "openstore_stock_lag_seconds")));
        }
        progress
    }

    async fn worked_for_other_databases(&self) -> Duration {
        let select =
            db::sql("SELECT pid FROM pg_stat_activity WHERE datname <> current_database() AND usename IS NOT NULL", []);
        let backends: Vec<i32> = select.fetch_column(&self.database.reader).await.expect("sessions");
        backends.into_iter().filter_map(|pid| ProcessStat::read(pid.unsigned_abs())).map(|stat| stat.worked).sum()
    }

    /// PostgreSQL's background work and WAL are those of the whole server, so nobody else may write to it.
    pub(super) async fn usage(&self) -> ResourceUsage {
        let mut usage = ResourceUsage {
            head_office: self.processes.iter().map(|process| family_worked(process.program.process_id())).sum(),
            nats: self.nats.iter().map(|nats| family_worked(nats.process_id())).sum(),
            generator: table::worked(),
            ..ResourceUsage::default()
        };
        if self.postgres_url.is_some() {
            let backend = ProcessStat::read(self.total("pg_backend_pid()").await as u32);
            let for_others = self.worked_for_other_databases().await;
            usage.postgres = family_worked(backend.expect("PostgreSQL runs on this machine").parent) - for_others;
            usage.wal_bytes = Some(self.total("pg_current_wal_lsn() - '0/0'").await);
            usage.database_bytes = self.total("pg_database_size(current_database())").await;
        } else {
            usage.database_bytes = self.total("page_count * page_size FROM pragma_page_count, pragma_page_size").await;
        }
        usage
    }

    pub(super) fn peak_memory_mib(&self) -> u64 {
        self.processes.iter().map(|process| process.program.peak_memory_mib()).sum()
    }

    /// Names the database, with the settings that most change its speed.
    pub(super) async fn describe_database(&self) -> String {
        if self.postgres_url.is_none() {
            return "SQLite".to_owned();
        }
        let select = "SELECT name || ' ' || current_setting(name) FROM pg_settings \
                      WHERE name IN ('fsync', 'full_page_writes', 'shared_buffers', 'max_wal_size')";
        let settings: Vec<String> = db::sql(select, []).fetch_column(&self.database.reader).await.expect("settings");
        format!("PostgreSQL with {}", settings.join(", "))
    }

    /// Drops the database, whose vacuum would otherwise count in the next run.
    pub(super) async fn close(self) {
        drop(self.processes);
        self.database.close().await.expect("closed");
        if let Some((server, name)) = self.postgres_url.as_ref().and_then(|url| url.rsplit_once('/')) {
            let server = db::database::connect(format!("{server}/postgres").into()).await.expect("the server");
            db::sql(format!("DROP DATABASE {name} WITH (FORCE)"), []).execute(&server).await.expect("dropped");
        }
    }
}

/// Lets the stores link. One that keeps stock has had a delivery of all its items.
async fn open_stores(database: &Database, plan: LoadPlan) {
    let now = Utc::now().fixed_offset();
    let books = Books::on(database.clone(), now, (0..ledger::ITEMS).map(ledger::item_code)).await;
    let tokens = TokenTable::new(database.clone());
    let line_of = |item| DocumentLine {
        price: "0.70".parse().ok(),
        ..DocumentLine::new(ledger::item_code(item), pieces(DELIVERED_PIECES))
    };
    for index in 0..plan.stores {
        let peer = Peer { name: store_code(index), role: PeerRole::Store };
        tokens.add(&peer, STORE_TOKEN).await.expect("a token");
        if plan.followers == ReceiptFollowers::All {
            let delivery = document(StockDocumentKind::Delivery, &peer.name, now - TimeDelta::hours(1), &[]);
            books.enter(StockDocument { lines: assortment(index).map(line_of).collect(), ..delivery }).await;
        }
    }
}

async fn serve(data: &Path, shared_settings: &str) -> ServingProcess {
    let port = free_port();
    let file = data.with_extension("toml");
    let settings = format!("data = {data:?}\nlisten = \"127.0.0.1:{port}\"\n{shared_settings}");
    std::fs::write(&file, settings).expect("the settings are written");
    let mut program =
        Program::start("hq-node", &["serve", "--config", &file.to_string_lossy()], data.with_extension("log"));
    program.listens(port).await;
    ServingProcess { port, program }
}

async fn until_shared_evenly(database: &Database, processes: usize) {
    let all = usize::from(PARTITIONS);
    let look = async || {
        let mut held: BTreeMap<String, usize> = BTreeMap::new();
        for lease in lease::all(&database.reader).await.expect("leases") {
            if lease.role.starts_with(ROLE_PREFIX) && lease.left_ms > 0 {
                *held.entry(lease.holder).or_default() += 1;
            }
        }
        let is_even =
            held.values().sum::<usize>() == all && held.values().all(|count| *count <= all.div_ceil(processes));
        if is_even { Ok(()) } else { Err(format!("{held:?}")) }
    };
    until_ok("even shares of the partitions", look).await;
}

fn metric(metrics: &str, name: &str) -> f64 {
    let line = metrics.lines().find(|line| line.starts_with(name));
    line.and_then(|line| line.rsplit(' ').next()?.parse().ok()).unwrap_or_else(|| panic!("there is no metric {name}"))
}
