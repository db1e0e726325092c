//! Enters again, in their order, the documents, payments and settings that a restore has taken away.
//!
//! A document keeps its id, its number and its time. One that can no longer be posted stays as a draft, and is listed as
//! lost.

mod history;
pub(crate) mod setup;

use std::collections::BTreeSet;

use db::trail::Redo;
use domain::stock::document::{DocumentState, StockDocument};
use program::books::CLOSING_REDO;
use program::feature::NodeContext;
use program::recovery::{RedoOutcome, count_waiting_steps, datasets, is_waiting};
use runtime::clock::ClockGuard;
use sea_orm::DbErr;
use serde::{Deserialize, Serialize};

use self::history::HistoryLine;
use self::setup::SetupStep;
use crate::debts::{self, EnteredDebt};
use crate::documents::{self, body, orders, places, posting};
use crate::leaps::TimeShift;
use crate::rules::document::orders::OrderRest;
use crate::stores::office;
use crate::{Stock, StockError, StockTransaction, suppliers};

const REDO: &str = "stock_step";
const UNCOPIED_REDO: &str = "stock_uncopied_draft";

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum StockStep {
    Reversed(i64),
    RestDecided {
        order: i64,
        rest: OrderRest,
        delivery: String,
    },
    DebtEntered(EnteredDebt),
    DebtVoided(i64),
    Redated(TimeShift),
    /// A store has handed in this document under its own id, and may send it again.
    Taken {
        store: String,
        id: String,
        document: i64,
    },
}

/// All of these are one kind of action, so that they are redone in one order.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum NotedStep {
    Document(DocumentCopy),
    Ledger { who: String, step: StockStep, origin: StepOrigin },
    Setup(SetupStep),
}

/// A draft was saved, deleted or posted, as its state says.
#[derive(Serialize, Deserialize)]
struct DocumentCopy {
    who: String,
    origin: StepOrigin,
    /// It is encoded as in the document's row, where a long one is compressed.
    body: String,
    history: Vec<HistoryLine>,
}

/// This version of a draft has no copy in the trail. It is back if a later one is.
#[derive(Serialize, Deserialize)]
struct UncopiedDraft {
    id: i64,
    version: u32,
}

/// What a step that is redone keeps of its first run.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct StepOrigin {
    /// The history of a document shows this time.
    pub(crate) at_ms: Option<i64>,
    /// A posted document has made the entry with this id in its supplier's account.
    pub(crate) debt_entry: Option<i64>,
}

pub(crate) fn redo(who: &str, step: StockStep) -> Redo {
    Redo::step(REDO, &NotedStep::Ledger { who: who.to_owned(), step, origin: StepOrigin::default() })
}

/// Use it for a step that leaves a line in the history of a document.
pub(crate) fn redo_with_time(change: &StockTransaction, who: &str, step: StockStep) -> Redo {
    let origin = StepOrigin { at_ms: Some(change.now.timestamp_millis()), debt_entry: None };
    Redo::step(REDO, &NotedStep::Ledger { who: who.to_owned(), step, origin })
}

pub(crate) async fn redo_of_document(
    change: &StockTransaction,
    who: &str,
    document: &StockDocument,
) -> Result<Redo, DbErr> {
    if document.state == DocumentState::Reversed {
        return Ok(redo_with_time(change, who, StockStep::Reversed(document.id)));
    }
    let mut origin = StepOrigin { at_ms: Some(change.now.timestamp_millis()), debt_entry: None };
    if document.state == DocumentState::Posted {
        origin.debt_entry = debts::of_document(&change.transaction, document.id).await?.map(|entry| entry.id);
    }
    let history = history::last_lines(&change.transaction, document.id).await?;
    let copy = DocumentCopy { who: who.to_owned(), origin, body: body::encode(document)?, history };
    Ok(Redo::of_record(REDO, &document.id.to_string(), &NotedStep::Document(copy)).compressed())
}

pub(crate) fn redo_by_later_copy(draft: &StockDocument) -> Redo {
    Redo::step(UNCOPIED_REDO, &UncopiedDraft { id: draft.id, version: draft.version })
}

