//! The pages of a store server over HTTP: who may see them, what they show, and what their forms do.

mod days;
mod pounds;
mod reports;
mod states;

use std::collections::BTreeMap;
use std::time::Duration;

use demo::chain::{Chain, ChainOptions};
use devices::label_scale::{self, LabelScaleTiming, ScaleTransport};
use domain::ids::{ItemCode, StoreId};
use domain::money::Money;
use domain::vat::VatRate;
use emulators::label_scale::{LabelScaleHandle, LabelScaleKind, LabelScaleSettings};
use link::settings::LinkSettings;
use machine::nodes::{self, ServerNode};
use messages::v1::catalogue::{BarcodeKind, BarcodeRule, Item, Unit};
use reqwest::header::{COOKIE, LOCATION, ORIGIN, SET_COOKIE};
use reqwest::{Client, Method, RequestBuilder, StatusCode, redirect};
use runtime::clock::Clock;
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use sandbox::{eventually, in_system, labels_known};
use scales::keeper::ScaleSettings;
use scales::rights::OperateScales;
use web::ops::OpsToken;
use web::rights::Role;
use web::site::Site;

const PASSWORD: &str = "correct horse battery";
const PATIENCE: Duration = Duration::from_secs(60);

struct Store {
    chain: Chain,
    store: StoreId,
    device: LabelScaleHandle,
    at: String,
    browser: Client,
    site: Site,
    _folder: tempfile::TempDir,
}

fn item(number: u32, name: &str, price: i64) -> Item {
    let code = ItemCode(format!("W {number}"));
    Item {
        unit: Unit::Kilogram,
        plu: Some(number),
        barcodes: vec!["4600000000015".to_owned()],
        ..Item::new(code, name.to_owned(), Money::from_minor(price), VatRate::percent(10))
    }
}

impl Store {
    async fn open(clock: Clock) -> Store {
        let device = LabelScaleHandle::new(LabelScaleKind::ShtrihPrint, LabelScaleSettings::default());
        Store::with_scale(clock, device, "shtrih-print", ScaleTransport::Datagram).await
    }

    async fn with_scale(clock: Clock, device: LabelScaleHandle, protocol: &str, wire: ScaleTransport) -> Store {
        let folder = tempfile::tempdir().expect("a folder");
        let store = StoreId::new("S1").expect("a code");
        let mut options = ChainOptions::new(folder.path().to_owned(), clock.clone());
        let scale = ScaleSettings {
            name: "deli".to_owned(),
            department: String::new(),
            protocol: label_scale::find(protocol).expect("it is spoken"),
            address: "memory".to_owned(),
            connector: device.connector(wire),
            password: None,
            articles_per_second_max: None,
            timing: LabelScaleTiming::default(),
        };
        options.admin_password = Some(PASSWORD.to_owned());
        options.scales = BTreeMap::from([(store.clone(), vec![scale])]);
        let mut chain = Chain::start(options).await.expect("a chain");
        chain.ensure_store(&store).await.expect("a store");
        let prefix = "22".to_owned();
        let kind = BarcodeKind::Weight;
        let rule = BarcodeRule { prefix, length: 13, item: [2, 5], value: [7, 5], decimals: 3, kind };
        chain.put_barcode_rule(rule).await.expect("a rule");
        chain.put_items(vec![item(1, "Cheese <Old> & \"good\"", 10_000), item(2, "Ham", 20_000)]).await.expect("goods");
        let server: ServerNode = chain.store(&store).expect("it runs").clone();
        access::sign_in::first(&server.database, Role::StoreAdmin, Some(PASSWORD)).await.expect("an admin");
        for role in Role::ALL {
            let made = access::sign_in::put(&server.database, role.as_str(), role, PASSWORD).await;
            made.expect("a person");
        }
        let site = server.site.clone();
        let address = nodes::serve_store("127.0.0.1:0", &LinkSettings::default(), &server, OpsToken::random(), false)
            .await
            .expect("it listens");
        let browser = harness::http_client_builder().redirect(redirect::Policy::none()).build().expect("a client");
        Store { chain, store, device, at: format!("http://{address}"), browser, site, _folder: folder }
    }

    fn ask(&self, method: Method, path: &str, session: &str) -> RequestBuilder {
        let request = self.browser.request(method, format!("{}{path}", self.at));
        request.header(COOKIE, session).header(ORIGIN, &self.at)
    }

