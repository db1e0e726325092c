//! Simulator of a Mertech label scale.
//!
//! A file of goods is processed only if its size and hash are those that were announced.

use std::collections::BTreeMap;

use devices::label_scale::mertech::{
    BY_PLU, DELETE, DISK_FULL, INFO, LOADED, LONG, PRODUCTS, STEP_CHECK, STEP_HASH, STEP_PART, VALUE_KEEPS, VALUE_SIZE,
    products,
};
use devices::label_scale::shtrih_print::codec::{self, ShtrihPrintFrame};
use devices::label_scale::shtrih_print::errors::{BAD_LENGTH, BAD_VALUE, PLU_EMPTY, UNKNOWN_COMMAND, WRONG_PASSWORD};
use devices::label_scale::shtrih_print::{SET_DATE, SET_PREFIX, SET_TIME};
use devices::label_scale::{ItemUnit, ScaleItem, ScaleTransport};
use md5::{Digest, Md5};
use serde_json::json;

use crate::fault::InjectedFault;
use crate::label_scale::{EmulatedScaleState, HostConnection, ScaleFrontEnd};

const PASSWORD: [u8; 4] = *b"1234";
const STEP_PATH: u8 = 1;
const FAILED: u8 = 2;
const FILE_BYTES_MAX: usize = 4 << 20;
const HASH_BYTES: usize = 16;

#[derive(Debug, Default)]
pub(crate) struct EmulatedMertech {
    articles: BTreeMap<u32, ScaleItem>,
    /// Barcode prefixes for weighed goods, piece goods and totals.
    prefixes: [u8; 3],
    incoming: Option<AnnouncedFile>,
    /// Why the last file was rejected.
    failure: Option<&'static str>,
}

/// A file that was announced.
#[derive(Debug)]
struct AnnouncedFile {
    hash: [u8; HASH_BYTES],
    size: u64,
    keeps_articles: bool,
    bytes: Vec<u8>,
}

impl ScaleFrontEnd for EmulatedMertech {
    fn item(&self, plu: u32) -> Option<ScaleItem> {
        let item = self.articles.get(&plu)?;
        Some(ScaleItem { barcode_prefix: self.prefixes[usize::from(item.unit == ItemUnit::Piece)], ..item.clone() })
    }

    fn plus(&self) -> Vec<u32> {
        self.articles.keys().copied().collect()
    }

    fn receive(&mut self, host: &mut HostConnection, model: &mut EmulatedScaleState, bytes: &[u8], out: &mut Vec<u8>) {
        for frame in host.frames(codec::decoder(ScaleTransport::Tcp), bytes) {
            // Anything that is not a command gets no answer.
            if let ShtrihPrintFrame::Body(body) = frame {
                codec::encode(ScaleTransport::Tcp, &self.execute(model, &body), out);
            }
        }
    }
}

impl EmulatedMertech {
    /// Run one command; the answer is command, error and data.
    fn execute(&mut self, model: &mut EmulatedScaleState, body: &[u8]) -> Vec<u8> {
        let (command, data) = body.split_at(if body[0] == LONG { body.len().min(2) } else { 1 });
        match self.run(model, command, data) {
            Ok(data) => [command, &[0], &data[..]].concat(),
            Err(error) => [command, &[error]].concat(),
        }
    }

