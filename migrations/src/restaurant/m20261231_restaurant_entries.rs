//! A restaurant's sales and incidents become entries of one table, each with an id by which the head office knows it.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        let copy = format!("INSERT INTO restaurant_entry SELECT NULL, random(), * FROM ({EARLIER_ENTRIES})");
        let index = "CREATE INDEX restaurant_entry_day ON restaurant_entry (business_day)";
        crate::ddl::execute(manager, &[TABLE, &copy, index, "DROP TABLE sale", "DROP TABLE incident"]).await
    }
}

/// `mark` tells a row from the one that had its position before a restore.
const TABLE: &str = "CREATE TABLE restaurant_entry (position INTEGER PRIMARY KEY, \
    mark BIGINT NOT NULL DEFAULT (random()), id TEXT NOT NULL, business_day TEXT NOT NULL, hour BIGINT NOT NULL, \
    time TEXT NOT NULL, at_ms BIGINT NOT NULL, till BIGINT NOT NULL, is_incident BOOLEAN NOT NULL, \
    kind TEXT NOT NULL, order_id TEXT NOT NULL, waiter TEXT NOT NULL, table_waiter TEXT NOT NULL, \
    place TEXT NOT NULL, guests BIGINT NOT NULL, code TEXT NOT NULL, name TEXT NOT NULL, dish TEXT NOT NULL, \
    quantity BIGINT NOT NULL, amount BIGINT NOT NULL, reason TEXT NOT NULL, goods TEXT NOT NULL, \
    is_redone BOOLEAN NOT NULL)";

/// Reads the two earlier tables as entries. Their rows were never deleted, so every backup numbers them alike.
pub const EARLIER_ENTRIES: &str = "SELECT printf('sale-%010d', rowid) AS id, day AS business_day, hour, '' AS time, \
    0 AS at_ms, 0 AS till, FALSE AS is_incident, kind, order_id, waiter, waiter AS table_waiter, place, guests, code, \
    name, '' AS dish, quantity, amount, '' AS reason, '' AS goods, FALSE AS is_redone FROM sale \
    UNION ALL SELECT printf('incident-%010d', rowid), day, CAST(substr(time, 1, 2) AS INTEGER), day || ' ' || time, \
    0, 0, TRUE, kind, '', waiter, '', place, 0, '', name, '', count * 1000, amount, reason, '', FALSE FROM incident";
