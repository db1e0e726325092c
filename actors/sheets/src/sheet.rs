//! A table in a file of any supported format: its header, then its rows one by one.

use std::fmt;
use std::fs::File;
use std::io::{Read, Seek};
use std::path::Path;

use domain::validation::Mistake;
use domain::{mistake, require};

use crate::cell::DateOrder;
use crate::delimited::Delimited;
use crate::header::Header;
use crate::workbook::{XlsBook, XlsxBook};
use crate::{Decimals, FILE_BYTES_MAX, Row, excerpt, too_large, unreadable};

/// The header, the decimal mark and the order of dates are looked for in this many first rows.
const SAMPLE_ROWS_MAX: usize = 1_000;
const SAMPLE_BYTES_MAX: usize = 1 << 20;
/// Most worksheets that are searched for a header.
const WORKSHEETS_MAX: usize = 32;

/// The user's choices, for when detection is wrong. An empty text is no choice.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Options {
    /// Of a CSV file without a byte order mark: "windows-1251", "cp866" or another label that browsers know.
    pub encoding: Option<String>,
    /// The name of a worksheet.
    pub sheet: Option<String>,
}

/// How a file was read. Displayed without words, so that it fits any language.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Source {
    Csv { encoding: &'static str, separator: char },
    Workbook { format: &'static str, sheet: String },
}

impl fmt::Display for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Source::Csv { encoding, separator: '\t' } => write!(f, "CSV, {encoding}, Tab"),
            Source::Csv { encoding, separator } => write!(f, "CSV, {encoding}, \"{separator}\""),
            Source::Workbook { format, sheet } => write!(f, "{format}, \"{}\"", excerpt(sheet)),
        }
    }
}

/// A file format.
pub(crate) trait Rows: Send {
    /// The ways to read the file: one for each possible separator, or for each visible worksheet.
    fn sources(&self) -> Vec<Source>;
    /// Go to the first row of the source with this index.
    fn start(&mut self, source: usize) -> Result<(), Mistake>;
    /// False at the end. The row may be empty.
    fn next(&mut self, row: &mut Row) -> Result<bool, Mistake>;
    /// Whether to read all rows when the file is opened, so that one with too many columns is refused at once.
    fn needs_width_check(&self) -> bool {
        false
    }
    /// An estimate of how much was read, on a scale from 0 to `bytes_total`.
    fn bytes_done(&self, bytes_total: u64) -> u64;
}

/// What the first rows of one source show.
struct Layout {
    index: usize,
    source: Source,
    header: Header,
    decimals: Decimals,
    date_order: DateOrder,
    /// Rows that are as wide as the header; 0 for a single column, which any wrong separator gives.
    regular_rows: usize,
}

impl Layout {
    fn of(
        rows: &mut dyn Rows,
        index: usize,
        source: Source,
        known: &dyn Fn(&str) -> bool,
    ) -> Result<Option<Layout>, Mistake> {
        rows.start(index)?;
        let (mut sample, mut row, mut bytes) = (Vec::new(), Row::default(), 0);
        for _ in 0..SAMPLE_ROWS_MAX {
            if bytes > SAMPLE_BYTES_MAX || !rows.next(&mut row)? {
                break;
            }
            bytes += row.width + row.cells().map(str::len).sum::<usize>();
            sample.extend((!row.is_empty()).then(|| row.clone()));
        }
        let Some(header) = Header::find(&sample, known) else { return Ok(None) };
        let cells = || sample.iter().filter(|row| row.number() > header.end).flat_map(Row::cells);
        let (seen, date_order) = (Decimals::of(cells()), DateOrder::of(cells()));
        let decimals = match source {
            // Semicolons come from a computer set to the decimal comma, whatever some cells have.
            Source::Csv { separator: ';', .. } if seen == Decimals::Point => Decimals::Unknown,
            Source::Csv { .. } => seen,
            // Numeric cells say nothing about how the author types numbers into text cells.
            Source::Workbook { .. } => Decimals::Unknown,
        };
        let regular_rows = sample.iter().filter(|row| row.width > 1 && row.width == header.row.width).count();
        Ok(Some(Layout { index, source, header, decimals, date_order, regular_rows }))
    }

    /// The first worksheet with known names, or the separator that gives the most of them.
    fn best(rows: &mut dyn Rows, wanted: Option<&str>, known: &dyn Fn(&str) -> bool) -> Result<Layout, Mistake> {
        let mut sources: Vec<_> = rows.sources().into_iter().enumerate().collect();
        if let Some(wanted) = wanted {
            sources.retain(|(_, source)| match source {
                Source::Workbook { sheet, .. } => sheet.trim().to_lowercase() == wanted.to_lowercase(),
                Source::Csv { .. } => true,
            });
            require!(!sources.is_empty(), "", "bad-sheet-name", given = excerpt(wanted));
        }
        let rank = |layout: &Layout| (layout.header.known, layout.regular_rows, layout.header.names.len());
        let (mut best, mut failure) = (None, None);
        for (index, source) in sources.into_iter().take(WORKSHEETS_MAX) {
            let is_worksheet = matches!(source, Source::Workbook { .. });
            match Layout::of(rows, index, source, known) {
                Ok(Some(layout)) if is_worksheet && layout.header.known > 0 => return Ok(layout),
                Ok(layout) if layout.as_ref().map(rank) > best.as_ref().map(rank) => best = layout,
                Ok(_) => {}
                Err(mistake) if is_worksheet => return Err(mistake),
                // It may only be the wrong separator.
                Err(mistake) => failure = failure.or(Some(mistake)),
            }
        }
        best.filter(|layout| failure.is_none() || layout.header.known > 0 || layout.regular_rows > 1)
            .ok_or_else(|| failure.unwrap_or_else(|| mistake!("", "bad-sheet-empty")))
    }
}

