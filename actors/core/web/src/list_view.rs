//! Puts a long list into a card: filters as chips above its table, pages below it, and a bar for the ticked rows.

use askama::Template;

use crate::bulk::BulkActions;
use crate::components::{PageLink, icon};
use crate::forms::Form;
use crate::table::Table;
use crate::texts::Localizer;

/// The rows that a page shows, counted from 0.
pub struct ListPaging {
    pub offset: usize,
    pub total: usize,
    pub previous: Option<String>,
    pub next: Option<String>,
}

pub struct ListTab {
    pub link: PageLink,
    pub is_shown: bool,
}

#[derive(Template)]
#[template(path = "list_view.html")]
pub struct ListView {
    pub l10n: Localizer,
    pub tabs: Vec<ListTab>,
    pub filter: Form,
    /// Each names a filter that is on, and leads to the list without it.
    pub chips: Vec<PageLink>,
    pub table: Table,
    /// This button stands under the table's text for an empty list.
    pub empty_action: Option<PageLink>,
    pub paging: ListPaging,
    pub footnote: String,
    pub bulk: Option<BulkActions>,
}

impl ListView {
    fn range_text(&self) -> String {
        let ListPaging { offset, total, .. } = self.paging;
        let first = self.l10n.count(offset + 1).into();
        let last = self.l10n.count(offset + self.table.rows.len()).into();
        self.l10n.tr_with("list-range", [("first", first), ("last", last), ("total", self.l10n.count(total).into())])
    }

    fn total_text(&self) -> String {
        self.l10n.count(self.paging.total)
    }

    fn select_all_text(&self) -> String {
        self.l10n.tr_with("list-select-all", [("total", self.total_text().into())])
    }
}
