//! Puts the tills' documents and the office's entries into one book of a store's safe.

use db::{Executor, SelectExt};
use domain::books::MoveKind;
use domain::books::cash::{CashMove, SafeBalance};
use domain::money::Money;
use domain::word::word_of;
use migrations::trade::cash_entry::{Column, Entity};
use runtime::clock::DAY_MS;
use schemars::JsonSchema;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, QueryFilter, QueryOrder};
use serde::Serialize;

use super::drawers::{self, Drawer};
use super::entries::{self, CashEntry, CashEntryKind};

/// A safe that was not counted for longer has no balance, which also limits what is read.
pub(crate) const COUNT_HOLDS_MS: i64 = 400 * DAY_MS;

#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
#[schemars(inline)]
pub(crate) struct SafeLine {
    pub(crate) at_ms: i64,
    /// It is `float`, `loan`, `pickup`, `closing`, `banking`, `from_bank`, `from_owner`, `safe_paid_out`, `safe_tips`
    /// or `count`.
    pub(crate) kind: &'static str,
    /// It adds this to the safe. For a count it is the difference, which the first one lacks.
    pub(crate) change: Option<Money>,
    /// It is unknown before the first count.
    pub(crate) balance: Option<Money>,
    pub(crate) till: Option<i64>,
    /// It is the id of the office's entry.
    pub(crate) entry: Option<String>,
    /// It is a cashier's number on a line of a till, and else a user's name.
    pub(crate) who: String,
    pub(crate) note: String,
}

impl SafeLine {
    pub(crate) fn is_count(&self) -> bool {
        self.kind == word_of(&CashEntryKind::Count)
    }
}

enum SafeEvent {
    Moved(CashMove),
    Counted(Money),
}

struct DatedEvent {
    event: SafeEvent,
    line: SafeLine,
}

pub(crate) struct SafeBook {
    /// The oldest comes first.
    pub(crate) lines: Vec<SafeLine>,
    /// These were open at some time of the book. The newest comes first.
    pub(crate) drawers: Vec<Drawer>,
}

impl SafeBook {
    /// Reads all that came after `since_ms`. It begins earlier, with the last count before then.
    pub(crate) async fn read(db: &dyn Executor, store: &str, since_ms: i64) -> Result<SafeBook, DbErr> {
        let counts = Entity::find()
            .filter(Column::Store.eq(store))
            .filter(Column::Kind.eq(word_of(&CashEntryKind::Count)))
            .filter(Column::IsVoid.eq(false))
            .filter(Column::AtMs.between(since_ms - COUNT_HOLDS_MS, since_ms));
        let last_count = counts.order_by_desc(Column::AtMs).fetch_optional(db).await?;
        let first_ms = last_count.map_or(since_ms, |count| count.at_ms);

        let drawers = drawers::since(db, store, first_ms).await?;
        let entered = entries::live().filter(Column::Store.eq(store)).filter(Column::AtMs.gte(first_ms));
        let mut events = Vec::from_iter(drawers.iter().rev().flat_map(events_of_drawer));
        events.extend(entries::read(db, entered).await?.into_iter().filter_map(event_of_entry));
        events.retain(|dated| dated.line.at_ms >= first_ms);
        // The sort is stable, so what a till did in the same moment as a count comes before it.
        events.sort_by_key(|dated| dated.line.at_ms);

        let mut balance = SafeBalance::default();
        let mut lines = Vec::new();
        for DatedEvent { event, line } in events {
            let line = match event {
                SafeEvent::Moved(moved) => {
                    SafeLine { kind: word_of(&moved.kind), change: Some(balance.apply(moved)), ..line }
                }
                SafeEvent::Counted(counted) => {
                    SafeLine { kind: word_of(&CashEntryKind::Count), change: balance.count(counted), ..line }
                }
            };
            if line.is_count() || line.change != Some(Money::ZERO) {
                lines.push(SafeLine { balance: balance.amount(), ..line });
            }
        }
        Ok(SafeBook { lines, drawers })
    }

    pub(crate) fn balance(&self) -> Option<Money> {
        self.lines.last()?.balance
    }

    /// Returns the last count and the lines after it, or nothing if there is no count.
    pub(crate) fn since_count(&self) -> &[SafeLine] {
        self.lines.iter().rposition(SafeLine::is_count).map_or(&[], |place| &self.lines[place..])
    }
}

fn events_of_drawer(drawer: &Drawer) -> Vec<DatedEvent> {
    let event = |at_ms, moved, who: &str, note: &str| DatedEvent {
        event: SafeEvent::Moved(moved),
        line: SafeLine {
            at_ms,
            till: Some(drawer.till),
            who: who.to_owned(),
            note: note.to_owned(),
            ..SafeLine::default()
        },
    };
    let float = CashMove { kind: MoveKind::Float, amount: drawer.float_from_safe() };
    let mut events = vec![event(drawer.opened_ms, float, "", "")];
    events.extend(drawer.moves.iter().map(|step| event(step.at_ms, step.moved, &step.operator, &step.reason)));
    if let Some(closing) = &drawer.closing {
        let counted = CashMove { kind: MoveKind::Closing, amount: closing.to_safe() };
        events.push(event(closing.at_ms, counted, &drawer.operator, &closing.handover.bag));
    }
    events
}

fn event_of_entry(entry: CashEntry) -> Option<DatedEvent> {
    let amount = entry.amount?;
    let event = match entry.kind {
        CashEntryKind::Count => SafeEvent::Counted(amount),
        other => SafeEvent::Moved(CashMove { kind: other.safe_move()?, amount }),
    };
    let CashEntry { id, at_ms, who, note, .. } = entry;
    Some(DatedEvent { event, line: SafeLine { at_ms, entry: Some(id), who, note, ..SafeLine::default() } })
}
