//! The one request from a till's desk to its server, and the answer ([`OrdersRpc`]). Fields may only be
//! added, with defaults.

use std::collections::BTreeMap;
use std::sync::Arc;

use domain::ids::TillId;
use link::requests::LinkRequest;
use messages::codec::to_body;
use messages::v1::kitchen::{Decision, KitchenTicket, KitchenTicketId, Routing};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::command::{OrderResult, Request};
use crate::event::OrderFact;
use crate::floor::FloorCounts;
use crate::kitchen::KitchenView;
use crate::menu::Menu;
use crate::order::{Order, OrderId};

/// What one list in a request or an answer may take, beyond its first member. A link carries 1 MiB.
const LIST_BYTES_MAX: usize = 128 * 1024;

/// A till gives its server what was ordered, and gets what has changed.
pub(crate) enum OrdersRpc {}

impl LinkRequest for OrdersRpc {
    const ID: u32 = 17;
    type Params = OrderSyncRequest;
    type Response = OrderSyncResponse;
}

/// May be repeated: the server knows facts, requests and tickets by their ids.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct OrderSyncRequest {
    /// What the till has decided alone, oldest first.
    pub(crate) facts: Vec<OrderFact>,
    /// More facts follow. Until they are in, the till wants no orders and has seen nothing.
    pub(crate) has_more: bool,
    pub(crate) request: Option<Request>,
    /// What the till's own print queue has done or given up.
    pub(crate) tickets: Vec<KitchenTicket>,
    pub(crate) decisions: Vec<(KitchenTicketId, Decision)>,
    /// The versions of what the till has.
    pub(crate) orders: BTreeMap<OrderId, Uuid>,
    pub(crate) menu: Uuid,
    pub(crate) routing: Uuid,
    /// The last command whose effects it has stored.
    pub(crate) seen: u64,
    /// False from the tills of earlier releases: see [`crate::earlier_tills`].
    pub(crate) has_named_taxes: bool,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct OrderSyncResponse {
    pub(crate) outcome: Option<OrderResult>,
    /// False if the server had no room for the report's tickets.
    pub(crate) has_tickets: bool,
    /// Those that the till lacks or has in another version.
    pub(crate) orders: Vec<Arc<Order>>,
    pub(crate) gone: Vec<OrderId>,
    pub(crate) menu: Option<Arc<Menu>>,
    pub(crate) routing: Option<Routing>,
    /// The last command, if the till now has everything up to it. `None`: it must ask again.
    pub(crate) sequence: Option<u64>,
    pub(crate) counts: FloorCounts,
    /// The last command that each till has stored.
    pub(crate) seen: BTreeMap<TillId, u64>,
    pub(crate) kitchen: KitchenView,
}

/// A version that follows from the content.
pub(crate) fn version(content: &impl Serialize) -> Uuid {
    Uuid::new_v5(&Uuid::nil(), &to_body(content))
}

/// The first of `things` that fit one list.
pub(crate) fn fitting<T: Serialize>(things: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut bytes = 0;
    let fits = |thing: &T| {
        let is_first = bytes == 0;
        bytes += to_body(thing).len();
        is_first || bytes <= LIST_BYTES_MAX
    };
    things.into_iter().take_while(fits).collect()
}
