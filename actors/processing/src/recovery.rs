//! What the root notes in the trail, and how that is redone after a restore.

use std::time::Duration;

use db::database::Database;
use db::trail::{Redo, TrailAction};
use domain::ids::OperatorNumber;
use messages::codec::{from_body, to_body};
use program::feature::NodeContext;
use program::recovery::RedoOutcome;
use serde::{Deserialize, Serialize};

use crate::desk::gift::IssuedCard;
use crate::ledger_writer::LedgerHandle;
use crate::machine::book::{number_of, read, space};
use crate::machine::customer::{CardState, Customer};
use crate::machine::root::{DeskAction, DeskRequest, PendingApproval, RequestState, Root};
use crate::personal_data;
use crate::rules::ledger::OperationId;
use crate::store::Block;

/// Redo steps of this kind wait until every store has reported.
pub(crate) const DESK: &str = "account_desk";
/// Redo steps of this kind run at once.
pub(crate) const BLOCKS: &str = "account_blocks";
pub(crate) const AREA: &str = "accounts";
const BOOK_OPEN_TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum DeskChange {
    Edited(Customer),
    /// Only its name and contact are redone, if a store has brought the rest back.
    Named(Customer),
    Erased {
        owner: u64,
    },
    Asked(DeskRequest),
    GiftCards(Vec<IssuedCard>),
    Judged {
        operation: OperationId,
        by: OperatorNumber,
        allow: bool,
    },
}

impl DeskChange {
    /// The state is in the book's own encoding, because JSON cannot hold its ids of 128 bits.
    pub(crate) fn redo(&self) -> Redo {
        let key = match self {
            DeskChange::Edited(customer) => Some(customer.owner.to_string()),
            DeskChange::Named(customer) => Some(contact_key(customer.owner)),
            _ => None,
        };
        Redo { key, ..Redo::step(DESK, &to_body(self)) }
    }

    /// What must be in force before the stores have reported, if the change has such a part.
    pub(crate) fn urgent_part(&self) -> Option<TrailAction> {
        let is_urgent = match self {
            DeskChange::Edited(customer) => {
                customer.blocked || customer.cards.iter().any(|card| card.state != CardState::Active)
            }
            DeskChange::Named(_)
            | DeskChange::Erased { .. }
            | DeskChange::Asked(_)
            | DeskChange::GiftCards(_)
            | DeskChange::Judged { .. } => false,
        };
        is_urgent.then(|| TrailAction::unlisted(Redo { kind: BLOCKS.to_owned(), ..self.redo() }))
    }
}

pub(crate) fn contact_key(owner: impl std::fmt::Display) -> String {
    format!("contact/{owner}")
}

pub(crate) fn actions_of_gift_cards(who: &str, cards: &[IssuedCard]) -> Vec<TrailAction> {
    /// So many fit an action of the trail.
    const CARDS_IN_ACTION: usize = 50;
    let action = |cards: &[IssuedCard]| {
        let subject = format!("{} × {}", cards[0].customer.name, cards.len());
        TrailAction::new(AREA, "issued", &subject).by(who).redone_by(DeskChange::GiftCards(cards.to_vec()).redo())
    };
    cards.chunks(CARDS_IN_ACTION).map(action).collect()
}

/// What the trail gets of the block that a command has written.
pub(crate) fn actions_of(root: &Root, block: &Block) -> Vec<TrailAction> {
    let rows = |space: u16| Vec::from_iter(block.rows.iter().filter(move |row| row.space == space));
    let customers = rows(space::CUSTOMER);
    if block.posting_count == 0
        && customers.is_empty()
        && rows(space::REQUEST).is_empty()
        && rows(space::BUDGET).is_empty()
    {
        return Vec::new();
    }

    let change = match (&customers[..], &rows(space::REQUEST)[..]) {
        (_, [request]) => read(request).ok().and_then(change_of_approval),
        ([customer], []) if block.posting_count == 0 => {
            number_of(customer).ok().and_then(|owner| root.customer(owner)).cloned().map(DeskChange::Edited)
        }
        _ => None,
    };

    let details = format!("customers: {}; movements: {}", customers.len(), block.posting_count);
    let action = TrailAction::new(AREA, "changed", "hq-node accounts").with_details(&details);
    let urgent = change.as_ref().and_then(DeskChange::urgent_part);
    [TrailAction { redo: change.map(|change| change.redo()), ..action }].into_iter().chain(urgent).collect()
}

