//! Lists who owes what at the end of a day, by the age of the purchases. A payment goes to the oldest ones.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use actix_web::web::Query;
use chrono::NaiveDate;
use db::QueryExt;
use domain::books::BookAccount;
use domain::money::Money;
use program::books;
use schemars::JsonSchema;
use sea_orm::{DbErr, FromQueryResult};
use serde::{Deserialize, Serialize};
use sheets::cell::{self, DateOrder};
use web::address::with_query;
use web::components::KeyFigure;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form, refuse_invalid};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section};
use web::report::{ReportBuilder, ReportTable};
use web::rights::ViewAccounts;
use web::routes::api::{JsonResponse, JsonResult};

use super::customer::customer_title;
use super::{AccountsState, customer_path, file_response, query_root};
use crate::machine::date_of;

pub(super) const PATH: &str = "/money/owed";
pub(super) const API_PATH: &str = "/api/v1/customer-debts";
/// Each column but the last ends with purchases that are this many days old.
const AGE_LIMITS: [i64; 3] = [30, 60, 90];
const AGE_COLUMNS: [&str; 4] = ["up_to_30_days", "up_to_60_days", "up_to_90_days", "older"];
/// The root looks up this many names in one turn.
const NAMES_AT_ONCE: usize = 5_000;

type DebtsPage = Page<ViewAccounts, AccountsState>;

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(super) struct CustomerDebtsQuery {
    /// The debts are those at the end of this day. The default is today.
    #[schemars(with = "NaiveDate")]
    day: String,
    #[schemars(skip)]
    format: String,
}

