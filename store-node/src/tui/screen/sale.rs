//! Keys of the sale screen: codes, quantities, words, and what every action of the list does.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use messages::v1::receipt::ReceiptLine;
use messages::v1::till::{DiscountBy, TillCommand};
use messages::v1::view::TillView;

use super::list::moved;
use super::{Action, Count, Form, FormKind, Menu, Page, Purpose, Question, Screen};
use crate::tui::actions::{Act, On};
use crate::tui::entry::{Keyed, hundredths};
use crate::tui::shop::Spoken;

/// Longest quantity before the `*` in a scan: "999999.999".
const QUANTITY_CHARS_MAX: usize = 10;

impl Screen {
    pub(super) fn key_on_sale(&mut self, view: &TillView, key: KeyEvent) -> Option<Action> {
        // Inside a code, a minus or a percent sign is a character and not a key.
        let in_code = match key.code {
            KeyCode::Char('-') => !self.entry.is_empty(),
            KeyCode::Char('%') => !self.entry.is_empty() && hundredths(self.entry.as_str()).is_none(),
            _ => false,
        };
        if let Some(act) = self.shop.act_of(&key, On::Sale).filter(|_| !in_code) {
            return self.act(view, act, None);
        }
        match key.code {
            _ if key.modifiers.contains(KeyModifiers::CONTROL) => None,
            KeyCode::Enter => self.entered(view),
            KeyCode::Backspace => {
                self.entry.erase();
                None
            }
            KeyCode::Char(c) => (!self.entry.push(c)).then_some(Action::Bell),
            code => {
                self.move_selection(view, code);
                None
            }
        }
    }

    pub(super) fn scan_on_sale(&mut self, data: String) -> Option<Action> {
        self.selected = None;
        // `3*`, then the scanner: the quantity waits in the entry for its code.
        if let Keyed::Quantity(quantity) = Keyed::read(self.entry.as_str()) {
            self.entry.clear();
            return self.send_scanned(TillCommand::Scan { data, quantity: Some(quantity) });
        }
        // A marking code may have a star in it, but never so near to its beginning.
        let near = data.split_once('*').is_some_and(|(before, _)| before.len() <= QUANTITY_CHARS_MAX);
        let command = match Keyed::read(&data) {
            Keyed::Code { data, quantity } if near => TillCommand::Scan { data, quantity },
            _ => TillCommand::Scan { data, quantity: None },
        };
        self.send_scanned(command)
    }

    /// Performs an action. A command word brings its own argument; for a key the argument is the input line.
    pub(super) fn act(&mut self, view: &TillView, act: Act, spoken: Option<Spoken>) -> Option<Action> {
        let by_key = spoken.is_none();
        let word = spoken.as_ref().map(|spoken| spoken.word.clone()).unwrap_or_default();
        let typed = match (spoken, act) {
            (Some(spoken), _) => spoken.argument,
            (None, Act::Weigh | Act::Search | Act::CheckPrice | Act::Customer | Act::Discount) => self.entry.take(),
            (None, Act::Pay(_) | Act::Burn | Act::ChangeToPoints | Act::PercentOff) => self.entry.take(),
            (None, _) => String::new(),
        };
        match act {
            Act::Total => self.open_payment(view),
            Act::Void => {
                let named = typed.parse().ok();
                let line = named.or_else(|| self.chosen(view).map(|line| line.line));
                self.ask_void(line)
            }
            Act::Quantity if by_key => self.star(),
            Act::Quantity => self.keyed(view, &typed),
            Act::Weigh => self.weigh(&typed),
            Act::Clear => {
                self.dismiss();
                if self.entry.is_empty() {
                    self.selected = None;
                }
                self.entry.clear();
                None
            }
            Act::Search => self.open_search(&typed),
            Act::CheckPrice if typed.is_empty() => self.open_form(FormKind::CheckPrice),
            Act::CheckPrice => self.send_by_hand(TillCommand::CheckPrice { data: typed }),
            Act::Customer if typed.is_empty() => self.open_form(FormKind::Customer),
            Act::Customer => self.send_by_hand(TillCommand::Customer { number: typed }),
            Act::Discount if typed.is_empty() => self.open(Page::Menu { menu: Menu::Discounts, at: 0 }),
            Act::Discount if word == "DA" => self.discount_form(None, &typed),
            Act::Discount => match self.chosen(view).map(|line| line.line) {
                Some(line) => self.discount_form(Some(line), &typed),
                None => self.refuse("no_line", None),
            },
            Act::PercentOff => match hundredths(&typed) {
                Some(hundredths) => {
                    let by = DiscountBy::Percent { hundredths };
                    self.send_by_hand(TillCommand::Discount { line: None, by, reason: String::new() })
                }
                None if typed.is_empty() => self.open_form(FormKind::Discount { line: None, percent: true }),
                None => self.refuse("bad_percent", None),
            },
            Act::Explain => self.send_by_hand(TillCommand::Explain),
            Act::Repeat => self.send_by_hand(TillCommand::RepeatLast),
            Act::Park if view.lines.is_empty() => self.send_by_hand(TillCommand::ListParked),
            Act::Park => self.open_form(FormKind::Park),
            Act::Return => self.open(Page::Menu { menu: Menu::Returns, at: 0 }),
            Act::QuickKeys => self.open_quick_keys(),
            Act::Menu => {
                self.entry.clear();
                self.open_menu()
            }
            Act::Help => {
                self.help = Some(0);
                None
            }
            Act::Copy => self.send_by_hand(TillCommand::Reprint { sequence: None }),
            Act::Lock => self.send_by_hand(TillCommand::Lock { break_: false }),
            Act::Drawer => self.open_form(FormKind::OpenDrawer),
            Act::Leave => self.open(Page::Ask(Question::Leave)),
            Act::Pay(tender) => self.pay(view, tender, &typed),
            Act::Burn => self.burn(view, &typed),
            Act::GiveBack => self.undo_tender(view),
            Act::ChangeToPoints => self.change_to_points(&typed),
            Act::ToReceipt => self.open(Page::Base),
            Act::CashIn => self.open(Page::Menu { menu: Menu::CashIn, at: 0 }),
            Act::CashOut => self.open(Page::Menu { menu: Menu::CashOut, at: 0 }),
            Act::Away => self.open(Page::Menu { menu: Menu::Away, at: 0 }),
            Act::ReportX => self.send_by_hand(TillCommand::ReportX),
            Act::CloseShift => self.open(Page::Count(Count::new(true, &self.shop.cash))),
            Act::Count => self.open(Page::Count(Count::new(false, &self.shop.cash))),
            Act::Reprint => self.list_receipts(Purpose::Print),
            Act::Journal => self.list_receipts(Purpose::Read),
            Act::CorrectTender => self.list_receipts(Purpose::CorrectTender),
            Act::BuyBack => {
                let typed = self.entry.take();
                self.open(Page::Form(Form::filled(FormKind::BuyBack, &typed)))
            }
            Act::Train => self.send_by_hand(TillCommand::Train { on: !view.training }),
            Act::CancelReceipt => self.open(Page::Ask(Question::Cancel)),
            Act::Break => self.send_by_hand(TillCommand::Lock { break_: true }),
            Act::SignOff => self.send_by_hand(TillCommand::SignOff),
        }
    }

