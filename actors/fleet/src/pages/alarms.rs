//! Alarms: acknowledging and silencing them, and their limits.

use actix_web::web::Query;
use db::changes::{self, LoggedChange};
use sea_orm::DbErr;
use serde_json::json;
use strum::VariantArray;
use web::body::FormBody;
use web::forms::{self, ACTION, Field, Form, FormData, button, choice, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, ROWS_SHOWN, Section, redirect};
use web::rights::{OperateNode, OperateTills, Right, ViewStores};
use web::table::{Cell, TableOf};
use web::texts::Localizer;

use super::acts::{reason, why};
use super::{ACTORS, ALARMS, LIMITS, address, called, clock_of, fault_text, find, is_visible, node_link, render};
use crate::alarms::{self, Alarm, AlarmChange, AlarmDelays, Silence};
use crate::events::{self, EventForwarding};
use crate::view::FaultKind;
use crate::{Fleet, now_ms};

const SILENCE_HOURS: [i64; 5] = [1, 8, 24, 7 * 24, 90 * 24];
const LIMIT_MINUTES_MAX: i64 = 7 * 24 * 60;

fn limits_form(l10n: &Localizer, limits: &AlarmDelays) -> Form {
    let field = |kind: &FaultKind| {
        Field::new(kind.name(), l10n.word(kind.name()), forms::FieldKind::Whole).with(limits.minutes(*kind).to_string())
    };
    let mut fields: Vec<_> = FaultKind::VARIANTS.iter().map(field).collect();
    fields[0] = fields[0].clone().heading(l10n.tr("limits-minutes"));
    Form::post(l10n.tr("limits-change"), LIMITS, vec![button("limits", l10n.tr("save"))]).fields(fields).guarded()
}

fn raised<R>(page: &Page<R, Fleet>, alarms: &[Alarm]) -> Section {
    let l10n = &page.l10n;
    let now = page.now();
    let state = |alarm: &Alarm| match (alarm.silenced_until_ms, &alarm.acknowledged_by) {
        (Some(ms), _) => {
            l10n.tr_with("alarm-silenced", [("until", l10n.time(ms, &clock_of(page, &alarm.node)).into())])
        }
        (None, Some(who)) => l10n.tr_with("alarm-acknowledged", [("who", who.as_str().into())]),
        (None, None) => l10n.tr("alarm-new"),
    };
    let what = |alarm: &Alarm| {
        let current =
            now.node(&alarm.node).and_then(|node| node.troubles.iter().find(|trouble| trouble.kind == alarm.kind));
        let mut cell = Cell::text(fault_text(l10n, alarm.kind, current.map_or(&alarm.detail, |fault| &fault.detail)))
            .tone(if alarm.is_new() { "bad" } else { "wide" });
        let has_details = matches!(alarm.kind, FaultKind::DocumentsParked | FaultKind::ActorDown)
            && page.site.leads_to(ACTORS, &page.principal);
        cell.link = has_details.then(|| address(ACTORS, &alarm.node));
        cell
    };
    let table = TableOf::new(l10n.tr("alarms-now"), alarms.iter().take(ROWS_SHOWN))
        .text(l10n.tr("column-node"), |alarm| node_link(l10n, &page.directory.current(), &alarm.node))
        .text(l10n.tr("column-trouble"), |alarm| what(alarm))
        .text(l10n.tr("column-since"), |alarm| l10n.time(alarm.since_ms, &clock_of(page, &alarm.node)))
        .text(l10n.tr("column-status"), |alarm| state(alarm));
    let mut section = Section::of(table.or(l10n.tr("alarms-none")));
    if alarms.len() > ROWS_SHOWN {
        section.note = l10n.tr_with("nodes-cut", [("shown", ROWS_SHOWN.into()), ("all", alarms.len().into())]);
    }
    let new = alarms.iter().filter(|alarm| alarm.is_new()).take(ROWS_SHOWN);
    let new: Vec<_> = new
        .map(|alarm| {
            choice(
                format!("{} {}", alarm.kind.name(), alarm.node),
                format!("{}: {}", called(l10n, &page.directory.current(), &alarm.node), l10n.word(alarm.kind.name())),
            )
        })
        .collect();
    if page.may(Right::OperateTills) && !new.is_empty() {
        // "All" names the alarms that were on the page, so that a newer one is not acknowledged unseen.
        let all = choice(
            new.iter().map(|choice| choice.value.as_str()).collect::<Vec<_>>().join("\\"),
            l10n.tr("alarms-all-listed"),
        );
        let which = Field::new(
            "alarms",
            l10n.tr("alarms-which"),
            forms::FieldKind::Choice((new.len() > 1).then_some(all).into_iter().chain(new).collect()),
        );
        section.forms.push(
            Form::post("", ALARMS, vec![button("acknowledge", l10n.tr("alarms-acknowledge"))]).fields(vec![which]),
        );
    }
    section
}

