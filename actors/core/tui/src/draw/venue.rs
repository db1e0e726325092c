//! A hall and an usher's answer, in place of the receipt and its figures.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier, Style};
use ratatui::widgets::{Paragraph, Widget, Wrap};

use super::{QUIET, STRONG, cut, panes, put_right, width};
use crate::model::{Pane, SeatShown, Tone};

const ZONE_COLOURS: [Color; 5] = [Color::Green, Color::Yellow, Color::Magenta, Color::Cyan, Color::Blue];
const LABEL_WIDTH: u16 = 4;

pub(super) fn hall(
    pane: &Pane,
    lines: &[(String, Vec<SeatShown>)],
    cursor: (usize, usize),
    area: Rect,
    buffer: &mut Buffer,
) {
    panes::pane(pane, area, buffer);

    let columns = lines.iter().filter_map(|(_, seats)| Some(seats.last()?.column + 1)).max().unwrap_or(0);
    let room = usize::from(area.width - LABEL_WIDTH);
    let visible_rows = usize::from(area.height).saturating_sub(2 + pane.foot.len());
    let seat_width = if 2 * columns <= room { 2 } else { 1 };
    let visible_columns = room / seat_width;
    let (cursor_row, cursor_column) = cursor;
    let top = panes::first_visible(cursor_row, visible_rows, lines.len());
    let left = panes::first_visible(cursor_column, visible_columns, columns);

    let x = area.x + (room.saturating_sub(columns * seat_width) / 2) as u16;
    for ((row, (label, seats)), y) in lines.iter().enumerate().skip(top).take(visible_rows).zip(area.y + 2..) {
        buffer.set_string(x, y, cut(label, LABEL_WIDTH - 1), QUIET);
        for seat in seats.iter().filter(|seat| (left..left + visible_columns).contains(&seat.column)) {
            let style = match seat.zone {
                Some(zone) => QUIET.fg(ZONE_COLOURS[usize::from(zone) % ZONE_COLOURS.len()]),
                None if seat.sign == '●' => STRONG,
                None => QUIET,
            };
            let style = if (row, seat.column) == cursor { style.add_modifier(Modifier::REVERSED) } else { style };
            buffer.set_string(
                x + LABEL_WIDTH + ((seat.column - left) * seat_width) as u16,
                y,
                seat.sign.to_string(),
                style,
            );
        }
    }

    let hidden = [
        ("◂", left),
        ("▸", columns.saturating_sub(left + visible_columns)),
        ("▴", top),
        ("▾", lines.len().saturating_sub(top + visible_rows)),
    ];
    put_right(&panes::hidden(&hidden), area, 1, STRONG, buffer);
}

/// A field of colour with a sign that is seen from the queue, the answer, and the other lines below it.
pub(super) fn answer(tone: Tone, lines: &[String], area: Rect, buffer: &mut Buffer) {
    let on = |colour, ink| Style::new().bg(colour).fg(ink);
    let (style, sign): (Style, &[&str]) = match tone {
        Tone::Good => (on(Color::Green, Color::Black), &["      #", "     # ", "#   #  ", " # #   ", "  #    "]),
        Tone::Attention => (on(Color::Yellow, Color::Black), &["   #   ", "   #   ", "   #   ", "       ", "   #   "]),
        Tone::Bad => (on(Color::Red, Color::White), &[" #   # ", "  # #  ", "   #   ", "  # #  ", " #   # "]),
        Tone::Plain | Tone::Heading => (QUIET, &[]),
    };
    buffer.set_style(area, style);

    let sign = sign.iter().map(|row| row.replace('#', "███").replace(' ', "\u{a0}\u{a0}\u{a0}"));
    let rows: Vec<String> = sign.chain(lines.iter().flat_map(|line| [String::new(), line.clone()])).collect();
    let height = rows.iter().map(|row| width(row).div_ceil(area.width).max(1)).sum::<u16>().min(area.height);
    let middle = Rect { y: area.y + (area.height - height) / 2, height, ..area };
    Paragraph::new(rows.join("\n"))
        .centered()
        .wrap(Wrap { trim: false })
        .style(style.add_modifier(Modifier::BOLD))
        .render(middle, buffer);
}
