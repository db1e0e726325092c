//! Adding lines and voiding them.

use chrono::{DurationRound, TimeDelta};
use domain::limits::AMOUNT_MAX;
use domain::money::Money;

use super::{DecisionDraft, GUESTS_MAX, require_number, require_open, require_reason, require_text};
use crate::event::{Destination, IncidentKind, LineLabel, OrderEvent, OrderIncident};
use crate::floor::FoundLine;
use crate::menu::DishChoice;
use crate::order::{LineId, LinePick, LineSums, LineTerms, OrderId, OrderLine, Portion};
use crate::order_error::OrderError;
use crate::setup::COURSE_MAX;

const COUNT_MAX: u32 = 999;
/// An order must fit one answer to a till. This is room for about 500 plain lines.
const ORDER_BYTES_MAX: usize = 200_000;
const LINE_BASE_BYTES: usize = 350;

fn estimated_bytes(line: &OrderLine) -> usize {
    let Portion { name, modifiers, note, cooked, .. } = &line.portion;
    let cooked = cooked.iter().flat_map(|cooked| cooked.details.iter().chain([&cooked.name, &cooked.station]));
    LINE_BASE_BYTES + modifiers.iter().chain([name, note]).chain(cooked).map(String::len).sum::<usize>()
}

impl DecisionDraft<'_> {
    pub(super) fn add(
        &mut self,
        to: Destination,
        choice: &DishChoice,
        count: u32,
        seat: u8,
        course: Option<u8>,
    ) -> Result<(), OrderError> {
        let menu = self.context.menu;
        let dish =
            menu.dish(&choice.dish).ok_or_else(|| OrderError::NotOnMenu(choice.dish.0.chars().take(20).collect()))?;
        let course = course.unwrap_or(dish.course);
        require_text(&choice.note)?;
        require_number(course.into(), COURSE_MAX.into())?;
        require_number(seat.max(1).into(), GUESTS_MAX)?;
        self.add_portions(to, menu.portion(dish, choice)?, count, seat, course)
    }

    pub(super) fn repeat(&mut self, line: LineId, count: u32) -> Result<(), OrderError> {
        let FoundLine { order, check, line } = self.floor.line(line).ok_or(OrderError::Changed)?;
        self.add_portions(self.destination(order, Some(check.id)), line.portion.clone(), count, line.seat, line.course)
    }

    fn add_portions(
        &mut self,
        to: Destination,
        portion: Portion,
        count: u32,
        seat: u8,
        course: u8,
    ) -> Result<(), OrderError> {
        require_number(count, COUNT_MAX)?;
        self.require_available(&portion, count)?;

        let discount_hundredths = if portion.is_discountable { to.terms.discount_hundredths } else { 0 };
        let id = LineId { origin: self.fact.id, piece: 0 };
        let terms = LineTerms { discount_hundredths, ..to.terms };
        let order = to.head.id;
        let ordered = self.context.at.naive_local().duration_trunc(TimeDelta::minutes(1)).ok();
        let sums = LineSums::default();
        let line = OrderLine { id, portion, count, sent: 0, tickets: Vec::new(), seat, course, terms, sums, ordered };
        self.push(OrderEvent::Added { to, line: Box::new(line) });
        self.require_room(order)
    }

    /// Refuses a dish that is off the menu, is not sold at this hour, or has run out.
    fn require_available(&self, portion: &Portion, count: u32) -> Result<(), OrderError> {
        let menu = self.context.menu;
        let dish = menu.dish(&portion.code).ok_or_else(|| OrderError::NotOnMenu(portion.name.clone()))?;
        if dish.no_sale.is_some_and(|hours| hours.contain(self.context.at.time())) {
            return Err(OrderError::NotSoldNow(dish.name.clone()));
        }
        for item in &portion.uses {
            let needed = count * portion.uses.iter().filter(|used| *used == item).count() as u32;
            if let Some(stock) = self.floor.counts.stop_list.get(item)
                && stock.left < needed
            {
                return Err(OrderError::Stopped(menu.name_of(item).unwrap_or(&dish.name).clone(), stock.left));
            }
        }
        Ok(())
    }

    /// This is checked after the change, which a refusal then discards.
    pub(super) fn require_room(&self, order: OrderId) -> Result<(), OrderError> {
        let order = self.order(order)?;
        let fits = order.lines().map(estimated_bytes).sum::<usize>() <= ORDER_BYTES_MAX && order.total() <= AMOUNT_MAX;
        if fits { Ok(()) } else { Err(OrderError::OrderFull) }
    }

    /// Finds a line that may be changed and has at least that many portions.
    pub(super) fn find_changeable(&self, (id, count): LinePick) -> Result<FoundLine<'_>, OrderError> {
        let found = self.floor.line(id).ok_or(OrderError::Changed)?;
        if !(1..=found.line.count).contains(&count) {
            return Err(OrderError::Changed);
        }
        require_open(found.check)?;
        Ok(found)
    }

    /// Portions that the kitchen already has are noted as an incident of this kind.
    pub(super) fn void(&mut self, picks: &[LinePick], reason: &str, kind: IncidentKind) -> Result<(), OrderError> {
        for &(id, count) in picks {
            let FoundLine { order, line, .. } = self.find_changeable((id, count))?;
            let label = LineLabel::of(&order.head, line);
            if line.sent > 0 {
                require_reason(reason)?;
                let amount = Money::from_minor(line.portion.price.minor() * i64::from(count));
                self.push(OrderEvent::Noted(OrderIncident {
                    amount,
                    reason: reason.to_owned(),
                    ..label.incident(kind, count)
                }));
            }
            self.push(OrderEvent::Voided((id, count), label));
        }
        self.cancel_voided();
        Ok(())
    }
}
