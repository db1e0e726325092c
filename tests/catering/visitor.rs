//! Somebody who is signed in at the pages of a store server or a print server.

use domain::ids::StoreId;
use link::settings::LinkSettings;
use reqwest::header::{ACCEPT_LANGUAGE, COOKIE, ORIGIN, SET_COOKIE};
use reqwest::{Client, Method, RequestBuilder, StatusCode, redirect};
use store_node::chain::Chain;
use store_node::nodes;
use web::address::escaped;
use web::ops::OpsToken;
use web::rights::Role;

use super::cafe::Cafe;

pub(crate) const PASSWORD: &str = "correct horse battery";

pub(crate) struct Visitor {
    /// "http://host:port".
    pub(crate) at: String,
    pub(crate) language: &'static str,
    session: String,
    client: Client,
}

impl Visitor {
    pub(crate) async fn admin(cafe: &Cafe) -> Visitor {
        Visitor::admin_of(&cafe.chain, &cafe.store).await
    }

    /// Opens the store's pages, and signs in as their administrator.
    pub(crate) async fn admin_of(chain: &Chain, store: &StoreId) -> Visitor {
        let server = chain.store(store).expect("the store runs");
        access::sign_in::first(&server.database, Role::StoreAdmin, Some(PASSWORD)).await.expect("an admin");
        let served =
            nodes::serve_store("127.0.0.1:0", &LinkSettings::default(), server, OpsToken::random(), false).await;
        Visitor::sign_in(&format!("http://{}", served.expect("it listens")), "admin", PASSWORD)
            .await
            .expect("a session")
    }

    pub(crate) async fn sign_in(at: &str, name: &str, password: &str) -> Option<Visitor> {
        let client = Client::builder().redirect(redirect::Policy::none()).build().expect("a client");
        let nobody = Visitor { at: at.to_owned(), language: "en", session: String::new(), client };
        let form = [("name", name), ("password", password), ("next", "/")];
        let answer = nobody.form("/sign-in", &form).send().await.expect("an answer");
        let set = answer.headers().get(SET_COOKIE)?.to_str().expect("text");
        Some(Visitor { session: set.split(';').next()?.to_owned(), ..nobody })
    }

    pub(crate) fn ask(&self, method: Method, path: &str) -> RequestBuilder {
        let request = self.client.request(method, format!("{}{path}", self.at));
        request.header(COOKIE, &self.session).header(ORIGIN, &self.at).header(ACCEPT_LANGUAGE, self.language)
    }

    fn form(&self, path: &str, form: &[(&str, &str)]) -> RequestBuilder {
        let pairs: Vec<_> = form.iter().map(|(name, value)| format!("{}={}", escaped(name), escaped(value))).collect();
        self.ask(Method::POST, path).header("content-type", "application/x-www-form-urlencoded").body(pairs.join("&"))
    }

    pub(crate) async fn page(&self, path: &str) -> String {
        let answer = self.ask(Method::GET, path).send().await.expect("an answer");
        assert_eq!(answer.status(), StatusCode::OK, "{path}");
        answer.text().await.expect("a page")
    }

    /// The page that comes back; the error is that of a refusal.
    pub(crate) async fn post(&self, path: &str, form: &[(&str, &str)]) -> Result<String, String> {
        let answer = self.form(path, form).send().await.expect("an answer");
        let (status, page) = (answer.status(), answer.text().await.expect("a page"));
        assert!(!status.is_server_error(), "{path}: {status} {page}");
        if status.is_client_error() { Err(page) } else { Ok(page) }
    }

    /// Saves printers as name, address and backup, with one route for the station of each name.
    pub(crate) async fn save_printers(&self, printers: &[[&str; 3]]) -> Result<String, String> {
        let mut form = vec![("do", "save"), ("language", "ru")];
        for &[name, address, backup] in printers {
            form.extend([("outlets.name", name), ("outlets.address", address), ("outlets.backup", backup)]);
            form.extend([("outlets.protocol", "escpos-epson"), ("outlets.columns", "")]);
            form.extend([("routes.station", name), ("routes.outlet", name)]);
            form.extend(["routes.kind", "routes.hours", "routes.stale"].map(|name| (name, "")));
        }
        self.post("/kitchen/printers", &form).await
    }
}
