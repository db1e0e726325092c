//! Answers the picker of customers with their cards.

use actix_web::HttpResponse;
use actix_web::web::Query;
use web::forms::picker::{OPTIONS_MAX, PickerOption, VALUES_MAX};
use web::forms::{FormData, text, texts};
use web::http_error::HttpResult;
use web::page::Page;

use super::customer::customer_title;
use super::customers::search_customers;
use super::{AccountsState, query_root};
use crate::rights::ChangeAccounts;

/// It needs the right to change accounts, because the answer has whole card numbers.
pub(super) async fn list(page: Page<ChangeAccounts, AccountsState>, query: Query<FormData>) -> HttpResult {
    let numbers = Vec::from_iter(texts(&query, "value").take(VALUES_MAX).map(str::to_owned));
    let customers: Vec<_> = if numbers.is_empty() {
        let found = search_customers(&page, text(&query, "find")).await?;
        found.into_iter().filter(|customer| !customer.is_gift_card()).take(OPTIONS_MAX).collect()
    } else {
        query_root(&page, move |root, _| numbers.iter().flat_map(|number| root.numbered(number, 1)).collect()).await?
    };

    let mut options = Vec::new();
    for customer in customers {
        let label = customer_title(&page.l10n, &customer);
        for card in customer.cards {
            options.push(PickerOption { value: card.number.clone(), label: label.clone(), note: card.number });
        }
    }
    Ok(HttpResponse::Ok().json(options))
}
