//! Puts pictures of labels on sheets for an office printer.

use std::io::Write;

use flate2::Compression;
use flate2::write::ZlibEncoder;
use pdf_writer::{Content, Filter, Name, Pdf, Rect, Ref};

use crate::PaperSize;

const POINTS_PER_MM: f32 = 72.0 / 25.4;
const POINTS_PER_INCH: f32 = 72.0;

/// The labels are centred on their sheet, and its rows touch each other.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SheetGrid {
    pub paper: PaperSize,
    pub columns: usize,
    pub rows: usize,
    pub width_mm: f32,
    pub height_mm: f32,
    /// It lies between two columns.
    pub gap_mm: f32,
}

pub struct SheetLabel {
    /// It is in dots, and not zero.
    pub width: usize,
    /// They go row by row from the top, and true is black.
    pub dots: Vec<bool>,
    pub copies: usize,
}

pub struct LabelSheets {
    pub grid: SheetGrid,
    pub dots_per_inch: u16,
    /// So many labels of the first sheet have been used already.
    pub skipped: usize,
    pub labels: Vec<SheetLabel>,
}

impl SheetGrid {
    pub fn labels(self) -> usize {
        self.columns * self.rows
    }

    /// Returns x and y of a label's centre, in points from the lower left corner.
    fn centre(self, place: usize) -> [f32; 2] {
        let from_middle = |index: usize, count: usize| index as f32 - (count - 1) as f32 / 2.0;
        let x = from_middle(place % self.columns, self.columns) * (self.width_mm + self.gap_mm);
        let y = from_middle(place / self.columns, self.rows) * self.height_mm;
        [self.paper.width() / 2.0 + x * POINTS_PER_MM, self.paper.height() / 2.0 - y * POINTS_PER_MM]
    }
}

impl SheetLabel {
    fn height(&self) -> usize {
        self.dots.len() / self.width
    }

    /// A set bit is white, and each row begins with a new byte.
    fn compressed(&self) -> Vec<u8> {
        let byte =
            |dots: &[bool]| !dots.iter().zip((0..8).rev()).fold(0, |byte, (dot, bit)| byte | (u8::from(*dot) << bit));
        let bytes = Vec::from_iter(self.dots.chunks(self.width).flat_map(|row| row.chunks(8)).map(byte));
        let mut encoder = ZlibEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(&bytes).and_then(|()| encoder.finish()).expect("writing to memory cannot fail")
    }
}

impl LabelSheets {
    pub fn to_pdf(&self) -> Vec<u8> {
        let mut pdf = Pdf::new();
        let mut next_id = Ref::new(1);
        let catalog = next_id.bump();
        let tree = next_id.bump();
        let images = Vec::from_iter(self.labels.iter().map(|_| next_id.bump()));
        for (label, id) in self.labels.iter().zip(&images) {
            let samples = label.compressed();
            let mut image = pdf.image_xobject(*id, &samples);
            image.filter(Filter::FlateDecode);
            image.width(label.width as i32).height(label.height() as i32).bits_per_component(1);
            image.color_space().device_gray();
        }

        let mut places = vec![None; self.skipped % self.grid.labels()];
        for (index, label) in self.labels.iter().enumerate() {
            places.extend(std::iter::repeat_n(Some(index), label.copies));
        }
        let mut pages = Vec::new();
        for sheet in places.chunks(self.grid.labels()) {
            let content = next_id.bump();
            pdf.stream(content, &self.content(sheet));
            let id = next_id.bump();
            pages.push(id);
            let mut page = pdf.page(id);
            let paper = self.grid.paper;
            page.parent(tree).contents(content).media_box(Rect::new(0.0, 0.0, paper.width(), paper.height()));
            let mut resources = page.resources();
            let mut objects = resources.x_objects();
            for index in std::collections::BTreeSet::from_iter(sheet.iter().flatten()) {
                objects.pair(Name(image_name(*index).as_bytes()), images[*index]);
            }
        }
        pdf.pages(tree).count(pages.len() as i32).kids(pages);
        // A reader that shrinks the page to its printer's margins would miss the labels.
        pdf.catalog(catalog).pages(tree).viewer_preferences().pair(Name(b"PrintScaling"), Name(b"None"));
        pdf.finish()
    }

    fn content(&self, sheet: &[Option<usize>]) -> Vec<u8> {
        let points = |dots: usize| dots as f32 * POINTS_PER_INCH / f32::from(self.dots_per_inch);
        let mut content = Content::new();
        for (place, index) in sheet.iter().enumerate() {
            let Some(index) = *index else { continue };
            let width = points(self.labels[index].width);
            let height = points(self.labels[index].height());
            let [x, y] = self.grid.centre(place);
            content.save_state().transform([width, 0.0, 0.0, height, x - width / 2.0, y - height / 2.0]);
            content.x_object(Name(image_name(index).as_bytes())).restore_state();
        }
        content.finish().to_vec()
    }
}

fn image_name(index: usize) -> String {
    format!("L{index}")
}
