//! Licensing: a chain runs what it bought, and licence trouble never stops a working till.
//!
//! The vendor signs a licence. The head office's [`authority`] divides its seats among the stores by the rules in
//! [`pool`]. Each [`store`] leases its seats to its own tills, and each [`till`] decides alone whether a shift may open.
//!
//! Invariants:
//! - I-L1 Live leases never exceed the licensed seats plus overage.
//! - I-L2 A seat goes to another store only after a signed release, the end of its allotment, or an administrator's drop.
//! - I-L3 No licence state stops an open shift.
//! - I-L4 Setting a clock back does not turn trusted time back.
//! - I-L5 A document of the wrong kind, from an unknown key or with an older serial is refused.
//!
//! Must never: take a vendor key from settings, or stand in the way of a return, a Z report, an export or the link.

pub mod authority;
mod authority_state;
mod banner;
pub mod check_in;
pub mod commands;
pub mod documents;
pub mod fingerprint;
pub mod grace;
pub mod heartbeat;
pub mod keys;
pub mod module_source;
mod pages;
pub mod pool;
pub mod reason;
pub mod registry;
pub mod rights;
pub mod signed;
mod state;
mod state_file;
pub mod store;
mod tables;
pub mod till;
pub mod time;

use std::sync::LazyLock;

use program::recovery::FeatureRecovery;
use web::texts::Texts;

/// Stores hand the licence and their seats back when they check in.
pub const RECOVERY: FeatureRecovery =
    FeatureRecovery { area: "licence", comes_back: &["licence"], jumps: &[], loses: &[], own_routes: &["/licence"] };

static TEXTS: LazyLock<Texts> = web::locales!("licence.ftl", "store.ftl");
