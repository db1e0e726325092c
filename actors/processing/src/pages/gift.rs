//! Gift cards in bulk: batches are issued here, their numbers go out as files, and a lost card is blocked.
//!
//! Anyone who knows a number can spend the money, so lists show only its end; the file with full numbers is for
//! administrators.

use std::collections::{BTreeSet, VecDeque};

use actix_web::web::Query;
use domain::text::masked;
use serde::Deserialize;
use sheets::cell::plain_amount;
use web::address::escaped;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{FieldKind, Form, button, is_checked};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::report::{ReportCell, ReportColumn, ReportTable, export};
use web::rights::ViewAccounts;
use web::texts::Localizer;

use super::{
    AccountsState, ListQuery, SCANNED_AT_ONCE, customer_path, field, flash_for, operator_of, query_root, render,
    rule_refusal,
};
use crate::desk::gift::{CARDS_AT_ONCE, GiftCardBatch, NAME, block, check_label, issue, random};
use crate::desk::{english, tables};
use crate::machine::customer::Customer;
use crate::recovery::{DeskChange, actions_of_gift_cards};
use crate::rights::ChangeAccounts;

pub(super) const PATH: &str = "/accounts/gift";
const LOADED_SHOWN: usize = 50;

pub(super) async fn page(page: Page<ViewAccounts, AccountsState>, query: Query<ListQuery>) -> HttpResult {
    draw(&page, flash_for(&page.l10n, &query.done)).await
}

async fn labels<R>(page: &Page<R, AccountsState>) -> Result<BTreeSet<String>, HttpError> {
    let mut labels = BTreeSet::new();
    let mut from = Some(0);
    while let Some(next) = from {
        let (found, resume_at) =
            query_root(page, move |root, _| root.named(NAME, next, SCANNED_AT_ONCE, usize::MAX)).await?;
        labels.extend(found.iter().filter_map(|card| card.name.strip_prefix(NAME).map(str::to_owned)));
        from = resume_at;
    }
    Ok(labels)
}

/// Lists the newest cards that have money, vouchers of store credit among them.
async fn loaded_cards<R>(page: &Page<R, AccountsState>) -> Result<Section, HttpError> {
    let mut newest = VecDeque::new();
    let mut count = 0;
    let mut from = Some(0);
    while let Some(next) = from {
        let (found, resume_at) = query_root(page, move |root, _| root.loaded_gift_cards(next, SCANNED_AT_ONCE)).await?;
        count += found.len();
        found.into_iter().for_each(|card| newest.push_front(card));
        newest.truncate(LOADED_SHOWN);
        from = resume_at;
    }
    let cards = query_root(page, move |root, now| {
        let with_wallet = |mut card: Customer| {
            let wallet = root.wallets_now(card.owner, now.moment.day).into_iter().next();
            card.cards.iter_mut().for_each(|own| own.number = masked(&own.number));
            (card, wallet)
        };
        Vec::from_iter(newest.into_iter().map(with_wallet))
    });
    let cards = cards.await?;

    let l10n = &page.l10n;
    let note = l10n.tr_with("loaded-note", [("shown", cards.len().into()), ("count", count.into())]);
    let section = Section::new(l10n.tr("loaded-title")).note(if count > cards.len() { note } else { String::new() });
    let link = |row: usize| cards.get(row).map(|(card, _)| customer_path(card.owner));
    Ok(section.table(l10n, &tables::gift_cards(l10n, &cards), &l10n.tr("loaded-none"), link))
}

async fn draw<R>(page: &Page<R, AccountsState>, flash: Flash) -> HttpResult {
    let labels: Vec<String> = labels(page).await?.into_iter().collect();
    let rows = labels.iter().map(|label| vec![ReportCell::Text(label.clone())]).collect();
    let table = ReportTable { columns: vec![ReportColumn::text("batch")], rows };
    let l10n = &page.l10n;

    let may_change = page.may(ChangeAccounts);
    let file_link = |row: usize| {
        let label = labels.get(row).filter(|_| may_change)?;
        Some(format!("{PATH}/numbers?q={}&format=csv", escaped(label)))
    };
    let batches = Section::new(l10n.tr("batches-title")).note(l10n.tr("batches-note"));
    let mut sections =
        vec![loaded_cards(page).await?, batches.table(l10n, &table, &l10n.tr("batches-none"), file_link)];
    if may_change {
        let mut section = Section::new(l10n.tr("gift-change"));
        section.forms = forms(l10n);
        sections.push(section);
    }
    render(page, &l10n.tr("tab-gift"), PageLayout { flash, tab: PATH, sections, ..PageLayout::default() })
}

