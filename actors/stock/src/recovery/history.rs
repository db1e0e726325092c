//! The history of a document travels with it through the trail, so that it reads the same after a restore.

use db::{Executor, QueryExt};
use migrations::stock::stock_change::{Column, Entity, Model};
use sea_orm::{ColumnTrait, DbErr, EntityTrait, IntoActiveModel, QueryFilter, QueryTrait};
use serde::{Deserialize, Serialize};

use crate::documents::queries;

/// Earlier lines came with earlier copies of the document.
const LINES_KEPT: usize = 20;

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct HistoryLine {
    number: i64,
    at_ms: i64,
    who: String,
    action: String,
    detail: String,
}

/// Returns the newest first.
pub(super) async fn last_lines(db: &dyn Executor, document: i64) -> Result<Vec<HistoryLine>, DbErr> {
    let line = |Model { number, at_ms, who, action, detail, .. }| HistoryLine { number, at_ms, who, action, detail };
    Ok(queries::history(db, document, LINES_KEPT).await?.into_iter().map(line).collect())
}

/// Makes `lines` the end of the document's history.
pub(super) async fn put_back(db: &dyn Executor, document: i64, lines: &[HistoryLine]) -> Result<(), DbErr> {
    let Some(first_number) = lines.iter().map(|line| line.number).min() else { return Ok(()) };
    let replaced = Entity::delete_many().filter(Column::Document.eq(document)).filter(Column::Number.gte(first_number));
    replaced.execute(db).await?;

    let row = |HistoryLine { number, at_ms, who, action, detail }| {
        Model { document, number, at_ms, who, action, detail }.into_active_model()
    };
    Entity::insert_many(lines.iter().cloned().map(row)).into_query().execute(db).await.map(drop)
}
