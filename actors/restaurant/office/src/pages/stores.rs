//! Which menu each restaurant serves, and the steps between its own and the chain's.

use actix_web::web::Query;
use restaurant::chain::menus::StoreMenuRow;
use serde::Deserialize;
use uuid::Uuid;
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{PageLayout, Section};
use web::table::{Cell, TableOf};

use super::{DISHES, EditorPage, MenuQuery, MenuScope, STORES, recorded_restaurants};
use crate::offers::offered_by;

/// Returns `None` for a store that has never had a menu of its own.
fn own_menu_section(scope: &MenuScope, store: &str, row: &StoreMenuRow) -> Option<Section> {
    let page = &scope.page;
    let version = row.own_version?;
    let step =
        |action| button(action, page.tr(&format!("chain-{action}"))).asks(page.tr(&format!("chain-{action}-sure")));
    let mut buttons = Vec::new();
    if !row.has_own_menu() {
        buttons.push(step("own"));
    } else {
        buttons.extend(page.principal.stores.is_all().then(|| step("adopt")));
        buttons.extend((!scope.menus.chain.entries.is_empty()).then(|| step("follow")));
    }
    let mut section = Section::new(page.site.directory().store_name(store));
    section.is_folded = !row.has_own_menu();
    section
        .forms
        .push(Form::post("", with_query(STORES, [("store", store)]), buttons).hidden("version", version.to_string()));
    Some(section)
}

pub(super) async fn page(page: EditorPage, query: Query<Lenient<MenuQuery>>) -> HttpResult {
    let scope = MenuScope::open(page.erase_right(), "").await?;
    let page = &scope.page;
    let directory = page.site.directory();
    let mut stores = scope.menus.stores.clone();
    for code in recorded_restaurants(&directory) {
        stores.entry(code.to_owned()).or_default();
    }
    stores.retain(|code, _| page.principal.stores.has(code) && !directory.is_closed(code));

    let table = TableOf::new(page.tr("chain-stores"), &stores)
        .text(page.tr("switcher-store"), |(code, _)| {
            Cell::link(directory.store_name(code), with_query(DISHES, [("store", code.as_str())]))
        })
        .text(page.tr("menu-title"), |(code, row)| match scope.menus.stores.get(*code) {
            None => page.tr("chain-serves-unknown"),
            Some(_) if row.has_own_menu() => page.tr("chain-serves-own"),
            Some(_) => page.tr("chain-serves-chain"),
        })
        .number(page.tr("chain-overrides"), |(_, row)| {
            page.l10n.count(row.overrides.entries.len() + row.overrides.modifiers.len())
        });
    let mut sections = vec![Section::of(table.or(page.tr("chain-no-stores"))).note(page.tr("chain-stores-note"))];
    sections.extend(stores.iter().filter_map(|(code, row)| own_menu_section(&scope, code, row)));
    scope.render(
        &page.tr("menu-title"),
        STORES,
        PageLayout { flash: scope.flash(&query), sections, ..PageLayout::default() },
    )
}

#[derive(Deserialize)]
pub(super) struct OwnMenuForm {
    #[serde(rename = "do")]
    action: OwnMenuAction,
    /// The visitor has seen this version of the store's own menu.
    #[serde(deserialize_with = "parsed")]
    version: Option<Uuid>,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum OwnMenuAction {
    Own,
    Follow,
    Adopt,
    #[serde(other)]
    Unknown,
}

pub(super) async fn act(
    page: EditorPage,
    query: Query<Lenient<MenuQuery>>,
    FormBody(form): FormBody<Lenient<OwnMenuForm>>,
) -> HttpResult {
    let scope = MenuScope::open(page.erase_right(), &query.store).await?;
    let page = &scope.page;
    let store = scope.store.as_deref().ok_or_else(HttpError::no_such_page)?;
    let mut edit = scope.edit().await?;
    let row = edit.menus.store_mut(store);
    if row.own_version.is_none() || row.own_version != form.version {
        return Err(HttpError::conflict(page.tr("chain-own-changed")));
    }
    match form.action {
        OwnMenuAction::Own => row.replaced_version = None,
        OwnMenuAction::Follow => row.replaced_version = row.own_version,
        OwnMenuAction::Adopt if !page.principal.stores.is_all() => {
            return Err(HttpError::other_stores(&page.principal));
        }
        OwnMenuAction::Adopt => {
            // The store goes on serving exactly what it had.
            *row = StoreMenuRow {
                own_version: row.own_version,
                replaced_version: row.own_version,
                ..StoreMenuRow::default()
            };
            edit.menus.chain = offered_by(&edit.transaction, store).await.map_err(HttpError::internal)?;
        }
        OwnMenuAction::Unknown => return Err(HttpError::bad_request(page.tr("no-such-button"))),
    }
    scope.commit(edit).await?;
    Ok(scope.back_to(STORES))
}
