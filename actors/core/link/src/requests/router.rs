//! Hands each request from below to the feature that answers its number.

use std::collections::BTreeMap;
use std::marker::PhantomData;
use std::sync::Arc;

use futures_util::future::BoxFuture;
use messages::codec::BodyError;

use super::{LinkRequest, RequestRefusal, WireBody};
use crate::apply::Peer;

/// Handles requests as they are on the wire, where a refusal is its text. Features implement [`Responder`] instead.
pub trait RequestHandler: Send + Sync + 'static {
    fn handle<'a>(&'a self, from: &'a Peer, type_id: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>>;
}

/// Answers the request `R`.
pub trait Responder<R: LinkRequest>: Send + Sync + 'static {
    /// Runs before the body is decoded.
    fn admit(&self, _from: &Peer) -> Result<(), RequestRefusal> {
        Ok(())
    }

    /// The parameters that an empty body stands for, if it has a meaning of its own.
    fn default_params() -> Option<R::Params> {
        None
    }

    fn respond(
        &self,
        from: &Peer,
        params: R::Params,
    ) -> impl Future<Output = Result<R::Response, RequestRefusal>> + Send;
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("link request {0} has two handlers")]
pub struct DuplicateRoute(pub u32);

/// A node's handlers by the numbers of their requests.
#[derive(Clone, Default)]
pub struct RequestRouter {
    routes: BTreeMap<u32, Arc<dyn RequestHandler>>,
    duplicate: Option<DuplicateRoute>,
}

impl RequestRouter {
    /// The handler runs within the link's session, and is dropped at the request's deadline.
    pub fn route<R: LinkRequest>(&mut self, responder: impl Responder<R>) {
        self.insert(R::ID, Arc::new(TypedRoute::<R, _> { responder, request: PhantomData }));
    }

    /// The handler runs to its end in a task of its own, even if the request's deadline passes or the link is cut.
    pub fn route_spawned<R: LinkRequest>(&mut self, responder: impl Responder<R>) {
        self.route::<R>(responder);
        self.wrap(R::ID, SpawnedRoute);
    }

    pub fn merge(&mut self, other: RequestRouter) {
        self.duplicate = self.duplicate.or(other.duplicate);
        for (type_id, handler) in other.routes {
            self.insert(type_id, handler);
        }
    }

    /// Puts a handler in front of a route. If the number has no route, the inner handler refuses it as unknown.
    pub fn wrap<H: RequestHandler>(&mut self, type_id: u32, wrapper: impl FnOnce(Arc<dyn RequestHandler>) -> H) {
        let inner = self.routes.remove(&type_id).unwrap_or_else(|| Arc::new(RequestRouter::default()));
        self.insert(type_id, Arc::new(wrapper(inner)));
    }

    /// Fails if a number was routed twice. A node checks this before it starts.
    pub fn check(&self) -> Result<(), DuplicateRoute> {
        self.duplicate.map_or(Ok(()), Err)
    }

    fn insert(&mut self, type_id: u32, handler: Arc<dyn RequestHandler>) {
        if self.routes.insert(type_id, handler).is_some() {
            self.duplicate = Some(DuplicateRoute(type_id));
        }
    }
}

impl RequestHandler for RequestRouter {
    fn handle<'a>(&'a self, from: &'a Peer, type_id: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        match self.routes.get(&type_id) {
            Some(handler) => handler.handle(from, type_id, body),
            None => Box::pin(std::future::ready(Err(format!("questions of kind {type_id} are not answered here")))),
        }
    }
}

struct TypedRoute<R, H> {
    responder: H,
    request: PhantomData<fn(R)>,
}

impl<R: LinkRequest, H: Responder<R>> RequestHandler for TypedRoute<R, H> {
    fn handle<'a>(&'a self, from: &'a Peer, _: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        Box::pin(async move {
            self.responder.admit(from).map_err(RequestRefusal::into_text)?;
            let default = if body.is_empty() { H::default_params() } else { None };
            let params = match default {
                Some(params) => params,
                None => R::Params::from_wire(body).map_err(unreadable)?,
            };
            self.responder.respond(from, params).await.map(WireBody::into_wire).map_err(RequestRefusal::into_text)
        })
    }
}

fn unreadable(error: BodyError) -> String {
    format!("the question cannot be read: {error}")
}

struct SpawnedRoute(Arc<dyn RequestHandler>);

impl RequestHandler for SpawnedRoute {
    fn handle<'a>(&'a self, from: &'a Peer, type_id: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        let handler = self.0.clone();
        let from = from.clone();
        let answering = tokio::spawn(async move { handler.handle(&from, type_id, body).await });
        Box::pin(async move { answering.await.map_err(|error| error.to_string())? })
    }
}
