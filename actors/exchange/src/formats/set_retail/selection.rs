//! Which documents an ERP asks for, in a `reports.request` file or in a SOAP call.

use std::io::Read;
use std::str::FromStr;

use anyhow::{Context, bail, ensure};
use chrono::{DateTime, Days, FixedOffset, NaiveDateTime, NaiveTime};
use messages::v1::document::Document;
use sheets::excerpt;

use super::{END_OF_DAY, SetRetail, local_time};
use crate::batch::ExportPeriod;
use crate::values;
use crate::xml::Element;

const REQUEST_BYTES_MAX: u64 = 64 << 10;
/// Shops or tills in one request.
const LIST_MAX: usize = 10_000;
/// How far a document's date may be from its business day, allowing for night shifts and time zones.
const DAY_MARGIN: Days = Days::new(2);

/// Narrows an [`ExportPeriod`].
#[derive(Debug, Default, PartialEq)]
pub(super) struct DocumentFilter {
    shift: Option<u32>,
    receipt: Option<u64>,
    between: Option<(ZonedTime, ZonedTime)>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct ZonedTime {
    time: NaiveDateTime,
    /// Without a zone the time is local to each store.
    zone: Option<FixedOffset>,
}

impl ZonedTime {
    /// A date alone gets `default_time`.
    fn read(call: &Element, name: &str, default_time: NaiveTime) -> anyhow::Result<ZonedTime> {
        let text = call.text_of(name).with_context(|| format!("{name} is missing"))?;
        let time =
            local_time(text, default_time).with_context(|| format!("{name} must be a date such as 2026-03-14"))?;
        Ok(ZonedTime { time, zone: DateTime::parse_from_rfc3339(text).ok().map(|at| *at.offset()) })
    }
}

impl DocumentFilter {
    pub(super) fn takes(&self, document: &Document) -> bool {
        let (shift, receipt, at) = match document {
            Document::ReceiptClosed(receipt) => (receipt.shift, Some(receipt.sequence), receipt.at),
            Document::ReceiptCancelled(cancelled) => {
                (cancelled.receipt.shift, Some(cancelled.receipt.sequence), cancelled.receipt.at)
            }
            Document::CashMoved(moved) => (moved.shift, None, moved.at),
            Document::ShiftClosed(closed) => (closed.totals.shift, None, closed.at),
            _ => return false,
        };
        let seen_from = |moment: ZonedTime| moment.zone.map_or(at, |zone| at.with_timezone(&zone)).naive_local();
        self.shift.is_none_or(|wanted| wanted == shift)
            && (self.receipt.is_none() || self.receipt == receipt)
            && self.between.is_none_or(|(from, to)| from.time <= seen_from(from) && seen_from(to) <= to.time)
    }
}

impl SetRetail {
    pub(super) fn read_call(&self, call: &Element) -> anyhow::Result<(ExportPeriod, DocumentFilter)> {
        let mut filter = DocumentFilter::default();
        let mut period = if call.name.ends_with("ByPeriod") {
            let from = ZonedTime::read(call, "fromDate", NaiveTime::MIN)?;
            let to = ZonedTime::read(call, "toDate", END_OF_DAY)?;
            ensure!(from.time.date() <= to.time.date(), "toDate is before fromDate");
            filter.between = Some((from, to));
            ExportPeriod::days(from.time.date() - DAY_MARGIN, to.time.date() + DAY_MARGIN)
        } else {
            let day = ZonedTime::read(call, "dateOperDay", NaiveTime::MIN)?.time.date();
            ExportPeriod::days(day, day)
        };

        period.stores.extend(call.text_of("shopNumber").map(|shop| self.store_of(shop)));
        period.tills.extend(number_in::<u32>(call, "cashNumber")?);
        filter.shift = number_in(call, "shiftNumber")?;
        filter.receipt = number_in(call, "purchaseNumber")?;
        Ok((period, filter))
    }

    /// `None` while the file is empty: the ERP has only just created it.
    pub(super) fn read_request(&self, file: impl Read) -> anyhow::Result<Option<ExportPeriod>> {
        let text = std::io::read_to_string(file.take(REQUEST_BYTES_MAX))?;
        ensure!((text.len() as u64) < REQUEST_BYTES_MAX, "the request is larger than {} KB", REQUEST_BYTES_MAX >> 10);
        if text.is_empty() {
            return Ok(None);
        }

        let mut days = None;
        let mut stores = Vec::new();
        let mut tills = Vec::new();
        for line in text.trim_start_matches('\u{feff}').lines() {
            let (key, value) = line.split_once(':').unwrap_or((line, ""));
            match key.trim() {
                "date" | "dateRange" => {
                    let (from, to) = value.split_once('-').unwrap_or((value, value));
                    days = values::date(from).zip(values::date(to)).filter(|(from, to)| from <= to);
                }
                "shop" | "shopsRange" => {
                    stores = expand_ranges(value)?.iter().map(|shop| self.store_of(shop)).collect()
                }
                "cash" | "cashesRange" => {
                    tills = expand_ranges(value)?.iter().map(|till| number(key, till)).collect::<Result<_, _>>()?;
                }
                "report" | "" => {}
                other => bail!("unknown key \"{}\"", excerpt(other)),
            }
        }
        let (from, to) = days.context("the request needs a line such as \"dateRange: 01.03.2026-14.03.2026\"")?;
        Ok(Some(ExportPeriod { from, to, stores, tills }))
    }
}

/// Reads "1,4-6" as 1, 4, 5 and 6.
fn expand_ranges(text: &str) -> anyhow::Result<Vec<String>> {
    let mut items = Vec::new();
    for part in text.split(',').map(str::trim).filter(|part| !part.is_empty()) {
        match part.split_once('-').map(|(first, last)| (first.trim().parse::<u32>(), last.trim().parse())) {
            Some((Ok(first), Ok(last))) if first <= last => {
                items.extend((first..=last).take(LIST_MAX + 1).map(|number| number.to_string()));
            }
            _ => items.push(part.to_owned()),
        }
        ensure!(items.len() <= LIST_MAX, "the request names more than {LIST_MAX} shops or tills");
    }
    Ok(items)
}

fn number_in<T: FromStr>(call: &Element, name: &str) -> anyhow::Result<Option<T>> {
    call.text_of(name).map(|text| number(name, text)).transpose()
}

fn number<T: FromStr>(name: &str, text: &str) -> anyhow::Result<T> {
    text.parse().ok().with_context(|| format!("{name}: \"{}\" is not a number", excerpt(text)))
}
