//! Brings back from the future what was entered while the head office's own clock was ahead.
//!
//! Nothing looked wrong then. Documents, receipts and recipes all move by the same time, so that they keep their order.

use std::collections::BTreeSet;

use chrono::{Days, NaiveDate, TimeDelta};
use db::QueryExt;
use db::trail::{self, TrailAction};
use domain::stock::document::{DocumentState, StockDocument, StockDocumentKind};
use runtime::clock::EndedLeap;
use sea_orm::DbErr;
use serde::{Deserialize, Serialize};

use crate::recovery::{self, StockStep};
use crate::rows::values;
use crate::sales::wrong_clocks::{self, AHEAD_MAX_MS};
use crate::{Stock, StockError, StockTransaction, balances, debts, documents, rebuild};

impl Stock {
    /// A repeat finds nothing more to do.
    pub async fn redate_after(&self, leap: EndedLeap) -> Result<(), StockError> {
        let change = self.begin().await?;
        let transaction = &change.transaction;
        let future_ms = change.now.timestamp_millis() + AHEAD_MAX_MS;
        // The sales of a till that is further ahead than this clock was must not decide how far everything moves.
        let ahead_ms = leap.error_ms.filter(|error_ms| *error_ms > 0);
        let wrong_end_ms = ahead_ms.map_or(i64::MAX, |ahead_ms| leap.ended_ms + ahead_ms + AHEAD_MAX_MS);
        for ahead in wrong_clocks::tills_ahead(transaction, change.now).await? {
            if balances::kept_since_ms(transaction, ahead.till.store.as_str()).await?.is_some() {
                wrong_clocks::pin(&change, &ahead, wrong_end_ms).await?;
            }
        }

        let ids = documents_ahead(&change, change.now.date_naive()).await?;
        let mut last_ms = None;
        for table in ["(SELECT at_ms FROM stock_redated)", "(SELECT from_ms AS at_ms FROM stock_recipe)"] {
            let select = format!("SELECT MAX(at_ms) FROM {table} moments WHERE at_ms > $1");
            last_ms = last_ms.max(db::sql(select, values![future_ms]).fetch_value::<i64>(transaction).await?);
        }
        for &id in &ids {
            last_ms =
                last_ms.max(last_moment_ms(&documents::get(transaction, id).await?).filter(|at_ms| *at_ms > future_ms));
        }
        let set_back = TimeDelta::milliseconds(leap.set_back_ms) + TimeDelta::hours(12);
        // The clock's last reading before a stop may be some minutes old.
        let back_ms = last_ms.map_or(0, |last_ms| leap.set_back_ms.max(last_ms - leap.ended_ms));
        let shift = TimeShift { at_ms: change.now.timestamp_millis(), back_ms, debt_days: set_back.num_days() };
        let stores = shift.move_receipts(&change).await?;
        if shift.move_entered(&change, stores).await? && change.lists_in_trail {
            trail::write(transaction, &TrailAction::unlisted(recovery::redo("", StockStep::Redated(shift)))).await?;
        }
        Ok(change.transaction.commit().await?)
    }
}

async fn documents_ahead(change: &StockTransaction, today: NaiveDate) -> Result<Vec<i64>, DbErr> {
    let select = "SELECT id FROM stock_document WHERE day >= $1 AND state <> 'deleted' ORDER BY id";
    db::sql(select, values![today - Days::new(2)]).fetch_column(&change.transaction).await
}

/// A draft's own time is left out, because somebody may have typed it for a coming delivery.
fn last_moment_ms(document: &StockDocument) -> Option<i64> {
    let at = document.at.filter(|_| document.state != DocumentState::Draft);
    document.lines.iter().filter_map(|line| line.counted_ms).chain(at.map(|at| at.timestamp_millis())).max()
}

/// It moves back every moment that was in the future at `at_ms`. A restore repeats it after what it has moved.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct TimeShift {
    at_ms: i64,
    back_ms: i64,
    debt_days: i64,
}

impl TimeShift {
    fn future_ms(self) -> i64 {
        self.at_ms + AHEAD_MAX_MS
    }

    async fn move_column(self, change: &StockTransaction, table: &str, column: &str) -> Result<u64, DbErr> {
        let update = format!("UPDATE {table} SET {column} = {column} - $2 WHERE {column} > $1 AND $2 > 0");
        db::sql(update, values![self.future_ms(), self.back_ms]).execute(&change.transaction).await
    }

    /// Returns their stores.
    async fn move_receipts(self, change: &StockTransaction) -> Result<BTreeSet<String>, DbErr> {
        let select = db::sql("SELECT DISTINCT store FROM stock_redated WHERE at_ms > $1", values![self.future_ms()]);
        let stores = select.fetch_column::<String>(&change.transaction).await?;
        self.move_column(change, "stock_redated", "at_ms").await?;
        Ok(BTreeSet::from_iter(stores))
    }

    /// Moves what people have entered, and computes its stores and `stores` again. Returns whether there was any.
    pub(crate) async fn move_entered(
        self,
        change: &StockTransaction,
        mut stores: BTreeSet<String>,
    ) -> Result<bool, StockError> {
        let transaction = &change.transaction;
        let today = change.clock.local(self.at_ms).date_naive();
        let mut moved = debts::bring_back_entries(change, today, TimeDelta::days(self.debt_days)).await?;
        moved += self.move_column(change, "stock_recipe", "from_ms").await?;
        self.move_column(change, "stock_store", "since_ms").await?;

        for id in documents_ahead(change, today).await? {
            let mut document = documents::get(transaction, id).await?;
            if last_moment_ms(&document).is_none_or(|at_ms| at_ms <= self.future_ms()) {
                continue;
            }
            let time_before = change.time_of(&document).format("%Y-%m-%d %H:%M").to_string();
            self.move_document(&mut document);
            if document.state != DocumentState::Draft {
                change.fix_times(&mut document);
                debts::follow_day(change, &document).await?;
                stores.insert(document.store.clone());
            }
            documents::store(change, &mut document).await?;
            documents::note(change, id, "", "redated", time_before).await?;
            moved += 1;
        }
        for store in stores {
            rebuild::compute(change, Some(&store)).await?;
        }
        Ok(moved > 0)
    }

    fn move_document(self, document: &mut StockDocument) {
        let back = TimeDelta::milliseconds(self.back_ms);
        if let Some(at) = document.at.filter(|at| at.timestamp_millis() > self.future_ms()) {
            document.at = Some(at - back);
            // A product's last day was counted from the day on which it was made.
            if document.kind == StockDocumentKind::Production {
                for line in &mut document.lines {
                    let days = at.date_naive() - (at - back).date_naive();
                    line.expires = line.expires.map(|day| if day >= at.date_naive() { day - days } else { day });
                }
            }
        }
        for counted_ms in document.lines.iter_mut().filter_map(|line| line.counted_ms.as_mut()) {
            if *counted_ms > self.future_ms() {
                *counted_ms -= self.back_ms;
            }
        }
    }
}
