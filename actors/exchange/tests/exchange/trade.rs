//! One seeded day of three tills, with everything that makes an export hard. All sums come from the rules of `domain`.

mod till;

use chrono::NaiveDate;
use domain::ids::ItemCode;
use domain::money::Money;
use domain::quantity::{Quantity, Unit};
use domain::receipt::account::AccountLoad;
use domain::receipt::{
    Discount, DiscountBy, LineSource, LineTraits, NewLine, PriceVat, ReceiptInput, ReceiptKind, UnitMark,
};
use domain::rounding::RoundingDirection;
use domain::tax::{ExemptBy, Exemption, LineTax};
use domain::tender::{TenderKind, Wallet};
use messages::v1::document::{CashKind, Document};
use messages::v1::receipt::Receipt;

use till::Till;

pub(crate) const DAY: NaiveDate = NaiveDate::from_ymd_opt(2026, 3, 14).expect("a date");
pub(crate) const CUSTOMER_CARD: &str = "7700000000017";
pub(crate) const GIFT_CARD: &str = "8800000000013";

/// Code, name, price, VAT rate, unit.
const GOODS: [(&str, &str, &str, &str, Unit); 9] = [
    ("1001", "Молоко «Ласка» 3,2%", "89.90", "10", Unit::Piece),
    ("1002", "Fish & Chips <large>; \"to go\"", "45.53", "22", Unit::Piece),
    ("00042", "Сир м'який, ґатунок №1", "749.99", "20", Unit::Kilogram),
    ("85123A", "Screw 3×16 ]]> zinc", "0.035", "22", Unit::Piece),
    ("1005", "=SUM(A1) Crème brûlée 🍮 寿司", "120.07", "8.5", Unit::Piece),
    ("1006", "Tab\there,\r\nnext line \\ | $$$", "17.31", "0", Unit::Piece),
    ("1007", "Newspaper", "35.00", "none", Unit::Piece),
    ("1008", "Bananas", "129.459", "10", Unit::Kilogram),
    ("A-9/b", "Tea", "210.49", "22", Unit::Piece),
];

/// Till by till, in the order in which they happened: 50 closed receipts, 3 cancelled ones, cash and shifts.
pub(crate) fn documents() -> Vec<Document> {
    let tills = [
        (Till::new("12", 1, PriceVat::Included, RoundingDirection::Down), 4),
        (Till::new("12", 2, PriceVat::Included, RoundingDirection::Up), 4),
        (Till::new("Main & Co", 1, PriceVat::Added, RoundingDirection::Nearest), 3),
    ];
    let mut seed = Seed(67);
    let mut documents = Vec::new();
    for (mut till, plain_sales) in tills {
        sell_and_return(&mut till, &mut seed);
        till.move_cash(CashKind::Loan, 50_000, "Coins & \"small\" notes");
        sell_with_accounts(&mut till, &mut seed);
        sell_unusually(&mut till, &mut seed);
        for _ in 0..plain_sales {
            till.sell(seed.basket()).pay_cash();
        }
        till.move_cash(CashKind::Pickup, -120_050, "Инкассация");
        till.move_cash(CashKind::PaidOut, -1_999, "Window cleaner");
        documents.extend(till.close_shift());
    }
    documents
}

/// A sale in Montréal with GST and QST on top, its return, and a sale to an exempt buyer.
pub(crate) fn documents_with_named_taxes() -> Vec<Document> {
    let taxes =
        [("GST", "5"), ("QST", "9.975")].map(|(name, rate)| LineTax::new(name.into(), rate.parse().expect("a rate")));
    let vat_rate = "14.975".parse().expect("a rate");
    let goods = NewLine { price: Money::from_minor(10_000).into(), vat_rate, taxes: taxes.into(), ..line(0, 1_000) };
    let mut till = Till::new("12", 1, PriceVat::Added, RoundingDirection::Nearest);
    let sale = till.sell(vec![goods.clone()]).pay(TenderKind::Card);
    till.take_back(&sale, &[(1, 1_000)]).pay(TenderKind::Card);
    let exemption = Exemption { reason: "Band <12>".to_owned(), by: ExemptBy::Cashier, taxes: Vec::new() };
    till.sell(vec![goods]).input(ReceiptInput::Exempt(Some(exemption))).pay(TenderKind::Card);
    till.close_shift()
}

/// The closed receipts of [`documents`].
pub(crate) fn receipts() -> Vec<Receipt> {
    let closed = |document| if let Document::ReceiptClosed(receipt) = document { Some(*receipt) } else { None };
    documents().into_iter().filter_map(closed).collect()
}

fn sell_and_return(till: &mut Till, seed: &mut Seed) {
    let everything = (0..GOODS.len()).map(|index| seed.line(index)).collect();
    let sale = till.sell(everything).input(discount(None, DiscountBy::Percent { hundredths: 750 })).pay_cash();
    till.take_back(&sale, &[(1, 1000), (3, 101), (4, 1000)]).pay_cash();
    till.open(ReceiptKind::Return, None, vec![line(1, 1000)]).pay_cash();

    let sale = till.sell(vec![line(0, 3000), line(1, 1000)]).pay(TenderKind::Card);
    let returned = till.take_back(&sale, &[(1, 2000)]).pay(TenderKind::Exchange);
    till.sell(vec![line(8, 2000)]).tender(TenderKind::Exchange, returned.total).pay_cash();
}

