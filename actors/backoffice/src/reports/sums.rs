//! Reads the tables of sums by one key. For the whole chain, days that are over come from the chain's own sums, and
//! the items of other days from the index of receipts.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use db::{Executor, QueryExt};
use domain::item::AMOUNT_CODE_PREFIX;
use domain::item::TICKET_CODE;
use futures_util::future::try_join_all;
use program::staff::StaffMember;
use sea_orm::sea_query::{Expr, Query, SelectStatement};
use sea_orm::{Condition, DatabaseConnection, DatabaseTransaction, DbErr, ExprTrait, FromQueryResult};
use web::report::{ReportArguments, ReportError, not_too_many};
use web::rights::StoreScope;

use super::by_person::by_person;
use super::rows::within;
use super::sum_columns::{SumsSchema, sum_as};
use super::{indexed_items, past_sums};

/// A report with more rows than this is of no use to a person, and would fill the memory of a node.
const ROWS_MAX: usize = 200_000;
/// This many items of the catalogue are decoded at once.
const ITEMS_AT_ONCE: usize = 2_000;

/// The stores' sums of a smaller day are as quick to add up as its index is to read.
const INDEXED_DAY_RECEIPTS: i64 = 200;
/// The home page ranks the items of such a day by the chain's last sums; see [`ReportArguments::may_lag`].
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

/// Says whether sums by item come with the items' names.
#[derive(Clone, Copy)]
pub(crate) enum NameColumn {
    Filled,
    Empty,
}

/// Returns the columns of a [`SalesSumsRow`]. What a table does not have is zero.
fn sums_columns(table: &str, key: &str, names: NameColumn, schema: SumsSchema) -> String {
    let has_names = matches!((names, table), (NameColumn::Filled, "sales_item" | "sales_chain"));
    let name = if has_names { "MAX(name)" } else { "''" };
    let counted = match table {
        "sales_item" => "lines",
        "sales_chain" => "counted",
        _ => "receipts",
    };
    let is_tenders = table == "sales_tender";
    let is_by_seller = !matches!(table, "sales_item" | "sales_vat" | "sales_tender");
    let or_zero = |is_kept: bool, column: String| if is_kept { column } else { "0".to_owned() };
    let sums = [
        sum_as(counted, "counted"),
        sum_as("sales", "sales"),
        sum_as("returns", "returns"),
        sum_as(if is_tenders { "0" } else { "vat" }, "vat"),
        sum_as(&or_zero(!is_tenders, schema.net_sales()), "net_sales"),
        sum_as(&or_zero(is_by_seller, schema.column("sale_receipts", counted)), "sale_receipts"),
        sum_as(&or_zero(is_by_seller, schema.column("goods_discounts", "0")), "goods_discounts"),
        sum_as(&or_zero(is_by_seller, schema.column("goods_returns", "returns")), "goods_returns"),
        sum_as(&or_zero(is_tenders || table == "sales_chain", schema.column("tips", "0")), "tips"),
    ];
    format!("{key} AS key, {name} AS name, {}", sums.join(", "))
}

/// Tells whether a grouping has no sums of its own, and is added up from those by item.
fn joins_items(by: &str) -> bool {
    matches!(by, "group" | "style" | "brand")
}

pub(crate) fn is_by_items(by: &str) -> bool {
    by == "product" || joins_items(by)
}

impl Grouping {
    fn find(by: &str, arguments: &ReportArguments) -> Grouping {
        let by = if joins_items(by) { "product" } else { by };
        let grouping = *GROUPINGS.iter().find(|grouping| grouping.by == by).unwrap_or(&GROUPINGS[0]);
        if !arguments.is_before_upgrade {
            return grouping;
        }
        let table = if grouping.table == "sales_store" { "sales_hour" } else { grouping.table };
        Grouping { table, is_chained: false, ..grouping }
    }

    /// Returns the columns of a [`SalesSumsRow`].
    pub(crate) fn columns(&self, names: NameColumn, schema: SumsSchema) -> String {
        let key =
            Vec::from_iter(self.group.split(", ").map(|column| format!("CAST({column} AS TEXT)"))).join(" || '/' || ");
        sums_columns(self.table, &key, names, schema)
    }
}

