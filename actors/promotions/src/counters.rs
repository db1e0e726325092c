//! The head office's counters of coupons and limited promotions (PM-3).
//!
//! `promotion_use` has a row for each receipt that holds or has taken a use; `promotion_counter` has their number, and
//! its row is what two processes lock.

use std::collections::BTreeSet;

use db::QueryExt;
use db::database::Database;
use db::trail::{self, Redo, TrailAction};
use domain::ids::ReceiptId;
use domain::promotion::PromotionUse;
use link::apply::Peer;
use link::requests::{ClaimUsesRpc, RequestRefusal, Responder};
use messages::v1::promotions::ClaimUses;
use sea_orm::{DatabaseTransaction, DbErr};
use serde::{Deserialize, Serialize};

/// The trail stores each [`UseChange`] under this kind.
pub(crate) const USES: &str = "promotion_use";
/// A claim has at most a coupon and the four limits of its promotion.
const USES_MAX: usize = 5;
const KEY_BYTES_MAX: usize = 100;

pub struct UsageCounters {
    pub database: Database,
}

#[derive(Serialize, Deserialize)]
pub(crate) struct UseChange {
    pub(crate) receipt: String,
    pub(crate) key: String,
    pub(crate) is_held: bool,
}

impl UseChange {
    pub(crate) async fn note(self, transaction: &DatabaseTransaction) -> Result<(), DbErr> {
        let redo = Redo::of_record(USES, &format!("{} {}", self.receipt, self.key), &self);
        trail::write(transaction, &TrailAction::unlisted(redo)).await.map(drop)
    }
}

/// Counts a use for the receipt, unless it has it already. Returns whether the counter is within its limit.
pub(crate) async fn take(
    transaction: &DatabaseTransaction,
    receipt: &str,
    usage: &PromotionUse,
) -> Result<bool, DbErr> {
    let change = UseChange { receipt: receipt.to_owned(), key: usage.key.clone(), is_held: true };
    let Some(used) = apply(transaction, &change).await? else { return Ok(true) };
    change.note(transaction).await?;
    Ok(used <= i64::from(usage.max))
}

pub(crate) async fn release(transaction: &DatabaseTransaction, receipt: &str, key: &str) -> Result<(), DbErr> {
    let change = UseChange { receipt: receipt.to_owned(), key: key.to_owned(), is_held: false };
    apply(transaction, &change).await?;
    change.note(transaction).await
}

/// Returns the counter's new value, or `None` if nothing has changed.
pub(crate) async fn apply(transaction: &DatabaseTransaction, change: &UseChange) -> Result<Option<i64>, DbErr> {
    let statement = if change.is_held {
        "INSERT INTO promotion_use (receipt, key, place) VALUES ($1, $2, '') ON CONFLICT DO NOTHING"
    } else {
        "DELETE FROM promotion_use WHERE receipt = $1 AND key = $2"
    };
    if db::sql(statement, [(&change.receipt).into(), (&change.key).into()]).execute(transaction).await? == 0 {
        return Ok(None);
    }

    let count = "INSERT INTO promotion_counter (key, used) VALUES ($1, $2) \
                 ON CONFLICT (key) DO UPDATE SET used = promotion_counter.used + $2 RETURNING used";
    let step: i64 = if change.is_held { 1 } else { -1 };
    db::sql(count, [(&change.key).into(), step.into()]).fetch_value(transaction).await
}

pub(crate) fn is_well_formed(usage: &PromotionUse) -> bool {
    domain::validation::is_plain(&usage.key, KEY_BYTES_MAX) && usage.key.contains('/')
}

impl UsageCounters {
    /// Returns the first of `uses` that the receipt would be refused now. It counts nothing.
    pub async fn find_used_up<'a>(
        &self,
        receipt: ReceiptId,
        uses: &'a [PromotionUse],
    ) -> Result<Option<&'a PromotionUse>, DbErr> {
        let select = "SELECT used FROM promotion_counter WHERE key = $1 \
                      AND NOT EXISTS (SELECT 1 FROM promotion_use WHERE receipt = $2 AND key = $1)";
        for usage in uses {
            let values = [(&usage.key).into(), receipt.to_string().into()];
            let used: Option<i64> = db::sql(select, values).fetch_value(&self.database.reader).await?;
            if used.is_some_and(|used| used >= i64::from(usage.max)) {
                return Ok(Some(usage));
            }
        }
        Ok(None)
    }

    /// Makes `uses` all that a receipt holds until it arrives. If one is used up, it is returned and nothing changes.
    pub async fn hold_only<'a>(
        &self,
        receipt: ReceiptId,
        uses: &'a [PromotionUse],
    ) -> Result<Option<&'a PromotionUse>, DbErr> {
        let receipt = receipt.to_string();
        let transaction = self.database.begin().await?;
        let select = "SELECT key FROM promotion_use WHERE receipt = $1 AND place = ''";
        let held: Vec<String> = db::sql(select, [(&receipt).into()]).fetch_column(&transaction).await?;

        let keys_in_lock_order: BTreeSet<&String> = held.iter().chain(uses.iter().map(|usage| &usage.key)).collect();
        for key in keys_in_lock_order {
            let Some(usage) = uses.iter().find(|usage| usage.key == *key) else {
                release(&transaction, &receipt, key).await?;
                continue;
            };
            if !take(&transaction, &receipt, usage).await? {
                transaction.rollback().await?;
                return Ok(Some(usage));
            }
        }
        transaction.commit().await?;
        Ok(None)
    }

    async fn claim(&self, ClaimUses { receipt, mut uses }: ClaimUses) -> anyhow::Result<bool> {
        anyhow::ensure!(uses.len() <= USES_MAX && uses.iter().all(is_well_formed), "these are no uses of a promotion");

        // Counters are locked in the same order everywhere, or two claims could wait for each other.
        uses.sort();
        let transaction = self.database.begin().await?;
        for usage in &uses {
            if !take(&transaction, &receipt.to_string(), usage).await? {
                transaction.rollback().await?;
                return Ok(false);
            }
        }
        transaction.commit().await?;
        Ok(true)
    }
}

impl Responder<ClaimUsesRpc> for UsageCounters {
    async fn respond(&self, _: &Peer, claim: ClaimUses) -> Result<bool, RequestRefusal> {
        self.claim(claim).await.map_err(RequestRefusal::other)
    }
}
