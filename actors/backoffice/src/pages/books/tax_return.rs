//! The figures of a tax return, and the taxes that they are made of.

use actix_web::web::Query;
use askama::Template;
use domain::books::BookAccount;
use domain::country::{ReturnBox, ReturnFigure};
use domain::money::Money;
use domain::vat::VatRate;
use domain::word::word_of;
use futures_util::try_join;
use sea_orm::DbErr;
use web::components::PageLink;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::rights::ViewSales;
use web::texts::Localizer;

use super::cards::{AmountRow, AmountsCard};
use super::chosen_period::{BookPeriod, DayRange, PeriodControls};
use super::{BooksPage, BooksState, account, summary};
use crate::books::AccountKey;
use crate::books::tax_return::TaxReturn;
use crate::pages::query::ReportQuery;
use crate::pages::{drill, reports};
use crate::reports::past_sums;
use crate::reports::summary::{MoneySummary, TaxLine};

pub(super) const PATH: &str = "/money/tax";

#[derive(Template)]
#[template(path = "tax_return.html")]
struct TaxReturnTemplate<'a> {
    l10n: &'a Localizer,
    days: String,
    /// It says what an earlier till has sold in the period.
    earlier_till: Option<String>,
    controls: PeriodControls,
    boxes: AmountsCard,
    details: AmountsCard,
}

pub(super) struct ReturnSums {
    pub(super) receipts: MoneySummary,
    pub(super) figures: TaxReturn,
}

pub(super) async fn read(page: &BooksPage, period: &BookPeriod) -> Result<ReturnSums, DbErr> {
    let arguments = &period.arguments;
    let (receipts, moves) =
        try_join!(MoneySummary::read(&page.database.reader, arguments), page.books().moves(arguments))?;
    let country = page.site.directory().country();
    Ok(ReturnSums { figures: TaxReturn::new(country, &receipts, &moves), receipts })
}

pub(super) async fn page(page: Page<ViewSales, BooksState>, query: Query<ReportQuery>) -> HttpResult {
    let page = &page.erase_right();
    let period = &BookPeriod::read(page, &query)?;
    let ReturnSums { receipts, figures } = read(page, period).await.map_err(HttpError::internal)?;
    let this_month = DayRange::month_until(period.today);
    let months = page.site.directory().country().and_then(|country| country.tax.return_months);
    let period_until =
        |to| months.map_or(DayRange::quarter_until(to), |months| DayRange::months_until(months.get(), to));
    let this_period = period_until(period.today);
    let usual = [
        ("period-month", this_month),
        ("period-last-month", DayRange::month_until(this_month.day_before())),
        (if months.is_some() { "period-return" } else { "period-quarter" }, this_period),
        (
            if months.is_some() { "period-last-return" } else { "period-last-quarter" },
            period_until(this_period.day_before()),
        ),
    ];
    let mut rows = Vec::from_iter(figures.boxes.iter().map(|each| box_row(page, period, &figures, each)));
    rows.extend(figures.other_taxes.iter().map(|(name, tax)| AmountRow {
        label: page.l10n.tr_with("return-other-tax", [("name", name.as_str().into())]),
        note: page.tr("return-other-tax-note"),
        href: period.link(&reports::path("taxes")),
        amount: page.amount(*tax),
        class: "",
    }));
    let past = past_sums::totals(&page.database.reader, &period.arguments).await.map_err(HttpError::internal)?;
    let amount = |minor| page.amount(Money::from_minor(minor)).into();
    let sums = [("sales", amount(past.net_sales)), ("tax", amount(past.vat))];
    let body = TaxReturnTemplate {
        earlier_till: (past.receipts > 0).then(|| page.l10n.tr_with("return-earlier-till", sums)),
        l10n: &page.l10n,
        days: period.days.text(&page.l10n),
        controls: period.controls(page, PATH, &usual),
        boxes: AmountsCard { title: page.tr("return-figures"), link: None, rows },
        details: AmountsCard {
            title: page.tr("return-by-rate"),
            link: Some(PageLink::new(page.tr("summary-taxes"), period.link(&reports::path("taxes")))),
            rows: rate_rows(page, period, &receipts, &figures),
        },
    };
    page.render_console(&page.tr("return-menu"), PATH, None, &body)
}

pub(super) struct ShownFigure {
    pub(super) label: String,
    pub(super) amount: Money,
}

