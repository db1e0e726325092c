//! Alarms: acknowledging and silencing them, and their limits.

use actix_web::web::Query;
use migrations::changes::{self, Change};
use migrations::run;
use sea_orm::{DbErr, Value};
use serde_json::json;
use strum::VariantArray;
use web::body::Form as Sent;
use web::forms::{self, ACTION, Field, Filled, Form, button, choice, text};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::{OperateNode, OperateTills, Right, ViewStores};
use web::sheet::{ROWS_SHOWN, Section, Sheet, Told, seen_at};
use web::table::{Cell, TableOf};
use web::texts::Words;

use super::acts::{reason, why};
use super::{ACTORS, ALARMS, Answer, LIMITS, address, called, clock_of, draw, find, is_visible, node_link, trouble};
use crate::alarms::{self, Alarm, Limits, Silence};
use crate::events::{self, event};
use crate::view::Kind;
use crate::{Fleet, now_ms};

const SILENCE_HOURS: [i64; 5] = [1, 8, 24, 7 * 24, 90 * 24];
const LIMIT_MINUTES_MAX: i64 = 7 * 24 * 60;

fn limits_form(words: &Words, limits: &Limits) -> Form {
    let field = |kind: &Kind| {
        Field::new(kind.name(), words.word(kind.name()), forms::Kind::Whole).with(limits.minutes(*kind).to_string())
    };
    let mut fields: Vec<_> = Kind::VARIANTS.iter().map(field).collect();
    fields[0] = fields[0].clone().heading(words.say("limits-minutes"));
    Form::post(words.say("limits-change"), LIMITS, vec![button("limits", words.say("save"))]).fields(fields).guarded()
}

fn raised<R>(page: &Page<R, Fleet>, alarms: &[Alarm]) -> Section {
    let (words, now) = (&page.words, page.now());
    let state = |it: &Alarm| match (it.silenced_until_ms, &it.acknowledged_by) {
        (Some(ms), _) => words.with("alarm-silenced", [("until", words.time(ms, &clock_of(page, &it.node)).into())]),
        (None, Some(who)) => words.with("alarm-acknowledged", [("who", who.as_str().into())]),
        (None, None) => words.say("alarm-new"),
    };
    let what = |it: &Alarm| {
        let current = now.node(&it.node).and_then(|node| node.troubles.iter().find(|trouble| trouble.kind == it.kind));
        let mut cell = Cell::text(trouble(words, it.kind, current.map_or(&it.detail, |it| &it.detail)))
            .tone(if it.is_new() { "bad" } else { "wide" });
        let has_details =
            matches!(it.kind, Kind::DocumentsParked | Kind::ActorDown) && page.site.leads_to(ACTORS, &page.visitor);
        cell.link = has_details.then(|| address(ACTORS, &it.node));
        cell
    };
    let table = TableOf::new(words.say("alarms-now"), alarms.iter().take(ROWS_SHOWN))
        .text(words.say("column-node"), |it| node_link(words, &page.directory.current(), &it.node))
        .text(words.say("column-trouble"), |it| what(it))
        .text(words.say("column-since"), |it| words.time(it.since_ms, &clock_of(page, &it.node)))
        .text(words.say("column-status"), |it| state(it));
    let mut section = Section::of(table.or(words.say("alarms-none")));
    if alarms.len() > ROWS_SHOWN {
        section.note = words.with("nodes-cut", [("shown", ROWS_SHOWN.into()), ("all", alarms.len().into())]);
    }
    let new = alarms.iter().filter(|it| it.is_new()).take(ROWS_SHOWN);
    let new: Vec<_> = new
        .map(|it| {
            choice(
                format!("{} {}", it.kind.name(), it.node),
                format!("{}: {}", called(words, &page.directory.current(), &it.node), words.word(it.kind.name())),
            )
        })
        .collect();
    if page.may(Right::OperateTills) && !new.is_empty() {
        // "All" names the alarms that were on the page, so that a newer one is not acknowledged unseen.
        let all = choice(
            new.iter().map(|it| it.value.as_str()).collect::<Vec<_>>().join("\\"),
            words.say("alarms-all-listed"),
        );
        let which = Field::new(
            "alarms",
            words.say("alarms-which"),
            forms::Kind::Choice((new.len() > 1).then_some(all).into_iter().chain(new).collect()),
        );
        section.forms.push(
            Form::post("", ALARMS, vec![button("acknowledge", words.say("alarms-acknowledge"))]).fields(vec![which]),
        );
    }
    section
}

