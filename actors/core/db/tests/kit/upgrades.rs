//! Steps of the schema that carry stored rows over.

use db::{QueryExt, scratch};
use migrations::ServerMigrator;
use sea_orm::ConnectOptions;
use sea_orm_migration::MigratorTrait;

#[tokio::test]
async fn keys_of_stock_and_searched_names_outlive_the_upgrade() {
    let folder = tempfile::tempdir().unwrap();
    let file = format!("sqlite://{}?mode=rwc", folder.path().join("hq.db").display());
    let address = scratch::empty_address(folder.path(), "hq").await.unwrap_or(file);
    let database = db::database::connect(ConnectOptions::new(address)).await.unwrap();
    let before = ServerMigrator::migrations().iter().position(|step| step.name() == "m20270104_request_keys").unwrap();
    ServerMigrator::up(&database, Some(u32::try_from(before).unwrap())).await.unwrap();
    for insert in [
        "INSERT INTO stock_request VALUES ('k', 'f', 7, 1000)",
        "INSERT INTO customer_invoice VALUES ('r', 1, 'S1', 's1-12 josé o''brien-smith', '{}')",
    ] {
        scratch::run(&database, insert, []).await.unwrap();
    }

    ServerMigrator::up(&database, None).await.unwrap();
    let select = "SELECT subject FROM request_key WHERE id = 'k' AND fingerprint = 'f' AND expires_ms = 2592001000";
    assert_eq!(db::sql(select, []).fetch_value::<i64>(&database).await.unwrap(), Some(7));
    let words = db::sql("SELECT words FROM customer_invoice", []).fetch_value::<String>(&database).await.unwrap();
    assert_eq!(words.unwrap(), "s1-12 jose obriensmith");
}
