//! How a feature on a server keeps up with items that are archived, and with groups that are renamed.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use db::{Executor, node_settings};
use domain::item::Item;
use domain::item::group::GroupRename;
use link::datasets::encoded;
use link::datasets::read::by_keys;
use link::notifier::Listener;
use messages::codec::from_body;
use messages::v1::catalogue::{ARCHIVED_ITEMS, ArchivedItem, GROUP_RENAMES, ITEMS};
use runtime::periodic_task::PeriodicTask;
use runtime::spec::ChildSpec;
use sea_orm::DbErr;

use crate::feature::NodeContext;

const PAUSE: Duration = Duration::from_millis(100);
/// A follower that has failed, or has missed the bell, looks again after this long.
const RETRY_INTERVAL: Duration = Duration::from_secs(60);

/// Reads items by their codes, also those that are no longer sold. Reports of the past need them.
pub async fn with_archived(db: &dyn Executor, codes: &[&str]) -> Result<BTreeMap<String, Item>, DbErr> {
    let mut items: BTreeMap<String, Item> = by_keys(db, ITEMS, codes.iter().copied()).await?;
    let missing = Vec::from_iter(codes.iter().copied().filter(|code| !items.contains_key(*code)));
    let archived: BTreeMap<String, ArchivedItem> = by_keys(db, ARCHIVED_ITEMS, missing).await?;
    items.extend(archived.into_iter().map(|(code, archived)| (code, archived.item)));
    Ok(items)
}

/// Returns the task that passes each rename of a group to `follow`, in their order. After a crash, or in several
/// processes, one may be passed again. `path` also names the node's setting with the last one that was followed.
pub fn group_follower(
    context: &NodeContext,
    path: &'static str,
    follow: impl AsyncFn(&GroupRename) -> anyhow::Result<()> + 'static,
) -> ChildSpec<PeriodicTask> {
    let database = context.database.clone();
    let changed = context.datasets_changed.clone();
    let listener = RefCell::new(None::<Listener>);
    PeriodicTask::spec(path, Duration::ZERO, PAUSE, async move || {
        if let Some(mut listener) = listener.take() {
            tokio::time::timeout(RETRY_INTERVAL, listener.notified()).await.ok();
        }
        listener.replace(Some(changed.listen()));
        let mut followed: String = node_settings::read(&database.reader, path).await?;
        while let Some(row) = encoded::page(&database.reader, GROUP_RENAMES, "", Some(&followed), 1).await?.pop() {
            follow(&from_body(&row.body)?).await?;
            followed = row.key;
            node_settings::write(&database.writer, path, &followed).await?;
        }
        anyhow::Ok(())
    })
}
