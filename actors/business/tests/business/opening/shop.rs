//! A new shop's process in a terminal, its owner's browser, and its receipt printer.

use std::path::Path;
use std::process::Command;

use emulators::escpos::PrinterHandle;
use emulators::listen::{DeviceListener, listen_tcp};
use portable_pty::CommandBuilder;
use sandbox::browser::Browser;
use sandbox::program::{binary, free_port};
use sandbox::terminal::{ESC, F9, Terminal};
use sandbox::until;
use tempfile::TempDir;

pub(super) const OWNER: &str = "Owner";
pub(super) const PASSWORD: &str = "correct horse battery";
pub(super) const PIN: &str = "4821";

/// `store-node run` in the empty folder `folder`, on a machine whose own zone is UTC.
pub(super) fn run_in(folder: &Path, pages_port: u16) -> Terminal {
    // Tests run side by side, so the port above the pages may be another test's.
    run_with_ports(folder, pages_port, free_port())
}

pub(super) fn run_with_ports(folder: &Path, pages_port: u16, tills_port: u16) -> Terminal {
    let mut command = CommandBuilder::new(binary("store-node"));
    command.args(["run", "--listen", &format!("127.0.0.1:{pages_port}")]);
    command.env("OPENSTORE_STORE__LISTEN", format!("127.0.0.1:{tills_port}"));
    command.env("TZ", "UTC");
    command.cwd(folder);
    Terminal::run(command)
}

/// The one-time link, once the terminal shows it.
pub(super) async fn link_in(terminal: &mut Terminal) -> String {
    let link = |words: &str| words.lines().find(|line| line.contains("/start?key=")).map(str::to_owned);
    terminal.shows("works once").await;
    terminal.look("the link", link).await.expect("the shop runs")
}

pub(super) struct NewShop {
    pub terminal: Terminal,
    pub browser: Browser,
    /// "http://host:port".
    pub at: String,
    folder: TempDir,
    /// For files and machines that are not the shop's.
    pub scratch: TempDir,
}

impl NewShop {
    /// Starts a shop, follows its link and chooses a password.
    pub(super) async fn claim() -> NewShop {
        let folder = tempfile::tempdir().expect("a folder");
        let scratch = tempfile::tempdir().expect("a folder");
        let port = free_port();
        let mut terminal = run_in(folder.path(), port);
        let browser = Browser::open(scratch.path()).await;
        browser.go(&link_in(&mut terminal).await).await;
        browser.key_in("[name=owner]", OWNER).await;
        browser.key_in("[name=password]", PASSWORD).await;
        browser.key_in("[name=repeated]", PASSWORD).await;
        browser.click("#next").await;
        NewShop { terminal, browser, at: format!("http://127.0.0.1:{port}"), folder, scratch }
    }

    pub(super) async fn choose_country(&self, code: &str, currency: &str) {
        self.browser.holds("document.querySelector('#choose-country')?.hidden === true").await;
        self.browser.click(&format!("#country option[value={code}]")).await;
        let is_filled = format!("document.querySelector('[name=currency]').value === '{currency}'");
        self.browser.holds(&format!("document.readyState === 'complete' && {is_filled}")).await;
    }

    pub(super) async fn previews(&self, text: &str) {
        self.browser.holds(&format!("document.querySelector('[data-previewed]').innerText.includes('{text}')")).await;
    }

    pub(super) async fn add_samples(&self, among_them: &str) {
        self.browser.click("#samples").await;
        self.leave_items(among_them).await;
    }

    pub(super) async fn import_goods(&self, csv: &str, among_them: &str) {
        let goods = self.scratch.path().join("goods.csv");
        std::fs::write(&goods, csv).expect("a file can be written");
        self.browser.key_in("#items-file", goods.to_str().expect("a plain path")).await;
        self.browser.click("#move").await;
        self.browser.holds("document.querySelector('#undo') !== null").await;
        self.browser.click("[role=status] a[href='/setup']").await;
        self.leave_items(among_them).await;
    }

    async fn leave_items(&self, among_them: &str) {
        self.browser.holds(&format!("document.querySelector('#items')?.innerText.includes('{among_them}')")).await;
        self.browser.click("#next").await;
    }

