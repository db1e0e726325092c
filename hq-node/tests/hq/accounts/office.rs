//! A head office with a stopped clock, people and machines that use it, and a store that holds rights.

use std::fmt::Write as _;
use std::sync::Arc;

use chrono::DateTime;
use dataserver::requests::{PutTillSettings, SettingsKey};
use domain::tender::Wallet;
use link::apply::{Peer, PeerRole};
use messages::v1::accounts::IdentifyCustomer;
use processing::desk::changes::{NewCustomer, open};
use processing::ledger_writer::{LedgerFactory, LedgerHandle, LedgerWriter};
use processing::machine::customer::{Card, Customer, CustomerWallet};
use processing::machine::subordinate::{Subordinate, SubordinatePolicy};
use processing::root_client::RootClient;
use processing::root_side::{LocalConnection, root_router};
use processing::store_side::RootSync;
use reqwest::{Method, StatusCode};
use runtime::clock::Clock;
use runtime::node::{Node, Tree};
use runtime::spec::{ChildSpec, Strategy};
use sandbox::office::{Office, api_client};
use sandbox::visitor::with_form;
use serde_json::Value;
use web::rights::Role;

pub(crate) const MONEY: u32 = 643;
/// Administrators, a web shop, and a read-only user.
pub(crate) const PEOPLE: [(&str, Role); 4] =
    [("anna", Role::HqAdmin), ("boris", Role::HqAdmin), ("shop", Role::Shop), ("eve", Role::HqAnalyst)];

pub(crate) async fn office_at_noon() -> Office {
    let clock = Clock::by_hand(DateTime::parse_from_rfc3339("2026-11-25T12:00:00+03:00").unwrap());
    let machines = Vec::from(PEOPLE.map(|(name, role)| api_client(name, role)));
    Office::open_with(tempfile::tempdir().unwrap(), clock, |settings| settings.machines = machines).await
}

/// A customer with prepaid money and points of programme 1, both empty.
pub(crate) async fn add_customer(office: &Office, name: &str, number: &str) -> u64 {
    let new = NewCustomer {
        name: name.to_owned(),
        cards: vec![number.to_owned()],
        wallets: wallets(),
        ..NewCustomer::default()
    };
    let opened = office.node.accounts().ask(Vec::new(), move |root, now| open(root, new, now));
    opened.await.unwrap().unwrap()
}

/// Publish a section of the tills' settings for the chain.
pub(crate) async fn publish(office: &Office, section: &str, json: &str) {
    let key = SettingsKey { section: section.to_owned(), store: None };
    office.node.changes().put_till_settings.ask(PutTillSettings { key, json: json.to_owned() }).await.unwrap().unwrap();
}

/// A CSV download, without the byte order mark that it must have.
pub(crate) async fn download_csv(office: &Office, who: &str, path: &str) -> String {
    office.page(who, path).await.1.strip_prefix('\u{feff}').unwrap().to_owned()
}

/// Send a form. Returns where it leads, or the sentence of the refusal.
pub(crate) async fn submit(office: &Office, who: &str, path: &str, fields: &[(&str, &str)]) -> String {
    let answer = with_form(office.ask_as(who, Method::POST, path), fields).send().await.unwrap();
    if answer.status() == StatusCode::SEE_OTHER {
        return answer.headers()["location"].to_str().unwrap().to_owned();
    }
    let status = answer.status();
    let text = answer.text().await.unwrap();
    let refusal = between(&text, "role=\"alert\">", "</p>").unwrap_or(&text);
    format!("{} {}", status.as_u16(), refusal.replace("&#34;", "\""))
}

/// Call the API as the web shop. Returns the answer on one line.
pub(crate) async fn call_api(office: &Office, line: &str) -> String {
    let mut words = line.trim().splitn(3, ' ');
    let what = words.next().unwrap();
    let key = words.next().unwrap_or("-");
    let body = words.next().unwrap_or("");
    if what == "get" {
        let answer = office.ask_as("shop", Method::GET, &format!("/api/accounts/{key}")).send().await.unwrap();
        return told(answer).await;
    }
    let mut request = office.ask_as("shop", Method::POST, &format!("/api/accounts/{what}")).body(body.to_owned());
    if key != "-" {
        request = request.header("Idempotency-Key", key);
    }
    told(request.send().await.unwrap()).await
}

