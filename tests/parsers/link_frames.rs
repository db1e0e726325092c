//! Frames of the link between nodes. A frame that is read must be written back with the same content.

use data_encoding::HEXLOWER;
use link::frame::Frame;

const PROTOCOL: &str = include_str!("../../docs/reference/protocol.md");
const PREAMBLE_BYTES: usize = 16;
const FLAGS_AT: usize = 4;
const HEADER_LENGTH_AT: usize = 6;
const BODY_LENGTH_AT: usize = 8;
const CHECKSUM_AT: usize = 12;

/// The document has a frame of each kind, and a compressed one.
pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let values = PROTOCOL.lines().filter_map(|line| line.rsplit(": ").next());
    let vectors = values.filter_map(|value| HEXLOWER.decode(value.as_bytes()).ok());
    vectors.filter(|bytes| Frame::decode(bytes).is_ok()).collect()
}

pub(crate) fn check(input: &[u8]) {
    check_frame(input);
    if let Some(frame) = sealed(input) {
        check_frame(&frame);
    }
}

/// Corrects the lengths and the checksum, which would keep nearly every changed frame from being parsed.
fn sealed(input: &[u8]) -> Option<Vec<u8>> {
    let content = input.get(PREAMBLE_BYTES..)?;
    let stated = u16::from_le_bytes([input[HEADER_LENGTH_AT], input[HEADER_LENGTH_AT + 1]]);
    let header_bytes = content.len().min(usize::from(stated));
    let body_bytes = content.len() - header_bytes;
    let mut frame = input.to_vec();
    frame[HEADER_LENGTH_AT..BODY_LENGTH_AT].copy_from_slice(&(header_bytes as u16).to_le_bytes());
    frame[BODY_LENGTH_AT..CHECKSUM_AT].copy_from_slice(&(body_bytes as u32).to_le_bytes());
    let checksum = crc32c::crc32c_append(crc32c::crc32c(&frame[..CHECKSUM_AT]), content);
    frame[CHECKSUM_AT..PREAMBLE_BYTES].copy_from_slice(&checksum.to_le_bytes());
    Some(frame)
}

fn check_frame(bytes: &[u8]) {
    let Ok(frame) = Frame::decode(bytes) else { return };
    let written = frame.encode().expect("what was read is within the limits");
    assert_eq!(Frame::decode(&written), Ok(frame));
    // Only compression leaves a choice of bytes.
    if bytes[FLAGS_AT] == 0 && written[FLAGS_AT] == 0 {
        assert_eq!(written, bytes);
    }
    assert!(Frame::decode(&bytes[..bytes.len() - 1]).is_err());
}

#[test]
fn the_seeds_are_sealed_as_the_link_does_it() {
    let frames = seeds();
    assert!(frames.len() >= 20);
    for frame in frames {
        assert_eq!(sealed(&frame), Some(frame));
    }
}
