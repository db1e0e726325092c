//! The list of the customers that a search has found.

use domain::customer::CustomerRecord;
use domain::loyalty::phone;
use domain::money::Money;
use messages::v1::view::TillView;
use tui::model::{Dialog, DialogRow};

use super::WIDE;
use crate::screen::{CustomerUse, CustomersDialog};
use crate::texts::ScreenTexts;

/// Tells namesakes apart. Others in the queue can see the screen, so most of a mail address is hidden.
pub(crate) fn contact_line(customer: &CustomerRecord, view: &TillView) -> String {
    let format = view.place.phone_format();
    let written = |number: &String| format.and_then(|format| phone::written(number, format)).unwrap_or(number.clone());
    let hidden = |(user, host): (&str, &str)| format!("{}•••@{host}", user.chars().next().unwrap_or_default());
    let email = customer.contact.email.split_once('@').map(hidden);
    let company = Some(customer.contact.company.clone()).filter(|company| !company.is_empty());
    Vec::from_iter([company, customer.phones().next().map(written), email].into_iter().flatten()).join(" · ")
}

pub(crate) fn price_list_name(customer: &CustomerRecord, view: &TillView) -> Option<String> {
    view.place.price_lists.get(&customer.contact.price_list).cloned()
}

/// It has the texts of the balances that are not zero.
#[derive(Default)]
pub(crate) struct BalanceTags {
    pub(crate) points: Option<String>,
    pub(crate) store_credit: Option<String>,
    pub(crate) owed: Option<String>,
}

impl BalanceTags {
    pub(crate) fn of(customer: &CustomerRecord, view: &TillView, texts: &ScreenTexts) -> BalanceTags {
        let Some(balances) = view.found_balances.get(&customer.id) else { return BalanceTags::default() };
        let tag = |key, amount: Money, text: String| {
            amount.is_positive().then(|| texts.tr_with(key, [("amount", text.into())]))
        };
        let in_money = |key, amount| tag(key, amount, texts.price(&view.place, amount));
        BalanceTags {
            points: tag("customers-points", balances.points, texts.money(balances.points)),
            store_credit: in_money("customers-credit", balances.store_credit),
            owed: in_money("customers-owes", balances.owed),
        }
    }
}

/// Says what to do while the list is empty.
pub(crate) fn advice(dialog: &CustomersDialog) -> Option<&'static str> {
    dialog.found.is_empty().then_some(if dialog.entry.is_empty() { "customers-hint" } else { "customers-none" })
}

pub(super) fn search(dialog: &CustomersDialog, view: &TillView, texts: &ScreenTexts) -> Dialog {
    let typed = dialog.entry.as_str().to_owned();
    let mut rows = vec![DialogRow::Field { label: texts.tr("customers-search"), value: typed, at: false }];
    rows.extend(advice(dialog).map(|key| DialogRow::Text(texts.tr(key))));
    let choice =
        |place, left, right| DialogRow::Choice { key: "·".to_owned(), left, right, chosen: place == dialog.at };
    let found = dialog.found.iter().enumerate();
    // A row has room for the most urgent tag only.
    let title = |customer: &CustomerRecord| {
        let BalanceTags { points, store_credit, owed } = BalanceTags::of(customer, view, texts);
        match owed.or(price_list_name(customer, view)).or(store_credit).or(points) {
            Some(tag) => format!("{} ({tag})", customer.name),
            None => customer.name.clone(),
        }
    };
    rows.extend(found.map(|(place, customer)| choice(place, title(customer), contact_line(customer, view))));
    let as_card = |number: &str| choice(dialog.found.len(), texts.tr("customers-as-card"), number.to_owned());
    rows.extend(dialog.unknown_number().map(as_card));
    match dialog.purpose {
        CustomerUse::Sale => Dialog::new(texts.tr("customers-title"), rows, texts.tr("foot-customers"), WIDE),
        CustomerUse::PayDebt => Dialog::new(texts.tr("menu-pay-debt"), rows, texts.tr("foot-search-list"), WIDE),
    }
}
