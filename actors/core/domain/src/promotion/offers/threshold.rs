//! Something off the goods together: "200 off", "5 % from 1,000 and 10 % from 2,000", "20 %, but at most 500".

use super::*;
use crate::limits::AMOUNT_MAX;
use crate::money::Money;
use crate::promotion::Percent;
use crate::promotion::deal::check_positive;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Threshold(Vec<Level>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Level {
    from: Money,
    #[serde(default)]
    percent: Option<Percent>,
    /// With a percentage: the most that comes off.
    #[serde(default)]
    amount: Option<Money>,
}

impl OfferKind for Threshold {
    fn check(&self) -> Result<(), ValidationError> {
        check_steps(self.0.iter().map(|level| level.from))?;
        for level in &self.0 {
            require!(level.percent.is_some() || level.amount.is_some(), "steps", "bad-no-reduction");
            if let Some(percent) = level.percent {
                percent.check("percent")?;
            }
            if let Some(amount) = level.amount {
                check_positive("amount", amount)?;
            }
        }
        Ok(())
    }

    fn deal<'a>(&'a self, basket: &BasketView<'a, '_>) -> Result<Deal<'a>, PromotionVerdict> {
        // "10 % off from 2,000 except tobacco": tobacco counts, unless a condition says otherwise.
        let sum =
            if basket.goods.is_everything() { basket.sum } else { basket.lines.iter().map(|line| line.regular).sum() };
        let level = self.0.iter().rfind(|level| level.from <= sum).ok_or_else(|| {
            let check = if basket.goods.is_everything() { "sum" } else { "goods_sum" }.to_owned();
            PromotionVerdict::Unmet { check, given: self.0[0].from.to_string() }
        })?;
        Ok(Deal::Together(level.percent.unwrap_or(Percent::ALL), level.amount.unwrap_or(AMOUNT_MAX)))
    }

    fn may_stack(&self) -> bool {
        true
    }

    fn may_be_limited(&self) -> bool {
        false
    }
}
