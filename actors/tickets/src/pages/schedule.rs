//! The schedule: the sessions of a week, and a form that plans a show for weeks at once.

use std::collections::BTreeMap;
use std::sync::Arc;

use actix_web::web::Query;
use chrono::{Datelike, Days, NaiveDate, NaiveTime};
use serde::Deserialize;
use web::body::FormBody;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Field, FieldKind, Form, FormData, button, cell, choice, rows_of};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::report::ReportBuilder;
use web::texts::Localizer;

use super::{ManagerPage, choices, read};
use crate::ids::SessionId;
use crate::plan::HallId;
use crate::programme::{Programme, Session};
use crate::venue::Hall;
use crate::venue::planning::SessionSeries;

pub(super) const PATH: &str = "/sessions";
const DAYS_MAX: usize = 366;
/// A museum may admit at every quarter of an hour.
const TIMES_MAX: usize = 96;

fn fields(l10n: &Localizer, programme: &Programme, today: NaiveDate) -> Vec<Field> {
    let column = |name: &str| l10n.tr(&format!("column-{name}"));
    let weekdays = (1..=7).map(|day| choice(day.to_string(), l10n.tr(&format!("weekday-{day}")))).collect();
    vec![
        Field::new("show", column("show"), choices(programme.setup.shows.iter().map(|show| &show.name))),
        Field::new("hall", column("hall"), choices(programme.halls.values().map(|hall| &hall.name))),
        Field::new("scale", column("scale"), choices(programme.setup.prices.iter().map(|price| &price.scale))),
        Field::new("from", l10n.tr("period-from"), FieldKind::Day).with(today.to_string()),
        Field::new("to", l10n.tr("period-to"), FieldKind::Day).optional(),
        Field::new("times", l10n.tr("schedule-times"), FieldKind::Text),
        Field::new("series", l10n.tr("schedule-series"), FieldKind::Text).optional(),
        Field::new("weekdays", l10n.tr("schedule-weekdays"), FieldKind::Words(weekdays)),
    ]
}

struct ScheduleRow {
    id: SessionId,
    session: Session,
    /// This many seats are not free.
    taken: u32,
}

fn day_section(
    l10n: &Localizer,
    rows: &[ScheduleRow],
    programme: &Programme,
    halls: &BTreeMap<HallId, Arc<Hall>>,
) -> Section {
    let table = ReportBuilder::new(rows)
        .text("starts", |row| format!("{}–{}", row.session.starts.format("%H:%M"), row.session.ends.format("%H:%M")))
        .text("show", |row| mark_if_cancelled(l10n, &row.session, row.session.show.clone()))
        .text("hall", |row| programme.hall_name(row.session.hall).to_owned())
        .text("scale", |row| row.session.scale.clone())
        .count("free", |row| halls[&row.session.hall].plan.capacity().saturating_sub(row.taken as usize));
    let date = rows[0].session.starts.date();
    let weekday = l10n.tr(&format!("weekday-{}", date.weekday().number_from_monday()));
    let link = |index: usize| Some(format!("{PATH}/{}", rows[index].id));
    Section::new(format!("{weekday}, {}", l10n.day(date))).table(l10n, &table.table(), "", link)
}

async fn render(page: &ManagerPage, from: Option<NaiveDate>, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let today = page.clock.now().date_naive();
    let from = from.unwrap_or(today);
    let to = from.checked_add_days(Days::new(7)).unwrap_or(from);
    let found = page.run(l10n, move |venue, _| {
        let week = venue.sessions().filter(|(_, session, _)| (from..to).contains(&session.starts.date()));
        let rows = week.map(|(id, session, taken)| ScheduleRow { id, session: session.clone(), taken });
        Ok((rows.collect::<Vec<_>>(), venue.programme(), venue.halls()))
    });
    let (mut sessions, programme, halls) = found.await?;

    sessions.sort_by_key(|row| (row.session.starts, row.session.hall));
    let days = sessions.chunk_by(|a, b| a.session.starts.date() == b.session.starts.date());
    let mut sections: Vec<Section> = days.map(|day| day_section(l10n, day, &programme, &halls)).collect();

    let mut head = Section::new(l10n.tr_with("schedule-week", [("day", l10n.day(from).into())]));
    let first_day = Field::new("from", l10n.tr("period-from"), FieldKind::Day).with(from.to_string());
    head.filter = Some(Form::get(PATH, vec![first_day], l10n.tr("show")));
    head.links.push((l10n.tr("schedule-next"), format!("{PATH}?from={to}")));
    if programme.halls.is_empty() || programme.setup.shows.is_empty() || programme.setup.prices.is_empty() {
        head.note = l10n.tr("schedule-first");
    } else {
        head.note = if sections.is_empty() { l10n.tr("schedule-none") } else { String::new() };
        let form = Form::post(l10n.tr("schedule-plan"), PATH, vec![button("plan", l10n.tr("schedule-plan"))])
            .main_action(l10n.tr("schedule-plan"));
        head.forms.push(form.note(l10n.tr("schedule-help")).fields(fields(l10n, &programme, today)));
    }
    sections.insert(0, head);
    page.render_sheet(&l10n.tr("schedule-title"), PATH, &PageLayout { flash, sections, ..PageLayout::default() })
}