#[derive(FromQueryResult)]
struct DebtDay {
    owner: i64,
    day: NaiveDate,
    bought: i64,
    paid: i64,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct Debtor {
    #[serde(rename = "customer")]
    owner: u64,
    name: String,
    /// It is below zero if the customer has paid too much.
    owed: Money,
    /// The purchases are up to 30, 60 and 90 days old, and older.
    by_age: [Money; AGE_COLUMNS.len()],
}

impl Debtor {
    /// `days` are of one customer, the newest first.
    fn of(days: &[DebtDay], until: NaiveDate) -> Debtor {
        let owed = Money::from_minor(days.iter().map(|row| row.bought - row.paid).sum());
        let mut by_age = [Money::ZERO; AGE_COLUMNS.len()];
        let mut left = owed;
        for row in days {
            let unpaid = Money::from_minor(row.bought).min(left);
            by_age[AGE_LIMITS.partition_point(|limit| *limit < (until - row.day).num_days())] += unpaid;
            left -= unpaid;
        }
        Debtor { owner: days[0].owner.cast_unsigned(), name: String::new(), owed, by_age }
    }
}

async fn read_days(page: &DebtsPage, until: NaiveDate) -> Result<Vec<DebtDay>, DbErr> {
    let select = "SELECT owner, day, bought, paid FROM account_debt WHERE day <= $1 AND owner IN \
                  (SELECT owner FROM account_debt WHERE day <= $1 GROUP BY owner HAVING SUM(bought - paid) <> 0) \
                  ORDER BY owner, day DESC";
    db::sql(select, [until.into()]).fetch_rows(&page.log.reader).await
}

/// Lists the purchases of those who were merged into debtors, each as the debtor's own. They only tell a debt's age.
async fn merged_purchases(page: &DebtsPage, days: &[DebtDay], until: NaiveDate) -> Result<Vec<DebtDay>, HttpError> {
    let owing = BTreeSet::from_iter(days.iter().map(|row| row.owner));
    let survivors = query_root(page, move |root, _| {
        let in_force = root.merges().filter(|merge| !merge.debts.is_empty() && !merge.undone);
        let by_then = in_force.filter(|merge| date_of(merge.day).is_some_and(|day| day <= until));
        let owners = by_then.map(|merge| (merge.from.cast_signed(), root.resolve(merge.into).cast_signed()));
        BTreeMap::from_iter(owners.filter(|(_, survivor)| owing.contains(survivor)))
    });
    let mut purchases = Vec::new();
    for (merged, survivor) in survivors.await? {
        let select = "SELECT owner, day, bought, bought AS paid FROM account_debt WHERE owner = $1 AND day <= $2";
        let rows = db::sql(select, [merged.into(), until.into()]).fetch_rows::<DebtDay>(&page.log.reader).await;
        purchases.extend(rows.map_err(HttpError::internal)?.into_iter().map(|row| DebtDay { owner: survivor, ..row }));
    }
    Ok(purchases)
}

fn chosen_day(page: &DebtsPage, query: &CustomerDebtsQuery) -> Result<NaiveDate, HttpError> {
    let day = cell::optional("day", &query.day, |text| cell::date(text, DateOrder::Unknown));
    Ok(day.map_err(|invalid| refuse_invalid(&page.l10n, &[], &[invalid]))?.unwrap_or(page.clock.today()))
}

/// The largest debt comes first.
async fn debtors(page: &DebtsPage, until: NaiveDate) -> Result<Vec<Debtor>, HttpError> {
    let mut days = read_days(page, until).await.map_err(HttpError::internal)?;
    days.extend(merged_purchases(page, &days, until).await?);
    days.sort_by_key(|row| (row.owner, Reverse(row.day)));
    let mut debtors =
        Vec::from_iter(days.chunk_by(|one, next| one.owner == next.owner).map(|days| Debtor::of(days, until)));
    for part in debtors.chunks_mut(NAMES_AT_ONCE) {
        let owners = Vec::from_iter(part.iter().map(|debtor| debtor.owner));
        let l10n = page.l10n;
        let names = query_root(page, move |root, _| {
            Vec::from_iter(owners.into_iter().map(|owner| root.customer(owner).map(|it| customer_title(&l10n, it))))
        });
        for (debtor, name) in part.iter_mut().zip(names.await?) {
            debtor.name = name.unwrap_or_default();
        }
    }
    debtors.sort_by_key(|debtor| -debtor.owed);
    Ok(debtors)
}

fn table(debtors: &[Debtor]) -> ReportTable {
    let mut rows =
        ReportBuilder::new(debtors).text("name", |debtor| &debtor.name).text("customer", |debtor| debtor.owner);
    for (index, name) in AGE_COLUMNS.into_iter().enumerate() {
        rows = rows.money(name, |debtor| debtor.by_age[index].minor()).summed();
    }
    rows.money("owed", |debtor| debtor.owed.minor()).summed().table()
}

pub(super) async fn page(page: DebtsPage, query: Query<Lenient<CustomerDebtsQuery>>) -> HttpResult {
    let l10n = &page.l10n;
    let day = chosen_day(&page, &query)?;
    let debtors = debtors(&page, day).await?;
    let table = table(&debtors);
    if let Some(file) = file_response("customer-debts", &query.format, &table) {
        return file;
    }

    let reader = &page.log.reader;
    let is_closed = books::closed_until(reader).await.map_err(HttpError::internal)? >= Some(day);
    let late = books::late_change(reader, BookAccount::Customers, day).await.map_err(HttpError::internal)?;
    let link = |row: usize| debtors.get(row).map(|debtor| customer_path(debtor.owner));
    let mut section = Section::new(l10n.tr("debts-customers"))
        .note(l10n.tr(if is_closed { "debts-closed" } else { "debts-note" }))
        .table(l10n, &table, &l10n.tr("debts-none"), link)
        .totals(l10n, &table)
        .files(&with_query(PATH, [("day", day.to_string().as_str())]));
    let day_field = Field::new("day", l10n.tr("debts-day"), FieldKind::Day).with(day.to_string());
    section.filter = Some(Form::get(PATH, vec![day_field], l10n.tr("show")));
    section.links.extend(page.link("debts-suppliers", "/stock/debts".to_owned()));

    let sum = |of: fn(&Debtor) -> Money| page.amount(debtors.iter().map(of).sum::<Money>());
    let mut figures = vec![
        KeyFigure::new(l10n.tr("debts-total"), sum(|debtor| debtor.owed)),
        KeyFigure::new(l10n.tr("debts-old"), sum(|debtor| debtor.owed - debtor.by_age[0])),
    ];
    figures.extend((!late.is_zero()).then(|| KeyFigure::new(l10n.tr("debts-late"), page.amount(-late))));
    page.render_sheet(
        &l10n.tr("debts-title"),
        PATH,
        &PageLayout { figures, sections: vec![section], ..PageLayout::default() },
    )
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct DebtList {
    day: NaiveDate,
    debtors: Vec<Debtor>,
}

pub(super) async fn api(page: DebtsPage, query: Query<Lenient<CustomerDebtsQuery>>) -> JsonResult<DebtList> {
    let day = chosen_day(&page, &query)?;
    Ok(JsonResponse::ok(&DebtList { day, debtors: debtors(&page, day).await? }))
}
