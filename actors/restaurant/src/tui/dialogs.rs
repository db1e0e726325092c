//! The boxes over the waiter's screen: lists to choose from by a digit, and questions with a typed answer.

use domain::ids::ItemCode;
use messages::v1::kitchen::{Decision, KitchenTicket, OrderKind, TicketState};
use tui::entry::{amount, hundredths};
use tui::key::KeyCode;
use web::texts::Localizer;

use super::picker::ModifierPicker;
use super::{AfterOpening, WaiterEffect, WaiterMode, WaiterScreen, move_selection};
use crate::command::{MoveTarget, OrderCommand};
use crate::order::{CheckId, LinePick, Order, OrderId, OrderRow};
use crate::order_error::OrderError;
use crate::view::RestaurantView;

const VOID_REASONS: [&str; 3] = ["void-mind", "void-mistake", "void-slow"];
/// With these reasons the dish has been cooked, and counts as waste.
const WASTE_REASONS: [&str; 2] = ["void-sent-back", "void-spoiled"];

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
    pub(super) rows: Vec<WaiterChoice>,
    pub(super) selected: usize,
}

#[derive(Clone, Debug)]
pub(super) struct WaiterChoice {
    pub(super) label: String,
    step: WaiterStep,
}

/// Says what choosing a row leads to.
#[derive(Clone, Debug)]
pub(super) enum WaiterStep {
    Do(WaiterEffect),
    Ask(WaiterPrompt),
    List(ChoiceList),
}

#[derive(Clone, Debug)]
pub(super) enum WaiterPrompt {
    /// It asks how many guests sit down at this free table.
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
    /// It asks how many portions are left of the dish with this code and name.
    Left(ItemCode, String),
}

impl WaiterPrompt {
    /// Returns the key of the question's text.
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
    /// `key` names the text of the row.
    fn choice(&self, key: &str, step: WaiterStep) -> WaiterChoice {
        WaiterChoice { label: self.localizer().tr(key), step }
    }

    fn open_list(&mut self, title: String, rows: Vec<WaiterChoice>) -> Option<WaiterEffect> {
        self.open(WaiterDialog::List(ChoiceList { title, note: String::new(), rows, selected: 0 }))
    }

    pub(super) fn offer_void(&mut self, row: &OrderRow<'_>, picks: Vec<LinePick>) -> Option<WaiterEffect> {
        let mut rows = Vec::new();
        for key in VOID_REASONS.into_iter().chain(WASTE_REASONS) {
            let is_wasted = WASTE_REASONS.contains(&key);
            let void = OrderCommand::Void { picks: picks.clone(), reason: self.localizer().tr(key), is_wasted };
            rows.push(self.choice(key, run(void)));
        }

        let count: u32 = picks.iter().map(|(_, count)| count).sum();
        let title = format!("{} {count} × {}", self.localizer().tr("void-title"), row.line().portion.name);
        self.open_list(title, rows)
    }

    pub(super) fn offer_split(&mut self, view: &RestaurantView, order: &Order) -> Option<WaiterEffect> {
        let Some((check, row)) = self.selected_row(order) else { return self.show_error(&OrderError::EmptyCheck) };
        let picks = row.pick(self.take_number().unwrap_or(u32::MAX));
        let move_to = |to| run(OrderCommand::Move { picks: picks.clone(), to });
        let mut rows = vec![
            self.choice("split-new", move_to(MoveTarget::NewCheck)),
            self.choice("split-seats", run(OrderCommand::SplitBySeat { check: check.id })),
            self.choice("split-parts", WaiterStep::Ask(WaiterPrompt::Parts(check.id))),
        ];
        if !view.menu.rooms.is_empty() {
            rows.push(self.choice("split-table", WaiterStep::Ask(WaiterPrompt::TableForLines(picks.clone()))));
        }

        let others = || (1_u32..).zip(&order.checks).filter(|(_, other)| other.id != check.id && !other.is_locked());
        let other_lines: Vec<LinePick> = others().flat_map(|(_, other)| other.picks()).collect();
        if !other_lines.is_empty() {
            let join = OrderCommand::Move { picks: other_lines, to: MoveTarget::Check(check.id) };
            rows.push(self.choice("split-join", run(join)));
        }
        for (number, other) in others() {
            let label = self.localizer().tr_with("split-to", [("number", number.into())]);
            rows.push(WaiterChoice { label, step: move_to(MoveTarget::Check(other.id)) });
        }

        let count: u32 = picks.iter().map(|(_, count)| count).sum();
        self.open_list(format!("{count} × {}", row.line().portion.name), rows)
    }