#[derive(Clone, Debug, Default, FromQueryResult)]
pub(crate) struct SalesSums {
    /// A cashier's name, or an item's as it is on a receipt.
    pub(crate) name: String,
    /// Receipts, or lines of items.
    pub(crate) counted: i64,
    /// These two have tax and money held in them.
    pub(crate) sales: i64,
    pub(crate) returns: i64,
    pub(crate) vat: i64,
    pub(crate) net_sales: i64,
    /// Only the sums by day, store, till, hour and cashier have these three.
    pub(crate) sale_receipts: i64,
    pub(crate) goods_discounts: i64,
    pub(crate) goods_returns: i64,
    /// Only the sums by tender have them.
    pub(crate) tips: i64,
}

impl SalesSums {
    pub(super) fn add(&mut self, mut other: SalesSums) {
        self.name = Ord::max(std::mem::take(&mut other.name), std::mem::take(&mut self.name));
        self.add_times(&other, 1);
    }

    fn add_times(&mut self, other: &SalesSums, times: i64) {
        self.counted += times * other.counted;
        self.sales += times * other.sales;
        self.returns += times * other.returns;
        self.vat += times * other.vat;
        self.net_sales += times * other.net_sales;
        self.sale_receipts += times * other.sale_receipts;
        self.goods_discounts += times * other.goods_discounts;
        self.goods_returns += times * other.goods_returns;
        self.tips += times * other.tips;
    }
}

/// Hours are two digits, and rates are the numbers that they are stored as.
pub(crate) async fn summed(
    database: &DatabaseConnection,
    arguments: &ReportArguments,
    by: &str,
    names: NameColumn,
) -> Result<BTreeMap<String, SalesSums>, ReportError> {
    if is_by_items(by) {
        let snapshot = db::database::snapshot(database).await?;
        let all = summed_in(&snapshot, arguments, by, names).await?;
        snapshot.commit().await?;
        return Ok(all);
    }
    if by != "cashier" {
        return summed_by_key(database, arguments, by, names).await;
    }
    let by_number = |part| async move { Ok(Vec::from_iter(summed_by_key(database, &part, by, names).await?)) };
    let of_person = |(person, parts): (StaffMember, Vec<SalesSums>)| {
        let mut sums = SalesSums { name: person.name.clone(), ..SalesSums::default() };
        parts.iter().for_each(|part| sums.add_times(part, 1));
        (person.key(), sums)
    };
    Ok(by_person(database, arguments, by_number).await?.into_iter().map(of_person).collect())
}

async fn summed_by_key(
    database: &DatabaseConnection,
    arguments: &ReportArguments,
    by: &str,
    names: NameColumn,
) -> Result<BTreeMap<String, SalesSums>, ReportError> {
    // Outside a snapshot the queries run side by side.
    let selects = sums_queries(arguments, by, names, sources_of(database, arguments, by).await?);
    let mut all = BTreeMap::new();
    for rows in try_join_all(selects.into_iter().map(|select| select.fetch_rows(database))).await? {
        add_rows(&mut all, rows, by)?;
    }
    Ok(all)
}

