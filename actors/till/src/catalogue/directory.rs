//! The records about this till: its business, its store and itself. Those of other stores stay in the file.

use std::sync::Arc;

use db::QueryExt;
use domain::ids::TillAddress;
use messages::v1::business::{Business, Directory, Safeguards, StoreRecord, TillRecord};
use messages::v1::business::{PAYMENT_WAYS, PRICE_LISTS};
use sea_orm::DbErr;
use tokio::sync::watch;

use super::rows::CatalogueRecord;
use super::{Catalogue, CatalogueInner};

impl Catalogue {
    /// Says which till this catalogue serves, and reads its records. Until then the directory is empty.
    pub async fn serve(&self, till: TillAddress) -> Result<(), DbErr> {
        self.shared.till.get_or_init(|| till);
        self.shared.reload_directory().await
    }

    pub fn directory(&self) -> Arc<Directory> {
        self.shared.directory.borrow().clone()
    }

    /// The receiver wakes only when a record about this till has changed.
    pub fn watch_directory(&self) -> watch::Receiver<Arc<Directory>> {
        self.shared.directory.subscribe()
    }
}

impl CatalogueInner {
    pub(super) async fn reload_directory(&self) -> Result<(), DbErr> {
        let Some(till) = self.till.get() else { return Ok(()) };
        let keys = [
            Business::KEY.into(),
            Safeguards::KEY.into(),
            PAYMENT_WAYS.into(),
            PRICE_LISTS.into(),
            StoreRecord::key(&till.store).into(),
            TillRecord::key(till).into(),
        ];
        let select = db::sql("SELECT key, body FROM business_record WHERE key IN ($1, $2, $3, $4, $5, $6)", keys);
        let mut directory = Directory::default();
        for CatalogueRecord { key, body } in select.fetch_rows(&self.database.reader).await? {
            if let Err(error) = directory.put(&key, &body) {
                tracing::error!(key, %error, "a record of the business cannot be read");
            }
        }
        if **self.directory.borrow() != directory {
            self.directory.send_replace(Arc::new(directory));
        }
        Ok(())
    }
}
