//! What the tills of earlier releases are shown. They know no tax classes, and no rates with more than two decimals.
//!
//! Such a till hashes the menu as it has read it. If it has skipped a field, or cannot read a rate, it never agrees with
//! its server and goes on alone with its old menu. So it gets a menu of its own, and no order that it would tax wrongly.

use std::sync::Arc;

use domain::stand_in::is_known_rate;
use uuid::Uuid;

use crate::menu::{Dish, Menu};
use crate::order::{Check, LineTerms, Order, OrderLine};
use crate::wire::version;

/// The part of a menu that earlier tills can sell.
#[derive(Clone, Debug, Default)]
pub struct EarlierMenu {
    pub(crate) menu: Arc<Menu>,
    pub(crate) version: Uuid,
}

impl EarlierMenu {
    pub(crate) fn of(menu: &Menu) -> EarlierMenu {
        let is_service_known =
            menu.service.is_none_or(|charge| menu.service_tax_class.is_none() && is_known_rate(charge.vat));
        // Any dish may come to a table, where the service is charged on it.
        let is_known = |dish: &&Dish| is_service_known && dish.tax_class.is_none() && is_known_rate(dish.vat);
        let earlier = Menu {
            dishes: menu.dishes.iter().filter(is_known).cloned().collect(),
            groups: menu.groups.clone(),
            rooms: menu.rooms.clone(),
            service: menu.service.filter(|_| is_service_known),
            ..Menu::default()
        };
        EarlierMenu { version: version(&earlier), menu: Arc::new(earlier) }
    }
}

/// Whether an earlier till can read the order and would tax all of it rightly.
pub(crate) fn can_serve(order: &Order, menu: &Menu) -> bool {
    let are_known = |terms: LineTerms| {
        terms.service.is_none_or(|charge| menu.service_tax_class.is_none() && is_known_rate(charge.vat))
    };
    let is_known_line =
        |line: &OrderLine| line.portion.tax_class.is_none() && is_known_rate(line.portion.vat) && are_known(line.terms);
    order.checks.iter().all(|check: &Check| are_known(check.terms) && check.lines.iter().all(is_known_line))
}
