//! A server that has lost orders together with their part of the trail.

use domain::ids::TillId;
use machine::nodes::store_folder;
use rusqlite::backup::Progress;
use rusqlite::{Connection, MAIN_DB};
use sandbox::cafe::{Cafe, Plan, numbered_dishes};
use sandbox::in_system;

#[test]
#[ignore = "slow"]
fn a_check_that_was_paid_in_the_lost_moments_does_not_stay_open() {
    in_system(async {
        let dishes = numbered_dishes(1, 1);
        let dish = dishes[0].code.0.clone();
        let mut cafe = Cafe::open(Plan::of(1, dishes)).await;
        let paid = cafe.seat(1, "1").await;
        let unpaid = cafe.seat(1, "2").await;
        cafe.send(1, paid, &[&dish]).await;
        cafe.send(1, unpaid, &[&dish]).await;
        let file = store_folder(cafe.folder.path(), &cafe.store).join(restaurant::FILE);
        let backup = file.with_extension("backup");
        let mut orders = Connection::open(file).expect("it opens");
        orders.backup(MAIN_DB, &backup, None).expect("it is copied");
        cafe.pay(1, paid).await;
        cafe.sees(1, "the payment", |view| view.floor.orders.len() == 1).await;
        cafe.agree().await;

        cafe.chain.kill_store(&cafe.store).await.expect("it dies");
        orders.restore(MAIN_DB, &backup, None::<fn(Progress)>).expect("it is restored");
        cafe.chain.crash_store(&cafe.store).await.expect("it comes back");
        assert_eq!(cafe.view(0).floor.orders.len(), 2);
        cafe.chain.crash_till(&cafe.store, TillId(1)).await.expect("it comes back");
        cafe.sees(0, "the payment again", |view| view.floor.orders.keys().eq([&unpaid])).await;
        assert_eq!(cafe.receipts().await.len(), 1);
        cafe.close().await;
    });
}
