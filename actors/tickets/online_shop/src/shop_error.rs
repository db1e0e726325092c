//! Why a request to the shop has failed, and what the visitor is told.

use devices::checkout::ProviderError;
use sea_orm::DbErr;
use tickets::shop::billing::BillRefusal;
use tickets::shop::refusal::ShopRefusal;
use tickets::ticket_error::TicketError;
use web::http_error::HttpError;
use web::texts::Localizer;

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
