//! Reads the tables of sums by one key. For the whole chain, days that are over come from the chain's own sums.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use futures_util::future::try_join_all;
use link::datasets::read::by_keys;
use messages::v1::catalogue::ITEMS;
use sea_orm::sea_query::{Expr, Query};
use sea_orm::{Condition, ConnectionTrait, DatabaseConnection, DbErr, ExprTrait};
use serde::Deserialize;
use web::rights::StoreScope;

use super::rows::{not_too_many, within};
use super::{ReportArguments, ReportError};

/// A report with more rows than this is of no use to a person, and would fill the memory of a node.
const ROWS_MAX: usize = 200_000;

/// Summing such a day by item takes longer than a page may; see [`ReportArguments::may_lag`].
pub(crate) const LARGE_DAY_RECEIPTS: i64 = 5_000;

/// The values of [`Grouping::columns`].
pub(crate) type SumsRow = (String, String, i64, i64, i64, i64);

#[derive(Clone, Copy)]
pub(crate) struct Grouping {
    pub(crate) by: &'static str,
    pub(crate) table: &'static str,
    /// The columns of the key.
    pub(crate) group: &'static str,
    /// Whether [`crate::summing`] keeps it for the whole chain.
    pub(crate) is_chained: bool,
}

pub(crate) const SHAPES: [Grouping; 9] = [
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

fn sums(columns: [&str; 4]) -> String {
    columns.map(|column| format!("CAST(SUM({column}) AS BIGINT)")).join(", ")
}

impl Grouping {
    /// The key as text, a name, and the four sums of [`SalesSums`].
    pub(crate) fn columns(&self, is_named: bool) -> String {
        let key =
            Vec::from_iter(self.group.split(", ").map(|column| format!("CAST({column} AS TEXT)"))).join(" || '/' || ");
        let is_items = self.table == "sales_item";
        let counted = if is_items { "lines" } else { "receipts" };
        let vat = if self.by == "tender" { "0" } else { "vat" };
        format!(
            "{key}, {}, {}",
            if is_items && is_named { "MAX(name)" } else { "''" },
            sums([counted, "sales", "returns", vat])
        )
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct SalesSums {
    /// Of an item, as on a receipt.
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
    database: &impl ConnectionTrait,
    arguments: &ReportArguments,
    by: &str,
    is_named: bool,
) -> Result<BTreeMap<String, SalesSums>, ReportError> {
    let of = if by == "group" { "product" } else { by };
    let mut shape = *SHAPES.iter().find(|shape| shape.by == of).unwrap_or(&SHAPES[0]);
    if arguments.is_before_upgrade {
        shape = Grouping {
            table: if shape.table == "sales_store" { "sales_hour" } else { shape.table },
            is_chained: false,
            ..shape
        };
    }
    let mut parts = vec![(shape.table, shape.columns(is_named), shape.group, within(arguments))];
    if shape.is_chained {
        let DaySources { chained, others, .. } = days(database, arguments, by).await?;
        let on = |days| Condition::all().add(Expr::col("business_day").is_in(days));
        if !chained.is_empty() {
            let columns = format!(
                "key, {}, {}",
                if is_named { "MAX(name)" } else { "''" },
                sums(["counted", "sales", "returns", "vat"])
            );
            parts.clear();
            parts.extend((!others.is_empty()).then(|| (shape.table, shape.columns(is_named), shape.group, on(others))));
            parts.push(("sales_chain", columns, "key", on(chained).add(Expr::col("summed_by").eq(of))));
        }
    }
    let mut selects = Vec::new();
    for (table, columns, group, condition) in parts {
        let mut select = Query::select();
        select.expr(Expr::cust(columns)).from(table).cond_where(condition).add_group_by([Expr::cust(group)]);
        selects.push(select.limit(ROWS_MAX as u64 + 1).take());
    }
    let mut all = BTreeMap::<String, SalesSums>::new();
    for rows in try_join_all(selects.iter().map(|select| database.query_all(select))).await? {
        for row in not_too_many(rows, ROWS_MAX)? {
            let (key, name, counted, sales, returns, vat): SumsRow = row.try_get_many_by_index()?;
            let key = if by == "hour" { format!("{key:0>2}") } else { key };
            all.entry(key).or_default().add(SalesSums { name, counted, sales, returns, vat });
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
    all.retain(|_, it| [it.counted, it.sales, it.returns] != [0; 3]);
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

/// Empty unless the report is of the whole chain.
pub(crate) async fn days(
    database: &impl ConnectionTrait,
    arguments: &ReportArguments,
    by: &str,
) -> Result<DaySources, DbErr> {
    let mut days = DaySources::default();
    if !arguments.is_whole_chain() {
        return Ok(days);
    }
    let counts = "CAST(SUM(receipts) AS BIGINT), (SELECT receipts FROM sales_chain_day c WHERE c.business_day = sales_store.business_day)";
    let mut select = Query::select();
    select.column("business_day").expr(Expr::cust(counts)).from("sales_store").cond_where(within(arguments));
    let may_lag = arguments.may_lag && matches!(by, "product" | "group");
    for row in database.query_all(select.group_by_col("business_day")).await? {
        let (day, count, stamp): (NaiveDate, i64, Option<i64>) = row.try_get_many_by_index()?;
        match stamp.filter(|stamp| *stamp == count || (may_lag && *stamp >= LARGE_DAY_RECEIPTS)) {
            Some(stamp) => {
                days.chained.push(day);
                days.left_out += count - stamp;
            }
            None => days.others.push(day),
        }
    }
    Ok(days)
}

/// By the group that each item has in the catalogue now; the key is empty for an item without one.
async fn grouped(
    database: &impl ConnectionTrait,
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
