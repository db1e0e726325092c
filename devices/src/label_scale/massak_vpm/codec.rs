//! The frames of Massa-K VPM scales: `F8 55 CE length(2) body sum(2)`, pure and incremental. Numbers are little-endian.

use crate::frames::{DecodeStep, FrameDecoder};

const HEADER: [u8; 3] = [0xF8, 0x55, 0xCE];
/// Header and length.
const HEAD_BYTES: usize = 5;
const SUM_BYTES: usize = 2;
/// What one part of a file carries.
pub const PART_BYTES_MAX: usize = 1024;
/// Command, type, parts, number and length before a part.
pub const PART_HEAD_BYTES: usize = 8;
pub const BODY_BYTES_MAX: usize = PART_BYTES_MAX + PART_HEAD_BYTES;
const POLYNOMIAL: u16 = 0x1021;

/// The checksum of a body: a CRC that takes bytes into its low half, so the checksum of one byte is the byte itself.
pub fn check_sum(body: &[u8]) -> u16 {
    body.iter().fold(0, |sum, byte| {
        let mut mixed = 0_u16;
        let mut high = sum & 0xFF00;
        for _ in 0..8 {
            let carries = (high ^ mixed) & 0x8000 != 0;
            mixed = (mixed << 1) ^ if carries { POLYNOMIAL } else { 0 };
            high <<= 1;
        }
        mixed ^ (sum << 8) ^ u16::from(*byte)
    })
}

/// Append the frame of a body, which is at most [`BODY_BYTES_MAX`] bytes.
pub fn encode(body: &[u8], out: &mut Vec<u8>) {
    let length = u16::try_from(body.len()).expect("a body is never longer than a part of a file");
    out.extend(HEADER);
    out.extend(length.to_le_bytes());
    out.extend_from_slice(body);
    out.extend(check_sum(body).to_le_bytes());
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MassakFrame {
    Body(Vec<u8>),
    /// A frame with a wrong checksum; its bytes are discarded.
    BadFrame,
}

/// Bytes that do not begin a frame are skipped.
pub fn decoder() -> FrameDecoder<MassakFrame> {
    FrameDecoder::new(step::<BODY_BYTES_MAX>)
}

/// A header that announces a body longer than `BODY_MAX` is skipped as noise.
pub(crate) fn step<const BODY_MAX: usize>(bytes: &[u8]) -> DecodeStep<MassakFrame> {
    if !bytes.iter().zip(HEADER).all(|(byte, expected)| *byte == expected) {
        return DecodeStep::Skip(1);
    }
    let Some(head) = bytes.first_chunk::<HEAD_BYTES>() else { return DecodeStep::Wait };
    let length = usize::from(u16::from_le_bytes([head[3], head[4]]));
    if length == 0 || length > BODY_MAX {
        return DecodeStep::Skip(1);
    }
    let end = HEAD_BYTES + length;
    let Some(sum) = bytes.get(end..end + SUM_BYTES) else { return DecodeStep::Wait };
    let body = &bytes[HEAD_BYTES..end];
    if check_sum(body).to_le_bytes() != sum {
        // A byte was lost or added: the next frame may have begun inside this one.
        return DecodeStep::Item(MassakFrame::BadFrame, 1);
    }
    DecodeStep::Item(MassakFrame::Body(body.to_vec()), end + SUM_BYTES)
}
