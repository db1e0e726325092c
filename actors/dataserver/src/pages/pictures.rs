//! Serves, takes and removes the picture of an item.

use std::collections::HashMap;

use actix_web::http::header::{CACHE_CONTROL, ContentType};
use actix_web::web::{Payload, Query};
use actix_web::{HttpRequest, HttpResponse};
use askama::Template;
use domain::item::Item;
use link::datasets::encoded;
use messages::v1::catalogue::ITEM_PICTURES;
use sea_orm::DbErr;
use serde::Deserialize;
use web::address::with_query;
use web::components::Panel;
use web::forms::lenient::Lenient;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::redirect;
use web::pictures::{ITEM_PICTURE, PictureLimits, item_picture_address};
use web::rights::{ChangeCatalogue, ViewCatalogue};
use web::texts::Localizer;

use super::catalogue::item_address;
use super::prices_in_force::PricedItem;
use super::{CatalogueState, failed};
use crate::browse;
use crate::pictures::ItemPicture;
use crate::publisher::edits::RowEdit;

pub(super) const REMOVE: &str = "/catalogue/picture/remove";
pub(super) const LIMITS: PictureLimits = ItemPicture::LIMITS;

type EditorPage = Page<ChangeCatalogue, CatalogueState>;

#[derive(Deserialize)]
pub(super) struct PictureQuery {
    code: String,
    version: String,
}

#[derive(Template)]
#[template(path = "item_picture.html")]
struct PictureTemplate<'a> {
    l10n: &'a Localizer,
    item: &'a Item,
    picture: Option<String>,
    may_change: bool,
}

impl PictureTemplate<'_> {
    fn address(&self, path: &str) -> String {
        with_query(path, [("code", self.item.code.0.as_str())])
    }
}

/// Returns the addresses of the pictures by the codes of the items that have one.
pub(super) async fn addresses(state: &CatalogueState, items: &[PricedItem]) -> Result<HashMap<String, String>, DbErr> {
    let codes = Vec::from_iter(items.iter().map(|priced| priced.item.code.0.as_str()));
    let versions = encoded::live_versions(&state.reader, ITEM_PICTURES, &codes).await?;
    Ok(versions.into_iter().map(|(code, version)| (code.clone(), item_picture_address(&code, version))).collect())
}

/// Returns `None` if there is no picture and the visitor may not add one.
pub(super) async fn panel(page: &Page<(), CatalogueState>, priced: &PricedItem) -> Result<Option<Panel>, HttpError> {
    let picture = addresses(page, std::slice::from_ref(priced)).await.map_err(failed)?.into_values().next();
    let may_change = page.may(ChangeCatalogue);
    if picture.is_none() && !may_change {
        return Ok(None);
    }
    let html = PictureTemplate { l10n: &page.l10n, item: &priced.item, picture, may_change }.render();
    let html = html.map_err(HttpError::internal)?;
    Ok(Some(Panel { is_aside: true, title: page.tr("item-picture"), html, ..Panel::default() }))
}

async fn find_item<R>(page: &Page<R, CatalogueState>, query: &PictureQuery) -> Result<Item, HttpError> {
    let mut found = browse::with_codes(&page.reader, std::slice::from_ref(&query.code)).await.map_err(failed)?;
    found.pop().ok_or_else(|| HttpError::not_found(page.tr("item-unknown")))
}

pub(super) async fn file(page: Page<ViewCatalogue, CatalogueState>, query: Query<Lenient<PictureQuery>>) -> HttpResult {
    let item = find_item(&page, &query).await?;
    let row = encoded::row(&page.reader, ITEM_PICTURES, &item.code.0).await.map_err(failed)?;
    let row = row.ok_or_else(HttpError::no_such_page)?;
    let caching = if query.version.is_empty() { "no-store" } else { "private, max-age=604800" };
    Ok(HttpResponse::Ok().insert_header(ContentType::jpeg()).insert_header((CACHE_CONTROL, caching)).body(row.body))
}

pub(super) async fn upload(
    page: EditorPage,
    query: Query<Lenient<PictureQuery>>,
    request: HttpRequest,
    body: Payload,
) -> HttpResult {
    let item = find_item(&page, &query).await.map_err(HttpError::as_json)?;
    let picture = LIMITS.receive(&page.l10n, &request, body, ItemPicture::shrink).await?;
    let edit = RowEdit::PutPicture { code: item.code, picture };
    page.change.edit(&page.l10n, &page.principal, None, edit).await.map_err(HttpError::as_json)?;
    Ok(HttpResponse::NoContent().finish())
}

pub(super) async fn remove(page: EditorPage, query: Query<Lenient<PictureQuery>>) -> HttpResult {
    let item = find_item(&page, &query).await?;
    page.change.edit(&page.l10n, &page.principal, None, RowEdit::RemovePicture(item.code.clone())).await?;
    Ok(redirect(&item_address(&item)))
}
