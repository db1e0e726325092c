//! Checks that a document must pass before it may change a total.
//!
//! Only sums are checked. Prices, discounts and tax are the till's responsibility, and a newer till may apply rules
//! that this node does not know.

use std::collections::BTreeMap;

use domain::limits::LINES_MAX;
use domain::money::Money;
use domain::tax::{self, LineTax, TAXES_MAX};
use domain::validation::is_plain;
use domain::vat::VatRate;
use link::document::Origin;
use messages::v1::receipt::{Receipt, ReceiptLine};

/// The largest amount of one receipt or line, in minor units. No sale reaches ten billion, and a sum of millions of
/// such amounts still fits into 64 bits.
const AMOUNT_MINOR_MAX: i64 = 1_000_000_000_000;
/// The largest quantity of a line, in thousandths.
const QUANTITY_THOUSANDTHS_MAX: i64 = 1_000_000_000_000;

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum InvalidDocument {
    #[error("it says it was made at {claimed}, but it came from {actual}")]
    Place { claimed: String, actual: String },
    #[error("it has {lines} lines, more than the {LINES_MAX} that a receipt may have")]
    TooLong { lines: usize },
    #[error("{what} is {amount}, which is below zero or larger than any sale")]
    OutOfRange { what: String, amount: String },
    #[error("its lines make {lines}, its total says {total}")]
    Total { lines: Money, total: Money },
    #[error("its tenders less the change make {tenders}, its total says {total}")]
    Tenders { tenders: Money, total: Money },
    #[error("the VAT of its lines at rate {rate} makes {lines}, its VAT says {vat}")]
    Vat { rate: VatRate, lines: Money, vat: Money },
    #[error("the taxes of line {line} make {taxes}, its VAT says {vat}")]
    Taxes { line: u32, taxes: Money, vat: Money },
    #[error("line {line} has more than {TAXES_MAX} taxes, or one whose name is not a short line of text")]
    TaxList { line: u32 },
    #[error("receipt {uid} is here already under another number")]
    NumberChanged { uid: String },
    #[error("number {sequence} of {place} is taken by another receipt, {uid}")]
    NumberTaken { sequence: u64, place: String, uid: String },
}

pub(crate) fn place(store: &str, till: u32, origin: &Origin) -> Result<(), InvalidDocument> {
    if store == origin.store.as_str() && till == origin.till.0 {
        return Ok(());
    }
    Err(InvalidDocument::Place {
        claimed: format!("{store}/{till}"),
        actual: format!("{}/{}", origin.store, origin.till),
    })
}

fn in_range(what: impl Fn() -> String, amount: Money) -> Result<i64, InvalidDocument> {
    if (0..=AMOUNT_MINOR_MAX).contains(&amount.minor()) {
        Ok(amount.minor())
    } else {
        Err(InvalidDocument::OutOfRange { what: what(), amount: amount.to_string() })
    }
}

/// Range checks on every value that will be summed. They apply to cancelled receipts too.
pub(crate) fn bounds(receipt: &Receipt) -> Result<(), InvalidDocument> {
    if receipt.lines.len() > LINES_MAX {
        return Err(InvalidDocument::TooLong { lines: receipt.lines.len() });
    }
    for line in &receipt.lines {
        in_range(|| format!("the amount of line {}", line.line), line.amount)?;
        in_range(|| format!("the VAT of line {}", line.line), line.vat)?;
        tax_bounds(line)?;
        if !(0..=QUANTITY_THOUSANDTHS_MAX).contains(&line.quantity.thousandths()) {
            return Err(InvalidDocument::OutOfRange {
                what: format!("the quantity of line {}", line.line),
                amount: line.quantity.to_string(),
            });
        }
    }
    for reduction in &receipt.reductions {
        in_range(|| format!("the voided part of line {}", reduction.line), reduction.amount)?;
    }
    for tender in &receipt.tenders {
        in_range(|| "a tender".to_owned(), tender.amount)?;
    }
    for sum in &receipt.vat {
        in_range(|| format!("the VAT at rate {}", sum.rate), sum.amount)?;
    }
    in_range(|| "the change".to_owned(), receipt.change)?;
    in_range(|| "the rounding".to_owned(), receipt.rounding.abs())?;
    in_range(|| "the total".to_owned(), receipt.total)?;
    Ok(())
}

fn tax_bounds(line: &ReceiptLine) -> Result<(), InvalidDocument> {
    let is_named_well = |tax: &LineTax| tax.name.is_empty() || is_plain(&tax.name, tax::NAME_CHARS_MAX);
    if line.taxes.len() > TAXES_MAX || !line.taxes.iter().all(is_named_well) {
        return Err(InvalidDocument::TaxList { line: line.line });
    }
    for amount in line.taxes.iter().flat_map(|tax| [tax.amount, tax.waived]) {
        in_range(|| format!("a tax of line {}", line.line), amount)?;
    }
    for off in &line.off {
        in_range(
            || format!("a discount of line {}", line.line),
            Money::from_minor(off.amount.minor().saturating_abs()),
        )?;
    }
    Ok(())
}

/// Check that a closed receipt adds up. It must have passed [`bounds`].
pub(crate) fn sums(receipt: &Receipt) -> Result<(), InvalidDocument> {
    let total = receipt.total;
    let lines: Money = receipt.lines.iter().filter(|line| !line.voided).map(|line| line.amount).sum();
    // Rounding is already included in the lines.
    if lines != total {
        return Err(InvalidDocument::Total { lines, total });
    }

    let tendered: Money = receipt.tenders.iter().map(|tender| tender.amount).sum();
    let tenders = tendered - receipt.change;
    if tenders != total {
        return Err(InvalidDocument::Tenders { tenders, total });
    }
    vat_sums(receipt)
}

/// The VAT at one rate, as the lines add up and as the receipt states it.
#[derive(Default)]
struct VatAtRate {
    of_lines: Money,
    stated: Money,
    line_count: i64,
}

fn vat_sums(receipt: &Receipt) -> Result<(), InvalidDocument> {
    let mut rates: BTreeMap<VatRate, VatAtRate> = BTreeMap::new();
    for line in receipt.lines.iter().filter(|line| !line.voided) {
        let taxes: Money = line.taxes.iter().map(|tax| tax.amount).sum();
        if !line.taxes.is_empty() && taxes != line.vat {
            return Err(InvalidDocument::Taxes { line: line.line, taxes, vat: line.vat });
        }
        let rate = rates.entry(line.vat_rate).or_default();
        rate.of_lines += line.vat;
        rate.line_count += 1;
    }
    for sum in &receipt.vat {
        rates.entry(sum.rate).or_default().stated += sum.amount;
    }

    for (rate, VatAtRate { of_lines, stated, line_count }) in rates {
        // VAT may be rounded per rate instead of per line, which differs by at most half a minor unit per line.
        if (of_lines - stated).abs().minor() > (line_count + 1) / 2 {
            return Err(InvalidDocument::Vat { rate, lines: of_lines, vat: stated });
        }
    }
    Ok(())
}
