//! Persists the known contents of scales: read at startup, updated before and after every step.

use db::database::Database;
use db::{QueryExt, SelectExt};
use migrations::scales::{scale, scale_article};
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{ActiveValue::Set, ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, IntoActiveModel, QueryFilter};

use crate::plan::ArticleDigest;
use crate::reconciler::{ContentsChange, ScaleContents};

/// Rows per statement, within SQLite's limit of 32,766 bound values.
const ROWS_MAX: usize = 5_000;

/// The records of one scale.
#[derive(Clone, Debug)]
pub(crate) struct ScaleRecords {
    database: Database,
    scale: String,
}

impl ScaleRecords {
    /// Load the records. If they belong to a different `device`, they are discarded.
    pub(crate) async fn open(
        database: Database,
        scale: &str,
        device: &str,
    ) -> Result<(ScaleRecords, ScaleContents), DbErr> {
        let records = ScaleRecords { database, scale: scale.to_owned() };
        let row = scale::Entity::find_by_id(scale).fetch_optional(&records.database.reader).await?;
        let Some(row) = row.filter(|row| row.device == device) else {
            records.reset(device).await?;
            return Ok((records, ScaleContents::default()));
        };

        let articles = scale_article::Entity::find()
            .filter(scale_article::Column::Scale.eq(scale))
            .fetch_all(&records.database.reader)
            .await?;
        let items = articles.into_iter().filter_map(|article| Some((article.plu.try_into().ok()?, article.digest)));
        let contents = ScaleContents {
            begun: row.begun,
            items: items.collect(),
            keys: row.keys_digest,
            checked_ms: row.checked_ms,
            paused: row.paused,
        };
        Ok((records, contents))
    }

    async fn reset(&self, device: &str) -> Result<(), DbErr> {
        let transaction = self.database.begin().await?;
        self.forget_articles(&transaction).await?;
        scale::Entity::delete_many().filter(scale::Column::Name.eq(&self.scale)).execute(&transaction).await?;
        let row = scale::ActiveModel {
            name: Set(self.scale.clone()),
            device: Set(device.to_owned()),
            begun: Set(false),
            paused: Set(false),
            keys_digest: Set(None),
            checked_ms: Set(None),
        };
        scale::Entity::insert(row).execute(&transaction).await?;
        transaction.commit().await
    }

    /// Persist the changes in one transaction.
    pub(crate) async fn save(&self, changes: &[ContentsChange]) -> Result<(), DbErr> {
        if changes.is_empty() {
            return Ok(());
        }
        let transaction = self.database.begin().await?;
        for change in changes {
            self.save_change(&transaction, change).await?;
        }
        transaction.commit().await
    }

    async fn save_change(&self, transaction: &DatabaseTransaction, change: &ContentsChange) -> Result<(), DbErr> {
        let row = match change {
            ContentsChange::AllUnknown => {
                scale_article::Entity::update_many()
                    .col_expr(scale_article::Column::Digest, Expr::value(None::<i64>))
                    .filter(scale_article::Column::Scale.eq(&self.scale))
                    .execute(transaction)
                    .await?;
                scale::ActiveModel { begun: Set(false), ..Default::default() }
            }
            ContentsChange::Emptied => {
                self.forget_articles(transaction).await?;
                scale::ActiveModel { begun: Set(true), keys_digest: Set(None), ..Default::default() }
            }
            ContentsChange::Unknown(plus) => {
                return self.upsert_articles(transaction, plus.iter().map(|plu| (*plu, None))).await;
            }
            ContentsChange::Written(items) => {
                let articles = items.iter().map(|(plu, digest)| (*plu, Some(*digest)));
                return self.upsert_articles(transaction, articles).await;
            }
            ContentsChange::Erased(plus) => {
                return self.delete_articles(transaction, plus).await;
            }
            ContentsChange::Keys(digest) => {
                scale::ActiveModel { keys_digest: Set(Some(*digest)), ..Default::default() }
            }
            ContentsChange::Checked(at_ms) => {
                scale::ActiveModel { checked_ms: Set(Some(*at_ms)), ..Default::default() }
            }
            ContentsChange::Paused(is_paused) => scale::ActiveModel { paused: Set(*is_paused), ..Default::default() },
        };
        scale::Entity::update_many().set(row).filter(scale::Column::Name.eq(&self.scale)).execute(transaction).await?;
        Ok(())
    }

    async fn upsert_articles(
        &self,
        transaction: &DatabaseTransaction,
        items: impl Iterator<Item = (u32, Option<ArticleDigest>)>,
    ) -> Result<(), DbErr> {
        let rows: Vec<_> = items
            .map(|(plu, digest)| scale_article::Model { scale: self.scale.clone(), plu: plu.into(), digest })
            .map(IntoActiveModel::into_active_model)
            .collect();
        let replace = OnConflict::columns([scale_article::Column::Scale, scale_article::Column::Plu])
            .update_column(scale_article::Column::Digest)
            .to_owned();
        db::insert_all(transaction, rows, Some(replace)).await?;
        Ok(())
    }

    async fn delete_articles(&self, transaction: &DatabaseTransaction, plus: &[u32]) -> Result<(), DbErr> {
        for chunk in plus.chunks(ROWS_MAX) {
            scale_article::Entity::delete_many()
                .filter(scale_article::Column::Scale.eq(&self.scale))
                .filter(scale_article::Column::Plu.is_in(chunk.iter().map(|plu| i64::from(*plu))))
                .execute(transaction)
                .await?;
        }
        Ok(())
    }

    async fn forget_articles(&self, transaction: &DatabaseTransaction) -> Result<(), DbErr> {
        let of_scale = scale_article::Column::Scale.eq(&self.scale);
        scale_article::Entity::delete_many().filter(of_scale).execute(transaction).await?;
        Ok(())
    }
}
