//! The REST routes of orders and invoices.

use actix_web::web::{Path, Query};
use chrono::{DateTime, FixedOffset};
use domain::customer_order::{CustomerOrder, CustomerOrderSummary, CustomerOrderView, OrderEntryKind};
use domain::money::{Money, Price};
use domain::quantity::Quantity;
use messages::v1::stock::ReservationFilter;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use uuid::Uuid;
use web::body::Json;
use web::forms::as_sentence;
use web::http_error::HttpError;
use web::idempotency::RequestKey;
use web::page::Page;
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, JsonResult, get, post, put};

use super::list::shown_stores;
use super::{OrdersPage, chosen_store, refusal, visible_order};
use crate::book::{OrderBook, OrderBookError};
use crate::changes::{OutsidePayment, request_id};
use crate::invoices::{self, CustomerInvoice, InvoiceRequest};
use crate::pricing::{OrderRequest, priced_items};
use crate::records::{self, OrderFilter, OrderStage};
use crate::reservations;
use crate::rights::{IssueInvoices, KeepOrders, RefundOrders, ViewOrders};

const ORDERS: &str = "/api/v1/customer-orders";
const RESERVATIONS: &str = "/api/v1/customer-orders/reservations";
const ORDER: &str = "/api/v1/customer-orders/{id}";
const DEPOSITS: &str = "/api/v1/customer-orders/{id}/deposits";
const REFUNDS: &str = "/api/v1/customer-orders/{id}/refunds";
const CANCEL: &str = "/api/v1/customer-orders/{id}/cancel";
const PRICE: &str = "/api/v1/prices/{item}";
const INVOICES: &str = "/api/v1/invoices";
const PAGE_ROWS: usize = 200;

pub(super) fn routes() -> [GuardedRoute; 11] {
    [
        get(ORDERS, Some(ViewOrders), list, "List customers' orders, newest first."),
        post(ORDERS, Some(KeepOrders), place, "Place a quote, an order or a layaway."),
        get(RESERVATIONS, Some(ViewOrders), reserved, "List the goods that open orders wait for at a store.")
            .documented(|operation| operation.status("422", "The store is missing or unknown.")),
        get(ORDER, Some(ViewOrders), read, "Read an order with its lines and entries."),
        put(ORDER, Some(KeepOrders), change, "Replace the terms of an open order."),
        post(DEPOSITS, Some(KeepOrders), deposit, "Enter a deposit that was paid outside the tills."),
        post(REFUNDS, Some(RefundOrders), refund, "Enter a deposit that was paid back outside the tills."),
        post(CANCEL, Some(KeepOrders), cancel, "Cancel an order, and free its goods."),
        get(PRICE, Some(ViewOrders), price, "Read the retail price that an item has at a store now.")
            .documented(|operation| operation.status("422", "The store is missing or unknown.")),
        get(INVOICES, Some(ViewOrders), list_invoices, "List invoices and credit notes, newest first.")
            .documented(|operation| operation.note("The PDF of each is at /invoices/{number}.")),
        post(INVOICES, Some(IssueInvoices), issue_invoice, "Issue the invoice of a receipt, or correct its details."),
    ]
}

#[derive(Deserialize, JsonSchema)]
struct OrderPath {
    /// It is the order's id, or its number.
    id: String,
}

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
struct OrderApiQuery {
    stage: Option<OrderStage>,
    store: String,
    /// These words must be in the number, the reference, or the customer's name, phone or mail address.
    find: String,
    /// The list goes on behind the order with this id.
    after: Option<Uuid>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct CustomerOrdersPage {
    orders: Vec<CustomerOrderSummary>,
    /// If there may be more, this is `after` for the next request.
    next_after: Option<Uuid>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "CustomerOrder")]
