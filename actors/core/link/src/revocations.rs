//! Revoked keys and tokens of the nodes below, as the trail has them. A restore must not let such a node in again.

use chrono::Utc;
use db::scratch::{rows, run};
use db::trail::{self, Redo, TrailAction};
use sea_orm::{ConnectionTrait, DbErr};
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

/// Revokes the keys of `name`, except `kept_key`. Returns how many they were.
pub(crate) async fn revoke_keys(db: &impl ConnectionTrait, name: &str, kept_key: &str) -> Result<u64, DbErr> {
    let revoke = "UPDATE node_key SET revoked_ms = $2 WHERE name = $1 AND key <> $3 AND revoked_ms IS NULL \
                  RETURNING role, key, issued_ms, expires_ms";
    let revoked = rows(db, revoke, [name.into(), Utc::now().timestamp_millis().into(), kept_key.into()]).await?;
    let count = revoked.len() as u64;
    for (role, key, issued_ms, expires_ms) in revoked {
        note(db, name, Revocation::Key { name: name.to_owned(), role, key, issued_ms, expires_ms }).await?;
    }
    Ok(count)
}

/// Revokes the token of `name`, unless it has the hash `kept_sha256`. Returns whether it had such a token.
pub(crate) async fn revoke_token(db: &impl ConnectionTrait, name: &str, kept_sha256: &[u8]) -> Result<bool, DbErr> {
    let revoke = "UPDATE link_peer SET revoked = TRUE WHERE name = $1 AND token_sha256 <> $2 AND NOT revoked \
                  RETURNING token_sha256";
    let Some(sha256) = rows(db, revoke, [name.into(), kept_sha256.to_vec().into()]).await?.pop() else {
        return Ok(false);
    };
    note(db, name, Revocation::Token { sha256 }).await
}

async fn note(db: &impl ConnectionTrait, name: &str, revocation: Revocation) -> Result<bool, DbErr> {
    trail::write(db, &TrailAction::new(AREA, "revoked", name).redone_by(Redo::step(REDO, &revocation))).await
}

/// Notes an order from above. Returns false if it is no later than the last one for this node.
pub(crate) async fn take_order(db: &impl ConnectionTrait, name: &str, ordered_ms: i64) -> Result<bool, DbErr> {
    let upsert = "INSERT INTO node_revocation (name, ordered_ms) VALUES ($1, $2) ON CONFLICT (name) \
                  DO UPDATE SET ordered_ms = excluded.ordered_ms WHERE node_revocation.ordered_ms < excluded.ordered_ms";
    Ok(run(db, upsert, [name.into(), ordered_ms.into()]).await? > 0)
}

/// Puts a revocation in force again after a restore.
pub async fn redo(db: &impl ConnectionTrait, revocation: Revocation) -> Result<(), DbErr> {
    match revocation {
        Revocation::Key { name, role, key, issued_ms, expires_ms } => {
            // The backup may be older than the key, and the gate admits a certified key that it has no row of.
            let upsert = "INSERT INTO node_key (key, name, role, issued_ms, expires_ms, revoked_ms) \
                          VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT (key) DO UPDATE SET revoked_ms = $6";
            let now_ms = Utc::now().timestamp_millis();
            run(db, upsert, [key.into(), name.into(), role.into(), issued_ms.into(), expires_ms.into(), now_ms.into()])
                .await?;
        }
        Revocation::Token { sha256 } => {
            run(db, "UPDATE link_peer SET revoked = TRUE WHERE token_sha256 = $1", [sha256.into()]).await?;
        }
        Revocation::Order { name, ordered_ms } => {
            take_order(db, &name, ordered_ms).await?;
        }
    }
    Ok(())
}

/// After a restore nobody knows which codes to join were used or withdrawn since the backup.
pub async fn forget_invitations(db: &impl ConnectionTrait) -> Result<(), DbErr> {
    run(db, "DELETE FROM enrolment WHERE used_by IS NULL", []).await.map(drop)
}

pub async fn has_only_revoked_keys(db: &impl ConnectionTrait, name: &str) -> Result<bool, DbErr> {
    let keys = rows::<Option<i64>>(db, "SELECT revoked_ms FROM node_key WHERE name = $1", [name.into()]).await?;
    Ok(!keys.is_empty() && keys.iter().all(Option::is_some))
}
