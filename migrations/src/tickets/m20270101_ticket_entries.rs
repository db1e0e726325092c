//! A venue's sales become entries with ids by which the head office knows them, and its sessions are kept for reports.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        let entries = format!("INSERT INTO ticket_entry {EARLIER_ENTRIES} ORDER BY position");
        let sessions = format!("INSERT INTO ticket_session {EARLIER_SESSIONS}");
        crate::ddl::execute(manager, &TABLES).await?;
        crate::ddl::execute(manager, &[&entries, &sessions, "DROP TABLE sale"]).await?;
        crate::ddl::execute(manager, &INDEXES).await
    }
}

const TABLES: [&str; 5] = [
    // `mark` tells a row from the one that had its position before a restore.
    "CREATE TABLE ticket_entry (position INTEGER PRIMARY KEY, mark BIGINT NOT NULL DEFAULT (random()), \
     id TEXT NOT NULL, kind TEXT NOT NULL, business_day TEXT NOT NULL, tax BIGINT, at TEXT NOT NULL, \
     count BIGINT NOT NULL, has_seat BIGINT, session BIGINT NOT NULL, seat BIGINT, till BIGINT, series BIGINT, \
     number BIGINT, title TEXT, certificate TEXT, hall TEXT, starts TEXT, section TEXT, row_label TEXT, \
     seat_label TEXT, tariff TEXT NOT NULL, price BIGINT, amount BIGINT NOT NULL)",
    // An id or a capacity of 0 is not known.
    "CREATE TABLE ticket_session (id INTEGER PRIMARY KEY, business_day TEXT NOT NULL, starts TEXT NOT NULL, \
     title TEXT NOT NULL, hall TEXT NOT NULL, show_id BIGINT NOT NULL, hall_id BIGINT NOT NULL, \
     capacity BIGINT NOT NULL, state TEXT NOT NULL, distributor TEXT NOT NULL, share BIGINT, \
     is_moved BOOLEAN NOT NULL DEFAULT FALSE, is_changed BOOLEAN NOT NULL DEFAULT TRUE)",
    "CREATE TABLE ticket_session_change (position INTEGER PRIMARY KEY, mark BIGINT NOT NULL DEFAULT (random()), \
     session BIGINT NOT NULL)",
    // A venue that begins again without a backup numbers its sessions from 1, so the head office gets them with this
    // number added. It is 0 for an upgraded database, because each of its backups must come to the same number.
    "CREATE TABLE ticket_numbering (base BIGINT NOT NULL)",
    "INSERT INTO ticket_numbering SELECT iif(EXISTS (SELECT 1 FROM record), 0, (random() & 0x3fffffff) << 32)",
];

const INDEXES: [&str; 7] = [
    "CREATE INDEX ticket_entry_day ON ticket_entry (business_day)",
    "CREATE INDEX ticket_entry_session ON ticket_entry (session)",
    "CREATE INDEX ticket_entry_passage ON ticket_entry (id) WHERE till IS NULL",
    "CREATE INDEX ticket_entry_untaxed ON ticket_entry (title) WHERE tax IS NULL",
    // I-T1 once more, should the rules ever be wrong.
    "CREATE UNIQUE INDEX sale_seat ON ticket_entry (session, seat) WHERE has_seat = 1",
    "CREATE INDEX ticket_session_day ON ticket_session (business_day)",
    "CREATE INDEX ticket_session_changed ON ticket_session (id) WHERE is_changed",
];

/// Reads the earlier table as entries. They get the ids that they would get if their tills reported them again.
pub const EARLIER_ENTRIES: &str = "SELECT rowid AS position, random() AS mark, \
    printf('%s %d-%d %s', iif(count > 0, 'sale', 'refund'), series, number, \
    MAX(iif(count > 0, at, '')) OVER (PARTITION BY series, number, session, seat ORDER BY rowid)) AS id, \
    iif(count > 0, 'sale', 'refund') AS kind, substr(at, 1, 10) AS business_day, NULL AS tax, * FROM sale";

/// Reads the sessions that the earlier table names.
pub const EARLIER_SESSIONS: &str = "SELECT session AS id, date(starts, '-6 hours') AS business_day, \
    substr(starts, 1, 16) AS starts, title, hall, 0 AS show_id, 0 AS hall_id, 0 AS capacity, 'planned' AS state, \
    '' AS distributor, NULL AS share, FALSE AS is_moved, TRUE AS is_changed FROM sale WHERE session > 0 GROUP BY session";
