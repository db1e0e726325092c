//! Adds up what customers' orders have reserved.

use std::collections::BTreeMap;

use db::Executor;
use domain::quantity::Quantity;
use messages::v1::stock::{Reservation, ReservationFilter};
use sea_orm::DbErr;

use crate::ports::Reservations;

fn sums(reservations: Vec<Reservation>, key: fn(Reservation) -> String) -> BTreeMap<String, Quantity> {
    let mut sums = BTreeMap::<String, Quantity>::new();
    for reservation in reservations {
        let quantity = reservation.quantity;
        let sum = sums.entry(key(reservation)).or_default();
        *sum = *sum + quantity;
    }
    sums
}

/// Returns what is reserved in a store, of at most 1,000 items or else of all.
pub(crate) async fn by_item(
    port: &dyn Reservations,
    db: &dyn Executor,
    store: &str,
    items: Option<&[String]>,
) -> Result<BTreeMap<String, Quantity>, DbErr> {
    if items.is_some_and(<[String]>::is_empty) {
        return Ok(BTreeMap::new());
    }
    let found = port.list(db, ReservationFilter { store: Some(store), items }).await?;
    Ok(sums(found, |reservation| reservation.item))
}

/// Returns what is reserved of an item in each store.
pub(crate) async fn by_store(
    port: &dyn Reservations,
    db: &dyn Executor,
    item: &str,
) -> Result<BTreeMap<String, Quantity>, DbErr> {
    let items = [item.to_owned()];
    let found = port.list(db, ReservationFilter { store: None, items: Some(&items) }).await?;
    Ok(sums(found, |reservation| reservation.store))
}