fn silenced<R>(page: &Page<R, Fleet>, silences: &[Silence], node: &str) -> Section {
    let words = &page.words;
    let kind = |kind: &str| if kind.is_empty() { words.say("alarms-every-kind") } else { words.word(kind) };
    let table = TableOf::new(words.say("silences"), silences.iter().take(ROWS_SHOWN))
        .text(words.say("column-node"), |it| node_link(words, &page.directory.current(), &it.node))
        .text(words.say("column-trouble"), |it| kind(&it.kind))
        .text(words.say("column-until"), |it| words.time(it.until_ms, &clock_of(page, &it.node)))
        .text(words.say("column-who"), |it| it.who.clone())
        .text(words.say("column-why"), |it| super::wide(&it.why));
    let mut section = Section::of(table.or(words.say("nothing"))).note(words.say("silences-note"));
    if page.may(Right::OperateTills) {
        let kinds = [""].into_iter().chain(Kind::VARIANTS.iter().map(|it| it.name())).map(|it| choice(it, kind(it)));
        let hours = SILENCE_HOURS.map(|hours| choice(hours.to_string(), words.ago(0, hours * 3_600_000)));
        let fields = vec![
            Field::new("node", words.say("column-node"), forms::Kind::Text).with(node),
            Field::new("kind", words.say("column-trouble"), forms::Kind::Choice(kinds.collect())),
            Field::new("hours", words.say("silence-for"), forms::Kind::Choice(hours.into())),
            why(words).optional(),
        ];
        let end = (!silences.is_empty()).then(|| button("end_silence", words.say("silence-end")));
        let buttons = [button("silence", words.say("silence"))].into_iter().chain(end).collect();
        section.forms.push(Form::post("", ALARMS, buttons).fields(fields));
    }
    section
}

async fn shown<R>(page: &Page<R, Fleet>, node: &str, told: Told) -> Answer {
    let (words, reader, stores) = (&page.words, &page.database.reader, &page.visitor.stores);
    let mut alarms = alarms::load(reader, now_ms()).await.map_err(Refusal::failed)?;
    alarms.retain(|it| is_visible(stores, &it.node));
    let mut silences = alarms::silences(reader, now_ms()).await.map_err(Refusal::failed)?;
    silences.retain(|it| is_visible(stores, &it.node));
    let limits = alarms::limits(reader).await.map_err(Refusal::failed)?;
    let mut set = Section::new(words.say("limits")).note(words.say("limits-note"));
    let minutes = |kind: Kind| words.with("ago-minutes", [("n", limits.minutes(kind).into())]);
    set.facts = Kind::VARIANTS.iter().map(|kind| (words.word(kind.name()), minutes(*kind))).collect();
    set.forms.extend(page.site.leads_to(LIMITS, &page.visitor).then(|| limits_form(words, &limits)));
    let mut first = raised(page, &alarms);
    if page.now().is_stale(now_ms()) {
        first.note = words.say("nodes-stale");
    } else if page.ports.above.is_some() && first.note.is_empty() {
        first.note = words.say("alarms-of-store");
    }
    let sections = vec![first, silenced(page, &silences, node), set];
    draw(page, &words.say("menu-alarms"), ALARMS, Sheet { told, sections, ..Sheet::default() })
}

pub(super) async fn page(page: Page<ViewStores, Fleet>, query: Query<Filled>) -> Answer {
    shown(&page, text(&query, "node"), Told::default()).await
}

