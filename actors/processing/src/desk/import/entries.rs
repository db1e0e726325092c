//! Gathers the good rows of a file of customers, and finds those that are of one person.

use std::collections::HashMap;

use domain::customer::PHONES_MAX;
use domain::loyalty::phone;
use domain::text::is_same_name;
use domain::validation::ValidationError;
use domain::{require, validation_error};
use imports::ImportReport;

use super::{CustomerEntry, balances};
use crate::machine::customer::CARDS_MAX;

/// More people with nothing but one name, such as "Guest", are joined.
const NAMESAKES_MAX: usize = 50;

/// The good rows, with an index of their numbers.
#[derive(Default)]
pub(super) struct CustomerEntries {
    pub(super) all: Vec<CustomerEntry>,
    by_key: HashMap<String, Vec<usize>>,
    /// It has the first row with each mail address, in lower case.
    row_by_email: HashMap<String, u64>,
    /// It has the rows that have only a name.
    row_by_name: HashMap<String, u64>,
    /// It has the earlier till's ids of the people who have only this name.
    ids_by_name: HashMap<String, Vec<String>>,
}

/// The same for all spellings of a number.
fn index_key(number: &str) -> String {
    phone::spellings(number).into_iter().min_by_key(String::len).unwrap_or_default()
}

/// "Ann" may be "Ann Lee", but the names of two companies often begin alike.
fn is_part_of(short: &str, long: &str) -> bool {
    short.split(' ').all(|word| long.split(' ').any(|other| is_same_name(word, other)))
}

impl CustomerEntries {
    fn holder(&self, number: &str) -> Option<usize> {
        let mut alike = self.by_key.get(&index_key(number))?.iter().copied();
        alike.find(|index| self.all[*index].numbers.iter().any(|known| phone::same(known, number)))
    }

    /// Notes which of several people with only this name the row is, by the earlier till's `id`.
    pub(super) fn count_namesakes(&mut self, entry: &mut CustomerEntry, id: &str) {
        let Some(name) = entry.only_name().filter(|_| !id.is_empty()) else { return };
        let ids = self.ids_by_name.entry(domain::search::fold(name)).or_default();
        if ids.len() < NAMESAKES_MAX && ids.iter().all(|known| known != id) {
            entry.namesakes_before = ids.len();
            ids.push(id.to_owned());
        }
    }

    /// Joins a row to the earlier one with the same name and a shared number or mail address, and adds its
    /// balances. A name alone joins only rows without balances. Returns the row if there is none such.
    pub(super) fn join_duplicate(&mut self, entry: CustomerEntry, report: &mut ImportReport) -> Option<CustomerEntry> {
        let by_row = |row: &u64| self.all.binary_search_by_key(row, |known| known.row).ok();
        let by_email = || by_row(self.row_by_email.get(&entry.email().to_lowercase())?);
        let only_name = entry.only_name().filter(|_| entry.namesakes_before == 0);
        let by_name = || by_row(self.row_by_name.get(&domain::search::fold(only_name?))?);
        let holders = Vec::from_iter(entry.numbers.iter().filter_map(|number| self.holder(number)));
        let Some(index) = holders.first().copied().or_else(by_email).or_else(by_name) else { return Some(entry) };
        let first = &mut self.all[index];
        let has_same_email = !entry.email().is_empty() && entry.email().eq_ignore_ascii_case(first.email());
        let names = first.name.as_ref().zip(entry.name.as_ref());
        let other_names = names.filter(|(one, other)| !is_part_of(one, other) && !is_part_of(other, one));
        let other_names = other_names.map(|(one, other)| format!("{other} → {one}"));
        let is_namesake = other_names.is_none() || has_same_email && !holders.is_empty();
        // The same balances twice are more likely a repeated row than two accounts.
        let may_add = entry.only_name().is_none() && entry.balances != first.balances;
        let is_plain =
            !entry.is_gift_card && !first.is_gift_card && (may_add || entry.opening_balances().next().is_none());
        let has_room = first.numbers.len() + entry.numbers.len() <= CARDS_MAX.min(PHONES_MAX);
        if !(is_namesake && is_plain && has_room && holders.iter().all(|other| *other == index)) {
            return Some(entry);
        }

        if let Some(names) = other_names {
            report.warn("joined-names", "", names);
        }
        if !has_same_email && !first.email().is_empty() && !entry.email().is_empty() {
            report.warn("second-email", "", format_args!("{}: {}", entry.row, entry.email()));
        }
        first.wants_offers = [first.wants_offers, entry.wants_offers].into_iter().flatten().min();
        balances::add_up(&mut first.balances, entry.opening_balances());
        first.name = first.name.take().or(entry.name);
        first.birthday = first.birthday.flatten().map(Some).or(entry.birthday);
        let mut added = entry.numbers;
        added.retain(|number| !first.numbers.iter().any(|known| phone::same(known, number)));
        if let Some((contact, mut other)) = first.contact.as_mut().zip(entry.contact) {
            contact.phones.extend(other.phones.drain(..).filter(|number| added.contains(number)));
            contact.fill_from(other);
        }
        for number in added {
            self.by_key.entry(index_key(&number)).or_default().push(index);
            first.numbers.push(number);
        }
        None
    }

    /// Takes the phones and the mail address that an earlier row has away from somebody with another name.
    /// Returns whether there were any.
    pub(super) fn drop_shared(&self, entry: &mut CustomerEntry) -> bool {
        let (Some(name), Some(contact)) = (&entry.name, &mut entry.contact) else { return false };
        let is_other = |known: &CustomerEntry| known.name.as_ref().is_some_and(|known| !is_same_name(known, name));
        let is_taken = |number: &mut String| self.holder(number).is_some_and(|index| is_other(&self.all[index]));
        let phones = Vec::from_iter(contact.phones.extract_if(.., is_taken));
        entry.numbers.retain(|number| !phones.contains(number));
        let row = self.row_by_email.get(&contact.email.to_lowercase());
        let owner = row.and_then(|row| self.all.binary_search_by_key(row, |known| known.row).ok());
        let loses_email = entry.numbers.is_empty() && owner.is_some_and(|index| is_other(&self.all[index]));
        if loses_email {
            contact.email.clear();
        }
        loses_email || !phones.is_empty()
    }

    pub(super) fn add(&mut self, entry: CustomerEntry) -> Result<(), ValidationError> {
        for number in &entry.numbers {
            if let Some(index) = self.holder(number) {
                return Err(validation_error!("", "import-number-twice", given = number, row = self.all[index].row));
            }
        }
        if !entry.email().is_empty() {
            let first = *self.row_by_email.entry(entry.email().to_lowercase()).or_insert(entry.row);
            // A household may share an address, if its members have numbers that tell them apart.
            let is_told_apart = first == entry.row || !entry.numbers.is_empty();
            require!(is_told_apart, "", "import-number-twice", given = entry.email(), row = first);
        }
        if let Some(name) = entry.only_name().filter(|_| entry.namesakes_before == 0) {
            let first = *self.row_by_name.entry(domain::search::fold(name)).or_insert(entry.row);
            require!(first == entry.row, "", "import-number-twice", given = name, row = first);
        }
        for number in &entry.numbers {
            self.by_key.entry(index_key(number)).or_default().push(self.all.len());
        }
        self.all.push(entry);
        Ok(())
    }
}
