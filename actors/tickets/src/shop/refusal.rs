//! Why the online shop does not do what was asked.

use devices::checkout::ProviderError;
use domain::word::word_of;
use sea_orm::DbErr;
use serde::{Deserialize, Serialize};
use web::http_error::HttpError;
use web::texts::Localizer;

use super::billing::BillRefusal;
use crate::ticket_error::TicketError;

/// The text of each is `shop-refusal-…` in the locales.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ShopRefusal {
    Closed,
    NoPurchase,
    BadAddress,
    /// The venue cannot be reached, and the shop's own seats will not do.
    VenueAway,
    /// The head office was restored, and the venue has yet to hand back its copies.
    Restoring,
    /// It may have been done all the same.
    Busy,
    HoldEnded,
    NothingToRefund,
    RefundUnderWay,
    /// Only staff refund a part of it.
    DiscountedOrder,
    TooManyRequests,
    Rule(TicketError),
}

impl From<TicketError> for ShopRefusal {
    fn from(rule: TicketError) -> ShopRefusal {
        ShopRefusal::Rule(rule)
    }
}

impl ShopRefusal {
    pub(crate) fn message(&self, l10n: &Localizer) -> String {
        match self {
            ShopRefusal::Rule(TicketError::TillsAwaited(_)) => ShopRefusal::Restoring.message(l10n),
            ShopRefusal::Rule(TicketError::NoneTogether(_)) => l10n.tr("book-no-room"),
            ShopRefusal::Rule(rule) => rule.message(l10n),
            other => l10n.tr(&format!("shop-refusal-{}", word_of(other).replace('_', "-"))),
        }
    }
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum ShopError {
    #[error("the shop refused: {0:?}")]
    Refused(ShopRefusal),
    #[error("the order has no price: {0:?}")]
    Bill(BillRefusal),
    #[error(transparent)]
    Provider(#[from] ProviderError),
    #[error(transparent)]
    Database(#[from] DbErr),
}

impl From<ShopRefusal> for ShopError {
    fn from(refusal: ShopRefusal) -> ShopError {
        ShopError::Refused(refusal)
    }
}

impl From<TicketError> for ShopError {
    fn from(rule: TicketError) -> ShopError {
        ShopError::Refused(rule.into())
    }
}

impl ShopError {
    pub(crate) fn http_error(&self, l10n: &Localizer) -> HttpError {
        use ShopRefusal::*;
        match self {
            ShopError::Refused(refusal) => {
                let text = refusal.message(l10n);
                match refusal {
                    Closed | NoPurchase | Rule(TicketError::NoSession) => HttpError::not_found(text),
                    VenueAway | Restoring | Busy | Rule(TicketError::TillsAwaited(_)) => HttpError::busy(text),
                    HoldEnded | RefundUnderWay | Rule(TicketError::SeatTaken(_)) => HttpError::conflict(text),
                    _ => HttpError::against_rules(text),
                }
            }
            ShopError::Bill(refusal) => HttpError::against_rules(refusal.message(l10n)),
            ShopError::Provider(ProviderError::BelowMinimum) => {
                HttpError::against_rules(l10n.tr("shop-refusal-below-minimum"))
            }
            ShopError::Provider(_) => HttpError::busy(l10n.tr("shop-refusal-provider")),
            ShopError::Database(DbErr::ConnectionAcquire(error)) => {
                tracing::warn!(%error, "no connection to the database for the shop");
                HttpError::busy(Busy.message(l10n))
            }
            ShopError::Database(error) => HttpError::internal(error),
        }
    }
}
