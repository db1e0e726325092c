//! The framing of Shtrih-Print on each transport. Pure.
//!
//! A body is `command data` one way and `command error data` the other. As a datagram it is `02 LEN body`; LEN is FF if
//! the body is too long for it. On a serial line the frame of the same maker's fiscal registrars is used, with its
//! checksum and control bytes. Over TCP (Mertech) the datagram follows its length in four bytes.

use crate::fiscal::shtrih::codec as serial;
use crate::frames::{DecodeStep, FrameDecoder};
use crate::label_scale::ScaleTransport;

pub use serial::{ACK, ENQ, NAK, STX};
/// Starts a synchronised command or its answer. The scale stays locked to the host until it acknowledges the answer.
pub const HELD: u8 = 0x03;
/// The scale is held by another host, whose address follows.
pub const BUSY: u8 = 0x0B;
/// The most that LEN can express; the length is then that of the datagram.
const LENGTH_MAX: usize = 0xFF;
/// The longest frame over TCP: a part of a file, and more.
const FRAME_BYTES_MAX: usize = 8192;
const PREFIX_BYTES: usize = 4;

/// A decoded message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ShtrihPrintFrame {
    Enq,
    Ack,
    Nak,
    /// Another host holds the scale.
    Busy,
    Body(Vec<u8>),
    Garbage,
}

/// Append `body`, framed for this transport.
pub fn encode(transport: ScaleTransport, body: &[u8], out: &mut Vec<u8>) {
    match transport {
        ScaleTransport::Serial => serial::encode(body, out),
        ScaleTransport::Datagram => put_datagram(STX, body, out),
        ScaleTransport::Tcp => {
            let length = u32::try_from(body.len() + 2).expect("a body is never longer than a datagram");
            out.extend_from_slice(&length.to_le_bytes());
            put_datagram(STX, body, out);
        }
    }
}

/// Append a datagram that begins with `first`.
pub fn put_datagram(first: u8, body: &[u8], out: &mut Vec<u8>) {
    out.extend([first, body.len().min(LENGTH_MAX) as u8]);
    out.extend_from_slice(body);
}

/// The body of a datagram that begins with `first`.
pub fn body_of(first: u8, datagram: &[u8]) -> Option<&[u8]> {
    let body = datagram.strip_prefix(&[first])?;
    let (length, body) = body.split_first()?;
    let is_complete =
        if usize::from(*length) == LENGTH_MAX { body.len() >= LENGTH_MAX } else { body.len() == usize::from(*length) };
    (is_complete && !body.is_empty()).then_some(body)
}

pub fn decoder(transport: ScaleTransport) -> FrameDecoder<ShtrihPrintFrame> {
    FrameDecoder::new(match transport {
        ScaleTransport::Serial => serial_step,
        ScaleTransport::Datagram => |bytes| DecodeStep::Item(datagram(bytes), bytes.len()),
        ScaleTransport::Tcp => tcp_step,
    })
}

fn serial_step(bytes: &[u8]) -> DecodeStep<ShtrihPrintFrame> {
    let (item, count) = match serial::step(bytes) {
        DecodeStep::Item(item, count) => (item, count),
        DecodeStep::Skip(count) => return DecodeStep::Skip(count),
        DecodeStep::Wait => return DecodeStep::Wait,
    };
    let item = match item {
        serial::ShtrihFrame::Enq => ShtrihPrintFrame::Enq,
        serial::ShtrihFrame::Ack => ShtrihPrintFrame::Ack,
        serial::ShtrihFrame::Nak => ShtrihPrintFrame::Nak,
        serial::ShtrihFrame::Frame(body) => ShtrihPrintFrame::Body(body),
        serial::ShtrihFrame::BadFrame | serial::ShtrihFrame::Garbage => ShtrihPrintFrame::Garbage,
    };
    DecodeStep::Item(item, count)
}

fn tcp_step(bytes: &[u8]) -> DecodeStep<ShtrihPrintFrame> {
    let Some(length) = bytes.first_chunk::<PREFIX_BYTES>() else { return DecodeStep::Wait };
    let end = match usize::try_from(u32::from_le_bytes(*length)) {
        Ok(length) if length <= FRAME_BYTES_MAX => PREFIX_BYTES + length,
        // Framing is lost, so the caller closes the connection.
        _ => return DecodeStep::Item(ShtrihPrintFrame::Garbage, bytes.len()),
    };
    bytes.get(PREFIX_BYTES..end).map_or(DecodeStep::Wait, |frame| DecodeStep::Item(datagram(frame), end))
}

fn datagram(bytes: &[u8]) -> ShtrihPrintFrame {
    match bytes {
        [ENQ] => ShtrihPrintFrame::Enq,
        [ACK] => ShtrihPrintFrame::Ack,
        [NAK] => ShtrihPrintFrame::Nak,
        [BUSY, ..] => ShtrihPrintFrame::Busy,
        _ => body_of(STX, bytes).map_or(ShtrihPrintFrame::Garbage, |body| ShtrihPrintFrame::Body(body.to_vec())),
    }
}
