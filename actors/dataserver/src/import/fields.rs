//! Writes the cells of a draft into an item. A missing column leaves its field alone; an empty cell clears it.

use std::borrow::Cow;

use domain::hours::Hours;
use domain::ids::ItemCode;
use domain::item::{self, Item};
use domain::money::{Money, Price};
use domain::quantity::Unit;
use domain::validation::ValidationError;
use domain::vat::VatRate;
use domain::{barcode, require, validation_error};
use sheets::{DecimalMark, cell};

use super::drafts::BY_WEIGHT;
use super::item_draft::ItemDraft;

/// The open price of an item that came without a price: the till asks for one, and never sells it for nothing.
pub(super) const UNPRICED: [Money; 2] = [Money::from_minor(1), Money::from_minor(99_999_999)];
/// Square and Loyverse write these for a price that is entered at the till, and suppliers for one given on request.
const NO_PRICE: &str = "-|--|–|—|variable|переменная|змінна|call|call for price|on request|price on request|poa|n/a|\
                        по запросу|цена по запросу|договорная|звоните|уточняйте|н/д|\
                        за запитом|ціна за запитом|договірна|дзвоніть|уточнюйте";
/// With an ellipsis after them, this many characters make the longest valid name.
pub(super) const CUT_NAME_CHARS: usize = 255;

/// Something was assumed or cleared while an item was read. It becomes a note of the report.
pub(super) struct CellRemark {
    pub(super) kind: &'static str,
    /// The note names this field, if any.
    pub(super) about: &'static str,
    /// The note quotes this text, if any.
    pub(super) cell: String,
}

impl CellRemark {
    pub(super) fn new(kind: &'static str) -> CellRemark {
        CellRemark::quoting(kind, String::new())
    }

    fn quoting(kind: &'static str, cell: String) -> CellRemark {
        CellRemark { kind, about: "", cell }
    }

    pub(super) fn cleared(field: &'static str) -> CellRemark {
        CellRemark { kind: "cleared", about: field, cell: String::new() }
    }
}

/// Reads cells by the conventions of one file.
#[derive(Clone, Copy)]
pub(super) struct CellReader {
    pub(super) decimals: DecimalMark,
    /// Our own columns separated by commas: a point is always decimal, as in 12.500 from a database.
    pub(super) is_plain_csv: bool,
    /// This unit is for goods of which the file says only that they are sold by weight.
    pub(super) weight_unit: Unit,
    pub(super) is_native: bool,
    /// Another program wrote the file, with its own idea of a valid barcode.
    pub(super) is_export: bool,
}

fn is_no_price(text: &str) -> bool {
    let is_listed = || NO_PRICE.split('|').any(|word| word == text.trim_end_matches(['!', '.']).to_lowercase());
    text.is_empty() || !text.contains(char::is_numeric) && is_listed()
}

fn optional<T>(
    text: &str,
    read: impl FnOnce(&str) -> Result<T, ValidationError>,
) -> Result<Option<T>, ValidationError> {
    (!text.is_empty()).then(|| read(text)).transpose()
}

fn whole<T: TryFrom<u32> + Into<u32>>(text: &str, max: T) -> Result<Option<T>, ValidationError> {
    Ok(optional(text, |text| cell::whole(text, max.into()))?.and_then(|number| number.try_into().ok()))
}

fn parse_hours(text: &str) -> Result<Hours, ValidationError> {
    let plain = text.replace(['–', '—'], "-").replace(char::is_whitespace, "");
    plain.parse().map_err(|_| validation_error!("", "bad-times", given = sheets::excerpt(text)))
}

/// A stored text is not tidied when it comes back from an export.
fn tidied(text: &str, stored: Option<&str>) -> Result<Option<String>, ValidationError> {
    optional(text, |text| if stored == Some(text) { Ok(text.into()) } else { cell::text(text).map(Cow::into_owned) })
}

