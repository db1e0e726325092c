//! Sets the hosts up as the guide says, with the files of `deploy/hosts`, and gives the chain something to sell.

use std::cell::{Cell, RefCell};
use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use futures_util::future::join_all;
use sandbox::program::{Program, binary};
use sandbox::terminal::MILK;
use serde_json::{Value, json};

use crate::hosts::host::{BROKERS, DATABASES, Host, OFFICES, SHOPS, all_hosts, names, network};
use crate::hosts::trading::{SalesTally, WEB_CARD, card_of};

const DEPLOY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../deploy/hosts");
const TOKEN: &str = "a-long-token-of-programs-and-operators";
pub(crate) const TILL_TOKEN: &str = "token of the till";
/// PostgreSQL's stored form of "change-me", hashed once. The usual 4,096 rounds take most of a debug build's time after
/// a failover, so only the long run has them.
const QUICK_PASSWORD: &str = "SCRAM-SHA-256$1:b3BlbnN0b3Jl$\
    oCIFHxMvfBJd4v4pJ1Ysb8nWFdhkLOzl0LhNd3dfXSk=:2gfwrEFGpx99RfFTAVMyjDhq1xfgrNAQjuaQv75ihew=";
/// Each store begins with this much milk, and its customer with the money for all of it.
pub(crate) const OPENING_BALANCE: i64 = 10_000;
/// A store may pause for a minute between two dials, and dial a lost gateway first.
const DEADLINE: Duration = Duration::from_secs(200);

pub(crate) async fn until<T>(what: &str, look: impl AsyncFnMut() -> Result<T, String>) -> T {
    harness::eventually(what, DEADLINE, Duration::from_millis(500), look).await
}

fn deployed(file: &str) -> String {
    fs::read_to_string(format!("{DEPLOY}/{file}")).unwrap()
}

pub(crate) fn program_path(name: &str) -> String {
    binary(name).display().to_string()
}

pub(crate) fn database_url() -> String {
    let settings: toml::Table = deployed("hq.toml").parse().unwrap();
    settings["database"].as_str().unwrap().to_owned()
}

/// Runs a step of the guide on a database server.
pub(crate) async fn database_step(server: Host, step: &[&str]) -> Result<String, String> {
    let script = format!("{DEPLOY}/database");
    let password = format!("OPENSTORE_PASSWORD={}", harness::effort::share(QUICK_PASSWORD, "change-me"));
    let command = ["env", &password, "REPLICATION_PASSWORD=it's: another", &script];
    server.try_run(&[&command, step].concat()).await
}

pub(crate) async fn ask_office(office: Host, path: &str, options: &[&str]) -> Result<Value, String> {
    office.curl(7700, path, &[&["--oauth2-bearer", TOKEN], options].concat()).await
}

pub(crate) async fn until_ready(office: Host) {
    until("a ready process", async || ask_office(office, "/health/ready", &[]).await).await;
}

/// Finds the process that keeps the accounts, as a load balancer does.
pub(crate) async fn leader() -> Host {
    until("a leader", async || {
        for office in OFFICES {
            if ask_office(office, "/health/leader", &[]).await.is_ok() {
                return Ok(office);
            }
        }
        Err("no process leads".to_owned())
    })
    .await
}

/// A program that stays with one process of the head office until a request fails there.
#[derive(Default)]
pub(crate) struct OfficeClient {
    failure_count: Cell<usize>,
}

impl OfficeClient {
    pub(crate) async fn ask(&self, path: &str, options: &[&str]) -> Result<Value, String> {
        let office = OFFICES[self.failure_count.get() % OFFICES.len()];
        let answer = ask_office(office, path, &[&["--max-time", "8"], options].concat()).await;
        answer.inspect_err(|_| self.failure_count.update(|count| count + 1))
    }

    /// Repeats the request under one key until it is confirmed.
    pub(crate) async fn top_up(&self, card: &str, amount: i64, number: i64) {
        let key = format!("Idempotency-Key: {card}-{number}");
        let body = json!({ "number": card, "wallet": "prepaid", "amount": amount.to_string() }).to_string();
        until("a top-up", async || self.ask("/api/accounts/topup", &["--header", &key, "--json", &body]).await).await;
    }
}

pub(crate) struct HostedChain {
    /// It has settings, logs and the partner's folder. Each host keeps its data where no other sees it.
    folder: PathBuf,
    programs: RefCell<Vec<Program>>,
    postgres_version: String,
    pub(crate) primary: Cell<Host>,
    pub(crate) standby: Cell<Host>,
    pub(crate) tally: SalesTally,
}

impl HostedChain {
    pub(crate) async fn set_up(folder: PathBuf) -> HostedChain {
        network(&[vec!["add"], names(&all_hosts())].concat()).await;
        let versions = DATABASES[0].run(&["ls", "-v", "/usr/lib/postgresql"]).await;
        let chain = HostedChain {
            folder,
            programs: RefCell::default(),
            postgres_version: versions.lines().last().unwrap().to_owned(),
            primary: Cell::new(DATABASES[0]),
            standby: Cell::new(DATABASES[1]),
            tally: SalesTally::default(),
        };

        join_all(BROKERS.map(|broker| chain.boot(broker))).await;
        chain.create_cluster(chain.primary.get()).await;
        database_step(chain.primary.get(), &["create"]).await.unwrap();
        tokio::join!(chain.add_standby(), chain.start_offices_and_stores());
        chain
    }

    pub(crate) fn path(&self, name: &str) -> String {
        self.folder.join(name).display().to_string()
    }

