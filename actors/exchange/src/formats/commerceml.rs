//! CommerceML 2, the format of 1C: goods and offers come in, receipts go out as documents.

use std::fs::File;
use std::io::Write;
use std::path::Path;

use domain::receipt::ReceiptKind;
use messages::v1::document::Document;
use messages::v1::receipt::Receipt;
use serde::Deserialize;
use uuid::Uuid;

use crate::amounts::CurrencyCode;
use crate::batch::ExportBatch;
use crate::format::{ExchangeFormat, FormatDefinition, FormatSink, IncomingKind, from_options};

mod barcodes;
mod price_types;
mod prices;
mod read;
mod site;
mod stock;
mod units;
mod uploads;
mod write;

pub use stock::stock_documents;

pub const KIND: FormatDefinition =
    FormatDefinition { name: "commerceml", make: from_options::<CommerceMl>, routes: site::routes };

const STREAM: &str = "documents";
const ROOT: &str = "КоммерческаяИнформация";

#[derive(Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct CommerceMl {
    /// Documents name this currency. Prices in another one are skipped.
    currency: CurrencyCode,
    /// The name or id of the price type at which tills sell.
    price_type: Option<String>,
    /// Overrides what the price type says.
    prices_include_vat: Option<bool>,
    /// A full package of offers removes the items that it lacks. Not the default: 1C marks each portion as full.
    remove_missing: bool,
    /// Write sales as orders, and no returns: the built-in exchange of 1C refuses a file that has anything else.
    sales_as_orders: bool,
}

impl Default for CommerceMl {
    fn default() -> CommerceMl {
        let currency = CurrencyCode("RUB".to_owned());
        CommerceMl {
            currency,
            price_type: None,
            prices_include_vat: None,
            remove_missing: false,
            sales_as_orders: false,
        }
    }
}

impl CommerceMl {
    fn sends(&self, receipt: &Receipt) -> bool {
        let sells_goods = receipt.kind == ReceiptKind::Sale && receipt.unsold_takings().is_zero();
        sells_goods || !self.sales_as_orders
    }
}

impl ExchangeFormat for CommerceMl {
    fn read(&self, input: File, sink: &mut dyn FormatSink) -> anyhow::Result<()> {
        read::catalogue(self, input, sink)
    }

    fn stream(&self, document: &Document) -> Option<&'static str> {
        let Document::ReceiptClosed(receipt) = document else { return None };
        self.sends(receipt).then_some(STREAM)
    }

    fn streams(&self) -> &'static [&'static str] {
        &[STREAM]
    }

    fn write(&self, batch: &ExportBatch, out: &mut dyn Write) -> anyhow::Result<()> {
        write::documents(self, batch, out)
    }

    fn file_name(&self, batch: &ExportBatch) -> String {
        format!("documents-{}.xml", batch.label())
    }

    fn content_type(&self) -> &'static str {
        "application/xml; charset=utf-8"
    }

    fn incoming(&self, file: &Path) -> anyhow::Result<IncomingKind> {
        Ok(if has_extension(file, "xml") { IncomingKind::Data } else { IncomingKind::Ignored })
    }
}

fn has_extension(file: impl AsRef<Path>, wanted: &str) -> bool {
    file.as_ref().extension().is_some_and(|extension| extension.eq_ignore_ascii_case(wanted))
}

/// The digits of a GUID as 1C writes it. Other spellings could not be restored by [`id_of`].
fn guid_digits(id: &str) -> Option<String> {
    Uuid::parse_str(id).ok().filter(|guid| guid.to_string() == id).map(|guid| guid.simple().to_string())
}

/// The item code of `PRODUCT#VARIANT`. Two GUIDs fit into a code only without their punctuation.
fn variant_code(product: &str, variant: &str) -> String {
    match guid_digits(product).zip(guid_digits(variant)) {
        Some((product, variant)) => product + &variant,
        None => format!("{product}#{variant}"),
    }
}

/// The id by which 1C knows an item.
fn id_of(code: &str) -> String {
    let guid = |digits: &str| Uuid::parse_str(digits).ok().filter(|guid| guid.simple().to_string() == digits);
    match code.split_at_checked(32).and_then(|(product, variant)| guid(product).zip(guid(variant))) {
        Some((product, variant)) => format!("{product}#{variant}"),
        None => code.to_owned(),
    }
}
