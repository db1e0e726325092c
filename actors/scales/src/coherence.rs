//! Checks that a shop's tills, scales and shelf labels all show the prices of the store's catalogue.

use serde::Serialize;

use crate::view::{ScalePhase, ScaleView};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, derive_more::Display)]
#[display("{right}/{of}")]
pub struct CorrectShare {
    pub right: u64,
    pub of: u64,
}

impl CorrectShare {
    fn count(checks: impl Iterator<Item = bool>) -> CorrectShare {
        let mut share = CorrectShare::default();
        for is_right in checks {
            share.right += u64::from(is_right);
            share.of += 1;
        }
        share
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
    pub tills: CorrectShare,
    pub scales: CorrectShare,
    /// How many of the labels outdated by recent price changes have been replaced.
    pub labels: CorrectShare,
}

impl Coherence {
    /// `tills` are the versions that each till has.
    pub fn new<'a>(
        version: u64,
        tills: impl Iterator<Item = u64>,
        scales: impl Iterator<Item = &'a ScaleView>,
        labels: CorrectShare,
    ) -> Coherence {
        let tills = CorrectShare::count(tills.map(|till_version| till_version >= version));
        let selling = scales.filter(|scale| !stays_empty(scale));
        let scales = CorrectShare::count(selling.map(|scale| scale.version >= version && follows_catalogue(scale)));
        Coherence { version, tills, scales, labels }
    }

    pub fn is_whole(&self) -> bool {
        self.version > 0 && [self.tills, self.scales, self.labels].into_iter().all(CorrectShare::is_whole)
    }
}

/// Such a scale is not counted, because it cannot sell at an old price.
fn stays_empty(scale: &ScaleView) -> bool {
    !scale.sells && matches!(scale.phase, ScalePhase::NoPlan | ScalePhase::Paused)
}

fn follows_catalogue(scale: &ScaleView) -> bool {
    !matches!(scale.phase, ScalePhase::NoPlan | ScalePhase::Paused | ScalePhase::Outdated | ScalePhase::Unknown)
}
