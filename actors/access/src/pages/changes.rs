//! The log of changes: searching it, one entry with all its fields, and the way to the feature that can undo it.

use actix_web::HttpResponse;
use actix_web::web::Query;
use migrations::changes::HIDDEN;
use migrations::filter::Filter;
use serde::Serialize;
use serde_json::{Map, Value, json};
use web::address::{escaped, with_query};
use web::differences::{Difference, Wording};
use web::forms::{Field, Filled, Form, Kind, button, choice, text};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::{Right, ViewStores};
use web::sheet::{Section, Sheet};
use web::table::{Cell, TableOf};
use web::texts::Words;

use super::{Access, Answer, CHANGE, CHANGES, UNDO};

type Reader = Page<ViewStores, Access>;

const ENTRIES_SHOWN: usize = 100;
/// Entries that one search for a text reads; the next page goes on from there.
const SEARCHED_MAX: usize = 50_000;
const FIELDS_LISTED: usize = 3;
const VALUE_CHARS_MAX: usize = 300;
/// Of a value in the list.
const LISTED_CHARS_MAX: usize = 60;

/// Each area with the right to read it, whether users who are bound to stores see its entries of the whole chain, and
/// the route that undoes a change.
const AREAS: [(&str, Right, bool, &str); 13] = [
    ("business", Right::ViewStores, true, ""),
    ("items", Right::ViewCatalogue, true, "/catalogue/undo"),
    ("prices", Right::ViewCatalogue, false, ""),
    ("promotions", Right::ViewCatalogue, false, ""),
    ("barcode_rules", Right::ViewCatalogue, true, ""),
    ("till_settings", Right::ViewCatalogue, true, "/catalogue/undo"),
    ("operators", Right::ChangePeople, false, "/tills/people/undo"),
    ("users", Right::ManageUsers, false, UNDO),
    ("tokens", Right::ManageUsers, false, ""),
    ("accounts", Right::ViewAccounts, false, ""),
    ("alarms", Right::ViewStores, true, ""),
    ("saved_reports", Right::ManageUsers, false, ""),
    ("backups", Right::ManageUsers, false, ""),
];

#[derive(Serialize)]
struct Entry {
    id: String,
    at_ms: i64,
    who: String,
    area: String,
    subject: String,
    name: String,
    action: String,
    fields: Map<String, Value>,
}

fn areas(page: &Reader) -> impl Iterator<Item = (&'static str, bool)> {
    AREAS.into_iter().filter(|(_, right, ..)| page.may(*right)).map(|(area, _, is_shared, _)| (area, is_shared))
}

/// The newest first, and the id before which the next page begins.
async fn search(page: &Reader, query: &Filled) -> Result<(Vec<Entry>, Option<String>), Refusal> {
    let (mut filter, reader) = (Filter::default(), &page.database.reader);
    let [id, area, subject, before, wanted] = ["id", "area", "subject", "before", "text"].map(|name| text(query, name));
    for (condition, value) in [("id = ?", id), ("area = ?", area), ("subject = ?", subject), ("id < ?", before)] {
        if !value.is_empty() {
            filter.and(condition, value);
        }
    }
    // The empty text keeps the planner from the index of areas, which would have to sort them all.
    filter.among("area || ''", Some(areas(page).map(|(area, _)| area).collect()));
    if let Some(stores) = page.visitor.stores.only() {
        let shared: Vec<_> = areas(page).filter(|it| it.1).map(|(area, _)| format!("'{area}'")).collect();
        let own: Vec<_> = stores.into_iter().map(|store| filter.bind(store)).collect();
        filter.sql +=
            &format!(" AND (store IN ({}) OR store = '' AND area IN ({}))", own.join(", "), shared.join(", "));
    }
    let mut searched_to = None;
    if !wanted.is_empty() {
        let last =
            format!("SELECT id FROM change_log WHERE {} ORDER BY id DESC LIMIT 1 OFFSET {SEARCHED_MAX}", filter.sql);
        searched_to =
            migrations::rows::<String>(reader, &last, filter.values.clone()).await.map_err(Refusal::failed)?.pop();
        filter.and("id >= ?", searched_to.clone().unwrap_or_default());
        filter.contains(reader, &["subject", "name", "who"], wanted);
    }
    let select = format!(
        "SELECT id, at_ms, who, area, subject, name, action, fields FROM change_log WHERE {} ORDER BY id DESC LIMIT {ENTRIES_SHOWN}",
        filter.sql
    );
    let entry = |(id, at_ms, who, area, subject, name, action, fields): (_, _, _, _, _, _, _, String)| Entry {
        id,
        at_ms,
        who,
        area,
        subject,
        name,
        action,
        fields: serde_json::from_str(&fields).unwrap_or_default(),
    };
    let entries: Vec<Entry> = migrations::rows(reader, &select, filter.values)
        .await
        .map_err(Refusal::failed)?
        .into_iter()
        .map(entry)
        .collect();
    let next = entries.get(ENTRIES_SHOWN - 1).map(|last| last.id.clone()).or(searched_to);
    Ok((entries, next))
}

fn cut(text: &str, chars_max: usize) -> String {
    text.chars().take(chars_max).chain(text.chars().nth(chars_max).map(|_| '…')).collect()
}

impl Entry {
    fn differences(&self, words: &Words) -> Vec<Difference> {
        let mut all = Wording { words, site: None }.differences(&self.fields);
        all.retain(|it| it.before != it.after || it.before == HIDDEN);
        all
    }

    fn who(&self, words: &Words) -> String {
        if self.who.is_empty() { words.say("by-command") } else { self.who.clone() }
    }

