//! The bookkeeper's summary of a period: what was charged, how it was paid, the tax, and the balances.

use std::time::Duration;

use actix_web::web::Query;
use askama::Template;
use chrono::Days;
use domain::books::{AccountClass, BookAccount, BookMove, PostingSide};
use domain::country::ReturnFigure;
use domain::money::Money;
use futures_util::try_join;
use sea_orm::DbErr;
use web::components::{FigureRow, KeyFigure, PageLink, Trend};
use web::forms::Choice;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::report::{ReportArguments, percent};
use web::rights::ViewSales;
use web::texts::Localizer;

use super::cards::{AmountRow, AmountsCard};
use super::chosen_period::{BookPeriod, DayRange, PeriodControls};
use super::closing::{self, PeriodCheck};
use super::{BooksPage, BooksState, account, account_name, journal, tax_return};
use crate::books::period::{Balances, BookReader};
use crate::books::tax_return::TaxReturn;
use crate::books::{AccountKey, late, range_of};
use crate::old_days;
use crate::pages::query::{ReportQuery, link};
use crate::pages::{drill, sales};
use crate::reports::summary::{MoneySummary, SummaryLine, entry_word};
use crate::rights::KeepBooks;

pub(crate) const PATH: &str = "/money";
/// The stock of a large chain is kept by item, and may take too long for a page.
const MOVES_DEADLINE: Duration = Duration::from_secs(5);

#[derive(Template)]
#[template(path = "summary.html")]
struct SummaryTemplate<'a> {
    l10n: &'a Localizer,
    period: &'a BookPeriod,
    controls: PeriodControls,
    is_closed: bool,
    close: Option<PageLink>,
    notices: Vec<PageLink>,
    figures: FigureRow<'a>,
    statements: [AmountsCard; 3],
    balances: Vec<BalanceGroup>,
    debts: Option<(String, String)>,
    checks: Vec<PeriodCheck>,
    formats: Vec<Choice>,
    links: Vec<(String, String)>,
}

struct BalanceGroup {
    title: String,
    rows: Vec<BalanceRow>,
}

struct BalanceRow {
    link: PageLink,
    opening: String,
    added: String,
    cleared: String,
    closing: String,
}

/// The books have this besides the sums of receipts.
#[derive(Default)]
struct OtherSums {
    moves: Vec<BookMove>,
    balances: Balances,
    sales_without_cost: Money,
}

async fn read_others(page: &BooksPage, period: &BookPeriod, summary: &MoneySummary) -> Result<OtherSums, DbErr> {
    let books = page.books();
    let range = range_of(&period.arguments);
    let is_whole_chain = period.arguments.is_whole_chain();
    let opening =
        async { if is_whole_chain { books.opening_balances(period.days.from).await.map(Some) } else { Ok(None) } };
    let (moves, sales_without_cost, opening) =
        try_join!(books.moves(&period.arguments), books.stock.sales_without_cost(&range), opening)?;
    let balances = opening.map(|opening| BookReader::with_period(opening, summary, &moves)).unwrap_or_default();
    Ok(OtherSums { moves, balances, sales_without_cost })
}

