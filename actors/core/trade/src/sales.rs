//! Reads the daily sums of closed receipts: by item, by customer and by VAT rate.

use std::ops::RangeInclusive;

use chrono::NaiveDate;
use db::filter::SqlFilter;
use db::{Executor, QueryExt};
use domain::ids::StoreId;
use domain::money::Money;
use messages::v1::receipt::DepositItems;
use migrations::trade::sales_customer;
use sea_orm::{ColumnTrait, DbErr, EntityTrait, FromQueryResult, QueryFilter};

use crate::columns::store_id;

/// The sums of restaurant checks, as a subquery. Reports group them in the same way as the entries of older tills.
pub const CHECK_SUMS: &str = "(SELECT store, business_day, hour, kind, order_id, waiter, place, code, name, guests, \
    quantity, amount, net_sales FROM sales_check) AS check_sums";

/// The number of sales and returns of all stores on one day.
#[derive(Clone, Copy, Debug, FromQueryResult)]
pub struct ClosedCount {
    pub business_day: NaiveDate,
    pub closed: i64,
}

/// Counts the closed receipts of one day, or of each day. A day without any has no entry.
pub async fn closed_counts(db: &dyn Executor, day: Option<NaiveDate>) -> Result<Vec<ClosedCount>, DbErr> {
    let counts = "SELECT business_day, CAST(SUM(receipts) AS BIGINT) AS closed FROM sales_store";
    let filter = if day.is_some() { "WHERE business_day = $1" } else { "" };
    db::sql(format!("{counts} {filter} GROUP BY business_day"), day.map(Into::into)).fetch_rows(db).await
}

#[derive(Clone, Debug)]
pub struct CustomerVisit {
    pub day: NaiveDate,
    pub store: StoreId,
}

/// Says where and when a card or phone was used, the newest day first.
pub async fn visits(db: &dyn Executor, number: &str) -> Result<Vec<CustomerVisit>, DbErr> {
    #[derive(FromQueryResult)]
    struct VisitRow {
        business_day: NaiveDate,
        store: String,
    }

    let select = "SELECT DISTINCT business_day, store FROM sales_customer WHERE number = $1 ORDER BY business_day DESC";
    let rows: Vec<VisitRow> = db::sql(select, [number.into()]).fetch_rows(db).await?;
    rows.into_iter().map(|row| Ok(CustomerVisit { day: row.business_day, store: store_id(&row.store)? })).collect()
}

/// What a customer has paid for goods in one store on one day, less refunds.
#[derive(Clone, Debug)]
pub struct CustomerSpending {
    pub visit: CustomerVisit,
    pub receipts: i64,
    pub net: Money,
}

pub async fn spending(db: &dyn Executor, number: &str, since: NaiveDate) -> Result<Vec<CustomerSpending>, DbErr> {
    use sales_customer::{Column, Entity, Model};
    let of_money = Entity::find().filter(Column::Number.eq(number)).filter(Column::Asset.eq(0_i64));
    let rows: Vec<Model> = of_money.filter(Column::BusinessDay.gte(since)).fetch_rows(db).await?;
    let spending = |row: Model| {
        let visit = CustomerVisit { day: row.business_day, store: store_id(&row.store)? };
        Ok(CustomerSpending { visit, receipts: row.receipts, net: Money::from_minor(row.sales - row.returns) })
    };
    rows.into_iter().map(spending).collect()
}

/// Returns what [`Receipt::booked`](messages::v1::receipt::Receipt::booked) needs. The set only grows.
pub async fn deposit_items(db: &dyn Executor) -> Result<DepositItems, DbErr> {
    let codes: Vec<String> = db::sql("SELECT code FROM deposit_item", []).fetch_column(db).await?;
    Ok(DepositItems(codes.into_iter().collect()))
}

/// Deletes the sums of a card or phone. Its receipts stay.
pub async fn forget_customer(db: &dyn Executor, number: &str) -> Result<(), DbErr> {
    sales_customer::Entity::delete_many().filter(sales_customer::Column::Number.eq(number)).execute(db).await?;
    let anonymise = "UPDATE past_receipt SET customer = '' WHERE customer = $1 AND customer <> ''";
    db::sql(anonymise, [number.into()]).execute(db).await?;
    Ok(())
}

