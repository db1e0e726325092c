//! The pages of a frozen database are those of one moment, whatever is written meanwhile.

use db::QueryExt;
use db::database::Database;
use db::frozen::FrozenDatabase;
use migrations::AccountsMigrator;

async fn count_rows(database: &Database) -> Option<i64> {
    db::sql("SELECT count(*) FROM filler", []).fetch_value(&database.reader).await.unwrap()
}

#[tokio::test]
async fn writers_go_on_and_change_no_page_of_a_frozen_database() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("live.sqlite");
    let live = Database::open_sqlite::<AccountsMigrator>(&file).await.unwrap();
    let run = async |text: &str| db::sql(text.to_owned(), []).execute(&live.writer).await.unwrap();
    run("CREATE TABLE filler AS SELECT zeroblob(50000) AS body").await;
    run("INSERT INTO filler SELECT body FROM filler").await;

    let frozen = FrozenDatabase::open(&file).await.unwrap();
    // This is more than the log takes before SQLite moves it into the file by itself.
    for _ in 0..8 {
        run("INSERT INTO filler SELECT body FROM filler").await;
    }
    db::sql("PRAGMA wal_checkpoint(PASSIVE)", []).fetch_column::<i64>(&live.writer).await.unwrap();
    let pages = frozen.pages();
    let mut bytes = vec![0; pages.bytes().try_into().unwrap()];
    pages.read_at(&mut bytes, 0).unwrap();
    frozen.release().await.unwrap();

    let copy = folder.path().join("copy.sqlite");
    std::fs::write(&copy, bytes).unwrap();
    let copy = Database::open_sqlite::<AccountsMigrator>(&copy).await.unwrap();
    assert_eq!((count_rows(&copy).await, count_rows(&live).await), (Some(2), Some(512)));
}
