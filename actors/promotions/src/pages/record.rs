//! What the pages of promotions and of price documents share: the list, the period, publishing, ending, the history.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use chrono::NaiveDateTime;
use serde_json::{Value, json};
use web::forms::{ACTION, Field, Filled, Form, Kind, button, text};
use web::page::Page;
use web::places::store_names;
use web::refusal::Refusal;
use web::report::Rows;
use web::rights::Right;
use web::sheet::{ROWS_SHOWN, Section, Told};
use web::texts::Words;

use super::editor::field;
use super::{Editor, goods, label, refusal, typed};
use crate::book::{Book, BookError, Record, State};

type Period = (Option<NaiveDateTime>, Option<NaiveDateTime>);

pub(super) fn period_fields(words: &Words) -> Vec<Field> {
    vec![field(words, "from", Kind::Moment), field(words, "until", Kind::Moment), field(words, "stores", Kind::Text)]
}

pub(super) fn period_values(
    values: &mut Value,
    from: Option<NaiveDateTime>,
    until: Option<NaiveDateTime>,
    stores: &BTreeSet<String>,
) {
    (values["from"], values["until"]) = (json!(typed::moment_text(from)), json!(typed::moment_text(until)));
    values["stores"] = json!(stores.iter().cloned().collect::<Vec<_>>().join(", "));
}

pub(super) async fn read_period(
    book: &Book,
    sent: &Filled,
) -> Result<(Option<NaiveDateTime>, Option<NaiveDateTime>, BTreeSet<String>), BookError> {
    let [from, until] = ["from", "until"].map(|name| typed::moment(name, text(sent, name)));
    Ok((from?, until?, goods::stores(book, text(sent, "stores")).await?))
}

/// It runs from its start in the first store to its end in the last. `now` spans the stores' local times.
fn standing(words: &Words, state: State, (from, until): Period, now: RangeInclusive<NaiveDateTime>) -> String {
    words.say(match state {
        State::Draft => "state-draft",
        State::Published if from.is_some_and(|from| *now.end() < from) => "state-planned",
        State::Published if until.is_none_or(|until| *now.start() < until) => "state-running",
        State::Published | State::Stopped | State::Deleted => "state-ended",
    })
}

fn period(words: &Words, (from, until): Period) -> String {
    let shown = |at| typed::moment_shown(words, at);
    format!(
        "{} – {}",
        from.map_or_else(|| words.say("at-once"), shown),
        until.map_or_else(|| words.say("no-end"), shown)
    )
}

pub(super) fn facts<R: Record>(
    page: &Page<impl Sized, Book>,
    record: &R,
    state: State,
    stores: &BTreeSet<String>,
) -> Vec<(String, String)> {
    let (words, listed) = (&page.words, store_names(&page.directory(), stores));
    vec![
        (words.say("column-state"), standing(words, state, record.period(), page.times_in_stores(record))),
        (words.say("column-period"), period(words, record.period())),
        (label(words, "stores"), if listed.is_empty() { words.say("all-stores") } else { listed }),
    ]
}

/// Users who are bound to stores see what was published for one of those, by its code, its zone or the whole chain.
pub(super) async fn visible<R: Record>(page: &Page<impl Sized, Book>, id: u32) -> Result<Option<(R, State)>, Refusal> {
    let (record, state) = page.get::<R>(id).await.map_err(|error| refusal(&page.words, error))?;
    let stores = &page.visitor.stores;
    if stores.is_all() {
        return Ok(Some((record, state)));
    }
    let zones = page.groups().await.map_err(Refusal::failed)?.zones;
    let is_theirs = |place: &String| {
        stores.has(place) || zones.get(place).is_some_and(|zone| zone.iter().any(|it| stores.has(it.as_str())))
    };
    let applies = record.places().is_empty() || record.places().iter().any(is_theirs);
    Ok((applies && state != State::Draft).then_some((record, state)))
}

