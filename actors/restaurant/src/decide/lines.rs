//! Adding lines and voiding them.

use chrono::{DurationRound, NaiveDateTime, TimeDelta};
use domain::ids::ItemCode;
use domain::limits::AMOUNT_MAX;
use domain::money::Money;
use messages::codec::to_body;
use uuid::Uuid;

use super::{DecisionDraft, GUESTS_MAX, require_number, require_open, require_reason, require_text};
use crate::bill::dish_rows;
use crate::course::CourseLimit;
use crate::event::{Destination, IncidentGoods, IncidentKind, LineLabel, OrderEvent, OrderIncident};
use crate::floor::FoundLine;
use crate::menu::DishChoice;
use crate::order::{LineId, LinePick, LineSums, LineTerms, OrderId, OrderLine};
use crate::order_error::OrderError;
use crate::portion::Portion;
use crate::setup::COURSE_MAX;

pub const COUNT_MAX: u32 = 999;
/// An order must fit one answer to a till. This is room for about 500 plain lines.
const ORDER_BYTES_MAX: usize = 400_000;
/// An order with fewer dishes and modifiers than this fits without being measured.
const SMALL_ORDER_ITEMS: usize = 50;

pub fn require_notes(choice: &DishChoice) -> Result<(), OrderError> {
    require_text(&choice.note)?;
    require_text(&choice.allergy)
}

pub(super) fn require_seat_and_course(seat: u8, course: u8) -> Result<(), OrderError> {
    require_number(course.into(), COURSE_MAX.into())?;
    require_number(seat.max(1).into(), GUESTS_MAX)
}

pub(super) fn require_whole(line: &OrderLine) -> Result<(), OrderError> {
    if line.share.is_some() { Err(OrderError::Shared) } else { Ok(()) }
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
        let dish = menu.find_dish(&choice.dish)?;
        let course = course.unwrap_or(dish.course);
        require_notes(choice)?;
        require_seat_and_course(seat, course)?;
        let portion = menu.portion(dish, choice, to.head.dining())?;
        let course = course.max(portion.first_course());
        self.add_portions(to, portion, count, seat, course)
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
        self.require_on_menu(&portion)?;
        self.require_available(&portion.uses, count)?;
        let order = to.head.id;
        let line = OrderLine { seat, course, ..self.new_line(self.fact.id, portion, count, to.terms) };
        self.push(OrderEvent::Added { to, line: Box::new(line) });
        self.require_room(order)
    }

    /// The line is for the whole table and the first course. It is priced when it is applied.
    pub(super) fn new_line(&self, origin: Uuid, portion: Portion, count: u32, terms: LineTerms) -> OrderLine {
        let discount_hundredths = if portion.is_discountable { terms.discount_hundredths } else { 0 };
        OrderLine {
            id: LineId { origin, piece: 0 },
            portion,
            count,
            sent: 0,
            sent_up_to: CourseLimit::ALL,
            tickets: Vec::new(),
            earlier_tickets: None,
            seat: 0,
            course: 1,
            terms: LineTerms { discount_hundredths, ..terms },
            sums: LineSums::default(),
            ordered: self.context.at.naive_local().duration_trunc(TimeDelta::minutes(1)).ok(),
            cost: None,
            sum_off: Money::ZERO,
            share: None,
            is_held: false,
            backlog: None,
        }
    }

    pub(super) fn require_on_menu(&self, portion: &Portion) -> Result<(), OrderError> {
        self.context.menu.dish(&portion.code).map(drop).ok_or_else(|| OrderError::NotOnMenu(portion.name.clone()))
    }

    /// Refuses `count` portions if any item that one of them `uses` is not sold at this hour, or has run out.
    pub(super) fn require_available(&self, uses: &[ItemCode], count: u32) -> Result<(), OrderError> {
        self.require_available_at(uses, count, self.context.at.naive_local())
    }

    pub(super) fn require_available_at(
        &self,
        uses: &[ItemCode],
        count: u32,
        at: NaiveDateTime,
    ) -> Result<(), OrderError> {
        let menu = self.context.menu;
        for item in uses {
            if let Some(dish) = menu.dish(item).or_else(|| menu.parts.get(item))
                && !dish.is_sold_at(at)
            {
                return Err(OrderError::NotSoldNow(dish.name.clone()));
            }
            let needed = count * uses.iter().filter(|used| *used == item).count() as u32;
            if let Some(stock) = self.floor.counts.stop_list.get(item)
                && stock.left < needed
            {
                return Err(OrderError::Stopped(menu.name_of(item).unwrap_or(&item.0).clone(), stock.left));
            }
        }
        Ok(())
    }

    /// This is checked after the change, which a refusal then discards.
    pub(super) fn require_room(&self, order: OrderId) -> Result<(), OrderError> {
        let order = self.order(order)?;
        let items: usize = order.lines().chain(&order.paid).map(|line| 1 + line.portion.modifiers.len()).sum();
        let fits = items < SMALL_ORDER_ITEMS || to_body(order).len() <= ORDER_BYTES_MAX;
        if fits && order.total() <= AMOUNT_MAX { Ok(()) } else { Err(OrderError::OrderFull) }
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
            require_whole(line)?;
            let label = LineLabel::of(&order.head, line);
            if line.sent > 0 {
                require_reason(reason)?;
                let mut incident = OrderIncident::of_portions(kind, &order.head, line, count, reason);
                if kind == IncidentKind::Waste {
                    let wasted = OrderLine { count, ..line.clone() };
                    let rows = dish_rows(&[&wasted]);
                    incident.goods = rows.into_iter().filter(|row| !row.is_held()).map(IncidentGoods::of).collect();
                }
                self.push(OrderEvent::Noted(incident));
            }
            self.repeat_before_void((id, count));
            self.push(OrderEvent::Voided((id, count), label));
        }
        self.cancel_voided();
        Ok(())
    }
}
