//! The bookkeeper's summary of a period: what was charged, how it was paid, and the tax.

use actix_web::web::Query;
use askama::Template;
use chrono::{Datelike, Days, Months, NaiveDate};
use domain::books::{BookAccount, PostingSide};
use domain::money::Money;
use domain::vat::VatRate;
use futures_util::try_join;
use web::components::{FigureRow, KeyFigure, PageLink, Trend};
use web::forms::Choice;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::places::store_choices;
use web::report::{FILES, ReportArguments, ReportError, percent};
use web::rights::ViewSales;
use web::texts::Localizer;

use super::query::{ReportQuery, link, refused_in};
use super::report_view::SwitchLink;
use super::{TradeState, drill, reports, sales};
use crate::old_days;
use crate::reports::summary::{MoneySummary, SummaryLine, TaxLine, entry_word};

pub(super) const PATH: &str = "/money";

type SummaryPage = Page<ViewSales, TradeState>;

#[derive(Default)]
pub(super) struct AmountRow {
    pub(super) label: String,
    pub(super) note: String,
    pub(super) href: String,
    pub(super) amount: String,
    pub(super) class: &'static str,
}

/// A card with amounts that add up downwards.
#[derive(Template)]
#[template(path = "amounts_card.html")]
pub(super) struct AmountsCard {
    pub(super) title: String,
    pub(super) link: Option<PageLink>,
    pub(super) rows: Vec<AmountRow>,
}

#[derive(Template)]
#[template(path = "summary.html")]
struct SummaryTemplate<'a> {
    l10n: &'a Localizer,
    period: SummaryPeriod,
    periods: Vec<SwitchLink>,
    stores: Vec<Choice>,
    store: &'a str,
    is_incomplete: bool,
    figures: FigureRow<'a>,
    statements: [AmountsCard; 3],
    files: Vec<PageLink>,
}

#[derive(Clone, Copy, PartialEq)]
struct SummaryPeriod {
    from: NaiveDate,
    to: NaiveDate,
}

impl SummaryPeriod {
    fn month_until(to: NaiveDate) -> SummaryPeriod {
        SummaryPeriod { from: to - Days::new(to.day0().into()), to }
    }

    /// A month is compared with the same days of the month before, and any other period with as many days before it.
    fn before(self) -> Option<SummaryPeriod> {
        let to = self.from.pred_opt()?;
        if self != SummaryPeriod::month_until(self.to) {
            return Some(SummaryPeriod { from: to.checked_sub_signed(self.to - self.from)?, to });
        }
        let is_whole = self.to.succ_opt()?.day() == 1;
        Some(SummaryPeriod::month_until(if is_whole { to } else { self.to.checked_sub_months(Months::new(1))? }))
    }

    fn of(self, stores: &ReportArguments) -> ReportArguments {
        ReportArguments { from: Some(self.from), to: Some(self.to), ..stores.clone() }
    }
}

pub(super) async fn page(page: SummaryPage, query: Query<ReportQuery>) -> HttpResult {
    let l10n = &page.l10n;
    query.check(&page.principal, |error| refused_in(l10n, error))?;
    let asked = query.arguments(&page.principal);
    let today = page.today(&asked);
    let to = asked.to.unwrap_or(today);
    let period = SummaryPeriod { from: asked.from.unwrap_or(SummaryPeriod::month_until(to).from), to };
    if period.from > to {
        return Err(refused_in(l10n, ReportError::DaysTurnedRound { from: period.from, to }));
    }

    let arguments = period.of(&asked);
    let earlier = period.before().unwrap_or(period).of(&asked);
    let reading = try_join!(
        MoneySummary::read(&page.reader, &arguments),
        MoneySummary::read(&page.reader, &earlier),
        old_days::are_waiting(&page.reader)
    );
    let (summary, before, is_incomplete) = reading.map_err(HttpError::internal)?;

    let directory = page.site.directory();
    let store = arguments.store.as_deref().unwrap_or_default();
    let codes = directory.store_codes().filter(|code| page.principal.stores.has(code));
    let export = format!("{}/export", reports::path("summary"));
    let view = SummaryView { page: &page, summary: &summary, arguments: &arguments };
    let body = SummaryTemplate {
        l10n,
        period,
        periods: usual_periods(l10n, today, period, &asked),
        stores: store_choices(&directory, codes, &[store]),
        store,
        is_incomplete,
        figures: FigureRow { figures: &view.figures(&before) },
        statements: [view.charged(), view.paid(), view.taxes()],
        files: FILES
            .map(|(label, format)| PageLink::new(label.to_owned(), link(&export, &arguments, Some(format))))
            .into(),
    };
    page.render_console(&page.tr("summary-menu"), PATH, None, &body)
}

fn usual_periods(
    l10n: &Localizer,
    today: NaiveDate,
    shown: SummaryPeriod,
    stores: &ReportArguments,
) -> Vec<SwitchLink> {
    let this_month = SummaryPeriod::month_until(today);
    let one_day = |day| SummaryPeriod { from: day, to: day };
    let periods = [
        ("period-today", one_day(today)),
        ("period-yesterday", one_day(today - Days::new(1))),
        ("period-month", this_month),
        ("period-last-month", SummaryPeriod::month_until(this_month.from - Days::new(1))),
    ];
    // On the first of a month, today and the month are the same days.
    let shown_label = periods.iter().find(|(_, period)| *period == shown).map(|(label, _)| *label);
    let switch = |(label, period): (&str, SummaryPeriod)| SwitchLink {
        label: l10n.tr(label),
        href: link(PATH, &period.of(stores), None),
        here: Some(label) == shown_label,
    };
    periods.map(switch).into()
}

