//! Digits of 3 by 5 pixels, drawn with full or half blocks.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;

/// Pixels of a glyph, row by row.
type Glyph = [&'static str; 5];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Size {
    /// A pixel is half a cell high: 3 rows.
    Half,
    /// A pixel is two cells wide: 5 rows.
    Full,
    /// A pixel is four cells wide and two high: 10 rows.
    Double,
}

impl Size {
    const fn columns(self) -> u16 {
        match self {
            Size::Half => 1,
            Size::Full => 2,
            Size::Double => 4,
        }
    }

    pub(super) const fn rows(self) -> u16 {
        match self {
            Size::Half => 3,
            Size::Full => 5,
            Size::Double => 10,
        }
    }
}

const fn glyph(character: char) -> Option<Glyph> {
    Some(match character {
        '0' => ["###", "# #", "# #", "# #", "###"],
        '1' => [" # ", "## ", " # ", " # ", "###"],
        '2' => ["###", "  #", "###", "#  ", "###"],
        '3' => ["###", "  #", "###", "  #", "###"],
        '4' => ["# #", "# #", "###", "  #", "  #"],
        '5' => ["###", "#  ", "###", "  #", "###"],
        '6' => ["###", "#  ", "###", "# #", "###"],
        '7' => ["###", "  #", "  #", "  #", "  #"],
        '8' => ["###", "# #", "###", "# #", "###"],
        '9' => ["###", "# #", "###", "  #", "###"],
        '.' => [" ", " ", " ", " ", "#"],
        ',' => [" ", " ", " ", "#", "#"],
        ' ' => [" ", " ", " ", " ", " "],
        '−' => ["  ", "  ", "##", "  ", "  "],
        _ => return None,
    })
}

/// Columns that `text` takes; one is free between glyphs.
pub(super) fn columns(text: &str, size: Size) -> u16 {
    let columns_of = |character| glyph(character).map_or(0, |rows| glyph_width(&rows) * size.columns() + 1);
    text.chars().map(columns_of).sum::<u16>().saturating_sub(1)
}

/// Draws `text` in the top right corner of `area`.
pub(super) fn draw_right(text: &str, size: Size, area: Rect, style: Style, buffer: &mut Buffer) {
    let mut x = area.right().saturating_sub(columns(text, size));
    for rows in text.chars().filter_map(glyph) {
        draw_glyph(&rows, size, x, area, style, buffer);
        x += glyph_width(&rows) * size.columns() + 1;
    }
}

fn draw_glyph(rows: &Glyph, size: Size, x: u16, area: Rect, style: Style, buffer: &mut Buffer) {
    let is_lit =
        |row: usize, column: usize| rows.get(row).is_some_and(|points| points.as_bytes().get(column) == Some(&b'#'));
    for column in 0..glyph_width(rows) {
        let point = usize::from(column);
        match size {
            Size::Full | Size::Double => {
                let pixel = "█".repeat(usize::from(size.columns()));
                for row in 0..size.rows() {
                    if is_lit(usize::from(row * 5 / size.rows()), point) {
                        buffer.set_string(x + column * size.columns(), area.y + row, &pixel, style);
                    }
                }
            }
            Size::Half => {
                for row in 0..3u16 {
                    let cell = match (is_lit(usize::from(row) * 2, point), is_lit(usize::from(row) * 2 + 1, point)) {
                        (true, true) => "█",
                        (true, false) => "▀",
                        (false, true) => "▄",
                        (false, false) => continue,
                    };
                    buffer.set_string(x + column, area.y + row, cell, style);
                }
            }
        }
    }
}

fn glyph_width(rows: &Glyph) -> u16 {
    u16::try_from(rows[0].len()).unwrap_or(0)
}