    /// Offers everything that has no key of its own.
    pub(super) fn offer_more(&mut self, view: &RestaurantView) -> Option<WaiterEffect> {
        // With a dish selected in the menu, the question is about that.
        if self.mode != WaiterMode::List
            && let Some(index) = self.selected_dish()
            && let Some(dish) = self.dishes(view).get(index)
        {
            self.entry.clear();
            self.dish = None;
            return self.open(WaiterDialog::Ask(WaiterPrompt::Left(dish.code.clone(), dish.name.clone())));
        }

        let current = self.current_order(view);
        let order = current.map(|order| order.head.id);
        let mut rows = vec![
            self.choice("more-tip-cash", WaiterStep::Ask(WaiterPrompt::Tip { order, is_by_card: false })),
            self.choice("more-tip-card", WaiterStep::Ask(WaiterPrompt::Tip { order, is_by_card: true })),
        ];
        if let Some(current) = current {
            rows.extend(self.order_choices(current));
        }
        self.entry.clear();
        self.open_list(self.localizer().tr("more-title"), rows)
    }

    fn order_choices(&self, current: &Order) -> [WaiterChoice; 7] {
        let order = current.head.id;
        let check = self.selected_check(current);
        let seating = match current.head.kind {
            OrderKind::Table => self.choice("more-guests", WaiterStep::Ask(WaiterPrompt::Guests(order))),
            OrderKind::Counter => {
                self.choice("more-takeaway", run(OrderCommand::Takeaway { order, is_takeaway: true }))
            }
            OrderKind::Takeaway => self.choice("more-here", run(OrderCommand::Takeaway { order, is_takeaway: false })),
        };
        let service = if check.lines.iter().any(|line| line.terms.service.is_some()) {
            let reason = self.localizer().tr("service-refused");
            self.choice("more-service-off", run(OrderCommand::Service { check: check.id, is_charged: false, reason }))
        } else {
            let reason = String::new();
            self.choice("more-service-on", run(OrderCommand::Service { check: check.id, is_charged: true, reason }))
        };
        [
            seating,
            self.choice("more-transfer", WaiterStep::Ask(WaiterPrompt::TableForGuests(order))),
            self.choice("more-discount", WaiterStep::Ask(WaiterPrompt::Discount(check.id))),
            service,
            self.choice("more-reopen", run(OrderCommand::Reopen { check: check.id })),
            self.choice("more-adopt", run(OrderCommand::Adopt { order })),
            self.choice("more-take-over", run(OrderCommand::TakeOver { order })),
        ]
    }

    pub(super) fn list_tickets(&mut self, view: &RestaurantView) -> Option<WaiterEffect> {
        let l10n = (self.kitchen_texts.localizer)(self.language);
        let flagged = view.kitchen.board.flagged.iter();
        let rows: Vec<_> = flagged.map(|(ticket, state)| self.ticket_choice(ticket, *state, &l10n)).collect();
        let note = if rows.is_empty() { self.localizer().tr("tickets-none") } else { String::new() };
        let note = std::iter::once(note).chain(self.troubles(view)).collect::<Vec<_>>().join(" ");
        self.open(WaiterDialog::List(ChoiceList {
            title: self.localizer().tr("tickets-title"),
            note,
            rows,
            selected: 0,
        }))
    }

