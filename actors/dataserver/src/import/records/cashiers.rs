//! Plans the changes to cashiers. They are one block, as in a file of cashiers.

use std::collections::BTreeMap;

use domain::ids::OperatorNumber;
use domain::validation_error;
use link::datasets::encoded;
use link::datasets::encoded::LiveDatasetRow;
use messages::codec::{from_body, to_body};
use messages::v1::catalogue::{OPERATORS, Operator, OperatorRole};
use messages::v1::exchange::{CashierChange, ImportCounts, ImportRecord, RecordFeed};
use sea_orm::DatabaseConnection;
use sheets::cell::single_spaced;

use crate::import::plan::{ImportPlan, PlannedEdit};
use crate::import::{BLOCK_ROWS, in_background};
use crate::invalid::InvalidRecord;
use crate::publisher::operators::hashed;
use crate::requests::{NewOperator, PublishError};
use crate::{pin, rules};

type Staff = BTreeMap<OperatorNumber, Operator>;

pub(super) async fn plan(
    db: &DatabaseConnection,
    feed: &mut dyn RecordFeed,
    plan: &mut ImportPlan,
) -> anyhow::Result<ImportCounts> {
    let mut staff = Staff::new();
    for LiveDatasetRow { body, .. } in encoded::all(db, OPERATORS).await? {
        let operator: Operator = from_body(&body)?;
        staff.insert(operator.number.clone(), operator);
    }
    let mut counts = ImportCounts::default();
    let mut olds = BTreeMap::new();
    let mut read = 0;
    while let Some(records) = feed.next(1)? {
        for (line, record) in records {
            read += 1;
            let done = match record {
                _ if read > BLOCK_ROWS => Err(PublishError::Refused(format!("more than {BLOCK_ROWS} cashiers"))),
                ImportRecord::RemoveCashier { number } => Ok((number.clone(), staff.remove(&number))),
                ImportRecord::Cashier(change) => {
                    let new = changed(&staff, *change).await;
                    new.map(|new| (new.number.clone(), staff.insert(new.number.clone(), new)))
                }
                _ => continue,
            };
            match done {
                Ok((number, old)) => _ = olds.entry(number).or_insert(old),
                Err(why) => {
                    counts.skipped += 1;
                    feed.oddity(line, format!("{why}; skipped"));
                }
            }
        }
    }
    let mut edits = Vec::new();
    for (number, old) in olds {
        let new = staff.remove(&number);
        match (&old, &new) {
            _ if old == new => counts.unchanged += 1,
            (None, _) => counts.new += 1,
            (_, None) => counts.removed += 1,
            _ => counts.changed += 1,
        }
        let [before, after] = [old, new].map(|operator| operator.map(|operator| to_body(&operator).into()));
        edits.extend((before != after).then_some(PlannedEdit { key: number.0, before, after, is_schedule: false }));
    }
    plan.push(&edits)?;
    Ok(counts)
}

async fn changed(staff: &Staff, change: CashierChange) -> Result<Operator, PublishError> {
    let CashierChange { number, name, role, pin, card } = change;
    let number = OperatorNumber(number.trim().to_owned());
    let old = staff.get(&number).cloned();
    let name = name.map(|name| single_spaced(&name)).or(old.as_ref().map(|old| old.name.clone())).unwrap_or_default();
    let role = role.or(old.as_ref().map(|old| old.role)).unwrap_or(OperatorRole::Cashier);
    let pin = pin.filter(|pin| !pin.is_empty());
    let new = NewOperator { number: number.clone(), name, role, pin, card, stores: None };
    rules::refuse_operator(&new)?;
    pin::check(&new, old.is_some()).map_err(|invalid| InvalidRecord::Operator(number.clone(), invalid))?;
    let new = in_background(move || hashed(new, old)).await?;
    let has_card = |other: &&Operator| new.card_hash.is_some() && other.card_hash == new.card_hash;
    match staff.values().filter(has_card).find(|other| other.number != number) {
        Some(other) => {
            Err(InvalidRecord::Operator(number, validation_error!("card", "bad-card-taken", other = other.number))
                .into())
        }
        None => Ok(new),
    }
}
