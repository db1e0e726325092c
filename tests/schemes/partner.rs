//! A chain with third-party back-offices at its head office and at its store: an outage, and the exchange's pages.

use std::fs;
use std::path::Path;

use demo::chain::{Chain, ChainOptions, HQ};
use demo::replay::runner::Runner;
use domain::ids::StoreId;
use link::settings::LinkSettings;
use machine::nodes::serve_store;
use program::settings::ConfigSections;
use reqwest::header::{ACCEPT_LANGUAGE, CONTENT_TYPE, COOKIE, ORIGIN, SET_COOKIE};
use reqwest::{Client, Response, StatusCode, redirect};
use runtime::clock::Clock;
use sandbox::{FIXTURE, PATIENCE, eventually, in_system, parse};
use serde_json::json;
use web::ops::OpsToken;
use web::rights::Role;

use super::{delivered, reports, totals};

const NODES: [&str; 2] = [HQ, "S1"];
const PASSWORD: &str = "a-long-password";
const JOURNAL: &str = "/exchange/journal?partner=erp";

pub(super) struct Browser {
    client: Client,
    at: String,
    session: String,
    language: &'static str,
}

impl Browser {
    pub(super) async fn sign_in(at: String, name: &str, password: &str) -> Browser {
        let client = harness::http_client_builder()
            .redirect(redirect::Policy::none())
            .timeout(PATIENCE)
            .build()
            .expect("a client");
        let browser = Browser { client, at, session: String::new(), language: "en" };
        let answer = browser.post("/sign-in", &format!("name={name}&password={password}")).await;
        let cookie = answer.headers().get(SET_COOKIE).expect("the password is accepted").to_str().expect("text");
        Browser { session: cookie.split(';').next().expect("a cookie").to_owned(), ..browser }
    }

    async fn post(&self, path: &str, form: &str) -> Response {
        let request = self.client.post(format!("{}{path}", self.at)).header(COOKIE, &self.session);
        let request = request.header(ORIGIN, &self.at).header(CONTENT_TYPE, "application/x-www-form-urlencoded");
        request.body(form.to_owned()).send().await.expect("an answer")
    }

    async fn get(&self, path: &str) -> Response {
        let request = self.client.get(format!("{}{path}", self.at)).header(COOKIE, &self.session);
        request.header(ACCEPT_LANGUAGE, self.language).send().await.expect("an answer")
    }

    /// The page, once it has `text`.
    async fn shows(&self, path: &str, text: &str) -> String {
        eventually(text, PATIENCE, async || self.get(path).await.text().await.ok().filter(|page| page.contains(text)))
            .await
    }
}

/// The first link of `page` that starts with `path`.
fn link(page: &str, path: &str) -> String {
    page.split('"').find(|part| part.starts_with(path)).expect("a link").replace("&#38;", "&")
}

/// The administrators of the head office and of the store.
async fn browsers(chain: &Chain) -> [Browser; 2] {
    let store = chain.store(&StoreId::new("S1").expect("a code")).expect("it runs");
    access::sign_in::first(&store.database, Role::StoreAdmin, Some(PASSWORD)).await.expect("an administrator");
    let at = serve_store("127.0.0.1:0", &LinkSettings::default(), store, OpsToken::random(), false).await;
    [
        Browser::sign_in(chain.hq().expect("it runs").pages_url(), "admin", PASSWORD).await,
        Browser::sign_in(format!("http://{}", at.expect("it listens")), "admin", PASSWORD).await,
    ]
}

