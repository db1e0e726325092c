//! Keeps the menus that stores offer to the head office.

use db::{Executor, node_settings};
use link::apply::Peer;
use link::datasets;
use link::requests::{EmptyBody, RequestRefusal, Responder, require_store};
use messages::codec::to_body;
use messages::v1::catalogue::MENUS;
use restaurant::chain::menus::{StoreMenuRow, read_row, store_key};
use restaurant::chain::offer::{MenuOffer, OfferMenuRpc};
use restaurant::setup::MenuContent;
use sea_orm::DbErr;

use crate::MenuBook;

/// Own menus stay out of the dataset, which every store receives whole.
fn setting_name(store: &str) -> String {
    format!("menu/{store}")
}

pub(crate) async fn offered_by(db: &dyn Executor, store: &str) -> Result<MenuContent, DbErr> {
    node_settings::read(db, &setting_name(store)).await
}

impl MenuBook {
    async fn keep_offer(&self, store: &str, offer: MenuOffer) -> Result<(), DbErr> {
        let transaction = self.lock().await?;
        let key = store_key(store);
        let row = StoreMenuRow { own_version: offer.version, ..read_row(&transaction, &key).await? };
        node_settings::write(&transaction, &setting_name(store), &offer.content).await?;
        datasets::put(&transaction, MENUS, vec![(key, to_body(&row))]).await?;
        self.publish(transaction).await
    }
}

impl Responder<OfferMenuRpc> for MenuBook {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        require_store(from, "only a store has a menu")
    }

    async fn respond(&self, from: &Peer, offer: MenuOffer) -> Result<EmptyBody, RequestRefusal> {
        offer.content.check().map_err(|invalid| RequestRefusal::other(invalid.key))?;
        self.keep_offer(&from.name, offer).await.map_err(RequestRefusal::other)?;
        Ok(EmptyBody)
    }
}
