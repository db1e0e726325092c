//! Writes the catalogue as a file that an import reads back without a change.

use std::fs::File;
use std::io::{self, BufWriter};

use domain::item::{FIELDS, Item, Kind};
use sea_orm::DatabaseConnection;
use serde_json::json;
use sheets::write::{Format, Value, Writer};

use crate::browse::Scan;
use crate::import::in_background;
use crate::import::view::plain;
use crate::requests::PublishError;

/// Write all items in the order of their codes, in constant memory. Returns the file and the number of items.
pub async fn items(db: &DatabaseConnection, format: Format, file: File) -> Result<(File, usize), PublishError> {
    let header: Vec<&str> = FIELDS.iter().flat_map(|field| field.columns()).copied().collect();
    let mut writer = Writer::new(format, BufWriter::new(file), &header)?;
    let (mut scan, mut count) = (Scan::default(), 0);
    while let Some(items) = scan.next(db).await? {
        count += items.len();
        writer = in_background(move || {
            items.iter().try_for_each(|item| write(&mut writer, item))?;
            Ok(writer)
        })
        .await?;
    }
    in_background(move || Ok((writer.finish()?.into_inner().map_err(io::Error::from)?, count))).await
}

fn write(writer: &mut Writer<BufWriter<File>>, item: &Item) -> io::Result<()> {
    let (values, mut cells) = (json!(item), Vec::new());
    for field in FIELDS {
        let (kind, value) = (field.kind, &values[field.name]);
        match kind {
            Kind::Amounts(_) => cells.extend([0, 1].map(|end| (kind, plain(&value[end])))),
            Kind::Flag => cells.push((kind, plain(&json!(value == true)))),
            // A bare 0.2 could mean 20 %.
            Kind::Vat if plain(value).starts_with("0.") => cells.push((kind, plain(value) + "%")),
            _ => cells.push((kind, plain(value))),
        }
    }
    writer.row(cells.iter().map(|(kind, text)| {
        let number = || text.parse().ok().map(Value::Number);
        let typed = match kind {
            Kind::Amount | Kind::Amounts(_) => text.parse().ok().map(Value::Money).or_else(number),
            Kind::Weight | Kind::Whole(_) => number(),
            _ => None,
        };
        typed.unwrap_or(Value::Text(text))
    }))
}
