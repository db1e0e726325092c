//! A balance as a row: its figures for queries, its whole state, its recent sales, and the sums of its last day of sales.

use chrono::NaiveDate;
use db::Executor;
use db::bulk::{BulkStatement, RowBuffer, UpsertSpec};
use db::lookup::KeyedSelect;
use domain::money::Money;
use domain::quantity::Quantity;
use messages::codec::{from_body, to_body};
use sea_orm::DbErr;
use smallvec::SmallVec;

use super::days::{DaySums, LastSales};
use super::sales_pack::SalesPack;
use crate::rows::{unreadable, values};
use crate::rules::{PositionalBalance, StockBalance, StockMovement, StockValue};

/// Most changes of a balance are just a further sale on the day that it holds.
const FURTHER_SALE: BulkStatement = BulkStatement::Custom {
    text: "UPDATE stock_balance SET quantity = quantity + column3, average = average + column4, fifo = fifo + column5, \
           day_quantity = day_quantity + column3, day_average = day_average + column4, day_fifo = day_fifo + column5, \
           day_sold = day_sold - column3, day_revenue = column6, idle_since_ms = column7, balance = column8, \
           recent_sales = column9 FROM ({rows}) AS sale WHERE store = column1 AND item = column2",
    width: 9,
};
const BALANCE: UpsertSpec = UpsertSpec {
    key: &["store", "item"],
    replace: &[
        "quantity",
        "average",
        "fifo",
        "idle_since_ms",
        "expires",
        "balance",
        "sales_day",
        "day_quantity",
        "day_average",
        "day_fifo",
        "day_sold",
        "day_revenue",
        "recent_sales",
    ],
    ..UpsertSpec::new("stock_balance", &[])
};

/// A balance with one place and a layer or two has fewer bytes, and so needs no allocation of its own.
const INLINE_BODY_BYTES: usize = 111;

/// A posting goes on from this. Decoded, it would take five times the memory.
pub(super) struct EncodedBalance {
    body: SmallVec<u8, INLINE_BODY_BYTES>,
    pub(super) recent_sales: SalesPack,
    pub(super) last_sales: LastSales,
}

impl EncodedBalance {
    /// Counts the bytes that differ from one balance to another.
    pub(super) fn size(&self) -> usize {
        self.body.len() + self.recent_sales.bytes().len()
    }

    pub(super) fn decode(&self) -> Result<StockBalance, DbErr> {
        from_body(&self.body).map_err(unreadable)
    }
}

/// A row has these beside the whole state, for queries.
#[derive(Clone, Copy)]
pub(super) struct BalanceColumns {
    pub(super) quantity: Quantity,
    pub(super) value: StockValue,
    expires: Option<NaiveDate>,
    pub(super) last_sales: LastSales,
}

impl BalanceColumns {
    pub(super) fn of(balance: &StockBalance, last_sales: LastSales) -> BalanceColumns {
        let expires = balance.lots.keys().next().copied();
        BalanceColumns { quantity: balance.quantity(), value: balance.value(), expires, last_sales }
    }
}

#[derive(Clone, Copy)]
pub(super) struct BalanceChange {
    pub(super) before: BalanceColumns,
    pub(super) after: BalanceColumns,
}

impl BalanceChange {
    fn quantity(&self) -> Quantity {
        self.after.quantity - self.before.quantity
    }

    pub(super) fn value(&self) -> StockValue {
        self.after.value - self.before.value
    }

    /// Tells whether [`FURTHER_SALE`] gives the right row. Only a stored row can have had a day.
    fn is_further_sale(&self) -> bool {
        let before = self.before.last_sales;
        let after = self.after.last_sales;
        before.day.is_some()
            && after.day == before.day
            && self.after.expires == self.before.expires
            && after.sums.quantity == before.sums.quantity + self.quantity()
            && after.sums.sold == before.sums.sold - self.quantity()
            && after.sums.value == before.sums.value + self.value()
    }
}

/// These rows wait to be written.
pub(super) struct BalanceWrites {
    pub(super) further_sales: RowBuffer,
    pub(super) others: RowBuffer,
}

impl Default for BalanceWrites {
    fn default() -> BalanceWrites {
        BalanceWrites {
            further_sales: RowBuffer::new(FURTHER_SALE),
            others: RowBuffer::new(BulkStatement::Upsert(&BALANCE)),
        }
    }
}

impl BalanceWrites {
    /// Adds the row of a movement's item, and returns what reading it will give.
    pub(super) fn add(
        &mut self,
        movement: &StockMovement,
        balance: &StockBalance,
        recent_sales: SalesPack,
        change: &BalanceChange,
    ) -> EncodedBalance {
        let StockMovement { store, item, .. } = movement;
        let BalanceColumns { quantity, value, expires, last_sales } = change.after;
        let body = to_body(&PositionalBalance(balance));
        let encoded = EncodedBalance { body: SmallVec::from(&body[..]), recent_sales, last_sales };
        if change.is_further_sale() {
            let StockValue { average, fifo } = change.value();
            let rows = self.further_sales.text(store).text(item);
            rows.integers(&[change.quantity().thousandths(), average.minor(), fifo.minor()]);
            rows.integers(&[last_sales.sums.revenue.minor(), balance.idle_since_ms]).value(body);
            rows.value(encoded.recent_sales.bytes());
        } else {
            let rows = self.others.text(store).text(item);
            rows.integers(&[quantity.thousandths(), value.average.minor(), value.fifo.minor(), balance.idle_since_ms]);
            rows.value(expires).value(body).value(last_sales.day).integers(&last_sales.sums.columns());
            rows.value(encoded.recent_sales.bytes());
        }
        encoded
    }
}

db::positional_row! {
    struct EncodedBalanceRow {
        balance: Vec<u8>,
        sales_day: Option<NaiveDate>,
        day_quantity: i64,
        day_average: i64,
        day_fifo: i64,
        day_sold: i64,
        day_revenue: i64,
        recent_sales: Option<Vec<u8>>,
    }
}

impl From<EncodedBalanceRow> for EncodedBalance {
    fn from(row: EncodedBalanceRow) -> EncodedBalance {
        let sums = DaySums {
            quantity: Quantity::from_thousandths(row.day_quantity),
            value: StockValue { average: Money::from_minor(row.day_average), fifo: Money::from_minor(row.day_fifo) },
            sold: Quantity::from_thousandths(row.day_sold),
            revenue: Money::from_minor(row.day_revenue),
        };
        EncodedBalance {
            body: row.balance.into(),
            recent_sales: SalesPack::from_column(row.recent_sales),
            last_sales: LastSales { day: row.sales_day, sums },
        }
    }
}

/// Reads the balance of each movement's item, if its store has one.
pub(super) async fn read(
    db: &dyn Executor,
    movements: &[&StockMovement],
) -> Result<Vec<Option<EncodedBalance>>, DbErr> {
    let filter = "store = $1 AND item = $2";
    let select = KeyedSelect { columns: EncodedBalanceRow::COLUMNS, from: "stock_balance", filter };
    let keys = movements.iter().map(|movement| values![&movement.store, &movement.item]).collect();
    let found = select.fetch_each::<EncodedBalanceRow>(db, keys).await?;
    Ok(found.into_iter().map(|mut rows| rows.pop().map(EncodedBalance::from)).collect())
}
