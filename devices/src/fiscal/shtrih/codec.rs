//! Low level 1 of the Shtrih protocol: control bytes and frames, pure and incremental.
//!
//! A frame is `02 LEN body LRC`, where LEN counts the body and LRC is the exclusive or of LEN and the body.

use crate::frames::{DecodeStep, FrameDecoder};

pub const STX: u8 = 0x02;
pub const ENQ: u8 = 0x05;
pub const ACK: u8 = 0x06;
pub const NAK: u8 = 0x15;
/// Some devices send this byte after an acknowledgement over TCP; between frames it means nothing.
const FILLER: u8 = 0xFF;

/// The most that the length byte can express.
pub const BODY_MAX: usize = 255;

/// What the decoder found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ShtrihFrame {
    Enq,
    Ack,
    Nak,
    /// The body of a good frame.
    Frame(Vec<u8>),
    /// A frame with a wrong checksum; its bytes are discarded.
    BadFrame,
    /// A run of bytes that are neither control bytes nor part of a frame.
    Garbage,
}

/// Exclusive or of all bytes.
pub fn lrc(bytes: &[u8]) -> u8 {
    bytes.iter().fold(0, |sum, byte| sum ^ byte)
}

/// Append the frame of `body`, which is at most [`BODY_MAX`] bytes.
pub fn encode(body: &[u8], out: &mut Vec<u8>) {
    let length = u8::try_from(body.len()).expect("a body longer than a frame is refused where it is built");
    out.reserve(body.len() + 3);
    out.push(STX);
    out.push(length);
    out.extend_from_slice(body);
    out.push(length ^ lrc(body));
}

pub type ShtrihDecoder = FrameDecoder<ShtrihFrame>;

pub fn decoder() -> ShtrihDecoder {
    FrameDecoder::new(step)
}

pub(crate) fn step(bytes: &[u8]) -> DecodeStep<ShtrihFrame> {
    match bytes[0] {
        FILLER => DecodeStep::Skip(1),
        ENQ => DecodeStep::Item(ShtrihFrame::Enq, 1),
        ACK => DecodeStep::Item(ShtrihFrame::Ack, 1),
        NAK => DecodeStep::Item(ShtrihFrame::Nak, 1),
        STX => frame(bytes),
        _ => {
            let run = bytes.iter().take_while(|byte| !matches!(**byte, ENQ | ACK | NAK | STX)).count();
            DecodeStep::Item(ShtrihFrame::Garbage, run)
        }
    }
}

fn frame(bytes: &[u8]) -> DecodeStep<ShtrihFrame> {
    let Some(length) = bytes.get(1) else { return DecodeStep::Wait };
    let end = 2 + usize::from(*length);
    let Some(sum) = bytes.get(end) else { return DecodeStep::Wait };
    let is_good = *length > 0 && *sum == lrc(&bytes[1..end]);
    DecodeStep::Item(if is_good { ShtrihFrame::Frame(bytes[2..end].to_vec()) } else { ShtrihFrame::BadFrame }, end + 1)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::text::hex;

    fn decode(pieces: &[&[u8]]) -> Vec<ShtrihFrame> {
        let mut decoder = decoder();
        let mut found = Vec::new();
        for piece in pieces {
            decoder.feed(piece);
            found.extend(std::iter::from_fn(|| decoder.next_item()));
        }
        found
    }

    /// Frames with checksums that two programs computed.
    const CHECKED: &[&str] = &[
        "02 01 FC FD",
        "02 05 10 1E 00 00 00 0B",
        "02 10 10 00 1E 92 02 04 00 00 00 00 00 00 00 00 00 00 8A",
        "02 06 8D 01 00 00 00 00 8A",
        "02 02 85 45 C2",
        "02 0A 50 01 00 00 00 10 27 00 00 00 6C",
        "02 09 1A 00 01 4C 6D 00 00 00 00 33",
        "02 08 FF 40 00 01 34 01 05 00 86",
        "02 23 FF 46 1E 00 00 00 01 D8 29 08 00 00 00 EC C2 00 00 00 49 68 00 00 00 FF FF FF FF FF 02 01 04 01 D1 FB F0 50",
        "02 10 FF 45 00 E7 0C 00 00 00 B3 60 03 00 DB 45 DB 70 A4",
        "02 10 FF 0C 1E 00 00 00 F0 03 06 00 61 40 62 2E 72 75 62",
    ];

    #[test]
    fn checked_frames_encode_and_decode_byte_for_byte() {
        for text in CHECKED {
            let frame = hex(text);
            let body = &frame[2..frame.len() - 1];
            let mut encoded = Vec::new();
            encode(body, &mut encoded);
            assert_eq!(encoded, frame, "{text}");
            assert_eq!(decode(&[&frame]), [ShtrihFrame::Frame(body.to_vec())], "{text}");
        }
    }

    #[test]
    fn a_stream_cut_at_any_byte_reads_the_same() {
        let mut stream = vec![0x33, FILLER, 0x44, ACK, FILLER];
        for text in CHECKED {
            stream.extend(hex(text));
            stream.extend([NAK, ENQ]);
        }
        let whole: Vec<_> = decode(&[&stream]).into_iter().filter(|item| *item != ShtrihFrame::Garbage).collect();
        assert_eq!(whole.iter().filter(|item| matches!(item, ShtrihFrame::Frame(_))).count(), CHECKED.len());
        for cut in 0..stream.len() {
            let (left, right) = stream.split_at(cut);
            let cut: Vec<_> = decode(&[left, right]).into_iter().filter(|item| *item != ShtrihFrame::Garbage).collect();
            assert_eq!(cut, whole);
        }
        let bytes: Vec<&[u8]> = stream.chunks(1).collect();
        let single: Vec<_> = decode(&bytes).into_iter().filter(|item| *item != ShtrihFrame::Garbage).collect();
        assert_eq!(single, whole);
    }

    #[test]
    fn a_wrong_check_sum_is_seen_and_the_next_frame_is_read() {
        let found = decode(&[&hex("02 01 FC FE 02 01 FC FD")]);
        assert_eq!(found, [ShtrihFrame::BadFrame, ShtrihFrame::Frame(vec![0xFC])]);
        assert_eq!(decode(&[&hex("02 00 00 05")]), [ShtrihFrame::BadFrame, ShtrihFrame::Enq]);
    }

    proptest! {
        #[test]
        fn a_body_survives_the_wire(body in prop::collection::vec(any::<u8>(), 1..=BODY_MAX)) {
            let mut frame = Vec::new();
            encode(&body, &mut frame);
            prop_assert_eq!(decode(&[&frame]), [ShtrihFrame::Frame(body)]);
        }
    }
}
