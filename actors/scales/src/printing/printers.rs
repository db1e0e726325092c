//! The label printers of a store.

use std::collections::BTreeMap;
use std::net::IpAddr;

use devices::label_printer::{StatusCheck, USUAL_PORT};
use devices::port::PortAddress;
use domain::validation::ValidationError;
use domain::validation_error;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::layout::{HEIGHTS_MM, LabelMedia, PrintResolution, WIDTHS_MM};

/// No name in the DNS is longer.
const HOST_CHARS_MAX: usize = 253;

/// The keys are ids, which sort by the time when a printer was added.
pub type LabelPrinters = BTreeMap<String, LabelPrinter>;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LabelPrinter {
    pub name: String,
    /// It is a host with or without a port. A printer that has none gets its labels as a file.
    pub address: Option<String>,
    pub width_mm: u32,
    pub height_mm: u32,
    pub resolution: PrintResolution,
    pub reports_status: bool,
}

impl LabelPrinter {
    pub fn media(&self) -> LabelMedia {
        LabelMedia { width_mm: self.width_mm, height_mm: self.height_mm, resolution: self.resolution }
    }

    pub fn status_check(&self) -> StatusCheck {
        if self.reports_status { StatusCheck::Asked } else { StatusCheck::Skipped }
    }

    /// Only TCP is offered, so that a page can never name a file or a program.
    pub fn port(&self) -> Option<PortAddress> {
        let address = self.address.as_deref()?;
        let has_port = address.contains(':') && !address.ends_with(']');
        let full = if has_port { format!("tcp://{address}") } else { format!("tcp://{address}:{USUAL_PORT}") };
        full.parse().ok().filter(|port| matches!(port, PortAddress::Tcp { host, .. } if is_host(host)))
    }

    pub(crate) fn errors(&self) -> Vec<ValidationError> {
        let mut errors = Vec::new();
        if self.address.is_some() && self.port().is_none() {
            errors.push(validation_error!("address", "bad-printer-address"));
        }
        for (field, size, range) in [("width_mm", self.width_mm, WIDTHS_MM), ("height_mm", self.height_mm, HEIGHTS_MM)]
        {
            if !range.contains(&size) {
                errors.push(validation_error!(field, "bad-label-size", min = range.start(), max = range.end()));
            }
        }
        errors
    }
}

fn is_host(host: &str) -> bool {
    let is_name = host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".-_".contains(&byte));
    host.len() <= HOST_CHARS_MAX && (is_name || host.parse::<IpAddr>().is_ok())
}
