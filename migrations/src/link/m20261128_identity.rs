//! Tables of who may link: keys of nodes, tokens for their enrolment, and what was refused.

use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::{big_integer, big_integer_null, blob, string, string_null, text};

use crate::ddl::{key, table};
use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        manager.create_table(node_key()).await?;
        manager.create_table(enrolment()).await?;
        manager.create_table(link_refusal()).await?;
        manager.create_index(key(&["name"]).name("node_key_name").table("node_key").to_owned()).await?;
        manager.create_index(key(&["revoked_ms"]).name("node_key_revoked").table("node_key").to_owned()).await
    }
}

fn node_key() -> TableCreateStatement {
    table("node_key")
        .col(string("key").primary_key())
        .col(string("name"))
        .col(string("role"))
        .col(big_integer("issued_ms"))
        .col(big_integer("expires_ms"))
        .col(big_integer_null("revoked_ms"))
        .to_owned()
}

fn enrolment() -> TableCreateStatement {
    table("enrolment")
        .col(string("id").primary_key())
        .col(string("name"))
        .col(string("role"))
        .col(blob("secret"))
        .col(big_integer("expires_ms"))
        .col(string_null("used_by"))
        .to_owned()
}

fn link_refusal() -> TableCreateStatement {
    table("link_refusal")
        .col(big_integer("minute_ms"))
        .col(string("peer"))
        .col(string("reason"))
        .col(big_integer("count"))
        .col(text("sentence"))
        .primary_key(Index::create().col("minute_ms").col("peer").col("reason"))
        .to_owned()
}
