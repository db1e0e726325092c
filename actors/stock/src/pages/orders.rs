//! Proposes what a store should order, drafts the orders, and lets programs decide about their rest.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::web::Query;
use chrono::Days;
use domain::limits::QUANTITY_MAX;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use web::address::with_query;
use web::body::{BufferedBody, FormBody};
use web::forms::lenient::Lenient;
use web::forms::{Form, button};
use web::page::Page;
use web::page_layout::redirect;
use web::report::ReportBuilder;
use web::routes::api::JsonResponse;

use super::context::{StockContext, StoreSelection, ViewQuery};
use super::listing::address_of;
use super::{API_ORDER_REST, DOCUMENTS, ITEM, ORDERS, PageResult, StockBackend, document, json_response, parse_json};
use crate::catalogue::NamesByCode;
use crate::needs::ItemNeed;
use crate::offers;
use crate::rights::{KeepStock, ViewQuantities};
use crate::rules::document::orders::OrderRest;
use crate::rules::supply::ItemDemand;
use crate::setup::{self, SupplyTerms};
use crate::{StockError, documents};

struct OrderProposal {
    item: String,
    need: ItemDemand,
    terms: SupplyTerms,
}

/// The form is only a button.
#[derive(Deserialize)]
pub(super) struct DraftOrdersForm {}

/// Orders and warnings are shown for one store: that of the address, or else the first that is open.
pub(super) fn chosen_store<'a>(context: &'a StockContext, stores: &'a BTreeSet<String>) -> Result<&'a str, StockError> {
    let requested = context.store(stores)?;
    if !requested.is_empty() {
        return Ok(requested);
    }
    let first_open = stores.iter().min_by_key(|store| context.directory().is_closed(store));
    Ok(first_open.map_or("", String::as_str))
}

pub(super) fn store_filter(context: &StockContext, stores: &BTreeSet<String>, store: &str) -> Option<Form> {
    context
        .store_field(stores, store, StoreSelection::One)
        .map(|field| Form::get(context.path, vec![field], context.tr("show")))
}

/// Goods that the store makes itself are not ordered.
async fn proposals(context: &StockContext, store: &str) -> Result<Vec<OrderProposal>, StockError> {
    let mut needs = context.needs(store).await?;
    needs.retain(|_, entry| entry.need.to_order().is_positive());
    let recipes = setup::recipes_of(context.db(), needs.keys().map(String::as_str).collect()).await?;
    let is_made = |item: &str| {
        recipes.of(item, i64::MAX).is_some_and(|recipe| recipe.is_made_to_order || !recipe.parts.is_empty())
    };
    let names = NamesByCode::of(context.db(), needs.keys().map(String::as_str).collect()).await?;

    let mut proposals: Vec<OrderProposal> = needs
        .into_iter()
        .filter(|(item, _)| !is_made(item) && !names.get(item).is_empty())
        .map(|(item, ItemNeed { need, terms, .. })| OrderProposal { item, need, terms })
        .collect();
    proposals.sort_by_key(|proposal| (proposal.terms.supplier.is_none(), proposal.terms.supplier.clone()));
    Ok(proposals)
}

pub(super) async fn page(page: Page<ViewQuantities, StockBackend>, view: Query<Lenient<ViewQuery>>) -> PageResult {
    let context = &StockContext::new(page.erase_right(), ORDERS, view);
    draw(context).await
}