    /// The last two steps: the cashier, and a printer on the network with its test print.
    pub(super) async fn finish_with_printer(&self) -> ReceiptRoll {
        self.browser.key_in("[name=pin]", PIN).await;
        self.browser.click("#next").await;
        let printer = PrinterHandle::new();
        let port = listen_tcp(&printer, ([127, 0, 0, 1], 0).into()).await.expect("a port");
        self.browser.click("[name='printer.line'] option[value=network]").await;
        let address = port.address().to_string();
        self.browser.key_in("[name='printer.address']", address.trim_start_matches("tcp://")).await;
        self.browser.click("[value=test-print]").await;
        self.browser.holds("document.querySelector('#test-print .is-good') !== null").await;
        let roll = ReceiptRoll { printer, _port: port };
        roll.take_with("TEST").await;
        self.browser.click("#next").await;
        self.browser.holds("document.querySelector('#ready') !== null").await;
        roll
    }

    /// Asks the dialog at `path` for a code, for a machine with this name or the suggested one.
    pub(super) async fn code_from(&self, path: &str, name: Option<&str>) -> String {
        self.browser.go(&format!("{}{path}", self.at)).await;
        if let Some(name) = name {
            self.browser.retype("dialog [name=name]", name).await;
        }
        self.browser.click("dialog .primary").await;
        self.browser.text(".code strong").await
    }

    /// Waits until `hq-node report` has these rows, each as the first column, the receipts and the net sum.
    pub(super) async fn reports(&self, report: &str, rows: &[&str]) {
        until(&format!("{report} with {rows:?}"), async || {
            let mut command = Command::new(binary("hq-node"));
            command.arg("report").args(report.split(' ')).args(["--format", "csv", "--config", "hq.toml"]);
            let output = command.current_dir(self.folder.path()).output().expect("the command runs");
            let mut table = csv::Reader::from_reader(&output.stdout[..]);
            let columns = table.headers().ok()?.clone();
            let at = |name| columns.iter().position(|column| column == name).expect("the report has this column");
            let row = |row: csv::StringRecord| format!("{},{},{}", &row[0], &row[at("receipts")], &row[at("net")]);
            let found: Vec<String> = table.records().flatten().map(row).collect();
            (found == rows).then_some(())
        })
        .await;
    }

    pub(super) async fn close(self) {
        self.browser.close().await;
    }
}

pub(super) struct ReceiptRoll {
    printer: PrinterHandle,
    _port: DeviceListener,
}

impl ReceiptRoll {
    /// Tears off the paper once it has `text` and has been cut.
    pub(super) async fn take_with(&self, text: &str) -> Paper {
        let printed = async || {
            let paper = self.printer.paper().join("\n");
            let after_text = paper.split_once(text).map(|(_, rest)| rest);
            after_text.is_some_and(|rest| rest.contains("----8<----")).then_some(paper)
        };
        let paper = until(&format!("paper with {text}"), printed).await;
        self.printer.tear_off();
        Paper(paper)
    }
}

pub(super) struct Paper(String);

impl Paper {
    /// Each pair is a text and the figure at the end of its line.
    #[track_caller]
    pub(super) fn has_lines(&self, lines: &[(&str, &str)]) {
        for (text, figure) in lines {
            let is_there = self.0.lines().any(|line| line.contains(text) && line.trim_end().ends_with(figure));
            assert!(is_there, "no line with {text} and {figure}:\n{}", self.0);
        }
        assert!(!self.0.to_lowercase().contains("fiscal"), "{}", self.0);
    }
}

/// Types a line by hand and waits for what it leads to.
pub(super) async fn enter(till: &mut Terminal, line: &str, leads_to: &str) {
    till.read().await;
    till.key_in(&format!("{line}\r")).await;
    till.shows(leads_to).await;
}

pub(super) async fn close_shift(till: &mut Terminal, counted: &str) {
    till.read().await;
    till.press(F9).await;
    till.answer("4 Close shift", "4").await;
    enter(till, counted, "Close the shift?").await;
    till.answer("Close the shift?", "z").await;
    till.shows("The shift is closed").await;
    till.press(ESC).await;
}
