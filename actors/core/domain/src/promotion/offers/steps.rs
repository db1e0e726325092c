//! Steps by quantity: "10 % off from 3, 15 % from 6". The highest step that is reached counts for all the goods.

use super::*;
use crate::quantity::Quantity;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Steps(Vec<Step>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Step {
    from: Quantity,
    by: PriceReduction,
}

impl OfferKind for Steps {
    fn check(&self) -> Result<(), ValidationError> {
        check_steps(self.0.iter().map(|step| step.from))?;
        self.0.iter().try_for_each(|step| step.by.check())
    }

    fn deal<'a>(&'a self, basket: &BasketView<'a, '_>) -> Result<Deal<'a>, PromotionVerdict> {
        let quantity = basket.lines.iter().map(|line| line.quantity).sum();
        let step = self.0.iter().rfind(|step| step.from <= quantity);
        let too_few =
            || PromotionVerdict::Unmet { check: "goods_quantity".to_owned(), given: self.0[0].from.to_string() };
        step.map(|step| Deal::Each(step.by)).ok_or_else(too_few)
    }

    fn may_stack(&self) -> bool {
        self.0.iter().all(|step| is_no_price(&step.by))
    }
}
