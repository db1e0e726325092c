//! Indexes by which people find receipts, and what happened during one.

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        let indexes = [
            "CREATE INDEX receipt_day ON receipt (business_day, store, at_ms)",
            "CREATE INDEX receipt_moment ON receipt (business_day, at_ms, store)",
            "CREATE INDEX audit_receipt ON audit (receipt) WHERE receipt IS NOT NULL",
        ];
        crate::ddl::execute(manager, &indexes).await
    }
}
