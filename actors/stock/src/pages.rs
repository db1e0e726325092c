//! The stock pages. The head office draws them all, also for visitors of a store server, so a view takes a [`PageRequest`]
//! and gives a [`PageResponse`] instead of touching HTTP.

mod document;
mod editor;
mod item;
mod list;
mod listing;
mod margins;
mod orders;
mod page_request;
mod periods;
mod phone;
pub(crate) mod relay;
mod suppliers;

use actix_web::web::Payload;
use actix_web::{HttpMessage, HttpRequest, HttpResponse, http};
use domain::stock::document::LINES_MAX;
use domain::validation::ValidationError;
use futures_util::future::BoxFuture;
use link::requests::Question;
use program::recovery::{TrailWriter, action_of};
use runtime::reference::ActorRef;
use web::body::{self, BodyFormat, FORM_TYPE, JsonLimits, RequestBodyError};
use web::forms::FormData;
use web::http_error::{HttpError, HttpResult};
use web::page::{AppState, Page};
use web::page_layout::{Flash, Html, redirect};
use web::report::export::attachment;
use web::rights::Right::{self, ChangeCatalogue, KeepStock, ManageStock, ViewStock};
use web::routes::{AcceptedRequest, GuardedRoute, get, post};
use web::site::{MenuGroup, MenuItem, Pages};
use web::texts::{Localizer, Texts};

use crate::{Stock, StockError, StockPorts};
use page_request::{PageRequest, PageResponse, RelayedRequest};

const STOCK: &str = "/stock";
const ITEM: &str = "/stock/item";
const DOCUMENTS: &str = "/stock/documents";
const DOCUMENT: &str = "/stock/document";
const LINES_FILE: &str = "/stock/document/file";
const ORDERS: &str = "/stock/orders";
const WARNINGS: &str = "/stock/warnings";
const SUPPLIERS: &str = "/stock/suppliers";
const MARGINS: &str = "/stock/margins";
const REPORTS: &str = "/stock/reports";
const PERIODS: &str = "/stock/periods";
const SCAN: &str = "/stock/scan";
const API_SCANS: &str = "/api/v1/stock/scans";
const API_DOCUMENTS: &str = "/api/v1/stock/documents";
const MENU: [MenuItem; 1] = [MenuItem { href: STOCK, label: "menu-stock", right: ViewStock, group: MenuGroup::Stock }];
/// An invoice of 100,000 lines.
const BODY_BYTES_MAX: usize = 16 << 20;
/// A page of a document has 200 lines.
const FORM_BYTES_MAX: usize = 1 << 20;
/// It leaves room for a line too many, so that the refusal can speak of lines.
const DOCUMENT_LIMITS: JsonLimits = JsonLimits { containers: LINES_MAX + 1_000, values: 12 * LINES_MAX };

/// What draws the pages.
#[derive(Clone)]
pub(crate) struct StockBackend {
    pub(crate) stock: Stock,
    pub(crate) ports: StockPorts,
    pub(crate) trail: TrailWriter,
}

#[derive(Clone)]
pub(crate) enum BackendLocation {
    Here(Box<StockBackend>),
    Above(ActorRef<Question>),
}

impl AppState for BackendLocation {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

type PageResult = Result<PageResponse, StockError>;
type PageHandler = for<'a> fn(&'a PageRequest) -> BoxFuture<'a, PageResult>;

/// Path, whether it is posted to, right, view.
macro_rules! views {
    ($($path:expr, $is_post:literal, $right:expr, $view:path;)*) => {
        const VIEWS: &[(&str, bool, Right, PageHandler)] = &[$(($path, $is_post, $right, |visit| Box::pin($view(visit)))),*];
    };
}

