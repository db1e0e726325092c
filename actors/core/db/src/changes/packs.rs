//! Keeps thousands of entries of the log in one row. A row and three index entries for each would take longer than the
//! import that makes the changes. Readers get ordinary entries, whose ids are that of the pack with a number after it.
//!
//! `subjects` has the subject of each entry between line breaks, so that the database finds the packs of a subject.
//! `entries` is compressed with zstd, and has a line of JSON for each entry in the same order.

use bytes::Bytes;
use domain::search::SearchText;
use migrations::shared::{change_log, change_pack};
use sea_orm::{DatabaseTransaction, DbBackend, DbErr, EntityTrait, FromQueryResult, Set};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::LoggedChange;
use crate::filter::SqlFilter;
use crate::{Executor, QueryExt, SelectExt};

/// One search for a subject looks at this many packs, which is five imports of a million rows.
const PACKS_SEARCHED_MAX: usize = 2_500;
/// One search for a text unpacks this many.
const PACKS_READ_MAX: usize = 25;
/// An entry's number has four digits, so that ids sort as texts.
const ENTRIES_MAX: usize = 10_000;

#[derive(Serialize)]
struct NewLine<'a> {
    name: &'a str,
    action: &'a str,
    fields: &'a Map<String, Value>,
}

#[derive(Deserialize)]
struct StoredLine {
    name: String,
    action: String,
    fields: Value,
}

/// Changes of one area that concern the whole chain and need no redo.
#[derive(Debug, Serialize, Deserialize)]
pub struct ChangePack {
    area: String,
    count: usize,
    subjects: String,
    entries: Bytes,
}

impl ChangePack {
    /// Takes up to 10,000 changes, whose subjects have no line breaks. It needs no database, so it can run beside one.
    pub fn new(area: &str, changes: &[LoggedChange]) -> Result<ChangePack, DbErr> {
        if changes.len() > ENTRIES_MAX || changes.iter().any(|change| change.subject.contains('\n')) {
            return Err(DbErr::Custom(format!("these changes of {area} do not fit into a pack")));
        }
        let mut subjects = "\n".to_owned();
        let mut lines = Vec::new();
        let mut count = 0;
        for LoggedChange { subject, name, action, fields, .. } in changes.iter().filter(|change| !change.is_empty()) {
            subjects.push_str(subject);
            subjects.push('\n');
            serde_json::to_writer(&mut lines, &NewLine { name, action, fields }).map_err(damaged)?;
            lines.push(b'\n');
            count += 1;
        }
        let entries = zstd::bulk::compress(&lines, 1).map_err(damaged)?;
        Ok(ChangePack { area: area.to_owned(), count, subjects, entries: entries.into() })
    }

    /// The trail only counts its entries.
    pub async fn write(&self, transaction: &DatabaseTransaction, who: &str, at_ms: i64) -> Result<(), DbErr> {
        if self.count == 0 {
            return Ok(());
        }
        let row = change_pack::ActiveModel {
            id: Set(super::new_id()),
            at_ms: Set(at_ms),
            who: Set(who.to_owned()),
            area: Set(self.area.clone()),
            subjects: Set(self.subjects.clone().into_bytes()),
            entries: Set(self.entries.to_vec()),
        };
        change_pack::Entity::insert(row).execute(transaction).await?;
        super::count_in_trail(transaction, &self.area, who, self.count).await
    }
}

fn damaged(error: impl std::fmt::Display) -> DbErr {
    DbErr::Custom(format!("a pack of the log of changes is damaged: {error}"))
}

