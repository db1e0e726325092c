//! Mix and match: "any 3 for 100", "20 % off any two", "50 off any four".

use super::*;
use crate::promotion::deal::DealSet;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mix {
    count: u32,
    /// The reduction applies to the set as a whole.
    by: PriceReduction,
}

impl OfferKind for Mix {
    fn check(&self) -> Result<(), ValidationError> {
        check_pieces("count", self.count, 2)?;
        self.by.check()
    }

    fn deal<'a>(&'a self, &BasketView { goods, .. }: &BasketView<'a, '_>) -> Result<Deal<'a>, PromotionVerdict> {
        Ok(DealSet::of([(goods, self.count)], self.by))
    }
}
