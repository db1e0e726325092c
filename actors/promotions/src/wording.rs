//! Puts fields and mistakes into words, for pages, scripts and programs.

use domain::validation::ValidationError;
use web::texts::Localizer;

pub(crate) fn label(l10n: &Localizer, field: &str) -> String {
    l10n.find(&format!("field-{}", field.replace('_', "-"))).unwrap_or_else(|| field.to_owned())
}

/// Words a mistake as a sentence, with the label of its field.
pub(crate) fn error_message(l10n: &Localizer, invalid: &ValidationError) -> String {
    let why = web::forms::explain(l10n, invalid);
    if invalid.field.is_empty() {
        return why;
    }
    let row = invalid.field.split_once('.').and_then(|(row, _)| row.parse::<u32>().ok());
    let field = match row {
        Some(row) => l10n.tr_with("row", [("label", label(l10n, "rows").into()), ("row", row.into())]),
        None => label(l10n, &invalid.field),
    };
    l10n.tr_with("form-field", [("field", field.into()), ("why", why.into())])
}
