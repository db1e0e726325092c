//! Changes to the lines of the open receipt, within the limits of the cashier's role.

use domain::barcode::mark::UnitCode;
use domain::money::Money;
use domain::receipt::{Discount, DiscountBy, Input, Receipt, hundredths_of};
use domain::refusal::Refusal;
use domain::rights::{Asked, Right};
use messages::v1::till::{Ask, TillError, TillReply};

use crate::books::{Books, refused};
use crate::dialogue::{Answers, Dialogue};
use crate::store::Changes;

/// Applies `input` and makes `line` the current line.
pub(crate) async fn change(
    books: &mut Books,
    dialogue: &mut Dialogue,
    line: u32,
    input: Input,
) -> Result<TillReply, TillError> {
    books.may_sell()?;
    // Refuse an invalid change before prompting anybody.
    let after = books.after_input(&input)?;
    if let (Input::Void { .. }, Some(receipt)) = (&input, books.receipt()) {
        has_the_unit(receipt, line, &dialogue.answers)?;
    }
    let permitted = match needs(books.receipt(), &after, &input) {
        Some(asked) => books.permit(asked).await?,
        None => Changes::default(),
    };
    let records = books.decide(&input)?;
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

/// The permission needed for `input`, which turns the receipt into `after`.
fn needs(before: Option<&Receipt>, after: &Receipt, input: &Input) -> Option<Asked> {
    match input {
        // Reducing a quantity counts as a void; increasing it does not.
        Input::ChangeQuantity { .. } if before.map_or(Money::ZERO, Receipt::voids) == after.voids() => None,
        Input::ChangeQuantity { .. } | Input::Void { .. } => Some(Asked::Voids { sum: after.voids() }),
        Input::Discount(Discount { line, by, .. }) => {
            // Stacked discounts count together against the limit.
            let all = DiscountBy::Amount(after.discount());
            let all = hundredths_of(all, after.discount() + after.discountable(None));
            let this = before.map_or(0, |before| hundredths_of(*by, before.discountable(*line)));
            Some(Asked::Discount { hundredths: this.max(all) })
        }
        _ => Some(Asked::Right(Right::ChangePrice)),
    }
}