/// The sales less the returns of a store at one VAT rate.
#[derive(Clone, Debug)]
pub struct VatTurnover {
    pub store: StoreId,
    /// This is the last business day that is in the sums.
    pub day: NaiveDate,
    /// The rate is as `VatRate::number` gives it.
    pub rate: i64,
    pub gross: Money,
    pub vat: Money,
}

#[derive(FromQueryResult)]
struct VatRow {
    store: String,
    business_day: NaiveDate,
    rate: i64,
    gross: i64,
    vat: i64,
}

impl VatRow {
    fn into_turnover(self) -> Result<VatTurnover, DbErr> {
        Ok(VatTurnover {
            store: store_id(&self.store)?,
            day: self.business_day,
            rate: self.rate,
            gross: Money::from_minor(self.gross),
            vat: Money::from_minor(self.vat),
        })
    }
}

/// Returns the sums of each of these days, the earliest first. `None` stands for all stores.
pub async fn vat_by_day(
    db: &dyn Executor,
    days: RangeInclusive<NaiveDate>,
    stores: Option<&[String]>,
    limit: Option<usize>,
) -> Result<Vec<VatTurnover>, DbErr> {
    let filter = SqlFilter::of_stores("business_day", days, stores);

    let select = format!(
        "SELECT store, business_day, rate, sales - returns AS gross, vat FROM sales_vat \
         WHERE {} ORDER BY business_day {}",
        filter.sql,
        limit.map(|limit| format!("LIMIT {limit}")).unwrap_or_default()
    );
    db::sql(select, filter.values).fetch_rows(db).await?.into_iter().map(VatRow::into_turnover).collect()
}

/// Adds up all days up to `last_day`, for each store and rate. `None` stands for all stores.
pub async fn vat_until(
    db: &dyn Executor,
    last_day: NaiveDate,
    stores: Option<&[String]>,
) -> Result<Vec<VatTurnover>, DbErr> {
    let mut filter = SqlFilter::default();
    filter.and("sales_vat.business_day <= ?", last_day);
    filter.among("store", stores.map(|stores| stores.iter().map(String::as_str).collect()));

    let select = format!(
        "SELECT store, MAX(business_day) AS business_day, rate, CAST(SUM(sales - returns) AS BIGINT) AS gross, \
         CAST(SUM(vat) AS BIGINT) AS vat FROM sales_vat WHERE {} GROUP BY store, rate",
        filter.sql
    );
    db::sql(select, filter.values).fetch_rows(db).await?.into_iter().map(VatRow::into_turnover).collect()
}

/// The amount is in minor units, and is `None` while a day from before an upgrade is not summed again.
#[derive(FromQueryResult)]
pub struct RateNetSales {
    pub day: NaiveDate,
    pub store: String,
    pub rate: i64,
    pub net_sales: Option<i64>,
}

/// `None` stands for all stores.
pub async fn net_sales_by_rate(
    db: &dyn Executor,
    days: RangeInclusive<NaiveDate>,
    stores: Option<&[String]>,
) -> Result<Vec<RateNetSales>, DbErr> {
    let filter = SqlFilter::of_stores("business_day", days, stores);
    let select = format!("SELECT business_day AS day, store, rate, net_sales FROM sales_vat WHERE {}", filter.sql);
    db::sql(select, filter.values).fetch_rows(db).await
}

/// The receipts that came for closed days have added this to a later day. Amounts are in minor units.
#[derive(Clone, FromQueryResult)]
pub struct LateTurnover {
    pub day: NaiveDate,
    pub store: String,
    pub rate: i64,
    pub gross: i64,
    pub vat: i64,
    pub net_sales: i64,
}

