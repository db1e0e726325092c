//! Driver of Shtrih-Print label scales, over datagrams or a serial line.
//!
//! Every command that is sent is idempotent: an article and a text are written whole, and clearing is polled until it
//! is finished. A text is kept in a separate table, under the number of its article's PLU, and is written before the
//! article that points at it, so a label never carries another article's text.
//!
//! The barcode is `prefix code(5) value(5) check`, of which there is a format with amounts and one with sums of money;
//! the scale has one prefix for weighed goods and one for pieces. All this is set once, before the first article is
//! written.

use chrono::{Datelike, NaiveDateTime, Timelike};
use domain::money::Money;
use domain::quantity::Quantity;
use futures_util::future::BoxFuture;
use tokio::time::Instant;

use super::link::{AttemptError, BUSY_TRIES_MAX, ScaleLink, TRIES_MAX};
use super::{
    BarcodeValue, ItemUnit, LabelScale, LabelScaleError, LabelScaleSetup, LabelScaleStatus, PrefixRule,
    ScaleCapabilities, ScaleItem, ScaleTotal, ScaleTransport,
};
use crate::port::Connector;
use codec::ShtrihPrintFrame;
use record::ShtrihPrintState;

pub mod codec;
pub mod errors;
pub mod record;

pub const STATE: u8 = 0x11;
pub const MODE: u8 = 0x12;
pub const CLEAR_ARTICLES: u8 = 0x18;
pub const SET_TIME: u8 = 0x21;
pub const SET_DATE: u8 = 0x22;
pub const WRITE_TEXT_LINE: u8 = 0x52;
pub const READ_TEXT_LINE: u8 = 0x53;
pub const DELETE_ARTICLE: u8 = 0x54;
pub const WRITE_ARTICLE: u8 = 0x57;
pub const READ_ARTICLE: u8 = 0x58;
pub const READ_TOTAL: u8 = 0x60;
pub(crate) const SET_PREFIX_TYPE: u8 = 0x73;
pub const SET_BARCODE_FORMAT: u8 = 0x75;
pub const SET_PREFIX: u8 = 0x77;
pub(crate) const SET_KEEPS_TOTALS: u8 = 0x87;
pub const SET_HOT_KEY: u8 = 0xB1;
/// `PP CCCCC WWWWW K` and `PP CCCCC SSSSS K`: formats with a goods code of five digits, and without a check digit whose
/// rule is undocumented.
pub const FORMAT_AMOUNT: u8 = 7;
pub const FORMAT_SUM: u8 = 4;
const PREFIX_OF_UNIT: u8 = 2;
pub(crate) const PREFIX_WEIGHT: u8 = 0;
pub(crate) const PREFIX_PIECE: u8 = 1;
pub const KEY_CALLS_PLU: u8 = 1;
const PRICE_MAX: Money = Money::from_minor(999_999);
/// Five digits of the barcode.
const CODE_MAX: u32 = 99_999;
const GROUP_MAX: u16 = 9999;
const SHELF_LIFE_DAYS_MAX: u16 = 9999;
/// A tenth of the capacity.
const TARE_GRAMS_MAX_PER_KG: i64 = 100;
/// At 9600 baud, ten bits a byte.
const SERIAL_BYTES_PER_SECOND: u32 = 960;
/// How many stale answers are drained from a serial line before a command.
const OLD_ANSWERS_MAX: u32 = 3;

/// The factory setting.
const PASSWORD: [u8; 4] = *b"0030";

pub struct ShtrihPrint {
    link: ScaleLink<ShtrihPrintFrame>,
    transport: ScaleTransport,
    setup: LabelScaleSetup,
    tables: TableSizes,
    /// The barcode format has been set and the table sizes read.
    is_prepared: bool,
    frame: Vec<u8>,
}

/// The scale's capacities.
#[derive(Clone, Copy)]
struct TableSizes {
    articles: u16,
    texts: u16,
    text_lines: u8,
    hot_keys: u16,
    capacity_kg: u8,
}

/// Typical capacities, assumed until the scale reports its own.
const TYPICAL_TABLES: TableSizes =
    TableSizes { articles: 4000, texts: 1000, text_lines: 8, hot_keys: 36, capacity_kg: 15 };

impl ShtrihPrint {
    pub fn new(connector: Connector, transport: ScaleTransport, setup: LabelScaleSetup) -> ShtrihPrint {
        let link = ScaleLink::new(connector, setup.timing, codec::decoder(transport));
        ShtrihPrint { link, transport, setup, tables: TYPICAL_TABLES, is_prepared: false, frame: Vec::new() }
    }

