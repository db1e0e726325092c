//! Who may see and change which operators, on pages and by REST.
//!
//! A visitor manages an operator only if all of the operator's stores are theirs, before and after the change.
//! Otherwise setting a PIN would let them into a store that they do not have.

use messages::v1::catalogue::{OPERATORS, Operator};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::ChangePeople;
use web::texts::Words;

use super::{Catalogue, failed};
use crate::invalid::Invalid;
use crate::publisher::edits::{RowEdit, RowVersion};
use crate::requests::NewOperator;
use crate::{browse, pin};

pub(super) type Manager = Page<ChangePeople, Catalogue>;

/// Up to `limit` of the visitor's operators after the number `after`, and where the next page begins, if there is one.
pub(super) async fn list(
    page: &Manager,
    after: &str,
    limit: usize,
) -> Result<(Vec<Operator>, Option<String>), Refusal> {
    let (mut found, mut last) = (Vec::new(), Some(after.to_owned()).filter(|after| !after.is_empty()));
    for _ in (0..browse::SEARCHED_ROWS_MAX).step_by(browse::PAGE_ROWS_MAX) {
        let rows = browse::operators(&page.reader, last.as_deref(), browse::PAGE_ROWS_MAX).await.map_err(failed)?;
        let is_last = rows.len() < browse::PAGE_ROWS_MAX;
        last = rows.last().map(|operator| operator.number.0.clone());
        found.extend(rows.into_iter().filter(|operator| page.visitor.stores.cover(&operator.stores)));
        if found.len() > limit {
            found.truncate(limit);
            last = found.last().map(|operator| operator.number.0.clone());
            break;
        }
        if is_last {
            return Ok((found, None));
        }
    }
    Ok((found, last))
}

/// The operator with this number, if there is one, and the version of that row; 403 if it is not the visitor's.
pub(super) async fn find(page: &Manager, number: &str) -> Result<(Option<Operator>, RowVersion), Refusal> {
    let version = RowVersion::read(&page.reader, OPERATORS, number).await.map_err(failed)?;
    match browse::operator(&page.reader, number).await.map_err(failed)? {
        Some(operator) if !page.visitor.stores.cover(&operator.stores) => Err(Refusal::other_stores(&page.visitor)),
        found => Ok((found, version)),
    }
}

/// The checked change. A new operator for whom no stores are named gets the visitor's.
pub(super) fn put(page: &Manager, words: &Words, mut new: NewOperator, is_stored: bool) -> Result<RowEdit, Refusal> {
    let own = &page.visitor.stores;
    if !is_stored {
        new.stores.get_or_insert_with(|| own.0.clone());
    }
    if new.stores.as_ref().is_some_and(|stores| !own.cover(stores)) {
        return Err(Refusal::other_stores(&page.visitor));
    }
    match pin::check(&new, is_stored) {
        Ok(()) => Ok(RowEdit::PutOperator(new)),
        Err(mistake) => Err(Refusal::against_rules(Invalid::Operator(new.number, mistake).said(words))),
    }
}