struct SummaryView<'a> {
    page: &'a SummaryPage,
    summary: &'a MoneySummary,
    arguments: &'a ReportArguments,
}

impl SummaryView<'_> {
    fn figures(&self, before: &MoneySummary) -> Vec<KeyFigure> {
        let SummaryView { page, summary, .. } = self;
        let trend = Trend::between(&page.l10n, before.net_sales().minor(), summary.net_sales().minor());
        let compared = trend.as_ref().map(|_| page.tr("summary-compared")).unwrap_or_default();
        let by_card = summary.total(PostingSide::Paid, |account| account.is_money() && account != BookAccount::Cash);
        let share = percent(by_card.minor(), summary.money_taken().minor());
        let cashless =
            share.map(|share| page.l10n.tr_with("summary-cashless", [("share", page.l10n.percent(share).into())]));
        let tax = summary.total(PostingSide::Charged, |account| account == BookAccount::Tax);
        vec![
            KeyFigure {
                trend,
                ..KeyFigure::new(page.tr("column-net-sales"), page.amount(summary.net_sales())).note(compared)
            },
            KeyFigure::new(page.tr("summary-money-taken"), page.amount(summary.money_taken()))
                .note(cashless.unwrap_or_default()),
            KeyFigure::new(page.l10n.word("charged_tax"), page.amount(tax)),
        ]
    }

    fn charged(&self) -> AmountsCard {
        let rows = self.rows(PostingSide::Charged, BookAccount::is_net_sales, "column-net-sales");
        AmountsCard { title: self.page.tr("summary-charged"), link: Some(self.sales_by("day")), rows }
    }

    fn paid(&self) -> AmountsCard {
        let rows = self.rows(PostingSide::Paid, BookAccount::is_money, "summary-money-taken");
        AmountsCard { title: self.page.tr("summary-paid"), link: Some(self.sales_by("tender")), rows }
    }

    fn sales_by(&self, by: &str) -> PageLink {
        let arguments = ReportArguments { by: Some(by.to_owned()), ..self.arguments.clone() };
        PageLink::new(self.page.tr(&format!("summary-by-{by}")), link(sales::PATH, &arguments, None))
    }

    /// The accounts that are `is_first` stand above their subtotal.
    fn rows(&self, side: PostingSide, is_first: fn(BookAccount) -> bool, subtotal: &str) -> Vec<AmountRow> {
        let lines = |wanted| self.summary.lines(side).filter(move |line| is_first(line.account) == wanted);
        let mut rows = Vec::from_iter(lines(true).map(|line| self.row(side, &line)));
        rows.push(self.sum(subtotal, self.summary.total(side, is_first), "subtotal"));
        rows.extend(lines(false).map(|line| self.row(side, &line)));
        rows.push(self.sum("total", self.summary.total(side, |_| true), "total"));
        rows
    }

    fn row(&self, side: PostingSide, line: &SummaryLine) -> AmountRow {
        let word = entry_word(side, line.account);
        let searched = |name, value: &str| drill::receipts(self.arguments, vec![(name, value.to_owned())]);
        let href = match (side, line.account) {
            (PostingSide::Charged, BookAccount::Sales) => searched("kind", "sale"),
            (PostingSide::Charged, BookAccount::Returns) => searched("kind", "return"),
            (PostingSide::Paid, BookAccount::Cash | BookAccount::Card | BookAccount::Qr) => {
                searched("tender", line.account.name())
            }
            (PostingSide::Paid, BookAccount::GiftCards) => searched("tender", "gift"),
            (PostingSide::Paid, BookAccount::Customers) => searched("tender", "credit"),
            _ => String::new(),
        };
        AmountRow {
            label: self.page.l10n.word(&word),
            note: self.page.l10n.find(&format!("summary-note-{}", word.replace('_', "-"))).unwrap_or_default(),
            href,
            amount: self.page.amount(line.amount),
            class: "",
        }
    }

    fn sum(&self, label: &str, amount: Money, class: &'static str) -> AmountRow {
        AmountRow { label: self.page.tr(label), amount: self.page.amount(amount), class, ..AmountRow::default() }
    }

    fn taxes(&self) -> AmountsCard {
        let l10n = &self.page.l10n;
        let row = |tax: &TaxLine<'_>| {
            let label = if tax.rate == VatRate::None {
                l10n.word("untaxed")
            } else {
                format!("{} {} %", tax.name, l10n.number(&tax.rate.to_string()))
            };
            let note = l10n.tr_with("summary-tax-on", [("base", self.page.amount(tax.turnover).into())]);
            AmountRow { label, note, amount: self.page.amount(tax.amount), ..AmountRow::default() }
        };
        let unnamed = l10n.word("unnamed_tax");
        let taxes = self.summary.taxes(&unnamed);
        let total = self.sum("total", taxes.iter().map(|tax| tax.amount).sum(), "total");
        AmountsCard {
            title: l10n.word("charged_tax"),
            link: Some(PageLink::new(l10n.tr("summary-taxes"), link(&reports::path("taxes"), self.arguments, None))),
            rows: taxes.iter().map(row).chain([total]).collect(),
        }
    }
}
