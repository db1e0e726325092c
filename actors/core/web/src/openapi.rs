//! The node's OpenAPI document, and a page for reading it. Paths, methods, rights and path parameters come from the
//! routes that the node serves; features add what goes in and out ([`Pages::described`]).

use std::sync::LazyLock;

use actix_web::HttpResponse;
use actix_web::web::Data;
use askama::Template;
use serde_json::{Map, Value, json};

use crate::http_error::{API, HttpResult};
use crate::page::{AppState, Page};
use crate::rights::{KeepOwnAccount, Right};
use crate::routes::{GuardedRoute, get};
use crate::site::{Pages, Site};
use crate::texts::{Localizer, Texts};

pub const PAGE: &str = "/interface";
const DOCUMENT: &str = "/api/openapi.json";
const OWN: &str = include_str!("../openapi.json");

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
            get(DOCUMENT, None, |route| route.to(async |site: Data<Site>| HttpResponse::Ok().json(document(&site)))),
            get(PAGE, Some(Right::KeepOwnAccount), |route| route.to(page)).for_stores(),
        ]
    };
    Pages::new(&[], routes, ApiDocsState).described(OWN)
}

/// A route that no feature describes has no `summary`.
///
/// # Panics
/// If a description is not JSON. They are built in, so a test sees it.
pub fn document(site: &Site) -> &Value {
    site.openapi.get_or_init(|| build(site))
}

fn build(site: &Site) -> Value {
    let parts: Vec<Value> =
        site.descriptions().map(|part| serde_json::from_str(part).expect("built-in JSON")).collect();
    let mut paths = json!({});
    for route in site.routes().iter().filter(|route| route.path.starts_with(API)) {
        let path = route.path.replace(":.+}", "}");
        let method = route.method.to_lowercase();
        let described = parts.iter().map(|part| &part["paths"][&path]).find(|item| item[&method].is_object());
        let operation = operation(route, &path, &method, described.unwrap_or(&Value::Null));
        paths[path][method] = operation;
    }
    let schemas = parts.iter().filter_map(|part| part["components"]["schemas"].as_object()).flatten();
    let schemas: Map<_, _> = schemas.map(|(name, schema)| (name.clone(), schema.clone())).collect();
    json!({
        "openapi": "3.1.0",
        "info": { "title": "OpenStore", "version": env!("CARGO_PKG_VERSION") },
        "paths": paths,
        "components": { "schemas": schemas, "securitySchemes": { "token": { "type": "http", "scheme": "bearer" } } },
    })
}

fn operation(route: &GuardedRoute, path: &str, method: &str, item: &Value) -> Value {
    let mut operation = Value::Object(item[method].as_object().cloned().unwrap_or_default());
    let lists = [&item["parameters"], &operation["parameters"]].into_iter().filter_map(Value::as_array);
    let mut parameters: Vec<Value> = lists.flatten().cloned().collect();
    for name in path.split('/').filter_map(|part| part.strip_prefix('{')?.strip_suffix('}')) {
        if parameters.iter().all(|known| known["name"] != name) {
            parameters.push(json!({ "name": name, "in": "path", "required": true, "schema": { "type": "string" } }));
        }
    }
    operation["parameters"] = parameters.into();
    if operation["operationId"].is_null() {
        let words =
            path.split(|letter: char| !letter.is_ascii_alphanumeric()).filter(|it| !["", "api", "v1"].contains(it));
        operation["operationId"] = [method].into_iter().chain(words).collect::<Vec<_>>().join("_").into();
    }
    let refusal = |about: &str| {
        let schema = json!({ "$ref": "#/components/schemas/Problem" });
        json!({ "description": about, "content": { "application/json": { "schema": schema } } })
    };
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
    operation
}

struct OperationView {
    title: String,
    summary: String,
    facts: Vec<(String, String)>,
}

#[derive(Template)]
#[template(path = "interface.html")]
struct ApiDocsTemplate<'a> {
    l10n: &'a Localizer,
    parts: [(String, Vec<OperationView>); 2],
}

fn entries(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.as_object().into_iter().flatten()
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

/// A schema in one line: "[Item]", "string | null".
fn outline(schema: &Value) -> String {
    let list = |key: &str, each: fn(&Value) -> String| {
        schema[key].as_array().map(|all| all.iter().map(each).collect::<Vec<_>>().join(" | "))
    };
    let named = schema["$ref"].as_str().and_then(|name| name.rsplit('/').next()).map(str::to_owned);
    let choice = list("enum", Value::to_string).or(list("oneOf", outline)).or(list("anyOf", outline));
    named.or(choice).or(list("type", text)).unwrap_or_else(|| match schema["type"].as_str() {
        Some("array") => format!("[{}]", outline(&schema["items"])),
        _ if schema["properties"].is_object() => {
            let fields = entries(&schema["properties"]).map(|(name, it)| format!("{name}: {}", outline(it)));
            format!("{{{}}}", fields.collect::<Vec<_>>().join(", "))
        }
        plain => plain.unwrap_or("any").to_owned(),
    })
}

/// A parameter, a field, a body or an answer.
fn about(thing: &Value, schema: &Value) -> String {
    let bodies = entries(&thing["content"]).map(|(kind, body)| format!("{kind}: {}.", outline(&body["schema"])));
    let own = schema.is_object().then(|| outline(schema) + ".");
    own.into_iter().chain(bodies).chain([text(&thing["description"])]).collect::<Vec<_>>().join(" ")
}

async fn page(page: Page<KeepOwnAccount, ApiDocsState>) -> HttpResult {
    let l10n = &page.l10n;
    let document = document(&page.site);
    let operation = |path: &str, method: &str, value: &Value| {
        let right = crate::rights::Role::HqAdmin.rights().iter().find(|right| value["x-right"] == right.id());
        let mut facts = Vec::from_iter(right.map(|right| (l10n.tr("interface-right"), right.label(l10n))));
        facts.extend(value["description"].as_str().map(|note| (l10n.tr("interface-note"), note.to_owned())));
        let parameters = value["parameters"].as_array().into_iter().flatten();
        facts.extend(parameters.map(|value| {
            (format!("{} ({})", text(&value["name"]), text(&value["in"])), about(value, &value["schema"]))
        }));
        facts.extend(value.get("requestBody").map(|body| (l10n.tr("interface-body"), about(body, &Value::Null))));
        facts
            .extend(entries(&value["responses"]).map(|(status, answer)| (status.clone(), about(answer, &Value::Null))));
        OperationView { title: format!("{} {path}", method.to_uppercase()), summary: text(&value["summary"]), facts }
    };
    let schema = |(name, it): (&String, &Value)| {
        let is_needed = |field: &String| it["required"].as_array().is_some_and(|all| all.contains(&json!(field)));
        let field = |(name, field)| (format!("{name}{}", if is_needed(name) { " *" } else { "" }), about(field, field));
        let mut facts: Vec<_> = entries(&it["properties"]).map(field).collect();
        facts.extend(facts.is_empty().then(|| (name.clone(), outline(it))));
        OperationView { title: name.clone(), summary: text(&it["description"]), facts }
    };
    let all =
        entries(&document["paths"]).flat_map(|(path, item)| entries(item).map(move |(method, it)| (path, method, it)));
    let operations = all.map(|(path, method, it)| operation(path, method, it)).collect();
    let schemas = entries(&document["components"]["schemas"]).map(schema).collect();
    let body = ApiDocsTemplate {
        l10n,
        parts: [(l10n.tr("interface-operations"), operations), (l10n.tr("interface-schemas"), schemas)],
    };
    page.render(&l10n.tr("interface-title"), "", &body)
}
