//! Requests to the node above, which may be unreachable.

use std::time::Duration;

use link::requests::AskAbove;
use messages::codec::{from_body, to_body};
use runtime::reference::ActorRef;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// `None` if there is no node above, it does not answer in time, or its answer cannot be decoded.
pub(crate) async fn ask<A: DeserializeOwned>(
    upstream: Option<&ActorRef<AskAbove>>,
    type_id: u32,
    question: &impl Serialize,
    within: Duration,
) -> Option<A> {
    match upstream?.ask_within(within, AskAbove { type_id, body: to_body(question) }).await {
        Ok(Ok(body)) => from_body(&body)
            .inspect_err(|error| tracing::error!(type_id, %error, "cannot decode the answer from the node above"))
            .ok(),
        Ok(Err(reason)) => {
            tracing::debug!(type_id, %reason, "a request to the node above failed");
            None
        }
        Err(_) => None,
    }
}
