//! A chain with the goods of the scenarios, whose script goes on between a test's other steps.

use db::scratch;
use demo::chain::{Chain, ChainOptions};
use demo::replay::runner::Runner;
use domain::ids::{StoreId, TillId};
use domain::promotion::{Promotion, coupon};
use runtime::clock::Clock;
use serde_json::Value;

use crate::visitor::{PASSWORD, Visitor};
use crate::{FIXTURE, options, parse, unexpected};

pub struct Shop {
    runner: Runner,
    /// All of it, since a line takes its place and time from those before.
    script: String,
    done: usize,
    pub store: StoreId,
    pub folder: tempfile::TempDir,
}

impl Shop {
    pub async fn open() -> Shop {
        Shop::open_with(async |_| {}).await
    }

    /// The head office is on PostgreSQL if the tests have a server.
    pub async fn open_on_server() -> Shop {
        Shop::open_with(async |options| {
            let address = scratch::address(&options.data, "hq").await;
            options.databases.extend(address.map(|address| ("hq".to_owned(), address)));
        })
        .await
    }

    pub async fn open_with(fit: impl AsyncFnOnce(&mut ChainOptions)) -> Shop {
        let mut shop = Shop::empty(fit).await;
        shop.run(FIXTURE).await;
        shop
    }

    /// It has no goods, and its first script names the store, the till and the time.
    pub async fn empty(fit: impl AsyncFnOnce(&mut ChainOptions)) -> Shop {
        let folder = tempfile::tempdir().expect("a folder");
        let store = StoreId::new("S1").expect("a code");
        let mut options = options(folder.path(), Clock::by_hand(parse(FIXTURE)[0].at));
        options.admin_password = Some(PASSWORD.to_owned());
        fit(&mut options).await;
        let runner = Runner::new(Chain::start(options).await.expect("the chain starts"), false);
        Shop { runner, script: String::new(), done: 0, store, folder }
    }

    /// Every expectation must be met. Returns the result of the last line, once all linked nodes agree.
    pub async fn run(&mut self, script: &str) -> Value {
        let mut results = self.try_run(script).await;
        assert_eq!(unexpected(&results).join("\n"), "", "{script}");
        results.pop().expect("a result")
    }

    /// Returns the result of every line, whether it was refused or not.
    pub async fn try_run(&mut self, script: &str) -> Vec<Value> {
        self.script = format!("{}\n{script}", self.script);
        let operations = parse(&self.script).split_off(self.done);
        let mut out = Vec::new();
        self.done += operations.len();
        self.runner.run(&operations, &mut out, |_| {}).await.expect("no node fails");
        let results = serde_json::Deserializer::from_slice(&out).into_iter().collect::<Result<Vec<Value>, _>>();
        results.expect("results are JSON")
    }

    pub fn chain(&mut self) -> &mut Chain {
        self.runner.chain()
    }

    /// One of a printed run.
    pub async fn coupon(&mut self, promotion: u32, serial: u64) -> String {
        let book = self.chain().hq().expect("it runs").promotions();
        coupon::code(&book.get::<Promotion>(promotion).await.expect("it is in the book").record, serial)
    }

    pub fn paper(&mut self, till: u32) -> String {
        self.runner
            .chain()
            .emulated_devices(&self.store, TillId(till))
            .expect("the till runs")
            .printer
            .paper()
            .join("\n")
    }

    /// The texts of the head office's incidents.
    pub async fn incidents(&mut self) -> Vec<String> {
        let reader = &self.chain().hq().expect("it runs").database().reader;
        backoffice::incidents::newest(reader, None, 10).await.expect("a list").into_iter().map(|it| it.text).collect()
    }

    /// At the head office's pages.
    pub async fn visitor(&mut self, name: &str) -> Visitor {
        let at = format!("http://{}", self.chain().hq().expect("it runs").addr());
        Visitor::sign_in(&at, name, PASSWORD).await.expect("a session")
    }

    pub async fn close(self) -> tempfile::TempDir {
        self.runner.into_chain().stop().await;
        self.folder
    }
}
