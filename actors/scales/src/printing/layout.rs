//! Places the texts and the barcode of a label. Every part has its share of the height, so that any size of label works.

use std::ops::{Range, RangeInclusive};

use devices::label_printer::barcode::LinearBarcode;
use devices::label_printer::image::{LabelImage, PlacedBarcode, PlacedBitmap};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use typeface::FontWeight;

use super::content::{ItemLabelKind, LabelContent};

/// An EAN-13 needs 30 mm, and the usual printers are four inches wide.
pub const WIDTHS_MM: RangeInclusive<u32> = 30..=104;
pub const HEIGHTS_MM: RangeInclusive<u32> = 20..=100;

/// Labels wander by a millimetre on their way through a printer.
const MARGIN_MM: f32 = 1.5;
/// A name is cut rather than printed smaller than this.
const NAME_SIZE_MIN_MM: f32 = 2.0;
/// The code and the date are only for the staff.
const STAFF_SIZE_MM: f32 = 2.2;
const POINT_MM: f32 = 25.4 / 72.0;
/// The distance between lines, at size 1.
const LINE_HEIGHT: f32 = 1.17;
/// Scanners need this much white on each side of the bars.
const QUIET_MODULES: usize = 11;
/// Printers draw the guard bars of an EAN this much longer than the others.
const GUARD_MODULES: usize = 5;

/// The parts of a label, as fractions of the height between its margins.
const STICKER_NAME: Range<f32> = 0.0..0.33;
const STICKER_BARS: Range<f32> = 0.36..0.87;
const STICKER_DIGITS: Range<f32> = 0.87..1.0;
const SHELF_NAME: Range<f32> = 0.0..0.27;
const SHELF_PRICE: Range<f32> = 0.26..0.63;
const SHELF_DETAILS: Range<f32> = 0.62..0.755;
const SHELF_BARS: Range<f32> = 0.77..1.0;
/// The note of a deposit has this share of the width, before the price.
const DEPOSIT_WIDTH: f32 = 0.26;
/// Its words take this share of that, and leave a gap.
const DEPOSIT_TEXT_WIDTH: f32 = 0.85;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(inline)]
pub enum PrintResolution {
    #[serde(rename = "203")]
    Dpi203,
    #[serde(rename = "300")]
    Dpi300,
}

impl PrintResolution {
    pub const ALL: [PrintResolution; 2] = [PrintResolution::Dpi203, PrintResolution::Dpi300];

    pub fn dots_per_inch(self) -> u16 {
        match self {
            PrintResolution::Dpi203 => 203,
            PrintResolution::Dpi300 => 300,
        }
    }

    /// In dots, from a quarter of a millimetre, which every scanner reads, to a little over a third.
    fn module_widths(self) -> RangeInclusive<usize> {
        match self {
            PrintResolution::Dpi203 => 2..=3,
            PrintResolution::Dpi300 => 3..=4,
        }
    }
}

/// The labels in a printer, and how finely it prints.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LabelMedia {
    pub width_mm: u32,
    pub height_mm: u32,
    pub resolution: PrintResolution,
}

impl LabelMedia {
    pub const USUAL: LabelMedia = LabelMedia { width_mm: 58, height_mm: 40, resolution: PrintResolution::Dpi203 };

    fn dots(self, millimetres: f32) -> f32 {
        (millimetres * f32::from(self.resolution.dots_per_inch()) / 25.4).round()
    }

    fn dots_of_points(self, points: u8) -> f32 {
        self.dots(f32::from(points) * POINT_MM)
    }

    /// Returns the area between the margins.
    fn body(self) -> Area {
        let margin = self.dots(MARGIN_MM);
        let width = self.dots(self.width_mm as f32) - 2.0 * margin;
        let height = self.dots(self.height_mm as f32) - 2.0 * margin;
        Area { left: margin, top: margin, width, height, align: Align::Left }
    }

    /// Tells whether the type of a shelf label is as large as the store's law asks.
    pub fn has_lawful_type(self, content: &LabelContent) -> bool {
        let ShelfAreas { name, price, details, .. } = ShelfAreas::of(content, self.body());
        let text_min = self.dots_of_points(content.least_type.text);
        price.size_for(&content.price, FontWeight::Bold) >= self.dots_of_points(content.least_type.price)
            && details.size_for(&content.unit, FontWeight::Regular) >= text_min
            && name.line_size() >= text_min
    }

