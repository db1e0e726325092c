//! Frames: what one message of a transport carries. The bytes are specified in `docs/reference/protocol.md`.
//!
//! A frame is a fixed preamble of 16 bytes, a header whose fields follow one another in bincode's legacy layout (fixed
//! little-endian integers, lengths as u64), and a body. Sizes are checked before anything is allocated; a CRC32C over
//! all of it detects corruption in transit.

pub mod batch;
mod fields;
pub mod headers;
mod load;

use crate::document::BODY_BYTES_MAX;
pub use headers::{
    Ack, Agreed, Anew, AskCopies, AskTills, Auth, Backfill, Bye, ByeReason, Challenge, Copies, Credit, Data,
    DatasetChunk, DatasetHave, Digest, Hello, Nack, Ping, Pong, Reply, ReplyStatus, Request, Skip, Tills, Welcome,
};

use fields::FieldReader;
use load::{FLAG_ZSTD, FrameBody, FrameParts};

const MAGIC: [u8; 2] = *b"OS";
/// The version of the preamble and of all headers.
pub const MAJOR: u8 = 1;
const PREAMBLE_BYTES: usize = 16;
/// The maximum header size. The longest fields are names and error messages.
pub const HEADER_BYTES_MAX: usize = 4 * 1024;
/// Longest frame in bytes: a transport must accept this much and need not accept more.
pub const FRAME_BYTES_MAX: usize = PREAMBLE_BYTES + HEADER_BYTES_MAX + BODY_BYTES_MAX;

/// Why bytes are not a frame.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FrameError {
    #[error("the frame has {0} bytes, fewer than the 16 of its preamble")]
    TooShort(usize),
    #[error("the frame does not begin with \"OS\"")]
    NotOurs,
    #[error("the frame is of protocol version {0}, this node speaks version 1")]
    OtherMajor(u8),
    #[error("the kind of the frame, {0}, is not known")]
    UnknownKind(u8),
    #[error("the flags of the frame, {0:#06x}, are not known")]
    UnknownFlags(u16),
    #[error("{what} has {bytes} bytes, more than the {max} allowed")]
    TooLong { what: &'static str, bytes: usize, max: usize },
    #[error("the frame has {actual} bytes, its lengths say {expected}")]
    Length { expected: usize, actual: usize },
    #[error("the checksum of the frame is wrong: it was changed on the way")]
    Checksum,
    #[error("field {field} of {kind} cannot be read: {reason}")]
    Field { kind: &'static str, field: &'static str, reason: String },
    #[error("{kind} has {bytes} bytes after its last field")]
    Trailing { kind: &'static str, bytes: usize },
    #[error("the body of {kind} cannot be decompressed to the {bytes} bytes it announces")]
    Decompress { kind: &'static str, bytes: usize },
    #[error("{kind} carries a body, which it must not")]
    UnwantedBody { kind: &'static str },
}

/// Generates [`Frame`] and its dispatch from the names of the frame types.
macro_rules! frames {
    ($($name:ident),*) => {
        /// A frame, read and checked.
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub enum Frame {
            $($name($name)),*
        }

        impl Frame {
            pub fn kind_name(&self) -> &'static str {
                match self { $(Frame::$name(_) => stringify!($name)),* }
            }

            fn parts(&self) -> (u8, FrameParts) {
                match self { $(Frame::$name(frame) => ($name::KIND, frame.encode())),* }
            }

            fn read(kind: u8, header: &[u8], body: &FrameBody<'_>) -> Result<Frame, FrameError> {
                match kind {
                    $($name::KIND => $name::decode(header, body).map(Frame::$name),)*
                    other => Err(FrameError::UnknownKind(other)),
                }
            }
        }
    };
}

frames! {
    Hello, Challenge, Auth, Welcome, Data, Ack, Nack, Credit, Ping, Pong, Request, Reply, DatasetHave, DatasetChunk,
    Agreed, Backfill, Anew, Digest, Bye, AskTills, Tills, AskCopies, Copies, Skip
}

impl Frame {
    /// Whether this is bulk data (documents, rows or checksums), which is sent at low priority.
    pub fn is_bulk(&self) -> bool {
        matches!(self, Frame::Data(_) | Frame::Copies(_) | Frame::DatasetChunk(_) | Frame::Anew(_) | Frame::Digest(_))
    }

    pub fn encode(&self) -> Result<Vec<u8>, FrameError> {
        let (kind, FrameParts { header, body, flags }) = self.parts();
        check_size("the header", header.len(), HEADER_BYTES_MAX)?;
        check_size("the body", body.len(), BODY_BYTES_MAX)?;

        let mut frame = Vec::with_capacity(PREAMBLE_BYTES + header.len() + body.len());
        frame.extend_from_slice(&MAGIC);
        frame.extend_from_slice(&[MAJOR, kind]);
        frame.extend_from_slice(&flags.to_le_bytes());
        frame.extend_from_slice(&(header.len() as u16).to_le_bytes());
        frame.extend_from_slice(&(body.len() as u32).to_le_bytes());

        let mut crc = crc32c::crc32c(&frame);
        crc = crc32c::crc32c_append(crc, &header);
        crc = crc32c::crc32c_append(crc, &body);
        frame.extend_from_slice(&crc.to_le_bytes());
        frame.extend_from_slice(&header);
        frame.extend_from_slice(&body);
        Ok(frame)
    }

    pub fn decode(bytes: &[u8]) -> Result<Frame, FrameError> {
        let Some((preamble, rest)) = bytes.split_first_chunk::<PREAMBLE_BYTES>() else {
            return Err(FrameError::TooShort(bytes.len()));
        };
        // The letters stand for the bytes of the magic, the flags, the header's and the body's length, and the CRC.
        let [m0, m1, major, kind, f0, f1, h0, h1, b0, b1, b2, b3, c0, c1, c2, c3] = *preamble;
        if [m0, m1] != MAGIC {
            return Err(FrameError::NotOurs);
        }
        if major != MAJOR {
            return Err(FrameError::OtherMajor(major));
        }

        let header_bytes = usize::from(u16::from_le_bytes([h0, h1]));
        let body_bytes = u32::from_le_bytes([b0, b1, b2, b3]) as usize;
        check_size("the header", header_bytes, HEADER_BYTES_MAX)?;
        check_size("the body", body_bytes, BODY_BYTES_MAX)?;
        let expected = PREAMBLE_BYTES + header_bytes + body_bytes;
        if bytes.len() != expected {
            return Err(FrameError::Length { expected, actual: bytes.len() });
        }

        let crc = crc32c::crc32c_append(crc32c::crc32c(&preamble[..12]), rest);
        if crc != u32::from_le_bytes([c0, c1, c2, c3]) {
            return Err(FrameError::Checksum);
        }

        let flags = u16::from_le_bytes([f0, f1]);
        if flags & !FLAG_ZSTD != 0 {
            return Err(FrameError::UnknownFlags(flags));
        }
        let (header, body) = rest.split_at(header_bytes);
        Frame::read(kind, header, &FrameBody { bytes: body, is_compressed: flags & FLAG_ZSTD != 0 })
    }
}

fn check_size(what: &'static str, bytes: usize, max: usize) -> Result<(), FrameError> {
    if bytes > max { Err(FrameError::TooLong { what, bytes, max }) } else { Ok(()) }
}
