//! The pages and REST routes of orders and invoices, and what they share.

mod api;
mod contributions;
mod editor;
mod invoices;
mod list;
mod order;

use actix_web::HttpResponse;
use actix_web::http::header;
use chrono::NaiveDate;
use domain::customer_order::{CustomerOrder, CustomerOrderKind, CustomerOrderStatus, CustomerOrderSummary};
use domain::ids::StoreId;
use domain::sale_error::SaleError;
use domain::validation::ValidationError;
use domain::validation_error;
use pdf::{BusinessPaper, PdfError};
use sheets::cell::{self, DateOrder};
use sheets::excerpt;
use uuid::Uuid;
use web::forms::{self, Field, FieldKind, as_sentence};
use web::http_error::{HttpError, HttpResult};
use web::menu::{MenuGroup, MenuItem};
use web::page::{AppState, Page};
use web::report::export::attachment;
use web::routes::{GuardedRoute, get, post};
use web::site::Pages;
use web::texts::{Localizer, Texts};

use crate::book::{OrderBook, OrderBookError};
use crate::records;
use crate::reports::REPORTS;
use crate::rights::{IssueInvoices, KeepOrders, ViewOrders};

const ORDERS: &str = "/customer-orders";
const NEW_ORDER: &str = "/customer-orders/new";
const INVOICES: &str = "/invoices";
/// The parameter `format` asks for a paper with this word.
const PDF: &str = "pdf";
const MENU: [MenuItem; 2] = [
    MenuItem { href: ORDERS, label: "menu-orders", right: ViewOrders, group: MenuGroup::Sales, position: 20 },
    MenuItem { href: INVOICES, label: "menu-invoices", right: ViewOrders, group: MenuGroup::Sales, position: 21 },
];

/// Its handler has checked the right.
type OrdersPage = Page<(), OrderBook>;

impl AppState for OrderBook {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

pub(crate) fn pages(book: OrderBook) -> Pages {
    let reports = REPORTS.bind(book.database.reader.clone());
    Pages::new(&MENU, routes, book).reports(reports).contributes(contributions::contribute)
}

fn routes() -> Vec<GuardedRoute> {
    let pages = [
        get(ORDERS, Some(ViewOrders), |route| route.to(list::page)).follows_switcher(),
        get(NEW_ORDER, Some(KeepOrders), |route| route.to(editor::new_page)).follows_switcher(),
        post(NEW_ORDER, Some(KeepOrders), |route| route.to(editor::place)),
        get("/customer-orders/{id}", Some(ViewOrders), |route| route.to(order::page)),
        post("/customer-orders/{id}", Some(KeepOrders), |route| route.to(order::act)),
        get(INVOICES, Some(ViewOrders), |route| route.to(invoices::page)).follows_switcher(),
        post(INVOICES, Some(IssueInvoices), |route| route.to(invoices::issue)),
        get("/invoices/{number}", Some(ViewOrders), |route| route.to(invoices::download)),
    ];
    pages.into_iter().chain(api::routes()).map(GuardedRoute::for_stores).collect()
}

fn address(id: Uuid) -> String {
    format!("{ORDERS}/{id}")
}

pub(crate) fn label(l10n: &Localizer, field: &str) -> String {
    l10n.find(&format!("column-{}", field.replace('_', "-"))).unwrap_or_else(|| field.to_owned())
}

fn optional_field(l10n: &Localizer, name: &str, kind: FieldKind) -> Field {
    Field::new(name, label(l10n, name), kind).optional()
}

fn kind_word(kind: CustomerOrderKind) -> &'static str {
    match kind {
        CustomerOrderKind::Quote => "quote",
        CustomerOrderKind::Order => "order",
        CustomerOrderKind::Layaway => "layaway",
    }
}

pub(crate) fn kind_name(l10n: &Localizer, kind: CustomerOrderKind) -> String {
    l10n.word(kind_word(kind))
}

fn status_word(order: &CustomerOrderSummary, today: NaiveDate) -> &'static str {
    let is_late = order.due.is_some_and(|due| due < today);
    match order.status {
        CustomerOrderStatus::Open if is_late && order.kind == CustomerOrderKind::Quote => "expired",
        CustomerOrderStatus::Open if is_late => "overdue",
        CustomerOrderStatus::Open => "open",
        CustomerOrderStatus::Collected => "collected",
        CustomerOrderStatus::Cancelled => "cancelled",
    }
}

