//! Imports of items and cashiers, as `docs/guides/import.md` describes them.
//!
//! They run on the flow of `imports`. A file may be too large for memory, so its rows are compared with the stored ones
//! in batches, which fills the report and a list of edits on disk (`plan`). The publisher applies the edits block by block
//! and keeps them (`history`); undo applies them in reverse.

pub(crate) mod cashiers;
mod compare;
mod customs;
mod drafts;
mod exports;
mod fields;
mod fiscal;
mod gaps;
pub(crate) mod headings;
pub(crate) mod history;
pub mod importer;
mod index;
mod item_draft;
pub(crate) mod items;
pub(crate) mod layout;
pub mod moving_in;
mod overridden;
pub(crate) mod plan;
pub mod records;
pub(crate) mod report;
pub(crate) mod rivals;
mod sorting;
mod systems;
mod taxes;
mod unread;
mod variants;

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};

use domain::hours::Hours;
use domain::item::ItemFieldKind;
use domain::money::{Money, Price};
use domain::quantity::{Quantity, Unit};
use domain::validation::ValidationError;
use domain::vat::VatRate;
use domain::{require, validation_error};
use serde_json::Value;

use crate::requests::PublishError;

/// Rows of one block. Writing it holds the database's writer for some tens of milliseconds.
const BLOCK_ROWS: usize = 2_000;

/// Stands in for a text in memory, where a million texts would not fit. Never stored.
fn hash(value: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one(value)
}

/// Start `work` on a blocking thread at once, so that it overlaps with what the caller does before awaiting it.
pub(crate) fn in_background<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, PublishError> + Send + 'static,
) -> impl Future<Output = Result<T, PublishError>> {
    let task = tokio::task::spawn_blocking(work);
    async { task.await.map_err(std::io::Error::other)? }
}

/// Parses the text of a form field into JSON. A number may have a decimal comma.
pub(crate) fn read(kind: ItemFieldKind, text: &str) -> Result<Value, ValidationError> {
    let is_decimal = matches!(kind, ItemFieldKind::Amount | ItemFieldKind::Amounts(_) | ItemFieldKind::Weight);
    let text = if is_decimal { text.replace(',', ".") } else { text.to_owned() };
    match kind {
        ItemFieldKind::Text | ItemFieldKind::TaxClass => (),
        ItemFieldKind::Amount => require!(text.parse::<Price>().is_ok(), "", "bad-amount", given = text),
        ItemFieldKind::Amounts(_) => require!(text.parse::<Money>().is_ok(), "", "bad-amount", given = text),
        ItemFieldKind::Weight => require!(text.parse::<Quantity>().is_ok(), "", "bad-quantity", given = text),
        ItemFieldKind::Vat => require!(text.parse::<VatRate>().is_ok(), "", "bad-vat", given = text),
        ItemFieldKind::Hours => require!(text.parse::<Hours>().is_ok(), "", "bad-times", given = text),
        ItemFieldKind::Unit => require!(Unit::with_symbol(&text).is_some(), "", "bad-unit", given = text),
        ItemFieldKind::Texts => return Ok(text.split('|').map(str::trim).filter(|part| !part.is_empty()).collect()),
        ItemFieldKind::Whole(largest) => {
            let number = text.parse::<u32>().ok().filter(|number| *number <= largest);
            return number.map(Value::from).ok_or_else(|| validation_error!("", "bad-whole", given = text));
        }
        ItemFieldKind::Flag => {
            return match text.to_ascii_lowercase().as_str() {
                "1" | "yes" | "true" => Ok(true.into()),
                "0" | "no" | "false" => Ok(false.into()),
                _ => Err(validation_error!("", "bad-flag", given = text)),
            };
        }
    }
    Ok(text.into())
}
