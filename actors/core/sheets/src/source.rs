//! The interface that each file format implements, and the ways in which a file can be read.

use std::fmt;

use domain::validation::ValidationError;

use crate::{Row, excerpt};

/// How a file was read. Displayed without words, so that it fits any language.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SheetSource {
    Csv { encoding: &'static str, separator: char },
    Workbook { format: &'static str, sheet: String },
}

impl fmt::Display for SheetSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SheetSource::Csv { encoding, separator: '\t' } => write!(f, "CSV, {encoding}, Tab"),
            SheetSource::Csv { encoding, separator } => write!(f, "CSV, {encoding}, \"{separator}\""),
            SheetSource::Workbook { format, sheet } => write!(f, "{format}, \"{}\"", excerpt(sheet)),
        }
    }
}

/// A file format.
pub(crate) trait RowSource: Send {
    /// The ways to read the file: one for each possible separator, or for each visible worksheet.
    fn sources(&self) -> Vec<SheetSource>;
    /// Go to the first row of the source with this index.
    fn start(&mut self, source: usize) -> Result<(), ValidationError>;
    /// False at the end. The row may be empty.
    fn next(&mut self, row: &mut Row) -> Result<bool, ValidationError>;
    /// Whether to read all rows when the file is opened, so that one with too many columns is refused at once.
    fn needs_width_check(&self) -> bool {
        false
    }
    /// An estimate of how much was read, on a scale from 0 to `bytes_total`.
    fn bytes_done(&self, bytes_total: u64) -> u64;
}
