//! The schedule: the sessions of a week, and a form that plans a show for weeks at once.

use actix_web::web::Query;
use chrono::{Datelike, Days, NaiveDate, NaiveTime};
use web::body::FormBody;
use web::forms::{Field, FieldKind, Form, FormData, button, cell, choice, rows_of, text};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::report::ReportBuilder;
use web::texts::Localizer;

use super::{ManagerPage, choices, read};
use crate::programme::Programme;
use crate::venue::planning::SessionSeries;

pub(super) const PATH: &str = "/sessions";
const DAYS_MAX: usize = 366;
/// A museum's quarters of an hour.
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

async fn render(page: &ManagerPage, from: Option<NaiveDate>, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let today = page.clock.now().date_naive();
    let from = from.unwrap_or(today);
    let to = from.checked_add_days(Days::new(7)).unwrap_or(from);
    let found = page.run(l10n, move |venue, _| {
        let week = venue.sessions().filter(|(_, session, _)| (from..to).contains(&session.starts.date()));
        Ok((week.map(|(id, it, taken)| (id, it.clone(), taken)).collect::<Vec<_>>(), venue.programme(), venue.halls()))
    });
    let (mut sessions, programme, halls) = found.await?;
    sessions.sort_by_key(|(_, session, _)| (session.starts, session.hall));
    let mut sections = Vec::new();
    for day in sessions.chunk_by(|a, b| a.1.starts.date() == b.1.starts.date()) {
        let table = ReportBuilder::new(day)
            .text("starts", |(_, it, _)| format!("{}–{}", it.starts.format("%H:%M"), it.ends.format("%H:%M")))
            .text("show", |(_, it, _)| {
                if it.is_cancelled {
                    l10n.tr_with("cancelled", [("name", it.show.as_str().into())])
                } else {
                    it.show.clone()
                }
            })
            .text("hall", |(_, it, _)| programme.hall_name(it.hall).to_owned())
            .text("scale", |(_, it, _)| it.scale.clone())
            .count("free", |(_, it, taken)| halls[&it.hall].plan.capacity().saturating_sub(*taken as usize));
        let date = day[0].1.starts.date();
        let title =
            format!("{}, {}", l10n.tr(&format!("weekday-{}", date.weekday().number_from_monday())), l10n.day(date));
        sections
            .push(Section::new(title).table(l10n, &table.table(), "", |row| Some(format!("{PATH}/{}", day[row].0))));
    }
    let mut head = Section::new(l10n.tr_with("schedule-week", [("day", l10n.day(from).into())]));
    head.filter = Some(Form::get(
        PATH,
        vec![Field::new("from", l10n.tr("period-from"), FieldKind::Day).with(from.to_string())],
        l10n.tr("show"),
    ));
    head.links.push((l10n.tr("schedule-next"), format!("{PATH}?from={to}")));
    if programme.halls.is_empty() || programme.setup.shows.is_empty() || programme.setup.prices.is_empty() {
        head.note = l10n.tr("schedule-first");
    } else {
        head.note = if sections.is_empty() { l10n.tr("schedule-none") } else { String::new() };
        let form = Form::post(l10n.tr("schedule-plan"), PATH, vec![button("plan", l10n.tr("schedule-plan"))]);
        head.forms.push(form.note(l10n.tr("schedule-help")).fields(fields(l10n, &programme, today)));
    }
    sections.insert(0, head);
    page.render_sheet(&l10n.tr("schedule-title"), PATH, &PageLayout { flash, sections, ..PageLayout::default() })
}

pub(super) async fn page(page: ManagerPage, query: Query<FormData>) -> HttpResult {
    let done = text(&query, "planned")
        .parse::<u32>()
        .ok()
        .map(|it| page.l10n.tr_with("schedule-done", [("count", it.into())]));
    render(&page, text(&query, "from").parse().ok(), Flash::done(done)).await
}

pub(super) async fn plan(page: ManagerPage, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let l10n = &page.l10n;
    let planned = async {
        let programme = page.run(l10n, |venue, _| Ok(venue.programme())).await?;
        let values = read(l10n, &fields(l10n, &programme, NaiveDate::MIN), &sent)?;
        let of = |name| cell(&values, name).unwrap_or_default();
        let day = |name| cell(&values, name)?.parse::<NaiveDate>().ok();
        let refused = |key: &str, given: &str| {
            HttpError::against_rules(l10n.tr_with(key, [("name", given.into()), ("max", DAYS_MAX.into())]))
        };
        let time = |text: &str| {
            NaiveTime::parse_from_str(&text.replace('.', ":"), "%H:%M").map_err(|_| refused("bad-time", text))
        };
        let times: Vec<_> =
            of("times").split([',', ' ', ';']).filter(|it| !it.is_empty()).map(time).collect::<Result<_, _>>()?;
        let from = day("from").filter(|day| day.year() < 9_000).ok_or_else(|| refused("bad-run", ""))?;
        let days: Vec<NaiveDate> =
            from.iter_days().take_while(|it| *it <= day("to").unwrap_or(from)).take(DAYS_MAX + 1).collect();
        if days.len() > DAYS_MAX || times.len() > TIMES_MAX {
            return Err(refused("bad-run", ""));
        }
        let weekdays: Vec<_> =
            rows_of(&values, "weekdays").filter_map(|day| day.as_str()?.parse::<u32>().ok()).collect();
        let days = days
            .into_iter()
            .filter(|day| weekdays.is_empty() || weekdays.contains(&day.weekday().number_from_monday()));
        let starts = days.flat_map(|day| times.iter().map(move |time| day.and_time(*time))).collect();
        let hall = programme.hall_named(&of("hall")).unwrap_or_default();
        let run = SessionSeries { show: of("show"), hall, scale: of("scale"), series: of("series"), starts };
        let clock = page.clock.clone();
        Ok((from, page.change(l10n, move |venue, now| venue.plan(run, now, &clock)).await?.len()))
    };
    match planned.await {
        Ok((from, count)) => Ok(redirect(&format!("{PATH}?from={from}&planned={count}"))),
        Err(refusal) => render(&page, None, Flash::refused(refusal, sent)).await,
    }
}

/// "Hamlet, 2026-01-31 19:00".
pub(super) fn title(l10n: &Localizer, session: &crate::programme::Session) -> String {
    let title = format!("{}, {}", session.show, l10n.moment(session.starts));
    if session.is_cancelled { l10n.tr_with("cancelled", [("name", title.into())]) } else { title }
}
