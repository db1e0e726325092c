//! A real Chromium, driven by WebDriver.

use std::path::{Path, PathBuf};

use reqwest::Method;
use serde_json::{Value, json};

use crate::program::{Program, free_port};
use crate::until;

pub struct Browser {
    session: String,
    _driver: Program,
}

async fn call(method: Method, address: &str, body: Value) -> Result<Value, Value> {
    let answer = harness::http_client().request(method, address).json(&body).send().await.expect("the driver answers");
    let is_done = answer.status().is_success();
    let value = answer.json::<Value>().await.expect("JSON")["value"].take();
    if is_done { Ok(value) } else { Err(value) }
}

/// It has Chromium's engine without its windows, and takes a third of the processor time. The driver needs its whole path.
fn headless_shell() -> PathBuf {
    let folders = std::env::var_os("PATH").unwrap_or_default();
    let mut places = std::env::split_paths(&folders).map(|folder| folder.join("chromium-headless-shell"));
    places.find(|program| program.exists()).expect("chromium-headless-shell is installed")
}

impl Browser {
    pub async fn open(folder: &Path) -> Browser {
        Browser::open_with(folder, &[]).await
    }

    pub async fn open_with(folder: &Path, flags: &[&str]) -> Browser {
        let port = free_port();
        let mut driver =
            Program::begin(Path::new("chromedriver"), &[&format!("--port={port}")], folder.join("browser.log"));
        driver.listens(port).await;
        // Over a pipe the browser ends with its driver. Tests may run as root, who gets no sandbox.
        let profile = format!("--user-data-dir={}", folder.join("chromium").display());
        let plain =
            ["--disable-gpu", "--no-sandbox", "--remote-debugging-pipe", "--disable-dev-shm-usage", "--lang=en"];
        // A click does not wait for smooth scrolling.
        let args =
            [&plain[..], &["--force-prefers-reduced-motion", "--window-size=1280,900", &profile], flags].concat();
        let at = format!("http://127.0.0.1:{port}/session");
        let wanted = json!({
            "browserName": "chrome-headless-shell",
            "goog:chromeOptions": { "binary": headless_shell(), "args": args },
            "timeouts": { "script": crate::PATIENCE.as_millis() },
        });
        let made = call(Method::POST, &at, json!({ "capabilities": { "alwaysMatch": wanted } }))
            .await
            .expect("Chromium starts");
        Browser { session: format!("{at}/{}", made["sessionId"].as_str().expect("a session")), _driver: driver }
    }

    async fn post(&self, path: &str, body: Value) -> Result<Value, Value> {
        call(Method::POST, &format!("{}/{path}", self.session), body).await
    }

    /// A command of the DevTools protocol.
    pub async fn devtools(&self, command: &str, params: Value) -> Value {
        self.post("goog/cdp/execute", json!({ "cmd": command, "params": params })).await.expect("it is carried out")
    }

    /// Returns `None` if the expression fails, as it does while a page is loading.
    pub async fn try_value(&self, expression: &str) -> Option<Value> {
        self.post("execute/sync", json!({ "script": format!("return {expression}"), "args": [] })).await.ok()
    }

    pub async fn go(&self, url: &str) {
        self.post("url", json!({ "url": url })).await.expect("the page opens");
    }

    /// Waits until the JavaScript expression is true.
    pub async fn holds(&self, expression: &str) {
        let script = json!({ "script": format!("return {expression}"), "args": [] });
        until(expression, async || (self.post("execute/sync", script.clone()).await == Ok(json!(true))).then_some(()))
            .await;
    }

    /// Returns the value of a JavaScript expression, or of the promise that it gives.
    pub async fn value(&self, expression: &str) -> Value {
        self.post("execute/sync", json!({ "script": format!("return {expression}"), "args": [] }))
            .await
            .expect("it runs")
    }

    /// Waits for the element, and tries again if the page has just replaced it.
    async fn act(&self, selector: &str, act: &str, body: Value) {
        until(&format!("{act} on {selector}"), async || {
            let found = self.post("element", json!({ "using": "css selector", "value": selector })).await.ok()?;
            let id = found.as_object()?.values().next()?.as_str()?.to_owned();
            // The driver does not scroll to an element that is in the window but under a phone's bar of shortcuts.
            let scroll = json!({ "script": "arguments[0].scrollIntoView({ block: 'nearest' })", "args": [found] });
            self.post("execute/sync", scroll).await.ok()?;
            self.post(&format!("element/{id}/{act}"), body.clone()).await.ok()
        })
        .await;
    }

    pub async fn click(&self, selector: &str) {
        self.act(selector, "click", json!({})).await;
    }

    pub async fn key_in(&self, selector: &str, text: &str) {
        self.act(selector, "value", json!({ "text": text })).await;
    }

    /// Replaces what a field has.
    pub async fn retype(&self, selector: &str, text: &str) {
        self.act(selector, "clear", json!({})).await;
        self.key_in(selector, text).await;
    }

    /// Waits for the element, and returns its text.
    pub async fn text(&self, selector: &str) -> String {
        let script = json!({ "script": "return document.querySelector(arguments[0]).innerText", "args": [selector] });
        until(selector, async || Some(self.post("execute/sync", script.clone()).await.ok()?.as_str()?.to_owned())).await
    }

    pub async fn close(self) {
        call(Method::DELETE, &self.session, json!({})).await.expect("the browser closes");
    }
}
