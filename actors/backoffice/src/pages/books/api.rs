//! The REST routes of the books.

use actix_web::HttpRequest;
use actix_web::web::{Path, Payload, Query};
use chrono::NaiveDate;
use domain::country::ReturnFigure;
use domain::money::Money;
use domain::word::word_of;
use imports::rest::ImportQuery;
use program::books;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::VariantArray;
use web::body::Json;
use web::http_error::HttpError;
use web::page::Page;
use web::rights::ViewSales;
use web::routes::GuardedRoute;
use web::routes::api::{EmptyObject, JsonResponse, JsonResult, delete, get, post, put};

use super::chosen_period::BookPeriod;
use super::closing::{self, PeriodCheck};
use super::payouts::{self, NewPayout};
use super::{BooksPage, BooksState, account_name, codes, journal, tax_return};
use crate::books::payouts::Payout;
use crate::pages::query::ReportQuery;
use crate::rights::KeepBooks;

type ViewPage = Page<ViewSales, BooksState>;
type KeepPage = Page<KeepBooks, BooksState>;

pub(super) fn routes() -> Vec<GuardedRoute> {
    let view = Some(ViewSales);
    let keep = Some(KeepBooks);
    vec![
        get("/api/v1/journal", view, read_journal, "One balanced entry for each store and day, or a file of them")
            .documented(|operation| operation.table_files())
            .documented(|operation| operation.file_answer("text/plain"))
            .for_stores(),
        get("/api/v1/balances", view, read_balances, "What the whole business has and owes, before and after a period"),
        get("/api/v1/tax-return", view, read_tax_return, "The figures of a tax return").for_stores(),
        get("/api/v1/closing", view, read_closing, "The last closed day, and what is missing to close up to `to`"),
        put("/api/v1/closing", keep, close, "Close all days up to one, or reopen those after it"),
        get("/api/v1/payouts", view, list_payouts, "The payouts of a period, the newest 1,000"),
        post("/api/v1/payouts", keep, add_payout, "Enter a payout"),
        post("/api/v1/payouts/import", keep, import_payouts, "Book the payouts of Stripe's or Adyen's file")
            .documented(imports::rest::document_upload),
        delete("/api/v1/payouts/{id}", keep, remove_payout, "Take a payout out of the books"),
    ]
}

/// Without days it is this month.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
struct PeriodQuery {
    #[schemars(with = "NaiveDate")]
    from: String,
    #[schemars(with = "NaiveDate")]
    to: String,
    /// A store's code.
    store: String,
    /// Only the journal has it. Without it the answer is JSON.
    #[schemars(extend("enum" = ["xero", "quickbooks", "hledger", "xlsx"]))]
    format: String,
}

