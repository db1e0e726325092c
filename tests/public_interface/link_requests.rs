//! Reads from the sources the link requests that the crates declare.

use tidy::source::{Line, sources};

pub(super) struct DeclaredRequest {
    pub(super) number: u32,
    marker: String,
    params: String,
    response: String,
}

impl DeclaredRequest {
    pub(super) fn line(&self) -> String {
        format!("{} {}: {} -> {}", self.number, self.marker, self.params, self.response)
    }
}

/// Returns the requests sorted by number. A generic wrapper has no number of its own and is left out.
pub(super) fn declared() -> Vec<DeclaredRequest> {
    let mut requests = Vec::new();
    for source in sources() {
        for (at, line) in source.lines.iter().enumerate() {
            let Some((before, marker)) = line.code.trim().split_once("LinkRequest for ") else { continue };
            if line.is_test || !before.starts_with("impl ") {
                continue;
            }
            let block = &source.lines[at..];
            requests.push(DeclaredRequest {
                number: value_after(block, "const ID: u32 = ").parse().expect("a request's number is a literal"),
                marker: marker.trim_end_matches(" {").to_owned(),
                params: value_after(block, "type Params = "),
                response: value_after(block, "type Response = "),
            });
        }
    }
    requests.sort_by_key(|request| request.number);
    requests
}

fn value_after(block: &[Line], prefix: &str) -> String {
    let mut items = block.iter().map(|line| line.code.trim()).take_while(|code| *code != "}");
    let value = items.find_map(|code| code.strip_prefix(prefix)?.strip_suffix(';'));
    value.unwrap_or_else(|| panic!("`{}` has no line with `{prefix}`", block[0].text)).to_owned()
}
