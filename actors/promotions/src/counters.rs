//! The head office's counters of coupons and limited promotions (PM-3).
//!
//! `promotion_use` has a row for each receipt that holds or has taken a use; `promotion_counter` has their number, and
//! its row is what two processes lock.

use std::sync::Arc;

use domain::promotion::Use;
use futures_util::future::BoxFuture;
use link::apply::Peer;
use link::requests::{Answer, CLAIM_USES};
use messages::codec::{from_body, to_body};
use messages::v1::promotions::ClaimUses;
use migrations::database::Database;
use sea_orm::{ConnectionTrait, DatabaseTransaction, DbErr};

use crate::sql;

/// A coupon and the four limits of its promotion.
const USES_MAX: usize = 5;
const KEY_BYTES_MAX: usize = 100;

pub(crate) struct Counters {
    pub(crate) database: Database,
    pub(crate) next: Arc<dyn Answer>,
}

/// Counts a use for the receipt, unless it has it already. Returns whether the counter is within its limit.
pub(crate) async fn take(to: &DatabaseTransaction, receipt: &str, wanted: &Use) -> Result<bool, DbErr> {
    let hold = "INSERT INTO promotion_use (receipt, key, place) VALUES ($1, $2, '') ON CONFLICT DO NOTHING";
    if to.execute_raw(sql(to, hold, [receipt.into(), wanted.key.as_str().into()])).await?.rows_affected() == 0 {
        return Ok(true);
    }
    let count = "INSERT INTO promotion_counter (key, used) VALUES ($1, 1) \
                 ON CONFLICT (key) DO UPDATE SET used = promotion_counter.used + 1 RETURNING used";
    let used = to.query_one_raw(sql(to, count, [wanted.key.as_str().into()])).await?;
    Ok(used.map_or(Ok(0), |row| row.try_get_by_index::<i64>(0))? <= i64::from(wanted.max))
}

pub(crate) async fn release(to: &DatabaseTransaction, receipt: &str, key: &str) -> Result<(), DbErr> {
    let free = "DELETE FROM promotion_use WHERE receipt = $1 AND key = $2";
    to.execute_raw(sql(to, free, [receipt.into(), key.into()])).await?;
    to.execute_raw(sql(to, "UPDATE promotion_counter SET used = used - 1 WHERE key = $1", [key.into()])).await.map(drop)
}

pub(crate) fn is_well_formed(wanted: &Use) -> bool {
    domain::validation::is_plain(&wanted.key, KEY_BYTES_MAX) && wanted.key.contains('/')
}

impl Counters {
    async fn claim(&self, body: &[u8]) -> anyhow::Result<bool> {
        let ClaimUses { receipt, mut uses } = from_body(body)?;
        anyhow::ensure!(uses.len() <= USES_MAX && uses.iter().all(is_well_formed), "these are no uses of a promotion");
        // The same order everywhere, or two claims could wait for each other.
        uses.sort();
        let transaction = self.database.begin().await?;
        for wanted in &uses {
            if !take(&transaction, &receipt.to_string(), wanted).await? {
                transaction.rollback().await?;
                return Ok(false);
            }
        }
        transaction.commit().await?;
        Ok(true)
    }
}

impl Answer for Counters {
    fn answer<'a>(&'a self, from: &'a Peer, type_id: u32, body: Vec<u8>) -> BoxFuture<'a, Result<Vec<u8>, String>> {
        if type_id != CLAIM_USES {
            return self.next.answer(from, type_id, body);
        }
        Box::pin(async move { self.claim(&body).await.map(|it| to_body(&it)).map_err(|error| error.to_string()) })
    }
}
