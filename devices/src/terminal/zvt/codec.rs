//! Packets of ZVT: `class instruction length data`, pure and incremental.
//!
//! The length is one byte, or `FF low high` from 255 bytes on. The protocol has no start mark and no checksum, so the
//! decoder takes only the control fields that it knows and skips every other byte: that resynchronises it after noise.

use crate::frames::{DecodeStep, FrameDecoder};

/// The longest data that the length can express.
pub const DATA_MAX: usize = 0xFFFF;
/// This length byte means that the length follows in two bytes.
const LONG: u8 = 0xFF;

/// The control field: class and instruction.
pub type ControlField = [u8; 2];

pub const STATUS_ENQUIRY: ControlField = [0x05, 0x01];
pub const REGISTRATION: ControlField = [0x06, 0x00];
pub const AUTHORISATION: ControlField = [0x06, 0x01];
pub const TURNOVER_TOTALS: ControlField = [0x06, 0x10];
pub const REPEAT_RECEIPT: ControlField = [0x06, 0x20];
pub const REVERSAL: ControlField = [0x06, 0x30];
pub const REFUND: ControlField = [0x06, 0x31];
pub const END_OF_DAY: ControlField = [0x06, 0x50];
/// The till's request to stop an operation.
pub const ABORT_COMMAND: ControlField = [0x06, 0xB0];
pub const STATUS_INFORMATION: ControlField = [0x04, 0x0F];
pub const INTERMEDIATE_STATUS: ControlField = [0x04, 0xFF];
pub const COMPLETION: ControlField = [0x06, 0x0F];
/// The terminal's report that an operation has failed.
pub const ABORT: ControlField = [0x06, 0x1E];
pub const PRINT_LINE: ControlField = [0x06, 0xD1];
pub const PRINT_TEXT: ControlField = [0x06, 0xD3];
pub const ACK: ControlField = [0x80, 0x00];
/// The class of a refusal; the instruction byte is the error, or says that the error is in the data.
pub const NACK_CLASS: u8 = 0x84;
pub const NACK_WITH_DATA: u8 = 0x1E;
/// Enough for an error code and a currency.
const NACK_BYTES_MAX: usize = 8;

/// Instructions of class 06, of either side, without 04 and 05: a stray 06 before another packet would look like them.
const INSTRUCTIONS: [u8; 38] = [
    0x00, 0x01, 0x02, 0x03, 0x09, 0x0A, 0x0C, 0x0F, 0x10, 0x12, 0x18, 0x1A, 0x1B, 0x1E, 0x20, 0x21, 0x22, 0x23, 0x24,
    0x25, 0x30, 0x31, 0x50, 0x51, 0x70, 0x79, 0x91, 0x93, 0x95, 0xB0, 0xC0, 0xD1, 0xD3, 0xE0, 0xE1, 0xE2, 0xE3, 0xE4,
];

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Packet {
    pub control: ControlField,
    pub data: Vec<u8>,
}

impl Packet {
    /// Data is at most [`DATA_MAX`] bytes.
    pub fn new(control: ControlField, data: Vec<u8>) -> Packet {
        Packet { control, data }
    }

    pub fn ack() -> Packet {
        Packet::new(ACK, Vec::new())
    }

    pub fn nack(error: u8) -> Packet {
        Packet::new([NACK_CLASS, error], Vec::new())
    }

    /// The error of a refusal.
    pub fn refusal(&self) -> Option<u8> {
        match self.control {
            [NACK_CLASS, NACK_WITH_DATA] => self.data.first().copied(),
            [NACK_CLASS, error] if error != 0 => Some(error),
            _ => None,
        }
    }

    pub fn encode(&self, out: &mut Vec<u8>) {
        out.extend(self.control);
        match u8::try_from(self.data.len()) {
            Ok(length) if length != LONG => out.push(length),
            _ => {
                let length = u16::try_from(self.data.len()).expect("a packet is built from fields that fit into it");
                out.push(LONG);
                out.extend(length.to_le_bytes());
            }
        }
        out.extend_from_slice(&self.data);
    }
}

pub type PacketDecoder = FrameDecoder<Packet>;

pub fn decoder() -> PacketDecoder {
    FrameDecoder::new(step)
}

