//! All customers: a search, sums of their money and points, and a form for a new one.

use std::collections::BTreeMap;

use actix_web::web::Query;
use domain::customer::Contact;
use domain::loyalty::phone;
use domain::money::Money;
use domain::tender::Wallet;
use messages::v1::business::Directory;
use serde::Deserialize;
use serde_json::Value;
use web::address::escaped;
use web::body::FormBody;
use web::components::KeyFigure;
use web::forms::lenient::Lenient;
use web::forms::{FieldKind, Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::ViewAccounts;
use web::texts::Localizer;

use super::customer::customer_title;
use super::refused::LocalizedReason;
use super::{
    AccountsState, ListQuery, PATH, SCANNED_AT_ONCE, ask, contact, customer_path, field, file_response, filled,
    flash_for, list_localizer, list_section, log, query_root, render, rule_refusal,
};
use crate::desk::changes::{ChangeError, NewCustomer, open};
use crate::desk::notation::Notation;
use crate::desk::tables;
use crate::desk::words::{MONEY_ASSET, birthday};
use crate::machine::InputTime;
use crate::machine::customer::{Customer, CustomerWallet};
use crate::machine::root::PeopleError;
use crate::machine::root::views::AccountTotals;
use crate::machine::root::{RequestState, Root};
use crate::recovery::DeskChange;
use crate::rights::ChangeAccounts;
use crate::rules::ledger::AccountKind;

/// Most customers that a search finds.
const FOUND_MAX: usize = 50;
/// This many waiting requests are shown here. Their own page has all of them.
const REQUESTS_SHOWN: usize = 3;

/// Search by card, phone, customer number or part of the name. An empty search lists the newest.
pub(super) async fn search_customers<R>(page: &Page<R, AccountsState>, text: &str) -> Result<Vec<Customer>, HttpError> {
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
    let may_be_name = text.chars().any(|letter| !letter.is_ascii_digit());
    while let Some(next) = from
        && may_be_name
        && found.len() < FOUND_MAX
    {
        let text = text.clone();
        let room = FOUND_MAX - found.len();
        let (named, resume_at) =
            query_root(page, move |root, _| root.named(&text, next, SCANNED_AT_ONCE, room)).await?;
        found.extend(named);
        from = resume_at;
    }
    Ok(found)
}

pub(super) async fn page(page: Page<ViewAccounts, AccountsState>, query: Query<ListQuery>) -> HttpResult {
    draw(&page, &query, flash_for(&page.l10n, &query.done)).await
}

struct Overview {
    sums: BTreeMap<(u32, AccountKind), AccountTotals>,
    customers: usize,
    waiting_requests: usize,
}

impl Overview {
    fn of(root: &Root) -> Overview {
        Overview {
            sums: root.sums(),
            customers: root.person_count(),
            waiting_requests: root.requests().filter(|request| request.state == RequestState::Waits).count(),
        }
    }

    /// Only the number of customers is always shown. The other figures mean that something needs a look.
    fn figures(&self, l10n: &Localizer) -> Vec<KeyFigure> {
        let suspense = self.sums.iter().filter(|((_, kind), _)| *kind == AccountKind::Suspense);
        let suspense: u128 = suspense.map(|(_, sum)| sum.balance.unsigned_abs()).sum();
        let suspense = Money::from_minor(i64::try_from(suspense).unwrap_or(i64::MAX));

        let mut figures = vec![KeyFigure::new(l10n.tr("figure-customers"), l10n.count(self.customers))];
        if self.waiting_requests > 0 {
            let waiting = KeyFigure::new(l10n.tr("figure-requests"), l10n.count(self.waiting_requests));
            figures.push(waiting.note(l10n.tr("figure-requests-note")));
        }
        if suspense.is_positive() {
            figures.push(KeyFigure::new(l10n.tr("figure-suspense"), l10n.money(suspense)));
        }
        figures
    }
}

async fn draw<R>(page: &Page<R, AccountsState>, query: &ListQuery, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let found = search_customers(page, &query.q).await?;
    let table = tables::customers(&list_localizer(l10n, &query.format), Notation::of(&page.site.directory()), &found);
    if let Some(file) = file_response("customers", &query.format, &table) {
        return file;
    }

    let table = table.without(&["wallets", "address", "note", "wants_offers"]);
    let overview = query_root(page, |root, _| Overview::of(root)).await?;
    let figures = overview.figures(l10n);

    let title = if query.q.trim().is_empty() { "customers-newest" } else { "customers-found" };
    let link = |row: usize| found.get(row).map(|customer| customer_path(customer.owner));
    let mut customers = Section::new(l10n.tr(title)).table(l10n, &table, &l10n.tr("customers-none"), link);
    if let Some(table) = &mut customers.table {
        // A file begins with the number, but people look for the name.
        table.columns.swap(0, 1);
        for (row, customer) in table.rows.iter_mut().zip(&found) {
            row.swap(0, 1);
            row[0].text = customer_title(l10n, customer);
            row[0].link = row[1].link.take();
        }
    }
    let search = field(l10n, "q", "customers-search", FieldKind::Search).optional().with(&query.q);
    customers.filter = Some(Form::get(PATH, vec![search], l10n.tr("search")));
    customers = customers.files(&format!("{PATH}?q={}", escaped(&query.q)));
    if page.may(ChangeAccounts) {
        customers.forms.push(new_customer(l10n, &page.site.directory()));
    }
    let kinds = list_section(
        l10n,
        "sums-title",
        &tables::sums(l10n, Notation::of(&page.site.directory()), &overview.sums),
        "sums-none",
    );

    // What waits for this visitor's decision comes first.
    let mut sections = Vec::new();
    if overview.waiting_requests > 0 && page.may(ChangeAccounts) {
        let me = page.principal.name.clone();
        let (others, names) = query_root(page, move |root, _| {
            let others =
                root.requests().filter(|approval| approval.state == RequestState::Waits && approval.by.0 != me);
            (Vec::from_iter(others.take(REQUESTS_SHOWN).cloned()), tables::StoreNames::of(root))
        })
        .await?;
        sections = super::requests::waiting(page, &others, &names).await?;
    }
    sections.extend([customers, kinds.folded()]);
    let layout = PageLayout { flash, tab: PATH, figures, sections, ..PageLayout::default() };
    render(page, &l10n.tr("customers-title"), layout)
}

fn new_customer(l10n: &Localizer, directory: &Directory) -> Form {
    let field = |name, label, kind| field(l10n, name, label, kind);
    let mut fields = vec![field("name", "field-name", FieldKind::Text)];
    fields.extend(contact::main_fields(l10n, &Contact::default()));
    fields.push(field("card", "field-card", FieldKind::Text).optional());
    fields.push(field("birthday", "field-birthday", FieldKind::Text).optional().folded(l10n.tr("customer-more")));
    fields.extend(contact::further_fields(l10n, directory, &Contact::default()));
    fields.extend([
        field("brought_by", "field-brought-by", FieldKind::Text).optional(),
        field("points", "field-points", FieldKind::Flag).with("true"),
        field("asset", "field-programme", FieldKind::Whole).with("1").optional(),
        field("prepaid", "field-prepaid", FieldKind::Flag),
    ]);
    Form::post(l10n.tr("customer-new"), PATH, vec![button("add", l10n.tr("customer-add"))])
        .main_action(l10n.tr("customer-new"))
        .fields(fields)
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

fn parse_customer(sent: &Lenient<NewCustomerForm>, notation: Notation) -> Result<NewCustomer, Vec<ChangeError>> {
    let mut errors = Vec::new();
    let contact = contact::read(&sent.pairs);
    errors.extend(contact.phones.iter().find(|number| !phone::is_dialable(number)).map(|_| ChangeError::Phone));
    let born = filled(&sent.birthday).map(|text| birthday(text, notation.date_order)).transpose();
    errors.extend(born.is_err().then_some(ChangeError::Birthday));

    let new_wallet = |wallet, asset| CustomerWallet { wallet, asset, limit: 0 };
    let mut wallets = Vec::new();
    if sent.points == "true" {
        match sent.asset.parse().ok().filter(|asset| *asset > 0) {
            Some(asset) => wallets.push(new_wallet(Wallet::Points, asset)),
            None => errors.push(ChangeError::Asset),
        }
    }
    if sent.prepaid == "true" {
        wallets.push(new_wallet(Wallet::Prepaid, MONEY_ASSET));
    }
    if !errors.is_empty() {
        return Err(errors);
    }
    Ok(NewCustomer {
        name: sent.name.clone(),
        cards: filled(&sent.card).into_iter().map(str::to_owned).collect(),
        contact,
        birthday: born.unwrap_or_default(),
        brought_by: filled(&sent.brought_by).map(str::to_owned),
        wallets,
    })
}

/// This form has a card and a phone where others have one number.
fn new_customer_refusal(l10n: &Localizer, sent: &NewCustomerForm, error: &ChangeError) -> HttpError {
    let is_phone = match error {
        ChangeError::People(PeopleError::NumberTaken(number, _)) => sent.phone.contains(number.as_str()),
        ChangeError::People(PeopleError::BadNumber) => filled(&sent.card).is_none(),
        ChangeError::People(PeopleError::UnknownNumber(_)) => {
            return HttpError::about_field("brought_by", &error.message(l10n));
        }
        _ => return rule_refusal(l10n, error),
    };
    HttpError::about_field(if is_phone { "phone" } else { "card" }, &error.message(l10n))
}

/// The refusal names each number that somebody else has, and not only the first.
fn open_unless_taken(root: &mut Root, new: NewCustomer, now: InputTime) -> Result<u64, Vec<ChangeError>> {
    let taken = |number: &String| Some(PeopleError::NumberTaken(number.clone(), root.owner_of(number).ok()?).into());
    let errors = Vec::from_iter(new.cards.iter().chain(&new.contact.phones).filter_map(taken));
    if errors.is_empty() { open(root, new, now).map_err(|error| vec![error]) } else { Err(errors) }
}

pub(super) async fn add(
    page: Page<ChangeAccounts, AccountsState>,
    FormBody(sent): FormBody<Lenient<NewCustomerForm>>,
) -> HttpResult {
    let opened = match parse_customer(&sent, Notation::of(&page.site.directory())) {
        Ok(wanted) => {
            let opened = ask(&page, Vec::new(), move |root, now| open_unless_taken(root, wanted, now)).await?;
            let refusal = |error: &ChangeError| new_customer_refusal(&page.l10n, &sent, error);
            opened.map_err(|errors| HttpError::of_fields(errors.iter().map(refusal).collect()))
        }
        Err(errors) => Err(HttpError::of_fields(errors.iter().map(|error| rule_refusal(&page.l10n, error)).collect())),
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
