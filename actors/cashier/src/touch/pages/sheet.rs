//! The dialogs of the terminal screen as sheets: the same rows, which a finger can pick, with buttons in place of keys.

use askama::Template;
use domain::money::Money;
use tui::model::{Dialog, DialogRow, ViewModel};
use tui::tap::ScreenTap;
use tui::touch::PERCENT_STEPS;

use super::button::tap_json;
use super::keyboard::TouchKeyboard;
use super::sale::TileGrid;
use super::{PageSource, TouchButton, TouchMessage, capitalised, icon, outcome, sheet_buttons};
use crate::screen::{CashierMenu, DialogFieldKind, FormDialog, FormKind, ScreenPage, ScreenStage, SearchDialog};

/// A question has no more rows than this; anything longer is a sheet.
const QUESTION_ROWS_MAX: usize = 6;

#[derive(Default, Template)]
#[template(path = "touch/sheet.html")]
pub(super) struct TouchSheet {
    pub(super) title: String,
    pub(super) subtitle: String,
    /// A sheet with a sign is a small question in the middle of the work area.
    pub(super) sign: Option<SheetSign>,
    pub(super) message: Option<TouchMessage>,
    pub(super) rows: Vec<SheetRow>,
    pub(super) has_two_columns: bool,
    pub(super) keyboard: Option<TouchKeyboard>,
    /// The camera may fill the current field.
    pub(super) camera_label: Option<String>,
    pub(super) buttons: Vec<TouchButton>,
}

pub(super) struct SheetSign {
    pub(super) icon: &'static str,
    pub(super) tone: &'static str,
}

pub(super) enum SheetRow {
    Gap,
    Text(String),
    Sum {
        left: String,
        right: String,
    },
    Figure {
        label: String,
        amount: String,
    },
    Choice {
        tap: String,
        left: String,
        right: String,
    },
    Field {
        tap: String,
        label: String,
        value: String,
        is_current: bool,
    },
    Buttons {
        label: String,
        buttons: Vec<TouchButton>,
    },
    Tiles(Box<TileGrid>),
    /// It is markup that the till has drawn itself.
    Picture(String),
    /// It is a part of the sheet that has a template of its own.
    Panel(String),
}

impl TouchSheet {
    pub(super) fn of_dialog(dialog: &Dialog) -> TouchSheet {
        let rows = rows_of(dialog);
        let is_plain = |row: &SheetRow| matches!(row, SheetRow::Gap | SheetRow::Text(_) | SheetRow::Sum { .. });
        let is_question = dialog.warning && rows.len() <= QUESTION_ROWS_MAX && rows.iter().all(is_plain);
        let sign = is_question.then_some(SheetSign { icon: "help", tone: "is-warn" });
        TouchSheet { title: capitalised(&dialog.title), sign, rows, ..TouchSheet::default() }
    }

    pub(super) fn typing_into(mut self, source: &PageSource<'_>, form: &FormDialog) -> TouchSheet {
        let field = &form.fields[form.at];
        let takes_scans = matches!(field.kind, DialogFieldKind::Code | DialogFieldKind::Operator);
        self.camera_label = (takes_scans || field.label == "field-gift").then(|| source.texts.tr("tap-camera"));
        self.keyboard = Some(TouchKeyboard::for_field(source, field.kind, field.label));
        self
    }
}

fn rows_of(dialog: &Dialog) -> Vec<SheetRow> {
    let mut choices = 0..;
    let mut fields = 0..;
    let mut rows = Vec::new();
    for row in &dialog.rows {
        rows.push(match row {
            DialogRow::Blank => SheetRow::Gap,
            // A touch screen's own text for a hint about keys is empty.
            DialogRow::Text(text) if text.is_empty() => continue,
            DialogRow::Text(text) => SheetRow::Text(text.trim().to_owned()),
            DialogRow::Sum { left, right } => SheetRow::Sum { left: capitalised(left.trim()), right: right.clone() },
            DialogRow::Pair { left, right } => SheetRow::Sum { left: capitalised(right), right: left.clone() },
            DialogRow::Keys(pair) => {
                let key_row =
                    |[key, text, _]: &[String; 3]| SheetRow::Sum { left: capitalised(text), right: key.clone() };
                rows.extend(pair.iter().flatten().map(key_row));
                continue;
            }
            DialogRow::Choice { left, right, .. } => SheetRow::Choice {
                tap: tap_json(&ScreenTap::Row(choices.next().unwrap_or_default())),
                left: left.clone(),
                // The terminal sets columns apart with spaces.
                right: Vec::from_iter(right.split("  ").map(str::trim).filter(|part| !part.is_empty())).join(" · "),
            },
            DialogRow::Field { label, value, at } => SheetRow::Field {
                tap: tap_json(&ScreenTap::Field(fields.next().unwrap_or_default())),
                label: label.trim().to_owned(),
                value: value.clone(),
                is_current: *at,
            },
        });
    }
    rows
}

