//! Single sign-on against npm's `oidc-provider`, which is on `localhost` while our servers are on `127.0.0.1`.

mod chain;
mod lifetime;
mod sign_in;

use std::collections::BTreeMap;

use reqwest::header::{CONTENT_TYPE, COOKIE, LOCATION, ORIGIN, SET_COOKIE};
use reqwest::{Method, Url, redirect};
use sandbox::management::{between, shows, store};
use sandbox::program::{Program, free_port};
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use serde_json::{Value, json};

/// It has the characters that must be escaped in HTTP Basic.
const SECRET: &str = "Qx8~ s3cret+/:%=";
const CALLBACK: &str = "/sign-in/sso/callback";
const REDIRECTS_MAX: usize = 10;

struct TestProvider {
    program: Program,
    issuer: String,
    office: String,
    folder: tempfile::TempDir,
}

impl TestProvider {
    async fn start(office: &str) -> TestProvider {
        assert!(std::env::var_os("OIDC_PROVIDER").is_some(), "OIDC_PROVIDER is not set");
        let folder = tempfile::tempdir().expect("a folder");
        let port = free_port();
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../actors/access/tests/access/sso/provider.mjs");
        let mut program = Program::begin("node".as_ref(), &[script, &port.to_string()], folder.path().join("log"));
        program.listens(port).await;

        let provider =
            TestProvider { program, issuer: format!("http://localhost:{port}"), office: office.to_owned(), folder };
        let back = format!("{office}{CALLBACK}");
        let client = json!({ "client_id": "openstore", "client_secret": SECRET, "redirect_uris": [back] });
        provider.control(json!({ "client": client })).await;
        provider.set_groups("anna", &["admins"]).await;
        provider
    }

    /// Returns how many refreshes and refusals the provider has counted.
    async fn control(&self, changes: Value) -> Value {
        let answer = harness::http_client().post(format!("{}/control", self.issuer)).json(&changes).send().await;
        answer.unwrap_or_else(|error| panic!("{error}: {}", self.program.said())).json().await.expect("JSON")
    }

    async fn set_groups(&self, login: &str, groups: &[&str]) {
        self.control(json!({ "people": { login: { "preferred_username": login, "groups": groups } } })).await;
    }

    /// Returns the body that sets a head office up for this provider, with `changes` to the usual settings.
    fn setup(&self, changes: Value) -> Value {
        let mut settings = json!({
            "is_on": true,
            "provider_name": "Acme ID",
            "issuer": self.issuer,
            "client_id": "openstore",
            "public_url": self.office,
            "extra_parameters": "prompt=consent",
        });
        settings.as_object_mut().expect("an object").extend(changes.as_object().expect("an object").clone());
        json!({ "settings": settings, "client_secret": SECRET })
    }
}

fn usual_rules() -> Value {
    json!({ "groups": {
        "admins": { "role": "hq_admin", "stores": [] },
        "analysts": { "role": "hq_analyst", "stores": [] },
        "managers-{store}": { "role": "store_admin", "stores": [] },
    } })
}

/// A chain with the stores S1 and S2, and its provider.
struct SsoChain {
    shop: Shop,
    admin: Visitor,
    provider: TestProvider,
}

impl SsoChain {
    async fn without_setup() -> SsoChain {
        let mut shop = Shop::open_on_server().await;
        shop.chain().ensure_store(&store("S2")).await.expect("it starts");
        let admin = shop.visitor("admin").await;
        let provider = TestProvider::start(&admin.at).await;
        for code in ["S1", "S2"] {
            shows(&admin, web::forms::picker::STORE_OPTIONS, code).await;
        }
        SsoChain { shop, admin, provider }
    }

    async fn open(changes: Value) -> SsoChain {
        let chain = SsoChain::without_setup().await;
        chain.configure(changes).await;
        chain.admin.send_json(Method::PUT, "/api/v1/sso/groups", &usual_rules()).await;
        chain
    }

    async fn configure(&self, changes: Value) {
        self.admin.send_json(Method::PUT, "/api/v1/sso", &self.provider.setup(changes)).await;
    }

    async fn sign_in(&self, login: &str) -> UserAgent {
        UserAgent::signed_in(&self.admin.at, login).await
    }

    async fn refuses(&self, login: &str, cause: &str) {
        UserAgent::is_refused(&self.admin.at, login, cause).await;
    }

