//! Who may see and change which operators, on pages and by REST.
//!
//! A visitor manages an operator only if all of the operator's stores are theirs, before and after the change.
//! Otherwise setting a PIN would let them into a store that they do not have.

use std::collections::BTreeSet;

use chrono::Days;
use domain::ids::OperatorNumber;
use domain::text::name_form;
use domain::validation_error;
use link::datasets::read::scan;
use messages::v1::catalogue::{FORMER_OPERATORS, FormerOperator, OPERATORS, Operator};
use program::staff::{Staff, WorkTime};
use serde::de::IgnoredAny;
use web::http_error::HttpError;
use web::page::Page;
use web::rights::ChangePeople;
use web::texts::Localizer;

use super::{CatalogueState, failed};
use crate::invalid::InvalidRecord;
use crate::publisher::edits::{RowEdit, RowVersion};
use crate::requests::NewOperator;
use crate::{browse, pin, rules};

const NUMBER_RESTS: Days = Days::new(35);

pub(super) type StaffPage = Page<ChangePeople, CatalogueState>;

pub(super) struct OperatorPage {
    pub(super) operators: Vec<Operator>,
    /// The number after which the next page begins, if there is one.
    pub(super) next: Option<String>,
}

/// Up to `limit` of the visitor's operators after the number `after`.
pub(super) async fn list(page: &StaffPage, after: &str, limit: usize) -> Result<OperatorPage, HttpError> {
    let mut found = Vec::new();
    let mut last = Some(after.to_owned()).filter(|after| !after.is_empty());
    for _ in (0..browse::SEARCHED_ROWS_MAX).step_by(browse::PAGE_ROWS_MAX) {
        let rows = browse::operators(&page.reader, last.as_deref(), browse::PAGE_ROWS_MAX).await.map_err(failed)?;
        let is_last = rows.len() < browse::PAGE_ROWS_MAX;
        last = rows.last().map(|operator| operator.number.0.clone());
        found.extend(rows.into_iter().filter(|operator| page.principal.stores.cover(&operator.stores)));
        if found.len() > limit {
            found.truncate(limit);
            last = found.last().map(|operator| operator.number.0.clone());
            break;
        }
        if is_last {
            return Ok(OperatorPage { operators: found, next: None });
        }
    }
    Ok(OperatorPage { operators: found, next: last })
}

pub(super) struct OperatorLookup {
    pub(super) stored: Option<Operator>,
    pub(super) version: RowVersion,
}

/// Looks up the operator with this number. One who is not the visitor's is refused with 403.
pub(super) async fn find(page: &StaffPage, number: &str) -> Result<OperatorLookup, HttpError> {
    let version = RowVersion::read(&page.reader, OPERATORS, number).await.map_err(failed)?;
    match browse::operator(&page.reader, number).await.map_err(failed)? {
        Some(operator) if !page.principal.stores.cover(&operator.stores) => {
            Err(HttpError::other_stores(&page.principal))
        }
        stored => Ok(OperatorLookup { stored, version }),
    }
}

/// Checks the operator and returns the edit. A new operator for whom no stores are named gets the visitor's.
pub(super) fn put(
    page: &StaffPage,
    l10n: &Localizer,
    mut new: NewOperator,
    stored: Option<&Operator>,
) -> Result<RowEdit, HttpError> {
    let own = &page.principal.stores;
    if stored.is_none() {
        new.stores.get_or_insert_with(|| own.0.clone());
    }
    if new.stores.as_ref().is_some_and(|stores| !own.cover(stores)) {
        return Err(HttpError::other_stores(&page.principal));
    }
    match pin::check(&new, stored.is_some()) {
        Ok(()) => Ok(RowEdit::PutOperator(new)),
        Err(invalid) => Err(InvalidRecord::Operator(new.number, invalid).refusal(l10n)),
    }
}

/// Checks the number that an operator is to get, and returns the edit unless they have it already.
pub(super) async fn renumber(
    page: &StaffPage,
    l10n: &Localizer,
    operator: &NewOperator,
    to: Option<OperatorNumber>,
) -> Result<Option<RowEdit>, HttpError> {
    let Some(to) = to.filter(|to| *to != operator.number) else { return Ok(None) };
    let from = operator.number.clone();
    let invalid = match rules::check_operator(&NewOperator { number: to.clone(), ..operator.clone() }) {
        Err(invalid) => invalid,
        Ok(()) if browse::operator(&page.reader, &to.0).await.map_err(failed)?.is_some() => {
            InvalidRecord::Operator(from, validation_error!("new_number", "bad-number-taken", given = to))
        }
        Ok(()) => return Ok(Some(RowEdit::RenumberOperator { from, to })),
    };
    Err(invalid.refusal(l10n))
}

/// Refuses a number that somebody else gave up so recently that a till may still be making receipts for them.
pub(super) async fn require_rested(page: &StaffPage, field: &str, number: &str, name: &str) -> Result<(), HttpError> {
    let known = Staff::with_numbers(&page.reader, [number]).await.map_err(failed)?;
    let last = known.former_holders().filter(|(held, _)| *held == number).last().map(|(_, holder)| holder);
    let is_recent = |holder: &&FormerOperator| holder.last_day + NUMBER_RESTS >= page.site.clock.today();
    let is_other = |holder: &&FormerOperator| {
        name_form(&known.member(number, WorkTime::At(holder.until_ms)).name) != name_form(name)
    };
    let Some(holder) = last.filter(is_recent).filter(is_other) else { return Ok(()) };
    let arguments = [("number", number.into()), ("day", page.l10n.day(holder.last_day).into())];
    Err(HttpError::about_field(field, &page.l10n.tr_with("person-number-rests", arguments)))
}

/// Proposes a number that nobody has or had.
pub(super) async fn next_number(page: &StaffPage) -> Result<String, HttpError> {
    let mut taken = BTreeSet::new();
    for dataset in [OPERATORS, FORMER_OPERATORS] {
        scan(&page.reader, dataset, |number, _: IgnoredAny| taken.extend([number])).await.map_err(failed)?;
    }
    Ok((1..=taken.len() + 1)
        .map(|number| number.to_string())
        .find(|number| !taken.contains(number))
        .unwrap_or_default())
}
