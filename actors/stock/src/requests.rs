//! Carries out a request once, however often it is sent with the same key.

use chrono::TimeDelta;
use db::QueryExt;
use domain::validation_error;
use sea_orm::FromQueryResult;
use uuid::Uuid;

use crate::rows::values;
use crate::{Stock, StockError, StockTransaction};

/// No program goes on repeating a request for longer.
const KEYS_KEPT: TimeDelta = TimeDelta::days(30);

pub(crate) struct RequestKey {
    key: String,
    /// It tells a repeated request from another one with the same key.
    fingerprint: String,
}

#[derive(FromQueryResult)]
struct EarlierRequest {
    fingerprint: String,
    subject: i64,
}

fn digest(scope: &str, bytes: &[u8]) -> String {
    Uuid::new_v5(&Uuid::new_v5(&Uuid::nil(), scope.as_bytes()), bytes).simple().to_string()
}

impl RequestKey {
    /// Each caller has keys of their own.
    pub(crate) fn new(who: &str, key: &str, path: &str, body: &[u8]) -> RequestKey {
        RequestKey { key: digest(who, key.as_bytes()), fingerprint: digest(path, body) }
    }
}

impl Stock {
    /// Does `work` in one transaction, unless a request with this key has done it. Returns the id that the work gave.
    /// A refused request does not use up its key.
    pub(crate) async fn once(
        &self,
        request: Option<RequestKey>,
        work: impl AsyncFnOnce(&StockTransaction) -> Result<i64, StockError>,
    ) -> Result<i64, StockError> {
        let change = self.begin().await?;
        if let Some(request) = &request
            && let Some(subject) = earlier_subject(&change, request).await?
        {
            return Ok(subject);
        }

        let subject = work(&change).await?;
        if let Some(RequestKey { key, fingerprint }) = request {
            let insert = "INSERT INTO stock_request (key, fingerprint, subject, at_ms) VALUES ($1, $2, $3, $4)";
            let row = values![key, fingerprint, subject, change.now.timestamp_millis()];
            db::sql(insert, row).execute(&change.transaction).await?;
        }
        change.transaction.commit().await?;
        Ok(subject)
    }
}

async fn earlier_subject(change: &StockTransaction, request: &RequestKey) -> Result<Option<i64>, StockError> {
    let oldest_ms = (change.clock.trusted().local() - KEYS_KEPT).timestamp_millis();
    db::sql("DELETE FROM stock_request WHERE at_ms < $1", values![oldest_ms]).execute(&change.transaction).await?;
    let select = db::sql("SELECT fingerprint, subject FROM stock_request WHERE key = $1", values![&request.key]);
    match select.fetch_row::<EarlierRequest>(&change.transaction).await? {
        Some(earlier) if earlier.fingerprint != request.fingerprint => {
            Err(validation_error!("", "bad-key-used").into())
        }
        earlier => Ok(earlier.map(|earlier| earlier.subject)),
    }
}
