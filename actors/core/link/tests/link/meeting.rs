//! Sessions and writers that meet at one database.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use db::lease::{self, Fence};
use db::partitions::{PartitionShare, lease_role, partition_of};
use domain::ids::TillId;
use futures_util::future::join_all;
use link::chain::ChainPosition;
use link::datasets::table::TableDatasets;
use link::datasets::{DatasetSink, DatasetSource};
use link::document::{NumberedDocument, Origin, ReceivedDocument};
use link::inbox::{self, CommittedBatch, TakeError, parked};
use link::intake::{DocumentIntake, GroupIntake};
use link::{apply, datasets, outbox};
use tokio::sync::watch;
use uuid::Uuid;

use crate::tables::server_database;
use crate::world::{Effects, effect_table, effects, play, store, till_peer, upto};

fn documents(last: u64) -> Vec<NumberedDocument> {
    let mut place = ChainPosition::default();
    (1..=last)
        .map(|sequence| {
            let id = Uuid::now_v7();
            let body = vec![1, 2, 3];
            place = place.next(id, &body);
            let origin = Origin { store: store(), till: TillId(1), sequence, chain: place.chain };
            let document = ReceivedDocument { id, type_id: 1, schema: 1, origin, created_ms: 5, body };
            NumberedDocument::new(place, document)
        })
        .collect()
}

#[test]
fn who_lost_its_lease_applies_nothing() {
    play(async {
        let dir = tempfile::tempdir().unwrap();
        let database = server_database(&dir, "server.db").await;
        effect_table(&database).await;
        let writer = &database.writer;
        lease::make_table(writer).await.unwrap();
        lease::offer(writer, &[lease_role(partition_of(&till_peer(1).name))]).await.unwrap();
        let ours = lease::take(writer, "partition/", "the one that slept", Duration::ZERO, 1).await.unwrap();
        let effects_of = Arc::new(Effects::default());
        let peer = till_peer(1);
        let all = documents(4);
        let take = async |fence: &Fence, before, batch| {
            let share = watch::Sender::new(PartitionShare::leased([fence.clone()]));
            GroupIntake::start(database.clone(), effects_of.clone(), share.subscribe()).take(&peer, before, batch).await
        };
        let first = take(&ours[0], ChainPosition::default(), &all[..2]).await.unwrap();
        let theirs = lease::take(writer, "partition/", "the next one", Duration::from_secs(60), 1).await.unwrap();
        let refused = take(&ours[0], first.place, &all[2..]).await;
        assert!(matches!(refused, Err(TakeError::Fenced(_))), "{refused:?}");
        assert_eq!(effects(&database, 1).await, upto(2));
        assert_eq!(inbox::cursor(&database.reader, &peer.name).await.unwrap(), first.place);
        take(&theirs[0], first.place, &all[2..]).await.unwrap();
        assert_eq!(effects(&database, 1).await, upto(4));
    });
}

#[test]
fn peers_share_a_transaction_and_a_bad_batch_fails_alone() {
    play(async {
        const TILLS: u32 = 70;
        let dir = tempfile::tempdir().unwrap();
        let database = server_database(&dir, "server.db").await;
        effect_table(&database).await;
        let effects_of = Arc::new(Effects::default());
        let intake = GroupIntake::start(database.clone(), effects_of.clone(), PartitionShare::always_whole());
        let all = documents(6);
        let take = async |till: u32, before: ChainPosition, batch: &[NumberedDocument]| {
            let mut batch = batch.to_vec();
            for numbered in &mut batch {
                numbered.document.origin.till = TillId(till);
            }
            intake.take(&till_peer(till), before, &batch).await
        };

        let first = join_all((1..=TILLS).map(|till| take(till, ChainPosition::default(), &all[..2]))).await;
        assert!(first.into_iter().all(|taken| taken.unwrap().applied == 2));
        assert!(effects_of.batches.load(Ordering::Acquire) <= 3);

        // Till 1 sends its batch twice, till 2 skips a document, and till 3 sends one that is parked.
        effects_of.bad.lock().unwrap().insert(5);
        let before = all[1].place;
        let odd = [
            take(1, before, &all[2..4]),
            take(1, before, &all[2..4]),
            take(2, before, &all[3..4]),
            take(3, before, &all[2..]),
        ];
        let second = join_all(odd.into_iter().chain((4..=TILLS).map(|till| take(till, before, &all[2..4])))).await;
        assert!(matches!(second[..3], [Ok(_), Err(TakeError::Overtaken), Err(TakeError::Incident(_))]), "{second:?}");
        assert!(matches!(second[3], Ok(CommittedBatch { applied: 2, parked: 2, duplicate: 0, .. })));
        assert!(second[4..].iter().all(|taken| matches!(taken, Ok(CommittedBatch { applied: 2, parked: 0, .. }))));
        for till in 1..=TILLS {
            assert_eq!(effects(&database, till).await, upto(if till == 2 { 2 } else { 4 }));
        }
    });
}

#[test]
fn writers_that_meet_take_turns() {
    play(async {
        let dir = tempfile::tempdir().unwrap();
        let database = server_database(&dir, "server.db").await;
        effect_table(&database).await;
        let effects_of = Effects { relays: true, ..Effects::default() };
        effects_of.bad.lock().unwrap().insert(7);
        let peer = till_peer(1);
        let all = documents(12);
        let first = inbox::take(&database, &effects_of, &peer, ChainPosition::default(), &all[..3]).await.unwrap();
        let again = inbox::take(&database, &effects_of, &peer, ChainPosition::default(), &all[..3]).await;
        assert!(matches!(again, Err(TakeError::Overtaken)));
        let taken = inbox::take(&database, &effects_of, &peer, first.place, &all[3..]).await.unwrap();
        assert_eq!((taken.applied, taken.parked), (3, 6));
        effects_of.bad.lock().unwrap().clear();
        assert_eq!(parked::retry(&database, &effects_of).await.unwrap().left, 0);
        assert_eq!(effects(&database, 1).await, upto(12));
        assert_eq!(outbox::unsent(&database.reader).await.unwrap().count, 12);
        assert_eq!(
            apply::origin_head(&database.reader, &store(), TillId(1)).await.unwrap(),
            Some((12, all[11].place.chain))
        );

        // Writers that meet take their versions one after another.
        let database = Arc::new(database);
        let writers = (0..8).map(|writer| {
            let database = database.clone();
            async move {
                let transaction = database.begin().await.unwrap();
                let rows = (0..50).map(|n| (format!("{writer}-{n}"), vec![1])).collect();
                datasets::put(&transaction, "items", rows).await.unwrap();
                transaction.commit().await.unwrap();
            }
        });
        join_all(writers).await;
        let tables = TableDatasets::new((*database).clone());
        let rows = tables.changes("items", 0, 1_000).await.unwrap();
        assert_eq!(rows.iter().map(|row| row.version).collect::<Vec<_>>(), upto(400));
        tables.save("operators", rows, 400).await.unwrap();
        assert_eq!(tables.version("operators").await.unwrap(), 400);
    });
}
