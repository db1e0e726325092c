//! Old transfers are found on disk, whatever became of the index.

use std::collections::BTreeMap;

use processing::rules::ledger::transfer::{POST_PENDING, VOID_PENDING};
use processing::rules::ledger::{Posting, ResultCode, TransferId};
use processing::store::{BookStore, DatabaseStore, TransferIndex};

use crate::journal_store::JournalStore;
use crate::journal_store::memory::MemoryDisk;
use crate::store::shop::{Customers, Node, postgres, sqlite};

const RUN_IDS: usize = 400;

#[tokio::test]
#[ignore = "slow"]
async fn what_was_posted_is_found_in_memory_and_in_runs() {
    let folder = tempfile::tempdir().unwrap();
    let journal = JournalStore::open(MemoryDisk::new()).unwrap();
    let sqlite = sqlite(folder.path()).await;
    let postgres = match postgres().await {
        Some(url) => Some(DatabaseStore::open_postgres(&url).await.unwrap()),
        None => None,
    };
    let stores =
        [Some(&journal as &dyn BookStore), Some(&sqlite), postgres.as_ref().map(|store| store as &dyn BookStore)];
    for store in stores.into_iter().flatten() {
        let mut node = Node::default();
        let mut customers = Customers::new(3);
        let mut index = TransferIndex::open_with(store, RUN_IDS).await.unwrap();
        // All; and those of runs, which are found. A node has the others in memory.
        let mut written = BTreeMap::new();
        let mut in_runs = BTreeMap::new();
        let mut fresh = Vec::new();
        let mut being_made = None;
        for batch in 0..60 {
            let (block, pages, postings) = node.batch(&mut customers, 30);
            store.append(block.clone(), pages).await.unwrap();
            index.add(block.number, &postings);
            written.extend(postings.iter().map(|posting| (posting.transfer.id, posting.clone())));
            fresh.extend(postings);
            if let Some(sealing) = index.seal() {
                let these = being_made.take().unwrap_or_else(|| std::mem::take(&mut fresh));
                if batch % 2 == 0 {
                    // It was not written, and is given once more.
                    drop(sealing.build());
                    being_made = Some(these);
                    continue;
                }
                let run = sealing.build().write(store).await.unwrap();
                index.sealed(run);
                in_runs.extend(these.into_iter().map(|posting| (posting.transfer.id, posting)));
                check(&index, store, &in_runs, &written).await;
            }
        }
        let (_, runs) = index.size();
        assert!(runs >= 3, "{runs} runs");
        let again = TransferIndex::open_with(store, RUN_IDS).await.unwrap();
        assert!(again.size().1 >= runs);
        check(&again, store, &written, &written).await;
        // A run is lost: they are made again.
        let mut heads = store.runs().await.unwrap();
        store.forget_runs().await.unwrap();
        store.save_run(heads.pop().unwrap()).await.unwrap();
        let again = TransferIndex::open_with(store, RUN_IDS).await.unwrap();
        check(&again, store, &written, &written).await;
        assert!(again.size().1 >= runs);
    }
}

async fn check(
    index: &TransferIndex,
    store: &dyn BookStore,
    in_runs: &BTreeMap<TransferId, Posting>,
    written: &BTreeMap<TransferId, Posting>,
) {
    let ends: BTreeMap<TransferId, &Posting> = written
        .values()
        .filter(|posting| {
            posting.code == ResultCode::Created && posting.transfer.flags & (POST_PENDING | VOID_PENDING) != 0
        })
        .map(|posting| (posting.transfer.pending, posting))
        .collect();
    for (id, posting) in
        in_runs.iter().step_by(7).chain(in_runs.iter().filter(|(id, _)| ends.contains_key(id)).take(20))
    {
        let found = index.find(store, *id).await.unwrap().unwrap_or_else(|| panic!("{id:?} is not found"));
        assert!(index.may_contain(*id));
        assert_eq!((&found.posting, found.end.as_ref()), (posting, ends.get(id).copied()));
    }
    let unknown = |id: &&TransferId| !written.contains_key(&TransferId(id.0 ^ 0x30));
    let near: Vec<TransferId> = written.keys().filter(unknown).map(|id| TransferId(id.0 ^ 0x30)).collect();
    let maybe = near.iter().filter(|id| index.may_contain(**id)).count();
    assert!(maybe * 20 < near.len().max(100), "{maybe} of {} are asked for in vain", near.len());
    for id in near.iter().take(50).chain([&TransferId(1), &TransferId(u128::MAX)]) {
        assert_eq!(index.find(store, *id).await.unwrap(), None);
    }
}
