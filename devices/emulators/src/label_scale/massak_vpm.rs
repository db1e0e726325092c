//! Simulator of a Massa-K VPM label scale.
//!
//! Files come in parts, which must arrive in order; a file replaces the old one when its last part has arrived, and one
//! with a bad record is broken from then on. Sales are reported as totals and as transactions.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{Datelike, NaiveDateTime, Timelike};
use devices::label_scale::massak_vpm::codec::{self, MassakFrame, PART_BYTES_MAX, PART_HEAD_BYTES};
use devices::label_scale::massak_vpm::{
    BAD_SUM, DISCOVER, DISCOVERED, FILE_ARTICLES, FILE_BARCODES, FILE_KEYS, FILE_MORE_ARTICLES, FILE_SIMPLE_MODE,
    FILE_TOTALS, NO_PART, PART, PART_ANSWER, PART_REFUSED, PART_TAKEN, READ_PART, RESET, RESET_ANSWER, STATUS,
    STATUS_ANSWER, bit, record,
};
use devices::label_scale::{BarcodeValue, ItemUnit, ScaleItem};
use domain::quantity::Quantity;

use crate::fault::InjectedFault;
use crate::label_scale::{EmulatedLabel, EmulatedScaleState, HostConnection, ScaleFrontEnd};

const FILE_TRANSACTIONS: u8 = 8;
/// Files that a host can write, besides those that add articles.
const WRITABLE: [u8; 9] = [FILE_ARTICLES, 2, FILE_BARCODES, 4, 5, FILE_KEYS, FILE_SIMPLE_MODE, 10, 11];
const SERIAL_BYTES: usize = 20;
const TRANSACTION_PIECE: u8 = 1 << 1;

#[derive(Debug)]
pub(crate) struct EmulatedMassak {
    /// Raw article records, by PLU.
    articles: BTreeMap<u32, Vec<u8>>,
    /// The other files, raw.
    files: BTreeMap<u8, Vec<u8>>,
    /// Files that are missing or broken.
    missing: BTreeSet<u8>,
    incoming: Option<PartialFile>,
}

/// A partly received file.
#[derive(Debug)]
struct PartialFile {
    kind: u8,
    parts: u16,
    last: u16,
    bytes: Vec<u8>,
}

impl Default for EmulatedMassak {
    fn default() -> EmulatedMassak {
        EmulatedMassak {
            articles: BTreeMap::new(),
            // The barcode file is not reported as missing, so it must exist.
            files: BTreeMap::from([(FILE_BARCODES, record::barcode_file(BarcodeValue::Amount))]),
            missing: BTreeSet::from([FILE_ARTICLES, FILE_SIMPLE_MODE]),
            incoming: None,
        }
    }
}

impl ScaleFrontEnd for EmulatedMassak {
    fn item(&self, plu: u32) -> Option<ScaleItem> {
        record::article(self.articles.get(&plu)?)
    }

    /// Taken from the simple-mode file for articles without a label format, otherwise from the barcode file. If the
    /// file is missing, the factory setting applies: amounts.
    fn barcode_value(&self, item: &ScaleItem, _: &EmulatedScaleState) -> Option<BarcodeValue> {
        let kind = if item.label == 0 { FILE_SIMPLE_MODE } else { FILE_BARCODES };
        let Some(file) = self.files.get(&kind) else { return Some(BarcodeValue::Amount) };
        if item.label == 0 { record::simple_mode_value(file) } else { record::barcode_file_value(file) }
    }

    fn plus(&self) -> Vec<u32> {
        self.articles.keys().copied().collect()
    }

    fn receive(&mut self, host: &mut HostConnection, model: &mut EmulatedScaleState, bytes: &[u8], out: &mut Vec<u8>) {
        for frame in host.frames(codec::decoder(), bytes) {
            match frame {
                MassakFrame::Body(body) => {
                    if let Some(answer) = self.execute(model, &body) {
                        codec::encode(&answer, out);
                    }
                }
                MassakFrame::BadFrame => codec::encode(&[BAD_SUM], out),
            }
        }
    }
}

