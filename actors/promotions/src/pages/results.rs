//! What a promotion has sold, its printed coupons, and why one receipt cost what it did.

use std::ops::Range;

use actix_web::web::{Path, Query};
use chrono::NaiveDate;
use domain::money::Money;
use domain::promotion::{Promotion, coupon};
use domain::validation::{ValidationError, check_range};
use serde::Deserialize;
use web::components::KeyFigure;
use web::forms::lenient::Lenient;
use web::forms::{FieldKind, Form};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, ROWS_SHOWN, Section};
use web::report::{ReportBuilder, export};
use web::rights::{ChangeCatalogue, ViewSales};
use web::table::{Table, TableOf};
use web::texts::Localizer;

use super::{EXPLAIN, EditorPage, PROMOTIONS, field, refusal, render, typed};
use crate::book::PromotionBook;
use crate::explain;
use crate::reports::results::{PromotionSales, best_stores, latest_days};

/// One file holds at most this many coupons.
const RUN_MAX: u32 = 100_000;

#[derive(Deserialize)]
pub(super) struct CouponRunQuery {
    first: String,
    /// It says how many coupons are printed.
    run: String,
    format: String,
}

impl CouponRunQuery {
    fn serials(&self) -> Result<Range<u64>, ValidationError> {
        let first = typed::whole("first", &self.first)?.unwrap_or(1);
        check_range("first", first, 1..=coupon::PRINTED_MAX - RUN_MAX)?;
        let count = typed::whole("run", &self.run)?.unwrap_or(1);
        check_range("run", count, 1..=RUN_MAX)?;
        Ok(u64::from(first)..u64::from(first + count))
    }
}

#[derive(Deserialize)]
pub(super) struct ExplainQuery {
    receipt: String,
}

pub(super) struct PromotionResults {
    pub(super) figures: Vec<KeyFigure>,
    pub(super) sections: Vec<Section>,
}

pub(super) async fn read(
    page: &Page<impl Sized, PromotionBook>,
    promotion: &Promotion,
) -> Result<PromotionResults, HttpError> {
    let l10n = &page.l10n;
    let reader = &page.database.reader;
    let days = latest_days(reader, promotion.id, ROWS_SHOWN).await.map_err(HttpError::internal)?;
    let Some(latest) = days.first() else {
        let sections = vec![Section::new(l10n.tr("results")).note(l10n.tr("results-none"))];
        return Ok(PromotionResults { figures: Vec::new(), sections });
    };
    let by_day = TableOf::new(l10n.tr("results"), &days).text(l10n.tr("column-day"), |row| {
        row.label.parse::<NaiveDate>().map_or_else(|_| row.label.clone(), |day| l10n.day(day))
    });
    let mut summary = Section::of(with_sums(l10n, by_day)).note(l10n.tr("results-note"));
    let figures = vec![
        KeyFigure::new(l10n.tr("column-receipts"), l10n.count(latest.total_receipts)),
        KeyFigure::new(l10n.tr("column-sales"), page.amount(Money::from_minor(latest.total_sales))),
        KeyFigure::new(l10n.tr("column-given"), page.amount(Money::from_minor(latest.total_given))),
    ];
    let report = format!("/reports/promotion_results?by=day&promotion={}", promotion.id);
    summary.links.push((l10n.tr("results-report"), report));

    let stores = best_stores(reader, promotion.id, ROWS_SHOWN).await.map_err(HttpError::internal)?;
    let directory = page.directory();
    let by_store = TableOf::new(l10n.tr("results-stores"), &stores)
        .text(l10n.tr("column-store"), |row| directory.store_name(&row.label).to_owned());
    Ok(PromotionResults { figures, sections: vec![summary, Section::of(with_sums(l10n, by_store))] })
}

fn with_sums(l10n: &Localizer, table: TableOf<&PromotionSales>) -> Table {
    table
        .number(l10n.tr("column-receipts"), |row| l10n.count(row.receipts))
        .number(l10n.tr("column-sales"), |row| l10n.money(Money::from_minor(row.sales)))
        .number(l10n.tr("column-given"), |row| l10n.money(Money::from_minor(row.given)))
        .or(String::new())
}

pub(super) fn coupon_section(page: &Page<impl Sized, PromotionBook>, promotion: &Promotion) -> Option<Section> {
    if !promotion.asks("coupon") || !page.may(ChangeCatalogue) {
        return None;
    }

    let l10n = &page.l10n;
    let fields =
        vec![field(l10n, "first", FieldKind::Whole).with("1"), field(l10n, "run", FieldKind::Whole).with("1000")];
    let mut section = Section::new(l10n.tr("coupons")).note(l10n.tr("coupons-note"));
    let action = format!("{PROMOTIONS}/{}/coupons", promotion.id);
    section.forms.push(Form::get(action, fields, l10n.tr("coupons-download")));
    Some(section)
}

/// The default is a workbook, since Excel would round the codes of a CSV file to fifteen digits.
pub(super) async fn coupons(page: EditorPage, id: Path<u32>, query: Query<Lenient<CouponRunQuery>>) -> HttpResult {
    let l10n = &page.l10n;
    let promotion = page.get::<Promotion>(*id).await.map_err(|error| refusal(l10n, error))?.record;
    let rows = ReportBuilder::new(query.serials().map_err(|invalid| refusal(l10n, invalid))?);
    let table = rows.count("number", |serial| *serial).text("code", |serial| coupon::code(&promotion, *serial)).table();
    let format = if query.format.is_empty() { "xlsx" } else { &query.format };
    export::respond_off_thread("coupons", format.to_owned(), table).await
}

pub(super) async fn explain(page: Page<ViewSales, PromotionBook>, query: Query<Lenient<ExplainQuery>>) -> HttpResult {
    let l10n = &page.l10n;
    let number = query.receipt.as_str();
    let mut flash = Flash::default();
    let mut section = Section::new(l10n.tr("tab-explain"));
    match explain::find(&page.database.reader, number).await.map_err(HttpError::internal)? {
        Some(receipt) => {
            section.note = l10n.moment(receipt.at.naive_local());
            let table = explain::of_receipt(l10n, receipt);
            section = section.table(l10n, &table, "", |_| None).totals(l10n, &table);
        }
        None if number.is_empty() => {}
        None => flash.refusal = Some(HttpError::not_found(l10n.tr_with("no-receipt", [("given", number.into())]))),
    }

    section.filter =
        Some(Form::get(EXPLAIN, vec![field(l10n, "receipt", FieldKind::Search).with(number)], l10n.tr("show")));
    render(&page, &l10n.tr("tab-promotions"), EXPLAIN, flash, vec![section])
}
