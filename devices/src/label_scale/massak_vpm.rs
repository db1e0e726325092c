//! Driver of Massa-K VPM label scales, which are fed with files over TCP.
//!
//! Articles are sent in files that add to the memory, a few hundred at a time; a file counts only after its last part
//! was acknowledged and the scale says that the file is complete. The protocol cannot delete single articles: the file
//! is read, and written back without them.
//!
//! The layout of the barcode is kept in two files: one for articles that name a label, one for the others. A scale that
//! has none is given ours. One that is byte for byte what this driver writes, but with the other value, is taken for
//! ours and rewritten; any other file is the shop's and stays.
//!
//! Totals are those of the day. Not in the protocol: the clock, and the paper status.

use std::collections::BTreeSet;

use domain::money::Money;
use domain::quantity::Quantity;
use futures_util::future::BoxFuture;

use super::link::{AttemptError, ScaleLink, TRIES_MAX};
use super::{
    BarcodeValue, LabelScale, LabelScaleError, LabelScaleSetup, LabelScaleStatus, PrefixRule, ScaleCapabilities,
    ScaleItem, ScaleTotal,
};
use crate::port::Connector;
use codec::MassakFrame;

pub mod codec;
pub mod record;

pub const DISCOVER: u8 = 0x00;
pub const DISCOVERED: u8 = 0x01;
pub const STATUS_ANSWER: u8 = 0x40;
pub const RESET_ANSWER: u8 = 0x41;
pub const PART_TAKEN: u8 = 0x42;
pub const PART_REFUSED: u8 = 0x43;
pub const PART_ANSWER: u8 = 0x45;
pub const NO_PART: u8 = 0x46;
pub const STATUS: u8 = 0x80;
pub const RESET: u8 = 0x81;
pub const PART: u8 = 0x82;
pub const READ_PART: u8 = 0x85;
/// The frame had a wrong checksum.
pub const BAD_SUM: u8 = 0xF0;

pub const FILE_ARTICLES: u8 = 1;
pub const FILE_BARCODES: u8 = 3;
pub const FILE_KEYS: u8 = 6;
pub const FILE_TOTALS: u8 = 7;
pub const FILE_SIMPLE_MODE: u8 = 9;
/// Articles that are added to those in memory.
pub const FILE_MORE_ARTICLES: u8 = 101;
/// Articles in one file: at most 300 kB, which the scale takes in under a minute.
const FILE_ARTICLES_MAX: usize = 200;
/// The most parts read of one file: twice as many as the largest file has.
const PARTS_MAX: u16 = 4000;
const ITEMS_MAX: usize = 20_000;
const KEYS_MAX: u16 = 100;
const LABELS_MAX: u8 = 10;

pub struct MassakVpm {
    link: ScaleLink<MassakFrame>,
    /// The barcode prefix for articles that have none.
    prefix: u8,
    barcode_value: BarcodeValue,
    /// The barcode and simple-mode files have been checked.
    is_prepared: bool,
    /// Articles were written and not erased since.
    has_written: bool,
    /// Cached article records, dropped on every write and status request.
    cached_articles: Option<Vec<Vec<u8>>>,
}

impl MassakVpm {
    pub fn new(connector: Connector, setup: LabelScaleSetup) -> MassakVpm {
        let link = ScaleLink::new(connector, setup.timing, codec::decoder());
        MassakVpm {
            link,
            prefix: setup.weight_prefix,
            barcode_value: setup.barcode_value,
            is_prepared: false,
            has_written: false,
            cached_articles: None,
        }
    }

    /// Returns one bit for each file type, from 1. It is set if the file is missing or broken.
    async fn missing_files(&mut self) -> Result<u32, LabelScaleError> {
        let answer = self.ask(&[STATUS], &[STATUS_ANSWER]).await?;
        file_mask(&answer)
    }

