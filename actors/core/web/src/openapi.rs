//! The node's OpenAPI document. It is derived from the routes that the node serves, and from the types of their
//! handlers ([`crate::routes::api`]).

pub mod operation;
mod page;
mod schemas;

use std::sync::LazyLock;

use actix_web::HttpResponse;
use actix_web::web::Data;
use schemars::SchemaGenerator;
use serde_json::{Map, Value, json};

use self::operation::JSON;
use self::schemas::SchemaSet;
use crate::http_error::{API, ProblemBody};
use crate::menu::{MenuGroup, MenuItem};
use crate::page::AppState;
use crate::report::ReportRegistry;
use crate::rights::{KeepOwnAccount, ManageUsers};
use crate::routes::api::{self, JsonResponse};
use crate::routes::{GuardedRoute, get};
use crate::site::{Pages, Site};
use crate::texts::Texts;

pub const PAGE: &str = "/interface";
const MENU: [MenuItem; 1] = [MenuItem {
    href: PAGE,
    label: "interface-title",
    right: ManageUsers,
    group: MenuGroup::Connections,
    position: 90,
}];
const DOCUMENT: &str = "/api/openapi.json";

static TEXTS: LazyLock<Texts> = crate::locales!("interface.ftl");

#[derive(Clone)]
struct ApiDocsState;

impl AppState for ApiDocsState {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

/// The document is open to everybody: it tells nothing of an installation but its version and features.
pub fn pages() -> Pages {
    let routes = || {
        vec![
            api::get(DOCUMENT, None, serve, "This description."),
            get(PAGE, Some(KeepOwnAccount), |route| route.to(page::page)).for_stores(),
        ]
    };
    Pages::new(&MENU, routes, ApiDocsState)
}

async fn serve(site: Data<Site>) -> JsonResponse<Map<String, Value>> {
    JsonResponse::unchecked(HttpResponse::Ok().json(document(&site)))
}

pub fn document(site: &Site) -> &Value {
    site.openapi.get_or_init(|| {
        let mut routes = site.routes();
        routes.retain(|route| route.path.starts_with(API));
        let mut schemas = SchemaSet::new();
        let problem = schemas.of_response(SchemaGenerator::subschema_for::<ProblemBody<'_>>);
        let mut document = build(&routes, &site.reports, schemas);
        document["info"] = json!({ "title": "OpenStore", "version": env!("CARGO_PKG_VERSION") });
        for route in &routes {
            add_usual(operation_mut(&mut document, route), route, &problem);
        }
        document
    })
}

/// Describes a part of the API that has a document of its own. The caller adds `info` and `security`.
pub fn partial_document(routes: &[GuardedRoute]) -> Value {
    build(routes, &ReportRegistry::default(), SchemaSet::new())
}

fn build(routes: &[GuardedRoute], reports: &ReportRegistry, mut schemas: SchemaSet) -> Value {
    let mut document = json!({ "openapi": "3.1.0", "paths": {} });
    for route in routes {
        *operation_mut(&mut document, route) = operation::describe(&path_of(route), route, reports, &mut schemas);
    }
    document["components"]["schemas"] = schemas.into_components().into();
    document["components"]["securitySchemes"]["token"] = json!({ "type": "http", "scheme": "bearer" });
    document
}

fn path_of(route: &GuardedRoute) -> String {
    route.path.replace(":.+}", "}")
}

fn operation_mut<'a>(document: &'a mut Value, route: &GuardedRoute) -> &'a mut Value {
    &mut document["paths"][path_of(route)][route.method.to_lowercase()]
}

/// Adds the id, the right and the refusals that follow from the route alone.
fn add_usual(operation: &mut Value, route: &GuardedRoute, problem: &Value) {
    let method = route.method.to_lowercase();
    let words = route.path.split(|letter: char| !letter.is_ascii_alphanumeric());
    let words = words.filter(|word| !["", "api", "v1"].contains(word));
    operation["operationId"] = [method.as_str()].into_iter().chain(words).collect::<Vec<_>>().join("_").into();
    let refusal = |about: &str| json!({ "description": about, "content": { JSON: { "schema": problem } } });
    let mut usual = vec![
        ("400", "The request is malformed."),
        ("404", "There is no such thing."),
        ("503", "The node is busy; ask again."),
    ];
    if let Some(right) = route.right {
        operation["security"] = json!([{ "token": [] }]);
        operation["x-right"] = right.id().into();
        usual.extend([("401", "The token is missing or unknown."), ("403", "The token lacks the right or the store.")]);
    }
    if route.method != "GET" {
        usual.extend([
            ("409", "Somebody else was first; nothing was changed."),
            ("413", "The request is too large."),
            ("422", "It breaks a rule; nothing was changed."),
        ]);
    }
    for (status, about) in usual {
        if operation["responses"][status].is_null() {
            operation["responses"][status] = refusal(about);
        }
    }
}

fn entries(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.as_object().into_iter().flatten()
}

fn is_required(schema: &Value, field: &str) -> bool {
    schema["required"].as_array().is_some_and(|names| names.iter().any(|name| name == field))
}
