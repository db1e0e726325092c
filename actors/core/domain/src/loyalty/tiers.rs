//! The tiers of a programme. The processing centre decides which one a customer holds.

use serde::{Deserialize, Serialize};

use super::earn::ONCE_HUNDREDTHS;
use crate::money::Money;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Tiers {
    pub by: TierBasis,
    /// Days whose sum counts, including the day itself.
    pub period_days: u32,
    /// From the lowest to the highest.
    pub levels: Vec<Tier>,
}

impl Default for Tiers {
    fn default() -> Tiers {
        Tiers { by: TierBasis::Turnover, period_days: 365, levels: Vec::new() }
    }
}

/// What is added up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TierBasis {
    /// What receipts were paid in money, less returns.
    #[default]
    Turnover,
    /// Points earned less those taken back.
    Points,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tier {
    pub name: String,
    /// Smallest sum of the period; zero: everybody has the tier.
    pub from: Money,
    #[serde(default)]
    pub keep_days: u32,
    /// Multiplier of points for money and quantities.
    #[serde(default = "once")]
    pub multiplier_hundredths: u32,
}

fn once() -> u32 {
    ONCE_HUNDREDTHS
}

impl Tiers {
    /// Days of history that are enough to determine a tier.
    pub fn history_days(&self) -> u32 {
        let keep_days = self.levels.iter().map(|tier| tier.keep_days).max().unwrap_or(0);
        self.period_days.saturating_add(keep_days)
    }
}