/// Forms take a repayment without its sign.
pub(super) fn shown(page: &BooksPage, figures: &TaxReturn, figure: ReturnFigure) -> ShownFigure {
    let amount = figures.amount(figure);
    if figure == ReturnFigure::TaxToPay && amount.is_negative() {
        return ShownFigure { label: page.tr("return-tax-to-reclaim"), amount: -amount };
    }
    ShownFigure { label: page.tr(&format!("return-{}", word_of(&figure).replace('_', "-"))), amount }
}

fn box_row(page: &BooksPage, period: &BookPeriod, figures: &TaxReturn, each: &ReturnBox) -> AmountRow {
    let href = match each.figure {
        ReturnFigure::TaxOnSales => period.link(&reports::path("taxes")),
        ReturnFigure::SalesWithoutTax | ReturnFigure::SalesWithTax => period.link(summary::PATH),
        ReturnFigure::TaxToPay => String::new(),
        ReturnFigure::TaxOnPurchases => account::address(period, &AccountKey::new(BookAccount::PurchaseTax, "")),
        _ => period.link(&reports::path("stock_vat_purchases")),
    };
    let number = [("number", each.number.as_str().into())];
    let ShownFigure { label, amount } = shown(page, figures, each.figure);
    AmountRow {
        label,
        note: if each.number.is_empty() { String::new() } else { page.l10n.tr_with("return-box", number) },
        href,
        amount: page.amount(amount),
        class: if each.figure == ReturnFigure::TaxToPay { "subtotal" } else { "" },
    }
}

fn rate_rows(page: &BooksPage, period: &BookPeriod, receipts: &MoneySummary, figures: &TaxReturn) -> Vec<AmountRow> {
    let l10n = &page.l10n;
    let on = |base: Money| l10n.tr_with("summary-tax-on", [("base", page.amount(base).into())]);
    let rate_row = |tax: &TaxLine<'_>| {
        let is_per_unit = tax.rate.millionths() == 0 && !tax.amount.is_zero();
        let label = match tax.rate {
            VatRate::None => l10n.word("untaxed"),
            _ if is_per_unit => tax.name.to_owned(),
            rate => format!("{} {} %", tax.name, l10n.number(&rate.to_string())),
        };
        let exempt = l10n.tr_with("return-exempt", [("amount", page.amount(tax.exempt).into())]);
        let note = if tax.exempt.is_zero() { on(tax.base) } else { format!("{}, {exempt}", on(tax.base)) };
        let note = if is_per_unit { String::new() } else { note };
        let href =
            drill::receipts(&period.arguments, vec![("kind", "closed".to_owned()), ("vat", tax.rate.to_string())]);
        AmountRow { label, note, href, amount: page.amount(tax.amount), class: "" }
    };
    let other_row = |label: &str, account, base, tax: Money| {
        let href = account::address(period, &AccountKey::new(account, ""));
        let row = AmountRow { label: page.tr(label), note: on(base), href, amount: page.amount(tax), class: "" };
        (!tax.is_zero()).then_some(row)
    };

    let unnamed = l10n.word("unnamed_tax");
    let mut rows = Vec::from_iter(receipts.taxes(&unnamed).iter().map(rate_row));
    let TaxReturn { deposits, purchases, .. } = figures;
    rows.extend(other_row("return-on-deposits", BookAccount::TaxOnAdvances, deposits.base, deposits.tax));
    if figures.reclaims_purchases() {
        rows.extend(other_row("return-on-purchases", BookAccount::PurchaseTax, purchases.base, -purchases.tax));
    }
    rows
}

/// The summary shows this card.
pub(super) fn short_card(
    page: &BooksPage,
    period: &BookPeriod,
    receipts: &MoneySummary,
    figures: &TaxReturn,
) -> AmountsCard {
    let mut rows = rate_rows(page, period, receipts, figures);
    let ShownFigure { label, amount } = shown(page, figures, ReturnFigure::TaxToPay);
    let names = page.site.directory().country().map(|country| country.tax.return_taxes.join("/")).unwrap_or_default();
    rows.push(AmountRow { label, note: names, amount: page.amount(amount), class: "total", ..AmountRow::default() });
    AmountsCard {
        title: page.tr("summary-tax"),
        link: Some(PageLink::new(page.tr("return-menu"), period.link(PATH))),
        rows,
    }
}
