//! Lists the groups of items. A group exists for as long as an item is in it.

use actix_web::web::Query;
use domain::search::{SearchText, sort_key};
use domain::text::is_same_name;
use serde::Deserialize;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section};
use web::rights::{ChangeCatalogue, ViewCatalogue};
use web::table::{Cell, TableOf};

use super::bulk::{self, BulkKind};
use super::{CatalogueState, catalogue, failed, group_rename};

pub(super) const PATH: &str = "/catalogue/groups";
const ROWS_SHOWN: usize = 500;

#[derive(Deserialize)]
pub(super) struct GroupsQuery {
    name: String,
}

pub(super) async fn page(page: Page<ViewCatalogue, CatalogueState>, query: Query<Lenient<GroupsQuery>>) -> HttpResult {
    let text = SearchText::new(&query.name);
    let mut groups = page.index.groups().await.map_err(failed)?;
    groups.retain(|group| text.matches(&group.name));
    groups.sort_by_cached_key(|group| sort_key(&group.name));

    let title = page.tr("groups-menu");
    let mut table = TableOf::new(title.clone(), groups.iter().take(ROWS_SHOWN))
        .text(page.tr("item-group"), |group| Cell::link(&group.name, catalogue::group_address(&group.name)))
        .number(page.tr("catalogue-items"), |group| page.l10n.count(group.items));
    if page.may(ChangeCatalogue) {
        table = table.text(page.tr("fact-price"), |group| {
            Cell::link(page.tr("bulk-prices"), bulk::group_address(BulkKind::Prices, &group.name))
        });
        table = table.text(page.tr("item-name"), |group| {
            Cell::link(page.tr("group-rename"), group_rename::address(&group.name))
        });
    }

    let mut section = Section::of(table.or(page.tr("groups-none")));
    if groups.len() > ROWS_SHOWN {
        section.note = page.l10n.tr_with("bulk-first-shown", [("count", ROWS_SHOWN.into())]);
    }
    let name = Field::new("name", page.tr("item-name"), FieldKind::Search).optional().with(&query.name);
    section.filter = Some(Form::get(PATH, vec![name], page.tr("search")));
    page.render_sheet(&title, PATH, &PageLayout { sections: vec![section], ..PageLayout::default() })
}

/// Returns the spelling that a typed group has already, so that "drinks" does not appear beside "Drinks".
pub(super) async fn usual_spelling(state: &CatalogueState, typed: &str) -> Result<String, HttpError> {
    let groups = state.index.groups().await.map_err(failed)?;
    let is_exact = groups.iter().any(|group| group.name == typed);
    let known = groups.into_iter().find(|group| !is_exact && is_same_name(&group.name, typed));
    Ok(known.map_or_else(|| typed.to_owned(), |group| group.name))
}