async fn summed_in(
    snapshot: &DatabaseTransaction,
    arguments: &ReportArguments,
    by: &str,
    names: NameColumn,
) -> Result<BTreeMap<String, SalesSums>, ReportError> {
    let mut sources = sources_of(snapshot, arguments, by).await?;
    let mut all = BTreeMap::new();
    for day in &sources.indexed {
        if let Some(rows) = indexed_items::of_day(snapshot, *day, names).await? {
            sources.others.retain(|other| other != day);
            add_rows(&mut all, rows, by)?;
        }
    }
    for select in sums_queries(arguments, by, names, sources) {
        add_rows(&mut all, select.fetch_rows(snapshot).await?, by)?;
    }
    program::items::successors(snapshot).await?.fold(&mut all, |sums, former| {
        let name = std::mem::take(&mut sums.name);
        sums.add(former);
        if !name.is_empty() {
            sums.name = name;
        }
    });
    let history = program::items::group_history(snapshot).await?;
    let of_amounts = Vec::from_iter(all.extract_if(.., |code, _| code.starts_with(AMOUNT_CODE_PREFIX)));
    for (code, mut sums) in of_amounts {
        let group = history.current(&code[AMOUNT_CODE_PREFIX.len()..]);
        if sums.name == code[AMOUNT_CODE_PREFIX.len()..] {
            sums.name.clone_from(&group);
        }
        all.entry(format!("{AMOUNT_CODE_PREFIX}{group}")).or_default().add(sums);
    }
    // Each ticket is named after its seat, and none of those names fits their sum.
    if let Some(tickets) = all.get_mut(TICKET_CODE) {
        tickets.name.clear();
    }
    Ok(if joins_items(by) { joined(snapshot, all, by).await? } else { all })
}

fn add_rows(all: &mut BTreeMap<String, SalesSums>, rows: Vec<SalesSumsRow>, by: &str) -> Result<(), ReportError> {
    let entry = |SalesSumsRow { key, sums }| (if by == "hour" { format!("{key:0>2}") } else { key }, sums);
    let entries = not_too_many(rows, ROWS_MAX)?.into_iter().map(entry);
    if all.is_empty() {
        // The keys of one query are distinct, and a map is built much faster than it is filled.
        *all = entries.collect();
    } else {
        for (key, sums) in entries {
            all.entry(key).or_default().add(sums);
        }
    }
    Ok(())
}

async fn sources_of(database: &dyn Executor, arguments: &ReportArguments, by: &str) -> Result<DaySources, DbErr> {
    if Grouping::find(by, arguments).is_chained {
        days(database, arguments, by).await
    } else {
        Ok(DaySources::default())
    }
}

/// Returns a query on the stores' sums and one on the chain's, as far as any days are read from them, and one on those
/// of an earlier till.
fn sums_queries(arguments: &ReportArguments, by: &str, names: NameColumn, sources: DaySources) -> Vec<SelectStatement> {
    let grouping = Grouping::find(by, arguments);
    let schema = SumsSchema::of(arguments);
    let of_stores = |condition| select_sums(grouping.table, grouping.columns(names, schema), grouping.group, condition);
    let past = past_sums::grouped(arguments, grouping.by).map(|mut select| select.limit(ROWS_MAX as u64 + 1).take());
    if sources.chained.is_empty() && sources.indexed.is_empty() {
        return [of_stores(within(arguments))].into_iter().chain(past).collect();
    }

    let on_days = |days| Condition::all().add(Expr::col("business_day").is_in(days));
    let mut selects = Vec::new();
    if !sources.others.is_empty() {
        selects.push(of_stores(on_days(sources.others)));
    }
    if !sources.chained.is_empty() {
        let condition = on_days(sources.chained).add(Expr::col("summed_by").eq(grouping.by));
        selects.push(select_sums("sales_chain", sums_columns("sales_chain", "key", names, schema), "key", condition));
    }
    selects.extend(past);
    selects
}

fn select_sums(table: &'static str, columns: String, group: &'static str, condition: Condition) -> SelectStatement {
    let mut select = Query::select();
    select.expr(Expr::cust(columns)).from(table).cond_where(condition).add_group_by([Expr::cust(group)]);
    select.limit(ROWS_MAX as u64 + 1).take()
}

/// Like [`summed`] for the whole chain without these stores, which is much quicker than adding up all the others.
pub(crate) async fn summed_without(
    database: &DatabaseConnection,
    arguments: &ReportArguments,
    stores: StoreScope,
    by: &str,
    names: NameColumn,
) -> Result<BTreeMap<String, SalesSums>, ReportError> {
    // Both sums must be of one moment.
    let snapshot = db::database::snapshot(database).await?;
    let exact = ReportArguments { may_lag: false, ..arguments.clone() };
    let mut all = summed_in(&snapshot, &exact, by, names).await?;
    if !stores.0.is_empty() {
        let excluded = ReportArguments { allowed: stores, ..exact };
        for (key, sums) in summed_in(&snapshot, &excluded, by, NameColumn::Empty).await? {
            all.entry(key).or_default().add_times(&sums, -1);
        }
    }
    snapshot.commit().await?;
    all.retain(|_, sums| sums.counted != 0 || sums.sales != 0 || sums.returns != 0);
    Ok(all)
}

