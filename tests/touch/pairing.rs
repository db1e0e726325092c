//! Who may see and work a till.

use chrono::TimeDelta;
use messages::v1::machines::ScreenRole;
use reqwest::header::{COOKIE, ORIGIN, SET_COOKIE};
use reqwest::{Client, Method, RequestBuilder, StatusCode, redirect};
use sandbox::in_system;
use sandbox::terminal::{BREAD, MILK};

use super::{TILL, TouchShop};

struct PlainClient {
    site: String,
    client: Client,
    cookie: String,
}

impl PlainClient {
    fn at(shop: &TouchShop) -> PlainClient {
        let client = harness::http_client_builder().redirect(redirect::Policy::none()).build().unwrap();
        PlainClient {
            site: format!("http://{}", shop.server.address),
            client,
            cookie: "openstore_screen_0=0".to_owned(),
        }
    }

    fn request(&self, method: Method, path: &str) -> RequestBuilder {
        self.client.request(method, format!("{}{path}", self.site)).header(COOKIE, &self.cookie)
    }

    async fn pair(&mut self, code: &str) -> StatusCode {
        let request = self.request(Method::POST, "/").header("content-type", "application/x-www-form-urlencoded");
        let answer = request.body(format!("code={code}")).send().await.unwrap();
        if let Some(cookie) = answer.headers().get(SET_COOKIE) {
            cookie.to_str().unwrap().split(';').next().unwrap().clone_into(&mut self.cookie);
        }
        answer.status()
    }

    async fn opens_socket(&self, role: &str, origin: &str) -> bool {
        let request = self.request(Method::GET, &format!("/till/1/{role}/socket")).header(ORIGIN, origin);
        let request = request.header("connection", "upgrade").header("upgrade", "websocket");
        let request =
            request.header("sec-websocket-version", "13").header("sec-websocket-key", "AAAAAAAAAAAAAAAAAAAAAA==");
        request.send().await.unwrap().status() == StatusCode::SWITCHING_PROTOCOLS
    }

    async fn roles(&self) -> Vec<ScreenRole> {
        let mut roles = Vec::new();
        for role in ScreenRole::ALL {
            roles.extend(self.opens_socket(role.name(), &self.site).await.then_some(role));
        }
        roles
    }
}

#[test]
fn a_browser_gets_only_what_its_code_was_made_for() {
    in_system(async {
        let mut shop = TouchShop::open().await;
        shop.shop.run(r#"{"do":"sell","code":"MILK"}"#).await;
        let mut client = PlainClient::at(&shop);
        for (method, path, status) in [
            (Method::GET, "/", StatusCode::OK),
            (Method::GET, "/till/1/till", StatusCode::SEE_OTHER),
            (Method::GET, "/till/1/display", StatusCode::SEE_OTHER),
            (Method::GET, "/till/1/till/paired", StatusCode::FORBIDDEN),
            (Method::GET, "/till/1/picture?code=MILK", StatusCode::FORBIDDEN),
            (Method::POST, "/till/1/till/camera?width=100", StatusCode::FORBIDDEN),
        ] {
            let answer = client.request(method, path).send().await.unwrap();
            assert_eq!(answer.status(), status, "{path}");
            let page = answer.text().await.unwrap();
            assert!(["Milk", "Anna", "S1"].iter().all(|secret| !page.contains(secret)), "{page}");
        }
        assert_eq!(client.roles().await, []);

        let book = shop.server.site.till(TILL).unwrap().pairings;
        let expired = book.make_code(ScreenRole::Till, TimeDelta::seconds(-1)).unwrap();
        assert_eq!(client.pair(&expired).await, StatusCode::FORBIDDEN);
        for role in ScreenRole::ALL {
            let mut client = PlainClient::at(&shop);
            let code = shop.code(role);
            assert_eq!(client.pair(&code.to_lowercase().replace('-', "+")).await, StatusCode::SEE_OTHER);
            assert_eq!(PlainClient::at(&shop).pair(&code).await, StatusCode::FORBIDDEN);
            let second_monitor = (role == ScreenRole::Till).then_some(ScreenRole::Display);
            assert_eq!(client.roles().await, Vec::from_iter([role].into_iter().chain(second_monitor)));
            assert!(!client.opens_socket(role.name(), "http://127.0.0.1:1").await);
            assert!(book.revoke(&book.screens().unwrap()[0].id).unwrap());
            assert_eq!(client.roles().await, []);
        }

        client.pair(&shop.code(ScreenRole::Till)).await;
        client.pair(&shop.code(ScreenRole::SelfCheckout)).await;
        assert_eq!(
            Vec::from_iter(book.screens().unwrap().iter().map(|screen| screen.role)),
            [ScreenRole::SelfCheckout]
        );

        let mut statuses = Vec::new();
        for _ in 0..20 {
            statuses.push(client.pair("AAAA-AAAA").await);
        }
        assert_eq!(statuses.last(), Some(&StatusCode::TOO_MANY_REQUESTS));
        shop.close().await;
    });
}

#[test]
#[ignore = "needs Chromium and its driver"]
fn one_screen_has_the_till_and_another_can_take_it_over() {
    in_system(async {
        let mut shop = TouchShop::open().await;
        let first = shop.tablet(ScreenRole::Till).await;
        first.scan(MILK).await;
        first.shows("Pay 89.90").await;

        let second = shop.tablet(ScreenRole::Till).await;
        second.shows("Another screen has this till").await;
        second.scan(BREAD).await;
        assert!(!second.text().await.contains("Milk"));
        second.tap("Use this screen").await;
        first.shows("Another screen has this till").await;
        first.scan(BREAD).await;
        second.tap_all(&["Pay 89.90", "Card"]).await;
        second.shows("Receipt S1/1-1").await;
        assert_eq!(shop.charges(), ["89.90"]);
        first.switch_off().await;
        second.switch_off().await;
        shop.close().await;
    });
}
