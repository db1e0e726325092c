//! A file of items, read row by row.
//!
//! The first line names the columns of [`FIELDS`], in any order; those of needed fields must be there. Columns are
//! separated by `,` or `;`, and barcodes of an item by `|`. In a file with `;`, amounts and weights may have a decimal
//! comma. UTF-8, with or without its mark.

use std::collections::HashMap;
use std::fs::File;
use std::hash::{BuildHasher, RandomState};
use std::io::{BufRead, BufReader, Read, Seek, SeekFrom};
use std::path::Path;
use std::str::FromStr;

use csv::ByteRecord;
use domain::hours::Hours;
use domain::item::{self, FIELDS, Field, Item, Kind};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::vat::VatRate;
use serde::Deserialize;
use serde::de::value::MapDeserializer;
use serde_json::{Value, json};

const UTF8_MARK: &[u8] = b"\xef\xbb\xbf";
/// Longest first line, in bytes: more is not a list of our columns.
const HEADER_BYTES_MAX: u64 = 4096;

#[derive(Debug, thiserror::Error)]
pub enum FileError {
    #[error("{name} cannot be read: {error}")]
    Unreadable { name: String, error: std::io::Error },
    #[error("{name}:1 {column}: {why}")]
    Header { name: String, column: String, why: String },
}

/// A row that is not an item: `file:line column: why`.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{name}:{line} {column}: {why}")]
pub struct BadRow {
    pub name: String,
    pub line: u64,
    pub column: String,
    pub why: String,
}

/// Of the columns of one field: only a range has two.
type Places = [Option<usize>; 2];

/// The rows of a file; each is an item, a bad row, or the end of reading.
pub struct ItemRows {
    name: String,
    reader: csv::Reader<BufReader<File>>,
    /// The fields that the file has, in their order, and where their columns stand.
    fields: Vec<(&'static Field, Places)>,
    width: usize,
    decimal_comma: bool,
    record: ByteRecord,
    /// On which line each code stands, by its hash: a million codes themselves would not be small.
    lines: HashMap<u64, u64>,
    hasher: RandomState,
    bytes_total: u64,
}

impl ItemRows {
    pub fn open(path: &Path, name: &str) -> Result<ItemRows, FileError> {
        let file = File::open(path).map_err(|error| FileError::Unreadable { name: name.to_owned(), error })?;
        ItemRows::read(file, name)
    }

    fn read(file: File, name: &str) -> Result<ItemRows, FileError> {
        let unreadable = |error| FileError::Unreadable { name: name.to_owned(), error };
        let bytes_total = file.metadata().map_err(unreadable)?.len();
        let mut input = BufReader::new(file);
        let mut header = Vec::new();
        input.by_ref().take(HEADER_BYTES_MAX).read_until(b'\n', &mut header).map_err(unreadable)?;
        let mark = if header.starts_with(UTF8_MARK) { UTF8_MARK.len() } else { 0 };
        let count = |wanted| header.iter().filter(|byte| **byte == wanted).count();
        let delimiter = if count(b';') > count(b',') { b';' } else { b',' };
        input.seek(SeekFrom::Start(mark as u64)).map_err(unreadable)?;
        let mut reader =
            csv::ReaderBuilder::new().delimiter(delimiter).flexible(true).has_headers(true).from_reader(input);
        let names = reader.byte_headers().map_err(|error| unreadable(std::io::Error::other(error)))?.clone();
        let fields =
            fields(&names).map_err(|(column, why)| FileError::Header { name: name.to_owned(), column, why })?;
        Ok(ItemRows {
            name: name.to_owned(),
            reader,
            fields,
            width: names.len(),
            decimal_comma: delimiter == b';',
            record: ByteRecord::new(),
            lines: HashMap::new(),
            hasher: RandomState::new(),
            bytes_total,
        })
    }

    /// Begin again with the first row of the same file.
    pub fn rewind(&mut self) -> Result<(), FileError> {
        let unreadable = |error| FileError::Unreadable { name: self.name.clone(), error };
        let mut file = self.reader.get_ref().get_ref().try_clone().map_err(unreadable)?;
        file.rewind().map_err(unreadable)?;
        *self = ItemRows::read(file, &self.name)?;
        Ok(())
    }

    pub fn bytes_done(&self) -> u64 {
        self.reader.position().byte()
    }

    pub fn bytes_total(&self) -> u64 {
        self.bytes_total
    }

    /// The next row; `None` at the end of the file.
    pub fn next_row(&mut self) -> Result<Option<Result<Item, BadRow>>, FileError> {
        let mut record = std::mem::take(&mut self.record);
        let read = self.reader.read_byte_record(&mut record);
        let more = read
            .map_err(|error| FileError::Unreadable { name: self.name.clone(), error: std::io::Error::other(error) })?;
        let row = more.then(|| {
            let line = record.position().map_or(0, csv::Position::line);
            self.item(&record, line).map_err(|(column, why)| BadRow { name: self.name.clone(), line, column, why })
        });
        self.record = record;
        Ok(row)
    }

