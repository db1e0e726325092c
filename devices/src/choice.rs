//! Choosing a device's protocol by its name in the settings.

use std::fmt;
use std::str::FromStr;

/// A protocol that one kind of device speaks.
pub trait Protocol: Sized + 'static {
    /// The kind of device, for error messages.
    const DEVICE: &'static str;

    /// The first one is the default.
    fn all() -> &'static [Self];
    fn name(&self) -> &'static str;
}

/// The chosen protocol, or the default.
pub struct ChosenProtocol<P: 'static>(pub &'static P);

impl<P> Clone for ChosenProtocol<P> {
    fn clone(&self) -> ChosenProtocol<P> {
        *self
    }
}

impl<P> Copy for ChosenProtocol<P> {}

impl<P: Protocol> Default for ChosenProtocol<P> {
    fn default() -> ChosenProtocol<P> {
        ChosenProtocol(&P::all()[0])
    }
}

impl<P: Protocol> fmt::Debug for ChosenProtocol<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0.name())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("\"{text}\" is not {device}'s protocol: {known} is expected")]
pub struct NotProtocol {
    text: String,
    device: &'static str,
    known: String,
}

impl<P: Protocol> FromStr for ChosenProtocol<P> {
    type Err = NotProtocol;
    fn from_str(text: &str) -> Result<ChosenProtocol<P>, NotProtocol> {
        P::all().iter().find(|protocol| protocol.name() == text).map(ChosenProtocol).ok_or_else(|| NotProtocol {
            text: text.to_owned(),
            device: P::DEVICE,
            known: P::all().iter().map(P::name).collect::<Vec<_>>().join(", "),
        })
    }
}
