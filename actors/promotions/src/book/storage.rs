//! Reads and writes the book's rows. Nothing here is generic, so it is compiled once for all kinds of record.

use chrono::NaiveDateTime;
use db::{Executor, QueryExt, SelectExt};
use domain::promotion::Promotion;
use migrations::promotions::pricing_change;
use migrations::promotions::pricing_record::{self, Column, Entity};
use sea_orm::sea_query::OnConflict;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, QueryFilter, QueryOrder, QuerySelect};

use super::{BookRecord, PublishState, RecordSummary};

pub(super) async fn get(db: &dyn Executor, kind: &str, id: u32) -> Result<Option<pricing_record::Model>, DbErr> {
    Entity::find_by_id((kind.to_owned(), i64::from(id))).fetch_optional(db).await
}

pub(super) async fn put(db: &dyn Executor, row: pricing_record::ActiveModel) -> Result<(), DbErr> {
    let replace = OnConflict::columns([Column::Kind, Column::Id])
        .update_columns([Column::Name, Column::State, Column::FromAt, Column::UntilAt, Column::Body])
        .to_owned();
    Entity::insert(row).on_conflict(replace).execute(db).await.map(drop)
}

/// Returns 0 if there is no record of the kind.
pub(super) async fn highest_id(db: &dyn Executor, kind: &str) -> Result<i64, DbErr> {
    let highest = Entity::find().select_only().expr(Column::Id.max()).filter(Column::Kind.eq(kind));
    Ok(highest.fetch_value(db).await?.unwrap_or(0))
}

pub(super) async fn summaries(
    db: &dyn Executor,
    kind: &str,
    before: u32,
    limit: u32,
) -> Result<Vec<RecordSummary>, DbErr> {
    Entity::find()
        .select_only()
        .columns([Column::Id, Column::Name, Column::State, Column::FromAt, Column::UntilAt])
        .filter(Column::Kind.eq(kind))
        .filter(Column::Id.lt(i64::from(before)))
        .filter(Column::State.ne(PublishState::Deleted.to_string()))
        .order_by_desc(Column::Id)
        .limit(u64::from(limit))
        .fetch_rows(db)
        .await
}

pub(super) async fn promotions_ended_before(db: &dyn Executor, moment: NaiveDateTime) -> Result<Vec<i64>, DbErr> {
    Entity::find()
        .select_only()
        .column(Column::Id)
        .filter(Column::Kind.eq(Promotion::KIND))
        .filter(Column::UntilAt.ne(""))
        .filter(Column::UntilAt.lt(moment.to_string()))
        .fetch_column(db)
        .await
}

pub(super) async fn history(
    db: &dyn Executor,
    kind: &str,
    id: u32,
    limit: u32,
) -> Result<Vec<pricing_change::Model>, DbErr> {
    pricing_change::Entity::find()
        .filter(pricing_change::Column::Kind.eq(kind))
        .filter(pricing_change::Column::Id.eq(i64::from(id)))
        .order_by_desc(pricing_change::Column::Number)
        .limit(u64::from(limit))
        .fetch_all(db)
        .await
}
