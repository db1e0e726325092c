//! Writes MessagePack values with `rmp`.
//!
//! Nothing here is generic, so it is compiled once and for speed, whichever crate owns the type that is written.

use rmp::Marker;
use rmp::encode::{self, ByteBuf};

/// The longest text whose length fits into its marker. Every field name is that short.
const SHORT_TEXT_BYTES_MAX: usize = 31;

// `Marker::to_u8` is too large to be inlined, so the commonest markers are computed in advance.
const SHORT_TEXT: u8 = Marker::FixStr(0).to_u8();
const NIL: u8 = Marker::Null.to_u8();
const TRUE: u8 = Marker::True.to_u8();
const FALSE: u8 = Marker::False.to_u8();

#[derive(Clone, Copy)]
pub(crate) enum ContainerKind {
    Array,
    Map,
}

/// Every number and length takes its shortest form. The methods panic on a length that exceeds 32 bits.
#[derive(Default)]
pub(crate) struct TokenWriter {
    buffer: ByteBuf,
}

impl TokenWriter {
    pub(crate) fn clear(&mut self) {
        self.buffer.as_mut_vec().clear();
    }

    pub(crate) fn written(&self) -> &[u8] {
        self.buffer.as_slice()
    }

    pub(crate) fn write_nil(&mut self) {
        self.buffer.as_mut_vec().push(NIL);
    }

    pub(crate) fn write_bool(&mut self, value: bool) {
        self.buffer.as_mut_vec().push(if value { TRUE } else { FALSE });
    }

    pub(crate) fn write_signed(&mut self, value: i64) {
        let Ok(_) = encode::write_sint(&mut self.buffer, value);
    }

    pub(crate) fn write_unsigned(&mut self, value: u64) {
        // A number of seven bits is its own marker.
        if value < 1 << 7 {
            self.buffer.as_mut_vec().push(value as u8);
        } else {
            let Ok(_) = encode::write_uint(&mut self.buffer, value);
        }
    }

    pub(crate) fn write_f32(&mut self, value: f32) {
        let Ok(()) = encode::write_f32(&mut self.buffer, value);
    }

    pub(crate) fn write_f64(&mut self, value: f64) {
        let Ok(()) = encode::write_f64(&mut self.buffer, value);
    }

    pub(crate) fn write_text(&mut self, text: &str) {
        if text.len() <= SHORT_TEXT_BYTES_MAX {
            self.buffer.as_mut_vec().push(SHORT_TEXT | text.len() as u8);
        } else {
            let Ok(_) = encode::write_str_len(&mut self.buffer, checked_length(text.len()));
        }
        self.buffer.as_mut_vec().extend_from_slice(text.as_bytes());
    }

    pub(crate) fn write_bytes(&mut self, bytes: &[u8]) {
        let Ok(_) = encode::write_bin_len(&mut self.buffer, checked_length(bytes.len()));
        self.buffer.as_mut_vec().extend_from_slice(bytes);
    }

    /// The length of a map is the number of its keys.
    pub(crate) fn write_header(&mut self, kind: ContainerKind, length: usize) {
        let Ok(_) = match kind {
            ContainerKind::Array => encode::write_array_len(&mut self.buffer, checked_length(length)),
            ContainerKind::Map => encode::write_map_len(&mut self.buffer, checked_length(length)),
        };
    }

    /// Puts a header in front of the elements that were written from the byte `start` on.
    pub(crate) fn insert_header(&mut self, start: usize, kind: ContainerKind, length: usize) {
        let end = self.written().len();
        self.write_header(kind, length);
        let header_bytes = self.written().len() - end;
        self.buffer.as_mut_vec()[start..].rotate_right(header_bytes);
    }

    /// A variant with content is a map with one key. The content must follow.
    pub(crate) fn begin_variant(&mut self, variant: &str) {
        self.write_header(ContainerKind::Map, 1);
        self.write_text(variant);
    }
}

fn checked_length(length: usize) -> u32 {
    u32::try_from(length).expect("a length fits into 32 bits")
}
