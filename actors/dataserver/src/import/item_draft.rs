//! An item as a file describes it, on its way from the reader to the comparison.

use domain::validation::ValidationError;
use serde::{Deserialize, Serialize};

use super::fiscal::FiscalCells;
use super::variants::VariantCells;

/// No field takes a longer cell: the longest is a full list of barcodes.
pub(super) const CELL_BYTES_MAX: usize = 16 * 1024;

/// An item as a file describes it, still as text.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct ItemDraft {
    pub(super) line: u64,
    /// It is empty if the row has no code.
    pub(super) code: String,
    /// The other program's own key of the row, for an item without a code.
    pub(super) spare_code: String,
    /// A spreadsheet has damaged that key, so it is not used.
    pub(super) has_damaged_key: bool,
    /// Columns of the item's fields, and their cells.
    #[serde(skip)]
    pub(super) cells: Vec<(&'static str, String)>,
    /// These cells are only inferred. They are used for a new item where `cells` says nothing.
    #[serde(skip)]
    pub(super) guesses: Vec<(&'static str, String)>,
    pub(super) fiscal: FiscalCells,
    pub(super) variant: VariantCells,
    /// A variant takes the place of its product, which is on this line.
    pub(super) product_line: Option<u64>,
    /// This barcode is left out, because it is that of a pack of unknown size.
    pub(super) pack_barcode: Option<String>,
    /// The item keeps its code, and this finds it too.
    pub(super) new_sku: Option<String>,
    #[serde(skip)]
    pub(super) invalid: Option<ValidationError>,
}

impl ItemDraft {
    /// Returns the lists that serialisation leaves out, because they borrow the names of their columns.
    pub(super) fn cell_lists(&mut self) -> [&mut Vec<(&'static str, String)>; 3] {
        [&mut self.cells, &mut self.guesses, &mut self.fiscal.cells]
    }

    pub(super) fn cell(&self, column: &str) -> Option<&str> {
        self.cells.iter().find(|(known, _)| *known == column).map(|(_, text)| text.as_str())
    }

    pub(super) fn cell_mut(&mut self, column: &str) -> Option<&mut String> {
        self.cells.iter_mut().find(|(known, _)| *known == column).map(|(_, text)| text)
    }

    pub(super) fn set_cell(&mut self, column: &'static str, text: String) {
        match self.cell_mut(column) {
            Some(own) => *own = text,
            None => self.cells.push((column, text)),
        }
    }

    /// 1C lists an item once for each of its barcodes. Returns whether `next` is such a row and was taken in.
    pub(super) fn absorb(&mut self, next: &ItemDraft) -> bool {
        if self.code.is_empty() || self.code != next.code || next.invalid.is_some() {
            return false;
        }
        let other_fields = self.cells.iter().zip(&next.cells).filter(|((column, _), _)| *column != "barcodes");
        for (own, other) in other_fields {
            if own != other {
                return false;
            }
        }

        let Some(more) = next.cell("barcodes") else { return false };
        let Some(own) = self.cell_mut("barcodes") else { return false };
        if own.len() >= CELL_BYTES_MAX || own == more {
            return false;
        }
        own.extend(["|", more]);
        true
    }
}
