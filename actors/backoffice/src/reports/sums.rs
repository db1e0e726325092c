//! Reads the tables of sums by one key. For the whole chain, days that are over come from the chain's own sums.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use db::{Executor, QueryExt};
use futures_util::future::try_join_all;
use link::datasets::read::by_keys;
use messages::v1::catalogue::ITEMS;
use sea_orm::sea_query::{Expr, Query};
use sea_orm::{Condition, DatabaseConnection, DbErr, ExprTrait, FromQueryResult};
use serde::Deserialize;
use web::report::{ReportArguments, ReportError, not_too_many};
use web::rights::StoreScope;

use super::rows::within;

/// A report with more rows than this is of no use to a person, and would fill the memory of a node.
const ROWS_MAX: usize = 200_000;

/// Summing such a day by item takes longer than a page may; see [`ReportArguments::may_lag`].
pub(crate) const LARGE_DAY_RECEIPTS: i64 = 5_000;

/// The values of [`Grouping::columns`].
#[derive(FromQueryResult)]
pub(crate) struct SalesSumsRow {
    pub(crate) key: String,
    #[sea_orm(nested)]
    pub(crate) sums: SalesSums,
}

#[derive(Clone, Copy)]
pub(crate) struct Grouping {
    pub(crate) by: &'static str,
    pub(crate) table: &'static str,
    /// The columns of the key.
    pub(crate) group: &'static str,
    /// Whether [`crate::summing`] keeps it for the whole chain.
    pub(crate) is_chained: bool,
}

pub(crate) const GROUPINGS: [Grouping; 9] = [
    Grouping { by: "day", table: "sales_store", group: "business_day", is_chained: false },
    Grouping { by: "store", table: "sales_store", group: "store", is_chained: false },
    Grouping { by: "till", table: "sales_hour", group: "store, till", is_chained: true },
    Grouping { by: "product", table: "sales_item", group: "code", is_chained: true },
    Grouping { by: "hour", table: "sales_hour", group: "hour", is_chained: true },
    Grouping { by: "day_hour", table: "sales_hour", group: "business_day, hour", is_chained: true },
    Grouping { by: "tender", table: "sales_tender", group: "tender", is_chained: true },
    Grouping { by: "vat", table: "sales_vat", group: "rate", is_chained: true },
    Grouping { by: "cashier", table: "sales_cashier", group: "operator", is_chained: false },
];

/// The columns of a [`SalesSumsRow`]. The arguments are the expressions that differ between tables.
fn sums_columns(key: &str, name: &str, counted: &str, vat: &str) -> String {
    format!(
        "{key} AS key, {name} AS name, CAST(SUM({counted}) AS BIGINT) AS counted, CAST(SUM(sales) AS BIGINT) AS sales, \
         CAST(SUM(returns) AS BIGINT) AS returns, CAST(SUM({vat}) AS BIGINT) AS vat"
    )
}

impl Grouping {
    /// The key as text, a name, and the four sums of [`SalesSums`].
    pub(crate) fn columns(&self, is_named: bool) -> String {
        let key =
            Vec::from_iter(self.group.split(", ").map(|column| format!("CAST({column} AS TEXT)"))).join(" || '/' || ");
        let is_items = self.table == "sales_item";
        let counted = if is_items { "lines" } else { "receipts" };
        let vat = if self.by == "tender" { "0" } else { "vat" };
        let name = if is_items && is_named { "MAX(name)" } else { "''" };
        sums_columns(&key, name, counted, vat)
    }
}

#[derive(Clone, Debug, Default, FromQueryResult)]
pub(crate) struct SalesSums {
    /// An item's name, as it is on a receipt.
    pub(crate) name: String,
    /// Receipts, or lines of items.
    pub(crate) counted: i64,
    pub(crate) sales: i64,
    pub(crate) returns: i64,
    pub(crate) vat: i64,
}

impl SalesSums {
    fn add(&mut self, other: SalesSums) {
        self.name = Ord::max(other.name, std::mem::take(&mut self.name));
        self.counted += other.counted;
        self.sales += other.sales;
        self.returns += other.returns;
        self.vat += other.vat;
    }
}

