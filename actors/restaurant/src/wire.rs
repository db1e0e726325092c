//! The one request from a till's desk to its server, and the answer ([`OrdersRpc`]). Fields may only be
//! added, with defaults.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use domain::ids::TillId;
use link::requests::LinkRequest;
use messages::codec::to_body;
use messages::v1::kitchen::{Decision, KitchenTicket, KitchenTicketId, Routing};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::command::{OrderResult, Request};
use crate::decide::LaterChanges;
use crate::event::OrderFact;
use crate::floor::FloorCounts;
use crate::kitchen::KitchenView;
use crate::menu::Menu;
use crate::online::inbox::OnlineInbox;
use crate::order::{Order, OrderId};

/// A till reports to its server this often, even if nothing changes.
pub(crate) const SYNC_INTERVAL: Duration = Duration::from_millis(400);

/// A till gives its server what was ordered, and gets what has changed.
pub(crate) enum OrdersRpc {}

impl LinkRequest for OrdersRpc {
    const ID: u32 = 17;
    type Params = OrderSyncRequest;
    type Response = OrderSyncResponse;
}

/// It may be repeated: the server knows facts, requests and tickets by their ids.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct OrderSyncRequest {
    /// The till has decided these alone. The oldest is first.
    pub(crate) facts: Vec<OrderFact>,
    /// More facts may follow. Until they are in, the till wants no orders and has seen nothing.
    pub(crate) has_more: bool,
    /// The till has no facts besides these. Tills of earlier releases never say so.
    pub(crate) ends_backlog: bool,
    /// The facts that follow these do this.
    pub(crate) later_changes: LaterChanges,
    pub(crate) request: Option<Request>,
    /// The till's own print queue has printed these, or has given them up.
    pub(crate) tickets: Vec<KitchenTicket>,
    pub(crate) decisions: Vec<(KitchenTicketId, Decision)>,
    /// The versions of what the till has.
    pub(crate) orders: BTreeMap<OrderId, Uuid>,
    pub(crate) menu: Uuid,
    pub(crate) routing: Uuid,
    /// Tills of earlier releases have no inbox.
    pub(crate) inbox: Option<Uuid>,
    /// The last command whose effects it has stored.
    pub(crate) seen: u64,
    /// It is false from the tills of earlier releases: see [`crate::compat`].
    pub(crate) has_named_taxes: bool,
    /// It reports the version that came with its menu. Tills of the release a389030d hash what they have read instead.
    pub(crate) takes_menu_version: bool,
    /// The till only waits until the server is past this revision, for [`SYNC_INTERVAL`] at most.
    pub(crate) wait_after: Option<u64>,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct OrderSyncResponse {
    pub(crate) outcome: Option<OrderResult>,
    /// It is false if the server had no room for the report's tickets.
    pub(crate) has_tickets: bool,
    /// The till lacks these, or has them in another version.
    pub(crate) orders: Vec<Arc<Order>>,
    pub(crate) gone: Vec<OrderId>,
    pub(crate) menu: Option<Arc<Menu>>,
    /// It comes with the menu, so a till that skips a newer field still agrees with its server. Earlier servers send none.
    pub(crate) menu_version: Option<Uuid>,
    pub(crate) routing: Option<Routing>,
    pub(crate) inbox: Option<OnlineInbox>,
    /// The last command, if the till now has everything up to it. `None`: it must ask again.
    pub(crate) sequence: Option<u64>,
    pub(crate) counts: FloorCounts,
    /// The last command that each till has stored.
    pub(crate) seen: BTreeMap<TillId, u64>,
    pub(crate) kitchen: KitchenView,
    /// It rises with each change that a screen shows, and begins again when the server starts. Earlier servers have none.
    pub(crate) revision: Option<u64>,
}

/// Returns a version that follows from the content.
pub fn version(content: &impl Serialize) -> Uuid {
    Uuid::new_v5(&Uuid::nil(), &to_body(content))
}
