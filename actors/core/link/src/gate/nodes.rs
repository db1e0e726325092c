//! The keys that were certified here, in table `node_key`. Other processes change it too.

use db::database::Database;
use db::trail::{self, Redo, TrailAction};
use db::{Executor, QueryExt, SelectExt};
use migrations::link::{enrolment, node_key, node_revocation};
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ActiveValue::Set, ColumnTrait, DbErr, EntityTrait, QueryFilter, QueryOrder};

use crate::apply::{Peer, PeerRole};
use crate::revocations::{self, Revocation};
use crate::trust::key::PublicKey;

/// An issued certificate.
#[derive(Clone, Debug)]
pub(crate) struct IssuedCertificate {
    pub(crate) peer: Peer,
    pub(crate) key: PublicKey,
    pub(crate) from_s: u64,
    pub(crate) until_s: u64,
}

#[derive(Clone, Debug)]
pub struct NodeTable {
    database: Database,
}

impl NodeTable {
    pub fn new(database: Database) -> NodeTable {
        NodeTable { database }
    }

    pub(crate) fn database(&self) -> &Database {
        &self.database
    }

    pub(crate) async fn find(&self, key: PublicKey) -> Result<Option<node_key::Model>, DbErr> {
        node_key::Entity::find_by_id(key.to_string()).fetch_optional(&self.database.reader).await
    }

    /// Whether no key of the same node was certified after this one.
    pub(crate) async fn is_newest(&self, issued: &IssuedCertificate) -> Result<bool, DbErr> {
        use node_key::Column;
        let later = node_key::Entity::find()
            .filter(Column::Name.eq(&issued.peer.name))
            .filter(Column::IssuedMs.gte(to_millis(issued.from_s)));
        Ok(later.fetch_count(&self.database.reader).await? == 0)
    }

    /// Record the newest certificate of a key; false if the key is no longer valid.
    pub(crate) async fn renew(&self, issued: &IssuedCertificate) -> Result<bool, DbErr> {
        use node_key::Column;
        let renewed = node_key::Entity::update_many()
            .col_expr(Column::IssuedMs, Expr::value(to_millis(issued.from_s)))
            .col_expr(Column::ExpiresMs, Expr::value(to_millis(issued.until_s)))
            .filter(Column::Key.eq(issued.key.to_string()))
            .filter(Column::RevokedMs.is_null())
            .execute(&self.database.writer)
            .await?;
        Ok(renewed == 1)
    }

    pub(crate) async fn revoked_since(&self, since_ms: i64) -> Result<Vec<PublicKey>, DbErr> {
        let rows = node_key::Entity::find()
            .filter(node_key::Column::RevokedMs.gte(since_ms))
            .fetch_all(&self.database.reader)
            .await?;
        Ok(rows.iter().filter_map(|row| PublicKey::from_hex(&row.key)).collect())
    }

    /// Revoke every key and token of `name`, unused tokens included. Returns how many keys it had, or `None` if there
    /// was nothing to revoke.
    pub async fn revoke(&self, name: &str) -> Result<Option<u64>, DbErr> {
        let transaction = self.database.begin().await?;
        let revoked = revoke_all(&transaction, name).await?;
        transaction.commit().await?;
        Ok(revoked)
    }

    /// As [`NodeTable::revoke`], for an order that may arrive late or again. `ordered_ms` only tells orders apart: one
    /// that is no later than the last does nothing, so it cannot hit a machine that has enrolled since.
    pub async fn revoke_once(&self, name: &str, ordered_ms: i64) -> Result<(), DbErr> {
        let transaction = self.database.begin().await?;
        if revocations::record_order(&transaction, name, ordered_ms).await? {
            let order = Revocation::Order { name: name.to_owned(), ordered_ms };
            trail::write(&transaction, &TrailAction::unlisted(Redo::step(revocations::REDO, &order))).await?;
            let keys = revoke_all(&transaction, name).await?;
            tracing::info!(peer = name, keys, "a node was revoked from above");
        }
        transaction.commit().await
    }

    /// The latest `ordered_ms` that [`NodeTable::revoke_once`] was given.
    pub async fn last_revocation_ms(&self) -> Result<Option<i64>, DbErr> {
        let latest_first = node_revocation::Entity::find().order_by_desc(node_revocation::Column::OrderedMs);
        Ok(latest_first.fetch_optional(&self.database.reader).await?.map(|order| order.ordered_ms))
    }

    /// Every key that was ever certified, newest first.
    pub async fn list(&self) -> Result<Vec<node_key::Model>, DbErr> {
        node_key::Entity::find().order_by_desc(node_key::Column::IssuedMs).fetch_all(&self.database.reader).await
    }

    /// Nodes that may link by a key.
    pub async fn peers(&self) -> Result<Vec<Peer>, DbErr> {
        let valid_keys = node_key::Entity::find().filter(node_key::Column::RevokedMs.is_null());
        let rows = valid_keys.fetch_all(&self.database.reader).await?;
        Ok(rows
            .into_iter()
            .filter_map(|row| Some(Peer { role: PeerRole::from_word(&row.role)?, name: row.name }))
            .collect())
    }
}

pub(crate) async fn insert(connection: &dyn Executor, issued: &IssuedCertificate) -> Result<(), DbErr> {
    use node_key::Column;
    let row = node_key::ActiveModel {
        key: Set(issued.key.to_string()),
        name: Set(issued.peer.name.clone()),
        role: Set(issued.peer.role.as_str().to_owned()),
        issued_ms: Set(to_millis(issued.from_s)),
        expires_ms: Set(to_millis(issued.until_s)),
        revoked_ms: Set(None),
    };
    let replace = OnConflict::column(Column::Key)
        .update_columns([Column::IssuedMs, Column::ExpiresMs, Column::RevokedMs])
        .to_owned();
    node_key::Entity::insert(row).on_conflict(replace).execute(connection).await?;
    Ok(())
}

/// Returns how many keys it had, or `None` if it had no key, token or invitation.
async fn revoke_all(connection: &dyn Executor, name: &str) -> Result<Option<u64>, DbErr> {
    let keys = revocations::revoke_keys(connection, name, "").await?;
    let had_token = revocations::revoke_token(connection, name, &[]).await?;
    let unused = enrolment::Entity::delete_many().filter(enrolment::Column::UsedBy.is_null());
    let invitations = unused.filter(enrolment::Column::Name.eq(name)).execute(connection).await?;
    Ok((keys > 0 || had_token || invitations > 0).then_some(keys))
}

fn to_millis(seconds: u64) -> i64 {
    i64::try_from(seconds).unwrap_or(i64::MAX).saturating_mul(1_000)
}
