//! A store tells the head office of its own menu, so that this can be seen and adopted there.

use std::cell::Cell;
use std::sync::Arc;
use std::time::{Duration, Instant};

use link::datasets::read;
use link::requests::{self, EmptyBody, LinkRequest, Question};
use link::uplink::ASK_TIMEOUT;
use messages::v1::catalogue::MENUS;
use runtime::periodic_task::PeriodicTask;
use runtime::reference::ActorRef;
use runtime::spec::ChildSpec;
use sea_orm::{DatabaseConnection, DbErr};
use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use uuid::Uuid;

use super::menus::{StoreMenuRow, store_key};
use crate::menu_keeper::PublishedMenu;
use crate::setup::MenuContent;

const OFFER_INTERVAL: Duration = Duration::from_secs(1);
/// A head office of an earlier release refuses every offer.
const PAUSE_AFTER_REFUSAL: Duration = Duration::from_secs(300);

/// A repeat changes nothing.
pub enum OfferMenuRpc {}

impl LinkRequest for OfferMenuRpc {
    const ID: u32 = 36;
    type Params = MenuOffer;
    type Response = EmptyBody;
}

#[derive(Serialize, Deserialize)]
pub struct MenuOffer {
    /// It is `None` if the store has no menu of its own.
    pub version: Option<Uuid>,
    pub content: MenuContent,
}

/// Offers the store's own menu whenever the dataset shows that the head office does not have it.
pub(crate) fn task(
    menu: watch::Receiver<Arc<PublishedMenu>>,
    reader: DatabaseConnection,
    store: &str,
    upstream: ActorRef<Question>,
) -> ChildSpec<PeriodicTask> {
    let key = store_key(store);
    let refused_at = Cell::new(None::<Instant>);
    let offer = async move || {
        let published = menu.borrow().clone();
        let rows = read::by_keys::<StoreMenuRow>(&reader, MENUS, [key.as_str()]).await?;
        let is_known = rows.get(&key).is_some_and(|row| row.own_version == published.own_version);
        if !is_known && refused_at.get().is_none_or(|at| at.elapsed() > PAUSE_AFTER_REFUSAL) {
            let offer = MenuOffer { version: published.own_version, content: published.setup.own_menu() };
            let answer = requests::ask::<OfferMenuRpc>(&upstream, &offer, ASK_TIMEOUT).await;
            refused_at.set(answer.is_err_and(|error| !error.is_unreachable()).then(Instant::now));
        }
        Ok::<(), DbErr>(())
    };
    PeriodicTask::spec("restaurant/menu_offer", OFFER_INTERVAL, OFFER_INTERVAL, offer)
}
