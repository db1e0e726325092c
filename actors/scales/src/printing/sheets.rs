//! The sheets of labels that stationers sell for office printers.

use pdf::PaperSize;
use pdf::sheets::SheetGrid;

use super::layout::{LabelMedia, PrintResolution};

pub struct OfficeSheet {
    /// The page offers it beside the printers, whose ids it cannot clash with.
    pub id: &'static str,
    /// Other makers name their sheets of the same size by this number too.
    pub product: &'static str,
    pub grid: SheetGrid,
}

pub const SHEETS: [OfficeSheet; 4] = [
    OfficeSheet {
        id: "sheet:L7160",
        product: "A4, L7160",
        grid: SheetGrid { paper: PaperSize::A4, columns: 3, rows: 7, width_mm: 63.5, height_mm: 38.1, gap_mm: 2.54 },
    },
    OfficeSheet {
        id: "sheet:L7651",
        product: "A4, L7651",
        grid: SheetGrid { paper: PaperSize::A4, columns: 5, rows: 13, width_mm: 38.1, height_mm: 21.2, gap_mm: 2.54 },
    },
    OfficeSheet {
        id: "sheet:5160",
        product: "Letter, 5160",
        grid: SheetGrid {
            paper: PaperSize::Letter,
            columns: 3,
            rows: 10,
            width_mm: 66.675,
            height_mm: 25.4,
            gap_mm: 3.175,
        },
    },
    OfficeSheet {
        id: "sheet:5163",
        product: "Letter, 5163",
        grid: SheetGrid {
            paper: PaperSize::Letter,
            columns: 2,
            rows: 5,
            width_mm: 101.6,
            height_mm: 50.8,
            gap_mm: 4.7625,
        },
    },
];

impl OfficeSheet {
    pub fn media(&self) -> LabelMedia {
        let SheetGrid { width_mm, height_mm, .. } = self.grid;
        LabelMedia { width_mm: width_mm as u32, height_mm: height_mm as u32, resolution: PrintResolution::Dpi300 }
    }
}
