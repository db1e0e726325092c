//! Sales: by day, store, till, product, hour, tender, VAT rate, group, cashier, style or brand, read from the sums and
//! never from receipts. "Product" is the released word for one item here, so a product with all its variants is a style.
//!
//! `receipts`, `sales`, `returns`, `net` and `vat` keep their released meaning: all receipts, with tax and money held.
//! Pages show the columns after them instead. A tender has no tax and no net sales, because it pays for a whole receipt.

use std::collections::{BTreeMap, BTreeSet};

use chrono::NaiveDate;
use db::QueryExt;
use db::filter::SqlFilter;
use domain::item::merge::Successors;
use domain::tender::NamedWay;
use domain::tender::TenderKind;
use domain::vat::VatRate;
use link::datasets::read::by_keys;
use messages::v1::business::Directory;
use messages::v1::catalogue::{ITEMS, Item};
use program::directory::read_business;
use sea_orm::sea_query::{Expr, Query, SelectStatement};
use sea_orm::{DatabaseConnection, ExprTrait, FromQueryResult};
use web::contributions::SellerTopic;
use web::report::{
    Report, ReportArguments, ReportBuilder, ReportCell, ReportColumn, ReportError, ReportFuture, ReportResult,
    ReportSpec,
};

use super::rows::within;
use super::sum_columns::{JOINED_NET_SALES, SumsSchema, sum_as};
use super::sums::{NameColumn, SalesSums, days, is_by_items, summed};
use super::{past_sums, trade_spec};
use crate::past_sales::EARLIER_TILL;
use crate::totals::NAMED_WAY;

const BY: [&str; 11] =
    ["day", "store", "till", "product", "hour", "tender", "vat", "group", "cashier", "style", "brand"];

pub const SALES: SalesReport = SalesReport { name: "sales" };
/// Till scripts run this one on a store's own database.
pub const STORE_SALES: SalesReport = SalesReport { name: "store_sales" };

pub struct SalesReport {
    pub name: &'static str,
}

impl Report<DatabaseConnection> for SalesReport {
    fn spec(&self) -> ReportSpec {
        trade_spec(self.name).grouped_by(&BY)
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(database, arguments))
    }
}

async fn read_table(database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
    let by = SALES.spec().grouping(arguments);
    let mut rows = Vec::from_iter(summed(database, arguments, by, NameColumn::Empty).await?);
    if by == "vat" {
        rows.sort_by_key(|(key, _)| rate_of(key));
    }

    let directory = if by == "tender" && !arguments.is_before_upgrade {
        read_business(database).await?
    } else {
        Directory::default()
    };
    let cell = |key: &str| match key.strip_prefix(NAMED_WAY).filter(|_| by == "tender") {
        Some(NamedWay::CARD_BY_HAND) => ReportCell::Word(NamedWay::CARD_BY_HAND.to_owned()),
        Some(way) => ReportCell::Text(directory.way_name(way).to_owned()),
        None => key_cell(by, key),
    };
    let mut report = ReportBuilder::new(&rows).column(ReportColumn::text(by), |(key, _)| cell(key));
    if by == "cashier" {
        report = report.text("operator_name", |(_, sums)| sums.name.clone());
    }
    if by == "style" {
        report = report.text("style_name", |(_, sums)| sums.name.clone());
    }
    // Receipt counts by tender or rate cannot be summed: a receipt may have several of each.
    let counted = ReportColumn::count(if is_by_items(by) { "lines" } else { "receipts" });
    let counted = ReportColumn { summed: !matches!(by, "tender" | "vat"), ..counted };
    report = report.column(counted, |(_, sums)| ReportCell::Count(sums.counted));
    report = report.money("sales", |(_, sums)| sums.sales).summed();
    report = report.money("returns", |(_, sums)| sums.returns).summed();
    report = report.money("net", |(_, sums)| sums.sales - sums.returns).summed();
    if by != "tender" {
        // When grouping by rate the key column is named "vat", so the amount needs another name.
        let name = if by == "vat" { "vat_amount" } else { "vat" };
        report = report.money(name, |(_, sums)| sums.vat).summed();
    }
    Ok(with_net_sales(report, by).table())
}

