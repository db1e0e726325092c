//! Frame payloads. The last fields of the header give the payload's size.

use super::fields::{FieldReader, put};
use super::{FrameError, batch, check_size};
use crate::datasets::DatasetRow;
use crate::datasets::digest::BUCKETS;
use crate::document::{BODY_BYTES_MAX, NumberedDocument};

/// The body is compressed by zstd.
pub(super) const FLAG_ZSTD: u16 = 1;
/// Shorter bodies are not worth compressing.
const ZSTD_FROM_BYTES: usize = 200;

/// A header and a body as they are in the frame.
pub(super) struct FrameParts {
    pub(super) header: Vec<u8>,
    pub(super) body: Vec<u8>,
    pub(super) flags: u16,
}

/// An undecoded frame body.
pub(super) struct FrameBody<'a> {
    pub(super) bytes: &'a [u8],
    pub(super) is_compressed: bool,
}

impl FrameBody<'_> {
    pub(super) fn require_empty(&self, kind: &'static str) -> Result<(), FrameError> {
        if self.bytes.is_empty() && !self.is_compressed { Ok(()) } else { Err(FrameError::UnwantedBody { kind }) }
    }

    fn plain(&self, kind: &'static str) -> Result<&[u8], FrameError> {
        if self.is_compressed { Err(FrameError::UnwantedBody { kind }) } else { Ok(self.bytes) }
    }
}

pub(super) trait Payload: Sized {
    /// Encode this payload, appending any size fields to `header`.
    fn pack(&self, header: Vec<u8>) -> FrameParts;

    /// `fields` holds the unread rest of the header.
    fn unpack(kind: &'static str, fields: &mut FieldReader<'_>, body: &FrameBody<'_>) -> Result<Self, FrameError>;
}

impl Payload for Vec<u8> {
    fn pack(&self, header: Vec<u8>) -> FrameParts {
        FrameParts { header, body: self.clone(), flags: 0 }
    }

    fn unpack(kind: &'static str, fields: &mut FieldReader<'_>, body: &FrameBody<'_>) -> Result<Vec<u8>, FrameError> {
        fields.end()?;
        body.plain(kind).map(<[u8]>::to_vec)
    }
}

impl Payload for Vec<NumberedDocument> {
    fn pack(&self, header: Vec<u8>) -> FrameParts {
        pack(header, self.len(), batch::documents_to_bytes(self))
    }

    fn unpack(
        kind: &'static str,
        fields: &mut FieldReader<'_>,
        body: &FrameBody<'_>,
    ) -> Result<Vec<NumberedDocument>, FrameError> {
        let EncodedEntries { count, raw } = unpack(kind, fields, body)?;
        batch::documents_from_bytes(&raw, count)
    }
}

impl Payload for Vec<DatasetRow> {
    fn pack(&self, header: Vec<u8>) -> FrameParts {
        pack(header, self.len(), batch::rows_to_bytes(self))
    }

    fn unpack(
        kind: &'static str,
        fields: &mut FieldReader<'_>,
        body: &FrameBody<'_>,
    ) -> Result<Vec<DatasetRow>, FrameError> {
        let EncodedEntries { count, raw } = unpack(kind, fields, body)?;
        batch::rows_from_bytes(&raw, count)
    }
}

/// Dataset checksums: one over all rows, or one per bucket.
impl Payload for Vec<u128> {
    fn pack(&self, mut header: Vec<u8>) -> FrameParts {
        put(&mut header, &(self.len() as u32));
        FrameParts { header, body: self.iter().flat_map(|sum| sum.to_le_bytes()).collect(), flags: 0 }
    }

    fn unpack(kind: &'static str, fields: &mut FieldReader<'_>, body: &FrameBody<'_>) -> Result<Vec<u128>, FrameError> {
        let count: u32 = fields.take("count")?;
        fields.end()?;
        let bytes = body.plain(kind)?;
        let (sums, rest) = bytes.as_chunks::<16>();
        if !rest.is_empty() || sums.len() != count as usize || ![1, BUCKETS].contains(&sums.len()) {
            let reason = format!("{count} sums in {} bytes", bytes.len());
            return Err(FrameError::Field { kind, field: "count", reason });
        }
        Ok(sums.iter().map(|sum| u128::from_le_bytes(*sum)).collect())
    }
}

/// Pack `count` encoded entries, compressed if that makes them shorter.
fn pack(mut header: Vec<u8>, count: usize, raw: Vec<u8>) -> FrameParts {
    put(&mut header, &(count as u32));
    put(&mut header, &(raw.len() as u32));
    if raw.len() >= ZSTD_FROM_BYTES
        && let Ok(packed) = crate::packing::pack(&raw)
        && packed.len() < raw.len()
    {
        return FrameParts { header, body: packed, flags: FLAG_ZSTD };
    }
    FrameParts { header, body: raw, flags: 0 }
}

struct EncodedEntries {
    count: u32,
    raw: Vec<u8>,
}

/// Decompresses a body, and checks it against the size in the header.
fn unpack(
    kind: &'static str,
    fields: &mut FieldReader<'_>,
    body: &FrameBody<'_>,
) -> Result<EncodedEntries, FrameError> {
    let count: u32 = fields.take("count")?;
    let raw_bytes: u32 = fields.take("raw_bytes")?;
    fields.end()?;

    let bytes = raw_bytes as usize;
    check_size("the body before compression", bytes, BODY_BYTES_MAX)?;
    let raw = if body.is_compressed {
        zstd::bulk::decompress(body.bytes, bytes).map_err(|_| FrameError::Decompress { kind, bytes })?
    } else {
        body.bytes.to_vec()
    };
    if raw.len() != bytes {
        return Err(FrameError::Decompress { kind, bytes });
    }
    Ok(EncodedEntries { count, raw })
}
