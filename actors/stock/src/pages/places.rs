//! The places of a store, such as its back room: the page that keeps their list, and the choice in a document.

use actix_web::web::Query;
use serde::Deserialize;
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Choice, FieldKind, Form, button, choice};
use web::page::Page;
use web::page_layout::Section;
use web::page_layout::redirect;
use web::report::ReportBuilder;

use super::context::{StockContext, ViewQuery};
use super::orders::{chosen_store, store_filter};
use super::{DOCUMENTS, PLACES, PageResult, StockBackend};
use crate::StockError;
use crate::documents::places::{self, PlaceChange};
use crate::rights::{KeepStock, ViewQuantities};

#[derive(Deserialize)]
pub(super) struct StorePlaceQuery {
    place: String,
}

#[derive(Deserialize)]
pub(super) struct StorePlaceForm {
    #[serde(rename = "do")]
    action: PlaceAction,
    name: String,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum PlaceAction {
    Add,
    Rename,
    Remove,
    #[serde(other)]
    Unknown,
}

pub(super) fn link(context: &StockContext, store: &str) -> (String, String) {
    (context.tr("places"), with_query(PLACES, [("store", store)]))
}

/// Offers the sales floor and the store's places, and `current` even if it has been removed.
pub(super) async fn choices(context: &StockContext, store: &str, current: &str) -> Result<Vec<Choice>, StockError> {
    let places = places::of_store(context.db(), store).await?;
    let mut names = places.names();
    if !current.is_empty() && !names.contains(&current) {
        names.push(current);
    }
    let floor = choice("", context.tr("sales-floor"));
    Ok([floor].into_iter().chain(names.into_iter().map(|name| choice(name, name))).collect())
}

pub(super) async fn page(
    page: Page<ViewQuantities, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StorePlaceQuery>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), PLACES, view);
    draw(context, &query).await
}

async fn draw(context: &StockContext, query: &StorePlaceQuery) -> PageResult {
    let stores = context.stores().await?;
    let store = chosen_store(context, &stores)?;
    let places = places::of_store(context.db(), store).await?;
    let names = places.names();
    let may_change = context.may_buy() && !store.is_empty();
    if may_change && names.contains(&query.place.as_str()) {
        return context.render(query.place.clone(), DOCUMENTS, vec![edit_section(context, store, &query.place)]);
    }

    let stocked = places::stocked_items(context.db(), store).await?;
    let table = ReportBuilder::new(names.iter().copied())
        .text("place", |name| *name)
        .count("in_stock", |name| stocked.get(*name).copied().unwrap_or(0))
        .table();
    if context.wants_file() {
        return context.file("places", table).await;
    }

    let link = |row: usize| may_change.then(|| with_query(PLACES, [("store", store), ("place", names[row])]));
    let mut list = Section::new(context.tr("places"))
        .table_of(&context.l10n, &table, usize::MAX, &context.tr("places-none"), link)
        .note(context.tr("places-note"));
    list.filter = store_filter(context, &stores, store);

    let mut sections = vec![list];
    if may_change {
        let form = Form::post("", with_query(PLACES, [("store", store)]), vec![button("add", context.tr("create"))]);
        let mut new = Section::new(context.tr("new-place"));
        new.forms.push(form.fields(vec![context.field("name", FieldKind::Text)]));
        sections.push(new);
    }
    context.render(context.tr("places"), DOCUMENTS, sections)
}

fn edit_section(context: &StockContext, store: &str, place: &str) -> Section {
    let buttons = vec![button("rename", context.tr("rename-place")), button("remove", context.tr("remove-place"))];
    let form = Form::post("", with_query(PLACES, [("store", store), ("place", place)]), buttons);
    let mut section = Section::new(context.tr("edit")).note(context.tr("edit-place-note"));
    section.forms.push(form.fields(vec![context.field("name", FieldKind::Text).with(place)]));
    section.links.push(link(context, store));
    section
}

pub(super) async fn act(
    page: Page<KeepStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StorePlaceQuery>>,
    FormBody(form): FormBody<Lenient<StorePlaceForm>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), PLACES, view);
    match apply(context, &query, &form).await {
        Ok(next) => Ok(redirect(&next)),
        Err(error) => {
            context.refuse_form(error.into(), form.pairs)?;
            draw(context, &query).await
        }
    }
}

/// Returns the address to go on to.
async fn apply(context: &StockContext, query: &StorePlaceQuery, form: &StorePlaceForm) -> Result<String, StockError> {
    let stores = context.stores().await?;
    let store = Some(context.store(&stores)?).filter(|store| !store.is_empty()).ok_or(StockError::Unknown)?;
    let change = match form.action {
        PlaceAction::Add => PlaceChange::Add { name: form.name.clone() },
        PlaceAction::Rename => PlaceChange::Rename { place: query.place.clone(), name: form.name.clone() },
        PlaceAction::Remove => PlaceChange::Remove { place: query.place.clone() },
        PlaceAction::Unknown => return Err(StockError::Unknown),
    };
    context.visitors_stock().change_places(store, change).await?;
    Ok(with_query(PLACES, [("store", store), ("done", "saved")]))
}
