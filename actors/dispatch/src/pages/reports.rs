//! A user's saved reports. A new one comes with its parameters in the address, from the link under each report.
//! Those who manage users of the whole chain see and delete everybody's.

use actix_web::web::Query;
use db::QueryExt;
use serde::Deserialize;
use serde_json::{Value, json};
use strum::VariantArray;
use web::address::{escaped, with_query};
use web::body::FormBody;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{self, Field, FieldKind, Form, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::ViewSales;

use crate::outbox::parse_address;
use crate::saved::{self, RelativePeriod, ReportSchedule, SavedReport, SavedReports, StoredReport};

pub(super) const PATH: &str = "/saved-reports";
/// One user may save this many.
const SAVED_MAX: usize = 50;
const RECIPIENTS_MAX: usize = 20;
const NAME_CHARS_MAX: usize = 80;

type SavedReportsPage = Page<ViewSales, SavedReports>;

/// The other fields of a new report are validated by [`forms::read`].
#[derive(Deserialize)]
pub(super) struct SavedReportForm {
    #[serde(rename = "do")]
    action: String,
    id: String,
    /// It has the report's own parameters as JSON.
    kept: String,
    #[serde(deserialize_with = "parsed")]
    hour: Option<u32>,
}

async fn visible(page: &SavedReportsPage) -> Result<Vec<StoredReport>, HttpError> {
    page.visible_to(&page.principal).await.map_err(HttpError::internal)
}

fn fields(page: &SavedReportsPage) -> Vec<Field> {
    let field = |name: &str, kind| Field::new(name, page.tr(&format!("field-{name}")), kind);
    let word_choice = |names: Vec<&str>| {
        FieldKind::Choice(names.into_iter().map(|name| choice(name, page.l10n.word(name))).collect())
    };
    let hour_name = |hour| page.l10n.time_of_day(chrono::NaiveTime::MIN + chrono::TimeDelta::hours(hour));
    let hours = (0..24).map(|hour| choice(hour.to_string(), hour_name(hour))).collect();

    let mut fields = vec![
        field("name", FieldKind::Text),
        field("period", word_choice(RelativePeriod::VARIANTS.iter().map(Into::into).collect())),
        field("schedule", word_choice(ReportSchedule::VARIANTS.iter().map(Into::into).collect())),
        field("hour", FieldKind::Choice(hours)).with("7"),
        field("format", FieldKind::Choice(vec![choice("xlsx", "Excel"), choice("csv", "CSV")])),
    ];
    if page.outbox.sends_mail() {
        fields.push(field("to", FieldKind::Texts).help(page.tr("help-to")));
    }
    fields
}

fn section(page: &SavedReportsPage, StoredReport { id, owner, report, due_ms, error }: &StoredReport) -> Section {
    let l10n = &page.l10n;
    let mut section = Section::new(&report.name);
    let to = if report.to.is_empty() { format!("reports/{}/", report.folder(id)) } else { report.to.join(", ") };
    let facts = [
        ("field-owner", if *owner == page.principal.name { String::new() } else { owner.clone() }),
        ("field-period", l10n.word(report.period.into())),
        ("field-schedule", l10n.word(report.schedule.into())),
        ("field-next", due_ms.map(|due_ms| l10n.time(due_ms, &page.clock)).unwrap_or_default()),
        ("field-to", to),
        ("column-error", error.clone()),
    ];
    section.facts =
        facts.into_iter().filter(|(_, value)| !value.is_empty()).map(|(name, value)| (l10n.tr(name), value)).collect();

    let query = report.query_on(page.clock.today());
    let path = format!("/reports/{}", escaped(&report.report));
    let address = with_query(&path, query.iter().map(|(name, value)| (name.as_str(), value.as_str())));
    section.links.push((l10n.tr("open"), address));

    let buttons =
        vec![button("send", l10n.tr("send-now")), button("delete", l10n.tr("delete")).asks(l10n.tr("delete-sure"))];
    section.forms.push(Form::post("", PATH, buttons).hidden("id", id));
    section
}

fn new_report_section(page: &SavedReportsPage, parameters: String) -> Section {
    let form =
        Form::post("", PATH, vec![button("save", page.tr("save"))]).fields(fields(page)).hidden("kept", parameters);
    let mut section = Section::new(page.tr("saved-new"));
    section.note = if page.outbox.sends_mail() { String::new() } else { page.tr("saved-to-file") };
    section.forms.push(form);
    section
}

/// `new` is the address's query as JSON, if it names a report.
async fn render_reports(page: &SavedReportsPage, new: Option<String>, flash: Flash) -> HttpResult {
    let mut sections = Vec::new();
    if let Some(parameters) = new {
        sections.push(new_report_section(page, parameters));
    }
    sections.extend(visible(page).await?.iter().map(|stored| section(page, stored)));
    if sections.is_empty() {
        sections.push(Section::new(page.tr("saved-none")).note(page.tr("saved-how")));
    }
    page.render_sheet(&page.tr("saved"), "/reports", &PageLayout { flash, sections, ..PageLayout::default() })
}

pub(super) async fn page(page: SavedReportsPage, Query(query): Query<saved::ReportParameters>) -> HttpResult {
    let flash = Flash::done(query.get("done").and_then(|done| page.l10n.find(&format!("done-{done}"))));
    render_reports(&page, query.contains_key("report").then(|| json!(query).to_string()), flash).await
}

async fn read(page: &SavedReportsPage, form: &Lenient<SavedReportForm>) -> Result<SavedReport, HttpError> {
    let mut values = Value::from(forms::read(&page.l10n, &fields(page), &form.pairs)?);
    let mut query: saved::ReportParameters =
        serde_json::from_str(&form.kept).map_err(|_| HttpError::against_rules(page.tr("saved-how")))?;
    values["report"] = query.remove("report").unwrap_or_default().into();
    values["to"] = values["to"].as_array().cloned().unwrap_or_default().into();
    values["query"] = json!(query);
    values["language"] = json!(page.principal.language);
    values["hour"] = form.hour.unwrap_or_default().into();
    let mut report: SavedReport = serde_json::from_value(values).map_err(HttpError::internal)?;

    report.to = report
        .to
        .iter()
        .flat_map(|line| line.split([',', ';', ' ']))
        .filter(|address| !address.is_empty())
        .map(str::to_owned)
        .collect();
    Ok(report)
}

/// The report is made once, so that what cannot work is refused now and not at night.
async fn check_report(page: &SavedReportsPage, report: &SavedReport) -> Result<(), HttpError> {
    if report.name.chars().count() > NAME_CHARS_MAX || report.to.len() > RECIPIENTS_MAX {
        return Err(HttpError::against_rules(page.tr("saved-too-long")));
    }
    for recipient in &report.to {
        parse_address(&page.l10n, recipient)?;
    }
    if page.reports.user(&page.principal.name).await.map_err(HttpError::internal)?.is_none() {
        return Err(HttpError::against_rules(page.tr("owner-may-not")));
    }

    let today = page.clock.today();
    page.reports.run(&page.principal, &report.report, report.query_on(today)).await?;
    Ok(())
}

async fn apply_action(page: &SavedReportsPage, form: &Lenient<SavedReportForm>) -> Result<(), HttpError> {
    let database = &page.outbox.database;
    let who = &page.principal.name;
    let all = visible(page).await?;
    let chosen = all.iter().find(|report| report.id == form.id).ok_or_else(HttpError::no_such_page);
    match form.action.as_str() {
        "save" if all.iter().filter(|report| report.owner == *who).count() >= SAVED_MAX => {
            Err(HttpError::conflict(page.tr("saved-limit")))
        }
        "save" => {
            let report = read(page, form).await?;
            check_report(page, &report).await?;
            page.add_report(who, &report).await.map_err(HttpError::internal)
        }
        "delete" => page.delete_report(who, chosen?).await.map_err(HttpError::internal),
        _ => {
            let StoredReport { id, owner, report, .. } = chosen?;
            for mail in page.make(id, owner, report, page.clock.today()).await? {
                mail.execute(&database.writer).await.map_err(HttpError::internal)?;
            }
            Ok(())
        }
    }
}

pub(super) async fn change(page: SavedReportsPage, FormBody(form): FormBody<Lenient<SavedReportForm>>) -> HttpResult {
    match apply_action(&page, &form).await {
        Ok(()) => Ok(redirect(&with_query(PATH, [("done", form.action.as_str())]))),
        Err(refusal) => {
            let parameters = Some(form.value.kept).filter(|parameters| !parameters.is_empty());
            render_reports(&page, parameters, Flash::refused(refusal, form.pairs)).await
        }
    }
}