type SalesColumns<'a> = ReportBuilder<&'a (String, SalesSums)>;

fn with_net_sales<'a>(report: SalesColumns<'a>, by: &str) -> SalesColumns<'a> {
    let net_sales = |report: SalesColumns<'a>, replaced| {
        report.money("net_sales", |(_, sums)| sums.net_sales).summed().in_place_of(replaced)
    };
    let tax = |report: SalesColumns<'a>| report.money("tax", |(_, sums)| sums.vat).summed().in_place_of(&["vat"]);
    match by {
        "tender" => {
            // The rows that offset deposits and debts are no ways to pay.
            let is_tender = |key: &str| {
                key.starts_with(NAMED_WAY)
                    || key == EARLIER_TILL
                    || TenderKind::ALL.iter().any(|tender| tender.name() == key)
            };
            let report = report.money("tips", |(_, sums)| sums.tips).summed().in_place_of(&["sales"]);
            let taken =
                |(key, sums): &&(String, SalesSums)| is_tender(key).then_some(sums.sales - sums.returns + sums.tips);
            report.money("taken", taken).summed().in_place_of(&["net"])
        }
        "vat" => net_sales(report, &["net", "sales", "returns"]),
        _ if is_by_items(by) => {
            let report = report.money("refunded", |(_, sums)| sums.returns).summed().in_place_of(&["returns"]);
            tax(net_sales(report, &["net", "sales"]))
        }
        _ => {
            let mut report =
                report.count("sale_receipts", |(_, sums)| sums.sale_receipts).summed().in_place_of(&["receipts"]);
            let gross = |(_, sums): &&(String, SalesSums)| sums.net_sales + sums.goods_discounts + sums.goods_returns;
            report = report.money("gross_sales", gross).summed().in_place_of(&["sales"]);
            report = report.money("goods_discounts", |(_, sums)| sums.goods_discounts).summed().in_place_of(&["sales"]);
            report = report.money("goods_returns", |(_, sums)| sums.goods_returns).summed().in_place_of(&["returns"]);
            tax(net_sales(report, &["net"]))
        }
    }
}

fn rate_of(key: &str) -> VatRate {
    VatRate::from_number(key.parse().unwrap_or_default())
}

fn key_cell(by: &str, key: &str) -> ReportCell {
    match by {
        "tender" => ReportCell::Word(key.to_owned()),
        "vat" if rate_of(key) == VatRate::None => ReportCell::Word(VatRate::None.to_string()),
        "vat" => ReportCell::Text(rate_of(key).to_string()),
        _ => ReportCell::Text(key.to_owned()),
    }
}

/// The names of sold items.
#[derive(Default)]
pub struct ItemNames {
    pub by_code: BTreeMap<String, String>,
    /// These codes have a page in the catalogue. Tickets, service charges and removed items have none.
    pub with_page: BTreeSet<String>,
}

/// The names of these items in the catalogue, or else on the receipts of the period.
pub async fn names(
    database: &DatabaseConnection,
    arguments: &ReportArguments,
    codes: Vec<String>,
) -> Result<ItemNames, ReportError> {
    let known: BTreeMap<String, Item> =
        by_keys(database, ITEMS, Vec::from_iter(codes.iter().map(String::as_str))).await?;
    let mut names = BTreeMap::new();
    if codes.iter().any(|code| !known.contains_key(code)) {
        let sold = summed(database, arguments, "product", NameColumn::Filled).await?;
        names.extend(sold.into_iter().map(|(code, sold)| (code, sold.name)));
    }
    let with_page = known.keys().cloned().collect();
    names.extend(known.into_iter().map(|(code, item)| (code, item.name)));
    Ok(ItemNames { by_code: names, with_page })
}

/// Returns the newest business day on which anything was sold, here or at an earlier till.
pub async fn newest_day(
    database: &DatabaseConnection,
    arguments: &ReportArguments,
) -> Result<Option<NaiveDate>, ReportError> {
    let own = newest_own_day(database, arguments).await?;
    if arguments.is_before_upgrade {
        return Ok(own);
    }
    Ok(Ord::max(own, past_sums::newest_day(arguments).fetch_value(database).await?))
}

