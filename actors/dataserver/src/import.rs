//! Reads a CSV file of items row by row.
//!
//! The header names columns of [`FIELDS`] in any order and must include the required ones. Columns are separated by `,`
//! or `;`, and an item's barcodes by `|`. With `;`, amounts and weights may use a decimal comma. The encoding is UTF-8,
//! with or without a byte order mark.

use std::collections::HashMap;
use std::fs::File;
use std::hash::{BuildHasher, RandomState};
use std::io::{BufRead, BufReader, Read, Seek, SeekFrom};
use std::path::Path;

use csv::ByteRecord;
use domain::hours::Hours;
use domain::item::{self, FIELDS, Field, Item, Kind};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::validation::Mistake;
use domain::vat::VatRate;
use domain::{mistake, require};
use serde::Deserialize;
use serde::de::value::MapDeserializer;
use serde_json::{Value, json};

use crate::invalid::Invalid;
use crate::requests::PublishError;

const UTF8_MARK: &[u8] = b"\xef\xbb\xbf";
/// No valid header is longer.
const HEADER_BYTES_MAX: u64 = 4096;

fn unreadable(name: &str, error: impl std::fmt::Display) -> PublishError {
    PublishError::Refused(format!("{name} cannot be read: {error}"))
}

/// The column indexes of a field; only a range has two.
type Places = [Option<usize>; 2];

pub struct ItemRows {
    name: String,
    reader: csv::Reader<BufReader<File>>,
    /// The fields present in the file, with their column indexes.
    fields: Vec<(&'static Field, Places)>,
    width: usize,
    decimal_comma: bool,
    record: ByteRecord,
    /// The line of each code seen so far, keyed by hash to save memory on a million codes.
    lines: HashMap<u64, u64>,
    hasher: RandomState,
    bytes_total: u64,
}

impl ItemRows {
    pub fn open(path: &Path, name: &str) -> Result<ItemRows, PublishError> {
        let file = File::open(path).map_err(|error| unreadable(name, error))?;
        ItemRows::read(file, name)
    }

    fn read(file: File, name: &str) -> Result<ItemRows, PublishError> {
        let unreadable = |error: std::io::Error| unreadable(name, error);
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
        let fields = fields(&names).map_err(|mistake| Invalid::Row { file: name.to_owned(), line: 1, mistake })?;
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

    /// Go back to the first row.
    pub fn rewind(&mut self) -> Result<(), PublishError> {
        let unreadable = |error: std::io::Error| unreadable(&self.name, error);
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
    pub fn next_row(&mut self) -> Result<Option<Result<Item, Invalid>>, PublishError> {
        if !self.reader.read_byte_record(&mut self.record).map_err(|error| unreadable(&self.name, error))? {
            return Ok(None);
        }
        let line = self.record.position().map_or(0, csv::Position::line);
        Ok(Some(self.item(line).map_err(|mistake| Invalid::Row { file: self.name.clone(), line, mistake })))
    }

    fn item(&mut self, line: u64) -> Result<Item, Mistake> {
        require!(self.record.len() == self.width, "row", "bad-width", given = self.record.len(), expected = self.width);
        let mut row: Vec<(&str, Value)> = Vec::with_capacity(self.fields.len());
        for (field, places) in &self.fields {
            row.extend(self.value(field, *places)?.map(|value| (field.name, value)));
        }
        let item = Item::deserialize(MapDeserializer::new(row.into_iter()))
            .map_err(|error: serde_json::Error| mistake!("row", "bad-row", why = error))?;
        item::check(&item)?;
        match self.lines.insert(self.hasher.hash_one(&item.code.0), line) {
            Some(first) => Err(mistake!("code", "bad-code-twice", given = item.code, line = first)),
            None => Ok(item),
        }
    }

    /// The field's value in the current row as JSON; `None` if it is left out.
    fn value(&self, field: &Field, places: Places) -> Result<Option<Value>, Mistake> {
        let cell = |column: usize| {
            let bytes = places[column].and_then(|place| self.record.get(place)).unwrap_or_default();
            let text = std::str::from_utf8(bytes).map_err(|_| mistake!("", "bad-encoding"));
            let value = text.and_then(|text| match text.trim() {
                "" if !field.needed => Ok(None),
                text => read(field.kind, text, self.decimal_comma).map(Some),
            });
            value.map_err(|mistake| mistake.within(field.columns()[column], ""))
        };
        let Kind::Amounts([from, to]) = field.kind else { return cell(0) };
        match (cell(0)?, cell(1)?) {
            (Some(from), Some(to)) => Ok(Some(json!([from, to]))),
            (None, None) => Ok(None),
            (Some(_), None) => Err(mistake!(to, "bad-half-range", other = from)),
            (None, Some(_)) => Err(mistake!(from, "bad-half-range", other = to)),
        }
    }
}

fn fields(names: &ByteRecord) -> Result<Vec<(&'static Field, Places)>, Mistake> {
    let known = || FIELDS.iter().flat_map(|field| field.columns().iter().map(move |name| (*name, field.needed)));
    let mut columns = HashMap::new();
    for (index, bytes) in names.iter().enumerate() {
        let name = String::from_utf8_lossy(bytes).trim().to_lowercase();
        let Some((column, _)) = known().find(|(known, _)| *known == name) else {
            let known: Vec<&str> = known().map(|(known, _)| known).collect();
            let name = if name.is_empty() { format!("column {}", index + 1) } else { name };
            return Err(mistake!(name, "bad-column", known = known.join(", ")));
        };
        require!(columns.insert(column, index).is_none(), name, "bad-column-twice");
    }
    for (name, needed) in known() {
        require!(!needed || columns.contains_key(name), name, "bad-column-missing");
    }
    let places = |field: &Field| [0, 1].map(|column| columns.get(field.columns().get(column)?).copied());
    let there = FIELDS.iter().map(|field| (field, places(field)));
    Ok(there.filter(|(_, places)| places.iter().any(Option::is_some)).collect())
}

/// Parse the text of a cell or a form field into JSON.
pub(crate) fn read(kind: Kind, text: &str, decimal_comma: bool) -> Result<Value, Mistake> {
    let is_decimal = matches!(kind, Kind::Amount | Kind::Amounts(_) | Kind::Weight);
    let text = if is_decimal && decimal_comma { text.replace(',', ".") } else { text.to_owned() };
    match kind {
        Kind::Text => (),
        Kind::Amount | Kind::Amounts(_) => require!(text.parse::<Money>().is_ok(), "", "bad-amount", given = text),
        Kind::Weight => require!(text.parse::<Quantity>().is_ok(), "", "bad-quantity", given = text),
        Kind::Vat => require!(text.parse::<VatRate>().is_ok(), "", "bad-vat", given = text),
        Kind::Hours => require!(text.parse::<Hours>().is_ok(), "", "bad-times", given = text),
        Kind::Unit => require!(text == "pc" || text == "kg", "", "bad-unit", given = text),
        Kind::Texts => return Ok(text.split('|').map(str::trim).filter(|part| !part.is_empty()).collect()),
        Kind::Whole(largest) => {
            let number = text.parse::<u32>().ok().filter(|number| *number <= largest);
            return number.map(Value::from).ok_or_else(|| mistake!("", "bad-whole", given = text));
        }
        Kind::Flag => {
            return match text.to_ascii_lowercase().as_str() {
                "1" | "yes" | "true" => Ok(true.into()),
                "0" | "no" | "false" => Ok(false.into()),
                _ => Err(mistake!("", "bad-flag", given = text)),
            };
        }
    }
    Ok(text.into())
}
