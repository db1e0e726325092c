//! The text of a receipt on paper, from a template of the shop or the built-in one of its language.
//!
//! Modules: `template` parses a template, `fields` defines its fields, `writing` renders it for one receipt, `layout`
//! fits the lines to the paper, `words` has what depends on the language and the country. `reports` draws shift
//! reports and cash slips, `orders` the slip of a customer's order, `example` a receipt for previews and test
//! prints.
//!
//! Invariants:
//! - RT-1 No line is wider than the paper, whatever the names, the sums and the template are.
//! - RT-2 Every slip of a copy or a training receipt begins and ends with a banner, whatever the template says.
//! - RT-3 A receipt is always printed: a template that cannot be read is replaced by the built-in one.
//! - RT-4 The numbers of an emulated or test fiscal storage are never printed, and such a receipt says that it is not
//!   a fiscal one, whatever the template says.

use messages::v1::document::ShiftClosed;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::atomic::{AtomicU64, Ordering};

use devices::printer::{Charset, PrintLine};
use domain::country::{Country, Currency, PaperRules};
use domain::ids::TillAddress;
use domain::money::Money;
use messages::v1::business::{Directory, StoreProfile};
use messages::v1::receipt::Receipt;
use messages::v1::settings::ReceiptText;

pub use example::example;
pub use example::example_at;
use fields::SlipData;
pub use gift::{Voucher, gift_slip, voucher_slip};
use layout::{SlipLayout, Style};
pub use orders::{MoneyLine, order_slip};
pub use reports::{ShiftReport, cash_slip, open_checks_slip, shift_report};
pub use template::{Problem, TemplateError};
use words::SlipLocalizer;

mod example;
mod fields;
mod gift;
mod heading;
mod law;
mod layout;
mod orders;
mod reports;
mod template;
#[cfg(test)]
mod tests;
mod words;
mod writing;

/// The narrowest paper, 57 mm in a large font.
const COLUMNS_MIN: u32 = 24;
/// The widest paper, a report printer's.
const COLUMNS_MAX: u32 = 80;

/// What a printout shows besides the receipt itself.
#[derive(Clone, Debug, Default)]
pub struct PrintContext {
    /// The number of the copy, from 1; `None` for the original.
    pub copy: Option<u32>,
    pub training: bool,
    /// The receipt is an example that was printed to try the printer.
    pub is_test: bool,
    /// The name of the signed-on operator. On a copy this is the person printing, who may not have made the sale.
    pub operator: String,
    /// It is the name of the receipt's customer, if that is known.
    pub customer: String,
    /// `None`: the store is called by its code, and figures are written as usual in the language.
    pub store: Option<StoreProfile>,
    /// `None`: the till is called by its number.
    pub till_name: Option<String>,
    /// The till's own settings name this language.
    pub till_language: Option<&'static str>,
    pub charset: Charset,
}

impl PrintContext {
    /// Makes an original with what the records say about a till and its store.
    pub fn of_till(directory: &Directory, till: &TillAddress) -> PrintContext {
        PrintContext {
            store: Some(directory.profile(&till.store)),
            till_name: directory.till_name(till).map(str::to_owned),
            ..PrintContext::default()
        }
    }

    fn localizer(&self, settings: &ReceiptText) -> SlipLocalizer {
        let store = self.store.as_ref();
        let l10n = SlipLocalizer::of(settings.language_at(store, self.till_language));
        l10n.in_country(store.and_then(|store| store.country))
    }

    fn sheet(&self, settings: &ReceiptText) -> SlipLayout {
        SlipLayout::new(columns(settings), self.charset)
    }

    fn rules(&self) -> Option<&'static PaperRules> {
        Some(&self.store.as_ref()?.country?.papers)
    }

    /// Whether the law of the store's country asks for a fiscal device.
    fn needs_fiscal_device(&self) -> bool {
        let country = self.store.as_ref().and_then(|store| store.country);
        country.is_some_and(|country| country.fiscal_law.requires_device())
    }

    /// Formats an amount with the currency's symbol, or with its letters where the paper cannot show the symbol.
    fn with_currency(&self, l10n: SlipLocalizer, amount: Money) -> String {
        let store = self.store.as_ref();
        let written = store.and_then(|store| Some(money_in(self.charset, amount, store.country?, store.currency?)));
        written.map_or_else(|| l10n.figure(amount), |written| written.replace(' ', "\u{A0}"))
    }
}

/// Formats an amount as its country writes it, for a device that may lack the symbol: "£16.80", or else "GBP 16.80".
pub fn money_in(charset: Charset, amount: Money, country: &Country, currency: &Currency) -> String {
    let printed = charset.as_printed(&currency.symbol);
    let mut symbol = if printed.contains('?') { currency.code.clone() } else { printed };
    if symbol != currency.symbol && country.formats.money.contains("{symbol}{amount}") {
        symbol.push(' ');
    }
    country.formats.money(amount, currency).replace(&currency.symbol, &symbol)
}

fn columns(settings: &ReceiptText) -> usize {
    usize::try_from(settings.columns.clamp(COLUMNS_MIN, COLUMNS_MAX)).expect("a paper has few columns")
}

