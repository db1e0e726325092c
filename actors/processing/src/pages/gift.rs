//! Gift cards in bulk: batches are issued here, their numbers go out as files, and a lost card is blocked.
//!
//! Anyone who knows a number can spend the money, so lists show only its end; the file with full numbers is for
//! administrators.

use std::collections::BTreeSet;

use web::address::escaped;
use web::forms::{ACTION, Filled, Form, Kind, button, text};
use web::page::Page;
use web::refusal::Refusal;
use web::report::{Cell, Column, Table, export};
use web::rights::{ChangeAccounts, Right, ViewAccounts};
use web::sheet::{Section, Sheet, Told, seen_at};
use web::texts::Words;

use super::{Accounts, Answer, Query, SCANNED_AT_ONCE, against, by, draw, field, look, told, typed_amount};
use crate::desk::gift::{Batch, CARDS_AT_ONCE, NAME, block, check_label, issue, random};
use crate::desk::{english, tables};
use crate::recovery::{DeskChange, actions_of_gift_cards};

pub(super) const PATH: &str = "/accounts/gift";

pub(super) async fn page(page: Page<ViewAccounts, Accounts>, query: actix_web::web::Query<Query>) -> Answer {
    shown(&page, told(&page.words, &query.done)).await
}

async fn labels<R>(page: &Page<R, Accounts>) -> Result<BTreeSet<String>, Refusal> {
    let mut labels = BTreeSet::new();
    let mut from = Some(0);
    while let Some(next) = from {
        let (found, further) = look(page, move |root, _| root.named(NAME, next, SCANNED_AT_ONCE, usize::MAX)).await?;
        labels.extend(found.iter().filter_map(|card| card.name.strip_prefix(NAME).map(str::to_owned)));
        from = further;
    }
    Ok(labels)
}

async fn shown<R>(page: &Page<R, Accounts>, told: Told) -> Answer {
    let labels: Vec<String> = labels(page).await?.into_iter().collect();
    let rows = labels.iter().map(|label| vec![Cell::Text(label.clone())]).collect();
    let made = Table { columns: vec![Column::text("batch")], rows };
    let (words, may_change) = (&page.words, page.may(Right::ChangeAccounts));
    let file = |row: usize| {
        let label = labels.get(row).filter(|_| may_change)?;
        Some(format!("{PATH}/numbers?q={}&format=csv", escaped(label)))
    };
    let batches = Section::new(words.say("batches-title")).note(words.say("batches-note"));
    let mut sections = vec![batches.table(words, &made, &words.say("batches-none"), file)];
    if may_change {
        let mut section = Section::new(words.say("gift-change"));
        section.forms = forms(words);
        sections.push(section);
    }
    draw(page, &words.say("tab-gift"), Sheet { told, tab: PATH, sections, ..Sheet::default() })
}

fn forms(words: &Words) -> Vec<Form> {
    let field = |name, label, kind| field(words, name, label, kind);
    let block = button("block", words.say("button-block")).asks(words.say("card-block-sure"));
    vec![
        Form::post(
            words.say("gift-issue"),
            PATH,
            vec![button("issue", words.say("button-issue")).asks(words.say("gift-issue-sure"))],
        )
        .note(words.say("gift-issue-note"))
        .fields(vec![
            field("label", "field-label", Kind::Text),
            field("prefix", "field-prefix", Kind::Whole).optional(),
            field("count", "field-count", Kind::Whole).with("100"),
            field("value", "field-value", Kind::Amount).with("0.00"),
            field("valid_days", "field-valid-days", Kind::Whole).optional(),
        ]),
        Form::post(words.say("gift-block"), PATH, vec![block]).fields(vec![field(
            "number",
            "field-number",
            Kind::Text,
        )]),
    ]
}

pub(super) async fn change(page: Page<ChangeAccounts, Accounts>, sent: web::body::Form<Filled>) -> Answer {
    let done = match text(&sent, ACTION) {
        // The cards are in the trail already, so the entry of the log needs none.
        "issue" => issue_all(&page, &sent).await.map(|()| Some(DeskChange::GiftCards(Vec::new()))),
        "block" => {
            let number = text(&sent, "number").to_owned();
            super::change(&page, Vec::new(), move |root, _| {
                block(root, &number).map(|()| root.whose(&number).cloned().map(DeskChange::Edited))
            })
            .await
        }
        _ => Err(Refusal::bad_request(page.say("refused-action"))),
    };
    match done {
        Ok(redo) => {
            super::log::write(&page, "gift cards", &serde_json::Value::Null, &super::log::form(&sent), redo).await;
            Ok(seen_at(&format!("{PATH}?done=saved")))
        }
        Err(refusal) => shown(&page, Told::refused(refusal, sent.into_inner())).await,
    }
}

async fn issue_all(page: &Page<ChangeAccounts, Accounts>, sent: &Filled) -> Result<(), Refusal> {
    let typed = |name| text(sent, name);
    let value = typed_amount(sent, "value");
    let batch = Batch::read(typed("label"), typed("prefix"), typed("count"), &value, typed("valid_days"))
        .map_err(|error| against(&page.words, &error))?;
    let person = by(page);
    for (index, part) in random(batch.count).chunks(CARDS_AT_ONCE).enumerate() {
        let (batch, part, person) = (batch.clone(), part.to_vec(), person.clone());
        let issued = super::change(page, Vec::new(), move |root, now| {
            if index == 0 {
                check_label(root, &batch)?;
            }
            issue(root, &batch, &part, &person, now)
        });
        for action in actions_of_gift_cards(&page.visitor.name, &issued.await?) {
            page.trail.note(action);
        }
    }
    Ok(())
}

/// The numbers of a batch as a file.
pub(super) async fn numbers(page: Page<ChangeAccounts, Accounts>, query: actix_web::web::Query<Query>) -> Answer {
    let name = format!("{NAME}{}", query.q);
    let mut cards = Vec::new();
    let mut from = Some(0);
    while let Some(next) = from {
        let wanted = name.clone();
        let (part, further) = look(&page, move |root, now| {
            let (found, further) = root.named(&wanted, next, SCANNED_AT_ONCE, usize::MAX);
            let found = found.into_iter().filter(|card| card.name == wanted);
            let with_wallet = found.map(|card| (root.wallets_now(card.owner, now.moment.day).into_iter().next(), card));
            (with_wallet.map(|(wallet, card)| (card, wallet)).collect::<Vec<_>>(), further)
        })
        .await?;
        cards.extend(part);
        from = further;
    }
    if cards.is_empty() {
        return Err(Refusal::not_found(page.say("refused-no-batch")));
    }
    export::answer("gift-cards", &query.format, &tables::gift_cards(&english(), &cards))
}
