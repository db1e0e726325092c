//! Tickets that pretix has signed with its scheme 1, so that one gate admits both kinds.
//!
//! The text is Base64 written backwards. Its bytes are a version, the lengths of payload and signature, a protobuf
//! payload and its Ed25519 signature.

use chrono::{DateTime, TimeDelta};
use data_encoding::BASE64;
use prost::Message;
use ring::signature::{ED25519, UnparsedPublicKey};

use super::GateVerdict;
use crate::VenueTime;
use crate::code::{TicketGrant, TicketPublicKey};
use crate::ids::SessionId;
use crate::programme::Programme;

/// How long the admission of a ticket without an end is remembered.
const REMEMBERED: TimeDelta = TimeDelta::days(730);

/// A ticket of an event series has this session as long as no session has a date of pretix.
pub(crate) const UNKNOWN_DATE: SessionId = SessionId::MAX;

#[derive(Message)]
struct Payload {
    #[prost(int64, tag = "2")]
    product: i64,
    /// This is the id of a date in an event series, or 0.
    #[prost(int64, tag = "4")]
    date: i64,
    /// Unix times; 0 for none.
    #[prost(int64, tag = "5")]
    from: i64,
    #[prost(int64, tag = "6")]
    until: i64,
}

struct SignedPayload {
    payload: Vec<u8>,
    signature: Vec<u8>,
}

fn decode(code: &str) -> Option<SignedPayload> {
    let bytes = BASE64.decode(&code.trim().bytes().rev().collect::<Vec<u8>>()).ok()?;
    let [1, high, low, 0, 64, rest @ ..] = &bytes[..] else { return None };
    let (payload, signature) = rest.split_at_checked(usize::from(u16::from_be_bytes([*high, *low])))?;
    Some(SignedPayload { payload: payload.to_vec(), signature: signature.to_vec() })
}

/// Such a ticket has no home gate: only the server admits it.
pub(super) fn read(code: &str, programme: &Programme, now: VenueTime) -> Result<TicketGrant, GateVerdict> {
    let SignedPayload { payload, signature } = decode(code).ok_or(GateVerdict::NoTicket)?;
    let has_signed = |key: TicketPublicKey| UnparsedPublicKey::new(&ED25519, key).verify(&payload, &signature).is_ok();
    let events: Vec<_> =
        programme.setup.pretix.iter().filter(|event| event.public_key().is_some_and(has_signed)).collect();
    if events.is_empty() {
        return Err(GateVerdict::Forged);
    }

    let ticket = Payload::decode(&payload[..]).map_err(|_| GateVerdict::Forged)?;
    let event = events.iter().find(|event| event.products.contains(&ticket.product.to_string()));
    let hall = event.and_then(|event| programme.hall_named(&event.hall)).ok_or(GateVerdict::WrongProduct)?;

    let from = venue_time(ticket.from, now).unwrap_or(now).naive_local();
    let until = venue_time(ticket.until, now).unwrap_or(now + REMEMBERED).naive_local();
    let grant = TicketGrant { id: crate::digest(&payload), hall, zone: u8::MAX, from, until, ..TicketGrant::default() };
    if ticket.date == 0 {
        return Ok(grant);
    }

    let mut dated = programme.sessions.iter().filter(|(_, session)| session.pretix_date.is_some()).peekable();
    if dated.peek().is_none() {
        return Ok(TicketGrant { session: UNKNOWN_DATE, ..grant });
    }
    let own = dated.filter(|(_, session)| session.pretix_date.map(i64::from) == Some(ticket.date));
    let (id, session) = own.min_by_key(|(_, session)| session.is_cancelled).ok_or(GateVerdict::WrongDate)?;
    Ok(TicketGrant { session: *id, hall: session.hall, until: session.ends, ..grant })
}

fn venue_time(unix_seconds: i64, now: VenueTime) -> Option<VenueTime> {
    if unix_seconds <= 0 {
        return None;
    }
    Some(DateTime::from_timestamp(unix_seconds, 0)?.with_timezone(now.offset()))
}
