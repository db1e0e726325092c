//! Closed periods, and rebuilding the ledger from receipts and documents.

use std::collections::BTreeMap;

use chrono::{Datelike, NaiveDate};
use domain::require;
use domain::validation::Mistake;
use sea_orm::{ConnectionTrait, DbErr};

use crate::ledger::Cause;
use crate::rows::{self, sum, to_json, values};
use crate::{Error, Stock, documents};

const KEY: &str = "closed";

/// The last day of the closed periods.
pub(crate) async fn closed(db: &impl ConnectionTrait) -> Result<Option<NaiveDate>, DbErr> {
    rows::setting(db, KEY).await
}

/// The VAT of sales that no closing has fixed yet, in the columns of `stock_vat`, with its values. Receipts that came
/// late for closed days are rows of the first open day.
pub(crate) fn open_vat(closed: Option<NaiveDate>) -> (String, Vec<sea_orm::Value>) {
    let closed = closed.unwrap_or_default();
    let (gross, vat) = (sum("gross"), sum("vat"));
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

fn check(day: NaiveDate, today: NaiveDate) -> Result<(), Mistake> {
    require!(day < today, "until", "bad-not-over");
    require!(day.year() >= 2000, "until", "bad-year");
    Ok(())
}

impl Stock {
    /// Closes all days up to `day` for the whole chain. A day before the last closed one opens those after it again.
    pub async fn close(&self, who: &str, day: NaiveDate) -> Result<(), Error> {
        check(day, self.clock.now().date_naive())?;
        self.catch_up().await?;
        let change = self.begin().await?;
        let opens = change.closed.is_some_and(|closed| day < closed);
        if opens {
            rows::run(&change.to, "DELETE FROM stock_vat WHERE day > ?", values![day]).await?;
        } else {
            let (open, values) = open_vat(change.closed);
            let text = format!("INSERT INTO stock_vat SELECT * FROM ({open}) unfixed WHERE day <= ?");
            rows::run(&change.to, &text, [values, values![day]].concat()).await?;
        }
        rows::set(&change.to, KEY, to_json(&day)).await?;
        documents::note(&change, 0, who, if opens { "reopened" } else { "closed" }, day.to_string()).await?;
        Ok(change.to.commit().await?)
    }

    /// Computes all movements, balances and open days again from receipts and posted documents. Returns how many
    /// balances there are, and how many of them differ from before.
    pub async fn rebuild(&self) -> Result<(usize, usize), Error> {
        self.catch_up().await?;
        let before = self.fingerprints().await?;
        let change = self.begin().await?;
        let (to, closed) = (&change.to, change.closed.unwrap_or_default());
        for table in ["stock_movement", "stock_balance", "stock_cursor"] {
            to.execute_unprepared(&format!("DELETE FROM {table}")).await?;
        }
        to.execute_unprepared("UPDATE stock_store SET average = 0, fifo = 0, in_stock = 0, negative = 0").await?;
        rows::run(to, "DELETE FROM stock_day WHERE day > ?", values![closed]).await?;
        // Movements of closed days are booked to the first open day, so that day starts with their opposite.
        let sums =
            ["quantity", "average", "fifo", "sold", "revenue"].map(|column| format!("-{}", sum(column))).join(", ");
        let text = format!(
            "INSERT INTO stock_day SELECT store, ?, kind, item, about, {sums} FROM stock_day GROUP BY store, kind, item, about"
        );
        rows::run(to, &text, values![closed.succ_opt()]).await?;
        let posted = "SELECT id FROM stock_document WHERE state = 'posted' ORDER BY day, id";
        for id in rows::all::<i64>(to, posted, values![]).await? {
            let document = documents::get(to, id).await?;
            documents::posting::book(&change, &document, document.movements(), Cause::Rebuild).await?;
        }
        change.to.commit().await?;
        self.post_receipts(Cause::Rebuild, false).await?;
        let after = self.fingerprints().await?;
        let gone = before.keys().filter(|key| !after.contains_key(*key)).count();
        Ok((after.len(), gone + after.iter().filter(|(key, it)| before.get(*key) != Some(it)).count()))
    }

    async fn fingerprints(&self) -> Result<BTreeMap<(String, String), [i64; 3]>, DbErr> {
        let text = "SELECT store, item, quantity, average, fifo FROM stock_balance WHERE quantity <> 0 OR average <> 0 OR fifo <> 0";
        let all: Vec<(String, String, i64, i64, i64)> = rows::all(&self.database.reader, text, values![]).await?;
        Ok(all
            .into_iter()
            .map(|(store, item, quantity, average, fifo)| ((store, item), [quantity, average, fifo]))
            .collect())
    }
}
