//! Looks at the beginning of a body, and leaves all of it to the handler.

use actix_http::BoxedPayloadStream;
use actix_web::HttpMessage;
use actix_web::dev::ServiceRequest;
use actix_web::web::{Bytes, BytesMut};
use futures_util::{StreamExt, stream};

use super::{BufferedBody, RequestBodyError, next_chunk};

/// The bytes are as they were sent, so they may be compressed.
pub(crate) struct BodyStart {
    pub(crate) bytes: Bytes,
    pub(crate) is_whole: bool,
}

/// Returns at most `bytes_max` bytes, unless an earlier layer has read the body.
pub(crate) async fn peek(request: &mut ServiceRequest, bytes_max: usize) -> Result<BodyStart, RequestBodyError> {
    if let Some(BufferedBody { form, bytes }) = request.extensions().get() {
        return Ok(BodyStart { bytes: [&form[..], &bytes[..]].concat().into(), is_whole: true });
    }

    let mut rest = request.take_payload();
    let mut read = BytesMut::new();
    while read.len() <= bytes_max
        && let Some(chunk) = next_chunk(&mut rest).await?
    {
        read.extend_from_slice(&chunk);
    }

    let read = read.freeze();
    let start = BodyStart { bytes: read.slice(..read.len().min(bytes_max)), is_whole: read.len() <= bytes_max };
    let again = stream::iter([Ok(read)]);
    let whole: BoxedPayloadStream = if start.is_whole { Box::pin(again) } else { Box::pin(again.chain(rest)) };
    request.set_payload(whole.into());
    Ok(start)
}