fn silenced<R>(page: &Page<R, Fleet>, silences: &[Silence], node: &str) -> Section {
    let l10n = &page.l10n;
    let kind = |kind: &str| if kind.is_empty() { l10n.tr("alarms-every-kind") } else { l10n.word(kind) };
    let table = TableOf::new(l10n.tr("silences"), silences.iter().take(ROWS_SHOWN))
        .text(l10n.tr("column-node"), |silence| node_link(l10n, &page.directory.current(), &silence.node))
        .text(l10n.tr("column-trouble"), |silence| kind(&silence.kind))
        .text(l10n.tr("column-until"), |silence| l10n.time(silence.until_ms, &clock_of(page, &silence.node)))
        .text(l10n.tr("column-who"), |silence| silence.who.clone())
        .text(l10n.tr("column-why"), |silence| super::wide(&silence.why));
    let mut section = Section::of(table.or(l10n.tr("nothing"))).note(l10n.tr("silences-note"));
    if page.may(Right::OperateTills) {
        let kinds = [""]
            .into_iter()
            .chain(FaultKind::VARIANTS.iter().map(|kind| kind.name()))
            .map(|name| choice(name, kind(name)));
        let hours = SILENCE_HOURS.map(|hours| choice(hours.to_string(), l10n.ago(0, hours * 3_600_000)));
        let fields = vec![
            Field::new("node", l10n.tr("column-node"), forms::FieldKind::Text).with(node),
            Field::new("kind", l10n.tr("column-trouble"), forms::FieldKind::Choice(kinds.collect())),
            Field::new("hours", l10n.tr("silence-for"), forms::FieldKind::Choice(hours.into())),
            why(l10n).optional(),
        ];
        let end = (!silences.is_empty()).then(|| button("end_silence", l10n.tr("silence-end")));
        let buttons = [button("silence", l10n.tr("silence"))].into_iter().chain(end).collect();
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
    let mut set = Section::new(l10n.tr("limits")).note(l10n.tr("limits-note"));
    let minutes = |kind: FaultKind| l10n.tr_with("ago-minutes", [("n", limits.minutes(kind).into())]);
    set.facts = FaultKind::VARIANTS.iter().map(|kind| (l10n.word(kind.name()), minutes(*kind))).collect();
    set.forms.extend(page.site.leads_to(LIMITS, &page.principal).then(|| limits_form(l10n, &limits)));
    let mut first = raised(page, &alarms);
    if page.now().is_stale(now_ms()) {
        first.note = l10n.tr("nodes-stale");
    } else if page.ports.upstream.is_some() && first.note.is_empty() {
        first.note = l10n.tr("alarms-of-store");
    }
    let sections = vec![first, silenced(page, &silences, node), set];
    render(page, &l10n.tr("menu-alarms"), ALARMS, PageLayout { flash, sections, ..PageLayout::default() })
}

pub(super) async fn page(page: Page<ViewStores, Fleet>, query: Query<FormData>) -> HttpResult {
    render_alarms(&page, text(&query, "node"), Flash::default()).await
}

fn read_changes<'a>(page: &Page<OperateTills, Fleet>, sent: &'a FormData) -> Result<Vec<AlarmChange<'a>>, HttpError> {
    let node = text(sent, "node");
    let kind = text(sent, "kind");
    if text(sent, ACTION) == "acknowledge" {
        let acknowledge =
            |(kind, node): (&'a str, &'a str)| find(page, node).map(|_| AlarmChange::Acknowledge { node, kind });
        return text(sent, "alarms")
            .split('\\')
            .take(ROWS_SHOWN)
            .filter_map(|alarm| alarm.split_once(' '))
            .map(acknowledge)
            .collect();
    }
    find(page, node)?;
    let hours = text(sent, "hours").parse().ok().filter(|hours| SILENCE_HOURS.contains(hours));
    Ok(vec![match (text(sent, ACTION), hours.filter(|_| kind.is_empty() || kind.parse::<FaultKind>().is_ok())) {
        ("silence", Some(hours)) => AlarmChange::Silence { node, kind, until_ms: now_ms() + hours * 3_600_000 },
        ("end_silence", _) => AlarmChange::EndSilences { node },
        _ => return Err(HttpError::bad_request(page.tr("refused-unknown-act"))),
    }])
}

