//! Two lists side by side, in place of the receipt and its figures.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier};

use super::{QUIET, STRONG, cut, put_right, width};
use crate::model::{Pane, PaneRow, Tone};

pub(super) fn draw([left, right]: &[Pane; 2], area: Rect, buffer: &mut Buffer) {
    let divider = area.x + area.width * 11 / 20 + 1;
    pane(left, Rect { width: divider - area.x - 1, ..area }, buffer);
    for y in area.top()..area.bottom() {
        buffer.set_string(divider, y, "│", QUIET);
    }
    pane(right, Rect { x: divider + 2, width: area.right() - divider - 2, ..area }, buffer);
}

pub(super) fn pane(pane: &Pane, area: Rect, buffer: &mut Buffer) {
    let row_area = |y| Rect { y, height: 1, ..area };
    draw_row(&pane.title, row_area(area.y), buffer);
    buffer.set_string(area.x, area.y + 1, "─".repeat(usize::from(area.width)), QUIET);
    for (row, y) in pane.foot.iter().rev().zip((area.y..area.bottom()).rev()) {
        draw_row(row, row_area(y), buffer);
    }

    let visible_rows = usize::from(area.height).saturating_sub(2 + pane.foot.len());
    // An order that outgrows the pane shows its end; a menu, its beginning.
    let unselected = if pane.foot.is_empty() { 0 } else { pane.rows.len() };
    let in_sight = pane.rows.iter().position(|row| row.is_selected).unwrap_or(unselected);
    let from = first_visible(in_sight, visible_rows, pane.rows.len());
    for (row, y) in pane.rows.iter().skip(from).take(visible_rows).zip(area.y + 2..) {
        draw_row(row, row_area(y), buffer);
    }

    let below = pane.rows.len().saturating_sub(from + visible_rows);
    put_right(&hidden(&[("▴", from), ("▾", below)]), area, 1, STRONG, buffer);
}

/// The first of `visible` entries among `count`, so that `selected` is near their middle.
pub(super) fn first_visible(selected: usize, visible: usize, count: usize) -> usize {
    selected.saturating_sub(visible / 2).min(count.saturating_sub(visible))
}

/// Says how much is out of sight in each direction.
pub(super) fn hidden(counts: &[(&str, usize)]) -> String {
    counts.iter().filter(|(_, count)| *count > 0).map(|(sign, count)| format!(" {sign}{count}")).collect()
}

fn draw_row(row: &PaneRow, area: Rect, buffer: &mut Buffer) {
    let style = match row.tone {
        Tone::Plain => QUIET,
        Tone::Heading | Tone::Attention => STRONG,
        Tone::Good => QUIET.fg(Color::Green),
        Tone::Bad => STRONG.fg(Color::Red),
    };
    let style = if row.is_selected { style.add_modifier(Modifier::REVERSED) } else { style };
    buffer.set_style(area, style);
    buffer.set_string(area.x, area.y, cut(&row.left, area.width.saturating_sub(width(&row.right) + 1)), style);
    put_right(&row.right, area, 0, style, buffer);
}
