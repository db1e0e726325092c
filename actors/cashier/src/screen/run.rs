//! The characters that came in a row, and whether they are a barcode by their length and check digit.

use std::ops::Range;

use domain::barcode::{BarcodeContent, ScannedCode, has_check_digit};
use tui::layout;

/// The short form of UPC-E.
pub(super) const CODE_DIGITS_MIN: usize = 6;
/// EAN-8. A number of this many digits is an amount only if it is typed with its decimals.
const BARCODE_DIGITS_MIN: usize = 8;
/// Two menu digits and the longest amount are shorter than this.
const MENU_AND_AMOUNT_DIGITS: usize = 10;
/// Longer than any code; further characters are not kept.
const RUN_BYTES_MAX: usize = 1_024;

#[derive(Clone, Debug, Default)]
pub(super) struct KeyRun {
    text: String,
    /// Length in bytes of the prefix that chose rows of menus or lists.
    picked: usize,
    /// Length in bytes of the prefix that came while the screen took no keys.
    early: usize,
}

impl KeyRun {
    pub(super) fn of(text: &str) -> KeyRun {
        KeyRun { text: text.to_owned(), ..KeyRun::default() }
    }

    pub(super) fn push(&mut self, character: char) {
        if self.text.len() < RUN_BYTES_MAX {
            self.text.push(character);
        }
    }

    pub(super) fn push_picked(&mut self, digit: char) {
        self.push(digit);
        self.picked = self.text.len();
    }

    pub(super) fn push_early(&mut self, character: char) {
        self.push(character);
        self.early = self.text.len();
    }

    pub(super) fn erase(&mut self) {
        if self.text.len() > self.picked.max(self.early) {
            self.text.pop();
        }
    }

    /// Returns what was typed on the page that is open now.
    pub(super) fn on_page(&self) -> &str {
        &self.text[self.picked..]
    }

    /// Finds the groups of digits, except those that go on with one or two decimals.
    fn groups(&self) -> impl Iterator<Item = Range<usize>> {
        let mut end = 0;
        let groups = self.text.as_bytes().chunk_by(|a, b| a.is_ascii_digit() && b.is_ascii_digit());
        let groups = groups.filter_map(move |chunk| {
            end += chunk.len();
            chunk[0].is_ascii_digit().then(|| end - chunk.len()..end)
        });
        groups.filter(|group| {
            let decimals = self.text[group.end..].strip_prefix(['.', ',']);
            decimals.is_none_or(|rest| rest.chars().take_while(char::is_ascii_digit).count() > 2)
        })
    }

    /// Finds the EAN or UPC with a correct check digit at the end of a group of digits; something may be typed before
    /// it.
    fn gtin_at(&self) -> Option<Range<usize>> {
        self.groups().filter_map(|group| self.gtin_ending(group)).last()
    }

    fn gtin_ending(&self, group: Range<usize>) -> Option<Range<usize>> {
        for length in [14, 13, 12, 8] {
            if length > group.len() {
                continue;
            }
            let start = group.end - length;
            let digits = &self.text[start..group.end];
            // A zero before a barcode is more likely the end of a typed amount, and means the same item anyway.
            let is_padded = length == 14 && digits.starts_with('0');
            if !is_padded && is_gtin(digits) {
                return Some(start..group.end);
            }
        }
        None
    }

    /// Finds a marking code or GS1 elements: a number of 14 digits, and then any characters at all.
    pub(super) fn marking(&self) -> Option<String> {
        let group = self.groups().find(|group| group.len() >= 14)?;
        let (before, code) = self.text.split_at(group.start);
        let is_number = |digits: Option<&str>| digits.is_some_and(has_check_digit);
        let tagged = code.starts_with("01") && group.len() >= 18 && is_number(code.get(2..16));
        let bare = code.starts_with('0') && code.contains(char::is_alphabetic) && is_number(code.get(..14));
        // After a command word the code is that word's argument.
        ((tagged || bare) && !before.contains(char::is_alphabetic)).then(|| layout::latin(code))
    }

    /// Finds the barcode in the run, if a check digit proves that there is one.
    pub(super) fn barcode(&self) -> Option<String> {
        self.marking().or_else(|| self.gtin_at().map(|at| self.text[at].to_owned()))
    }

    /// Whether the first digits of the barcode chose rows of menus or lists.
    pub(super) fn barcode_picked(&self) -> bool {
        !is_gtin(self.on_page()) && self.gtin_at().is_some_and(|at| at.start < self.picked)
    }

    /// Whether the run holds digits that cannot be a typed number, whatever their check digit: too many, padded with
    /// zeros, or begun before the screen took keys.
    pub(super) fn is_code(&self) -> bool {
        self.groups().any(|group| {
            let on_page = &self.text[self.picked.clamp(group.start, group.end)..group.end];
            group.len() >= MENU_AND_AMOUNT_DIGITS
                || on_page.len() >= BARCODE_DIGITS_MIN
                || (on_page.len() >= CODE_DIGITS_MIN && on_page.starts_with('0'))
                || (group.start < self.early && self.early < group.end)
        })
    }

    /// Menu digits and a round amount can pass for an EAN-8: `F9 2 1 100000` does.
    pub(super) fn is_round_amount_after_menu(&self) -> bool {
        let amount = self.on_page();
        let long = (CODE_DIGITS_MIN..BARCODE_DIGITS_MIN).contains(&amount.len());
        self.picked > 0 && long && amount.ends_with("00") && !self.is_code()
    }

    /// Digits of which only the catalogue can tell whether they are a barcode.
    pub(super) fn doubtful(&self) -> Option<String> {
        let group = self.groups().last().filter(|group| group.len() >= CODE_DIGITS_MIN)?;
        Some(self.text[group].to_owned())
    }

    /// Three to five digits that may be a shop's own barcode. Multiples of 50 are banknotes, whatever else they are.
    pub(super) fn short_code(&self) -> Option<String> {
        let number: u32 = self.text.parse().ok()?;
        ((3..CODE_DIGITS_MIN).contains(&self.text.len()) && !number.is_multiple_of(50)).then(|| self.text.clone())
    }

    /// Returns the run with a burst after it, if the burst is only the end of a barcode that began slowly.
    pub(super) fn joined(&self, burst: &str) -> Option<KeyRun> {
        if self.text.is_empty() || is_long_gtin(burst) {
            return None;
        }
        let joined = KeyRun { text: format!("{}{burst}", self.text), ..*self };
        joined.barcode().is_some_and(|code| code.len() > burst.len()).then_some(joined)
    }
}

pub(super) fn is_gtin(text: &str) -> bool {
    text.len() >= BARCODE_DIGITS_MIN && matches!(ScannedCode::parse(text).reading, BarcodeContent::Gtin(_))
}

/// UPC-A or longer.
pub(super) fn is_long_gtin(text: &str) -> bool {
    text.len() >= 12 && is_gtin(text)
}
