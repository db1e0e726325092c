//! The children of a store's tree that keep customer accounts, in the order in which they start: the store's part of
//! the book, its talk with the root, and what it learns from receipts.

use std::sync::Arc;

use domain::ids::StoreId;
use program::feature::{Grown, Host};
use runtime::spec::{ChildSpec, Strategy};

use crate::keeper::{Keeper, Making};
use crate::line::Talk;
use crate::machine::subordinate::{Policy, Subordinate};
use crate::store_side::{Feed, StoreAnswers, StoreTalk};

/// Add the children to a store's tree, and answer the tills' requests. If they fail, customers can still pay in cash.
pub fn grow(host: &mut Host, store: &StoreId, talk: &Talk) -> Grown {
    let Host { tree, folder, database, clock, committed, answer, .. } = host;
    tree.group("accounts", Strategy::OneForOne);
    let empty = || Subordinate::new(0, Policy::default(), false);
    let making = Making::in_file(folder.join(crate::FILE), empty, Subordinate::restored);
    let (door, clock, talking) = (talk.door.clone(), clock.clone(), talk.clone());
    tree.child(ChildSpec::of("accounts/book", "keeper", move || {
        Keeper::new(making.clone(), door.clone(), clock.clone())
    }));
    tree.child(ChildSpec::of("accounts/talk", "store_talk", move || StoreTalk::new(talking.clone())));
    let (store, database, door, committed) = (store.clone(), database.clone(), talk.door.clone(), committed.clone());
    tree.child(ChildSpec::of("accounts/feed", "feed", move || {
        Feed::new(store.to_string(), database.clone(), door.clone(), committed.clone())
    }));
    *answer = Arc::new(StoreAnswers::new(talk.clone(), answer.clone()));
    Ok(None)
}
