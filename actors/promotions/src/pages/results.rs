//! What a promotion has sold, its printed coupons, and why one receipt cost what it did.

use actix_web::web::{Path, Query};
use chrono::NaiveDate;
use domain::promotion::{Promotion, coupon};
use domain::validation::check_range;
use web::forms::{FieldKind, Form, FormData, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, ROWS_SHOWN, Section};
use web::report::{Report, ReportArguments, ReportBuilder, ReportCell, ReportTable, export};
use web::rights::{Right, ViewSales};

use super::editor::field;
use super::{EXPLAIN, EditorPage, PROMOTIONS, refusal, render, typed};
use crate::book::PromotionBook;
use crate::explain;
use crate::reports::results::{PROMOTION, PromotionResultsReport};

/// Coupons in one file.
const RUN_MAX: u32 = 100_000;

async fn results_by(book: &PromotionBook, promotion: &Promotion, by: &str) -> Result<ReportTable, HttpError> {
    let more = [(PROMOTION.name.to_owned(), promotion.id.to_string())].into();
    let arguments = ReportArguments { by: Some(by.to_owned()), more, ..ReportArguments::default() };
    PromotionResultsReport.run(&book.database.reader, &arguments).await.map_err(HttpError::internal)
}

pub(super) async fn sections(
    page: &Page<impl Sized, PromotionBook>,
    promotion: &Promotion,
) -> Result<Vec<Section>, HttpError> {
    let l10n = &page.l10n;

    let mut all = Section::new(l10n.tr("results")).note(l10n.tr("results-note"));
    let mut days = results_by(page, promotion, "day").await?;
    if days.rows.is_empty() {
        return Ok(vec![all.note(l10n.tr("results-none"))]);
    }
    let totals = days.columns.iter().zip(days.totals());
    all.facts = totals.filter_map(|(column, total)| Some((column.title(l10n), total?.display(l10n)))).collect();
    all.links
        .push((l10n.tr("results-report"), format!("/reports/promotion_results?by=day&promotion={}", promotion.id)));

    let mut stores = results_by(page, promotion, "store").await?;
    stores.rows.truncate(ROWS_SHOWN);
    days.rows.truncate(ROWS_SHOWN);
    for row in &mut days.rows {
        if let Ok(day) = row[0].to_string().parse::<NaiveDate>() {
            row[0] = ReportCell::Text(l10n.day(day));
        }
    }
    Ok(vec![
        all.table(l10n, &days, "", |_| None),
        Section::new(l10n.tr("results-stores")).table(l10n, &stores.with_names(&page.directory()), "", |_| None),
    ])
}

pub(super) fn coupon_section(page: &Page<impl Sized, PromotionBook>, promotion: &Promotion) -> Option<Section> {
    let l10n = &page.l10n;
    let fields =
        vec![field(l10n, "first", FieldKind::Whole).with("1"), field(l10n, "run", FieldKind::Whole).with("1000")];
    let mut section = Section::new(l10n.tr("coupons")).note(l10n.tr("coupons-note"));
    section.forms.push(Form::get(
        format!("{PROMOTIONS}/{}/coupons", promotion.id),
        fields,
        l10n.tr("coupons-download"),
    ));
    (promotion.asks("coupon") && page.may(Right::ChangeCatalogue)).then_some(section)
}

/// A workbook, since Excel would round the codes of a CSV file to fifteen digits.
pub(super) async fn coupons(page: EditorPage, id: Path<u32>, query: Query<FormData>) -> HttpResult {
    let l10n = &page.l10n;
    let (promotion, _) = page.get::<Promotion>(*id).await.map_err(|error| refusal(l10n, error))?;
    let number = |name, max| {
        let number = typed::whole(name, text(&query, name))?.unwrap_or(1);
        check_range(name, number, 1..=max).map(|()| u64::from(number))
    };
    let run =
        number("first", coupon::PRINTED_MAX - RUN_MAX).and_then(|first| Ok(first..first + number("run", RUN_MAX)?));
    let rows = ReportBuilder::new(run.map_err(|invalid| refusal(l10n, invalid))?);
    let table = rows.count("number", |serial| *serial).text("code", |serial| coupon::code(&promotion, *serial)).table();
    let format = Some(text(&query, "format")).filter(|format| !format.is_empty()).unwrap_or("xlsx");
    export::respond_off_thread("coupons", format.to_owned(), table).await
}

pub(super) async fn explain(page: Page<ViewSales, PromotionBook>, query: Query<FormData>) -> HttpResult {
    let l10n = &page.l10n;
    let asked = text(&query, "receipt");
    let mut flash = Flash::default();
    let mut section = Section::new(l10n.tr("tab-explain"));
    match explain::find(&page.database.reader, asked).await.map_err(HttpError::internal)? {
        Some(receipt) => {
            section.note = typed::display_moment(l10n, receipt.at.naive_local());
            let table = explain::of_receipt(l10n, receipt);
            section = section.table(l10n, &table, "", |_| None).totals(l10n, &table);
        }
        None if asked.is_empty() => {}
        None => flash.refusal = Some(HttpError::not_found(l10n.tr_with("no-receipt", [("given", asked.into())]))),
    }
    section.filter =
        Some(Form::get(EXPLAIN, vec![field(l10n, "receipt", FieldKind::Search).with(asked)], l10n.tr("show")));
    render(&page, &l10n.tr("tab-promotions"), EXPLAIN, flash, vec![section])
}
