//! Orders, guests, sales and tips by waiter, table, hour or day.

use sea_orm::{DatabaseConnection, FromQueryResult};
use web::report::{
    Report, ReportArguments, ReportBuilder, ReportCell, ReportColumn, ReportFuture, ReportResult, ReportSpec,
};

use super::{in_period, restaurant_spec};

/// An order with several receipts counts once, and so do its guests.
const SALES: &str = "SELECT key, SUM(order_id != '') AS orders, SUM(guests) AS guests, SUM(dishes) AS sales,
    SUM(service) AS service, SUM(cash) AS cash_tips, SUM(card) AS card_tips FROM (
    SELECT KEY AS key, order_id, MAX(guests) AS guests, SUM(amount * (kind = 'dish')) AS dishes,
        SUM(amount * (kind = 'service')) AS service, SUM(amount * (kind = 'cash_tip')) AS cash,
        SUM(amount * (kind = 'card_tip')) AS card
    FROM restaurant_entry WHERE NOT is_incident AND IN_PERIOD GROUP BY 1, 2) GROUP BY 1 ORDER BY CAST(key AS INTEGER), key";

#[derive(FromQueryResult)]
struct SalesRow {
    key: String,
    orders: i64,
    guests: i64,
    sales: i64,
    service: i64,
    cash_tips: i64,
    card_tips: i64,
}

pub const BY_WAITER: OrderSalesReport = OrderSalesReport { name: "restaurant_waiter", column: "waiter", key: "waiter" };
pub const BY_TABLE: OrderSalesReport = OrderSalesReport { name: "restaurant_table", column: "table", key: "place" };
/// An order counts in the hour in which it was opened.
pub const BY_HOUR: OrderSalesReport =
    OrderSalesReport { name: "restaurant_hour", column: "hour", key: "printf('%02d:00', hour)" };
pub const BY_DAY: OrderSalesReport = OrderSalesReport { name: "restaurant_day", column: "day", key: "business_day" };

pub struct OrderSalesReport {
    name: &'static str,
    /// The name of the first column.
    column: &'static str,
    /// The SQL expression by which sales are grouped.
    key: &'static str,
}

impl Report<DatabaseConnection> for OrderSalesReport {
    fn spec(&self) -> ReportSpec {
        restaurant_spec(self.name)
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(self.read_table(database, arguments))
    }
}

impl OrderSalesReport {
    async fn read_table(&self, database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
        let rows: Vec<SalesRow> = in_period(database, &SALES.replace("KEY", self.key), arguments).await?;
        let key_cell = |row: &SalesRow| match row.key.as_str() {
            "counter" | "takeaway" if self.column == BY_TABLE.column => ReportCell::Word(row.key.clone()),
            _ => ReportCell::Text(row.key.clone()),
        };
        Ok(ReportBuilder::new(rows)
            .column(ReportColumn::text(self.column), key_cell)
            .count("orders", |row| row.orders)
            .summed()
            .count("guests", |row| row.guests)
            .summed()
            .money("sales", |row| row.sales)
            .summed()
            .money("service", |row| row.service)
            .summed()
            .money("cash_tips", |row| row.cash_tips)
            .summed()
            .money("card_tips", |row| row.card_tips)
            .summed()
            .table())
    }
}
