//! Shows what each cashier did that may hide a loss, beside what they sold. The largest voids come first.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use db::QueryExt;
use futures_util::try_join;
use sea_orm::sea_query::{Expr, Query, SelectStatement};
use sea_orm::{DatabaseConnection, FromQueryResult};
use web::report::{
    Report, ReportArguments, ReportBuilder, ReportError, ReportFuture, ReportResult, ReportSpec, not_too_many,
};

use super::by_person::by_person;
use super::rows::{DOCUMENTS_MAX, within};
use super::sum_columns::{SumsSchema, sum_as};
use super::trade_spec;

#[derive(Default, FromQueryResult)]
struct CashierSales {
    receipts: i64,
    net: i64,
    net_sales: i64,
    discounts: i64,
    returned_discounts: i64,
    without_receipt: i64,
}

#[derive(Default, FromQueryResult)]
struct VoidSums {
    lines: i64,
    amount: i64,
}

#[derive(FromQueryResult)]
struct SalesRow {
    operator: String,
    #[sea_orm(nested)]
    sums: CashierSales,
}

#[derive(FromQueryResult)]
struct VoidsRow {
    operator: String,
    #[sea_orm(nested)]
    sums: VoidSums,
}

#[derive(FromQueryResult)]
struct DrawerRow {
    operator: String,
    openings: i64,
}

#[derive(Default)]
struct CashierFigures {
    sales: CashierSales,
    voids: VoidSums,
    drawer_openings: i64,
}

impl CashierFigures {
    fn sum_of(parts: &[CashierFigures]) -> CashierFigures {
        let sum = |of: fn(&CashierFigures) -> i64| parts.iter().map(of).sum();
        CashierFigures {
            sales: CashierSales {
                receipts: sum(|part| part.sales.receipts),
                net: sum(|part| part.sales.net),
                net_sales: sum(|part| part.sales.net_sales),
                discounts: sum(|part| part.sales.discounts),
                returned_discounts: sum(|part| part.sales.returned_discounts),
                without_receipt: sum(|part| part.sales.without_receipt),
            },
            voids: VoidSums { lines: sum(|part| part.voids.lines), amount: sum(|part| part.voids.amount) },
            drawer_openings: sum(|part| part.drawer_openings),
        }
    }
}

const VOID_SUMS: &str = "COUNT(*) AS lines, CAST(SUM(amount) AS BIGINT) AS amount";

fn select_by_operator(arguments: &ReportArguments, table: &'static str, sums: &str) -> SelectStatement {
    let mut select = Query::select();
    select.column("operator").expr(Expr::cust(sums.to_owned())).from(table).cond_where(within(arguments));
    select.group_by_col("operator").limit(DOCUMENTS_MAX as u64 + 1).take()
}

async fn read_figures(
    database: &DatabaseConnection,
    arguments: &ReportArguments,
) -> Result<BTreeMap<String, CashierFigures>, ReportError> {
    let mut openings = select_by_operator(arguments, "audit", "COUNT(*) AS openings");
    openings.cond_where(Expr::cust("kind = 'drawer_opened'"));
    // A comp is among the discounts of the receipt that closes its check.
    let mut voids = select_by_operator(arguments, "voided_line", VOID_SUMS);
    voids.cond_where(Expr::cust("kind <> 'order_comp'"));
    let schema = SumsSchema::of(arguments);
    let sales_sums = [
        sum_as("receipts", "receipts"),
        sum_as("sales - returns", "net"),
        sum_as(&schema.net_sales(), "net_sales"),
        sum_as("discounts", "discounts"),
        sum_as(&schema.column("returned_discounts", "0"), "returned_discounts"),
        sum_as("without_receipt", "without_receipt"),
    ];
    let (sales, voids, drawers) = try_join!(
        select_by_operator(arguments, "sales_cashier", &sales_sums.join(", ")).fetch_rows::<SalesRow>(database),
        voids.fetch_rows::<VoidsRow>(database),
        openings.fetch_rows::<DrawerRow>(database),
    )?;

    let mut by_cashier = BTreeMap::<String, CashierFigures>::new();
    for row in not_too_many(sales, DOCUMENTS_MAX)? {
        by_cashier.entry(row.operator).or_default().sales = row.sums;
    }
    for row in not_too_many(voids, DOCUMENTS_MAX)? {
        by_cashier.entry(row.operator).or_default().voids = row.sums;
    }
    for row in not_too_many(drawers, DOCUMENTS_MAX)? {
        by_cashier.entry(row.operator).or_default().drawer_openings = row.openings;
    }
    Ok(by_cashier)
}

pub struct CashiersReport;

impl Report<DatabaseConnection> for CashiersReport {
    fn spec(&self) -> ReportSpec {
        trade_spec("cashiers")
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(database, arguments))
    }
}

async fn read_table(database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
    let by_number = |part| async move { Ok(Vec::from_iter(read_figures(database, &part).await?)) };
    let by_cashier = by_person(database, arguments, by_number).await?.into_iter();
    let mut by_cashier = Vec::from_iter(by_cashier.map(|(person, parts)| (person, CashierFigures::sum_of(&parts))));
    by_cashier.sort_by_key(|(_, sums)| Reverse(sums.voids.amount));

    let rows = ReportBuilder::new(by_cashier)
        .text("operator", |(person, _)| person.key())
        .text("operator_name", |(person, _)| person.name.clone())
        .count("receipts", |(_, sums)| sums.sales.receipts)
        .summed()
        .money("net", |(_, sums)| sums.sales.net)
        .summed()
        .money("hand_discounts", |(_, sums)| sums.sales.discounts)
        .summed()
        .money("without_receipt", |(_, sums)| sums.sales.without_receipt)
        .summed()
        .count("voided_lines", |(_, sums)| sums.voids.lines)
        .summed()
        .money("voided", |(_, sums)| sums.voids.amount)
        .summed()
        .count("drawers_opened", |(_, sums)| sums.drawer_openings)
        .summed()
        .money("net_sales", |(_, sums)| sums.sales.net_sales)
        .summed()
        .in_place_of(&["net"])
        .money("kept_discounts", |(_, sums)| sums.sales.discounts - sums.sales.returned_discounts)
        .summed()
        .in_place_of(&["hand_discounts"]);
    Ok(rows.table())
}
