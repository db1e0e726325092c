//! Signs the simulated Checkout's events and delivers them, or holds, drops or doubles them.

use std::time::Duration;

use data_encoding::HEXLOWER;
use devices::port::{self, PortAddress, PortError};
use devices::web_client::{JSON, ServiceClient, ServiceRequest};
use futures_util::future::join_all;
use ring::hmac;

use super::{Account, CheckoutEmulator};

pub(super) const WEBHOOK_SECRET: &str = "whsec_emulator";
/// Stripe keeps a buyer waiting this long for the shop's answer.
const DELIVERY_TIMEOUT: Duration = Duration::from_secs(10);
/// Stripe tries for three days. With a pause that doubles, the simulator tries for about a minute.
const RETRIES_MAX: u32 = 8;
const FIRST_RETRY_PAUSE: Duration = Duration::from_millis(250);
/// Further events are lost.
const HELD_EVENTS_MAX: usize = 100_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, strum::EnumString)]
#[strum(serialize_all = "snake_case")]
pub enum WebhookMode {
    #[default]
    Send,
    /// They wait until they are released.
    Hold,
    Drop,
    /// Each is sent twice at the same time.
    Double,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignedWebhook {
    /// It is the value of the header `Stripe-Signature`.
    pub signature: String,
    pub body: String,
}

#[derive(Clone)]
struct Endpoint {
    client: ServiceClient,
    path: String,
}

#[derive(Default)]
pub(super) struct WebhookQueue {
    endpoint: Option<Endpoint>,
    mode: WebhookMode,
    held: Vec<String>,
}

impl WebhookQueue {
    pub(super) fn release(&mut self) -> Vec<String> {
        self.mode = WebhookMode::Send;
        std::mem::take(&mut self.held)
    }
}

fn signature(body: &str, now_seconds: i64) -> String {
    let key = hmac::Key::new(hmac::HMAC_SHA256, WEBHOOK_SECRET.as_bytes());
    let tag = hmac::sign(&key, format!("{now_seconds}.{body}").as_bytes());
    format!("t={now_seconds},v1={}", HEXLOWER.encode(tag.as_ref()))
}

impl Account {
    /// Takes the ledger's new events, and returns those that go out now.
    pub(super) fn take_due_events(&mut self) -> Vec<String> {
        let events = std::mem::take(&mut self.ledger.events);
        match self.webhooks.mode {
            WebhookMode::Send | WebhookMode::Double => events,
            WebhookMode::Drop => Vec::new(),
            WebhookMode::Hold => {
                self.webhooks.held.extend(events);
                self.webhooks.held.truncate(HELD_EVENTS_MAX);
                Vec::new()
            }
        }
    }
}

impl CheckoutEmulator {
    /// Until it is called, no webhook is sent.
    pub fn send_webhooks_to(&self, url: &str) -> Result<(), PortError> {
        let (server, path) = url.match_indices('/').nth(2).map_or((url, "/"), |(at, _)| url.split_at(at));
        let address = PortAddress::of_web_server(server)?;
        let host = address.http_host();
        let client = ServiceClient::reusing_connections(port::connector(address), &host);
        self.lock().webhooks.endpoint = Some(Endpoint { client, path: path.to_owned() });
        Ok(())
    }

    pub fn set_webhooks(&self, mode: WebhookMode) {
        self.lock().webhooks.mode = mode;
    }

    pub fn reverse_webhooks(&self) {
        self.lock().webhooks.held.reverse();
    }

    /// Returns copies, signed at this moment.
    pub fn held_webhooks(&self) -> Vec<SignedWebhook> {
        let account = self.lock();
        let signed = |body: String| SignedWebhook { signature: signature(&body, account.ledger.now_seconds), body };
        account.webhooks.held.iter().cloned().map(signed).collect()
    }

    /// Sends the held webhooks one after another, and holds no more.
    pub async fn release_webhooks(&self) {
        let events = self.lock().webhooks.release();
        self.deliver(events).await;
    }

    /// Waits for the first tries. They go on if the caller goes away.
    pub(super) async fn deliver(&self, events: Vec<String>) {
        if let Err(error) = tokio::spawn(self.clone().send_in_order(events)).await {
            tracing::warn!(%error, "webhooks were not sent");
        }
    }

    pub(super) fn deliver_in_background(&self, events: Vec<String>) {
        if !events.is_empty() {
            tokio::spawn(self.clone().send_in_order(events));
        }
    }

    async fn send_in_order(self, events: Vec<String>) {
        let copies = if self.lock().webhooks.mode == WebhookMode::Double { 2 } else { 1 };
        for event in events {
            let are_done = join_all((0..copies).map(|_| self.try_to_send(&event))).await;
            if are_done.contains(&false) {
                tokio::spawn(self.clone().retry(event));
            }
        }
    }

    async fn retry(self, event: String) {
        for retry in 0..RETRIES_MAX {
            tokio::time::sleep(FIRST_RETRY_PAUSE * 2_u32.pow(retry)).await;
            if self.try_to_send(&event).await {
                return;
            }
        }
    }

    /// Returns false if the event must be sent again.
    async fn try_to_send(&self, event: &str) -> bool {
        let Some(Endpoint { client, path }) = self.lock().webhooks.endpoint.clone() else { return true };
        let signature = signature(event, self.lock().ledger.now_seconds);
        let request = ServiceRequest {
            method: "POST",
            path: &path,
            headers: &[("Stripe-Signature", &signature)],
            content_type: JSON,
            body: event.as_bytes(),
            timeout: DELIVERY_TIMEOUT,
        };
        let answer = client.send(request).await.map(|response| response.status);
        let is_taken = matches!(answer, Ok(200..300));
        if !is_taken {
            tracing::warn!(?answer, "the shop did not take a webhook");
        }
        is_taken
    }
}
