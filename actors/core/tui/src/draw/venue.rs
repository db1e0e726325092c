//! A hall and an usher's answer, in place of the receipt and its figures.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier, Style};
use ratatui::widgets::{Paragraph, Widget, Wrap};

use super::{QUIET, STRONG, cut, panes, put_right, width};
use crate::model::{Pane, SeatShown, Tone};

const ZONES: [Color; 5] = [Color::Green, Color::Yellow, Color::Magenta, Color::Cyan, Color::Blue];
const LABEL: u16 = 4;

/// The first of `fits` among `count`, so that `at` is near their middle.
fn first(at: usize, fits: usize, count: usize) -> usize {
    at.saturating_sub(fits / 2).min(count.saturating_sub(fits))
}

pub(super) fn hall(
    pane: &Pane,
    lines: &[(String, Vec<SeatShown>)],
    cursor: (usize, usize),
    area: Rect,
    buffer: &mut Buffer,
) {
    panes::pane(pane, area, buffer);
    let columns = lines.iter().filter_map(|(_, seats)| Some(seats.last()?.column + 1)).max().unwrap_or(0);
    let room = usize::from(area.width - LABEL);
    let high = usize::from(area.height).saturating_sub(2 + pane.foot.len());
    let cell = if 2 * columns <= room { 2 } else { 1 };
    let top = first(cursor.0, high, lines.len());
    let left = first(cursor.1, room / cell, columns);
    let x = area.x + (room.saturating_sub(columns * cell) / 2) as u16;
    for ((at, (label, seats)), y) in lines.iter().enumerate().skip(top).take(high).zip(area.y + 2..) {
        buffer.set_string(x, y, cut(label, LABEL - 1), QUIET);
        for seat in seats.iter().filter(|seat| (left..left + room / cell).contains(&seat.column)) {
            let style = seat.zone.map_or(if seat.sign == '●' { STRONG } else { QUIET }, |zone| {
                QUIET.fg(ZONES[usize::from(zone) % ZONES.len()])
            });
            let style = if (at, seat.column) == cursor { style.add_modifier(Modifier::REVERSED) } else { style };
            buffer.set_string(x + LABEL + ((seat.column - left) * cell) as u16, y, seat.sign.to_string(), style);
        }
    }
    let hidden = [
        ("◂", left),
        ("▸", columns.saturating_sub(left + room / cell)),
        ("▴", top),
        ("▾", lines.len().saturating_sub(top + high)),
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
    let high = rows.iter().map(|row| width(row).div_ceil(area.width).max(1)).sum::<u16>().min(area.height);
    let middle = Rect { y: area.y + (area.height - high) / 2, height: high, ..area };
    Paragraph::new(rows.join("\n"))
        .centered()
        .wrap(Wrap { trim: false })
        .style(style.add_modifier(Modifier::BOLD))
        .render(middle, buffer);
}
