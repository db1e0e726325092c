//! Promotions and price documents at the servers. The engine is `domain::promotion`; tills run it by themselves.
//!
//! The head office keeps the [`book`] of drafts and published records, counts coupons and limits, sums up what each
//! promotion sold, and replays stored sales. A store passes claims on, tells its time, and gives its scales, shelf labels
//! and menu the prices that are in force.
//!
//! Invariants:
//! - PM-1 A published record changes only by ending earlier, so every receipt can be explained by what it names.
//! - PM-2 A record, its dataset rows and its line of history change in one transaction.
//! - PM-3 A counter grants no more uses than its limit. Uses that a till took unchecked are counted when their receipt
//!   arrives, and raise an incident if they exceed it.
//!
//! Must never: compute a discount outside `domain`, or refuse a paid receipt.

pub mod book;
mod catalogue;
pub mod commands;
pub mod counters;
pub mod customer_price_lists;
mod events;
pub mod explain;
mod moving_in;
mod pages;
mod recovery;
pub mod replay;
pub mod reports;
pub mod store;
mod tally;
mod wording;

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use link::notifier::Notifier;
use link::requests::ClaimUsesRpc;
use program::events::follow_dataset;
use program::feature::{NodeContext, Registration};
use program::recovery::FeatureRecovery;
use runtime::periodic_task::PeriodicTask;
use runtime::spec::Strategy;
use web::texts::{Language, Localizer, Texts};

use crate::book::PromotionBook;
pub use crate::catalogue::rules as published_rules;
pub use crate::tally::move_results;

pub const RECOVERY: FeatureRecovery = FeatureRecovery {
    area: "promotions",
    comes_back: &["promotions", "coupon-uses"],
    jumps: &["promotions"],
    loses: &[],
    own_routes: &["/promotions", "/price-documents", "/api/v1/promotions", "/api/v1/price-documents"],
};

static TEXTS: LazyLock<Texts> = web::locales!("promotions.ftl", "price_list.ftl");
const RETIRE_INTERVAL: Duration = Duration::from_secs(24 * 3_600);

pub fn localizer(language: Language) -> Localizer {
    Localizer::new(&TEXTS, language)
}

/// Runs at the head office. `published` tells its other processes about a new dataset version.
///
/// `promotions/retire` takes promotions that ended long ago off the tills. While it is down they only stay longer.
pub fn register(context: &mut NodeContext, published: Notifier) -> Registration {
    let book = PromotionBook::new(
        context.database.clone(),
        context.clock.clone(),
        vec![context.datasets_changed.clone(), published],
    );
    context.apply.add(Arc::new(tally::Tally));
    context.requests.route::<ClaimUsesRpc>(counters::UsageCounters { database: context.database.clone() });
    recovery::take_part(context, &book);

    let task_book = book.clone();
    let clock = context.clock.clone();
    context.tree.group("promotions", Strategy::OneForOne);
    context.tree.child(PeriodicTask::spec(
        "promotions/retire",
        RETIRE_INTERVAL / 24,
        RETIRE_INTERVAL,
        async move || task_book.retire(clock.trusted()).await,
    ));
    let task_book = book.clone();
    let renames = program::items::goods_follower(context, "promotions/goods", async move |change| {
        task_book.follow_goods(change).await.map_err(|error| anyhow::anyhow!(error.english_message()))
    });
    context.tree.child(renames);
    let events = follow_dataset::<events::PricesChanged>(context, "promotions/events");
    context.tree.child(events);
    Ok(Some(pages::pages(book)))
}
