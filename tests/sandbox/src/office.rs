//! A head office without stores that runs on the test's own thread, and the requests of machines and people to it.

use std::fmt::Display;
use std::path::Path;
use std::time::Duration;

use db::scratch;
use hq_node::node::HqNode;
use hq_node::settings::HqSettings;
use program::hq_location::DATABASE_FILE;
use reqwest::header::LOCATION;
use reqwest::{Client, Method, RequestBuilder, StatusCode};
use runtime::clock::Clock;
use serde_json::Value;
use tempfile::TempDir;
use web::authentication::ApiClient;
use web::rights::{Role, StoreScope};

use crate::PATIENCE;
use crate::visitor::{PASSWORD, Visitor, browser_client, with_form};

const POLL_INTERVAL: Duration = Duration::from_millis(100);

pub struct Office {
    pub node: HqNode,
    pub clock: Clock,
    /// It is `None` for SQLite.
    pub database_url: Option<String>,
    pub folder: TempDir,
    client: Client,
}

/// Wait until `look` succeeds. If it never does, the panic shows its last error.
pub async fn until_ok<T>(what: &str, look: impl AsyncFnMut() -> Result<T, String>) -> T {
    harness::eventually(what, PATIENCE, POLL_INTERVAL, look).await
}

/// `who` is a role, or the name that was given to [`api_client`].
pub fn token(who: impl Display) -> String {
    format!("a-long-token-of-{who}")
}

pub fn api_client(name: &str, role: Role) -> ApiClient {
    ApiClient { machine: name.to_owned(), token: token(name), role, stores: StoreScope::default() }
}

/// Returns settings for SQLite, with a machine for each role and with [`PASSWORD`] for "admin".
pub fn usual_settings(data: &Path) -> HqSettings {
    let of_role = |role: Role| ApiClient { machine: format!("a machine as {role}"), ..api_client(role.as_str(), role) };
    let machines = Vec::from(Role::ALL.map(of_role));
    HqSettings { machines, admin_password: Some(PASSWORD.to_owned()), ..HqSettings::in_process(data) }
}

impl Office {
    /// It has the [`usual_settings`], but is on PostgreSQL if the tests have a server.
    pub async fn open() -> Office {
        Office::open_in(tempfile::tempdir().expect("a folder")).await
    }

    /// The test may have filled the database of this folder before.
    pub async fn open_in(folder: TempDir) -> Office {
        Office::open_with(folder, Clock::system(), |_| {}).await
    }

    pub async fn open_with(folder: TempDir, clock: Clock, fit: impl FnOnce(&mut HqSettings)) -> Office {
        let mut settings = usual_settings(folder.path());
        settings.database = scratch::address(folder.path(), DATABASE_FILE).await;
        fit(&mut settings);
        Office::start(folder, clock, settings).await
    }

    pub async fn start(folder: TempDir, clock: Clock, settings: HqSettings) -> Office {
        let database_url = settings.database.clone();
        // The box keeps the futures of tests small.
        let node = Box::pin(HqNode::start_at(settings, clock.clone())).await.expect("the head office starts");
        Office { node, clock, database_url, folder, client: browser_client() }
    }

    /// Adds a user, who then signs in.
    pub async fn new_visitor(&self, name: &str, role: Role, stores: &StoreScope) -> Visitor {
        access::sign_in::put_for(self.node.database(), name, role, stores, PASSWORD).await.expect("a user");
        Visitor::sign_in(&self.node.pages_url(), name, PASSWORD).await.expect("a session")
    }

    /// The request has neither a token nor a session.
    pub fn ask(&self, method: Method, path: &str) -> RequestBuilder {
        self.client.request(method, format!("{}{path}", self.node.pages_url()))
    }

    pub fn ask_as(&self, who: impl Display, method: Method, path: &str) -> RequestBuilder {
        self.ask(method, path).bearer_auth(token(who))
    }

    pub fn as_admin(&self, method: Method, path: &str) -> RequestBuilder {
        self.ask_as(Role::HqAdmin, method, path)
    }

    pub async fn page(&self, who: &str, path: &str) -> (StatusCode, String) {
        let answer = self.ask_as(who, Method::GET, path).send().await.expect("an answer");
        (answer.status(), answer.text().await.expect("a page"))
    }

    /// Reads a page as the administrator.
    pub async fn get(&self, path: &str) -> (StatusCode, String) {
        self.page(Role::HqAdmin.as_str(), path).await
    }

    /// Calls the API as the administrator.
    pub async fn json(&self, method: Method, path: &str, body: Value) -> (StatusCode, Value) {
        let answer = self.as_admin(method, path).json(&body).send().await.expect("an answer");
        (answer.status(), answer.json().await.expect("it is JSON"))
    }

    /// Sends a form as the administrator. Returns where it leads, or else the page that came back.
    pub async fn send(&self, path: &str, form: &[(&str, &str)]) -> Result<String, (StatusCode, String)> {
        let answer = with_form(self.as_admin(Method::POST, path), form).send().await.expect("an answer");
        match answer.headers().get(LOCATION) {
            Some(there) => Ok(there.to_str().expect("an address").to_owned()),
            None => Err((answer.status(), answer.text().await.expect("a page"))),
        }
    }
}
