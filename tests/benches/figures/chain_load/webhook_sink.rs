//! A receiver of webhooks on loopback that keeps only a checksum of the receipts.

use std::net::SocketAddr;
use std::sync::Mutex;

use actix_web::dev::ServerHandle;
use actix_web::web::{Bytes, Data, PayloadConfig, to};
use actix_web::{App, HttpResponse, HttpServer};
use uuid::Uuid;
use uuid::fmt::Hyphenated;

const BODY_BYTES_MAX: usize = 8 << 20;
const BEFORE_UID: &str = r#""uid":""#;

/// It does not depend on the order of the receipts, and shows if one is missing and another doubled.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct ReceiptChecksum {
    pub(super) count: u64,
    sum_of_uids: u128,
}

impl ReceiptChecksum {
    pub(super) fn add(&mut self, uid: Uuid) {
        self.count += 1;
        self.sum_of_uids = self.sum_of_uids.wrapping_add(uid.as_u128());
    }
}

pub(super) struct WebhookSink {
    pub(super) address: SocketAddr,
    received: Data<Mutex<ReceiptChecksum>>,
    server: ServerHandle,
}

impl WebhookSink {
    pub(super) fn start() -> WebhookSink {
        let received = Data::new(Mutex::default());
        let shared = received.clone();
        let app = move || {
            App::new()
                .app_data(shared.clone())
                .app_data(PayloadConfig::new(BODY_BYTES_MAX))
                .default_service(to(take_call))
        };
        let bound = HttpServer::new(app).workers(1).disable_signals().bind("127.0.0.1:0").expect("a port is free");
        let address = bound.addrs()[0];
        let running = bound.run();
        let server = running.handle();
        actix_rt::spawn(running);
        WebhookSink { address, received, server }
    }

    pub(super) fn received(&self) -> ReceiptChecksum {
        *self.received.lock().expect("no call has failed")
    }

    pub(super) async fn stop(self) {
        self.server.stop(false).await;
    }
}

/// Parsing the JSON would take processor time from the head office, which shares the machine.
async fn take_call(received: Data<Mutex<ReceiptChecksum>>, body: Bytes) -> HttpResponse {
    let mut received = received.lock().expect("no call has failed");
    for start in memchr::memmem::find_iter(&body, BEFORE_UID) {
        let uid = &body[start + BEFORE_UID.len()..][..Hyphenated::LENGTH];
        received.add(Uuid::try_parse_ascii(uid).expect("a uid"));
    }
    HttpResponse::NoContent().finish()
}
