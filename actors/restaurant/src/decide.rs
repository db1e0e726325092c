//! The rules: from a request to its events. Pure, and the same at the server and at a till.

mod lines;
mod moves;
mod payment;
mod tickets;

use std::collections::BTreeMap;

use chrono::{DateTime, FixedOffset};
use domain::ids::TillId;
use domain::limits::AMOUNT_MAX;
use messages::v1::kitchen::OrderKind;
use uuid::Uuid;

use crate::command::{Command, Request};
use crate::event::{Destination, Event, Fact, Incident, IncidentKind};
use crate::floor::Floor;
use crate::menu::Menu;
use crate::order::{Check, CheckId, Head, Order, OrderId, Terms, derived};
use crate::refusal::Refusal;

const ORDERS_MAX: usize = 1_000;
const GUESTS_MAX: u32 = 99;
const STOCK_MAX: u32 = 99_999;
/// Of a note or a reason.
const TEXT_CHARS_MAX: u32 = 100;

/// What a decision depends on besides the floor.
#[derive(Clone, Copy)]
pub(crate) struct Context<'a> {
    pub(crate) menu: &'a Menu,
    pub(crate) at: DateTime<FixedOffset>,
    /// `None`: a phone or a page.
    pub(crate) till: Option<TillId>,
    /// The number that the command gets; `None` at a till without its server.
    pub(crate) sequence: Option<u64>,
    /// The last command that each till is known to have stored.
    pub(crate) seen: &'a BTreeMap<TillId, u64>,
}

/// A command half decided: each event is applied at once, so that the next rule sees it.
struct Draft<'a> {
    floor: Floor,
    context: Context<'a>,
    fact: Fact,
}

