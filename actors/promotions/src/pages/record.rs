//! What the pages of promotions and of price documents share: the list, the period, publishing, ending, the history.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use chrono::NaiveDateTime;
use serde_json::{Value, json};
use web::forms::{ACTION, Field, FieldKind, Form, FormData, button, text};
use web::http_error::HttpError;
use web::page::Page;
use web::page_layout::{Flash, ROWS_SHOWN, Section};
use web::places::store_names;
use web::report::ReportBuilder;
use web::rights::Right;
use web::texts::Localizer;

use super::editor::field;
use super::{EditorPage, goods, label, refusal, typed};
use crate::book::{BookError, BookRecord, PromotionBook, PublishState};

type ValidityPeriod = (Option<NaiveDateTime>, Option<NaiveDateTime>);

pub(super) fn period_fields(l10n: &Localizer) -> Vec<Field> {
    vec![
        field(l10n, "from", FieldKind::Moment),
        field(l10n, "until", FieldKind::Moment),
        field(l10n, "stores", FieldKind::Text),
    ]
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
    book: &PromotionBook,
    sent: &FormData,
) -> Result<(Option<NaiveDateTime>, Option<NaiveDateTime>, BTreeSet<String>), BookError> {
    let [from, until] = ["from", "until"].map(|name| typed::moment(name, text(sent, name)));
    Ok((from?, until?, goods::stores(book, text(sent, "stores")).await?))
}

/// It runs from its start in the first store to its end in the last. `now` spans the stores' local times.
fn standing(
    l10n: &Localizer,
    state: PublishState,
    (from, until): ValidityPeriod,
    now: RangeInclusive<NaiveDateTime>,
) -> String {
    l10n.tr(match state {
        PublishState::Draft => "state-draft",
        PublishState::Published if from.is_some_and(|from| *now.end() < from) => "state-planned",
        PublishState::Published if until.is_none_or(|until| *now.start() < until) => "state-running",
        PublishState::Published | PublishState::Stopped | PublishState::Deleted => "state-ended",
    })
}

fn period(l10n: &Localizer, (from, until): ValidityPeriod) -> String {
    let shown = |at| typed::display_moment(l10n, at);
    format!("{} – {}", from.map_or_else(|| l10n.tr("at-once"), shown), until.map_or_else(|| l10n.tr("no-end"), shown))
}

pub(super) fn facts<R: BookRecord>(
    page: &Page<impl Sized, PromotionBook>,
    record: &R,
    state: PublishState,
    stores: &BTreeSet<String>,
) -> Vec<(String, String)> {
    let l10n = &page.l10n;
    let listed = store_names(&page.directory(), stores);
    vec![
        (l10n.tr("column-state"), standing(l10n, state, record.period(), page.times_in_stores(record))),
        (l10n.tr("column-period"), period(l10n, record.period())),
        (label(l10n, "stores"), if listed.is_empty() { l10n.tr("all-stores") } else { listed }),
    ]
}

/// Users who are bound to stores see what was published for one of those, by its code, its zone or the whole chain.
pub(super) async fn visible<R: BookRecord>(
    page: &Page<impl Sized, PromotionBook>,
    id: u32,
) -> Result<Option<(R, PublishState)>, HttpError> {
    let (record, state) = page.get::<R>(id).await.map_err(|error| refusal(&page.l10n, error))?;
    let stores = &page.principal.stores;
    if stores.is_all() {
        return Ok(Some((record, state)));
    }
    let zones = page.groups().await.map_err(HttpError::internal)?.zones;
    let is_theirs = |place: &String| {
        stores.has(place) || zones.get(place).is_some_and(|zone| zone.iter().any(|it| stores.has(it.as_str())))
    };
    let applies = record.places().is_empty() || record.places().iter().any(is_theirs);
    Ok((applies && state != PublishState::Draft).then_some((record, state)))
}

pub(super) async fn list<R: BookRecord>(
    page: &Page<impl Sized, PromotionBook>,
    path: &str,
    title: String,
    query: &FormData,
) -> Result<Section, HttpError> {
    let l10n = &page.l10n;
    let before = text(query, "before").parse().unwrap_or(u32::MAX);
    let listed = page.list::<R>(before, ROWS_SHOWN as u32).await.map_err(HttpError::internal)?;
    let mut all = Vec::new();
    for row in &listed {
        if page.principal.stores.is_all() || visible::<R>(page, u32::try_from(row.id).unwrap_or(0)).await?.is_some() {
            all.push(row);
        }
    }
    // The list does not read which stores a record is for, so it goes by the clock of the business.
    let now = page.now();
    let moments = |it: &crate::book::RecordSummary| {
        (typed::moment("", &it.from_at).ok().flatten(), typed::moment("", &it.until_at).ok().flatten())
    };
    let table = ReportBuilder::new(all.iter().copied())
        .text("name", |summary| &summary.name)
        .count("number", |summary| summary.id)
        .text("state", |summary| {
            standing(l10n, summary.state.parse().unwrap_or(PublishState::Draft), moments(summary), now..=now)
        })
        .text("period", |summary| period(l10n, moments(summary)))
        .table();
    let link = |row: usize| Some(format!("{path}/{}", all[row].id));
    let mut section = Section::new(title).table(l10n, &table, &l10n.tr("none-yet"), link);
    let last = listed.get(ROWS_SHOWN - 1);
    section.links.extend(last.map(|last| (l10n.tr("next-page"), format!("{path}?before={}", last.id))));
    Ok(section)
}

