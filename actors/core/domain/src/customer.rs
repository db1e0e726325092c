//! The one customer of all features: a lasting id, and the contacts that belong to it.
//!
//! Invariant CU-1: journals, documents and account books carry a customer's id, and never a name or a contact. Nothing
//! can be erased from them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::loyalty::phone;
use crate::mail;
use crate::require;
use crate::validation::{ValidationError, check_count, check_text};

pub const PHONES_MAX: usize = 8;
const NAME_CHARS_MAX: usize = 200;
const PHONE_CHARS_MAX: usize = 64;
const ADDRESS_CHARS_MAX: usize = 256;
const NOTE_CHARS_MAX: usize = 500;
/// No card scheme and no country's phones begin like this and are as long.
const ID_PREFIX: &str = "99";
const ID_RANDOM_DIGITS: usize = 18;

/// Makes an id that any node may give out, even while it is cut off. It is also the customer's card in the account book,
/// so `unique` must have random bits, and nobody can guess it.
pub fn new_id(unique: Uuid) -> String {
    let mixed = Uuid::new_v5(&Uuid::NAMESPACE_OID, unique.as_bytes()).as_u128();
    format!("{ID_PREFIX}{:0ID_RANDOM_DIGITS$}", mixed % 10_u128.pow(ID_RANDOM_DIGITS as u32))
}

pub fn is_id(number: &str) -> bool {
    let is_random_part = |rest: &str| rest.len() == ID_RANDOM_DIGITS && rest.bytes().all(|byte| byte.is_ascii_digit());
    number.strip_prefix(ID_PREFIX).is_some_and(is_random_part)
}

/// Returns the phones in a text that may have words and several of them, such as "Lan 090 000 0001 / 0240000002".
pub fn phones_in(text: &str) -> Vec<&str> {
    let is_of_phone = |sign: char| sign.is_ascii_digit() || "+()-. \u{a0}".contains(sign);
    let parts = text.split(|sign| !is_of_phone(sign)).map(|part| part.trim_matches([' ', '\u{a0}', '-', '.']));
    parts.filter(|part| is_phone(part)).collect()
}

/// Tells whether a contact may have this text as a phone: enough digits, and only punctuation between them.
pub fn is_phone(number: &str) -> bool {
    phone::is_dialable(number) && phone::digits(number).is_some() && !is_id(number) && number.len() <= PHONE_CHARS_MAX
}

/// All of it may be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(inline)]
pub struct Contact {
    /// They are as they were typed. No two customers have the same one.
    pub phones: Vec<String>,
    pub email: String,
    pub company: String,
    /// It is one line.
    pub address: String,
    /// Only the staff see it.
    pub note: String,
    /// The customer has agreed to get news and offers.
    pub wants_offers: bool,
    /// It is the id of the price list that the customer is on.
    pub price_list: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, strum::VariantArray)]
#[serde(rename_all = "snake_case")]
pub enum ContactField {
    Email,
    Company,
    Address,
    Note,
    PriceList,
}

impl Contact {
    /// The error names the field as forms do.
    pub fn check(&self) -> Result<(), ValidationError> {
        check_count("phone", self.phones.len(), PHONES_MAX)?;
        for number in &self.phones {
            require!(is_phone(number), "phone", "bad-contact-phone", given = number);
        }
        let email = &self.email;
        require!(email.is_empty() || mail::is_address(email), "email", "bad-contact-email", given = email);
        check_optional("company", &self.company, NAME_CHARS_MAX)?;
        check_optional("address", &self.address, ADDRESS_CHARS_MAX)?;
        check_optional("price_list", &self.price_list, NAME_CHARS_MAX)?;
        check_optional("note", &self.note, NOTE_CHARS_MAX)
    }

    /// Returns the stored phone that is `number`, however that is typed.
    pub fn phone(&self, number: &str) -> Option<&String> {
        self.phones.iter().find(|own| phone::same(own, number))
    }

    pub fn has_email(&self, email: &str) -> bool {
        !email.is_empty() && self.email.to_lowercase() == email.to_lowercase()
    }

    pub fn text_mut(&mut self, field: ContactField) -> &mut String {
        match field {
            ContactField::Email => &mut self.email,
            ContactField::Company => &mut self.company,
            ContactField::Address => &mut self.address,
            ContactField::Note => &mut self.note,
            ContactField::PriceList => &mut self.price_list,
        }
    }

