//! Packages that come in: each is copied to a temporary file, imported like any file, and answered in its signal row.

use std::fs::File;
use std::io::{BufRead, BufReader, BufWriter, Read, Write};

use anyhow::{bail, ensure};
use db::database::begin_deferred;
use messages::v1::exchange::ImportRecord;
use sea_orm::{ConnectionTrait, DatabaseConnection, DbErr};
use sheets::cell::DateOrder;
use uuid::Uuid;

use super::{in_time, insert, schema, statement};
use crate::format::FormatSink;
use crate::formats::mapped::fields::{Cells, RecordKind};
use crate::formats::mapped::tables::ColumnType;
use crate::journal::ExchangeState;
use crate::partner::Partner;

const PACKAGES_PER_ROUND: usize = 100;
const ROWS_PER_QUERY: usize = 500;
/// Room for the longest list of barcodes.
const CELL_CHARS_MAX: usize = 4_096;

/// What the partner reads back.
#[derive(Default)]
struct PackageStatus {
    done: bool,
    result: String,
    problem_count: i64,
    /// Row ids and reasons of the first ones.
    problems: Vec<(u64, String)>,
}

fn records_of(kind: &str) -> anyhow::Result<RecordKind> {
    match kind {
        "items" | "all_items" => Ok(RecordKind::Items),
        "customers" => Ok(RecordKind::Customers),
        _ => bail!("a transit database is not imported as a file: give its address in a partner's \"from\""),
    }
}

/// Import the signalled packages in the order of their ids.
pub(super) async fn fetch(partner: &Partner, database: &DatabaseConnection) -> anyhow::Result<()> {
    for _ in 0..PACKAGES_PER_ROUND {
        let Some((id, kind, attempt)) = in_time(partner, claim(database)).await? else { break };
        let outcome = match copy(partner, database, id, &kind).await? {
            Some(file) => {
                let entry = partner.import(&format!("package {id}"), Some(&attempt), file).await?;
                let done = !matches!(entry.state, ExchangeState::Failed);
                PackageStatus {
                    done,
                    result: entry.answer,
                    problem_count: entry.oddity_count,
                    problems: entry.oddities,
                }
            }
            None => PackageStatus {
                result: "the package is larger than file_mb_max: split it".to_owned(),
                ..PackageStatus::default()
            },
        };
        in_time(partner, answer(database, id, outcome)).await?;
    }
    Ok(())
}

/// The next package's id, kind and attempt. The attempt outlives a crash, so that the import is not repeated; a
/// package that is signalled again gets a new one.
async fn claim(database: &DatabaseConnection) -> Result<Option<(i64, String, String)>, DbErr> {
    let sql = "SELECT id, kind, CASE WHEN state = 'working' THEN attempt END FROM in_packages \
               WHERE state IN ('ready', 'working') ORDER BY id LIMIT 1";
    let Some(row) = database.query_one_raw(statement(database, sql, [])).await? else { return Ok(None) };
    let (id, kind, attempt): (i64, String, Option<String>) = row.try_get_many_by_index()?;
    let attempt = attempt.unwrap_or_else(|| Uuid::now_v7().to_string());
    let sql = "UPDATE in_packages SET state = 'working', attempt = $1 WHERE id = $2";
    database.execute_raw(statement(database, sql, [attempt.as_str().into(), id.into()])).await?;
    Ok(Some((id, kind, attempt)))
}

/// The kind on one line, then each row as a JSON pair of its id and its cells. `None` past the partner's size limit.
async fn copy(
    partner: &Partner,
    database: &DatabaseConnection,
    package: i64,
    kind: &str,
) -> anyhow::Result<Option<File>> {
    let records = records_of(kind)?;
    let as_text = |column| format!("substr(CAST({column} AS TEXT), 1, {})", CELL_CHARS_MAX + 1);
    let columns: Vec<String> = schema::incoming_columns(records).map(as_text).collect();
    let sql = format!(
        "SELECT id, {} FROM in_{} WHERE package = $1 AND id > $2 ORDER BY id LIMIT {ROWS_PER_QUERY}",
        columns.join(", "),
        records.name()
    );
    let mut file = BufWriter::new(partner.temp_file()?);
    let mut id = i64::MIN;
    let mut bytes = 0;
    writeln!(file, "{kind}")?;
    while bytes <= partner.settings.file_bytes_max() {
        let rows =
            in_time(partner, database.query_all_raw(statement(database, &sql, [package.into(), id.into()]))).await?;
        if rows.is_empty() {
            return Ok(Some(file.into_inner()?));
        }
        for row in rows {
            id = row.try_get_by_index(0)?;
            // SQLite stores any bytes as text. Those that are not UTF-8 cost their row, not the package.
            let broken = |_| Some(char::REPLACEMENT_CHARACTER.to_string());
            let cell = |index| row.try_get_by_index::<Option<String>>(index).unwrap_or_else(broken).unwrap_or_default();
            let line = serde_json::to_vec(&(id.max(0), (1..=columns.len()).map(cell).collect::<Vec<_>>()))?;
            file.write_all(&line)?;
            bytes += line.len() as u64;
        }
    }
    Ok(None)
}

/// Read what [`copy`] wrote. A row's id serves as its line.
pub(super) fn read(input: File, sink: &mut dyn FormatSink) -> anyhow::Result<()> {
    let mut input = BufReader::new(input);
    let mut kind = Vec::new();
    input.by_ref().take(16).read_until(b'\n', &mut kind)?;
    let records = records_of(String::from_utf8_lossy(&kind).trim())?;
    ensure!(!input.fill_buf()?.is_empty(), "the package has no rows: insert them before the signal row");
    if kind == b"all_items\n" {
        sink.record(0, ImportRecord::ReplaceItems)?;
    }
    let fields = records.fields();
    for row in serde_json::Deserializer::from_reader(input).into_iter::<(u64, Vec<String>)>() {
        let (id, row) = row?;
        let cell = |field: &str| match fields.iter().zip(&row).find(|(name, _)| **name == field) {
            Some((_, text)) if text.chars().count() > CELL_CHARS_MAX => {
                Err(format!("over {CELL_CHARS_MAX} characters"))
            }
            found => Ok(found.map(|(_, text)| text.clone()).unwrap_or_default()),
        };
        records.read(&Cells { cell: &cell, decimals: None, dates: DateOrder::Unknown, currency: None }, id, sink)?;
    }
    Ok(())
}

async fn answer(database: &DatabaseConnection, id: i64, answer: PackageStatus) -> Result<(), DbErr> {
    let transaction = begin_deferred(database).await?;
    let sql = "UPDATE in_packages SET state = $1, result = $2, problems = $3 WHERE id = $4 AND state = 'working'";
    let state = if answer.done { "done" } else { "failed" };
    let values = [state.into(), answer.result.into(), answer.problem_count.into(), id.into()];
    transaction.execute_raw(statement(database, sql, values)).await?;
    transaction.execute_raw(statement(database, "DELETE FROM in_problems WHERE package = $1", [id.into()])).await?;
    let rows: Vec<_> =
        answer.problems.into_iter().map(|(row, reason)| vec![id.to_string(), row.to_string(), reason]).collect();
    let columns = [("package", ColumnType::Integer), ("row_id", ColumnType::Integer), ("reason", ColumnType::Text)];
    insert(&transaction, "in_problems", &columns, &rows).await?;
    transaction.commit().await
}
