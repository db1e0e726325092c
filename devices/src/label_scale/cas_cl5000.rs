//! Driver of CAS CL5000 label scales over TCP.
//!
//! Of this protocol only writing and deleting goods is known: the scale confirms each article by its number, and there
//! is no other proof. The barcode's prefix and layout, and whether it carries the amount or the sum, are set in the
//! menu of the scale: the setup must say the same.

use domain::money::Money;
use domain::quantity::Quantity;
use futures_util::future::BoxFuture;

use super::link::{AttemptError, ScaleLink, TRIES_MAX};
use super::{LabelScale, LabelScaleError, LabelScaleSetup, LabelScaleStatus, PrefixRule, ScaleCapabilities, ScaleItem};
use crate::port::Connector;
use codec::CasFrame;

pub mod codec;
pub mod record;

pub const ARTICLE: u8 = b'L';
/// The wildcard scale number; a connection reaches only one scale anyway.
const ANY_SCALE: u32 = 0;
/// Department 0 and PLU 0 mean all articles.
const ALL_ARTICLES: [u8; 6] = [0; 6];
pub const PLU_MAX: u32 = 999_999;
/// Answers identify an article as department × this + PLU.
pub const DEPARTMENT_FACTOR: u32 = 1_000_000;

pub const NUMBER_OVER: u8 = 82;
pub const BAD_FRAME: u8 = 84;
pub const MEMORY_FULL: u8 = 89;
pub const UNKNOWN_TYPE: u8 = 95;
pub const BAD_LENGTH: u8 = 97;
pub const NO_DATA: u8 = 98;

pub struct CasCl5000 {
    link: ScaleLink<CasFrame>,
}

impl CasCl5000 {
    pub fn new(connector: Connector, setup: LabelScaleSetup) -> CasCl5000 {
        CasCl5000 { link: ScaleLink::new(connector, setup.timing, codec::decoder()) }
    }

    /// Delete; "no such article" counts as success.
    async fn remove(&mut self, data: &[u8], number: u32) -> Result<(), LabelScaleError> {
        match self.send_record(data, number).await {
            Err(LabelScaleError::Refused { code, .. }) if code == u16::from(NO_DATA) => Ok(()),
            result => result,
        }
    }

    /// Write a record and wait for the scale to confirm this number.
    async fn send_record(&mut self, data: &[u8], number: u32) -> Result<(), LabelScaleError> {
        let mut frame = Vec::new();
        codec::encode([codec::WRITE, ARTICLE], ANY_SCALE, data, &mut frame);
        let mut error = LabelScaleError::NoAnswer;
        for _ in 0..TRIES_MAX {
            match self.try_once(&frame, number).await {
                Ok(0) => return Ok(()),
                Ok(MEMORY_FULL) => return Err(LabelScaleError::MemoryFull),
                Ok(BAD_FRAME) => error = refused(BAD_FRAME),
                Ok(code) => return Err(refused(code)),
                Err(failure) => error = self.link.failed(failure).await?,
            }
        }
        Err(error)
    }

    /// Returns the answer's error code, or zero.
    async fn try_once(&mut self, frame: &[u8], number: u32) -> Result<u8, AttemptError> {
        self.link.begin().await?;
        self.link.ask_once(frame, |answer| error_code(answer, number)).await
    }

    /// A connection is all that can be checked, and only a new one proves that the scale is there.
    async fn connect(&mut self) -> Result<LabelScaleStatus, LabelScaleError> {
        self.link.close();
        if let Err(failure) = self.link.begin().await {
            return Err(self.link.failed(failure).await.unwrap_or_else(|error| error));
        }
        Ok(LabelScaleStatus { model: "CAS CL5000".into(), ..LabelScaleStatus::default() })
    }
}

impl LabelScale for CasCl5000 {
    fn abilities(&self) -> ScaleCapabilities {
        ScaleCapabilities {
            // The capacity is not documented; a full scale reports an error.
            items_max: PLU_MAX as usize,
            plu_max: PLU_MAX,
            // Five digits of the barcode.
            code_max: 99_999,
            name_bytes_max: record::NAME_LINE_BYTES * record::NAME_LINES,
            text_bytes_max: record::TEXT_BYTES_MAX,
            text_plu_max: PLU_MAX,
            // Limited by the label, not by the record's fields.
            price_max: Money::from_minor(999_999),
            group_max: 9999,
            // A tenth of the usual 15 kg capacity.
            tare_max: Quantity::from_thousandths(1500),
            shelf_life_days_max: 999,
            labels_max: 99,
            prefixes: PrefixRule::OfScale,
            sums: true,
            pounds: true,
            hot_keys_max: 0,
            read_back: false,
            delete: true,
            clear: true,
            time: false,
            totals: false,
            line_bytes_per_second: None,
        }
    }

    fn as_stored(&self, item: &ScaleItem) -> ScaleItem {
        let mut record = Vec::new();
        record::put_article(item, &mut record);
        record::article(&record).unwrap_or_default()
    }

    fn status(&mut self) -> BoxFuture<'_, Result<LabelScaleStatus, LabelScaleError>> {
        Box::pin(self.connect())
    }

    fn write<'a>(&'a mut self, batch: &'a [ScaleItem]) -> BoxFuture<'a, Result<(), LabelScaleError>> {
        Box::pin(async move {
            for item in batch {
                let mut data = Vec::new();
                record::put_article(item, &mut data);
                self.send_record(&data, article_number(item.plu)).await?;
            }
            Ok(())
        })
    }

    fn erase<'a>(&'a mut self, batch: &'a [u32]) -> BoxFuture<'a, Result<(), LabelScaleError>> {
        Box::pin(async move {
            for plu in batch {
                self.remove(&record::article_number(*plu), article_number(*plu)).await?;
            }
            Ok(())
        })
    }

    fn clear(&mut self) -> BoxFuture<'_, Result<(), LabelScaleError>> {
        Box::pin(self.remove(&ALL_ARTICLES, 0))
    }
}

/// Reads the error code, or zero, from the answer about article `number`. Any other frame gives `None`.
fn error_code(answer: CasFrame, number: u32) -> Option<Result<u8, AttemptError>> {
    match answer {
        CasFrame::Frame { operation: [codec::GOOD, ARTICLE], data } if data == number.to_le_bytes() => Some(Ok(0)),
        CasFrame::Frame { operation: [codec::BAD, ARTICLE], data } => match data.get(4) {
            None | Some(0) => Some(Err(AttemptError::Unclear("it refuses without a reason".into()))),
            Some(code) => Some(Ok(*code)),
        },
        CasFrame::Frame { .. } => None,
        CasFrame::BadFrame { .. } => Some(Err(AttemptError::Unclear("an answer has a wrong sum".into()))),
    }
}

/// How an answer numbers an article.
fn article_number(plu: u32) -> u32 {
    (u32::from(record::DEPARTMENT) * DEPARTMENT_FACTOR).saturating_add(plu)
}

fn refused(code: u8) -> LabelScaleError {
    let sentence = match code {
        NUMBER_OVER => "it has no such PLU",
        BAD_FRAME => "the command arrived damaged",
        88 => "there is no room for the text",
        UNKNOWN_TYPE => "it does not know the command",
        BAD_LENGTH => "the record has a wrong length",
        NO_DATA => "there is no such article",
        99 => "there is no more",
        _ => "for a reason that its protocol does not name",
    };
    LabelScaleError::Refused { code: code.into(), sentence: sentence.to_owned() }
}