/// Finds an order by its id or its number, among those of the visitor's stores.
async fn visible_order(page: &OrdersPage, key: &str) -> Result<CustomerOrder, OrderBookError> {
    let snapshot = db::database::snapshot(&page.database.reader).await?;
    let found = match key.parse() {
        Ok(id) => records::get(&snapshot, id).await?,
        Err(_) => records::by_number(&snapshot, key).await?,
    };
    snapshot.commit().await?;
    found.filter(|order| page.principal.stores.has(order.terms.store.as_str())).ok_or(OrderBookError::Unknown)
}

/// Lists the stores that are open and for which the visitor may place orders.
fn own_stores(page: &OrdersPage) -> Vec<StoreId> {
    let directory = page.site.directory();
    let open = directory.stores.values().filter(|store| !store.is_closed).map(|store| store.code.clone());
    open.filter(|code| page.principal.stores.has(code.as_str())).collect()
}

/// No code stands for the only store.
fn chosen_store(page: &OrdersPage, code: &str) -> Result<StoreId, ValidationError> {
    let stores = own_stores(page);
    let is_meant = |store: &&StoreId| store.as_str() == code || (code.is_empty() && stores.len() == 1);
    match stores.iter().find(is_meant) {
        Some(store) => Ok(store.clone()),
        None if code.is_empty() => Err(validation_error!("store", "bad-empty")),
        None => Err(validation_error!("store", "bad-store", given = excerpt(code))),
    }
}

fn parse_day(field: &str, text: &str) -> Result<Option<NaiveDate>, ValidationError> {
    cell::optional(field, text, |text| cell::date(text, DateOrder::Unknown))
}

/// Words what a till would be told.
fn as_invalid(page: &OrdersPage, refusal: &SaleError) -> ValidationError {
    match refusal {
        SaleError::OrderHeld(receipt) => validation_error!("", "bad-order-held", receipt = receipt),
        SaleError::QuoteExpired => validation_error!("", "bad-quote-expired"),
        SaleError::AmountNotPositive => validation_error!("amount", "bad-not-positive"),
        SaleError::TooManyDeposits => validation_error!("", "bad-too-many-deposits"),
        SaleError::DepositTooLarge { left } => {
            validation_error!("amount", "bad-over-balance", left = page.amount(*left))
        }
        SaleError::RefundOverDeposit { held } => {
            validation_error!("amount", "bad-over-deposit", held = page.amount(*held))
        }
        _ => validation_error!("", "bad-order-ended"),
    }
}

/// A field of a line stands behind the line's number, as in "3.price".
fn refusal(page: &OrdersPage, error: OrderBookError) -> HttpError {
    let l10n = &page.l10n;
    match error {
        OrderBookError::Invalid(errors) => {
            HttpError::of_fields(errors.iter().map(|invalid| at_field(l10n, invalid)).collect())
        }
        OrderBookError::Refused(refusal) => at_field(l10n, &as_invalid(page, &refusal)),
        OrderBookError::Unknown => HttpError::not_found(l10n.tr("order-unknown")),
        OrderBookError::Database(error) => HttpError::internal(error),
    }
}

fn at_field(l10n: &Localizer, invalid: &ValidationError) -> HttpError {
    let why = forms::explain(l10n, invalid);
    if invalid.field.is_empty() {
        return HttpError::against_rules(as_sentence(&why));
    }
    let part = |part: &str| match part.parse::<u64>() {
        Ok(number) => l10n.tr_with("line-number", [("number", number.to_string().into())]),
        Err(_) => label(l10n, part),
    };
    let place = Vec::from_iter(invalid.field.split('.').map(part)).join(", ");
    HttpError::invalid_field(l10n, &invalid.field, &place, &why)
}

async fn pdf_response(l10n: &Localizer, name: &str, paper: BusinessPaper) -> HttpResult {
    let bytes = match actix_web::web::block(move || paper.to_pdf()).await.map_err(HttpError::internal)? {
        Ok(bytes) => bytes,
        Err(PdfError::TooMuchText | PdfError::TooWide) => {
            return Err(HttpError::against_rules(l10n.tr("paper-too-large")));
        }
        Err(other) => return Err(HttpError::internal(other)),
    };
    let mut response = HttpResponse::Ok();
    response.content_type("application/pdf").insert_header((header::CACHE_CONTROL, "no-store"));
    Ok(response.insert_header(attachment(&format!("{}.{PDF}", name.replace('/', "-")))).body(bytes))
}
