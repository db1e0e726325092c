//! Keeps a barcode that arrives slowly, or in parts, from acting as typing.
//!
//! Keys act at once. Before the key that would send them, the [`KeyRun`] is judged: a barcode is wiped from the field that
//! it went into, and handled like any scan.

use std::mem::take;

use domain::barcode::key;
use messages::v1::catalogue::Item;
use messages::v1::till::TillCommand;
use messages::v1::view::{TillMode, TillView};
use tui::entry::InputLine;
use tui::input::ScreenEffect;
use tui::key::{KeyCode, KeyEvent};
use tui::wedge::character;

use super::run::{CODE_DIGITS_MIN, KeyRun, is_gtin, is_long_gtin};
use super::{DialogFieldKind, FormDialog, FormKind, Screen, ScreenPage, ScreenStage};

#[derive(Clone, Debug, Default)]
pub(super) struct TypingState {
    run: KeyRun,
    /// Enter does nothing until another key is pressed: some scanners send it twice.
    after_scan: bool,
    /// Reverses what a digit of the run did by itself, such as selling a quick key's item.
    pub(super) undo: Option<TillCommand>,
    /// The command in flight was sent by a single digit.
    pub(super) by_digit: bool,
    /// The name of the receipt that is being recalled, in case it must be parked again.
    pub(super) parked_name: String,
}

/// What waits for the catalogue's answer to [`ScreenEffect::LookUp`].
#[derive(Clone, Debug)]
pub(super) enum PendingLookup {
    /// An amount, or a short barcode? `key` would send it. The ends of `digits` are tried down to `shortest`.
    Digits { digits: String, shortest: usize, key: KeyEvent },
    /// A badge, or goods?
    Badge(String),
    /// Does the command sell kilograms, or pieces?
    Unit(TillCommand),
}

/// What characters mean at the moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Focus {
    /// A code of goods, with or without `3*` before it.
    Line,
    /// A code, a name or a PIN: anything may be typed.
    Text,
    Reason,
    /// Money, a percentage or a quantity.
    Number,
    /// Each one is a key of a menu or a question.
    Keys,
}

/// Returns what characters mean in the form's current field, and that field.
fn form_focus(form: &mut FormDialog) -> (Focus, Option<&mut InputLine>) {
    let Some(field) = form.fields.get_mut(form.at) else { return (Focus::Keys, None) };
    let focus = match field.kind {
        _ if form.kind == FormKind::BuyBack => Focus::Line,
        DialogFieldKind::Amount | DialogFieldKind::Percent | DialogFieldKind::Quantity => Focus::Number,
        DialogFieldKind::Reason if !matches!(form.kind, FormKind::Gift { .. }) => Focus::Reason,
        _ => Focus::Text,
    };
    (focus, Some(&mut field.value))
}

fn ends_input(key: KeyEvent) -> bool {
    matches!(key.code, KeyCode::Enter | KeyCode::Tab)
}

impl Screen {
    fn focus(&mut self, view: &TillView) -> (Focus, Option<&mut InputLine>) {
        match (self.stage(view), &mut self.overlay.page) {
            _ if self.help.is_some() => (Focus::Keys, None),
            (ScreenStage::Sale, _) => (Focus::Line, Some(&mut self.entry)),
            (ScreenStage::Payment { .. }, _) => (Focus::Number, Some(&mut self.entry)),
            (ScreenStage::SignOn, _) => form_focus(&mut self.sign_on),
            (ScreenStage::Asking, _) => self
                .prompt
                .asking
                .as_mut()
                .and_then(|asking| asking.form.as_mut())
                .map_or((Focus::Keys, None), form_focus),
            (ScreenStage::Form, ScreenPage::Form(form)) => form_focus(form),
            (ScreenStage::Back, ScreenPage::Back(dialog)) => (Focus::Number, Some(&mut dialog.entry)),
            (ScreenStage::Count, ScreenPage::Count(count)) => (Focus::Number, Some(count.field())),
            (ScreenStage::Search, ScreenPage::Search(search)) if search.at.is_none() => (Focus::Text, None),
            (ScreenStage::QuickAdd, ScreenPage::QuickAdd(dialog)) => match dialog.field {
                super::QuickAddField::Price => (Focus::Number, Some(&mut dialog.price)),
                super::QuickAddField::Name => (Focus::Text, None),
            },
            (ScreenStage::Receipts | ScreenStage::Customers, _) => (Focus::Text, None),
            _ => (Focus::Keys, None),
        }
    }