    /// `l10n` has the texts of the print server.
    fn ticket_choice(&self, ticket: &KitchenTicket, state: TicketState, l10n: &Localizer) -> WaiterChoice {
        let title = format!("{} {}, {}", ticket.number, ticket.station, (self.kitchen_texts.heading)(ticket, l10n));
        let label = format!("{title}: {}", l10n.word(state.name()));
        let items: Vec<String> = ticket.items.iter().map(|item| (self.kitchen_texts.item)(item, l10n)).collect();
        let rows = vec![
            self.choice("ticket-print", WaiterStep::Do(WaiterEffect::Decide(ticket.id, Decision::Print))),
            self.choice("ticket-discard", WaiterStep::Do(WaiterEffect::Decide(ticket.id, Decision::Discard))),
        ];
        WaiterChoice { label, step: WaiterStep::List(ChoiceList { title, note: items.join(", "), rows, selected: 0 }) }
    }

    /// `dialog` is closed unless it is opened again.
    pub(super) fn key_in_dialog(
        &mut self,
        view: &RestaurantView,
        dialog: WaiterDialog,
        code: KeyCode,
    ) -> Option<WaiterEffect> {
        if code == KeyCode::Esc {
            self.entry.clear();
            return None;
        }
        match dialog {
            WaiterDialog::Help => None,
            WaiterDialog::List(list) => self.key_in_choices(list, code),
            WaiterDialog::Ask(question) => self.key_in_prompt(question, code),
            WaiterDialog::Pick(mut picker) => {
                key_in_picker(view, &mut picker, code);
                self.continue_picking(view, picker)
            }
        }
    }

    fn key_in_choices(&mut self, mut list: ChoiceList, code: KeyCode) -> Option<WaiterEffect> {
        let index = if code == KeyCode::Enter { Some(list.selected) } else { row_of_digit(code) };
        let Some(row) = index.and_then(|index| list.rows.get(index)) else {
            list.selected = move_selection(list.selected, list.rows.len(), code).unwrap_or(list.selected);
            return self.open(WaiterDialog::List(list));
        };
        match row.step.clone() {
            WaiterStep::Do(effect) => Some(effect),
            WaiterStep::Ask(question) => self.open(WaiterDialog::Ask(question)),
            WaiterStep::List(list) => self.open(WaiterDialog::List(list)),
        }
    }

    fn key_in_prompt(&mut self, question: WaiterPrompt, code: KeyCode) -> Option<WaiterEffect> {
        if code != KeyCode::Enter {
            self.open(WaiterDialog::Ask(question));
            return self.edit(code);
        }
        let typed = self.entry.take();
        if let Some(effect) = self.answer(&question, typed.trim()) {
            return Some(effect);
        }
        self.open(WaiterDialog::Ask(question));
        Some(WaiterEffect::Bell)
    }

    /// Returns `None` if `typed` is no answer to the question.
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
            WaiterPrompt::Tip { order, is_by_card } => {
                OrderCommand::Tip { order, amount: amount(typed)?, is_by_card, waiter: None }
            }
            WaiterPrompt::Left(item, _) => {
                let left = if typed.is_empty() { None } else { Some(typed.parse().ok()?) };
                OrderCommand::Stop { item, left }
            }
        };
        Some(WaiterEffect::Run(command))
    }
}

fn key_in_picker(view: &RestaurantView, picker: &mut ModifierPicker, code: KeyCode) {
    let Some(group) = picker.group(&view.menu) else { return };
    match code {
        KeyCode::Enter if picker.chosen(group).count() >= group.least as usize => picker.skip(),
        KeyCode::Enter | KeyCode::Char(' ' | '+') => picker.choose(group, picker.selected),
        KeyCode::Backspace | KeyCode::Char('-') => picker.undo(group),
        KeyCode::Char(_) => {
            if let Some(index) = row_of_digit(code) {
                picker.choose(group, index);
            }
        }
        code => {
            picker.selected = move_selection(picker.selected, group.modifiers.len(), code).unwrap_or(picker.selected)
        }
    }
}

/// The keys 1 to 9 choose the first nine rows.
fn row_of_digit(code: KeyCode) -> Option<usize> {
    let digit = code.as_char()?.to_digit(10)?;
    (digit as usize).checked_sub(1)
}
