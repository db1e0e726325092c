//! The page on which people tap their name and key their PIN. A number or a badge does as well as a name.

use askama::Template;
use tui::model::{DialogRow, ViewModel};
use tui::tap::{KeyboardLayer, ScreenTap};

use super::button::tap_json;
use super::keyboard::TouchKeyboard;
use super::{PageSource, TouchButton, TouchMessage, html, icon, initials, tint_of};
use crate::screen::DialogFieldKind;
use crate::touch::tiles::StaffTile;

struct NameTile {
    tap: String,
    name: String,
    initials: String,
    tint: &'static str,
    is_current: bool,
}

#[derive(Template)]
#[template(path = "touch/sign_on.html")]
struct SignOnWork {
    title: String,
    notes: Vec<String>,
    people: Vec<NameTile>,
    /// Where there are no names to tap, a number may have letters.
    keyboard: Option<TouchKeyboard>,
    hint: String,
    camera_label: String,
}

#[derive(Template)]
#[template(path = "touch/sign_on_side.html")]
struct SignOnSide {
    who: String,
    other: Option<TouchButton>,
    label: String,
    typed: String,
    keypad: TouchKeyboard,
    message: Option<TouchMessage>,
    go: TouchButton,
}

fn chosen<'a>(source: &PageSource<'a>) -> Option<&'a StaffTile> {
    let form = &source.screen.sign_on;
    let number = form.text(DialogFieldKind::Operator);
    source.board.staff.iter().find(|person| person.number.0 == number).filter(|_| form.at > 0)
}

pub(super) fn work(source: &PageSource<'_>, model: &ViewModel) -> String {
    let PageSource { board, texts, .. } = source;
    let chosen = chosen(source).map(|person| &person.number);
    let tile = |person: &StaffTile| NameTile {
        tap: tap_json(&ScreenTap::Operator(person.number.0.clone())),
        name: person.name.clone(),
        initials: initials(&person.name),
        tint: tint_of(Some(&person.number.0)),
        is_current: chosen == Some(&person.number),
    };
    let note = |row: &DialogRow| match row {
        DialogRow::Text(text) => Some(text.clone()),
        DialogRow::Sum { left, right } => Some(format!("{left} {right}")),
        _ => None,
    };
    let letters = source.screen.touch.keyboard.unwrap_or(KeyboardLayer::Latin { is_capital: false });
    html(&SignOnWork {
        title: model.dialog.as_ref().map(|dialog| dialog.title.clone()).unwrap_or_default(),
        notes: model.dialog.iter().flat_map(|dialog| &dialog.rows).filter_map(note).collect(),
        people: board.staff.iter().map(tile).collect(),
        keyboard: board.is_staff_cut.then(|| TouchKeyboard::for_text(source, letters)),
        hint: texts.tr(if board.staff.is_empty() { "sign-on-number" } else { "sign-on-name" }),
        camera_label: texts.tr("tap-camera"),
    })
}

pub(super) fn side(source: &PageSource<'_>, message: Option<TouchMessage>) -> String {
    let texts = &source.texts;
    let form = &source.screen.sign_on;
    let field = &form.fields[form.at];
    let typed = field.value.as_str();
    let number = || if form.at > 0 { form.text(DialogFieldKind::Operator) } else { texts.tr("form-sign-on") };
    let go = match chosen(source) {
        _ if !form.is_at_last_question() => texts.tr("tap-next"),
        _ if field.kind == DialogFieldKind::Amount => texts.tr("form-open-shift"),
        Some(person) => texts.tr_with("sign-on-as", [("name", person.name.as_str().into())]),
        None => texts.tr("form-sign-on"),
    };
    let other = source.button("tap-other-operator", &ScreenTap::Operator(String::new())).icon("close").only_icon();
    html(&SignOnSide {
        who: chosen(source).map_or_else(number, |person| person.name.clone()),
        other: (form.at > 0).then(|| other.class("btn square bare")),
        label: texts.tr(field.label),
        typed: if field.kind == DialogFieldKind::Pin { "•".repeat(typed.chars().count()) } else { typed.to_owned() },
        keypad: TouchKeyboard::for_number(source),
        message,
        go: TouchButton::new(go, &ScreenTap::Next).class("go plain"),
    })
}