pub(super) async fn page(page: Page<ViewSales, BooksState>, query: Query<ReportQuery>) -> HttpResult {
    let page = &page.erase_right();
    let reader = &page.database.reader;
    let period = &BookPeriod::read(page, &query)?;
    let earlier = period.days.before().unwrap_or(period.days).of(&period.arguments);
    let range = range_of(&period.arguments);
    let reading = try_join!(
        MoneySummary::read(reader, &period.arguments),
        MoneySummary::read(reader, &earlier),
        old_days::are_waiting(reader),
        program::books::closed_until(reader),
        late::has_any(reader, &range)
    );
    let (summary, before, is_incomplete, closed, has_late) = reading.map_err(HttpError::internal)?;
    let others = tokio::time::timeout(MOVES_DEADLINE, read_others(page, period, &summary)).await;
    let others = others.ok().and_then(|read| read.inspect_err(|error| tracing::warn!(%error, "no balances")).ok());

    let mut notices = Vec::new();
    notices.extend(is_incomplete.then(|| PageLink::new(page.tr("summary-incomplete"), "")));
    notices.extend(others.is_none().then(|| PageLink::new(page.tr("summary-too-large"), "")));
    let late_address = if page.leads_to(closing::PATH) { closing::PATH } else { "" };
    notices.extend(has_late.then(|| PageLink::new(page.tr("summary-late"), late_address)));

    let is_closed = closed.is_some_and(|closed| period.days.to <= closed);
    let can_close =
        !is_closed && period.days.to < period.today && period.arguments.is_whole_chain() && page.may(KeepBooks);
    let checks = if can_close { closing::checks(page, period.days.to).await? } else { Vec::new() };
    let OtherSums { moves, balances, sales_without_cost } = others.unwrap_or_default();
    let uncosted = page.l10n.tr_with("summary-uncosted", [("amount", page.amount(sales_without_cost).into())]);
    notices.extend(sales_without_cost.is_positive().then(|| PageLink::new(uncosted, "")));
    let tax = TaxReturn::new(page.site.directory().country(), &summary, &moves);
    let view = SummaryView { page, period, summary: &summary };
    let body = SummaryTemplate {
        l10n: &page.l10n,
        period,
        controls: period.controls(page, PATH, &usual_periods(period)),
        is_closed,
        close: can_close.then(|| PageLink::new(page.tr("closing-begin"), closing::address(period.days.to))),
        notices,
        figures: FigureRow { figures: &view.figures(&before, &moves, &tax) },
        statements: [view.charged(), view.paid(&moves), tax_return::short_card(page, period, &summary, &tax)],
        balances: view.balances(&balances),
        debts: page.link("summary-debts", "/money/owed".to_owned()),
        checks,
        formats: journal::formats(&page.l10n),
        links: [
            page.link("codes-title", "/money/accounts".to_owned()),
            page.link("closing-title", closing::PATH.to_owned()),
        ]
        .into_iter()
        .flatten()
        .collect(),
    };
    page.render_console(&page.tr("summary-menu"), PATH, None, &body)
}

fn usual_periods(period: &BookPeriod) -> [(&'static str, DayRange); 4] {
    let this_month = DayRange::month_until(period.today);
    let one_day = |day| DayRange { from: day, to: day };
    [
        ("period-today", one_day(period.today)),
        ("period-yesterday", one_day(period.today - Days::new(1))),
        ("period-month", this_month),
        ("period-last-month", DayRange::month_until(this_month.day_before())),
    ]
}

struct SummaryView<'a> {
    page: &'a BooksPage,
    period: &'a BookPeriod,
    summary: &'a MoneySummary,
}

