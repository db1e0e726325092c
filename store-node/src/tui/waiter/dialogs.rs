//! The boxes over the waiter's screen: lists to choose from by a digit, and questions with a typed answer.

use crossterm::event::KeyCode;
use domain::ids::ItemCode;
use messages::v1::kitchen::{Decision, OrderKind};
use restaurant::command::{Command, Target};
use restaurant::order::{CheckId, Order, OrderId, Pick, Row};
use restaurant::refusal::Refusal;
use restaurant::view::View;

use super::picker::Picker;
use super::{Effect, Then, Waiter, moved};
use crate::tui::entry::{amount, hundredths};

#[derive(Clone, Debug)]
pub(super) enum Dialog {
    Help,
    List(List),
    Ask(Question),
    Pick(Picker),
}

#[derive(Clone, Debug)]
pub(super) struct List {
    pub(super) title: String,
    pub(super) note: String,
    pub(super) rows: Vec<(String, Step)>,
    pub(super) at: usize,
}

/// What choosing a row leads to.
#[derive(Clone, Debug)]
pub(super) enum Step {
    Do(Effect),
    Ask(Question),
    List(List),
}

#[derive(Clone, Debug)]
pub(super) enum Question {
    /// At this free table.
    NewGuests(String),
    Guests(OrderId),
    Parts(CheckId),
    TableForGuests(OrderId),
    TableForLines(Vec<Pick>),
    Discount(CheckId),
    Tip {
        order: Option<OrderId>,
        is_by_card: bool,
    },
    /// Of this dish, by code and name.
    Left(ItemCode, String),
}

impl Question {
    /// The key of its text.
    pub(super) fn text(&self) -> &'static str {
        match self {
            Question::NewGuests(_) | Question::Guests(_) => "ask-guests",
            Question::Parts(_) => "ask-parts",
            Question::TableForGuests(_) | Question::TableForLines(_) => "ask-table",
            Question::Discount(_) => "ask-discount",
            Question::Tip { .. } => "ask-tip",
            Question::Left(..) => "ask-left",
        }
    }
}

fn run(command: Command) -> Step {
    Step::Do(Effect::Run(command))
}

impl Waiter {
    /// `rows` have the keys of their texts.
    fn list(&self, title: String, rows: Vec<(&str, Step)>) -> List {
        let rows = rows.into_iter().map(|(key, step)| (self.words().say(key), step)).collect();
        List { title, note: String::new(), rows, at: 0 }
    }

    pub(super) fn offer_void(&mut self, row: &Row<'_>, picks: Vec<Pick>) -> Option<Effect> {
        let count: u32 = picks.iter().map(|(_, count)| count).sum();
        let reasons = [
            ("void-mind", false),
            ("void-mistake", false),
            ("void-slow", false),
            ("void-sent-back", true),
            ("void-spoiled", true),
        ];
        let void = |(key, is_wasted)| {
            (key, run(Command::Void { picks: picks.clone(), reason: self.words().say(key), is_wasted }))
        };
        let title = format!("{} {count} × {}", self.words().say("void-title"), row.line().portion.name);
        self.open(Dialog::List(self.list(title, reasons.map(void).into())))
    }

    pub(super) fn offer_split(&mut self, view: &View, order: &Order) -> Option<Effect> {
        let Some((check, row)) = self.selected(order) else { return self.refused(&Refusal::EmptyCheck) };
        let picks = row.pick(self.number().unwrap_or(u32::MAX));
        let to = |to| run(Command::Move { picks: picks.clone(), to });
        let mut rows = vec![
            ("split-new", to(Target::NewCheck)),
            ("split-seats", run(Command::SplitBySeat { check: check.id })),
            ("split-parts", Step::Ask(Question::Parts(check.id))),
        ];
        rows.extend(
            (!view.menu.rooms.is_empty()).then(|| ("split-table", Step::Ask(Question::TableForLines(picks.clone())))),
        );
        let others = || (1_u32..).zip(&order.checks).filter(|(_, other)| other.id != check.id && !other.is_locked());
        let all: Vec<Pick> = others().flat_map(|(_, other)| other.picks()).collect();
        rows.extend(
            (!all.is_empty()).then(|| ("split-join", run(Command::Move { picks: all, to: Target::Check(check.id) }))),
        );
        let count: u32 = picks.iter().map(|(_, count)| count).sum();
        let mut list = self.list(format!("{count} × {}", row.line().portion.name), rows);
        let named = |number: u32| self.words().with("split-to", [("number", number.into())]);
        list.rows.extend(others().map(|(number, other)| (named(number), to(Target::Check(other.id)))));
        self.open(Dialog::List(list))
    }

