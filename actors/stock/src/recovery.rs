//! Enters again, in their order, the documents, payments and settings that a restore has taken away.
//!
//! A document keeps its id, its number and its time. One that can no longer be posted stays as a draft, and is listed as
//! lost.

pub(crate) mod setup;

use db::QueryExt;
use db::trail::Redo;
use domain::stock::document::{DocumentState, StockDocument};
use program::feature::NodeContext;
use program::recovery::{RedoOutcome, datasets, is_waiting};
use sea_orm::DbErr;
use serde::{Deserialize, Serialize};

use self::setup::SetupStep;
use crate::debts::{self, EnteredDebt};
use crate::documents::{self, orders, places, posting};
use crate::rows::values;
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
    /// A store has handed in this document under its own id, and may send it again.
    Taken {
        store: String,
        id: String,
        document: i64,
    },
    Setup(SetupStep),
}

#[derive(Serialize, Deserialize)]
struct NamedStep {
    who: String,
    step: StockStep,
    origin: StepOrigin,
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
    Redo::step(REDO, &NamedStep { who: who.to_owned(), step, origin: StepOrigin::default() })
}

pub(crate) async fn redo_of_document(
    change: &StockTransaction,
    who: &str,
    document: &StockDocument,
) -> Result<Option<Redo>, DbErr> {
    let who = who.to_owned();
    let mut origin = StepOrigin { at_ms: Some(change.now.timestamp_millis()), debt_entry: None };
    if document.state == DocumentState::Reversed {
        return Ok(Some(Redo::step(REDO, &NamedStep { who, step: StockStep::Reversed(document.id), origin })));
    }
    if document.lines.len() > LINES_MAX {
        return Ok(None);
    }
    if document.state == DocumentState::Posted {
        origin.debt_entry = debts::of_document(&change.transaction, document.id).await?.map(|entry| entry.id);
    }
    let step = NamedStep { who, step: StockStep::Stored(Box::new(document.clone())), origin };
    Ok(Some(Redo::of_record(REDO, &document.id.to_string(), &step).compressed()))
}

pub(crate) fn take_part(context: &NodeContext, stock: &Stock) {
    let restored = stock.clone();
    context.restore_steps.redo(suppliers::LIST.name, async move |state| Ok(restored.redo_supplier(state).await?));

    let stock = Stock { lists_in_trail: false, ..stock.clone() };
    context.restore_steps.redo(REDO, async move |NamedStep { who, step, origin }| {
        let reader = &stock.database.reader;
        if is_waiting(reader, datasets::REDO).await? || is_waiting(reader, suppliers::LIST.name).await? {
            return Ok(RedoOutcome::NotYet);
        }
        stock.index_catalogue().await?;
        let draft = match &step {
            StockStep::Stored(document) if document.state == DocumentState::Posted => Some(as_draft(document)),
            _ => None,
        };
        if take(&stock, &who, origin, step).await? {
            return Ok(RedoOutcome::Done);
        }
        if let Some(draft) = draft {
            take(&stock, &who, origin, StockStep::Stored(Box::new(StockDocument { number: 0, ..draft }))).await?;
        }
        Ok(RedoOutcome::Lost)
    });
}

fn as_draft(posted: &StockDocument) -> StockDocument {
    StockDocument { state: DocumentState::Draft, ..posted.clone() }
}

/// Returns false if the step is refused.
async fn take(stock: &Stock, who: &str, origin: StepOrigin, step: StockStep) -> anyhow::Result<bool> {
    match Box::pin(apply(stock, who, origin, step)).await {
        Ok(()) => Ok(true),
        Err(StockError::Database(error)) => Err(error.into()),
        Err(StockError::Invalid(_) | StockError::Unknown) => Ok(false),
    }
}

/// A step that has been taken already changes nothing.
async fn apply(stock: &Stock, who: &str, origin: StepOrigin, step: StockStep) -> Result<(), StockError> {
    let change = StockTransaction { origin, ..stock.begin().await? };
    match step {
        StockStep::Stored(document) => store(&change, who, *document).await?,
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
        StockStep::Taken { store, id, document } => {
            let insert =
                "INSERT INTO stock_taken_delivery (store, id, document) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING";
            db::sql(insert, values![store, id, document]).execute(&change.transaction).await?;
        }
        StockStep::Setup(step) => {
            // Each of these has a transaction of its own.
            change.transaction.rollback().await?;
            return stock.redo_setup(step).await;
        }
    }
    Ok(change.transaction.commit().await?)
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
