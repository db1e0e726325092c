//! The manual can be navigated: relative links and images lead somewhere, and something links to every page.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use super::none;
use super::source::{files, relative};

struct Link {
    /// The page and the line on which it is written.
    place: String,
    file: PathBuf,
    anchor: String,
}

/// The targets of the inline links and images in a line of Markdown, except those in code spans.
fn targets(line: &str) -> Vec<String> {
    let prose: String = line.split('`').step_by(2).collect();
    prose.split("](").skip(1).filter_map(|rest| rest.split([')', ' ']).next()).map(str::to_owned).collect()
}

fn relative_links() -> Vec<Link> {
    let mut links = Vec::new();
    for page in files().iter().filter(|path| path.extension().is_some_and(|end| end == "md")) {
        let text = fs::read_to_string(page).expect("UTF-8");
        for (number, line) in text.lines().enumerate() {
            for target in targets(line).iter().filter(|target| !target.contains(':')) {
                let (path, anchor) = target.split_once('#').unwrap_or((target, ""));
                links.push(Link {
                    place: format!("{}:{}", relative(page), number + 1),
                    file: if path.is_empty() { page.clone() } else { page.with_file_name(path) },
                    anchor: anchor.to_owned(),
                });
            }
        }
    }
    links
}

fn anchor_of(heading: &str) -> String {
    let words = heading.trim_start_matches('#').trim().to_lowercase().replace(' ', "-");
    words.chars().filter(|c| c.is_alphanumeric() || "-_".contains(*c)).collect()
}

fn has_heading(page: &Path, anchor: &str) -> bool {
    let text = fs::read_to_string(page).unwrap_or_default();
    text.lines().any(|line| line.starts_with('#') && anchor_of(line) == anchor)
}

#[test]
fn links_and_images_lead_somewhere() {
    let mut findings = Vec::new();
    for Link { place, file, anchor } in relative_links() {
        if !file.exists() {
            findings.push(format!("{place}: {} does not exist; correct the link", relative(&file)));
        } else if !anchor.is_empty() && !has_heading(&file, &anchor) {
            findings.push(format!("{place}: {} has no heading #{anchor}; correct the link", relative(&file)));
        }
    }
    none(findings);
}

#[test]
fn every_page_and_picture_of_the_manual_is_linked() {
    let linked: BTreeSet<PathBuf> = relative_links().iter().filter_map(|link| link.file.canonicalize().ok()).collect();
    none(
        files()
            .iter()
            .filter(|path| relative(path).starts_with("docs/") && path.extension().is_some())
            .filter(|path| !path.canonicalize().is_ok_and(|path| linked.contains(&path)))
            .map(|path| format!("{}: nothing links to it; add a link or remove it", relative(path))),
    );
}

#[test]
fn links_and_headings_are_read_as_markdown() {
    assert_eq!(targets("[`a`](a.md#b), `c[0](d)` and ![e](e.png \"title\")"), ["a.md#b", "e.png"]);
    assert_eq!(anchor_of("## Close, replace, `revoke`"), "close-replace-revoke");
}