    async fn state(&mut self) -> Result<ShtrihPrintState, LabelScaleError> {
        let data = self.ask_without_password(STATE).await?;
        let state = ShtrihPrintState::parse(&data)
            .ok_or_else(|| protocol_error("its state is shorter than the protocol says"))?;
        self.tables = TableSizes {
            articles: state.articles_max,
            texts: state.texts_max,
            text_lines: state.text_lines,
            hot_keys: state.hot_keys_max(),
            capacity_kg: state.capacity_kg,
        };
        Ok(state)
    }

    async fn prepare(&mut self) -> Result<(), LabelScaleError> {
        if self.is_prepared {
            return Ok(());
        }
        self.state().await?;

        let LabelScaleSetup { weight_prefix, piece_prefix, barcode_value, .. } = self.setup;
        let format = if barcode_value == BarcodeValue::Sum { FORMAT_SUM } else { FORMAT_AMOUNT };
        self.ask(SET_BARCODE_FORMAT, &[format]).await?;
        self.ask(SET_PREFIX_TYPE, &[PREFIX_OF_UNIT]).await?;
        self.ask(SET_PREFIX, &[PREFIX_WEIGHT, weight_prefix]).await?;
        self.ask(SET_PREFIX, &[PREFIX_PIECE, piece_prefix]).await?;
        self.ask(SET_KEEPS_TOTALS, &[1]).await?;
        self.is_prepared = true;
        Ok(())
    }

    async fn write_article(&mut self, item: &ScaleItem) -> Result<(), LabelScaleError> {
        let plu = item.plu as u16;
        let text_number = if item.text.is_empty() { 0 } else { plu };
        if text_number != 0 {
            for (number, text) in (1..).zip(record::text_lines(&item.text, self.tables.text_lines.into())) {
                self.ask(WRITE_TEXT_LINE, &[&text_number.to_le_bytes()[..], &[number], &text].concat()).await?;
            }
        }

        let mut data = plu.to_le_bytes().to_vec();
        record::put_article(item, text_number, &mut data);
        match self.ask(WRITE_ARTICLE, &data).await {
            Ok(_) => Ok(()),
            Err(LabelScaleError::Refused { code, .. }) if code == u16::from(errors::BAD_PLU) => {
                Err(LabelScaleError::MemoryFull)
            }
            Err(error) => Err(error),
        }
    }

    async fn clear_articles(&mut self) -> Result<(), LabelScaleError> {
        let deadline = Instant::now() + self.setup.timing.clear;
        self.ask(CLEAR_ARTICLES, &[]).await?;
        loop {
            let mode = self.ask_without_password(MODE).await?;
            let [_, _, submode] = mode[..] else { return Err(protocol_error("its mode is not three bytes")) };
            if submode & record::CLEARING == 0 {
                if submode & record::CLEAR_FAILED == 0 {
                    return Ok(());
                }
                let sentence = "it could not clear its goods; call the service centre".to_owned();
                return Err(LabelScaleError::Refused { code: submode.into(), sentence });
            }
            if Instant::now() > deadline {
                return Err(LabelScaleError::Busy);
            }
            tokio::time::sleep(self.setup.timing.poll).await;
        }
    }

    async fn read_article(&mut self, plu: u32) -> Result<Option<ScaleItem>, LabelScaleError> {
        let Ok(number) = u16::try_from(plu) else { return Ok(None) };
        let Some(data) = self.ask_about_plu(READ_ARTICLE, number).await? else { return Ok(None) };
        let (mut item, text_number) = record::article(plu, &data)
            .ok_or_else(|| protocol_error("an article is not as long as the protocol says"))?;
        if text_number != 0 {
            let mut lines = Vec::new();
            for line in 1..=self.tables.text_lines {
                lines.push(self.ask(READ_TEXT_LINE, &[&text_number.to_le_bytes()[..], &[line]].concat()).await?);
            }
            item.text = record::text_of(lines.iter().map(Vec::as_slice));
        }
        Ok(Some(item))
    }

    async fn read_total(&mut self, plu: u32) -> Result<Option<ScaleTotal>, LabelScaleError> {
        let Ok(number) = u16::try_from(plu) else { return Ok(None) };
        let Some(data) = self.ask_about_plu(READ_TOTAL, number).await? else { return Ok(None) };
        let [s0, s1, s2, s3, q0, q1, q2, q3, n0, n1] = data[..] else {
            return Err(protocol_error("a total is not as long as the protocol says"));
        };
        let labels = u16::from_le_bytes([n0, n1]);
        if labels == 0 {
            return Ok(None);
        }

        // The total does not say whether it is in grams or pieces, so read the article.
        let article = self.ask_about_plu(READ_ARTICLE, number).await?;
        let is_piece =
            article.and_then(|data| record::article(plu, &data)).is_some_and(|(item, _)| item.unit == ItemUnit::Piece);
        let count = i64::from(u32::from_le_bytes([q0, q1, q2, q3]));
        Ok(Some(ScaleTotal {
            plu,
            quantity: Quantity::from_thousandths(if is_piece { count * Quantity::ONE.thousandths() } else { count }),
            sum: Some(Money::from_minor(i64::from(u32::from_le_bytes([s0, s1, s2, s3])))),
            labels: labels.into(),
        }))
    }

