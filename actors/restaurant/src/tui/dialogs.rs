//! The boxes over the waiter's screen: lists to choose from by a digit, and questions with a typed answer.

use domain::ids::ItemCode;
use messages::v1::kitchen::{Decision, OrderKind};
use tui::entry::{amount, hundredths};
use tui::key::KeyCode;

use super::picker::ModifierPicker;
use super::{AfterOpening, WaiterEffect, WaiterMode, WaiterScreen, moved};
use crate::command::{MoveTarget, OrderCommand};
use crate::order::{CheckId, LinePick, Order, OrderId, OrderRow};
use crate::order_error::OrderError;
use crate::view::RestaurantView;

#[derive(Clone, Debug)]
pub(super) enum WaiterDialog {
    Help,
    List(ChoiceList),
    Ask(WaiterPrompt),
    Pick(ModifierPicker),
}

#[derive(Clone, Debug)]
pub(super) struct ChoiceList {
    pub(super) title: String,
    pub(super) note: String,
    pub(super) rows: Vec<(String, WaiterStep)>,
    pub(super) at: usize,
}

/// What choosing a row leads to.
#[derive(Clone, Debug)]
pub(super) enum WaiterStep {
    Do(WaiterEffect),
    Ask(WaiterPrompt),
    List(ChoiceList),
}

#[derive(Clone, Debug)]
pub(super) enum WaiterPrompt {
    /// At this free table.
    NewGuests(String),
    Guests(OrderId),
    Parts(CheckId),
    TableForGuests(OrderId),
    TableForLines(Vec<LinePick>),
    Discount(CheckId),
    Tip {
        order: Option<OrderId>,
        is_by_card: bool,
    },
    /// Of this dish, by code and name.
    Left(ItemCode, String),
}

impl WaiterPrompt {
    /// The key of its text.
    pub(super) fn text(&self) -> &'static str {
        match self {
            WaiterPrompt::NewGuests(_) | WaiterPrompt::Guests(_) => "ask-guests",
            WaiterPrompt::Parts(_) => "ask-parts",
            WaiterPrompt::TableForGuests(_) | WaiterPrompt::TableForLines(_) => "ask-table",
            WaiterPrompt::Discount(_) => "ask-discount",
            WaiterPrompt::Tip { .. } => "ask-tip",
            WaiterPrompt::Left(..) => "ask-left",
        }
    }
}

fn run(command: OrderCommand) -> WaiterStep {
    WaiterStep::Do(WaiterEffect::Run(command))
}

impl WaiterScreen {
    /// `rows` have the keys of their texts.
    fn list(&self, title: String, rows: Vec<(&str, WaiterStep)>) -> ChoiceList {
        let rows = rows.into_iter().map(|(key, step)| (self.localizer().tr(key), step)).collect();
        ChoiceList { title, note: String::new(), rows, at: 0 }
    }

    pub(super) fn offer_void(&mut self, row: &OrderRow<'_>, picks: Vec<LinePick>) -> Option<WaiterEffect> {
        let count: u32 = picks.iter().map(|(_, count)| count).sum();
        let reasons = [
            ("void-mind", false),
            ("void-mistake", false),
            ("void-slow", false),
            ("void-sent-back", true),
            ("void-spoiled", true),
        ];
        let void = |(key, is_wasted)| {
            (key, run(OrderCommand::Void { picks: picks.clone(), reason: self.localizer().tr(key), is_wasted }))
        };
        let title = format!("{} {count} × {}", self.localizer().tr("void-title"), row.line().portion.name);
        self.open(WaiterDialog::List(self.list(title, reasons.map(void).into())))
    }