    async fn sign_in(&self, name: &str) -> String {
        let form = format!("name={name}&password={}&next=/", PASSWORD.replace(' ', "+"));
        let request = self.post("/sign-in", "", &form).send().await.expect("an answer");
        let set = request.headers().get(SET_COOKIE).expect("a session").to_str().expect("text");
        set.split(';').next().expect("a cookie").to_owned()
    }

    /// Point the browser at the head office from now on, and sign in there.
    async fn go_to_hq(&mut self) -> String {
        self.at = format!("http://{}", self.chain.hq().expect("a head office").addr());
        self.sign_in("admin").await
    }

    fn post(&self, path: &str, session: &str, form: &str) -> RequestBuilder {
        let request = self.ask(Method::POST, path, session);
        request.header("content-type", "application/x-www-form-urlencoded").body(form.to_owned())
    }

    async fn page(&self, path: &str, session: &str) -> String {
        let answer = self.ask(Method::GET, path, session).send().await.expect("an answer");
        assert_eq!(answer.status(), StatusCode::OK, "{path}");
        answer.text().await.expect("a page")
    }

    async fn says(&self, expected: &str) {
        let mut shop = self.chain.store(&self.store).expect("a store").shop.clone();
        let reached = shop.wait_for(|now| now.coherence.to_string() == expected);
        assert!(tokio::time::timeout(PATIENCE, reached).await.is_ok(), "{expected}");
    }
}

#[test]
#[ignore = "slow"]
fn every_page_of_a_store_asks_who_comes_and_what_they_may() {
    in_system(async {
        let store = Store::open(Clock::system()).await;
        let mut sessions = Vec::new();
        for role in Role::ALL {
            sessions.push((role, store.sign_in(role.as_str()).await));
        }
        let mut open = Vec::new();
        for route in store.site.routes() {
            let method: Method = route.method.parse().expect("a method");
            let path = route.path.replace("{name}", "deli").replace("{plu}", "1");
            let Some(right) = route.right else {
                open.push(format!("{method} {path}"));
                continue;
            };
            let nobody = store.ask(method.clone(), &path, "").send().await.expect("an answer");
            let to = nobody.headers().get(LOCATION).map(|to| to.to_str().expect("text").to_owned());
            let is_told = path.starts_with("/api/") && nobody.status() == StatusCode::UNAUTHORIZED;
            assert!(is_told || to.unwrap_or_default().starts_with("/sign-in?next="), "{method} {path}");
            for (role, session) in &sessions {
                let answer = store.ask(method.clone(), &path, session).send().await.expect("an answer");
                // Who may not see the home page is led to the first page that they may see.
                let is_led_away = path == "/" && !role.may(right) && answer.status() == StatusCode::SEE_OTHER;
                assert_eq!(
                    answer.status() != StatusCode::FORBIDDEN && !is_led_away,
                    role.may(right),
                    "{method} {path} as {role}"
                );
            }
        }
        let for_provider = Vec::from_iter(open.extract_if(.., |route| route.contains(" /sign-in/sso")));
        assert_eq!(for_provider, ["GET /sign-in/sso", "GET /sign-in/sso/callback"]);
        assert_eq!(
            open,
            [
                "GET /sign-in",
                "POST /sign-in",
                "POST /sign-out",
                "POST /language",
                // Exchange partners, who send their own user and password.
                "GET /SET-ERPIntegration/{service}",
                "POST /SET-ERPIntegration/{service}",
                "GET /SET-ERPIntegration/SET/{service}",
                "POST /SET-ERPIntegration/SET/{service}",
                "GET /exchange/commerceml",
                "POST /exchange/commerceml",
                "GET /api/openapi.json"
            ]
        );
        assert_eq!(store.site.rights, hq_node::rights::all(), "a store knows the head office's rights too");
        assert!(Role::StoreAdmin.may(OperateScales) && !Role::HqAnalyst.may(OperateScales));
        let (_, analyst) = &sessions[0];
        let read =
            store.ask(Method::GET, "/scales/deli/articles/1?read=true", analyst).send().await.expect("an answer");
        assert_eq!(read.status(), StatusCode::FORBIDDEN, "only who operates scales lets a scale be asked");
        store.chain.stop().await;
    });
}