    /// A command about one PLU; `None` if that PLU is empty.
    async fn ask_about_plu(&mut self, command: u8, plu: u16) -> Result<Option<Vec<u8>>, LabelScaleError> {
        match self.ask(command, &plu.to_le_bytes()).await {
            Ok(data) => Ok(Some(data)),
            Err(LabelScaleError::Refused { code, .. }) if code == u16::from(errors::PLU_EMPTY) => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Send a command with the password and return the data of its answer.
    async fn ask(&mut self, command: u8, data: &[u8]) -> Result<Vec<u8>, LabelScaleError> {
        self.exchange(&[&[command], &self.setup.password.unwrap_or(PASSWORD)[..], data].concat()).await
    }

    async fn ask_without_password(&mut self, command: u8) -> Result<Vec<u8>, LabelScaleError> {
        self.exchange(&[command]).await
    }

    /// Ask until the scale answers and is not busy.
    async fn exchange(&mut self, body: &[u8]) -> Result<Vec<u8>, LabelScaleError> {
        for _ in 0..BUSY_TRIES_MAX {
            let mut answer = self.answer_to(body).await?;
            match answer[1] {
                0 => return Ok(answer.split_off(2)),
                errors::PLU_SELECTED | errors::NOT_IN_THIS_MODE => tokio::time::sleep(self.setup.timing.busy).await,
                code => {
                    return Err(LabelScaleError::Refused {
                        code: code.into(),
                        sentence: errors::message(code).to_owned(),
                    });
                }
            }
        }
        Err(LabelScaleError::Busy)
    }

    /// The body of the answer: command, error and data.
    async fn answer_to(&mut self, body: &[u8]) -> Result<Vec<u8>, LabelScaleError> {
        let mut error = LabelScaleError::NoAnswer;
        for _ in 0..TRIES_MAX {
            match self.try_once(body).await {
                Ok(answer) => return Ok(answer),
                Err(failure) => error = self.link.failed(failure).await?,
            }
        }
        Err(error)
    }

    async fn try_once(&mut self, body: &[u8]) -> Result<Vec<u8>, AttemptError> {
        self.link.begin().await?;
        let is_serial = self.transport == ScaleTransport::Serial;
        if is_serial {
            self.reach_idle().await?;
        }

        self.frame.clear();
        codec::encode(self.transport, body, &mut self.frame);
        let answer = self.link.ask_once(&self.frame, |item| match item {
            ShtrihPrintFrame::Body(answer) if answer.len() >= 2 && answer[0] == body[0] => Some(Ok(answer)),
            // A datagram is refused while another host holds the scale.
            ShtrihPrintFrame::Nak if !is_serial => Some(Err(AttemptError::Busy)),
            ShtrihPrintFrame::Busy => Some(Err(AttemptError::Busy)),
            ShtrihPrintFrame::Nak => Some(Err(AttemptError::Unclear("it did not understand the command".into()))),
            ShtrihPrintFrame::Garbage => {
                Some(Err(AttemptError::Unclear("it is not an answer of this protocol".into())))
            }
            ShtrihPrintFrame::Ack | ShtrihPrintFrame::Enq | ShtrihPrintFrame::Body(_) => None,
        });
        let answer = answer.await?;
        if is_serial {
            // If this is lost, the scale offers the answer again, and it is discarded before the next command.
            self.link.write(&[codec::ACK]).await?;
        }
        Ok(answer)
    }

    /// Make sure that a serial line holds no answer to an earlier command.
    async fn reach_idle(&mut self) -> Result<(), AttemptError> {
        for _ in 0..OLD_ANSWERS_MAX {
            self.link.write(&[codec::ENQ]).await?;
            let deadline = Instant::now() + self.setup.timing.answer;
            loop {
                match self.link.read_frame(deadline).await? {
                    ShtrihPrintFrame::Nak => return Ok(()),
                    ShtrihPrintFrame::Body(_) => {
                        self.link.write(&[codec::ACK]).await?;
                        break;
                    }
                    _ => {}
                }
            }
        }
        Err(AttemptError::Busy)
    }
}

impl LabelScale for ShtrihPrint {
    fn abilities(&self) -> ScaleCapabilities {
        let TableSizes { articles, texts, text_lines, hot_keys, capacity_kg } = self.tables;
        let LabelScaleSetup { weight_prefix: weight, piece_prefix: piece, .. } = self.setup;
        ScaleCapabilities {
            items_max: articles.into(),
            plu_max: articles.into(),
            code_max: CODE_MAX,
            name_bytes_max: record::NAME_LINE_BYTES * record::NAME_LINES,
            text_bytes_max: record::TEXT_LINE_BYTES * usize::from(text_lines),
            text_plu_max: texts.into(),
            price_max: PRICE_MAX,
            group_max: GROUP_MAX,
            tare_max: Quantity::from_thousandths(i64::from(capacity_kg) * TARE_GRAMS_MAX_PER_KG),
            shelf_life_days_max: SHELF_LIFE_DAYS_MAX,
            labels_max: 0,
            prefixes: PrefixRule::OfUnit { weight, piece },
            sums: true,
            pounds: false,
            hot_keys_max: hot_keys,
            read_back: true,
            delete: true,
            clear: true,
            time: true,
            totals: true,
            line_bytes_per_second: (self.transport == ScaleTransport::Serial).then_some(SERIAL_BYTES_PER_SECOND),
        }
    }

    fn as_stored(&self, item: &ScaleItem) -> ScaleItem {
        let mut bytes = Vec::new();
        record::put_article(item, 0, &mut bytes);
        let mut stored = record::article(item.plu, &bytes).map_or_else(ScaleItem::default, |(stored, _)| stored);
        let lines = record::text_lines(&item.text, self.tables.text_lines.into());
        stored.text = record::text_of(lines.iter().map(|line| &line[..]));
        stored
    }

    fn status(&mut self) -> BoxFuture<'_, Result<LabelScaleStatus, LabelScaleError>> {
        Box::pin(async {
            let state = self.state().await?;
            Ok(LabelScaleStatus {
                model: state.model(),
                items: None,
                clock: state.clock,
                paper: Some(state.paper),
                busy: state.mode != 0 || state.submode & record::CLEARING != 0,
            })
        })
    }

    fn write<'a>(&'a mut self, batch: &'a [ScaleItem]) -> BoxFuture<'a, Result<(), LabelScaleError>> {
        Box::pin(async move {
            self.prepare().await?;
            for item in batch {
                self.write_article(item).await?;
            }
            Ok(())
        })
    }

    fn erase<'a>(&'a mut self, batch: &'a [u32]) -> BoxFuture<'a, Result<(), LabelScaleError>> {
        Box::pin(async move {
            // PLUs beyond 16 bits cannot be in the scale.
            for plu in batch.iter().filter_map(|plu| u16::try_from(*plu).ok()) {
                self.ask_about_plu(DELETE_ARTICLE, plu).await?;
            }
            Ok(())
        })
    }

    fn clear(&mut self) -> BoxFuture<'_, Result<(), LabelScaleError>> {
        Box::pin(self.clear_articles())
    }

