//! The till in a browser: the cashier's touch screen, the customer's display, self-checkout and its attendant.
//!
//! The screen's session draws each page as HTML ([`pages`]) and publishes it at the till's [`TouchHub`]. A browser
//! holds a WebSocket ([`socket`]), shows what it gets, and sends back keys and the taps that are written into the
//! buttons. It keeps no state, so a reload loses nothing. One [`TouchSite`] serves all tills of a machine, and lets in
//! only browsers that are in a till's [`PairingBook`].

mod assets;
pub(crate) mod hub;
pub(crate) mod pages;
mod pairing;
mod routes;
mod socket;
pub mod tiles;

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use domain::ids::TillId;
use messages::v1::machines::ListenAddress;
use tokio::sync::watch;
use web::throttle::Throttle;

pub use hub::TouchHub;
pub use pairing::{CODE_LIFETIME, PairingBook};

/// A tablet installs this certificate once, so that its browser trusts the till.
#[derive(Clone, Debug)]
pub struct TouchAuthority {
    pub pem: String,
    pub fingerprint: String,
}

/// Says where the site listens, and by which authority, as the machine's network is now.
pub trait TouchListener: Send + Sync {
    fn address(&self) -> ListenAddress;

    /// It is `None` without TLS, or with a certificate that somebody else has issued.
    fn authority(&self) -> Option<TouchAuthority>;
}

#[derive(Clone)]
pub struct TouchTill {
    pub hub: TouchHub,
    pub pairings: PairingBook,
}

/// Clones are the same site.
#[derive(Clone, Default)]
pub struct TouchSite {
    tills: watch::Sender<BTreeMap<TillId, TouchTill>>,
    listener: Arc<OnceLock<Box<dyn TouchListener>>>,
    lasting_origin: Arc<OnceLock<String>>,
    guesses: Arc<Throttle>,
}

impl TouchSite {
    /// A till that has started anew takes the place of its former self, whose browsers then connect again.
    pub fn add_till(&self, number: TillId, till: TouchTill) {
        self.tills.send_modify(|tills| drop(tills.insert(number, till)));
    }

    pub fn till(&self, number: TillId) -> Option<TouchTill> {
        self.tills.borrow().get(&number).cloned()
    }

    fn all_tills(&self) -> BTreeMap<TillId, TouchTill> {
        self.tills.borrow().clone()
    }

    /// Ends the connections of all browsers, which would hold up the server's stop.
    pub fn close(&self) {
        self.tills.send_replace(BTreeMap::new());
    }

    /// Only the first call counts.
    pub fn listens_by(&self, listener: impl TouchListener + 'static) {
        self.listener.get_or_init(|| Box::new(listener));
    }

    /// A screen that loses the site's address looks for it at this `https://HOST:PORT`. Only the first call counts.
    pub fn set_lasting_origin(&self, origin: String) {
        self.lasting_origin.get_or_init(|| origin);
    }

    /// Returns `None` until the site is served.
    pub fn address(&self) -> Option<ListenAddress> {
        self.listener.get().map(|listener| listener.address())
    }
}
