//! The stock pages. The head office draws them all, also for visitors of a store server, so a view takes a [`Visit`]
//! and gives a [`Reply`] instead of touching HTTP.

mod document;
mod editor;
mod item;
mod list;
mod listing;
mod margins;
mod orders;
mod periods;
mod phone;
pub(crate) mod relay;
mod suppliers;
mod visit;

use actix_web::web::Payload;
use actix_web::{HttpMessage, HttpRequest, HttpResponse, http};
use domain::stock::document::LINES_MAX;
use domain::validation::Mistake;
use futures_util::future::BoxFuture;
use link::requests::Question;
use program::recovery::{TrailWriter, action_of};
use runtime::reference::ActorRef;
use web::body::{self, BodyError, FORM_TYPE, Format, JsonLimits};
use web::forms::Filled;
use web::page::{Ground, Page};
use web::refusal::Refusal;
use web::report::export::attachment;
use web::rights::Right::{self, ChangeCatalogue, KeepStock, ManageStock, ViewStock};
use web::routes::{Accepted, Guarded, get, post};
use web::sheet::{Html, Told, seen_at};
use web::site::{MenuGroup, MenuItem, Pages};
use web::texts::{Texts, Words};

use crate::{Error, Ports, Stock};
use visit::{Asked, Reply, Visit};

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
pub(crate) struct Office {
    pub(crate) stock: Stock,
    pub(crate) ports: Ports,
    pub(crate) trail: TrailWriter,
}

#[derive(Clone)]
pub(crate) enum Desk {
    Here(Box<Office>),
    Above(ActorRef<Question>),
}

impl Ground for Desk {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

type Answer = Result<Reply, Error>;
type View = for<'a> fn(&'a Visit) -> BoxFuture<'a, Answer>;

