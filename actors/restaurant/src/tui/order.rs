//! The keys within an order. A number that is typed before a key is its argument: portions, a seat, a course.

use messages::v1::kitchen::OrderKind;
use tui::key::KeyCode;

use super::dialogs::WaiterDialog;
use super::picker::{DishRequest, ModifierPicker};
use super::{AfterOpening, WaiterEffect, WaiterMode, WaiterScreen, moved};
use crate::command::OrderCommand;
use crate::menu::{Dish, DishChoice};
use crate::order::{Check, Order, OrderRow};
use crate::order_error::OrderError;
use crate::setup::COURSE_MAX;
use crate::view::RestaurantView;

/// What is typed for a dish: `2*soup!no salt`, or `0.5*soup` for half a portion.
pub(super) struct DishInput<'a> {
    /// It is `None` if the text before `*` is not a number.
    count: Option<u32>,
    is_half: bool,
    name: &'a str,
    note: &'a str,
}

impl DishInput<'_> {
    fn read(text: &str) -> DishInput<'_> {
        let (dish, note) = text.split_once('!').unwrap_or((text, ""));
        let (portions, name) = dish.split_once('*').unwrap_or(("1", dish));
        let is_half = ["0.5", "0,5", ".5", ",5", "1/2"].contains(&portions.trim());
        let count = if is_half { Some(1) } else { portions.trim().parse().ok() };
        DishInput { count, is_half, name: name.trim(), note: note.trim() }
    }
}

pub(super) fn rows(order: &Order) -> Vec<(&Check, OrderRow<'_>)> {
    order.checks.iter().flat_map(|check| check.rows().into_iter().map(move |row| (check, row))).collect()
}

