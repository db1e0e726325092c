//! All customers: a search, sums of their money and points, and a form for a new one.

use actix_web::web::Query;
use domain::money::Money;
use domain::tender::Wallet;
use serde::Deserialize;
use web::address::escaped;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{FieldKind, Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::ViewAccounts;
use web::texts::Localizer;

use super::{
    AccountsState, ListQuery, PATH, SCANNED_AT_ONCE, against, change, customer_path, field, file, filled, flash_for,
    list, list_localizer, log, query_root, render,
};
use crate::desk::changes::{ChangeError, NewCustomer, open};
use crate::desk::notation::Notation;
use crate::desk::tables;
use crate::desk::words::{MONEY_ASSET, birthday};
use crate::machine::customer::{Customer, CustomerWallet};
use crate::machine::root::RequestState;
use crate::recovery::DeskChange;
use crate::rights::ChangeAccounts;
use crate::rules::ledger::AccountKind;
use serde_json::Value;

/// Most customers that a search finds.
const FOUND_MAX: usize = 50;
/// Of those that wait for a second person; their own page has all.
const REQUESTS_SHOWN: usize = 3;

/// Search by card, phone, customer number or part of the name. An empty search lists the newest.
async fn found<R>(page: &Page<R, AccountsState>, text: &str) -> Result<Vec<Customer>, HttpError> {
    let text = text.trim().to_owned();
    if text.is_empty() {
        return query_root(page, |root, _| root.newest(SCANNED_AT_ONCE, FOUND_MAX)).await;
    }
    let number = text.clone();
    let by_number = query_root(page, move |root, _| {
        let mut found = root.numbered(&number, FOUND_MAX);
        found.extend(number.parse().ok().and_then(|owner| root.customer(owner).cloned()));
        found.sort_by_key(|customer| customer.owner);
        found.dedup_by_key(|customer| customer.owner);
        found
    });
    let mut found = by_number.await?;
    let mut from = Some(0);
    while let Some(next) =
        from.filter(|_| found.len() < FOUND_MAX && text.chars().any(|letter| !letter.is_ascii_digit()))
    {
        let text = text.clone();
        let room = FOUND_MAX - found.len();
        let (named, further) = query_root(page, move |root, _| root.named(&text, next, SCANNED_AT_ONCE, room)).await?;
        found.extend(named);
        from = further;
    }
    Ok(found)
}

pub(super) async fn page(page: Page<ViewAccounts, AccountsState>, query: Query<ListQuery>) -> HttpResult {
    draw(&page, &query, flash_for(&page.l10n, &query.done)).await
}

async fn draw<R>(page: &Page<R, AccountsState>, query: &ListQuery, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let found = found(page, &query.q).await?;
    let made = tables::customers(&list_localizer(l10n, &query.format), Notation::of(&page.site.directory()), &found);
    if let Some(file) = file("customers", &query.format, &made) {
        return file;
    }
    let (sums, count, alerts, waiting, epoch, recovering) = query_root(page, |root, _| {
        let waiting = root.requests().filter(|request| request.state == RequestState::Waits).count();
        (root.sums(), root.customer_count(), root.alert_count(), waiting, root.epoch(), root.is_recovering())
    })
    .await?;
    let suspense = sums.iter().filter(|((_, kind), _)| *kind == AccountKind::Suspense);
    let suspense: u128 = suspense.map(|(_, sum)| sum.balance.unsigned_abs()).sum();
    let suspense = Money::from_minor(i64::try_from(suspense).unwrap_or(i64::MAX));
    let figure = |name: &str, value: String, note: &str| (l10n.tr(name), value, l10n.tr(note));
    let figures = vec![
        (l10n.tr("figure-customers"), l10n.count(count), String::new()),
        figure("figure-requests", l10n.count(waiting), "figure-requests-note"),
        figure("figure-alerts", l10n.count(alerts), "figure-alerts-note"),
        figure("figure-suspense", l10n.money(suspense), "figure-suspense-note"),
        figure("figure-epoch", epoch.to_string(), if recovering { "epoch-restored" } else { "epoch-gives" }),
    ];
    let title = if query.q.trim().is_empty() { "customers-newest" } else { "customers-found" };
    let link = |row: usize| found.get(row).map(|customer| customer_path(customer.owner));
    let mut customers = Section::new(l10n.tr(title)).table(l10n, &made, &l10n.tr("customers-none"), link);
    let search = field(l10n, "q", "customers-search", FieldKind::Search).optional().with(&query.q);
    customers.filter = Some(Form::get(PATH, vec![search], l10n.tr("search")));
    customers = customers.files(&format!("{PATH}?q={}", escaped(&query.q)));
    if page.may(ChangeAccounts) {
        customers.forms.push(new_customer(l10n));
    }
    let kinds = list(l10n, "sums-title", &tables::sums(l10n, Notation::of(&page.site.directory()), &sums), "sums-none");
    // What waits for this visitor's decision comes first.
    let mut sections = Vec::new();
    if waiting > 0 && page.may(ChangeAccounts) {
        let me = page.principal.name.clone();
        let (others, names) = query_root(page, move |root, _| {
            let others =
                root.requests().filter(|approval| approval.state == RequestState::Waits && approval.by.0 != me);
            (Vec::from_iter(others.take(REQUESTS_SHOWN).cloned()), tables::StoreNames::of(root))
        })
        .await?;
        sections = super::requests::waiting(page, &others, &names);
    }
    sections.extend([customers, kinds]);
    let layout = PageLayout { flash, tab: PATH, figures, sections, ..PageLayout::default() };
    render(page, &l10n.tr("customers-title"), layout)
}

fn new_customer(l10n: &Localizer) -> Form {
    let field = |name, label, kind| field(l10n, name, label, kind);
    Form::post(l10n.tr("customer-new"), PATH, vec![button("add", l10n.tr("customer-add"))]).fields(vec![
        field("name", "field-name", FieldKind::Text),
        field("card", "field-card", FieldKind::Text).optional(),
        field("phone", "field-phone", FieldKind::Text).optional(),
        field("birthday", "field-birthday", FieldKind::Text).optional(),
        field("brought_by", "field-brought-by", FieldKind::Text).optional(),
        field("points", "field-points", FieldKind::Flag).with("true"),
        field("asset", "number-short", FieldKind::Whole).with("1").optional(),
        field("prepaid", "field-prepaid", FieldKind::Flag),
    ])
}

#[derive(Deserialize)]
pub(super) struct NewCustomerForm {
    name: String,
    card: String,
    phone: String,
    birthday: String,
    brought_by: String,
    points: String,
    asset: String,
    prepaid: String,
}

fn parse_customer(sent: &NewCustomerForm) -> Result<NewCustomer, ChangeError> {
    let held = |wallet, asset| CustomerWallet { wallet, asset, limit: 0 };
    let mut wallets = Vec::new();
    if sent.points == "true" {
        let asset = sent.asset.parse().ok().filter(|asset| *asset > 0);
        wallets.push(held(Wallet::Points, asset.ok_or(ChangeError::Asset)?));
    }
    if sent.prepaid == "true" {
        wallets.push(held(Wallet::Prepaid, MONEY_ASSET));
    }
    Ok(NewCustomer {
        name: sent.name.clone(),
        numbers: filled(&sent.card).into_iter().chain(filled(&sent.phone)).map(str::to_owned).collect(),
        birthday: filled(&sent.birthday).map(|text| birthday(text).ok_or(ChangeError::Birthday)).transpose()?,
        brought_by: filled(&sent.brought_by).map(str::to_owned),
        wallets,
    })
}

pub(super) async fn add(
    page: Page<ChangeAccounts, AccountsState>,
    FormBody(sent): FormBody<Lenient<NewCustomerForm>>,
) -> HttpResult {
    let opened = match parse_customer(&sent) {
        Ok(wanted) => change(&page, Vec::new(), move |root, now| open(root, wanted, now)).await,
        Err(error) => Err(against(&page.l10n, &error)),
    };
    match opened {
        Ok(owner) => {
            let record = query_root(&page, move |root, now| log::customer(root, owner, now)).await?;
            let redo = query_root(&page, move |root, _| root.customer(owner).cloned().map(DeskChange::Edited)).await?;
            log::write(&page, &owner.to_string(), &Value::Null, &record, redo).await;
            Ok(redirect(&format!("{}?done=saved", customer_path(owner))))
        }
        Err(refusal) => draw(&page, &ListQuery::default(), Flash::refused(refusal, sent.pairs)).await,
    }
}
