//! The parts that all pages share which send an order to a node: its reason, its rejection and its answer.

use web::forms::{Field, FieldKind};
use web::http_error::HttpError;
use web::page::Page;
use web::page_layout::{PageLayout, Section};
use web::texts::Localizer;

use super::{clock_of, grid_table};
use crate::Fleet;
use crate::wire::{NodeAction, NodeOrderResult, OrderRejection};

const REASON_CHARS_MAX: usize = 200;

pub(super) fn reason_field(l10n: &Localizer) -> Field {
    Field::new("why", l10n.tr("column-why"), FieldKind::Text)
}

/// Refuses a text that is too long or has control characters.
pub(super) fn check_line(l10n: &Localizer, text: &str, chars_max: usize) -> Result<(), HttpError> {
    if text.chars().count() > chars_max || text.contains(char::is_control) {
        return Err(HttpError::against_rules(l10n.tr_with("act-too-long", [("max", chars_max.into())])));
    }
    Ok(())
}

pub(super) fn check_reason(l10n: &Localizer, reason: &str) -> Result<(), HttpError> {
    check_line(l10n, reason, REASON_CHARS_MAX)
}

pub(super) fn refusal(l10n: &Localizer, rejection: &OrderRejection) -> HttpError {
    HttpError::conflict(rejection.message(l10n))
}

/// Sends an order in the visitor's name, and waits until the node has carried it out.
pub(super) async fn send_order<R>(
    page: &Page<R, Fleet>,
    node: &str,
    action: NodeAction,
    reason: &str,
) -> Result<(), HttpError> {
    check_reason(&page.l10n, reason)?;
    let answer = page.order(node, action, &page.principal.name, reason).await;
    answer.map(drop).map_err(|rejection| refusal(&page.l10n, &rejection))
}

/// Shows the tables of a node's answer below `sections`, or its rejection above them.
pub(super) fn answer_layout<R>(
    page: &Page<R, Fleet>,
    node: &str,
    sections: Vec<Section>,
    answer: NodeOrderResult,
) -> PageLayout {
    let l10n = &page.l10n;
    let clock = clock_of(page, node);
    let mut layout = PageLayout { sections, ..PageLayout::default() };
    match answer {
        Ok(grids) => layout.sections.extend(grids.iter().map(|grid| Section::of(grid_table(l10n, grid, &clock)))),
        Err(rejection) => layout.flash.refusal = Some(refusal(l10n, &rejection)),
    }
    layout
}
