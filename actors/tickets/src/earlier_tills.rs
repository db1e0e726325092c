//! What the tills of earlier releases get. They know no tax classes, and no rates with more than two decimals.
//!
//! Such a till would sell at the rate that a class once had, or could not read its programme and would stay offline. So
//! it is given a rate that it refuses to sell at, and goes on admitting guests.

use std::sync::Arc;

use domain::stand_in::{self, HasStandIn, UNSELLABLE_RATE, is_known_rate};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::programme::Programme;
use crate::setup::VenueSetup;
use crate::ticket::Ticket;

/// The result has a version of its own if it differs, so that a till fetches the real programme once it is updated.
pub(crate) fn programme(actual: &Programme) -> Programme {
    let mut setup = VenueSetup::clone(&actual.setup);
    let shows = setup.shows.iter_mut().map(|show| (&mut show.vat, &mut show.tax_class));
    let passes = setup.passes.iter_mut().map(|pass| (&mut pass.vat, &mut pass.tax_class));
    for (rate, class) in shows.chain(passes) {
        if class.take().is_some() || !is_known_rate(*rate) {
            *rate = UNSELLABLE_RATE;
        }
    }
    let earlier = Programme { version: 0, setup: Arc::new(setup), ..actual.clone() };
    Programme { version: crate::digest(&earlier), ..earlier }
}

/// Tickets reach a till in bookings and in answers to searches.
impl HasStandIn for Ticket {
    fn stand_in(&self) -> Option<Ticket> {
        let is_known = self.tax_class.is_none() && is_known_rate(self.vat);
        (!is_known).then(|| Ticket { vat: UNSELLABLE_RATE, tax_class: None, ..self.clone() })
    }

    fn serialize_fields<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Ticket::serialize(self, serializer)
    }

    fn deserialize_fields<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Ticket, D::Error> {
        Ticket::deserialize(deserializer)
    }
}

impl Serialize for Ticket {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        stand_in::serialize(self, serializer)
    }
}

impl<'de> Deserialize<'de> for Ticket {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Ticket, D::Error> {
        stand_in::deserialize(deserializer)
    }
}
