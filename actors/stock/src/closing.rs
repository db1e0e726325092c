//! Closed periods.

use chrono::{Datelike, NaiveDate};
use db::json::to_json;
use db::{Executor, QueryExt};
use domain::require;
use domain::validation::ValidationError;
use sea_orm::DbErr;

use crate::rows::values;
use crate::{Stock, StockError, documents, pending_costs, settings, vat_book};

const KEY: &str = "closed";

/// The last day of the closed periods.
pub async fn closed(db: &dyn Executor) -> Result<Option<NaiveDate>, DbErr> {
    settings::read(db, KEY).await
}

fn check(day: NaiveDate, today: NaiveDate) -> Result<(), ValidationError> {
    require!(day < today, "until", "bad-not-over");
    require!(day.year() >= 2000, "until", "bad-year");
    Ok(())
}

impl Stock {
    /// Closes all days up to `day` for the whole chain. A day before the last closed one opens those after it again.
    pub async fn close(&self, who: &str, day: NaiveDate) -> Result<(), StockError> {
        // A day is over when it has ended in every store.
        for clock in self.clock.of_every_zone() {
            check(day, clock.today())?;
        }
        self.catch_up().await?;

        let change = self.begin().await?;
        pending_costs::settle_all(&change).await?;
        let reopens = change.closed.is_some_and(|closed| day < closed);
        if reopens {
            db::sql("DELETE FROM stock_vat WHERE day > $1", values![day]).execute(&change.transaction).await?;
        } else {
            vat_book::fix(&change.transaction, change.closed, day).await?;
        }

        settings::write(&change.transaction, KEY, to_json(&day)).await?;
        documents::note(&change, 0, who, if reopens { "reopened" } else { "closed" }, day.to_string()).await?;
        Ok(change.transaction.commit().await?)
    }
}