    /// Handles a key that came while the screen took none: it counts only as a part of a barcode.
    pub(super) fn on_early_key(&mut self, view: &TillView, key: KeyEvent) -> Option<ScreenEffect> {
        if ends_input(key) && self.typing.after_scan {
            return None;
        }
        self.typing.after_scan = false;

        if let Some(c) = character(&key) {
            self.typing.run.push_early(c);
            return None;
        }
        let code = self.typing.run.barcode();
        let action = code.and_then(|code| self.take_code(view, code));
        self.typing.run = KeyRun::default();
        action
    }

    pub(super) fn on_key(&mut self, view: &TillView, key: KeyEvent) -> Option<ScreenEffect> {
        if ends_input(key) && self.typing.after_scan {
            return None;
        }
        self.typing.after_scan = false;

        let (focus, field) = self.focus(view);
        let field = KeyRun::of(field.map_or("", |field| field.as_str()));
        if let Some(c) = character(&key)
            && self.is_inside_code(view, c, focus)
        {
            self.typing.run.push(c);
            return (c == '+').then_some(ScreenEffect::Bell);
        }

        let submits_number = matches!(key.code, KeyCode::F(2..) | KeyCode::Char('+' | '/') | KeyCode::Down);
        let submits = ends_input(key) || (focus == Focus::Number && submits_number);
        if !submits {
            return self.press_and_note(view, key);
        }
        match self.typed_barcode(view, key, focus, &field) {
            Some(code) => self.take_code(view, code),
            None => self.submit_typed(view, key, focus, &field),
        }
    }

    /// Returns the barcode that `key` would otherwise submit as typing, if there is one.
    fn typed_barcode(&self, view: &TillView, key: KeyEvent, focus: Focus, field: &KeyRun) -> Option<String> {
        let run = &self.typing.run;
        match focus {
            Focus::Number if run.is_round_amount_after_menu() => None,
            Focus::Number => run.barcode().or_else(|| field.barcode()),
            Focus::Keys => run.barcode(),
            _ if self.scripted => None,
            _ if self.typing.undo.is_some() && run.barcode_picked() => run.barcode(),
            // As wrong PINs, a few barcodes would block the cashier.
            Focus::Text if view.mode == TillMode::Locked && is_long_gtin(run.on_page()) => run.barcode(),
            Focus::Line if run.barcode_picked() || key.code == KeyCode::Tab => run.barcode(),
            // The beginning of the code came early, so the line holds only its end.
            Focus::Line if is_gtin(run.on_page()) && run.on_page() != field.on_page() => run.barcode(),
            Focus::Reason if is_gtin(run.on_page()) => run.barcode(),
            Focus::Line | Focus::Reason | Focus::Text => run.marking(),
        }
    }

