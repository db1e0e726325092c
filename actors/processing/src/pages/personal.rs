//! A customer's right to a copy of their personal data and to its erasure (GDPR, articles 15 and 17).

use actix_web::HttpResponse;
use actix_web::http::header;
use actix_web::web::Path;
use chrono::{DateTime, FixedOffset};
use db::changes::LoggedChange;
use db::trail::{LOG_ONLY, Redo};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Value, json};
use web::contributions::{PageTopic, gather};
use web::forms::{Form, button};
use web::http_error::{HttpError, HttpResult, ProblemBody};
use web::page::Page;
use web::page_layout::Section;
use web::report::export;
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, JsonResult, delete, get};
use web::texts::Localizer;

use super::api::CustomerPath;
use super::{AccountsState, change, log, query_root, statement};
use crate::desk::english;
use crate::desk::tables::{self, StoreNames};
use crate::desk::words::{birthday_text, decimal, wallet_word};
use crate::machine::customer::Customer;
use crate::machine::root::PeopleError;
use crate::personal_data::{self, RECEIPTS_MAX};
use crate::recovery::{AREA, DeskChange};
use crate::rights::ChangeAccounts;
use crate::statement::StatementQuery;

type PersonalDataPage = Page<ChangeAccounts, AccountsState>;

pub(super) fn section(l10n: &Localizer, path: &str) -> Section {
    let mut section = Section::new(l10n.tr("personal-title"));
    section.links.push((l10n.tr("personal-export"), format!("{path}/personal-data")));
    let erase = button("erase", l10n.tr("personal-erase")).asks(l10n.tr("personal-erase-sure"));
    section.forms.push(Form::post(l10n.tr("personal-erase"), path, vec![erase]).note(l10n.tr("personal-erase-note")));
    section
}

async fn records(page: &PersonalDataPage, owner: u64) -> Result<Vec<Customer>, HttpError> {
    let records = query_root(page, move |root, _| root.records_of(owner)).await?;
    if records.is_empty() { Err(HttpError::not_found(page.tr("refused-no-customer"))) } else { Ok(records) }
}

fn entry(owner: u64, action: &'static str) -> LoggedChange {
    LoggedChange { area: AREA, subject: owner.to_string(), action, ..LoggedChange::default() }
}