    pub(super) fn offer_split(&mut self, view: &RestaurantView, order: &Order) -> Option<WaiterEffect> {
        let Some((check, row)) = self.selected(order) else { return self.refused(&OrderError::EmptyCheck) };
        let picks = row.pick(self.number().unwrap_or(u32::MAX));
        let to = |to| run(OrderCommand::Move { picks: picks.clone(), to });
        let mut rows = vec![
            ("split-new", to(MoveTarget::NewCheck)),
            ("split-seats", run(OrderCommand::SplitBySeat { check: check.id })),
            ("split-parts", WaiterStep::Ask(WaiterPrompt::Parts(check.id))),
        ];
        rows.extend(
            (!view.menu.rooms.is_empty())
                .then(|| ("split-table", WaiterStep::Ask(WaiterPrompt::TableForLines(picks.clone())))),
        );
        let others = || (1_u32..).zip(&order.checks).filter(|(_, other)| other.id != check.id && !other.is_locked());
        let all: Vec<LinePick> = others().flat_map(|(_, other)| other.picks()).collect();
        rows.extend(
            (!all.is_empty())
                .then(|| ("split-join", run(OrderCommand::Move { picks: all, to: MoveTarget::Check(check.id) }))),
        );
        let count: u32 = picks.iter().map(|(_, count)| count).sum();
        let mut list = self.list(format!("{count} × {}", row.line().portion.name), rows);
        let named = |number: u32| self.localizer().tr_with("split-to", [("number", number.into())]);
        list.rows.extend(others().map(|(number, other)| (named(number), to(MoveTarget::Check(other.id)))));
        self.open(WaiterDialog::List(list))
    }

    /// Everything that has no key of its own.
    pub(super) fn offer_more(&mut self, view: &RestaurantView) -> Option<WaiterEffect> {
        let shown = self.current_order(view);
        let tip =
            |is_by_card| WaiterStep::Ask(WaiterPrompt::Tip { order: shown.map(|order| order.head.id), is_by_card });
        let mut rows = vec![("more-tip-cash", tip(false)), ("more-tip-card", tip(true))];
        if let Some(shown) = shown {
            let order = shown.head.id;
            let check = self.check(shown);
            let is_charged = check.lines.iter().any(|line| line.terms.service.is_some());
            let reason = if is_charged { self.localizer().tr("service-refused") } else { String::new() };
            let service = run(OrderCommand::Service { check: check.id, is_charged: !is_charged, reason });
            let is_takeaway = shown.head.kind == OrderKind::Takeaway;
            let serving = run(OrderCommand::Takeaway { order, is_takeaway: !is_takeaway });
            rows.extend([
                match shown.head.kind {
                    OrderKind::Table => ("more-guests", WaiterStep::Ask(WaiterPrompt::Guests(order))),
                    OrderKind::Counter => ("more-takeaway", serving),
                    OrderKind::Takeaway => ("more-here", serving),
                },
                ("more-transfer", WaiterStep::Ask(WaiterPrompt::TableForGuests(order))),
                ("more-discount", WaiterStep::Ask(WaiterPrompt::Discount(check.id))),
                (if is_charged { "more-service-off" } else { "more-service-on" }, service),
                ("more-reopen", run(OrderCommand::Reopen { check: check.id })),
                ("more-adopt", run(OrderCommand::Adopt { order })),
                ("more-take-over", run(OrderCommand::TakeOver { order })),
            ]);
        }
        // With a dish selected in the menu, the question is about that.
        if let Some(dish) =
            self.dish_at().filter(|_| self.mode != WaiterMode::List).and_then(|at| self.dishes(view).get(at).copied())
        {
            self.entry.clear();
            self.dish = None;
            return self.open(WaiterDialog::Ask(WaiterPrompt::Left(dish.code.clone(), dish.name.clone())));
        }
        self.entry.clear();
        self.open(WaiterDialog::List(self.list(self.localizer().tr("more-title"), rows)))
    }

    pub(super) fn list_tickets(&mut self, view: &RestaurantView) -> Option<WaiterEffect> {
        let print = (self.kitchen_texts.localizer)(self.language);
        let rows = view.kitchen.board.flagged.iter().map(|(ticket, state)| {
            let name =
                format!("{} {}, {}", ticket.number, ticket.station, (self.kitchen_texts.heading)(ticket, &print));
            let decide = |decision| WaiterStep::Do(WaiterEffect::Decide(ticket.id, decision));
            let list = self.list(
                name.clone(),
                vec![("ticket-print", decide(Decision::Print)), ("ticket-discard", decide(Decision::Discard))],
            );
            let note =
                ticket.items.iter().map(|item| (self.kitchen_texts.item)(item, &print)).collect::<Vec<_>>().join(", ");
            (format!("{name}: {}", print.word(state.name())), WaiterStep::List(ChoiceList { note, ..list }))
        });
        let rows: Vec<_> = rows.collect();
        let note = if rows.is_empty() { self.localizer().tr("tickets-none") } else { String::new() };
        let note = std::iter::once(note).chain(self.troubles(view)).collect::<Vec<_>>().join(" ");
        self.open(WaiterDialog::List(ChoiceList { title: self.localizer().tr("tickets-title"), note, rows, at: 0 }))
    }

