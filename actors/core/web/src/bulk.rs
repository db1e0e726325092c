//! Acts on the ticked rows of a table. A bar offers the actions, and each leads to a page that asks before it acts.

use serde::Deserialize;
use std::collections::BTreeSet;

use crate::forms::lenient::Repeated;
use crate::forms::{Button, Form, FormData};
use crate::http_error::HttpError;
use crate::page_layout::{ROWS_SHOWN, Section};
use crate::table::Table;
use crate::texts::Localizer;

const PICK: &str = "pick";

/// Its form sends the button as [`ACTION`](crate::forms::ACTION), and `pick` for each ticked row. A list with several
/// pages may instead send `all` for all that its filter finds, and `except` for each of those that was unticked.
pub struct BulkActions {
    pub address: String,
    /// It repeats the filter.
    pub hidden: FormData,
    pub buttons: Vec<Button>,
}

/// The part of a form or a query that names the ticked rows.
#[derive(Deserialize)]
pub struct BulkSelection {
    pick: Repeated,
}

/// The values of the rows that were ticked on one page.
pub struct PickedRows<'a>(pub BTreeSet<&'a str>);

impl<'a> PickedRows<'a> {
    /// It refuses an empty selection, and one of more than [`ROWS_SHOWN`] rows.
    pub fn read(l10n: &Localizer, sent: &'a BulkSelection) -> Result<PickedRows<'a>, HttpError> {
        let picked = BTreeSet::from_iter(sent.pick.iter().map(String::as_str));
        match picked.len() {
            0 => Err(HttpError::against_rules(l10n.tr("list-none-selected"))),
            1..=ROWS_SHOWN => Ok(PickedRows(picked)),
            _ => Err(HttpError::against_rules(l10n.tr_with("list-too-many", [("max", ROWS_SHOWN.into())]))),
        }
    }

    /// Shows the rows once more, under the form that acts on them.
    pub fn confirmation(&self, l10n: &Localizer, form: Form, rows: Table, list_address: &str) -> Section {
        let mut section = Section::of(rows);
        section.filter = Some(self.0.iter().fold(form, |form, value| form.hidden(PICK, *value)));
        section.links.push((l10n.tr("list-back"), list_address.to_owned()));
        section
    }
}
