//! Whether a settings page is about the whole business or about one store, and the list that switches between them.

use domain::ids::StoreId;
use messages::v1::settings::SettingsSection;
use web::address::with_query;
use web::forms::{Choice, choice};
use web::http_error::HttpError;

use super::OwnerPage;

pub(super) struct SettingsScope {
    pub path: &'static str,
    /// `None`: the whole business.
    pub store: Option<StoreId>,
    /// The store has a section of its own, so it does not follow the business.
    pub has_own_section: bool,
    /// The open stores by name. It is empty for a single shop, which has nothing to choose.
    pub stores: Vec<Choice>,
}

impl SettingsScope {
    /// The button that makes a store follow the business again.
    pub(super) const RESET: &str = "reset";

    /// `code` is that of a store, or empty. An unknown one is a 404.
    pub(super) async fn read<S: SettingsSection>(
        page: &OwnerPage,
        path: &'static str,
        code: &str,
    ) -> Result<SettingsScope, HttpError> {
        let directory = page.records.directory();
        let store = directory.stores.keys().find(|store| store.as_str() == code).cloned();
        if store.is_none() && !code.is_empty() {
            return Err(HttpError::not_found(page.l10n.tr_with("bad-store-unknown", [("given", code.into())])));
        }
        let open = directory.stores.values().filter(|store| !store.is_closed);
        let mut stores: Vec<_> = open.map(|store| choice(store.code.as_str(), &store.name)).collect();
        stores.sort_by(|first, second| first.label.cmp(&second.label));
        if stores.len() < 2 && store.is_none() {
            stores.clear();
        }
        let has_own_section = store.is_some() && page.own_section::<S>(store.as_ref()).await?.is_some();
        Ok(SettingsScope { path, store, has_own_section, stores })
    }

    pub(super) fn code(&self) -> &str {
        self.store.as_ref().map_or("", StoreId::as_str)
    }

    pub(super) fn saved_address(&self) -> String {
        with_query(self.path, [("store", self.code()), ("saved", "true")])
    }
}