    /// `dialog` is closed unless it is opened again.
    pub(super) fn key_in_dialog(
        &mut self,
        view: &RestaurantView,
        dialog: WaiterDialog,
        code: KeyCode,
    ) -> Option<WaiterEffect> {
        let digit = code.as_char().and_then(|c| c.to_digit(10)).and_then(|digit| (digit as usize).checked_sub(1));
        match dialog {
            _ if code == KeyCode::Esc => {
                self.entry.clear();
                None
            }
            WaiterDialog::Help => None,
            WaiterDialog::List(mut list) => {
                match digit.or((code == KeyCode::Enter).then_some(list.at)).and_then(|at| list.rows.get(at)) {
                    Some((_, WaiterStep::Do(effect))) => Some(effect.clone()),
                    Some((_, WaiterStep::Ask(question))) => self.open(WaiterDialog::Ask(question.clone())),
                    Some((_, WaiterStep::List(list))) => self.open(WaiterDialog::List(list.clone())),
                    None => {
                        list.at = moved(list.at, list.rows.len(), code).unwrap_or(list.at);
                        self.open(WaiterDialog::List(list))
                    }
                }
            }
            WaiterDialog::Ask(question) if code == KeyCode::Enter => {
                let typed = self.entry.take();
                self.answer(&question, typed.trim()).or_else(|| {
                    self.open(WaiterDialog::Ask(question));
                    Some(WaiterEffect::Bell)
                })
            }
            WaiterDialog::Ask(_) => self.open(dialog).or(self.edit(code)),
            WaiterDialog::Pick(mut picker) => {
                if let Some(group) = picker.group(&view.menu) {
                    match code {
                        KeyCode::Enter if picker.chosen(group).count() >= group.least as usize => picker.skip(),
                        KeyCode::Enter | KeyCode::Char(' ' | '+') => picker.choose(group, picker.at),
                        KeyCode::Backspace | KeyCode::Char('-') => picker.undo(group),
                        KeyCode::Char(_) => picker.choose(group, digit.unwrap_or(usize::MAX)),
                        code => picker.at = moved(picker.at, group.modifiers.len(), code).unwrap_or(picker.at),
                    }
                }
                self.go_on(view, picker)
            }
        }
    }

    /// `None` if `typed` is no answer to it.
    fn answer(&mut self, question: &WaiterPrompt, typed: &str) -> Option<WaiterEffect> {
        let table = || Some(typed.to_owned()).filter(|table| !table.is_empty());
        let command = match question.clone() {
            WaiterPrompt::NewGuests(table) => {
                let guests = if typed.is_empty() { 1 } else { typed.parse().ok()? };
                return self.open_order(OrderKind::Table, Some(table), guests, AfterOpening::Show);
            }
            WaiterPrompt::TableForLines(picks) => {
                return self.open_order(OrderKind::Table, Some(table()?), 1, AfterOpening::MoveThere(picks));
            }
            WaiterPrompt::Guests(order) => OrderCommand::Guests { order, guests: typed.parse().ok()? },
            WaiterPrompt::Parts(check) => OrderCommand::PreBill { check, parts: typed.parse().ok()?, print: None },
            WaiterPrompt::TableForGuests(order) => OrderCommand::Transfer { order, table: table()? },
            WaiterPrompt::Discount(check) => {
                let (percent, reason) = typed.split_once(' ').unwrap_or((typed, ""));
                let hundredths = if percent == "0" { 0 } else { hundredths(percent.trim_end_matches('%'))? };
                OrderCommand::Discount { check, hundredths, reason: reason.trim().to_owned() }
            }
            WaiterPrompt::Tip { order, is_by_card } => OrderCommand::Tip { order, amount: amount(typed)?, is_by_card },
            WaiterPrompt::Left(item, _) => {
                OrderCommand::Stop { item, left: table().map(|left| left.parse()).transpose().ok()? }
            }
        };
        Some(WaiterEffect::Run(command))
    }
}
