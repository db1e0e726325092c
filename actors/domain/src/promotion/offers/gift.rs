//! A gift: "buy two packs of coffee, get a mug". The gift is scanned like any goods, and its price is spread over the
//! set, so a customer who returns the coffee does not get the mug for free.

use super::*;
use crate::money::Money;
use crate::promotion::Percent;
use crate::promotion::deal::{Part, Set};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Gift {
    /// Pieces of the promotion's goods for each gift. With zero, only its condition and its limit count.
    count: u32,
    gift: Goods,
    /// Off the gift; without it the gift is free.
    #[serde(default)]
    percent: Option<Percent>,
}

impl Kind for Gift {
    fn check(&self) -> Result<(), Mistake> {
        check_pieces("count", self.count, 0)?;
        require!(!self.gift.is_everything(), "gift", "bad-no-goods");
        self.gift.check()?;
        self.percent.map_or(Ok(()), |percent| percent.check("percent"))
    }

    fn deal<'a>(&'a self, &Scene { goods, .. }: &Scene<'a, '_>) -> Result<Deal<'a>, Verdict> {
        let gift = Part { goods: &self.gift, count: 1, paid: 0, percent: self.percent.unwrap_or(Percent::ALL) };
        let bought = Part { goods, count: self.count, paid: self.count, ..gift };
        let parts = [bought, gift].into_iter().filter(|part| part.count > 0).collect();
        Ok(Deal::Sets(Set { parts, charge: Money::ZERO }))
    }

    fn has(&self, goods: &Goods, article: &Article) -> Option<bool> {
        Some(self.gift.has(article) || (self.count > 0 && goods.has(article)))
    }

    fn needs_limit(&self) -> bool {
        self.count == 0
    }
}