fn forms(l10n: &Localizer) -> Vec<Form> {
    let field = |name, label, kind| field(l10n, name, label, kind);
    let block = button("block", l10n.tr("button-block")).asks(l10n.tr("card-block-sure"));
    let issue = button("issue", l10n.tr("button-issue")).asks(l10n.tr("gift-issue-sure"));
    let number = field("number", "field-number", FieldKind::Text);
    vec![
        Form::post(l10n.tr("gift-issue"), PATH, vec![issue])
            .main_action(l10n.tr("gift-issue"))
            .note(l10n.tr("gift-issue-note"))
            .fields(vec![
                field("label", "field-label", FieldKind::Text),
                field("prefix", "field-prefix", FieldKind::Whole).optional(),
                field("count", "field-count", FieldKind::Whole).with("100"),
                field("value", "field-value", FieldKind::Amount).with(domain::money::Money::ZERO.to_string()),
                field("valid_days", "field-valid-days", FieldKind::Whole).optional(),
                field("given_away", "gift-given-away", FieldKind::Flag).help(l10n.tr("gift-given-away-help")),
            ]),
        Form::post(l10n.tr("gift-block"), PATH, vec![block]).fields(vec![number]),
    ]
}

/// The form that blocks a card sends only `number`. The other fields describe a new batch.
#[derive(Deserialize)]
pub(super) struct GiftCardForm {
    #[serde(rename = "do")]
    action: String,
    number: String,
    label: String,
    prefix: String,
    count: String,
    value: String,
    valid_days: String,
    given_away: String,
}

pub(super) async fn change(
    page: Page<ChangeAccounts, AccountsState>,
    FormBody(sent): FormBody<Lenient<GiftCardForm>>,
) -> HttpResult {
    let outcome = match sent.action.as_str() {
        // The cards are in the trail already, so the entry of the log needs none.
        "issue" => issue_all(&page, &sent).await.map(|()| Some(DeskChange::GiftCards(Vec::new()))),
        "block" => {
            let number = sent.number.clone();
            super::change(&page, Vec::new(), move |root, _| {
                block(root, &number).map(|()| root.owner_of_number(&number).cloned().map(DeskChange::Edited))
            })
            .await
        }
        _ => Err(HttpError::bad_request(page.tr("refused-action"))),
    };
    match outcome {
        Ok(redo) => {
            super::log::write(&page, "gift cards", &serde_json::Value::Null, &super::log::form(&sent.pairs), redo)
                .await;
            Ok(redirect(&format!("{PATH}?done=saved")))
        }
        Err(refusal) => draw(&page, Flash::refused(refusal, sent.pairs)).await,
    }
}

async fn issue_all(page: &Page<ChangeAccounts, AccountsState>, sent: &GiftCardForm) -> Result<(), HttpError> {
    let value = plain_amount(&sent.value, page.l10n.decimal_mark());
    let batch = GiftCardBatch::read(&sent.label, &sent.prefix, &sent.count, &value, &sent.valid_days)
        .map_err(|error| rule_refusal(&page.l10n, &error))?;
    let batch = GiftCardBatch { is_given_away: is_checked(&sent.given_away), ..batch };
    batch.check_life(&page.site.directory()).map_err(|invalid| web::forms::refuse_value(&page.l10n, &invalid))?;

    let person = operator_of(page);
    for (index, part) in random(batch.count).chunks(CARDS_AT_ONCE).enumerate() {
        let batch = batch.clone();
        let part = part.to_vec();
        let person = person.clone();
        let issued = super::change(page, Vec::new(), move |root, now| {
            if index == 0 {
                check_label(root, &batch)?;
            }
            issue(root, &batch, &part, &person, now)
        });
        for action in actions_of_gift_cards(&page.principal.name, &issued.await?) {
            page.trail.note(action);
        }
    }
    Ok(())
}

/// The numbers of a batch as a file.
pub(super) async fn numbers(page: Page<ChangeAccounts, AccountsState>, query: Query<ListQuery>) -> HttpResult {
    let name = format!("{NAME}{}", query.q);
    let mut cards = Vec::new();
    let mut from = Some(0);
    while let Some(next) = from {
        let wanted = name.clone();
        let (part, resume_at) = query_root(&page, move |root, now| {
            let (found, resume_at) = root.named(&wanted, next, SCANNED_AT_ONCE, usize::MAX);
            let found = found.into_iter().filter(|card| card.name == wanted);
            let with_wallet = found.map(|card| {
                let wallet = root.wallets_now(card.owner, now.moment.day).into_iter().next();
                (card, wallet)
            });
            (with_wallet.collect::<Vec<_>>(), resume_at)
        })
        .await?;
        cards.extend(part);
        from = resume_at;
    }

    if cards.is_empty() {
        return Err(HttpError::not_found(page.tr("refused-no-batch")));
    }
    export::respond("gift-cards", &query.format, &tables::gift_cards(&english(), &cards))
}
