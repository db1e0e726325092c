//! Finds customers in the catalogue by the beginnings of their words and numbers.

use db::QueryExt;
use db::filter::SqlFilter;
use domain::customer::CustomerRecord;
use domain::loyalty::phone;
use domain::search::{SearchText, fold};
use link::datasets::DatasetRow;
use messages::codec::from_body;
use sea_orm::{DatabaseTransaction, DbErr};

use super::rows::{decode, indexed_words, typed_words};
use super::{Catalogue, sink};

/// So many matches are ranked. A text that matches more tells nobody apart.
const RANKED_MAX: usize = 200;
/// A phone is found by this many of its last digits.
const ENDING_DIGITS_MIN: usize = 4;
const DELETED_AT_ONCE: usize = 500;

// No word of a name begins with one of these signs, so each marks a kind of key.
const CARD: char = '#';
const PHONE: char = '+';
const PHONE_BACKWARDS: char = '<';
const EMAIL: char = '@';

fn backwards(digits: &str) -> String {
    digits.chars().rev().collect()
}

/// Returns the digits that follow the country's code and the trunk prefix, as far as that can be told.
fn national(number: &str) -> Option<String> {
    phone::national_digits(number).or_else(|| Some(phone::digits(number)?.trim_start_matches('0').to_owned()))
}

fn keys_of(customer: &CustomerRecord) -> Vec<String> {
    let contact = &customer.contact;
    let mut keys = indexed_words(&format!("{} {}", customer.name, contact.company));
    keys.extend(customer.cards.iter().filter_map(|card| Some(format!("{CARD}{}", phone::digits(card)?))));
    for digits in customer.phones().filter_map(|number| national(number)) {
        keys.extend([format!("{PHONE}{digits}"), format!("{PHONE_BACKWARDS}{}", backwards(&digits))]);
    }
    keys.extend((!contact.email.is_empty()).then(|| format!("{EMAIL}{}", contact.email.to_lowercase())));
    keys
}

enum SearchKey {
    Whole(String),
    Beginning(String),
}

/// A customer is found if they have all keys of one alternative.
pub(crate) struct CustomerSearch {
    typed: String,
    alternatives: Vec<Vec<SearchKey>>,
}

impl CustomerSearch {
    pub(crate) fn new(typed: &str) -> CustomerSearch {
        let typed = typed.trim();
        let mut alternatives = Vec::new();
        if let Some(digits) = phone::digits(typed) {
            alternatives.push(vec![SearchKey::Whole(format!("{CARD}{digits}"))]);
            // An unfinished number may look like a whole one of another country.
            let beginnings = [national(typed).unwrap_or_default(), digits.trim_start_matches('0').to_owned()];
            let beginnings = beginnings.into_iter().filter(|beginning| !beginning.is_empty());
            alternatives.extend(beginnings.map(|it| vec![SearchKey::Beginning(format!("{PHONE}{it}"))]));
            if digits.len() >= ENDING_DIGITS_MIN {
                alternatives.push(vec![SearchKey::Beginning(format!("{PHONE_BACKWARDS}{}", backwards(&digits)))]);
            }
        } else if !typed.is_empty() {
            let mut words = Vec::from_iter(typed_words(&SearchText::new(typed)).map(str::to_owned));
            // The longest word fits the fewest customers, so it is looked up first.
            words.sort_by_key(|word| std::cmp::Reverse(word.len()));
            alternatives.push(words.into_iter().map(SearchKey::Beginning).collect());
            alternatives.push(vec![SearchKey::Beginning(format!("{EMAIL}{}", typed.to_lowercase()))]);
        }
        alternatives.retain(|keys| !keys.is_empty());
        CustomerSearch { typed: typed.to_owned(), alternatives }
    }

    /// It is for those who are not in the catalogue yet.
    pub(crate) fn matches(&self, customer: &CustomerRecord) -> bool {
        let own = keys_of(customer);
        let has = |key: &SearchKey| match key {
            SearchKey::Whole(whole) => own.contains(whole),
            SearchKey::Beginning(beginning) => own.iter().any(|word| word.starts_with(beginning)),
        };
        self.alternatives.iter().any(|keys| keys.iter().all(has))
    }

    /// Puts a whole number first, then names that begin as was typed.
    pub(crate) fn rank(&self, found: &mut [CustomerRecord]) {
        let wanted = fold(&self.typed);
        let is_number = phone::digits(&self.typed).is_some();
        found.sort_by_cached_key(|customer| {
            let name = fold(&customer.name);
            (!(is_number && customer.has_number(&self.typed)), !name.starts_with(&wanted), name)
        });
    }
}

impl Catalogue {
    /// Returns a few hundred at most, in no order.
    pub(crate) async fn customers(&self, search: &CustomerSearch) -> Result<Vec<CustomerRecord>, DbErr> {
        let mut found: Vec<CustomerRecord> = Vec::new();
        for keys in &search.alternatives {
            let mut values = Vec::new();
            for key in keys {
                values.extend(match key {
                    SearchKey::Whole(whole) => [whole.into(), whole.into()],
                    SearchKey::Beginning(beginning) => [beginning.into(), format!("{beginning}\u{10ffff}").into()],
                });
            }
            // Unlike an intersection, this stops at the limit, however many customers each word has.
            let further =
                " AND EXISTS (SELECT 1 FROM customer_word b WHERE b.customer = a.customer AND +b.word BETWEEN ? AND ?)";
            let select = format!(
                "SELECT body FROM customer WHERE key IN \
                 (SELECT customer FROM customer_word a WHERE word BETWEEN ? AND ?{} LIMIT {RANKED_MAX})",
                further.repeat(keys.len() - 1)
            );
            for body in db::sql(select, values).fetch_column::<Vec<u8>>(self.reader()).await? {
                let customer: CustomerRecord = decode(&body)?;
                if found.iter().all(|known| known.id != customer.id) {
                    found.push(customer);
                }
            }
        }
        Ok(found)
    }
}

/// Replaces the keys of the customers that have changed.
pub(super) async fn index(transaction: &DatabaseTransaction, changes: &[DatasetRow]) -> Result<(), DbErr> {
    for chunk in changes.chunks(DELETED_AT_ONCE) {
        let mut filter = SqlFilter::default();
        filter.among("customer", Some(chunk.iter().map(|change| change.key.as_str()).collect()));
        db::sql(format!("DELETE FROM customer_word WHERE {}", filter.sql), filter.values).execute(transaction).await?;
    }
    let mut rows = Vec::new();
    for change in changes.iter().filter(|change| !change.deleted) {
        let Ok(customer) = from_body::<CustomerRecord>(&change.body) else { continue };
        rows.extend(keys_of(&customer).into_iter().map(|word| [word.into(), change.key.as_str().into()]));
    }
    sink::insert(transaction, "INSERT OR IGNORE INTO customer_word (word, customer)", rows, "").await
}
