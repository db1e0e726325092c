//! The head office's end of the relay: it gives a store's request to the ordinary routes, without a socket.

use std::sync::{Arc, Mutex, PoisonError};

use actix_http::Request;
use actix_service::{IntoServiceFactory, Service, ServiceFactory};
use actix_web::body::{BodySize, MessageBody, to_bytes};
use actix_web::dev::{AppConfig, ResourceDef};
use actix_web::http::header::{self, ContentDisposition};
use actix_web::http::{Method, StatusCode};
use actix_web::web::{Data, ServiceConfig};
use actix_web::{App, HttpMessage, HttpResponse};
use domain::ids::StoreId;
use tokio::sync::{mpsc, oneshot};

use super::{RelayHeader, RelayRefusal, RelayedRequest, RelayedResponse};
use crate::authentication::Principal;
use crate::body::BufferedBody;
use crate::guard::RelayedVisitor;
use crate::http_error::{HttpError, HttpResult};
use crate::layout;
use crate::page::AppState;
use crate::page_layout::PageLayout;
use crate::rights::{RightScopes, StoreScope};
use crate::routes::{self, BodyLimits, GuardedRoute};
use crate::site::Site;
use crate::texts::Language;

/// Requests wait here only until their task is started. If the queue is full, their senders wait.
const QUEUED_MAX: usize = 64;
/// Nothing is left to read, because bodies come buffered. The store and the link have limited them.
const NO_BODIES: BodyLimits = BodyLimits { json_bytes_max: 0, form_bytes_max: 0 };

/// Among the extensions of a response, it gives the store the cause of an internal error for its log.
pub struct RelayedCause(pub String);

/// Marks a response as a page that still needs its frame.
struct PageTitle(String);

type Configure = Arc<dyn Fn(&mut ServiceConfig) + Send + Sync>;

struct OfferedRoute {
    method: &'static str,
    path: ResourceDef,
}

struct Job {
    store: StoreId,
    request: RelayedRequest,
    body: Vec<u8>,
    reply: oneshot::Sender<RelayedResponse>,
}

/// Answers stores from one list of routes, and from no other route of the node. Their guards apply as they do to any
/// visitor who is bound to the asking store. No observer sees the requests, so handlers write the trail themselves.
pub struct RelayServer {
    offered: Vec<OfferedRoute>,
    configure: Configure,
    worker: Mutex<Option<mpsc::Sender<Job>>>,
}

impl RelayServer {
    /// The handlers get `site` and `state` in their [`Page`](crate::page::Page).
    pub fn new<G: AppState>(site: Site, routes: fn() -> Vec<GuardedRoute>, state: G) -> RelayServer {
        let offer = |route: &GuardedRoute| OfferedRoute { method: route.method, path: ResourceDef::new(route.path) };
        let configure = Arc::new(move |config: &mut ServiceConfig| {
            config.app_data(Data::new(site.clone())).app_data(Data::new(state.clone()));
            routes::configure(config, routes(), NO_BODIES);
        });
        RelayServer { offered: routes().iter().map(offer).collect(), configure, worker: Mutex::default() }
    }

    /// The handler runs to its end even if this future is dropped. Handlers are not `Send`, so it must be awaited in
    /// a local task, such as the session of a link.
    pub async fn answer(&self, store: StoreId, request: RelayedRequest, body: Vec<u8>) -> RelayedResponse {
        let method = method_of(&request);
        if !self.offered.iter().any(|route| method == route.method && route.path.is_match(&request.path)) {
            return RelayedResponse::refused(RelayRefusal::Unknown, "");
        }
        let (reply, answer) = oneshot::channel();
        // A job that cannot be sent is dropped with its `reply`.
        self.worker().send(Job { store, request, body, reply }).await.ok();
        answer.await.unwrap_or_else(|_| failed("the handler of a relayed page has ended without an answer"))
    }

    fn worker(&self) -> mpsc::Sender<Job> {
        let mut worker = self.worker.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(running) = worker.as_ref().filter(|sender| !sender.is_closed()) {
            return running.clone();
        }
        let (sender, jobs) = mpsc::channel(QUEUED_MAX);
        tokio::task::spawn_local(serve(self.configure.clone(), jobs));
        worker.insert(sender).clone()
    }
}

