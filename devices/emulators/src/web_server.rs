//! Serves one HTTP request on a link, for the simulators of devices and services that speak HTTP.

use crate::http::{self, DeviceRequest, ParseProgress};
use devices::port::BytePort;
use devices::web_client::{BODY_BYTES_MAX, JSON};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

/// Enough for a typical request in one read.
const READ_BYTES: usize = 4096;

/// The bytes of a whole request.
pub(crate) struct ReceivedRequest(Vec<u8>);

impl ReceivedRequest {
    /// Returns `None` if the bytes are no request.
    pub(crate) fn parse(&self) -> Option<DeviceRequest<'_>> {
        match http::read_request(&self.0, BODY_BYTES_MAX) {
            ParseProgress::Whole(request) => Some(request),
            ParseProgress::Part | ParseProgress::Noise => None,
        }
    }
}

/// Reads until a request is whole or cannot become one. Returns `None` if the link ends before that.
pub(crate) async fn receive(port: &mut impl BytePort) -> Option<ReceivedRequest> {
    let mut bytes = Vec::new();
    let mut chunk = [0; READ_BYTES];
    while matches!(http::read_request(&bytes, BODY_BYTES_MAX), ParseProgress::Part) {
        let count = port.read(&mut chunk).await.ok().filter(|count| *count > 0)?;
        bytes.extend_from_slice(&chunk[..count]);
    }
    Some(ReceivedRequest(bytes))
}

/// Returns a whole response. `status` is such as "200 OK".
pub(crate) fn json_response(status: &str, body: &serde_json::Value) -> Vec<u8> {
    let mut bytes = Vec::new();
    http::put_response(status, JSON, "", body.to_string().as_bytes(), &mut bytes);
    bytes
}

pub(crate) async fn respond(port: &mut impl BytePort, response: &[u8]) {
    if let Err(error) = port.write_all(response).await {
        tracing::debug!(%error, "the answer was not sent");
    }
}

/// A device that is off keeps the link open and silent, until the host gives up.
pub(crate) async fn stay_silent(port: &mut impl BytePort) {
    let mut chunk = [0; READ_BYTES];
    while port.read(&mut chunk).await.is_ok_and(|count| count > 0) {}
}
