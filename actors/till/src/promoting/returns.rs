//! Returns in a shop that reprices them: the goods that the customer keeps get only the promotions that they earn alone.

use std::collections::BTreeMap;

use domain::money::Money;
use domain::promotion::{Promotion, PromotionRules};
use domain::quantity::Quantity;
use domain::receipt::NewLine;
use domain::returns::{promoted_of, withhold};
use messages::v1::receipt::{FoundReceipt, Receipt};
use messages::v1::settings::SaleRules;
use messages::v1::till::TillError;

use crate::refunds::earlier_returns;
use crate::till::Till;
use crate::wire::sold;

/// What these returns of a sale have kept back for promotions that the rest of it no longer earns.
pub(crate) fn withheld(found: &FoundReceipt, returns: &[Receipt]) -> Money {
    let returned: Money = sold(found).iter().map(|line| promoted_of(line, line.returned)).sum();
    (returns.iter().map(Receipt::promoted).sum::<Money>() - returned).max(Money::ZERO)
}

impl Till {
    /// Lowers the refund of `back`, or raises it by what earlier returns have withheld.
    pub(crate) async fn reprice_return(&self, found: &FoundReceipt, back: &mut [NewLine]) -> Result<(), TillError> {
        let sale = &found.receipt;
        let mut lines = sold(found);
        let taken: Vec<u32> = sale.lines.iter().flat_map(|line| line.promotions()).map(|(id, _)| id).collect();
        let Some(&first) = taken.first().filter(|_| self.till_state.section::<SaleRules>().returns_reprice) else {
            return Ok(());
        };
        let withheld = withheld(found, &earlier_returns(&self.till_state, found).await?);

        for line in &mut lines {
            let now =
                back.iter().filter(|returned| returned.of_line == Some(line.line)).map(|line| line.quantity).sum();
            line.returned = line.returned + now;
        }
        let gone: BTreeMap<u32, Quantity> = lines.iter().map(|line| (line.line, line.returned)).collect();
        let kept: Money =
            lines.iter().map(|line| promoted_of(line, line.quantity) - promoted_of(line, line.returned)).sum();
        let all = self.till_state.catalogue.promotions();
        // They may have been ended since.
        let promotions = all.promotions.iter().filter(|promotion| taken.contains(&promotion.id));
        let promotions =
            promotions.map(|promotion| Promotion { from: None, until: None, ..promotion.clone() }).collect();
        let rules = PromotionRules { promotions, groups: all.groups.clone() };
        let basket = sale.basket();
        // If the sale's promotions are gone from the till, the customer keeps what was given.
        let is_known = rules.apply(&sale.store, &basket).saved() >= sale.promoted();
        let earned = if is_known { rules.apply(&sale.store, &basket.without(&gone)).saved() } else { kept };
        withhold(back, (kept - earned).max(Money::ZERO) - withheld, first);
        Ok(())
    }
}
