//! At a venue, what the head office keeps stands in tables of its own, which have no inputs.

use web::page_layout::Section;
use web::table::TableOf;
use web::texts::Localizer;

use crate::setup::VenueSetup;

/// Returns the head office's `rows` for one grid of the set-up, if there are any.
pub(super) fn section(l10n: &Localizer, grid: &str, rows: &VenueSetup) -> Option<Section> {
    let title = l10n.tr_with("chain-from-office", [("name", l10n.tr(&format!("grid-{grid}")).into())]);
    let table = match grid {
        "shows" => TableOf::new(title, &rows.shows)
            .text(l10n.tr("column-name"), |show| show.name.clone())
            .number(l10n.tr("column-minutes"), |show| l10n.count(show.minutes))
            .text(l10n.tr("column-age"), |show| show.age_label())
            .text(l10n.tr("column-certificate"), |show| show.certificate.clone())
            .text(l10n.tr("column-rules"), |show| show.rules.clone())
            .or(String::new()),
        "refunds" => TableOf::new(title, &rows.refunds)
            .text(l10n.tr("column-rules"), |rule| rule.rules.clone())
            .number(l10n.tr("column-days"), |rule| l10n.count(rule.days))
            .number(l10n.tr("column-percent"), |rule| l10n.count(rule.percent))
            .or(String::new()),
        "prices" => TableOf::new(title, &rows.prices)
            .text(l10n.tr("column-scale"), |price| price.scale.clone())
            .text(l10n.tr("column-zone"), |price| price.zone.clone())
            .text(l10n.tr("column-tariff"), |price| price.tariff.clone())
            .number(l10n.tr("column-price"), |price| l10n.money(price.price))
            .number(l10n.tr("column-least"), |price| price.least.map(|least| l10n.count(least)).unwrap_or_default())
            .or(String::new()),
        _ => return None,
    };
    (!table.rows.is_empty()).then(|| Section::of(table))
}
