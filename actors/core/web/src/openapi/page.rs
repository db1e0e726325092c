//! The page that shows the OpenAPI document to people.

use askama::Template;
use serde_json::Value;

use super::{ApiDocsState, document, entries, is_required};
use crate::http_error::HttpResult;
use crate::page::Page;
use crate::rights::{KeepOwnAccount, RightRegistry};
use crate::texts::Localizer;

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
            let fields = entries(&schema["properties"]).map(|(name, value)| format!("{name}: {}", outline(value)));
            format!("{{{}}}", fields.collect::<Vec<_>>().join(", "))
        }
        plain => plain.unwrap_or("any").to_owned(),
    })
}

/// Describes a parameter, a field, a body or an answer.
fn describe(thing: &Value, schema: &Value) -> String {
    let bodies = entries(&thing["content"]).map(|(kind, body)| format!("{kind}: {}.", outline(&body["schema"])));
    let own = schema.is_object().then(|| outline(schema) + ".");
    own.into_iter().chain(bodies).chain([text(&thing["description"])]).collect::<Vec<_>>().join(" ")
}

fn operation_facts(l10n: &Localizer, rights: &RightRegistry, operation: &Value) -> Vec<(String, String)> {
    let mut facts = Vec::new();
    if let Some(right) = operation["x-right"].as_str().and_then(|id| rights.find(id)) {
        facts.push((l10n.tr("interface-right"), right.label(l10n)));
    }
    if let Some(note) = operation["description"].as_str() {
        facts.push((l10n.tr("interface-note"), note.to_owned()));
    }
    for parameter in operation["parameters"].as_array().into_iter().flatten() {
        let label = format!("{} ({})", text(&parameter["name"]), text(&parameter["in"]));
        facts.push((label, describe(parameter, &parameter["schema"])));
    }
    if let Some(body) = operation.get("requestBody") {
        facts.push((l10n.tr("interface-body"), describe(body, &Value::Null)));
    }
    for (status, response) in entries(&operation["responses"]) {
        facts.push((status.clone(), describe(response, &Value::Null)));
    }
    facts
}

fn schema_view(name: &str, schema: &Value) -> OperationView {
    let mut facts = Vec::new();
    for (field_name, field) in entries(&schema["properties"]) {
        let mark = if is_required(schema, field_name) { " *" } else { "" };
        facts.push((format!("{field_name}{mark}"), describe(field, field)));
    }
    if facts.is_empty() {
        facts.push((name.to_owned(), outline(schema)));
    }
    OperationView { title: name.to_owned(), summary: text(&schema["description"]), facts }
}

pub(super) async fn page(page: Page<KeepOwnAccount, ApiDocsState>) -> HttpResult {
    let l10n = &page.l10n;
    let document = document(&page.site);

    let mut operations = Vec::new();
    for (path, methods) in entries(&document["paths"]) {
        for (method, operation) in entries(methods) {
            operations.push(OperationView {
                title: format!("{} {path}", method.to_uppercase()),
                summary: text(&operation["summary"]),
                facts: operation_facts(l10n, &page.site.rights, operation),
            });
        }
    }
    let schemas = entries(&document["components"]["schemas"]).map(|(name, schema)| schema_view(name, schema)).collect();

    let body = ApiDocsTemplate {
        l10n,
        parts: [(l10n.tr("interface-operations"), operations), (l10n.tr("interface-schemas"), schemas)],
    };
    page.render(&l10n.tr("interface-title"), super::PAGE, &body)
}