    fn run(&mut self, model: &mut EmulatedScaleState, command: &[u8], data: &[u8]) -> Result<Vec<u8>, u8> {
        if command == [LONG, INFO] {
            let info = json!({ "manufacturer": "Mertech", "scaleModel": "M-ER 725 PM-15.2" }).to_string();
            return Ok([&(info.len() as u16).to_le_bytes()[..], info.as_bytes()].concat());
        }

        let (password, data) = data.split_first_chunk::<4>().ok_or(BAD_LENGTH)?;
        if *password != PASSWORD {
            return Err(WRONG_PASSWORD);
        }
        if let InjectedFault::Refuse(code) = model.fault
            && data != [STEP_CHECK]
        {
            return Err(code);
        }

        match (command, data) {
            ([SET_PREFIX], [kind, prefix]) => {
                *self.prefixes.get_mut(usize::from(*kind)).ok_or(BAD_VALUE)? = *prefix;
            }
            ([SET_TIME], [hour, minute, second]) => model.set_time([*hour, *minute, *second]).ok_or(BAD_VALUE)?,
            ([SET_DATE], [day, month, year]) => model.set_date([*day, *month, *year]).ok_or(BAD_VALUE)?,
            ([LONG, DELETE], [BY_PLU, a, b, c, d]) => {
                self.articles.remove(&u32::from_le_bytes([*a, *b, *c, *d])).ok_or(PLU_EMPTY)?;
            }
            ([LONG, PRODUCTS], [STEP_CHECK]) => {
                return Ok(match self.failure {
                    None => vec![LOADED],
                    Some(reason) => [&[FAILED], &(reason.len() as u16).to_le_bytes()[..], reason.as_bytes()].concat(),
                });
            }
            ([LONG, PRODUCTS], [step, data @ ..]) => self.take_step(model, *step, data)?,
            ([SET_PREFIX | SET_TIME | SET_DATE] | [LONG, DELETE | PRODUCTS], _) => return Err(BAD_LENGTH),
            _ => return Err(UNKNOWN_COMMAND),
        }
        model.committed = true;
        Ok(Vec::new())
    }

    fn take_step(&mut self, model: &EmulatedScaleState, step: u8, data: &[u8]) -> Result<(), u8> {
        match step {
            // The destination path is ignored: there is only one.
            STEP_PATH => {}
            STEP_HASH => self.announce_file(data)?,
            STEP_PART => self.accept_part(model, data)?,
            _ => return Err(BAD_VALUE),
        }
        Ok(())
    }

    fn announce_file(&mut self, data: &[u8]) -> Result<(), u8> {
        let (hash, values) = data.split_first_chunk::<HASH_BYTES>().ok_or(BAD_LENGTH)?;
        let [VALUE_SIZE, size @ .., name, mode] = values else { return Err(BAD_LENGTH) };
        let size = u64::from_le_bytes(size.try_into().map_err(|_| BAD_LENGTH)?);
        if *name != VALUE_KEEPS || size > FILE_BYTES_MAX as u64 {
            return Err(BAD_VALUE);
        }
        self.failure = None;
        self.incoming = Some(AnnouncedFile { hash: *hash, size, keeps_articles: *mode == 1, bytes: Vec::new() });
        Ok(())
    }

    fn accept_part(&mut self, model: &EmulatedScaleState, data: &[u8]) -> Result<(), u8> {
        let [is_last, o0, o1, o2, o3, s0, s1, part @ ..] = data else { return Err(BAD_LENGTH) };
        let offset = u32::from_le_bytes([*o0, *o1, *o2, *o3]) as usize;
        let incoming = self.incoming.as_mut().ok_or(BAD_VALUE)?;
        let is_complete = usize::from(u16::from_le_bytes([*s0, *s1])) == part.len();
        if !is_complete || offset != incoming.bytes.len() || offset + part.len() > FILE_BYTES_MAX {
            return Err(BAD_VALUE);
        }

        incoming.bytes.extend_from_slice(part);
        if *is_last == 1
            && let Some(file) = self.incoming.take()
        {
            return self.load_file(model, &file);
        }
        Ok(())
    }

    fn load_file(&mut self, model: &EmulatedScaleState, file: &AnnouncedFile) -> Result<(), u8> {
        if file.bytes.len() as u64 != file.size || Md5::digest(&file.bytes)[..] != file.hash {
            self.failure = Some("the file came damaged");
            return Ok(());
        }
        let Some(items) = products::articles(&file.bytes) else {
            self.failure = Some("the file is not a file of goods");
            return Ok(());
        };

        let before = if file.keeps_articles { self.articles.clone() } else { BTreeMap::new() };
        let mut articles = before.clone();
        articles.extend(items.into_iter().map(|item| (item.plu, item)));
        let grows = articles.len() > before.len();
        if articles.len() > model.settings.items_max || grows && model.fault == InjectedFault::MemoryFull {
            return Err(DISK_FULL);
        }
        self.articles = articles;
        Ok(())
    }
}
