//! Operator commands for the nodes below this one. Most return text that is ready to print.

use std::fmt::Write;
use std::path::Path;

use chrono::DateTime;
use db::SelectExt;
use db::database::Database;
use db::trail::{self, TrailAction};
use migrations::link::peer_incarnation;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, QueryFilter};

use crate::apply::Peer;
use crate::enrolment::{self, token::EnrolmentToken};
use crate::gate::nodes::NodeTable;
use crate::gate::refusals::RefusalLog;
use crate::inbox;
use crate::trust::{TrustError, authority::CertificateAuthority};

/// Refusals that are shown: one screenful.
const REFUSALS_LISTED_MAX: u64 = 40;

#[derive(Debug, thiserror::Error)]
pub enum InviteError {
    #[error(transparent)]
    Trust(#[from] TrustError),
    #[error(transparent)]
    Database(#[from] DbErr),
}

/// Issue an enrolment token for `peer` from the authority in `folder`. Also returns instructions for the operator.
pub async fn invite(database: &Database, folder: &Path, peer: &Peer) -> Result<(EnrolmentToken, String), InviteError> {
    let authority = CertificateAuthority::open_or_make(folder)?;
    let token = enrolment::invite(database, authority.fingerprint(), peer).await?;
    let instructions = format!(
        "{} \"{}\" may be enrolled with this token once, within 24 hours:\nstore-node enrol wss://THIS-NODE:PORT {token}\n",
        peer.role, peer.name
    );
    Ok((token, instructions))
}

/// The names of the nodes that are enrolled, or that have a token to enrol with.
pub async fn expected(database: &Database) -> Result<Vec<String>, DbErr> {
    let enrolled = NodeTable::new(database.clone()).peers().await?;
    Ok(enrolled.into_iter().map(|peer| peer.name).chain(enrolment::invited(database).await?).collect())
}

/// Every key that was certified here.
pub async fn list(database: &Database) -> Result<String, DbErr> {
    let mut lines = String::new();
    for row in NodeTable::new(database.clone()).list().await? {
        let state = match row.revoked_ms {
            Some(ms) => format!("revoked {}", format_time(ms)),
            None => format!("good until {}", format_time(row.expires_ms)),
        };
        writeln!(lines, "{:5} {:20} {} {state}", row.role, row.name, &row.key[..16]).ok();
    }
    Ok(lines)
}

/// Why a command about a node below did nothing.
#[derive(Debug, thiserror::Error)]
pub enum NodeError {
    #[error(
        "nothing was revoked: {0} has no valid key, token or invitation here. `node list` shows the nodes that have"
    )]
    NothingToRevoke(String),
    #[error("nothing was changed: no machine has linked here as {0}. `node refused` shows who was turned away")]
    NeverLinked(String),
    #[error(transparent)]
    Database(#[from] DbErr),
}

/// Refuse a node from now on.
pub async fn revoke(database: &Database, name: &str) -> Result<String, NodeError> {
    let keys = NodeTable::new(database.clone()).revoke(name).await?;
    let keys = keys.ok_or_else(|| NodeError::NothingToRevoke(name.to_owned()))?;
    Ok(format!("{name} is refused from now on ({keys} keys)\n"))
}

/// Admit the machine that is being refused as replaced, and refuse the one that replaced it.
pub async fn trust(database: &Database, name: &str) -> Result<String, NodeError> {
    let incarnations = peer_incarnation::Entity::find().filter(peer_incarnation::Column::Peer.eq(name));
    if incarnations.fetch_count(&database.reader).await? == 0 {
        return Err(NodeError::NeverLinked(name.to_owned()));
    }
    inbox::trust_another(database, name).await?;
    trail::write(&database.writer, &TrailAction::new("nodes", "trusted", name)).await?;
    Ok(format!("the next machine that links as {name} is trusted, unless it is the one that had its place\n"))
}

/// Who was recently refused, and why.
pub async fn refused(database: &Database) -> Result<String, DbErr> {
    let mut lines = String::new();
    for row in RefusalLog::new(database.clone()).newest(REFUSALS_LISTED_MAX).await? {
        writeln!(lines, "{} {:>6}x {}: {}", format_time(row.minute_ms), row.count, row.peer, row.sentence).ok();
    }
    Ok(lines)
}

fn format_time(ms: i64) -> String {
    DateTime::from_timestamp_millis(ms).map_or_else(|| ms.to_string(), |at| at.format("%Y-%m-%d %H:%M UTC").to_string())
}
