//! The page that shows the OpenAPI document to people.

use askama::Template;
use serde_json::Value;

use super::{ApiDocsState, document, entries, is_required};
use crate::http_error::HttpResult;
use crate::page::Page;
use crate::rights::KeepOwnAccount;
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

/// A parameter, a field, a body or an answer.
fn about(thing: &Value, schema: &Value) -> String {
    let bodies = entries(&thing["content"]).map(|(kind, body)| format!("{kind}: {}.", outline(&body["schema"])));
    let own = schema.is_object().then(|| outline(schema) + ".");
    own.into_iter().chain(bodies).chain([text(&thing["description"])]).collect::<Vec<_>>().join(" ")
}

pub(super) async fn page(page: Page<KeepOwnAccount, ApiDocsState>) -> HttpResult {
    let l10n = &page.l10n;
    let document = document(&page.site);
    let operation = |path: &str, method: &str, value: &Value| {
        let right = value["x-right"].as_str().and_then(|id| page.site.rights.find(id));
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
    let schema = |(name, value): (&String, &Value)| {
        let field = |(name, field): (&String, &Value)| {
            (format!("{name}{}", if is_required(value, name) { " *" } else { "" }), about(field, field))
        };
        let mut facts: Vec<_> = entries(&value["properties"]).map(field).collect();
        facts.extend(facts.is_empty().then(|| (name.clone(), outline(value))));
        OperationView { title: name.clone(), summary: text(&value["description"]), facts }
    };
    let all = entries(&document["paths"])
        .flat_map(|(path, item)| entries(item).map(move |(method, value)| (path, method, value)));
    let operations = all.map(|(path, method, value)| operation(path, method, value)).collect();
    let schemas = entries(&document["components"]["schemas"]).map(schema).collect();
    let body = ApiDocsTemplate {
        l10n,
        parts: [(l10n.tr("interface-operations"), operations), (l10n.tr("interface-schemas"), schemas)],
    };
    page.render(&l10n.tr("interface-title"), "", &body)
}
