//! The people who sign in through an identity provider.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        crate::ddl::execute(manager, &STATEMENTS).await
    }
}

const STATEMENTS: [&str; 2] = [
    "CREATE TABLE sso_user (name TEXT NOT NULL PRIMARY KEY, issuer TEXT NOT NULL, subject TEXT NOT NULL, member_of \
     TEXT NOT NULL, role TEXT, stores TEXT NOT NULL, is_blocked BOOLEAN NOT NULL, refresh_token TEXT, signed_in_ms \
     BIGINT NOT NULL, confirmed_ms BIGINT NOT NULL, trusted_until_ms BIGINT NOT NULL, recheck_ms BIGINT, problem TEXT, \
     UNIQUE (issuer, subject))",
    "CREATE INDEX sso_user_recheck ON sso_user (recheck_ms)",
];