/// The statement of a wallet, one movement per line.
pub(crate) async fn statement_of(office: &Office, number: &str, query: &str) -> String {
    let path = format!("/api/accounts/customers/{number}/statement?{query}");
    let answer = office.ask_as("shop", Method::GET, &path).send().await.unwrap().json::<Value>().await.unwrap();
    let mut text = format!("balance {}\n", answer["balance"].as_str().unwrap());
    for line in answer["lines"].as_array().unwrap() {
        let field = |name: &str| line[name].as_str().unwrap_or_default();
        let what = field("movement");
        let amount = field("amount");
        let held = field("held");
        writeln!(text, "{what} {amount} held {held} -> {}", field("balance")).unwrap();
    }
    text
}

fn wallets() -> Vec<CustomerWallet> {
    let held = |wallet, asset| CustomerWallet { wallet, asset, limit: 0 };
    vec![held(Wallet::Prepaid, MONEY), held(Wallet::Points, 1)]
}

/// Somebody with this card.
pub(crate) fn customer_of(number: &str) -> Customer {
    let card = Card::new(number);
    Customer { cards: vec![card], wallets: wallets(), ..Customer::default() }
}

pub(crate) fn between<'t>(text: &'t str, start: &str, end: &str) -> Option<&'t str> {
    let (_, rest) = text.split_once(start)?;
    Some(rest.split_once(end)?.0)
}

async fn told(answer: reqwest::Response) -> String {
    let status = answer.status().as_u16();
    let retry = answer.headers().get("retry-after").map(|after| format!(" after {} s", after.to_str().unwrap()));
    let text = answer.text().await.unwrap();
    let json: Value = serde_json::from_str(&text).unwrap_or(Value::String(text));
    match (json["code"].as_str(), json["text"].as_str()) {
        (Some(code), Some(text)) => format!("{status} {code}{}: {text}", retry.unwrap_or_default()),
        _ => format!("{status} {json}"),
    }
}

/// A store with its own book.
pub(crate) struct StoreBook {
    root_client: RootClient,
    node: Node,
    _folder: tempfile::TempDir,
}

impl StoreBook {
    pub(crate) async fn open(office: &Office, name: &str) -> StoreBook {
        let folder = tempfile::tempdir().unwrap();
        let handle: LedgerHandle<Subordinate> = LedgerHandle::default();
        let factory = LedgerFactory::in_file(
            folder.path().join("accounts.sqlite"),
            || Subordinate::new(0, SubordinatePolicy::default(), false),
            Subordinate::restored,
        );
        let peer = Peer { name: name.to_owned(), role: PeerRole::Store };
        let line = LocalConnection { root: root_router(office.node.accounts().clone()), store: peer };
        let root_client = RootClient::new(handle.clone(), Arc::new(line));
        let mut tree = Tree::new(name);
        tree.group("accounts", Strategy::OneForOne);
        tree.child(ChildSpec::new("accounts/book", "keeper", move || {
            std::future::ready(Ok(LedgerWriter::new(factory.clone(), handle.clone(), Clock::system())))
        }));
        let talking = root_client.clone();
        tree.child(ChildSpec::new("accounts/talk", "store_talk", move || {
            std::future::ready(Ok(RootSync::new(talking.clone())))
        }));
        let node = tree.start().await;
        StoreBook { root_client, node, _folder: folder }
    }

    /// A customer comes, so the store gets rights. It may have to ask several times until it agrees with its root.
    pub(crate) async fn meets(&self, number: &str, office: &Office) {
        for _ in 0..200 {
            self.root_client.identify(IdentifyCustomer { number: number.to_owned(), receipt: None }).await;
            let held = office.node.accounts().ask(Vec::new(), |root, _| root.leases().len());
            if held.await.unwrap() > 0 {
                return;
            }
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
        panic!("the store got no right");
    }

    pub(crate) async fn close(self) {
        self.node.shutdown().await;
    }
}
