//! A dialog over the receipt. Only the tallest ones cover the total.

use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::{Color, Modifier, Style};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, Clear, Widget};

use super::{QUIET, STRONG, cut, put_right, width, wrap};
use crate::model::{Dialog, DialogRow};

/// Widths of a key and its text in the help; the command words get the rest.
const KEY_WIDTH: u16 = 7;
const TEXT_WIDTH: u16 = 16;
/// Columns of field labels.
const LABEL_WIDTH: u16 = 30;

/// Returns the cursor position if a field is being edited.
pub(super) fn draw(dialog: &Dialog, over: Rect, buffer: &mut Buffer) -> Option<Position> {
    let rows: Vec<DialogRow> = wrapped(dialog);
    let outer_width = dialog.width.min(over.width.saturating_sub(4)) + 4;
    let height = (u16::try_from(rows.len()).unwrap_or(u16::MAX).saturating_add(4)).min(over.height);
    let area = Rect { x: over.x + (over.width - outer_width) / 2, y: over.y, width: outer_width, height };

    let style = Style::new().fg(if dialog.warning { Color::Yellow } else { Color::Reset });
    Clear.render(area, buffer);
    Block::bordered()
        .border_style(style)
        .title_top(Line::from(Span::styled(format!(" {} ", dialog.title), STRONG)).centered())
        .title_bottom(Line::from(Span::styled(format!(" {} ", dialog.foot), QUIET)).centered())
        .render(area, buffer);

    let inside = Rect { x: area.x + 2, y: area.y + 1, width: area.width - 4, height: area.height - 2 };
    // A free row above and below, as long as there is room for them.
    let margin = u16::from(usize::from(inside.height) >= rows.len() + 2);
    let key_columns = rows.iter().map(key_width).max().unwrap_or(0);
    let visible_rows = usize::from(inside.height);
    let from = first_row(dialog, &rows, visible_rows);
    draw_hidden_counts(from, rows.len().saturating_sub(from + visible_rows), area, buffer);

    let mut cursor = None;
    for (y, row) in (inside.y + margin..inside.bottom()).zip(rows.iter().skip(from)) {
        cursor = cursor.or(draw_row(row, key_columns, Rect { y, height: 1, ..inside }, buffer));
    }
    cursor
}

/// The first visible row, scrolled so that the selected row is visible.
fn first_row(dialog: &Dialog, rows: &[DialogRow], visible_rows: usize) -> usize {
    let end = rows.len().saturating_sub(visible_rows);
    let is_chosen = |row: &DialogRow| matches!(row, DialogRow::Choice { chosen: true, .. });
    let is_field = |row: &DialogRow| matches!(row, DialogRow::Field { at: true, .. });
    let in_sight = rows.iter().position(is_chosen).or_else(|| rows.iter().position(is_field));
    match in_sight {
        Some(row) if row < visible_rows.saturating_sub(2) => 0,
        Some(row) => row.saturating_sub(visible_rows / 2).min(end),
        None => dialog.from.min(end),
    }
}

/// Shows how many rows are out of sight, on the border.
fn draw_hidden_counts(above: usize, below: usize, area: Rect, buffer: &mut Buffer) {
    let right = |text: &str| area.right().saturating_sub(width(text) + 2);
    if above > 0 {
        let text = format!(" ▴{above} ");
        buffer.set_string(right(&text), area.y, text, STRONG);
    }
    if below > 0 {
        let text = format!(" ▾{below} ");
        buffer.set_string(right(&text), area.bottom() - 1, text, STRONG);
    }
}

fn key_width(row: &DialogRow) -> u16 {
    match row {
        DialogRow::Pair { left, .. } => width(left),
        DialogRow::Choice { key, .. } => width(key),
        DialogRow::Blank
        | DialogRow::Text(_)
        | DialogRow::Sum { .. }
        | DialogRow::Keys(_)
        | DialogRow::Field { .. } => 0,
    }
}

/// `key_columns` is the width of the dialog's key column.
fn draw_row(row: &DialogRow, key_columns: u16, area: Rect, buffer: &mut Buffer) -> Option<Position> {
    match row {
        DialogRow::Blank => {}
        DialogRow::Text(text) => buffer.set_string(area.x, area.y, text, Style::new()),
        DialogRow::Pair { left, right } => {
            let word = 2 + key_columns + 3;
            buffer.set_string(area.x + 2, area.y, left, STRONG);
            buffer.set_string(area.x + word, area.y, cut(right, area.width.saturating_sub(word)), Style::new());
        }
        DialogRow::Choice { key, left, right, chosen } => {
            let style = if *chosen { Style::new().add_modifier(Modifier::REVERSED) } else { Style::new() };
            buffer.set_style(area, style);
            buffer.set_string(area.x, area.y, if *chosen { "▸" } else { " " }, style);
            buffer.set_string(area.x + 2, area.y, key, style.add_modifier(Modifier::BOLD));
            let word = 2 + key_columns + 2;
            let room = area.width.saturating_sub(word + width(right) + 1);
            buffer.set_string(area.x + word, area.y, cut(left, room), style);
            put_right(right, area, 0, style.add_modifier(Modifier::BOLD), buffer);
        }
        DialogRow::Keys(pair) => {
            for (entry, x) in pair.iter().zip([area.x, area.x + area.width / 2 + 1]) {
                let Some([key, text, word]) = entry else { continue };
                buffer.set_string(x, area.y, cut(key, KEY_WIDTH - 1), STRONG);
                buffer.set_string(x + KEY_WIDTH, area.y, cut(text, TEXT_WIDTH - 1), Style::new());
                buffer.set_string(
                    x + KEY_WIDTH + TEXT_WIDTH,
                    area.y,
                    cut(word, area.width / 2 - KEY_WIDTH - TEXT_WIDTH),
                    QUIET,
                );
            }
        }
        DialogRow::Sum { left, right } => {
            buffer.set_string(area.x, area.y, cut(left, area.width.saturating_sub(width(right) + 2)), Style::new());
            put_right(right, area, 0, STRONG, buffer);
        }
        DialogRow::Field { label, value, at } => {
            let style = if *at { STRONG } else { Style::new() };
            buffer.set_string(area.x, area.y, if *at { "▸" } else { " " }, style);
            buffer.set_string(area.x + 2, area.y, cut(label, LABEL_WIDTH - 2), style);
            let place = Rect { x: area.x + LABEL_WIDTH, width: area.width - LABEL_WIDTH, ..area };
            buffer.set_string(
                place.x,
                place.y,
                "_".repeat(usize::from(place.width)),
                QUIET.add_modifier(Modifier::DIM),
            );
            let visible = super::cut_front(value, place.width - 1);
            buffer.set_string(place.x, place.y, &visible, style);
            return at.then_some(Position { x: place.x + width(&visible), y: place.y });
        }
    }
    None
}

/// Rows with long texts broken at spaces.
fn wrapped(dialog: &Dialog) -> Vec<DialogRow> {
    let broken = |row: &DialogRow| match row {
        DialogRow::Text(text) => wrap(text, dialog.width).into_iter().map(DialogRow::Text).collect(),
        row => vec![row.clone()],
    };
    dialog.rows.iter().flat_map(broken).collect()
}
