//! A return with a receipt: choosing the lines, their quantities, and a refund or an exchange.

use domain::quantity::Quantity;
use messages::v1::receipt::{FoundReceipt, ReceiptTender};
use messages::v1::till::{ReturnLine, TillCommand};
use tui::entry::{self, InputLine};
use tui::input::ScreenEffect;
use tui::key::{KeyCode, KeyEvent};
use tui::key_names;
use tui::navigation::moved;

use super::{Screen, ScreenPage};
use crate::actions;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReturnDialog {
    pub found: FoundReceipt,
    /// The lines that can still be returned, with the chosen quantities.
    pub lines: Vec<BackLine>,
    pub at: usize,
    /// The quantity that is being typed for the line.
    pub entry: InputLine,
    /// What goes back and how, once the lines are chosen.
    pub refund: Option<Vec<ReceiptTender>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BackLine {
    pub line: u32,
    pub left: Quantity,
    pub taken: Quantity,
}

impl ReturnDialog {
    pub fn of(found: FoundReceipt) -> ReturnDialog {
        let left = |line: u32, sold: Quantity| {
            let came_back = found.returned.iter().filter(|returned| returned.line == line);
            sold - came_back.map(|returned| returned.quantity).sum()
        };
        let lines = found.receipt.lines.iter().filter(|line| !line.voided);
        let lines = lines
            .map(|line| BackLine { line: line.line, left: left(line.line, line.quantity), taken: Quantity::ZERO })
            .filter(|line| line.left.is_positive())
            .collect();
        ReturnDialog { lines, found, at: 0, entry: InputLine::default(), refund: None }
    }

    fn chosen(&self) -> Vec<ReturnLine> {
        let lines = self.lines.iter().filter(|line| line.taken.is_positive());
        lines.map(|line| ReturnLine { line: line.line, quantity: line.taken }).collect()
    }

    /// Adds a scan to the first of its lines that has something left. False if none has.
    pub(crate) fn pick(&mut self, picked: &[ReturnLine]) -> bool {
        let with_room = |pick: &ReturnLine| {
            let at = self.lines.iter().position(|line| line.line == pick.line && line.taken < line.left)?;
            Some((at, pick.quantity))
        };
        let Some((at, quantity)) = picked.iter().find_map(with_room) else { return false };
        let line = &mut self.lines[at];
        line.taken = (line.taken + quantity).min(line.left);
        (self.at, self.refund) = (at, None);
        true
    }
}

impl Screen {
    pub(super) fn scan_on_back(&mut self, data: String) -> Option<ScreenEffect> {
        let ScreenPage::Back(back) = &self.page else { return None };
        self.send_scanned(TillCommand::PickReturn { of: back.found.receipt.uid, data })
    }

    pub(super) fn key_on_back(&mut self, key: KeyEvent) -> Option<ScreenEffect> {
        let ScreenPage::Back(back) = &mut self.page else { return None };
        let of = back.found.receipt.uid;
        let lines = back.chosen();
        if key.code == KeyCode::F(8) && !lines.is_empty() && back.entry.is_empty() {
            return self.send_by_hand(TillCommand::Exchange { of, lines });
        }
        if back.refund.is_some() {
            if matches!(key.code, KeyCode::Esc | KeyCode::F(7)) {
                back.refund = None;
                return None;
            }
            let name = key_names::name_of(&key.code.into());
            let chosen = actions::refunds().find(|(_, known)| known.keys.contains(&name.as_str()));
            let Some((tender, _)) = chosen else { return Some(ScreenEffect::Bell) };
            return self.send_by_hand(TillCommand::Return { of: Some(of), lines, tender });
        }
        if let Some(to) = moved(back.at, back.lines.len(), key.code) {
            back.at = to;
            back.entry.clear();
            return None;
        }
        match key.code {
            KeyCode::Esc if !back.entry.is_empty() => back.entry.clear(),
            KeyCode::Esc => self.page = ScreenPage::Base,
            KeyCode::Backspace => back.entry.erase(),
            KeyCode::Char('*') => back.lines.iter_mut().for_each(|line| line.taken = line.left),
            KeyCode::Char('-') | KeyCode::Delete => {
                if let Some(line) = back.lines.get_mut(back.at) {
                    line.taken = Quantity::ZERO;
                }
            }
            KeyCode::Char('+') | KeyCode::F(8 | 12) => {
                if !back.entry.is_empty() {
                    return self.refuse("finish_entry_first", None);
                }
                if lines.is_empty() {
                    return self.refuse("nothing_chosen", None);
                }
                if !self.scripted {
                    return self.send_by_hand(TillCommand::PlanReturn { of, lines });
                }
                back.refund = Some(Vec::new());
            }
            KeyCode::Enter => return self.take_back_line(),
            KeyCode::Char(c) if c.is_ascii_digit() || c == '.' || c == ',' => {
                return (!back.entry.push(c)).then_some(ScreenEffect::Bell);
            }
            KeyCode::Char(_) => return Some(ScreenEffect::Bell),
            _ => {}
        }
        None
    }

    /// Enter alone takes all that is left of the line.
    fn take_back_line(&mut self) -> Option<ScreenEffect> {
        let ScreenPage::Back(back) = &mut self.page else { return None };
        let last = back.lines.len().saturating_sub(1);
        let typed = back.entry.take();
        let line = back.lines.get_mut(back.at)?;
        let wanted = if typed.is_empty() { Some(line.left) } else { entry::quantity(&typed) };
        match wanted {
            None => return self.refuse("bad_quantity", None),
            Some(quantity) if quantity > line.left => return self.refuse("return_too_much", None),
            Some(quantity) => line.taken = quantity,
        }
        back.at = (back.at + 1).min(last);
        None
    }
}
