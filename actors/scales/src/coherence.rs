//! Checks that a shop's tills, scales and shelf labels all show the prices of the store's catalogue.

use serde::Serialize;

use crate::view::{Phase, ScaleView};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, derive_more::Display)]
#[display("{right}/{of}")]
pub struct Share {
    pub right: u64,
    pub of: u64,
}

impl Share {
    fn of(right: impl Iterator<Item = bool>) -> Share {
        right.fold(Share::default(), |share, is_right| Share {
            right: share.right + u64::from(is_right),
            of: share.of + 1,
        })
    }

    pub fn is_whole(self) -> bool {
        self.right == self.of
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, derive_more::Display)]
#[display("tills {tills}, scales {scales}, labels {labels}")]
pub struct Coherence {
    /// The version of the catalogue that all are compared with.
    pub version: u64,
    pub tills: Share,
    pub scales: Share,
    /// How many of the labels outdated by recent price changes have been replaced.
    pub labels: Share,
}

impl Coherence {
    /// `tills` are the versions that each till has.
    pub fn new<'a>(
        version: u64,
        tills: impl Iterator<Item = u64>,
        scales: impl Iterator<Item = &'a ScaleView>,
        labels: Share,
    ) -> Coherence {
        let is_counted = |scale: &ScaleView| {
            !matches!(scale.phase, Phase::NoPlan | Phase::Paused | Phase::Outdated | Phase::Unknown)
        };
        Coherence {
            version,
            tills: Share::of(tills.map(|has| has >= version)),
            // Skip an empty scale: it cannot sell at an old price.
            scales: Share::of(
                scales
                    .filter(|scale| scale.sells || !matches!(scale.phase, Phase::NoPlan | Phase::Paused))
                    .map(|scale| scale.version >= version && is_counted(scale)),
            ),
            labels,
        }
    }

    pub fn is_whole(&self) -> bool {
        self.version > 0 && [self.tills, self.scales, self.labels].into_iter().all(Share::is_whole)
    }
}
