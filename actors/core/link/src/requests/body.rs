//! The bodies of requests and answers: MessagePack for serde types, and wrappers for the other formats.

use messages::codec::{BodyError, from_body, to_body};
use serde::Serialize;
use serde::de::DeserializeOwned;

pub trait WireBody: Sized + Send {
    fn to_wire(&self) -> Vec<u8>;

    /// A body that already holds its bytes overrides this to save a copy.
    fn into_wire(self) -> Vec<u8> {
        self.to_wire()
    }

    fn from_wire(body: Vec<u8>) -> Result<Self, BodyError>;
}

impl<T: Serialize + DeserializeOwned + Send> WireBody for T {
    fn to_wire(&self) -> Vec<u8> {
        to_body(self)
    }

    fn from_wire(body: Vec<u8>) -> Result<T, BodyError> {
        from_body(&body)
    }
}

/// Bare UTF-8. The reader replaces invalid bytes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PlainText(pub String);

impl WireBody for PlainText {
    fn to_wire(&self) -> Vec<u8> {
        self.0.as_bytes().to_vec()
    }

    fn from_wire(body: Vec<u8>) -> Result<PlainText, BodyError> {
        Ok(PlainText(String::from_utf8_lossy(&body).into_owned()))
    }
}

/// No bytes. The reader accepts any body.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EmptyBody;

impl WireBody for EmptyBody {
    fn to_wire(&self) -> Vec<u8> {
        Vec::new()
    }

    fn from_wire(_: Vec<u8>) -> Result<EmptyBody, BodyError> {
        Ok(EmptyBody)
    }
}

/// MessagePack's nil. The reader accepts any body.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NilBody;

impl WireBody for NilBody {
    fn to_wire(&self) -> Vec<u8> {
        to_body(&())
    }

    fn from_wire(_: Vec<u8>) -> Result<NilBody, BodyError> {
        Ok(NilBody)
    }
}

/// Bytes that are encoded and decoded elsewhere.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EncodedBody(pub Vec<u8>);

impl WireBody for EncodedBody {
    fn to_wire(&self) -> Vec<u8> {
        self.0.clone()
    }

    fn into_wire(self) -> Vec<u8> {
        self.0
    }

    fn from_wire(body: Vec<u8>) -> Result<EncodedBody, BodyError> {
        Ok(EncodedBody(body))
    }
}
