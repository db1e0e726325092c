//! Halls: drawn in the editor, typed row by row, or imported from pretix's editor.

mod editor;

use std::sync::Arc;

use actix_web::web::{Path, Payload, Query};
use actix_web::{HttpRequest, HttpResponse};
use askama::Template;
use serde::Deserialize;
use serde_json::json;
use web::body::{self, BodyFormat, FormBody, JsonLimits, RequestBodyError};
use web::components::PageLink;
use web::forms::lenient::{EditAction, Lenient, Repeated};
use web::forms::{Field, FieldKind, Form, button, cell};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::report::ReportBuilder;
use web::routes::{GuardedRoute, asset, get, post};
use web::texts::Localizer;

use super::grid::{CellKind, InputGrid, grid_field, read_grid};
use super::picture::PlanTemplate;
use super::{ManagerPage, change_venue, read};
use crate::plan::pretix::{self, FILE_BYTES_MAX};
use crate::plan::{HallDesign, HallId, NAME_CHARS_MAX, SEATS_MAX, drawn};
use crate::programme::Programme;
use crate::rights::ManageTickets;
use crate::venue::Hall;

pub(super) const PATH: &str = "/halls";
/// In an address, this stands for a hall that does not exist yet.
const NEW: HallId = 0;

const DRAWING: InputGrid = InputGrid {
    name: "drawing",
    columns: &[
        ("row", CellKind::Text),
        ("seats", CellKind::Text),
        ("zone", CellKind::Text),
        ("section", CellKind::Text),
    ],
};
const STANDING: InputGrid =
    InputGrid { name: "standing", columns: &[("zone", CellKind::Text), ("places", CellKind::Whole)] };
const NAMES: InputGrid = InputGrid { name: "names", columns: &[("key", CellKind::Text), ("name", CellKind::Text)] };

#[derive(Deserialize)]
struct NamedKey {
    /// The seats that a file gives no category have an empty one.
    #[serde(default)]
    key: String,
    name: String,
}

#[derive(Template)]
#[template(path = "upload.html")]
struct UploadTemplate<'a> {
    l10n: &'a Localizer,
    hall: HallId,
}

pub(super) fn routes() -> Vec<GuardedRoute> {
    vec![
        get(PATH, Some(ManageTickets), |route| route.to(list)),
        get("/halls/{id}", Some(ManageTickets), |route| route.to(page)),
        post("/halls/{id}", Some(ManageTickets), |route| route.to(save)),
        post("/halls/{id}/plan", Some(ManageTickets), |route| route.to(import)),
        get("/halls/{id}/editor", Some(ManageTickets), |route| route.to(editor::page)),
        post("/halls/{id}/editor", Some(ManageTickets), |route| route.to(editor::save)),
        asset("/tickets/pages.css", None, include_str!("../../assets/pages.css")),
        asset("/tickets/elements.js", None, include_str!("../../assets/elements.js")),
        asset("/tickets/plan.js", None, include_str!("../../assets/plan.js")),
        asset("/tickets/hall_editor.js", None, include_str!("../../assets/hall_editor.js")),
        asset("/tickets/hall_sketch.js", None, include_str!("../../assets/hall_sketch.js")),
    ]
}

fn upload_section(l10n: &Localizer, hall: HallId) -> Result<Section, HttpError> {
    let mut section = Section::new(l10n.tr("halls-import")).note(l10n.tr("halls-import-help"));
    section.html = UploadTemplate { l10n, hall }.render().map_err(HttpError::internal)?;
    Ok(section)
}

async fn list(page: ManagerPage) -> HttpResult {
    let l10n = &page.l10n;
    let mut halls = Vec::from_iter(page.run(l10n, |venue, _| Ok(venue.timetable().halls().clone())).await?);
    halls.retain(|(_, hall)| !hall.design.is_removed);
    let table = ReportBuilder::new(&halls)
        .text("hall", |(_, hall)| hall.design.name.clone())
        .count("places", |(_, hall)| hall.plan.capacity());
    let link = |row: usize| Some(format!("{PATH}/{}", halls[row].0));
    let mut list = Section::new(l10n.tr("halls-title")).table(l10n, &table.table(), &l10n.tr("halls-none"), link);
    list.links.push((l10n.tr("halls-draw"), format!("{PATH}/{NEW}/editor")));
    list.links.push((l10n.tr("halls-type"), format!("{PATH}/{NEW}")));
    page.render_sheet(
        &l10n.tr("halls-title"),
        PATH,
        &PageLayout { sections: vec![list, upload_section(l10n, NEW)?], ..PageLayout::default() },
    )
}

