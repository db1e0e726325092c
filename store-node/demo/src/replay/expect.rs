//! Whether a result is what the script expects.

use serde_json::{Map, Value};

/// The expectations that `result` does not meet, each with the actual value. Keys are dotted paths.
pub fn unmet(expect: &Map<String, Value>, result: &Value) -> Vec<String> {
    let mut differences = Vec::new();
    for (path, wanted) in expect {
        match find(result, path) {
            Some(found) if found != wanted => differences.push(format!("{path} is {found}, expected {wanted}")),
            None if !wanted.is_null() => differences.push(format!("{path} is nothing, expected {wanted}")),
            _ => {}
        }
    }
    differences
}

fn find<'a>(value: &'a Value, path: &str) -> Option<&'a Value> {
    path.split('.').try_fold(value, |value, step| match value {
        Value::Object(fields) => fields.get(step),
        Value::Array(items) => items.get(step.parse::<usize>().ok()?),
        _ => None,
    })
}

/// True if the script expects a refusal, so that one does not fail the run.
pub fn expects_refusal(expect: &Map<String, Value>) -> bool {
    expect.get("ok") == Some(&Value::Bool(false)) || expect.keys().any(|path| path.starts_with("error"))
}
