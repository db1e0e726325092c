//! The shop after a restore. The trail and the venue bring purchases back, and the provider knows all payments.

use chrono::TimeDelta;
use program::feature::NodeContext;
use program::recovery::RedoOutcome;
use tickets::shop::purchase::Purchase;

use crate::{ShopError, TicketShop, rows};

/// The kind of [`db::trail::Redo`] whose state is a whole [`Purchase`].
pub(crate) const REDO: &str = "ticket_purchase";
/// This covers a machine's clock that differs from the provider's.
const AUDIT_MARGIN: TimeDelta = TimeDelta::hours(1);

pub(crate) fn take_part(context: &NodeContext, shop: &TicketShop) {
    let restored = shop.clone();
    context.restore_steps.prepare(REDO, async move || {
        let jump = db::counters::last_jump(&restored.database.reader).await?;
        for store in rows::stores(&restored.database.reader).await? {
            let prepared = restored.book.run(&store, Vec::new(), move |shop| {
                shop.ledger.state.restored(jump);
                Ok(())
            });
            prepared.await.map_err(ShopError::from)?;
        }
        Ok(())
    });

    let book = shop.book.clone();
    context.restore_steps.redo(REDO, async move |copy: Purchase| {
        let store = copy.store.clone();
        let adopted = book.run(&store, vec![copy.id], |shop| {
            shop.ledger.adopt(copy);
            Ok(RedoOutcome::Done)
        });
        Ok(adopted.await.map_err(ShopError::from)?)
    });
}

impl TicketShop {
    /// Takes every payment since the backup again, once the venue's copies are in.
    pub(crate) async fn audit(&self) -> Result<(), ShopError> {
        let Some(provider) = self.settings.current().await?.provider.clone() else { return Ok(()) };
        for store in rows::stores(&self.database.reader).await? {
            let state = rows::state(&self.database.reader, &store).await?.filter(|state| !state.is_restoring());
            let Some(from_ms) = state.and_then(|state| state.audit_from_ms) else { continue };
            let payments = provider.paid_since(from_ms - AUDIT_MARGIN.num_milliseconds()).await?;
            for payment in payments.into_iter().filter(|payment| payment.store == store) {
                self.take_payment(payment).await?;
            }
            self.book.run(&store, Vec::new(), |shop| Ok(shop.ledger.state.audit_from_ms.take())).await?;
        }
        Ok(())
    }
}