    /// Lets `key` submit the input, unless that may be a code which no check digit proves.
    fn submit_typed(&mut self, view: &TillView, key: KeyEvent, focus: Focus, field: &KeyRun) -> Option<ScreenEffect> {
        let run = &self.typing.run;
        // One digit chooses among the items of a code; two are that code typed again.
        let retyped =
            self.stage(view) == ScreenStage::Asking && !self.prompt.asks_yes_or_no() && run.on_page().len() > 1;
        let stray = self.has_stray_keys(view) || run.on_page().len() >= CODE_DIGITS_MIN;
        // A count of notes has no decimals by which a cashier could insist on it.
        let counts_banknotes = matches!(&self.overlay.page, ScreenPage::Count(count) if count.is_at_pieces());
        let short_code = field.short_code().filter(|_| ends_input(key) && !counts_banknotes);
        let shortest = short_code.as_ref().map_or(CODE_DIGITS_MIN, String::len);

        match (focus, run.doubtful().or(short_code)) {
            (Focus::Keys, _) if retyped => self.refuse_run(view, "not_an_answer"),
            _ if self.scripted => self.press_and_note(view, key),
            (Focus::Number, _) if run.is_code() || field.is_code() => self.refuse_run(view, "code_not_number"),
            (Focus::Number, Some(digits)) => {
                self.look_up(digits.clone(), PendingLookup::Digits { digits, shortest, key })
            }
            (Focus::Keys, _) if stray => self.refuse_run(view, "not_an_answer"),
            _ => self.press_and_note(view, key),
        }
    }

    /// Marking codes contain `+`, `-`, `*` and letters, all of which are also keys.
    fn is_inside_code(&self, view: &TillView, c: char, focus: Focus) -> bool {
        let run = &self.typing.run;
        let figure = c.is_ascii_digit() || matches!(c, '.' | ',');
        let inside = match focus {
            _ if run.marking().is_some() => true,
            Focus::Number => !figure && run.is_code(),
            // After a slip of the finger the answer's key works when it is pressed again.
            Focus::Keys => run.is_code() || (self.has_stray_keys(view) && !run.on_page().ends_with(c)),
            Focus::Line | Focus::Text | Focus::Reason => false,
        };
        inside && !self.scripted
    }

    /// Whether digits or letters were typed at a yes-or-no question.
    fn has_stray_keys(&self, view: &TillView) -> bool {
        (self.stage(view) == ScreenStage::Ask || self.prompt.asks_yes_or_no())
            && self.typing.run.on_page().contains(char::is_alphanumeric)
    }

    fn press_and_note(&mut self, view: &TillView, key: KeyEvent) -> Option<ScreenEffect> {
        let before = self.stage(view);
        let action = self.pressed(view, key);
        let sends = matches!(action, Some(ScreenEffect::Send(_)));
        let acted = sends || self.stage(view) != before || (before == ScreenStage::Menu && action.is_none());
        match character(&key) {
            Some(c) if !acted => self.typing.run.push(c),
            Some(c) if c.is_ascii_digit() && !self.scripted => {
                self.typing.run.push_picked(c);
                self.typing.by_digit = sends;
            }
            None if key.code == KeyCode::Backspace => self.typing.run.erase(),
            _ => self.typing = TypingState::default(),
        }
        action
    }

    /// Handles a code that came at a scanner's speed. On a busy machine its beginning may have come as keys.
    pub(super) fn burst(&mut self, view: &TillView, data: String) -> Option<ScreenEffect> {
        if let Some(joined) = self.typing.run.joined(&data) {
            let code = joined.barcode().unwrap_or(data);
            self.typing.run = joined;
            return self.take_code(view, code);
        }
        // A card number has no check digit to tell where it began, and half of one may be somebody else's.
        let (focus, _) = self.focus(view);
        if focus == Focus::Text && !self.typing.run.on_page().is_empty() {
            return self.refuse_run(view, "scan_in_parts");
        }
        self.take_code(view, data)
    }

    fn take_code(&mut self, view: &TillView, code: String) -> Option<ScreenEffect> {
        let picks_line = self.stage(view) == ScreenStage::Back;
        let sells = self.stage(view) == ScreenStage::Sale && self.selected.is_none();
        let keyed = self.quantity_before(&code);
        let TypingState { run, undo, .. } = self.wipe_run(view);
        match (keyed, &mut self.overlay.page) {
            (Some(keyed), ScreenPage::Back(dialog)) if picks_line => dialog.entry.set(&keyed),
            // It counts the goods as it does before a tile. A longer number, or a 0 first, may be part of a code.
            (Some(keyed), _) if sells && !keyed.starts_with('0') && matches!(keyed.parse(), Ok(1_u16..10_000)) => {
                self.entry.set(&format!("{keyed}*"))
            }
            _ => {}
        }
        let refusals = self.overlay.refusals_unread();
        let action = match undo.filter(|_| run.barcode_picked()) {
            Some(undo) => {
                self.overlay.refuse("scan_not_here", Some(code));
                self.send_scanned(undo)
            }
            None => self.scanned(view, code),
        };
        self.typing.after_scan =
            picks_line || action == Some(ScreenEffect::Bell) || self.overlay.refusals_unread() > refusals;
        action
    }

