//! A restaurant's side of online orders and reservations. The crate `restaurant_online` takes them at the head office.

pub mod inbox;
pub mod order;
pub mod reservation;
pub(crate) mod sync;
pub mod wire;

use web::menu::{MenuGroup, MenuItem};
use web::rights::ServeGuests;

pub const ORDERS: &str = "/online-orders";
pub const RESERVATIONS: &str = "/reservations";
pub const RESERVATIONS_ITEM: MenuItem = MenuItem {
    href: RESERVATIONS,
    label: "reservations-title",
    right: ServeGuests,
    group: MenuGroup::Restaurant,
    position: 20,
};
pub const ORDERS_ITEM: MenuItem =
    MenuItem { href: ORDERS, label: "online-title", right: ServeGuests, group: MenuGroup::Restaurant, position: 30 };
