//! A store's business day is that of its open shifts, so a till that opens after midnight joins the others.
//! Without any it is the day of the store's own clock, never that of a till's.

use db::QueryExt;
use domain::shift::SHIFT_MAX;
use messages::v1::requests::{AskBusinessDay, BusinessDay};
use migrations::trade::shift::{Column, Entity};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect};

use super::{AnswerError, Requester, TradeAnswers};

const CLOCKS_DIFFER_MAX: chrono::TimeDelta = chrono::TimeDelta::minutes(10);

impl TradeAnswers {
    pub(super) async fn business_day(
        &self,
        requester: &Requester<'_>,
        question: AskBusinessDay,
    ) -> Result<BusinessDay, AnswerError> {
        // Only the zone is taken from the till, for a store that has none on record.
        let now = match self.clock.zone() {
            Some(_) => self.clock.now(),
            None => self.clock.now().with_timezone(question.at.offset()),
        };
        let today = now.date_naive();
        let oldest = now - SHIFT_MAX;
        let open = Entity::find()
            .select_only()
            .column(Column::BusinessDay)
            .filter(Column::Store.eq(requester.store))
            .filter(Column::ClosedMs.is_null())
            .filter(Column::OpenedMs.gt(oldest.timestamp_millis()))
            // A till with a wrong clock may have opened a shift while it was cut off.
            .filter(Column::OpenedMs.lte((now + CLOCKS_DIFFER_MAX).timestamp_millis()))
            .filter(Column::BusinessDay.lte(today))
            .order_by_desc(Column::OpenedMs)
            .limit(1)
            .fetch_value(&self.database.reader)
            .await?;
        Ok(BusinessDay { day: open.unwrap_or(today) })
    }
}
