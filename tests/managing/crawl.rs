//! Follows the links of the three demos in a browser as wide as a phone. On one page of each kind, axe must find
//! nothing, nothing may scroll sideways, and no label may be the key of a missing text. No page shows JSON, a UUID or
//! a file of the manual. The long run checks each page in every language. In the short run the languages take turns.

use std::collections::{BTreeSet, VecDeque};
use std::path::Path;

use harness::effort;
use sandbox::browser::Browser;
use sandbox::management::between;
use sandbox::program::{Program, binary};
use sandbox::{in_system, until};
use serde_json::json;
use web::texts::Language;

const PHONE_WIDTH: u32 = 390;
const PAGES_MAX: usize = 300;
/// These addresses lead to files, or to the operator's page with its own token.
const NOT_PAGES: [&str; 7] = ["/api/", "/ops", "/export", "format=", "/personal-data", "/coupons", "/numbers"];
const LINKS: &str = "[...document.links].filter((link) => link.origin == location.origin && !link.hasAttribute('download'))\
                     .map((link) => link.pathname + link.search)";
const VIOLATIONS: &str = "axe.run({ resultTypes: ['violations'], preload: false }).then((result) => result.violations\
                          .map((rule) => `${rule.id}: ${rule.nodes[0].html.slice(0, 200)}`))";

const MACHINE_TEXT: &str = r#"[document.body.innerText, ...[...document.querySelectorAll('textarea')].map((area) => area.value)]
    .flatMap((text) => text.match(/\{\s*"\w+":|[0-9a-f]{8}(-[0-9a-f]{4}){3}-|\w+\.md\b/g) ?? []).slice(0, 5)"#;
const TEXT_KEYS: &str = "[...document.querySelectorAll('nav a, .links a, h1, h2, thead th, button, label, summary')]\
                         .map((label) => label.textContent.trim()).filter((text) => /^[a-z]+(-[a-z]+)+$/.test(text))";

/// Pages that differ only in their query, or in a number within their path, are of one kind. Each kind of a
/// setting's parts has its own form, and so has a new partner or channel.
fn kind_of(address: &str) -> String {
    if let Some((_, part)) = address.split_once("?part=") {
        return part.replace("new", "0").replace(|letter: char| letter.is_ascii_digit(), "");
    }
    if address.ends_with("?kind=frontol") || address.starts_with("/deliveries/channel") {
        return address.to_owned();
    }
    let path = address.split('?').next().unwrap_or_default();
    let path = if path.starts_with("/catalogue/items/") { "/catalogue/items/0" } else { path };
    let parts =
        path.split('/').map(|part| if part.contains(|letter: char| letter.is_ascii_digit()) { "0" } else { part });
    Vec::from_iter(parts).join("/")
}

struct Crawl {
    browser: Browser,
    seen: BTreeSet<String>,
    findings: Vec<String>,
}

impl Crawl {
    async fn texts(&self, expression: &str) -> Vec<String> {
        serde_json::from_value(self.browser.value(expression).await).expect("a list of texts")
    }

    async fn check(&mut self, address: &str, language: &str) {
        let mut faults = self.texts(VIOLATIONS).await;
        faults.extend(self.texts(TEXT_KEYS).await.iter().map(|key| format!("{key} has no text")));
        faults.extend(self.texts(MACHINE_TEXT).await.iter().map(|text| format!("it shows {text}")));
        let width = self.browser.value("document.documentElement.scrollWidth").await;
        if width.as_u64() > Some(PHONE_WIDTH.into()) {
            faults.push(format!("it is {width} points wide"));
        }
        let status = self.browser.value("performance.getEntriesByType('navigation')[0].responseStatus").await;
        if status != 200 {
            faults.push(format!("its status is {status}"));
        }
        self.findings.extend(faults.iter().map(|fault| format!("{address} in {language}: {fault}")));
    }

    async fn visit(&mut self, at: &str, address: &str) {
        for turn in 0..effort::share(1, Language::ALL.len()) {
            let language = Language::ALL[(self.seen.len() + turn) % Language::ALL.len()].code();
            self.browser.value(&format!("document.cookie = 'language={language}; path=/'")).await;
            self.browser.go(&format!("{at}{address}")).await;
            self.check(address, language).await;
        }
    }

    async fn site(&mut self, at: &str) {
        // Only a page of the site can set the cookie of the language.
        self.browser.go(&format!("{at}/sign-in")).await;
        self.visit(at, "/sign-in").await;
        self.browser.key_in("[name=name]", "admin").await;
        self.browser.key_in("[name=password]", "openstore-demo\n").await;
        self.browser.holds("document.querySelector('.tabbar') !== null").await;

        let mut waiting = VecDeque::from(self.texts(LINKS).await);
        waiting.push_back("/search?find=milk".to_owned());
        while let Some(address) = waiting.pop_front() {
            let is_file = address.split('?').next().is_some_and(|path| path.contains('.'));
            if is_file || NOT_PAGES.iter().any(|part| address.contains(part)) || !self.seen.insert(kind_of(&address)) {
                continue;
            }
            assert!(self.seen.len() < PAGES_MAX, "{:?}", self.seen);
            self.visit(at, &address).await;
            waiting.extend(self.texts(LINKS).await);
        }
    }

    async fn demo(&mut self, product: &str, folder: &Path) {
        let temporary = format!("TMPDIR={}", folder.display());
        let program = binary("store-node").display().to_string();
        let arguments = [&temporary, &program, "demo", "--product", product, "--listen", "127.0.0.1:0"];
        let demo = Program::begin(Path::new("env"), &arguments, folder.join(format!("{product}.log")));
        let said = until("the demo runs", async || Some(demo.said()).filter(|said| said.contains("Ctrl+C"))).await;
        // The head office and the store each have a line there.
        for operations in between(&said, "Operations", "Operator's token").split_whitespace() {
            if let Some(site) = operations.strip_suffix("/ops") {
                self.site(site).await;
            }
        }
        demo.kill();
    }
}

#[test]
#[ignore = "needs Chromium, its driver, and AXE_SCRIPT, the path of axe.min.js"]
fn every_kind_of_page_is_accessible_and_fits_a_phone() {
    in_system(async {
        let axe = std::fs::read_to_string(std::env::var("AXE_SCRIPT").expect("AXE_SCRIPT is set")).expect("a script");
        let folder = tempfile::tempdir().expect("a folder");
        let browser = Browser::open(folder.path()).await;
        let phone = json!({ "width": PHONE_WIDTH, "height": 800, "deviceScaleFactor": 1, "mobile": false });
        browser.devtools("Emulation.setDeviceMetricsOverride", phone).await;
        browser.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": axe })).await;

        let mut crawl = Crawl { browser, seen: BTreeSet::new(), findings: Vec::new() };
        for product in ["store", "service", "show"] {
            crawl.demo(product, folder.path()).await;
        }
        for kind in ["/catalogue/items/0", "/stock/document", "/scales", "/tables", "/halls"] {
            assert!(crawl.seen.contains(kind), "{kind} was not reached");
        }
        assert!(crawl.findings.is_empty(), "{}", crawl.findings.join("\n"));
        crawl.browser.close().await;
    });
}