    fn title(&self, words: &Words) -> String {
        format!(
            "{}: {}",
            words.say(&format!("area-{}", self.area.replace('_', "-"))),
            [self.subject.as_str(), &self.name].join(" · ").trim_end_matches([' ', '·'])
        )
    }

    fn record(&self, page: &Reader) -> Option<String> {
        let (route, address) = match (self.area.as_str(), escaped(&self.subject)) {
            _ if matches!(self.action.as_str(), "removed" | "imported") => return None,
            ("items", code) => ("/catalogue/items/{code:.+}", format!("/catalogue/items/{code}")),
            ("prices", id) => ("/price-documents/{id}", format!("/price-documents/{id}")),
            ("promotions", id) if self.subject != "0" => ("/promotions/{id}", format!("/promotions/{id}")),
            ("accounts", owner) if self.subject.parse::<u64>().is_ok() => {
                ("/accounts/{owner}", format!("/accounts/{owner}"))
            }
            _ => return None,
        };
        page.site.leads_to(route, &page.visitor).then_some(address)
    }
}

pub(super) async fn page(page: Reader, query: Query<Filled>) -> Answer {
    let (words, clock, (entries, next)) = (&page.words, &page.clock, search(&page, &query).await?);
    let summary = |entry: &Entry| {
        let all = entry.differences(words);
        let listed = all.iter().take(FIELDS_LISTED).map(|Difference { label, before, after }| {
            format!("{label}: {} → {}", cut(before, LISTED_CHARS_MAX), cut(after, LISTED_CHARS_MAX))
        });
        let more = all.len().checked_sub(FIELDS_LISTED).filter(|more| *more > 0).map(|more| format!("+{more}"));
        Cell::text(listed.chain(more).collect::<Vec<_>>().join("; ")).tone("wide")
    };
    let table = TableOf::new(words.say("menu-changes"), &entries)
        .text(words.say("column-at"), |it| {
            Cell::link(words.time(it.at_ms, clock), with_query(CHANGE, [("id", it.id.as_str())]))
        })
        .text(words.say("column-who"), |it| it.who(words))
        .text(words.say("column-what"), |it| Cell {
            link: it.record(&page),
            ..Cell::text(it.title(words)).tone("wide")
        })
        .text(words.say("column-action"), |it| words.word(&it.action))
        .text(words.say("column-change"), |it| summary(it));
    let given = ["area", "subject", "text"].map(|name| (name, text(&query, name)));
    let choices = areas(&page).map(|(area, _)| choice(area, words.say(&format!("area-{}", area.replace('_', "-")))));
    let choices = Kind::Choice([choice("", words.say("area-all"))].into_iter().chain(choices).collect());
    let kinds = given.into_iter().zip([choices, Kind::Text, Kind::Search]);
    let fields = kinds.map(|((name, value), kind)| {
        Field::new(name, words.say(&format!("changes-{name}")), kind).optional().with(value)
    });
    let mut list = Section::of(table.or(words.say("changes-none"))).note(words.say("changes-note"));
    list.filter = Some(Form::get(CHANGES, fields.collect(), words.say("search")));
    list.links.extend(
        next.map(|id| (words.say("older"), with_query(CHANGES, given.into_iter().chain([("before", id.as_str())])))),
    );
    page.draw_sheet(&words.say("menu-changes"), CHANGES, &Sheet { sections: vec![list], ..Sheet::default() })
}

pub(super) async fn entry(page: Reader, query: Query<Filled>) -> Answer {
    let found = search(&page, &query).await?.0.pop().filter(|entry| entry.id == text(&query, "id"));
    let (words, entry) = (&page.words, found.ok_or_else(Refusal::no_such_page)?);
    let table = TableOf::new(words.word(&entry.action), entry.differences(words))
        .text(words.say("column-field"), |it| it.label.clone())
        .text(words.say("column-before"), |it| Cell::text(cut(&it.before, VALUE_CHARS_MAX)).tone("wide"))
        .text(words.say("column-after"), |it| Cell::text(cut(&it.after, VALUE_CHARS_MAX)).tone("wide"));
    let mut section = Section::of(table.or(words.say("nothing")));
    section.facts = vec![
        (words.say("column-at"), words.time(entry.at_ms, &page.clock)),
        (words.say("column-who"), entry.who(words)),
    ];
    section.links.push((
        words.say("history"),
        with_query(CHANGES, [("area", entry.area.as_str()), ("subject", &entry.subject)]),
    ));
    section.links.extend(entry.record(&page).map(|address| (words.say("open-record"), address)));
    let is_hidden = entry
        .fields
        .iter()
        .any(|(name, values)| values[0] == HIDDEN || name.starts_with("second_factor") || name == "recovery_codes");
    let is_possible = !is_hidden && entry.action != "imported" && (entry.area != "users" || entry.action == "changed");
    let route = AREAS
        .into_iter()
        .find(|it| it.0 == entry.area)
        .map(|it| it.3)
        .filter(|route| is_possible && page.site.leads_to(route, &page.visitor));
    match route {
        Some(route) => section.forms.push(
            Form::post("", route, vec![button("undo", words.say("undo")).asks(words.say("undo-sure"))])
                .hidden("id", &entry.id),
        ),
        None => section.note = words.say("undo-not-here"),
    }
    page.draw_sheet(&entry.title(words), CHANGES, &Sheet { sections: vec![section], ..Sheet::default() })
}

pub(super) async fn api(page: Reader, query: Query<Filled>) -> Answer {
    let (entries, next) = search(&page, &query).await.map_err(Refusal::as_json)?;
    Ok(HttpResponse::Ok().json(json!({ "changes": entries, "next_before": next })))
}
