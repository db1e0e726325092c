//! What the head office keeps for all venues, and how much of it one venue takes.

use std::collections::{BTreeMap, BTreeSet};

use domain::require;
use domain::validation::ValidationError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::setup::{PriceScale, RefundRule, Show, TariffRule, TicketPrice, VenueSetup, check_distinct, check_name};

/// The programme must fit one action of the trail. That is about 700 shows.
const JSON_BYTES_MAX: usize = 200 * 1024;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ChainProgramme {
    /// To rename a show, send it with its id. A new one needs none.
    pub shows: Vec<Show>,
    pub prices: Vec<TicketPrice>,
    #[serde(default)]
    pub(crate) refunds: Vec<RefundRule>,
    /// To rename a scale, change its name here and in its prices.
    #[serde(default)]
    pub scales: Vec<PriceScale>,
    #[serde(default)]
    pub(crate) tariff_rules: BTreeMap<String, TariffRule>,
}

impl From<VenueSetup> for ChainProgramme {
    fn from(VenueSetup { shows, prices, refunds, scales, tariff_rules, .. }: VenueSetup) -> ChainProgramme {
        ChainProgramme { shows, prices, refunds, scales, tariff_rules }
    }
}

impl From<ChainProgramme> for VenueSetup {
    fn from(ChainProgramme { shows, prices, refunds, scales, tariff_rules }: ChainProgramme) -> VenueSetup {
        VenueSetup { shows, prices, refunds, scales, tariff_rules, ..VenueSetup::default() }
    }
}

impl ChainProgramme {
    /// Gives ids to what is new since `before`.
    pub fn checked(mut setup: VenueSetup, before: &VenueSetup) -> Result<ChainProgramme, ValidationError> {
        setup.check()?;
        setup.check_spelling(before)?;
        setup.assign_ids(before);
        setup.drop_unused_tariff_rules();
        check_distinct(setup.shows.iter().map(|show| show.id.to_string()))?;
        check_distinct(setup.scales.iter().map(|scale| scale.id.to_string()))?;
        for price in setup.prices.iter().filter(|price| !price.zone.is_empty()) {
            check_name(&price.zone)?;
        }
        let programme = ChainProgramme::from(setup);
        require!(json!(programme).to_string().len() <= JSON_BYTES_MAX, "", "bad-chain-full");
        Ok(programme)
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema, strum::IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
#[schemars(inline)]
pub enum FollowedPart {
    #[default]
    Nothing,
    Shows,
    Everything,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct VenueMembership {
    /// With `shows` the venue sets its own prices, and a scale that it lacks starts with those of the chain.
    pub follows: FollowedPart,
    /// The venue's own shows, scales and rules of these names give way to the chain's, although they differ.
    #[serde(default)]
    pub replaces: BTreeSet<String>,
}
