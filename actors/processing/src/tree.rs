//! The children of a store's tree that keep customer accounts, in the order in which they start: the store's part of
//! the book, its talk with the root, and what it learns from receipts.

use std::time::Duration;

use domain::ids::StoreId;
use program::feature::{NodeContext, Registration};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::{ChildSpec, Strategy};

use crate::ledger_writer::{LedgerFactory, LedgerWriter};
use crate::machine::subordinate::{Subordinate, SubordinatePolicy};
use crate::root_client::RootClient;
use crate::settlement_feed::SettlementFeed;
use crate::store_side::{RootSync, account_router};

const RETIRED_TILLS_INTERVAL: Duration = Duration::from_secs(2);

/// Add the children to a store's tree, and answer the tills' requests. If they fail, customers can still pay in cash.
pub fn register(context: &mut NodeContext, store: &StoreId, root_client: &RootClient) -> Registration {
    let excusing = excuse_retired_tills(context, store.clone(), root_client.clone());
    let NodeContext { tree, folder, database, clock, committed, requests, .. } = context;
    tree.group("accounts", Strategy::OneForOne);

    let empty = || Subordinate::new(0, SubordinatePolicy::default(), false);
    let factory = LedgerFactory::in_file(folder.join(crate::FILE), empty, Subordinate::restored);
    let handle = root_client.handle.clone();
    let clock = clock.clone();
    let sync_client = root_client.clone();
    tree.child(ChildSpec::of("accounts/book", "keeper", move || {
        LedgerWriter::new(factory.clone(), handle.clone(), clock.clone())
    }));
    tree.child(ChildSpec::of("accounts/talk", "store_talk", move || RootSync::new(sync_client.clone())));

    let store = store.clone();
    let database = database.clone();
    let handle = root_client.handle.clone();
    let committed = committed.clone();
    tree.child(ChildSpec::of("accounts/feed", "feed", move || {
        SettlementFeed::new(store.to_string(), database.clone(), handle.clone(), committed.clone())
    }));

    tree.child(excusing);
    let mut naming_client = root_client.clone();
    naming_client.names = Some(context.database.reader.clone());
    requests.merge(account_router(naming_client));
    Ok(None)
}

/// After each start the book pays nothing until its tills have reported. A stolen or scrapped one must not hold that up.
fn excuse_retired_tills(context: &NodeContext, store: StoreId, root_client: RootClient) -> ChildSpec<PeriodicTask> {
    let reader = context.database.reader.clone();
    let directory = context.directory.clone();
    PeriodicTask::spec("accounts/retired", RETIRED_TILLS_INTERVAL, RETIRED_TILLS_INTERVAL, async move || {
        // A book that is still loading is asked the next time.
        let unheard =
            root_client.handle.ask(Vec::new(), |book, _| Vec::from_iter(book.unheard())).await.unwrap_or_default();
        for till in unheard {
            let name = format!("{store}/{till}");
            if directory.current().is_closed(&name) || link::revocations::has_only_revoked_keys(&reader, &name).await? {
                root_client.handle.ask(Vec::new(), move |book, now| book.excuse(till, now)).await?;
            }
        }
        anyhow::Ok(())
    })
}
