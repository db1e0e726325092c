//! The fields of the search form, and the filter that they describe.

use std::ops::RangeInclusive;

use chrono::{Days, NaiveDate, NaiveTime, TimeDelta};
use domain::hours::read_time;
use domain::search::SearchText;
use domain::tender::TenderKind;
use domain::validation::ValidationError;
use domain::word::from_word;
use domain::{require, validation_error};
use link::datasets::read::{items_with_barcode, scan};
use messages::v1::catalogue::{FORMER_OPERATORS, FormerOperator, OPERATORS, Operator};
use program::staff::{Staff, StaffMember, WorkTime};
use sea_orm::{DatabaseConnection, DbErr};
use serde::Deserialize;
use sheets::cell::{self, DateOrder};
use sheets::{DecimalMark, excerpt};
use web::rights::StoreScope;

use crate::search::{CashierTenures, ItemFilter, KINDS, ReceiptFilter, SearchCursor};

/// A search without a first day goes back this far.
const DEFAULT_PERIOD: Days = Days::new(30);
/// People remember a time only roughly.
const TIME_TOLERANCE: TimeDelta = TimeDelta::minutes(5);

/// Every field holds what was typed, and is empty if nothing was.
#[derive(Default, Deserialize)]
pub(crate) struct ReceiptSearchQuery {
    /// A receipt's number or uid leads straight to that receipt.
    pub(crate) number: String,
    /// A format asks for a file in place of the page.
    pub(crate) format: String,
    pub(crate) store: String,
    pub(crate) from: String,
    pub(crate) to: String,
    time: String,
    hour: String,
    pub(crate) till: String,
    shift: String,
    kind: String,
    total: String,
    item: String,
    cashier: String,
    card: String,
    customer: String,
    tender: String,
    pub(crate) account: String,
    way: String,
    vat: String,
    group: String,
    /// A further page starts on this day, before the moment `before` in milliseconds.
    day: String,
    before: String,
}

pub(crate) struct ReceiptSearch {
    pub(crate) filter: ReceiptFilter,
    pub(crate) start: SearchCursor,
}

impl ReceiptSearchQuery {
    /// Checks the fields that need no database. [`Self::resolve_names`] adds the others.
    pub(crate) fn validate(&self, today: NaiveDate) -> Result<ReceiptSearch, ValidationError> {
        let parse_day = |text: &str| cell::date(text, DateOrder::Unknown);
        let parse_number = |text: &str| cell::whole(text, u32::MAX);
        let parse_total = |text: &str| cell::money(text, DecimalMark::Unknown).map(|total| total.abs());

        // A business day may be ahead of this server's calendar.
        let tomorrow = today.succ_opt().unwrap_or(today);
        let to = cell::optional("to", &self.to, parse_day)?.unwrap_or(tomorrow);
        let default_from = to.min(today).checked_sub_days(DEFAULT_PERIOD).unwrap_or(to);
        let from = cell::optional("from", &self.from, parse_day)?.unwrap_or(default_from);
        require!(from <= to, "from", "bad-days");

        let hour = cell::optional("hour", &self.hour, |text| cell::whole(text, 23))?;
        let filter = ReceiptFilter {
            from,
            till: cell::optional("till", &self.till, parse_number)?,
            shift: cell::optional("shift", &self.shift, parse_number)?,
            times: cell::optional("time", &self.time, parse_times)?.or(hour.and_then(whole_hour)),
            kind: KINDS.into_iter().find(|kind| *kind == self.kind).unwrap_or_default(),
            total: cell::optional("total", &self.total, parse_total)?,
            card: non_empty(&self.card).map(|card| card.trim_start_matches(['*', ' ']).to_owned()),
            tender: from_word(&self.tender),
            account: from_word(&self.account),
            // A report by tender leads here with the name of a way to pay.
            way: non_empty(&self.way)
                .or(non_empty(&self.tender).filter(|word| from_word::<TenderKind>(word).is_none()))
                .map(str::to_owned),
            vat: cell::optional("vat", &self.vat, |text| text.parse().or_else(|_| cell::vat(text)))?,
            ..ReceiptFilter::default()
        };
        let start = SearchCursor {
            day: cell::optional("day", &self.day, parse_day)?.unwrap_or(to).min(to),
            before_ms: self.before.parse().unwrap_or(i64::MAX),
        };
        Ok(ReceiptSearch { filter, start })
    }

