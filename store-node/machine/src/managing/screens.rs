//! A till's touch screens as the head office sees them, and its orders to pair and revoke them.

use cashier::touch::{CODE_LIFETIME, PairingBook, TouchSite};
use fleet::wire::{Grid, GridContent, NodeOrderResult, OrderRejection};
use messages::v1::machines::{ScreenRole, TouchSetup};

pub(crate) struct TillScreens {
    pub(crate) site: TouchSite,
    pub(crate) pairings: PairingBook,
}

impl TillScreens {
    /// Returns `None` if the site could not be served.
    pub(super) fn setup(&self) -> Option<TouchSetup> {
        Some(TouchSetup { listener: self.site.address()?, screens: self.pairings.screens().unwrap_or_default() })
    }

    pub(super) fn make_code(&self, role: ScreenRole) -> NodeOrderResult {
        let code = self.pairings.make_code(role, CODE_LIFETIME).map_err(OrderRejection::failed)?;
        Ok(vec![Grid::new("code", [("code", GridContent::Text)], [[code]])])
    }

    /// A screen that is gone already counts as revoked, so that the order may be repeated.
    pub(super) fn revoke(&self, id: &str) -> NodeOrderResult {
        self.pairings.revoke(id).map(|_| Vec::new()).map_err(OrderRejection::failed)
    }
}
