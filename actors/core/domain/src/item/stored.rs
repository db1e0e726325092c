//! The stored and sent form of an item: with a stand-in if the tills of earlier releases would sell it wrongly.

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::Item;
use crate::ids::ItemCode;
use crate::money::Money;
use crate::quantity::Unit;
use crate::stand_in::{self, HasStandIn};

/// An old till shows its cashier nothing of ours but the item's name, and we do not know that cashier's language.
const UPDATE_NOTICE: &str = "UPDATE THIS TILL / ОБНОВИТЕ КАССУ / ОНОВІТЬ КАСУ";
/// Its lower end is above its upper end, so no price is within it.
const NO_PRICE_FITS: [Money; 2] = [Money::from_minor(1), Money::ZERO];

impl HasStandIn for Item {
    /// It is found by the same codes, and refused on every path:
    /// - Tills that check rates refuse its rate, also when it comes as a deposit, a gift or a return.
    /// - The first release asks for its price, shows its name, and takes no answer. A script that names a price fails on
    ///   the deposit, which does not exist.
    /// - Store servers keep goods with an open price off label scales and menus.
    fn stand_in(&self) -> Option<Item> {
        let is_known_unit = matches!(self.unit, Unit::Piece | Unit::Kilogram);
        // A class may have other rates in another store, or tomorrow, while `vat` stays what it was.
        if is_known_unit && stand_in::is_known_rate(self.vat) && self.tax_class.is_none() {
            return None;
        }
        let name = format!("{UPDATE_NOTICE}: {}", self.name);
        Some(Item {
            barcodes: self.barcodes.clone(),
            plu: self.plu,
            group: self.group.clone(),
            open_price: Some(NO_PRICE_FITS),
            deposit: Some(ItemCode(UPDATE_NOTICE.to_owned())),
            ..Item::new(self.code.clone(), name, self.price.rounded(), stand_in::UNSELLABLE_RATE)
        })
    }

    fn serialize_fields<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Item::serialize(self, serializer)
    }

    fn deserialize_fields<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Item, D::Error> {
        Item::deserialize(deserializer)
    }
}

impl Serialize for Item {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        stand_in::serialize(self, serializer)
    }
}

impl<'de> Deserialize<'de> for Item {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Item, D::Error> {
        stand_in::deserialize(deserializer)
    }
}
