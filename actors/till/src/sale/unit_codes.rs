//! Gives a line the marking code, the excise stamp or the serial number of its unit, and asks for one that is missing.

use domain::barcode::mark::UnitCode;
use domain::barcode::stamp::{excise_stamp, is_egais_stamp};
use domain::limits::{AMOUNT_MAX, QUANTITY_MAX};
use domain::quantity::{Quantity, Unit};
use domain::receipt::{NewLine, ReceiptKind, UnitMark};
use domain::sale_error::SaleError;
use domain::serial_number::{NO_SERIAL, serial_number};
use messages::v1::catalogue::Item;
use messages::v1::till::{TillError, TillPrompt};

use crate::dialogue::PromptAnswers;
use crate::returns::finding;
use crate::sale::goods::one_unit_error;
use crate::till_state::{TillState, read_error, refused};

/// Makes the line one marked unit, or a part of one. `scanned` is the input by which the item was found, if any.
pub(crate) async fn add_mark(
    till_state: &TillState,
    answered: &PromptAnswers,
    item: &Item,
    line: &mut NewLine,
    scanned: Option<&str>,
) -> Result<(), TillError> {
    // The receipt would refuse these too, but the sum of a marked line is worked out before it gets there.
    if !line.quantity.is_positive() {
        return Err(refused(SaleError::QuantityNotPositive));
    }
    if line.quantity > QUANTITY_MAX || line.price.rounded() > AMOUNT_MAX {
        return Err(refused(SaleError::AmountTooLarge));
    }
    let is_counted = item.unit.is_piece();
    if is_counted && line.quantity != quantity_in(till_state, item, scanned).await? {
        return Err(refused(one_unit_error(till_state)));
    }
    let unit = match scanned.and_then(UnitCode::parse) {
        Some(unit) => unit,
        None => answered_unit(till_state, answered, item).await?,
    };
    // The code of a carton does not answer for a pack, nor that of a pack for a carton.
    if is_counted && line.quantity != quantity_in(till_state, item, Some(&unit.code)).await? {
        return Err(refused(SaleError::NotTheMark(item.name.clone())));
    }

    if let Some(price) = unit.retail_price().filter(|_| is_counted) {
        line.set_lawful_price(price);
    }
    let is_drawn = matches!(item.unit, Unit::Litre | Unit::Metre);
    line.traits.fiscal.is_part_of_unit = is_drawn && unit.elements().measured_in(item.unit) != Some(line.quantity);
    line.traits.mark = Some(UnitMark { identity: unit.identity, code: unit.code, permit: None });
    Ok(())
}

/// Returns how much of an item that is sold by the piece one scan of `data` stands for.
async fn quantity_in(till_state: &TillState, item: &Item, data: Option<&str>) -> Result<Quantity, TillError> {
    let Some(data) = data else { return Ok(Quantity::ONE) };
    let weight = UnitCode::parse(data).and_then(|unit| unit.elements().measured_in(item.unit));
    let pack = till_state.scanned_pack(item, data).await?;
    Ok(weight.filter(|weight| weight.is_positive()).or(pack.map(|pack| pack.quantity)).unwrap_or(Quantity::ONE))
}

async fn answered_unit(till_state: &TillState, answered: &PromptAnswers, item: &Item) -> Result<UnitCode, TillError> {
    let Some(code) = &answered.mark else { return Err(TillError::Asks(TillPrompt::Mark { name: item.name.clone() })) };
    if is_egais_stamp(code) {
        return Err(refused(SaleError::EgaisStamp));
    }
    let is_of_item = till_state.goods().find(code).await.map_err(read_error)?.of_item(&item.code).is_some();
    UnitCode::parse(code).filter(|_| is_of_item).ok_or_else(|| refused(SaleError::NotTheMark(item.name.clone())))
}

/// Makes the line one bottle with its stamp.
pub(crate) fn add_stamp(till_state: &TillState, answered: &PromptAnswers, line: &mut NewLine) -> Result<(), TillError> {
    if line.quantity != Quantity::ONE {
        return Err(refused(one_unit_error(till_state)));
    }
    let Some(stamp) = &answered.stamp else {
        return Err(TillError::Asks(TillPrompt::Stamp { name: line.name.clone() }));
    };
    line.traits.fiscal.excise_stamp = Some(excise_stamp(stamp).map_err(refused)?);
    Ok(())
}

/// Makes the line one piece with its serial number.
pub(crate) async fn add_serial(
    till_state: &TillState,
    answered: &PromptAnswers,
    line: &mut NewLine,
) -> Result<(), TillError> {
    if line.quantity != Quantity::ONE {
        return Err(refused(one_unit_error(till_state)));
    }
    let Some(typed) = &answered.serial else {
        return Err(TillError::Asks(TillPrompt::Serial { name: line.name.clone() }));
    };
    if typed.trim() == NO_SERIAL {
        return Ok(());
    }
    // A box has several codes, and the item's own is the one that is scanned by mistake.
    if till_state.goods().find(typed).await.map_err(read_error)?.of_item(&line.code).is_some() {
        return Err(refused(SaleError::NotASerial));
    }
    let serial = serial_number(typed).map_err(refused)?;
    let is_return = till_state.receipt().is_some_and(|receipt| receipt.opening().kind == ReceiptKind::Return);
    if !is_return && let Some(sale) = finding::last_sale_of(till_state, &line.code, &serial).await {
        return Err(refused(SaleError::SerialSold(sale)));
    }
    line.traits.fiscal.serial_number = Some(serial);
    Ok(())
}
