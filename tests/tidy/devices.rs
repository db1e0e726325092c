//! A driver's method that no program calls is a duty that the product does not do, however well it is tested.

use super::source::{Source, sources};

/// These traits are no devices.
const OTHER_TRAITS: [&str; 3] = ["Protocol", "PollProtocol", "BytePort"];
/// The product holds a driver in a variable or a field whose name ends like this.
const DRIVER_NAMES: [&str; 9] =
    ["driver", "device", "fiscal", "printer", "scale", "display", "service", "permits", "provider"];

fn product_code(source: &Source) -> impl Iterator<Item = &str> {
    source.lines.iter().filter(|line| !line.is_test).map(|line| line.code.as_str())
}

fn without_spaces<'a>(lines: impl Iterator<Item = &'a str>) -> String {
    lines.flat_map(str::chars).filter(|sign| !sign.is_whitespace()).collect()
}

#[test]
fn every_method_of_a_device_has_a_caller_in_the_product() {
    let is_program = |source: &&Source| !source.path.starts_with("devices/") && !source.path.contains("tests/");
    let programs = without_spaces(sources().iter().filter(is_program).flat_map(product_code));
    let after_drivers = Vec::from_iter(
        DRIVER_NAMES
            .iter()
            .flat_map(|name| programs.match_indices(*name))
            .map(|(at, name)| &programs[at + name.len()..]),
    );

    let mut checked = 0;
    let mut uncalled = Vec::new();
    for source in sources().iter().filter(|source| source.path.starts_with("devices/src/")) {
        let mut lines = product_code(source);
        while let Some(head) = lines.find_map(|line| line.strip_prefix("pub trait ")) {
            if OTHER_TRAITS.iter().any(|other| head.starts_with(other)) {
                continue;
            }
            let body = Vec::from_iter(lines.by_ref().take_while(|line| *line != "}"));
            let provided_methods = without_spaces(body.iter().copied());
            for signature in body.iter().filter_map(|line| line.strip_prefix("    fn ")) {
                let method = signature.split(['(', '<']).next().unwrap_or_default();
                let call = format!(".{method}(");
                let is_called = after_drivers.iter().any(|code| code.starts_with(&call));
                if !is_called && !provided_methods.contains(&format!("self.{method}(")) {
                    uncalled.push(format!("{}: {method}", source.path));
                }
                checked += 1;
            }
        }
    }
    assert!(checked > 30, "only {checked} methods were found");
    assert!(uncalled.is_empty(), "call these from a program, or delete them: {uncalled:#?}");
}
