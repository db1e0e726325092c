//! The router of requests, and the bytes of bodies and refusals.

use std::sync::Arc;

use futures_util::future::BoxFuture;
use link::apply::{Peer, PeerRole};
use link::requests::{
    DuplicateRoute, EmptyBody, EncodedBody, LinkRequest, NilBody, PlainText, RequestError, RequestHandler,
    RequestRefusal, RequestRouter, Responder, WireBody, decode_answer, require_store,
};

/// A store asks for the double of a number.
enum DoubleRpc {}

impl LinkRequest for DoubleRpc {
    const ID: u32 = 900;
    type Params = u8;
    type Response = u8;
}

struct Doubler;

impl Responder<DoubleRpc> for Doubler {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        require_store(from, "only stores")
    }

    fn default_params() -> Option<u8> {
        Some(1)
    }

    async fn respond(&self, _: &Peer, number: u8) -> Result<u8, RequestRefusal> {
        number.checked_mul(2).ok_or_else(|| RequestRefusal::not_known("the double"))
    }
}

struct Twice(Arc<dyn RequestHandler>);

impl RequestHandler for Twice {
    fn handle<'a>(&'a self, from: &'a Peer, type_id: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        Box::pin(async move {
            let once = self.0.handle(from, type_id, body).await?;
            self.0.handle(from, type_id, once).await
        })
    }
}

#[tokio::test]
async fn a_route_admits_decodes_encodes_and_can_be_wrapped() {
    let store = Peer { name: "S1".to_owned(), role: PeerRole::Store };
    let till = Peer { name: "S1/1".to_owned(), role: PeerRole::Till };
    let mut router = RequestRouter::default();
    router.route_spawned::<DoubleRpc>(Doubler);
    assert_eq!(router.handle(&store, 900, vec![3]).await, Ok(vec![6]));
    assert_eq!(router.handle(&store, 900, Vec::new()).await, Ok(vec![2]));
    assert_eq!(router.handle(&store, 900, vec![0xcc, 200]).await.unwrap_err(), "not known: the double");
    assert!(router.handle(&store, 900, vec![0xcc]).await.unwrap_err().starts_with("the question cannot be read: "));
    assert_eq!(router.handle(&till, 900, vec![0xcc]).await.unwrap_err(), "only stores");
    assert_eq!(router.handle(&store, 99, vec![3]).await.unwrap_err(), "questions of kind 99 are not answered here");
    router.wrap(DoubleRpc::ID, Twice);
    assert_eq!(router.handle(&store, 900, vec![3]).await, Ok(vec![12]));
    assert_eq!(router.check(), Ok(()));
}

#[test]
fn a_number_cannot_be_routed_twice() {
    let mut router = RequestRouter::default();
    router.route::<DoubleRpc>(Doubler);
    router.merge(router.clone());
    assert_eq!(router.check(), Err(DuplicateRoute(900)));
}

#[test]
fn bodies_keep_their_bytes() {
    assert_eq!(true.to_wire(), b"\xc3");
    assert_eq!(NilBody.to_wire(), b"\xc0");
    assert!(EmptyBody.to_wire().is_empty());
    assert!(NilBody::from_wire(Vec::new()).is_ok() && EmptyBody::from_wire(vec![1]).is_ok());
    assert_eq!(PlainText::from_wire(b"0.2".to_vec()).unwrap().into_wire(), b"0.2");
    assert_eq!(EncodedBody::from_wire(vec![0xc1]).unwrap().into_wire(), b"\xc1");
    assert!(matches!(decode_answer::<DoubleRpc>(Vec::new()), Err(RequestError::Undecodable(_))));
}

#[test]
fn refusals_keep_their_texts() {
    for (refusal, text) in [
        (RequestRefusal::not_known("a sale"), "not known: a sale"),
        (RequestRefusal::unreachable("no line"), "unreachable: no line"),
        (RequestRefusal::other("it is not known"), "it is not known"),
    ] {
        assert_eq!(RequestRefusal::from_text(text.to_owned()), refusal);
        assert_eq!(refusal.into_text(), text);
    }
    assert!(RequestError::refused("not known".to_owned()).is_not_known());
}