views! {
    STOCK, false, ViewStock, list::page;
    ITEM, false, ViewStock, item::page;
    ITEM, true, KeepStock, item::act;
    DOCUMENTS, false, ViewStock, listing::page;
    DOCUMENTS, true, KeepStock, listing::create;
    DOCUMENT, false, ViewStock, document::page;
    DOCUMENT, true, KeepStock, editor::act;
    LINES_FILE, true, KeepStock, editor::upload;
    ORDERS, false, ViewStock, orders::page;
    ORDERS, true, KeepStock, orders::create;
    WARNINGS, false, ViewStock, orders::warnings;
    SUPPLIERS, false, ViewStock, suppliers::page;
    SUPPLIERS, true, ManageStock, suppliers::act;
    MARGINS, false, ChangeCatalogue, margins::page;
    MARGINS, true, ChangeCatalogue, margins::act;
    REPORTS, false, ViewStock, periods::report;
    PERIODS, false, ViewStock, periods::page;
    PERIODS, true, ManageStock, periods::close;
    SCAN, false, KeepStock, phone::page;
    "/stock/scan/items", false, KeepStock, phone::items;
    API_SCANS, true, KeepStock, phone::scans;
    API_DOCUMENTS, true, KeepStock, listing::enter;
}

pub(crate) fn pages(desk: BackendLocation) -> Pages {
    let routes = if matches!(desk, BackendLocation::Here(_)) { routes } else { store_routes };
    Pages::new(&MENU, routes, desk).described(include_str!("../openapi.json"))
}

fn routes() -> Vec<GuardedRoute> {
    let guarded = |&(path, is_post, right, _): &(&'static str, bool, Right, PageHandler)| {
        let route = if is_post { post } else { get }(path, Some(right), |route| route.to(serve));
        // The others concern the whole chain.
        if [ViewStock, KeepStock].contains(&right) { route.for_stores() } else { route }
    };
    VIEWS.iter().map(guarded).chain(phone::assets().map(GuardedRoute::for_stores)).collect()
}

fn store_routes() -> Vec<GuardedRoute> {
    routes().into_iter().filter(|route| route.is_for_stores).collect()
}

fn pairs(encoded: &[u8]) -> FormData {
    let mut pairs = FormData::with_capacity(encoded.split(|byte| *byte == b'&').count());
    // PostgreSQL takes no text with a zero in it.
    pairs.extend(
        form_urlencoded::parse(encoded).map(|(name, value)| (name.replace('\0', " "), value.replace('\0', " "))),
    );
    pairs
}

async fn serve(page: Page<web::rights::ViewStock, BackendLocation>, request: HttpRequest, body: Payload) -> HttpResult {
    let bytes_max = if matches!(*page, BackendLocation::Here(_)) { BODY_BYTES_MAX } else { relay::BYTES_MAX };
    let path = request.match_pattern().unwrap_or_default();
    let format = match path.as_str() {
        LINES_FILE => BodyFormat::File,
        API_DOCUMENTS => BodyFormat::Json(DOCUMENT_LIMITS),
        API_SCANS => BodyFormat::Json(JsonLimits::USUAL),
        _ => BodyFormat::Form,
    };
    let bytes_max = if matches!(format, BodyFormat::Form) { bytes_max.min(FORM_BYTES_MAX) } else { bytes_max };
    let body = body::read(&request, body.into_inner(), bytes_max, format).await.map_err(|error| match error {
        RequestBodyError::TooManyBytes(_) => {
            HttpError::too_large(page.l10n.tr_with("too-large", [("max", (bytes_max >> 10).into())])).as_json()
        }
        other => other.refusal().for_request(&request),
    });
    let mut body = body?;
    let is_form = matches!(format, BodyFormat::Form) && request.content_type() == FORM_TYPE;
    let form = if is_form { pairs(&std::mem::take(&mut body)) } else { FormData::new() };
    let principal = &page.principal;
    let is_post = request.method() == http::Method::POST;
    let asked = RelayedRequest {
        who: principal.name.clone(),
        role: principal.role,
        language: principal.language,
        now: page.site.clock.now(),
        path,
        is_post,
        query: pairs(request.query_string().as_bytes()),
        form,
    };
    let is_for_script = asked.path == LINES_FILE || asked.path.starts_with("/api/");
    let (reply, body) = match &*page {
        BackendLocation::Here(office) => {
            reply(PageRequest::new(StockBackend::clone(office), asked, principal.stores.clone(), body)).await
        }
        BackendLocation::Above(upstream) => relay::ask(upstream, &page.l10n, &asked, &body).await,
    };
    match reply {
        relay::RelayHeader::Page { title, status } => {
            let mut answer = page.render(&title, STOCK, &Html(String::from_utf8_lossy(&body).into_owned()))?;
            *answer.status_mut() = http::StatusCode::from_u16(status).map_err(HttpError::internal)?;
            if request.path() == SCAN {
                let policy = http::header::HeaderValue::from_static("camera=(self), microphone=(), geolocation=()");
                answer.headers_mut().insert(http::header::HeaderName::from_static("permissions-policy"), policy);
            }
            Ok(answer)
        }
        relay::RelayHeader::Go(address) => Ok(redirect(&address)),
        relay::RelayHeader::File { content_type, name } => {
            let mut answer = HttpResponse::Ok();
            answer.content_type(content_type).insert_header((http::header::CACHE_CONTROL, "no-store"));
            if let Some(name) = name {
                answer.insert_header(attachment(&name));
            }
            Ok(answer.body(body))
        }
        relay::RelayHeader::Refused(why, text) => {
            let refusal = why.refusal(principal, text);
            Err(if is_for_script { refusal.as_json() } else { refusal })
        }
    }
}

