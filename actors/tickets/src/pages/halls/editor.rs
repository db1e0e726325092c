//! The page on which a hall is drawn by dragging. `hall_editor.js` does the drawing, and posts the whole sketch.

use std::collections::BTreeSet;

use actix_web::HttpRequest;
use actix_web::web::{Path, Payload};
use askama::Template;
use web::http_error::{HttpError, HttpResult};
use web::texts::Localizer;

use super::{NEW, PATH, find_hall, read_plan_body, saved_answer};
use crate::pages::{ManagerPage, change_venue};
use crate::plan::sketch::HallSketch;
use crate::plan::{COLOURS, HallId, SEATS_MAX};

#[derive(Template)]
#[template(path = "hall_editor.html")]
struct HallEditorTemplate<'a> {
    l10n: &'a Localizer,
    /// The [`HallSketch`] as JSON.
    sketch: String,
    /// The zones of all halls are offered, because prices go by their names.
    zone_names: BTreeSet<&'a String>,
    colours: String,
    seats_max: usize,
    is_typed: bool,
}

pub(super) async fn page(page: ManagerPage, id: Path<HallId>) -> HttpResult {
    let l10n = &page.l10n;
    let hall = find_hall(&page, *id).await?;
    let programme = page.run(l10n, |venue, _| Ok(venue.programme())).await?;
    let editor = HallEditorTemplate {
        l10n,
        sketch: serde_json::to_string(&HallSketch::of(&hall.design, &hall.plan)).map_err(HttpError::internal)?,
        zone_names: programme.halls.values().flat_map(|hall| &hall.zones).collect(),
        colours: COLOURS.join(" "),
        seats_max: SEATS_MAX,
        is_typed: !hall.design.drawing.is_empty(),
    };
    let title = if *id == NEW { l10n.tr("halls-draw") } else { hall.design.name.clone() };
    page.render(&title, PATH, &editor)
}

pub(super) async fn save(page: ManagerPage, id: Path<HallId>, request: HttpRequest, payload: Payload) -> HttpResult {
    let id = *id;
    let saved = async {
        let bytes = read_plan_body(&page.l10n, &request, payload).await?;
        let sketch: HallSketch = serde_json::from_slice(&bytes).map_err(|error| web::body::malformed(&error))?;
        let change = change_venue(&page, move |venue, now| {
            let before = venue.timetable().halls().get(&id).cloned().unwrap_or_default();
            venue.put_hall(Some(id), sketch.design(&before.design)?, now)
        });
        change.await
    };
    saved.await.map(saved_answer).map_err(HttpError::as_json)
}
