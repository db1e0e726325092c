//! The confirmed contents of a scale's memory. They survive restarts.

use std::collections::BTreeMap;

use crate::plan::ArticleDigest;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScaleContents {
    /// The scale holds only what we wrote. Until that is certain, it must be cleared first.
    pub begun: bool,
    /// Digests by PLU. `None`: the article may be anything, or missing.
    pub items: BTreeMap<u32, Option<ArticleDigest>>,
    /// The digest of the hot keys last set.
    pub keys: Option<ArticleDigest>,
    /// When it was last checked, by the shop's clock.
    pub checked_ms: Option<i64>,
    /// Somebody removed everything on purpose.
    pub paused: bool,
}

/// A persisted change to [`ScaleContents`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ContentsChange {
    /// The contents are unknown, even at PLUs that we never wrote.
    AllUnknown,
    Emptied,
    /// The contents of these PLUs are unknown.
    Unknown(Vec<u32>),
    Written(Vec<(u32, ArticleDigest)>),
    Erased(Vec<u32>),
    Keys(ArticleDigest),
    Checked(i64),
    Paused(bool),
}

impl ScaleContents {
    pub fn apply(&mut self, change: &ContentsChange) {
        match change {
            ContentsChange::AllUnknown => {
                self.begun = false;
                for digest in self.items.values_mut() {
                    *digest = None;
                }
            }
            ContentsChange::Emptied => {
                self.begun = true;
                self.items.clear();
                self.keys = None;
            }
            ContentsChange::Unknown(plus) => self.items.extend(plus.iter().map(|plu| (*plu, None))),
            ContentsChange::Written(items) => {
                self.items.extend(items.iter().map(|(plu, digest)| (*plu, Some(*digest))))
            }
            ContentsChange::Erased(plus) => self.items.retain(|plu, _| plus.binary_search(plu).is_err()),
            ContentsChange::Keys(digest) => self.keys = Some(*digest),
            ContentsChange::Checked(at_ms) => self.checked_ms = Some(*at_ms),
            ContentsChange::Paused(is_paused) => self.paused = *is_paused,
        }
    }
}
