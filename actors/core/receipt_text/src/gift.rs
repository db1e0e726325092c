//! Slips that a customer brings back later: gift receipts and vouchers.

use chrono::NaiveDate;
use domain::ids::StoreId;
use domain::money::Money;
use messages::v1::receipt::Receipt;
use messages::v1::settings::ReceiptText;
use messages::v1::till::Slip;

use super::PrintContext;

/// It has the goods of a sale without their prices, and the code by which a till finds the sale.
pub fn gift_slip(settings: &ReceiptText, sale: &Receipt, paper: &PrintContext) -> Slip {
    let l10n = paper.localizer(settings);
    let number = format!("{}/{}-{}", sale.store, sale.till, sale.sequence);
    let alone = |text: &str| (text.to_owned(), String::new());
    let mut rows = vec![
        alone(&paper.business_name(&sale.store)),
        (l10n.tr("gift-receipt").to_owned(), number.clone()),
        alone(&l10n.date(sale.at.date_naive())),
        alone(""),
    ];
    rows.extend(paper.training.then(|| alone(l10n.tr("training"))));
    let goods = sale.lines.iter().filter(|line| !line.voided && !line.load && !line.is_packaging_deposit());
    rows.extend(goods.map(|line| (line.name_with_serial(), l10n.quantity(line.quantity, line.unit))));
    rows.extend([alone(""), alone(l10n.tr("gift-receipt-note"))]);
    Slip { rows, code: number }
}

/// It is a gift card on paper.
pub struct Voucher<'a> {
    pub store: &'a StoreId,
    pub title: &'a str,
    pub amount: Money,
    pub number: &'a str,
    pub valid_until: Option<NaiveDate>,
}

pub fn voucher_slip(settings: &ReceiptText, voucher: &Voucher<'_>, paper: &PrintContext) -> Slip {
    let l10n = paper.localizer(settings);
    let alone = |text: &str| (text.to_owned(), String::new());
    let mut rows = vec![alone(&paper.business_name(voucher.store))];
    rows.extend(paper.training.then(|| alone(l10n.tr("training"))));
    rows.push((voucher.title.to_owned(), paper.with_currency(l10n, voucher.amount)));
    rows.extend(voucher.valid_until.map(|day| (l10n.tr("order-valid-until").to_owned(), l10n.date(day))));
    rows.push(alone(voucher.number));
    Slip { rows, code: voucher.number.to_owned() }
}
