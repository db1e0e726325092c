//! A user's saved reports. A new one comes with its parameters in the address, from the link under each report.
//! Those who manage users of the whole chain see and delete everybody's.

use actix_web::web::Query;
use migrations::changes::{self, Change};
use migrations::{rows, run};
use sea_orm::ConnectionTrait;
use serde_json::{Value, json};
use strum::VariantArray;
use web::address::{escaped, with_query};
use web::body::Form as Sent;
use web::forms::{self, ACTION, Field, Filled, Form, Kind, button, choice, text};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::{Right, ViewSales};
use web::sheet::{Section, Sheet, Told, seen_at};

use super::Answer;
use crate::outbox::address;
use crate::saved::{self, Period, Report, Saved, Schedule};

pub(super) const PATH: &str = "/saved-reports";
/// Of one user.
const SAVED_MAX: usize = 50;
const RECIPIENTS_MAX: usize = 20;
const NAME_CHARS_MAX: usize = 80;
/// The hidden field that carries the report's own parameters.
const KEPT: &str = "kept";

type Reader = Page<ViewSales, Saved>;

struct Stored {
    id: String,
    owner: String,
    report: Report,
    due_ms: Option<i64>,
    error: String,
}

async fn visible(page: &Reader) -> Result<Vec<Stored>, Refusal> {
    let select = "SELECT id, owner, body, due_ms, error FROM saved_report WHERE owner = $1 OR $2 ORDER BY owner <> $1, id LIMIT 500";
    let sees_all = page.may(Right::ManageUsers) && page.visitor.stores.is_all();
    let found = rows(&page.outbox.database.reader, select, [(&page.visitor.name).into(), sees_all.into()]).await;
    let stored = |(id, owner, body, due_ms, error): (_, _, String, _, _)| {
        Some(Stored { id, owner, report: serde_json::from_str(&body).ok()?, due_ms, error })
    };
    Ok(found.map_err(Refusal::failed)?.into_iter().filter_map(stored).collect())
}

fn fields(page: &Reader) -> Vec<Field> {
    let field = |name: &str, kind| Field::new(name, page.say(&format!("field-{name}")), kind);
    let among =
        |names: Vec<&str>| Kind::Choice(names.into_iter().map(|name| choice(name, page.words.word(name))).collect());
    let mut fields = vec![
        field("name", Kind::Text),
        field("period", among(Period::VARIANTS.iter().map(Into::into).collect())),
        field("schedule", among(Schedule::VARIANTS.iter().map(Into::into).collect())),
        field("hour", Kind::Choice((0..24).map(|hour| choice(hour.to_string(), format!("{hour:02}:00"))).collect()))
            .with("7"),
        field("format", Kind::Choice(vec![choice("xlsx", "Excel"), choice("csv", "CSV")])),
    ];
    fields.extend(page.outbox.sends_mail().then(|| field("to", Kind::Texts).help(page.say("help-to"))));
    fields
}

fn section(page: &Reader, Stored { id, owner, report: it, due_ms, error }: &Stored) -> Section {
    let words = &page.words;
    let mut section = Section::new(&it.name);
    let to = if it.to.is_empty() { format!("reports/{}/", it.folder(id)) } else { it.to.join(", ") };
    let facts = [
        ("field-owner", if *owner == page.visitor.name { String::new() } else { owner.clone() }),
        ("field-period", words.word(it.period.into())),
        ("field-schedule", words.word(it.schedule.into())),
        ("field-next", due_ms.map(|due_ms| words.time(due_ms, &page.clock)).unwrap_or_default()),
        ("field-to", to),
        ("column-error", error.clone()),
    ];
    section.facts =
        facts.into_iter().filter(|it| !it.1.is_empty()).map(|(name, value)| (words.say(name), value)).collect();
    let query = it.query_on(page.clock.now().date_naive());
    let path = format!("/reports/{}", escaped(&it.report));
    section.links.push((
        words.say("open"),
        with_query(&path, query.iter().map(|(name, value)| (name.as_str(), value.as_str()))),
    ));
    let buttons = vec![
        button("send", words.say("send-now")),
        button("delete", words.say("delete")).asks(words.say("delete-sure")),
    ];
    section.forms.push(Form::post("", PATH, buttons).hidden("id", id));
    section
}