/// Each node exchanges through `in` and `out` in a folder of its name. One bag is sold.
async fn open(folder: &Path, every_s: u64) -> Runner {
    let mut options = ChainOptions::new(folder.join("data"), Clock::by_hand(parse(FIXTURE)[0].at));
    options.admin_password = Some(PASSWORD.to_owned());
    for node in NODES {
        let [from, to] = ["in", "out"].map(|inner| folder.join(node).join(inner));
        [&from, &to].iter().try_for_each(fs::create_dir_all).expect("folders");
        let erp =
            json!({ "format": "frontol", "from": from, "to": to, "every_s": every_s, "poll_s": 1, "settle_ms": 0 });
        let settings: exchange::settings::ExchangeSettings =
            serde_json::from_value(json!({ "erp": erp })).expect("settings");
        options.sections.insert(node.to_owned(), ConfigSections::default().with(settings));
    }
    let mut runner = Runner::new(Chain::start(options).await.expect("a chain"), false);
    play(&mut runner, &format!("{FIXTURE}{}", bags(1, "01T09:05"))).await;
    runner
}

/// A sale of `count` bags at 7.00, on a day of June.
fn bags(count: u32, at: &str) -> String {
    let sale = json!({
        "do": "receipt", "store": "S1", "till": 1, "at": format!("2026-06-{at}:00+03:00"),
        "lines": [{ "code": "BAG", "quantity": count.to_string() }],
        "tenders": [{ "tender": "cash", "amount": format!("{}.00", 7 * count) }],
    });
    format!("{sale}\n")
}

async fn play(runner: &mut Runner, script: &str) {
    let mut results = Vec::new();
    let summary = runner.run(&parse(script), &mut results, |_| {}).await.expect("no node fails");
    assert!(summary.all_met(), "{}", String::from_utf8_lossy(&results));
}

#[test]
#[ignore = "slow"]
fn a_third_party_that_is_away_for_a_day_gets_everything_once() {
    const NIGHT: &str = r#"{"do":"close_shift","counted":"5042.00"}
{"do":"crash","node":"hq"}
{"do":"crash","node":"store"}
{"do":"open_shift","at":"2026-06-02T09:00:00+03:00","operator":"1","pin":"1111","float":"5000.00"}
"#;
    let folder = tempfile::tempdir().unwrap();
    let shares = NODES.map(|node| folder.path().join(node).join("out"));
    in_system(async {
        let mut runner = open(folder.path(), 1).await;
        let admins = browsers(runner.chain()).await;
        for (share, browser) in shares.iter().zip(&admins) {
            browser.shows(JOURNAL, ">done<").await;
            assert_eq!(delivered(share, 1).await, ["7.00"]);
            // It takes its files, and then its network share is gone.
            reports(share).try_for_each(fs::remove_file).unwrap();
            fs::rename(share, share.with_extension("away")).unwrap();
        }
        play(&mut runner, &bags(2, "01T12:00")).await;
        for browser in admins {
            browser.shows("/exchange", ">failing<").await;
            browser.shows(JOURNAL, "/out: No such file").await;
        }
        play(&mut runner, &[&bags(3, "01T20:00"), NIGHT, &bags(4, "02T10:00")].concat()).await;
        for share in &shares {
            fs::rename(share.with_extension("away"), share).unwrap();
        }
        play(&mut runner, &bags(5, "02T12:00")).await;
        for (share, browser) in shares.iter().zip(browsers(runner.chain()).await) {
            delivered(share, 4).await;
            browser.shows("/exchange", ">working<").await;
            assert_eq!(delivered(share, 4).await, ["14.00", "21.00", "28.00", "35.00"]);
        }
        runner.into_chain().stop().await;
    });
}

