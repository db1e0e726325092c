//! Counting the drawer: as a total, or by denomination.

use domain::money::Money;
use messages::v1::document::DenominationCount;
use messages::v1::settings::CashRules;
use messages::v1::till::{CountedCash, TillCommand};
use messages::v1::view::TillView;
use tui::entry::{self, InputLine};
use tui::input::ScreenEffect;
use tui::key::{KeyCode, KeyEvent};
use tui::navigation::moved;

use super::{Screen, ScreenPage};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CountDialog {
    /// The shift is closed with it.
    pub closing: bool,
    /// The sum, if it is typed and not counted from pieces.
    pub sum: InputLine,
    pub pieces: Vec<(Money, InputLine)>,
    /// Only a till without a card terminal of its own asks for the total on the terminal's slip.
    pub cards: Option<InputLine>,
    /// 0 is the sum, then come the pieces, and the cards are last.
    pub at: usize,
}

impl CountDialog {
    pub fn new(closing: bool, rules: &CashRules) -> CountDialog {
        let pieces = rules.denominations.iter().map(|worth| (*worth, InputLine::default())).collect();
        CountDialog { closing, sum: InputLine::default(), pieces, cards: None, at: 0 }
    }

    pub(super) fn with_cards(self, is_asked: bool) -> CountDialog {
        CountDialog { cards: is_asked.then(InputLine::default), ..self }
    }

    /// Returns the place of the last entry.
    pub(crate) fn last(&self) -> usize {
        self.pieces.len() + usize::from(self.cards.is_some())
    }

    pub(crate) fn is_at_pieces(&self) -> bool {
        (1..=self.pieces.len()).contains(&self.at)
    }

    pub(crate) fn is_at_cards(&self) -> bool {
        self.cards.is_some() && self.at == self.last()
    }

    /// It is negative after a shift with more refunds than payments.
    pub(crate) fn card_total(&self) -> Option<Money> {
        let typed = self.cards.as_ref()?.as_str();
        match typed.strip_prefix('-') {
            Some(refunded) => entry::amount(refunded).map(|refunded| -refunded),
            None => entry::amount(typed),
        }
    }

    /// Returns the count so far, or `None` if an entry is not a number.
    pub fn counted(&self) -> Option<CountedCash> {
        let has_cards = self.cards.as_ref().is_some_and(|cards| !cards.is_empty());
        let cards = if has_cards { Some(self.card_total()?) } else { None };
        let typed: Vec<_> = self.pieces.iter().filter(|(_, count)| !count.is_empty()).collect();
        if typed.is_empty() {
            return self.sum.amount().map(|sum| CountedCash { cards, ..CountedCash::from(sum) });
        }
        let mut pieces = Vec::new();
        let mut minor = 0i64;
        for (worth, count) in typed {
            let count: u32 = count.as_str().parse().ok()?;
            minor = worth.minor().checked_mul(i64::from(count))?.checked_add(minor)?;
            pieces.push(DenominationCount { worth: *worth, count });
        }
        Some(CountedCash { pieces, cards, ..Money::from_minor(minor).into() })
    }

    /// Returns the entry that the cursor is in.
    pub(super) fn field(&mut self) -> &mut InputLine {
        match self.at.checked_sub(1).and_then(|index| self.pieces.get_mut(index)) {
            Some((_, field)) => field,
            None => self.cards.as_mut().filter(|_| self.at > 0).unwrap_or(&mut self.sum),
        }
    }

    /// Pieces were counted, so the sum is not typed.
    pub fn by_pieces(&self) -> bool {
        self.pieces.iter().any(|(_, count)| !count.is_empty())
    }
}

/// Whether the key is R, on any layout.
pub(super) fn is_recount(key: KeyEvent) -> bool {
    matches!(key.code, KeyCode::Char('r' | 'R' | 'к' | 'К'))
}

impl Screen {
    pub(super) fn open_closing_count(&mut self, view: &TillView) -> Option<ScreenEffect> {
        // The till would refuse only after the count. An expired shift carries its sale over.
        if !view.lines.is_empty() && !view.shift_expired && !self.scripted {
            self.overlay.page = ScreenPage::Base;
            return self.overlay.refuse("receipt_open", None);
        }
        let asks_for_cards = !view.counter.has_card_terminal && !self.scripted;
        self.open(ScreenPage::Count(CountDialog::new(true, &self.shop.cash).with_cards(asks_for_cards)))
    }

    pub(super) fn key_on_count(&mut self, key: KeyEvent) -> Option<ScreenEffect> {
        let ScreenPage::Count(count) = &mut self.overlay.page else { return None };
        if let Some(to) = moved(count.at, count.last() + 1, key.code) {
            count.at = to;
            return None;
        }

        let by_pieces = count.by_pieces();
        let at = count.at;
        let rows = count.last();
        let is_amount = !count.is_at_pieces();
        let is_at_cards = count.is_at_cards();
        let field = count.field();
        match key.code {
            KeyCode::Esc if !field.is_empty() => field.clear(),
            KeyCode::Esc if at > 0 => count.at = 0,
            KeyCode::Esc => self.overlay.page = ScreenPage::Base,
            KeyCode::Backspace => field.erase(),
            // Go to the total, so that the cashier checks it before it is sent.
            KeyCode::Char('+') | KeyCode::F(12) if at > 0 => count.at = 0,
            KeyCode::Enter if at > 0 => count.at = if at < rows { at + 1 } else { 0 },
            KeyCode::Enter | KeyCode::F(2) => return self.send_count(),
            KeyCode::Char('-') if is_at_cards => {
                let typed = field.take();
                field.set(&typed.strip_prefix('-').map_or_else(|| format!("-{typed}"), str::to_owned));
            }
            KeyCode::Char(_) if at == 0 && by_pieces => return Some(ScreenEffect::Bell),
            KeyCode::Char(c) if c.is_ascii_digit() || (is_amount && (c == '.' || c == ',')) => {
                return (!field.push(c)).then_some(ScreenEffect::Bell);
            }
            KeyCode::Char(_) => return Some(ScreenEffect::Bell),
            _ => {}
        }
        None
    }

    fn send_count(&mut self) -> Option<ScreenEffect> {
        let ScreenPage::Count(count) = &mut self.overlay.page else { return None };
        if count.sum.is_empty() && !count.by_pieces() {
            let has_cards = count.card_total().is_some();
            count.at = 0;
            return if has_cards { self.overlay.refuse("cash_not_counted", None) } else { Some(ScreenEffect::Bell) };
        }
        let Some(counted) = count.counted() else {
            count.sum.clear();
            return self.overlay.refuse("bad_amount", None);
        };
        // A cashier sees what differs before the shift is closed.
        let command = if count.closing && self.scripted {
            TillCommand::CloseShift { counted: Some(counted) }
        } else {
            TillCommand::Count { counted }
        };
        self.send_by_hand(command)
    }
}