pub(crate) fn take_part(context: &NodeContext, stock: &Stock) {
    let restored = stock.clone();
    context.restore_steps.redo(suppliers::LIST.name, async move |state| Ok(restored.redo_supplier(state).await?));

    let reader = stock.database.reader.clone();
    context.restore_steps.redo(UNCOPIED_REDO, async move |UncopiedDraft { id, version }| {
        if is_waiting(&reader, REDO).await? {
            return Ok(RedoOutcome::NotYet);
        }
        match documents::get(&reader, id).await {
            Ok(stored) => Ok(RedoOutcome::done_if(stored.version >= version)),
            Err(error) => outcome_of(Err(error)),
        }
    });

    let stock = stock.unlisted();
    let closer = stock.clone();
    context.restore_steps.redo(CLOSING_REDO, async move |closing| {
        Box::pin(closer.close_again(closing)).await.or_else(|error| outcome_of(Err(error)))
    });

    context.restore_steps.redo(REDO, async move |noted: NotedStep| {
        let reader = &stock.database.reader;
        if is_waiting(reader, datasets::REDO).await? || is_waiting(reader, suppliers::LIST.name).await? {
            return Ok(RedoOutcome::NotYet);
        }
        stock.index_catalogue().await?;
        let is_step = !matches!(noted, NotedStep::Document(_));
        let result = match noted {
            NotedStep::Document(copy) => Box::pin(bring_back(&stock, copy)).await,
            NotedStep::Ledger { who, step, origin } => Box::pin(apply(&stock, &who, origin, step)).await,
            NotedStep::Setup(step) => Box::pin(stock.redo_setup(step)).await,
        };
        let outcome = outcome_of(result)?;
        // A store is computed once for all the recipes that have come late.
        if is_step && count_waiting_steps(reader, REDO).await? == 1 {
            Box::pin(crate::stale_costs::recompute(&stock)).await?;
        }
        // The clock may have been put right only after the last step.
        if let Some(leap) = ClockGuard::recent_leap()
            && count_waiting_steps(reader, REDO).await? == i64::from(is_step)
        {
            outcome_of(Box::pin(stock.redate_after(leap)).await)?;
        }
        Ok(outcome)
    });
}

/// A step that is refused is lost. After an error of the database it is tried again.
fn outcome_of(result: Result<(), StockError>) -> anyhow::Result<RedoOutcome> {
    match result {
        Ok(()) => Ok(RedoOutcome::Done),
        Err(StockError::Database(error)) => Err(error.into()),
        Err(StockError::Invalid(_) | StockError::Unknown) => Ok(RedoOutcome::Lost),
    }
}

/// What was entered under a clock that was ahead is entered under that clock again. A later step moves it back.
async fn begin_again(stock: &Stock, origin: StepOrigin) -> Result<StockTransaction, DbErr> {
    let change = stock.begin().await?;
    let now = origin.at_ms.map_or(change.now, |at_ms| change.now.max(change.clock.local(at_ms)));
    Ok(StockTransaction { origin, now, ..change })
}

/// A step that has been taken already changes nothing.
async fn apply(stock: &Stock, who: &str, origin: StepOrigin, step: StockStep) -> Result<(), StockError> {
    let change = begin_again(stock, origin).await?;
    match step {
        StockStep::Reversed(id) => {
            let document = documents::get(&change.transaction, id).await?;
            if document.state != DocumentState::Reversed {
                posting::reverse(&change, who, document).await?;
            }
        }
        StockStep::RestDecided { order, rest, delivery } => {
            let mut order = documents::get(&change.transaction, order).await?;
            orders::note_rest(&change, who, &mut order, rest, delivery).await?;
        }
        StockStep::DebtEntered(entered) => debts::enter_again(&change, who, entered).await?,
        StockStep::DebtVoided(id) => debts::void_again(&change, who, id).await?,
        StockStep::Redated(shift) => drop(shift.move_entered(&change, BTreeSet::new()).await?),
        StockStep::Taken { store, id, document } => office::note_taken(&change, &store, &id, document).await?,
    }
    Ok(change.transaction.commit().await?)
}

/// A posting that is refused leaves a draft, and is returned as the error.
async fn bring_back(stock: &Stock, copy: DocumentCopy) -> Result<(), StockError> {
    let document = body::decode(&copy.body)?;
    let was_posted = document.state == DocumentState::Posted;
    let result = store(stock, &copy, document, &copy.history).await;
    if was_posted && matches!(result, Err(StockError::Invalid(_) | StockError::Unknown)) {
        let draft = StockDocument { state: DocumentState::Draft, number: 0, ..body::decode(&copy.body)? };
        // The newest line tells of the posting.
        store(stock, &copy, draft, copy.history.get(1..).unwrap_or_default()).await?;
    }
    result
}

async fn store(
    stock: &Stock,
    copy: &DocumentCopy,
    mut document: StockDocument,
    history: &[HistoryLine],
) -> Result<(), StockError> {
    let change = begin_again(stock, copy.origin).await?;
    let id = document.id;
    match documents::get(&change.transaction, id).await {
        Ok(stored) if stored.state != DocumentState::Draft => return Ok(()),
        Ok(_) | Err(StockError::Unknown) => {}
        Err(error) => return Err(error),
    }

    // Storing it counts as a change, which its version has already.
    document.version = document.version.saturating_sub(1);
    places::admit(&change, &mut document).await?;
    if document.state == DocumentState::Posted {
        let draft = StockDocument { state: DocumentState::Draft, ..document };
        Box::pin(posting::post(&change, &copy.who, draft)).await?;
    } else {
        documents::store(&change, &mut document).await?;
    }
    history::put_back(&change.transaction, id, history).await?;
    Ok(change.transaction.commit().await?)
}
