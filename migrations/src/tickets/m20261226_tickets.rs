//! Tables of a ticket server. A till keeps its own part in the same schema.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 8] = [
    // What is live. All of it is read at a start.
    "CREATE TABLE record (kind TEXT NOT NULL, id {BYTES} NOT NULL, body {BYTES} NOT NULL, PRIMARY KEY (kind, id))",
    // A row for each sale and each refund, kept for reports. Times are local, as "2026-01-31 19:00:00".
    "CREATE TABLE sale (at TEXT NOT NULL, count BIGINT NOT NULL, has_seat BIGINT NOT NULL, session BIGINT NOT NULL, \
     seat BIGINT NOT NULL, till BIGINT NOT NULL, series BIGINT NOT NULL, number BIGINT NOT NULL, \
     title TEXT NOT NULL, certificate TEXT NOT NULL, hall TEXT NOT NULL, starts TEXT NOT NULL, \
     section TEXT NOT NULL, row_label TEXT NOT NULL, seat_label TEXT NOT NULL, tariff TEXT NOT NULL, \
     price BIGINT NOT NULL, amount BIGINT NOT NULL)",
    "CREATE INDEX sale_at ON sale (at)",
    "CREATE INDEX sale_starts ON sale (starts)",
    // I-T1 once more, should the rules ever be wrong.
    "CREATE UNIQUE INDEX sale_seat ON sale (session, seat) WHERE has_seat = 1",
    "CREATE TABLE history (at TEXT NOT NULL, session BIGINT NOT NULL, seat BIGINT NOT NULL, what TEXT NOT NULL, \
     who TEXT NOT NULL)",
    "CREATE INDEX history_seat ON history (session, seat)",
    "CREATE TABLE incident (at TEXT NOT NULL, what TEXT NOT NULL, who TEXT NOT NULL, about TEXT NOT NULL)",
];
