//! The request by which a restaurant fetches online orders and reservations.
//!
//! Each side says how things stand, and not what has happened. So any request or answer may be lost or repeated, and
//! either side may have been restored from a backup.

use std::collections::BTreeMap;
use std::sync::Arc;

use domain::ids::ItemCode;
use link::requests::LinkRequest;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::order::{OnlineOrder, OnlineProgress};
use super::reservation::TableReservation;
use crate::floor::PortionsLeft;
use crate::menu::Menu;

pub(super) enum OnlineSyncRpc {}

impl LinkRequest for OnlineSyncRpc {
    const ID: u32 = 37;
    type Params = OnlineSyncRequest;
    type Response = OnlineSyncResponse;
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct OnlineSyncRequest {
    pub(super) menu_version: Uuid,
    /// It is sent only when the head office has asked for it.
    pub(super) menu: Option<Arc<Menu>>,
    pub(super) stop_list: BTreeMap<ItemCode, PortionsLeft>,
    /// It has the orders that are open here, and those that the head office still takes for open.
    pub(super) progress: BTreeMap<Uuid, OnlineProgress>,
    pub(super) reservations_version: Uuid,
    /// The guests of these reservations were seated at these tables.
    pub(super) arrived: BTreeMap<Uuid, String>,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct OnlineSyncResponse {
    pub(super) wants_menu: bool,
    /// The restaurant should report on these.
    pub(super) open: Vec<Uuid>,
    /// They are open, and the request has said nothing of them.
    pub(super) orders: Vec<Arc<OnlineOrder>>,
    /// It names who has cancelled each of these orders.
    pub(super) cancelled: BTreeMap<Uuid, String>,
    /// These must be rejected, unless they are accepted by now.
    pub(super) expired: Vec<Uuid>,
    /// It is `None` if the restaurant has the right ones.
    pub(super) reservations: Option<Vec<TableReservation>>,
}