#[test]
fn a_store_administrator_sees_scales_prints_labels_and_hangs_them() {
    in_system(async {
        let store = Store::open(Clock::system()).await;
        let session = store.sign_in("admin").await;
        store.says("tills 0/0, scales 1/1, labels 0/0").await;
        assert!(store.page("/", &session).await.contains("Everything shows the same prices"));
        let page = store.page("/scales/deli/goods", &session).await;
        assert!(page.contains("Cheese &#60;Old&#62; &#38; &#34;good&#34;") && page.contains("on the scale"), "{page}");
        let label = store.page("/scales/deli/articles/1/label.svg", &session).await;
        assert!(label.starts_with("<svg") && label.contains("&lt;Old&gt; &amp;") && label.contains("50.00"), "{label}");
        assert!(store.page("/scales/deli/articles/1?read=true", &session).await.contains("100.00"));

        // The scale is cleared and loaded again.
        let done = store.post("/scales/deli", &session, "do=clear").send().await.expect("an answer");
        assert_eq!(done.status(), StatusCode::SEE_OTHER);
        eventually("the scale is empty", PATIENCE, async || (store.device.count() == 0).then_some(())).await;
        assert!(store.page("/scales/deli?done=clear", &session).await.contains("stays empty until it is loaded"));
        store.post("/scales/deli", &session, "do=load").send().await.expect("an answer");
        eventually("the scale is loaded", PATIENCE, async || (store.device.count() == 2).then_some(())).await;
        let strange = store.post("/scales/deli", &session, "do=dance").send().await.expect("an answer");
        assert_eq!(strange.status(), StatusCode::BAD_REQUEST);
        assert!(strange.text().await.expect("a page").contains("<summary>Clear the scale</summary>"));

        // A price changes: its label is printed and hung. Changes after the sheet was drawn do not count as hung.
        labels_known(&store.chain, &store.store).await;
        store.chain.put_items(vec![item(1, "Cheese", 11_000)]).await.expect("goods");
        store.says("tills 0/0, scales 1/1, labels 0/1").await;
        let next = store.ask(Method::GET, "/labels/next", &session).send().await.expect("an answer");
        let sheet = next.headers()[LOCATION].to_str().expect("text").to_owned();
        let query = sheet.split_once('?').expect("a sheet says what it is").1.to_owned();
        assert!(store.page(&sheet, &session).await.contains("<summary>Labels replaced</summary>"));
        assert!(store.page("/labels", &session).await.contains("1 label to replace."));
        let drawn = store.page(&format!("/labels/sheet.svg?{query}"), &session).await;
        assert!(drawn.contains("110.00") && drawn.contains("W 1"), "{drawn}");
        store.chain.put_items(vec![item(1, "Cheese", 12_000)]).await.expect("goods");
        store.says("tills 0/0, scales 1/1, labels 0/1").await;
        eventually("the old sheet is refused", PATIENCE, async || {
            let old = store.ask(Method::GET, &format!("/labels/sheet.svg?{query}"), &session).send();
            (old.await.expect("an answer").status() != StatusCode::OK).then_some(())
        })
        .await;
        let stale = store.post("/labels", &session, &query).send().await.expect("an answer");
        assert_eq!(stale.status(), StatusCode::CONFLICT);
        assert!(stale.text().await.expect("a page").contains("changed after this sheet was printed"));
        assert!(store.page("/labels", &session).await.contains("W 1"), "the old sheet hangs no new price");
        let next = store.ask(Method::GET, "/labels/next", &session).send().await.expect("an answer");
        let query = next.headers()[LOCATION].to_str().expect("text").split_once('?').expect("a sheet").1.to_owned();
        let hung = store.post("/labels", &session, &query).send().await.expect("an answer");
        assert_eq!(hung.status(), StatusCode::SEE_OTHER);
        store.says("tills 0/0, scales 1/1, labels 0/0").await;
        store.chain.stop().await;
    });
}

#[test]
fn a_new_store_says_that_it_has_no_prices() {
    in_system(async {
        let mut shop = Shop::empty(async |_| {}).await;
        let store = shop.store.clone();
        shop.chain().ensure_store(&store).await.expect("a store");
        let server = shop.chain().store(&store).expect("it runs").clone();
        access::sign_in::put(&server.database, "manager", Role::StoreAdmin, PASSWORD).await.expect("a person");
        let address = nodes::serve_store("127.0.0.1:0", &LinkSettings::default(), &server, OpsToken::random(), false)
            .await
            .expect("it listens");
        let manager = Visitor::sign_in(&format!("http://{address}"), "manager", PASSWORD).await.expect("a session");
        let says_so = async || manager.page("/").await.contains("The store has no prices yet").then_some(());
        eventually("the notice", PATIENCE, says_so).await;
        shop.close().await;
    });
}