/// A form that is refused comes back on its page, as it was filled in.
async fn reply(mut request: PageRequest) -> (relay::RelayHeader, Vec<u8>) {
    use relay::{RelayHeader, RelayRefusal};
    let find =
        |request: &PageRequest, is_post| VIEWS.iter().find(|view| (view.0, view.1) == (&request.asked.path, is_post));
    let Some(&(_, is_post, right, view)) = find(&request, request.asked.is_post) else {
        return (RelayHeader::Refused(RelayRefusal::Unknown, String::new()), Vec::new());
    };
    if !request.principal.may(right) {
        return (RelayHeader::Refused(RelayRefusal::NotYours, String::new()), Vec::new());
    }
    let mut answer = match request.office.stock.index_catalogue().await {
        Ok(()) => view(&request).await,
        Err(error) => Err(error.into()),
    };
    // Documents write the trail themselves.
    if is_post
        && matches!(answer, Ok(PageResponse::Go(_)))
        && [ITEM, SUPPLIERS, MARGINS, PERIODS].contains(&request.asked.path.as_str())
    {
        let form = [request.asked.query.clone(), request.asked.form.clone()].concat();
        let accepted = AcceptedRequest { who: request.asked.who.clone(), path: request.asked.path.clone(), form };
        request.office.trail.note(action_of(crate::RECOVERY.area, &accepted));
    }
    if let (Err(StockError::Invalid(invalid)), Some(page)) = (&answer, find(&request, false).filter(|_| is_post)) {
        let refusal = HttpError::against_rules(error_message(&request.l10n, invalid));
        request.flash = Flash::refused(refusal, std::mem::take(&mut request.asked.form)).into();
        answer = page.3(&request).await;
    }
    let refused = |why, text| (RelayHeader::Refused(why, text), Vec::new());
    match answer {
        Ok(PageResponse::Page { title, status, html }) => (RelayHeader::Page { title, status }, html.into_bytes()),
        Ok(PageResponse::Go(address)) => (RelayHeader::Go(address), Vec::new()),
        Ok(PageResponse::File { content_type, name, body }) => {
            (RelayHeader::File { content_type: content_type.to_owned(), name }, body)
        }
        Ok(PageResponse::NotYours) => refused(RelayRefusal::NotYours, String::new()),
        Err(StockError::Invalid(invalid)) => refused(RelayRefusal::Invalid, error_message(&request.l10n, &invalid)),
        Err(StockError::Unknown) => refused(RelayRefusal::Unknown, String::new()),
        Err(StockError::Database(error)) => refused(RelayRefusal::Failed, error.to_string()),
    }
}

fn label(l10n: &Localizer, field: &str) -> String {
    l10n.find(&format!("column-{}", field.replace('_', "-"))).unwrap_or_else(|| field.to_owned())
}

/// A mistake as a sentence. Its field is a column's name, after the number of a line if it has one: "3.price".
pub(crate) fn error_message(l10n: &Localizer, invalid: &ValidationError) -> String {
    let why = web::forms::explain(l10n, invalid);
    let part = |part: &str| match part.parse::<u64>() {
        Ok(number) => l10n.tr_with("line-number", [("number", number.to_string().into())]),
        Err(_) => label(l10n, part),
    };
    if invalid.field.is_empty() {
        let mut letters = why.chars();
        return letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).chain(['.']).collect();
    }
    let field = invalid.field.split('.').map(part).collect::<Vec<_>>().join(", ");
    l10n.tr_with("form-field", [("field", field.into()), ("why", why.into())])
}