fn sell_with_accounts(till: &mut Till, seed: &mut Seed) {
    let load = AccountLoad::new(Wallet::Gift, GIFT_CARD.to_owned());
    let mut card = NewLine { code: ItemCode("GIFT".to_owned()), name: "Gift card".to_owned(), ..line(6, 1000) };
    card.traits = LineTraits { load: Some(load), no_discount: true, ..LineTraits::default() };
    till.sell(vec![card, seed.line(0)]).pay(TenderKind::Qr);

    till.sell(vec![seed.line(8), seed.line(2)]).tender(TenderKind::Gift, Money::from_minor(3_500));
    till.tender(TenderKind::Card, Money::from_minor(10_001)).pay_cash();

    till.sell(vec![line(0, 3000), seed.line(4)]).input(discount(Some(1), DiscountBy::Amount(Money::from_minor(1_001))));
    let sale = till.burn_points(&[2_000, 1_300]).pay_cash();
    till.take_back(&sale, &[(1, 1000)]).pay_cash();
}

fn sell_unusually(till: &mut Till, seed: &mut Seed) {
    till.sell(vec![seed.line(8), line(0, 5000), seed.line(7)]).input(ReceiptInput::Void { line: 1, quantity: None });
    till.input(ReceiptInput::Void { line: 2, quantity: Some(Quantity::ONE) }).pay(TenderKind::Card);
    till.sell(seed.basket()).cancel();

    // The sum on the label is not price times weight.
    let label = NewLine { amount: Some(Money::from_minor(25_000)), source: LineSource::Label, ..line(2, 333) };
    let mut marked = line(0, 1000);
    let identity = format!("010460123456789321<a&\"{}", seed.below(1000));
    marked.traits.mark = Some(UnitMark { code: format!("{identity}\u{1d}93abcd"), identity, permit: None });
    till.sell(vec![label, marked]).pay(TenderKind::Card);

    let free = discount(Some(1), DiscountBy::Percent { hundredths: 10_000 });
    till.sell(vec![seed.line(5), seed.line(3)]).input(free).pay(TenderKind::Card);
}

fn discount(line: Option<u32>, by: DiscountBy) -> ReceiptInput {
    ReceiptInput::Discount(Discount { line, by, reason: "Damaged; <box>".to_owned() })
}

fn line(index: usize, thousandths: i64) -> NewLine {
    let (code, name, price, vat, unit) = GOODS[index];
    NewLine {
        code: ItemCode(code.to_owned()),
        name: name.to_owned(),
        price: price.parse().expect("a price"),
        quantity: Quantity::from_thousandths(thousandths),
        off: Vec::new(),
        amount: None,
        vat_rate: vat.parse().expect("a rate"),
        vat: None,
        taxes: Vec::new(),
        source: LineSource::Catalogue,
        of_line: None,
        traits: LineTraits { unit, ..LineTraits::default() },
    }
}

/// A linear congruential generator, so that no update of a library changes the day.
struct Seed(u64);

impl Seed {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 33) as usize % limit
    }

    fn line(&mut self, index: usize) -> NewLine {
        let thousandths = if GOODS[index].4.is_piece() { 1000 * (1 + self.below(7)) } else { 150 + self.below(2000) };
        line(index, thousandths as i64)
    }

    fn basket(&mut self) -> Vec<NewLine> {
        let goods: Vec<usize> = (0..2 + self.below(4)).map(|_| self.below(GOODS.len())).collect();
        goods.into_iter().map(|index| self.line(index)).collect()
    }
}

/// What a back-office books for one receipt, in minor units; negated for a return.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Sums {
    pub(crate) total: i64,
    pub(crate) vat: i64,
    /// Points, manual discounts and rounding.
    pub(crate) discount: i64,
    /// Tenders less change.
    pub(crate) paid: i64,
}

impl Sums {
    pub(crate) fn of(receipt: &Receipt) -> Sums {
        let signed = |sum: Money| if receipt.kind == ReceiptKind::Return { -sum.minor() } else { sum.minor() };
        Sums {
            total: signed(receipt.total),
            vat: signed(receipt.vat.iter().map(|vat| vat.amount).sum()),
            discount: signed(receipt.discount),
            paid: signed(receipt.tenders.iter().map(|tender| tender.amount).sum::<Money>() - receipt.change),
        }
    }
}

/// "12.3" or "12,30" as 1230. Panics on a fraction of a minor unit.
pub(crate) fn minor(text: &str) -> i64 {
    let (whole, fraction) = text.split_once(['.', ',']).unwrap_or((text, ""));
    let fraction = fraction.trim_end_matches('0');
    assert!(!whole.is_empty() && fraction.len() <= 2, "{text:?} is not money");
    format!("{whole}{fraction:0<2}").parse().unwrap_or_else(|_| panic!("{text:?} is not money"))
}