pub(super) async fn list<R: Record>(
    page: &Page<impl Sized, Book>,
    path: &str,
    title: String,
    query: &Filled,
) -> Result<Section, Refusal> {
    let (words, before) = (&page.words, text(query, "before").parse().unwrap_or(u32::MAX));
    let listed = page.list::<R>(before, ROWS_SHOWN as u32).await.map_err(Refusal::failed)?;
    let mut all = Vec::new();
    for row in &listed {
        if page.visitor.stores.is_all() || visible::<R>(page, u32::try_from(row.id).unwrap_or(0)).await?.is_some() {
            all.push(row);
        }
    }
    // The list does not read which stores a record is for, so it goes by the clock of the business.
    let now = page.now();
    let moments = |it: &crate::book::Listed| {
        (typed::moment("", &it.from_at).ok().flatten(), typed::moment("", &it.until_at).ok().flatten())
    };
    let table = Rows::new(all.iter().copied())
        .text("name", |it| &it.name)
        .count("number", |it| it.id)
        .text("state", |it| standing(words, it.state.parse().unwrap_or(State::Draft), moments(it), now..=now))
        .text("period", |it| period(words, moments(it)))
        .table();
    let link = |row: usize| Some(format!("{path}/{}", all[row].id));
    let mut section = Section::new(title).table(words, &table, &words.say("none-yet"), link);
    let last = listed.get(ROWS_SHOWN - 1);
    section.links.extend(last.map(|last| (words.say("next-page"), format!("{path}?before={}", last.id))));
    Ok(section)
}

/// The buttons that a record in this state has. `edit` is its form as a draft.
pub(super) fn forms<R: Record>(
    page: &Page<impl Sized, Book>,
    path: &str,
    record: &R,
    state: State,
    edit: Form,
) -> Vec<Form> {
    let (words, action) = (&page.words, format!("{path}/{}", record.id()));
    let copy = button("copy", words.say("copy"));
    match state {
        _ if !page.may(Right::ChangeCatalogue) => Vec::new(),
        State::Draft => vec![publishing(words, action, record), edit],
        State::Published if record.period().1.is_none_or(|until| *page.times_in_stores(record).start() < until) => {
            let end = button("end", words.say("end")).asks(words.say("end-question"));
            let form =
                Form::post(words.say("end-early"), &action, vec![end]).fields(vec![field(words, "end", Kind::Moment)]);
            vec![form, Form::post("", action, vec![copy])]
        }
        State::Published | State::Stopped | State::Deleted => vec![Form::post("", action, vec![copy])],
    }
}

/// It carries a digest of the draft, so that nobody publishes what somebody else has changed meanwhile.
fn publishing(words: &Words, action: String, record: &impl Record) -> Form {
    let publish = button("publish", words.say("publish")).asks(words.say("publish-question"));
    let delete = button("delete", words.say("delete")).asks(words.say("sure"));
    Form::post("", action, vec![publish, delete]).hidden("digest", digest(record))
}

fn digest(record: &impl Record) -> String {
    uuid::Uuid::new_v5(&uuid::Uuid::nil(), json!(record).to_string().as_bytes()).simple().to_string()
}

/// Carries out any button but "save". Returns the address to go to.
pub(super) async fn act<R: Record>(page: &Editor, path: &str, id: u32, sent: &Filled) -> Result<String, Refusal> {
    let (who, action) = (&page.visitor.name, text(sent, ACTION));
    let done = async {
        let (mut record, _) = page.get::<R>(id).await?;
        match action {
            "publish" if text(sent, "digest") != digest(&record) => Err(domain::mistake!("", "bad-changed").into()),
            "publish" => page.put(who, record, State::Published).await.map(|id| format!("{path}/{id}?done=publish")),
            "delete" => page.put(who, record, State::Deleted).await.map(|_| path.to_owned()),
            "end" => page
                .end::<R>(who, id, typed::moment("end", text(sent, "end"))?)
                .await
                .map(|()| format!("{path}/{id}?done=end")),
            "copy" => {
                record.make_new();
                page.put(who, record, State::Draft).await.map(|id| format!("{path}/{id}?done=save"))
            }
            _ => Err(BookError::Unknown),
        }
    };
    done.await.map_err(|error| refusal(&page.words, error))
}

pub(super) fn told(words: &Words, query: &Filled) -> Told {
    Told::done(words.find(&format!("done-{}", text(query, "done"))))
}

pub(super) async fn history(page: &Page<impl Sized, Book>, kind: &str, id: u32) -> Result<Section, Refusal> {
    let words = &page.words;
    let changes = |json: &str| {
        let all: BTreeMap<String, [String; 2]> = serde_json::from_str(json).unwrap_or_default();
        let each = all.iter().map(|(name, [old, new])| format!("{}: {old} → {new}", label(words, name)));
        each.collect::<Vec<_>>().join("; ")
    };
    let table = Rows::new(page.history(kind, id, ROWS_SHOWN as u32).await.map_err(Refusal::failed)?)
        .text("when", |it| it.at.clone())
        .text("who", |it| it.who.clone())
        .word("what", |it| it.action.clone())
        .text("changes", |it| changes(&it.changes))
        .table();
    Ok(Section::new(words.say("history")).table(words, &table, &words.say("none-yet"), |_| None))
}
