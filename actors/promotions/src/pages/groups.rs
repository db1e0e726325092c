//! Zones of stores and groups of customers.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::web::Query;
use domain::ids::StoreId;
use domain::loyalty::phone;
use domain::mistake;
use domain::promotion::Groups;
use domain::validation::Mistake;
use serde_json::json;
use web::body::Form as Sent;
use web::forms::{Filled, Form, Kind, button, text};
use web::refusal::Refusal;
use web::sheet::{Section, Told, seen_at};
use web::texts::Words;

use super::editor::field;
use super::{Answer, Editor, GROUPS, draw, record, refusal, typed};

type Named = BTreeMap<String, BTreeSet<String>>;

fn form(words: &Words, groups: &Groups) -> Form {
    let line = |(name, members): (&String, &BTreeSet<String>)| {
        format!("{name}: {}", Vec::from_iter(members.clone()).join(", "))
    };
    let lines = |all: &Named| all.iter().map(line).collect::<Vec<_>>();
    let fields = vec![field(words, "zones", Kind::Texts), field(words, "customer_groups", Kind::Texts)];
    let form = Form::post("", GROUPS, vec![button("save", words.say("save"))]).fields(fields);
    form.editing(&json!({ "zones": lines(&groups.zones), "customer_groups": lines(&groups.customers) }))
}

/// A line without a name goes on with the one before it, so a column can be pasted.
fn read(field: &str, sent: &Filled, member: impl Fn(&str) -> Option<String>) -> Result<Named, Mistake> {
    let (mut all, mut name) = (Named::new(), None);
    for line in typed::list(text(sent, field), &[]) {
        let (own, members) = line.split_once(':').map_or((None, line), |(name, members)| (Some(name.trim()), members));
        name = own.or(name);
        let known = all.entry(name.ok_or_else(|| mistake!(field, "bad-member", given = line))?.to_owned()).or_default();
        for given in typed::list(members, &[',', ';']) {
            known.insert(member(given).ok_or_else(|| mistake!(field, "bad-member", given = given))?);
        }
    }
    Ok(all)
}

async fn show(page: &Editor, groups: &Groups, told: Told) -> Answer {
    let mut section = Section::new(page.say("tab-groups"));
    section.forms.push(form(&page.words, groups));
    draw(
        page,
        &page.say("tab-promotions"),
        GROUPS,
        told,
        vec![section, record::history(page, crate::book::GROUPS, 0).await?],
    )
}

pub(super) async fn page(page: Editor, query: Query<Filled>) -> Answer {
    show(&page, &page.groups().await.map_err(Refusal::failed)?, record::told(&page.words, &query)).await
}

pub(super) async fn save(page: Editor, Sent(sent): Sent<Filled>) -> Answer {
    let known = page.groups().await.map_err(Refusal::failed)?;
    if let Some(stale) = form(&page.words, &known).stale(&page.words, &sent) {
        return show(&page, &known, stale).await;
    }
    let saved = async {
        let zones = read("zones", &sent, |typed| {
            StoreId::new(page.directory().code_of(typed)).ok().map(|store| store.to_string())
        })?;
        let customers = read("customer_groups", &sent, phone::digits)?;
        page.put_groups(&page.visitor.name, &Groups { zones, customers }).await
    };
    match saved.await {
        Ok(()) => Ok(seen_at(&format!("{GROUPS}?done=publish"))),
        Err(error) => show(&page, &known, Told::refused(refusal(&page.words, error), sent)).await,
    }
}
