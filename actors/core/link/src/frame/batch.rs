//! Many documents, or many rows of a dataset, in the body of one frame.

use domain::ids::{StoreId, TillId};
use uuid::Uuid;

use super::fields::put;
use super::{FieldReader, FrameError};
use crate::chain::ChainPosition;
use crate::datasets::{DatasetRow, row_bytes};
use crate::document::{ENVELOPE_BYTES_MAX, NumberedDocument, Origin, ReceivedDocument};

pub(crate) fn documents_to_bytes(documents: &[NumberedDocument]) -> Vec<u8> {
    placed_documents_to_bytes(documents.iter().map(|numbered| (numbered.place, &numbered.document)))
}

pub(crate) fn placed_documents_to_bytes<'a>(
    documents: impl Iterator<Item = (ChainPosition, &'a ReceivedDocument)> + Clone,
) -> Vec<u8> {
    let capacity = documents.clone().map(|(_, document)| document.body.len() + ENVELOPE_BYTES_MAX).sum();
    let mut bytes = Vec::with_capacity(capacity);
    for (place, document) in documents {
        put(&mut bytes, &place.sequence);
        put(&mut bytes, &place.chain);
        put(&mut bytes, document.id.as_bytes());
        put(&mut bytes, &document.type_id);
        put(&mut bytes, &document.schema);
        put(&mut bytes, &document.origin.store.as_str());
        put(&mut bytes, &document.origin.till.0);
        put(&mut bytes, &document.origin.sequence);
        put(&mut bytes, &document.origin.chain);
        put(&mut bytes, &document.created_ms);
        put(&mut bytes, &document.body);
    }
    bytes
}

pub(crate) fn documents_from_bytes(bytes: &[u8], count: u32) -> Result<Vec<NumberedDocument>, FrameError> {
    let mut fields = FieldReader::new("a document", bytes);
    let mut documents = Vec::new();
    for _ in 0..count {
        let place = ChainPosition { sequence: fields.take("sequence")?, chain: fields.take("chain")? };
        let id = Uuid::from_bytes(fields.take("id")?);
        let type_id = fields.take("type_id")?;
        let schema = fields.take("schema")?;
        let store: String = fields.take("store")?;
        let store = StoreId::new(&store).map_err(|error| fields.invalid("store", error.to_string()))?;
        let origin = Origin {
            store,
            till: TillId(fields.take("till")?),
            sequence: fields.take("origin_sequence")?,
            chain: fields.take("origin_chain")?,
        };
        let created_ms = fields.take("created_ms")?;
        let body = fields.take("body")?;
        documents.push(NumberedDocument {
            place,
            body_hash: None,
            document: ReceivedDocument { id, type_id, schema, origin, created_ms, body },
        });
    }
    fields.end()?;
    Ok(documents)
}

pub(super) fn rows_to_bytes(rows: &[DatasetRow]) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(rows.iter().map(row_bytes).sum());
    for row in rows {
        put(&mut bytes, &row.key);
        put(&mut bytes, &row.version);
        put(&mut bytes, &row.deleted);
        put(&mut bytes, &row.body);
    }
    bytes
}

pub(super) fn rows_from_bytes(bytes: &[u8], count: u32) -> Result<Vec<DatasetRow>, FrameError> {
    let mut fields = FieldReader::new("a row", bytes);
    let mut rows = Vec::new();
    for _ in 0..count {
        rows.push(DatasetRow {
            key: fields.take("key")?,
            version: fields.take("version")?,
            deleted: fields.take("deleted")?,
            body: fields.take("body")?,
        });
    }
    fields.end()?;
    Ok(rows)
}
