//! Every mistake that validation can report has a text.

use std::path::Path;

use dataserver::pages::Catalogue;
use web::page::Ground;
use web::texts::{Language, Words};

fn keys_in(path: &Path) -> Vec<String> {
    // Their texts are in the crate `promotions`, where the house rules look for them.
    if path.file_stem().is_some_and(|name| name == "promotion" || name == "prices")
        && path.to_string_lossy().contains("../domain")
    {
        return Vec::new();
    }
    if path.is_dir() {
        return path.read_dir().unwrap().flat_map(|entry| keys_in(&entry.unwrap().path())).collect();
    }
    let source = std::fs::read_to_string(path).unwrap();
    source.split('"').filter(|literal| literal.starts_with("bad-")).map(str::to_owned).collect()
}

#[test]
fn every_mistake_has_a_text() {
    let words = Words::new(Catalogue::texts(), Language::En);
    for folder in ["src", "../domain/src"] {
        let keys = keys_in(&Path::new(env!("CARGO_MANIFEST_DIR")).join(folder));
        assert!(!keys.is_empty(), "{folder}");
        assert_eq!(keys.iter().find(|key| words.find(key).is_none()), None);
    }
}
