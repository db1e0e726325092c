//! A chain with one store, as processes: head office, store server, the devices on its counters, and the settings of
//! its tills. Either the databases are files and the head office is one process, or they are on a server and it is
//! three processes, connected by NATS.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::Command;

use db::database::{Database, Location};
use db::scratch;
use domain::ids::{StoreId, TillId};
use migrations::link::out_head;
use migrations::{ServerMigrator, TillMigrator};
use sea_orm::EntityTrait;
use serde_json::{Value, json};
use till::SagaStep;

use crate::cluster::nats_server;
use crate::emulator::Emulator;
use crate::program::{CommandFailure, Program, binary, free_port, output_of};
use crate::terminal::Terminal;
use crate::{PATIENCE, eventually};

pub const ADMIN_PASSWORD: &str = "not for a shop";
const MACHINE_TOKEN: &str = "a long token of the exchange";
/// More tills than any test here needs.
const TILLS_MAX: u32 = 20;

/// Goods of the acceptance scenarios, and a few more.
const GOODS: &str = "\
code,name,price,vat,barcodes,marked,min_age
MILK,Milk,89.90,10,4600000000015,false,
BREAD,Bread,45.50,10,4600000000022,false,
COFFEE,Coffee,349.00,22,4600000000039,false,
CHOC,Chocolate,119.99,22,4600000000046,false,
BAG,Bag,7.00,22,4600000000077,false,
WATER,Water,64.90,22,4600000000084,true,
BEER,Beer,99.00,22,4600000000091,false,18
LAMP100,Desk light,830.00,22,4600000000206,false,
SOFA,Sofa,47810.10,22,4600000000213,false,
";

/// People at the tills: number, name, PIN and role.
const PEOPLE: [[&str; 4]; 4] = [
    ["1", "Anna Ivanova", "1111", "cashier"],
    ["2", "Pavel Smirnov", "2222", "senior_cashier"],
    ["3", "Maria Popova", "3333", "cashier"],
    ["9", "Olga Petrova", "9999", "store_admin"],
];

/// The processes of a head office and their roles; people and machines use the last one.
const ONE: &[(&str, &str)] = &[("hq", "")];
const THREE: &[(&str, &str)] = &[("gate", "gateway"), ("ingest", "ingest"), ("web", "ingest,root,web")];

/// The devices on one counter.
pub struct Counter {
    pub till: TillId,
    pub fiscal: Emulator,
    /// Without one, the cashier is responsible for card payments.
    pub card: Option<Emulator>,
    pub language: &'static str,
}

impl Counter {
    pub fn charges(&self) -> Vec<String> {
        self.card.as_ref().map(Emulator::charges).unwrap_or_default()
    }
}

/// A process of the head office.
struct Part {
    name: &'static str,
    port: u16,
}

pub struct ProcessShop {
    pub folder: tempfile::TempDir,
    parts: Vec<Part>,
    store_port: u16,
    /// The databases of the store and of the head office.
    databases: [Location; 2],
    _nats: Option<Program>,
}

impl ProcessShop {
    pub fn prepare() -> ProcessShop {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let databases = ["store/S1/store.sqlite", "hq/hq.sqlite"].map(|file| Location::File(folder.path().join(file)));
        ProcessShop::of(folder, ONE, databases, None)
    }

    pub async fn on_servers() -> ProcessShop {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let store = scratch::empty_location(folder.path(), "store.sqlite").await;
        let hq = scratch::empty_location(folder.path(), "hq.sqlite").await;
        let port = free_port();
        let nats = nats_server(port, folder.path()).await;
        ProcessShop::of(folder, THREE, [store, hq], Some((nats, port)))
    }

