//! The last line and the total, in big digits aligned with the amounts column.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier, Style};

use super::digits::{Size, columns, draw_right};
use super::{QUIET, STRONG, cut, put_right, width};
use crate::model::LargeFigure;

/// Columns between the two figures of a payment.
const SPACE: u16 = 2;
/// Columns that big digits leave for the captions.
const CAPTIONS: u16 = 24;

/// The last line; while paying, what was given on the left half and the change on the right.
pub(super) fn last(figure: &LargeFigure, beside: Option<&LargeFigure>, area: Rect, buffer: &mut Buffer) {
    let Some(beside) = beside else {
        return draw(figure, area, STRONG, buffer);
    };
    // Halves, unless a large amount on the left needs a little of the right.
    let left = (area.width / 2 - SPACE)
        .max(columns_needed(figure))
        .min(area.width.saturating_sub(columns_needed(beside) + SPACE));
    draw(figure, Rect { width: left, ..area }, STRONG, buffer);
    let from = left + SPACE;
    draw(beside, Rect { x: area.x + from, width: area.width - from, ..area }, STRONG, buffer);
}

/// Columns for the label and the digits beside it.
fn columns_needed(figure: &LargeFigure) -> u16 {
    width(&figure.label) + 1 + columns(&figure.amount, Size::Half)
}

pub(super) fn total(figure: &LargeFigure, area: Rect, buffer: &mut Buffer) {
    let colour = if figure.stressed { Color::Green } else { Color::Reset };
    let style = Style::new().fg(colour).add_modifier(Modifier::BOLD);
    // Block digits are easily misread, and a screen reader cannot read them at all.
    let label = format!("{} {}", figure.label, figure.amount);
    draw(&LargeFigure { label, ..figure.clone() }, area, style, buffer);
}

/// Draws the figure in the largest digits that leave room for the captions.
fn draw(figure: &LargeFigure, area: Rect, style: Style, buffer: &mut Buffer) {
    let captions_width = CAPTIONS.max(width(&figure.label) + 1);
    let has_room =
        |size: &Size| size.rows() <= area.height && columns(&figure.amount, *size) + captions_width <= area.width;
    let size = [Size::Double, Size::Full].into_iter().find(has_room).unwrap_or(Size::Half);
    let digits = columns(&figure.amount, size);
    let fits = width(&figure.label) + 1 + digits <= area.width;
    let room = if fits && digits > 0 { area.width - digits - 1 } else { area.width };

    let captions = [
        (&figure.label, QUIET.add_modifier(Modifier::BOLD)),
        (&figure.first, STRONG),
        (&figure.second, QUIET),
        (&figure.third, QUIET),
        (&figure.fourth, QUIET),
    ];
    for (row, (text, style)) in (0..area.height).zip(captions) {
        buffer.set_string(area.x, area.y + row, cut(text, room), style);
    }

    if fits {
        draw_right(&figure.amount, size, area, style, buffer);
    } else {
        put_right(&figure.amount, area, area.height - 1, style, buffer);
    }
}