async fn find_hall(page: &ManagerPage, id: HallId) -> Result<Arc<Hall>, HttpError> {
    let found = page.run(&page.l10n, move |venue, _| Ok(venue.timetable().halls().get(&id).cloned())).await?;
    match found.filter(|hall| !hall.design.is_removed) {
        Some(hall) => Ok(hall),
        None if id == NEW => Ok(Arc::default()),
        None => Err(HttpError::no_such_page()),
    }
}

/// The seats of an imported plan, or of one from the editor, cannot be shown as typed rows.
fn is_placed_freely(design: &HallDesign) -> bool {
    design.drawing.is_empty() && !design.draft.rows.is_empty()
}

fn fields(l10n: &Localizer, design: &HallDesign) -> Vec<Field> {
    let name = Field::new("name", l10n.tr("column-name"), FieldKind::Text).heading(l10n.tr("column-hall"));
    vec![name, grid_field(l10n, if is_placed_freely(design) { NAMES } else { DRAWING }), grid_field(l10n, STANDING)]
}

fn form(l10n: &Localizer, id: HallId, Hall { design, .. }: &Hall) -> Form {
    let mut names = Vec::new();
    for zone in &design.draft.zones {
        let name = design.names.get(&zone.key).unwrap_or(&zone.name);
        names.push(json!({ "key": zone.key, "name": name }));
    }
    let values = json!({ "name": design.name, "drawing": design.drawing, "standing": design.standing, "names": names });
    let form = Form::post("", format!("{PATH}/{id}"), vec![button("save", l10n.tr("save"))]);
    form.fields(fields(l10n, design)).editing(&values)
}

fn render(page: &ManagerPage, id: HallId, hall: &Hall, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let plan = &*hall.plan;
    let mut sections = Vec::new();
    if id != NEW {
        let mut preview = Section::new(l10n.tr_with("halls-places", [("count", plan.capacity().into())]));
        preview.html =
            PlanTemplate { l10n, plan, live: None, states: &[], is_for_manager: true, prices: None, chosen: "" }
                .html()?;
        preview.facts =
            hall.design.draft.warnings.iter().map(|(key, names)| (l10n.tr(key), names.join(", "))).collect();
        sections.push(preview);
    }

    let mut edit = Section::new(l10n.tr("halls-edit"));
    edit.forms.push(form(l10n, id, hall));
    sections.extend([edit, upload_section(l10n, id)?]);
    if id != NEW {
        let remove = button("remove", l10n.tr("halls-remove")).asks(l10n.tr("halls-remove-sure"));
        let mut removal = Section::new(l10n.tr("halls-remove"));
        removal.forms.push(Form::post("", format!("{PATH}/{id}"), vec![remove]));
        sections.push(removal);
    }
    let title = if id == NEW { l10n.tr("halls-type") } else { hall.design.name.clone() };
    let actions = vec![PageLink::new(l10n.tr("halls-open-editor"), format!("{PATH}/{id}/editor"))];
    page.render_sheet(&title, PATH, &PageLayout { flash, actions, sections, ..PageLayout::default() })
}

#[derive(Deserialize)]
struct HallQuery {
    done: String,
}

async fn page(page: ManagerPage, id: Path<HallId>, query: Query<Lenient<HallQuery>>) -> HttpResult {
    let hall = find_hall(&page, *id).await?;
    let done = (query.done == "save").then(|| page.tr("saved"));
    render(&page, *id, &hall, Flash::done(done))
}

#[derive(Deserialize)]
struct HallForm {
    #[serde(rename = "do")]
    action: EditAction,
    #[serde(rename = "drawing.row")]
    row_names: Repeated,
}

fn read_design(l10n: &Localizer, before: &HallDesign, sent: &Lenient<HallForm>) -> Result<HallDesign, HttpError> {
    // Typed rows replace the plan, however it was made.
    let has_rows = sent.row_names.iter().any(|row| !row.is_empty());
    let mut design = if has_rows { HallDesign::default() } else { before.clone() };
    let values = read(l10n, &fields(l10n, &design), &sent.pairs)?;
    design.name = cell(&values, "name").unwrap_or_default();
    design.standing = read_grid(l10n, STANDING, &values)?;
    if is_placed_freely(&design) {
        design.names = read_grid(l10n, NAMES, &values)?.into_iter().map(|NamedKey { key, name }| (key, name)).collect();
        let has_unnamed_zone = design.names.values().any(|name| name.starts_with('#'));
        design.draft.warnings.retain(|(key, _)| key != "warn-zones" || has_unnamed_zone);
    } else {
        design.drawing = read_grid(l10n, DRAWING, &values)?;
        design.draft = drawn::draw(&design.drawing).map_err(|invalid| web::forms::refuse_value(l10n, &invalid))?;
    }
    Ok(design)
}

