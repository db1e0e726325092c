//! Answers the picker of customers with their cards.

use actix_web::HttpResponse;
use actix_web::web::Query;
use domain::customer::is_id;
use domain::loyalty::phone;
use web::forms::lenient::Lenient;
use web::forms::picker::{OPTIONS_MAX, PickerOption, PickerQuery};
use web::http_error::HttpResult;
use web::page::Page;

use super::customer::customer_title;
use super::customers::search_customers;
use super::{AccountsState, query_root};
use crate::rights::ChangeAccounts;

/// It needs the right to change accounts, because the answer has whole card numbers.
pub(super) async fn list(page: Page<ChangeAccounts, AccountsState>, query: Query<Lenient<PickerQuery>>) -> HttpResult {
    let numbers = query.values().to_vec();
    let is_search = numbers.is_empty();
    let customers: Vec<_> = if is_search {
        let found = search_customers(&page, query.find()).await?;
        found.into_iter().filter(|customer| !customer.is_gift_card()).take(OPTIONS_MAX).collect()
    } else {
        query_root(&page, move |root, _| numbers.iter().flat_map(|number| root.numbered(number, 1)).collect()).await?
    };

    let mut options = Vec::new();
    for customer in customers {
        let label = customer_title(&page.l10n, &customer);
        let numbers = Vec::from_iter(customer.cards.iter().filter_map(|card| phone::digits(&card.number)));
        if !is_search {
            let option = |number: String| {
                let label = if is_id(&number) { label.clone() } else { format!("{label} · {number}") };
                PickerOption { label, value: number, note: String::new() }
            };
            options.extend(numbers.into_iter().map(option));
        } else if !numbers.is_empty() {
            let shown = customer.cards_and_phones().into_iter().map(|card| card.number);
            let email = customer.contact.map(|contact| contact.email).filter(|email| !email.is_empty());
            // A till without a line knows only the number that was shown, so a pick brings all of them.
            let note = Vec::from_iter(shown.chain(email)).join(", ");
            options.push(PickerOption { value: numbers.join(", "), label, note });
        }
    }
    Ok(HttpResponse::Ok().json(options))
}
