//! The portions and sales of each dish, with the largest sales first.

use domain::quantity::Quantity;
use sea_orm::{DatabaseConnection, FromQueryResult};
use web::report::{Report, ReportArguments, ReportBuilder, ReportFuture, ReportResult, ReportSpec};

use super::{in_period, restaurant_spec};

/// The plainest name of a dish is the one without modifiers.
const DISHES: &str =
    "SELECT code, name, SUM(quantity) AS thousandths, SUM(amount) AS sales, MIN(LENGTH(name)) FROM restaurant_entry
    WHERE IN_PERIOD AND kind = 'dish' GROUP BY code ORDER BY 4 DESC, 1";

#[derive(FromQueryResult)]
struct DishRow {
    code: String,
    name: String,
    thousandths: i64,
    sales: i64,
}

pub struct DishesReport;

impl Report<DatabaseConnection> for DishesReport {
    fn spec(&self) -> ReportSpec {
        restaurant_spec("restaurant_dish")
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(database, arguments))
    }
}

async fn read_table(database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
    let rows: Vec<DishRow> = in_period(database, DISHES, arguments).await?;
    Ok(ReportBuilder::new(rows)
        .text("dish", |row| row.name.clone())
        .text("code", |row| row.code.clone())
        .quantity("portions", |row| Quantity::from_thousandths(row.thousandths))
        .summed()
        .money("sales", |row| row.sales)
        .summed()
        .table())
}