/// Returns the lines to print. A template that cannot be read is logged once.
pub fn receipt(settings: &ReceiptText, receipt: &Receipt, paper: &PrintContext) -> Vec<PrintLine> {
    let l10n = paper.localizer(settings);
    let template = settings.template.as_deref().and_then(|text| match template::parse(text) {
        Ok(template) => Some(template),
        Err(error) => {
            log_once(text, &error);
            None
        }
    });
    let template = template.unwrap_or_else(|| {
        template::parse(l10n.built_in_template()).expect("the built-in templates can be read: a test reads them all")
    });

    let mut slip = SlipData { receipt, tax: receipt.tax_summary(), settings, paper, l10n, mark_width: None };
    slip.mark_width = slip.widest_mark();
    let is_not_fiscal = slip.fiscal().is_none() && (receipt.fiscal.is_some() || paper.needs_fiscal_device());
    with_banners(writing::write(&template, &slip), settings, paper, is_not_fiscal.then_some("not-fiscal"))
}

/// Returns a receipt's text without logo and barcodes, for a page or a mail. `operator`, `customer` and `copy` are those of
/// [`PrintContext`].
pub fn plain(
    settings: &ReceiptText,
    directory: &Directory,
    closed: &Receipt,
    operator: String,
    customer: String,
    copy: Option<u32>,
) -> Vec<String> {
    let till = TillAddress { store: closed.store.clone(), till: closed.till };
    let paper =
        PrintContext { copy, operator, customer, charset: Charset::Unicode, ..PrintContext::of_till(directory, &till) };
    let mut document = receipt(settings, closed, &paper);
    document.retain(|line| matches!(line, PrintLine::Text { .. }));
    paper.charset.to_text(&document, columns(settings))
}

/// Returns the text of a closed shift's Z report, for a page.
pub fn plain_z_report(
    settings: &ReceiptText,
    directory: &Directory,
    closed: &ShiftClosed,
    operator: String,
) -> Vec<String> {
    let ShiftClosed { store, till, at, totals, .. } = closed;
    let address = TillAddress { store: store.clone(), till: *till };
    let paper = PrintContext { operator, charset: Charset::Unicode, ..PrintContext::of_till(directory, &address) };
    let report = ShiftReport { store, till: *till, at: *at, totals, closing: Some(closed), open_checks: &[] };
    let mut document = shift_report(settings, &report, &paper);
    document.retain(|line| matches!(line, PrintLine::Text { .. }));
    paper.charset.to_text(&document, columns(settings))
}

/// Name of the line that sells points for change.
pub fn change_in_points(language: &str) -> &'static str {
    SlipLocalizer::of(language).tr("change-in-points")
}

/// Names the way to pay by a card that the till has not asked its terminal about.
pub fn card_by_hand(language: &str) -> &'static str {
    SlipLocalizer::of(language).tr("tender-card-by-hand")
}

pub fn copy_mark(language: &str) -> String {
    SlipLocalizer::of(language).tr("copy").to_owned()
}

/// Can receipts be printed with this template?
pub fn check(template: &str) -> Result<(), TemplateError> {
    template::parse(template).map(|_| ())
}

/// Returns the template for a shop that has none of its own. Unknown languages fall back to English.
pub fn built_in(language: &str) -> &'static str {
    SlipLocalizer::of(language).built_in_template()
}

/// Puts the banners around each slip between cuts. `warning` is left out where another banner says more.
fn with_banners(
    document: Vec<PrintLine>,
    settings: &ReceiptText,
    paper: &PrintContext,
    warning: Option<&'static str>,
) -> Vec<PrintLine> {
    let l10n = paper.localizer(settings);
    let large = Style { centre: true, bold: true, double: true };
    let small = Style { double: false, ..large };
    let lay_out = |text: &str, style| {
        let mut sheet = paper.sheet(settings);
        sheet.text(text, 0, style);
        sheet.lines
    };
    let copy = paper.copy.map(|copy| lay_out(&format!("{} {copy}", l10n.tr("copy")), large)).unwrap_or_default();
    let unreal = if paper.is_test { Some("test") } else { paper.training.then_some("training") };
    let banner = match unreal {
        Some(word) => [lay_out(l10n.tr(word), large), lay_out(l10n.tr("no-receipt"), small)].concat(),
        None => warning.map(|warning| lay_out(l10n.tr(warning), small)).unwrap_or_default(),
    };
    if copy.is_empty() && banner.is_empty() {
        return document;
    }

    let mut out = Vec::with_capacity(document.len());
    for piece in document.split_inclusive(|line| *line == PrintLine::Cut) {
        let text = piece.strip_suffix(&[PrintLine::Cut]).unwrap_or(piece);
        let cut = &piece[text.len()..];
        if !text.is_empty() {
            for part in [&copy[..], &banner, text, &banner, &copy] {
                out.extend_from_slice(part);
            }
        }
        out.extend_from_slice(cut);
    }
    out
}

/// A shop prints hundreds of receipts a day with the same template, so its error is logged only once.
fn log_once(template: &str, error: &TemplateError) {
    static LOGGED: AtomicU64 = AtomicU64::new(0);
    let mut hasher = DefaultHasher::new();
    template.hash(&mut hasher);
    let template = hasher.finish();
    if LOGGED.swap(template, Ordering::Relaxed) != template {
        tracing::error!(%error, "invalid receipt template: using the built-in one");
    }
}