    /// Adds the store, the cashier, the customer, the group and the item to `filter`. The caller has checked that a chosen store is visible.
    pub(crate) async fn resolve_names(
        &self,
        db: &DatabaseConnection,
        visible: &StoreScope,
        filter: &mut ReceiptFilter,
    ) -> Result<(), DbErr> {
        filter.stores = match non_empty(&self.store) {
            Some(store) => Some(vec![store.to_owned()]),
            None => visible.only().map(|stores| stores.into_iter().map(str::to_owned).collect()),
        };
        if let Some(cashier) = non_empty(&self.cashier) {
            filter.cashiers = Some(cashier_tenures(db, cashier).await?);
        }
        if let Some(customer) = non_empty(&self.customer) {
            filter.customers = Some(program::customers::numbers_of(db, customer).await?);
        }
        if let Some(group) = non_empty(&self.group) {
            filter.groups = Some(program::items::group_history(db).await?.names_of(group));
        }
        if let Some(item) = non_empty(&self.item) {
            filter.goods = Some(item_filter(db, item).await?);
        }
        Ok(())
    }
}

fn non_empty(text: &str) -> Option<&str> {
    (!text.is_empty()).then_some(text)
}

/// Reads a time such as "13:05", or a range such as "13:00-14:30" that includes all of its last minute.
fn parse_times(text: &str) -> Result<RangeInclusive<NaiveTime>, ValidationError> {
    let parse_time =
        |part: &str| read_time(part).ok_or_else(|| validation_error!("", "bad-time", given = excerpt(text)));
    let rest_of_minute = TimeDelta::seconds(59);
    if let Some((from, to)) = text.split_once(['-', '–']) {
        return Ok(parse_time(from)?..=parse_time(to)? + rest_of_minute);
    }
    let time = parse_time(text)?;
    Ok(time - TIME_TOLERANCE..=time + TIME_TOLERANCE + rest_of_minute)
}

fn whole_hour(hour: u32) -> Option<RangeInclusive<NaiveTime>> {
    Some(NaiveTime::from_hms_opt(hour, 0, 0)?..=NaiveTime::from_hms_opt(hour, 59, 59)?)
}

/// `typed` is a cashier's number, a part of a name, "Anna (1)" as the list writes it, or "1 (2026-06-30)" as reports do.
async fn cashier_tenures(db: &DatabaseConnection, typed: &str) -> Result<CashierTenures, DbErr> {
    let listed = typed.strip_suffix(')').and_then(|rest| rest.rsplit_once('('));
    let listed = listed.filter(|(_, number)| number.parse::<u64>().is_ok());
    let is_number = typed.bytes().all(|byte| byte.is_ascii_digit());
    let name = (!is_number).then(|| SearchText::new(listed.map_or(typed, |(name, _)| name)));
    let mut numbers = vec![typed.to_owned()];
    scan(db, FORMER_OPERATORS, |number, _: Vec<FormerOperator>| numbers.push(number)).await?;
    if let Some(name) = &name {
        let keep = |number, operator: Operator| numbers.extend(name.matches(&operator.name).then_some(number));
        scan(db, OPERATORS, keep).await?;
    }

    let staff = Staff::with_numbers(db, Vec::from_iter(numbers.iter().map(String::as_str))).await?;
    let holder = staff.member(typed, WorkTime::Now);
    let is_meant = |person: StaffMember| {
        let is_named = name.as_ref().is_some_and(|name| name.matches(&person.name));
        person == holder
            || person.key() == typed
            || (is_named && listed.is_none_or(|(_, number)| person.number == number))
    };
    let mut tenures = CashierTenures::new();
    for number in numbers {
        let mut times = staff.tenures(&number);
        times.retain(|time| is_meant(staff.member(&number, WorkTime::At(*time.end()))));
        if !times.is_empty() {
            tenures.insert(number, times);
        }
    }
    Ok(tenures)
}

async fn item_filter(db: &DatabaseConnection, typed: &str) -> Result<ItemFilter, DbErr> {
    let successors = program::items::successors(db).await?;
    let of_item = |code: &str| ItemFilter::Codes(successors.codes_of(code).into_iter().map(str::to_owned).collect());
    if !program::items::with_archived(db, &[typed]).await?.is_empty() {
        return Ok(of_item(successors.current(typed)));
    }
    if typed.bytes().all(|byte| byte.is_ascii_digit())
        && let [scanned] = items_with_barcode(db, typed).await?.as_slice()
    {
        return Ok(of_item(&scanned.code.0));
    }
    Ok(ItemFilter::Text(SearchText::new(typed)))
}