    /// Does what installing Debian's package does. Shared memory of this kind ends with the test's namespaces.
    async fn create_cluster(&self, server: Host) {
        let shared_memory = "dynamic_shared_memory_type=sysv";
        server.run(&["pg_createcluster", &self.postgres_version, "main", "-o", shared_memory]).await;
    }

    async fn add_standby(&self) {
        self.create_cluster(self.standby.get()).await;
        database_step(self.standby.get(), &["clone", self.primary.get().0]).await.unwrap();
        database_step(self.primary.get(), &["protect"]).await.unwrap();
    }

    /// Starts what the host's service manager would start.
    pub(crate) async fn boot(&self, host: Host) {
        let start = |command: &[&str]| self.programs.borrow_mut().push(host.start(command, &self.folder));
        if DATABASES.contains(&host) {
            host.run(&["pg_ctlcluster", &self.postgres_version, "main", "start"]).await;
        } else if BROKERS.contains(&host) {
            start(&["env", &format!("NATS_NAME={}", host.0), "nats-server", "-c", &format!("{DEPLOY}/nats.conf")]);
        } else if OFFICES.contains(&host) {
            start(&[&program_path("hq-node"), "serve", "--config", &self.path("hq.toml")]);
            until_ready(host).await;
        } else {
            start(&[&program_path("store-node"), "run", "--config", &self.store_settings(host)]);
        }
    }

    pub(crate) async fn office_command(&self, office: Host, args: &[&str]) -> Result<String, String> {
        let program = program_path("hq-node");
        office.try_run(&[&[program.as_str()], args, &["--config", &self.path("hq.toml")]].concat()).await
    }

    async fn start_offices_and_stores(&self) {
        let settings = format!(
            "ops_token = {TOKEN:?}\nmachines = [{{ machine = \"test\", token = {TOKEN:?}, role = \"hq_admin\" }}]\n\
             {}\n[exchange.erp]\nformat = \"json\"\nto = {:?}\nevery_s = 1\n",
            deployed("hq.toml"),
            self.path("erp"),
        );
        fs::write(self.path("hq.toml"), settings).unwrap();

        let [first, others @ ..] = OFFICES;
        let mut tokens = Vec::new();
        for shop in SHOPS {
            tokens.push(self.office_command(first, &["node", "add", "store", shop.0]).await.unwrap());
        }
        for card in SHOPS.map(card_of).iter().map(String::as_str).chain([WEB_CARD]) {
            let add = ["accounts", "customer", "add", "--name", "Ida", "--card", card, "--points", "1", "--prepaid"];
            self.office_command(first, &add).await.unwrap();
        }
        self.boot(first).await;

        let keys = self.path("keys.tar");
        first.run(&["tar", "-C", "/var/lib/openstore-hq", "-cf", &keys, "link"]).await;
        let joining = others.map(async |office| {
            let refusal = self.office_command(office, &["serve"]).await.unwrap_err();
            assert!(refusal.contains("copy the folder \"link\""), "{refusal}");
            office.run(&["tar", "-C", "/var/lib/openstore-hq", "-xf", &keys]).await;
            self.boot(office).await;
        });
        tokio::join!(join_all(joining), publish_goods(first));
        join_all(tokens.iter().enumerate().map(|(position, token)| self.open_store(position, token))).await;
    }

    fn store_settings(&self, shop: Host) -> String {
        self.path(&format!("{}.toml", shop.0))
    }

    /// Each store begins at another gateway.
    async fn open_store(&self, position: usize, token: &str) {
        let shop = SHOPS[position];
        let mut settings: toml::Table = deployed("store.toml").parse().unwrap();
        let mut gateways: Vec<String> =
            settings["server"]["hq"].as_str().unwrap().split(", ").map(str::to_owned).collect();
        gateways.rotate_left(position);
        settings["store"] = shop.0.into();
        settings["server"]["hq"] = gateways.join(", ").into();
        let file = self.store_settings(shop);
        fs::write(&file, format!("{settings}\n[server.tills]\n1 = {TILL_TOKEN:?}\n")).unwrap();
        shop.run(&[&program_path("store-node"), "enrol", &gateways[0], token, "--config", &file]).await;
        self.boot(shop).await;

        let lines = json!([{ "item": "MILK", "quantity": OPENING_BALANCE.to_string(), "price": "0.50" }]);
        let count = json!({ "kind": "count", "store": shop.0, "state": "posted", "lines": lines }).to_string();
        let options = ["--header", &format!("Idempotency-Key: {}", shop.0), "--json", &count];
        until("the opening stock", async || ask_office(OFFICES[position], "/api/v1/stock/documents", &options).await)
            .await;
        OfficeClient::default().top_up(&card_of(shop), OPENING_BALANCE, 0).await;
    }
}

/// Milk costs 1.00, and each receipt earns one point, so that every balance counts receipts.
async fn publish_goods(office: Host) {
    let send = async |method: &str, path: &str, body: Value| {
        ask_office(office, path, &["--request", method, "--json", &body.to_string()]).await.unwrap();
    };
    let programme = json!({
        "asset": 1, "name": "Club", "from": "2020-01-01",
        "campaigns": [{ "id": 1, "name": "Visits", "budget": null }],
        "earn": [{ "name": "visit", "campaign": 1, "give": { "receipt": { "points": "1" } } }],
    });
    let milk = json!({ "code": "MILK", "name": "Milk", "price": "1.00", "vat": "10", "barcodes": [MILK] });
    send("PUT", "/api/v1/till-settings/loyalty", json!({ "programmes": [programme] })).await;
    send("POST", "/api/v1/items", json!([milk])).await;
    send("PUT", "/api/v1/operators/1", json!({ "name": "Anna", "pin": "1111", "role": "cashier" })).await;
}
