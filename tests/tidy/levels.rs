//! Every test runs at some level, and what makes tests cheap stays out of the product.

use super::source::{Line, sources};
use super::{lines, none};

fn function_name(line: &Line) -> Option<&str> {
    let (_, rest) = line.code.split_once("fn ")?;
    rest.split(['(', '<']).next()
}

/// The gate skips long tests by their names, and would silently skip any other whose name contains one.
#[test]
fn the_name_of_a_long_test_fits_no_other() {
    let test_lines = sources().iter().flat_map(|source| &source.lines).filter(|line| line.is_test);
    let names: Vec<&str> = test_lines.filter_map(function_name).collect();
    let mut findings = Vec::new();
    for source in sources() {
        for pair in source.lines.windows(2).filter(|pair| pair[0].text.trim().starts_with("#[ignore = \"long")) {
            match function_name(&pair[1]) {
                None => findings.push(format!("{}: put `#[ignore]` directly above its function", source.path)),
                Some(long) if names.iter().filter(|name| name.contains(long)).count() > 1 => {
                    findings.push(format!("{}: {long} is a part of another name; rename one", source.path));
                }
                Some(_) => {}
            }
        }
    }
    none(findings);
}

#[test]
fn only_tests_start_nodes_cheaply() {
    const OWNERS: &[&str] = &["actors/core/web/src/password/cheap.rs", "actors/core/db/src/scratch"];
    none(lines(
        |source| !OWNERS.iter().any(|owner| source.path.starts_with(owner)),
        |line| !line.is_test && (line.code.contains("use_cheap_hashes") || line.code.contains("use_prepared_files")),
        "would weaken a real installation; call it in tests only",
    ));
}

#[test]
fn no_assertion_is_compiled_away() {
    const WITH_DEBUG_ASSERTIONS: &[&str] = &["devices/src/", "devices/tests/", "actors/licence/"];
    none(lines(
        |source| !WITH_DEBUG_ASSERTIONS.iter().any(|start| source.path.starts_with(start)),
        |line| line.code.contains("debug_assert"),
        "never runs, because Cargo.toml turns debug assertions off for this crate; use `assert!`",
    ));
}