/// Hours are two digits, and rates are the numbers that they are stored as. Without `is_named`, names are empty.
pub(crate) async fn summed(
    database: &dyn Executor,
    arguments: &ReportArguments,
    by: &str,
    is_named: bool,
) -> Result<BTreeMap<String, SalesSums>, ReportError> {
    let of = if by == "group" { "product" } else { by };
    let mut grouping = *GROUPINGS.iter().find(|grouping| grouping.by == of).unwrap_or(&GROUPINGS[0]);
    if arguments.is_before_upgrade {
        grouping = Grouping {
            table: if grouping.table == "sales_store" { "sales_hour" } else { grouping.table },
            is_chained: false,
            ..grouping
        };
    }
    let mut parts = vec![(grouping.table, grouping.columns(is_named), grouping.group, within(arguments))];
    if grouping.is_chained {
        let DaySources { chained, others, .. } = days(database, arguments, by).await?;
        let on = |days| Condition::all().add(Expr::col("business_day").is_in(days));
        if !chained.is_empty() {
            let columns = sums_columns("key", if is_named { "MAX(name)" } else { "''" }, "counted", "vat");
            parts.clear();
            parts.extend(
                (!others.is_empty()).then(|| (grouping.table, grouping.columns(is_named), grouping.group, on(others))),
            );
            parts.push(("sales_chain", columns, "key", on(chained).add(Expr::col("summed_by").eq(of))));
        }
    }
    let mut selects = Vec::new();
    for (table, columns, group, condition) in parts {
        let mut select = Query::select();
        select.expr(Expr::cust(columns)).from(table).cond_where(condition).add_group_by([Expr::cust(group)]);
        selects.push(select.limit(ROWS_MAX as u64 + 1).take().fetch_rows(database));
    }
    let mut all = BTreeMap::<String, SalesSums>::new();
    for rows in try_join_all(selects).await? {
        let entry = |SalesSumsRow { key, sums }| (if by == "hour" { format!("{key:0>2}") } else { key }, sums);
        let entries = not_too_many(rows, ROWS_MAX)?.into_iter().map(entry);
        if all.is_empty() {
            // The keys of one query are distinct, and a map is built much faster than it is filled.
            all = entries.collect();
        } else {
            entries.for_each(|(key, sums)| all.entry(key).or_default().add(sums));
        }
    }
    Ok(if by == "group" { grouped(database, all).await? } else { all })
}

/// Like [`summed`] for the whole chain without these stores, which is much quicker than adding up all the others.
pub(crate) async fn summed_without(
    database: &DatabaseConnection,
    arguments: &ReportArguments,
    stores: StoreScope,
    by: &str,
    is_named: bool,
) -> Result<BTreeMap<String, SalesSums>, ReportError> {
    // Both sums must be of one moment.
    let snapshot = db::database::snapshot(database).await?;
    let exact = ReportArguments { may_lag: false, ..arguments.clone() };
    let mut all = summed(&snapshot, &exact, by, is_named).await?;
    if !stores.0.is_empty() {
        for (key, SalesSums { counted, sales, returns, vat, .. }) in
            summed(&snapshot, &ReportArguments { allowed: stores, ..exact }, by, false).await?
        {
            all.entry(key).or_default().add(SalesSums {
                name: String::new(),
                counted: -counted,
                sales: -sales,
                returns: -returns,
                vat: -vat,
            });
        }
    }
    snapshot.commit().await?;
    all.retain(|_, sums| [sums.counted, sums.sales, sums.returns] != [0; 3]);
    Ok(all)
}

#[derive(Default)]
pub(crate) struct DaySources {
    /// Those that are read from the chain's sums.
    chained: Vec<NaiveDate>,
    others: Vec<NaiveDate>,
    /// Receipts that have arrived since these sums were made.
    pub(crate) left_out: i64,
}

/// `stamp` is the number of receipts that the day had when the chain's sums were made.
#[derive(FromQueryResult)]
struct DayCount {
    business_day: NaiveDate,
    counted: i64,
    stamp: Option<i64>,
}

/// Empty unless the report is of the whole chain.
pub(crate) async fn days(database: &dyn Executor, arguments: &ReportArguments, by: &str) -> Result<DaySources, DbErr> {
    let mut days = DaySources::default();
    if !arguments.is_whole_chain() {
        return Ok(days);
    }
    let counts = "CAST(SUM(receipts) AS BIGINT) AS counted, \
                  (SELECT receipts FROM sales_chain_day c WHERE c.business_day = sales_store.business_day) AS stamp";
    let mut select = Query::select();
    select.column("business_day").expr(Expr::cust(counts)).from("sales_store").cond_where(within(arguments));
    let may_lag = arguments.may_lag && matches!(by, "product" | "group");
    select.group_by_col("business_day");
    for DayCount { business_day, counted, stamp } in select.fetch_rows(database).await? {
        match stamp.filter(|stamp| *stamp == counted || (may_lag && *stamp >= LARGE_DAY_RECEIPTS)) {
            Some(stamp) => {
                days.chained.push(business_day);
                days.left_out += counted - stamp;
            }
            None => days.others.push(business_day),
        }
    }
    Ok(days)
}

/// By the group that each item has in the catalogue now; the key is empty for an item without one.
async fn grouped(
    database: &dyn Executor,
    items: BTreeMap<String, SalesSums>,
) -> Result<BTreeMap<String, SalesSums>, DbErr> {
    #[derive(Deserialize)]
    struct Grouped {
        group: Option<String>,
    }
    let mut known: BTreeMap<String, Grouped> =
        by_keys(database, ITEMS, Vec::from_iter(items.keys().map(String::as_str))).await?;
    let mut groups = BTreeMap::<String, SalesSums>::new();
    for (code, sold) in items {
        groups.entry(known.remove(&code).and_then(|item| item.group).unwrap_or_default()).or_default().add(sold);
    }
    Ok(groups)
}
