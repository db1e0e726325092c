//! Net sales of each hour on an average Monday, Tuesday and so on. Days without any sale do not count.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{Datelike, NaiveDate};
use futures_util::future::BoxFuture;
use migrations::entity::sales_hour::{Column, Entity};
use sea_orm::sea_query::Expr;
use sea_orm::{DatabaseConnection, EntityTrait, QueryFilter, QuerySelect};
use web::report::{Rows, Table};

use super::compare::average;
use super::rows::within;
use super::{Arguments, Report, ReportError};

pub const WEEKDAYS: Report = Report { name: "weekdays", by: &[], takes: &[], run };

const DAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

fn run<'a>(database: &'a DatabaseConnection, arguments: &'a Arguments) -> BoxFuture<'a, Result<Table, ReportError>> {
    Box::pin(async move {
        let query = Entity::find().select_only().columns([Column::BusinessDay, Column::Hour]);
        let query =
            query.column_as(Expr::cust("CAST(SUM(sales - returns) AS BIGINT)"), "net").filter(within(arguments));
        let found: Vec<(NaiveDate, i64, i64)> =
            query.group_by(Column::BusinessDay).group_by(Column::Hour).into_tuple().all(database).await?;
        let (mut hours, mut days) = (BTreeMap::<i64, [i64; 7]>::new(), <[BTreeSet<NaiveDate>; 7]>::default());
        for (day, hour, net) in found {
            let weekday = day.weekday().num_days_from_monday() as usize;
            hours.entry(hour).or_default()[weekday] += net;
            days[weekday].insert(day);
        }
        let mut rows = Rows::new(hours).text("hour", |it| format!("{:02}", it.0));
        for (weekday, name) in DAYS.into_iter().enumerate() {
            let count = i64::try_from(days[weekday].len()).unwrap_or(i64::MAX);
            rows = rows.money(name, |it| average((count, it.1[weekday]))).summed();
        }
        Ok(rows.table())
    })
}