    /// Returns what was keyed at a touch screen before a scan, without the digits of `code` that followed it.
    fn quantity_before(&self, code: &str) -> Option<String> {
        let field =
            if let ScreenPage::Back(dialog) = &self.overlay.page { &dialog.entry } else { &self.entry }.as_str();
        let came_as_keys = self.typing.run.on_page().ends_with(code);
        if came_as_keys && code.contains(field) {
            return None;
        }
        let beginnings = (1..=code.len()).rev().filter_map(|end| code.get(..end));
        let without_code = beginnings.filter(|_| came_as_keys).find_map(|beginning| field.strip_suffix(beginning));
        self.touch.is_in_control.then(|| without_code.unwrap_or(field).to_owned())
    }

    fn refuse_run(&mut self, view: &TillView, code: &str) -> Option<ScreenEffect> {
        self.wipe_run(view);
        self.typing.after_scan = true;
        self.overlay.refuse(code, None)
    }

    /// Clears the whole field, since nobody can tell where an amount ended and the barcode began. `3*` stays.
    fn wipe_run(&mut self, view: &TillView) -> TypingState {
        self.help = None;
        if let Some(asking) = &mut self.prompt.asking {
            asking.at = None;
        }
        match self.focus(view) {
            (Focus::Line, Some(line)) => {
                let typed = line.take();
                line.set(typed.find('*').map_or("", |star| &typed[..=star]));
            }
            (_, Some(field)) => field.clear(),
            (_, None) => {}
        }
        take(&mut self.typing)
    }

    pub(super) fn look_up(&mut self, code: String, lookup: PendingLookup) -> Option<ScreenEffect> {
        self.pending_lookup = Some(lookup);
        Some(ScreenEffect::LookUp(code))
    }

    /// Goes on with what waited for the catalogue; `items` are those that the code means.
    pub(super) fn looked_up(&mut self, view: &TillView, items: &[Item]) -> Option<ScreenEffect> {
        match self.pending_lookup.take()? {
            PendingLookup::Digits { digits, .. } if items.iter().any(|item| is_code_of(item, &digits)) => {
                // A short code may be meant as a number. In a return it only picks a line, which costs nothing.
                if digits.len() < CODE_DIGITS_MIN && self.stage(view) != ScreenStage::Back {
                    return self.refuse_run(view, "short_barcode");
                }
                self.take_code(view, digits)
            }
            // The first digit may have been pressed by a finger.
            PendingLookup::Digits { digits, shortest, key } if digits.len() > shortest => {
                let digits = digits[1..].to_owned();
                self.look_up(digits.clone(), PendingLookup::Digits { digits, shortest, key })
            }
            PendingLookup::Digits { key, .. } => self.press_and_note(view, key),
            PendingLookup::Badge(data) if items.is_empty() => self.badge(data),
            PendingLookup::Badge(data) => self.overlay.refuse("scan_while_asked", Some(data)),
            PendingLookup::Unit(command) => self.check_quantity(command, items),
        }
    }
}

/// Item codes and PLUs count only if they are short and padded with zeros: in a catalogue numbered from 100000, every
/// round amount is one.
fn is_code_of(item: &Item, digits: &str) -> bool {
    let padded = digits.len() < CODE_DIGITS_MIN && digits.starts_with('0');
    padded || item.all_barcodes().any(|barcode| key(barcode) == key(digits))
}
