//! A single shop in one process with TLS, and its owner, who uses its pages and types commands on new machines.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU32, Ordering};

use db::database::{Database, Location};
use link::datasets;
use messages::codec::to_body;
use messages::v1::business::{BUSINESS, Business};
use migrations::ServerMigrator;
use portable_pty::CommandBuilder;
use reqwest::{Method, RequestBuilder, StatusCode};
use sandbox::PATIENCE;
use sandbox::office::until_ok;
use sandbox::program::{Program, binary, free_port};
use sandbox::terminal::{MILK, Terminal};
use serde_json::{Value, json};
use tempfile::TempDir;
use web::address::escaped;

pub(super) const LIST: &str = "/business/stores";
pub(super) const ADD_STORE: &str = "/business/stores/add-store";
pub(super) const ADD_TILL: &str = "/business/stores/add-till";
const TOKEN: &str = "the-token-of-the-owner";

pub(super) struct Owner {
    /// Of the head office.
    pub(super) address: String,
    client: reqwest::Client,
    shop: Program,
    root: TempDir,
}

pub(super) fn between(text: &str, start: &str, end: &str) -> String {
    let found = text.split_once(start).and_then(|(_, rest)| rest.split_once(end));
    found.unwrap_or_else(|| panic!("no {start} in {text}")).0.to_owned()
}

fn start_in(folder: &Path, args: &[&str], log: PathBuf) -> Program {
    let program = binary("store-node");
    Program::begin(
        Path::new("env"),
        &[&["-C", folder.to_str().unwrap(), program.to_str().unwrap()], args].concat(),
        log,
    )
}

async fn found_business(data: &Path) {
    std::fs::create_dir_all(data).unwrap();
    let database = Database::open::<ServerMigrator>(&Location::File(data.join(program::hq_location::DATABASE_FILE)))
        .await
        .unwrap();
    let business = json!({
        "name": "Corner Grocer", "country": "GB", "currency": "GBP", "zone": "Europe/London", "language": "en", "product": "store",
    });
    let business: Business = serde_json::from_value(business).unwrap();
    let transaction = database.begin().await.unwrap();
    datasets::put(&transaction, BUSINESS, vec![(Business::KEY.to_owned(), to_body(&business))]).await.unwrap();
    transaction.commit().await.unwrap();
    database.close().await.unwrap();
}

impl Owner {
    /// The store S0001 has milk and a cashier.
    pub(super) async fn of_single_shop() -> Owner {
        let root = tempfile::tempdir().unwrap();
        let folder = root.path().join("shop");
        found_business(&folder.join("data/hq")).await;
        let [office_port, store_port] = [free_port(), free_port()];
        let address = format!("127.0.0.1:{office_port}");
        let office = format!(
            "data = 'data/hq'\nlisten = '{address}'\nlink = {{ tls = true, plain_on_loopback = true }}\n\
             machines = [{{ machine = 'owner', token = '{TOKEN}', role = 'hq_admin' }}]"
        );
        let store = format!(
            "roles = ['hq', 'server', 'till']\nstore = 'S0001'\ndata = 'data'\nlisten = '127.0.0.1:{store_port}'\n\
             ballast_mib = 0\nlink = {{ tls = true }}\n[server]\nhttps = true\n[till]\nnumber = 1\nlanguage = 'en'"
        );
        std::fs::write(folder.join("hq.toml"), office).unwrap();
        std::fs::write(folder.join("store.toml"), store).unwrap();
        let mut shop = start_in(&folder, &["run", "--config", "store.toml"], root.path().join("shop.log"));
        shop.listens(store_port).await;
        let owner = Owner { address, client: harness::http_client(), shop, root };
        let milk = json!({ "code": "MILK", "name": "Milk", "price": "2.40", "vat": "20", "barcodes": [MILK] });
        for (path, body) in [
            ("/api/v1/stores/S0001", json!({ "name": "Mill Lane" })),
            ("/api/v1/stores/S0001/tills/1", json!({})),
            ("/api/v1/items/MILK", milk),
            ("/api/v1/operators/1", json!({ "name": "Anna", "pin": "1111", "role": "cashier" })),
        ] {
            let (status, answer) = owner.api(Method::PUT, path, body).await;
            assert!(status.is_success(), "{path}: {answer}");
        }
        owner
    }

