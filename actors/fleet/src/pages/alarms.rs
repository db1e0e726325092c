//! Alarms: acknowledging and silencing them, and their limits.

use std::collections::BTreeMap;

use actix_web::web::Query;
use db::changes::{self, LoggedChange};
use messages::v1::business::Directory;
use sea_orm::DbErr;
use serde::Deserialize;
use serde_json::json;
use strum::VariantArray;
use web::body::FormBody;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{self, Field, Form, FormData, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, ROWS_SHOWN, Section, redirect};
use web::rights::{OperateNode, OperateTills, ViewStores};
use web::table::{Cell, TableOf};
use web::texts::Localizer;

use super::orders::{check_reason, reason_field};
use super::{ACTORS, ALARMS, LIMITS, NodeQuery, address, clock_of, find, is_visible, node_link, render};
use crate::alarms::{self, AlarmChange, AlarmDelays, Silence};
use crate::events::{self, EventForwarding};
use crate::view::{Alarm, FaultKind, FleetNow};
use crate::wording::{fault_text, node_title};
use crate::{Fleet, now_ms};

const SILENCE_HOURS: [i64; 5] = [1, 8, 24, 7 * 24, 90 * 24];
const LIMIT_MINUTES_MAX: i64 = 7 * 24 * 60;

#[derive(Deserialize)]
pub(super) struct AlarmForm {
    #[serde(rename = "do")]
    button: AlarmButton,
    /// Each alarm is a kind and a node with a space between them. Backslashes separate the alarms.
    alarms: String,
    node: String,
    /// If it is empty, every kind of fault is silenced.
    kind: String,
    #[serde(deserialize_with = "parsed")]
    hours: Option<i64>,
    why: String,
}

#[derive(PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum AlarmButton {
    Acknowledge,
    Silence,
    EndSilence,
    #[serde(other)]
    Unknown,
}

fn limits_form(l10n: &Localizer, limits: &AlarmDelays) -> Form {
    let field = |kind: &FaultKind| {
        Field::new(kind.name(), l10n.word(kind.name()), forms::FieldKind::Whole).with(limits.minutes(*kind).to_string())
    };
    let mut fields: Vec<_> = FaultKind::VARIANTS.iter().map(field).collect();
    fields[0] = fields[0].clone().heading(l10n.tr("limits-minutes"));
    Form::post(l10n.tr("limits-change"), LIMITS, vec![button("limits", l10n.tr("save"))]).fields(fields).guarded()
}

fn limits_section<R>(page: &Page<R, Fleet>, limits: &AlarmDelays) -> Section {
    let l10n = &page.l10n;
    let mut section = Section::new(l10n.tr("limits")).note(l10n.tr("limits-note"));
    for kind in FaultKind::VARIANTS {
        let minutes = l10n.tr_with("ago-minutes", [("n", limits.minutes(*kind).into())]);
        section.facts.push((l10n.word(kind.name()), minutes));
    }
    if page.site.leads_to(LIMITS, &page.principal) {
        section.forms.push(limits_form(l10n, limits));
    }
    section
}

fn status_text<R>(page: &Page<R, Fleet>, alarm: &Alarm) -> String {
    let l10n = &page.l10n;
    if let Some(until_ms) = alarm.silenced_until_ms {
        l10n.tr_with("alarm-silenced", [("until", l10n.time(until_ms, &clock_of(page, &alarm.node)).into())])
    } else if let Some(who) = &alarm.acknowledged_by {
        l10n.tr_with("alarm-acknowledged", [("who", who.as_str().into())])
    } else {
        l10n.tr("alarm-new")
    }
}

/// Shows the fault's current detail, which may have changed since the alarm was raised.
fn fault_cell<R>(page: &Page<R, Fleet>, now: &FleetNow, alarm: &Alarm) -> Cell {
    let current = now.node(&alarm.node).and_then(|node| node.troubles.iter().find(|fault| fault.kind == alarm.kind));
    let detail = current.map_or(&alarm.detail, |fault| &fault.detail);
    let tone = if alarm.is_new() { "bad" } else { "wide" };
    let mut cell = Cell::text(fault_text(&page.l10n, alarm.kind, detail)).tone(tone);

    let has_details = matches!(alarm.kind, FaultKind::DocumentsParked | FaultKind::ActorDown);
    if has_details && page.site.leads_to(ACTORS, &page.principal) {
        cell.link = Some(address(ACTORS, &alarm.node));
    }
    cell
}