impl PeriodQuery {
    fn read(&self, page: &BooksPage) -> Result<BookPeriod, HttpError> {
        BookPeriod::read(page, &ReportQuery::of_period(&self.from, &self.to, &self.store))
    }
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct JournalAnswer {
    entries: Vec<ShownEntry>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ShownEntry {
    /// It never changes. The lines may, until the day is closed.
    number: String,
    day: NaiveDate,
    /// It is empty for what the office has done for the whole business.
    store: String,
    lines: Vec<ShownLine>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ShownLine {
    /// It is an id in the list of account codes.
    account: String,
    code: String,
    name: String,
    /// A debit is above zero, and a credit below.
    amount: Money,
}

async fn read_journal(page: ViewPage, query: Query<PeriodQuery>) -> JsonResult<JournalAnswer> {
    let page = &page.erase_right();
    let period = query.read(page)?;
    if !matches!(query.format.as_str(), "" | "json") {
        return Ok(JsonResponse::unchecked(journal::file(page, &period, &query.format).await?));
    }
    let directory = page.site.directory();
    let codes = codes::read(page, &directory).await?;
    let mut entries = Vec::new();
    for entry in journal::entries(page, &period).await? {
        let lines = entry.debits.iter().map(|(key, amount)| {
            let known_as = codes.of(key);
            ShownLine { account: key.id(), code: known_as.code, name: known_as.name, amount: *amount }
        });
        entries.push(ShownEntry { number: entry.number(), day: entry.day, lines: lines.collect(), store: entry.store });
    }
    Ok(JsonResponse::ok(&JournalAnswer { entries }))
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct BalancesAnswer {
    balances: Vec<ShownBalance>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ShownBalance {
    account: String,
    name: String,
    /// It is `assets` or `liabilities`. The amounts of both are usually above zero.
    class: &'static str,
    opening: Money,
    added: Money,
    /// It is below zero.
    cleared: Money,
    closing: Money,
}

async fn read_balances(page: ViewPage, query: Query<PeriodQuery>) -> JsonResult<BalancesAnswer> {
    let page = &page.erase_right();
    let period = query.read(page)?;
    if !period.arguments.is_whole_chain() {
        return Err(HttpError::bad_request("Only the whole business has balances, so leave the store out.").into());
    }
    let balances = journal::balances(page, &period).await?.into_iter().map(|(key, balance)| ShownBalance {
        account: key.id(),
        name: account_name(page, &key),
        class: word_of(&key.account.class()),
        opening: balance.opening,
        added: balance.added,
        cleared: balance.cleared,
        closing: balance.closing(),
    });
    Ok(JsonResponse::ok(&BalancesAnswer { balances: balances.collect() }))
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct TaxReturnAnswer {
    figures: Vec<ShownFigure>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ShownFigure {
    figure: &'static str,
    /// The country's form has it in these boxes.
    boxes: Vec<String>,
    amount: Money,
}

async fn read_tax_return(page: ViewPage, query: Query<PeriodQuery>) -> JsonResult<TaxReturnAnswer> {
    let page = &page.erase_right();
    let sums = tax_return::read(page, &query.read(page)?).await.map_err(HttpError::internal)?.figures;
    let shown = |figure: &ReturnFigure| {
        let boxes = sums.boxes.iter().filter(|each| each.figure == *figure && !each.number.is_empty());
        ShownFigure {
            figure: word_of(figure),
            boxes: boxes.map(|each| each.number.clone()).collect(),
            amount: sums.amount(*figure),
        }
    };
    Ok(JsonResponse::ok(&TaxReturnAnswer { figures: ReturnFigure::VARIANTS.iter().map(shown).collect() }))
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ClosingAnswer {
    closed_until: Option<NaiveDate>,
    checks: Vec<PeriodCheck>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct ClosingRequest {
    until: NaiveDate,
    /// Without it, the closing is refused while a check is not met.
    #[serde(default)]
    anyway: bool,
}

async fn read_closing(page: ViewPage, query: Query<PeriodQuery>) -> JsonResult<ClosingAnswer> {
    let page = &page.erase_right();
    let closed_until = books::closed_until(&page.database.reader).await.map_err(HttpError::internal)?;
    Ok(JsonResponse::ok(&ClosingAnswer {
        closed_until,
        checks: closing::checks(page, query.read(page)?.days.to).await?,
    }))
}

async fn close(page: KeepPage, Json(request): Json<ClosingRequest>) -> JsonResult<EmptyObject> {
    let page = &page.erase_right();
    let until = PeriodQuery { to: request.until.to_string(), ..PeriodQuery::default() }.read(page)?.days.to;
    closing::close(page, until, request.anyway).await?;
    Ok(JsonResponse::ok(&EmptyObject {}))
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct PayoutList {
    payouts: Vec<Payout>,
}

async fn list_payouts(page: ViewPage, query: Query<PeriodQuery>) -> JsonResult<PayoutList> {
    let page = &page.erase_right();
    let days = query.read(page)?.days;
    let payouts = crate::books::payouts::list(&page.database.reader, days.from..=days.to).await;
    Ok(JsonResponse::ok(&PayoutList { payouts: payouts.map_err(HttpError::internal)? }))
}

async fn add_payout(page: KeepPage, Json(new): Json<NewPayout>) -> JsonResult<Payout> {
    Ok(JsonResponse::ok(&payouts::add(&page.erase_right(), new).await?))
}

async fn remove_payout(page: KeepPage, id: Path<String>) -> JsonResult<EmptyObject> {
    payouts::remove(&page.erase_right(), &id).await?;
    Ok(JsonResponse::ok(&EmptyObject {}))
}

async fn import_payouts(
    page: KeepPage,
    ImportQuery(query): ImportQuery,
    request: HttpRequest,
    payload: Payload,
) -> JsonResult<imports::ImportReport> {
    let page = &page.erase_right();
    let file = payouts::file_of(&request, payload).await?;
    payouts::flow(page).answer_upload(&query, &[], file).await
}