fn step(bytes: &[u8]) -> DecodeStep<Packet> {
    let [class, rest @ ..] = bytes else { return DecodeStep::Wait };
    if !matches!(*class, 0x04 | 0x05 | 0x06 | 0x80 | NACK_CLASS) {
        return DecodeStep::Skip(1);
    }
    let [instruction, rest @ ..] = rest else { return DecodeStep::Wait };
    let known = match *class {
        0x04 => matches!(instruction, 0x01 | 0x0D | 0x0E | 0x0F | 0xFF),
        0x05 => *instruction == 0x01,
        0x06 => INSTRUCTIONS.contains(instruction),
        0x80 => *instruction == 0x00,
        // A refusal carries an error of the terminal; the bank's codes are lower.
        _ => matches!(*instruction, 0x00 | NACK_WITH_DATA | 0x64..),
    };
    if !known {
        return DecodeStep::Skip(1);
    }
    let (head, length) = match rest {
        [] | [LONG] | [LONG, _] => return DecodeStep::Wait,
        [LONG, low, high, ..] => (5, usize::from(u16::from_le_bytes([*low, *high]))),
        [length, ..] => (3, usize::from(*length)),
    };
    let length_max = match *class {
        0x80 => 0,
        NACK_CLASS => NACK_BYTES_MAX,
        _ => DATA_MAX,
    };
    if length > length_max {
        return DecodeStep::Skip(1);
    }
    match bytes.get(head..head + length) {
        Some(data) => DecodeStep::Item(Packet::new([*class, *instruction], data.to_vec()), head + length),
        None => DecodeStep::Wait,
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::text::hex;

    fn decode(pieces: &[&[u8]]) -> Vec<Packet> {
        let mut decoder = decoder();
        let mut found = Vec::new();
        for piece in pieces {
            decoder.feed(piece);
            found.extend(std::iter::from_fn(|| decoder.next_item()));
        }
        found
    }

    /// Packets of real devices, and some put together by hand.
    const CHECKED: &[&str] = &[
        "06 00 06 12 34 56 DE 09 78",
        "80 00 00",
        "06 0F 0A 19 10 29 52 52 35 35 49 09 78",
        "06 01 0A 04 00 00 00 01 79 80 49 06 43",
        "04 FF 01 17",
        "04 0F 13 27 00 04 00 00 00 01 79 80 49 06 43 87 01 23 0B 00 00 01",
        "06 0F 00",
        "06 22 1E 19 40 49 09 78 04 00 00 00 00 25 00 06 10 E9 0E 1F 62 02 41 43 1F 63 06 33 38 34 48 48 32",
        "06 25 08 19 40 87 02 31 49 09 78",
        "06 50 03 12 34 56",
        "06 1E 04 B8 87 FF FF",
        "06 1E 01 6C",
        "84 83 00",
        "84 1E 03 6F 09 78",
        "06 B0 00",
    ];

    #[test]
    fn checked_packets_decode_and_encode_byte_for_byte() {
        for text in CHECKED {
            let bytes = hex(text);
            let packets = decode(&[&bytes]);
            let [packet] = packets.as_slice() else { panic!("{text}: {packets:?}") };
            assert_eq!((packet.control.as_slice(), packet.data.as_slice()), (&bytes[..2], &bytes[3..]), "{text}");
            let mut encoded = Vec::new();
            packet.encode(&mut encoded);
            assert_eq!(encoded, bytes, "{text}");
        }
    }

    #[test]
    fn a_long_packet_says_its_length_in_three_bytes() {
        for length in [0, 1, 254, 255, 256, 700, DATA_MAX] {
            let packet = Packet::new(PRINT_TEXT, vec![0x41; length]);
            let mut bytes = Vec::new();
            packet.encode(&mut bytes);
            assert_eq!(bytes.len(), length + if length < 255 { 3 } else { 5 });
            assert_eq!(decode(&[&bytes]), [packet]);
        }
        assert_eq!(hex("06 D3 FF 00 01")[..], encoded_head(256));
        assert_eq!(hex("06 D3 FF FF 00")[..], encoded_head(255));
    }

    fn encoded_head(length: usize) -> [u8; 5] {
        let mut bytes = Vec::new();
        Packet::new(PRINT_TEXT, vec![0; length]).encode(&mut bytes);
        bytes[..5].try_into().expect("a head")
    }

    #[test]
    fn a_stream_cut_at_any_byte_reads_the_same() {
        let mut stream = Vec::new();
        for text in CHECKED {
            stream.extend(hex(text));
        }
        Packet::new(PRINT_TEXT, vec![0x06; 300]).encode(&mut stream);
        let whole = decode(&[&stream]);
        assert_eq!(whole.len(), CHECKED.len() + 1);
        for cut in 0..stream.len() {
            let (left, right) = stream.split_at(cut);
            assert_eq!(decode(&[left, right]), whole);
        }
        let bytes: Vec<&[u8]> = stream.chunks(1).collect();
        assert_eq!(decode(&bytes), whole);
    }

    #[test]
    fn noise_before_a_packet_is_skipped() {
        for noise in ["00", "FF FF", "33 06", "80", "80 00", "04", "06", "10 02 7F 84", "06 7F 06"] {
            for text in CHECKED.iter().filter(|text| text.starts_with("06") || text.starts_with("04")) {
                let noise = hex(noise);
                let bytes = hex(text);
                let found = decode(&[&noise, &bytes]);
                assert_eq!(found, decode(&[&bytes]), "{noise:02X?} before {text}");
            }
        }
    }

    proptest! {
        #[test]
        fn data_survives_the_wire(data in prop::collection::vec(any::<u8>(), 0..600)) {
            let packet = Packet::new(STATUS_INFORMATION, data);
            let mut bytes = Vec::new();
            packet.encode(&mut bytes);
            prop_assert_eq!(decode(&[&bytes]), [packet]);
        }
    }
}