async fn store(page: &Page<OperateTills, Fleet>, changes: Vec<AlarmChange<'_>>, why: &str) -> Result<(), DbErr> {
    let transaction = page.database.begin().await?;
    let mut happened = Vec::new();
    for change in changes {
        happened.extend(change.apply(&transaction, &page.principal.name, why).await?);
    }
    events::save(&transaction, happened, EventForwarding::KeepHere).await?;
    transaction.commit().await?;
    // So that the banner of the next page is right.
    let alarms = alarms::load(&page.database.reader, now_ms()).await?;
    page.now.send_modify(|now| std::sync::Arc::make_mut(now).set_alarms(alarms));
    Ok(())
}

pub(super) async fn act(page: Page<OperateTills, Fleet>, FormBody(sent): FormBody<FormData>) -> HttpResult {
    match read_changes(&page, &sent).and_then(|changes| Ok((changes, reason(&page.l10n, &sent)?))) {
        Ok((changes, why)) => store(&page, changes, why).await.map(|()| redirect(ALARMS)).map_err(HttpError::internal),
        Err(refusal) => render_alarms(&page, "", Flash::refused(refusal, sent.clone())).await,
    }
}

pub(super) async fn set_limits(page: Page<OperateNode, Fleet>, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let l10n = &page.l10n;
    let before = alarms::limits(&page.database.reader).await.map_err(HttpError::internal)?;
    if let Some(flash) = limits_form(l10n, &before).stale(l10n, &sent) {
        return render_alarms(&page, "", flash).await;
    }
    let read = |kind: &FaultKind| {
        let minutes = text(&sent, kind.name()).parse().ok()?;
        (0..=LIMIT_MINUTES_MAX).contains(&minutes).then_some((*kind, minutes))
    };
    let Some(after) = FaultKind::VARIANTS.iter().map(read).collect::<Option<_>>().map(AlarmDelays) else {
        let refusal = HttpError::against_rules(l10n.tr_with("limits-range", [("max", LIMIT_MINUTES_MAX.into())]));
        return render_alarms(&page, "", Flash::refused(refusal, sent)).await;
    };
    let stored = async {
        let transaction = page.database.begin().await?;
        alarms::store_limits(&transaction, &after).await?;
        let [before, after] = [&before, &after]
            .map(|limits| FaultKind::VARIANTS.iter().map(|kind| (kind.name(), json!(limits.minutes(*kind)))).collect());
        changes::write(
            &transaction,
            &page.principal.name,
            page.clock.now_ms(),
            [LoggedChange::between("alarms", "limits", &before, &after)],
        )
        .await?;
        transaction.commit().await
    };
    stored.await.map(|()| redirect(ALARMS)).map_err(HttpError::internal)
}
