//! Passes a request from below on to the node above.

use std::time::Duration;

use runtime::reference::ActorRef;

use super::{EncodedBody, LinkRequest, Question, RequestRefusal, Responder, Undecoded, ask};
use crate::apply::Peer;

pub struct RequestForwarder {
    pub upstream: ActorRef<Question>,
    /// It must be shorter than the time that the node below waits.
    pub timeout: Duration,
}

impl<R: LinkRequest> Responder<Undecoded<R>> for RequestForwarder {
    async fn respond(&self, _: &Peer, request: EncodedBody) -> Result<EncodedBody, RequestRefusal> {
        ask::<Undecoded<R>>(&self.upstream, &request, self.timeout).await.map_err(RequestRefusal::other)
    }
}
