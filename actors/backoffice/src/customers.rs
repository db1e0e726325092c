//! Daily purchase totals per customer, from which tiers are computed. They are keyed by card or phone, as on receipts.
//! The owner is looked up when needed, so a card can move to another customer.

use chrono::NaiveDate;
use db::bulk;
use db::{Executor, QueryExt, SelectExt};
use domain::money::Money;
use migrations::trade::sales_customer::{Column, Entity, Model};
use sea_orm::sea_query::Expr;
use sea_orm::{
    ColumnTrait, DbErr, EntityTrait, ExprTrait, FromQueryResult, QueryFilter, QueryOrder, QuerySelect, Value,
};

pub use crate::totals::MONEY;

/// One day's total of one asset for one card or phone, over all stores.
#[derive(Clone, Debug, PartialEq, Eq, FromQueryResult)]
pub struct DaySum {
    pub number: String,
    pub business_day: NaiveDate,
    pub amount: i64,
}

impl DaySum {
    pub fn money(&self) -> Money {
        Money::from_minor(self.amount)
    }
}

/// Daily totals for these numbers, unordered. `asset` is [`MONEY`] or a programme.
pub async fn by_day(
    database: &dyn Executor,
    numbers: Vec<String>,
    asset: i64,
    from: NaiveDate,
) -> Result<Vec<DaySum>, DbErr> {
    Entity::find()
        .select_only()
        .column(Column::Number)
        .column(Column::BusinessDay)
        .column_as(Column::Sales.sum().sub(Column::Returns.sum()).cast_as("BIGINT"), "amount")
        .filter(Column::Number.is_in(numbers))
        .filter(Column::Asset.eq(asset))
        .filter(Column::BusinessDay.gte(from))
        .group_by(Column::Number)
        .group_by(Column::BusinessDay)
        .fetch_rows(database)
        .await
}

/// Up to `max` totals that changed since the customer's tier was last computed.
pub async fn due(database: &dyn Executor, max: u64) -> Result<Vec<Model>, DbErr> {
    // Must match the partial index's condition literally, or SQLite will not use the index.
    Entity::find().filter(Expr::cust("is_due")).order_by_asc(Column::Number).limit(max).fetch_all(database).await
}

/// Mark totals as processed. Rows that changed in the meantime stay due.
pub async fn looked_at(database: &dyn Executor, rows: &[Model]) -> Result<(), DbErr> {
    if rows.is_empty() {
        return Ok(());
    }
    let backend = database.backend();
    let mut sql =
        "UPDATE sales_customer SET is_due = FALSE WHERE (number, asset, business_day, store, receipts) IN (".to_owned();
    bulk::places(&mut sql, backend, rows.len(), 5);
    sql.push(')');
    let values = rows.iter().flat_map(|row| {
        let number = row.number.clone();
        let store = row.store.clone();
        [Value::from(number), row.asset.into(), row.business_day.into(), store.into(), row.receipts.into()]
    });
    db::sql(sql, values).execute(database).await?;
    Ok(())
}