#[derive(Deserialize)]
pub(super) struct ScheduleQuery {
    #[serde(deserialize_with = "parsed")]
    from: Option<NaiveDate>,
    /// This many sessions have just been planned.
    #[serde(deserialize_with = "parsed")]
    planned: Option<u32>,
}

pub(super) async fn page(page: ManagerPage, query: Query<Lenient<ScheduleQuery>>) -> HttpResult {
    let done = query.planned.map(|count| page.l10n.tr_with("schedule-done", [("count", count.into())]));
    render(&page, query.from, Flash::done(done)).await
}

struct SeriesForm {
    from: NaiveDate,
    series: SessionSeries,
}

fn read_series(l10n: &Localizer, programme: &Programme, sent: &FormData) -> Result<SeriesForm, HttpError> {
    let values = read(l10n, &fields(l10n, programme, NaiveDate::MIN), sent)?;
    let field = |name| cell(&values, name).unwrap_or_default();
    let refused = |key: &str, typed: &str| {
        HttpError::against_rules(l10n.tr_with(key, [("name", typed.into()), ("max", DAYS_MAX.into())]))
    };

    let mut times = Vec::new();
    for typed in field("times").split([',', ' ', ';']).filter(|typed| !typed.is_empty()) {
        let time = NaiveTime::parse_from_str(&typed.replace('.', ":"), "%H:%M");
        times.push(time.map_err(|_| refused("bad-time", typed))?);
    }

    let from = field("from").parse::<NaiveDate>().ok().filter(|day| day.year() < 9_000);
    let from = from.ok_or_else(|| refused("bad-run", ""))?;
    let to = field("to").parse().unwrap_or(from);
    let mut days: Vec<NaiveDate> = from.iter_days().take_while(|day| *day <= to).take(DAYS_MAX + 1).collect();
    if days.len() > DAYS_MAX || times.len() > TIMES_MAX {
        return Err(refused("bad-run", ""));
    }
    let weekdays: Vec<u32> = rows_of(&values, "weekdays").filter_map(|day| day.as_str()?.parse().ok()).collect();
    if !weekdays.is_empty() {
        days.retain(|day| weekdays.contains(&day.weekday().number_from_monday()));
    }

    let series = SessionSeries {
        show: field("show"),
        hall: programme.hall_named(&field("hall")).unwrap_or_default(),
        scale: field("scale"),
        series: field("series"),
        starts: days.iter().flat_map(|day| times.iter().map(move |time| day.and_time(*time))).collect(),
    };
    Ok(SeriesForm { from, series })
}

pub(super) async fn plan(page: ManagerPage, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let l10n = &page.l10n;
    let planned = async {
        let programme = page.run(l10n, |venue, _| Ok(venue.programme())).await?;
        let SeriesForm { from, series } = read_series(l10n, &programme, &sent)?;
        let clock = page.clock.clone();
        let ids = page.change(l10n, move |venue, now| venue.plan(series, now, &clock)).await?;
        Ok(redirect(&format!("{PATH}?from={from}&planned={}", ids.len())))
    };
    match planned.await {
        Ok(response) => Ok(response),
        Err(refusal) => render(&page, None, Flash::refused(refusal, sent)).await,
    }
}

/// Returns a title such as "Hamlet, 2026-01-31 19:00".
pub(super) fn title(l10n: &Localizer, session: &Session) -> String {
    mark_if_cancelled(l10n, session, format!("{}, {}", session.show, l10n.moment(session.starts)))
}

fn mark_if_cancelled(l10n: &Localizer, session: &Session, title: String) -> String {
    if session.is_cancelled { l10n.tr_with("cancelled", [("name", title.into())]) } else { title }
}
