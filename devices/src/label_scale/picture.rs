//! Renders a scale's label as a 58 by 80 mm SVG.
//!
//! Every line is set in a monospaced font, so what fits is counted, not measured. The bars are EAN-13 of the nominal
//! size with their quiet zones, so that a scanner reads them off paper or a screen.
//!
//! Must never: carry a script, a link, or an unescaped character of the article.

use std::ops::Range;

use barcoders::sym::ean13::EAN13;
use chrono::{Days, NaiveDate};
use domain::barcode::expected_check_digit;
use domain::quantity::Quantity;
use domain::rounding::line_amount;

use super::item::PREFIX_MAX;
use super::text::wrap;
use super::{BarcodeValue, ItemUnit, ScaleItem};

const WIDTH_MM: f64 = 58.0;
const HEIGHT_MM: f64 = 80.0;
const MARGIN_MM: f64 = 2.0;

/// Line height as a multiple of the font size.
const LINE_HEIGHT: f64 = 1.15;
/// A letter is six tenths as wide as it is high: the number of columns is what fits between the margins.
const WORDS_MM: f64 = 2.4;
const WORDS_COLUMNS: usize = 37;
const NAME_MM: f64 = 3.1;
const NAME_COLUMNS: usize = 28;
const NAME_LINES_MAX: usize = 4;
const FIGURES_MM: f64 = 3.5;
const TEXT_MM: f64 = 1.75;
const TEXT_COLUMNS: usize = 50;

/// The limits of a barcode's fields.
const DIGITS: usize = 13;
const CODE_MAX: u32 = 99_999;
const VALUE_MAX: i64 = 99_999;
/// Prices, in minor units, at which the cost of one gram still fits the barcode.
const PRICES: Range<i64> = 0..(VALUE_MAX + 1) * Quantity::ONE.thousandths();

/// The narrowest bar of the nominal size; the other dimensions of a barcode are multiples of it.
const MODULE_MM: f64 = 0.33;
const QUIET_LEFT_MODULES: usize = 11;
const QUIET_RIGHT_MODULES: usize = 7;
const BARS_HEIGHT_MODULES: usize = 50;
/// How far the guard bars extend down between the digits.
const GUARD_MODULES: usize = 5;
/// The module ranges of the guard bars.
const GUARDS: [Range<usize>; 3] = [0..3, 45..50, 92..95];
const BARS_MODULES: usize = 95;
const DIGIT_MODULES: usize = 7;
const DIGIT_HEIGHT_MODULES: usize = 9;
const BARS_TOP_MM: f64 = HEIGHT_MM - MARGIN_MM - (BARS_HEIGHT_MODULES + DIGIT_HEIGHT_MODULES) as f64 * MODULE_MM;

/// The words that a scale prints around an article's figures.
#[derive(Debug)]
pub struct LabelWording {
    price_of_weight: &'static str,
    weight: &'static str,
    price_of_piece: &'static str,
    pieces: &'static str,
    sum: &'static str,
    /// A pattern of `strftime`.
    packed_on: &'static str,
    /// A pattern of `strftime`.
    sell_by: &'static str,
}

/// The supported metric scales are made for Russia.
pub const METRIC_WORDING: LabelWording = LabelWording {
    price_of_weight: "Цена за кг",
    weight: "Масса, кг",
    price_of_piece: "Цена за шт.",
    pieces: "Кол-во, шт.",
    sum: "Сумма",
    packed_on: "Упаковано %d.%m.%Y",
    sell_by: "Годен до %d.%m.%Y",
};

pub const POUND_WORDING: LabelWording = LabelWording {
    price_of_weight: "Price/lb",
    weight: "Net wt, lb",
    price_of_piece: "Price each",
    pieces: "Count",
    sum: "Total",
    packed_on: "Packed on %m/%d/%Y",
    sell_by: "Sell by %m/%d/%Y",
};

/// The contents of a label.
#[derive(Clone, Copy, Debug)]
pub struct PrintedLabel<'a> {
    pub item: &'a ScaleItem,
    /// The net weight, or the number of pieces.
    pub quantity: Quantity,
    pub packed_on: NaiveDate,
    /// Thirteen digits, see [`barcode`]; others are printed without bars.
    pub barcode: &'a str,
    pub shop: &'a str,
    pub wording: &'a LabelWording,
}