    fn of(
        folder: tempfile::TempDir,
        parts: &[(&'static str, &str)],
        databases: [Location; 2],
        nats: Option<(Program, u16)>,
    ) -> ProcessShop {
        let named = parts.iter().map(|(name, _)| Part { name, port: free_port() }).collect();
        let (nats, nats_port) = nats.unzip();
        let shop = ProcessShop { folder, parts: named, store_port: free_port(), databases, _nats: nats };
        let [store_database, hq_database] = shop.databases.each_ref().map(|database| match database {
            Location::File(_) => String::new(),
            Location::Postgres(url) => format!("database = {url:?}\n"),
        });
        for (Part { name, port }, (_, roles)) in shop.parts.iter().zip(parts) {
            let between = nats_port.map(|nats| format!("nats = \"nats://127.0.0.1:{nats}\"\nroles = {roles:?}\n"));
            shop.write(
                &format!("{name}.toml"),
                &format!(
                    "data = {:?}\nlisten = \"127.0.0.1:{port}\"\nadmin_password = {ADMIN_PASSWORD:?}\n{hq_database}{}\
                     machines = [{{ machine = \"exchange\", token = \"{MACHINE_TOKEN}\", role = \"hq_admin\" }}]\n\
                     stores = [{{ store = \"S1\", token = \"token of S1\" }}]\n",
                    shop.path(name),
                    between.unwrap_or_default(),
                ),
            );
        }
        let links = shop.parts[0].port;
        let store_port = shop.store_port;
        let tills: Vec<String> = (1..=TILLS_MAX).map(|till| format!("\"{till}\" = \"token of till {till}\"")).collect();
        shop.write(
            "store.toml",
            &format!(
                "roles = [\"server\"]\nstore = \"S1\"\ndata = {:?}\nlisten = \"127.0.0.1:{store_port}\"\n\
                 [server]\n{store_database}hq = \"ws://127.0.0.1:{links}/link\"\ntoken = \"token of S1\"\ntills = {{ {} }}\n",
                shop.path("store"),
                tills.join(", "),
            ),
        );
        shop
    }

    /// Give the store these label scales.
    pub fn has_scales(&self, scales: &[Emulator]) {
        let mut settings = std::fs::read_to_string(self.path("store.toml")).expect("the settings are there");
        for scale in scales {
            let kind = scale.kind;
            let address = scale.address();
            settings += &format!("[[server.scales]]\nname = {kind:?}\nprotocol = {kind:?}\naddress = {address:?}\n");
        }
        self.write("store.toml", &settings);
    }

    /// Import goods.
    pub async fn import(&self, goods: String) {
        accepted(harness::http_client().post(self.address("items/import?name=items.csv")).body(goods)).await;
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn write(&self, name: &str, text: &str) -> PathBuf {
        let file = self.path(name);
        std::fs::write(&file, text).expect("a file can be written");
        file
    }

    /// The head office, or its first process.
    pub fn begin_hq(&self) -> Program {
        self.begin_part(0)
    }

    pub fn begin_part(&self, part: usize) -> Program {
        let name = self.parts[part].name;
        let settings = self.path(&format!("{name}.toml"));
        let args = ["serve", "--config", &settings.to_string_lossy()];
        Program::start("hq-node", &args, self.path(&format!("{name}.log")))
    }

    pub fn begin_store(&self) -> Program {
        let settings = self.path("store.toml");
        Program::start("store-node", &["run", "--config", &settings.to_string_lossy()], self.path("store.log"))
    }

    /// Head office and store server, with people and goods.
    pub async fn start(&self) -> (Program, Program) {
        let (mut parts, store) = self.start_parts().await;
        (parts.remove(0), store)
    }

    /// The same, returning all processes of the head office.
    pub async fn start_parts(&self) -> (Vec<Program>, Program) {
        let mut parts: Vec<Program> = (0..self.parts.len()).map(|part| self.begin_part(part)).collect();
        let mut store = self.begin_store();
        for (program, part) in parts.iter_mut().zip(&self.parts) {
            program.listens(part.port).await;
        }
        store.listens(self.store_port).await;
        for [number, name, pin, role] in PEOPLE {
            self.put(&format!("operators/{number}"), &json!({ "name": name, "pin": pin, "role": role })).await;
        }
        self.import(GOODS.to_owned()).await;
        (parts, store)
    }

    /// "http://host:port" of the head office's pages.
    pub fn site(&self) -> String {
        let port = self.parts.last().expect("a head office has a process").port;
        format!("http://127.0.0.1:{port}")
    }

    fn address(&self, path: &str) -> String {
        format!("{}/api/v1/{path}", self.site())
    }

    /// Posts JSON to the head office's API.
    pub async fn post(&self, path: &str, body: String) -> reqwest::Response {
        let request = harness::http_client().post(self.address(path)).bearer_auth(MACHINE_TOKEN);
        request.header("content-type", "application/json").body(body).send().await.expect("the head office answers")
    }

    /// Runs a command of the node "hq" or "store".
    pub fn command(&self, node: &str, args: &[&str]) -> Result<String, CommandFailure> {
        let mut command = Command::new(binary(&format!("{node}-node")));
        command.args(args).arg("--config").arg(self.path(&format!("{node}.toml"))).current_dir(self.folder.path());
        output_of(&mut command)
    }

    /// Send something to the head office's API.
    pub async fn put(&self, path: &str, body: &Value) {
        accepted(harness::http_client().put(self.address(path)).json(body)).await;
    }

    /// Reads something from the head office's API, if it answers.
    pub async fn get(&self, path: &str) -> Option<Value> {
        let answer = harness::http_client().get(self.address(path)).bearer_auth(MACHINE_TOKEN).send().await.ok()?;
        answer.json().await.ok()
    }

    /// The settings of the till at a counter.
    fn till_settings(&self, counter: &Counter, server: SocketAddr, kill_at: Option<SagaStep>) -> PathBuf {
        let Counter { till, fiscal, card, language } = counter;
        let card = card.as_ref().map(|card| format!("card_terminal = {:?}\n", card.address())).unwrap_or_default();
        let kill_at = kill_at.map(|step| format!("kill_at = \"{}\"\n", step.name())).unwrap_or_default();
        self.write(
            &format!("till-{till}.toml"),
            &format!(
                "roles = [\"till\"]\nstore = \"S1\"\ndata = {:?}\nlisten = \"\"\nballast_mib = 0\n\
                 [till]\nnumber = {till}\nserver = \"ws://{server}/link\"\ntoken = \"token of till {till}\"\n\
                 fiscal = {:?}\nlanguage = {language:?}\n{card}{kill_at}",
                self.path("counter"),
                fiscal.address(),
            ),
        )
    }

    pub fn till(&self, counter: &Counter) -> Terminal {
        self.till_through(counter, self.store_address())
    }

    /// A till that reaches its store at `server`.
    pub fn till_through(&self, counter: &Counter, server: SocketAddr) -> Terminal {
        Terminal::open(&self.till_settings(counter, server, None))
    }

    pub fn store_address(&self) -> SocketAddr {
        SocketAddr::from(([127, 0, 0, 1], self.store_port))
    }

    /// A till that dies as soon as a receipt reaches `step`.
    pub fn mortal_till(&self, counter: &Counter, step: SagaStep) -> Terminal {
        Terminal::open(&self.till_settings(counter, self.store_address(), Some(step)))
    }

    /// A till without a terminal, whose touch screens pair at `port`. It dies when a receipt reaches `kill_at`.
    pub async fn touch_till(&self, counter: &Counter, port: u16, kill_at: Option<SagaStep>) -> Program {
        let file = self.till_settings(counter, self.store_address(), kill_at);
        let settings = std::fs::read_to_string(&file).expect("the settings are there");
        std::fs::write(&file, format!("{settings}[touch]\nlisten = \"127.0.0.1:{port}\"\n")).expect("it is written");
        let mut till =
            Program::start("store-node", &["run", "--config", &file.to_string_lossy()], self.path("till.log"));
        till.listens(port).await;
        till
    }

    /// Runs `store-node screen` on the machine of a till.
    pub fn screen_command(&self, till: TillId, args: &[&str]) -> Result<String, CommandFailure> {
        let mut command = Command::new(binary("store-node"));
        output_of(command.arg("screen").args(args).arg("--config").arg(self.path(&format!("till-{till}.toml"))))
    }

    /// A counter with a fiscal device.
    pub async fn counter(&self, till: TillId) -> Counter {
        let fiscal = Emulator::on("shtrih", self.path(&format!("fiscal-{till}"))).await;
        Counter { till, fiscal, card: None, language: "en" }
    }

    /// A counter with a fiscal device and a payment terminal.
    pub async fn counter_with_card(&self, till: TillId) -> Counter {
        let card = Emulator::on("zvt", self.path(&format!("card-{till}"))).await;
        Counter { card: Some(card), ..self.counter(till).await }
    }

    /// The report from the command line, while the head office runs.
    pub fn report(&self) -> String {
        let mut command = Command::new(binary("hq-node"));
        command.args(["report", "sales", "--by", "till", "--format", "csv"]);
        match &self.databases[1] {
            Location::File(_) => command.arg("--data").arg(self.path("hq")),
            Location::Postgres(url) => command.args(["--database", url]),
        };
        let output = command.output().expect("the command runs");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        // Only the columns of the first release are kept, because the head office may be of any.
        let released = |row: &str| Vec::from_iter(row.split(',').take(6)).join(",") + "\n";
        String::from_utf8_lossy(&output.stdout).lines().map(released).collect()
    }

    /// A report from the head office's API, if it answers.
    pub async fn rows(&self, report: &str) -> Option<Vec<Value>> {
        serde_json::from_value(self.get(&format!("reports/{report}")).await?).ok()
    }

    /// Receipts in the head office's report, if it answers.
    pub async fn receipts_at_hq(&self) -> Option<u64> {
        let rows = self.rows("sales?by=till&format=json").await?;
        Some(rows.iter().map(|row| row["receipts"].as_u64().expect("a count")).sum())
    }

    pub async fn hq_has(&self, receipts: u64) {
        let what = format!("{receipts} receipts in the head office's report");
        let look = async || self.receipts_at_hq().await.filter(|count| *count >= receipts);
        assert_eq!(eventually(&what, PATIENCE, look).await, receipts);
    }

    /// Wait until the store has acknowledged everything from a till. The till's screen may say so slightly too early.
    pub async fn has_sent_all(&self, till: TillId) {
        let database = self.till_database(till).await;
        let all = async || {
            let head = out_head::Entity::find().one(&database.reader).await.expect("it is read");
            head.is_some_and(|head| head.acked_seq == head.seq).then_some(())
        };
        eventually("all of a till's documents acknowledged", PATIENCE, all).await;
        database.close().await.expect("it closes");
    }

    /// The databases of the store and of the head office.
    pub fn databases(&self) -> &[Location; 2] {
        &self.databases
    }

    pub fn till_file(&self, till: TillId) -> PathBuf {
        self.path("counter").join(format!("S1/till-{till}/till.sqlite"))
    }

    pub async fn till_database(&self, till: TillId) -> Database {
        Database::open_sqlite::<TillMigrator>(&self.till_file(till)).await.expect("the till's database opens")
    }

    /// Check that the journal of a stopped till is intact.
    pub async fn verify_journal(&self, till: TillId) {
        let database = self.till_database(till).await;
        till::records::verify_journal(&database).await.expect("the journal is whole");
        database.close().await.expect("it closes");
    }

    /// The head of a till's chain of documents at the till, the store and the head office. All of them have stopped.
    pub async fn chain_heads(&self, till: TillId) -> [Option<(u64, [u8; 16])>; 3] {
        let store = StoreId::new("S1").expect("a code");
        let at_till = self.till_database(till).await;
        let mut heads =
            [link::outbox::chain_head(&at_till.reader, &store, till).await.expect("it is read"), None, None];
        for (head, at) in heads[1..].iter_mut().zip(&self.databases) {
            let database = Database::open::<ServerMigrator>(at).await.expect("it opens");
            *head = link::apply::origin_head(&database.reader, &store, till).await.expect("it is read");
        }
        heads
    }
}

/// Send a request that the head office must accept.
async fn accepted(request: reqwest::RequestBuilder) {
    let answer = request.bearer_auth(MACHINE_TOKEN).send().await.expect("the head office answers");
    let status = answer.status();
    assert!(status.is_success(), "{status}: {}", answer.text().await.unwrap_or_default());
}
