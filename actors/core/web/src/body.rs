//! Reading the body of a request. Limits apply while it arrives, so nothing past them is parsed or even kept.
//!
//! Bytes alone are no limit on memory: `{},` is three bytes, and hundreds once it is parsed. So values are counted too.

mod counting;
mod packing;
mod peeking;

use std::future::{Ready, ready};
use std::ops::Deref;
use std::time::Duration;

use actix_web::dev::Payload;
use actix_web::web::Bytes;
use actix_web::{FromRequest, HttpMessage, HttpRequest};
use futures_util::StreamExt;
use futures_util::future::LocalBoxFuture;
use serde::de::DeserializeOwned;

use self::counting::ValueCounter;
pub use self::counting::{BodyFormat, JsonLimits};
use self::packing::Compression;
pub(crate) use self::peeking::{BodyStart, peek};
use crate::body_limits::{BodyLimits, announces_more_than};
use crate::forms::FormData;
use crate::http_error::HttpError;

/// A sender that is silent for this long has gone.
const SILENCE_MAX: Duration = Duration::from_secs(60);
const DISCARD_TIMEOUT: Duration = Duration::from_secs(1);
/// A larger body gets all its room at once, because each doubling would leave a copy behind for a while.
const GROWING_BYTES_MAX: usize = 1024 * 1024;
const ERROR_BYTES_MAX: usize = 1_000;
pub const FORM_TYPE: &str = "application/x-www-form-urlencoded";
/// This much of a form is kept to say what it was about.
const EXCERPT_BYTES_MAX: usize = 16 * 1024;

#[derive(Debug, thiserror::Error)]
pub enum RequestBodyError {
    #[error("it is larger than the limit of {0} bytes")]
    TooManyBytes(usize),
    #[error("it has more than the limit of {max} {what}")]
    TooMany { what: &'static str, max: usize },
    #[error("it broke off: {0}")]
    BrokenOff(String),
}

impl RequestBodyError {
    pub fn refusal(&self) -> HttpError {
        let text = format!("The body cannot be used: {self}.");
        // Programs know 400 as the answer to too many bytes of JSON or of a form.
        if matches!(self, RequestBodyError::TooMany { .. }) {
            HttpError::too_large(text)
        } else {
            HttpError::bad_request(text)
        }
    }
}

/// Holds a body that a layer has read before the handler, within limits of its own. If it is among the extensions of
/// a request, every reader of this module takes it. The route's observer is not told of its fields.
pub struct BufferedBody {
    /// A form is kept encoded. It is empty if something else was sent.
    pub(crate) form: Vec<u8>,
    /// This is any body but a form.
    pub bytes: Vec<u8>,
}

impl BufferedBody {
    /// Reads the body, unless an earlier layer has done so.
    pub async fn read(
        request: &HttpRequest,
        payload: Payload,
        bytes_max: usize,
        format: BodyFormat,
    ) -> Result<BufferedBody, RequestBodyError> {
        if let Some(buffered) = BufferedBody::take(request) {
            return Ok(buffered);
        }
        let bytes = read(request, payload, bytes_max, format).await?;
        Ok(if matches!(format, BodyFormat::Form) && request.content_type() == FORM_TYPE {
            BufferedBody { form: bytes, bytes: Vec::new() }
        } else {
            BufferedBody { form: Vec::new(), bytes }
        })
    }

    fn take(request: &HttpRequest) -> Option<BufferedBody> {
        request.extensions_mut().remove()
    }
}

impl FromRequest for BufferedBody {
    type Error = HttpError;
    type Future = Ready<Result<BufferedBody, HttpError>>;

