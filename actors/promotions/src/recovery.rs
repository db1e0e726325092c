//! After a restore, promotions and price documents come back as they were, and a coupon stays used even while its receipt is not back yet.

use domain::prices::PriceDocument;
use domain::promotion::Promotion;
use program::feature::NodeContext;
use program::recovery::RedoOutcome;

use crate::book::redo::{BookStep, REDO};
use crate::book::{BookRecord, PromotionBook};
use crate::counters::{self, USES};

pub(crate) fn take_part(context: &NodeContext, book: &PromotionBook) {
    let book = book.clone();
    context.restore_steps.redo(REDO, async move |step: BookStep| match step.kind.as_str() {
        PriceDocument::KIND => book.redo::<PriceDocument>(step).await,
        _ => book.redo::<Promotion>(step).await,
    });
    let database = context.database.clone();
    context.restore_steps.redo(USES, async move |change| {
        let transaction = database.begin().await?;
        counters::apply(&transaction, &change).await?;
        transaction.commit().await?;
        Ok(RedoOutcome::Done)
    });
}
