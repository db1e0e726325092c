//! Tables of people: who may sign in to the pages, and the sessions that are open.

use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::{big_integer, blob, boolean, string};

use crate::ddl::table;
use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        let users = table("user_account")
            .col(string("name").primary_key())
            .col(string("role"))
            .col(string("password_hash"))
            .col(boolean("enabled"))
            .to_owned();
        manager.create_table(users).await?;
        let sessions = table("session")
            // The SHA-256 of the cookie: somebody who reads the database cannot sign in with it.
            .col(blob("token_hash").primary_key())
            .col(string("user_name"))
            .col(big_integer("created_ms"))
            .col(big_integer("expires_ms"))
            .to_owned();
        manager.create_table(sessions).await?;
        manager.create_index(Index::create().name("session_user").table("session").col("user_name").to_owned()).await
    }
}
