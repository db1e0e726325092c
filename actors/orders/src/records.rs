//! Reads stored orders: one with its entries, or a list of summaries.

use chrono::NaiveDate;
use db::filter::SqlFilter;
use db::json::from_json;
use db::{Executor, QueryExt};
use domain::customer_order::{
    CustomerOrder, CustomerOrderKind, CustomerOrderStatus, CustomerOrderSummary, OrderCustomer,
};
use domain::loyalty::phone;
use domain::money::Money;
use domain::search::{SearchText, fold};
use schemars::JsonSchema;
use sea_orm::{DbErr, FromQueryResult};
use serde::Deserialize;
use uuid::Uuid;

const PHONE_DIGITS_MIN: usize = 7;

/// Says in which list an order stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub(crate) enum OrderStage {
    Open,
    Quote,
    /// It has ended, but the shop still holds money for it.
    ToRefund,
    Ended,
}

impl OrderStage {
    pub(crate) const ALL: [OrderStage; 4] =
        [OrderStage::Open, OrderStage::Quote, OrderStage::ToRefund, OrderStage::Ended];
    /// A cashier may still have to do something about these.
    pub(crate) const UNFINISHED: [OrderStage; 3] = [OrderStage::Open, OrderStage::Quote, OrderStage::ToRefund];

    pub(crate) fn of(order: &CustomerOrderSummary) -> OrderStage {
        match order.status {
            CustomerOrderStatus::Open if order.kind == CustomerOrderKind::Quote => OrderStage::Quote,
            CustomerOrderStatus::Open => OrderStage::Open,
            _ if order.deposit.is_positive() => OrderStage::ToRefund,
            _ => OrderStage::Ended,
        }
    }

    pub(crate) fn as_str(self) -> &'static str {
        match self {
            OrderStage::Open => "open",
            OrderStage::Quote => "quote",
            OrderStage::ToRefund => "to_refund",
            OrderStage::Ended => "ended",
        }
    }
}

pub(crate) fn without_entries(order: &CustomerOrder) -> CustomerOrder {
    CustomerOrder { entries: Vec::new(), ..order.clone() }
}

fn digits(phone: &str) -> String {
    phone.chars().filter(char::is_ascii_digit).collect()
}

/// Returns the text in which a search looks. It has the phone as digits alone, however it was typed.
pub(crate) fn search_words(numbers: &[&str], customer: &OrderCustomer) -> String {
    let OrderCustomer { name, phone, email, tax_number, .. } = customer;
    fold(&format!("{} {name} {email} {tax_number} {}", numbers.join(" "), digits(phone)))
}

/// Narrows `filter` to the rows whose column `words` has all the words of `text`.
pub(crate) fn add_search(filter: &mut SqlFilter, text: &str) {
    let is_phone = text.chars().all(|sign| sign.is_ascii_digit() || "+()- ".contains(sign));
    // A national number has a zero where the international one has the country's code.
    let international = text.trim_start().starts_with(['+', '0']).then(|| phone::national_digits(text));
    let phone = international.flatten().unwrap_or_else(|| digits(text).trim_start_matches('0').to_owned());
    let search = SearchText::new(if is_phone && phone.len() >= PHONE_DIGITS_MIN { &phone } else { text });
    let condition = filter.has_words("words", &search);
    filter.sql += &format!(" AND {condition}");
}

pub(crate) async fn get(db: &dyn Executor, id: Uuid) -> Result<Option<CustomerOrder>, DbErr> {
    let select = db::sql("SELECT body FROM customer_order WHERE id = $1", [id.to_string().into()]);
    let Some(body) = select.fetch_value::<String>(db).await? else { return Ok(None) };
    let select = "SELECT body FROM customer_order_entry WHERE order_id = $1 ORDER BY at_ms, id";
    let entries: Vec<String> = db::sql(select, [id.to_string().into()]).fetch_column(db).await?;
    let entries = entries.iter().map(|entry| from_json(entry)).collect::<Result<_, _>>()?;
    Ok(Some(CustomerOrder { entries, ..from_json(&body)? }))
}

/// The codes of stores are usually in capitals, which few people type.
pub(crate) async fn by_number(db: &dyn Executor, typed: &str) -> Result<Option<CustomerOrder>, DbErr> {
    let number = typed.trim().replace('\0', "");
    let select = "SELECT id FROM customer_order WHERE number IN ($1, $2) ORDER BY placed_ms DESC LIMIT 1";
    let id: Option<String> = db::sql(select, [number.to_uppercase().into(), number.into()]).fetch_value(db).await?;
    match id.and_then(|id| id.parse().ok()) {
        Some(id) => get(db, id).await,
        None => Ok(None),
    }
}

/// A field that is empty or `None` does not narrow the list.
#[derive(Clone, Default)]
pub(crate) struct OrderFilter<'a> {
    pub(crate) stores: Option<Vec<&'a str>>,
    pub(crate) stages: &'a [OrderStage],
    pub(crate) text: &'a str,
    /// These are the ids and cards of one customer.
    pub(crate) customer: Option<Vec<&'a str>>,
    pub(crate) due_before: Option<NaiveDate>,
    /// The list goes on behind this order.
    pub(crate) after: Option<Uuid>,
}

impl OrderFilter<'_> {
    fn to_sql(&self) -> SqlFilter {
        let mut filter = SqlFilter::default();
        filter.among("store", self.stores.clone());
        let stages = Vec::from_iter(self.stages.iter().map(|stage| stage.as_str()));
        filter.among("stage", Some(stages).filter(|stages| !stages.is_empty()));
        filter.among("customer", self.customer.clone());
        add_search(&mut filter, self.text);
        if let Some(day) = self.due_before {
            filter.and("due < ?", day);
        }
        if let Some(id) = self.after {
            filter.and("(placed_ms, id) < (SELECT placed_ms, id FROM customer_order WHERE id = ?)", id.to_string());
        }
        filter
    }
}

/// Lists the newest first.
pub(crate) async fn list(
    db: &dyn Executor,
    filter: &OrderFilter<'_>,
    limit: usize,
) -> Result<Vec<CustomerOrderSummary>, DbErr> {
    let SqlFilter { sql, values } = filter.to_sql();
    let select =
        format!("SELECT summary FROM customer_order WHERE {sql} ORDER BY placed_ms DESC, id DESC LIMIT {limit}");
    let rows: Vec<String> = db::sql(select, values).fetch_column(db).await?;
    rows.iter().map(|row| from_json(row)).collect()
}

#[derive(Default, FromQueryResult)]
pub(crate) struct OrderTotals {
    pub(crate) orders: i64,
    deposits: i64,
}

impl OrderTotals {
    pub(crate) fn deposits(&self) -> Money {
        Money::from_minor(self.deposits)
    }
}

pub(crate) async fn totals(db: &dyn Executor, filter: &OrderFilter<'_>) -> Result<OrderTotals, DbErr> {
    let SqlFilter { sql, values } = filter.to_sql();
    let select = format!(
        "SELECT COUNT(*) AS orders, CAST(COALESCE(SUM(deposit), 0) AS BIGINT) AS deposits FROM customer_order WHERE {sql}"
    );
    Ok(db::sql(select, values).fetch_row(db).await?.unwrap_or_default())
}
