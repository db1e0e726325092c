//! Nodes that are killed while creating or upgrading their databases can start again.

use std::time::Duration;

use db::database::Location;
use db::scratch;
use domain::ids::TillId;
use harness::effort;
use migrations::{ServerMigrator, TillMigrator};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use sandbox::in_system;
use sandbox::process_shop::ProcessShop;
use sea_orm_migration::MigratorTrait;

/// Deaths of each kind of node, in the short and in the long run.
const DEATHS: (u32, u32) = (6, 170);
/// How often a node dies on one database before it must start.
const IN_A_ROW: u32 = 3;
/// The upper end is longer than a first start takes.
const DIES_WITHIN_MS: std::ops::Range<u64> = 2..160;

/// Create a database as left by a version without the last migration.
async fn earlier<M: MigratorTrait>(at: &Location) {
    let url = match at {
        Location::File(file) => {
            std::fs::create_dir_all(file.parent().expect("it is in a folder")).expect("a folder can be made");
            format!("sqlite://{}?mode=rwc", file.display())
        }
        Location::Postgres(url) => url.clone(),
    };
    let database = sea_orm::Database::connect(url).await.expect("it is made");
    let steps = u32::try_from(M::migrations().len() - 1).expect("a few");
    M::up(&database, Some(steps)).await.expect("the steps are done");
    database.close().await.expect("it closes");
}

#[test]
#[ignore = "slow"]
fn nodes_killed_while_they_make_or_upgrade_their_databases_start_again() {
    let seed = effort::first_seed();
    println!("seed {seed}");
    let mut random = StdRng::seed_from_u64(seed);
    let mut wait = move || Duration::from_millis(random.random_range(DIES_WITHIN_MS));
    for round in 0..effort::share(DEATHS.0, DEATHS.1) / IN_A_ROW {
        // Alternate between files and servers, so that two rounds include a first start and an upgrade.
        let kind = (seed + u64::from(round)) % 4;
        in_system(async {
            let has_server = std::env::var_os(scratch::SERVER).is_some();
            let shop = if has_server && kind.is_multiple_of(2) {
                ProcessShop::on_servers().await
            } else {
                ProcessShop::prepare()
            };
            if matches!(kind, 0 | 3) {
                for at in shop.databases() {
                    earlier::<ServerMigrator>(at).await;
                }
                earlier::<TillMigrator>(&Location::File(shop.till_file(TillId(1)))).await;
            }
            let counter = shop.counter(TillId(1)).await;
            for _ in 0..IN_A_ROW {
                let hq = shop.begin_hq();
                let store = shop.begin_store();
                let till = shop.till(&counter);
                tokio::time::sleep(wait()).await;
                hq.kill();
                store.kill();
                drop(till);
            }
            let _running = shop.start_parts().await;
            let mut till = shop.till(&counter);
            till.open_shift().await;
            till.sell(1).await;
            shop.hq_has(1).await;
            till.leave().await;
        });
    }
}
