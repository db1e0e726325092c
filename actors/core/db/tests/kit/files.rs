//! SQLite files: their schema comes whole or not at all, and small writes go there together.

use db::bulk::{self, UpsertSpec};
use db::database::Database;
use db::writes::Writes;
use migrations::AccountsMigrator;
use sea_orm::{ConnectionTrait, DbErr};
use sea_orm_migration::{MigrationName, MigrationTrait, MigratorTrait, SchemaManager, async_trait};

struct Step(&'static str, [&'static str; 2]);

impl MigrationName for Step {
    fn name(&self) -> &str {
        self.0
    }
}

#[async_trait::async_trait]
impl MigrationTrait for Step {
    async fn up(&self, manager: &SchemaManager) -> Result<(), DbErr> {
        for statement in self.1 {
            manager.get_connection().execute_unprepared(statement).await?;
        }
        Ok(())
    }
}

fn steps(last: &'static str) -> Vec<Box<dyn MigrationTrait>> {
    vec![
        Box::new(Step("first", ["CREATE TABLE a (b INT, c TEXT)", "INSERT INTO a VALUES (1, 'one')"])),
        Box::new(Step("second", ["ALTER TABLE a ADD COLUMN d INT", last])),
    ]
}

struct Whole;

impl db::NodeSchema for Whole {}

impl MigratorTrait for Whole {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        steps("CREATE TABLE e (f INT)")
    }
}

/// The same, as far as a power cut lets it come.
struct Broken;

impl db::NodeSchema for Broken {}

impl MigratorTrait for Broken {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        steps("CREATE TABLE a (f INT)")
    }
}

#[tokio::test]
async fn a_schema_that_broke_off_is_made_whole_by_the_next_start() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("node.sqlite");
    assert!(Database::open_sqlite::<Broken>(&file).await.is_err());
    let database = Database::open_sqlite::<Whole>(&file).await.unwrap();
    database.reader.execute_unprepared("SELECT b, c, d, f FROM a LEFT JOIN e ON b = f").await.unwrap();
    // One that is complete can be opened beside a slow writer.
    let writing = database.begin().await.unwrap();
    Database::open_sqlite::<Whole>(&file).await.unwrap().close().await.unwrap();
    writing.commit().await.unwrap();
}

#[tokio::test]
async fn writes_that_go_together_keep_their_values_and_their_order() {
    let folder = tempfile::tempdir().unwrap();
    let database = Database::open_sqlite::<Whole>(&folder.path().join("node.sqlite")).await.unwrap();
    let transaction = database.begin().await.unwrap();
    let mut writes = Writes::new(&transaction);

    for number in 2..40_i64 {
        let insert = db::sql("INSERT INTO a (b, c) VALUES (?, ?)", vec![number.into(), format!("no {number}").into()]);
        writes.add(insert).await.unwrap();
        let update = db::sql("UPDATE a SET c = c || $2, d = $2 WHERE b = $1", vec![number.into(), (-number).into()]);
        writes.add(update).await.unwrap();
    }
    writes.add(db::sql("DELETE FROM a WHERE b < 12", vec![])).await.unwrap();
    writes.flush().await.unwrap();
    transaction.commit().await.unwrap();
    let rows: Vec<(i64, String, i64)> =
        db::scratch::rows(&database.reader, "SELECT b, c, d FROM a ORDER BY b", []).await.unwrap();
    assert_eq!(rows, (12..40).map(|number| (number, format!("no {number}-{number}"), -number)).collect::<Vec<_>>());
}

struct FirstAccounts;

impl db::NodeSchema for FirstAccounts {}

impl MigratorTrait for FirstAccounts {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        AccountsMigrator::migrations().into_iter().take(1).collect()
    }
}

#[tokio::test]
async fn an_account_book_of_the_first_release_is_kept_to_go_back_to() {
    let folder = tempfile::tempdir().unwrap();
    let [book, copy] = ["accounts.sqlite", "accounts.sqlite.before-upgrade"].map(|name| folder.path().join(name));
    Database::open_sqlite::<FirstAccounts>(&book).await.unwrap().close().await.unwrap();
    Database::open_sqlite::<AccountsMigrator>(&book).await.unwrap().close().await.unwrap();
    assert!(copy.is_file());
    Database::open_sqlite::<FirstAccounts>(&copy).await.unwrap();
}

#[tokio::test]
async fn a_bulk_write_stores_its_rows_and_none_of_their_padding() {
    const SUMS: UpsertSpec = UpsertSpec::sums("sums", &["id"], &["amount"]);
    let folder = tempfile::tempdir().unwrap();
    let database = Database::open_sqlite::<migrations::TillMigrator>(&folder.path().join("till.sqlite")).await.unwrap();
    let transaction = database.begin().await.unwrap();
    db::scratch::run(&transaction, "CREATE TABLE sums (id BIGINT PRIMARY KEY, amount BIGINT)", []).await.unwrap();
    for count in 0..=130_i64 {
        let values = (0..count).flat_map(|id| [id.into(), 1_i64.into()]).collect();
        bulk::write(&transaction, &SUMS, values).await.unwrap();
    }
    let stored: Vec<(i64, i64)> = db::scratch::rows(&transaction, "SELECT * FROM sums ORDER BY id", []).await.unwrap();
    assert_eq!(stored, Vec::from_iter((0..130).map(|id| (id, 130 - id))));
}

#[tokio::test]
async fn a_plan_does_not_depend_on_bound_values() {
    let folder = tempfile::tempdir().unwrap();
    let database = Database::open_sqlite::<migrations::TillMigrator>(&folder.path().join("till.sqlite")).await.unwrap();
    // Only a plan that was made for the value could use the index.
    let explain = "EXPLAIN QUERY PLAN SELECT body FROM receipt WHERE uid GLOB $1";
    let plan: Vec<(i64, i64, i64, String)> = db::scratch::rows(&database.reader, explain, ["a*".into()]).await.unwrap();
    assert_eq!(plan[0].3, "SCAN receipt");
}

#[tokio::test]
async fn an_upgrade_keeps_the_rows_of_a_table_that_new_databases_lay_out_otherwise() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("till.sqlite");
    let earlier = db::database::connect(format!("sqlite://{}?mode=rwc", file.display()).into()).await.unwrap();
    migrations::TillMigrator::up(&earlier, Some(4)).await.unwrap();
    db::scratch::run(&earlier, "INSERT INTO journal VALUES (7, 0, 'paid', X'C0', X'', X'')", []).await.unwrap();
    earlier.close().await.unwrap();
    let database = Database::open_sqlite::<migrations::TillMigrator>(&file).await.unwrap();
    assert_eq!(db::scratch::rows::<i64>(&database.reader, "SELECT seq FROM journal", []).await.unwrap(), [7]);
}

#[tokio::test]
async fn a_database_of_a_later_version_is_refused_in_plain_words() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("accounts.sqlite");
    Database::open_sqlite::<AccountsMigrator>(&file).await.unwrap().close().await.unwrap();
    let error = Database::open_sqlite::<FirstAccounts>(&file).await.unwrap_err();
    assert!(error.to_string().contains("it is from a later version"), "{error}");
}
