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

/// Says whether a closed receipt that is stored here stands against a claim.
#[derive(Clone, Copy, PartialEq)]
enum ClosedReceipts {
    Count,
    /// The parent node says that the unit is available.
    Overruled,
}

enum LocalClaim {
    Yes,
    /// Claimed by another open receipt.
    Held(ReceiptId),
    /// Already sold or returned on a closed receipt.
    Settled(ReceiptId),
}

impl TradeAnswers {
    pub(super) async fn claim_mark(
        &self,
        requester: &Requester<'_>,
        claim: ClaimMark,
    ) -> Result<MarkClaimed, AnswerError> {
        match self.claim_locally(requester, &claim, ClosedReceipts::Count).await? {
            LocalClaim::Held(receipt) => Ok(MarkClaimed::Taken { receipt }),
            LocalClaim::Yes => match self.claim_upstream(&claim).await {
                Some(MarkClaimed::Taken { receipt }) => {
                    self.release(&claim).await?;
                    Ok(MarkClaimed::Taken { receipt })
                }
                Some(MarkClaimed::Yes) | None => Ok(MarkClaimed::Yes),
            },
            LocalClaim::Settled(receipt) => self.claim_settled(requester, &claim, receipt).await,
        }
    }

    /// The unit is on the closed `receipt` here, but may have come back or been sold in another store since.
    async fn claim_settled(
        &self,
        requester: &Requester<'_>,
        claim: &ClaimMark,
        receipt: ReceiptId,
    ) -> Result<MarkClaimed, AnswerError> {
        if link::outbox::unsent(&self.database.reader).await?.count != 0 {
            return Ok(MarkClaimed::Taken { receipt });
        }
        match self.claim_upstream(claim).await {
            Some(MarkClaimed::Yes) => {}
            Some(taken) => return Ok(taken),
            None => return Ok(MarkClaimed::Taken { receipt }),
        }

        match self.claim_locally(requester, claim, ClosedReceipts::Overruled).await? {
            LocalClaim::Yes => Ok(MarkClaimed::Yes),
            LocalClaim::Held(receipt) | LocalClaim::Settled(receipt) => Ok(MarkClaimed::Taken { receipt }),
        }
    }

    /// Returns `None` if there is no parent node or it does not answer.
    async fn claim_upstream(&self, claim: &ClaimMark) -> Option<MarkClaimed> {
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

    async fn claim_locally(
        &self,
        requester: &Requester<'_>,
        claim: &ClaimMark,
        closed: ClosedReceipts,
    ) -> Result<LocalClaim, AnswerError> {
        let transaction = self.database.begin().await?;
        let outcome = hold(&transaction, requester, claim, closed, self.clock.now_ms()).await?;
        transaction.commit().await?;
        Ok(outcome)
    }

    async fn release(&self, claim: &ClaimMark) -> Result<(), DbErr> {
        let own = Column::Identity.eq(claim.identity.as_str()).and(Column::Receipt.eq(claim.receipt.0));
        Entity::delete_many().filter(own).execute(&self.database.writer).await?;
        Ok(())
    }
}

async fn hold(
    transaction: &DatabaseTransaction,
    requester: &Requester<'_>,
    claim: &ClaimMark,
    closed: ClosedReceipts,
    now_ms: i64,
) -> Result<LocalClaim, DbErr> {
    let settled_state = if claim.returns { RETURNED } else { SOLD };
    let mark = mark::Entity::find_by_id(claim.identity.clone()).fetch_optional(transaction).await?;
    match mark.filter(|mark| mark.state == settled_state) {
        // The closed receipt arrived before this repeated request.
        Some(mark) if mark.receipt == claim.receipt.0 => return Ok(LocalClaim::Yes),
        Some(mark) if closed == ClosedReceipts::Count => return Ok(LocalClaim::Settled(ReceiptId(mark.receipt))),
        _ => {}
    }

    let row = ActiveModel {
        identity: Set(claim.identity.clone()),
        receipt: Set(claim.receipt.0),
        by_peer: Set(requester.name.to_owned()),
        claimed_ms: Set(now_ms),
    };
    let is_own = Expr::col((Entity, Column::Receipt)).eq(claim.receipt.0);
    let lapsed = Expr::col((Entity, Column::ClaimedMs)).lte(now_ms - CLAIM_LAPSES.num_milliseconds());
    let mut take_over = OnConflict::column(Column::Identity);
    take_over.update_columns([Column::Receipt, Column::ByPeer, Column::ClaimedMs]).action_and_where(is_own.or(lapsed));
    if Entity::insert(row).on_conflict(take_over).execute(transaction).await? > 0 {
        return Ok(LocalClaim::Yes);
    }

    let holder = Entity::find_by_id(claim.identity.clone()).fetch_optional(transaction).await?;
    Ok(holder.map_or(LocalClaim::Yes, |holder| LocalClaim::Held(ReceiptId(holder.receipt))))
}