/// A statement, with the node, kind and subject of its event.
type Deed<'a> = (&'static str, Vec<Value>, [&'a str; 3]);

fn deeds<'a>(page: &Page<OperateTills, Fleet>, sent: &'a Filled) -> Result<Vec<Deed<'a>>, Refusal> {
    let (who, node, kind) = (page.visitor.name.as_str(), text(sent, "node"), text(sent, "kind"));
    if text(sent, ACTION) == "acknowledge" {
        let deed = |(kind, node): (&'a str, &'a str)| {
            let update = "UPDATE alarm SET acknowledged_by = $3 WHERE node = $1 AND kind = $2 AND acknowledged_by = ''";
            find(page, node)
                .map(|_| (update, vec![node.into(), kind.into(), who.into()], [node, "alarm_acknowledged", kind]))
        };
        return text(sent, "alarms")
            .split('\\')
            .take(ROWS_SHOWN)
            .filter_map(|it| it.split_once(' '))
            .map(deed)
            .collect();
    }
    find(page, node)?;
    let hours = text(sent, "hours").parse().ok().filter(|hours| SILENCE_HOURS.contains(hours));
    Ok(vec![match (text(sent, ACTION), hours.filter(|_| kind.is_empty() || kind.parse::<Kind>().is_ok())) {
        ("silence", Some(hours)) => {
            let insert = "INSERT INTO alarm_silence VALUES ($1, $2, $3, $4, $5) ON CONFLICT (node, kind) \
                          DO UPDATE SET until_ms = excluded.until_ms, who = excluded.who, why = excluded.why";
            let values = vec![
                node.into(),
                kind.into(),
                (now_ms() + hours * 3_600_000).into(),
                who.into(),
                reason(&page.words, sent)?.into(),
            ];
            (insert, values, [node, "alarm_silenced", kind])
        }
        ("end_silence", _) => {
            ("DELETE FROM alarm_silence WHERE node = $1", vec![node.into()], [node, "alarm_silence_ended", ""])
        }
        _ => return Err(Refusal::bad_request(page.say("refused-unknown-act"))),
    }])
}

async fn store(page: &Page<OperateTills, Fleet>, deeds: Vec<Deed<'_>>, why: &str) -> Result<(), DbErr> {
    let (transaction, mut happened) = (page.database.begin().await?, Vec::new());
    for (statement, values, [node, kind, subject]) in deeds {
        if run(&transaction, statement, values).await? > 0 {
            happened.push(event(node, kind, [subject, &page.visitor.name, why]));
        }
    }
    events::keep(&transaction, happened, false).await?;
    transaction.commit().await?;
    // So that the banner of the next page is right.
    let alarms = alarms::load(&page.database.reader, now_ms()).await?;
    page.now.send_modify(|now| std::sync::Arc::make_mut(now).alarms = alarms);
    Ok(())
}

pub(super) async fn act(page: Page<OperateTills, Fleet>, Sent(sent): Sent<Filled>) -> Answer {
    match deeds(&page, &sent).and_then(|deeds| Ok((deeds, reason(&page.words, &sent)?))) {
        Ok((deeds, why)) => store(&page, deeds, why).await.map(|()| seen_at(ALARMS)).map_err(Refusal::failed),
        Err(refusal) => shown(&page, "", Told::refused(refusal, sent.clone())).await,
    }
}

pub(super) async fn set_limits(page: Page<OperateNode, Fleet>, Sent(sent): Sent<Filled>) -> Answer {
    let (words, before) = (&page.words, alarms::limits(&page.database.reader).await.map_err(Refusal::failed)?);
    if let Some(told) = limits_form(words, &before).stale(words, &sent) {
        return shown(&page, "", told).await;
    }
    let read = |kind: &Kind| {
        Some((*kind, text(&sent, kind.name()).parse().ok().filter(|it| (0..=LIMIT_MINUTES_MAX).contains(it))?))
    };
    let Some(after) = Kind::VARIANTS.iter().map(read).collect::<Option<_>>().map(Limits) else {
        let refusal = Refusal::against_rules(words.with("limits-range", [("max", LIMIT_MINUTES_MAX.into())]));
        return shown(&page, "", Told::refused(refusal, sent)).await;
    };
    let stored = async {
        let transaction = page.database.begin().await?;
        for (kind, minutes) in &after.0 {
            let upsert =
                "INSERT INTO alarm_limit VALUES ($1, $2) ON CONFLICT (kind) DO UPDATE SET minutes = excluded.minutes";
            run(&transaction, upsert, [kind.name().into(), (*minutes).into()]).await?;
        }
        let [before, after] = [&before, &after]
            .map(|limits| Kind::VARIANTS.iter().map(|it| (it.name(), json!(limits.minutes(*it)))).collect());
        changes::write(
            &transaction,
            &page.visitor.name,
            page.clock.now_ms(),
            [Change::between("alarms", "limits", &before, &after)],
        )
        .await?;
        transaction.commit().await
    };
    stored.await.map(|()| seen_at(ALARMS)).map_err(Refusal::failed)
}