/// Only corrections of balances are redone.
fn change_of_approval(approval: PendingApproval) -> Option<DeskChange> {
    let PendingApproval { operation, by, what, state, .. } = approval;
    if !matches!(what, DeskAction::Adjust { .. }) {
        return None;
    }
    Some(match state {
        RequestState::Waits => DeskChange::Asked(DeskRequest { operation, by, reference: 0, what }),
        RequestState::Done { by } => DeskChange::Judged { operation, by, allow: true },
        RequestState::Refused { by } => DeskChange::Judged { operation, by, allow: false },
    })
}

/// Registers the steps of a restore in a process that may keep the root's book.
pub fn take_part(context: &NodeContext, root: &LedgerHandle<Root>) {
    let handle = root.clone();
    context.restore_steps.prepare(BLOCKS, async move || {
        handle.opens_within(BOOK_OPEN_TIMEOUT).await;
        Ok(handle.ask(Vec::new(), |root, _| root.skip_owners()).await?)
    });

    let handle = root.clone();
    context.restore_steps.redo(BLOCKS, async move |body: Vec<u8>| {
        if let DeskChange::Edited(later) = from_body(&body)? {
            handle.ask(Vec::new(), move |root, _| root.block_again(&later)).await?;
        }
        Ok(RedoOutcome::Done)
    });

    let handle = root.clone();
    let database = context.database.clone();
    context.restore_steps.redo_dated(DESK, async move |body: Vec<u8>, at_ms| {
        if handle.ask(Vec::new(), |root, _| root.is_recovering()).await? {
            return Ok(RedoOutcome::NotYet);
        }
        redo(&handle, &database, from_body(&body)?, at_ms).await
    });
}

async fn redo(
    handle: &LedgerHandle<Root>,
    database: &Database,
    change: DeskChange,
    at_ms: i64,
) -> anyhow::Result<RedoOutcome> {
    Ok(match change {
        DeskChange::Edited(later) => handle.ask(Vec::new(), move |root, _| root.edit_again(&later)).await?,
        DeskChange::Named(later) => handle.ask(Vec::new(), move |root, _| root.name_again(&later)).await?,
        DeskChange::Erased { owner } => {
            let records = handle.ask(Vec::new(), move |root, _| root.records_of(owner)).await?;
            let others = handle.ask(Vec::new(), move |root, _| root.former_survivors(owner)).await?;
            personal_data::forget(database, &records, &others).await?;
            handle.ask(Vec::new(), move |root, _| root.erase(owner)).await?;
            RedoOutcome::Done
        }
        DeskChange::GiftCards(cards) => {
            let ids = cards.iter().filter_map(|card| Some(card.load.as_ref()?.operation.line(1))).collect();
            let is_done = handle.ask(ids, move |root, now| {
                let mut all_issued = true;
                for card in &cards {
                    all_issued &= root.issue_again(&card.customer, card.load.as_ref(), at_ms, now);
                }
                all_issued
            });
            RedoOutcome::done_if(is_done.await?)
        }
        DeskChange::Asked(request) => {
            let mut ids = vec![request.operation.line(1)];
            if let DeskAction::Capture { hold, .. } | DeskAction::Void { hold } = request.what {
                ids.push(hold.line(1));
            }
            handle.ask(ids, move |root, now| root.ask_again(&request, at_ms, now)).await?
        }
        DeskChange::Judged { operation, by, allow } => {
            handle
                .ask(vec![operation.line(1)], move |root, now| root.judge_again(operation, &by, allow, at_ms, now))
                .await?
        }
    })
}
