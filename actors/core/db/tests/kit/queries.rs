//! Statements give the same results on both databases, however they were made.

use db::bulk::UpsertSpec;
use db::lookup::LookupSpec;
use db::{QueryExt, SelectExt, scratch};
use futures_util::TryStreamExt;
use migrations::shared::counter::{ActiveModel, Column, Entity, Model};
use sea_orm::{ColumnTrait, EntityTrait, FromQueryResult, QueryFilter, QueryOrder, Set};

fn counter(name: &str, last: i64) -> ActiveModel {
    ActiveModel { name: Set(name.to_owned()), last: Set(last), restores: Set(0) }
}

#[tokio::test]
async fn a_zero_in_text_is_stored_and_sought_as_a_space() {
    let folder = tempfile::tempdir().unwrap();
    let database = scratch::open(folder.path(), "zeros.sqlite").await;
    let transaction = database.begin().await.unwrap();
    Entity::insert(counter("by\0entity", 1)).execute(&transaction).await.unwrap();
    db::sql("INSERT INTO counter VALUES ($1, 2, 0)", ["by\0text".into()]).execute(&transaction).await.unwrap();
    let spec = UpsertSpec::new("counter", &["name", "last", "restores"]);
    db::bulk::write(&transaction, &spec, vec!["in\0bulk".into(), 3_i64.into(), 0_i64.into()]).await.unwrap();
    transaction.commit().await.unwrap();

    let names: Vec<String> = Entity::find().order_by_asc(Column::Last).fetch_column(&database.reader).await.unwrap();
    assert_eq!(names, ["by entity", "by text", "in bulk"]);
    let found = Entity::find_by_id("in\0bulk").fetch_optional(&database.reader).await.unwrap();
    assert_eq!(found.map(|row| row.last), Some(3));
}

#[tokio::test]
async fn any_number_of_rows_is_inserted_counted_and_streamed() {
    let folder = tempfile::tempdir().unwrap();
    let database = scratch::open(folder.path(), "rows.sqlite").await;
    let counters = |count: i64| Vec::from_iter((1..=count).map(|number| counter(&number.to_string(), number)));
    let highest = || db::sql("SELECT MAX(last) FROM counter", []).fetch_value::<i64>(&database.reader);

    assert_eq!(db::insert_all(&database.writer, counters(0), None).await.unwrap(), 0);
    assert_eq!(highest().await.unwrap(), None);
    assert_eq!(db::insert_all(&database.writer, counters(10), None).await.unwrap(), 10);
    assert!(db::insert_all(&database.writer, counters(10), None).await.is_err());
    // These have more values than SQLite takes in one statement.
    let inserted = db::insert_all(&database.writer, counters(11_001), Some(db::keep_existing())).await.unwrap();
    assert_eq!(inserted, 10_991);
    assert_eq!(highest().await.unwrap(), Some(11_001));

    let last_two = Entity::find().filter(Column::Last.gte(11_000_i64));
    assert_eq!(last_two.clone().fetch_count(&database.reader).await.unwrap(), 2);
    let streamed = last_two.order_by_desc(Column::Last).fetch_stream::<Model>(&database.reader);
    let numbers: Vec<i64> = streamed.map_ok(|row| row.last).try_collect().await.unwrap();
    assert_eq!(numbers, [11_001, 11_000]);
}

