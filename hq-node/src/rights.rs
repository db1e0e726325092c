//! The rights of all features, wherever they run.
//!
//! The head office and the store servers share this list, because a user of the head office signs in at stores too.

use web::rights::{Right, RightRegistry};

/// Each feature that declares rights has a line here.
pub const SETS: &[&[Right]] = &[
    backoffice::rights::RIGHTS,
    business::rights::RIGHTS,
    exchange::rights::RIGHTS,
    hours::rights::RIGHTS,
    licence::rights::RIGHTS,
    move_in::rights::RIGHTS,
    orders::rights::RIGHTS,
    processing::rights::RIGHTS,
    receipts::rights::RIGHTS,
    restaurant::rights::RIGHTS,
    rollout::rights::RIGHTS,
    scales::rights::RIGHTS,
    stock::rights::RIGHTS,
    tickets::rights::RIGHTS,
];

/// Returns the rights of the features and the shared ones.
pub fn all() -> RightRegistry {
    RightRegistry::default().with(SETS.concat())
}
