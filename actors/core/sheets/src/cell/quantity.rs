//! Units of measure as people spell them, and quantities with or without one.

use domain::quantity::{Measure, Quantity, Unit};
use domain::validation::ValidationError;
use rust_decimal::Decimal;

use super::{DecimalMark, folded, is_one_of, refused, signed};
use crate::excerpt;

/// Spellings in lower case, separated by `|`. They include the codes of UN/ECE Recommendation 20, such as `KGM`.
fn spellings(unit: Unit) -> &'static str {
    match unit {
        Unit::Piece => {
            "pc|pcs|pce|h87|c62|piece|pieces|ea|each|unit|units|unit(s)|item|items|pack|bottle|шт|штука|штуки|штук|ед|од|\
             уп|упак|упаковка|пач|пачка|бут|бутылка|пляш|пляшка|банка|компл|комплект|набор|набір|пара|\
             единицы|одиниці|einheit|einheiten|einheit(en)|stück|stk"
        }
        Unit::Kilogram => {
            "kg|kgs|kgm|kilo|kilos|kilogram|kilograms|kilogramme|kilogrammes|кг|килограмм|килограмма|килограммы|\
             килограммов|кілограм|кілограма|кілограми|кілограмів"
        }
        Unit::Gram => {
            "g|gr|gm|gms|grm|gram|grams|gramme|grammes|г|гр|грамм|грамма|граммы|граммов|грам|грама|грами|грамів"
        }
        Unit::Pound => "lb|lbs|lb(s)|lbr|pound|pounds|фнт|фунт|фунта|фунты|фунтов|фунти|фунтів",
        Unit::Ounce => "oz|ozs|oz(s)|onz|ounce|ounces|унц|унция|унции|унций|унція|унції|унцій",
        Unit::Litre => {
            "l|lt|ltr|ltrs|litre|litres|litre(s)|liter|liters|liter(s)|л|литр|литра|литры|литров|літр|літра|літри|літрів"
        }
        Unit::Metre => {
            "m|mtr|mtrs|metre|metres|meter|meters|lm|linear metre|linear meter|м|метр|метра|метры|метров|метри|метрів|\
             пог. м|пог.м|пог м|п.м|п. м|м.п|м. п|м/п|погонный метр|погонний метр"
        }
    }
}

/// Packs and bottles are pieces. Other units, such as millilitres, fluid ounces and square metres, are refused: the price
/// would be for another quantity.
pub fn unit(cell: &str) -> Result<Unit, ValidationError> {
    let word = folded(cell);
    let word = word.strip_prefix("per ").unwrap_or(&word);
    Unit::ALL.into_iter().find(|unit| is_one_of(word, spellings(*unit))).ok_or_else(|| refused("bad-unit", cell))
}

/// A quantity as a cell states it. What it comes to depends on the unit of the item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StatedQuantity {
    pub amount: Decimal,
    /// `None` for a bare number, which is in the item's unit.
    pub unit: Option<Unit>,
}

/// `1.25`, `1,25 кг` or `20 oz`. Three decimals are usual here, so `1.250` is not taken for thousands. For grams it may be
/// either, and is refused.
pub fn quantity(cell: &str, decimals: DecimalMark) -> Result<StatedQuantity, ValidationError> {
    let bare = signed(cell, "").map(|number| (number, None));
    let with_unit = || Unit::ALL.into_iter().find_map(|unit| Some((signed(cell, spellings(unit))?, Some(unit))));
    let (number, unit) = bare.or_else(with_unit).ok_or_else(|| refused("bad-quantity", cell))?;
    let has_foreign_mark = number.mark == DecimalMark::Comma && decimals == DecimalMark::Point;
    if number.may_be_thousands && (has_foreign_mark || unit == Some(Unit::Gram)) {
        return Err(refused("bad-cell-thousands", cell));
    }
    if Quantity::from_decimal_exact(number.value).is_none() {
        return Err(refused("bad-quantity", cell));
    }
    Ok(StatedQuantity { amount: number.value, unit })
}

impl StatedQuantity {
    /// The quantity of an item that is kept in `unit`. A weight is converted; litres are refused for an item in metres.
    pub fn in_unit(self, unit: Unit) -> Result<Quantity, ValidationError> {
        let stated = Measure { amount: self.amount, unit: self.unit.unwrap_or(unit) };
        // Catalogues without units keep weighed goods as pieces, each a kilogram.
        let is_loose_piece = unit.is_piece() && stated.unit.on_labels() == Unit::Kilogram;
        stated.in_unit(if is_loose_piece { Unit::Kilogram } else { unit }).ok_or_else(|| {
            let given = excerpt(&format!("{} {}", stated.amount, stated.unit));
            ValidationError {
                field: String::new(),
                key: "bad-other-unit",
                args: vec![("given", given), ("unit", unit.to_string())],
            }
        })
    }
}
