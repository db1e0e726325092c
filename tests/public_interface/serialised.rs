//! Reads from the sources the shape of every type that derives its serialisation.
//!
//! A shape is the names and order of fields and variants, their standard types, and their attributes for serde and
//! strum. The names of our own types reach no disk or wire, so they appear as `_` and may change.

use std::collections::BTreeSet;

use tidy::source::{Line, sources};

const DERIVES: [&str; 4] = ["Serialize", "Deserialize", "EnumString", "IntoStaticStr"];
/// The values of these attributes name Rust types.
const NAMING_ATTRIBUTES: [&str; 4] = ["from", "try_from", "into", "remote"];
const STANDARD_TYPES: [&str; 15] = [
    "Option",
    "Vec",
    "String",
    "BTreeMap",
    "BTreeSet",
    "Uuid",
    "DateTime",
    "FixedOffset",
    "Utc",
    "NaiveDate",
    "NaiveTime",
    "NaiveDateTime",
    "Decimal",
    "Money",
    "Quantity",
];

pub(super) fn shapes() -> BTreeSet<String> {
    let mut shapes = BTreeSet::new();
    for source in sources() {
        let mut lines = source.lines.iter().filter(|line| !line.is_test);
        while let Some(line) = lines.next() {
            if !line.code.trim().starts_with("#[derive(") {
                continue;
            }
            let derived = attribute(line, &mut lines);
            if DERIVES.iter().any(|name| derived.contains(name)) {
                shapes.insert(shape(&tokens(&declaration(&mut lines))));
            }
        }
    }
    shapes
}

/// Reads an attribute to its end.
fn attribute<'a>(first: &'a Line, rest: &mut impl Iterator<Item = &'a Line>) -> String {
    let mut text = String::new();
    for line in std::iter::once(first).chain(rest) {
        text += line.text.trim();
        if line.code.trim().ends_with(']') {
            break;
        }
    }
    text
}

/// Reads a struct or enum to its end, without comments and without attributes that do not affect its bytes.
fn declaration<'a>(lines: &mut impl Iterator<Item = &'a Line>) -> String {
    let mut text = String::new();
    while let Some(line) = lines.next() {
        let code = line.code.trim();
        if code.starts_with("#[") {
            let attribute = attribute(line, lines);
            if attribute.starts_with("#[serde") || attribute.starts_with("#[strum") {
                text += &attribute;
            }
            continue;
        }
        text += &code.replace("pub(crate) ", "").replace("pub(super) ", "").replace("pub ", "");
        if code.ends_with([';', '}']) && text.matches('{').count() == text.matches('}').count() {
            break;
        }
    }
    text
}

/// Splits code into paths, string literals and single signs.
fn tokens(code: &str) -> Vec<String> {
    let code = code.replace("::", ".");
    let is_in_path = |sign: char| sign.is_alphanumeric() || "_.".contains(sign);
    let mut tokens = Vec::new();
    let mut rest = code.as_str();
    while let Some(first) = rest.chars().next() {
        let length = match first {
            '"' => rest[1..].find('"').expect("a string ends") + 2,
            _ => rest.find(|sign| !is_in_path(sign)).unwrap_or(rest.len()).max(1),
        };
        tokens.push(rest[..length].to_owned());
        rest = rest[length..].trim_start();
    }
    tokens
}

fn attribute_value<'a>(key: &str, literal: &'a str) -> &'a str {
    let name = literal.trim_matches('"').rsplit('.').next().unwrap_or_default();
    let is_function = key.ends_with("with") || ["default", "skip_serializing_if"].contains(&key);
    if NAMING_ATTRIBUTES.contains(&key) && !STANDARD_TYPES.contains(&name) {
        "_"
    } else if is_function {
        name
    } else {
        literal
    }
}

fn shape(tokens: &[String]) -> String {
    let is_enum = tokens.iter().any(|token| token == "enum");
    let mut shape = String::new();
    let mut open_brackets = Vec::new();
    for (at, token) in tokens.iter().map(String::as_str).enumerate() {
        match token {
            "{" | "(" | "[" => open_brackets.push(token),
            "}" | ")" | "]" => open_brackets.truncate(open_brackets.len() - 1),
            _ => {}
        }
        let name = token.rsplit('.').next().unwrap_or(token);
        let is_variant = is_enum && open_brackets == ["{"];
        let is_own_type = name.starts_with(char::is_uppercase) && !is_variant && !STANDARD_TYPES.contains(&name);
        if token.starts_with('"') {
            shape += attribute_value(&tokens[at - 2], token);
        } else {
            shape += if is_own_type { "_" } else { name };
        }
        if [",", ":", "struct", "enum"].contains(&token) {
            shape.push(' ');
        }
    }
    shape.replace(", }", "}").replace(", )", ")")
}