pub(crate) async fn newest_own_day(
    database: &DatabaseConnection,
    arguments: &ReportArguments,
) -> Result<Option<NaiveDate>, ReportError> {
    let newest =
        Query::select().expr(Expr::col("business_day").max()).from("sales_hour").cond_where(within(arguments)).take();
    Ok(newest.fetch_value(database).await?)
}

/// Returns at most `limit` codes of the items that any store has sold or taken back on the business day `since` or later.
pub async fn items_sold_since(
    database: &DatabaseConnection,
    since: NaiveDate,
    limit: u64,
) -> Result<Vec<String>, sea_orm::DbErr> {
    let select = format!("SELECT DISTINCT code FROM sales_item WHERE business_day >= $1 LIMIT {limit}");
    db::sql(select, [since.into()]).fetch_column(database).await
}

/// Joins a table of sums `t` to `sales_store s` by its key. The days of these tables have different affinities in
/// SQLite, which would read all of `t` for each row of `s` without `date`.
pub(super) const SAME_DAY_AND_STORE: &str = "t.business_day = date(s.business_day) AND t.store = s.store";

/// An item's net sales. The amount is in minor units.
#[derive(FromQueryResult)]
pub(crate) struct ItemDaySales {
    pub(crate) business_day: NaiveDate,
    pub(crate) net: i64,
}

/// Returns the days in no order. One without sales of the item may be missing, and one with sales under an earlier code
/// comes several times.
pub(crate) async fn item_days(
    database: &DatabaseConnection,
    arguments: &ReportArguments,
    code: &str,
) -> Result<Vec<ItemDaySales>, ReportError> {
    let mut sold = Vec::new();
    for code in program::items::successors(database).await?.codes_of(code) {
        sold.extend(code_days(database, arguments, code).await?);
    }
    Ok(sold)
}

async fn code_days(
    database: &DatabaseConnection,
    arguments: &ReportArguments,
    code: &str,
) -> Result<Vec<ItemDaySales>, ReportError> {
    let net = format!(
        "CAST(SUM((SELECT {JOINED_NET_SALES} FROM sales_item t WHERE {SAME_DAY_AND_STORE} AND t.code = $1)) AS BIGINT)"
    );
    let chained = days(database, arguments, "product").await?.chained;
    let mut filter = SqlFilter::default();
    filter.bind(code);
    filter.within("business_day", arguments.first_day()..=arguments.last_day());
    filter.among("store", arguments.allowed.only());
    for day in &chained {
        filter.and("business_day <> ?", *day);
    }
    let select = format!(
        "SELECT business_day, COALESCE({net}, 0) AS net FROM sales_store s WHERE {} GROUP BY business_day",
        filter.sql
    );
    let mut sold: Vec<ItemDaySales> = db::sql(select, filter.values).fetch_rows(database).await?;
    let of_chain = chain_sales(chained).column("business_day").and_where(Expr::col("key").eq(code)).take();
    let of_chain: Vec<ItemDaySales> = of_chain.fetch_rows(database).await?;
    sold.extend(of_chain);
    let past = past_sums::item_sales(arguments).column("business_day").and_where(Expr::col("key").eq(code)).take();
    sold.extend(past.fetch_rows::<ItemDaySales>(database).await?);
    Ok(sold)
}

/// Selects `code` and `net` from the chain's sums by item.
pub(super) fn chain_sales(days: Vec<NaiveDate>) -> SelectStatement {
    Query::select()
        .expr(Expr::cust(format!("key AS code, {} AS net", SumsSchema::Current.net_sales())))
        .from("sales_chain")
        .and_where(Expr::col("summed_by").eq("product"))
        .and_where(Expr::col("business_day").is_in(days))
        .take()
}

/// The amount is in minor units.
#[derive(FromQueryResult)]
pub(crate) struct ItemNetSales {
    pub(crate) code: String,
    pub(crate) net: i64,
}

