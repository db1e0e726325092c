//! A `store-node` process in a folder of its own, and a browser made of curl.

use std::fs::{self, File};
use std::net::TcpListener;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU16, Ordering};
use std::time::{Duration, Instant};

use tempfile::TempDir;

pub(crate) const PASSWORD: &str = "correct horse battery";
/// The longest that anything here may take on a busy machine.
const PATIENCE: Duration = Duration::from_secs(100);

/// Below the ports that the system gives to outgoing connections, so that it stays free during a restart.
pub(crate) fn free_port() -> u16 {
    static NEXT: AtomicU16 = AtomicU16::new(0);
    let first = 12_000 + u16::try_from(std::process::id() % 300).unwrap() * 25;
    let mut ports = std::iter::repeat_with(|| first + NEXT.fetch_add(1, Ordering::Relaxed)).take(500);
    ports.find(|port| TcpListener::bind(("127.0.0.1", *port)).is_ok()).expect("a free port")
}

pub(crate) fn eventually<T>(what: &str, mut look: impl FnMut() -> Option<T>) -> T {
    let began = Instant::now();
    loop {
        if let Some(found) = look() {
            return found;
        }
        assert!(began.elapsed() < PATIENCE, "waited in vain for {what}");
        std::thread::sleep(Duration::from_millis(100));
    }
}

/// The text between `start` and the next `end`.
pub(crate) fn between<'a>(text: &'a str, start: &str, end: &str) -> &'a str {
    let found = text.split_once(start).and_then(|(_, rest)| rest.split_once(end));
    found.unwrap_or_else(|| panic!("no {start}…{end} in {text}")).0
}

pub(crate) struct Machine {
    folder: TempDir,
    process: Option<Child>,
}

impl Machine {
    pub(crate) fn new(store_settings: &str) -> Machine {
        let machine = Machine { folder: tempfile::tempdir().unwrap(), process: None };
        machine.write("store.toml", &format!("data = \"data\"\n{store_settings}"));
        machine
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    pub(crate) fn write(&self, name: &str, text: &str) {
        fs::write(self.path(name), text).unwrap();
    }

    pub(crate) fn with_head_office(self, port: u16, more: &str) -> Machine {
        self.write("hq.toml", &format!("data = \"data/hq\"\nlisten = \"127.0.0.1:{port}\"\n{more}"));
        self
    }

    /// Starts it, and waits until it has printed `words`.
    pub(crate) fn start(&mut self, words: &str) {
        let log = File::create(self.path("log")).unwrap();
        let mut command = Command::new(env!("CARGO_BIN_EXE_store-node"));
        command.args(["run", "--config", "store.toml"]).current_dir(self.folder.path());
        command.stdin(Stdio::null()).stdout(log.try_clone().unwrap()).stderr(log);
        self.process = Some(command.spawn().unwrap());
        eventually(words, || {
            let has_ended = self.process.as_mut().unwrap().try_wait().unwrap().is_some();
            let has_said = self.said().contains(words);
            assert!(has_said || !has_ended, "it ended without saying {words}:\n{}", self.said());
            has_said.then_some(())
        });
    }

    pub(crate) fn kill(&mut self) {
        if let Some(mut process) = self.process.take() {
            process.kill().ok();
            process.wait().ok();
        }
    }

    pub(crate) fn said(&self) -> String {
        fs::read_to_string(self.path("log")).unwrap()
    }

    /// What a shell command in its folder prints.
    pub(crate) fn shell(&self, command: &str) -> String {
        let output = Command::new("sh").args(["-c", command]).current_dir(self.folder.path()).output().unwrap();
        String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        self.kill();
    }
}

#[derive(Debug)]
pub(crate) struct Answer {
    /// 0 if curl has refused the server.
    pub(crate) status: u16,
    head: String,
    pub(crate) body: String,
}

impl Answer {
    pub(crate) fn header(&self, name: &str) -> Option<&str> {
        self.head.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "))
    }
}

/// Whatever host an address names, its connections go to 127.0.0.1.
#[derive(Clone)]
pub(crate) struct Browser {
    /// Such as "https://shop.example:7700".
    site: String,
    options: Vec<String>,
}

impl Browser {
    pub(crate) fn at(site: &str) -> Browser {
        Browser { site: site.to_owned(), options: Vec::new() }
    }

    pub(crate) fn with(&self, option: &str, value: &str) -> Browser {
        let mut browser = self.clone();
        browser.options.extend([option.to_owned(), value.to_owned()]);
        browser
    }

    pub(crate) fn get(&self, path: &str) -> Answer {
        let mut curl = Command::new("curl");
        curl.args(["--silent", "--include", "--noproxy", "*", "--connect-to", "::127.0.0.1:", "--max-time", "60"]);
        let output = curl.args(&self.options).arg(format!("{}{path}", self.site)).output().expect("curl is installed");
        let text = String::from_utf8_lossy(&output.stdout);
        let (head, body) = text.split_once("\r\n\r\n").unwrap_or_default();
        let status = head.split(' ').nth(1).map_or(0, |status| status.parse().unwrap());
        Answer { status, head: head.to_owned(), body: body.to_owned() }
    }

    pub(crate) fn post(&self, path: &str, form: &[(&str, &str)]) -> Answer {
        let mut browser = self.with("--header", &format!("Origin: {}", self.site));
        for (name, value) in form {
            browser = browser.with("--data-urlencode", &format!("{name}={value}"));
        }
        browser.get(path)
    }

    pub(crate) fn sign_in(&self, name: &str, password: &str) -> Option<Browser> {
        self.sign_in_with_code(name, password, "")
    }

    pub(crate) fn sign_in_with_code(&self, name: &str, password: &str, code: &str) -> Option<Browser> {
        let answer = self.post("/sign-in", &[("name", name), ("password", password), ("code", code)]);
        assert!([303, 401].contains(&answer.status), "{answer:?}");
        Some(self.with("--cookie", answer.header("set-cookie")?.split(';').next()?))
    }

    pub(crate) fn is_signed_in(&self) -> bool {
        self.get("/me").status == 200
    }

    /// Adds a user on the page, and returns their password.
    pub(crate) fn add_user(&self, name: &str, role: &str, stores: &str) -> String {
        password_in(&self.post("/users", &[("name", name), ("role", role), ("stores", stores)]))
    }
}

pub(crate) fn password_in(page: &Answer) -> String {
    between(&page.body, "shown only now: ", "<").trim().to_owned()
}

#[test]
fn the_touch_port_of_a_joined_machine_follows_the_port_that_it_listens_on() {
    let touch = |listen: &str| machine::settings::first_run::touch_address(listen.parse().ok()).to_string();
    let found = ["", "0.0.0.0:7800", "127.0.0.1:9000", "127.0.0.1:65500"].map(touch);
    assert_eq!(found, ["0.0.0.0:7900", "0.0.0.0:7900", "127.0.0.1:9100", "127.0.0.1:7900"]);
}
