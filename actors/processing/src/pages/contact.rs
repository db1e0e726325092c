//! The fields in which a customer's contacts are typed, and the section that shows them.

use domain::customer::Contact;
use messages::v1::business::Directory;
use serde::Deserialize;
use web::forms::{Field, FieldKind, FormData, choice, lenient};
use web::texts::Localizer;

use super::field;
use crate::desk::notation::Notation;
use crate::machine::customer::Customer;

pub(super) fn main_fields(l10n: &Localizer, contact: &Contact) -> [Field; 2] {
    let phones = field(l10n, "phone", "field-phone", FieldKind::Text).help(l10n.tr("field-phone-help"));
    [
        phones.optional().with(contact.phones.join("; ")),
        field(l10n, "email", "column-email", FieldKind::Text).optional().with(&contact.email),
    ]
}

pub(super) fn further_fields(l10n: &Localizer, directory: &Directory, contact: &Contact) -> Vec<Field> {
    let typed = |name, label, value: &String| field(l10n, name, label, FieldKind::Text).optional().with(value);
    let offers = field(l10n, "wants_offers", "column-wants-offers", FieldKind::Flag);
    let mut fields = vec![
        typed("company", "column-company", &contact.company),
        typed("address", "column-address", &contact.address),
        typed("note", "column-note", &contact.note).help(l10n.tr("field-note-help")),
        offers.with(contact.wants_offers.to_string()).help(l10n.tr("field-offers-help")),
    ];
    let lists = directory.price_lists.iter().filter(|(id, list)| !list.is_archived || **id == contact.price_list);
    let mut choices = Vec::from_iter(lists.map(|(id, list)| choice(id, &list.name)));
    if !choices.is_empty() {
        choices.insert(0, choice("", l10n.tr("price-list-none")));
        fields
            .push(field(l10n, "price_list", "column-price-list", FieldKind::Choice(choices)).with(&contact.price_list));
    }
    fields
}

#[derive(Deserialize)]
struct ContactForm {
    phone: String,
    email: String,
    company: String,
    address: String,
    note: String,
    wants_offers: String,
    price_list: String,
}

pub(super) fn read(sent: &FormData) -> Contact {
    let ContactForm { phone, email, company, address, note, wants_offers, price_list } = lenient::read(sent);
    let phones = phone.split([';', ',']).map(str::trim).filter(|number| !number.is_empty());
    let phones = phones.map(str::to_owned).collect();
    Contact { phones, email, company, address, note, wants_offers: wants_offers == "true", price_list }
}

/// Lists what is known by the keys of its labels, without rows that would say "none".
pub(super) fn facts(l10n: &Localizer, notation: Notation, customer: &Customer) -> Vec<(&'static str, String)> {
    let Some(contact) = &customer.contact else { return Vec::new() };
    let phones = Vec::from_iter(contact.phones.iter().map(|number| notation.number(number))).join(", ");
    let facts = [
        ("field-phone", phones),
        ("column-email", contact.email.clone()),
        ("column-company", contact.company.clone()),
        ("column-address", contact.address.clone()),
        ("column-note", contact.note.clone()),
        ("column-wants-offers", l10n.word(if contact.wants_offers { "yes" } else { "no" })),
    ];
    facts.into_iter().filter(|(_, value)| !value.is_empty()).collect()
}
