//! Simulator of a CAS CL5000 label scale whose scale number is 1.

use std::collections::BTreeMap;

use devices::label_scale::cas_cl5000::codec::{self, CasFrame};
use devices::label_scale::cas_cl5000::record::{self, ARTICLE_BYTES, DEPARTMENT, TEXT_BYTES_MAX};
use devices::label_scale::cas_cl5000::{
    ARTICLE, BAD_FRAME, BAD_LENGTH, DEPARTMENT_FACTOR, MEMORY_FULL, NO_DATA, NUMBER_OVER, PLU_MAX, UNKNOWN_TYPE,
};
use devices::label_scale::{ItemUnit, ScaleItem};

use crate::fault::InjectedFault;
use crate::label_scale::{HostConnection, ScaleFrontEnd, ScaleModel};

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

    fn hear(&mut self, root_client: &mut HostConnection, shelf: &mut ScaleModel, bytes: &[u8], out: &mut Vec<u8>) {
        for item in root_client.items(codec::decoder(), bytes) {
            let (kind, (number, done)) = match item {
                CasFrame::Frame { operation: [codec::WRITE, kind], data } => (kind, self.obey(shelf, kind, &data)),
                CasFrame::Frame { operation: [codec::READ, kind], .. } => (kind, (0, Err(UNKNOWN_TYPE))),
                CasFrame::BadFrame { operation: [codec::WRITE | codec::READ, kind] } => (kind, (0, Err(BAD_FRAME))),
                // A host never sends answers.
                CasFrame::Frame { .. } | CasFrame::BadFrame { .. } => continue,
            };
            let number = number.to_le_bytes();
            match done {
                Ok(()) => codec::encode([codec::GOOD, kind], SCALE_NUMBER, &number, out),
                Err(error) => {
                    let data = [&number[..], &[error]].concat();
                    codec::encode([codec::BAD, kind], SCALE_NUMBER, &data, out);
                }
            }
        }
    }
}

impl EmulatedCas {
    /// Write or delete an article. Returns the article number for the answer, and the result.
    fn obey(&mut self, shelf: &mut ScaleModel, kind: u8, data: &[u8]) -> (u32, Result<(), u8>) {
        if kind != ARTICLE {
            return (0, Err(UNKNOWN_TYPE));
        }
        let Some([d0, d1, p0, p1, p2, p3]) = data.first_chunk::<DELETE_BYTES>() else { return (0, Err(BAD_LENGTH)) };
        let department = u16::from_le_bytes([*d0, *d1]);
        let plu = u32::from_le_bytes([*p0, *p1, *p2, *p3]);
        let number = (u32::from(department) * DEPARTMENT_FACTOR).saturating_add(plu);
        let all = data.len() == DELETE_BYTES && number == 0;
        if !all && (!(1..=DEPARTMENT_MAX).contains(&department) || !(1..=PLU_MAX).contains(&plu)) {
            return (number, Err(NUMBER_OVER));
        }
        if let InjectedFault::Refuse(code) = shelf.fault {
            return (number, Err(code));
        }
        let done = match data.len() {
            DELETE_BYTES if all => {
                self.articles.clear();
                Ok(())
            }
            DELETE_BYTES => self.articles.remove(&number).map(drop).ok_or(NO_DATA),
            length if !(ARTICLE_BYTES..=ARTICLE_BYTES + TEXT_BYTES_MAX + 1).contains(&length) => Err(BAD_LENGTH),
            _ if !self.articles.contains_key(&number)
                && (shelf.fault == InjectedFault::MemoryFull || self.articles.len() >= shelf.settings.items_max) =>
            {
                Err(MEMORY_FULL)
            }
            _ => {
                self.articles.insert(number, data.to_vec());
                Ok(())
            }
        };
        shelf.committed = done.is_ok();
        (number, done)
    }
}