    /// Returns the first of the barcodes that fits the label, with the widest bars that do.
    pub fn fitting_barcode(self, content: &LabelContent) -> Option<FittedBarcode<'_>> {
        let width = self.dots(self.width_mm as f32) as usize;
        content.barcodes.iter().find_map(|barcode| {
            let modules = barcode.modules().len() + 2 * QUIET_MODULES;
            let module_width = self.resolution.module_widths().rfind(|dots| modules * dots <= width)?;
            Some(FittedBarcode { barcode, module_width })
        })
    }
}

pub struct FittedBarcode<'a> {
    pub barcode: &'a LinearBarcode,
    module_width: usize,
}

#[derive(Clone, Copy)]
enum Align {
    Left,
    Centre,
    Right,
}

/// A rectangle in dots, and the side that its text keeps to.
#[derive(Clone, Copy)]
struct Area {
    left: f32,
    top: f32,
    width: f32,
    height: f32,
    align: Align,
}

impl Area {
    fn band(self, share: Range<f32>, align: Align) -> Area {
        let top = self.top + share.start * self.height;
        Area { top, height: (share.end - share.start) * self.height, align, ..self }
    }

    /// The size at which one line is as high as the area.
    fn line_size(self) -> f32 {
        self.height / LINE_HEIGHT
    }

    /// The largest size at which the text fits as one line.
    fn size_for(self, text: &str, weight: FontWeight) -> f32 {
        self.line_size().min(self.width / weight.typeface().width(text, 1.0))
    }
}

struct ShelfAreas {
    name: Area,
    deposit: Area,
    price: Area,
    details: Area,
}

impl ShelfAreas {
    fn of(content: &LabelContent, body: Area) -> ShelfAreas {
        let band = body.band(SHELF_PRICE, Align::Right);
        let deposit_width = if content.deposit.is_empty() { 0.0 } else { band.width * DEPOSIT_WIDTH };
        ShelfAreas {
            name: body.band(SHELF_NAME, Align::Left),
            deposit: Area { width: deposit_width * DEPOSIT_TEXT_WIDTH, ..band }.band(0.2..0.85, Align::Left),
            price: Area { left: band.left + deposit_width, width: band.width - deposit_width, ..band },
            details: body.band(SHELF_DETAILS, Align::Right),
        }
    }
}

struct Canvas {
    media: LabelMedia,
    image: LabelImage,
}

impl Canvas {
    /// Draws a line at the top of the area.
    fn put_line(&mut self, text: &str, weight: FontWeight, size: f32, area: Area) {
        let line = weight.typeface().rasterize(text, size);
        let spare = area.width - line.width as f32;
        let left = match area.align {
            Align::Left => area.left,
            Align::Centre => area.left + spare / 2.0,
            Align::Right => area.left + spare,
        };
        let placed = PlacedBitmap { left: left as usize, top: area.top as usize, width: line.width, dots: line.dots };
        self.image.bitmaps.push(placed);
    }

    /// Draws a text that must never be cut, as large as the area allows. Returns its width.
    fn put_whole(&mut self, text: &str, weight: FontWeight, area: Area) -> f32 {
        let size = area.size_for(text, weight);
        let top = area.top + (area.height - size * LINE_HEIGHT) / 2.0;
        self.put_line(text, weight, size, Area { top, ..area });
        weight.typeface().width(text, size)
    }

    /// A name begins with the size of two lines, and gets smaller until all of it fits.
    fn put_name(&mut self, name: &str, least_points: u8, area: Area) {
        let font = FontWeight::Bold.typeface();
        let lawful_min = self.media.dots_of_points(least_points).min(area.line_size().floor());
        let size_min = self.media.dots(NAME_SIZE_MIN_MM).max(lawful_min);
        let lines_at = |size: f32| ((area.line_size() / size) as usize).max(1);
        let breaks_no_word = |size: f32| typeface::words(name).all(|word| font.width(word, size) <= area.width);
        let fits = |size: &f32| breaks_no_word(*size) && font.wrap(name, *size, area.width).len() <= lines_at(*size);
        let sizes = size_min as usize..=(area.line_size() / 2.0) as usize;
        let size = sizes.rev().map(|size| size as f32).find(fits).unwrap_or(size_min);

        let mut lines = font.wrap(name, size, area.width);
        if lines.len() > lines_at(size) {
            let rest = lines.split_off(lines_at(size) - 1).join(" ");
            lines.push(keep_last_word(&rest, size, area.width));
        }
        for (index, line) in lines.iter().enumerate() {
            let top = area.top + index as f32 * size * LINE_HEIGHT;
            self.put_line(line, FontWeight::Bold, size, Area { top, ..area });
        }
    }