    /// Ages the head office's codes, in place of waiting.
    pub(super) async fn lets_pass(&self, minutes: i64) {
        let file = self.folder("shop").join("data/hq").join(program::hq_location::DATABASE_FILE);
        let database = Database::open::<ServerMigrator>(&Location::File(file)).await.unwrap();
        let age = "UPDATE enrolment SET expires_ms = expires_ms - $1";
        db::scratch::run(&database.writer, age, [(minutes * 60_000).into()]).await.unwrap();
        database.close().await.unwrap();
    }

    pub(super) fn log(&self) -> String {
        self.shop.said()
    }

    /// The folder of a machine; it is empty at first.
    pub(super) fn folder(&self, machine: &str) -> PathBuf {
        let folder = self.root.path().join(machine);
        std::fs::create_dir_all(&folder).unwrap();
        folder
    }

    pub(super) fn starts(&self, machine: &str, args: &[&str]) -> Program {
        static STARTS: AtomicU32 = AtomicU32::new(0);
        let log = self.root.path().join(format!("{}.log", STARTS.fetch_add(1, Ordering::Relaxed)));
        start_in(&self.folder(machine), args, log)
    }

    pub(super) fn joins_in_terminal(&self, machine: &str, code: &str) -> Terminal {
        self.in_terminal(machine, &["join", code])
    }

    pub(super) fn runs_in_terminal(&self, machine: &str) -> Terminal {
        self.in_terminal(machine, &["run", "--config", "store.toml", "--screen"])
    }

    fn in_terminal(&self, machine: &str, args: &[&str]) -> Terminal {
        let mut command = CommandBuilder::new(binary("store-node"));
        command.cwd(self.folder(machine));
        command.args(args);
        Terminal::run(command)
    }

    /// What `join` said. It must leave its folder empty.
    pub(super) async fn fails_to_join(&self, code: &str, options: &[&str]) -> String {
        let mut join = self.starts("failing", &[&["join", code], options].concat());
        until_ok("the end of join", async || if join.is_running() { Err(join.said()) } else { Ok(()) }).await;
        assert_eq!(std::fs::read_dir(self.folder("failing")).unwrap().count(), 0, "{}", join.said());
        join.said()
    }

    fn request(&self, method: Method, path: &str) -> RequestBuilder {
        self.client.request(method, format!("http://{}{path}", self.address)).bearer_auth(TOKEN).timeout(PATIENCE)
    }

    pub(super) async fn api(&self, method: Method, path: &str, body: Value) -> (StatusCode, Value) {
        let answer = self.request(method, path).json(&body).send().await.unwrap();
        (answer.status(), answer.json().await.unwrap_or_default())
    }

    /// Sends a form as a browser without script does, and follows the answer.
    pub(super) async fn submits(&self, path: &str, fields: &[(&str, &str)]) -> (StatusCode, String) {
        let body: Vec<String> = fields.iter().map(|(name, value)| format!("{name}={}", escaped(value))).collect();
        let request = self.request(Method::POST, path).header("content-type", "application/x-www-form-urlencoded");
        let answer = request.body(body.join("&")).send().await.unwrap();
        (answer.status(), answer.text().await.unwrap())
    }

    /// Sends a form again until the machine that it needs has reported.
    pub(super) async fn submits_when_ready(&self, path: &str, fields: &[(&str, &str)]) -> String {
        until_ok(path, async || match self.submits(path, fields).await {
            (StatusCode::OK, page) => Ok(page),
            (_, page) => Err(page),
        })
        .await
    }

    pub(super) async fn sees(&self, path: &str, text: &str) -> String {
        until_ok(text, async || {
            let page = self.request(Method::GET, path).send().await.unwrap().text().await.unwrap();
            if page.contains(text) { Ok(page) } else { Err(page) }
        })
        .await
    }

    pub(super) async fn sees_node(&self, name: &str, contact: &str) {
        until_ok(&format!("{name} {contact}"), async || {
            let (_, all) = self.api(Method::GET, "/api/v1/nodes", Value::Null).await;
            let is_so = |node: &Value| node["name"] == name && node["contact"] == contact;
            all["nodes"].as_array().unwrap().iter().any(is_so).then_some(()).ok_or_else(|| all.to_string())
        })
        .await;
    }

    /// Listens to a page's live stream until it brings `text`.
    pub(super) async fn hears_live(&self, path: &str, text: &str) {
        let mut stream = self.request(Method::GET, path).send().await.unwrap();
        let mut heard = Vec::new();
        while !String::from_utf8_lossy(&heard).contains(text) {
            heard.extend(stream.chunk().await.unwrap().expect("the stream goes on"));
        }
    }
}
