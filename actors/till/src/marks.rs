//! Claims marked units before they are sold: at this till and, when they are reachable, at the store and the chain.
//!
//! The store answers for the chain when it can. Offline, the till relies on its own records for as many hours as the
//! settings allow; after that it refuses marked goods and sells the rest. The fiscal device also checks the code.

use std::time::Duration;

use domain::claims::ClaimKind;
use domain::receipt::ReceiptKind;
use domain::refusal::Refusal;
use link::requests::CLAIM_MARK;
use messages::v1::requests::{ClaimMark, MarkClaimed};
use messages::v1::settings::SaleRules;
use messages::v1::till::TillError;

use crate::above::ask;
use crate::books::{Books, not_read, refused};
use crate::desk::Record;
use crate::participants::{Answer, Moment, Participant};
use crate::store;

/// A customer at the counter waits this long for the answer about a unit.
const CLAIM_DEADLINE: Duration = Duration::from_secs(2);
/// The time of the store's last answer is journalled at most once in this many minutes.
const ANSWERED_EVERY_MIN: i64 = 10;

pub(crate) struct Marks;

impl Participant for Marks {
    fn at<'a>(&'a mut self, moment: Moment<'a>, books: &'a Books) -> Answer<'a> {
        let mark = match moment {
            Moment::Adding { line, kind: ReceiptKind::Sale } => line.traits.mark.as_ref(),
            // The store learns how the receipt ended from its document.
            _ => None,
        };
        Box::pin(async move {
            match mark {
                Some(mark) => Ok(claim(books, &mark.identity).await?.into_iter().collect()),
                None => Ok(Vec::new()),
            }
        })
    }
}

/// Claims a unit for the open receipt. Returns the record to journal, if any.
async fn claim(books: &Books, identity: &str) -> Result<Option<Record>, TillError> {
    if books.receipt().is_some_and(|receipt| receipt.claims().holds(ClaimKind::Mark, identity)) {
        return Err(refused(Refusal::MarkTwice));
    }
    if store::mark_sold(&books.database.reader, identity).await.map_err(not_read)?.is_some() {
        return Err(refused(Refusal::MarkSold));
    }
    let now = books.now();
    let answered = books.desk().marks_answered;
    let question = ClaimMark { identity: identity.to_owned(), receipt: books.uid(), returns: false };
    let claimed = ask(books.above.as_ref(), CLAIM_MARK, &question, CLAIM_DEADLINE).await;
    if claimed.is_none() && books.above.is_some() {
        tracing::warn!("cannot check a marked unit: the node above does not answer");
    }
    match claimed {
        Some(MarkClaimed::Yes) => {
            let fresh = answered.is_some_and(|at| (now - at).num_minutes() < ANSWERED_EVERY_MIN);
            Ok((!fresh).then_some(Record::MarksAnswered { at: now }))
        }
        Some(MarkClaimed::Taken { .. }) => Err(refused(Refusal::MarkSold)),
        None => match answered {
            // The hours are counted from the first time that nobody answered.
            None => Ok(Some(Record::MarksAnswered { at: now })),
            Some(at) => {
                let hours = (now - at).num_hours();
                if hours >= i64::from(books.section::<SaleRules>().marks_unchecked_hours_max) {
                    return Err(refused(Refusal::MarksUnchecked { hours }));
                }
                Ok(None)
            }
        },
    }
}
