//! Every kind of page is accessible and fits, in three languages and four sizes.

use domain::ids::TillId;
use sandbox::in_system;
use sandbox::process_shop::{Counter, ProcessShop};
use sandbox::program::free_port;
use sandbox::terminal::{BEER, COFFEE, MILK};
use sandbox::touch::{MISFITS, ScreenSize, TILL_SIZE, Tablet, VIOLATIONS};
use serde_json::json;

const SIZES: [ScreenSize; 5] = [
    ScreenSize { width: 800, height: 480 },
    ScreenSize { width: 1024, height: 600 },
    ScreenSize { width: 768, height: 1024 },
    ScreenSize { width: 390, height: 844 },
    TILL_SIZE,
];

/// A tap must not come before the page is drawn in its last size.
const NEXT_PAINT: &str = "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))";

struct Inspection {
    tablet: Tablet,
    pages: usize,
    findings: Vec<String>,
}

impl Inspection {
    /// axe takes a while, so the short run lets it see each page in one size, which changes from page to page.
    async fn check(&mut self, page: &str, selector: &str) {
        let browser = &self.tablet.browser;
        browser.holds(&format!("document.querySelector({}) !== null", json!(selector))).await;
        self.pages += 1;
        for (place, size) in SIZES.into_iter().enumerate() {
            self.tablet.resize(size).await;
            let is_for_axe = harness::effort::is_long() || place == self.pages % SIZES.len();
            for check in [MISFITS].into_iter().chain(is_for_axe.then_some(VIOLATIONS)) {
                let faults: Vec<String> = serde_json::from_value(browser.value(check).await).unwrap();
                self.findings.extend(faults.iter().map(|fault| format!("{page} at {size:?}: {fault}")));
            }
        }
        browser.value(NEXT_PAINT).await;
    }
}

#[test]
#[ignore = "needs Chromium, its driver, and AXE_SCRIPT, the path of axe.min.js"]
fn every_kind_of_touch_page_is_accessible_and_fits() {
    in_system(async {
        let axe = std::fs::read_to_string(std::env::var("AXE_SCRIPT").expect("AXE_SCRIPT is set")).unwrap();
        let shop = ProcessShop::prepare();
        let _running = shop.start().await;
        let tablet = Tablet::switch_on().await;
        tablet.browser.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": axe })).await;
        let mut inspection = Inspection { tablet, pages: 0, findings: Vec::new() };

        for (number, language) in (1..).map(TillId).zip(harness::effort::some_of(&["en", "ru", "uk"], 1)) {
            let counter = Counter { language, ..shop.counter_with_card(number).await };
            let port = free_port();
            let _till = shop.touch_till(&counter, port, None).await;
            let link = |role| {
                format!(
                    "http://127.0.0.1:{port}/?code={}",
                    shop.screen_command(number, &["pair", role]).unwrap().trim()
                )
            };
            let page = |name| format!("{name} in {language}");

            inspection.tablet.pair(&link("till")).await;
            inspection.check(&page("signing on"), ".people .choice").await;
            inspection.tablet.fill_in(&["1", "1111", "5000"]).await;
            inspection.tablet.spot_of(".who").await;
            inspection.tablet.scan(&format!("{MILK}\n{COFFEE}")).await;
            inspection.check(&page("the sale"), "li + .chosen").await;
            inspection.tablet.scan("5012345678900").await;
            inspection.check(&page("an unknown barcode"), ".group-choices").await;
            inspection.tablet.tap(".answers .btn").await;
            inspection.tablet.tap(".field").await;
            inspection.check(&page("the search"), ".keyboard").await;
            inspection.tablet.tap_all(&[".answers .btn", ".person"]).await;
            inspection.check(&page("the customers"), ".customers").await;
            inspection.tablet.press(["F2".to_owned()]).await;
            inspection.check(&page("a new customer"), ".sheet:not(:has(.customers))").await;
            inspection.tablet.press(["Escape".to_owned()]).await;
            inspection.tablet.tap(".go").await;
            inspection.check(&page("the payment"), ".tenders").await;
            inspection.tablet.tap(".quick .btn:last-child").await;
            inspection.check(&page("the change"), ".ask .figure").await;
            inspection.tablet.tap(".bar nav button:nth-child(3)").await;
            inspection.check(&page("the receipts"), ".found [aria-current]").await;
            inspection.tablet.press(["F8".to_owned()]).await;
            inspection.tablet.tap(".sold button").await;
            inspection.check(&page("the refund"), ".taken").await;
            inspection.tablet.press(["Escape".to_owned()]).await;
            inspection.tablet.tap(".bar nav button:last-child").await;
            inspection.check(&page("the menu"), ".task").await;
            inspection.tablet.press(["4".to_owned()]).await;
            inspection.check(&page("the count"), ".counting").await;
            inspection.tablet.key_in("5000").await;
            inspection.tablet.tap(".go").await;
            inspection.check(&page("the closing"), ".closing .choice").await;
            inspection.tablet.tap(".bar nav button").await;

            inspection.tablet.pair(&link("self-checkout")).await;
            inspection.tablet.spot_of(".pair .btn").await;
            inspection.tablet.scan(BEER).await;
            inspection.check(&page("the self-checkout"), ".kiosk .notice").await;
            inspection.tablet.pair(&link("attendant")).await;
            inspection.check(&page("the attendant"), "[data-decision]").await;
            inspection.tablet.pair(&link("display")).await;
            inspection.check(&page("the display"), ".newest").await;
        }
        assert!(inspection.findings.is_empty(), "{}", inspection.findings.join("\n"));
        inspection.tablet.switch_off().await;
    });
}