/// Returns whether the value differs.
fn put<T: PartialEq>(field: &mut T, value: T) -> bool {
    std::mem::replace(field, value) != *field
}

impl CellReader {
    /// The valid item that the draft makes of `old`, and what was assumed or cleared on the way. Its taxes are
    /// left to [`super::taxes`].
    pub(super) fn item(
        self,
        draft: &ItemDraft,
        old: Option<&Item>,
    ) -> Result<(Item, Vec<CellRemark>), ValidationError> {
        let blank = || Item::new(ItemCode(draft.code.clone()), String::new(), Money::ZERO, VatRate::None);
        let mut item = old.cloned().unwrap_or_else(blank);
        let mut remarks = Vec::new();
        let needs_guess = |column: &str| old.is_none() && draft.cell(column).is_none_or(str::is_empty);
        let cells = || draft.cells.iter().chain(draft.guesses.iter().filter(|(column, _)| needs_guess(column)));
        require!(
            old.is_some() || cells().any(|(column, _)| *column == "name"),
            "code",
            "bad-no-item",
            given = sheets::excerpt(&draft.code)
        );

        remarks.extend(draft.pack_barcode.clone().map(|barcode| CellRemark::quoting("pack-barcode", barcode)));

        let mut has_price = false;
        // The price comes last, since another column may allow its third decimal.
        let other_cells = cells().filter(|(column, _)| *column != "price");
        let price_cells = cells().filter(|(column, _)| *column == "price");
        for (column, text) in other_cells.chain(price_cells) {
            let is_gap = *column == "price" && is_no_price(text);
            if is_gap && !self.is_native {
                if old.is_some() {
                    remarks.push(CellRemark::new("gap"));
                }
                continue;
            }
            require!(!text.is_empty() || !["name", "price"].contains(column), column, "bad-empty");
            has_price |= *column == "price";
            let differs = self.set(&mut item, column, text, &mut remarks).map_err(|bad| bad.within(column, ""))?;
            if differs && text.is_empty() {
                remarks.push(CellRemark::cleared(column));
            }
        }

        let new_sku = draft.new_sku.clone().filter(|sku| !item.barcodes.contains(sku));
        if let Some(with_sku) =
            new_sku.map(|sku| Item { barcodes: [&item.barcodes[..], &[sku]].concat(), ..item.clone() })
            && domain::item::check(&with_sku).is_ok()
        {
            item = with_sku;
        }
        if old.is_none() && draft.guesses.iter().any(|(column, _)| *column == "gift_card") && item.gift_card {
            remarks.push(CellRemark::new("gift-card"));
        }
        if self.is_export && item.not_for_sale && old.is_none_or(|old| !old.not_for_sale) {
            remarks.push(CellRemark::new("not-offered"));
        }
        draft.fiscal.apply(&mut item, old.is_none(), &mut remarks);
        draft.variant.apply(&mut item, &mut remarks)?;
        self.set_open_price(&mut item, draft, &mut remarks)?;
        match old {
            None if !has_price && item.open_price.is_none() => {
                item.open_price = Some(UNPRICED);
                remarks.push(CellRemark::new("no-price"));
            }
            None if item.price.is_zero() && item.open_price.is_none() => remarks.push(CellRemark::new("zero-price")),
            Some(old) if old.price.is_zero() && !item.price.is_zero() && item.open_price == Some(UNPRICED) => {
                item.open_price = None;
            }
            _ => (),
        }

        // A header that is merged over two columns stands above the first, which may hold the codes.
        if old.is_none_or(|old| old.name != item.name) && !item.name.contains(char::is_alphabetic) {
            remarks.push(CellRemark::quoting("numeric-name", item.name.clone()));
        }
        if old.is_none() && item.group.is_some() && draft.cell("group").is_none() {
            remarks.push(CellRemark::quoting("heading", item.group.clone().unwrap_or_default()));
        }
        item::check(&item)?;
        Ok((item, remarks))
    }