#[tokio::test]
async fn long_lists_are_summed_and_looked_up_whatever_their_rows_share() {
    const SUMS: UpsertSpec = UpsertSpec::sums("tally", &["shelf", "place"], &["amount"]);
    const BY_PLACE: LookupSpec = LookupSpec::new("tally", &["shelf", "place"], "shelf, place, amount");
    #[derive(Debug, PartialEq, FromQueryResult)]
    struct TallyRow {
        shelf: String,
        place: i64,
        amount: i64,
    }
    let folder = tempfile::tempdir().unwrap();
    let database = scratch::open(folder.path(), "lists.sqlite").await;
    let transaction = database.begin().await.unwrap();
    let create = "CREATE TABLE tally (shelf TEXT, place BIGINT, amount BIGINT, PRIMARY KEY (shelf, place))";
    db::sql(create, []).execute(&transaction).await.unwrap();

    // The shelf changes within the second long insert, and shorter inserts follow it.
    let shelf_of = |place: i64| format!("shelf {}", place / 700);
    for _ in 0..2 {
        let rows = (0..1_100_i64).flat_map(|place| [shelf_of(place).into(), place.into(), (3 * place).into()]);
        db::bulk::write(&transaction, &SUMS, rows.collect()).await.unwrap();
    }
    for count in [0_i64, 1, 9, 1_200] {
        let keys = (0..count).flat_map(|place| [shelf_of(place).into(), place.into()]);
        let found: Vec<TallyRow> = BY_PLACE.fetch(&transaction, keys.collect()).await.unwrap();
        let expected = (0..count.min(1_100)).map(|place| TallyRow { shelf: shelf_of(place), place, amount: 6 * place });
        assert_eq!(found, Vec::from_iter(expected));
    }
}

#[tokio::test]
async fn rows_that_are_all_alike_or_have_nulls_are_all_stored() {
    const NOTES: UpsertSpec = UpsertSpec::new("note", &["length", "text"]);
    let folder = tempfile::tempdir().unwrap();
    let database = scratch::open(folder.path(), "alike.sqlite").await;
    let transaction = database.begin().await.unwrap();
    db::sql("CREATE TABLE note (length BIGINT, text TEXT)", []).execute(&transaction).await.unwrap();
    for pattern in [[None, None], [Some("a"), Some("a")], [None, Some("a")]] {
        for count in [2, 256, 800] {
            let texts = Vec::from_iter(pattern.into_iter().cycle().take(count).map(|text| text.map(str::to_owned)));
            let values = texts.iter().flat_map(|text| [1_i64.into(), text.clone().into()]).collect();
            db::bulk::write(&transaction, &NOTES, values).await.unwrap();
            let stored =
                db::sql("SELECT text FROM note WHERE length = 1", []).fetch_column::<Option<String>>(&transaction);
            assert_eq!(stored.await.unwrap(), texts);
            db::sql("DELETE FROM note", []).execute(&transaction).await.unwrap();
        }
    }
}

#[tokio::test]
async fn buffered_rows_keep_any_text_and_stay_together() {
    const NOTES: UpsertSpec = UpsertSpec::new("note", &["length", "text", "copy"]);
    let folder = tempfile::tempdir().unwrap();
    let database = scratch::open(folder.path(), "buffered.sqlite").await;
    let transaction = database.begin().await.unwrap();
    db::sql("CREATE TABLE note (length BIGINT, text TEXT, copy TEXT)", []).execute(&transaction).await.unwrap();
    let mut rows = db::bulk::RowBuffer::new(db::bulk::BulkStatement::Upsert(&NOTES));
    for pattern in [["", ""], ["a", "a"], ["", "NULL"], ["{\"ёж\\,'}", ""], ["a\u{1f}b", "\u{1f}"]] {
        for count in [0, 1, 256, 801] {
            let texts = Vec::from_iter(pattern.into_iter().cycle().take(count));
            for text in &texts {
                rows.integers(&[text.chars().count() as i64]).text(text).value(Some(*text).filter(|it| !it.is_empty()));
            }
            rows.flush(&transaction).await.unwrap();

            let select = "SELECT text FROM note WHERE length = LENGTH(text) AND text = COALESCE(copy, '')";
            let mut stored = db::sql(select, []).fetch_column::<String>(&transaction).await.unwrap();
            let mut expected = texts;
            stored.sort();
            expected.sort_unstable();
            assert_eq!(stored, expected);
            db::sql("DELETE FROM note", []).execute(&transaction).await.unwrap();
        }
    }
}