/// Streams CSV and XLSX. An XLS workbook and the shared texts of an XLSX one are held in memory.
pub struct Sheet {
    rows: Box<dyn Rows>,
    layout: Layout,
    bytes_total: u64,
    ended: bool,
}

impl Sheet {
    /// See [`Sheet::read`]. The file may be deleted afterwards.
    pub fn open(path: &Path, options: &Options, known: &dyn Fn(&str) -> bool) -> Result<Sheet, Mistake> {
        Sheet::read(File::open(path).map_err(unreadable)?, options, known)
    }

    /// Detect the format by content, and the header by `known`, which says whether a cell is the name of a column.
    ///
    /// # Errors
    /// The file is empty, damaged, not a table, or past a limit. One quick pass over all of it checks the sizes.
    pub fn read(mut file: File, options: &Options, known: &dyn Fn(&str) -> bool) -> Result<Sheet, Mistake> {
        let bytes_total = file.metadata().map_err(unreadable)?.len();
        if bytes_total > FILE_BYTES_MAX {
            return Err(too_large(FILE_BYTES_MAX));
        }
        let [encoding, sheet] = [&options.encoding, &options.sheet]
            .map(|choice| choice.as_deref().map(str::trim).filter(|text| !text.is_empty()));
        let mut magic = Vec::new();
        file.rewind()
            .and_then(|()| (&file).take(4).read_to_end(&mut magic))
            .and_then(|_| file.rewind())
            .map_err(unreadable)?;
        let mut rows: Box<dyn Rows> = match &magic[..] {
            b"PK\x03\x04" => Box::new(XlsxBook::open(file)?),
            b"\xd0\xcf\x11\xe0" => Box::new(XlsBook::open(file, bytes_total)?),
            b"%PDF" | b"<?xm" | b"<htm" | b"<!DO" => return Err(mistake!("", "bad-sheet-format")),
            _ => Box::new(Delimited::open(file, encoding)?),
        };
        let layout = Layout::best(rows.as_mut(), sheet, known)?;
        if rows.needs_width_check() {
            rows.start(layout.index)?;
            let mut row = Row::default();
            while rows.next(&mut row)? {}
        }
        rows.start(layout.index)?;
        Ok(Sheet { rows, layout, bytes_total, ended: false })
    }

    /// The names as written, cut by [`excerpt`]; empty for a column without one.
    pub fn header(&self) -> &[String] {
        &self.layout.header.names
    }

    pub fn header_row(&self) -> u64 {
        self.layout.header.row.number()
    }

    pub fn source(&self) -> &Source {
        &self.layout.source
    }

    /// The names of the visible worksheets that are not read; none for CSV.
    pub fn other_worksheets(&self) -> Vec<String> {
        let name = |source| match source {
            Source::Workbook { sheet, .. } => Some(excerpt(&sheet)),
            Source::Csv { .. } => None,
        };
        self.rows.sources().into_iter().filter(|source| source != self.source()).filter_map(name).collect()
    }

    pub fn decimals(&self) -> Decimals {
        self.layout.decimals
    }

    pub fn date_order(&self) -> DateOrder {
        self.layout.date_order
    }

    /// Read the next row, skipping empty rows and repeated headers. False at the end; an error ends the reading too.
    pub fn next_row(&mut self, row: &mut Row) -> Result<bool, Mistake> {
        let Layout { header, source, .. } = &self.layout;
        while !self.ended && self.rows.next(row)? {
            if row.number() > header.end && !row.is_empty() && !row.cells().eq(header.row.cells()) {
                let is_csv = matches!(source, Source::Csv { .. });
                row.header_widths = is_csv.then_some((header.names.len(), header.row.width));
                return Ok(true);
            }
        }
        self.ended = true;
        Ok(false)
    }

    /// Go back to the first row below the header.
    pub fn rewind(&mut self) -> Result<(), Mistake> {
        self.ended = false;
        self.rows.start(self.layout.index)
    }

    /// For a progress bar: an estimate that reaches [`Sheet::bytes_total`] at the end.
    pub fn bytes_done(&self) -> u64 {
        if self.ended { self.bytes_total } else { self.rows.bytes_done(self.bytes_total).min(self.bytes_total) }
    }

    pub fn bytes_total(&self) -> u64 {
        self.bytes_total
    }
}
