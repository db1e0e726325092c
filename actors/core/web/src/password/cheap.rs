//! Hashes that cost nothing, for the nodes within a test program.
//!
//! Must never: be turned on by a setting, a variable or a program that we ship. Installed programs are built without this
//! module, and a house rule lets only tests call it.

use std::sync::atomic::{AtomicBool, Ordering};

use argon2::{Argon2, Params};

static IS_ON: AtomicBool = AtomicBool::new(false);

/// From now on, this process hashes passwords and PINs at the least cost that Argon2 allows.
pub fn use_cheap_hashes() {
    IS_ON.store(true, Ordering::Relaxed);
}

pub(super) fn hasher() -> Option<Argon2<'static>> {
    let least = Params::new(Params::MIN_M_COST, Params::MIN_T_COST, Params::MIN_P_COST, None).ok()?;
    IS_ON.load(Ordering::Relaxed).then(|| least.into())
}
