//! Search as you type, by name or code prefix; and the shop's quick keys.
//!
//! Digits go into the search text until Enter or ↓ moves to the list, where they select one of the first nine rows.

use domain::ids::ItemCode;
use domain::quantity::Quantity;
use messages::v1::catalogue::Item;
use messages::v1::till::TillCommand;
use tui::entry::{InputLine, ParsedInput};
use tui::input::{CommandFailure, ScreenEffect};
use tui::key::{KeyCode, KeyEvent};
use tui::navigation::{by_digit, moved};

use super::{CashierOverlay, Screen, ScreenPage};

/// The shortest search text: one letter matches half the catalogue.
const SEARCH_CHARS_MIN: usize = 2;
/// One result per digit key.
pub const FOUND_MAX: usize = 9;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SearchDialog {
    pub entry: InputLine,
    /// The text for which `items` were found; none while nothing was.
    pub found_for: Option<String>,
    pub items: Vec<Item>,
    /// The row, once the cashier went to the list.
    pub at: Option<usize>,
    /// The quantity to sell of the chosen item.
    pub quantity: Option<Quantity>,
}

impl SearchDialog {
    fn text(&self) -> Option<String> {
        let text = self.entry.as_str().trim();
        (text.chars().count() >= SEARCH_CHARS_MIN).then(|| text.to_owned())
    }

    /// Whether results for the current text are still awaited.
    pub fn is_searching(&self) -> bool {
        self.text().is_some() && self.text() != self.found_for
    }
}

impl CashierOverlay {
    /// Results for an outdated search text are ignored.
    pub(super) fn found(&mut self, text: &str, items: Vec<Item>) {
        if let ScreenPage::Search(search) = &mut self.page
            && search.text().as_deref() == Some(text)
        {
            search.items = items;
            search.items.truncate(FOUND_MAX);
            search.found_for = Some(text.to_owned());
            search.at = search.at.filter(|at| *at < search.items.len());
        }
    }

    fn key_on_search_text(&mut self, key: KeyEvent, is_scripted: bool) -> Option<ScreenEffect> {
        let ScreenPage::Search(search) = &mut self.page else { return None };
        match key.code {
            KeyCode::Esc if search.entry.is_empty() || !is_scripted => return self.turn_to(ScreenPage::Base),
            KeyCode::Esc => search.entry.clear(),
            KeyCode::F(2) => return self.turn_to(ScreenPage::Base),
            KeyCode::Enter | KeyCode::Down => {
                let has_results = !search.items.is_empty() && !search.is_searching();
                search.at = has_results.then_some(0);
                return (!has_results).then_some(ScreenEffect::Bell);
            }
            KeyCode::Backspace => search.entry.erase(),
            KeyCode::Char(c) if !search.entry.push(c) => return Some(ScreenEffect::Bell),
            KeyCode::Char(_) => {}
            _ => return None,
        }
        let text = search.text();
        if text.is_none() {
            search.items = Vec::new();
            search.found_for = None;
        }
        text.map(ScreenEffect::Search)
    }
}

impl Screen {
    pub(super) fn open_search(&mut self, typed: &str) -> Option<ScreenEffect> {
        let (quantity, text) = match ParsedInput::read(typed) {
            ParsedInput::Quantity(quantity) => (Some(quantity), String::new()),
            ParsedInput::Code { data, quantity } => (quantity, data),
            ParsedInput::BadQuantity => (None, String::new()),
        };
        self.search_for(&text, quantity)
    }

    /// Opens the search if the cashier has typed a word that is no item's code. A script gets the refusal instead.
    pub(super) fn search_typed_name(
        &mut self,
        command: &TillCommand,
        failure: &CommandFailure,
    ) -> Option<ScreenEffect> {
        let TillCommand::Scan { data, quantity } = command else { return None };
        let is_unknown = matches!(failure, CommandFailure::Till(error) if error.code() == "unknown_code");
        // A slow scanner types too, but its codes have digits or signs among their letters.
        let is_word = |word: &str| {
            word.chars().count() >= SEARCH_CHARS_MIN
                && word.chars().all(|letter| letter.is_alphabetic() || "-'’".contains(letter))
        };
        let is_typed_name = self.by_hand && self.chosen_item.is_none() && data.split_whitespace().any(is_word);
        if !is_unknown || !is_typed_name || self.scripted || self.overlay.page != ScreenPage::Base {
            return None;
        }
        self.by_hand = false;
        self.search_for(data, *quantity)
    }

    fn search_for(&mut self, text: &str, quantity: Option<Quantity>) -> Option<ScreenEffect> {
        let mut search = SearchDialog { quantity, ..SearchDialog::default() };
        search.entry.set(text);
        let query = search.text();
        self.open(ScreenPage::Search(search));
        query.map(ScreenEffect::Search)
    }

    pub(super) fn key_on_search(&mut self, key: KeyEvent) -> Option<ScreenEffect> {
        let ScreenPage::Search(search) = &mut self.overlay.page else { return None };
        let Some(at) = search.at else { return self.overlay.key_on_search_text(key, self.scripted) };
        if at == 0 && key.code == KeyCode::Up {
            search.at = None;
            return None;
        }
        if let Some(to) = moved(at, search.items.len(), key.code) {
            search.at = Some(to);
            return None;
        }

        let row = match key.code {
            KeyCode::Esc | KeyCode::Backspace => {
                search.at = None;
                return None;
            }
            KeyCode::Enter => at,
            code => match by_digit(code) {
                Some(row) if row < search.items.len() => row,
                _ => return Some(ScreenEffect::Bell),
            },
        };
        let code = search.items.get(row).map(|item| item.code.clone())?;
        let quantity = search.quantity;
        self.sell_chosen(code, quantity)
    }

    pub(super) fn sell_chosen(&mut self, code: ItemCode, quantity: Option<Quantity>) -> Option<ScreenEffect> {
        self.overlay.page = ScreenPage::Base;
        self.chosen_item = Some(code.clone());
        self.send_by_hand(TillCommand::Scan { data: code.0, quantity })
    }

    pub(super) fn open_quick_keys(&mut self) -> Option<ScreenEffect> {
        if self.shop.quick_keys.keys.is_empty() {
            return self.overlay.refuse("no_quick_keys", None);
        }
        // `3*` waits for its code, as it does for the scanner.
        self.overlay.turn_to(ScreenPage::QuickKeys)
    }

    pub(super) fn key_on_quick_keys(&mut self, key: KeyEvent) -> Option<ScreenEffect> {
        if matches!(key.code, KeyCode::Esc | KeyCode::Insert) {
            return self.overlay.turn_to(ScreenPage::Base);
        }
        let Some(index) = by_digit(key.code) else { return Some(ScreenEffect::Bell) };
        let typed = self.entry.take();
        let quantity = match ParsedInput::read(&typed) {
            ParsedInput::Quantity(quantity) => Some(quantity),
            ParsedInput::Code { .. } | ParsedInput::BadQuantity => None,
        };
        self.sell_quick(index, quantity)
    }

    /// Sells the item on a quick key, counted from 0.
    pub(super) fn sell_quick(&mut self, index: usize, quantity: Option<Quantity>) -> Option<ScreenEffect> {
        match self.shop.quick_keys.keys.get(index).map(|key| key.item.clone()) {
            Some(code) => self.sell_chosen(code, quantity),
            None => self.overlay.refuse("no_such_quick_key", None),
        }
    }
}
