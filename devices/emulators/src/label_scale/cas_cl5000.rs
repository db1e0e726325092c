//! Simulator of a CAS CL5000 label scale whose scale number is 1.

use std::collections::BTreeMap;

use devices::label_scale::cas_cl5000::codec::{self, CasFrame};
use devices::label_scale::cas_cl5000::record::{self, ARTICLE_BYTES, DEPARTMENT, TEXT_BYTES_MAX};
use devices::label_scale::cas_cl5000::{
    ARTICLE, BAD_FRAME, BAD_LENGTH, DEPARTMENT_FACTOR, MEMORY_FULL, NO_DATA, NUMBER_OVER, PLU_MAX, UNKNOWN_TYPE,
};
use devices::label_scale::{ItemUnit, ScaleItem};

use crate::fault::InjectedFault;
use crate::label_scale::{EmulatedScaleState, HostConnection, ScaleFrontEnd};

const SCALE_NUMBER: u32 = 1;
const DEPARTMENT_MAX: u16 = 99;
/// A record of this length is a delete command.
const DELETE_BYTES: usize = 6;
/// On a real scale these are set in the menu.
const PREFIX_WEIGHT: u8 = 22;
const PREFIX_PIECE: u8 = 23;

#[derive(Debug, Default)]
pub(crate) struct EmulatedCas {
    /// Raw records, keyed by the combined department and PLU.
    articles: BTreeMap<u32, Vec<u8>>,
}

impl ScaleFrontEnd for EmulatedCas {
    fn item(&self, plu: u32) -> Option<ScaleItem> {
        let mut item = record::article(self.articles.get(&(u32::from(DEPARTMENT) * DEPARTMENT_FACTOR + plu))?)?;
        item.barcode_prefix = if item.unit == ItemUnit::Piece { PREFIX_PIECE } else { PREFIX_WEIGHT };
        Some(item)
    }

    fn plus(&self) -> Vec<u32> {
        self.articles.keys().map(|number| number % DEPARTMENT_FACTOR).collect()
    }

    fn receive(&mut self, host: &mut HostConnection, model: &mut EmulatedScaleState, bytes: &[u8], out: &mut Vec<u8>) {
        for frame in host.frames(codec::decoder(), bytes) {
            match frame {
                CasFrame::Frame { operation: [codec::WRITE, ARTICLE], data } => self.answer_article(model, &data, out),
                CasFrame::Frame { operation: [codec::WRITE | codec::READ, kind], .. } => {
                    refuse(kind, 0, UNKNOWN_TYPE, out)
                }
                CasFrame::BadFrame { operation: [codec::WRITE | codec::READ, kind] } => refuse(kind, 0, BAD_FRAME, out),
                // A host never sends answers.
                CasFrame::Frame { .. } | CasFrame::BadFrame { .. } => {}
            }
        }
    }
}

impl EmulatedCas {
    /// Writes or deletes an article, and appends the answer.
    fn answer_article(&mut self, model: &mut EmulatedScaleState, data: &[u8], out: &mut Vec<u8>) {
        let [d0, d1, p0, p1, p2, p3, ..] = *data else { return refuse(ARTICLE, 0, BAD_LENGTH, out) };
        let department = u16::from_le_bytes([d0, d1]);
        let plu = u32::from_le_bytes([p0, p1, p2, p3]);
        let number = (u32::from(department) * DEPARTMENT_FACTOR).saturating_add(plu);

        let is_delete = data.len() == DELETE_BYTES;
        let deletes_all = is_delete && number == 0;
        let is_in_range = (1..=DEPARTMENT_MAX).contains(&department) && (1..=PLU_MAX).contains(&plu);
        if !deletes_all && !is_in_range {
            return refuse(ARTICLE, number, NUMBER_OVER, out);
        }
        if let InjectedFault::Refuse(code) = model.fault {
            return refuse(ARTICLE, number, code, out);
        }

        let result = if is_delete { self.delete(number) } else { self.store(model, number, data) };
        model.committed = result.is_ok();
        match result {
            Ok(()) => codec::encode([codec::GOOD, ARTICLE], SCALE_NUMBER, &number.to_le_bytes(), out),
            Err(code) => refuse(ARTICLE, number, code, out),
        }
    }

    /// Number 0 deletes all articles.
    fn delete(&mut self, number: u32) -> Result<(), u8> {
        if number == 0 {
            self.articles.clear();
        } else {
            self.articles.remove(&number).ok_or(NO_DATA)?;
        }
        Ok(())
    }

    fn store(&mut self, model: &EmulatedScaleState, number: u32, data: &[u8]) -> Result<(), u8> {
        if !(ARTICLE_BYTES..=ARTICLE_BYTES + TEXT_BYTES_MAX + 1).contains(&data.len()) {
            return Err(BAD_LENGTH);
        }
        let is_full = model.fault == InjectedFault::MemoryFull || self.articles.len() >= model.settings.items_max;
        if is_full && !self.articles.contains_key(&number) {
            return Err(MEMORY_FULL);
        }
        self.articles.insert(number, data.to_vec());
        Ok(())
    }
}

fn refuse(kind: u8, number: u32, error: u8, out: &mut Vec<u8>) {
    let data = [&number.to_le_bytes()[..], &[error]].concat();
    codec::encode([codec::BAD, kind], SCALE_NUMBER, &data, out);
}
