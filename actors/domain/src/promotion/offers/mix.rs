//! Mix and match: "any 3 for 100", "20 % off any two", "50 off any four".

use super::*;
use crate::promotion::deal::Set;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mix {
    count: u32,
    /// Of the set as a whole.
    by: Reduction,
}

impl Kind for Mix {
    fn check(&self) -> Result<(), Mistake> {
        check_pieces("count", self.count, 2)?;
        self.by.check()
    }

    fn deal<'a>(&'a self, &Scene { goods, .. }: &Scene<'a, '_>) -> Result<Deal<'a>, Verdict> {
        Ok(Set::of([(goods, self.count)], self.by))
    }
}