    /// Takes the phones of a duplicate, and the texts that it lacks itself. Returns the fields that it has filled.
    pub fn fill_from(&mut self, mut duplicate: Contact) -> Vec<ContactField> {
        let mut filled = Vec::new();
        for &field in <ContactField as strum::VariantArray>::VARIANTS {
            if self.text_mut(field).is_empty() && !duplicate.text_mut(field).is_empty() {
                std::mem::swap(self.text_mut(field), duplicate.text_mut(field));
                filled.push(field);
            }
        }
        duplicate.phones.retain(|number| self.phone(number).is_none());
        self.phones.extend(duplicate.phones);
        filled
    }

    /// Undoes [`Contact::fill_from`], except for what was edited since.
    pub fn give_back(&mut self, mut duplicate: Contact, filled: &[ContactField]) {
        self.phones.retain(|number| duplicate.phone(number).is_none());
        for &field in filled {
            if self.text_mut(field) == duplicate.text_mut(field) {
                self.text_mut(field).clear();
            }
        }
    }
}

pub(crate) fn check_optional(field: &str, text: &str, chars_max: usize) -> Result<(), ValidationError> {
    if text.is_empty() { Ok(()) } else { check_text(field, text, chars_max) }
}

/// A customer as tills and features know them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CustomerRecord {
    /// A receipt gets this number when the customer is picked by name. It is that of a card if the customer is from
    /// before ids, or if the card's limit must hold.
    pub id: String,
    pub name: String,
    pub contact: Contact,
    /// These are all numbers that the account book has for the customer: cards, ids, and phones from before ids.
    pub cards: Vec<String>,
}

impl CustomerRecord {
    /// `id` is from [`new_id`].
    pub fn new(id: String, name: String, contact: Contact) -> CustomerRecord {
        CustomerRecord { cards: vec![id.clone()], id, name, contact }
    }

    pub fn check(&self) -> Result<(), ValidationError> {
        check_text("name", &self.name, NAME_CHARS_MAX)?;
        self.contact.check()
    }

    fn has_card(&self, number: &str) -> bool {
        self.cards.iter().any(|card| phone::same(card, number))
    }

    pub fn has_number(&self, number: &str) -> bool {
        self.has_card(number) || self.contact.phone(number).is_some()
    }

    /// Returns what a receipt carries of a customer who was found by `typed` (CU-1).
    pub fn number_on_receipt(&self, typed: String) -> String {
        if self.has_card(&typed) { typed } else { self.id.clone() }
    }

    /// Returns all that a receipt may carry for the customer. A till of an earlier release writes a phone.
    pub fn receipt_numbers(&self) -> impl Iterator<Item = String> {
        self.cards.iter().chain(&self.contact.phones).filter_map(|number| phone::digits(number))
    }

    pub fn phones(&self) -> impl Iterator<Item = &String> {
        let as_cards = self.cards.iter().filter(|card| phone::may_be_phone(card) && self.contact.phone(card).is_none());
        self.contact.phones.iter().chain(as_cards)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn contact(phone: &str, email: &str, note: &str) -> Contact {
        Contact { phones: vec![phone.into()], email: email.into(), note: note.into(), ..Contact::default() }
    }

    #[test]
    fn an_id_is_taken_for_no_phone() {
        for seed in 0..1_000 {
            let id = new_id(Uuid::from_u128(seed));
            assert!(is_id(&id) && !phone::may_be_phone(&id), "{id}");
        }
    }

    #[test]
    fn a_merge_that_is_undone_gives_back_only_what_it_has_taken() {
        let own = contact("07700 900001", "ann@example.com", "");
        let duplicate = contact("07700 900002", "ann@example.com", "Pays monthly");
        let mut merged = own.clone();
        let filled = merged.fill_from(duplicate.clone());
        assert_eq!((merged.phones.len(), merged.note.as_str()), (2, "Pays monthly"));
        merged.give_back(duplicate, &filled);
        assert_eq!(merged, own);
    }

    #[test]
    fn a_receipt_gets_the_id_for_a_phone_and_keeps_a_card() {
        let mut ann = CustomerRecord::new(new_id(Uuid::nil()), "Ann".into(), contact("07700 900001", "", ""));
        ann.cards.push("2700000000017".into());
        assert!(ann.has_number("+44 7700 900001"));
        assert_eq!(ann.number_on_receipt("447700900001".into()), ann.id);
        assert_eq!(ann.number_on_receipt("2700000000017".into()), "2700000000017");
    }
}