    /// Enter on an empty line is ignored: some scanners send it twice.
    fn entered(&mut self, view: &TillView) -> Option<Action> {
        if self.entry.is_empty() {
            return None;
        }
        let typed = self.entry.take();
        match self.shop.spoken(&typed, On::Sale) {
            Some(spoken) => self.act(view, spoken.act, Some(spoken)),
            None => self.keyed(view, &typed),
        }
    }

    /// A code, a quantity, or both.
    fn keyed(&mut self, view: &TillView, typed: &str) -> Option<Action> {
        match Keyed::read(typed) {
            Keyed::BadQuantity => self.refuse("bad_quantity", None),
            Keyed::Code { data, quantity } => match quick(&data) {
                Some(index) => self.sell_quick(index, quantity),
                None => self.send_by_hand(TillCommand::Scan { data, quantity }),
            },
            Keyed::Quantity(quantity) => match self.chosen(view).map(|line| line.line) {
                Some(line) => self.send_by_hand(TillCommand::ChangeQuantity { line, quantity }),
                None => self.refuse("no_line", None),
            },
        }
    }

    fn open_payment(&mut self, view: &TillView) -> Option<Action> {
        if !self.entry.is_empty() {
            return self.refuse("finish_entry_first", None);
        }
        if view.lines.iter().any(|line| !line.voided) || view.exchange.is_some() {
            self.selected = None;
            self.page = Page::Payment;
        }
        None
    }

    fn star(&mut self) -> Option<Action> {
        let quantity_before = self.entry.as_str().chars().all(|c| c.is_ascii_digit() || c == '.' || c == ',');
        if self.entry.is_empty() || !quantity_before {
            return self.refuse("quantity_before_star", None);
        }
        self.entry.push('*');
        None
    }

    fn ask_void(&mut self, line: Option<u32>) -> Option<Action> {
        match line {
            Some(line) => self.open(Page::Ask(Question::Void { line })),
            None => self.refuse("no_line", None),
        }
    }

    /// The selected line, or else the last one that is not voided.
    pub(super) fn chosen<'view>(&self, view: &'view TillView) -> Option<&'view ReceiptLine> {
        let by_number = |number: u32| view.lines.iter().find(|line| line.line == number);
        let last = || {
            view.last_line
                .and_then(by_number)
                .filter(|line| !line.voided)
                .or_else(|| view.lines.iter().rfind(|line| !line.voided))
        };
        self.selected.map_or_else(last, by_number)
    }

    fn move_selection(&mut self, view: &TillView, code: KeyCode) {
        let selected = view.lines.iter().position(|line| Some(line.line) == self.selected);
        let at = selected.unwrap_or(view.lines.len().saturating_sub(1));
        // The first press only shows where the selection is.
        let to =
            if code == KeyCode::Up && self.selected.is_none() { Some(at) } else { moved(at, view.lines.len(), code) };
        if let Some(to) = to {
            self.selected = view.lines.get(to).map(|line| line.line);
        }
    }
}

/// The index, from 0, of the quick key that is typed as `.5` for the fifth.
fn quick(typed: &str) -> Option<usize> {
    let digits = typed.strip_prefix(['.', ','])?;
    let all_digits = (1..=2).contains(&digits.len()) && digits.chars().all(|c| c.is_ascii_digit());
    digits.parse::<usize>().ok().filter(|_| all_digits)?.checked_sub(1)
}
