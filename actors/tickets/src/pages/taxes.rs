//! The column "Tax" of shows and passes, which holds the name of a tax class or a rate.

use domain::tax::TaxClassId;
use domain::vat::VatRate;
use messages::v1::settings::TaxRules;
use serde_json::{Value, json};
use web::forms::cell;
use web::http_error::HttpError;
use web::texts::Localizer;

/// Puts the name of its class in place of each row's rate.
pub(super) fn show_classes(rules: &TaxRules, rows: &mut Value) {
    for row in rows.as_array_mut().into_iter().flatten() {
        if let Some(id) = row["tax_class"].as_str().map(|id| TaxClassId(id.to_owned())) {
            row["vat"] = rules.chosen(VatRate::None, Some(&id)).into();
        }
    }
}

/// Puts a rate in place of what was typed in each of `rows`, and returns the rows' classes. In a shop without classes
/// the cells stay as they are.
pub(super) fn read_classes(
    l10n: &Localizer,
    rules: &TaxRules,
    rows: &mut Value,
) -> Result<Vec<Option<TaxClassId>>, HttpError> {
    if rules.classes.is_empty() {
        return Ok(Vec::new());
    }

    let mut classes = Vec::new();
    for row in rows.as_array_mut().into_iter().flatten() {
        let typed = cell(row, "vat").unwrap_or_default();
        let choice = rules.choose(&typed).ok_or_else(|| {
            let names: Vec<&str> = rules.classes.iter().map(|class| class.name.as_str()).collect();
            let args = [("given", typed.as_str().into()), ("known", names.join(", ").into())];
            HttpError::against_rules(l10n.tr_with("bad-tax", args))
        })?;
        row["vat"] = json!(choice.rate);
        classes.push(choice.class);
    }
    Ok(classes)
}
