//! The keys within an order. A number that is typed before a key is its argument: portions, a seat, a course.

use messages::v1::kitchen::OrderKind;
use tui::key::KeyCode;

use super::dialogs::WaiterDialog;
use super::picker::{DishRequest, ModifierPicker};
use super::{AfterOpening, WaiterEffect, WaiterMode, WaiterScreen, move_selection};
use crate::command::OrderCommand;
use crate::menu::{Dish, DishChoice};
use crate::order::{Check, Order, OrderRow};
use crate::order_error::OrderError;
use crate::setup::COURSE_MAX;
use crate::view::RestaurantView;

/// A dish is typed as `2*soup!no salt`, or as `0.5*soup` for half a portion.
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
    /// Returns the dishes that fit what is typed.
    pub(super) fn dishes<'a>(&self, view: &'a RestaurantView) -> Vec<&'a Dish> {
        view.menu.search(DishInput::read(self.entry.as_str()).name)
    }

    /// Returns the index of the dish that Enter would add.
    pub(super) fn selected_dish(&self) -> Option<usize> {
        match self.dish {
            None if !DishInput::read(self.entry.as_str()).name.is_empty() => Some(0),
            dish => dish,
        }
    }

    pub(super) fn selected_row_index(&self, count: usize) -> Option<usize> {
        let last = count.checked_sub(1)?;
        Some(self.row.unwrap_or(last).min(last))
    }

    pub(super) fn selected_row<'a>(&self, order: &'a Order) -> Option<(&'a Check, OrderRow<'a>)> {
        let mut rows = rows(order);
        Some(rows.swap_remove(self.selected_row_index(rows.len())?))
    }

    /// Returns the check of the selected row, or the next one if that has just been paid.
    pub(super) fn selected_check<'a>(&self, order: &'a Order) -> &'a Check {
        let selected = self.selected_row(order).map_or(&order.checks[0], |(check, _)| check);
        if Some(selected.id) != self.paid_check {
            return selected;
        }
        order.checks.iter().find(|check| Some(check.id) != self.paid_check).unwrap_or(selected)
    }

    /// A new line is the last of the selected check or, if that is locked, of the first open one.
    pub(super) fn select_newest(&mut self, view: &RestaurantView) {
        let Some(order) = self.current_order(view) else { return };
        let target_check =
            [self.selected_check(order)].into_iter().chain(&order.checks).find(|check| !check.is_locked());
        let newest = target_check.and_then(|check| check.lines.last()).map(|line| line.id);
        self.row =
            rows(order).iter().position(|(_, row)| row.pick(u32::MAX).iter().any(|(line, _)| Some(*line) == newest));
    }

    /// Takes the entry if it is a number.
    pub(super) fn take_number<T: std::str::FromStr>(&mut self) -> Option<T> {
        let value = self.entry.as_str().parse().ok()?;
        self.entry.clear();
        Some(value)
    }

    pub(super) fn key_in_order(&mut self, view: &RestaurantView, code: KeyCode) -> Option<WaiterEffect> {
        let order = self.current_order(view);
        let is_number = self.entry.as_str().chars().all(|c| c.is_ascii_digit());
        match code {
            KeyCode::Enter => return self.choose_dish(view),
            KeyCode::Right | KeyCode::Tab if self.dish.is_none() => self.dish = Some(0),
            KeyCode::Left | KeyCode::Tab => self.dish = None,
            KeyCode::Esc => return self.leave_order(order),
            KeyCode::F(4) => self.choose_seat(order),
            KeyCode::F(5) => self.choose_course(),
            KeyCode::F(8) => return self.offer_more(view),
            KeyCode::F(_) | KeyCode::Delete => return self.order_action(view, order?, code),
            KeyCode::Char('+' | '*') if self.entry.is_empty() => return self.order_action(view, order?, code),
            KeyCode::Char('-') if is_number => return self.order_action(view, order?, code),
            KeyCode::Char(_) | KeyCode::Backspace => return self.edit_dish_input(code),
            code => match self.selected_dish() {
                Some(index) => self.dish = move_selection(index, self.dishes(view).len(), code).or(self.dish),
                None => {
                    let count = rows(order?).len();
                    self.row = move_selection(self.selected_row_index(count)?, count, code).or(self.row);
                }
            },
        }
        None
    }

    /// An order without lines is closed when the waiter leaves it.
    fn leave_order(&mut self, order: Option<&Order>) -> Option<WaiterEffect> {
        self.show(WaiterMode::List);
        self.wants_list = true;
        let empty = order.filter(|order| order.lines().next().is_none())?;
        Some(WaiterEffect::Run(OrderCommand::Close { order: empty.head.id }))
    }

    /// Without a typed number it steps through the seats, and then back to the whole table.
    fn choose_seat(&mut self, order: Option<&Order>) {
        let guests = order.map_or(1, |order| order.head.guests);
        let next = if self.seat < guests { self.seat + 1 } else { 0 };
        self.seat = self.take_number().unwrap_or(next);
    }

    /// Without a typed number it steps through the first three courses, and then back to each dish's own.
    fn choose_course(&mut self) {
        let next = self.course.map_or(1, |course| course + 1);
        self.course = match self.take_number() {
            Some(typed) if (1..=COURSE_MAX).contains(&typed) => Some(typed),
            None if next <= 3 => Some(next),
            _ => None,
        };
    }

    fn edit_dish_input(&mut self, code: KeyCode) -> Option<WaiterEffect> {
        let name_before = DishInput::read(self.entry.as_str()).name.to_owned();
        let effect = self.edit(code);
        // Another list follows, unless only the portions or the note change.
        let typed = self.entry.as_str();
        if DishInput::read(typed).name != name_before && !typed.ends_with('*') {
            self.dish = None;
        }
        effect
    }

    /// Handles the keys that need an order.
    fn order_action(&mut self, view: &RestaurantView, order: &Order, code: KeyCode) -> Option<WaiterEffect> {
        let id = order.head.id;
        let check = self.selected_check(order);
        let command = match code {
            KeyCode::Char('+') | KeyCode::F(12) => return Some(WaiterEffect::Pay(check.id)),
            KeyCode::Char('*') => {
                let (_, row) = self.selected_row(order)?;
                OrderCommand::Repeat { line: row.line().id, count: 1 }
            }
            KeyCode::Char('-') | KeyCode::Delete => {
                let (_, row) = self.selected_row(order)?;
                let picks = row.pick(self.take_number().unwrap_or(1));
                if check.is_locked() {
                    return self.show_error(&OrderError::Locked);
                }
                if row.line().sent > 0 {
                    return self.offer_void(&row, picks);
                }
                OrderCommand::Void { picks, reason: String::new(), is_wasted: false }
            }
            KeyCode::F(2) if order.lines().any(|line| line.sent < line.count && !order.holds(line)) => {
                OrderCommand::Send { order: id }
            }
            KeyCode::F(2) => {
                let key = if order.held().is_some() { "only-held" } else { "nothing-to-send" };
                return self.refuse(self.localizer().tr(key));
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
        let index = self.selected_dish()?;
        let dishes = self.dishes(view);
        let typed = self.entry.take();
        let DishInput { count, is_half, name, note } = DishInput::read(&typed);
        // While the menu is browsed, the selection stays for the next dish.
        if !name.is_empty() {
            self.dish = None;
        }

        let Some(dish) = dishes.get(index) else { return self.show_error(&OrderError::NotOnMenu(name.to_owned())) };
        let Some(count) = count else { return self.show_error(&OrderError::BadNumber(999)) };
        if let Some(stock) = view.floor.counts.stop_list.get(&dish.code).filter(|stock| stock.left < count) {
            return self.show_error(&OrderError::Stopped(dish.name.clone(), stock.left));
        }
        let choice = DishChoice {
            dish: dish.code.clone(),
            is_half,
            modifiers: Vec::new(),
            note: note.to_owned(),
            allergy: String::new(),
        };
        self.continue_picking(view, ModifierPicker::new(DishRequest { choice, count }, dish))
    }

    /// Asks for the next group of modifiers, or adds the dish once all are chosen.
    pub(super) fn continue_picking(
        &mut self,
        view: &RestaurantView,
        mut picker: ModifierPicker,
    ) -> Option<WaiterEffect> {
        match picker.finish(&view.menu) {
            Some(request) => self.add(view, request),
            None => self.open(WaiterDialog::Pick(picker)),
        }
    }

    pub(super) fn add(&mut self, view: &RestaurantView, request: DishRequest) -> Option<WaiterEffect> {
        let Some(order) = self.current_order(view) else {
            return self.open_order(OrderKind::Counter, None, 1, AfterOpening::Add(request));
        };
        let DishRequest { choice, count } = request;
        let check = Some(self.selected_check(order).id);
        let order = order.head.id;
        Some(WaiterEffect::Run(OrderCommand::Add { order, check, choice, count, seat: self.seat, course: self.course }))
    }
}
