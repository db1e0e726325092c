//! Lets a store server show pages that the head office draws. The store checks who the visitor is and adds its own
//! frame; the head office runs the ordinary handler, and keeps the visitor to that store.
//!
//! The feature brings the link request that carries a [`RelayedRequest`] up and a [`RelayedResponse`] down. Pages,
//! redirects, files and refusals travel; other headers and live streams do not.

mod server;

use actix_web::http::{Method, StatusCode, header};
use actix_web::{HttpRequest, HttpResponse};
use chrono::{DateTime, FixedOffset};
use messages::codec::{from_body, to_body};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

pub use self::server::{RelayServer, RelayedCause};
pub(super) use self::server::{unframed, unframed_sheet};
use crate::authentication::Principal;
use crate::body::BufferedBody;
use crate::console;
use crate::forms::FormData;
use crate::http_error::{HttpError, HttpResult};
use crate::page_layout::{Html, redirect};
use crate::report::export::attachment;
use crate::rights::Role;
use crate::site::Site;
use crate::texts::Language;

/// This travels from a store server to the head office, followed by the body unless that is a form.
#[derive(Serialize, Deserialize)]
pub struct RelayedRequest {
    pub who: String,
    pub role: Role,
    pub language: Language,
    /// The store's clock gives it. Its offset counts while the store has no recorded zone.
    pub now: DateTime<FixedOffset>,
    pub path: String,
    pub is_post: bool,
    pub query: FormData,
    pub form: FormData,
    /// It is the only header that travels. Stores of earlier releases do not send it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub idempotency_key: Option<String>,
    /// The visitor's role is narrowed to the rights with these ids. Stores of earlier releases do not send them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rights: Option<Vec<String>>,
}

impl RelayedRequest {
    pub fn new(site: &Site, principal: &Principal, request: &HttpRequest, body: &BufferedBody) -> RelayedRequest {
        let pairs = |encoded: &[u8]| serde_urlencoded::from_bytes(encoded).unwrap_or_default();
        // The head office knows a path only as its route spells it, without needless escapes.
        let fixed_path = request.match_pattern().filter(|pattern| !pattern.contains('{'));
        let key = request.headers().get(crate::idempotency::HEADER);
        let is_narrowed = site.rights.of_role(principal.role).any(|right| !principal.may(right));
        let rights = site.rights.iter().filter(|right| principal.may(*right)).map(|right| right.id().to_owned());
        RelayedRequest {
            who: principal.name.clone(),
            role: principal.role,
            language: principal.language,
            now: site.clock.now(),
            path: fixed_path.unwrap_or_else(|| request.path().to_owned()),
            is_post: request.method() == Method::POST,
            query: pairs(request.query_string().as_bytes()),
            form: pairs(&body.form),
            idempotency_key: key.map(|key| String::from_utf8_lossy(key.as_bytes()).into_owned()),
            rights: is_narrowed.then(|| rights.collect()),
        }
    }
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RelayHeader {
    Page { title: String, status: u16 },
    Go(String),
    File { content_type: String, name: Option<String> },
    Refused(RelayRefusal, String),
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RelayRefusal {
    Invalid,
    Unknown,
    NotYours,
    TooLarge,
    NoLine,
    Failed,
}

pub struct RelayedResponse {
    pub header: RelayHeader,
    /// This is the file, or the page without its frame.
    pub body: Vec<u8>,
}

impl RelayedResponse {
    pub fn refused(why: RelayRefusal, text: impl Into<String>) -> RelayedResponse {
        RelayedResponse { header: RelayHeader::Refused(why, text.into()), body: Vec::new() }
    }

    /// Answers the store's visitor. `here` is the line of the menu to which a page belongs.
    pub fn respond(self, site: &Site, principal: &Principal, here: &str) -> HttpResult {
        match self.header {
            RelayHeader::Page { title, status } => {
                let html = Html(String::from_utf8_lossy(&self.body).into_owned());
                let mut answer = console::titled_page(&site.frame(&title, here, principal), &html)?;
                *answer.status_mut() = StatusCode::from_u16(status).map_err(HttpError::internal)?;
                Ok(answer)
            }
            RelayHeader::Go(address) => Ok(redirect(&address)),
            RelayHeader::File { content_type, name } => {
                let mut answer = HttpResponse::Ok();
                answer.content_type(content_type).insert_header((header::CACHE_CONTROL, "no-store"));
                if let Some(name) = name {
                    answer.insert_header(attachment(&name));
                }
                Ok(answer.body(self.body))
            }
            RelayHeader::Refused(why, text) => Err(match why {
                RelayRefusal::Invalid => HttpError::against_rules(text),
                RelayRefusal::Unknown => HttpError::no_such_page(),
                RelayRefusal::NotYours => HttpError::other_stores(principal),
                RelayRefusal::TooLarge => HttpError::too_large(text),
                RelayRefusal::NoLine => HttpError::busy(text),
                RelayRefusal::Failed => HttpError::internal(text),
            }),
        }
    }
}

/// Writes the length of the header in four bytes, the header in MessagePack, and the body. Returns `None` if that
/// takes more than `bytes_max`.
pub fn pack(header: &impl Serialize, body: &[u8], bytes_max: usize) -> Option<Vec<u8>> {
    let header = to_body(header);
    let length = u32::try_from(header.len()).ok()?.to_be_bytes();
    (length.len() + header.len() + body.len() <= bytes_max).then(|| [&length, &header[..], body].concat())
}

/// Reads the header and the body that [`pack`] has written.
pub fn unpack<H: DeserializeOwned>(packed: &[u8]) -> Option<(H, Vec<u8>)> {
    let (length, rest) = packed.split_first_chunk()?;
    let (header, body) = rest.split_at_checked(usize::try_from(u32::from_be_bytes(*length)).ok()?)?;
    Some((from_body(header).ok()?, body.to_vec()))
}