/// Builds the routes once, and keeps them until the server is dropped.
async fn serve(configure: Configure, mut jobs: mpsc::Receiver<Job>) {
    let factory = App::new().configure(|config| configure(config)).into_factory();
    let Ok(application) = factory.new_service(AppConfig::default()).await else { return };
    while let Some(Job { store, request, body, reply }) = jobs.recv().await {
        let handling = http_request(store, request, body).map(|request| application.call(request));
        tokio::task::spawn_local(async move {
            let response = match handling {
                Some(handling) => handling.await.map_or_else(HttpResponse::from_error, HttpResponse::from),
                None => HttpResponse::from_error(HttpError::no_such_page()),
            };
            reply.send(relayed_response(response).await).ok();
        });
    }
}

fn method_of(request: &RelayedRequest) -> Method {
    if request.is_post { Method::POST } else { Method::GET }
}

/// Returns `None` if the path and the query make no address.
fn http_request(store: StoreId, relayed: RelayedRequest, bytes: Vec<u8>) -> Option<Request> {
    let query = serde_urlencoded::to_string(&relayed.query).ok()?;
    let form = serde_urlencoded::to_string(&relayed.form).ok()?.into_bytes();
    let name = format!("{} ({store})", relayed.who.replace(char::is_control, ""));
    let narrowed = relayed.rights.as_ref().map(|ids| RightScopes::only(ids.iter().map(String::as_str)));
    let principal = Principal {
        language: relayed.language,
        scopes: narrowed.unwrap_or_default(),
        ..Principal::new(name, relayed.role, StoreScope(vec![store]))
    };
    let mut request = Request::new();
    let head = request.head_mut();
    head.method = method_of(&relayed);
    head.uri = format!("{}?{query}", relayed.path).parse().ok()?;
    if let Some(key) = &relayed.idempotency_key {
        head.headers.insert(crate::idempotency::HEADER.parse().ok()?, key.parse().ok()?);
    }
    // Heads come from a pool, which leaves the last address in them.
    head.peer_addr = None;
    request.extensions_mut().insert(RelayedVisitor { principal, now: relayed.now });
    request.extensions_mut().insert(BufferedBody { form, bytes });
    Some(request)
}

async fn relayed_response(mut response: HttpResponse) -> RelayedResponse {
    let status = response.status();
    let title = response.extensions_mut().remove::<PageTitle>();
    let header_text = |name| {
        let value = response.headers().get(name);
        value.map(|value| String::from_utf8_lossy(value.as_bytes()).into_owned()).unwrap_or_default()
    };
    let header = match title {
        Some(PageTitle(title)) => RelayHeader::Page { title, status: status.as_u16() },
        None if status.is_redirection() => RelayHeader::Go(header_text(header::LOCATION)),
        None if status.is_success() => {
            RelayHeader::File { content_type: header_text(header::CONTENT_TYPE), name: file_name(&response) }
        }
        None => return refusal(&response),
    };
    if response.body().size() == BodySize::Stream {
        return failed("a stream cannot be relayed");
    }
    match to_bytes(response.into_body()).await {
        Ok(body) => RelayedResponse { header, body: body.into() },
        Err(error) => failed(&error.to_string()),
    }
}

fn file_name(response: &HttpResponse) -> Option<String> {
    let disposition = ContentDisposition::from_raw(response.headers().get(header::CONTENT_DISPOSITION)?).ok()?;
    let exact = disposition.get_filename_ext().map(|name| String::from_utf8_lossy(&name.value).into_owned());
    exact.or_else(|| disposition.get_filename().map(str::to_owned))
}