async fn save(page: ManagerPage, id: Path<HallId>, FormBody(sent): FormBody<Lenient<HallForm>>) -> HttpResult {
    let id = *id;
    let l10n = &page.l10n;
    let hall = find_hall(&page, id).await?;
    if sent.action == EditAction::Remove && id != NEW {
        let design = HallDesign { is_removed: true, ..hall.design.clone() };
        return match change_venue(&page, move |venue, now| venue.put_hall(Some(id), design, now)).await {
            Ok(_) => Ok(redirect(PATH)),
            Err(refusal) => render(&page, id, &hall, Flash::refused(refusal, sent.pairs)),
        };
    }
    if let Some(stale) = form(l10n, id, &hall).stale(l10n, &sent.pairs) {
        return render(&page, id, &hall, stale);
    }

    let saved = async {
        let design = read_design(l10n, &hall.design, &sent)?;
        change_venue(&page, move |venue, now| venue.put_hall(Some(id), design, now)).await
    };
    match saved.await {
        Ok(id) => Ok(redirect(&format!("{PATH}/{id}?done=save"))),
        Err(refusal) => render(&page, id, &hall, Flash::refused(refusal, sent.pairs)),
    }
}

/// The body is the file. A new hall gets the plan's own name.
async fn import(page: ManagerPage, id: Path<HallId>, request: HttpRequest, payload: Payload) -> HttpResult {
    let id = import_plan(&page, *id, &request, payload).await.map_err(HttpError::as_json)?;
    Ok(saved_answer(id))
}

/// Tells a script which page to open next.
fn saved_answer(id: HallId) -> HttpResponse {
    HttpResponse::Ok().json(json!({ "page": format!("{PATH}/{id}?done=save") }))
}

async fn read_plan_body(l10n: &Localizer, request: &HttpRequest, payload: Payload) -> Result<Vec<u8>, HttpError> {
    /// Each seat is an object with a position and a handful of fields.
    const LIMITS: JsonLimits = JsonLimits { containers: 3 * SEATS_MAX, values: 16 * SEATS_MAX };

    let bytes = body::read(request, payload.into_inner(), FILE_BYTES_MAX, BodyFormat::Json(LIMITS)).await;
    bytes.map_err(|error| match error {
        RequestBodyError::TooManyBytes(_) => {
            let megabytes = FILE_BYTES_MAX >> 20;
            HttpError::too_large(l10n.tr_with("bad-plan-size", [("max", megabytes.into())]))
        }
        error => error.refusal(),
    })
}

/// Adds a number to a name that another hall has.
fn free_name(programme: &Programme, name: String) -> String {
    let stem: String = name.chars().take(NAME_CHARS_MAX - " (100)".len()).collect();
    let numbered = (2..=programme.halls.len() + 1).map(|number| format!("{stem} ({number})"));
    std::iter::once(name).chain(numbered).find(|name| programme.hall_named(name).is_none()).unwrap_or_default()
}

async fn import_plan(
    page: &ManagerPage,
    id: HallId,
    request: &HttpRequest,
    payload: Payload,
) -> Result<HallId, HttpError> {
    let l10n = &page.l10n;
    let bytes = read_plan_body(l10n, request, payload).await?;
    let parsed = actix_web::web::block(move || pretix::read(&bytes)).await.map_err(HttpError::internal)?;
    let (name, draft) = parsed.map_err(|invalid| web::forms::refuse_value(l10n, &invalid))?;
    let name = match name.trim() {
        "" => l10n.tr("column-hall"),
        name => name.to_owned(),
    };

    change_venue(page, move |venue, now| {
        let before = match venue.timetable().halls().get(&id).cloned() {
            Some(hall) => hall.design.clone(),
            None => HallDesign { name: free_name(&venue.programme(), name), ..HallDesign::default() },
        };
        venue.put_hall(Some(id), before.with_imported(draft), now)
    })
    .await
}