/// Returns the entries that `is_wanted` takes by their id and subject, the newest first.
async fn unpack(
    db: &dyn Executor,
    pack_id: &str,
    is_wanted: impl Fn(&str, &str) -> bool,
) -> Result<Vec<change_log::Model>, DbErr> {
    let Some(pack) = change_pack::Entity::find_by_id(pack_id).fetch_optional(db).await? else { return Ok(Vec::new()) };
    let subjects = std::str::from_utf8(&pack.subjects).map_err(damaged)?;
    let lines = String::from_utf8(zstd::decode_all(&pack.entries[..]).map_err(damaged)?).map_err(damaged)?;

    let mut entries = Vec::new();
    for (number, (subject, line)) in subjects.split('\n').skip(1).zip(lines.lines()).enumerate() {
        let id = format!("{pack_id}n{number:04}");
        if !is_wanted(&id, subject) {
            continue;
        }
        let StoredLine { name, action, fields } = serde_json::from_str(line).map_err(damaged)?;
        entries.push(change_log::Model {
            id,
            at_ms: pack.at_ms,
            who: pack.who.clone(),
            area: pack.area.clone(),
            subject: subject.to_owned(),
            name,
            store: String::new(),
            action,
            fields: fields.to_string(),
        });
    }
    entries.reverse();
    Ok(entries)
}

/// Returns `None` if no pack has an entry with this id.
pub async fn entry(db: &dyn Executor, id: &str) -> Result<Option<change_log::Model>, DbErr> {
    let Some((pack_id, _)) = id.split_once('n') else { return Ok(None) };
    Ok(unpack(db, pack_id, |other, _| other == id).await?.pop())
}

/// A text that is empty leaves its condition out.
#[derive(Debug)]
pub struct PackQuery<'a> {
    pub areas: Vec<&'a str>,
    pub subject: &'a str,
    /// It is a part of the subject, of its name, or of who changed it.
    pub text: &'a str,
    /// Entries must have an id between these two.
    pub after: &'a str,
    pub before: &'a str,
    pub limit: usize,
}

impl PackQuery<'_> {
    fn packs_max(&self) -> usize {
        if self.subject.is_empty() { PACKS_READ_MAX } else { PACKS_SEARCHED_MAX }
    }
}

#[derive(Debug, Default)]
pub struct FoundEntries {
    /// The newest come first.
    pub entries: Vec<change_log::Model>,
    /// The search gave up at this id, and older entries may fit as well.
    pub searched_to: Option<String>,
}

#[derive(FromQueryResult)]
struct CandidatePack {
    id: String,
    has_subject: bool,
}

async fn candidates(db: &dyn Executor, query: &PackQuery<'_>) -> Result<Vec<CandidatePack>, DbErr> {
    let mut filter = SqlFilter::default();
    filter.among("area", Some(query.areas.clone()));
    for (condition, id) in [("id > ?", query.after), ("id < ?", query.before)] {
        if !id.is_empty() {
            filter.and(condition, id);
        }
    }
    let line = if query.subject.is_empty() { "\n".to_owned() } else { format!("\n{}\n", query.subject) };
    let line = filter.bind(line.into_bytes());
    let place = match db.backend() {
        DbBackend::Postgres => format!("position({line} in subjects)"),
        _ => format!("instr(subjects, {line})"),
    };

    let packs_max = query.packs_max();
    let select = format!(
        "SELECT id, {place} > 0 AS has_subject FROM change_pack WHERE {} ORDER BY id DESC LIMIT {packs_max}",
        filter.sql
    );
    crate::sql(select, filter.values).fetch_rows(db).await
}

/// Finds the newest entries that fit the query.
pub async fn search(db: &dyn Executor, query: &PackQuery<'_>) -> Result<FoundEntries, DbErr> {
    let packs = candidates(db, query).await?;
    let searched_to = packs.get(query.packs_max() - 1).map(|oldest| oldest.id.clone());

    let text = SearchText::new(query.text);
    let is_wanted = |id: &str, subject: &str| {
        (query.before.is_empty() || id < query.before) && (query.subject.is_empty() || subject == query.subject)
    };
    let mut entries = Vec::new();
    for pack in packs.iter().filter(|pack| pack.has_subject) {
        let mut found = unpack(db, &pack.id, is_wanted).await?;
        found.retain(|entry| {
            text.is_empty() || text.matches(&format!("{} {} {}", entry.subject, entry.name, entry.who))
        });
        entries.append(&mut found);
        if entries.len() >= query.limit {
            entries.truncate(query.limit);
            break;
        }
    }
    Ok(FoundEntries { entries, searched_to })
}
