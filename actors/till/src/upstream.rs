//! Requests to the node above, which may be unreachable.

use std::time::Duration;

use link::requests::{AskAbove, LinkRequest, RequestError, ask_above};
use runtime::reference::ActorRef;

/// Returns `None` if there is no node above, it does not answer in time, or its answer cannot be decoded.
pub(crate) async fn ask<R: LinkRequest>(
    upstream: Option<&ActorRef<AskAbove>>,
    question: &R::Params,
    within: Duration,
) -> Option<R::Response> {
    ask_above::<R>(upstream?, question, within).await.inspect_err(|error| log_failure(R::ID, error)).ok()
}

fn log_failure(type_id: u32, reason: &RequestError) {
    match reason {
        RequestError::Undecodable(error) => {
            tracing::error!(type_id, %error, "cannot decode the answer from the node above")
        }
        _ => tracing::debug!(type_id, %reason, "a request to the node above failed"),
    }
}