impl EmulatedMassak {
    /// Runs one command and returns its answer. An unknown command gets none.
    fn execute(&mut self, model: &mut EmulatedScaleState, body: &[u8]) -> Option<Vec<u8>> {
        match body {
            [DISCOVER] => Some(self.discovery_answer(model)),
            [STATUS] => Some([&[STATUS_ANSWER], &self.missing_mask()[..]].concat()),
            [RESET, a, b, c, d] => {
                self.reset(model, u32::from_le_bytes([*a, *b, *c, *d]));
                Some([&[RESET_ANSWER], &self.missing_mask()[..]].concat())
            }
            [PART, kind, n0, n1, c0, c1, l0, l1, part @ ..] => {
                let number = u16::from_le_bytes([*c0, *c1]);
                let is_complete = usize::from(u16::from_le_bytes([*l0, *l1])) == part.len() && !part.is_empty();
                let is_supported = WRITABLE.contains(kind) || *kind == FILE_MORE_ARTICLES;
                if !is_supported {
                    return Some(vec![PART_REFUSED, 0, 0, 0, 0, 0]);
                }
                let is_accepted =
                    is_complete && self.accept_part(model, *kind, u16::from_le_bytes([*n0, *n1]), number, part);
                Some(if is_accepted {
                    vec![PART_TAKEN, *kind, *n0, *n1, *c0, *c1]
                } else {
                    self.incoming = None;
                    vec![PART_REFUSED, *kind, 0, 0, 0, 0]
                })
            }
            [READ_PART, kind, _, _, c0, c1] => Some(self.read_part(model, *kind, u16::from_le_bytes([*c0, *c1]))),
            _ => None,
        }
    }

    fn discovery_answer(&self, model: &EmulatedScaleState) -> Vec<u8> {
        let mut answer = vec![DISCOVERED, 1, 0];
        answer.extend(model.settings.serial.bytes().take(SERIAL_BYTES));
        answer.resize(3 + SERIAL_BYTES, 0);
        answer.extend(self.missing_mask());
        answer
    }

    fn missing_mask(&self) -> [u8; 4] {
        self.missing.iter().fold(0, |mask, kind| mask | bit(*kind)).to_le_bytes()
    }

    fn reset(&mut self, model: &mut EmulatedScaleState, mask: u32) {
        if matches!(model.fault, InjectedFault::Refuse(_)) {
            return;
        }
        for kind in (1..=11).filter(|kind| mask & bit(*kind) != 0) {
            match kind {
                FILE_ARTICLES => self.articles.clear(),
                FILE_KEYS => model.hot_keys.clear(),
                FILE_TOTALS => model.totals.clear(),
                _ => {}
            }
            self.files.remove(&kind);
            if kind != FILE_TOTALS && kind != FILE_TRANSACTIONS {
                self.missing.insert(kind);
            }
        }
        model.committed = true;
    }

    /// False if the part cannot be accepted, after which the host sends the file again from the start.
    fn accept_part(&mut self, model: &mut EmulatedScaleState, kind: u8, parts: u16, number: u16, part: &[u8]) -> bool {
        if matches!(model.fault, InjectedFault::Refuse(_)) {
            return false;
        }
        let incoming = match &mut self.incoming {
            _ if number == 1 => {
                if kind != FILE_MORE_ARTICLES {
                    self.missing.insert(kind);
                }
                self.incoming.insert(PartialFile { kind, parts, last: 0, bytes: Vec::new() })
            }
            Some(incoming) if incoming.kind == kind && incoming.parts == parts => incoming,
            _ => return false,
        };
        if number != incoming.last + 1 || number > parts {
            return false;
        }

        incoming.last = number;
        incoming.bytes.extend_from_slice(part);
        if number < parts {
            return true;
        }

        let file = self.incoming.take().map_or_else(Vec::new, |incoming| incoming.bytes);
        let stored = self.store(model, kind, file);
        model.committed = stored;
        stored
    }

