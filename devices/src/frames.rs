//! A stream of bytes cut into frames, for every protocol that has them. Pure: never panics and keeps at most one
//! unfinished frame.

/// The result of decoding the start of the buffer.
pub(crate) enum DecodeStep<I> {
    /// Skip this many bytes, which start no frame.
    Skip(usize),
    /// The frame is incomplete.
    Wait,
    /// An item, and the number of bytes it consumed.
    Item(I, usize),
}

/// An incremental decoder, which repeatedly applies a protocol's pure `step` function to the start of the buffer.
#[derive(Debug)]
pub struct FrameDecoder<I> {
    step: fn(&[u8]) -> DecodeStep<I>,
    bytes: Vec<u8>,
    /// Everything before this is consumed.
    at: usize,
    skipped: usize,
}

impl<I> FrameDecoder<I> {
    pub(crate) fn new(step: fn(&[u8]) -> DecodeStep<I>) -> FrameDecoder<I> {
        FrameDecoder { step, bytes: Vec::new(), at: 0, skipped: 0 }
    }

    pub fn feed(&mut self, bytes: &[u8]) {
        self.bytes.drain(..self.at);
        self.at = 0;
        self.bytes.extend_from_slice(bytes);
    }

    /// The next item, or nothing until more bytes are fed.
    pub fn next_item(&mut self) -> Option<I> {
        loop {
            let rest = self.rest();
            if rest.is_empty() {
                return None;
            }
            match (self.step)(rest) {
                DecodeStep::Skip(count) => {
                    self.at += count;
                    self.skipped += count;
                }
                DecodeStep::Wait => return None,
                DecodeStep::Item(item, count) => {
                    self.at += count;
                    return Some(item);
                }
            }
        }
    }

    /// The unconsumed bytes: an incomplete frame, once all items have been taken.
    pub fn rest(&self) -> &[u8] {
        &self.bytes[self.at..]
    }

    /// True while a frame has begun and not ended.
    pub fn is_mid_frame(&self) -> bool {
        !self.rest().is_empty()
    }

    /// Bytes skipped since the decoder was cleared.
    pub(crate) fn skipped(&self) -> usize {
        self.skipped
    }

    /// Forget everything that was fed.
    pub fn clear(&mut self) {
        self.bytes.clear();
        self.at = 0;
        self.skipped = 0;
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::fiscal::shtrih;
    use crate::label_scale::{cas_cl5000, massak_vpm};
    use crate::terminal::zvt;

    /// The most that is kept of bytes that may still become a frame, after everything was taken out.
    fn most_buffered<I>(mut frames: FrameDecoder<I>, pieces: &[Vec<u8>]) -> usize {
        let mut most = 0;
        for piece in pieces {
            frames.feed(piece);
            while frames.next_item().is_some() {}
            most = most.max(frames.rest().len());
        }
        most
    }

    proptest! {
        #[test]
        fn little_is_kept_of_any_bytes(mut pieces in prop::collection::vec(prop::collection::vec(any::<u8>(), 0..600), 0..8)) {
            prop_assert!(most_buffered(shtrih::codec::decoder(), &pieces) <= shtrih::codec::BODY_MAX + 2);
            prop_assert!(most_buffered(zvt::codec::decoder(), &pieces) <= zvt::codec::DATA_MAX + 5);
            // Beginnings of the longest frames, which are waited for the longest.
            pieces.push([&[0xF8, 0x55, 0xCE, 0x08, 0x04][..], &[0; 2000]].concat());
            pieces.push([&b"WL\0\0\0\0,\x00\x02:"[..], &[0; 2000]].concat());
            let longest = massak_vpm::codec::BODY_BYTES_MAX + 7;
            prop_assert!(most_buffered(massak_vpm::codec::decoder(), &pieces) < longest);
            let longest = cas_cl5000::codec::DATA_BYTES_MAX + 13;
            prop_assert!(most_buffered(cas_cl5000::codec::decoder(), &pieces) < longest);
        }
    }
}