async fn wallets(page: &PersonalDataPage, owner: u64) -> Result<Vec<Value>, HttpError> {
    let (all, names) =
        query_root(page, move |root, now| (root.wallets_now(owner, now.moment.day), StoreNames::of(root))).await?;
    let mut wallets = Vec::new();
    for wallet in all {
        let query = StatementQuery {
            wallet: wallet.account,
            as_of: None,
            lines_max: statement::LINES_EXPORTED,
            with_rights: false,
        };
        let read = statement::read_all(&page.l10n, &page.root, "", &query).await?;
        let (.., movements) =
            export::file("", "json", &tables::statement(&english(), &read.lines, &names, &page.clock))?;
        let movements: Value = serde_json::from_slice(&movements).map_err(HttpError::internal)?;
        wallets.push(json!({
            "wallet": wallet_word(wallet.wallet), "balance": decimal(wallet.balance), "limit": decimal(wallet.limit),
            "movements": movements, "has_older_movements": read.next.is_some(),
        }));
    }
    Ok(wallets)
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct PersonalDataCopy {
    at: DateTime<FixedOffset>,
    /// The records are for people to read, so their fields may change.
    records: Vec<Value>,
}

async fn copy_of(page: &PersonalDataPage, owner: u64) -> HttpResult {
    let mut copies = Vec::new();
    for record in records(page, owner).await? {
        let mut cards = Vec::new();
        // Its phones count as cards, because older tills have put them on receipts.
        for card in &record.for_older_store().cards {
            let purchases =
                personal_data::purchases(&page.log.reader, &card.number).await.map_err(HttpError::internal)?;
            cards.push(json!({
                "number": card.number, "state": card.state, "purchases": purchases.found,
                "has_older_purchases": purchases.found.len() == RECEIPTS_MAX,
                "damaged_receipts": purchases.damaged.len(),
            }));
        }

        let changes = personal_data::changes(&page.log.reader, record.owner).await.map_err(HttpError::internal)?;
        let wallets = wallets(page, record.owner).await?;
        let topic = PageTopic::PersonalData { numbers: record.numbers().cloned().collect() };
        let others = gather(&page.site, &page.principal, topic).await;
        if others.is_incomplete {
            return Err(HttpError::internal("a part of the personal data could not be read"));
        }
        copies.push(json!({
            "elsewhere": others.personal_data,
            "customer": record.owner, "name": record.name, "contact": record.contact, "birthday": record.birthday.map(birthday_text),
            "tax_certificate": record.tax_certificate, "tier": record.tier, "referred_by": record.referred_by,
            "state": tables::state_text(&english(), &record), "cards": cards, "wallets": wallets, "changes": changes,
        }));
    }

    log::write_change(page, entry(owner, "exported").redone_by(Redo::step(LOG_ONLY, &())), None).await;
    let copy = PersonalDataCopy { at: page.clock.now(), records: copies };
    let body = serde_json::to_string_pretty(&copy).map_err(HttpError::internal)?;
    Ok(HttpResponse::Ok()
        .content_type("application/json")
        .insert_header((header::CACHE_CONTROL, "no-store"))
        .insert_header(export::attachment(&format!("customer-{owner}.json")))
        .body(body))
}

pub(super) async fn download(page: PersonalDataPage, owner: Path<u64>) -> HttpResult {
    copy_of(&page, *owner).await
}

/// The book is last, because it alone says whose the rest is. So an erasure that breaks off can be repeated.
pub(super) async fn erase(page: &PersonalDataPage, owner: u64) -> Result<(), HttpError> {
    change(page, Vec::new(), move |root, now| root.require_settled(owner, now.moment.day)).await?;
    page.trail.flush().await.map_err(HttpError::internal)?;
    let records = records(page, owner).await?;
    let others = query_root(page, move |root, _| root.former_survivors(owner)).await?;
    personal_data::forget(&page.log, &records, &others).await.map_err(HttpError::internal)?;

    let erased = change(page, Vec::new(), move |root, now| {
        root.require_settled(owner, now.moment.day)?;
        root.erase(owner);
        Ok::<(), PeopleError>(())
    });
    erased.await?;
    log::write_change(page, entry(owner, "erased"), Some(DeskChange::Erased { owner })).await;
    Ok(())
}

async fn owner_of(page: &PersonalDataPage, number: String) -> Result<u64, HttpError> {
    query_root(page, move |root, _| root.owner_of(&number))
        .await?
        .map_err(|_| HttpError::not_found(page.tr("refused-no-customer")))
}

pub(super) fn api_routes() -> [GuardedRoute; 2] {
    const PATH: &str = "/api/accounts/customers/{number}/personal-data";
    const REFUSED: &str = "Not done; the code is one of the pages' own, such as OS-1102.";
    let right = Some(ChangeAccounts);
    let routes = [
        get(PATH, right, api_export, "Everything that is kept about the customer."),
        delete(PATH, right, api_erase, "Erase the customer's personal data, unless they have or owe money."),
    ];
    routes.map(|route| route.documented(|operation| operation.response::<ProblemBody<'_>>("default", REFUSED)))
}

async fn api_export(page: PersonalDataPage, path: Path<CustomerPath>) -> JsonResult<PersonalDataCopy> {
    let owner = owner_of(&page, path.into_inner().number).await?;
    Ok(JsonResponse::unchecked(copy_of(&page, owner).await?))
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ErasedCustomer {
    customer: u64,
}

async fn api_erase(page: PersonalDataPage, path: Path<CustomerPath>) -> JsonResult<ErasedCustomer> {
    let owner = owner_of(&page, path.into_inner().number).await?;
    erase(&page, owner).await?;
    Ok(JsonResponse::ok(&ErasedCustomer { customer: owner }))
}
