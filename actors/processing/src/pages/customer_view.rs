//! The data from which the sections and forms of a customer's page are drawn.

use std::collections::BTreeMap;

use web::forms::Field;
use web::texts::Localizer;

use super::{choices, field};
use crate::desk::notation::Notation;
use crate::desk::tables::StoreNames;
use crate::desk::words::wallet_key;
use crate::machine::customer::Customer;
use crate::machine::root::Merge;
use crate::machine::root::views::WalletNow;

pub(super) struct CustomerView {
    pub(super) customer: Customer,
    pub(super) wallets: Vec<WalletNow>,
    pub(super) merges: Vec<(u64, Merge)>,
    /// It has the names of those in the merges, by their owner numbers.
    pub(super) merged_names: BTreeMap<u64, String>,
    /// These have the same mail address, or the same name and nothing that tells them apart.
    pub(super) twins: Vec<Customer>,
    pub(super) names: StoreNames,
    pub(super) notation: Notation,
}

impl CustomerView {
    /// A field that chooses one of the customer's wallets.
    pub(super) fn wallet_field(&self, l10n: &Localizer) -> Field {
        let options = self.wallets.iter().map(|&WalletNow { wallet, asset, .. }| {
            (wallet_key(wallet, asset), self.notation.wallet_text(l10n, wallet, asset))
        });
        field(l10n, "wallet", "field-wallet", choices(options))
    }
}
