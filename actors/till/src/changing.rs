//! Changes to the lines of the open receipt, within the limits of the cashier's role.

use domain::barcode::mark::UnitCode;
use domain::money::Money;
use domain::receipt::{Discount, DiscountBy, Input, Receipt, ReceiptKind, hundredths_of};
use domain::refusal::Refusal;
use domain::rights::{Asked, Right};
use messages::v1::till::{Ask, TillError, TillReply};

use crate::accounts::check_loads;
use crate::books::{Books, not_read, refused};
use crate::desk::Record;
use crate::dialogue::{Answers, Dialogue};
use crate::goods::lowest_price;
use crate::store::Changes;

/// Applies `input` and makes `line` the current line.
pub(crate) async fn change(
    books: &mut Books,
    dialogue: &mut Dialogue,
    line: u32,
    input: Input,
) -> Result<TillReply, TillError> {
    books.may_sell()?;
    books.require_no_correction()?;
    // Refuse an invalid change before prompting anybody.
    let after = books.after_input(&input)?;
    if let (Input::Void { .. }, Some(receipt)) = (&input, books.receipt()) {
        has_the_unit(receipt, line, &dialogue.answers)?;
    }
    if let Input::ChangePrice { price, .. } = input {
        check_price(books, &after, line, price).await?;
    }
    let mut permitted = Changes::default();
    for (asked, amount) in books.receipt().map(|before| needs(before, &after, &input)).unwrap_or_default() {
        permitted = permitted.and(books.permit_for(asked, amount).await?);
    }
    let mut records = books.decide(&input)?;
    let is_fixed = |discount: &Discount| discount.line.is_none() && matches!(discount.by, DiscountBy::Amount(_));
    if after.discount_by_hand().is_zero() && after.discounts().iter().any(is_fixed) {
        // The discounted lines were voided. Remove the discount, or the next item would get it without approval.
        let removed = after.decide(&Input::RemoveDiscount { line: None }).map_err(refused)?;
        records.extend(removed.into_iter().map(Record::Receipt));
    }
    books.commit(permitted.and(Changes::of(records))).await?;
    Ok(dialogue.at_line(books, Some(line)))
}

/// Voiding a marked unit requires scanning its code.
fn has_the_unit(receipt: &Receipt, line: u32, answers: &Answers) -> Result<(), TillError> {
    let voided = receipt.live_lines().find(|live| live.number == line);
    let Some((name, mark)) = voided.and_then(|line| Some((line.name.clone(), line.traits.mark.as_ref()?))) else {
        return Ok(());
    };
    let Some(code) = &answers.mark else { return Err(TillError::Asks(Ask::Mark { name })) };
    match UnitCode::parse(code) {
        Some(unit) if unit.identity == mark.identity => Ok(()),
        _ => Err(refused(Refusal::NotTheMark(name))),
    }
}

/// A price that is set afterwards obeys the rules of one that is entered with the item.
async fn check_price(books: &Books, after: &Receipt, line: u32, price: Money) -> Result<(), TillError> {
    let Some(line) = after.live_lines().find(|live| live.number == line) else { return Ok(()) };
    if after.opening().kind == ReceiptKind::Sale {
        return if line.traits.load.is_some() { check_loads(books, after).await } else { Ok(()) };
    }
    let item = books.goods().by_code(&line.code).await.map_err(not_read)?;
    let item = item.filter(|item| item.open_price.is_none() && !item.buy_back);
    match item.map(|item| lowest_price(books, &item, price.into()).rounded()) {
        Some(to) if to < price => Err(refused(Refusal::PriceOutOfRange { from: Money::ZERO, to })),
        _ => Ok(()),
    }
}

/// The permissions needed for `input`, which turns the receipt into `after`, each with the money at stake.
fn needs(before: &Receipt, after: &Receipt, input: &Input) -> Vec<(Asked, Money)> {
    let own = match input {
        Input::Discount(Discount { line, by, .. }) => {
            let hundredths = hundredths_of(*by, before.discountable(*line)).max(stacked_hundredths(after));
            let discounted = after.live_lines().filter(|live| line.is_none_or(|line| live.number == line));
            return vec![(Asked::Discount { hundredths }, discounted.map(|it| it.discount() - it.promoted()).sum())];
        }
        Input::ChangePrice { price, .. } => Some((Asked::Right(Right::ChangePrice), *price)),
        // Reducing a quantity counts as a void; increasing it does not.
        Input::ChangeQuantity { .. } if before.voids() == after.voids() => None,
        Input::ChangeQuantity { .. } | Input::Void { .. } => {
            Some((Asked::Voids { sum: after.voids() }, after.voids() - before.voids()))
        }
        _ => return Vec::new(),
    };
    // A discount of a fixed amount becomes a larger share when the goods under it shrink.
    let shares = fixed_hundredths(before).zip(fixed_hundredths(after));
    let grown = shares.filter(|(before, after)| after > before).map(|(_, after)| after).max();
    own.into_iter().chain(grown.map(|hundredths| (Asked::Discount { hundredths }, after.discount_by_hand()))).collect()
}

/// All discounts together, which count against one limit. If all are percentages, the penny that rounding may add to
/// each is ignored.
fn stacked_hundredths(receipt: &Receipt) -> u32 {
    let penny = |discount: &Discount| matches!(discount.by, DiscountBy::Percent { .. }).then(|| Money::from_minor(1));
    let rounding = receipt.discounts().iter().map(penny).sum::<Option<Money>>().unwrap_or_default();
    share(receipt.discount_by_hand() - rounding, receipt.discount_by_hand() + receipt.discountable(None))
}

/// For each discount of a fixed amount, the share that is taken off what it applies to.
fn fixed_hundredths(receipt: &Receipt) -> impl Iterator<Item = u32> {
    receipt.discounts().iter().filter_map(|discount| match (discount.by, discount.line) {
        (DiscountBy::Percent { .. }, _) => None,
        (DiscountBy::Amount(_), None) => Some(stacked_hundredths(receipt)),
        (DiscountBy::Amount(amount), line) => Some(share(amount, receipt.discountable(line))),
    })
}

/// In hundredths of a per cent, from 0 to 10,000.
fn share(part: Money, whole: Money) -> u32 {
    if part.is_positive() && whole.is_positive() {
        hundredths_of(DiscountBy::Amount(part.min(whole)), whole)
    } else {
        0
    }
}
