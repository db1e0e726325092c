//! Articles of CAS CL5000 scales as bytes, pure. Numbers are little-endian.

use domain::money::Money;
use domain::quantity::Quantity;

use crate::label_scale::text::{join_lines, put_lines, put_spaced, read_spaced};
use crate::label_scale::{ItemUnit, ScaleItem};
use crate::text::{printed, put_printed};

pub const NAME_LINE_BYTES: usize = 40;
pub const NAME_LINES: usize = 2;
/// A third line that is never used.
const NAME_REST_BYTES: usize = 5;
/// A record is this long before its message.
pub const ARTICLE_BYTES: usize = 147;
pub const TEXT_BYTES_MAX: usize = 300;
/// The scale has departments; everything is written into this one.
pub const DEPARTMENT: u16 = 1;
const WEIGHT: u8 = 1;
const PIECE: u8 = 2;

// The fields of a record start at these offsets. The bytes between them are zero.
const PLU_AT: usize = 2;
const UNIT_AT: usize = 6;
const NAME_AT: usize = 7;
const GROUP_AT: usize = 92;
const LABEL_AT: usize = 94;
const CODE_AT: usize = 105;
const PRICE_AT: usize = 113;
const TARE_AT: usize = 121;
const SELL_BY_AT: usize = 135;

/// Append an article, which must fit the scale.
pub fn put_article(item: &ScaleItem, out: &mut Vec<u8>) {
    let begin = out.len();
    let mut put_at = |at: usize, bytes: &[u8]| {
        out.resize(begin + at, 0);
        out.extend_from_slice(bytes);
    };
    let mut name = Vec::new();
    put_lines(&item.name, NAME_LINE_BYTES, NAME_LINES, &mut name);
    put_spaced("", NAME_REST_BYTES, &mut name);
    let sell_by = if item.shelf_life_days == 0 { 0 } else { u32::from(item.shelf_life_days) + 1 };

    put_at(0, &article_number(item.plu));
    put_at(UNIT_AT, &[if item.unit == ItemUnit::Piece { PIECE } else { WEIGHT }]);
    put_at(NAME_AT, &name);
    put_at(GROUP_AT, &item.group.to_le_bytes());
    put_at(LABEL_AT, &u16::from(item.label).to_le_bytes());
    put_at(CODE_AT, &item.code.to_le_bytes());
    put_at(PRICE_AT, &(item.price.minor() as u32).to_le_bytes());
    put_at(TARE_AT, &(item.tare.thousandths() as u32).to_le_bytes());
    put_at(SELL_BY_AT, &sell_by.to_le_bytes());
    put_at(ARTICLE_BYTES, &[]);
    if !item.text.is_empty() {
        put_printed(&item.text, TEXT_BYTES_MAX, out);
        out.push(0);
    }
}

/// Department and PLU, by which an article is deleted.
pub fn article_number(plu: u32) -> [u8; 6] {
    let [p0, p1, p2, p3] = plu.to_le_bytes();
    let [d0, d1] = DEPARTMENT.to_le_bytes();
    [d0, d1, p0, p1, p2, p3]
}

pub fn article(bytes: &[u8]) -> Option<ScaleItem> {
    let (record, text) = bytes.split_first_chunk::<ARTICLE_BYTES>()?;
    let u16_at = |at: usize| u16::from_le_bytes([record[at], record[at + 1]]);
    let u32_at = |at: usize| u32::from_le_bytes([record[at], record[at + 1], record[at + 2], record[at + 3]]);
    let name = &record[NAME_AT..NAME_AT + NAME_LINES * NAME_LINE_BYTES];
    Some(ScaleItem {
        plu: u32_at(PLU_AT),
        code: u32_at(CODE_AT),
        name: join_lines(name.chunks(NAME_LINE_BYTES).map(read_spaced), NAME_LINE_BYTES),
        price: Money::from_minor(i64::from(u32_at(PRICE_AT))),
        unit: if record[UNIT_AT] == PIECE { ItemUnit::Piece } else { ItemUnit::Weight },
        group: u16_at(GROUP_AT),
        tare: Quantity::from_thousandths(i64::from(u32_at(TARE_AT))),
        shelf_life_days: u16::try_from(u32_at(SELL_BY_AT).saturating_sub(1)).unwrap_or(u16::MAX),
        text: printed(text),
        label: u8::try_from(u16_at(LABEL_AT)).unwrap_or(u8::MAX),
        barcode_prefix: 0,
    })
}