#[derive(Default)]
pub(crate) struct DaySources {
    /// These days are read from the chain's sums.
    pub(crate) chained: Vec<NaiveDate>,
    pub(crate) others: Vec<NaiveDate>,
    /// These of the others are worth looking up in the index of receipts.
    indexed: Vec<NaiveDate>,
    /// The chain's sums were made from this many receipts.
    pub(crate) chained_receipts: i64,
}

impl DaySources {
    pub(crate) fn are_all_chained(&self) -> bool {
        self.others.is_empty() && !self.chained.is_empty()
    }
}

/// `stamp` is the number of receipts that the day had when the chain's sums were made.
#[derive(FromQueryResult)]
struct DayCount {
    business_day: NaiveDate,
    counted: i64,
    stamp: Option<i64>,
}

/// Finds where the sums of each day are. The result is empty unless the report is of the whole chain.
pub(crate) async fn days(database: &dyn Executor, arguments: &ReportArguments, by: &str) -> Result<DaySources, DbErr> {
    let mut days = DaySources::default();
    if !arguments.is_whole_chain() {
        return Ok(days);
    }

    let counts = "CAST(SUM(receipts) AS BIGINT) AS counted, \
                  (SELECT receipts FROM sales_chain_day c WHERE c.business_day = sales_store.business_day) AS stamp";
    let mut select = Query::select();
    select.column("business_day").expr(Expr::cust(counts)).from("sales_store").cond_where(within(arguments));
    let may_lag = arguments.may_lag && is_by_items(by);
    select.group_by_col("business_day");

    for DayCount { business_day, counted, stamp } in select.fetch_rows(database).await? {
        match stamp.filter(|stamp| *stamp == counted || (may_lag && *stamp >= LARGE_DAY_RECEIPTS)) {
            Some(stamp) => {
                days.chained.push(business_day);
                days.chained_receipts += stamp;
            }
            None => {
                days.others.push(business_day);
                if is_by_items(by) && counted >= INDEXED_DAY_RECEIPTS {
                    days.indexed.push(business_day);
                }
            }
        }
    }
    Ok(days)
}

/// Adds up items by the group, the brand or the product that each has in the catalogue now. The key is empty for an item
/// without a group or a brand, and an item that is no variant is a style of its own.
async fn joined(
    database: &dyn Executor,
    items: BTreeMap<String, SalesSums>,
    by: &str,
) -> Result<BTreeMap<String, SalesSums>, DbErr> {
    let mut joined = BTreeMap::<String, SalesSums>::new();
    let mut rest = items.into_iter().peekable();
    while rest.peek().is_some() {
        let part = Vec::from_iter(rest.by_ref().take(ITEMS_AT_ONCE));
        let codes = Vec::from_iter(part.iter().map(|(code, _)| code.as_str()));
        let mut known = program::items::with_archived(database, &codes).await?;
        for (code, mut sold) in part {
            let item = known.remove(&code);
            let key = match by {
                "group" => {
                    let of_amount = code.strip_prefix(AMOUNT_CODE_PREFIX).map(str::to_owned);
                    item.and_then(|item| item.group).or(of_amount).unwrap_or_default()
                }
                "brand" => item.and_then(|item| item.brand).unwrap_or_default(),
                _ => {
                    sold.name = item.as_ref().map_or(sold.name, |item| item.product_name().to_owned());
                    item.and_then(|item| item.variant_of).unwrap_or(code)
                }
            };
            joined.entry(key).or_default().add(sold);
        }
    }
    Ok(joined)
}
