//! A tablet at a till: a real Chromium that gets touch events, and keys from a scanner.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::PATIENCE;
use crate::browser::Browser;

/// The page for counting the drawer has its keypad here.
const COUNT_SIDE: &str = "body:has(.counting, .people) .side";
const POLL_INTERVAL: Duration = Duration::from_millis(25);

#[derive(Clone, Copy, Debug)]
pub struct ScreenSize {
    pub width: u32,
    pub height: u32,
}

pub const TILL_SIZE: ScreenSize = ScreenSize { width: 1280, height: 800 };

/// This expression lists what axe finds, once its script is on the page.
pub const VIOLATIONS: &str = "axe.run({ resultTypes: ['violations'], preload: false }).then((result) => result.violations\
                          .map((rule) => `${rule.id}: ${rule.nodes[0].html.slice(0, 200)}`))";

/// This one lists what is too small or cut off. The keys of a keyboard may be narrower than a finger, as on any tablet.
pub const MISFITS: &str = "[...document.querySelectorAll('button, a, input')].filter((it) => it.checkVisibility())
    .filter((it) => {
        const box = it.getBoundingClientRect();
        const isSmall = box.height < 47.5 || (box.width < 47.5 && !it.closest('.keyboard'));
        return isSmall || (it.scrollWidth > it.clientWidth + 2 && !it.matches('.choice, .tile'));
    })
    .map((it) => `${it.textContent} does not fit`)
    .concat(document.documentElement.scrollWidth > innerWidth ? ['the page is too wide'] : [])
    .concat(document.body.innerText.match(/\\b(tap|touch)-[a-z-]+/g) ?? [])";

pub struct Tablet {
    pub browser: Browser,
    _folder: TempDir,
}

impl Tablet {
    pub async fn switch_on() -> Tablet {
        Tablet::switch_on_with(&[]).await
    }

    pub async fn switch_on_with(flags: &[&str]) -> Tablet {
        let folder = tempfile::tempdir().expect("a folder");
        let browser = Browser::open_with(folder.path(), flags).await;
        browser.devtools("Emulation.setTouchEmulationEnabled", json!({ "enabled": true })).await;
        browser.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": include_str!("touch.js") })).await;
        let tablet = Tablet { browser, _folder: folder };
        tablet.resize(TILL_SIZE).await;
        tablet
    }

    pub async fn resize(&self, ScreenSize { width, height }: ScreenSize) {
        let metrics = json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": false });
        self.browser.devtools("Emulation.setDeviceMetricsOverride", metrics).await;
    }

    /// Follows the link of a pairing code, and waits for the till's first page.
    pub async fn pair(&self, link: &str) {
        self.browser.go(link).await;
        self.tap("Pair").await;
        self.browser.holds("document.querySelector('#screen > *') !== null").await;
    }

    /// Waits until the button can be tapped. `label` is the beginning of its text, or a selector that begins with a dot.
    pub async fn spot_of(&self, label: &str) -> Value {
        let find = format!("spotOf({})", json!(label));
        let look = async || match self.browser.try_value(&find).await {
            Some(spot) if spot.is_object() => Ok(spot),
            why => Err(why.unwrap_or_default().to_string()),
        };
        harness::eventually(&format!("the button {label}"), PATIENCE, POLL_INTERVAL, look).await
    }

    pub async fn touch(&self, spot: &Value) {
        self.browser.devtools("Input.dispatchTouchEvent", json!({ "type": "touchStart", "touchPoints": [spot] })).await;
        self.browser.devtools("Input.dispatchTouchEvent", json!({ "type": "touchEnd", "touchPoints": [] })).await;
    }

    pub async fn tap(&self, label: &str) {
        self.touch(&self.spot_of(label).await).await;
    }

    pub async fn tap_all(&self, labels: &[&str]) {
        for label in labels {
            self.tap(label).await;
        }
    }

    /// Taps the keys of the page's own keypad or keyboard.
    pub async fn key_in(&self, text: &str) {
        for key in text.chars() {
            let button = format!("[data-tap='{{\"type\":\"{key}\"}}']");
            self.tap(&format!(".goods {button}, .cash {button}, {COUNT_SIDE} {button}")).await;
        }
    }

    /// Keys each answer into a form, and goes on to the next field.
    pub async fn fill_in(&self, answers: &[&str]) {
        for answer in answers {
            self.key_in(answer).await;
            self.tap(&format!(".answers .dark, {COUNT_SIDE} footer > :last-child")).await;
        }
    }

    /// Presses keys a millisecond apart, wherever the focus is.
    pub async fn press(&self, keys: impl IntoIterator<Item = String>) {
        // A busy machine cannot send keys as fast as they are stamped, so the page's short timers wait for the last.
        self.browser.value("holdTimers()").await;
        let began = SystemTime::now().duration_since(UNIX_EPOCH).expect("a time after 1970").as_secs_f64();
        for (place, key) in (0_u32..).zip(keys) {
            let text = if key == "Enter" { "\r" } else { "" };
            let stroke =
                json!({ "type": "keyDown", "key": key, "text": text, "timestamp": began + f64::from(place) / 1e3 });
            self.browser.devtools("Input.dispatchKeyEvent", stroke).await;
        }
        self.browser.value("releaseTimers()").await;
    }

    /// Types a code as a keyboard scanner does. A line feed in it ends one code and begins the next.
    pub async fn scan(&self, code: &str) {
        let keys = |code: &str| Vec::from_iter(code.chars().map(String::from).chain(["Enter".to_owned()]));
        self.press(code.lines().flat_map(keys)).await;
    }

    /// Returns what a person can read, with single spaces between the words.
    pub async fn text(&self) -> String {
        let text = self.browser.try_value("document.body.innerText").await.unwrap_or_default();
        Vec::from_iter(text.as_str().unwrap_or_default().split_whitespace()).join(" ")
    }

    pub async fn shows(&self, text: &str) {
        self.waits_for(text, |shown| shown.contains(text)).await;
    }

    pub async fn hides(&self, text: &str) {
        self.waits_for(&format!("no {text}"), |shown| !shown.contains(text)).await;
    }

    /// Returns the text of the first page that `is_wanted`.
    pub async fn waits_for(&self, what: &str, is_wanted: impl Fn(&str) -> bool) -> String {
        let look = async || {
            let shown = self.text().await;
            if is_wanted(&shown) { Ok(shown) } else { Err(shown) }
        };
        harness::eventually(what, PATIENCE, POLL_INTERVAL, look).await
    }

    pub async fn switch_off(self) {
        self.browser.close().await;
    }
}
