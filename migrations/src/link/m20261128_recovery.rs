//! What a node needs when a database was restored from an older copy: documents that were acknowledged or received,
//! kept for a while in compressed blocks; which databases a peer had; and how far a recovery has come. The rules are in
//! `actors/core/link`.

use sea_orm_migration::prelude::*;
use sea_orm_migration::schema::{big_integer, big_integer_null, binary, boolean, integer, string};

use crate::ddl::{key, table};
use crate::step::SchemaStep;

pub(crate) struct Migration;

impl SchemaStep for Migration {
    const FILE: &str = file!();

    async fn up(manager: &SchemaManager<'_>) -> Result<(), DbErr> {
        // A database that exists already has sent and received: it counts as compared.
        let compared = ColumnDef::from(boolean("compared").default(true));
        let altered = Table::alter().table("node_identity").add_column(compared).to_owned();
        manager.alter_table(altered).await?;

        let blocks = table("document_block")
            .col(string("peer"))
            .col(integer("channel"))
            .col(big_integer("seq_to"))
            .col(big_integer("seq_from"))
            .col(big_integer("kept_ms"))
            .col(integer("raw_bytes"))
            .col(binary("body"))
            .primary_key(&mut key(&["peer", "channel", "seq_to"]))
            .to_owned();
        manager.create_table(blocks).await?;
        manager.create_index(key(&["kept_ms"]).name("document_block_kept").table("document_block").to_owned()).await?;

        let incarnations = table("peer_incarnation")
            .col(string("peer"))
            .col(big_integer("incarnation"))
            .col(big_integer("since_ms"))
            .col(big_integer_null("replaced_ms"))
            .primary_key(&mut key(&["peer", "incarnation"]))
            .to_owned();
        manager.create_table(incarnations).await?;

        let recoveries = table("recovery")
            .col(integer("channel"))
            .col(big_integer("seq"))
            .col(binary("chain"))
            .col(big_integer("documents"))
            .primary_key(&mut key(&["channel"]))
            .to_owned();
        manager.create_table(recoveries).await
    }
}
