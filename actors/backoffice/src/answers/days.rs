//! A shift begins on the day of the store's own clock, never on that of a till's.

use chrono::TimeDelta;
use messages::v1::requests::{AskBusinessDay, BusinessDay};
use trade::shifts::business_day_at;

use super::{AnswerError, Requester, TradeAnswers};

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
        let rule = self.clock.of_store(requester.store).day_rule();
        let day = business_day_at(&self.database.reader, requester.store, rule, now, TimeDelta::zero()).await?;
        Ok(BusinessDay { day })
    }
}
