//! The only computer of a shop: `store-node run` in a folder, its till in the terminal, and its owner at the pages.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use portable_pty::CommandBuilder;
use reqwest::{Method, StatusCode};
use sandbox::program::{CommandFailure, binary, free_port, output_of};
use sandbox::terminal::{CASH, Terminal};
use sandbox::until;
use sandbox::visitor::{Visitor, with_form};
use serde_json::{Value, json};
use tempfile::TempDir;

pub(super) const PASSWORD: &str = "correct horse battery";
pub(super) const PIN: &str = "4821";
pub(super) const BUSINESS: [(&str, &str); 10] = [
    ("name", "Corner"),
    ("language", "en"),
    ("country", "GB"),
    ("filled_from", "GB"),
    ("currency", "GBP"),
    ("zone", "UTC"),
    ("prices_include_tax", "true"),
    ("class-0-id", "zero"),
    ("class-0-name", "Zero"),
    ("day_end_hour", "0"),
];

/// Returns the environment in which libfaketime moves a program's clock.
pub(super) fn wrong_clock(error: &str) -> [(&str, &str); 3] {
    static LIBRARY: LazyLock<String> = LazyLock::new(sandbox::program::faketime_library);
    [("LD_PRELOAD", LIBRARY.as_str()), ("FAKETIME", error), ("FAKETIME_DONT_FAKE_MONOTONIC", "1")]
}

pub(super) struct ShopComputer {
    pub(super) at: String,
    terminal: Option<Terminal>,
    folder: TempDir,
    port: u16,
}

impl ShopComputer {
    /// Starts in an empty folder.
    pub(super) fn new() -> ShopComputer {
        let port = free_port();
        let folder = tempfile::tempdir().unwrap();
        let mut computer = ShopComputer { at: format!("http://127.0.0.1:{port}"), terminal: None, folder, port };
        computer.start(None);
        computer
    }

    /// Goes through the first run, and opens a shift.
    pub(super) async fn set_up(product: &str) -> ShopComputer {
        let mut computer = ShopComputer::new();
        let key = computer.link_key().await;
        let claim = [("key", key.as_str()), ("owner", "admin"), ("password", PASSWORD), ("repeated", PASSWORD)];
        assert_eq!(computer.post_openly("/start", &claim).await, StatusCode::SEE_OTHER);
        let owner = computer.owner().await;
        owner.submit("/setup/business", &[&BUSINESS[..], &[("product", product)]].concat()).await;
        if product != "store" {
            owner.submit("/setup/items", &[]).await;
        }
        let milk = json!({ "name": "Milk", "price": "1.00", "tax_class": "zero" });
        owner.send_json(Method::PUT, "/api/v1/items/1001", &milk).await;
        owner.submit("/setup/cashier", &[("cashier", "Ann"), ("pin", PIN)]).await;
        owner.submit("/setup/till", &[]).await;
        if product == "store" {
            computer.terminal().open_shift_with(PIN).await;
        }
        computer
    }

    /// Kills the process if it runs. `clock_error` is as libfaketime takes it, such as "+365d".
    pub(super) fn start(&mut self, clock_error: Option<&str>) {
        self.stop();
        let mut command = CommandBuilder::new(binary("store-node"));
        command.args(["run", "--listen", &format!("127.0.0.1:{}", self.port)]);
        // Tests run side by side, so the ports above the pages may be another test's.
        command.env("OPENSTORE_STORE__LISTEN", format!("127.0.0.1:{}", free_port()));
        command.env("OPENSTORE_STORE__TOUCH__LISTEN", format!("127.0.0.1:{}", free_port()));
        command.env("TZ", "UTC");
        for (name, value) in clock_error.into_iter().flat_map(wrong_clock) {
            command.env(name, value);
        }
        command.cwd(self.folder.path());
        self.terminal = Some(Terminal::run(command));
    }

    pub(super) fn stop(&mut self) {
        self.terminal = None;
    }

    pub(super) fn terminal(&mut self) -> &mut Terminal {
        self.terminal.as_mut().expect("the computer runs")
    }

    pub(super) fn path(&self, name: impl AsRef<Path>) -> PathBuf {
        self.folder.path().join(name)
    }

    pub(super) fn command(&self, args: &[&str]) -> Result<String, CommandFailure> {
        output_of(Command::new(binary("store-node")).args(args).current_dir(self.folder.path()))
    }

    /// Returns the key of the one-time link.
    pub(super) async fn link_key(&mut self) -> String {
        let key = |words: &str| Some(words.split_once("/start?key=")?.1.split_whitespace().next()?.to_owned());
        self.terminal().shows("works once").await;
        self.terminal().look("the link", key).await.expect("the shop runs")
    }

    pub(super) async fn post_openly(&self, path: &str, form: &[(&str, &str)]) -> StatusCode {
        let client = harness::http_client_builder().redirect(reqwest::redirect::Policy::none()).build().unwrap();
        let request = client.post(format!("{}{path}", self.at)).header("origin", &self.at);
        with_form(request, form).send().await.unwrap().status()
    }

    /// Returns a page that needs no session, or nothing while the process does not listen.
    pub(super) async fn open_page(&self, path: &str) -> Option<String> {
        harness::http_client().get(format!("{}{path}", self.at)).send().await.ok()?.text().await.ok()
    }

    pub(super) async fn owner(&self) -> Visitor {
        until("the pages", async || self.open_page("/sign-in").await).await;
        Visitor::sign_in(&self.at, "admin", PASSWORD).await.expect("the owner signs in")
    }

    /// Sells milk for cash, and returns the receipt as the head office has it.
    pub(super) async fn sell(&mut self, number: u64) -> Value {
        self.scan_milk().await;
        self.take_cash(number).await
    }

    pub(super) async fn scan_milk(&mut self) {
        let till = self.terminal();
        let modes = [" LOCKED ", " SALE ", " Sign on "];
        match till.look("the till", |words| modes.into_iter().find(|mode| words.contains(mode))).await {
            Some(" LOCKED ") => till.key_in(&format!("{PIN}\r")).await,
            Some(" Sign on ") => till.key_in(&format!("1\r{PIN}\r")).await,
            _ => {}
        }
        till.shows(" SALE ").await;
        loop {
            till.scan("1001").await;
            if till.led_to("1 line").await.expect("the till stays") {
                break;
            }
        }
    }

    /// A restored store takes no gift card until its till has reported, which may take ten seconds.
    pub(super) async fn has_rights_again(&self) {
        let log = self.folder.path().join("data/S0001/till-1/till.log");
        let is_told =
            async || std::fs::read_to_string(&log).ok().filter(|text| text.contains("rights are given again"));
        until("the store has rights again", is_told).await;
    }

    pub(super) async fn take_cash(&mut self, number: u64) -> Value {
        let till = self.terminal();
        till.pay(CASH).await;
        till.closed(number).await;
        self.receipt(number).await
    }

    pub(super) async fn receipt(&self, number: u64) -> Value {
        let owner = self.owner().await;
        let path = format!("/api/v1/receipts/S0001/1/{number}");
        serde_json::from_str(&until("the receipt", async || owner.try_page(&path).await).await).unwrap()
    }
}

/// Waits until the page has `text`.
pub(super) async fn shows(visitor: &Visitor, path: &str, text: &str) -> String {
    until(&format!("{text} at {path}"), async || visitor.try_page(path).await.filter(|page| page.contains(text))).await
}

pub(super) fn between<'a>(text: &'a str, before: &str, after: &str) -> &'a str {
    let (_, rest) = text.split_once(before).unwrap_or_else(|| panic!("no {before} in {text}"));
    rest.split(after).next().unwrap()
}