fn alarms_section<R>(page: &Page<R, Fleet>, alarms: &[Alarm]) -> Section {
    let l10n = &page.l10n;
    let now = page.now();
    let table = TableOf::new(l10n.tr("alarms-now"), alarms.iter().take(ROWS_SHOWN))
        .text(l10n.tr("column-node"), |alarm| node_link(l10n, &page.directory.current(), &alarm.node))
        .text(l10n.tr("column-trouble"), |alarm| fault_cell(page, &now, alarm))
        .text(l10n.tr("column-since"), |alarm| l10n.time(alarm.since_ms, &clock_of(page, &alarm.node)))
        .text(l10n.tr("column-status"), |alarm| status_text(page, alarm));
    let mut section = Section::of(table.or(l10n.tr("alarms-none")));
    if alarms.len() > ROWS_SHOWN {
        section.note = l10n.tr_with("nodes-cut", [("shown", ROWS_SHOWN.into()), ("all", alarms.len().into())]);
    }
    if page.may(OperateTills) {
        section.forms.extend(acknowledge_form(l10n, &page.directory.current(), alarms));
    }
    section
}

/// Returns `None` if no alarm is new.
fn acknowledge_form(l10n: &Localizer, directory: &Directory, alarms: &[Alarm]) -> Option<Form> {
    let mut choices = Vec::new();
    for alarm in alarms.iter().filter(|alarm| alarm.is_new()).take(ROWS_SHOWN) {
        let label = format!("{}: {}", node_title(l10n, directory, &alarm.node), l10n.word(alarm.kind.name()));
        choices.push(choice(format!("{} {}", alarm.kind.name(), alarm.node), label));
    }
    if choices.is_empty() {
        return None;
    }
    if choices.len() > 1 {
        // "All" names the alarms that were on the page, so that a newer one is not acknowledged unseen.
        let all = Vec::from_iter(choices.iter().map(|choice| choice.value.as_str())).join("\\");
        choices.insert(0, choice(all, l10n.tr("alarms-all-listed")));
    }
    let field = Field::new("alarms", l10n.tr("alarms-which"), forms::FieldKind::Choice(choices));
    Some(Form::post("", ALARMS, vec![button("acknowledge", l10n.tr("alarms-acknowledge"))]).fields(vec![field]))
}

fn silences_section<R>(page: &Page<R, Fleet>, silences: &[Silence], node: &str) -> Section {
    let l10n = &page.l10n;
    let kind = |kind: &str| if kind.is_empty() { l10n.tr("alarms-every-kind") } else { l10n.word(kind) };
    let table = TableOf::new(l10n.tr("silences"), silences.iter().take(ROWS_SHOWN))
        .text(l10n.tr("column-node"), |silence| node_link(l10n, &page.directory.current(), &silence.node))
        .text(l10n.tr("column-trouble"), |silence| kind(&silence.kind))
        .text(l10n.tr("column-until"), |silence| l10n.time(silence.until_ms, &clock_of(page, &silence.node)))
        .text(l10n.tr("column-who"), |silence| silence.who.clone())
        .text(l10n.tr("column-why"), |silence| super::wide(&silence.why));
    let mut section = Section::of(table.or(l10n.tr("nothing"))).note(l10n.tr("silences-note"));
    if page.may(OperateTills) {
        let kinds = [""]
            .into_iter()
            .chain(FaultKind::VARIANTS.iter().map(|kind| kind.name()))
            .map(|name| choice(name, kind(name)));
        let hours = SILENCE_HOURS.map(|hours| choice(hours.to_string(), l10n.ago(0, hours * 3_600_000)));
        let fields = vec![
            Field::new("node", l10n.tr("column-node"), forms::FieldKind::Text).with(node),
            Field::new("kind", l10n.tr("column-trouble"), forms::FieldKind::Choice(kinds.collect())),
            Field::new("hours", l10n.tr("silence-for"), forms::FieldKind::Choice(hours.into())),
            reason_field(l10n).optional(),
        ];
        let mut buttons = vec![button("silence", l10n.tr("silence"))];
        if !silences.is_empty() {
            buttons.push(button("end_silence", l10n.tr("silence-end")));
        }
        section.forms.push(Form::post("", ALARMS, buttons).fields(fields));
    }
    section
}

async fn render_alarms<R>(page: &Page<R, Fleet>, node: &str, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let reader = &page.database.reader;
    let stores = &page.principal.stores;
    let mut alarms = alarms::load(reader, now_ms()).await.map_err(HttpError::internal)?;
    alarms.retain(|alarm| is_visible(stores, &alarm.node));
    let mut silences = alarms::silences(reader, now_ms()).await.map_err(HttpError::internal)?;
    silences.retain(|silence| is_visible(stores, &silence.node));
    let limits = alarms::limits(reader).await.map_err(HttpError::internal)?;

    let mut current = alarms_section(page, &alarms);
    if page.now().is_stale(now_ms()) {
        current.note = l10n.tr("nodes-stale");
    } else if page.ports.upstream.is_some() && current.note.is_empty() {
        current.note = l10n.tr("alarms-of-store");
    }
    let sections = vec![current, silences_section(page, &silences, node), limits_section(page, &limits)];
    render(page, &l10n.tr("menu-alarms"), ALARMS, PageLayout { flash, sections, ..PageLayout::default() })
}

