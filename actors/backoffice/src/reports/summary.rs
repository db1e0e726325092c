//! What was charged in a period and how it was paid, from the sums of postings. Both sides have the same total.

use db::QueryExt;
use domain::books::{BookAccount, PostingSide};
use domain::money::Money;
use domain::vat::VatRate;
use domain::word::word_of;
use sea_orm::sea_query::{Expr, Query};
use sea_orm::{DatabaseConnection, DbErr, FromQueryResult};
use strum::VariantArray;
use web::report::{Report, ReportArguments, ReportBuilder, ReportFuture, ReportResult, ReportSpec};

use super::rows::within;
use super::sum_columns::sum_as;
use super::trade_spec;
use crate::totals::postings::{PostingKey, PostingSums};

#[derive(FromQueryResult)]
struct PeriodRow {
    #[sea_orm(nested)]
    key: PostingKey,
    #[sea_orm(nested)]
    sums: PostingSums,
}

pub(crate) struct MoneySummary {
    rows: Vec<PeriodRow>,
}

pub(crate) struct SummaryLine {
    pub(crate) account: BookAccount,
    pub(crate) amount: Money,
}

pub(crate) struct TaxLine<'a> {
    pub(crate) name: &'a str,
    pub(crate) rate: VatRate,
    pub(crate) turnover: Money,
    pub(crate) amount: Money,
}

impl MoneySummary {
    pub(crate) async fn read(database: &DatabaseConnection, period: &ReportArguments) -> Result<MoneySummary, DbErr> {
        let key = ["side", "account", "name", "rate"];
        let sums = ["receipts", "amount", "base", "held", "exempt"].map(|name| Expr::cust(sum_as(name, name)));
        let mut select = Query::select();
        select.columns(key).exprs(sums).from("posting_sum").cond_where(within(period)).group_by_columns(key);
        Ok(MoneySummary { rows: select.fetch_rows(database).await? })
    }

    /// Lists the accounts of one side that have moved. What was charged or paid is above zero.
    pub(crate) fn lines(&self, side: PostingSide) -> impl Iterator<Item = SummaryLine> {
        let line = move |&account: &BookAccount| {
            let rows =
                self.rows.iter().filter(|row| row.key.side == word_of(&side) && row.key.account == account.name());
            let debit = Money::from_minor(rows.map(|row| row.sums.amount).sum());
            SummaryLine { account, amount: if side == PostingSide::Paid { debit } else { -debit } }
        };
        BookAccount::VARIANTS.iter().map(line).filter(|line| !line.amount.is_zero())
    }

    pub(crate) fn total(&self, side: PostingSide, is_counted: impl Fn(BookAccount) -> bool) -> Money {
        self.lines(side).filter(|line| is_counted(line.account)).map(|line| line.amount).sum()
    }

    pub(crate) fn net_sales(&self) -> Money {
        self.total(PostingSide::Charged, BookAccount::is_net_sales)
    }

    pub(crate) fn money_taken(&self) -> Money {
        self.total(PostingSide::Paid, BookAccount::is_money)
    }

    /// The highest rate of each tax comes first, and goods without tax last. A tax without a name is `unnamed`.
    pub(crate) fn taxes<'a>(&'a self, unnamed: &'a str) -> Vec<TaxLine<'a>> {
        let mut taxes: Vec<TaxLine<'a>> = Vec::new();
        for PeriodRow { key, sums } in self.rows.iter().filter(|row| row.key.account == BookAccount::Tax.name()) {
            let turnover = Money::from_minor(sums.base - sums.held);
            let amount = Money::from_minor(-sums.amount);
            let name = if key.name.is_empty() { unnamed } else { &key.name };
            let rate = VatRate::from_number(key.rate);
            if let Some(same) = taxes.iter_mut().find(|tax| tax.name == name && tax.rate == rate) {
                same.turnover += turnover;
                same.amount += amount;
            } else {
                taxes.push(TaxLine { name, rate, turnover, amount });
            }
        }
        taxes.retain(|tax| !tax.turnover.is_zero() || !tax.amount.is_zero());
        taxes.sort_by_key(|tax| (tax.rate == VatRate::None, tax.name, std::cmp::Reverse(tax.rate)));
        taxes
    }
}

/// Returns the word by which a summary knows this line, such as "paid_gift_cards".
pub(crate) fn entry_word(side: PostingSide, account: BookAccount) -> String {
    format!("{}_{}", word_of(&side), account.name())
}

pub struct SummaryReport;

impl Report<DatabaseConnection> for SummaryReport {
    fn spec(&self) -> ReportSpec {
        trade_spec("summary")
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(database, arguments))
    }
}

async fn read_table(database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
    let summary = MoneySummary::read(database, arguments).await?;
    let lines = PostingSide::VARIANTS.iter().flat_map(|side| summary.lines(*side).map(|line| (*side, line)));
    let on = |wanted| move |(side, line): &(PostingSide, SummaryLine)| (*side == wanted).then_some(line.amount.minor());
    let rows = ReportBuilder::new(lines).word("entry", |(side, line)| entry_word(*side, line.account));
    Ok(rows.money("charged", on(PostingSide::Charged)).summed().money("paid", on(PostingSide::Paid)).summed().table())
}
