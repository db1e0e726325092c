//! The chain's menu and the stores' overrides in the REST API.

use actix_web::HttpRequest;
use actix_web::web::{Path, Payload};
use imports::ImportReport;
use imports::rest::ImportQuery;
use imports::rest::ImportStepPath;
use restaurant::chain::menus::{CHAIN_KEY, ChainMenus, MenuOverrides, StoreMenuRow, read_row};
use restaurant::setup::MenuContent;
use restaurant::setup::cells::stored_tax;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use web::body::Json;
use web::http_error::HttpError;
use web::page::Page;
use web::rights::{SetUpRestaurant, ViewCatalogue};
use web::routes::GuardedRoute;
use web::routes::api::{EmptyObject, JsonResponse, JsonResult, get, post, put};

use super::files::read_file;
use super::{EditorPage, MenuScope};
use crate::MenuBook;
use crate::offers::offered_by;

const MENU: &str = "/api/v1/menu";
const STORE: &str = "/api/v1/menu/stores/{store}";

#[derive(Deserialize, JsonSchema)]
struct MenuStorePath {
    /// The store's code.
    store: String,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ServedMenu {
    /// The store serves its own menu, so neither the chain's nor the overrides apply.
    has_own_menu: bool,
    overrides: MenuOverrides,
    /// This is what the store serves.
    menu: MenuContent,
}

pub(super) fn routes() -> Vec<GuardedRoute> {
    let change = Some(SetUpRestaurant);
    vec![
        get(MENU, Some(ViewCatalogue), read_menu, "Read the chain's menu.").for_stores(),
        put(MENU, change, put_menu, "Replace the chain's menu."),
        get(STORE, Some(ViewCatalogue), read_store, "Read the menu that a store serves.").for_stores(),
        put(STORE, change, put_overrides, "Replace a store's overrides of the menu.").for_stores(),
        post("/api/v1/menu/import", change, upload, "Import a menu.").documented(imports::rest::document_upload),
        post("/api/v1/menu/import/{step}", change, step, "Go on with the import of a menu.")
            .documented(imports::rest::document_step),
    ]
}

async fn read_menu(page: Page<ViewCatalogue, MenuBook>) -> JsonResult<MenuContent> {
    Ok(JsonResponse::ok(&read_row(&page.database.reader, CHAIN_KEY).await.map_err(HttpError::internal)?))
}

async fn read_store(page: Page<ViewCatalogue, MenuBook>, path: Path<MenuStorePath>) -> JsonResult<ServedMenu> {
    let MenuScope { page, menus, overrides, content, .. } = MenuScope::open(page.erase_right(), &path.store).await?;
    let has_own_menu = menus.stores.get(&path.store).is_some_and(StoreMenuRow::has_own_menu);
    let menu = if has_own_menu {
        offered_by(&page.database.reader, &path.store).await.map_err(HttpError::internal)?
    } else {
        content
    };
    Ok(JsonResponse::ok(&ServedMenu { has_own_menu, overrides, menu }))
}

async fn replace(scope: &MenuScope, put: impl FnOnce(&mut ChainMenus)) -> JsonResult<EmptyObject> {
    let l10n = &scope.page.l10n;
    let mut edit = scope.edit().await?;
    put(&mut edit.menus);
    for entry in edit.menus.entries_mut(scope.store.as_deref()) {
        for tax in entry.takeaway_tax.iter_mut().chain(&mut entry.delivery_tax) {
            *tax = stored_tax(&scope.rules, tax.clone()).map_err(|invalid| web::forms::refuse_value(l10n, &invalid))?;
        }
    }
    edit.check_new_parts().await.map_err(|error| error.refusal(l10n))?;
    scope.commit(edit).await?;
    Ok(JsonResponse::ok(&EmptyObject {}))
}

async fn put_menu(page: EditorPage, Json(content): Json<MenuContent>) -> JsonResult<EmptyObject> {
    let scope = MenuScope::open(page.erase_right(), "").await?;
    replace(&scope, |menus| menus.chain = content).await
}

async fn put_overrides(
    page: EditorPage,
    path: Path<MenuStorePath>,
    Json(overrides): Json<MenuOverrides>,
) -> JsonResult<EmptyObject> {
    let scope = MenuScope::open(page.erase_right(), &path.store).await?;
    replace(&scope, |menus| menus.store_mut(&path.store).overrides = overrides).await
}

async fn upload(
    page: EditorPage,
    ImportQuery(query): ImportQuery,
    request: HttpRequest,
    payload: Payload,
) -> JsonResult<ImportReport> {
    let file = read_file(&request, payload).await?;
    page.import(&page.principal.name).answer_upload(&query, &[], file).await
}

async fn step(
    page: EditorPage,
    path: Path<ImportStepPath>,
    ImportQuery(query): ImportQuery,
) -> JsonResult<ImportReport> {
    page.import(&page.principal.name).answer_step(&path.step, &query, &[]).await
}
