//! All customers: a search, sums of their money and points, and a form for a new one.

use domain::ledger::AccountKind;
use domain::money::Money;
use domain::tender::Wallet;
use web::address::escaped;
use web::forms::{Filled, Form, Kind, button, text};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::{ChangeAccounts, Right, ViewAccounts};
use web::sheet::{Section, Sheet, Told, seen_at};
use web::texts::Words;

use super::{
    Accounts, Answer, PATH, Query, SCANNED_AT_ONCE, against, change, customer_path, draw, field, file, given, list,
    log, look, told, words_of,
};
use crate::desk::changes::{ChangeError, NewCustomer, open};
use crate::desk::notation::Notation;
use crate::desk::tables;
use crate::desk::words::{MONEY_ASSET, birthday};
use crate::machine::customer::{Customer, Held};
use crate::machine::root::RequestState;
use crate::recovery::DeskChange;
use serde_json::Value;

/// Most customers that a search finds.
const FOUND_MAX: usize = 50;
/// Of those that wait for a second person; their own page has all.
const REQUESTS_SHOWN: usize = 3;

/// Search by card, phone, customer number or part of the name. An empty search lists the newest.
async fn found<R>(page: &Page<R, Accounts>, text: &str) -> Result<Vec<Customer>, Refusal> {
    let text = text.trim().to_owned();
    if text.is_empty() {
        return look(page, |root, _| root.newest(SCANNED_AT_ONCE, FOUND_MAX)).await;
    }
    let number = text.clone();
    let by_number = look(page, move |root, _| {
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
        let (text, room) = (text.clone(), FOUND_MAX - found.len());
        let (named, further) = look(page, move |root, _| root.named(&text, next, SCANNED_AT_ONCE, room)).await?;
        found.extend(named);
        from = further;
    }
    Ok(found)
}

pub(super) async fn page(page: Page<ViewAccounts, Accounts>, query: actix_web::web::Query<Query>) -> Answer {
    shown(&page, &query, told(&page.words, &query.done)).await
}

async fn shown<R>(page: &Page<R, Accounts>, query: &Query, told: Told) -> Answer {
    let words = &page.words;
    let found = found(page, &query.q).await?;
    let made = tables::customers(&words_of(words, &query.format), Notation::of(&page.site.directory()), &found);
    if let Some(file) = file("customers", &query.format, &made) {
        return file;
    }
    let (sums, count, alerts, waiting, epoch, recovering) = look(page, |root, _| {
        let waiting = root.requests().filter(|request| request.state == RequestState::Waits).count();
        (root.sums(), root.customer_count(), root.alert_count(), waiting, root.epoch(), root.is_recovering())
    })
    .await?;
    let suspense = sums.iter().filter(|((_, kind), _)| *kind == AccountKind::Suspense);
    let suspense: u128 = suspense.map(|(_, sum)| sum.balance.unsigned_abs()).sum();
    let suspense = Money::from_minor(i64::try_from(suspense).unwrap_or(i64::MAX));
    let figure = |name: &str, value: String, note: &str| (words.say(name), value, words.say(note));
    let figures = vec![
        (words.say("figure-customers"), words.count(count), String::new()),
        figure("figure-requests", words.count(waiting), "figure-requests-note"),
        figure("figure-alerts", words.count(alerts), "figure-alerts-note"),
        figure("figure-suspense", words.money(suspense), "figure-suspense-note"),
        figure("figure-epoch", epoch.to_string(), if recovering { "epoch-restored" } else { "epoch-gives" }),
    ];
    let title = if query.q.trim().is_empty() { "customers-newest" } else { "customers-found" };
    let link = |row: usize| found.get(row).map(|customer| customer_path(customer.owner));
    let mut customers = Section::new(words.say(title)).table(words, &made, &words.say("customers-none"), link);
    let search = field(words, "q", "customers-search", Kind::Search).optional().with(&query.q);
    customers.filter = Some(Form::get(PATH, vec![search], words.say("search")));
    customers = customers.files(&format!("{PATH}?q={}", escaped(&query.q)));
    if page.may(Right::ChangeAccounts) {
        customers.forms.push(new_customer(words));
    }
    let kinds =
        list(words, "sums-title", &tables::sums(words, Notation::of(&page.site.directory()), &sums), "sums-none");
    // What waits for this visitor's decision comes first.
    let mut sections = Vec::new();
    if waiting > 0 && page.may(Right::ChangeAccounts) {
        let me = page.visitor.name.clone();
        let (others, names) = look(page, move |root, _| {
            let others = root.requests().filter(|it| it.state == RequestState::Waits && it.by.0 != me);
            (Vec::from_iter(others.take(REQUESTS_SHOWN).cloned()), tables::Names::of(root))
        })
        .await?;
        sections = super::requests::waiting(page, &others, &names);
    }
    sections.extend([customers, kinds]);
    let sheet = Sheet { told, tab: PATH, figures, sections, ..Sheet::default() };
    draw(page, &words.say("customers-title"), sheet)
}

fn new_customer(words: &Words) -> Form {
    let field = |name, label, kind| field(words, name, label, kind);
    Form::post(words.say("customer-new"), PATH, vec![button("add", words.say("customer-add"))]).fields(vec![
        field("name", "field-name", Kind::Text),
        field("card", "field-card", Kind::Text).optional(),
        field("phone", "field-phone", Kind::Text).optional(),
        field("birthday", "field-birthday", Kind::Text).optional(),
        field("brought_by", "field-brought-by", Kind::Text).optional(),
        field("points", "field-points", Kind::Flag).with("true"),
        field("asset", "number-short", Kind::Whole).with("1").optional(),
        field("prepaid", "field-prepaid", Kind::Flag),
    ])
}

fn wanted(sent: &Filled) -> Result<NewCustomer, ChangeError> {
    let is_checked = |name: &str| text(sent, name) == "true";
    let held = |wallet, asset| Held { wallet, asset, limit: 0 };
    let mut wallets = Vec::new();
    if is_checked("points") {
        let asset = text(sent, "asset").parse().ok().filter(|asset| *asset > 0);
        wallets.push(held(Wallet::Points, asset.ok_or(ChangeError::Asset)?));
    }
    if is_checked("prepaid") {
        wallets.push(held(Wallet::Prepaid, MONEY_ASSET));
    }
    Ok(NewCustomer {
        name: text(sent, "name").to_owned(),
        numbers: ["card", "phone"].iter().filter_map(|name| given(sent, name)).map(str::to_owned).collect(),
        birthday: given(sent, "birthday").map(|text| birthday(text).ok_or(ChangeError::Birthday)).transpose()?,
        brought_by: given(sent, "brought_by").map(str::to_owned),
        wallets,
    })
}

pub(super) async fn add(page: Page<ChangeAccounts, Accounts>, sent: web::body::Form<Filled>) -> Answer {
    let opened = match wanted(&sent) {
        Ok(wanted) => change(&page, Vec::new(), move |root, now| open(root, wanted, now)).await,
        Err(error) => Err(against(&page.words, &error)),
    };
    match opened {
        Ok(owner) => {
            let record = look(&page, move |root, now| log::customer(root, owner, now)).await?;
            let redo = look(&page, move |root, _| root.customer(owner).cloned().map(DeskChange::Edited)).await?;
            log::write(&page, &owner.to_string(), &Value::Null, &record, redo).await;
            Ok(seen_at(&format!("{}?done=saved", customer_path(owner))))
        }
        Err(refusal) => shown(&page, &Query::default(), Told::refused(refusal, sent.into_inner())).await,
    }
}
