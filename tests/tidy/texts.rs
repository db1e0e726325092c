//! Texts for people: every language has the same ones, and the code uses none that does not exist.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use super::manifests::{manifests, product_folder};
use super::none;
use super::source::root;

const LANGUAGES: [&str; 3] = ["en", "ru", "uk"];
const KIT: &str = "actors/core/web";

/// Texts by name, with the arguments that each takes.
type Texts = BTreeMap<String, BTreeSet<String>>;

fn crates_with_texts() -> Vec<String> {
    manifests()
        .into_iter()
        .map(|manifest| manifest.folder)
        .filter(|folder| root().join(folder).join("locales").is_dir())
        .collect()
}

fn read(file: &Path) -> Texts {
    let mut texts = Texts::new();
    let mut name = String::new();
    for line in fs::read_to_string(file).expect("a file of texts").lines() {
        if let Some((begins, _)) =
            line.split_once(" =").filter(|_| line.starts_with(|first: char| first.is_ascii_lowercase()))
        {
            name = begins.to_owned();
            texts.insert(name.clone(), BTreeSet::new());
        }
        let args = line.split('$').skip(1).map(|rest| {
            rest.chars().take_while(|letter| letter.is_ascii_alphanumeric() || *letter == '_').collect::<String>()
        });
        if let Some(known) = texts.get_mut(&name) {
            known.extend(args);
        }
    }
    texts
}

fn files_of(folder: &str, language: &str) -> Vec<PathBuf> {
    let entries = fs::read_dir(root().join(folder).join("locales").join(language)).expect("a folder of texts");
    entries.map(|entry| entry.expect("an entry").path()).collect()
}

#[test]
fn every_language_says_the_same() {
    let mut findings = Vec::new();
    for folder in crates_with_texts() {
        for file in files_of(&folder, LANGUAGES[0]) {
            let name = file.file_name().expect("a name");
            let english = read(&file);
            for language in &LANGUAGES[1..] {
                let place = root().join(&folder).join("locales").join(language).join(name);
                let own = read(&place);
                let differ = english.iter().filter(|(name, args)| own.get(*name) != Some(args));
                findings.extend(
                    differ.map(|(name, _)| format!("{}: {name} is missing or takes other arguments", place.display())),
                );
                let strange = own.keys().filter(|name| !english.contains_key(*name));
                findings.extend(strange.map(|name| format!("{}: {name} is not in English", place.display())));
            }
        }
    }
    none(findings);
}

fn sources_below(folder: &Path, found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let path = entry.path();
        if path.is_dir() {
            sources_below(&path, found);
        } else if path.extension().is_some_and(|end| end == "rs" || end == "html") {
            found.push(path);
        }
    }
}

fn known(folder: &str) -> BTreeSet<String> {
    files_of(folder, LANGUAGES[0]).iter().flat_map(|file| read(file).into_keys()).collect()
}

#[test]
fn every_text_that_is_named_is_written() {
    let of_kit = known(KIT);
    let mut findings = Vec::new();
    let has_texts = |folder: &String| root().join(product_folder(folder)).join("locales").is_dir();
    for folder in manifests().into_iter().map(|manifest| manifest.folder).filter(has_texts) {
        // A product's parts use its words, and may have some of their own.
        let mut own = known(product_folder(&folder));
        if root().join(&folder).join("locales").is_dir() {
            own.extend(known(&folder));
        }
        let mut files = Vec::new();
        sources_below(&root().join(&folder).join("src"), &mut files);
        sources_below(&root().join(&folder).join("templates"), &mut files);
        for file in files {
            let text = fs::read_to_string(&file).expect("a source");
            let before_tests = text.split("#[cfg(test)]").next().unwrap_or_default();
            for call in [".tr(\"", ".tr_with(\""] {
                for (name, _) in before_tests.split(call).skip(1).filter_map(|rest| rest.split_once('"')) {
                    if !own.contains(name) && !of_kit.contains(name) {
                        findings.push(format!("{}: nobody has written the text \"{name}\"", file.display()));
                    }
                }
            }
        }
    }
    none(findings);
}

/// The feature that shows the mistakes of a file of `domain`.
fn shown_by(file: &Path) -> &'static str {
    let is_in = |name: &str| file.with_extension("").starts_with(root().join("actors/core/domain/src").join(name));
    let owners =
        [("customer_order", "actors/orders"), ("promotion", "actors/promotions"), ("prices", "actors/promotions")];
    owners.into_iter().find(|(name, _)| is_in(name)).map_or("actors/dataserver", |(_, feature)| feature)
}

#[test]
fn every_mistake_has_a_text() {
    let mut findings = Vec::new();
    let of_kit = known(KIT);
    for feature in ["actors/dataserver", "actors/orders", "actors/promotions", "actors/receipts", "actors/stock"] {
        let mut files = Vec::new();
        let own = known(feature);
        sources_below(&root().join("actors/core/domain/src"), &mut files);
        files.retain(|file| shown_by(file) == feature);
        sources_below(&root().join(feature).join("src"), &mut files);
        let sources = files.iter().map(fs::read_to_string).collect::<Result<String, _>>().expect("sources");
        let keys: Vec<&str> = sources.split('"').filter(|literal| literal.starts_with("bad-")).collect();
        assert!(!keys.is_empty(), "{feature}");
        let missing = keys.into_iter().filter(|key| !own.contains(*key) && !of_kit.contains(*key));
        findings.extend(missing.map(|key| format!("{feature}: nobody has written the text \"{key}\"")));
    }
    none(findings);
}