struct OrderWithEntries {
    #[serde(flatten)]
    view: CustomerOrderView,
    entries: Vec<ListedOrderEntry>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ListedOrderEntry {
    kind: OrderEntryKind,
    at: DateTime<FixedOffset>,
    /// This much of the deposit was paid, refunded or used.
    amount: Money,
    /// It is the number of the receipt, if a till made the entry.
    receipt: Option<String>,
    reference: String,
}

fn answer(page: &OrdersPage, outcome: Result<CustomerOrder, OrderBookError>) -> JsonResult<OrderWithEntries> {
    let order = outcome.map_err(|error| refusal(page, error))?;
    let view = order.view();
    let entries = order.entries.into_iter().map(|entry| ListedOrderEntry {
        kind: entry.kind,
        at: entry.at,
        amount: entry.amount,
        receipt: entry.receipt,
        reference: entry.reference,
    });
    Ok(JsonResponse::ok(&OrderWithEntries { view, entries: entries.collect() }))
}

async fn list(page: Page<ViewOrders, OrderBook>, query: Query<OrderApiQuery>) -> JsonResult<CustomerOrdersPage> {
    let page = &page.erase_right();
    let stores = shown_stores(page, &query.store)?;
    let filter = OrderFilter {
        stores: stores.only(),
        stages: query.stage.as_slice(),
        text: &query.find,
        due_before: None,
        customer: None,
        after: query.after,
    };
    let orders = records::list(&page.database.reader, &filter, PAGE_ROWS).await.map_err(HttpError::internal)?;
    let next_after = orders.last().filter(|_| orders.len() == PAGE_ROWS).map(|last| last.id);
    Ok(JsonResponse::ok(&CustomerOrdersPage { orders, next_after }))
}

async fn read(page: Page<ViewOrders, OrderBook>, path: Path<OrderPath>) -> JsonResult<OrderWithEntries> {
    let page = &page.erase_right();
    answer(page, visible_order(page, &path.id).await)
}

async fn place(
    page: Page<KeepOrders, OrderBook>,
    key: RequestKey,
    body: Json<OrderRequest>,
) -> JsonResult<OrderWithEntries> {
    let page = &page.erase_right();
    let id = request_id(&page.principal.name, key.text());
    let placing = async { page.place(&page.principal.name, id, chosen_store(page, &body.store)?, &body).await };
    answer(page, placing.await)
}

async fn change(
    page: Page<KeepOrders, OrderBook>,
    path: Path<OrderPath>,
    body: Json<OrderRequest>,
) -> JsonResult<OrderWithEntries> {
    let page = &page.erase_right();
    let changing = async {
        let order = visible_order(page, &path.id).await?;
        let store = if body.store.is_empty() { order.terms.store } else { chosen_store(page, &body.store)? };
        page.change(&page.principal.name, order.id, None, store, &body).await
    };
    answer(page, changing.await)
}

async fn cancel(page: Page<KeepOrders, OrderBook>, path: Path<OrderPath>) -> JsonResult<OrderWithEntries> {
    let page = &page.erase_right();
    let cancelling = async { page.cancel(&page.principal.name, visible_order(page, &path.id).await?.id).await };
    answer(page, cancelling.await)
}

async fn deposit(
    page: Page<KeepOrders, OrderBook>,
    path: Path<OrderPath>,
    key: RequestKey,
    Json(payment): Json<OutsidePayment>,
) -> JsonResult<OrderWithEntries> {
    enter(&page.erase_right(), &path.id, &key, OrderEntryKind::Deposit, payment).await
}

async fn refund(
    page: Page<RefundOrders, OrderBook>,
    path: Path<OrderPath>,
    key: RequestKey,
    Json(payment): Json<OutsidePayment>,
) -> JsonResult<OrderWithEntries> {
    enter(&page.erase_right(), &path.id, &key, OrderEntryKind::Refund, payment).await
}

async fn enter(
    page: &OrdersPage,
    order: &str,
    key: &RequestKey,
    kind: OrderEntryKind,
    payment: OutsidePayment,
) -> JsonResult<OrderWithEntries> {
    let entry_id = request_id(&page.principal.name, key.text());
    let entering = async {
        let order = visible_order(page, order).await?;
        page.enter_payment(&page.principal.name, order.id, entry_id, kind, payment).await
    };
    answer(page, entering.await)
}

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
struct StoreQuery {
    /// It may be left out if there is only one store.
    store: String,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ReservedGoods {
    store: String,
    reservations: Vec<ReservedItem>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ReservedItem {
    item: String,
    quantity: Quantity,
}

async fn reserved(page: Page<ViewOrders, OrderBook>, query: Query<StoreQuery>) -> JsonResult<ReservedGoods> {
    let page = &page.erase_right();
    let store = chosen_store(page, &query.store).map_err(|invalid| refusal(page, invalid.into()))?;
    let filter = ReservationFilter { store: Some(store.as_str()), items: None };
    let found = reservations::list(&page.database.reader, filter).await.map_err(HttpError::internal)?;
    let items = found.into_iter().map(|reserved| ReservedItem { item: reserved.item, quantity: reserved.quantity });
    Ok(JsonResponse::ok(&ReservedGoods { store: store.to_string(), reservations: items.collect() }))
}

#[derive(Deserialize, JsonSchema)]
struct ItemPath {
    /// It is the item's code.
    item: String,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct PriceInForce {
    store: String,
    item: String,
    name: String,
    /// It is before any promotion.
    price: Price,
}

async fn price(
    page: Page<ViewOrders, OrderBook>,
    path: Path<ItemPath>,
    query: Query<StoreQuery>,
) -> JsonResult<PriceInForce> {
    let page = &page.erase_right();
    let store = chosen_store(page, &query.store).map_err(|invalid| refusal(page, invalid.into()))?;
    let code = path.item.replace('\0', "");
    let found = priced_items(&page.database.reader, &store, page.now_at(store.as_str()), vec![&code], None).await;
    let item = found.map_err(HttpError::internal)?.remove(&code);
    let unknown = || {
        HttpError::not_found(as_sentence(&page.l10n.tr_with("bad-no-item", [("given", sheets::excerpt(&code).into())])))
    };
    let item = item.ok_or_else(unknown)?;
    Ok(JsonResponse::ok(&PriceInForce { store: store.to_string(), item: code, name: item.name, price: item.price }))
}

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
struct InvoiceApiQuery {
    store: String,
    /// These words must be in the number, the receipt's number, or the customer's name or tax number.
    find: String,
    /// The list goes on below this number.
    before: Option<i64>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct InvoicesPage {
    invoices: Vec<CustomerInvoice>,
    /// If there may be more, this is `before` for the next request.
    next_before: Option<i64>,
}

async fn list_invoices(page: Page<ViewOrders, OrderBook>, query: Query<InvoiceApiQuery>) -> JsonResult<InvoicesPage> {
    let page = &page.erase_right();
    let stores = shown_stores(page, &query.store)?;
    let listing = invoices::list(&page.database.reader, &stores, &query.find, query.before, PAGE_ROWS);
    let invoices = listing.await.map_err(HttpError::internal)?;
    let next_before = invoices.last().filter(|_| invoices.len() == PAGE_ROWS).map(|last| last.number);
    Ok(JsonResponse::ok(&InvoicesPage { invoices, next_before }))
}

async fn issue_invoice(
    page: Page<IssueInvoices, OrderBook>,
    Json(request): Json<InvoiceRequest>,
) -> JsonResult<CustomerInvoice> {
    let page = &page.erase_right();
    let issuing = page.issue_invoice(&page.principal.name, &page.principal.stores, request);
    Ok(JsonResponse::ok(&issuing.await.map_err(|error| refusal(page, error))?))
}