/// Path, whether it is posted to, right, view.
macro_rules! views {
    ($($path:expr, $is_post:literal, $right:expr, $view:path;)*) => {
        const VIEWS: &[(&str, bool, Right, View)] = &[$(($path, $is_post, $right, |visit| Box::pin($view(visit)))),*];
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

pub(crate) fn pages(desk: Desk) -> Pages {
    let routes = if matches!(desk, Desk::Here(_)) { routes } else { store_routes };
    Pages::new(&MENU, routes, desk).described(include_str!("../openapi.json"))
}

fn routes() -> Vec<Guarded> {
    let guarded = |&(path, is_post, right, _): &(&'static str, bool, Right, View)| {
        let route = if is_post { post } else { get }(path, Some(right), |route| route.to(serve));
        // The others concern the whole chain.
        if [ViewStock, KeepStock].contains(&right) { route.for_stores() } else { route }
    };
    VIEWS.iter().map(guarded).chain(phone::assets().map(Guarded::for_stores)).collect()
}

fn store_routes() -> Vec<Guarded> {
    routes().into_iter().filter(|route| route.is_for_stores).collect()
}

fn pairs(encoded: &[u8]) -> Filled {
    let mut pairs = Filled::with_capacity(encoded.split(|byte| *byte == b'&').count());
    // PostgreSQL takes no text with a zero in it.
    pairs.extend(
        form_urlencoded::parse(encoded).map(|(name, value)| (name.replace('\0', " "), value.replace('\0', " "))),
    );
    pairs
}

async fn serve(
    page: Page<web::rights::ViewStock, Desk>,
    request: HttpRequest,
    body: Payload,
) -> Result<HttpResponse, Refusal> {
    let bytes_max = if matches!(*page, Desk::Here(_)) { BODY_BYTES_MAX } else { relay::BYTES_MAX };
    let path = request.match_pattern().unwrap_or_default();
    let format = match path.as_str() {
        LINES_FILE => Format::File,
        API_DOCUMENTS => Format::Json(DOCUMENT_LIMITS),
        API_SCANS => Format::Json(JsonLimits::USUAL),
        _ => Format::Form,
    };
    let bytes_max = if matches!(format, Format::Form) { bytes_max.min(FORM_BYTES_MAX) } else { bytes_max };
    let body = body::read(&request, body.into_inner(), bytes_max, format).await.map_err(|error| match error {
        BodyError::TooManyBytes(_) => {
            Refusal::too_large(page.words.with("too-large", [("max", (bytes_max >> 10).into())])).as_json()
        }
        other => other.refusal().for_request(&request),
    });
    let mut body = body?;
    let is_form = matches!(format, Format::Form) && request.content_type() == FORM_TYPE;
    let form = if is_form { pairs(&std::mem::take(&mut body)) } else { Filled::new() };
    let (visitor, is_post) = (&page.visitor, request.method() == http::Method::POST);
    let asked = Asked {
        who: visitor.name.clone(),
        role: visitor.role,
        language: visitor.language,
        now: page.site.clock.now(),
        path,
        is_post,
        query: pairs(request.query_string().as_bytes()),
        form,
    };
    let is_for_script = asked.path == LINES_FILE || asked.path.starts_with("/api/");
    let (reply, body) = match &*page {
        Desk::Here(office) => reply(Visit::new(Office::clone(office), asked, visitor.stores.clone(), body)).await,
        Desk::Above(above) => relay::ask(above, &page.words, &asked, &body).await,
    };
    match reply {
        relay::Head::Page { title, status } => {
            let mut answer = page.draw(&title, STOCK, &Html(String::from_utf8_lossy(&body).into_owned()))?;
            *answer.status_mut() = http::StatusCode::from_u16(status).map_err(Refusal::failed)?;
            if request.path() == SCAN {
                let policy = http::header::HeaderValue::from_static("camera=(self), microphone=(), geolocation=()");
                answer.headers_mut().insert(http::header::HeaderName::from_static("permissions-policy"), policy);
            }
            Ok(answer)
        }
        relay::Head::Go(address) => Ok(seen_at(&address)),
        relay::Head::File { content_type, name } => {
            let mut answer = HttpResponse::Ok();
            answer.content_type(content_type).insert_header((http::header::CACHE_CONTROL, "no-store"));
            if let Some(name) = name {
                answer.insert_header(attachment(&name));
            }
            Ok(answer.body(body))
        }
        relay::Head::Refused(why, text) => {
            let refusal = why.refusal(visitor, text);
            Err(if is_for_script { refusal.as_json() } else { refusal })
        }
    }
}

/// A form that is refused comes back on its page, as it was filled in.
async fn reply(mut visit: Visit) -> (relay::Head, Vec<u8>) {
    use relay::{Head, Why};
    let find = |visit: &Visit, is_post| VIEWS.iter().find(|view| (view.0, view.1) == (&visit.asked.path, is_post));
    let Some(&(_, is_post, right, view)) = find(&visit, visit.asked.is_post) else {
        return (Head::Refused(Why::Unknown, String::new()), Vec::new());
    };
    if !visit.visitor.may(right) {
        return (Head::Refused(Why::NotYours, String::new()), Vec::new());
    }
    let mut answer = match visit.office.stock.index_catalogue().await {
        Ok(()) => view(&visit).await,
        Err(error) => Err(error.into()),
    };
    // Documents write the trail themselves.
    if is_post
        && matches!(answer, Ok(Reply::Go(_)))
        && [ITEM, SUPPLIERS, MARGINS, PERIODS].contains(&visit.asked.path.as_str())
    {
        let form = [visit.asked.query.clone(), visit.asked.form.clone()].concat();
        let request = Accepted { who: visit.asked.who.clone(), path: visit.asked.path.clone(), form };
        visit.office.trail.note(action_of(crate::RECOVERY.area, &request));
    }
    if let (Err(Error::Invalid(mistake)), Some(page)) = (&answer, find(&visit, false).filter(|_| is_post)) {
        let refusal = Refusal::against_rules(said(&visit.words, mistake));
        visit.told = Told::refused(refusal, std::mem::take(&mut visit.asked.form)).into();
        answer = page.3(&visit).await;
    }
    let refused = |why, text| (Head::Refused(why, text), Vec::new());
    match answer {
        Ok(Reply::Page { title, status, html }) => (Head::Page { title, status }, html.into_bytes()),
        Ok(Reply::Go(address)) => (Head::Go(address), Vec::new()),
        Ok(Reply::File { content_type, name, body }) => {
            (Head::File { content_type: content_type.to_owned(), name }, body)
        }
        Ok(Reply::NotYours) => refused(Why::NotYours, String::new()),
        Err(Error::Invalid(mistake)) => refused(Why::Invalid, said(&visit.words, &mistake)),
        Err(Error::Unknown) => refused(Why::Unknown, String::new()),
        Err(Error::Database(error)) => refused(Why::Failed, error.to_string()),
    }
}

fn label(words: &Words, field: &str) -> String {
    words.find(&format!("column-{}", field.replace('_', "-"))).unwrap_or_else(|| field.to_owned())
}

/// A mistake as a sentence. Its field is a column's name, after the number of a line if it has one: "3.price".
pub(crate) fn said(words: &Words, mistake: &Mistake) -> String {
    let why = web::forms::explain(words, mistake);
    let part = |part: &str| match part.parse::<u64>() {
        Ok(number) => words.with("line-number", [("number", number.to_string().into())]),
        Err(_) => label(words, part),
    };
    if mistake.field.is_empty() {
        let mut letters = why.chars();
        return letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).chain(['.']).collect();
    }
    let field = mistake.field.split('.').map(part).collect::<Vec<_>>().join(", ");
    words.with("form-field", [("field", field.into()), ("why", why.into())])
}
