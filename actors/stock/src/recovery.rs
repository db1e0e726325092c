//! Enters again, in their order, the documents and payments that a restore has taken away.
//!
//! A document keeps its id, its number and its time. One that can no longer be posted stays as a draft, and is listed as
//! lost.

use db::trail::Redo;
use domain::stock::document::{DocumentState, StockDocument};
use program::feature::NodeContext;
use program::recovery::{RedoOutcome, datasets, is_waiting};
use serde::{Deserialize, Serialize};

use crate::debts::{self, EnteredDebt};
use crate::documents::{self, orders, places, posting};
use crate::rules::document::orders::OrderRest;
use crate::{Stock, StockError, StockTransaction, suppliers};

const REDO: &str = "stock_step";
/// A longer document would not fit the trail.
const LINES_MAX: usize = 20_000;

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum StockStep {
    /// A draft was saved, deleted or posted, as its state says.
    Stored(Box<StockDocument>),
    Reversed(i64),
    RestDecided {
        order: i64,
        rest: OrderRest,
        delivery: String,
    },
    DebtEntered(EnteredDebt),
    DebtVoided(i64),
}

#[derive(Serialize, Deserialize)]
struct NamedStep {
    who: String,
    step: StockStep,
}

pub(crate) fn redo(who: &str, step: StockStep) -> Redo {
    Redo::step(REDO, &NamedStep { who: who.to_owned(), step })
}

pub(crate) fn redo_of_document(who: &str, document: &StockDocument) -> Option<Redo> {
    if document.state == DocumentState::Reversed {
        return Some(redo(who, StockStep::Reversed(document.id)));
    }
    let stored = || redo(who, StockStep::Stored(Box::new(document.clone()))).compressed();
    (document.lines.len() <= LINES_MAX).then(|| Redo { key: Some(document.id.to_string()), ..stored() })
}

pub(crate) fn take_part(context: &NodeContext, stock: &Stock) {
    let restored = stock.clone();
    context.restore_steps.redo(suppliers::LIST.name, async move |state| Ok(restored.redo_supplier(state).await?));

    let stock = Stock { lists_in_trail: false, ..stock.clone() };
    context.restore_steps.redo(REDO, async move |NamedStep { who, step }| {
        let reader = &stock.database.reader;
        if is_waiting(reader, datasets::REDO).await? || is_waiting(reader, suppliers::LIST.name).await? {
            return Ok(RedoOutcome::NotYet);
        }
        stock.index_catalogue().await?;
        let draft = match &step {
            StockStep::Stored(document) if document.state == DocumentState::Posted => Some(as_draft(document)),
            _ => None,
        };
        if take(&stock, &who, step).await? {
            return Ok(RedoOutcome::Done);
        }
        if let Some(draft) = draft {
            take(&stock, &who, StockStep::Stored(Box::new(StockDocument { number: 0, ..draft }))).await?;
        }
        Ok(RedoOutcome::Lost)
    });
}

fn as_draft(posted: &StockDocument) -> StockDocument {
    StockDocument { state: DocumentState::Draft, ..posted.clone() }
}

/// Returns false if the step is refused.
async fn take(stock: &Stock, who: &str, step: StockStep) -> anyhow::Result<bool> {
    let change = stock.begin().await?;
    match Box::pin(apply(&change, who, step)).await {
        Ok(()) => Ok(change.transaction.commit().await.map(|()| true)?),
        Err(StockError::Database(error)) => Err(error.into()),
        Err(StockError::Invalid(_) | StockError::Unknown) => Ok(false),
    }
}

/// A step that has been taken already changes nothing.
async fn apply(change: &StockTransaction, who: &str, step: StockStep) -> Result<(), StockError> {
    match step {
        StockStep::Stored(document) => store(change, who, *document).await,
        StockStep::Reversed(id) => match documents::get(&change.transaction, id).await? {
            document if document.state == DocumentState::Reversed => Ok(()),
            document => posting::reverse(change, who, document).await,
        },
        StockStep::RestDecided { order, rest, delivery } => {
            let mut order = documents::get(&change.transaction, order).await?;
            Ok(orders::note_rest(change, who, &mut order, rest, delivery).await?)
        }
        StockStep::DebtEntered(entered) => debts::enter_again(change, who, entered).await,
        StockStep::DebtVoided(id) => debts::void_again(change, who, id).await,
    }
}

async fn store(change: &StockTransaction, who: &str, document: StockDocument) -> Result<(), StockError> {
    match documents::get(&change.transaction, document.id).await {
        Ok(stored) if stored.state != DocumentState::Draft => return Ok(()),
        Ok(_) | Err(StockError::Unknown) => {}
        Err(error) => return Err(error),
    }
    let is_posted = document.state == DocumentState::Posted;
    let mut document = if is_posted { as_draft(&document) } else { document };
    // Storing it counts as a change, which its version has already.
    document.version = document.version.saturating_sub(1);
    places::admit(change, &mut document).await?;
    if is_posted {
        return Box::pin(posting::post(change, who, document)).await.map(drop);
    }
    documents::store(change, &mut document).await?;
    let action = if document.state == DocumentState::Deleted { "deleted" } else { "saved" };
    Ok(documents::note(change, document.id, who, action, String::new()).await?)
}
