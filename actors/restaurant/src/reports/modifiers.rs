//! How often each modifier, size or choice of a combo was taken with each dish.

use std::cmp::Reverse;

use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding::line_amount;
use sea_orm::FromQueryResult;
use web::report::{ReportBuilder, ReportResult};

use super::entry::MODIFIER;
use super::period::EntryPeriod;

#[derive(FromQueryResult)]
struct ModifierRow {
    dish: String,
    modifier_group: String,
    name: String,
    thousandths: i64,
    /// These are the surcharges a thousand times over. They are rounded once, so that equal parts lose no penny.
    thousandfold: i64,
}

pub(super) async fn table(period: EntryPeriod<'_>) -> ReportResult {
    let select = format!(
        "SELECT dish, code AS modifier_group, name, CAST(SUM(quantity) AS BIGINT) AS thousandths, \
         CAST(SUM(quantity * amount) AS BIGINT) AS thousandfold FROM entries WHERE kind = '{MODIFIER}' GROUP BY 1, 2, 3"
    );
    let mut rows: Vec<ModifierRow> = period.rows(&select).await?;
    rows.sort_by_cached_key(|row| {
        (row.dish.clone(), row.modifier_group.clone(), Reverse(row.thousandths), row.name.clone())
    });
    let thousandth = Quantity::from_thousandths(1);
    Ok(ReportBuilder::new(rows)
        .text("dish", |row| row.dish.clone())
        .text("group", |row| row.modifier_group.clone())
        .text("modifier", |row| row.name.clone())
        .quantity("portions", |row| Quantity::from_thousandths(row.thousandths))
        .summed()
        .money("surcharges", |row| line_amount(Money::from_minor(row.thousandfold), thousandth).minor())
        .summed()
        .table())
}
