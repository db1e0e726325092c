//! The net sales of an hour, a day or a store, as the overview of the chain keeps them.

use std::iter::Sum;

use sea_orm::FromQueryResult;
use sea_orm::sea_query::{Expr, Query, SelectStatement};

use crate::reports::sum_columns::{SumsSchema, sum_as};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, FromQueryResult)]
pub struct NetSales {
    /// It counts returns and deposits too.
    pub receipts: i64,
    pub sale_receipts: i64,
    /// It is in minor units.
    pub amount: i64,
}

impl NetSales {
    /// Adds up the hours that meet `condition`. A row also has the columns of `by`.
    pub(crate) fn select(by: [&'static str; 2], condition: Expr) -> SelectStatement {
        let schema = SumsSchema::Current;
        let sums = [
            sum_as("receipts", "receipts"),
            sum_as(&schema.column("sale_receipts", "receipts"), "sale_receipts"),
            sum_as(&schema.net_sales(), "amount"),
        ];
        Query::select()
            .columns(by)
            .exprs(sums.map(Expr::cust))
            .from("sales_hour")
            .and_where(condition)
            .group_by_columns(by)
            .take()
    }
}

impl Sum for NetSales {
    fn sum<I: Iterator<Item = NetSales>>(all: I) -> NetSales {
        all.fold(NetSales::default(), |sum, one| NetSales {
            receipts: sum.receipts + one.receipts,
            sale_receipts: sum.sale_receipts + one.sale_receipts,
            amount: sum.amount + one.amount,
        })
    }
}
