//! Entries for the log of changes. The book is a database of its own, so an entry follows its change; the book's
//! statements stay the record of every amount.

use db::changes::{self, LoggedChange};
use domain::text::masked;
use serde_json::{Map, Value, json};
use web::forms::FormData;
use web::idempotency::FORM_ID;
use web::page::Page;

use super::AccountsState;
use crate::desk::words::{card_word, decimal, wallet_word};
use crate::machine::InputTime;
use crate::machine::root::Root;
use crate::recovery::{AREA, DeskChange};

/// What an administrator can change about a customer.
pub(super) fn customer(root: &Root, owner: u64, now: InputTime) -> Value {
    let Some(customer) = root.customer(owner) else { return Value::Null };
    let cards = customer.cards_and_phones().into_iter().map(|card| {
        format!("{} {} {}", masked(&card.number), card_word(card.state), card.day_max.map(decimal).unwrap_or_default())
    });
    let mut record = json!({
        "name": customer.name, "blocked": customer.blocked, "birthday": customer.birthday, "referred_by": customer.referred_by,
        "cards": Vec::from_iter(cards),
    });
    if let Some(contact) = &customer.contact {
        let texts = [
            ("email", &contact.email),
            ("company", &contact.company),
            ("address", &contact.address),
            ("note", &contact.note),
            ("price_list", &contact.price_list),
        ];
        for (name, text) in texts.into_iter().filter(|(_, text)| !text.is_empty()) {
            record[name] = text.as_str().into();
        }
        record["wants_offers"] = contact.wants_offers.into();
    }
    if let Some(number) = &customer.tax_certificate {
        record["tax_certificate"] = number.as_str().into();
    }
    for wallet in root.wallets_now(owner, now.moment.day) {
        let name = format!("{}.{}", wallet_word(wallet.wallet), wallet.asset);
        record[format!("{name} limit")] = decimal(wallet.limit).into();
        record[name] = decimal(wallet.balance).into();
    }
    record
}

/// It is what the log has of a merge. The contacts that move are another customer's, who may be erased later.
pub(super) fn wallets(root: &Root, owner: u64, now: InputTime) -> Value {
    let mut record = customer(root, owner, now);
    if let Some(fields) = record.as_object_mut() {
        fields.retain(|name, _| !["email", "company", "address", "note", "cards"].contains(&name.as_str()));
        fields.insert("merged".to_owned(), json!(root.one_person(owner)[1..]));
    }
    record
}

/// A submitted form, for what has no earlier state.
pub(super) fn form(sent: &FormData) -> Value {
    let mut record = Map::new();
    for (name, value) in sent {
        if value.is_empty() || ["operation", FORM_ID, web::forms::stale::SEEN].contains(&name.as_str()) {
            continue;
        }
        let value = if name == "number" { masked(value) } else { value.clone() };
        record.insert(name.clone(), value.into());
    }
    record.into()
}

pub(super) async fn write<R>(
    page: &Page<R, AccountsState>,
    subject: &str,
    before: &Value,
    after: &Value,
    redo: Option<DeskChange>,
) {
    write_change(page, LoggedChange::between(AREA, subject, before, after), redo).await;
}

pub(super) async fn write_change<R>(page: &Page<R, AccountsState>, change: LoggedChange, redo: Option<DeskChange>) {
    let subject = change.subject.clone();
    let change = LoggedChange { redo: redo.as_ref().map(DeskChange::redo).or(change.redo.clone()), ..change };
    let written = async {
        let transaction = page.log.begin().await?;
        if let Some(urgent) = redo.as_ref().and_then(DeskChange::urgent_part) {
            db::trail::write(&transaction, &urgent).await?;
        }
        changes::write(&transaction, &page.principal.name, page.clock.now_ms(), [change]).await?;
        transaction.commit().await
    };
    if let Err(error) = written.await {
        tracing::error!(%error, subject, who = page.principal.name, "a change of accounts was made but not logged");
    }
}