pub async fn late_turnover(
    db: &dyn Executor,
    days: RangeInclusive<NaiveDate>,
    stores: Option<&[String]>,
) -> Result<Vec<LateTurnover>, DbErr> {
    let filter = SqlFilter::of_stores("day", days, stores);
    let sums = ["gross", "vat", "net_sales"].map(|name| format!("CAST(SUM({name}) AS BIGINT) AS {name}")).join(", ");
    let select =
        format!("SELECT day, store, rate, {sums} FROM late_receipt WHERE {} GROUP BY day, store, rate", filter.sql);
    db::sql(select, filter.values).fetch_rows(db).await
}

/// Counts the sales and returns of these days, in one store or in all.
pub async fn count_receipts(
    db: &dyn Executor,
    days: RangeInclusive<NaiveDate>,
    store: Option<&str>,
) -> Result<i64, DbErr> {
    let mut filter = SqlFilter::default();
    filter.within("business_day", days);
    filter.among("store", store.map(|store| vec![store]));
    let select = format!("SELECT CAST(COALESCE(SUM(receipts), 0) AS BIGINT) FROM sales_store WHERE {}", filter.sql);
    Ok(db::sql(select, filter.values).fetch_value(db).await?.unwrap_or(0))
}

#[derive(FromQueryResult)]
pub struct ServiceCharged {
    pub day: NaiveDate,
    /// It is the name that the waiter had on that day.
    pub waiter: String,
    /// It is in minor units, without tax and less refunds.
    pub amount: i64,
}

pub async fn service_charges(
    db: &dyn Executor,
    store: &str,
    days: RangeInclusive<NaiveDate>,
) -> Result<Vec<ServiceCharged>, DbErr> {
    let filter = SqlFilter::of_stores("business_day", days, Some(&[store.to_owned()]));
    let select = format!(
        "SELECT business_day AS day, waiter, CAST(SUM(net_sales) AS BIGINT) AS amount FROM sales_check \
         WHERE {} AND kind = 'service' GROUP BY business_day, waiter",
        filter.sql
    );
    db::sql(select, filter.values).fetch_rows(db).await
}

#[derive(FromQueryResult)]
pub struct CheckTips {
    pub day: NaiveDate,
    /// It is a date in ISO form if the checks were paid on an earlier day, and otherwise empty.
    pub check_day: String,
    /// It is the name that the waiter had on that day.
    pub waiter: String,
    /// It is in minor units.
    pub amount: i64,
}

/// Returns the tips by card of a restaurant's checks.
pub async fn check_tips(
    db: &dyn Executor,
    store: &str,
    days: RangeInclusive<NaiveDate>,
) -> Result<Vec<CheckTips>, DbErr> {
    let filter = SqlFilter::of_stores("business_day", days, Some(&[store.to_owned()]));
    let select = format!(
        "SELECT business_day AS day, code AS check_day, waiter, CAST(SUM(amount) AS BIGINT) AS amount \
         FROM sales_check WHERE {} AND kind = 'card_tip' GROUP BY business_day, code, waiter",
        filter.sql
    );
    db::sql(select, filter.values).fetch_rows(db).await
}

#[derive(FromQueryResult)]
pub struct DayTakings {
    pub day: NaiveDate,
    /// Both are in minor units, less refunds.
    pub net_sales: i64,
    pub tips: i64,
}

/// Returns a store's net sales and its tips by card or online, for each day that has receipts.
pub async fn takings(
    db: &dyn Executor,
    store: &str,
    days: RangeInclusive<NaiveDate>,
) -> Result<Vec<DayTakings>, DbErr> {
    let filter = SqlFilter::of_stores("business_day", days, Some(&[store.to_owned()]));
    let select = format!(
        "SELECT business_day AS day, \
         CAST(SUM(CASE WHEN account IN ('sales', 'discounts', 'returns') THEN -amount ELSE 0 END) AS BIGINT) AS net_sales, \
         CAST(SUM(CASE WHEN account = 'tips' THEN -amount ELSE 0 END) AS BIGINT) AS tips \
         FROM posting_sum WHERE {} GROUP BY business_day",
        filter.sql
    );
    db::sql(select, filter.values).fetch_rows(db).await
}
