//! Returns in a shop that reprices them: the goods that the customer keeps get only the promotions that they earn alone.

use std::collections::BTreeMap;

use domain::money::Money;
use domain::promotion::{Promotion, PromotionRules};
use domain::quantity::Quantity;
use domain::receipt::NewLine;
use domain::returns::{promoted_of, withhold};
use messages::v1::receipt::FoundReceipt;
use messages::v1::settings::SaleRules;
use messages::v1::till::TillError;

use crate::refunds::{earlier_returns, withheld};
use crate::till::Till;
use crate::wire::sold;

impl Till {
    /// Lowers the refund of `returning`, or raises it by what earlier returns have withheld.
    pub(crate) async fn reprice_return(
        &self,
        found: &FoundReceipt,
        returning: &mut [NewLine],
    ) -> Result<(), TillError> {
        let sale = &found.receipt;
        let mut lines = sold(found);
        let promotion_ids: Vec<u32> = sale.lines.iter().flat_map(|line| line.promotions()).map(|(id, _)| id).collect();
        let Some(&first) = promotion_ids.first() else { return Ok(()) };
        if !self.till_state.section::<SaleRules>().returns_reprice {
            return Ok(());
        }
        let withheld = withheld(found, &earlier_returns(&self.till_state, found).await?);

        for line in &mut lines {
            let returned_now =
                returning.iter().filter(|returned| returned.of_line == Some(line.line)).map(|line| line.quantity).sum();
            line.returned = line.returned + returned_now;
        }
        let returned_quantities: BTreeMap<u32, Quantity> =
            lines.iter().map(|line| (line.line, line.returned)).collect();
        let remaining_discount: Money =
            lines.iter().map(|line| promoted_of(line, line.quantity) - promoted_of(line, line.returned)).sum();

        let current = self.till_state.catalogue.promotions();
        // The sale's promotions may have been ended since.
        let promotions = current.promotions.iter().filter(|promotion| promotion_ids.contains(&promotion.id));
        let promotions =
            promotions.map(|promotion| Promotion { from: None, until: None, ..promotion.clone() }).collect();
        let rules = PromotionRules { promotions, groups: current.groups.clone() };

        let basket = sale.basket();
        // If the sale's promotions are gone from the till, the customer keeps what was given.
        let is_known = rules.apply(&sale.store, &basket).saved() >= sale.promoted();
        let earned_discount = if is_known {
            rules.apply(&sale.store, &basket.without(&returned_quantities)).saved()
        } else {
            remaining_discount
        };
        withhold(returning, (remaining_discount - earned_discount).max(Money::ZERO) - withheld, first);
        Ok(())
    }
}
