//! Makes a change of stock once, however often its request is sent.

use web::idempotency::RequestKey;

use crate::{Stock, StockError, StockTransaction};

impl Stock {
    /// Does `work` in one transaction, unless a request with this key has done it. Returns the id that the work gave.
    pub(crate) async fn once(
        &self,
        key: &RequestKey,
        work: impl AsyncFnOnce(&StockTransaction) -> Result<i64, StockError>,
    ) -> Result<i64, StockError> {
        let change = self.begin().await?;
        let subject =
            program::idempotency::once(&change.transaction, &change.clock, key.request(), work(&change)).await?;
        change.transaction.commit().await?;
        Ok(subject)
    }
}