    fn money(self, text: &str) -> Result<Money, ValidationError> {
        let plain = if text.contains(',') { DecimalMark::Unknown } else { DecimalMark::Point };
        cell::money(text, if self.is_plain_csv { plain } else { self.decimals })
    }

    /// Returns whether the field has changed. Barcodes and the open price report for themselves.
    fn set(
        self,
        item: &mut Item,
        column: &str,
        text: &str,
        remarks: &mut Vec<CellRemark>,
    ) -> Result<bool, ValidationError> {
        let flag = |default| optional(text, cell::flag).map(|flag| flag.unwrap_or(default));
        let put_text = |field: &mut Option<String>| tidied(text, field.as_deref()).map(|text| put(field, text));
        let changed = match column {
            "name" if text != item.name => {
                let mut name = cell::text(text)?.into_owned();
                // Suppliers put whole descriptions there.
                if !self.is_native && name.chars().count() > CUT_NAME_CHARS + 1 {
                    name = format!("{name:.CUT_NAME_CHARS$}…");
                    remarks.push(CellRemark::new("name-cut"));
                }
                Ok(put(&mut item.name, name))
            }
            "price" if item.three_decimals => Ok(put(&mut item.price, cell::price(text, self.decimals)?)),
            "price" => Ok(put(&mut item.price, Price::from(self.money(text)?))),
            "unit" if text == BY_WEIGHT => {
                let unit = if item.unit.is_piece() { self.weight_unit } else { item.unit };
                Ok(put(&mut item.unit, unit))
            }
            "unit" => {
                // Odoo may give the ID of a unit: uom.product_uom_kgm.
                let text = text.split_once(".product_uom_").map_or(text, |(_, unit)| unit);
                optional(text, cell::unit).map(|unit| put(&mut item.unit, unit.unwrap_or_default()))
            }
            "barcodes" => self.set_barcodes(item, text, remarks).map(|()| false),
            "plu" => whole(text, u32::MAX).map(|plu| put(&mut item.plu, plu)),
            "group" => put_text(&mut item.group),
            "marked" => Ok(put(&mut item.marked, flag(false)?)),
            "min_age" => Ok(put(&mut item.min_age, whole(text, u8::MAX)?)),
            "discountable" => Ok(put(&mut item.discountable, flag(true)?)),
            "no_sale" => Ok(put(&mut item.no_sale, optional(text, parse_hours)?)),
            "deposit" if item.deposit.as_ref().is_none_or(|code| code.0 != text) => {
                Ok(put(&mut item.deposit, optional(text, |text| Ok(ItemCode(cell::code(text)?.into_owned())))?))
            }
            "tare" => {
                let unit = item.tare_unit();
                let tare = optional(text, |text| cell::quantity(text, self.decimals)?.in_unit(unit));
                tare.map(|tare| put(&mut item.tare, tare))
            }
            "shelf_life_days" => whole(text, u16::MAX).map(|days| put(&mut item.shelf_life_days, days)),
            "ingredients" => put_text(&mut item.ingredients),
            "contents" => put_text(&mut item.contents),
            "gift_card" => Ok(put(&mut item.gift_card, flag(false)?)),
            "has_serial" => Ok(put(&mut item.has_serial, flag(false)?)),
            "not_for_sale" => Ok(put(&mut item.not_for_sale, flag(false)?)),
            "buy_back" => Ok(put(&mut item.buy_back, flag(false)?)),
            "three_decimals" => Ok(put(&mut item.three_decimals, flag(false)?)),
            "pack_barcodes" => {
                let packs = text.split(['|', '\n']).filter(|pack| !pack.trim().is_empty()).map(|pack| {
                    cell::code(pack.split_whitespace().next().unwrap_or_default())?;
                    item::read_pack(pack)
                });
                Ok(put(&mut item.pack_barcodes, packs.collect::<Result<_, _>>()?))
            }
            "least_price" => Ok(put(&mut item.least_price, optional(text, |text| cell::price(text, self.decimals))?)),
            _ => Ok(false),
        };

        // Other programs have more units, and put a date under "shelf life" or a kind of box under "tare".
        if changed.is_err() && !self.is_native && ["unit", "tare", "shelf_life_days"].contains(&column) {
            let kind = if column == "unit" { "other-unit" } else { "left-out" };
            remarks.push(CellRemark::quoting(kind, text.to_owned()));
            return Ok(false);
        }
        changed
    }