fn refusal(response: &HttpResponse) -> RelayedResponse {
    if let Some(RelayedCause(cause)) = response.extensions().get() {
        return failed(cause);
    }
    let text = response.error().map(ToString::to_string).unwrap_or_default();
    match response.status() {
        // The store has its own words for these two.
        StatusCode::NOT_FOUND => RelayedResponse::refused(RelayRefusal::Unknown, ""),
        StatusCode::FORBIDDEN => RelayedResponse::refused(RelayRefusal::NotYours, ""),
        StatusCode::PAYLOAD_TOO_LARGE => RelayedResponse::refused(RelayRefusal::TooLarge, text),
        StatusCode::SERVICE_UNAVAILABLE => RelayedResponse::refused(RelayRefusal::NoLine, text),
        status if status.is_client_error() => RelayedResponse::refused(RelayRefusal::Invalid, text),
        _ => failed(&text),
    }
}

fn failed(cause: &str) -> RelayedResponse {
    RelayedResponse::refused(RelayRefusal::Failed, cause)
}

/// Answers with a page to which the store will add its own frame.
pub(crate) fn unframed(title: &str, body: askama::Result<String>) -> HttpResult {
    let mut answer = layout::html(body.map_err(layout::render_error)?);
    answer.extensions_mut().insert(PageTitle(title.to_owned()));
    Ok(answer)
}

pub(crate) fn unframed_sheet(title: &str, language: Language, layout: &PageLayout) -> HttpResult {
    let mut answer = unframed(title, Ok(layout.html(language, title)?.0))?;
    if let Some(refusal) = &layout.flash.refusal {
        *answer.status_mut() = refusal.status();
    }
    Ok(answer)
}

#[cfg(test)]
mod tests {
    use actix_web::web::Query;
    use runtime::clock::Clock;

    use super::*;
    use crate::body::FormBody;
    use crate::forms::{FormData, text};
    use crate::page::Page;
    use crate::page_layout::Html;
    use crate::rights::{Role, ViewSales};
    use crate::routes::post;
    use crate::texts::Texts;

    #[derive(Clone)]
    struct NoState;

    impl AppState for NoState {
        fn texts() -> &'static Texts {
            static TEXTS: std::sync::LazyLock<Texts> = crate::locales!("interface.ftl");
            &TEXTS
        }
    }

    async fn echo(page: Page<ViewSales, NoState>, query: Query<FormData>, form: FormBody<FormData>) -> HttpResult {
        let body = format!("{} {} {}", page.principal.stores, text(&query, "q"), text(&form, "q"));
        page.render(&page.principal.name, "", &Html(body))
    }

    fn offered() -> Vec<GuardedRoute> {
        vec![
            post("/own", Some(ViewSales), |route| route.to(echo)).for_stores(),
            post("/chain", Some(ViewSales), |route| route.to(echo)),
        ]
    }

    #[actix::test]
    async fn a_store_reaches_only_offered_routes_and_only_past_their_guards() {
        let server = RelayServer::new(Site::new("", Clock::system(), Vec::new()), offered, NoState);
        let stylesheet = crate::assets::css_address();
        for (role, is_post, path, expected) in [
            (Role::StoreAdmin, true, "/own", r#"Page { title: "ann (S1)", status: 200 }S1 a&b a&b"#),
            (Role::Waiter, true, "/own", r#"Refused(NotYours, "")"#),
            (Role::HqAdmin, true, "/chain", r#"Refused(NotYours, "")"#),
            (Role::HqAdmin, false, "/own", r#"Refused(Unknown, "")"#),
            (Role::HqAdmin, true, "/own?q=1", r#"Refused(Unknown, "")"#),
            (Role::HqAdmin, false, &stylesheet, r#"Refused(Unknown, "")"#),
        ] {
            let pairs = vec![("q".to_owned(), "a&b".to_owned())];
            let request = RelayedRequest {
                who: "ann".to_owned(),
                role,
                language: Language::En,
                now: chrono::DateTime::default(),
                path: path.to_owned(),
                is_post,
                query: pairs.clone(),
                form: pairs,
                idempotency_key: None,
                rights: None,
            };
            let answer = server.answer("S1".parse().expect("a code"), request, Vec::new()).await;
            assert_eq!(format!("{:?}{}", answer.header, String::from_utf8_lossy(&answer.body)), expected, "{path}");
        }
    }
}
