//! The confirmed contents of a scale's memory. They survive restarts.

use std::collections::BTreeMap;

use crate::plan::Digest;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Known {
    /// The scale holds only what we wrote. Until that is certain, it must be cleared first.
    pub begun: bool,
    /// Digests by PLU. `None`: the article may be anything, or missing.
    pub items: BTreeMap<u32, Option<Digest>>,
    /// The digest of the hot keys last set.
    pub keys: Option<Digest>,
    /// When it was last checked, by the shop's clock.
    pub checked_ms: Option<i64>,
    /// Somebody removed everything on purpose.
    pub paused: bool,
}

/// A persisted change to [`Known`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Note {
    /// The contents are unknown, even at PLUs that we never wrote.
    Strange,
    Emptied,
    /// The contents of these PLUs are unknown.
    Unknown(Vec<u32>),
    There(Vec<(u32, Digest)>),
    Gone(Vec<u32>),
    Keys(Digest),
    Checked(i64),
    Paused(bool),
}

impl Known {
    pub fn apply(&mut self, note: &Note) {
        match note {
            Note::Strange => {
                self.begun = false;
                self.items.values_mut().for_each(|digest| *digest = None);
            }
            Note::Emptied => {
                self.begun = true;
                self.items.clear();
                self.keys = None;
            }
            Note::Unknown(plus) => self.items.extend(plus.iter().map(|plu| (*plu, None))),
            Note::There(items) => self.items.extend(items.iter().map(|(plu, digest)| (*plu, Some(*digest)))),
            Note::Gone(plus) => self.items.retain(|plu, _| plus.binary_search(plu).is_err()),
            Note::Keys(digest) => self.keys = Some(*digest),
            Note::Checked(at_ms) => self.checked_ms = Some(*at_ms),
            Note::Paused(is_paused) => self.paused = *is_paused,
        }
    }
}
