//! Decides whether a marked unit may be sold or returned on a receipt.
//!
//! There are two kinds of conflict. A claim by another open receipt counts wherever it was made. For closed receipts
//! the head office knows best, since it sees all stores, but only if this node has no unsent documents.

use chrono::TimeDelta;
use db::{QueryExt, SelectExt};
use domain::ids::ReceiptId;
use link::requests::{ClaimMarkRpc, RequestError};
use messages::v1::requests::{ClaimMark, MarkClaimed};
use migrations::trade::mark;
use migrations::trade::mark_claim::{ActiveModel, Column, Entity};
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, ExprTrait, QueryFilter, Set};

use super::{AnswerError, Requester, TradeAnswers};
use crate::marks::{RETURNED, SOLD};

/// A claim expires after this long. A till whose receipt is still open claims again before payment.
pub const CLAIM_LAPSES: TimeDelta = TimeDelta::minutes(30);

enum LocalClaim {
    Yes,
    /// Claimed by another open receipt.
    Held(ReceiptId),
    /// Already sold or returned on a closed receipt.
    Settled(ReceiptId),
}

impl TradeAnswers {
    pub(super) async fn claim_mark(&self, asker: &Requester<'_>, claim: ClaimMark) -> Result<MarkClaimed, AnswerError> {
        match self.claim_here(asker, &claim, false).await? {
            LocalClaim::Held(receipt) => Ok(MarkClaimed::Taken { receipt }),
            LocalClaim::Yes => match self.claim_above(&claim).await {
                Some(MarkClaimed::Taken { receipt }) => {
                    self.release(&claim).await?;
                    Ok(MarkClaimed::Taken { receipt })
                }
                Some(MarkClaimed::Yes) | None => Ok(MarkClaimed::Yes),
            },
            LocalClaim::Settled(receipt) => {
                let all_is_above = link::outbox::unsent(&self.database.reader).await?.count == 0;
                let above = if all_is_above { self.claim_above(&claim).await } else { None };
                match above {
                    Some(MarkClaimed::Yes) => {}
                    Some(taken) => return Ok(taken),
                    None => return Ok(MarkClaimed::Taken { receipt }),
                }
                match self.claim_here(asker, &claim, true).await? {
                    LocalClaim::Yes => Ok(MarkClaimed::Yes),
                    LocalClaim::Held(receipt) | LocalClaim::Settled(receipt) => Ok(MarkClaimed::Taken { receipt }),
                }
            }
        }
    }

    /// `None` if there is no parent node or it does not answer.
    async fn claim_above(&self, claim: &ClaimMark) -> Option<MarkClaimed> {
        match self.upstream.as_ref()?.call::<ClaimMarkRpc>(claim).await {
            Ok(claimed) => Some(claimed),
            Err(RequestError::Undecodable(error)) => {
                tracing::error!(error = %error, "the answer about a marked unit cannot be read");
                None
            }
            Err(error) => {
                tracing::warn!(error = %error, "marked unit claimed locally: the parent node did not answer");
                None
            }
        }
    }

    /// `settled_above`: the parent node says the unit is available, which overrides closed receipts stored here.
    async fn claim_here(
        &self,
        asker: &Requester<'_>,
        claim: &ClaimMark,
        settled_above: bool,
    ) -> Result<LocalClaim, AnswerError> {
        let transaction = self.database.begin().await?;
        let here = hold(&transaction, asker, claim, settled_above, self.clock.now_ms()).await?;
        transaction.commit().await?;
        Ok(here)
    }

    async fn release(&self, claim: &ClaimMark) -> Result<(), DbErr> {
        let own = Column::Identity.eq(claim.identity.as_str()).and(Column::Receipt.eq(claim.receipt.0));
        Entity::delete_many().filter(own).execute(&self.database.writer).await?;
        Ok(())
    }
}

async fn hold(
    transaction: &DatabaseTransaction,
    asker: &Requester<'_>,
    claim: &ClaimMark,
    settled_above: bool,
    now_ms: i64,
) -> Result<LocalClaim, DbErr> {
    let done = if claim.returns { RETURNED } else { SOLD };
    let mark = mark::Entity::find_by_id(claim.identity.clone()).fetch_optional(transaction).await?;
    match mark.filter(|mark| mark.state == done) {
        // The closed receipt arrived before this repeated request.
        Some(mark) if mark.receipt == claim.receipt.0 => return Ok(LocalClaim::Yes),
        Some(mark) if !settled_above => return Ok(LocalClaim::Settled(ReceiptId(mark.receipt))),
        _ => {}
    }
    let row = ActiveModel {
        identity: Set(claim.identity.clone()),
        receipt: Set(claim.receipt.0),
        by_peer: Set(asker.name.to_owned()),
        claimed_ms: Set(now_ms),
    };
    let is_own = Expr::col((Entity, Column::Receipt)).eq(claim.receipt.0);
    let lapsed = Expr::col((Entity, Column::ClaimedMs)).lte(now_ms - CLAIM_LAPSES.num_milliseconds());
    let mut or_else = OnConflict::column(Column::Identity);
    or_else.update_columns([Column::Receipt, Column::ByPeer, Column::ClaimedMs]).action_and_where(is_own.or(lapsed));
    if Entity::insert(row).on_conflict(or_else).execute(transaction).await? > 0 {
        return Ok(LocalClaim::Yes);
    }
    let holder = Entity::find_by_id(claim.identity.clone()).fetch_optional(transaction).await?;
    Ok(holder.map_or(LocalClaim::Yes, |holder| LocalClaim::Held(ReceiptId(holder.receipt))))
}