/// `PP CCCCC VVVVV K`: prefix, goods code, the amount or the sum of money, check digit. Nothing if one of them is zero
/// or has too many digits.
pub fn barcode(item: &ScaleItem, quantity: Quantity, value: BarcodeValue) -> Option<String> {
    let amount = match item.unit {
        ItemUnit::Weight => quantity.thousandths(),
        ItemUnit::Piece if quantity.is_whole() => quantity.thousandths() / Quantity::ONE.thousandths(),
        ItemUnit::Piece => return None,
    };
    let value = match value {
        BarcodeValue::Amount => amount,
        BarcodeValue::Sum if (1..=VALUE_MAX).contains(&amount) && PRICES.contains(&item.price.minor()) => {
            line_amount(item.price, quantity).minor()
        }
        BarcodeValue::Sum => return None,
    };
    if item.barcode_prefix > PREFIX_MAX || item.code > CODE_MAX || !(1..=VALUE_MAX).contains(&value) {
        return None;
    }

    let mut digits = format!("{:02}{:05}{value:05}0", item.barcode_prefix, item.code);
    let check = expected_check_digit(&digits)?;
    digits.pop();
    digits.push(check);
    Some(digits)
}

/// The sell-by date for goods packed on `packed_on`; `None` if the article has no shelf life.
pub fn sell_by(item: &ScaleItem, packed_on: NaiveDate) -> Option<NaiveDate> {
    packed_on.checked_add_days(Days::new(item.shelf_life_days.into())).filter(|_| item.shelf_life_days > 0)
}

/// The label as a self-contained picture. The quantity must be one that its barcode has room for; a text is cut to what
/// the label has room for.
pub fn svg(label: &PrintedLabel<'_>) -> String {
    let item = label.item;
    let mut canvas = LabelCanvas { out: String::new(), y_mm: MARGIN_MM };
    for line in wrap(label.shop, WORDS_COLUMNS, 1) {
        canvas.line(WORDS_MM, &[(TextPosition::Middle, &line)]);
    }
    for line in wrap(&item.name, NAME_COLUMNS, NAME_LINES_MAX) {
        canvas.line(NAME_MM, &[(TextPosition::Left, &line)]);
    }
    canvas.figures(label);
    canvas.dates(label);
    for line in wrap(&item.text, TEXT_COLUMNS, canvas.lines_left(TEXT_MM)) {
        canvas.line(TEXT_MM, &[(TextPosition::Left, &line)]);
    }
    canvas.bars(label.barcode);

    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{WIDTH_MM}mm\" height=\"{HEIGHT_MM}mm\" \
         viewBox=\"0 0 {WIDTH_MM} {HEIGHT_MM}\" font-family=\"DejaVu Sans Mono, Liberation Mono, monospace\">\n\
         <rect width=\"100%\" height=\"100%\" fill=\"#fff\"/>\n{}</svg>\n",
        canvas.out
    )
}

/// The position of a text in its line.
#[derive(Clone, Copy)]
enum TextPosition {
    Left,
    Middle,
    Right,
}

struct LabelCanvas {
    out: String,
    /// Where the next line begins.
    y_mm: f64,
}

impl LabelCanvas {
    fn line(&mut self, letters_mm: f64, texts: &[(TextPosition, &str)]) {
        for (column, text) in texts {
            let (x_mm, anchor) = match column {
                TextPosition::Left => (MARGIN_MM, "start"),
                TextPosition::Middle => (WIDTH_MM / 2.0, "middle"),
                TextPosition::Right => (WIDTH_MM - MARGIN_MM, "end"),
            };
            let baseline_mm = self.y_mm + letters_mm;
            self.out.push_str(&format!(
                "<text x=\"{x_mm}\" y=\"{baseline_mm:.2}\" font-size=\"{letters_mm}\" text-anchor=\"{anchor}\">{}</text>\n",
                escaped(text)
            ));
        }
        self.y_mm += letters_mm * LINE_HEIGHT;
    }

