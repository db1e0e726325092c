//! Rules for SQL: it runs through the kit `db`, and a crate names only its own tables.

use std::collections::{BTreeMap, BTreeSet};

use super::source::{Source, sources};
use super::{has_word, lines, none};

/// These parts of sea-orm run a statement or read a row without the kit.
const BYPASSES: &[&str] = &[
    "ConnectionTrait",
    "QueryResult",
    "PaginatorTrait",
    "ActiveModelTrait",
    "StreamTrait",
    "from_sql_and_values",
    "find_by_statement",
    "into_tuple",
    "into_model",
    "exec_without_returning",
    "exec_with_returning",
];

/// Returns the crate of a product file, unless it is the kit or the schema.
fn crate_of(source: &Source) -> Option<&str> {
    let (folder, _) = source.path.split_once("/src/")?;
    let is_product = !source.is_test() || folder == "tests/example";
    crate::manifests::product_folder(folder)
        .rsplit('/')
        .next()
        .filter(|name| is_product && !["db", "migrations"].contains(name))
}

fn words(text: &str) -> Vec<&str> {
    text.split(|sign: char| !sign.is_alphanumeric() && sign != '_').filter(|word| !word.is_empty()).collect()
}

/// Finds sea-orm's `.one(db).await` and its like. The methods of iterators with these names are never awaited.
fn awaits_own_method(code: &str) -> bool {
    let calls = [".one(", ".all(", ".exec("].into_iter().flat_map(|method| code.split(method).skip(1));
    calls
        .filter_map(|call| call.split_once(')'))
        .any(|(argument, rest)| !argument.is_empty() && rest.starts_with(".await"))
}

#[test]
fn every_statement_runs_through_the_kit() {
    assert!(awaits_own_method("find().all(&self.reader).await?") && !awaits_own_method("lines.all(is_void)"));
    let advice = "runs SQL in its own way; use `db::QueryExt` or `db::SelectExt`";
    let mut findings = lines(
        |source| crate_of(source).is_some(),
        |line| {
            !line.is_test
                && (BYPASSES.iter().any(|word| has_word(&line.code, word)) || line.code.contains("db::scratch"))
        },
        advice,
    );
    for source in sources().iter().filter(|source| crate_of(source).is_some() && source.text.contains("sea_orm")) {
        let code: String = source.lines.iter().filter(|line| !line.is_test).map(|line| line.code.trim()).collect();
        if awaits_own_method(&code) {
            findings.push(format!("{}: {advice}", source.path));
        }
    }
    none(findings);
}

/// Maps each table to the modules of `migrations` that have its entity or create it. Tables of different databases may
/// have the same name.
fn table_owners() -> BTreeMap<&'static str, BTreeSet<&'static str>> {
    let mut by_entity: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    let mut by_step = by_entity.clone();
    for source in sources() {
        let Some((owner, _)) = source.path.strip_prefix("migrations/src/").and_then(|rest| rest.split_once('/')) else {
            continue;
        };
        for phrase in words(&source.text).windows(3) {
            match *phrase {
                [_, "table_name", table] => by_entity.entry(table).or_default().insert(owner),
                ["CREATE" | "VIRTUAL", "TABLE", table] => by_step.entry(table).or_default().insert(owner),
                _ => continue,
            };
        }
    }
    // A released step may have made a table for another crate, so an entity has the last word.
    for (table, owners) in by_step {
        let known = by_entity.entry(table).or_default();
        let has_entity = !known.is_empty();
        known.extend(owners.into_iter().filter(|owner| !has_entity || WITH_OWN_DATABASE.contains(owner)));
    }
    by_entity
}

const WITH_OWN_DATABASE: &[&str] = &["till", "restaurant", "tickets", "print"];

fn may_use(user: &str, owner: &str) -> bool {
    // The feed joins the tills' states with the heads of their links, so that it sees both at one moment.
    let exceptions = [("backoffice", "trade"), ("trade", "link")];
    user == owner || owner == "shared" || exceptions.contains(&(user, owner))
}

#[test]
fn a_crate_names_only_its_own_tables() {
    let owners_by_table = table_owners();
    assert_eq!(owners_by_table["receipt"], ["till", "trade"].into());
    assert_eq!(owners_by_table["stock_movement"], ["stock"].into());
    let modules: BTreeSet<&str> = owners_by_table.values().flatten().copied().collect();
    let mut findings = BTreeSet::new();
    for source in sources() {
        let Some(user) = crate_of(source) else { continue };
        let product = source
            .lines
            .iter()
            .filter(|line| (!line.is_test || source.is_test()) && !line.text.trim().starts_with("//"));
        let text: String = product.map(|line| format!("{}\n", line.text)).collect();
        for phrase in words(&text).windows(2) {
            let is_foreign = match *phrase {
                ["FROM" | "JOIN" | "INTO" | "UPDATE", table] => {
                    owners_by_table.get(table).is_some_and(|owners| !owners.iter().any(|owner| may_use(user, owner)))
                }
                ["migrations", owner] => modules.contains(owner) && !may_use(user, owner),
                _ => false,
            };
            if is_foreign {
                let phrase = phrase.join(" ");
                findings
                    .insert(format!("{}: \"{phrase}\" is another crate's; ask `trade` or `link` for it", source.path));
            }
        }
    }
    none(findings);
}
