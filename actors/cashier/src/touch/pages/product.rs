//! The page of a product's own screen, with the cashier's keyboards, sheets and messages.

use askama::Template;
use tui::model::MessageKind;
use tui::tap::ScreenTap;
use tui::touch::{KeyboardKind, PluginCover, PluginDialog, PluginPage};

use super::keyboard::TouchKeyboard;
use super::sheet::{SheetRow, TouchSheet};
use super::{PageSource, TouchMessage, capitalised, html};
use crate::screen::DialogFieldKind;

/// A longer list of choices takes two columns.
const ONE_COLUMN_ROWS_MAX: usize = 6;

#[derive(Template)]
#[template(path = "touch/product_work.html")]
struct ProductWork<'a> {
    page: &'a PluginPage,
    keyboard: Option<TouchKeyboard>,
}

#[derive(Template)]
#[template(path = "touch/product_side.html")]
struct ProductSide<'a> {
    page: &'a PluginPage,
    message: Option<TouchMessage>,
}

fn keyboard(source: &PageSource<'_>, kind: KeyboardKind) -> TouchKeyboard {
    let field = match kind {
        KeyboardKind::Number => DialogFieldKind::Amount,
        KeyboardKind::Code => DialogFieldKind::Code,
        KeyboardKind::Text => DialogFieldKind::Reason,
    };
    TouchKeyboard::for_field(source, field, "")
}

pub(super) fn work(source: &PageSource<'_>, page: &PluginPage) -> String {
    html(&ProductWork { page, keyboard: page.keyboard.map(|kind| keyboard(source, kind)) })
}

pub(super) fn side(page: &PluginPage, message: Option<TouchMessage>) -> String {
    html(&ProductSide { page, message })
}

pub(super) fn message(source: &PageSource<'_>, page: &PluginPage) -> Option<TouchMessage> {
    let message = page.message.as_ref()?;
    Some(TouchMessage {
        is_refusal: message.kind == MessageKind::Refusal,
        lines: message.text.lines().map(capitalised).collect(),
        buttons: vec![source.button("tap-dismiss", &ScreenTap::Dismiss).icon("close").only_icon()],
    })
}

pub(super) fn sheet(source: &PageSource<'_>, page: &PluginPage) -> Option<TouchSheet> {
    let Some(PluginCover::Dialog(shown)) = &page.cover else { return None };
    let PluginDialog { dialog, suggestions, buttons, .. } = shown;
    let mut sheet = TouchSheet::of_dialog(dialog);
    sheet.has_two_columns = sheet.rows.len() > ONE_COLUMN_ROWS_MAX;
    if !suggestions.is_empty() {
        sheet.rows.push(SheetRow::Buttons { label: String::new(), buttons: suggestions.clone() });
    }
    sheet.keyboard = shown.keyboard.map(|kind| keyboard(source, kind));
    sheet.buttons.clone_from(buttons);
    Some(sheet)
}

/// Returns the sheet that the product has drawn itself.
pub(super) fn own_sheet(page: &PluginPage) -> Option<String> {
    match page.cover.as_ref()? {
        PluginCover::Markup(markup) => Some(markup.clone()),
        PluginCover::Dialog(_) => None,
    }
}