    /// Everything that has no key of its own.
    pub(super) fn offer_more(&mut self, view: &View) -> Option<Effect> {
        let shown = self.shown(view);
        let tip = |is_by_card| Step::Ask(Question::Tip { order: shown.map(|order| order.head.id), is_by_card });
        let mut rows = vec![("more-tip-cash", tip(false)), ("more-tip-card", tip(true))];
        if let Some(shown) = shown {
            let (order, check) = (shown.head.id, self.check(shown));
            let is_charged = check.lines.iter().any(|line| line.terms.service.is_some());
            let reason = if is_charged { self.words().say("service-refused") } else { String::new() };
            let service = run(Command::Service { check: check.id, is_charged: !is_charged, reason });
            let is_takeaway = shown.head.kind == OrderKind::Takeaway;
            let serving = run(Command::Takeaway { order, is_takeaway: !is_takeaway });
            rows.extend([
                match shown.head.kind {
                    OrderKind::Table => ("more-guests", Step::Ask(Question::Guests(order))),
                    OrderKind::Counter => ("more-takeaway", serving),
                    OrderKind::Takeaway => ("more-here", serving),
                },
                ("more-transfer", Step::Ask(Question::TableForGuests(order))),
                ("more-discount", Step::Ask(Question::Discount(check.id))),
                (if is_charged { "more-service-off" } else { "more-service-on" }, service),
                ("more-reopen", run(Command::Reopen { check: check.id })),
                ("more-adopt", run(Command::Adopt { order })),
                ("more-take-over", run(Command::TakeOver { order })),
            ]);
        }
        // With a dish selected in the menu, the question is about that.
        if let Some(dish) =
            self.dish_at().filter(|_| self.order.is_some()).and_then(|at| self.dishes(view).get(at).copied())
        {
            self.entry.clear();
            self.dish = None;
            return self.open(Dialog::Ask(Question::Left(dish.code.clone(), dish.name.clone())));
        }
        self.entry.clear();
        self.open(Dialog::List(self.list(self.words().say("more-title"), rows)))
    }

    pub(super) fn list_tickets(&mut self, view: &View) -> Option<Effect> {
        let print = print::words(self.language);
        let rows = view.kitchen.board.flagged.iter().map(|(ticket, state)| {
            let name = format!("{} {}, {}", ticket.number, ticket.station, print::paper::heading(ticket, &print));
            let decide = |decision| Step::Do(Effect::Decide(ticket.id, decision));
            let list = self.list(
                name.clone(),
                vec![("ticket-print", decide(Decision::Print)), ("ticket-discard", decide(Decision::Discard))],
            );
            let note = ticket.items.iter().map(|item| print::paper::item(item, &print)).collect::<Vec<_>>().join(", ");
            (format!("{name}: {}", print.word(state.name())), Step::List(List { note, ..list }))
        });
        let rows: Vec<_> = rows.collect();
        let note = if rows.is_empty() { self.words().say("tickets-none") } else { String::new() };
        let note = std::iter::once(note).chain(self.troubles(view)).collect::<Vec<_>>().join(" ");
        self.open(Dialog::List(List { title: self.words().say("tickets-title"), note, rows, at: 0 }))
    }

    /// `dialog` is closed unless it is opened again.
    pub(super) fn key_in_dialog(&mut self, view: &View, dialog: Dialog, code: KeyCode) -> Option<Effect> {
        let digit = code.as_char().and_then(|c| c.to_digit(10)).and_then(|digit| (digit as usize).checked_sub(1));
        match dialog {
            _ if code == KeyCode::Esc => {
                self.entry.clear();
                None
            }
            Dialog::Help => None,
            Dialog::List(mut list) => {
                match digit.or((code == KeyCode::Enter).then_some(list.at)).and_then(|at| list.rows.get(at)) {
                    Some((_, Step::Do(effect))) => Some(effect.clone()),
                    Some((_, Step::Ask(question))) => self.open(Dialog::Ask(question.clone())),
                    Some((_, Step::List(list))) => self.open(Dialog::List(list.clone())),
                    None => {
                        list.at = moved(list.at, list.rows.len(), code).unwrap_or(list.at);
                        self.open(Dialog::List(list))
                    }
                }
            }
            Dialog::Ask(question) if code == KeyCode::Enter => {
                let typed = self.entry.take();
                self.answer(&question, typed.trim()).or_else(|| {
                    self.open(Dialog::Ask(question));
                    Some(Effect::Bell)
                })
            }
            Dialog::Ask(_) => self.open(dialog).or(self.edit(code)),
            Dialog::Pick(mut picker) => {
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
    fn answer(&mut self, question: &Question, typed: &str) -> Option<Effect> {
        let table = || Some(typed.to_owned()).filter(|table| !table.is_empty());
        let command = match question.clone() {
            Question::NewGuests(table) => {
                let guests = if typed.is_empty() { 1 } else { typed.parse().ok()? };
                return self.open_order(OrderKind::Table, Some(table), guests, Then::Show);
            }
            Question::TableForLines(picks) => {
                return self.open_order(OrderKind::Table, Some(table()?), 1, Then::MoveThere(picks));
            }
            Question::Guests(order) => Command::Guests { order, guests: typed.parse().ok()? },
            Question::Parts(check) => Command::PreBill { check, parts: typed.parse().ok()?, print: None },
            Question::TableForGuests(order) => Command::Transfer { order, table: table()? },
            Question::Discount(check) => {
                let (percent, reason) = typed.split_once(' ').unwrap_or((typed, ""));
                let hundredths = if percent == "0" { 0 } else { hundredths(percent.trim_end_matches('%'))? };
                Command::Discount { check, hundredths, reason: reason.trim().to_owned() }
            }
            Question::Tip { order, is_by_card } => Command::Tip { order, amount: amount(typed)?, is_by_card },
            Question::Left(item, _) => Command::Stop { item, left: table().map(|left| left.parse()).transpose().ok()? },
        };
        Some(Effect::Run(command))
    }
}
