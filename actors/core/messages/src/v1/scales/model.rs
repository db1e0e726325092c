//! The label scales that a head office may name, and their addresses as people type them.

use std::net::Ipv4Addr;
use std::num::{NonZeroU16, NonZeroU32};

const SERIAL: &str = "serial://";

#[derive(Clone, Copy, Debug)]
pub struct ScaleModel {
    pub protocol: &'static str,
    scheme: &'static str,
    /// It is the port of the factory settings, or the speed of a serial line.
    usual_number: &'static str,
}

pub const SCALE_MODELS: [ScaleModel; 5] = [
    ScaleModel { protocol: "shtrih-print", scheme: "udp://", usual_number: "1111" },
    ScaleModel { protocol: "shtrih-print-serial", scheme: SERIAL, usual_number: "9600" },
    ScaleModel { protocol: "massak-vpm", scheme: "tcp://", usual_number: "5001" },
    ScaleModel { protocol: "mertech", scheme: "tcp://", usual_number: "1111" },
    ScaleModel { protocol: "cas-cl5000", scheme: "tcp://", usual_number: "20304" },
];

impl ScaleModel {
    pub fn find(protocol: &str) -> Option<ScaleModel> {
        SCALE_MODELS.into_iter().find(|model| model.protocol == protocol)
    }

    /// Adds the scheme, and the port or speed, where they were left out. Returns `None` for an invalid address.
    pub fn whole_address(self, typed: &str) -> Option<String> {
        let scheme =
            ["tcp://", "udp://", SERIAL].into_iter().find(|scheme| typed.starts_with(scheme)).unwrap_or(self.scheme);
        let rest = typed.strip_prefix(scheme).unwrap_or(typed);
        let separator = if scheme == SERIAL { "?baud=" } else { ":" };
        let (place, number) =
            rest.split_once(separator).or((scheme == self.scheme).then_some((rest, self.usual_number)))?;
        let is_valid = if scheme == SERIAL {
            domain::serial_line::is_adapter(place) && number.parse::<NonZeroU32>().is_ok()
        } else {
            let is_host_name = is_plain_name(place) && place.contains(char::is_alphabetic);
            (is_host_name || place.parse::<Ipv4Addr>().is_ok()) && number.parse::<NonZeroU16>().is_ok()
        };
        is_valid.then(|| [scheme, place, separator, number].concat())
    }
}

fn is_plain_name(text: &str) -> bool {
    text.starts_with(char::is_alphanumeric)
        && text.chars().all(|letter| letter.is_ascii_alphanumeric() || "._-".contains(letter))
}
