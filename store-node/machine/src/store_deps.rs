//! The handles and databases that a store server gives to its features.

use std::sync::Arc;

use db::database::Database;
use link::requests::Question;
use processing::root_client::RootClient;
use promotions::store::PricedItems;
use runtime::reference::ActorRef;
use scales::shop::ShopNow;
use tokio::sync::watch;

use crate::catering::CateringDatabases;
use crate::nodes::ServerParts;

/// The features of a store server share these.
pub struct StoreDeps {
    pub parts: ServerParts,
    pub scales_database: Database,
    /// `None` unless the store runs OpenService.
    pub catering: Option<CateringDatabases>,
    /// `None` unless it runs OpenShow.
    pub tickets: Option<Database>,
    /// The store's part of the account book, and its line to the head office.
    pub accounts: RootClient,
    /// Takes requests for the head office.
    pub upstream: ActorRef<Question>,
    pub link: ActorRef<link::uplink::Status>,
    pub fleet: fleet::PendingFleet,
    pub shop: watch::Sender<Arc<ShopNow>>,
    /// The items at the prices that are in force here.
    pub items: Arc<PricedItems>,
}