    async fn person(&self, subject: &str) -> Value {
        let list = self.admin.json("/api/v1/sso/people").await;
        let mut people = list["people"].as_array().expect("a list").iter();
        people.find(|person| person["subject"] == subject).cloned().unwrap_or_default()
    }
}

#[derive(Debug)]
struct AgentAnswer {
    status: u16,
    location: Option<String>,
    body: String,
}

impl AgentAnswer {
    #[track_caller]
    fn refuses_with(&self, cause: &str) {
        assert!(self.status >= 400 && self.body.contains(cause), "{cause}: {self:?}");
    }
}

/// It keeps cookies by host as a browser does, and follows a redirect only when told.
#[derive(Clone)]
struct UserAgent {
    site: String,
    cookies: BTreeMap<String, BTreeMap<String, String>>,
}

impl UserAgent {
    fn at(site: &str) -> UserAgent {
        UserAgent { site: site.to_owned(), cookies: BTreeMap::new() }
    }

    async fn send(&mut self, address: &str, form: Option<&str>) -> AgentAnswer {
        let url = Url::parse(&self.site).and_then(|site| site.join(address)).expect("an address");
        let jar = self.cookies.entry(url.host_str().expect("a host").to_owned()).or_default();
        let client = harness::http_client_builder().redirect(redirect::Policy::none()).build().expect("a client");
        let request = match form {
            Some(form) => client
                .post(url.clone())
                .header(ORIGIN, url.origin().ascii_serialization())
                .header(CONTENT_TYPE, "application/x-www-form-urlencoded")
                .body(form.to_owned()),
            None => client.get(url.clone()),
        };
        let cookies = Vec::from_iter(jar.iter().map(|(name, value)| format!("{name}={value}"))).join("; ");
        let answer = request.header(COOKIE, cookies).send().await.expect("an answer");

        for set in answer.headers().get_all(SET_COOKIE) {
            let pair = set.to_str().ok().and_then(|set| set.split(';').next()?.split_once('='));
            jar.extend(pair.map(|(name, value)| (name.to_owned(), value.to_owned())));
        }
        jar.retain(|_, value| !value.is_empty());
        let location = answer.headers().get(LOCATION).and_then(|to| url.join(to.to_str().ok()?).ok()).map(String::from);
        AgentAnswer { status: answer.status().as_u16(), location, body: answer.text().await.expect("a body") }
    }

    async fn get(&mut self, address: &str) -> AgentAnswer {
        self.send(address, None).await
    }

    async fn status(&self, path: &str) -> u16 {
        self.clone().get(path).await.status
    }

    /// Logs in at the provider, and returns the address at its own site to which it is sent back.
    async fn way_back(&mut self, login: &str) -> Result<String, AgentAnswer> {
        let mut address = "/sign-in/sso?next=/me".to_owned();
        for _ in 0..REDIRECTS_MAX {
            let form = address.contains("/interaction/").then(|| format!("login={login}"));
            let answer = self.send(&address, form.as_deref()).await;
            address = answer.location.clone().ok_or(answer)?;
            if address.starts_with(&format!("{}{CALLBACK}", self.site)) {
                return Ok(address);
            }
        }
        panic!("the redirects do not end: {address}")
    }

    async fn try_sign_in(&mut self, login: &str) -> AgentAnswer {
        match self.way_back(login).await {
            Ok(address) => self.get(&address).await,
            Err(answer) => answer,
        }
    }

    async fn signed_in(site: &str, login: &str) -> UserAgent {
        let mut agent = UserAgent::at(site);
        let answer = agent.try_sign_in(login).await;
        assert!(answer.status == 200 && answer.body.contains("url=/me"), "{login}: {answer:?}");
        agent
    }

    async fn is_refused(site: &str, login: &str, cause: &str) {
        let mut agent = UserAgent::at(site);
        agent.try_sign_in(login).await.refuses_with(cause);
        assert_eq!(agent.status("/me").await, 303, "{cause}");
    }

    async fn issue_token(&mut self, form: &str) -> String {
        let page = self.send("/users/tokens", Some(form)).await.body;
        format!("os_{}", &between(&page, "os_", "<")[..64])
    }

    async fn comes_to(&self, path: &str, status: u16) {
        sandbox::until(&format!("{path} answers {status}"), async || (self.status(path).await == status).then_some(()))
            .await;
    }
}