    /// Install the barcode and simple-mode files if they are missing, or switch ours to the wanted barcode value. The
    /// shop's own files are left alone.
    async fn prepare(&mut self) -> Result<(), LabelScaleError> {
        if self.is_prepared {
            return Ok(());
        }

        let missing = self.missing_files().await?;
        for kind in [FILE_BARCODES, FILE_SIMPLE_MODE] {
            let file = if missing & bit(kind) != 0 { Some(Vec::new()) } else { self.read_layout(kind).await? };
            let Some(file) = file else { continue };
            let wanted = match kind {
                FILE_BARCODES => record::barcode_file_instead(&file, self.barcode_value),
                _ => record::simple_mode_file_instead(&file, self.prefix, self.barcode_value),
            };
            if let Some(wanted) = wanted {
                self.send_file(kind, &wanted).await?;
            }
        }
        self.is_prepared = true;
        Ok(())
    }

    /// Read a layout file that is not reported as missing; `None` if it is empty or unsupported.
    async fn read_layout(&mut self, kind: u8) -> Result<Option<Vec<u8>>, LabelScaleError> {
        match self.read_records(kind).await {
            Ok(records) => Ok(Some(records.concat()).filter(|file| !file.is_empty())),
            Err(LabelScaleError::NotSupported) => Ok(None),
            Err(error) => Err(error),
        }
    }

    async fn write_articles(&mut self, items: &[ScaleItem]) -> Result<(), LabelScaleError> {
        self.prepare().await?;
        let mut file = Vec::new();
        for item in items {
            record::put_article(item, &mut file);
        }

        let is_first = self.missing_files().await? & bit(FILE_ARTICLES) != 0;
        if is_first && self.has_written {
            // What we reported as stored is gone; to continue writing would hide that.
            return Err(LabelScaleError::GoodsLost);
        }
        self.send_file(if is_first { FILE_ARTICLES } else { FILE_MORE_ARTICLES }, &file).await?;
        self.has_written = true;
        Ok(())
    }

    async fn delete_articles(&mut self, plus: &[u32]) -> Result<(), LabelScaleError> {
        let stored = self.articles().await?;
        let deleted: BTreeSet<u32> = plus.iter().copied().collect();
        let remaining: Vec<&[u8]> =
            stored.iter().map(Vec::as_slice).filter(|article| !deleted.contains(&record::number(article))).collect();
        if remaining.len() == stored.len() {
            return Ok(());
        }
        let file = remaining.concat();
        if file.is_empty() { self.reset().await } else { self.send_file(FILE_ARTICLES, &file).await }
    }

    async fn reset(&mut self) -> Result<(), LabelScaleError> {
        self.cached_articles = None;
        self.has_written = false;
        let answer = self.ask(&[&[RESET], &bit(FILE_ARTICLES).to_le_bytes()[..]].concat(), &[RESET_ANSWER]).await?;
        if file_mask(&answer)? & bit(FILE_ARTICLES) != 0 {
            Ok(())
        } else {
            Err(refused(RESET_ANSWER, "it kept its goods"))
        }
    }

    /// All article records, from the cache if possible.
    async fn articles(&mut self) -> Result<&[Vec<u8>], LabelScaleError> {
        let articles = match self.cached_articles.take() {
            Some(articles) => articles,
            None => self.read_records(FILE_ARTICLES).await?,
        };
        Ok(self.cached_articles.insert(articles))
    }

    async fn article(&mut self, plu: u32) -> Result<Option<ScaleItem>, LabelScaleError> {
        let stored = self.articles().await?.iter().find(|article| record::number(article) == plu);
        let protocol_error = || LabelScaleError::Protocol { what: "an article is not as the protocol says".into() };
        stored.map(|article| record::article(article).ok_or_else(protocol_error)).transpose()
    }

    /// Write a whole file and check that the scale has all of it.
    async fn send_file(&mut self, kind: u8, file: &[u8]) -> Result<(), LabelScaleError> {
        self.cached_articles = None;
        let mut error = LabelScaleError::NoAnswer;
        for _ in 0..TRIES_MAX {
            match self.send_parts(kind, file).await {
                Ok(()) => {
                    let stored_kind = if kind == FILE_MORE_ARTICLES { FILE_ARTICLES } else { kind };
                    if self.missing_files().await? & bit(stored_kind) == 0 {
                        return Ok(());
                    }
                    error = refused(STATUS_ANSWER, "it says that the file is broken");
                }
                Err(failure) => error = self.link.failed(failure).await?,
            }
        }
        Err(error)
    }