    /// The bars stand in the middle, because their quiet zones may reach into the margins.
    fn put_bars(&mut self, FittedBarcode { barcode, module_width }: &FittedBarcode<'_>, area: Area) {
        self.image.barcode = Some(PlacedBarcode {
            left: (self.image.width - barcode.modules().len() * module_width) / 2,
            top: area.top as usize,
            height: area.height as usize - GUARD_MODULES * module_width,
            module_width: *module_width,
            barcode: LinearBarcode::clone(barcode),
        });
    }

    /// Without a barcode it has the item's code, which the cashier can type.
    fn draw_sticker(&mut self, content: &LabelContent, body: Area) {
        self.put_name(&content.name, 0, body.band(STICKER_NAME, Align::Centre));
        let bars = body.band(STICKER_BARS, Align::Centre);
        match self.media.fitting_barcode(content) {
            Some(fitted) => {
                self.put_bars(&fitted, bars);
                self.put_whole(fitted.barcode.data(), FontWeight::Regular, body.band(STICKER_DIGITS, Align::Centre));
            }
            None => {
                self.put_whole(&content.code, FontWeight::Regular, bars);
            }
        }
    }

    /// The first word of the note stands above the others.
    fn put_deposit(&mut self, note: &str, area: Area) {
        let (first, rest) = note.split_once(' ').unwrap_or((note, ""));
        let lines = [(first, area.band(0.0..0.5, Align::Left)), (rest, area.band(0.5..1.0, Align::Left))];
        let size = lines.iter().map(|(text, line)| line.size_for(text, FontWeight::Regular)).fold(f32::MAX, f32::min);
        for (text, line) in lines.into_iter().filter(|(text, _)| !text.is_empty()) {
            self.put_line(text, FontWeight::Regular, size, line);
        }
    }

    fn draw_shelf_label(&mut self, content: &LabelContent, body: Area) {
        let ShelfAreas { name, deposit, price, details } = ShelfAreas::of(content, body);
        self.put_name(&content.name, content.least_type.text, name);
        self.put_deposit(&content.deposit, deposit);
        self.put_whole(&content.price, FontWeight::Bold, price);
        let unit_width = self.put_whole(&content.unit, FontWeight::Regular, details);

        // The code and the date get what room the unit leaves, in one line or in two smaller ones.
        let size = details.line_size().min(self.media.dots(STAFF_SIZE_MM));
        let room = Area { width: details.width - unit_width - size, align: Align::Left, ..details };
        let both = format!("{} · {}", content.code, content.printed_on);
        let fits = |text: &str, size: f32| FontWeight::Regular.typeface().width(text, size) <= room.width;
        let half_size = details.line_size() / 2.0;
        let baseline = Area { top: details.top + details.line_size() - size, ..room };
        if fits(&both, size) {
            self.put_line(&both, FontWeight::Regular, size, baseline);
        } else if fits(&content.code, half_size) && fits(&content.printed_on, half_size) {
            self.put_line(&content.code, FontWeight::Regular, half_size, room);
            self.put_line(&content.printed_on, FontWeight::Regular, half_size, room.band(0.5..1.0, Align::Left));
        } else if fits(&content.code, size) {
            self.put_line(&content.code, FontWeight::Regular, size, baseline);
        }
        if let Some(fitted) = self.media.fitting_barcode(content) {
            self.put_bars(&fitted, body.band(SHELF_BARS, Align::Centre));
        }
    }
}

/// Cuts a name before its last word, because that is where a size or a colour stands.
fn keep_last_word(name: &str, size: f32, width: f32) -> String {
    let font = FontWeight::Bold.typeface();
    let (beginning, last_word) = name.split_at(name.rfind(' ').unwrap_or(name.len()));
    let room = width - font.width(last_word, size);
    if room < width / 3.0 { font.shorten(name, size, width) } else { font.shorten(beginning, size, room) + last_word }
}

/// The media must be within [`WIDTHS_MM`] and [`HEIGHTS_MM`].
pub fn draw(kind: ItemLabelKind, content: &LabelContent, media: LabelMedia) -> LabelImage {
    let width = media.dots(media.width_mm as f32);
    let height = media.dots(media.height_mm as f32);
    let body = media.body();
    let image = LabelImage { width: width as usize, height: height as usize, bitmaps: Vec::new(), barcode: None };
    let mut canvas = Canvas { media, image };
    match kind {
        ItemLabelKind::Barcode => canvas.draw_sticker(content, body),
        ItemLabelKind::Shelf => canvas.draw_shelf_label(content, body),
    }
    canvas.image
}
