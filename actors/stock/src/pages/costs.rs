//! Takes costs and buying prices out of what a visitor without the right to see them is shown.

use domain::validation::ValidationError;
use domain::validation_error;
use web::report::{ColumnKind, ReportTable};

/// These are selling prices, which stand on every shelf.
const PUBLIC_AMOUNTS: [&str; 2] = ["regular_price", "retail_value"];
/// Mistakes in these fields name a price or a sum.
const PRICED_FIELDS: [&str; 3] = ["price", "amount", "invoice_total"];

/// Every column of money goes unless it is known to be harmless, so a new one shows nothing by oversight.
pub(super) fn out_of_table(table: ReportTable) -> ReportTable {
    let amounts = table.columns.iter().filter(|column| column.kind == ColumnKind::Money).map(|column| column.name);
    let hidden = Vec::from_iter(amounts.filter(|name| !PUBLIC_AMOUNTS.contains(name)).chain(["vat_rate"]));
    table.without(&hidden)
}

pub(super) fn out_of_mistake(invalid: ValidationError) -> ValidationError {
    let field = invalid.field.rsplit('.').next().unwrap_or_default();
    if PRICED_FIELDS.contains(&field) { validation_error!("", "bad-needs-prices") } else { invalid }
}