/// Returns `None` while nothing covers the sale or the payment.
pub(super) fn of_cashier(source: &PageSource<'_>, model: &ViewModel) -> Option<TouchSheet> {
    let PageSource { screen, view, .. } = source;
    let stage = screen.stage(view);
    let Some(dialog) = &model.dialog else { return outcome::paid(source, model) };
    let mut sheet = match (stage, &screen.overlay.page) {
        _ if screen.help.is_some() => TouchSheet { has_two_columns: true, ..TouchSheet::of_dialog(dialog) },
        (ScreenStage::Terminal { lost: false }, _) => return Some(outcome::at_terminal(source)),
        (ScreenStage::Menu, ScreenPage::Menu { menu, .. }) => self::menu(source, dialog, *menu),
        (ScreenStage::Search, ScreenPage::Search(search)) => self::search(source, dialog, search),
        (ScreenStage::QuickAdd, ScreenPage::QuickAdd(entered)) => {
            return Some(super::quick_add::sheet(source, entered));
        }
        (ScreenStage::Customers, ScreenPage::Customers(found)) => super::customers::search(source, dialog, found),
        (ScreenStage::Form, ScreenPage::Form(form)) if form.kind == FormKind::NewCustomer => {
            TouchSheet { has_two_columns: true, ..TouchSheet::of_dialog(dialog) }
        }
        (ScreenStage::Ask, _) => {
            // Buttons stand for the keys that these dialogs list.
            let rows = dialog.rows.iter().filter(|row| !matches!(row, DialogRow::Pair { .. })).cloned().collect();
            TouchSheet::of_dialog(&Dialog { rows, ..dialog.clone() })
        }
        _ => TouchSheet::of_dialog(dialog),
    };
    if let Some(form) = screen.open_form_at(stage).filter(|_| screen.help.is_none()) {
        sheet = sheet.typing_into(source, form);
    }
    if matches!(stage, ScreenStage::Terminal { .. } | ScreenStage::Waiting | ScreenStage::Stopped) {
        sheet.sign = Some(SheetSign { icon: "alert", tone: "is-bad" });
    }
    let change = view.tenders.iter().map(|paid| paid.amount).sum::<Money>() - view.total;
    if stage == ScreenStage::Waiting && change.is_positive() {
        sheet
            .rows
            .insert(0, SheetRow::Figure { label: source.texts.tr("tap-change-due"), amount: source.price(change) });
    }
    sheet.subtitle.clone_from(&model.prompt.busy);
    sheet.buttons = sheet_buttons::of_stage(source, stage);
    Some(sheet)
}

fn menu(source: &PageSource<'_>, dialog: &Dialog, menu: CashierMenu) -> TouchSheet {
    let mut sheet = TouchSheet { has_two_columns: true, ..TouchSheet::of_dialog(dialog) };
    for row in &mut sheet.rows {
        // That column has the words for programmable keyboards.
        if let SheetRow::Choice { right, .. } = row {
            right.clear();
        }
    }
    if menu == CashierMenu::Discounts {
        let line = source.screen.current_line(source.view);
        let of_line = line.map(|line| percent_steps(source, line.name.clone(), Some(line.line)));
        let of_receipt = percent_steps(source, source.texts.tr("tap-whole-receipt"), None);
        sheet.rows.splice(0..0, of_line.into_iter().chain([of_receipt]));
    }
    sheet
}

fn percent_steps(source: &PageSource<'_>, label: String, line: Option<u32>) -> SheetRow {
    let step = |percent: u32| {
        let label = source.texts.tr_with("tap-percent", [("n", percent.into())]);
        TouchButton::new(label, &ScreenTap::Percent { line, hundredths: percent * 100 }).class("btn tall soft")
    };
    SheetRow::Buttons { label, buttons: PERCENT_STEPS.map(step).into() }
}

fn search(source: &PageSource<'_>, dialog: &Dialog, search: &SearchDialog) -> TouchSheet {
    let mut sheet = TouchSheet::of_dialog(dialog);
    sheet.rows.retain(|row| matches!(row, SheetRow::Field { .. } | SheetRow::Text(_)));
    sheet.rows.push(SheetRow::Tiles(Box::new(TileGrid::of_items(source, &search.items, None))));
    sheet.keyboard = Some(TouchKeyboard::for_field(source, DialogFieldKind::Reason, "field-search"));
    sheet
}
