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
mod counters;
pub mod explain;
mod pages;
mod recovery;
pub mod replay;
pub mod store;
mod tally;

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use link::bell::Bell;
use migrations::sql;
use program::feature::{Grown, Host};
use program::recovery::Recovery;
use runtime::chore::Chore;
use runtime::spec::Strategy;
use web::texts::{Language, Texts, Words};

use crate::book::Book;

pub const RECOVERY: Recovery = Recovery {
    area: "promotions",
    comes_back: &["ended-promotions", "coupon-uses"],
    jumps: &["promotions"],
    loses: &["promotions"],
    own_routes: &["/promotions", "/price-documents", "/api/v1/promotions", "/api/v1/price-documents"],
};

static TEXTS: LazyLock<Texts> = web::locales!("promotions.ftl");
const RETIRE_EVERY: Duration = Duration::from_secs(24 * 3_600);

pub fn words(language: Language) -> Words {
    Words::new(&TEXTS, language)
}

/// At the head office. `published` tells its other processes about a new dataset version.
///
/// `promotions/retire` takes promotions that ended long ago off the tills. While it is down they only stay longer.
pub fn grow(host: &mut Host, published: Bell) -> Grown {
    let book = Book::new(host.database.clone(), host.clock.clone(), vec![host.datasets_changed.clone(), published]);
    host.apply = Arc::new(tally::Tally { next: host.apply.clone() });
    host.answer = Arc::new(counters::Counters { database: host.database.clone(), next: host.answer.clone() });
    recovery::take_part(host, &book);
    let own = book.clone();
    host.tree.group("promotions", Strategy::OneForOne);
    host.tree
        .child(Chore::spec("promotions/retire", RETIRE_EVERY / 24, RETIRE_EVERY, async move || own.retire().await));
    Ok(Some(pages::pages(book)))
}
