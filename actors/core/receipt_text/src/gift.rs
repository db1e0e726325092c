//! A gift receipt has the goods of a sale without their prices, and the code by which a till finds the sale.

use messages::v1::receipt::Receipt;
use messages::v1::settings::ReceiptText;
use messages::v1::till::Slip;

use super::PrintContext;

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
