//! Reports on a period, the accountant's files, and closing.

use chrono::{Datelike, Days};
use domain::validation_error;
use program::directory::read_business;
use web::forms::{Field, FieldKind, Form, button};
use web::page_layout::Section;
use web::rights::Right;

use super::page_request::{PageRequest, PageResponse, address};
use super::{DOCUMENTS, PERIODS, PageResult, REPORTS, document, label};
use crate::reports::{self, MARGIN_BY, StockPeriod};
use crate::{StockError, balances, closing, documents};

/// This month, unless the address says otherwise. Returns the fields of its filter too.
async fn period(request: &PageRequest) -> Result<(StockPeriod<'_>, Vec<Field>), StockError> {
    let stores = request.stores().await?;
    let today = request.today();
    let store = request.store(&stores)?;
    let from = request.day("from", request.param("from"))?.or(today.with_day(1)).unwrap_or(today);
    let to = request.day("to", request.param("to"))?.unwrap_or(today);
    let mut fields = Vec::from_iter(request.store_field(&stores, store, true));
    fields.extend(
        [("from", from), ("to", to)].map(|(name, day)| request.filter(name, FieldKind::Day).with(day.to_string())),
    );
    fields.push(request.method_field());
    Ok((StockPeriod { db: request.db(), stores: request.scope(store), from, to, method: request.method() }, fields))
}

pub(super) async fn report(request: &PageRequest) -> PageResult {
    let (period, mut fields) = period(request).await?;
    let name = reports::NAMES.into_iter().find(|name| *name == request.param("report")).unwrap_or(reports::NAMES[0]);
    let table = period.report(name, request.param("by")).await?;
    if request.wants_file() {
        return request.file(name, table).await;
    }
    fields.insert(0, request.filter("report", FieldKind::Choice(request.word_choices(reports::NAMES))));
    fields.extend((name == "margin").then(|| request.filter("by", FieldKind::Choice(request.word_choices(MARGIN_BY)))));
    let of_item = |row: usize| {
        address(super::ITEM, &[("item", &table.rows[row][0].to_string()), ("store", request.param("store"))])
    };
    let section =
        request.table(request.l10n.word(name), &table, |row| (table.columns[0].name == "item").then(|| of_item(row)));
    let mut section =
        section.note(request.tr(&format!("about-{}", name.replace('_', "-")))).files(&request.current_address());
    section.filter = Some(Form::get(REPORTS, fields, request.tr("show")));
    request.render(request.tr("menu-stock"), REPORTS, vec![section])
}

pub(super) async fn page(request: &PageRequest) -> PageResult {
    let (period, mut fields) = period(request).await?;
    let own_currency = read_business(request.db()).await?.currency().map(|currency| currency.code.as_str());
    if request.wants_file() {
        let currency = request.param("currency").to_uppercase();
        if currency.len() != 3 || !currency.bytes().all(|letter| letter.is_ascii_uppercase()) {
            return Err(validation_error!("currency", "bad-currency").into());
        }
        if let Some(own) = own_currency.filter(|own| *own != currency) {
            return Err(validation_error!("currency", "bad-other-currency", given = currency, currency = own).into());
        }
        let xml = (request.office.ports.commerceml)(
            &period.for_accountant().await?,
            &currency,
            request.asked.now.naive_local(),
        );
        let name = Some(format!("stock-{}-{}.xml", period.from, period.to));
        return Ok(PageResponse::File { content_type: "application/xml", name, body: xml.into_bytes() });
    }
    let closed = closing::closed(request.db()).await?;
    let mut state = Section::new(request.tr("tab-periods")).note(request.tr("closing-note"));
    state
        .facts
        .push((label(&request.l10n, "closed"), closed.map_or_else(|| request.tr("none"), |day| request.l10n.day(day))));
    let mut sections = Vec::new();
    if request.principal.may(Right::ManageStock) {
        let last_month = request.today() - Days::new(request.today().day().into());
        let drafts = documents::queries::count_drafts(request.db()).await?.cast_signed();
        let negative = balances::count_negative(request.db()).await?;
        let count = |(name, count): (_, i64)| (label(&request.l10n, name), request.l10n.count(count));
        state.facts.extend([("drafts", drafts), ("negative", negative)].map(count));
        state.links.push((label(&request.l10n, "drafts"), address(DOCUMENTS, &[("state", "draft")])));
        let form = Form::post("", PERIODS, vec![button("close", request.tr("close"))]);
        state.forms.push(form.fields(vec![request.field("until", FieldKind::Day).with(last_month.to_string())]));
        sections.push(document::history(request, "", 0).await?);
    }
    let mut files = Section::new(request.tr("for-accountant")).note(request.tr("for-accountant-note"));
    fields.push(
        Field::new("currency", label(&request.l10n, "currency"), FieldKind::Text).with(own_currency.unwrap_or("RUB")),
    );
    files.forms.push(Form::get(PERIODS, fields, request.tr("download-commerceml")).hidden("format", "commerceml"));
    let report = |name| (request.l10n.word(name), address(REPORTS, &[("report", name)]));
    files.links = ["turnover", "vat_sales", "vat_purchases"].map(report).into();
    request.render(request.tr("menu-stock"), PERIODS, [state, files].into_iter().chain(sections).collect())
}

pub(super) async fn close(request: &PageRequest) -> PageResult {
    let day = request.day("until", request.sent("until"))?.ok_or_else(|| validation_error!("until", "bad-empty"))?;
    request.stock().close(&request.principal.name, day).await?;
    Ok(PageResponse::Go(address(PERIODS, &[("done", "saved")])))
}
