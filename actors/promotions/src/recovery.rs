//! After a restore, what was ended stays ended, and a coupon stays used even while its receipt is not back yet.

use domain::prices::PriceDocument;
use domain::promotion::Promotion;
use program::feature::NodeContext;
use program::recovery::RedoOutcome;

use crate::book::early_end::{ENDINGS, EarlyEnd};
use crate::book::{BookError, BookRecord, PromotionBook};
use crate::counters::{self, USES};

async fn end_again<R: BookRecord>(book: &PromotionBook, ending: &EarlyEnd) -> anyhow::Result<RedoOutcome> {
    match book.end::<R>(&ending.who, ending.id, ending.until).await {
        // It ends no later than that already.
        Ok(()) | Err(BookError::Invalid(_)) => Ok(RedoOutcome::Done),
        Err(BookError::Unknown) => Ok(RedoOutcome::Lost),
        Err(BookError::Database(error)) => Err(error.into()),
    }
}

pub(crate) fn take_part(context: &NodeContext, book: &PromotionBook) {
    let book = book.clone();
    context.restore_steps.redo(ENDINGS, async move |ending: EarlyEnd| match ending.kind.as_str() {
        PriceDocument::KIND => end_again::<PriceDocument>(&book, &ending).await,
        _ => end_again::<Promotion>(&book, &ending).await,
    });
    let database = context.database.clone();
    context.restore_steps.redo(USES, async move |change| {
        let transaction = database.begin().await?;
        counters::apply(&transaction, &change).await?;
        transaction.commit().await?;
        Ok(RedoOutcome::Done)
    });
}