    /// Draws the price, the quantity and the sum under their captions.
    fn figures(&mut self, label: &PrintedLabel<'_>) {
        let PrintedLabel { item, quantity, wording, .. } = *label;
        let (price_caption, amount_caption, amount) = match item.unit {
            ItemUnit::Weight => (wording.price_of_weight, wording.weight, format!("{:.3}", quantity.to_decimal())),
            ItemUnit::Piece => (wording.price_of_piece, wording.pieces, quantity.to_string()),
        };
        let price = item.price.to_string();
        let sum = line_amount(item.price, quantity).to_string();
        self.line(
            WORDS_MM,
            &[
                (TextPosition::Left, price_caption),
                (TextPosition::Middle, amount_caption),
                (TextPosition::Right, wording.sum),
            ],
        );
        self.line(
            FIGURES_MM,
            &[(TextPosition::Left, &price), (TextPosition::Middle, &amount), (TextPosition::Right, &sum)],
        );
    }

    /// Draws the day of packing beside the PLU, and the sell-by date if there is one.
    fn dates(&mut self, label: &PrintedLabel<'_>) {
        let PrintedLabel { item, packed_on, wording, .. } = *label;
        let packed = packed_on.format(wording.packed_on).to_string();
        self.line(WORDS_MM, &[(TextPosition::Left, &packed), (TextPosition::Right, &format!("PLU {}", item.plu))]);
        if let Some(day) = sell_by(item, packed_on) {
            self.line(WORDS_MM, &[(TextPosition::Left, &day.format(wording.sell_by).to_string())]);
        }
    }

    /// How many lines of letters of this size fit above the bars.
    fn lines_left(&self, letters_mm: f64) -> usize {
        // The cast saturates at zero and rounds down.
        ((BARS_TOP_MM - self.y_mm) / (letters_mm * LINE_HEIGHT)) as usize
    }

    /// The bars of thirteen digits, and the digits below them.
    fn bars(&mut self, digits: &str) {
        let Some(bars) = bars(digits) else { return };
        let modules = QUIET_LEFT_MODULES + BARS_MODULES + QUIET_RIGHT_MODULES;
        let left_mm = (WIDTH_MM - modules as f64 * MODULE_MM) / 2.0;
        self.out.push_str(&format!("<g transform=\"translate({left_mm:.2} {BARS_TOP_MM:.2})\">\n{bars}</g>\n"));
    }
}

/// An SVG element, in millimetres from the origin, with a nominal-size EAN-13 barcode, its quiet zones and its digits.
/// `None` if `digits` is not an EAN-13.
fn bars(digits: &str) -> Option<String> {
    let modules = EAN13::new(digits).ok().filter(|_| digits.len() == DIGITS)?.encode();
    let path = bars_path(&modules);
    let mut out = format!(
        "<g transform=\"scale({MODULE_MM})\" font-size=\"{DIGIT_HEIGHT_MODULES}\" text-anchor=\"middle\">\n\
         <path shape-rendering=\"crispEdges\" d=\"{path}\"/>\n",
    );
    for (index, digit) in digits.chars().enumerate() {
        // The first digit goes left of the bars, the others below them in two groups of six.
        let middle = match index {
            0 => QUIET_LEFT_MODULES / 2,
            1..=6 => QUIET_LEFT_MODULES + GUARDS[0].end + (index - 1) * DIGIT_MODULES + DIGIT_MODULES / 2,
            _ => QUIET_LEFT_MODULES + GUARDS[1].end + (index - 7) * DIGIT_MODULES + DIGIT_MODULES / 2,
        };
        let baseline = BARS_HEIGHT_MODULES + DIGIT_HEIGHT_MODULES - 1;
        out.push_str(&format!("<text x=\"{middle}\" y=\"{baseline}\">{digit}</text>\n"));
    }
    out.push_str("</g>\n");
    Some(out)
}

/// Draws each run of black modules as one rectangle of an SVG path.
fn bars_path(modules: &[u8]) -> String {
    let mut path = String::new();
    let mut at = 0;
    for run in modules.chunk_by(|a, b| a == b) {
        let width = run.len();
        if run[0] == 1 {
            let is_guard = GUARDS.iter().any(|guard| guard.contains(&at));
            let height = BARS_HEIGHT_MODULES + if is_guard { GUARD_MODULES } else { 0 };
            path.push_str(&format!("M{} 0h{width}v{height}h-{width}z", QUIET_LEFT_MODULES + at));
        }
        at += width;
    }
    path
}

/// Escape text for an XML element. Characters that XML forbids become spaces.
pub fn escaped(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for letter in text.chars() {
        match letter {
            '&' => out.push_str("&amp;"),
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            letter if letter.is_control() || matches!(letter, '\u{FFFE}' | '\u{FFFF}') => out.push(' '),
            letter => out.push(letter),
        }
    }
    out
}