    fn set_barcodes(self, item: &mut Item, text: &str, remarks: &mut Vec<CellRemark>) -> Result<(), ValidationError> {
        if text == item.barcodes.join("|") {
            return Ok(());
        }
        let mut barcodes: Vec<String> = Vec::new();
        let mut entries = Vec::new();
        let mut has_damaged = false;
        for part in text.split('|') {
            match cell::barcodes(part) {
                // Web shops keep the damage of an earlier upload from a spreadsheet, such as 8.5E+11.
                Err(_) if self.is_export => {
                    remarks.push(CellRemark::quoting("left-out", part.escape_debug().to_string()));
                    has_damaged = true;
                }
                parsed => entries.extend(parsed?),
            }
        }

        for mut entry in entries {
            let is_wrong = || barcode::expected_check_digit(&entry).is_some() && !barcode::has_check_digit(&entry);
            if self.is_export && ((entry.len() == 13 && is_wrong()) || entry.contains(char::is_control)) {
                remarks.push(CellRemark::quoting("left-out", entry.escape_debug().to_string()));
                continue;
            }
            let padded = item.barcodes.iter().find(|stored| stored.trim_start_matches('0') == entry);
            if let Some(stored) = padded
                && !item.barcodes.contains(&entry)
            {
                remarks.push(CellRemark::quoting("lost-zeros", format!("{entry} → {stored}")));
                entry.clone_from(stored);
            }
            if !barcodes.contains(&entry) {
                barcodes.push(entry);
            }
        }
        if barcodes.is_empty() && !text.is_empty() && self.is_export {
            return Ok(());
        }

        // The damaged barcode may be one of the stored ones, so none of them is removed.
        if has_damaged {
            barcodes.retain(|entry| !item.barcodes.contains(entry));
            item.barcodes.append(&mut barcodes);
            return Ok(());
        }

        let mut lost = std::mem::replace(&mut item.barcodes, barcodes);
        lost.retain(|stored| !item.barcodes.contains(stored));
        if !lost.is_empty() {
            remarks.push(CellRemark { cell: lost.join("|"), ..CellRemark::cleared("barcodes") });
        }
        Ok(())
    }

    fn set_open_price(
        self,
        item: &mut Item,
        draft: &ItemDraft,
        remarks: &mut Vec<CellRemark>,
    ) -> Result<(), ValidationError> {
        const LOW_FIELD: &str = "open_price_from";
        const HIGH_FIELD: &str = "open_price_to";
        let read_bound = |column: &str, stored: Option<Money>| match draft.cell(column) {
            Some(text) => optional(text, |text| self.money(text)).map_err(|bad| bad.within(column, "")),
            None => Ok(stored),
        };
        let low = read_bound(LOW_FIELD, item.open_price.map(|[low, _]| low))?;
        let high = read_bound(HIGH_FIELD, item.open_price.map(|[_, high]| high))?;

        let range = match (low, high) {
            (Some(low), Some(high)) => Some([low, high]),
            (None, None) => None,
            (Some(_), None) => return Err(validation_error!(HIGH_FIELD, "bad-half-range", other = LOW_FIELD)),
            (None, Some(_)) => return Err(validation_error!(LOW_FIELD, "bad-half-range", other = HIGH_FIELD)),
        };
        if put(&mut item.open_price, range) && range.is_none() {
            remarks.push(CellRemark::cleared("open_price"));
        }
        Ok(())
    }
}
