//! Records problems of links in table `incident` for the operator. Identical reports from many nodes share a row.

use chrono::Utc;
use db::QueryExt;
use db::database::Database;
use migrations::shared::incident;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ActiveValue::Set, DbErr, EntityTrait};
use uuid::Uuid;

use crate::apply::Peer;

/// A node below had rows that differ from those here, or that are not here.
pub(crate) const DATASET_MENDED: &str = "dataset_mended";
/// The database of the head office was restored from an older copy.
pub(crate) const DATASET_WENT_BACK: &str = "dataset_went_back";
/// The cursor of a node below has skipped a gap.
pub(crate) const LINK_GAP: &str = "link_gap";

/// Record an incident about `peer`, deduplicated by `kind`, `about` and `text`.
pub(crate) async fn record_incident(
    database: &Database,
    kind: &'static str,
    peer: &Peer,
    about: &str,
    text: String,
) -> Result<(), DbErr> {
    let identity = format!("{kind} {about} {text}");
    let row = incident::ActiveModel {
        id: Set(Uuid::new_v5(&Uuid::NAMESPACE_OID, identity.as_bytes())),
        at_ms: Set(Utc::now().timestamp_millis()),
        store: Set(peer.store_code().to_owned()),
        till: Set(peer.till().map_or(0, |address| address.till.0.into())),
        kind: Set(kind.to_owned()),
        text: Set(text),
    };
    let unless_present = OnConflict::column(incident::Column::Id).do_nothing().to_owned();
    incident::Entity::insert(row).on_conflict(unless_present).execute(&database.writer).await?;
    Ok(())
}
