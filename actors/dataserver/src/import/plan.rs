//! The edits that an import makes, in compressed blocks on disk, and how an edit is merged with later changes.

use std::collections::{BTreeSet, VecDeque};
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;

use bytes::Bytes;
use chrono::{DateTime, FixedOffset};
use db::changes::packs::ChangePack;
use messages::codec::{BodyError, decode, from_body, to_body};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The bodies of a dataset row before and after; `None` if there is no such row. Stored by position.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct PlannedEdit {
    pub(crate) key: String,
    pub(crate) before: Option<Bytes>,
    pub(crate) after: Option<Bytes>,
    /// The row is not the item but its price schedule.
    #[serde(default)]
    pub(crate) is_schedule: bool,
}

/// A block is written in one transaction.
#[derive(Serialize, Deserialize)]
pub(crate) struct PlannedBlock {
    /// [`unpack`] reads them.
    pub(crate) edits: Bytes,
    pub(crate) history: Option<PreparedHistory>,
}

/// The check has given the block's items their price history, and has worded the log, while it had them decoded.
#[derive(Serialize, Deserialize)]
pub(crate) struct PreparedHistory {
    /// The old prices end at this time.
    pub(crate) at: DateTime<FixedOffset>,
    pub(crate) log: ChangePack,
}

#[derive(Debug)]
pub struct ImportPlan {
    /// The dataset's version before the comparison. While it holds, the edits need no merge.
    pub(crate) version: u64,
    file: File,
    blocks: VecDeque<BlockExtent>,
}

/// The bytes that a block takes in the file.
#[derive(Debug)]
struct BlockExtent {
    offset: u64,
    length: usize,
}

impl ImportPlan {
    pub(crate) fn new(scratch: &Path, version: u64) -> io::Result<ImportPlan> {
        Ok(ImportPlan { version, file: tempfile::tempfile_in(scratch)?, blocks: VecDeque::new() })
    }

    pub(super) fn push(&mut self, edits: &[PlannedEdit]) -> io::Result<()> {
        if edits.is_empty() {
            return Ok(());
        }
        self.push_block(&PlannedBlock { edits: pack(edits)?.into(), history: None })
    }

    pub(super) fn push_block(&mut self, block: &PlannedBlock) -> io::Result<()> {
        let encoded = rmp_serde::to_vec(block).map_err(io::Error::other)?;
        let offset = self.file.seek(SeekFrom::End(0))?;
        self.blocks.push_back(BlockExtent { offset, length: encoded.len() });
        self.file.write_all(&encoded)
    }

    /// Takes the oldest block.
    pub(crate) fn pop(&mut self) -> io::Result<Option<PlannedBlock>> {
        let Some(BlockExtent { offset, length }) = self.blocks.pop_front() else { return Ok(None) };
        let mut encoded = vec![0; length];
        self.file.seek(SeekFrom::Start(offset))?;
        self.file.read_exact(&mut encoded)?;
        decode(&encoded).map_err(io::Error::other).map(Some)
    }
}

pub(crate) fn pack(edits: &[PlannedEdit]) -> io::Result<Vec<u8>> {
    zstd::bulk::compress(&rmp_serde::to_vec(edits).map_err(io::Error::other)?, 1)
}

pub(crate) fn unpack(packed: &[u8]) -> io::Result<Vec<PlannedEdit>> {
    decode(&zstd::decode_all(packed)?).map_err(io::Error::other)
}

/// The fields that either of two JSON objects has.
pub(super) fn field_names(objects: [&Value; 2]) -> BTreeSet<&str> {
    objects.into_iter().filter_map(Value::as_object).flat_map(|object| object.keys().map(String::as_str)).collect()
}

/// The result of an edit on a row that may have changed since the edit was planned.
pub(crate) struct MergedRow {
    pub(crate) body: Option<Vec<u8>>,
    /// A later change was kept in place of the edit's (DS-6).
    pub(crate) has_conflict: bool,
}

impl PlannedEdit {
    /// Applies the edit to `current`.
    /// `comparable` drops what nobody edits; a merged row that is not `valid` leaves `current` alone.
    pub(crate) fn merge<T: Serialize + DeserializeOwned + PartialEq>(
        &self,
        current: Option<&[u8]>,
        comparable: impl Fn(T) -> T,
        valid: impl Fn(&T) -> bool,
    ) -> Result<MergedRow, BodyError> {
        let decode = |body: Option<&[u8]>| body.map(|body| from_body(body).map(&comparable)).transpose();
        if current == self.before.as_deref() || decode(current)? == decode(self.before.as_deref())? {
            return Ok(MergedRow { body: self.after.as_deref().map(Vec::from), has_conflict: false });
        }

        let before = json!(decode(self.before.as_deref())?);
        let after = json!(decode(self.after.as_deref())?);
        let mut merged = json!(decode(current)?);
        if [&before, &after, &merged].iter().any(|row| row.is_null()) {
            return Ok(MergedRow { body: current.map(Vec::from), has_conflict: merged != after });
        }

        let mut has_conflict = false;
        for name in field_names([&before, &after]).into_iter().filter(|name| before[name] != after[name]) {
            if merged[name] == before[name] {
                merged[name] = after[name].clone();
            }
            has_conflict |= merged[name] != after[name];
        }

        // A field that is left out at its default has become null.
        if let Some(fields) = merged.as_object_mut() {
            fields.retain(|_, value| !value.is_null());
        }
        Ok(match serde_json::from_value::<T>(merged).ok().filter(valid) {
            Some(merged) => MergedRow { body: Some(to_body(&merged)), has_conflict },
            None => MergedRow { body: current.map(Vec::from), has_conflict: true },
        })
    }
}