#[test]
fn the_pages_run_the_exchange_show_what_was_sent_and_send_a_period_again() {
    let folder = tempfile::tempdir().unwrap();
    in_system(async {
        let mut runner = open(folder.path(), 0).await;
        for (node, mut browser) in NODES.into_iter().zip(browsers(runner.chain()).await) {
            let out = folder.path().join(node).join("out");
            browser.shows("/exchange", "nothing exchanged yet").await;
            assert_eq!(browser.post(JOURNAL, "do=run").await.status(), StatusCode::SEE_OTHER);
            let journal = browser.shows(JOURNAL, ">done<").await;
            let entry = browser.shows(&link(&journal, "/exchange/entry"), "Download").await;
            let file = browser.get(&link(&entry, "/exchange/file")).await.bytes().await.unwrap();
            assert_eq!(totals(&String::from_utf8_lossy(&file)), ["7.00"]);
            assert_eq!(file, fs::read(reports(&out).next().unwrap()).unwrap());

            for (period, reason) in [
                ("from=2026-06-02&to=2026-06-01", "The last day is before the first"),
                ("from=2026-02-30&to=2026-06-01", "is not a date"),
                ("from=2026-06-01", "it is empty"),
            ] {
                let answer = browser.post(JOURNAL, &format!("do=resend&{period}")).await;
                assert_eq!(answer.status(), StatusCode::BAD_REQUEST);
                assert!(answer.text().await.unwrap().contains(reason), "{period}");
            }
            browser.post(JOURNAL, "do=resend&from=2026-06-01&to=2026-06-01&store=S1").await;
            assert_eq!(delivered(&out, 2).await, ["7.00", "7.00"]);

            fs::remove_dir_all(&out).unwrap();
            fs::write(&out, "").unwrap();
            browser.post(JOURNAL, "do=resend&from=2026-05-31&to=2026-06-01").await;
            let stuck = link(&browser.shows(JOURNAL, ">failing<").await, "/exchange/entry");
            let skip = link(&browser.shows(&stuck, "Skip them?").await, &format!("{JOURNAL}&"));
            assert_eq!(browser.post(&skip, "do=skip").await.status(), StatusCode::SEE_OTHER);
            browser.shows(&stuck, "skipped by admin").await;
            for (language, text) in
                [("en", "Repeated export"), ("ru", "Повторная выгрузка"), ("uk", "Повторне вивантаження")]
            {
                browser.language = language;
                browser.shows(JOURNAL, text).await;
            }
            for path in ["journal?partner=other", "entry?partner=erp&number=999", "file?partner=erp&number=-1"] {
                assert_eq!(browser.get(&format!("/exchange/{path}")).await.status(), StatusCode::NOT_FOUND, "{path}");
            }
        }
        runner.into_chain().stop().await;
    });
}

#[test]
fn an_open_journal_shows_an_import_and_its_oddities_to_those_with_the_right() {
    let folder = tempfile::tempdir().unwrap();
    in_system(async {
        let mut runner = open(folder.path(), 0).await;
        let [browser, _] = browsers(runner.chain()).await;
        let mut live = browser.get("/exchange/live?partner=erp").await;
        let goods = "##@@&&\n#\n$$$ADDQUANTITY\nMILK;;Milk;;91.00;\nBREAD;;Bread;;<b>free</b>;\n";
        fs::write(folder.path().join("hq/in/goods.txt"), goods).unwrap();
        fs::write(folder.path().join("hq/in/goods-flag.txt"), "").unwrap();
        let mut events = String::new();
        while !events.contains(">done<") {
            events += &String::from_utf8_lossy(&live.chunk().await.unwrap().unwrap());
        }
        drop(live);
        let entry = link(&browser.shows(JOURNAL, "goods.txt").await, "/exchange/entry");
        let page = browser.shows(&entry, "Oddities").await;
        assert!(page.contains("<th scope=\"row\">5</th>") && page.contains("&#60;b&#62;free"), "{page}");
        fs::write(folder.path().join("hq/in/junk.txt"), "junk\n").unwrap();
        assert!(browser.shows("/exchange", ">failing<").await.contains("junk.txt: line 1"));

        let hq = runner.chain().hq().unwrap();
        access::sign_in::put(hq.database(), "analyst", Role::HqAnalyst, PASSWORD).await.unwrap();
        let analyst = Browser::sign_in(hq.pages_url(), "analyst", PASSWORD).await;
        assert_eq!(analyst.get(&entry).await.status(), StatusCode::FORBIDDEN);
        assert_eq!(analyst.post(JOURNAL, "do=run").await.status(), StatusCode::FORBIDDEN);
        runner.into_chain().stop().await;
    });
}