async fn draw(context: &StockContext) -> PageResult {
    let stores = context.stores().await?;
    let suppliers = crate::suppliers::all(context.db()).await?;
    let store = chosen_store(context, &stores)?;
    let proposals = proposals(context, store).await?;
    let names = NamesByCode::of(context.db(), proposals.iter().map(|row| row.item.as_str()).collect()).await?;

    let supplier =
        |terms: &SupplyTerms| terms.supplier.as_ref().and_then(|id| suppliers.get(id)).map_or("", |known| &known.name);
    let mut columns = ReportBuilder::new(&proposals)
        .text("item", |row| &row.item)
        .text("name", |row| names.get(&row.item))
        .text("supplier", |row| supplier(&row.terms))
        .quantity("stock", |row| row.need.stock)
        .quantity("coming", |row| row.need.coming)
        .quantity("per_week", |row| row.need.sold_a_week())
        .quantity("least", |row| row.terms.least)
        .quantity("pack", |row| row.terms.pack)
        .quantity("order", |row| row.need.to_order());
    if proposals.iter().any(|row| row.need.reserved.is_positive()) {
        columns = columns.quantity("reserved", |row| row.need.reserved);
    }
    let table = columns.table();
    if context.wants_file() {
        return context.file("orders", table).await;
    }

    let link = |row: usize| Some(with_query(ITEM, [("item", proposals[row].item.as_str()), ("store", store)]));
    let mut section = context
        .table(context.tr("tab-orders"), &table, link)
        .note(context.tr("orders-note"))
        .files(&context.current_address());
    section.filter = store_filter(context, &stores, store);
    if context.may_buy() && !proposals.is_empty() {
        let buttons = vec![button("create", context.tr("draft-orders"))];
        section.forms.push(Form::post("", context.address_with("store", store), buttons));
    }
    context.render(context.tr("tab-orders"), ORDERS, vec![section])
}

/// Makes one draft for each supplier, and one for the goods that have none.
pub(super) async fn create(
    page: Page<KeepStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    FormBody(form): FormBody<Lenient<DraftOrdersForm>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), ORDERS, view);
    match draft_orders(context).await {
        Ok(next) => Ok(redirect(&next)),
        Err(error) => {
            context.refuse_form(error.into(), form.pairs)?;
            draw(context).await
        }
    }
}

/// Returns the address to go on to.
async fn draft_orders(context: &StockContext) -> Result<String, StockError> {
    let stores = context.stores().await?;
    let suppliers = crate::suppliers::all(context.db()).await?;
    let store = chosen_store(context, &stores)?;

    let mut orders = BTreeMap::<String, Vec<DocumentLine>>::new();
    for OrderProposal { item, need, terms } in proposals(context, store).await? {
        let line = DocumentLine { price: terms.price, ..DocumentLine::new(item, need.to_order().min(QUANTITY_MAX)) };
        orders.entry(terms.supplier.unwrap_or_default()).or_default().push(line);
    }

    let mut ids = Vec::new();
    for (party, mut lines) in orders {
        let offers =
            offers::for_items(context.db(), &party, &Vec::from_iter(lines.iter().map(|line| line.item.as_str())))
                .await?;
        for line in &mut lines {
            line.price = offers.get(&line.item).and_then(|offer| offer.terms.price).or(line.price);
        }
        let due = suppliers.get(&party).map(|supplier| context.today() + Days::new(supplier.lead_days.into()));
        // Pressing the button again must not order twice.
        let existing = documents::queries::draft_order(context.db(), store, &party).await?;
        let mut draft =
            existing.unwrap_or(StockDocument { party, due, ..StockDocument::new(StockDocumentKind::Order, store) });
        let listed: BTreeSet<String> = draft.lines.iter().map(|line| line.item.clone()).collect();
        draft.lines.extend(lines.into_iter().filter(|line| !listed.contains(&line.item)));
        ids.push(context.stock().save(&context.principal.name, draft).await?.id);
    }

    Ok(match ids[..] {
        [id] => address_of(id, ""),
        _ => with_query(DOCUMENTS, [("store", store), ("kind", "order"), ("state", "draft")]),
    })
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub(super) struct OrderRestRequest {
    /// It is the id of a posted order.
    order: i64,
    rest: OrderRest,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct OrderRestAnswer {
    rest: OrderRest,
    /// The order's deliveries have not brought these goods.
    lines: Vec<OrderRestLine>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct OrderRestLine {
    item: String,
    quantity: Quantity,
}

pub(super) async fn decide_rest(
    page: Page<KeepStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    body: BufferedBody,
) -> PageResult<JsonResponse<OrderRestAnswer>> {
    let context = &StockContext::new(page.erase_right(), API_ORDER_REST, view);
    let OrderRestRequest { order, rest } = parse_json(body)?;
    document::visible(context, order).await?;
    let lines = context.stock().decide_rest(&context.principal.name, order, rest).await?;
    let lines = lines.into_iter().map(|line| OrderRestLine { item: line.item, quantity: line.quantity }).collect();
    Ok(json_response(&OrderRestAnswer { rest, lines }))
}
