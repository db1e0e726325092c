//! A store that links to the head office: a real outbox and a real uplink, without tills.

use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use db::database::Database;
use domain::ids::{StoreId, TillId};
use link::admit::TokenTable;
use link::apply::{Peer, PeerRole};
use link::chain::ChainPosition;
use link::datasets::table::TableDatasets;
use link::datasets::version;
use link::document::{Origin, ReceivedDocument};
use link::notifier::Notifier;
use link::outbox;
use link::requests::{AskAbove, LinkRequest};
use link::transport::websocket::WebSocketDial;
use link::uplink::{Status, Uplink, UplinkSettings};
use messages::v1::catalogue::{DATASETS, ITEMS};
use messages::v1::document::Document;
use messages::v1::receipt::Receipt;
use migrations::ServerMigrator;
use processing::machine::wire::RootRequest;
use processing::root_client::AccountsSyncRpc;
use runtime::node::{ChildRef, Node, Tree};
use runtime::spec::{ChildSpec, Strategy};
use sea_orm::ConnectionTrait;

use crate::cluster::HqCluster;
use crate::office::until_ok;

pub struct Store {
    pub name: String,
    database: Database,
    notifier: Notifier,
    pub uplink: ChildRef<Uplink>,
    _node: Node,
    sold: Mutex<ChainPosition>,
}

impl Store {
    /// Start `count` stores and spread them over these gateways.
    pub async fn several(office: &HqCluster, gateways: &str, count: usize) -> Vec<Store> {
        let gateways: Vec<&str> = gateways.split(' ').collect();
        let mut stores = Vec::new();
        for (n, name) in office.names(count).into_iter().enumerate() {
            stores.push(Store::open(office, gateways[n % gateways.len()], name).await);
        }
        stores
    }

    async fn open(office: &HqCluster, gateway: &str, name: String) -> Store {
        let peer = Peer { name: name.clone(), role: PeerRole::Store };
        TokenTable::new(office.database.clone()).add(&peer, "a token").await.unwrap();
        let file = office.path(&format!("{name}.sqlite"));
        Store::on(office, gateway, name, &file).await
    }

    /// The same store again on a copy of its database, like a virtual machine that was cloned while running.
    pub async fn copy(&self, office: &HqCluster, gateway: &str) -> Store {
        let file = office.path(&format!("{} after {}.sqlite", self.name, self.sold()));
        let copy = format!("VACUUM INTO '{}'", file.display());
        self.database.writer.execute_unprepared(&copy).await.unwrap();
        let copy = Store::on(office, gateway, self.name.clone(), &file).await;
        *copy.sold.lock().unwrap() = *self.sold.lock().unwrap();
        copy
    }

    async fn on(office: &HqCluster, gateway: &str, name: String, file: &Path) -> Store {
        let peer = Peer { name: name.clone(), role: PeerRole::Store };
        let database = Database::open_sqlite::<ServerMigrator>(file).await.unwrap();
        let notifier = Notifier::new();
        let mut tree = Tree::new(name.clone());
        tree.group("link", Strategy::OneForOne);
        let dial = Arc::new(WebSocketDial::new(&office.link_url(gateway)));
        let settings = UplinkSettings::new(peer, "a token")
            .datasets(&DATASETS)
            .reconnect(Duration::from_millis(100), Duration::from_secs(1));
        let ground = database.clone();
        let rung = notifier.clone();
        let uplink = tree.child(ChildSpec::new("link/up", "uplink", move || {
            let sink = Arc::new(TableDatasets::new(ground.clone()));
            let database = ground.clone();
            let settings = settings.clone();
            std::future::ready(Ok(Uplink::new(
                database,
                dial.clone(),
                settings,
                Some(sink),
                rung.clone(),
                Notifier::new(),
            )))
        }));
        Store { name, database, notifier, uplink, _node: tree.start().await, sold: Mutex::default() }
    }

    /// Close `count` receipts of till 1, each in its own transaction.
    pub async fn sell(&self, count: u64) {
        for _ in 0..count {
            self.sell_together(1).await;
        }
    }

    /// Close `count` receipts in one transaction.
    pub async fn sell_together(&self, count: u64) {
        let next = self.sold() + 1;
        self.closes((next..next + count).map(|sequence| self.receipt(sequence)).collect()).await;
    }

    /// Close these receipts of till 1 in one transaction.
    pub async fn closes(&self, receipts: Vec<Receipt>) {
        let mut place = *self.sold.lock().unwrap();
        let received: Vec<ReceivedDocument> = receipts
            .into_iter()
            .map(|receipt| {
                let document = Document::ReceiptClosed(Box::new(receipt));
                let id = uuid::Uuid::now_v7();
                let body = document.to_body();
                let type_id = document.type_id();
                place = place.next(id, &body);
                let store = StoreId::new(&self.name).unwrap();
                let till = TillId(1);
                let origin = Origin { store, till, sequence: place.sequence, chain: place.chain };
                ReceivedDocument { id, type_id, schema: 1, origin, created_ms: 0, body }
            })
            .collect();
        let transaction = self.database.begin().await.unwrap();
        outbox::relay(&transaction, &received.iter().collect::<Vec<_>>()).await.unwrap();
        transaction.commit().await.unwrap();
        *self.sold.lock().unwrap() = place;
        self.notifier.notify();
    }

    fn receipt(&self, sequence: u64) -> Receipt {
        harness::receipt::bread_sale(&self.name, sequence, "2026-11-25T09:15:00+03:00".parse().unwrap(), "45.50")
    }

    pub fn sold(&self) -> u64 {
        self.head().0
    }

    pub fn head(&self) -> (u64, [u8; 16]) {
        let place = *self.sold.lock().unwrap();
        (place.sequence, place.chain)
    }

    /// Why there is no line to the head office.
    pub async fn is_refused(&self) -> String {
        until_ok("a refusal", async || {
            let status = self.uplink.reference::<Status>().ask(Status).await.map_err(|error| error.to_string())?;
            status.last_error.filter(|_| !status.connected).ok_or_else(|| "it is linked".to_owned())
        })
        .await
    }

    pub async fn unsent(&self) -> u64 {
        outbox::unsent(&self.database.reader).await.unwrap().count
    }

    /// The outcome of a request about accounts.
    pub async fn asks_the_root(&self) -> String {
        until_ok("an answer of the root", async || {
            let body = RootRequest { node: 0, messages: Vec::new(), waits: false, has_contacts: true }.to_body();
            let ask = AskAbove { type_id: AccountsSyncRpc::ID, body };
            match self.uplink.reference::<AskAbove>().ask(ask).await.unwrap() {
                Ok(_) => Ok("answered".to_owned()),
                Err(error) => Err(error.to_string()),
            }
        })
        .await
    }

    pub async fn has_items(&self, wanted: u64) {
        until_ok("items at the store", async || {
            let has = version(&self.database.reader, ITEMS).await.unwrap();
            if has >= wanted { Ok(()) } else { Err(format!("version {has}")) }
        })
        .await;
    }
}
