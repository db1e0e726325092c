//! Turns events into the bodies of webhook calls, one by one or several in a call.

use chrono::{DateTime, SecondsFormat};
use serde::Serialize;
use serde_json::value::{RawValue, to_raw_value};
use uuid::Uuid;

use crate::outbox::Delivery;
use crate::settings::Webhook;

/// A call with several events has this type.
const BATCH: &str = "batch";
/// Web servers commonly refuse twice as much. Only a single event may exceed it.
const BATCH_BYTES_MAX: usize = 500_000;
/// An event's id, type and time take less than this.
const WRAPPING_BYTES: usize = 200;

/// A webhook is called to tell about such an event.
pub(crate) struct WebhookEvent<'a> {
    pub(crate) kind: &'a str,
    /// The id of its document. Receivers drop repeats by the id of an event, so that must be the same after a restore.
    pub(crate) cause: Uuid,
    pub(crate) at_ms: i64,
    pub(crate) data: Box<RawValue>,
}

#[derive(Serialize)]
struct WebhookBody<'a, Data> {
    /// Only an event within a batch has it. The id of a call is in its header.
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<String>,
    #[serde(rename = "type")]
    kind: &'a str,
    timestamp: String,
    data: Data,
}

impl<'a, Data: Serialize> WebhookBody<'a, Data> {
    fn new(kind: &'a str, at_ms: i64, data: Data) -> WebhookBody<'a, Data> {
        let at = DateTime::from_timestamp_millis(at_ms).unwrap_or_default();
        WebhookBody { id: None, kind, timestamp: at.to_rfc3339_opts(SecondsFormat::Millis, true), data }
    }

    /// A body that outgrows `capacity` is copied each time it doubles.
    fn to_bytes(&self, capacity: usize) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(capacity);
        serde_json::to_writer(&mut bytes, self).expect("it has only texts and finished JSON");
        bytes
    }
}

pub(crate) fn event_data(data: &impl Serialize) -> Box<RawValue> {
    to_raw_value(data).expect("the data of every event can be written as JSON")
}

/// The list of deliveries shows several events of one kind as one row with this subject.
pub(crate) fn counted_subject(kind: &str, count: usize) -> String {
    if count == 1 { kind.to_owned() } else { format!("{kind} × {count}") }
}

impl<'a> WebhookEvent<'a> {
    pub(crate) fn now(kind: &'a str, cause: Uuid, data: &impl Serialize) -> WebhookEvent<'a> {
        WebhookEvent { kind, cause, at_ms: crate::now_ms(), data: event_data(data) }
    }

    fn id(&self, hook: &Webhook) -> String {
        Uuid::new_v5(&self.cause, format!("{} {}", hook.name, self.kind).as_bytes()).simple().to_string()
    }

    fn size(&self) -> usize {
        self.data.get().len() + WRAPPING_BYTES
    }

    fn body(&self) -> WebhookBody<'_, &RawValue> {
        WebhookBody::new(self.kind, self.at_ms, &self.data)
    }

    /// Makes a call for each webhook that wants this event of this store.
    pub(crate) fn calls(&self, hooks: &[Webhook], store: &str) -> Vec<Delivery> {
        let hooks = hooks.iter().filter(|hook| hook.wants(self.kind) && hook.stores.has(store));
        hooks.map(|hook| self.call(hook)).collect()
    }

    pub(crate) fn call(&self, hook: &Webhook) -> Delivery {
        Delivery::to_webhook(hook, self.id(hook), self.kind.to_owned(), self.body().to_bytes(self.size()))
    }
}

/// A call carries this many events of one kind.
pub(crate) struct CountedCall {
    pub(crate) delivery: Delivery,
    pub(crate) kind: String,
    pub(crate) event_count: usize,
}

/// Makes as few calls as the webhook allows, if the events of a kind come together.
pub(crate) fn into_calls<'a>(
    events: impl Iterator<Item = WebhookEvent<'a>>,
    hook: &Webhook,
) -> impl Iterator<Item = CountedCall> {
    let mut events = events.peekable();
    std::iter::from_fn(move || {
        let first = events.next()?;
        let kind = first.kind;
        let mut bytes = first.data.get().len();
        let mut taken = vec![first];
        while taken.len() < hook.events_per_call as usize
            && let Some(next) =
                events.next_if(|next| next.kind == kind && bytes + next.data.get().len() <= BATCH_BYTES_MAX)
        {
            bytes += next.data.get().len();
            taken.push(next);
        }
        let delivery = if hook.events_per_call > 1 { batch_call(&taken, hook) } else { taken[0].call(hook) };
        Some(CountedCall { delivery, kind: kind.to_owned(), event_count: taken.len() })
    })
}

/// Two batches have the same id only if they have the same events. There must be at least one.
fn batch_call(events: &[WebhookEvent<'_>], hook: &Webhook) -> Delivery {
    let bodies = Vec::from_iter(events.iter().map(|event| WebhookBody { id: Some(event.id(hook)), ..event.body() }));
    let event_ids: String = bodies.iter().filter_map(|body| body.id.as_deref()).collect();
    let id = Uuid::new_v5(&Uuid::NAMESPACE_OID, event_ids.as_bytes()).simple().to_string();
    let subject = counted_subject(events[0].kind, events.len());
    let body = WebhookBody::new(BATCH, events[0].at_ms, bodies).to_bytes(events.iter().map(WebhookEvent::size).sum());
    Delivery::to_webhook(hook, id, subject, body)
}
