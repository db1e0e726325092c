//! Keeps plain sales, which nearly all movements are, without a row for each.
//!
//! The row of a movement carries the item's plain sales since the row before it. The item's balance, which every sale
//! writes anyway, carries those since the last row. So a sale is always in the first row that follows it.

use chrono::NaiveDate;
use domain::money::Money;
use domain::quantity::Quantity;
use runtime::clock::DAY_MS;
use sea_orm::DbErr;
use serde::{Deserialize, Serialize};

use crate::rows::unreadable;
use crate::rules::{ExpiryLots, MovementEffect, MovementKey, MovementType, StockMovement, StockValue};

/// A sale usually takes 18 bytes.
const SALE_BYTES: usize = 32;

/// A plain sale takes its quantity from the sales floor at its value, and does nothing else.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlainSale<'a> {
    pub key: MovementKey,
    pub day: NaiveDate,
    /// It is negative for goods that leave, and so is the value.
    pub quantity: Quantity,
    pub value: StockValue,
    /// An ingredient was sold in this dish.
    pub about: &'a str,
}

impl<'a> PlainSale<'a> {
    /// Returns `None` if anything of the movement or its effect would be lost.
    pub(super) fn of(movement: &'a StockMovement, effect: MovementEffect) -> Option<PlainSale<'a>> {
        let StockMovement { store: _, item: _, key, kind, day, place, quantity, cost, expires, about, lots, link } =
            movement;
        let sale = PlainSale { key: *key, day: *day, quantity: *quantity, value: effect.value, about };
        let is_plain = *kind == MovementType::Sale
            && key.rank == key.number
            && place.is_empty()
            && cost.is_none()
            && expires.is_none()
            && lots.is_empty()
            && link.is_none()
            && effect == sale.effect();
        is_plain.then_some(sale)
    }

    pub(super) fn effect(&self) -> MovementEffect {
        MovementEffect { quantity: self.quantity, value: self.value, ..MovementEffect::default() }
    }

    pub(super) fn movement(&self, store: &str, item: &str) -> StockMovement {
        StockMovement {
            store: store.to_owned(),
            item: item.to_owned(),
            key: self.key,
            kind: MovementType::Sale,
            day: self.day,
            place: String::new(),
            quantity: self.quantity,
            cost: None,
            expires: None,
            about: self.about.to_owned(),
            lots: ExpiryLots::new(),
            link: None,
        }
    }
}

/// This is stored in Postcard's format, which has no names and makes small numbers short. Its fields cannot change.
#[derive(Serialize, Deserialize)]
struct PackedSale<'a> {
    at_ms: i64,
    till: i64,
    number: i64,
    line: i64,
    /// The business day is this many days after the UTC date of `at_ms`.
    day_offset: i64,
    thousandths: i64,
    average: i64,
    fifo_above_average: i64,
    about: &'a str,
}

impl<'a> PackedSale<'a> {
    fn new(PlainSale { key, day, quantity, value, about }: PlainSale<'a>) -> PackedSale<'a> {
        PackedSale {
            at_ms: key.at_ms,
            till: key.till,
            number: key.number,
            line: key.line,
            day_offset: i64::from(day.to_epoch_days()) - key.at_ms.div_euclid(DAY_MS),
            thousandths: quantity.thousandths(),
            average: value.average.minor(),
            fifo_above_average: value.fifo.minor().wrapping_sub(value.average.minor()),
            about,
        }
    }

    fn unpack(self) -> Option<PlainSale<'a>> {
        let PackedSale { at_ms, till, number, line, day_offset, thousandths, average, fifo_above_average, about } =
            self;
        let epoch_days = at_ms.div_euclid(DAY_MS).checked_add(day_offset)?;
        let fifo = average.wrapping_add(fifo_above_average);
        Some(PlainSale {
            key: MovementKey { at_ms, till, rank: number, number, line },
            day: NaiveDate::from_epoch_days(epoch_days.try_into().ok()?)?,
            quantity: Quantity::from_thousandths(thousandths),
            value: StockValue { average: Money::from_minor(average), fifo: Money::from_minor(fifo) },
            about,
        })
    }
}

/// Holds consecutive plain sales of one item in one store, the oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SalesPack(Vec<u8>);

impl SalesPack {
    /// Takes the value of a column `earlier_sales` or `recent_sales`.
    pub fn from_column(bytes: Option<Vec<u8>>) -> SalesPack {
        SalesPack(bytes.unwrap_or_default())
    }

    pub(super) fn into_column(self) -> Option<Vec<u8>> {
        Some(self.0).filter(|bytes| !bytes.is_empty())
    }

    pub(super) fn bytes(&self) -> &[u8] {
        &self.0
    }

    /// Returns a copy that need not grow for the next sale.
    pub(super) fn copy_with_room(&self) -> SalesPack {
        let mut bytes = Vec::with_capacity(self.0.len() + SALE_BYTES);
        bytes.extend_from_slice(&self.0);
        SalesPack(bytes)
    }

    pub(super) fn push(&mut self, sale: PlainSale<'_>) {
        postcard::to_extend(&PackedSale::new(sale), &mut self.0).expect("numbers and a text can always be written");
    }

    /// Fails if the pack is damaged.
    pub fn sales(&self) -> Result<Vec<PlainSale<'_>>, DbErr> {
        let mut sales = Vec::new();
        let mut unread = self.bytes();
        while !unread.is_empty() {
            let (packed, rest) = postcard::take_from_bytes::<PackedSale<'_>>(unread).map_err(unreadable)?;
            sales.push(packed.unpack().ok_or_else(|| unreadable("a sale has an impossible day"))?);
            unread = rest;
        }
        Ok(sales)
    }
}
