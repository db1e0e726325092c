//! Asks about the names and prices of a file whose headings do not say where they are, or in which unit.

use domain::barcode::looks_like_gtin;
use domain::money::{Money, has_whole_units};
use imports::{ImportQuestion, ImportReport, heading_key, matches_pattern};
use sheets::cell;

use super::layout::ImportLayout;
use super::systems::{is_cost_column, is_stock_column};

/// The answer to this question is [`MINOR`] if 7799 means 77.99.
pub const PRICE_UNIT: &str = "price-unit";
pub const MINOR: &str = "minor";
const MAJOR: &str = "major";
const MINOR_HEADINGS: &str = "*cents*|*cent|*pence*|*pennies*|*minor*|*centavos*|*centimes*|*копе*|*копій*|*коп";
/// Whole prices whose middle one is lower are not taken for cents.
const MIDDLE_CENTS_MIN: i64 = 200;

fn names_minor_units(heading: &str) -> bool {
    let key = heading_key(heading);
    matches_pattern(&key, MINOR_HEADINGS) && !key.contains("percent")
}

/// Asks for the unit if the heading of whole prices names cents. With `judges_values` high numbers are reason enough.
pub(super) fn has_minor_prices(report: &mut ImportReport, judges_values: bool) -> bool {
    let Some(at) = report.columns.of("price").filter(|_| !has_whole_units()) else { return false };
    let whole = report.first_values(at).into_iter().filter(|text| cell::is_number(text)).map(str::parse::<i64>);
    let Ok(mut prices) = whole.collect::<Result<Vec<_>, _>>() else { return false };
    prices.sort_unstable();
    let Some(&middle) = prices.get(prices.len() / 2) else { return false };
    let is_suspect = names_minor_units(&report.columns.all[at].name)
        || report.options.answer_to(PRICE_UNIT).is_some()
        || judges_values && report.system.is_none() && middle >= MIDDLE_CENTS_MIN;
    if !is_suspect {
        return false;
    }

    let kind = report.kind;
    let text = kind.phrase(|words| words.text("import-ask-price-unit", &[("given", middle.to_string())]));
    let amount = |minor: i64| kind.phrase(|words| words.l10n.money(Money::from_minor(minor.clamp(0, i64::MAX / 100))));
    let question = ImportQuestion::new(PRICE_UNIT, text)
        .choice(MINOR, amount(middle))
        .choice(MAJOR, amount(middle.saturating_mul(100)));
    report.ask(question.remembered()).as_deref() == Some(MINOR)
}

/// Returns the columns that may have the selling price, the likeliest first.
pub(super) fn price_candidates(report: &ImportReport) -> Vec<usize> {
    let mut columns = report.unknown_columns(|text| cell::is_number(text) && !looks_like_gtin(text));
    let is_flag = |at: &usize| report.first_values(*at).iter().all(|text| ["0", "1"].contains(text));
    columns.retain(|at| !is_stock_column(&report.columns.all[*at].name) && !is_flag(at));
    columns.sort_by_key(|at| {
        let name = &report.columns.all[*at].name;
        let has_fractions = report.first_values(*at).iter().any(|text| text.contains(['.', ',']));
        (is_cost_column(report.system, name), !names_minor_units(name), !has_fractions)
    });
    columns
}

/// Returns the columns that may have the name. One with many different values comes first.
pub(super) fn name_candidates(report: &ImportReport) -> Vec<usize> {
    let mut columns = report.unknown_columns(|text| text.contains(char::is_alphabetic) && !text.contains("://"));
    columns.sort_by_key(|at| {
        let values = std::collections::BTreeSet::from_iter(report.first_values(*at));
        std::cmp::Reverse(values.iter().map(|text| 1 + usize::from(text.contains(' '))).sum::<usize>())
    });
    columns
}

/// Asks after the check, since a file that only changes known items needs neither a name nor a price.
pub(super) fn ask_for_missing(layout: &ImportLayout, report: &mut ImportReport) {
    let lacks_all_names = !layout.has("spare_name") && report.rows > 0 && report.bad_rows == report.rows;
    let names = name_candidates(report);
    if lacks_all_names && !names.is_empty() {
        report.ask_about_missing("name", &names);
    }
    let lacks_prices = report.notes.iter().any(|note| note.kind == "no-price");
    let prices = price_candidates(report);
    if lacks_prices && !prices.is_empty() {
        report.ask_about_missing("price", &prices);
    }
}
