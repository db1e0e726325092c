//! Releases are told apart by their versions, and each one is tried against this version.

use std::fs;

use super::source::root;

struct Release {
    version: Vec<u32>,
    commit: String,
}

fn version_numbers(version: &str) -> Vec<u32> {
    version.split(['.', '-', '+']).take(3).map(|number| number.parse().expect("a version is three numbers")).collect()
}

/// Reads the changelog's headings, such as "0.1.0, 2 January 2027 (a389030d)".
fn releases() -> Vec<Release> {
    let changelog = fs::read_to_string(root().join("CHANGELOG.md")).expect("a changelog");
    let mut releases = Vec::new();
    for heading in changelog.lines().filter_map(|line| line.strip_prefix("## ")).filter(|text| *text != "Unreleased") {
        let (version, _) = heading.split_once(',').expect("a release's heading begins with its version");
        let (_, commit) = heading.trim_end_matches(')').split_once('(').expect("it ends with the commit");
        releases.push(Release { version: version_numbers(version), commit: commit.to_owned() });
    }
    assert!(!releases.is_empty(), "the changelog lists the releases");
    releases
}

#[test]
fn the_version_is_above_that_of_every_release() {
    let own = version_numbers(env!("CARGO_PKG_VERSION"));
    for Release { version, commit } in releases() {
        assert!(own > version, "Cargo.toml: raise the version above {version:?}, which is that of {commit}");
    }
}

#[test]
fn the_programs_of_every_release_are_tried() {
    let script = fs::read_to_string(root().join("tests/releases")).expect("a script");
    for Release { commit, .. } in releases() {
        assert!(script.contains(&format!("\ntry_release {commit} ")), "tests/releases: add a line for {commit}");
    }
}