impl SummaryView<'_> {
    fn share_note(&self, key: &str, part: Money, whole: Money) -> String {
        let l10n = &self.page.l10n;
        let share = percent(part.minor(), whole.minor());
        share.map(|share| l10n.tr_with(key, [("share", l10n.percent(share).into())])).unwrap_or_default()
    }

    fn figures(&self, before: &MoneySummary, moves: &[BookMove], tax: &TaxReturn) -> Vec<KeyFigure> {
        let SummaryView { page, summary, .. } = self;
        let figure = |label: &str, amount: Money, note| KeyFigure::new(page.tr(label), page.amount(amount)).note(note);
        let net_sales = summary.net_sales();
        let trend = Trend::between(&page.l10n, before.net_sales().minor(), net_sales.minor());
        let compared = trend.as_ref().map(|_| page.tr("summary-compared")).unwrap_or_default();
        let mut figures = vec![KeyFigure { trend, ..figure("column-net-sales", net_sales, compared) }];

        let cost: Money = moves.iter().map(|moved| moved.change_of(BookAccount::CostOfSales)).sum();
        if !cost.is_zero() {
            let profit = net_sales - cost;
            figures.push(figure("summary-profit", profit, self.share_note("summary-of-sales", profit, net_sales)));
        }
        let taken = summary.money_taken();
        let cashless = summary.total(PostingSide::Paid, |account| {
            matches!(account, BookAccount::Card | BookAccount::Qr | BookAccount::Online)
        });
        figures.push(figure("summary-money-taken", taken, self.share_note("summary-cashless", cashless, taken)));
        let note = if tax.reclaims_purchases() { page.tr("summary-after-purchases") } else { String::new() };
        let due = tax_return::shown(page, tax, ReturnFigure::TaxToPay);
        figures.push(KeyFigure::new(due.label, page.amount(due.amount)).note(note));
        figures
    }

    fn charged(&self) -> AmountsCard {
        let rows = self.rows(PostingSide::Charged, BookAccount::is_net_sales, "column-net-sales");
        AmountsCard { title: self.page.tr("summary-charged"), link: Some(self.sales_by("day")), rows }
    }

    fn paid(&self, moves: &[BookMove]) -> AmountsCard {
        let mut rows = self.rows(PostingSide::Paid, BookAccount::is_money, "summary-money-taken");
        let outside: Money = moves.iter().map(|moved| moved.change_of(BookAccount::Outside)).sum();
        if !outside.is_zero() {
            let href = account::address(self.period, &AccountKey::new(BookAccount::Outside, ""));
            let note = self.page.tr("summary-outside-note");
            rows.push(AmountRow { note, href, ..self.sum("summary-outside", outside, "") });
        }
        let lost: Money = moves.iter().map(|moved| moved.change_of(BookAccount::OverShort)).sum();
        if !lost.is_zero() {
            let key = AccountKey::new(BookAccount::OverShort, "");
            let href = account::address(self.period, &key);
            rows.push(AmountRow {
                label: account_name(self.page, &key),
                amount: self.page.amount(-lost),
                href,
                ..AmountRow::default()
            });
        }
        AmountsCard { title: self.page.tr("summary-paid"), link: Some(self.sales_by("tender")), rows }
    }

    fn sales_by(&self, by: &str) -> PageLink {
        let arguments = ReportArguments { by: Some(by.to_owned()), ..self.period.arguments.clone() };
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
        let key = AccountKey::new(line.account, &line.way);
        AmountRow {
            label: if line.way.is_empty() { self.page.l10n.word(&word) } else { account_name(self.page, &key) },
            note: self.page.l10n.find(&format!("summary-note-{}", word.replace('_', "-"))).unwrap_or_default(),
            href: drill::receipts(&self.period.arguments, account::receipt_filter(&key)),
            amount: self.page.amount(line.amount),
            class: "",
        }
    }

    fn sum(&self, label: &str, amount: Money, class: &'static str) -> AmountRow {
        AmountRow { label: self.page.tr(label), amount: self.page.amount(amount), class, ..AmountRow::default() }
    }

    fn balances(&self, balances: &Balances) -> Vec<BalanceGroup> {
        let page = self.page;
        let group = |(title, class): (&str, AccountClass)| {
            let of_class = balances.iter().filter(|(key, _)| key.account.class() == class);
            let rows = of_class.map(|(key, balance)| BalanceRow {
                link: PageLink::new(account_name(page, key), account::address(self.period, key)),
                opening: page.amount(balance.opening),
                added: if balance.added.is_zero() { String::new() } else { format!("+{}", page.amount(balance.added)) },
                cleared: if balance.cleared.is_zero() { String::new() } else { page.amount(balance.cleared) },
                closing: page.amount(balance.closing()),
            });
            BalanceGroup { title: page.tr(title), rows: rows.collect() }
        };
        let groups =
            [("summary-you-owe", AccountClass::Liabilities), ("summary-you-have", AccountClass::Assets)].map(group);
        groups.into_iter().filter(|group| !group.rows.is_empty()).collect()
    }
}
