//! A temporary price: "coffee 299".

use super::*;
use crate::money::Price;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TemporaryPrice(pub(super) Price);

impl OfferKind for TemporaryPrice {
    fn check(&self) -> Result<(), ValidationError> {
        PriceReduction::Price(self.0).check()
    }

    fn deal<'a>(&'a self, _: &BasketView<'a, '_>) -> Result<Deal<'a>, PromotionVerdict> {
        Ok(Deal::Each(PriceReduction::Price(self.0)))
    }
}
