//! Set Retail 10 XML, by files and by SOAP. OpenStore plays the Set Retail server; the partner is its ERP.

mod catalogue;
mod endpoints;
mod push;
mod reports;
mod selection;

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Write;
use std::path::Path;
use std::sync::Arc;

use anyhow::{bail, ensure};
use chrono::{NaiveDate, NaiveDateTime, NaiveTime};
use domain::ids::StoreId;
use domain::tender::TenderKind;
use futures_util::future::LocalBoxFuture;
use messages::v1::document::Document;
use serde::Deserialize;

use crate::batch::ExportBatch;
use crate::format::{ExchangeFormat, FormatDefinition, FormatOptions, FormatSink, IncomingKind};
use crate::partner::Partner;

pub const KIND: FormatDefinition = FormatDefinition { name: "set-retail", make, routes: endpoints::routes };

/// The names of one kind of report.
#[derive(Clone, Copy, Debug)]
struct ReportNames {
    stream: &'static str,
    root: &'static str,
    file: &'static str,
    /// The names of SOAP operations contain this.
    title: &'static str,
}

const PURCHASES: ReportNames =
    ReportNames { stream: "purchases", root: "purchases", file: "purchases", title: "Purchases" };
const CASH_IN: ReportNames =
    ReportNames { stream: "introductions", root: "introductions", file: "cash_in", title: "Introductions" };
const CASH_OUT: ReportNames =
    ReportNames { stream: "withdrawals", root: "withdrawals", file: "cash_out", title: "Withdrawals" };
const Z_REPORTS: ReportNames = ReportNames { stream: "zreports", root: "reports", file: "zreports", title: "ZReports" };
const REPORTS: [ReportNames; 4] = [PURCHASES, CASH_IN, CASH_OUT, Z_REPORTS];
/// Z reports go last: an ERP checks them against the receipts that it has.
pub(crate) const STREAMS: &[&str] = &[PURCHASES.stream, CASH_IN.stream, CASH_OUT.stream, Z_REPORTS.stream];

impl ReportNames {
    fn of(batch: &ExportBatch) -> ReportNames {
        REPORTS.into_iter().find(|report| report.stream == batch.stream).unwrap_or(PURCHASES)
    }
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct SetRetail {
    /// The ERP's shop numbers by store code. Other stores go by their codes.
    shops: BTreeMap<String, u32>,
    /// The shop whose prices are imported.
    price_shop: Option<u32>,
    /// The streams to export; `None`: all.
    reports: Option<Vec<String>>,
    /// Off by default: an ERP that ignores `status` would book cancelled receipts as sales.
    cancelled: bool,
    /// Replaces the usual `typeClass`.
    tenders: BTreeMap<TenderKind, String>,
    /// The taxpayer number.
    inn: Option<String>,
}

fn make(options: FormatOptions) -> anyhow::Result<Arc<dyn ExchangeFormat>> {
    let format: SetRetail = serde_json::from_value(options.into())?;
    for report in format.reports.iter().flatten() {
        ensure!(STREAMS.contains(&report.as_str()), "unknown report \"{report}\", expected {}", STREAMS.join(", "));
    }
    let mut stores = BTreeMap::new();
    for (store, number) in &format.shops {
        if let Some(other) = stores.insert(number, store) {
            bail!("stores {other} and {store} have the same shop number {number}");
        }
    }
    Ok(Arc::new(format))
}

impl SetRetail {
    fn shop_of(&self, store: &StoreId) -> String {
        self.shops.get(store.as_str()).map_or_else(|| store.to_string(), u32::to_string)
    }

    fn store_of(&self, shop: &str) -> String {
        let number = shop.parse().ok();
        self.shops.iter().find(|(_, known)| Some(**known) == number).map_or(shop, |(store, _)| store).to_owned()
    }
}

impl ExchangeFormat for SetRetail {
    fn read(&self, input: File, sink: &mut dyn FormatSink) -> anyhow::Result<()> {
        catalogue::read(input, self.price_shop, sink)
    }

    fn stream(&self, document: &Document) -> Option<&'static str> {
        let ReportNames { stream, .. } = match document {
            Document::ReceiptClosed(_) => PURCHASES,
            Document::ReceiptCancelled(_) if self.cancelled => PURCHASES,
            Document::CashMoved(moved) if moved.amount.is_negative() => CASH_OUT,
            Document::CashMoved(_) => CASH_IN,
            Document::ShiftClosed(_) => Z_REPORTS,
            _ => return None,
        };
        self.reports.as_ref().is_none_or(|wanted| wanted.iter().any(|name| name == stream)).then_some(stream)
    }

    fn streams(&self) -> &'static [&'static str] {
        STREAMS
    }

    fn write(&self, batch: &ExportBatch, out: &mut dyn Write) -> anyhow::Result<()> {
        self.write_report(batch, &selection::DocumentFilter::default(), out)
    }

    fn file_name(&self, batch: &ExportBatch) -> String {
        format!("{}-{}.xml", ReportNames::of(batch).file, batch.label())
    }

    fn content_type(&self) -> &'static str {
        "application/xml"
    }

    fn inboxes(&self) -> &'static [&'static str] {
        &["", "products/source", "cards/source", "reports/source"]
    }

    fn incoming(&self, file: &Path) -> anyhow::Result<IncomingKind> {
        let name = file.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
        if name == "reports.request" {
            return Ok(self.read_request(File::open(file)?)?.map_or(IncomingKind::Ignored, IncomingKind::Resend));
        }
        let is_ours = REPORTS.iter().any(|report| name.starts_with(report.file));
        Ok(if name.ends_with(".xml") && !is_ours { IncomingKind::Data } else { IncomingKind::Ignored })
    }

    fn deliver<'a>(
        &'a self,
        partner: &'a Partner,
        url: &'a str,
        batch: &'a ExportBatch,
    ) -> LocalBoxFuture<'a, anyhow::Result<String>> {
        Box::pin(push::deliver(partner, url, batch))
    }
}

const END_OF_DAY: NaiveTime = NaiveTime::from_hms_nano_opt(23, 59, 59, 999_999_999).expect("a time of day");

/// An XML date or time without its zone. A date alone gets `time`.
fn local_time(text: &str, time: NaiveTime) -> Option<NaiveDateTime> {
    let (day, rest) = text.split_at_checked("yyyy-mm-dd".len())?;
    let time = match rest.split(['Z', '+', '-']).next()? {
        "" => time,
        suffix => suffix.strip_prefix(['T', ' '])?.parse().ok()?,
    };
    Some(day.parse::<NaiveDate>().ok()?.and_time(time))
}
