//! Counting the drawer: as a total, or by denomination.

use domain::money::Money;
use messages::v1::document::DenominationCount;
use messages::v1::settings::CashRules;
use messages::v1::till::{CountedCash, TillCommand};
use tui::entry::InputLine;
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
    /// 0 is the sum, the rest are the pieces.
    pub at: usize,
}

impl CountDialog {
    pub fn new(closing: bool, rules: &CashRules) -> CountDialog {
        let pieces = rules.denominations.iter().map(|worth| (*worth, InputLine::default())).collect();
        CountDialog { closing, sum: InputLine::default(), pieces, at: 0 }
    }

    /// Returns the count so far, or `None` if an entry is not a number.
    pub fn counted(&self) -> Option<CountedCash> {
        let typed: Vec<_> = self.pieces.iter().filter(|(_, count)| !count.is_empty()).collect();
        if typed.is_empty() {
            return self.sum.amount().map(CountedCash::from);
        }
        let mut pieces = Vec::new();
        let mut minor = 0i64;
        for (worth, count) in typed {
            let count: u32 = count.as_str().parse().ok()?;
            minor = worth.minor().checked_mul(i64::from(count))?.checked_add(minor)?;
            pieces.push(DenominationCount { worth: *worth, count });
        }
        Some(CountedCash { amount: Money::from_minor(minor), pieces })
    }

    /// Returns the entry that the cursor is in.
    pub(super) fn field(&mut self) -> &mut InputLine {
        match self.at.checked_sub(1).and_then(|index| self.pieces.get_mut(index)) {
            Some((_, field)) => field,
            None => &mut self.sum,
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
    pub(super) fn key_on_count(&mut self, key: KeyEvent) -> Option<ScreenEffect> {
        let ScreenPage::Count(count) = &mut self.overlay.page else { return None };
        if let Some(to) = moved(count.at, count.pieces.len() + 1, key.code) {
            count.at = to;
            return None;
        }

        let by_pieces = count.by_pieces();
        let at = count.at;
        let rows = count.pieces.len();
        let field = count.field();
        match key.code {
            KeyCode::Esc if !field.is_empty() => field.clear(),
            KeyCode::Esc if at > 0 => count.at = 0,
            KeyCode::Esc => self.overlay.page = ScreenPage::Base,
            KeyCode::Backspace => field.erase(),
            // Go to the total, so that the cashier checks it before it is sent.
            KeyCode::Char('+') | KeyCode::F(12) if at > 0 => count.at = 0,
            KeyCode::Enter if at > 0 => count.at = if at < rows { at + 1 } else { 0 },
            KeyCode::Enter => return self.send_count(),
            KeyCode::Char(_) if at == 0 && by_pieces => return Some(ScreenEffect::Bell),
            KeyCode::Char(c) if c.is_ascii_digit() || (at == 0 && (c == '.' || c == ',')) => {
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
            return Some(ScreenEffect::Bell);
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
