//! A receiver of webhooks, which remembers under which ids each receipt came.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::Mutex;

use actix_web::dev::ServerHandle;
use actix_web::web::{Data, Json, to};
use actix_web::{App, HttpRequest, HttpResponse, HttpServer};
use serde_json::Value;

type IdsByReceipt = BTreeMap<String, BTreeSet<String>>;

pub(super) struct Receiver {
    pub(super) address: SocketAddr,
    ids: Data<Mutex<IdsByReceipt>>,
    server: ServerHandle,
}

async fn take(ids: Data<Mutex<IdsByReceipt>>, request: HttpRequest, event: Json<Value>) -> HttpResponse {
    let id = request.headers().get("webhook-id").and_then(|id| id.to_str().ok()).expect("a call has an id");
    let receipt = event["data"]["uid"].as_str().expect("a receipt has a uid");
    ids.lock().expect("no call has failed").entry(receipt.to_owned()).or_default().insert(id.to_owned());
    HttpResponse::NoContent().finish()
}

impl Receiver {
    pub(super) fn start() -> Receiver {
        let ids = Data::new(Mutex::default());
        let shared = ids.clone();
        let app = move || App::new().app_data(shared.clone()).default_service(to(take));
        let bound = HttpServer::new(app).workers(1).disable_signals().bind("127.0.0.1:0").expect("a port is free");
        let address = bound.addrs()[0];
        let running = bound.run();
        let server = running.handle();
        actix_rt::spawn(running);
        Receiver { address, ids, server }
    }

    pub(super) fn ids(&self) -> IdsByReceipt {
        self.ids.lock().expect("no call has failed").clone()
    }

    pub(super) async fn stop(&self) {
        self.server.stop(false).await;
    }
}