    fn from_request(request: &HttpRequest, _: &mut Payload) -> Self::Future {
        ready(BufferedBody::take(request).ok_or_else(|| HttpError::internal("no layer has read the body")))
    }
}

/// Reads a whole body, and unpacks it if it is compressed. The limits are those of the unpacked body.
pub async fn read(
    request: &HttpRequest,
    mut payload: Payload,
    bytes_max: usize,
    format: BodyFormat,
) -> Result<Vec<u8>, RequestBodyError> {
    if let Some(buffered) = BufferedBody::take(request) {
        return Ok(if matches!(format, BodyFormat::Form) { buffered.form } else { buffered.bytes });
    }

    let packing = Compression::of(request);
    let wire_format = if packing.is_some() { BodyFormat::File } else { format };
    let received = read_chunks(request, &mut payload, bytes_max, wire_format).await;
    if received.is_err() {
        // Most clients send everything before they look for an answer, and would see only a closed connection.
        let discard = async { while let Some(Ok(_)) = payload.next().await {} };
        tokio::time::timeout(DISCARD_TIMEOUT, discard).await.ok();
    }

    let Some(packing) = packing else { return received };
    let body = packing.unpack(&received?, bytes_max)?;
    ValueCounter::new(format).count(&body)?;
    Ok(body)
}

async fn read_chunks(
    request: &HttpRequest,
    chunks: &mut Payload,
    bytes_max: usize,
    format: BodyFormat,
) -> Result<Vec<u8>, RequestBodyError> {
    if announces_more_than(request, bytes_max as u64) {
        return Err(RequestBodyError::TooManyBytes(bytes_max));
    }
    let mut counter = ValueCounter::new(format);
    let mut body = Vec::new();
    while let Some(chunk) = next_chunk(chunks).await? {
        if body.len() + chunk.len() > bytes_max {
            return Err(RequestBodyError::TooManyBytes(bytes_max));
        }
        counter.count(&chunk)?;
        if body.len() + chunk.len() > GROWING_BYTES_MAX {
            body.reserve_exact(bytes_max - body.len());
        }
        body.extend_from_slice(&chunk);
    }
    Ok(body)
}

async fn next_chunk(chunks: &mut Payload) -> Result<Option<Bytes>, RequestBodyError> {
    let next = tokio::time::timeout(SILENCE_MAX, chunks.next()).await;
    let next = next.map_err(|error| RequestBodyError::BrokenOff(error.to_string()))?;
    next.transpose().map_err(|error| RequestBodyError::BrokenOff(error.to_string()))
}

/// Reads JSON of at most the bytes that the server allows, for a handler that parses it itself.
pub async fn read_json(request: &HttpRequest, payload: Payload, limits: JsonLimits) -> Result<Vec<u8>, HttpError> {
    let body = read(request, payload, BodyLimits::of(request).json_bytes_max, BodyFormat::Json(limits)).await;
    body.map_err(|error| error.refusal().for_request(request))
}

/// A body of JSON, within [`JsonLimits::USUAL`].
#[derive(Debug)]
pub struct Json<T>(pub T);

/// The fields of a form.
#[derive(Debug)]
pub struct FormBody<T>(pub T);

impl<T> Json<T> {
    pub fn into_inner(self) -> T {
        self.0
    }
}

impl<T> FormBody<T> {
    pub fn into_inner(self) -> T {
        self.0
    }
}

impl<T> Deref for Json<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T> Deref for FormBody<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

/// The refusal of JSON that cannot be parsed.
pub fn malformed(error: &serde_json::Error) -> HttpError {
    HttpError::bad_request(format!("The body cannot be used: {}.", excerpt(&error.to_string())))
}

/// A parser's error may quote a value of any length.
fn excerpt(error: &str) -> &str {
    &error[..error.floor_char_boundary(ERROR_BYTES_MAX)]
}

impl<T: DeserializeOwned> FromRequest for Json<T> {
    type Error = HttpError;
    type Future = LocalBoxFuture<'static, Result<Json<T>, HttpError>>;

    fn from_request(request: &HttpRequest, payload: &mut Payload) -> Self::Future {
        let request = request.clone();
        let payload = payload.take();
        Box::pin(async move {
            let body = read_json(&request, payload, JsonLimits::USUAL).await?;
            serde_json::from_slice(&body).map(Json).map_err(|error| malformed(&error).for_request(&request))
        })
    }
}

impl<T: DeserializeOwned> FromRequest for FormBody<T> {
    type Error = HttpError;
    type Future = LocalBoxFuture<'static, Result<FormBody<T>, HttpError>>;

    fn from_request(request: &HttpRequest, payload: &mut Payload) -> Self::Future {
        let request = request.clone();
        let payload = payload.take();
        Box::pin(async move {
            let body = read_form(&request, payload).await?;
            serde_urlencoded::from_bytes(&body)
                .map(FormBody)
                .map_err(|error| unusable_form(&request, &error.to_string()))
        })
    }
}

/// The future is boxed so that it is compiled here, and not again for every form.
fn read_form(request: &HttpRequest, payload: Payload) -> LocalBoxFuture<'_, Result<Vec<u8>, HttpError>> {
    Box::pin(async move {
        if let Some(buffered) = BufferedBody::take(request) {
            return Ok(buffered.form);
        }
        if !request.content_type().eq_ignore_ascii_case(FORM_TYPE) {
            return Err(unusable_form(request, &format!("its content type is not {FORM_TYPE}")));
        }
        let body = read(request, payload, BodyLimits::of(request).form_bytes_max, BodyFormat::Form).await;
        let body = body.map_err(|error| error.refusal().for_request(request))?;
        request.extensions_mut().insert(FormExcerpt(body[..body.len().min(EXCERPT_BYTES_MAX)].to_vec()));
        Ok(body)
    })
}

fn unusable_form(request: &HttpRequest, why: &str) -> HttpError {
    HttpError::bad_request(format!("The form cannot be used: {}.", excerpt(why))).for_request(request)
}

struct FormExcerpt(Vec<u8>);

/// The first fields of the form that a handler has read from this request.
pub(crate) fn first_fields(request: &HttpRequest) -> FormData {
    let extensions = request.extensions();
    extensions
        .get::<FormExcerpt>()
        .and_then(|excerpt| serde_urlencoded::from_bytes(&excerpt.0).ok())
        .unwrap_or_default()
}
