//! Halls: drawn row by row, or imported from pretix's editor.

use std::sync::Arc;

use actix_web::web::{Path, Payload, Query};
use actix_web::{HttpRequest, HttpResponse};
use askama::Template;
use serde::Deserialize;
use serde_json::json;
use web::body::{self, BodyError, Form as Sent, Format, JsonLimits};
use web::forms::{Field, Filled, Form, Kind, button, cell, text};
use web::refusal::Refusal;
use web::report::Rows;
use web::sheet::{Section, Sheet, Told, seen_at};
use web::texts::Words;

use super::picture::Picture;
use super::{Answer, Grid, Is, Manager, grid_field, mistaken, read, read_grid};
use crate::plan::pretix::{self, FILE_BYTES_MAX};
use crate::plan::{Design, HallId, SEATS_MAX, drawn};
use crate::venue::Hall;

pub(super) const PATH: &str = "/halls";
/// In an address, a hall that does not exist yet.
const NEW: HallId = 0;

const DRAWING: Grid = ("drawing", &[("row", Is::Text), ("seats", Is::Text), ("zone", Is::Text), ("section", Is::Text)]);
const STANDING: Grid = ("standing", &[("zone", Is::Text), ("places", Is::Whole)]);
const NAMES: Grid = ("names", &[("key", Is::Text), ("name", Is::Text)]);

#[derive(Deserialize)]
struct Name {
    key: String,
    name: String,
}

#[derive(Template)]
#[template(path = "upload.html")]
struct Upload<'a> {
    words: &'a Words,
    hall: HallId,
}

fn upload(words: &Words, hall: HallId) -> Result<Section, Refusal> {
    let mut section = Section::new(words.say("halls-import")).note(words.say("halls-import-help"));
    section.html = Upload { words, hall }.render().map_err(Refusal::failed)?;
    Ok(section)
}

pub(super) async fn list(page: Manager) -> Answer {
    let words = &page.words;
    let halls = Vec::from_iter(page.run(words, |venue, _| Ok(venue.halls())).await?);
    let table =
        Rows::new(&halls).text("hall", |(_, it)| it.design.name.clone()).count("places", |(_, it)| it.plan.capacity());
    let link = |row: usize| Some(format!("{PATH}/{}", halls[row].0));
    let mut list = Section::new(words.say("halls-title")).table(words, &table.table(), &words.say("halls-none"), link);
    list.links.push((words.say("halls-draw"), format!("{PATH}/{NEW}")));
    page.draw_sheet(
        &words.say("halls-title"),
        PATH,
        &Sheet { sections: vec![list, upload(words, NEW)?], ..Sheet::default() },
    )
}

async fn hall(page: &Manager, id: HallId) -> Result<Arc<Hall>, Refusal> {
    let found = page.run(&page.words, move |venue, _| Ok(venue.halls().remove(&id))).await?;
    found.or((id == NEW).then(Arc::default)).ok_or_else(Refusal::no_such_page)
}

fn is_imported(design: &Design) -> bool {
    design.drawing.is_empty() && !design.draft.rows.is_empty()
}

fn fields(words: &Words, design: &Design) -> Vec<Field> {
    let name = Field::new("name", words.say("column-name"), Kind::Text).heading(words.say("column-hall"));
    vec![name, grid_field(words, if is_imported(design) { NAMES } else { DRAWING }), grid_field(words, STANDING)]
}

fn form(words: &Words, id: HallId, Hall { design, .. }: &Hall) -> Form {
    let name = |zone: &crate::plan::Zone| json!({ "key": zone.key, "name": design.names.get(&zone.key).unwrap_or(&zone.name) });
    let names: Vec<_> = design.draft.zones.iter().map(name).collect();
    let values = json!({ "name": design.name, "drawing": design.drawing, "standing": design.standing, "names": names });
    let form = Form::post("", format!("{PATH}/{id}"), vec![button("save", words.say("save"))]);
    form.fields(fields(words, design)).editing(&values)
}

