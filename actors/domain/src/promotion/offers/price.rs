//! A temporary price: "coffee 299".

use super::*;
use crate::money::Price;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TemporaryPrice(pub(super) Price);

impl Kind for TemporaryPrice {
    fn check(&self) -> Result<(), Mistake> {
        Reduction::Price(self.0).check()
    }

    fn deal<'a>(&'a self, _: &Scene<'a, '_>) -> Result<Deal<'a>, Verdict> {
        Ok(Deal::Each(Reduction::Price(self.0)))
    }
}