impl<'a> Draft<'a> {
    fn new(floor: &Floor, context: Context<'a>, id: Uuid, waiter: &str) -> Draft<'a> {
        Draft {
            floor: floor.clone(),
            context,
            fact: Fact { id, at: context.at, waiter: waiter.to_owned(), events: Vec::new() },
        }
    }

    fn push(&mut self, event: Event) {
        self.floor.apply(&event, self.context.sequence.unwrap_or(0));
        self.fact.events.push(event);
    }

    fn order(&self, id: OrderId) -> Result<&Order, Refusal> {
        self.floor.orders.get(&id).map(|order| &**order).ok_or(Refusal::Changed)
    }

    fn check(&self, id: CheckId) -> Result<(&Order, &Check), Refusal> {
        self.floor.check(id).ok_or(Refusal::Changed)
    }

    /// Without its server a till rearranges and bills only its own orders: others may be doing so with theirs.
    fn require_own(&self, order: &Order) -> Result<(), Refusal> {
        let is_own = order.head.home == self.context.till;
        if is_own || self.context.sequence.is_some() { Ok(()) } else { Err(Refusal::NeedsServer) }
    }

    /// What a new check of an order begins with.
    fn terms(&self, head: &Head) -> Terms {
        Terms { discount_hundredths: 0, service: self.context.menu.service.filter(|_| head.kind == OrderKind::Table) }
    }

    /// The check `wanted` if it is open, else the first open one, else a new one.
    fn destination(&self, order: &Order, wanted: Option<CheckId>) -> Destination {
        let open = || order.checks.iter().filter(|check| !check.is_locked());
        let check = open().find(|check| Some(check.id) == wanted).or(open().next());
        let new = || (CheckId(derived(self.fact.id, "check")), self.terms(&order.head));
        let (check, terms) = check.map_or_else(new, |check| (check.id, check.terms));
        Destination { head: order.head.clone(), check, terms }
    }

    fn table(&self, typed: &str) -> Result<String, Refusal> {
        self.context.menu.table(typed).cloned().ok_or_else(|| Refusal::NoTable(typed.chars().take(20).collect()))
    }

    fn open(&mut self, kind: OrderKind, table: Option<&str>, guests: u8) -> Result<OrderId, Refusal> {
        let table = (kind == OrderKind::Table).then(|| self.table(table.unwrap_or_default())).transpose()?;
        if let Some(order) = table.as_deref().and_then(|table| self.floor.at_table(table).next()) {
            return Ok(order.head.id);
        }
        require_number(guests.into(), GUESTS_MAX)?;
        if self.floor.orders.len() >= ORDERS_MAX {
            return Err(Refusal::TooManyOrders);
        }
        let (id, home, waiter) = (OrderId(self.fact.id), self.context.till, self.fact.waiter.clone());
        let head = Head { id, number: self.next_number(), kind, table, guests, waiter, home, opened: self.context.at };
        let (check, terms) = (CheckId(derived(id.0, "check")), self.terms(&head));
        self.push(Event::Opened(Destination { head, check, terms }));
        Ok(id)
    }

    /// Each till has a hundred of its own, so that it needs no server for them. Numbers in use are skipped.
    fn next_number(&self) -> u64 {
        let till = self.context.till.map_or(0, |till| till.0);
        let last = self.floor.counts.numbers.get(&till).map_or(0, |last| last % 100);
        let next = |step: u64| u64::from(till) * 100 + (last + step) % 99 + 1;
        let is_free = |number: &u64| self.floor.orders.values().all(|order| order.head.number != *number);
        (0..99).map(next).find(is_free).unwrap_or(next(0))
    }

    fn carry_out(&mut self, command: &Command) -> Result<Option<OrderId>, Refusal> {
        match command {
            Command::Open { kind, table, guests } => return self.open(*kind, table.as_deref(), *guests).map(Some),
            Command::Close { order } if self.order(*order)?.lines().next().is_some() => return Err(Refusal::NotEmpty),
            Command::Close { order } => self.push(Event::Closed(*order)),
            Command::Guests { order, guests } => {
                self.order(*order).and(require_number((*guests).into(), GUESTS_MAX))?;
                self.push(Event::Guests { order: *order, guests: *guests });
            }
            Command::Takeaway { order, .. } if self.order(*order)?.head.table.is_some() => {
                return Err(Refusal::Changed);
            }
            Command::Takeaway { order, is_takeaway } => {
                let kind = if *is_takeaway { OrderKind::Takeaway } else { OrderKind::Counter };
                self.push(Event::Seated { order: *order, kind, table: None });
            }
            Command::Adopt { order } => {
                self.push(Event::Adopted { order: self.order(*order)?.head.id, waiter: self.fact.waiter.clone() });
            }
            Command::Add { order, check, choice, count, seat, course } => {
                self.add(self.destination(self.order(*order)?, *check), choice, *count, *seat, *course)?;
            }
            Command::Repeat { line, count } => self.repeat(*line, *count)?,
            Command::Void { picks, reason, is_wasted } => self.void(picks, reason, *is_wasted)?,
            Command::Send { order } => self.send(*order)?,
            Command::Fire { order } => {
                self.push(Event::Fired {
                    order: *order,
                    course: self.order(*order)?.held().ok_or(Refusal::NothingHeld)?,
                });
                self.send(*order)?;
            }
            Command::Move { picks, to } => self.move_lines(picks, *to)?,
            Command::SplitBySeat { check } => self.split_by_seat(*check)?,
            Command::Transfer { order, table } => self.transfer(*order, table)?,
            Command::Merge { from, into } => from.iter().try_for_each(|from| self.merge(*from, *into))?,
            Command::Discount { check, hundredths, reason } => self.discount(*check, *hundredths, reason)?,
            Command::Service { check, is_charged, reason } => self.service(*check, *is_charged, reason)?,
            Command::PreBill { check, parts, print } => self.pre_bill(*check, *parts, *print)?,
            Command::Reopen { check } => self.reopen(*check)?,
            Command::TakeOver { order } => {
                let (head, amount) = self.order(*order).map(|order| (&order.head, order.total()))?;
                let noted = Incident { amount, ..Incident::new(IncidentKind::TakenOver, head.place()) };
                self.push(Event::TakenOver { order: *order, till: self.context.till.ok_or(Refusal::Changed)? });
                self.push(Event::Noted(noted));
            }
            Command::Claim { check, part, receipt } => self.claim(*check, *part, *receipt)?,
            Command::Pin { receipt } => self.pin(*receipt)?,
            Command::Release { receipt } => self.release(*receipt),
            Command::Settle(payment) => self.settle(payment),
            Command::Tip { amount, .. } if !amount.is_positive() || *amount > AMOUNT_MAX => {
                return Err(Refusal::BadAmount);
            }
            Command::Tip { order, amount, is_by_card } => {
                let head = order.map(|order| self.order(order)).transpose()?.map(|order| &order.head);
                let (waiter, place) =
                    head.map_or((self.fact.waiter.clone(), String::new()), |it| (it.waiter.clone(), it.place()));
                self.push(Event::Tipped { waiter, place, amount: *amount, is_by_card: *is_by_card });
            }
            Command::Stop { .. } if self.context.sequence.is_none() => return Err(Refusal::NeedsServer),
            Command::Stop { left: Some(left), .. } if *left > STOCK_MAX => return Err(Refusal::BadNumber(STOCK_MAX)),
            Command::Stop { item, left: Some(_) } if self.context.menu.name_of(item).is_none() => {
                return Err(Refusal::NotOnMenu(item.0.chars().take(20).collect()));
            }
            Command::Stop { item, left } => self.push(Event::Stopped { item: item.clone(), left: *left }),
        }
        Ok(None)
    }
}

/// The events of a request, and the order that an `Open` led to.
pub(crate) fn decide(
    floor: &Floor,
    context: Context<'_>,
    request: &Request,
) -> Result<(Fact, Option<OrderId>), Refusal> {
    let mut draft = Draft::new(floor, context, request.id, &request.waiter);
    let order = draft.carry_out(&request.command)?;
    Ok((draft.fact, order))
}

/// Cancels in the kitchen what a till without its server has voided, believing that it had not been sent.
pub(crate) fn catch_up(floor: &Floor, context: Context<'_>, after: &Fact) -> Fact {
    let mut draft = Draft::new(floor, context, derived(after.id, "cancellations"), &after.waiter);
    draft.cancel_voided();
    draft.fact
}

fn require_number(number: u32, max: u32) -> Result<(), Refusal> {
    if (1..=max).contains(&number) { Ok(()) } else { Err(Refusal::BadNumber(max)) }
}

/// It may be empty.
fn require_text(text: &str) -> Result<(), Refusal> {
    let is_plain = text.chars().count() <= TEXT_CHARS_MAX as usize && !text.chars().any(char::is_control);
    if is_plain { Ok(()) } else { Err(Refusal::BadText(TEXT_CHARS_MAX)) }
}

fn require_reason(reason: &str) -> Result<(), Refusal> {
    if reason.trim().is_empty() { Err(Refusal::NeedsReason) } else { require_text(reason) }
}

/// Refuses if a till has claimed the check or paid a part of it.
fn require_unpaid(check: &Check) -> Result<(), Refusal> {
    match check.claims().next() {
        Some((_, claim)) => Err(Refusal::BeingPaid(claim.till)),
        None if check.has_money() => Err(Refusal::PartlyPaid),
        None => Ok(()),
    }
}

fn require_open(check: &Check) -> Result<(), Refusal> {
    require_unpaid(check)?;
    if check.is_locked() { Err(Refusal::Locked) } else { Ok(()) }
}