fn draw(page: &Manager, id: HallId, hall: &Hall, told: Told) -> Answer {
    let (words, plan) = (&page.words, &*hall.plan);
    let mut sections = Vec::new();
    if id != NEW {
        let mut shown = Section::new(words.with("halls-places", [("count", plan.capacity().into())]));
        shown.html =
            Picture { words, plan, live: None, states: &[], is_for_manager: true, prices: None, chosen: "" }.html()?;
        shown.facts =
            hall.design.draft.warnings.iter().map(|(key, names)| (words.say(key), names.join(", "))).collect();
        sections.push(shown);
    }
    let mut edit = Section::new(words.say("halls-edit"));
    edit.forms.push(form(words, id, hall));
    sections.extend([edit, upload(words, id)?]);
    let title = if id == NEW { words.say("halls-draw") } else { hall.design.name.clone() };
    page.draw_sheet(&title, PATH, &Sheet { told, sections, ..Sheet::default() })
}

pub(super) async fn page(page: Manager, id: Path<HallId>, query: Query<Filled>) -> Answer {
    draw(&page, *id, &*hall(&page, *id).await?, Told::done((text(&query, "done") == "save").then(|| page.say("saved"))))
}

pub(super) async fn save(page: Manager, id: Path<HallId>, Sent(sent): Sent<Filled>) -> Answer {
    let (id, words) = (*id, &page.words);
    let hall = hall(&page, id).await?;
    if let Some(stale) = form(words, id, &hall).stale(words, &sent) {
        return draw(&page, id, &hall, stale);
    }
    let saved = async {
        let (values, mut design) = (read(words, &fields(words, &hall.design), &sent)?, hall.design.clone());
        (design.name, design.standing) =
            (cell(&values, "name").unwrap_or_default(), read_grid(words, STANDING, &values)?);
        if is_imported(&design) {
            design.names =
                read_grid(words, NAMES, &values)?.into_iter().map(|Name { key, name }| (key, name)).collect();
            design
                .draft
                .warnings
                .retain(|(key, _)| key != "warn-zones" || design.names.values().any(|it| it.starts_with('#')));
        } else {
            design.drawing = read_grid(words, DRAWING, &values)?;
            design.draft = drawn::draw(&design.drawing).map_err(|mistake| mistaken(words, &mistake))?;
        }
        page.change(words, move |venue, now| venue.put_hall(Some(id), design, now)).await
    };
    match saved.await {
        Ok(id) => Ok(seen_at(&format!("{PATH}/{id}?done=save"))),
        Err(refusal) => draw(&page, id, &hall, Told::refused(refusal, sent)),
    }
}

/// The body is the file. A new hall gets the plan's own name; a hall of that name gets the plan.
pub(super) async fn import(page: Manager, id: Path<HallId>, request: HttpRequest, payload: Payload) -> Answer {
    /// Each seat is an object with a position and a handful of fields.
    const LIMITS: JsonLimits = JsonLimits { containers: 3 * SEATS_MAX, values: 16 * SEATS_MAX };
    let (id, words) = (*id, &page.words);
    let imported = async {
        let too_large = || Refusal::too_large(words.with("bad-plan-size", [("max", (FILE_BYTES_MAX >> 20).into())]));
        let bytes = body::read(&request, payload.into_inner(), FILE_BYTES_MAX, Format::Json(LIMITS)).await;
        let bytes = bytes
            .map_err(|error| if matches!(error, BodyError::TooManyBytes(_)) { too_large() } else { error.refusal() })?;
        let read = actix_web::web::block(move || pretix::read(&bytes)).await.map_err(Refusal::failed)?;
        let (name, draft) = read.map_err(|mistake| mistaken(words, &mistake))?;
        let name =
            Some(name.trim().to_owned()).filter(|name| !name.is_empty()).unwrap_or_else(|| words.say("column-hall"));
        let put = page.change(words, move |venue, now| {
            let id = Some(id).filter(|id| *id != NEW).or_else(|| venue.programme().hall_named(&name));
            let before = id.and_then(|id| venue.halls().remove(&id)).map(|hall| hall.design.clone());
            let before = before.unwrap_or(Design { name, ..Design::default() });
            venue.put_hall(id, Design { draft, drawing: Vec::new(), ..before }, now)
        });
        put.await
    };
    let id = imported.await.map_err(Refusal::as_json)?;
    Ok(HttpResponse::Ok().json(json!({ "page": format!("{PATH}/{id}?done=save") })))
}
