//! Who may use the pages and the API of a server, and the log of what they changed.
//!
//! Invariants:
//! - AC-1 Nobody gives a user or a token a right or a store that they lack themselves, or changes one that has such.
//! - AC-2 Nobody changes their own rights, so the last administrator cannot lock everybody out.
//! - AC-3 A change of a user or a token and its entry in the log are one transaction.
//! - AC-4 A store gets only the head office's users who may enter it, and a till gets none.
//! - AC-5 No page takes away the head office's last local administrator, who gets in while the provider is down.
//!
//! Must never: keep a password or one of our tokens other than as its hash, or put a secret into the log.

mod account_changes;
pub mod commands;
mod factor_codes;
pub mod office_users;
mod pages;
pub mod people;
mod recovery;
pub mod second_factor;
pub mod sign_in;
mod sso;
mod tokens;

use std::time::Duration;

use link::requests::Question;
use program::feature::{NodeContext, Registration};
use program::recovery::FeatureRecovery;
use runtime::clock::DAY_MS;
use runtime::concerns::Concern;
use runtime::periodic_task::PeriodicTask;
use runtime::reference::ActorRef;
use runtime::spec::Strategy;

use office_users::{OfficeUsers, SYNC_INTERVAL, UserOffers};
pub use pages::{office_users_of, trust_pages};
use sso::flow::RelyingParty;
use sso::recheck::ROUND_PAUSE;

pub const RECOVERY: FeatureRecovery = FeatureRecovery {
    area: "users",
    comes_back: &["changed-users"],
    jumps: &[],
    loses: &["new-users"],
    own_routes: &["/users", "/me", "/api/v1/sso"],
};

/// The log keeps an entry for three years.
const LOG_RETENTION_MS: i64 = 1_096 * DAY_MS;
const TOKEN_CHECK_INTERVAL: Duration = Duration::from_secs(10);
const PRUNE_INTERVAL: Duration = Duration::from_secs(3_600);

/// Registers the feature at the head office, which also tells its stores who may sign in there. `access/sso` asks the
/// identity provider about its people; while it is down, their access runs out as if the provider were silent.
pub fn register(context: &mut NodeContext) -> Registration {
    let settings: office_users::AccessSettings = context.sections.get().copied().unwrap_or_default();
    let offers = UserOffers::new(context, settings.users_at_stores);
    let party = RelyingParty::new(context);
    sso::wire::route(&mut context.requests, party.clone(), offers.clone());
    offers.route(&mut context.requests);
    prune_changes(context);
    watch_tokens(context);
    recovery::register(context);
    sso::setup::register_restore(context);
    context
        .tree
        .child(PeriodicTask::spec("access/sso", ROUND_PAUSE, ROUND_PAUSE, async move || party.recheck_due().await));
    Ok(Some(pages::pages(context, None)))
}

/// Registers the feature at a store server, whose own users are not bound to stores. `access/users` follows the users
/// of the head office; while it is down, their changes arrive only when somebody signs in.
pub fn register_at_store(context: &mut NodeContext, upstream: ActorRef<Question>) -> Registration {
    let users = OfficeUsers::new(context.database.clone(), upstream);
    prune_changes(context);
    watch_tokens(context);
    recovery::register(context);
    let followed = users.clone();
    context.tree.child(PeriodicTask::spec("access/users", Duration::ZERO, SYNC_INTERVAL, async move || {
        followed.follow().await
    }));
    Ok(Some(pages::pages(context, Some(users))))
}

/// `access/tokens` raises the alarm about tokens that run out.
fn watch_tokens(context: &mut NodeContext) {
    let reader = context.database.reader.clone();
    let clock = context.clock.clone();
    let concerns = context.tree.concerns();
    context.tree.child(PeriodicTask::spec("access/tokens", Duration::ZERO, TOKEN_CHECK_INTERVAL, async move || {
        tokens::describe_expiring(&reader, &clock).await.map(|names| concerns.set(Concern::TokenExpiring, names))
    }));
}

/// `access/prune` deletes old entries of the log.
fn prune_changes(context: &mut NodeContext) {
    let database = context.database.clone();
    let clock = context.clock.clone();
    let prune = async move || db::changes::prune(&database.writer, clock.trusted().ms() - LOG_RETENTION_MS).await;
    context.tree.group("access", Strategy::OneForOne).child(PeriodicTask::spec(
        "access/prune",
        PRUNE_INTERVAL,
        PRUNE_INTERVAL,
        prune,
    ));
}
