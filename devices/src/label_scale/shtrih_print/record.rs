//! Articles, texts and the state of a Shtrih-Print scale as bytes, pure. Numbers are little-endian.

use chrono::{NaiveDate, NaiveDateTime};
use domain::money::Money;
use domain::quantity::Quantity;

use crate::label_scale::text::{join_lines, put_lines, read_spaced};
use crate::label_scale::{ItemUnit, ScaleItem};

pub const NAME_LINE_BYTES: usize = 28;
pub const NAME_LINES: usize = 2;
pub const TEXT_LINE_BYTES: usize = 50;
/// An article without its PLU.
pub const ARTICLE_BYTES: usize = 80;
/// The answer to the query for the state, after the error.
pub const STATE_BYTES: usize = 72;
/// The flag for piece goods, in the picture byte.
const PIECE: u8 = 0x80;
const PRINTER_PAPER: u8 = 1;
pub(crate) const CLEARING: u8 = 0b11;
pub(crate) const CLEAR_FAILED: u8 = 1 << 3;
/// The century of two-digit years.
const CENTURY: i32 = 2000;

/// Append an article; `text_number` is zero if it has no text. It must fit the scale.
pub fn put_article(item: &ScaleItem, text_number: u16, out: &mut Vec<u8>) {
    out.extend(item.code.to_le_bytes());
    put_lines(&item.name, NAME_LINE_BYTES, NAME_LINES, out);
    out.extend((item.price.minor() as u32).to_le_bytes());
    out.extend(item.shelf_life_days.to_le_bytes());
    out.extend((item.tare.thousandths() as u16).to_le_bytes());
    out.extend(item.group.to_le_bytes());
    out.extend(text_number.to_le_bytes());
    out.push(if item.unit == ItemUnit::Piece { PIECE } else { 0 });
    // No certification code; no fixed date, so that the shelf life counts from packing.
    out.extend(*b"    \0\0\0");
}

/// An article, and the number of its text.
pub fn article(plu: u32, bytes: &[u8]) -> Option<(ScaleItem, u16)> {
    let record: &[u8; ARTICLE_BYTES] = bytes.try_into().ok()?;
    let u16_at = |at: usize| u16::from_le_bytes([record[at], record[at + 1]]);
    let u32_at = |at: usize| u32::from_le_bytes([record[at], record[at + 1], record[at + 2], record[at + 3]]);
    let name = record[4..60].chunks(NAME_LINE_BYTES).map(read_spaced);
    let item = ScaleItem {
        plu,
        code: u32_at(0),
        name: join_lines(name, NAME_LINE_BYTES),
        price: Money::from_minor(i64::from(u32_at(60))),
        unit: if record[72] & PIECE == 0 { ItemUnit::Weight } else { ItemUnit::Piece },
        group: u16_at(68),
        tare: Quantity::from_thousandths(i64::from(u16_at(66))),
        shelf_life_days: u16_at(64),
        text: String::new(),
        label: 0,
        barcode_prefix: 0,
    };
    Some((item, u16_at(70)))
}

/// A text padded to all its lines, so that it fully overwrites an older one.
pub fn text_lines(text: &str, lines: usize) -> Vec<[u8; TEXT_LINE_BYTES]> {
    let mut bytes = Vec::with_capacity(TEXT_LINE_BYTES * lines);
    put_lines(text, TEXT_LINE_BYTES, lines, &mut bytes);
    bytes.as_chunks().0.to_vec()
}

pub fn text_of<'a>(lines: impl IntoIterator<Item = &'a [u8]>) -> String {
    join_lines(lines.into_iter().map(read_spaced), TEXT_LINE_BYTES)
}

/// What the driver needs of the state of a scale.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ShtrihPrintState {
    /// Two digits: 45 is version 4.5.
    pub firmware: [u8; 2],
    pub modification: u16,
    pub articles_max: u16,
    pub texts_max: u16,
    pub text_lines: u8,
    /// The maximum load.
    pub capacity_kg: u8,
    pub mode: u16,
    pub submode: u8,
    pub clock: Option<NaiveDateTime>,
    pub paper: bool,
}

impl ShtrihPrintState {
    /// From the answer without command and error.
    pub fn parse(data: &[u8]) -> Option<ShtrihPrintState> {
        let state: &[u8; STATE_BYTES] = data.get(..STATE_BYTES)?.try_into().ok()?;
        let u16_at = |at: usize| u16::from_le_bytes([state[at], state[at + 1]]);
        Some(ShtrihPrintState {
            firmware: [state[0], state[1]],
            modification: u16_at(2),
            articles_max: u16_at(7),
            texts_max: u16_at(9),
            text_lines: state[11],
            capacity_kg: state[12],
            mode: u16_at(17),
            submode: state[19],
            clock: clock([state[21], state[22], state[23]], [state[24], state[25], state[26]]),
            paper: state[36] & PRINTER_PAPER != 0,
        })
    }

    pub fn model(&self) -> String {
        let letter = match self.modification {
            1 => " C",
            2 => " M",
            3 => " F",
            _ => "",
        };
        let [major, minor] = self.firmware.map(|digit| char::from(digit.clamp(b' ', b'~')));
        format!("Shtrih-Print{letter} {major}.{minor}")
    }

    pub fn hot_keys_max(&self) -> u16 {
        match (self.modification, self.firmware) {
            (0, _) => 90,
            (1, firmware) if firmware >= *b"45" => 240,
            (1, _) => 64,
            (2, _) => 80,
            (3, _) => 36,
            _ => 0,
        }
    }
}

/// Day, month and year; hour, minute and second.
fn clock([day, month, year]: [u8; 3], [hour, minute, second]: [u8; 3]) -> Option<NaiveDateTime> {
    NaiveDate::from_ymd_opt(CENTURY + i32::from(year), month.into(), day.into())?.and_hms_opt(
        hour.into(),
        minute.into(),
        second.into(),
    )
}
