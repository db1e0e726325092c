//! Makes the schemas of a document, in the plain dialect that generators of clients understand.

use schemars::generate::SchemaSettings;
use schemars::transform::transform_subschemas;
use schemars::{Schema, SchemaGenerator};
use serde_json::{Map, Value, json};

/// A field publishes its default with `#[schemars(extend("x-default" = …))]`.
const DEFAULT: &str = "x-default";

pub(super) type MakeSchema = fn(&mut SchemaGenerator) -> Schema;

/// Requests and responses have a generator each, because a field with a default is optional only in a request.
pub(super) struct SchemaSet {
    requests: SchemaGenerator,
    responses: SchemaGenerator,
}

impl SchemaSet {
    pub(super) fn new() -> SchemaSet {
        let mut settings = SchemaSettings::draft2020_12();
        settings.definitions_path = "/components/schemas".into();
        SchemaSet { requests: settings.clone().for_deserialize().into(), responses: settings.for_serialize().into() }
    }

    pub(super) fn of_request(&mut self, make: MakeSchema) -> Value {
        simplified(make(&mut self.requests))
    }

    pub(super) fn of_response(&mut self, make: MakeSchema) -> Value {
        simplified(make(&mut self.responses))
    }

    /// A type that goes both ways is described as in a request, which every response satisfies too.
    pub(super) fn into_components(mut self) -> Map<String, Value> {
        let mut components = self.responses.take_definitions(false);
        components.extend(self.requests.take_definitions(false));
        components.values_mut().flat_map(<&mut Schema>::try_from).for_each(simplify);
        components
    }
}

/// An address cannot carry a null: an optional parameter is left out.
pub(super) fn without_null(mut schema: Value) -> Value {
    if schema["anyOf"][1]["type"] == "null" {
        return schema["anyOf"][0].take();
    }
    if schema["type"][1] == "null" {
        schema["type"] = schema["type"][0].take();
    }
    if let Some(Value::Array(words)) = schema.get_mut("enum") {
        words.retain(|word| !word.is_null());
    }
    schema
}

fn simplified(mut schema: Schema) -> Value {
    simplify(&mut schema);
    schema.to_value()
}

fn simplify(schema: &mut Schema) {
    transform_subschemas(&mut simplify, schema);
    let Some(fields) = schema.as_object_mut() else { return };
    merge_words(fields);
    if fields.get("format").is_some_and(|format| format == "uint32") {
        fields.entry("maximum").or_insert(u32::MAX.into());
    }
    fields.retain(|keyword, value| match keyword.as_str() {
        // The other formats name Rust's types.
        "format" => matches!(value.as_str(), Some("date" | "date-time" | "email" | "uuid")),
        // A set accepts a value twice.
        "uniqueItems" => false,
        "additionalProperties" | "items" => *value != true,
        // Serde's default often only stands for "not given", and a client must not send it. See `DEFAULT`.
        "default" => false,
        _ => true,
    });
    if let Some(default) = fields.remove(DEFAULT) {
        fields.insert("default".to_owned(), default);
    }
    if let Some(Value::String(text)) = fields.get_mut("description") {
        *text = text.replace("[`", "`").replace("`]", "`").replace("`None`", "`null`");
    }
}

/// Turns a choice of words into one `enum`. Schemars makes an alternative of every variant that has a doc comment.
fn merge_words(fields: &mut Map<String, Value>) {
    for keyword in ["oneOf", "anyOf"] {
        let Some(words) = fields.get(keyword).and_then(words_of) else { continue };
        let kind = if words.contains(&Value::Null) { json!(["string", "null"]) } else { json!("string") };
        fields.remove(keyword);
        fields.insert("type".to_owned(), kind);
        fields.insert("enum".to_owned(), words.into());
    }
}

fn words_of(alternatives: &Value) -> Option<Vec<Value>> {
    let mut words = Vec::new();
    for alternative in alternatives.as_array()? {
        match (alternative["type"].as_str()?, alternative.get("const")) {
            ("null", _) => words.push(Value::Null),
            ("string", Some(word)) => words.push(word.clone()),
            ("string", None) => words.extend_from_slice(alternative["enum"].as_array()?),
            _ => return None,
        }
    }
    Some(words)
}
