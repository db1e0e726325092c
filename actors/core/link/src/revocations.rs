//! Revoked keys and tokens of the nodes below, as the trail has them. A restore must not let such a node in again.

use chrono::Utc;
use db::trail::{self, Redo, TrailAction};
use db::{Executor, QueryExt, SelectExt};
use migrations::link::{enrolment, link_peer, node_key, node_revocation};
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ColumnTrait, DbErr, EntityTrait, QueryFilter, QueryTrait, Set};
use serde::{Deserialize, Serialize};

/// The kind of [`Redo`] whose state is a [`Revocation`].
pub const REDO: &str = "node_revocation";
const AREA: &str = "nodes";
/// Every release ends its refusal of a revoked node with these words, and the node knows it by them.
pub(crate) const TURNED_OUT: &str = "is no longer admitted";

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Revocation {
    Key {
        name: String,
        role: String,
        key: String,
        issued_ms: i64,
        expires_ms: i64,
    },
    Token {
        sha256: Vec<u8>,
    },
    /// The head office's order was carried out, and must not hit a machine that has enrolled since.
    Order {
        name: String,
        ordered_ms: i64,
    },
}

/// Revokes the keys of `name`, except `current_key`. Returns how many they were.
pub(crate) async fn revoke_keys(db: &dyn Executor, name: &str, current_key: &str) -> Result<u64, DbErr> {
    let mut revoke = node_key::Entity::update_many()
        .col_expr(node_key::Column::RevokedMs, Expr::value(Utc::now().timestamp_millis()))
        .filter(node_key::Column::Name.eq(name))
        .filter(node_key::Column::Key.ne(current_key))
        .filter(node_key::Column::RevokedMs.is_null())
        .into_query();
    revoke.returning_all();
    let revoked: Vec<node_key::Model> = revoke.fetch_rows(db).await?;
    let count = revoked.len() as u64;
    for node_key::Model { role, key, issued_ms, expires_ms, .. } in revoked {
        write_to_trail(db, name, Revocation::Key { name: name.to_owned(), role, key, issued_ms, expires_ms }).await?;
    }
    Ok(count)
}

/// Revokes the token of `name`, unless it has the hash `current_sha256`. Returns whether it had such a token.
pub(crate) async fn revoke_token(db: &dyn Executor, name: &str, current_sha256: &[u8]) -> Result<bool, DbErr> {
    let mut revoke = link_peer::Entity::update_many()
        .col_expr(link_peer::Column::Revoked, Expr::value(true))
        .filter(link_peer::Column::Name.eq(name))
        .filter(link_peer::Column::TokenSha256.ne(current_sha256.to_vec()))
        .filter(link_peer::Column::Revoked.eq(false))
        .into_query();
    revoke.returning_col(link_peer::Column::TokenSha256);
    let Some(sha256) = revoke.fetch_column(db).await?.pop() else {
        return Ok(false);
    };
    let revocation = Revocation::Token { sha256 };
    if current_sha256.is_empty() {
        return write_to_trail(db, name, revocation).await;
    }
    // A whole shop gives its store a new token at every start, and nobody needs to read of that.
    trail::write(db, &TrailAction::unlisted(Redo::step(REDO, &revocation))).await
}

async fn write_to_trail(db: &dyn Executor, name: &str, revocation: Revocation) -> Result<bool, DbErr> {
    trail::write(db, &TrailAction::new(AREA, "revoked", name).redone_by(Redo::step(REDO, &revocation))).await
}

/// Notes an order from above. Returns false if it is no later than the last one for this node.
pub(crate) async fn record_order(db: &dyn Executor, name: &str, ordered_ms: i64) -> Result<bool, DbErr> {
    let row = node_revocation::ActiveModel { name: Set(name.to_owned()), ordered_ms: Set(ordered_ms) };
    let only_later = OnConflict::column(node_revocation::Column::Name)
        .update_column(node_revocation::Column::OrderedMs)
        .action_and_where(node_revocation::Column::OrderedMs.lt(ordered_ms))
        .to_owned();
    Ok(node_revocation::Entity::insert(row).on_conflict(only_later).execute(db).await? > 0)
}

/// Puts a revocation in force again after a restore.
pub async fn redo(db: &dyn Executor, revocation: Revocation) -> Result<(), DbErr> {
    match revocation {
        Revocation::Key { name, role, key, issued_ms, expires_ms } => {
            // The backup may be older than the key, and the gate admits a certified key that it has no row of.
            let row = node_key::ActiveModel {
                key: Set(key),
                name: Set(name),
                role: Set(role),
                issued_ms: Set(issued_ms),
                expires_ms: Set(expires_ms),
                revoked_ms: Set(Some(Utc::now().timestamp_millis())),
            };
            let revoke =
                OnConflict::column(node_key::Column::Key).update_column(node_key::Column::RevokedMs).to_owned();
            node_key::Entity::insert(row).on_conflict(revoke).execute(db).await?;
        }
        Revocation::Token { sha256 } => {
            link_peer::Entity::update_many()
                .col_expr(link_peer::Column::Revoked, Expr::value(true))
                .filter(link_peer::Column::TokenSha256.eq(sha256))
                .execute(db)
                .await?;
        }
        Revocation::Order { name, ordered_ms } => {
            record_order(db, &name, ordered_ms).await?;
        }
    }
    Ok(())
}

/// After a restore nobody knows which codes to join were used or withdrawn since the backup.
pub async fn forget_invitations(db: &dyn Executor) -> Result<(), DbErr> {
    enrolment::Entity::delete_many().filter(enrolment::Column::UsedBy.is_null()).execute(db).await.map(drop)
}

pub async fn has_only_revoked_keys(db: &dyn Executor, name: &str) -> Result<bool, DbErr> {
    let keys = node_key::Entity::find().filter(node_key::Column::Name.eq(name)).fetch_all(db).await?;
    Ok(!keys.is_empty() && keys.iter().all(|key| key.revoked_ms.is_some()))
}
