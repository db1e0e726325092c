//! A label as the printer gets it: pictures and a barcode, placed in dots from the upper left corner.

use super::barcode::LinearBarcode;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LabelImage {
    pub width: usize,
    pub height: usize,
    pub bitmaps: Vec<PlacedBitmap>,
    pub barcode: Option<PlacedBarcode>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlacedBitmap {
    pub left: usize,
    pub top: usize,
    /// It is not zero.
    pub width: usize,
    /// It goes row by row, and true is black.
    pub dots: Vec<bool>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlacedBarcode {
    pub left: usize,
    pub top: usize,
    pub height: usize,
    /// The width of the narrowest bar.
    pub module_width: usize,
    pub barcode: LinearBarcode,
}

impl LabelImage {
    /// Returns all its dots, row by row. True is black.
    pub fn dots(&self) -> Vec<bool> {
        let mut dots = vec![false; self.width * self.height];
        let mut blacken = |x: usize, y: usize| {
            if x < self.width && y < self.height {
                dots[y * self.width + x] = true;
            }
        };
        for bitmap in &self.bitmaps {
            for (index, _) in bitmap.dots.iter().enumerate().filter(|(_, is_black)| **is_black) {
                blacken(bitmap.left + index % bitmap.width, bitmap.top + index / bitmap.width);
            }
        }
        if let Some(PlacedBarcode { left, top, height, module_width, barcode }) = &self.barcode {
            let modules = barcode.modules();
            for x in (0..modules.len() * module_width).filter(|x| modules[x / module_width]) {
                (*top..top + height).for_each(|y| blacken(left + x, y));
            }
        }
        dots
    }

    /// Returns the black dots as the data of an SVG path, whose unit is a dot.
    pub fn svg_path(&self) -> String {
        let mut path = String::new();
        for bitmap in &self.bitmaps {
            for (index, row) in bitmap.dots.chunks(bitmap.width).enumerate() {
                path += &black_runs(row, Strip { left: bitmap.left, top: bitmap.top + index, step: 1, height: 1 });
            }
        }
        if let Some(PlacedBarcode { left, top, height, module_width, barcode }) = &self.barcode {
            let strip = Strip { left: *left, top: *top, step: *module_width, height: *height };
            path += &black_runs(barcode.modules(), strip);
        }
        path
    }

    /// Draws the same dots for a screen.
    pub fn svg(&self) -> String {
        let path = self.svg_path();
        let LabelImage { width, height, .. } = self;
        format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
             viewBox=\"0 0 {width} {height}\">\n<rect width=\"100%\" height=\"100%\" fill=\"#fff\"/>\n\
             <path d=\"{path}\"/>\n</svg>\n"
        )
    }
}

/// Where a row of black and white cells lies, each `step` dots wide.
struct Strip {
    left: usize,
    top: usize,
    step: usize,
    height: usize,
}

fn black_runs(cells: &[bool], Strip { mut left, top, step, height }: Strip) -> String {
    let mut path = String::new();
    for run in cells.chunk_by(PartialEq::eq) {
        let width = run.len() * step;
        if run[0] {
            path += &format!("M{left} {top}h{width}v{height}h-{width}z");
        }
        left += width;
    }
    path
}
