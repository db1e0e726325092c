//! Draws the rows whose letters a printer lacks as pictures, in the bitmap font GNU Unifont. Pure.

use devices::printer::{Align, Charset, Picture, PrintLine};
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;
use unifont::Glyph;
use web::texts::Localizer;

/// A printer's usual letter is this wide, and twice as high.
const COLUMN_DOTS: usize = 12;
/// The same holds for a narrow letter of the font.
const COLUMN_PIXELS: usize = 8;
/// Paper of 80 mm has room for this many usual letters.
const COLUMNS_MAX: usize = 48;

/// Replaces each row in which `charset` would print a question mark for a letter. A last row of text counts the
/// pictures, so that a printer which leaves them out loses no dish unnoticed.
pub(crate) fn legible(document: Vec<PrintLine>, charset: Charset, columns: usize, l10n: &Localizer) -> Vec<PrintLine> {
    let mut lines = Vec::with_capacity(document.len());
    for line in document {
        match line {
            PrintLine::Text { text, double, .. } if lacks_letters(charset, &text) => {
                let size = if double { 2 } else { 1 };
                let room = columns.min(COLUMNS_MAX) / size;
                let rows = wrapped(&text, room);
                lines.extend(rows.into_iter().filter_map(|row| draw(row, room, size)).map(PrintLine::Picture));
            }
            PrintLine::Cut if picture_count(&lines) > 0 => {
                let text = l10n.tr_with("ticket-pictures", [("count", picture_count(&lines).into())]);
                lines
                    .extend([PrintLine::Text { text, align: Align::Left, bold: false, double: false }, PrintLine::Cut]);
            }
            line => lines.push(line),
        }
    }
    lines
}

pub(crate) fn picture_count(document: &[PrintLine]) -> usize {
    document.iter().filter(|line| matches!(line, PrintLine::Picture(_))).count()
}

fn lacks_letters(charset: Charset, text: &str) -> bool {
    !text.is_ascii() && charset.as_printed(text).matches('?').count() > text.matches('?').count()
}

/// It is a letter with the marks that are drawn over it.
struct LetterCell {
    letter: char,
    glyphs: Vec<&'static Glyph>,
    columns: usize,
}

/// A sign that the font lacks too, such as an emoji, is spelled by its number.
fn cells(text: &str) -> Vec<LetterCell> {
    let mut letters = Vec::new();
    for letter in text.nfc().filter(|letter| !is_invisible(*letter)) {
        match unifont::get_glyph(letter) {
            Some(_) => letters.push(letter),
            None => letters.extend(format!("[U+{:X}]", u32::from(letter)).chars()),
        }
    }

    let mut cells: Vec<LetterCell> = Vec::new();
    for letter in letters {
        let Some(glyph) = unifont::get_glyph(letter) else { continue };
        match cells.last_mut() {
            Some(cell) if is_combining_mark(letter) => cell.glyphs.push(glyph),
            _ => cells.push(LetterCell { letter, glyphs: vec![glyph], columns: glyph.get_width() / COLUMN_PIXELS }),
        }
    }
    cells
}

/// The font draws joiners, marks of direction and variation selectors as boxes.
fn is_invisible(letter: char) -> bool {
    matches!(letter, '\u{200B}'..='\u{200F}' | '\u{FE00}'..='\u{FE0F}')
}

/// Hebrew and Arabic letters are.
fn is_right_to_left(letter: char) -> bool {
    letter.is_alphabetic()
        && matches!(letter, '\u{590}'..='\u{6FF}' | '\u{FB1D}'..='\u{FDFF}' | '\u{FE70}'..='\u{FEFC}')
}

fn width(cells: &[LetterCell]) -> usize {
    cells.iter().map(|cell| cell.columns).sum()
}

/// Wide letters take two columns. They first use up the padding, so that the amount on a pre-bill stays in its row.
fn wrapped(text: &str, room: usize) -> Vec<Vec<LetterCell>> {
    let mut cells = cells(text);
    while width(&cells) > room
        && let Some(padding) = cells.windows(2).rposition(|pair| pair.iter().all(|cell| cell.letter == ' '))
    {
        cells.remove(padding);
    }
    let mut rows: Vec<Vec<LetterCell>> = Vec::new();
    for cell in cells {
        match rows.last_mut() {
            Some(row) if width(row) + cell.columns <= room => row.push(cell),
            _ => rows.push(vec![cell]),
        }
    }
    rows
}

/// The picture has the whole width of `room` columns, because printers centre it. `size` enlarges it.
fn draw(mut row: Vec<LetterCell>, room: usize, size: usize) -> Option<Picture> {
    let runs_left = |cell: &LetterCell| is_right_to_left(cell.letter);
    for run in row.split_mut(|cell| !runs_left(cell) && cell.letter != ' ') {
        if let Some((first, last)) = run.iter().position(runs_left).zip(run.iter().rposition(runs_left)) {
            run[first..=last].reverse();
        }
    }

    let column_dots = COLUMN_DOTS * size;
    let pixel = |dot: usize| dot * COLUMN_PIXELS / column_dots;
    let width = room.max(width(&row)) * column_dots;
    let height = 2 * column_dots;
    let mut dots = vec![0; width.div_ceil(8) * height];
    for (y, bytes) in dots.chunks_mut(width.div_ceil(8)).enumerate() {
        let blacks = row.iter().flat_map(|cell| {
            let is_black = move |x| cell.glyphs.iter().any(|glyph| glyph.get_pixel(pixel(x), pixel(y)));
            (0..cell.columns * column_dots).map(is_black)
        });
        for (x, _) in blacks.enumerate().filter(|(_, is_black)| *is_black) {
            bytes[x / 8] |= 0x80 >> (x % 8);
        }
    }
    Picture::new(width.try_into().ok()?, height.try_into().ok()?, dots)
}