    fn read_back(&mut self, plu: u32) -> BoxFuture<'_, Result<Option<ScaleItem>, LabelScaleError>> {
        Box::pin(self.read_article(plu))
    }

    fn set_time(&mut self, now: NaiveDateTime) -> BoxFuture<'_, Result<(), LabelScaleError>> {
        Box::pin(async move {
            for (command, value) in clock_commands(now) {
                self.ask(command, &value).await?;
            }
            Ok(())
        })
    }

    fn set_hot_keys<'a>(&'a mut self, keys: &'a [(u16, u32)]) -> BoxFuture<'a, Result<(), LabelScaleError>> {
        Box::pin(async move {
            for (key, plu) in keys {
                let Ok(key) = u8::try_from(*key) else { return Err(LabelScaleError::NotSupported) };
                self.ask(SET_HOT_KEY, &[&[key, KEY_CALLS_PLU], &plu.to_le_bytes()[..]].concat()).await?;
            }
            Ok(())
        })
    }

    fn totals<'a>(&'a mut self, plus: &'a [u32]) -> BoxFuture<'a, Result<Vec<ScaleTotal>, LabelScaleError>> {
        Box::pin(async move {
            let mut totals = Vec::new();
            for plu in plus {
                totals.extend(self.read_total(*plu).await?);
            }
            Ok(totals)
        })
    }
}

/// The commands that set the clock, with what follows the password.
pub(super) fn clock_commands(now: NaiveDateTime) -> [(u8, [u8; 3]); 2] {
    let date = [now.day() as u8, now.month() as u8, (now.year() % 100) as u8];
    [(SET_DATE, date), (SET_TIME, [now.hour() as u8, now.minute() as u8, now.second() as u8])]
}

fn protocol_error(what: &str) -> LabelScaleError {
    LabelScaleError::Protocol { what: what.to_owned() }
}
