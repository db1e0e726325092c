//! Works out what a file's figures mean where its headings leave VAT open.

use domain::money::Money;
use domain::stock::document::DocumentLine;
use domain::vat::VatRate;

use super::layout::{InvoiceLayout, MoneyColumn};

/// Returns whether what was read as the line's rate is really the amount of VAT at the catalogue's rate.
pub(super) fn is_amount_read_as_rate(line: &DocumentLine, catalogue_rate: VatRate) -> bool {
    let Some(hundredths) = line.vat.and_then(VatRate::hundredths) else { return false };
    if hundredths == 0 || line.vat == Some(catalogue_rate) {
        return false;
    }

    let amount = Money::from_minor(i64::from(hundredths));
    let sum = line.invoiced.unwrap_or_else(|| line.amount());
    is_within_rounding(catalogue_rate.added_to(sum), amount)
        || is_within_rounding(catalogue_rate.contained_in(sum), amount)
}

/// Returns the line's sum without VAT. It goes by the file's sum if it can, and otherwise by the price.
pub(super) fn net_sum(layout: &InvoiceLayout, line: &DocumentLine) -> Option<Money> {
    let rate = line.vat.unwrap_or(VatRate::None);
    let sum_by_price = line.price.is_some().then(|| line.amount());

    if let Some(sum) = line.invoiced {
        // A bare "Total" beside a price without VAT may have the VAT in it.
        let has_vat_on_top =
            sum_by_price.is_some_and(|net| net != sum && is_within_rounding(net + rate.added_to(net), sum));
        if !has_vat_on_top {
            return Some(without_vat(sum, layout.sum, rate));
        }
    }
    sum_by_price.map(|sum| without_vat(sum, layout.price, rate))
}

fn without_vat(sum: Money, source: Option<MoneyColumn>, rate: VatRate) -> Money {
    let includes_vat = source.is_some_and(|column| column.includes_vat);
    if includes_vat { sum - rate.contained_in(sum) } else { sum }
}

fn is_within_rounding(computed: Money, stated: Money) -> bool {
    (computed - stated).minor().abs() <= 1
}