/// `new` is the address's query as JSON, if it names a report.
async fn shown(page: &Reader, new: Option<String>, told: Told) -> Answer {
    let mut sections = Vec::from_iter(new.map(|kept| {
        let form = Form::post("", PATH, vec![button("save", page.say("save"))]).fields(fields(page)).hidden(KEPT, kept);
        let mut section = Section::new(page.say("saved-new"));
        section.note = if page.outbox.sends_mail() { String::new() } else { page.say("saved-to-file") };
        section.forms.push(form);
        section
    }));
    sections.extend(visible(page).await?.iter().map(|stored| section(page, stored)));
    if sections.is_empty() {
        sections.push(Section::new(page.say("saved-none")).note(page.say("saved-how")));
    }
    page.draw_sheet(&page.say("saved"), "/reports", &Sheet { told, sections, ..Sheet::default() })
}

pub(super) async fn page(page: Reader, Query(query): Query<saved::Query>) -> Answer {
    let told = Told::done(query.get("done").and_then(|done| page.words.find(&format!("done-{done}"))));
    shown(&page, query.contains_key("report").then(|| json!(query).to_string()), told).await
}

/// The report is made once, so that what cannot work is refused now and not at night.
async fn read(page: &Reader, sent: &Filled) -> Result<Report, Refusal> {
    let refused = |key: &str| Refusal::against_rules(page.say(key));
    let mut values = Value::from(forms::read(&page.words, &fields(page), sent).map_err(Refusal::against_rules)?);
    let mut query: saved::Query = serde_json::from_str(text(sent, KEPT)).map_err(|_| refused("saved-how"))?;
    values["report"] = query.remove("report").unwrap_or_default().into();
    values["to"] = values["to"].as_array().cloned().unwrap_or_default().into();
    (values["query"], values["language"]) = (json!(query), json!(page.visitor.language));
    values["hour"] = text(sent, "hour").parse::<u32>().unwrap_or_default().into();
    let mut report: Report = serde_json::from_value(values).map_err(Refusal::failed)?;
    report.to = report
        .to
        .iter()
        .flat_map(|line| line.split([',', ';', ' ']))
        .filter(|it| !it.is_empty())
        .map(str::to_owned)
        .collect();
    if report.name.chars().count() > NAME_CHARS_MAX || report.to.len() > RECIPIENTS_MAX {
        return Err(refused("saved-too-long"));
    }
    report.to.iter().try_for_each(|to| address(&page.words, to).map(drop))?;
    page.reports.user(&page.visitor.name).await.map_err(Refusal::failed)?.ok_or_else(|| refused("owner-may-not"))?;
    page.reports.run(&page.visitor, &report.report, report.query_on(page.clock.now().date_naive())).await?;
    Ok(report)
}

async fn changed(page: &Reader, sent: &Filled) -> Result<(), Refusal> {
    let (database, who, all) = (&page.outbox.database, &page.visitor.name, visible(page).await?);
    let known = all.iter().find(|it| it.id == text(sent, "id")).ok_or_else(Refusal::no_such_page);
    let (statement, values, change) = match text(sent, ACTION) {
        "save" if all.iter().filter(|it| it.owner == *who).count() >= SAVED_MAX => {
            return Err(Refusal::conflict(page.say("saved-limit")));
        }
        "save" => {
            let (id, report) = (uuid::Uuid::now_v7().simple().to_string(), read(page, sent).await?);
            let values =
                vec![(&id).into(), who.into(), json!(report).to_string().into(), report.due_ms(&page.clock).into()];
            (
                "INSERT INTO saved_report VALUES ($1, $2, $3, $4, '')",
                values,
                Change::between("saved_reports", who, &Value::Null, &json!(report)),
            )
        }
        "delete" => {
            let Stored { id, owner, report, .. } = known?;
            (
                "DELETE FROM saved_report WHERE id = $1",
                vec![id.into()],
                Change::between("saved_reports", owner, &json!(report), &Value::Null),
            )
        }
        _ => {
            let Stored { id, owner, report, .. } = known?;
            for mail in page.make(id, owner, report).await? {
                database.writer.execute_raw(mail).await.map_err(Refusal::failed)?;
            }
            return Ok(());
        }
    };
    let stored = async {
        let transaction = database.begin().await?;
        run(&transaction, statement, values).await?;
        changes::write(&transaction, who, page.clock.now_ms(), [change]).await?;
        transaction.commit().await
    };
    stored.await.map_err(Refusal::failed)
}

pub(super) async fn change(page: Reader, Sent(sent): Sent<Filled>) -> Answer {
    match changed(&page, &sent).await {
        Ok(()) => Ok(seen_at(&with_query(PATH, [("done", text(&sent, ACTION))]))),
        Err(refusal) => {
            let kept = Some(text(&sent, KEPT).to_owned()).filter(|kept| !kept.is_empty());
            shown(&page, kept, Told::refused(refusal, sent)).await
        }
    }
}
