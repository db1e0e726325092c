//! Something off each piece or kilogram: "20 % off all cheese", "15 off a litre".

use super::*;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Off(PriceReduction);

impl OfferKind for Off {
    fn check(&self) -> Result<(), ValidationError> {
        self.0.check()
    }

    fn deal<'a>(&'a self, _: &BasketView<'a, '_>) -> Result<Deal<'a>, PromotionVerdict> {
        Ok(Deal::Each(self.0))
    }

    fn may_stack(&self) -> bool {
        is_no_price(&self.0)
    }
}
