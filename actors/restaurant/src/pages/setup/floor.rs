//! The editor of a room's floor plan. Its form has a row for each table, and the script moves tables by editing those.

use actix_web::web::Query;
use askama::Template;
use domain::require;
use domain::validation::ValidationError;
use serde::Deserialize;
use serde_json::{Value, json};
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{self, Field, FieldKind, Form, button, cell, choice, rows_of};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::texts::Localizer;

use super::{SetupPage, room_tabs, store};
use crate::setup::cells::{flag, list, number};
use crate::setup::{PLAN_HEIGHT, PLAN_WIDTH, RestaurantSetup, Room, TablePlace, table_names};

pub(crate) const PATH: &str = "/restaurant/floor";

#[derive(Deserialize)]
pub(crate) struct FloorPlanQuery {
    room: String,
    saved: bool,
}

#[derive(Template)]
#[template(path = "floor_editor.html")]
struct EditorTemplate<'a> {
    l10n: &'a Localizer,
    rooms: &'a [Room],
    shown: &'a Room,
}

fn address(room: &str) -> String {
    with_query(PATH, [("room", room)])
}

fn plan_fields(l10n: &Localizer) -> Vec<Field> {
    let columns = ["table", "seats", "x", "y", "width", "height", "round"]
        .map(|name| choice(name, l10n.tr(&format!("plan-{name}"))));
    vec![Field::new("places", l10n.tr("plan-numbers"), FieldKind::Rows(columns.into())).folded(l10n.tr("plan-numbers"))]
}

/// Tables without a place are offered one, which they get when the plan is saved.
fn plan_form(l10n: &Localizer, room: &Room) -> Form {
    let plan = room.clone().arranged().plan;
    let row = |table: &String| {
        let mut row = json!(plan.get(table));
        row["table"] = json!(table);
        row["round"] = json!(plan.get(table).is_some_and(|place| place.is_round).then_some("1"));
        row
    };
    let form = Form::post("", address(&room.name), vec![button("save", l10n.tr("plan-save"))]);
    form.fields(plan_fields(l10n)).editing(&json!({ "places": Value::from_iter(room.tables.iter().map(row)) }))
}

fn room_fields(l10n: &Localizer) -> Vec<Field> {
    vec![
        Field::new("name", l10n.tr("column-room"), FieldKind::Text),
        Field::new("tables", l10n.tr("column-tables"), FieldKind::Text).optional().help(l10n.tr("plan-tables-help")),
    ]
}

fn render(page: &SetupPage, room_name: &str, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let published = page.menu.borrow().clone();
    let rooms = &published.setup.rooms;
    let mut sections = Vec::new();
    if let Some(shown) = rooms.iter().find(|room| room.name == room_name).or(rooms.first()) {
        let mut plan = Section::new(l10n.tr("plan-title"));
        plan.html = EditorTemplate { l10n, rooms, shown }.render().map_err(HttpError::internal)?;
        plan.forms.push(plan_form(l10n, shown));
        sections.push(plan);
    }
    let mut add = Section::new(l10n.tr("plan-add-room"));
    add.forms.push(Form::post("", PATH, vec![button("add", l10n.tr("plan-add-room"))]).fields(room_fields(l10n)));
    sections.push(add);
    page.render_sheet(
        &l10n.tr("plan-title"),
        PATH,
        &PageLayout { flash, tabs: room_tabs(l10n), tab: PATH, sections, ..PageLayout::default() },
    )
}

pub(crate) async fn page(page: SetupPage, query: Query<Lenient<FloorPlanQuery>>) -> HttpResult {
    render(&page, &query.room, Flash::done(query.saved.then(|| page.tr("saved"))))
}

fn read_plan(values: &Value, name: &str, others: &[Room]) -> Result<Room, ValidationError> {
    let taken = table_names(others);
    let mut room = Room { name: name.to_owned(), ..Room::default() };
    for row in rows_of(values, "places") {
        let table = cell(row, "table").unwrap_or_default();
        // Rooms list their tables with commas between them.
        require!(!table.contains(','), "", "bad-plan-comma", name = table);
        let table = room.add_table(&table, &taken);
        let Some(x) = number(row, "x")? else { continue };
        let or_zero = |column| number(row, column).map(Option::unwrap_or_default);
        let is_round = flag(row, "round")?.unwrap_or(false);
        room.plan.insert(
            table,
            TablePlace {
                x,
                y: or_zero("y")?,
                width: or_zero("width")?,
                height: or_zero("height")?,
                is_round,
                seats: or_zero("seats")?,
            },
        );
    }
    Ok(room)
}

#[derive(Deserialize)]
pub(crate) struct RoomForm {
    #[serde(rename = "do")]
    action: RoomAction,
    name: String,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum RoomAction {
    Add,
    #[serde(other)]
    SavePlan,
}

/// Adds a room, or replaces the plan of one. Returns the room's name.
async fn put_room(
    page: &SetupPage,
    mut setup: RestaurantSetup,
    name: &str,
    form: &Lenient<RoomForm>,
) -> Result<String, HttpError> {
    let l10n = &page.l10n;
    let mut index = setup.rooms.len();
    let room = if form.action == RoomAction::Add {
        let values = forms::read(l10n, &room_fields(l10n), &form.pairs)?.into();
        Room::with_tables(form.name.clone(), &list(&values, "tables"), &setup.rooms).map(Room::arranged)
    } else {
        let gone = || HttpError::conflict(l10n.tr_with("bad-no-room", [("name", name.into())]));
        index = setup.rooms.iter().position(|room| room.name == name).ok_or_else(gone)?;
        setup.rooms.remove(index);
        read_plan(&forms::read(l10n, &plan_fields(l10n), &form.pairs)?.into(), name, &setup.rooms)
    };
    let room = room.map_err(|invalid| forms::refuse_value(&page.l10n, &invalid))?;
    let name = room.name.clone();
    setup.rooms.insert(index, room);
    store(page, setup).await?;
    Ok(name)
}

pub(crate) async fn save(
    page: SetupPage,
    query: Query<Lenient<FloorPlanQuery>>,
    FormBody(form): FormBody<Lenient<RoomForm>>,
) -> HttpResult {
    let setup = page.menu.borrow().setup.clone();
    let room = setup.rooms.iter().find(|room| room.name == query.room);
    if let Some(stale) = room.and_then(|room| plan_form(&page.l10n, room).stale(&page.l10n, &form.pairs)) {
        return render(&page, &query.room, stale);
    }
    // The rows of a room that is gone must not be shown as those of another.
    let is_gone = room.is_none() && form.action != RoomAction::Add;
    match put_room(&page, setup, &query.room, &form).await {
        Ok(name) => Ok(redirect(&format!("{}&saved=1", address(&name)))),
        Err(refusal) if is_gone => Err(refusal),
        Err(refusal) => render(&page, &query.room, Flash::refused(refusal, form.pairs)),
    }
}
