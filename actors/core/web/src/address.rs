//! Parts of addresses.

use askama::FastWritable;

const USUAL_ADDRESS_BYTES: usize = 96;

/// Percent-escaped for an address.
pub fn escaped(text: &str) -> String {
    let mut address = String::with_capacity(text.len());
    push_escaped(&mut address, text);
    address
}

fn push_escaped(address: &mut String, text: &str) {
    let Ok(escaped) = askama::filters::urlencode_strict(text);
    escaped.0.write_into(address, askama::NO_VALUES).expect("a string takes all that is written to it");
}

/// The path with a query of those pairs whose value is not empty.
pub fn with_query<'a>(path: &str, pairs: impl IntoIterator<Item = (&'a str, &'a str)>) -> String {
    let mut address = String::with_capacity(USUAL_ADDRESS_BYTES);
    address.push_str(path);
    for (name, value) in pairs.into_iter().filter(|(_, value)| !value.is_empty()) {
        address.push(if address.len() == path.len() { '?' } else { '&' });
        push_escaped(&mut address, name);
        address.push('=');
        push_escaped(&mut address, value);
    }
    address
}

/// Percent-escapes a whole path: its slashes stay.
pub(crate) fn path_escaped(path: &str) -> String {
    askama::filters::urlencode(path).map(|text| text.to_string()).unwrap_or_default()
}
