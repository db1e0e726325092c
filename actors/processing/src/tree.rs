//! The children of a store's tree that keep customer accounts, in the order in which they start: the store's part of
//! the book, its talk with the root, and what it learns from receipts.

use std::sync::Arc;
use std::time::Duration;

use domain::ids::StoreId;
use program::feature::{Grown, Host};
use runtime::chore::Chore;
use runtime::spec::{ChildSpec, Strategy};

use crate::keeper::{Keeper, Making};
use crate::line::Talk;
use crate::machine::subordinate::{Policy, Subordinate};
use crate::store_side::{Feed, StoreAnswers, StoreTalk};

const RETIRED_TILLS_INTERVAL: Duration = Duration::from_secs(2);

/// Add the children to a store's tree, and answer the tills' requests. If they fail, customers can still pay in cash.
pub fn grow(host: &mut Host, store: &StoreId, talk: &Talk) -> Grown {
    let excusing = excuse_retired_tills(host, store.clone(), talk.clone());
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
    tree.child(excusing);
    *answer = Arc::new(StoreAnswers::new(talk.clone(), answer.clone()));
    Ok(None)
}

/// After each start the book pays nothing until its tills have reported. A stolen or scrapped one must not hold that up.
fn excuse_retired_tills(host: &Host, store: StoreId, talk: Talk) -> ChildSpec<Chore> {
    let reader = host.database.reader.clone();
    let directory = host.directory.clone();
    Chore::spec("accounts/retired", RETIRED_TILLS_INTERVAL, RETIRED_TILLS_INTERVAL, async move || {
        // A book that is still loading is asked the next time.
        let unheard = talk.door.ask(Vec::new(), |book, _| Vec::from_iter(book.unheard())).await.unwrap_or_default();
        for till in unheard {
            let name = format!("{store}/{till}");
            if directory.current().is_closed(&name) || link::revocations::has_only_revoked_keys(&reader, &name).await? {
                talk.door.ask(Vec::new(), move |book, now| book.excuse(till, now)).await?;
            }
        }
        anyhow::Ok(())
    })
}
