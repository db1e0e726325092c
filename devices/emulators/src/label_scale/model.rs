//! What every simulated label scale has, whatever it speaks: settings, clock, platform, totals, keys, printed labels.

use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};

use chrono::{NaiveDate, NaiveDateTime, TimeDelta};
use devices::label_scale::picture::{self, PrintedLabel};
use devices::label_scale::{BarcodeValue, ScaleItem, ScaleTotal};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::rounding::line_amount;
use serde::{Deserialize, Serialize};

use crate::fault::InjectedFault;

/// Printed labels that are remembered.
const LABELS_MAX: usize = 10_000;

#[derive(Clone, Debug)]
pub struct LabelScaleSettings {
    /// Articles in memory.
    pub items_max: usize,
    /// How long it takes to clear the memory.
    pub clear_time: Duration,
    /// At most twenty characters.
    pub serial: String,
    /// Printed above each label.
    pub shop: String,
    /// The barcode value as set in the scale's menu, for protocols that cannot set it.
    pub barcode_value: BarcodeValue,
}

impl Default for LabelScaleSettings {
    fn default() -> LabelScaleSettings {
        LabelScaleSettings {
            items_max: 4000,
            clear_time: Duration::from_millis(300),
            serial: "VPM00012345".into(),
            shop: "OpenStore".into(),
            barcode_value: BarcodeValue::default(),
        }
    }
}

/// A printed label.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EmulatedLabel {
    pub number: u32,
    /// The article at the time of printing.
    pub item: ScaleItem,
    /// Kilograms or pieces.
    pub quantity: Quantity,
    pub sum: Money,
    pub packed: NaiveDateTime,
    pub sell_by: Option<NaiveDate>,
    /// Thirteen digits.
    pub barcode: String,
}

impl EmulatedLabel {
    pub fn svg(&self, shop: &str) -> String {
        let EmulatedLabel { item, quantity, packed, barcode, .. } = self;
        picture::svg(&PrintedLabel {
            item,
            quantity: *quantity,
            packed_on: packed.date(),
            barcode,
            shop,
            wording: &picture::METRIC_WORDING,
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotWeighed {
    #[error("the scale has no PLU {plu}")]
    NoPlu { plu: u32 },
    #[error("there is no tape")]
    NoPaper,
    #[error("the quantity, the sum or the goods code does not fit the barcode")]
    Quantity,
    #[error("the barcode is set to a layout that is not simulated")]
    Layout,
}

#[derive(Debug)]
pub(crate) struct EmulatedScaleState {
    pub(crate) settings: LabelScaleSettings,
    pub(crate) fault: InjectedFault,
    /// Somebody is in the menu.
    pub(crate) is_busy: bool,
    /// The article that is being weighed: it cannot be changed meanwhile.
    pub(crate) selected: Option<u32>,
    /// Counts requests for the fault `loses`.
    pub(crate) request_count: u32,
    /// The real time, set before each use, for the scale's clock and for slow operations.
    pub(crate) now: NaiveDateTime,
    pub(crate) instant: Instant,
    clock_offset: TimeDelta,
    /// What lies on the platform, in grams.
    pub(crate) grams: i16,
    pub(crate) totals: BTreeMap<u32, ScaleTotal>,
    pub(crate) hot_keys: BTreeMap<u16, u32>,
    pub(crate) labels: VecDeque<EmulatedLabel>,
    pub(crate) label_number: u32,
    /// The command that was just run has changed the memory.
    pub(crate) committed: bool,
}

impl EmulatedScaleState {
    pub(crate) fn new(settings: LabelScaleSettings) -> EmulatedScaleState {
        EmulatedScaleState {
            settings,
            fault: InjectedFault::None,
            is_busy: false,
            selected: None,
            request_count: 0,
            now: NaiveDateTime::default(),
            instant: Instant::now(),
            clock_offset: TimeDelta::zero(),
            grams: 0,
            totals: BTreeMap::new(),
            hot_keys: BTreeMap::new(),
            labels: VecDeque::new(),
            label_number: 0,
            committed: false,
        }
    }

    pub(crate) fn clock(&self) -> NaiveDateTime {
        self.now + self.clock_offset
    }

    /// `None` if the time is invalid.
    pub(crate) fn set_time(&mut self, [hour, minute, second]: [u8; 3]) -> Option<()> {
        let time = self.clock().date().and_hms_opt(hour.into(), minute.into(), second.into())?;
        self.clock_offset = time - self.now;
        Some(())
    }

    pub(crate) fn set_date(&mut self, [day, month, year]: [u8; 3]) -> Option<()> {
        let date = NaiveDate::from_ymd_opt(2000 + i32::from(year), month.into(), day.into())?;
        self.clock_offset = date.and_time(self.clock().time()) - self.now;
        Some(())
    }

    /// Print the label of an article that was weighed or counted, and add it to the totals.
    pub(crate) fn print(
        &mut self,
        item: ScaleItem,
        quantity: Quantity,
        value: BarcodeValue,
    ) -> Result<EmulatedLabel, NotWeighed> {
        if self.fault == InjectedFault::PaperOut {
            return Err(NotWeighed::NoPaper);
        }
        let barcode = picture::barcode(&item, quantity, value).ok_or(NotWeighed::Quantity)?;
        let sum = line_amount(item.price, quantity);
        let packed = self.clock();
        self.label_number += 1;
        let total = self.totals.entry(item.plu).or_insert(ScaleTotal {
            plu: item.plu,
            quantity: Quantity::ZERO,
            sum: Some(Money::ZERO),
            labels: 0,
        });
        total.quantity = total.quantity + quantity;
        total.sum = total.sum.map(|before| before + sum);
        total.labels += 1;
        let sell_by = picture::sell_by(&item, packed.date());
        let label = EmulatedLabel { number: self.label_number, item, quantity, sum, packed, sell_by, barcode };
        if self.labels.len() == LABELS_MAX {
            self.labels.pop_front();
        }
        self.labels.push_back(label.clone());
        Ok(label)
    }
}