    /// False if there is no room.
    fn store(&mut self, model: &mut EmulatedScaleState, kind: u8, file: Vec<u8>) -> bool {
        let Some(records) = record::records(&file) else {
            self.missing.insert(if kind == FILE_MORE_ARTICLES { FILE_ARTICLES } else { kind });
            return true;
        };
        match kind {
            FILE_ARTICLES | FILE_MORE_ARTICLES => {
                if records.iter().any(|record| record::article(record).is_none()) {
                    self.missing.insert(FILE_ARTICLES);
                    return true;
                }
                let mut articles = if kind == FILE_ARTICLES { BTreeMap::new() } else { self.articles.clone() };
                let before = articles.len();
                articles.extend(records.into_iter().map(|record| (record::number(record), record.to_vec())));
                let grows = articles.len() > before;
                if articles.len() > model.settings.items_max || grows && model.fault == InjectedFault::MemoryFull {
                    return false;
                }
                self.articles = articles;
                self.missing.remove(&FILE_ARTICLES);
            }
            FILE_KEYS => {
                model.hot_keys = records.into_iter().filter_map(record::key).collect();
                self.missing.remove(&kind);
            }
            _ => {
                self.missing.remove(&kind);
            }
        }
        self.files.insert(kind, file);
        true
    }

    fn read_part(&self, model: &EmulatedScaleState, kind: u8, number: u16) -> Vec<u8> {
        let file = match kind {
            FILE_ARTICLES => self.articles.values().flatten().copied().collect(),
            FILE_TOTALS => self.totals_file(model),
            FILE_TRANSACTIONS => model.labels.iter().flat_map(transaction).collect(),
            kind if WRITABLE.contains(&kind) => self.files.get(&kind).cloned().unwrap_or_default(),
            _ => return vec![NO_PART, 0, 0, 0, 0, 0],
        };
        let parts = file.len().div_ceil(PART_BYTES_MAX) as u16;
        let part = number.checked_sub(1).and_then(|before| file.chunks(PART_BYTES_MAX).nth(before.into()));
        let Some(part) = part else { return vec![NO_PART, kind, 0, 0, 0, 0] };

        let mut answer = Vec::with_capacity(PART_HEAD_BYTES + part.len());
        answer.extend([PART_ANSWER, kind]);
        answer.extend(parts.to_le_bytes());
        answer.extend(number.to_le_bytes());
        answer.extend((part.len() as u16).to_le_bytes());
        answer.extend_from_slice(part);
        answer
    }

    fn totals_file(&self, model: &EmulatedScaleState) -> Vec<u8> {
        let last = model.labels.back().map_or([0; 4], |label| {
            let [year, month, day, hour, ..] = timestamp(label.packed);
            [year, month, day, hour]
        });
        let unit = |plu| self.item(plu).map_or(ItemUnit::Weight, |item| item.unit);
        model.totals.values().flat_map(|total| record::total_record(total, unit(total.plu), last)).collect()
    }
}

fn transaction(label: &EmulatedLabel) -> Vec<u8> {
    let is_piece = label.item.unit == ItemUnit::Piece;
    let amount = label.quantity.thousandths() / if is_piece { Quantity::ONE.thousandths() } else { 1 };
    let mut bytes = label.number.to_le_bytes().to_vec();
    bytes.extend([0x2C, 0, if is_piece { TRANSACTION_PIECE } else { 0 }, 0]);
    bytes.extend(timestamp(label.packed));
    bytes.extend(label.number.to_le_bytes());
    bytes.extend(b"00001\x01");
    bytes.extend(label.item.plu.to_le_bytes());
    bytes.extend((label.item.price.minor() as u32).to_le_bytes());
    bytes.extend((amount as u32).to_le_bytes());
    bytes.extend([0; 14]);
    bytes
}

fn timestamp(at: NaiveDateTime) -> [u8; 6] {
    [(at.year() % 100) as u8, at.month() as u8, at.day() as u8, at.hour() as u8, at.minute() as u8, at.second() as u8]
}