/// The buttons that a record in this state has. `edit` is its form as a draft.
pub(super) fn forms<R: BookRecord>(
    page: &Page<impl Sized, PromotionBook>,
    path: &str,
    record: &R,
    state: PublishState,
    edit: Form,
) -> Vec<Form> {
    let l10n = &page.l10n;
    let action = format!("{path}/{}", record.id());
    let copy = button("copy", l10n.tr("copy"));
    match state {
        _ if !page.may(Right::ChangeCatalogue) => Vec::new(),
        PublishState::Draft => vec![publishing(l10n, action, record), edit],
        PublishState::Published
            if record.period().1.is_none_or(|until| *page.times_in_stores(record).start() < until) =>
        {
            let end = button("end", l10n.tr("end")).asks(l10n.tr("end-question"));
            let form = Form::post(l10n.tr("end-early"), &action, vec![end]).fields(vec![field(
                l10n,
                "end",
                FieldKind::Moment,
            )]);
            vec![form, Form::post("", action, vec![copy])]
        }
        PublishState::Published | PublishState::Stopped | PublishState::Deleted => {
            vec![Form::post("", action, vec![copy])]
        }
    }
}

/// It carries a digest of the draft, so that nobody publishes what somebody else has changed meanwhile.
fn publishing(l10n: &Localizer, action: String, record: &impl BookRecord) -> Form {
    let publish = button("publish", l10n.tr("publish")).asks(l10n.tr("publish-question"));
    let delete = button("delete", l10n.tr("delete")).asks(l10n.tr("sure"));
    Form::post("", action, vec![publish, delete]).hidden("digest", digest(record))
}

fn digest(record: &impl BookRecord) -> String {
    uuid::Uuid::new_v5(&uuid::Uuid::nil(), json!(record).to_string().as_bytes()).simple().to_string()
}

/// Carries out any button but "save". Returns the address to go to.
pub(super) async fn act<R: BookRecord>(
    page: &EditorPage,
    path: &str,
    id: u32,
    sent: &FormData,
) -> Result<String, HttpError> {
    let who = &page.principal.name;
    let action = text(sent, ACTION);
    let done = async {
        let (mut record, _) = page.get::<R>(id).await?;
        match action {
            "publish" if text(sent, "digest") != digest(&record) => {
                Err(domain::validation_error!("", "bad-changed").into())
            }
            "publish" => {
                page.put(who, record, PublishState::Published).await.map(|id| format!("{path}/{id}?done=publish"))
            }
            "delete" => page.put(who, record, PublishState::Deleted).await.map(|_| path.to_owned()),
            "end" => page
                .end::<R>(who, id, typed::moment("end", text(sent, "end"))?)
                .await
                .map(|()| format!("{path}/{id}?done=end")),
            "copy" => {
                record.make_new();
                page.put(who, record, PublishState::Draft).await.map(|id| format!("{path}/{id}?done=save"))
            }
            _ => Err(BookError::Unknown),
        }
    };
    done.await.map_err(|error| refusal(&page.l10n, error))
}

pub(super) fn flash_for(l10n: &Localizer, query: &FormData) -> Flash {
    Flash::done(l10n.find(&format!("done-{}", text(query, "done"))))
}

pub(super) async fn history(page: &Page<impl Sized, PromotionBook>, kind: &str, id: u32) -> Result<Section, HttpError> {
    let l10n = &page.l10n;
    let changes = |json: &str| {
        let all: BTreeMap<String, [String; 2]> = serde_json::from_str(json).unwrap_or_default();
        let each = all.iter().map(|(name, [old, new])| format!("{}: {old} → {new}", label(l10n, name)));
        each.collect::<Vec<_>>().join("; ")
    };
    let table = ReportBuilder::new(page.history(kind, id, ROWS_SHOWN as u32).await.map_err(HttpError::internal)?)
        .text("when", |entry| entry.at.clone())
        .text("who", |entry| entry.who.clone())
        .word("what", |entry| entry.action.clone())
        .text("changes", |entry| changes(&entry.changes))
        .table();
    Ok(Section::new(l10n.tr("history")).table(l10n, &table, &l10n.tr("none-yet"), |_| None))
}
