//! What is closed at the head office leaves the counts of the licence.

use domain::ids::TillId;
use messages::v1::business::{StoreRecord, TillRecord};
use sandbox::{eventually, in_system};

use super::nodes::{LicensedNodes, PATIENCE, terms};

#[test]
fn a_closed_till_and_a_closed_store_give_their_seats_back() {
    in_system(async {
        let chain = LicensedNodes::start(Some(terms(1, 3))).await;
        let store = chain.store(1, 2).await;
        let _tills = [chain.till(&store, 1).await, chain.till(&store, 2).await];
        let counts_are = async |stores: u32, tills: u32| {
            eventually(&format!("{stores} stores with {tills} tills"), PATIENCE, async || {
                let pool = chain.registry().pool().await.unwrap();
                (pool.totals().stores == stores && pool.totals().tills == tills).then_some(())
            })
            .await;
        };
        counts_are(1, 2).await;

        let till = TillRecord { is_closed: true, ..TillRecord::new(store.id.clone(), TillId(2)) };
        chain.hq.records().put_till("owner", &till).await.unwrap();
        counts_are(1, 1).await;

        let closed = StoreRecord { is_closed: true, ..StoreRecord::new(store.id.clone()) };
        chain.hq.records().put_store("owner", &closed).await.unwrap();
        counts_are(0, 0).await;
        assert!(store.agent.check_in().await.is_err(), "it must not take seats again");
    });
}
