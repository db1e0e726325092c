//! An emulated device in its own process: the fiscal device or the payment terminal of one till. It keeps its memory in
//! a file, and its control port reports what it has done.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::PathBuf;

use serde_json::Value;

use crate::PATIENCE;
use crate::program::{Program, free_port};

/// Kinds that keep their memory in a file.
const REMEMBER: [&str; 2] = ["shtrih", "zvt"];

pub struct Emulator {
    pub kind: &'static str,
    port: u16,
    control: u16,
    memory: PathBuf,
    program: Option<Program>,
}

impl Emulator {
    /// A device of this kind, switched on.
    pub async fn on(kind: &'static str, memory: PathBuf) -> Emulator {
        let mut emulator = Emulator { kind, port: free_port(), control: free_port(), memory, program: None };
        emulator.start().await;
        emulator
    }

    /// Switch it on, with the memory that it had.
    pub async fn start(&mut self) {
        let tcp = format!("127.0.0.1:{}", self.port);
        let control = format!("127.0.0.1:{}", self.control);
        let memory = self.memory.to_string_lossy();
        let mut args = vec![self.kind, "--tcp", &tcp, "--control", &control];
        // Scales need no memory file: tests that kill the store leave them switched on.
        if REMEMBER.contains(&self.kind) {
            args.extend(["--memory", &memory]);
        }
        let mut program = Program::start("emulator", &args, self.memory.with_extension("log"));
        program.listens(self.control).await;
        self.program = Some(program);
    }

    pub fn kill(&mut self) {
        self.program.take().expect("it runs").kill();
    }

    /// Its address for the settings of a till.
    pub fn address(&self) -> String {
        format!("tcp://127.0.0.1:{}", self.port)
    }

    /// Send a command with its data to the control port. Returns the answer.
    fn control(&self, word: &str, rest: &str) -> Value {
        let mut stream = TcpStream::connect(("127.0.0.1", self.control)).expect("the device is on");
        stream.set_read_timeout(Some(PATIENCE)).expect("a time can be set");
        let head = format!("POST /{word} HTTP/1.1\r\nHost: emulator\r\nContent-Length: {}\r\n\r\n", rest.len());
        stream.write_all(format!("{head}{rest}").as_bytes()).expect("it listens");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).expect("it answers");
        let (_, body) = answer.split_once("\r\n\r\n").expect("a head and a body");
        let answer: Value = serde_json::from_str(body).expect("JSON");
        assert!(answer.get("error").is_none(), "{answer}");
        answer["ok"].clone()
    }

    /// Break all its connections at once.
    pub fn cut(&self) {
        self.control("cut", "");
    }

    pub fn fault(&self, fault: &str) {
        self.control("fault", fault);
    }

    /// Number, kind and total of every document of a fiscal device.
    pub fn documents(&self) -> Vec<String> {
        let documents = self.control("documents", "");
        let told = |document: &Value| {
            let kind = match &document["kind"] {
                Value::Object(receipt) => receipt["Receipt"].as_str().expect("an operation"),
                kind => kind.as_str().expect("a kind"),
            };
            format!("{} {kind} {}", document["number"], text(&document["total"]))
        };
        documents.as_array().expect("documents").iter().map(told).collect()
    }

    /// The memory of a label scale: number and price of each article.
    pub fn articles(&self) -> Vec<(u64, String)> {
        let items = self.control("items", "");
        let told = |item: &Value| (item["plu"].as_u64().expect("a number"), text(&item["price"]).to_owned());
        items.as_array().expect("items").iter().map(told).collect()
    }

    /// What has come out of a printer.
    pub fn paper(&self) -> String {
        self.control("paper", "").as_array().expect("lines").iter().map(text).collect::<Vec<_>>().join("\n")
    }

    /// What a payment terminal has moved: the operation and its amount.
    pub fn charges(&self) -> Vec<String> {
        let charges = self.control("charges", "");
        let told = |charge: &Value| format!("{} {}", text(&charge["operation"]), text(&charge["amount"]));
        charges.as_array().expect("charges").iter().map(told).collect()
    }
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_else(|| panic!("{value} is not a text"))
}
