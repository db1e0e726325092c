//! The receipt as a table. It shows its end, or the line that was selected.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier, Style};

use super::{QUIET, STRONG, cut, put_right};
use crate::model::{ReceiptRow, ReceiptTable};

/// Columns of the receipt; the item has the rest. 2,000 lines, "999.999" and "9,999,999.99" fit.
const NUMBER_WIDTH: u16 = 4;
const QUANTITY_WIDTH: u16 = 10;
const PRICE_WIDTH: u16 = 12;
const AMOUNT_WIDTH: u16 = 14;

pub(super) fn draw(table: &ReceiptTable, area: Rect, buffer: &mut Buffer) {
    let body = Rect { y: area.y + 1, height: area.height - 1, ..area };
    let visible_rows = usize::from(body.height);
    let from = first_row(table, visible_rows);
    draw_row(&table.heads, Rect { height: 1, ..area }, QUIET, buffer);
    for (y, line) in (body.y..).zip(table.rows.iter().skip(from).take(visible_rows)) {
        let style = match line {
            ReceiptRow { selected: true, .. } => Style::new().add_modifier(Modifier::REVERSED),
            ReceiptRow { last: true, voided: false, .. } => STRONG,
            _ => Style::new(),
        };
        draw_row(line, Rect { y, height: 1, ..body }, style, buffer);
    }
    draw_hidden_counts(from, table.rows.len().saturating_sub(from + visible_rows), area, buffer);
}

/// The first visible row, chosen so that `in_sight` is visible and the last page is full.
fn first_row(table: &ReceiptTable, visible_rows: usize) -> usize {
    let end = table.rows.len().saturating_sub(visible_rows);
    if table.in_sight >= end { end } else { table.in_sight.saturating_sub(visible_rows / 2) }
}

fn draw_row(row: &ReceiptRow, area: Rect, style: Style, buffer: &mut Buffer) {
    buffer.set_style(area, style);
    let name_x = area.x + NUMBER_WIDTH + 2;
    let name_room = area.width - NUMBER_WIDTH - 2 - QUANTITY_WIDTH - PRICE_WIDTH - AMOUNT_WIDTH;
    let struck = if row.voided { style.add_modifier(Modifier::CROSSED_OUT).fg(Color::DarkGray) } else { style };

    put_right(&row.number, Rect { width: NUMBER_WIDTH, ..area }, 0, style, buffer);
    if row.selected {
        buffer.set_string(area.x, area.y, "▸", style);
    }
    buffer.set_string(name_x, area.y, cut(&row.name, name_room), struck);

    let quantity = Rect { x: name_x + name_room, width: QUANTITY_WIDTH, ..area };
    let price = Rect { x: quantity.right(), width: PRICE_WIDTH, ..area };
    let amount = Rect { x: price.right(), width: AMOUNT_WIDTH, ..area };
    put_right(&row.quantity, quantity, 0, struck, buffer);
    put_right(&row.price, price, 0, struck, buffer);
    put_right(&row.amount, amount, 0, style, buffer);
}

/// Shows how many lines are hidden: above in the header of the number column, below on the rule.
fn draw_hidden_counts(above: usize, below: usize, area: Rect, buffer: &mut Buffer) {
    if above > 0 {
        buffer.set_string(area.x, area.y, format!("{:<4}", format!("▴{above}")), STRONG);
    }
    if below > 0 {
        buffer.set_string(area.x, area.bottom(), format!(" ▾{below} "), STRONG);
    }
}
