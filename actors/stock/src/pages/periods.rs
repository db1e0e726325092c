//! Reports on a period, the accountant's files, and closing.

use actix_web::HttpResponse;
use actix_web::http::header;
use actix_web::web::Query;
use chrono::{Datelike, Days};
use domain::validation_error;
use program::directory::read_business;
use serde::Deserialize;
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form, button};
use web::page::Page;
use web::page_layout::Section;
use web::report::ReportArguments;
use web::report::export::attachment;

use super::context::{StockContext, ViewQuery};
use super::{DOCUMENTS, PERIODS, PageResult, REPORTS, StockBackend, document, label};
use crate::reports::{self, METHOD, StockPeriod};
use crate::rights::{ManageStock, ViewStock};
use crate::{StockError, balances, closing, documents};

#[derive(Deserialize)]
pub(super) struct StockPeriodQuery {
    from: String,
    to: String,
    report: String,
    by: String,
    currency: String,
}

#[derive(Deserialize)]
pub(super) struct PeriodClosingForm {
    until: String,
}

/// The period is this month, unless the address says otherwise. Returns the fields of its filter too.
async fn arguments(
    context: &StockContext,
    query: &StockPeriodQuery,
) -> Result<(ReportArguments, Vec<Field>), StockError> {
    let stores = context.stores().await?;
    let today = context.today();
    let store = context.store(&stores)?;
    let from = context.day("from", &query.from)?.or(today.with_day(1)).unwrap_or(today);
    let to = context.day("to", &query.to)?.unwrap_or(today);
    let mut fields = Vec::from_iter(context.store_field(&stores, store, true));
    fields.extend(
        [("from", from), ("to", to)].map(|(name, day)| context.filter(name, FieldKind::Day).with(day.to_string())),
    );
    fields.push(context.method_field());
    let arguments = ReportArguments {
        by: Some(query.by.clone()),
        store: (!store.is_empty()).then(|| store.to_owned()),
        allowed: context.principal.stores.clone(),
        more: [(METHOD.name.to_owned(), context.view.method.clone())].into(),
        ..ReportArguments::between(from, to)
    };
    Ok((arguments, fields))
}

/// This page and its files name a report without the prefix that it has among those of other features.
fn short_name(name: &str) -> &str {
    name.trim_start_matches("stock_")
}

pub(super) async fn report(
    page: Page<ViewStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockPeriodQuery>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), REPORTS, view);
    let (arguments, mut fields) = arguments(context, &query).await?;
    let all = reports::REPORTS.reports;
    let report = all.iter().find(|report| short_name(report.spec().name) == query.report).unwrap_or(&all[0]);
    let spec = report.spec();
    let name = short_name(spec.name);
    // The one filter serves all reports, so arguments that this one does not take are ignored and not refused.
    let table = report.table(context.db(), &arguments).await?;
    if context.wants_file() {
        return context.file(name, table).await;
    }
    let names = reports::REPORTS.names().map(short_name);
    fields.insert(0, context.filter("report", FieldKind::Choice(context.word_choices(names))));
    if !spec.by.is_empty() {
        fields.push(context.filter("by", FieldKind::Choice(context.word_choices(spec.by.iter().copied()))));
    }
    let of_item = |row: usize| {
        with_query(
            super::ITEM,
            [("item", table.rows[row][0].to_string().as_str()), ("store", context.view.store.as_str())],
        )
    };
    let section =
        context.table(context.l10n.word(name), &table, |row| (table.columns[0].name == "item").then(|| of_item(row)));
    let mut section =
        section.note(context.tr(&format!("about-{}", spec.name.replace('_', "-")))).files(&context.current_address());
    section.filter = Some(Form::get(REPORTS, fields, context.tr("show")));
    context.render(context.tr("menu-stock"), REPORTS, vec![section])
}

pub(super) async fn page(
    page: Page<ViewStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockPeriodQuery>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), PERIODS, view);
    draw(context, &query).await
}

async fn draw(context: &StockContext, query: &StockPeriodQuery) -> PageResult {
    let (arguments, mut fields) = arguments(context, query).await?;
    let own_currency = read_business(context.db()).await?.currency().map(|currency| currency.code.as_str());
    if context.wants_file() {
        let currency = query.currency.to_uppercase();
        if currency.len() != 3 || !currency.bytes().all(|letter| letter.is_ascii_uppercase()) {
            return Err(validation_error!("currency", "bad-currency").into());
        }
        if let Some(own) = own_currency.filter(|own| *own != currency) {
            return Err(validation_error!("currency", "bad-other-currency", given = currency, currency = own).into());
        }
        let period = StockPeriod::new(context.db(), &arguments);
        let xml =
            (context.page.ports.commerceml)(&period.for_accountant().await?, &currency, context.now.naive_local());
        return Ok(HttpResponse::Ok()
            .content_type("application/xml")
            .insert_header((header::CACHE_CONTROL, "no-store"))
            .insert_header(attachment(&format!("stock-{}-{}.xml", period.from, period.to)))
            .body(xml));
    }
    let closed = closing::closed(context.db()).await?;
    let mut state = Section::new(context.tr("tab-periods")).note(context.tr("closing-note"));
    state
        .facts
        .push((label(&context.l10n, "closed"), closed.map_or_else(|| context.tr("none"), |day| context.l10n.day(day))));
    let mut sections = Vec::new();
    if context.principal.may(ManageStock) {
        let last_month = context.today() - Days::new(context.today().day().into());
        let drafts = documents::queries::count_drafts(context.db()).await?.cast_signed();
        let negative = balances::count_negative(context.db()).await?;
        let count = |(name, count): (_, i64)| (label(&context.l10n, name), context.l10n.count(count));
        state.facts.extend([("drafts", drafts), ("negative", negative)].map(count));
        state.links.push((label(&context.l10n, "drafts"), with_query(DOCUMENTS, [("state", "draft")])));
        let form = Form::post("", PERIODS, vec![button("close", context.tr("close"))]);
        state.forms.push(form.fields(vec![context.field("until", FieldKind::Day).with(last_month.to_string())]));
        sections.push(document::history(context, "", 0).await?);
    }
    let mut files = Section::new(context.tr("for-accountant")).note(context.tr("for-accountant-note"));
    fields.push(
        Field::new("currency", label(&context.l10n, "currency"), FieldKind::Text).with(own_currency.unwrap_or("RUB")),
    );
    files.forms.push(Form::get(PERIODS, fields, context.tr("download-commerceml")).hidden("format", "commerceml"));
    let report = |name| (context.l10n.word(name), with_query(REPORTS, [("report", name)]));
    files.links = ["turnover", "vat_sales", "vat_purchases"].map(report).into();
    context.render(context.tr("menu-stock"), PERIODS, [state, files].into_iter().chain(sections).collect())
}

pub(super) async fn close(
    page: Page<ManageStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockPeriodQuery>>,
    FormBody(form): FormBody<Lenient<PeriodClosingForm>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), PERIODS, view);
    match close_until(context, &form).await {
        Ok(next) => Ok(context.note_and_redirect(form.pairs, &next)),
        Err(error) => {
            context.refuse_form(error.into(), form.pairs)?;
            draw(context, &query).await
        }
    }
}

/// Returns the address to go on to.
async fn close_until(context: &StockContext, form: &PeriodClosingForm) -> Result<String, StockError> {
    let day = context.day("until", &form.until)?.ok_or_else(|| validation_error!("until", "bad-empty"))?;
    context.stock().close(&context.principal.name, day).await?;
    Ok(with_query(PERIODS, [("done", "saved")]))
}
