//! What the routes of formats share: who is calling, and bodies that stream to and from disk.

use std::fs::File;
use std::io::{Seek, SeekFrom};

use actix_web::body::{BodyStream, MessageBody};
use actix_web::error::{ErrorPayloadTooLarge, ErrorRequestTimeout, InternalError};
use actix_web::http::header::{AUTHORIZATION, ORIGIN, RETRY_AFTER, WWW_AUTHENTICATE};
use actix_web::web::{Data, Payload};
use actix_web::{Error, HttpRequest, HttpResponse, HttpResponseBuilder};
use data_encoding::{BASE64, HEXLOWER};
use futures_util::{StreamExt, TryStreamExt};
use ring::hmac;
use runtime::clock::DAY_MS;
use sha2::{Digest, Sha256};
use tokio::io::AsyncWriteExt;
use tokio::time::{Instant, timeout_at};
use tokio_util::codec::{BytesCodec, FramedRead};

use crate::http::TRANSFER_TIMEOUT;
use crate::partner::{Exchange, Partner};

/// The name of the cookie that carries a [`session`].
pub const COOKIE: &str = "openstore_exchange";

/// The partner of this format whose Basic credentials or session the request has, or that lists its address. Otherwise
/// 401, or 429 after several wrong attempts.
pub fn caller(request: &HttpRequest, format: &str) -> Result<Partner, Error> {
    let credentials = basic_credentials(request);
    let cookie = request.cookie(COOKIE);
    if credentials.is_none()
        && let Some(partner) = by_address(request, format)
    {
        return Ok(partner);
    }

    // Clients first ask without credentials, which is no guess.
    if credentials.is_none() && cookie.is_none() {
        return Err(unauthorized());
    }
    let exchange = request.app_data::<Data<Exchange>>().ok_or_else(unauthorized)?;
    let session = cookie.as_ref().map(|cookie| cookie.value());
    let all = exchange.partners();
    let mut partners = all.iter().filter(|partner| partner.settings.format == format);
    let attempt = partners.find_map(|partner| check_secret(partner, credentials.as_deref(), session));

    let address = web::client::address(request);
    let key = format!("{address} {}", attempt.as_ref().map_or("", |attempt| &attempt.partner.name));
    if let Err(wait) = exchange.throttle.attempt(&[&key]) {
        let retry = (RETRY_AFTER, wait.seconds);
        return Err(refusal(HttpResponse::TooManyRequests().insert_header(retry), "too many wrong passwords"));
    }
    let Some(SignInAttempt { partner, is_correct: true }) = attempt else {
        tracing::warn!(address, format, "wrong credentials of a partner");
        return Err(unauthorized());
    };
    exchange.throttle.forgive(&[&key]);
    Ok(partner.clone())
}

struct SignInAttempt<'a> {
    partner: &'a Partner,
    is_correct: bool,
}

/// Returns `None` if the request does not name this partner. A session counts only without credentials.
fn check_secret<'a>(
    partner: &'a Partner,
    credentials: Option<&[u8]>,
    session: Option<&str>,
) -> Option<SignInAttempt<'a>> {
    let user = partner.settings.user.as_ref()?;
    let password = partner.settings.password.as_ref()?;
    let is_correct = match credentials {
        Some(pair) => is_same(pair.strip_prefix(format!("{user}:").as_bytes())?, password),
        None => {
            let presented = session?.strip_prefix(&format!("{}.", partner.name))?;
            [0, 1].iter().any(|days_ago| is_same(presented.as_bytes(), &signature(partner, *days_ago)))
        }
    };
    Some(SignInAttempt { partner, is_correct })
}

fn unauthorized() -> Error {
    let challenge = (WWW_AUTHENTICATE, "Basic realm=\"exchange\", charset=\"UTF-8\"");
    refusal(HttpResponse::Unauthorized().insert_header(challenge), "wrong or missing user name and password")
}

/// Only the socket's address counts, since anyone can write `X-Forwarded-For`. A call with an `Origin` comes from a web
/// page that is open on the partner's computer, not from the partner.
fn by_address(request: &HttpRequest, format: &str) -> Option<Partner> {
    if request.headers().contains_key(ORIGIN) {
        return None;
    }
    let peer = request.peer_addr()?.ip().to_canonical();
    request.app_data::<Data<Exchange>>()?.partners().into_iter().find(|partner| {
        let settings = &partner.settings;
        settings.format == format && settings.allow_from.iter().any(|listed| listed.to_canonical() == peer)
    })
}

/// The value of [`COOKIE`]. Every process accepts it until the end of the next day, or a change of the password.
pub fn session(partner: &Partner) -> String {
    format!("{}.{}", partner.name, signature(partner, 0))
}

fn signature(partner: &Partner, days_ago: i64) -> String {
    let key = hmac::Key::new(hmac::HMAC_SHA256, partner.settings.password.as_deref().unwrap_or_default().as_bytes());
    let text = format!("{} {}", partner.name, partner.clock.now_ms() / DAY_MS - days_ago);
    HEXLOWER.encode(hmac::sign(&key, text.as_bytes()).as_ref())
}

fn basic_credentials(request: &HttpRequest) -> Option<Vec<u8>> {
    let (scheme, encoded) = request.headers().get(AUTHORIZATION)?.to_str().ok()?.split_once(' ')?;
    if !scheme.eq_ignore_ascii_case("basic") {
        return None;
    }
    BASE64.decode(encoded.trim().as_bytes()).ok()
}

/// Compares hashes, so that the time taken says nothing about the secret.
fn is_same(presented: &[u8], secret: &str) -> bool {
    Sha256::digest(presented) == Sha256::digest(secret)
}

fn refusal(response: &mut HttpResponseBuilder, text: &'static str) -> Error {
    InternalError::from_response(text, response.content_type("text/plain").body(text)).into()
}

/// Append a request's body to `file`, and return how many bytes it had. 413 if the file outgrows the partner's limit,
/// 408 if the body stalls; after any error the file is as before.
pub async fn receive(partner: &Partner, mut payload: Payload, file: &mut File) -> Result<u64, Error> {
    let settings = &partner.settings;
    let deadline = Instant::now() + TRANSFER_TIMEOUT;
    let before = file.seek(SeekFrom::End(0))?;
    let mut out = tokio::fs::File::from_std(file.try_clone()?);

    let copy = async {
        let mut bytes = 0;
        loop {
            let next = timeout_at(deadline.min(Instant::now() + settings.timeout()), payload.next()).await;
            let Some(chunk) = next.map_err(|_| ErrorRequestTimeout("the body arrives too slowly"))? else { break };
            let chunk = chunk?;
            bytes += chunk.len() as u64;
            if before + bytes > settings.file_bytes_max() {
                return Err(ErrorPayloadTooLarge(format!("the file is larger than {} MB", settings.file_mb_max)));
            }
            out.write_all(&chunk).await?;
        }
        out.flush().await?;
        Ok(bytes)
    };

    let received = copy.await;
    if received.is_err() {
        out.set_len(before).await?;
    }
    received
}

/// The rest of `file` as the body of a response.
pub fn body(file: File) -> impl MessageBody {
    let chunks = FramedRead::with_capacity(tokio::fs::File::from_std(file), BytesCodec::new(), 1 << 16);
    BodyStream::new(chunks.map_ok(bytes::BytesMut::freeze))
}