/// Adds up some items over the period. It makes one look-up for each day, store and item.
pub(crate) async fn item_totals(
    database: &DatabaseConnection,
    arguments: &ReportArguments,
    codes: Vec<&str>,
) -> Result<Vec<ItemNetSales>, ReportError> {
    let mut filter = trading_days(arguments);
    let successors = program::items::successors(database).await?;
    let codes = Vec::from_iter(codes.into_iter().flat_map(|code| successors.codes_of(code)));
    let past = past_sums::item_sales(arguments).and_where(Expr::col("key").is_in(codes.iter().copied())).take();
    filter.among("t.code", Some(codes));
    let select = format!(
        "SELECT t.code, CAST(SUM({JOINED_NET_SALES}) AS BIGINT) AS net FROM sales_store s CROSS JOIN sales_item t \
         WHERE {} GROUP BY t.code",
        filter.sql
    );
    let mut sold: Vec<ItemNetSales> = db::sql(select, filter.values).fetch_rows(database).await?;
    sold.extend(past.fetch_rows::<ItemNetSales>(database).await?);
    Ok(under_current_codes(sold, &successors))
}

/// Returns the largest first.
pub(super) fn under_current_codes(sold: Vec<ItemNetSales>, successors: &Successors) -> Vec<ItemNetSales> {
    let mut by_code = BTreeMap::<String, i64>::new();
    for ItemNetSales { code, net } in sold {
        *by_code.entry(code).or_default() += net;
    }
    successors.fold(&mut by_code, |net, more| *net += more);
    let mut sold = Vec::from_iter(by_code.into_iter().map(|(code, net)| ItemNetSales { code, net }));
    sold.sort_by_key(|item| std::cmp::Reverse(item.net));
    sold
}

/// The amounts are in minor units.
#[derive(FromQueryResult)]
pub(crate) struct SellerDay {
    pub(crate) business_day: NaiveDate,
    pub(crate) receipts: i64,
    pub(crate) net: i64,
    pub(crate) returns: i64,
}

pub(crate) async fn seller_days(
    database: &DatabaseConnection,
    arguments: &ReportArguments,
    seller: &SellerTopic,
) -> Result<Vec<SellerDay>, ReportError> {
    let mut filter = trading_days(arguments);
    let table = match seller {
        SellerTopic::Store(store) => {
            filter.and("s.store = ?", store.as_str());
            "sales_store"
        }
        SellerTopic::Till { store, till } => {
            filter.and("s.store = ?", store.as_str());
            filter.and("t.till = ?", i64::from(till.0));
            "sales_hour"
        }
        SellerTopic::Cashier(number) => {
            filter.and("t.operator = ?", number.0.as_str());
            "sales_cashier"
        }
    };
    let sums = [
        sum_as("COALESCE(t.sale_receipts, t.receipts)", "receipts"),
        sum_as("COALESCE(t.goods_returns, t.returns)", "returns"),
        sum_as(JOINED_NET_SALES, "net"),
    ];
    let select = format!(
        "SELECT t.business_day, {} FROM sales_store s CROSS JOIN {table} t WHERE {} GROUP BY t.business_day",
        sums.join(", "),
        filter.sql
    );
    let mut days: Vec<SellerDay> = db::sql(select, filter.values).fetch_rows(database).await?;
    let SellerTopic::Store(store) = seller else { return Ok(days) };
    for past in past_sums::store_days(arguments, store.as_str()).fetch_rows::<SellerDay>(database).await? {
        match days.iter_mut().find(|own| own.business_day == past.business_day) {
            Some(own) => {
                own.receipts += past.receipts;
                own.net += past.net;
                own.returns += past.returns;
            }
            None => days.push(past),
        }
    }
    Ok(days)
}

/// Joins `sales_store s` to a table of sums `t`. Its key begins with the day and the store, so it need not be scanned.
fn trading_days(arguments: &ReportArguments) -> SqlFilter {
    let mut filter = SqlFilter::default();
    filter.and("s.business_day >= ?", arguments.first_day());
    filter.and("s.business_day <= ?", arguments.last_day());
    filter.among("s.store", arguments.allowed.only());
    filter.sql += &format!(" AND {SAME_DAY_AND_STORE}");
    filter
}
