//! Tables of the link: the outbox, what was received, datasets, and who may link. The rules are in `actors/core/link`.

use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::{
    big_integer, big_integer_null, blob, boolean, integer, string, string_null, text, uuid,
};

use crate::ddl::{key, table};
use crate::step::SchemaStep;

pub(crate) struct Migration;

fn node_identity() -> TableCreateStatement {
    table("node_identity")
        .col(integer("id").primary_key())
        .col(big_integer("incarnation"))
        .col(big_integer("created_ms"))
        .to_owned()
}

fn out_head() -> TableCreateStatement {
    table("out_head")
        .col(integer("channel").primary_key())
        .col(big_integer("seq"))
        .col(blob("chain"))
        .col(big_integer("acked_seq"))
        .col(blob("acked_chain"))
        .col(string_null("store"))
        .col(big_integer_null("till"))
        .to_owned()
}

fn outbox() -> TableCreateStatement {
    table("outbox")
        .col(integer("channel"))
        .col(big_integer("seq"))
        .col(uuid("id"))
        .col(big_integer("type_id"))
        .col(integer("schema"))
        .col(string("store"))
        .col(big_integer("till"))
        .col(big_integer("sequence"))
        .col(blob("origin_chain"))
        .col(big_integer("created_ms"))
        .col(blob("body"))
        .col(blob("chain"))
        .primary_key(&mut key(&["channel", "seq"]))
        .to_owned()
}

fn inbox_cursor() -> TableCreateStatement {
    table("inbox_cursor")
        .col(string("peer"))
        .col(integer("channel"))
        .col(big_integer("applied_seq"))
        .col(blob("chain"))
        .col(big_integer("updated_ms"))
        .primary_key(&mut key(&["peer", "channel"]))
        .to_owned()
}

fn origin_head() -> TableCreateStatement {
    table("origin_head")
        .col(string("store"))
        .col(big_integer("till"))
        .col(big_integer("sequence"))
        .col(blob("chain"))
        .primary_key(&mut key(&["store", "till"]))
        .to_owned()
}

fn parked() -> TableCreateStatement {
    table("parked")
        .col(string("store"))
        .col(big_integer("till"))
        .col(big_integer("sequence"))
        .col(uuid("id"))
        .col(big_integer("type_id"))
        .col(integer("schema"))
        .col(blob("origin_chain"))
        .col(big_integer("created_ms"))
        .col(blob("body"))
        .col(string("peer"))
        .col(string("peer_role"))
        .col(text("reason"))
        .col(big_integer("parked_ms"))
        .col(integer("tries"))
        .primary_key(&mut key(&["store", "till", "sequence"]))
        .to_owned()
}

fn dataset_head() -> TableCreateStatement {
    table("dataset_head").col(string("dataset").primary_key()).col(big_integer("version")).to_owned()
}

fn dataset_row() -> TableCreateStatement {
    table("dataset_row")
        .col(string("dataset"))
        .col(string("key"))
        .col(big_integer("version"))
        .col(boolean("deleted"))
        .col(blob("body"))
        .primary_key(&mut key(&["dataset", "key"]))
        .to_owned()
}

fn link_peer() -> TableCreateStatement {
    table("link_peer")
        .col(string("name").primary_key())
        .col(string("role"))
        .col(blob("token_sha256"))
        .col(boolean("revoked"))
        .col(big_integer("created_ms"))
        .to_owned()
}

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        for table in [
            node_identity(),
            out_head(),
            outbox(),
            inbox_cursor(),
            origin_head(),
            parked(),
            dataset_head(),
            dataset_row(),
            link_peer(),
        ] {
            manager.create_table(table).await?;
        }
        let by_version = key(&["dataset", "version"]).name("dataset_row_version").table("dataset_row").to_owned();
        manager.create_index(by_version).await
    }
}
