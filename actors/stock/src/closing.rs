//! Closed periods.

use chrono::{Datelike, NaiveDate};
use db::{Executor, QueryExt};
use domain::require;
use domain::validation::ValidationError;
use sea_orm::DbErr;

use crate::rows::{self, sum, to_json, values};
use crate::{Stock, StockError, documents, settings};

const KEY: &str = "closed";

/// The last day of the closed periods.
pub(crate) async fn closed(db: &dyn Executor) -> Result<Option<NaiveDate>, DbErr> {
    settings::read(db, KEY).await
}

/// The VAT of sales that no closing has fixed yet, in the columns of `stock_vat`, with its values. Receipts that came
/// late for closed days are rows of the first open day.
pub(crate) fn open_vat(closed: Option<NaiveDate>) -> (String, Vec<sea_orm::Value>) {
    let closed = closed.unwrap_or_default();
    let gross = sum("gross");
    let vat = sum("vat");
    let text = format!(
        "SELECT store, business_day AS day, rate, CAST(0 AS BIGINT) AS late, sales - returns AS gross, vat \
         FROM sales_vat WHERE business_day > ? \
         UNION ALL SELECT store, ?, rate, 1, {gross}, {vat} FROM \
         (SELECT store, rate, sales - returns AS gross, vat FROM sales_vat WHERE business_day <= ? \
          UNION ALL SELECT store, rate, -gross, -vat FROM stock_vat) differences \
         GROUP BY store, rate HAVING {gross} <> 0 OR {vat} <> 0"
    );
    (text, values![closed, closed.succ_opt(), closed])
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
        self.clock.of_every_zone().iter().try_for_each(|clock| check(day, clock.now().date_naive()))?;
        self.catch_up().await?;
        let change = self.begin().await?;
        let opens = change.closed.is_some_and(|closed| day < closed);
        if opens {
            db::sql("DELETE FROM stock_vat WHERE day > $1", values![day]).execute(&change.transaction).await?;
        } else {
            let (open, values) = open_vat(change.closed);
            let text = format!("INSERT INTO stock_vat SELECT * FROM ({open}) unfixed WHERE day <= ?");
            rows::run(&change.transaction, &text, [values, values![day]].concat()).await?;
        }
        settings::write(&change.transaction, KEY, to_json(&day)).await?;
        documents::note(&change, 0, who, if opens { "reopened" } else { "closed" }, day.to_string()).await?;
        Ok(change.transaction.commit().await?)
    }
}