pub(super) async fn page(page: Page<ViewStores, Fleet>, query: Query<Lenient<NodeQuery>>) -> HttpResult {
    render_alarms(&page, &query.node, Flash::default()).await
}

fn read_changes<'a>(page: &Page<OperateTills, Fleet>, form: &'a AlarmForm) -> Result<Vec<AlarmChange<'a>>, HttpError> {
    let mut changes = Vec::new();
    if form.button == AlarmButton::Acknowledge {
        for (kind, node) in form.alarms.split('\\').take(ROWS_SHOWN).filter_map(|alarm| alarm.split_once(' ')) {
            find(page, node)?;
            changes.push(AlarmChange::Acknowledge { node, kind });
        }
    } else {
        find(page, &form.node)?;
        changes.push(read_silence(form).ok_or_else(|| HttpError::bad_request(page.tr("refused-unknown-act")))?);
    }
    check_reason(&page.l10n, &form.why)?;
    Ok(changes)
}

fn read_silence(form: &AlarmForm) -> Option<AlarmChange<'_>> {
    let AlarmForm { node, kind, .. } = form;
    match form.button {
        AlarmButton::Silence if kind.is_empty() || kind.parse::<FaultKind>().is_ok() => {
            let hours = form.hours.filter(|hours| SILENCE_HOURS.contains(hours))?;
            Some(AlarmChange::Silence { node, kind, until_ms: now_ms() + hours * 3_600_000 })
        }
        AlarmButton::EndSilence => Some(AlarmChange::EndSilences { node }),
        _ => None,
    }
}

async fn save_changes(page: &Page<OperateTills, Fleet>, changes: Vec<AlarmChange<'_>>, why: &str) -> Result<(), DbErr> {
    let transaction = page.database.begin().await?;
    let mut new_events = Vec::new();
    for change in changes {
        new_events.extend(change.apply(&transaction, &page.principal.name, why).await?);
    }
    events::save(&transaction, new_events, EventForwarding::KeepHere).await?;
    transaction.commit().await?;
    // The view is updated at once, so that the banner of the next page is right.
    let alarms = alarms::load(&page.database.reader, now_ms()).await?;
    page.now.send_modify(|now| std::sync::Arc::make_mut(now).set_alarms(alarms));
    Ok(())
}

pub(super) async fn submit(
    page: Page<OperateTills, Fleet>,
    FormBody(form): FormBody<Lenient<AlarmForm>>,
) -> HttpResult {
    let changes = match read_changes(&page, &form.value) {
        Ok(changes) => changes,
        Err(refusal) => return render_alarms(&page, "", Flash::refused(refusal, form.pairs)).await,
    };
    save_changes(&page, changes, &form.why).await.map_err(HttpError::internal)?;
    Ok(redirect(ALARMS))
}

pub(super) async fn set_limits(page: Page<OperateNode, Fleet>, FormBody(form): FormBody<FormData>) -> HttpResult {
    let l10n = &page.l10n;
    let before = alarms::limits(&page.database.reader).await.map_err(HttpError::internal)?;
    if let Some(flash) = limits_form(l10n, &before).stale(l10n, &form) {
        return render_alarms(&page, "", flash).await;
    }
    let Some(after) = read_limits(&form, &before) else {
        let refusal = HttpError::against_rules(l10n.tr_with("limits-range", [("max", LIMIT_MINUTES_MAX.into())]));
        return render_alarms(&page, "", Flash::refused(refusal, form)).await;
    };
    save_limits(&page, &before, &after).await.map_err(HttpError::internal)?;
    Ok(redirect(ALARMS))
}

/// A program that was written for an earlier release knows fewer kinds of fault, so a kind without a field stays as it
/// was. Returns `None` if a value is out of range.
fn read_limits(form: &FormData, before: &AlarmDelays) -> Option<AlarmDelays> {
    let mut limits = BTreeMap::new();
    for kind in FaultKind::VARIANTS {
        let minutes = match forms::texts(form, kind.name()).next() {
            Some(typed) => typed.parse().ok()?,
            None => before.minutes(*kind),
        };
        if !(0..=LIMIT_MINUTES_MAX).contains(&minutes) {
            return None;
        }
        limits.insert(*kind, minutes);
    }
    Some(AlarmDelays(limits))
}

async fn save_limits(page: &Page<OperateNode, Fleet>, before: &AlarmDelays, after: &AlarmDelays) -> Result<(), DbErr> {
    let to_json = |limits: &AlarmDelays| {
        FaultKind::VARIANTS.iter().map(|kind| (kind.name(), json!(limits.minutes(*kind)))).collect()
    };
    let change = LoggedChange::between("alarms", "limits", &to_json(before), &to_json(after));
    let transaction = page.database.begin().await?;
    alarms::store_limits(&transaction, after).await?;
    changes::write(&transaction, &page.principal.name, page.clock.now_ms(), [change]).await?;
    transaction.commit().await
}
