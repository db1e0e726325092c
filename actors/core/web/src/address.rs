//! Parts of addresses.

/// Percent-escaped for an address.
pub fn escaped(text: &str) -> String {
    askama::filters::urlencode_strict(text).map(|text| text.to_string()).unwrap_or_default()
}

/// The path with a query of those pairs whose value is not empty.
pub fn with_query<'a>(path: &str, pairs: impl IntoIterator<Item = (&'a str, &'a str)>) -> String {
    let given = pairs.into_iter().filter(|(_, value)| !value.is_empty());
    let query: Vec<_> = given.map(|(name, value)| format!("{}={}", escaped(name), escaped(value))).collect();
    if query.is_empty() { path.to_owned() } else { format!("{path}?{}", query.join("&")) }
}

/// Percent-escapes a whole path: its slashes stay.
pub(crate) fn path_escaped(path: &str) -> String {
    askama::filters::urlencode(path).map(|text| text.to_string()).unwrap_or_default()
}
