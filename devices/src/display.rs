//! Two-line customer displays: what a till asks of one, and the list of supported protocols.
//!
//! To add a protocol: write one file here and add one line to [`all`].

use futures_util::future::BoxFuture;

use crate::port::Connector;

pub mod cd5220;

/// Characters per line.
pub const COLUMNS: usize = 20;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the customer display is not reachable ({reason}): check its power and cable")]
pub struct DisplayError {
    pub reason: String,
}

/// A display that shows two lines to the customer. It never answers; the next call reopens a lost port.
pub trait CustomerDisplay: Send {
    /// Longer lines are cut.
    fn show<'a>(&'a mut self, lines: &'a [String; 2]) -> BoxFuture<'a, Result<(), DisplayError>>;
}

/// A protocol that the till can be set to.
pub struct DisplayProtocol {
    /// Its name in the settings.
    pub name: &'static str,
    pub driver: fn(Connector) -> Box<dyn CustomerDisplay>,
}

/// Every supported display protocol.
pub fn all() -> &'static [DisplayProtocol] {
    &[DisplayProtocol { name: "cd5220", driver: |connector| Box::new(cd5220::Cd5220::new(connector)) }]
}
