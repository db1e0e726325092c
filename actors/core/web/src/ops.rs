//! The operations endpoints of a node: what its actors are doing, orders to them, a look at their messages, dead letters,
//! metrics, health.
//!
//! Everything but the two health answers needs the operator's token: as a bearer token from a machine, or from a person as
//! a session that the sign-in form opens. What is shown is what the actors say of themselves, so it holds no secrets.

mod access;
mod health;
mod page;
mod tap;

use std::sync::Arc;

use actix_web::http::header;
use actix_web::middleware::from_fn;
use actix_web::{HttpRequest, HttpResponse, web};
use futures_util::future::BoxFuture;
use prometheus_client::registry::Registry;
use serde::{Deserialize, Serialize};
use serde_json::json;

pub use self::access::{OpsToken, WeakToken};
pub use self::page::menu_entry;
use crate::forms::lenient::Lenient;
use runtime::node::{ChildView, Node};
use runtime::supervisor::SupervisorOrder;

/// The endpoints share this state. It is made once per process and cloned into each worker of its HTTP server.
#[derive(Clone)]
pub struct OpsState {
    node: Node,
    token: OpsToken,
    sessions: Arc<access::OpsSessions>,
    registry: Arc<Registry>,
    needs: Option<ReadinessCheck>,
}

/// Asks something that a node cannot work without, such as its database. An error says why it does not answer.
pub type ReadinessCheck = Arc<dyn Fn() -> BoxFuture<'static, Result<(), String>> + Send + Sync>;

impl OpsState {
    /// `register` adds the metrics of the node's features to its own; names get the prefix `openstore`.
    pub fn new(node: Node, token: OpsToken, register: impl FnOnce(&mut Registry)) -> OpsState {
        let mut registry = runtime::metrics::registry(&node);
        register(&mut registry);
        OpsState { node, token, sessions: Arc::default(), registry: Arc::new(registry), needs: None }
    }

    /// The node is ready only while this answers.
    pub fn with_readiness_check(self, need: ReadinessCheck) -> OpsState {
        OpsState { needs: Some(need), ..self }
    }
}

/// Mount the endpoints on an HTTP server.
pub fn configure(config: &mut web::ServiceConfig, state: OpsState) {
    config
        .app_data(web::Data::new(state))
        .route("/health/live", web::get().to(health::live))
        .route("/health/ready", web::get().to(health::ready))
        .route("/ops/ops.css", web::get().to(page::style))
        .route("/ops/ops.js", web::get().to(page::script))
        .route("/ops/sign-in", web::post().to(access::sign_in))
        .service(web::resource("/metrics").wrap(from_fn(access::guard)).route(web::get().to(metrics)))
        .service(
            web::scope("/ops")
                .wrap(from_fn(access::guard))
                .route("", web::get().to(page::show))
                .route("/tree", web::get().to(tree))
                .route("/links", web::get().to(links))
                .route("/events", web::get().to(events))
                .route("/dead-letters", web::get().to(dead_letters))
                .route("/tap/{path:.+}", web::get().to(tap::show))
                .route("/sign-out", web::post().to(access::sign_out))
                .route("/actors/{path:.+}/{order}", web::post().to(order)),
        );
}

const OPEN_METRICS: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";
const PLAIN_METRICS: &str = "text/plain; version=0.0.4; charset=utf-8";
/// Children of these kinds are the node's links; their state tells cursors, lag and credit.
const LINK_KINDS: [&str; 2] = ["uplink", "downlinks"];

fn is_link(child: &ChildView) -> bool {
    LINK_KINDS.contains(&child.kind)
}

async fn tree(state: web::Data<OpsState>) -> HttpResponse {
    match state.node.inspect().await {
        Some(tree) => json_answer(&tree),
        None => gone(),
    }
}

async fn links(state: web::Data<OpsState>) -> HttpResponse {
    match state.node.inspect().await {
        Some(tree) => {
            let links: Vec<ChildView> = tree.children.into_iter().filter(is_link).collect();
            json_answer(&json!({ "node": tree.name, "links": links }))
        }
        None => gone(),
    }
}

async fn metrics(request: HttpRequest, state: web::Data<OpsState>) -> HttpResponse {
    let mut text = String::new();
    let accepted = request.headers().get(header::ACCEPT).map_or(&[][..], |accepted| accepted.as_bytes());
    match prometheus_client::encoding::text::encode(&mut text, &state.registry) {
        Ok(()) if accepted.starts_with(b"text/plain") => {
            HttpResponse::Ok().content_type(PLAIN_METRICS).body(to_plain_format(&text))
        }
        Ok(()) => HttpResponse::Ok().content_type(OPEN_METRICS).body(text),
        Err(_) => HttpResponse::InternalServerError().json(json!({ "error": "The metrics could not be written." })),
    }
}

/// Prometheus's older format, in which a counter is described under its full name. It allows only base units.
fn to_plain_format(open_metrics: &str) -> String {
    let counters: Vec<_> =
        open_metrics.lines().filter_map(|line| line.strip_prefix("# TYPE ")?.strip_suffix(" counter")).collect();
    let line = |line: &str| match line.strip_prefix("# ").and_then(|rest| rest.split(' ').nth(1)) {
        Some(name) if counters.contains(&name) => line.replacen(name, &format!("{name}_total"), 1) + "\n",
        _ => format!("{line}\n"),
    };
    open_metrics.lines().filter(|line| *line != "# EOF" && !line.contains("_milliseconds")).map(line).collect()
}

async fn events(state: web::Data<OpsState>) -> HttpResponse {
    json_answer(&json!({ "events": state.node.events().after(0) }))
}

async fn dead_letters(state: web::Data<OpsState>) -> HttpResponse {
    let letters = state.node.dead_letters();
    json_answer(&json!({ "total": letters.total(), "newest": letters.newest() }))
}

#[derive(Deserialize)]
struct OrderQuery {
    why: String,
}

async fn order(request: HttpRequest, state: web::Data<OpsState>, target: web::Path<(String, String)>) -> HttpResponse {
    let (path, name) = target.into_inner();
    let who = access::user_name(&request).unwrap_or_else(|| "ops_token".to_owned());
    let from = request.peer_addr().map(|address| format!(" ({})", address.ip())).unwrap_or_default();
    let query = web::Query::<Lenient<OrderQuery>>::from_query(request.query_string());
    let why = query.map(|query| query.why.clone()).unwrap_or_default();
    let result = match name.parse::<SupervisorOrder>() {
        Ok(order) => {
            state.node.order_by(&path, order, &format!("{who}{from}"), &why).await.map_err(|error| error.to_string())
        }
        Err(error) => Err(error.to_string()),
    };
    match (result, access::wants_page(&request)) {
        (Ok(()), true) => HttpResponse::SeeOther().insert_header((header::LOCATION, "/ops")).finish(),
        (Ok(()), false) => HttpResponse::Accepted().json(json!({ "actor": path, "order": name })),
        (Err(_), true) => page::render(&request, &state, Some(format!("{name} {path}"))).await,
        (Err(error), false) => HttpResponse::NotFound().json(json!({ "error": format!("{error}.") })),
    }
}

fn json_answer(body: &impl Serialize) -> HttpResponse {
    HttpResponse::Ok().insert_header((header::CACHE_CONTROL, "no-store")).json(body)
}

fn gone() -> HttpResponse {
    HttpResponse::ServiceUnavailable().json(json!({ "error": "The node is shutting down." }))
}