    /// After a lost or refused part the file is sent again from the start.
    async fn send_parts(&mut self, kind: u8, file: &[u8]) -> Result<(), AttemptError> {
        let part_count = file.len().div_ceil(codec::PART_BYTES_MAX) as u16;
        for (number, part) in (1_u16..).zip(file.chunks(codec::PART_BYTES_MAX)) {
            let mut body = vec![PART, kind];
            body.extend(part_count.to_le_bytes());
            body.extend(number.to_le_bytes());
            body.extend((part.len() as u16).to_le_bytes());
            body.extend_from_slice(part);

            let answer = self.exchange(&body, |answer| is_answer_to_part(&body, answer)).await?;
            match answer[..] {
                [PART_REFUSED, 0, ..] => return Err(AttemptError::Refused(LabelScaleError::NotSupported)),
                [PART_REFUSED, ..] => {
                    return Err(AttemptError::Refused(refused(PART_REFUSED, "it does not take the file")));
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// The records of a file; none if the scale has no such file.
    async fn read_records(&mut self, kind: u8) -> Result<Vec<Vec<u8>>, LabelScaleError> {
        let mut file = Vec::new();
        let protocol_error = |what: &str| LabelScaleError::Protocol { what: what.to_owned() };
        for number in 1..=PARTS_MAX {
            let mut body = vec![READ_PART, kind, 0, 0];
            body.extend(number.to_le_bytes());
            let answer = self.ask(&body, &[PART_ANSWER, NO_PART]).await?;
            let [PART_ANSWER, file_kind, n0, n1, c0, c1, l0, l1, data @ ..] = &answer[..] else {
                return match answer[..] {
                    [NO_PART, file_kind, ..] if file_kind == kind && number == 1 => Ok(Vec::new()),
                    [NO_PART, 0, ..] => Err(LabelScaleError::NotSupported),
                    _ => Err(protocol_error("a file that it has ends too early")),
                };
            };
            let part_count = u16::from_le_bytes([*n0, *n1]);
            let part_number = u16::from_le_bytes([*c0, *c1]);
            let length = usize::from(u16::from_le_bytes([*l0, *l1]));
            if *file_kind != kind || part_number != number || length != data.len() {
                return Err(protocol_error("it sent a different part from the one that was asked for"));
            }

            file.extend_from_slice(data);
            if part_count <= number {
                let records = record::records(&file).ok_or_else(|| protocol_error("a file ends inside a record"))?;
                return Ok(records.into_iter().map(<[u8]>::to_vec).collect());
            }
        }
        Err(protocol_error("a file has more parts than the largest one may have"))
    }

    /// Ask until one of these answers comes.
    async fn ask(&mut self, body: &[u8], answers: &[u8]) -> Result<Vec<u8>, LabelScaleError> {
        let mut error = LabelScaleError::NoAnswer;
        for _ in 0..TRIES_MAX {
            match self.exchange(body, |answer| answers.contains(&answer[0])).await {
                Ok(answer) => return Ok(answer),
                Err(failure) => error = self.link.failed(failure).await?,
            }
        }
        Err(error)
    }

    async fn exchange(&mut self, body: &[u8], is_answer: impl Fn(&[u8]) -> bool) -> Result<Vec<u8>, AttemptError> {
        let mut frame = Vec::new();
        codec::encode(body, &mut frame);
        self.link.begin().await?;
        let answer = self.link.ask_once(&frame, |item| match item {
            MassakFrame::Body(body) if is_answer(&body) => Some(Ok(body)),
            MassakFrame::Body(body) if body == [BAD_SUM] => {
                Some(Err(AttemptError::Unclear("the question reached it with a wrong checksum".into())))
            }
            MassakFrame::Body(_) => None,
            MassakFrame::BadFrame => Some(Err(AttemptError::Unclear("an answer has a wrong checksum".into()))),
        });
        answer.await
    }
}

impl LabelScale for MassakVpm {
    fn abilities(&self) -> ScaleCapabilities {
        ScaleCapabilities {
            items_max: ITEMS_MAX,
            plu_max: 999_999,
            // Five digits of the barcode.
            code_max: 99_999,
            name_bytes_max: record::NAME_LINE_BYTES * record::NAME_LINES,
            text_bytes_max: record::TEXT_LINE_BYTES * record::TEXT_LINES,
            text_plu_max: u32::MAX,
            // Limited by a 58 mm label, not by the record's fields.
            price_max: Money::from_minor(999_999),
            group_max: 9999,
            // A tenth of the usual 15 kg capacity.
            tare_max: Quantity::from_thousandths(1500),
            shelf_life_days_max: 9999,
            labels_max: LABELS_MAX,
            prefixes: PrefixRule::OfItem,
            sums: true,
            pounds: false,
            hot_keys_max: KEYS_MAX,
            read_back: true,
            delete: true,
            clear: true,
            time: false,
            totals: true,
            line_bytes_per_second: None,
        }
    }

    fn as_stored(&self, item: &ScaleItem) -> ScaleItem {
        let mut record = Vec::new();
        record::put_article(item, &mut record);
        record::article(&record).unwrap_or_default()
    }

    fn status(&mut self) -> BoxFuture<'_, Result<LabelScaleStatus, LabelScaleError>> {
        Box::pin(async {
            self.cached_articles = None;
            let is_empty = self.missing_files().await? & bit(FILE_ARTICLES) != 0;
            let items = is_empty.then_some(0);
            Ok(LabelScaleStatus { model: "Massa-K VPM".into(), items, ..LabelScaleStatus::default() })
        })
    }

    fn batch_items(&self) -> usize {
        FILE_ARTICLES_MAX
    }

    fn write<'a>(&'a mut self, batch: &'a [ScaleItem]) -> BoxFuture<'a, Result<(), LabelScaleError>> {
        Box::pin(self.write_articles(batch))
    }

    fn erase<'a>(&'a mut self, batch: &'a [u32]) -> BoxFuture<'a, Result<(), LabelScaleError>> {
        Box::pin(self.delete_articles(batch))
    }

    fn clear(&mut self) -> BoxFuture<'_, Result<(), LabelScaleError>> {
        Box::pin(self.reset())
    }

    fn read_back(&mut self, plu: u32) -> BoxFuture<'_, Result<Option<ScaleItem>, LabelScaleError>> {
        Box::pin(self.article(plu))
    }

    fn set_hot_keys<'a>(&'a mut self, keys: &'a [(u16, u32)]) -> BoxFuture<'a, Result<(), LabelScaleError>> {
        Box::pin(async move { self.send_file(FILE_KEYS, &record::key_file(keys)).await })
    }

    fn totals<'a>(&'a mut self, plus: &'a [u32]) -> BoxFuture<'a, Result<Vec<ScaleTotal>, LabelScaleError>> {
        Box::pin(async move {
            let records = self.read_records(FILE_TOTALS).await?;
            let totals = records.iter().filter_map(|record| record::total(record));
            Ok(totals.filter(|total| total.labels > 0 && plus.contains(&total.plu)).collect())
        })
    }
}

/// An acknowledgement repeats the file type, the count of parts and the part's number from the request.
fn is_answer_to_part(request: &[u8], answer: &[u8]) -> bool {
    match answer {
        [PART_TAKEN, echo @ ..] => echo == &request[1..6],
        [PART_REFUSED, ..] => true,
        _ => false,
    }
}

/// Returns the bit that stands for a file type in the scale's status.
pub fn bit(file: u8) -> u32 {
    1 << (file - 1)
}

fn file_mask(answer: &[u8]) -> Result<u32, LabelScaleError> {
    let [_, a, b, c, d] = *answer else {
        return Err(LabelScaleError::Protocol { what: "its state is not as long as the protocol says".into() });
    };
    Ok(u32::from_le_bytes([a, b, c, d]))
}

fn refused(code: u8, sentence: &str) -> LabelScaleError {
    LabelScaleError::Refused { code: code.into(), sentence: sentence.to_owned() }
}
