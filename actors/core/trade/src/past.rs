//! The receipts of the till that the business had before it moved in. They fill reports and customers' pages, and have
//! no postings, so they move no stock, points or money.

use chrono::{NaiveDate, NaiveDateTime};
use db::{Executor, QueryExt};
use domain::money::Money;
use domain::quantity::Quantity;
use messages::codec::stored::from_stored;
use sea_orm::{DbErr, FromQueryResult};
use serde::{Deserialize, Serialize};

/// A customer's page reads at most this many.
const CUSTOMER_RECEIPTS_MAX: usize = 2_000;

/// It is a sale or a refund as it was charged, without tips.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PastReceipt {
    pub number: String,
    /// The earlier till had this name for the shop or the register.
    pub place: String,
    /// It is by the store's clock.
    pub at: NaiveDateTime,
    pub store: String,
    pub day: NaiveDate,
    pub tax_detail: TaxDetail,
    /// It tells whether [`PastLine::regular`] has the tax in it.
    pub is_tax_in_prices: bool,
    pub lines: Vec<PastLine>,
}

/// It says how much the earlier till has told of the tax.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TaxDetail {
    /// The lines have none, or what their items' rates give.
    Unknown,
    /// The lines share the tax of the receipt by their amounts.
    OfReceipt,
    OfLines,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PastLineKind {
    Item,
    /// The cashier has typed the amount, or modifiers have changed it.
    Entered,
    /// It is shipping, or whatever else the total has beyond the goods.
    Charge,
    /// It stands for a whole receipt whose lines are not known.
    Lump,
}

/// The quantity and the amounts of a refund are negative.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PastLine {
    pub kind: PastLineKind,
    pub code: String,
    pub name: String,
    pub quantity: Quantity,
    /// The line cost this much before any discount.
    pub regular: Money,
    /// It is without tax.
    pub discount: Money,
    /// It is what was paid, with `tax`.
    pub total: Money,
    pub tax: Money,
}

impl PastLine {
    pub fn net(&self) -> Money {
        self.total - self.tax
    }
}

impl PastReceipt {
    /// Two files that have the same receipt give it the same reference. References sort by time.
    pub fn reference(&self) -> String {
        let mark = if self.charged().is_negative() { "-" } else { "+" };
        format!("{} {} {mark} {}", self.at.format("%Y-%m-%d %H:%M"), self.number, self.place)
    }

    /// Returns what the customer paid, with tax. It is negative for a refund.
    pub fn charged(&self) -> Money {
        self.lines.iter().map(|line| line.total).sum()
    }

    pub fn tax(&self) -> Money {
        self.lines.iter().map(|line| line.tax).sum()
    }

    pub fn has_items(&self) -> bool {
        self.lines.iter().any(|line| matches!(line.kind, PastLineKind::Item | PastLineKind::Entered))
    }
}

#[derive(Clone, Debug)]
pub struct PastSale {
    pub receipt: PastReceipt,
    /// It is the id of the customer, or empty.
    pub customer: String,
}

pub fn decode(body: &[u8]) -> Result<PastReceipt, DbErr> {
    from_stored(body).map_err(|error| DbErr::Custom(format!("an earlier till's receipt is damaged: {error}")))
}

/// Returns the newest first.
pub async fn of_customer(db: &dyn Executor, id: &str) -> Result<Vec<PastReceipt>, DbErr> {
    let select = format!(
        "SELECT body FROM past_receipt WHERE customer = $1 AND customer <> '' \
         ORDER BY business_day DESC, reference DESC LIMIT {CUSTOMER_RECEIPTS_MAX}"
    );
    db::sql(select, [id.into()]).fetch_column::<Vec<u8>>(db).await?.iter().map(|body| decode(body)).collect()
}

/// Returns the newest first, beginning below the reference `before`.
pub async fn newest(db: &dyn Executor, before: Option<&str>, limit: usize) -> Result<Vec<PastReceipt>, DbErr> {
    let filter = if before.is_some() { "WHERE reference < $1" } else { "" };
    let select = format!("SELECT body FROM past_receipt {filter} ORDER BY reference DESC LIMIT {limit}");
    db::sql(select, before.map(Into::into)).fetch_column::<Vec<u8>>(db).await?.iter().map(|body| decode(body)).collect()
}

/// It is all of the history. The total is in minor units, with tax and less refunds.
#[derive(Clone, Copy, Debug, Default, FromQueryResult)]
pub struct HistoryTotals {
    pub receipts: i64,
    pub total: i64,
}

pub async fn totals(db: &dyn Executor) -> Result<HistoryTotals, DbErr> {
    let select = "SELECT CAST(COALESCE(SUM(counted), 0) AS BIGINT) AS receipts, \
                  CAST(COALESCE(SUM(sales - returns), 0) AS BIGINT) AS total FROM past_sum WHERE summed_by = 'hour'";
    Ok(db::sql(select, []).fetch_row(db).await?.unwrap_or_default())
}