    fn item(&mut self, record: &ByteRecord, line: u64) -> Result<Item, (String, String)> {
        if record.len() != self.width {
            let why = format!("{} columns are expected, not {}", self.width, record.len());
            return Err(("row".to_owned(), why));
        }
        let mut row: Vec<(&str, Value)> = Vec::with_capacity(self.fields.len());
        for (field, places) in &self.fields {
            row.extend(self.value(field, *places, record)?.map(|value| (field.name, value)));
        }
        let item = Item::deserialize(MapDeserializer::new(row.into_iter()))
            .map_err(|error: serde_json::Error| ("row".to_owned(), error.to_string()))?;
        item::check(&item).map_err(|broken| (broken.field.to_owned(), broken.why))?;
        match self.lines.insert(self.hasher.hash_one(&item.code.0), line) {
            Some(first) => Err(("code".to_owned(), format!("{} is already on line {first}", item.code))),
            None => Ok(item),
        }
    }

    /// What a row says of a field, as an item's JSON has it; `None` if it is left out.
    fn value(&self, field: &Field, places: Places, record: &ByteRecord) -> Result<Option<Value>, (String, String)> {
        let cell = |column: usize| {
            let bytes = places[column].and_then(|place| record.get(place)).unwrap_or_default();
            let text = std::str::from_utf8(bytes).map_err(|_| "it is not UTF-8 text".to_owned());
            let value = text.and_then(|text| match text.trim() {
                "" if !field.needed => Ok(None),
                text => read(field.kind, text, self.decimal_comma).map(Some),
            });
            value.map_err(|why| (field.columns()[column].to_owned(), why))
        };
        let Kind::Amounts([from, to]) = field.kind else { return cell(0) };
        match (cell(0)?, cell(1)?) {
            (Some(from), Some(to)) => Ok(Some(json!([from, to]))),
            (None, None) => Ok(None),
            (Some(_), None) => Err((to.to_owned(), format!("it is empty, but {from} is not"))),
            (None, Some(_)) => Err((from.to_owned(), format!("it is empty, but {to} is not"))),
        }
    }
}

fn fields(names: &ByteRecord) -> Result<Vec<(&'static Field, Places)>, (String, String)> {
    let known = || FIELDS.iter().flat_map(|field| field.columns().iter().map(move |name| (*name, field.needed)));
    let mut columns = HashMap::new();
    for (index, bytes) in names.iter().enumerate() {
        let name = String::from_utf8_lossy(bytes).trim().to_lowercase();
        let Some((column, _)) = known().find(|(known, _)| *known == name) else {
            let known: Vec<&str> = known().map(|(known, _)| known).collect();
            let why = format!("this column is not known: the first line names {}", known.join(", "));
            return Err((if name.is_empty() { format!("column {}", index + 1) } else { name }, why));
        };
        if columns.insert(column, index).is_some() {
            return Err((name, "this column appears twice".to_owned()));
        }
    }
    match known().find(|(name, needed)| *needed && !columns.contains_key(name)) {
        Some((name, _)) => Err((name.to_owned(), "this column is missing from the first line".to_owned())),
        None => {
            let places = |field: &Field| [0, 1].map(|column| columns.get(field.columns().get(column)?).copied());
            let there = FIELDS.iter().map(|field| (field, places(field)));
            Ok(there.filter(|(_, places)| places.iter().any(Option::is_some)).collect())
        }
    }
}

/// A cell as JSON.
fn read(kind: Kind, text: &str, decimal_comma: bool) -> Result<Value, String> {
    let decimal = || if decimal_comma { text.replace(',', ".") } else { text.to_owned() };
    match kind {
        Kind::Text => Ok(text.into()),
        Kind::Texts => Ok(text.split('|').map(str::trim).filter(|part| !part.is_empty()).map(Value::from).collect()),
        Kind::Amount | Kind::Amounts(_) => checked::<Money>(decimal()),
        Kind::Weight => checked::<Quantity>(decimal()),
        Kind::Vat => checked::<VatRate>(text.to_owned()),
        Kind::Hours => checked::<Hours>(text.to_owned()),
        Kind::Unit if ["pc", "kg"].contains(&text) => Ok(text.into()),
        Kind::Unit => Err(format!("\"{text}\" is not a unit: pc or kg is expected")),
        Kind::Whole(largest) => match text.parse::<u32>() {
            Ok(number) if number <= largest => Ok(number.into()),
            _ => Err(format!("\"{text}\" is not a whole number that fits here")),
        },
        Kind::Flag => match text.to_ascii_lowercase().as_str() {
            "1" | "yes" | "true" => Ok(true.into()),
            "0" | "no" | "false" => Ok(false.into()),
            _ => Err(format!("\"{text}\" is not an answer: yes or no is expected")),
        },
    }
}

/// The text, if it is a `T`.
fn checked<T: FromStr<Err: std::fmt::Display>>(text: String) -> Result<Value, String> {
    text.parse::<T>().map_err(|error| error.to_string())?;
    Ok(text.into())
}
