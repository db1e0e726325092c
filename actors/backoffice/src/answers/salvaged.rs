//! Gives a till the receipts of its open shift that its store has taken from another disk.

use domain::ids::TillAddress;
use messages::v1::receipt::Receipt;
use messages::v1::requests::AskSalvaged;
use trade::salvaged;

use super::{AnswerError, TradeAnswers};

/// An answer must fit in one frame of the link.
const RECEIPTS_AT_ONCE: usize = 8;

impl TradeAnswers {
    pub(super) async fn salvaged(
        &self,
        till: &TillAddress,
        question: AskSalvaged,
    ) -> Result<Vec<Receipt>, AnswerError> {
        let AskSalvaged { shift, after } = question;
        let reader = &self.database.reader;
        let stored = salvaged::of_shift(reader, till, shift.into(), after.cast_signed(), RECEIPTS_AT_ONCE).await?;
        Ok(stored.iter().map(|stored| stored.decode()).collect::<Result<_, _>>()?)
    }
}
