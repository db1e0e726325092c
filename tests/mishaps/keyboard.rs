//! A cashier at the keyboard of a paired screen. It needs no browser, and its keys carry their own times.

use std::time::Duration;

use futures_util::{SinkExt, StreamExt};
use sandbox::PATIENCE;
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout_at};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::{WebSocketStream, client_async};

use super::computer::PIN;

/// Faster keys would be taken for a scanner's.
const KEY_INTERVAL_MS: u64 = 400;
/// The till ignores an answer to a question that nobody can have read.
const READING_TIME: Duration = Duration::from_millis(700);

pub(super) struct TouchKeyboard {
    socket: WebSocketStream<TcpStream>,
    page: String,
    inputs: u64,
    at_ms: u64,
}

impl TouchKeyboard {
    pub(super) async fn connect(port: u16, till: u32, cookie: &str) -> TouchKeyboard {
        let mut request = format!("ws://127.0.0.1:{port}/till/{till}/till/socket").into_client_request().unwrap();
        request.headers_mut().insert("cookie", cookie.parse().unwrap());
        request.headers_mut().insert("origin", format!("http://127.0.0.1:{port}").parse().unwrap());
        let (socket, _) = client_async(request, TcpStream::connect(("127.0.0.1", port)).await.unwrap()).await.unwrap();
        let mut keyboard = TouchKeyboard { socket, page: String::new(), inputs: 0, at_ms: 0 };
        keyboard.send(json!("take_over")).await;
        keyboard
    }

    async fn send(&mut self, input: Value) {
        self.inputs += 1;
        self.socket.send(Message::text(json!({ "number": self.inputs, "input": input }).to_string())).await.unwrap();
    }

    /// Keys are named with spaces between them, and a number stands for its digits.
    async fn press(&mut self, keys: &str) {
        let is_number = |word: &str| word.parse::<u32>().is_ok();
        let names = keys.split(' ').flat_map(|word| word.split_inclusive(move |_| is_number(word)));
        let strokes = Vec::from_iter(names.map(|name| {
            self.at_ms += KEY_INTERVAL_MS;
            json!({ "name": name, "at_ms": self.at_ms, "is_repeat": false })
        }));
        self.send(json!({ "keys": strokes })).await;
    }

    pub(super) async fn shows(&mut self, text: &str) {
        self.watch(PATIENCE, |page| page.contains(text)).await;
        assert!(self.page.contains(text), "the till does not show {text:?}: {}", self.page);
    }

    /// Reads pages until one is wanted, or the time is over.
    async fn watch(&mut self, time: Duration, is_wanted: impl Fn(&str) -> bool) {
        let deadline = Instant::now() + time;
        while !is_wanted(&self.page) {
            let Ok(Some(Ok(message))) = timeout_at(deadline, self.socket.next()).await else { return };
            if let Some(html) =
                serde_json::from_slice::<Value>(&message.into_data()).unwrap_or_default()["html"].as_str()
            {
                let texts = html.split('<').filter_map(|part| Some(part.split_once('>')?.1));
                self.page = Vec::from_iter(texts.flat_map(str::split_whitespace)).join(" ");
            }
        }
    }

    async fn answer(&mut self, question: &str, key: &str) {
        self.shows(question).await;
        self.watch(READING_TIME, |_| false).await;
        self.press(key).await;
    }

    /// A new or restored till may refuse at first, or change its form when its store has answered.
    async fn sign_on(&mut self) {
        let deadline = Instant::now() + PATIENCE;
        self.watch(PATIENCE, |page| ["Tap your name", " SALE ", "Check the clock"].iter().any(|it| page.contains(it)))
            .await;
        while !self.page.contains(" SALE ") {
            assert!(Instant::now() < deadline, "the cashier cannot sign on: {}", self.page);
            if self.page.contains("Check the clock") {
                self.answer("Check the clock", "Y").await;
                self.watch(PATIENCE, |page| !page.contains("Check the clock")).await;
            } else if self.page.contains("Operator number") {
                self.press("1 Enter").await;
                self.watch(PATIENCE / 5, |page| !page.contains("Operator number")).await;
            } else if self.page.contains("Cash in the drawer") {
                self.press("0 Enter").await;
                self.watch(PATIENCE / 5, |page| !page.contains("Cash in the drawer")).await;
            } else if self.page.contains("scan your badge") {
                self.press(PIN).await;
                self.watch(PATIENCE / 5, |page| page.contains('•')).await;
                self.press("Enter").await;
                self.watch(PATIENCE / 5, |page| !page.contains('•')).await;
            }
            self.watch(2 * READING_TIME, |page| page.contains(" SALE ")).await;
        }
    }

    pub(super) async fn sell_milk(&mut self) {
        self.sign_on().await;
        self.shows("Milk").await;
        self.press("1001 Enter").await;
        self.shows("1 in the sale").await;
        self.press("+").await;
        self.answer(" PAYMENT ", "+").await;
        self.shows("Next sale").await;
    }

    pub(super) async fn take_cash_out(&mut self, amount: &str) {
        self.press("F9").await;
        self.answer("Cash out", "2").await;
        self.answer("Pickup to the safe", "1").await;
        self.answer("Amount", &format!("{} Enter Enter", amount.replace('.', " . "))).await;
        self.shows(&format!("Cash out: {amount}")).await;
    }

    pub(super) async fn close_shift(&mut self) {
        self.press("F9").await;
        self.answer("Close shift (Z)", "4").await;
        self.answer("Count the drawer", "0 Enter").await;
        self.answer("Check and close", "Z").await;
        self.shows("The shift is closed").await;
    }
}
