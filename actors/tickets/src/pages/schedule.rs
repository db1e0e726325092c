//! The schedule: the sessions of a week, and a form that plans a show for weeks at once.

use actix_web::web::Query;
use chrono::{Datelike, Days, NaiveDate, NaiveTime};
use web::body::Form as Sent;
use web::forms::{Field, Filled, Form, Kind, button, cell, choice, rows_of, text};
use web::refusal::Refusal;
use web::report::Rows;
use web::sheet::{Section, Sheet, Told, seen_at};
use web::texts::Words;

use super::{Answer, Manager, choices, read};
use crate::programme::Programme;
use crate::venue::planning::Run;

pub(super) const PATH: &str = "/sessions";
const DAYS_MAX: usize = 366;
/// A museum's quarters of an hour.
const TIMES_MAX: usize = 96;

fn fields(words: &Words, programme: &Programme, today: NaiveDate) -> Vec<Field> {
    let column = |name: &str| words.say(&format!("column-{name}"));
    let weekdays = (1..=7).map(|day| choice(day.to_string(), words.say(&format!("weekday-{day}")))).collect();
    vec![
        Field::new("show", column("show"), choices(programme.setup.shows.iter().map(|show| &show.name))),
        Field::new("hall", column("hall"), choices(programme.halls.values().map(|hall| &hall.name))),
        Field::new("scale", column("scale"), choices(programme.setup.prices.iter().map(|price| &price.scale))),
        Field::new("from", words.say("period-from"), Kind::Day).with(today.to_string()),
        Field::new("to", words.say("period-to"), Kind::Day).optional(),
        Field::new("times", words.say("schedule-times"), Kind::Text),
        Field::new("series", words.say("schedule-series"), Kind::Text).optional(),
        Field::new("weekdays", words.say("schedule-weekdays"), Kind::Words(weekdays)),
    ]
}

async fn draw(page: &Manager, from: Option<NaiveDate>, told: Told) -> Answer {
    let (words, today) = (&page.words, page.clock.now().date_naive());
    let from = from.unwrap_or(today);
    let to = from.checked_add_days(Days::new(7)).unwrap_or(from);
    let found = page.run(words, move |venue, _| {
        let week = venue.sessions().filter(|(_, session, _)| (from..to).contains(&session.starts.date()));
        Ok((week.map(|(id, it, taken)| (id, it.clone(), taken)).collect::<Vec<_>>(), venue.programme(), venue.halls()))
    });
    let (mut sessions, programme, halls) = found.await?;
    sessions.sort_by_key(|(_, session, _)| (session.starts, session.hall));
    let mut sections = Vec::new();
    for day in sessions.chunk_by(|a, b| a.1.starts.date() == b.1.starts.date()) {
        let table = Rows::new(day)
            .text("starts", |(_, it, _)| format!("{}–{}", it.starts.format("%H:%M"), it.ends.format("%H:%M")))
            .text("show", |(_, it, _)| {
                if it.is_cancelled {
                    words.with("cancelled", [("name", it.show.as_str().into())])
                } else {
                    it.show.clone()
                }
            })
            .text("hall", |(_, it, _)| programme.hall_name(it.hall).to_owned())
            .text("scale", |(_, it, _)| it.scale.clone())
            .count("free", |(_, it, taken)| halls[&it.hall].plan.capacity().saturating_sub(*taken as usize));
        let date = day[0].1.starts.date();
        let title =
            format!("{}, {}", words.say(&format!("weekday-{}", date.weekday().number_from_monday())), words.day(date));
        sections
            .push(Section::new(title).table(words, &table.table(), "", |row| Some(format!("{PATH}/{}", day[row].0))));
    }
    let mut head = Section::new(words.with("schedule-week", [("day", words.day(from).into())]));
    head.filter = Some(Form::get(
        PATH,
        vec![Field::new("from", words.say("period-from"), Kind::Day).with(from.to_string())],
        words.say("show"),
    ));
    head.links.push((words.say("schedule-next"), format!("{PATH}?from={to}")));
    if programme.halls.is_empty() || programme.setup.shows.is_empty() || programme.setup.prices.is_empty() {
        head.note = words.say("schedule-first");
    } else {
        head.note = if sections.is_empty() { words.say("schedule-none") } else { String::new() };
        let form = Form::post(words.say("schedule-plan"), PATH, vec![button("plan", words.say("schedule-plan"))]);
        head.forms.push(form.note(words.say("schedule-help")).fields(fields(words, &programme, today)));
    }
    sections.insert(0, head);
    page.draw_sheet(&words.say("schedule-title"), PATH, &Sheet { told, sections, ..Sheet::default() })
}

pub(super) async fn page(page: Manager, query: Query<Filled>) -> Answer {
    let done =
        text(&query, "planned").parse::<u32>().ok().map(|it| page.words.with("schedule-done", [("count", it.into())]));
    draw(&page, text(&query, "from").parse().ok(), Told::done(done)).await
}

pub(super) async fn plan(page: Manager, Sent(sent): Sent<Filled>) -> Answer {
    let words = &page.words;
    let planned = async {
        let programme = page.run(words, |venue, _| Ok(venue.programme())).await?;
        let values = read(words, &fields(words, &programme, NaiveDate::MIN), &sent)?;
        let (of, day) =
            (|name| cell(&values, name).unwrap_or_default(), |name| cell(&values, name)?.parse::<NaiveDate>().ok());
        let refused = |key: &str, given: &str| {
            Refusal::against_rules(words.with(key, [("name", given.into()), ("max", DAYS_MAX.into())]))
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
        let run = Run { show: of("show"), hall, scale: of("scale"), series: of("series"), starts };
        let clock = page.clock.clone();
        Ok((from, page.change(words, move |venue, now| venue.plan(run, now, &clock)).await?.len()))
    };
    match planned.await {
        Ok((from, count)) => Ok(seen_at(&format!("{PATH}?from={from}&planned={count}"))),
        Err(refusal) => draw(&page, None, Told::refused(refusal, sent)).await,
    }
}

/// "Hamlet, 2026-01-31 19:00".
pub(super) fn title(words: &Words, session: &crate::programme::Session) -> String {
    let title = format!("{}, {}", session.show, words.moment(session.starts));
    if session.is_cancelled { words.with("cancelled", [("name", title.into())]) } else { title }
}