impl WaiterScreen {
    /// The dishes that fit what is typed.
    pub(super) fn dishes<'a>(&self, view: &'a RestaurantView) -> Vec<&'a Dish> {
        view.menu.search(DishInput::read(self.entry.as_str()).name)
    }

    /// The dish that Enter would add.
    pub(super) fn dish_at(&self) -> Option<usize> {
        self.dish.or((!DishInput::read(self.entry.as_str()).name.is_empty()).then_some(0))
    }

    pub(super) fn row_at(&self, count: usize) -> Option<usize> {
        Some(self.row.unwrap_or(usize::MAX).min(count.checked_sub(1)?))
    }

    pub(super) fn selected<'a>(&self, order: &'a Order) -> Option<(&'a Check, OrderRow<'a>)> {
        let mut rows = rows(order);
        Some(rows.swap_remove(self.row_at(rows.len())?))
    }

    /// That of the selected row, or the next one if that has just been paid.
    pub(super) fn check<'a>(&self, order: &'a Order) -> &'a Check {
        let selected = self.selected(order).map_or(&order.checks[0], |(check, _)| check);
        [selected].into_iter().chain(&order.checks).find(|check| Some(check.id) != self.paid_check).unwrap_or(selected)
    }

    /// A new line is the last of the selected check or, if that is locked, of the first open one.
    pub(super) fn select_newest(&mut self, view: &RestaurantView) {
        let Some(order) = self.current_order(view) else { return };
        let grown = [self.check(order)].into_iter().chain(&order.checks).find(|check| !check.is_locked());
        let newest = grown.and_then(|check| check.lines.last()).map(|line| line.id);
        self.row =
            rows(order).iter().position(|(_, row)| row.pick(u32::MAX).iter().any(|(line, _)| Some(*line) == newest));
    }

    /// Takes the entry if it is a number.
    pub(super) fn number<T: std::str::FromStr>(&mut self) -> Option<T> {
        self.entry.as_str().parse().ok().inspect(|_| self.entry.clear())
    }

    pub(super) fn key_in_order(&mut self, view: &RestaurantView, code: KeyCode) -> Option<WaiterEffect> {
        let order = self.current_order(view);
        let is_number = self.entry.as_str().chars().all(|c| c.is_ascii_digit());
        match code {
            KeyCode::Enter => return self.choose_dish(view),
            KeyCode::Right | KeyCode::Tab if self.dish.is_none() => self.dish = Some(0),
            KeyCode::Left | KeyCode::Tab => self.dish = None,
            KeyCode::Esc => {
                self.show(WaiterMode::List);
                self.wants_list = true;
                return order
                    .filter(|order| order.lines().next().is_none())
                    .map(|empty| WaiterEffect::Run(OrderCommand::Close { order: empty.head.id }));
            }
            KeyCode::F(4) => {
                let guests = order.map_or(1, |order| order.head.guests);
                self.seat = self.number().unwrap_or(if self.seat < guests { self.seat + 1 } else { 0 });
            }
            KeyCode::F(5) => {
                let next = self.course.map_or(1, |course| course + 1);
                self.course =
                    self.number().or((next <= 3).then_some(next)).filter(|course| (1..=COURSE_MAX).contains(course));
            }
            KeyCode::F(8) => return self.offer_more(view),
            KeyCode::F(_) | KeyCode::Delete => return self.act(view, order?, code),
            KeyCode::Char('+' | '*') if self.entry.is_empty() => return self.act(view, order?, code),
            KeyCode::Char('-') if is_number => return self.act(view, order?, code),
            KeyCode::Char(_) | KeyCode::Backspace => {
                // Another list follows, unless only the portions or the note change.
                let name = DishInput::read(self.entry.as_str()).name.to_owned();
                let rung = self.edit(code);
                self.dish.take_if(|_| {
                    DishInput::read(self.entry.as_str()).name != name && !self.entry.as_str().ends_with('*')
                });
                return rung;
            }
            code => match self.dish_at() {
                Some(at) => self.dish = moved(at, self.dishes(view).len(), code).or(self.dish),
                None => {
                    let count = rows(order?).len();
                    self.row = moved(self.row_at(count)?, count, code).or(self.row);
                }
            },
        }
        None
    }

    /// The keys that need an order.
    fn act(&mut self, view: &RestaurantView, order: &Order, code: KeyCode) -> Option<WaiterEffect> {
        let id = order.head.id;
        let check = self.check(order);
        let command = match code {
            KeyCode::Char('+') | KeyCode::F(12) => return Some(WaiterEffect::Pay(check.id)),
            KeyCode::Char('*') => {
                let (_, row) = self.selected(order)?;
                OrderCommand::Repeat { line: row.line().id, count: 1 }
            }
            KeyCode::Char('-') | KeyCode::Delete => {
                let (_, row) = self.selected(order)?;
                let picks = row.pick(self.number().unwrap_or(1));
                if check.is_locked() {
                    return self.refused(&OrderError::Locked);
                }
                if row.line().sent > 0 {
                    return self.offer_void(&row, picks);
                }
                OrderCommand::Void { picks, reason: String::new(), is_wasted: false }
            }
            KeyCode::F(2) if order.lines().any(|line| line.sent < line.count && line.course <= order.fired) => {
                OrderCommand::Send { order: id }
            }
            KeyCode::F(2) => {
                return self.refuse(self.localizer().tr(if order.held().is_some() {
                    "only-held"
                } else {
                    "nothing-to-send"
                }));
            }
            KeyCode::F(3) => OrderCommand::Fire { order: id },
            KeyCode::F(6) => return self.offer_split(view, order),
            KeyCode::F(7) => {
                OrderCommand::PreBill { check: check.id, parts: check.parts.len().max(1).try_into().ok()?, print: None }
            }
            _ => return None,
        };
        Some(WaiterEffect::Run(command))
    }

    fn choose_dish(&mut self, view: &RestaurantView) -> Option<WaiterEffect> {
        let at = self.dish_at()?;
        let dishes = self.dishes(view);
        let typed = self.entry.take();
        let DishInput { count, is_half, name, note } = DishInput::read(&typed);
        // While the menu is browsed, the selection stays for the next dish.
        self.dish.take_if(|_| !name.is_empty());
        let Some(dish) = dishes.get(at) else { return self.refused(&OrderError::NotOnMenu(name.to_owned())) };
        let Some(count) = count else { return self.refused(&OrderError::BadNumber(999)) };
        if let Some(stock) = view.floor.counts.stop_list.get(&dish.code).filter(|stock| stock.left < count) {
            return self.refused(&OrderError::Stopped(dish.name.clone(), stock.left));
        }
        let choice = DishChoice { dish: dish.code.clone(), is_half, modifiers: Vec::new(), note: note.to_owned() };
        self.go_on(view, ModifierPicker::new(DishRequest { choice, count }, dish))
    }

    /// Asks for the next group of modifiers, or adds the dish once all are chosen.
    pub(super) fn go_on(&mut self, view: &RestaurantView, mut picker: ModifierPicker) -> Option<WaiterEffect> {
        match picker.finish(&view.menu) {
            Some(wish) => self.add(view, wish),
            None => self.open(WaiterDialog::Pick(picker)),
        }
    }

    pub(super) fn add(&mut self, view: &RestaurantView, wish: DishRequest) -> Option<WaiterEffect> {
        let Some(order) = self.current_order(view) else {
            return self.open_order(OrderKind::Counter, None, 1, AfterOpening::Add(wish));
        };
        let DishRequest { choice, count } = wish;
        let check = Some(self.check(order).id);
        let order = order.head.id;
        Some(WaiterEffect::Run(OrderCommand::Add { order, check, choice, count, seat: self.seat, course: self.course }))
    }
}
