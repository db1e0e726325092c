//! The search page: its form, what the form means, and the list of what was found.

use std::collections::BTreeSet;

use actix_web::web::Query;
use chrono::{Days, NaiveDate, NaiveTime, TimeDelta};
use domain::item::{Item, search_form};
use domain::tender::TenderKind;
use domain::validation::ValidationError;
use domain::{require, validation_error};
use link::datasets::read::{by_keys, scan};
use messages::v1::catalogue::{ITEMS, OPERATORS, Operator};
use messages::v1::receipt::Receipt;
use sea_orm::DbErr;
use sheets::cell::{self, DateOrder};
use sheets::{DecimalMark, excerpt};
use trade::receipts::{self, ReceiptKey, StoredReceiptKind};
use web::address::with_query;
use web::forms::{Field, FieldKind, Form, FormData, choice, text};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::places::store_choices;
use web::report::{ReportBuilder, ReportTable, export};

use crate::search::{FILE_BUDGET, ItemFilter, KINDS, PAGE_BUDGET, ReceiptFilter, SearchCursor, SearchResults, search};
use crate::{OperatorNames, PATH, ReceiptsPage, address, label, number};

/// Without a first day.
const DAYS_SEARCHED: Days = Days::new(30);
/// People remember a time only roughly.
const AROUND: TimeDelta = TimeDelta::minutes(5);
/// Goods that the list names of each receipt.
const NAMED_MAX: usize = 3;
/// Fields that are shown only when they are in use, as after a link from a report.
const RARE: [&str; 4] = ["shift", "hour", "vat", "group"];

fn given<T>(
    query: &FormData,
    name: &str,
    read: impl FnOnce(&str) -> Result<T, ValidationError>,
) -> Result<Option<T>, ValidationError> {
    let typed = Some(text(query, name)).filter(|text| !text.is_empty());
    typed.map(|text| read(text).map_err(|invalid| invalid.within(name, "."))).transpose()
}

fn times(text: &str) -> Result<(NaiveTime, NaiveTime), ValidationError> {
    let time = |part: &str| NaiveTime::parse_from_str(&part.trim().replace('.', ":"), "%H:%M").ok();
    let range = match text.split_once(['-', '–']) {
        Some((from, to)) => time(from).zip(time(to)),
        None => time(text).map(|at| (at - AROUND, at + AROUND)),
    };
    range
        .map(|(from, to)| (from, to + TimeDelta::seconds(59)))
        .ok_or_else(|| validation_error!("", "bad-time", given = excerpt(text)))
}

/// What needs no database. A business day may be ahead of this server's calendar.
fn read(query: &FormData, today: NaiveDate) -> Result<(ReceiptFilter, SearchCursor), ValidationError> {
    let day = |name| given(query, name, |text| cell::date(text, DateOrder::Unknown));
    let whole = |name, max| given(query, name, |text| cell::whole(text, max));
    let to = day("to")?.or(today.succ_opt()).unwrap_or(today);
    let from = day("from")?.or(to.min(today).checked_sub_days(DAYS_SEARCHED)).unwrap_or(to);
    require!(from <= to, "from", "bad-days");
    let hour = whole("hour", 23)?.and_then(|hour| NaiveTime::from_hms_opt(hour, 0, 0));
    let receipt_filter = ReceiptFilter {
        from,
        till: whole("till", u32::MAX)?,
        shift: whole("shift", u32::MAX)?,
        times: given(query, "time", times)?.or(hour.map(|hour| (hour, hour + TimeDelta::seconds(3_599)))),
        kind: KINDS.into_iter().find(|kind| *kind == text(query, "kind")).unwrap_or_default(),
        total: given(query, "total", |text| cell::money(text, DecimalMark::Unknown))?.map(|total| total.abs()),
        card: given(query, "card", |text| Ok(text.trim_start_matches(['*', ' ']).to_owned()))?,
        customer: given(query, "customer", |text| Ok(text.to_owned()))?,
        tender: TenderKind::ALL.iter().copied().find(|kind| kind.name() == text(query, "tender")),
        vat: given(query, "vat", |text| text.parse().or_else(|_| cell::vat(text)))?,
        group: given(query, "group", |text| Ok(text.to_owned()))?,
        ..ReceiptFilter::default()
    };
    let before_ms = text(query, "before").parse().unwrap_or(i64::MAX);
    Ok((receipt_filter, SearchCursor { day: day("day")?.unwrap_or(to).min(to), before_ms }))
}

/// Looks up the store, the cashier and the item.
async fn complete(page: &ReceiptsPage, query: &FormData, receipt_filter: &mut ReceiptFilter) -> Result<(), DbErr> {
    let [store, cashier, item] =
        ["store", "cashier", "item"].map(|name| Some(text(query, name)).filter(|it| !it.is_empty()));
    receipt_filter.stores = store
        .map(|store| vec![store])
        .or(page.principal.stores.only())
        .map(|it| it.into_iter().map(str::to_owned).collect());
    if let Some(cashier) = cashier {
        let mut numbers = BTreeSet::from([cashier.to_owned()]);
        let name = search_form(cashier);
        let add =
            |number, operator: Operator| numbers.extend(search_form(&operator.name).contains(&name).then_some(number));
        if !cashier.bytes().all(|letter| letter.is_ascii_digit()) {
            scan(&page.reader, OPERATORS, add).await?;
        }
        receipt_filter.cashiers = Some(numbers);
    }
    if let Some(item) = item {
        let is_code = !by_keys::<Item>(&page.reader, ITEMS, [item]).await?.is_empty();
        receipt_filter.goods =
            Some(if is_code { ItemFilter::Code(item.to_owned()) } else { ItemFilter::Text(search_form(item)) });
    }
    Ok(())
}

/// The address of the receipt with this number or uid, if the visitor may see it.
async fn by_number(page: &ReceiptsPage, asked: &str) -> Result<Option<String>, DbErr> {
    let Some(key) = ReceiptKey::parse(asked) else { return Ok(None) };
    let found = receipts::listing(&page.reader, &key).await?;
    let visible = found.filter(|found| page.principal.stores.has(found.address.store.as_str()));
    Ok(visible.map(|found| address(found.address.store.as_str(), found.address.till, found.sequence)))
}

async fn filter(page: &ReceiptsPage, query: &FormData, from: Option<NaiveDate>) -> Result<Form, DbErr> {
    let l10n = &page.l10n;
    let field = |name: &str, kind| {
        let field = Field::new(name, label(l10n, name), kind).optional().with(text(query, name));
        l10n.find(&format!("help-{name}")).into_iter().fold(field, Field::help)
    };
    let among = |none: &str, choices: Vec<_>| {
        FieldKind::Choice([choice("", l10n.tr(none))].into_iter().chain(choices).collect())
    };
    let mut stores = Vec::from_iter(trade::stores::all(&page.reader).await?.iter().map(ToString::to_string));
    stores.retain(|store| page.principal.stores.has(store));
    let stores = store_choices(&page.site.directory(), stores, &[text(query, "store")]);
    let first = field("from", FieldKind::Day).heading(l10n.tr("known"));
    let mut fields =
        vec![from.into_iter().fold(first, |first, day| first.with(day.to_string())), field("to", FieldKind::Day)];
    fields.extend(["time", "item", "total", "cashier"].map(|name| field(name, FieldKind::Text)));
    fields.extend(
        (stores.len() > 1 || !text(query, "store").is_empty()).then(|| field("store", among("all-stores", stores))),
    );
    fields.push(field("till", FieldKind::Whole));
    fields.push(field("kind", among("any", KINDS.map(|kind| choice(kind, l10n.word(kind))).into())));
    fields.push(field(
        "tender",
        among("any", TenderKind::ALL.iter().map(|kind| choice(kind.name(), l10n.word(kind.name()))).collect()),
    ));
    fields.extend(["card", "customer", "number"].map(|name| field(name, FieldKind::Text)));
    fields
        .extend(RARE.into_iter().filter(|name| !text(query, name).is_empty()).map(|name| field(name, FieldKind::Text)));
    Ok(Form::get(PATH, fields, l10n.tr("find")))
}

async fn table(page: &ReceiptsPage, receipts: &[(StoredReceiptKind, Receipt)]) -> Result<ReportTable, DbErr> {
    let l10n = &page.l10n;
    let staff = OperatorNames::of(&page.reader, receipts.iter().map(|it| it.1.operator.0.as_str())).await?;
    let goods = |receipt: &Receipt| {
        let names: Vec<&str> =
            receipt.lines.iter().filter(|line| !line.voided).map(|line| line.name.as_str()).collect();
        let more = names.len().checked_sub(NAMED_MAX).filter(|more| *more > 0).map(|more| format!(" +{more}"));
        names[..names.len().min(NAMED_MAX)].join(", ") + &more.unwrap_or_default()
    };
    let rows = ReportBuilder::new(receipts).text("number", |(_, it)| number(it.store.as_str(), it.till.0, it.sequence));
    let rows = rows
        .text("at", |(_, it)| l10n.time(it.at.timestamp_millis(), *it.at.offset()))
        .word("kind", |(kind, _)| kind.as_str());
    let rows = rows.money("total", |it| it.1.total.minor()).text("cashier", |it| staff.called(&it.1.operator.0));
    Ok(rows.text("items", |it| goods(&it.1)).table())
}

pub(crate) async fn page(page: ReceiptsPage, Query(mut query): Query<FormData>) -> HttpResult {
    // PostgreSQL takes no text with a zero in it.
    query.iter_mut().for_each(|(_, value)| value.retain(|letter| letter != '\0'));
    let l10n = &page.l10n;
    let [store, asked, format] = ["store", "number", "format"].map(|name| text(&query, name));
    if !store.is_empty() {
        page.principal.require_store(store)?;
    }
    let latest_day = page.clock.of_every_zone().iter().map(|clock| clock.now().date_naive()).max().unwrap_or_default();
    let mut wanted = read(&query, latest_day);
    if !asked.is_empty() {
        match by_number(&page, asked).await.map_err(HttpError::internal)? {
            Some(address) => return Ok(redirect(&address)),
            None => wanted = Err(validation_error!("number", "bad-receipt", given = excerpt(asked))),
        }
    }
    let mut form = Section::new(l10n.tr("search"));
    form.filter =
        Some(filter(&page, &query, wanted.as_ref().ok().map(|it| it.0.from)).await.map_err(HttpError::internal)?);
    let layout = match wanted {
        Ok((mut receipt_filter, start)) => {
            complete(&page, &query, &mut receipt_filter).await.map_err(HttpError::internal)?;
            let budget = if format.is_empty() { PAGE_BUDGET } else { FILE_BUDGET };
            let SearchResults { receipts, next, damaged } =
                search(&page.reader, &receipt_filter, start, budget).await.map_err(HttpError::internal)?;
            let table = table(&page, &receipts).await.map_err(HttpError::internal)?;
            let warning = damaged.first().map(|first| {
                l10n.tr_with("search-damaged", [("count", damaged.len().into()), ("number", first.as_str().into())])
            });
            if !format.is_empty() {
                // A file has no place to say that it may be incomplete.
                if let Some(warning) = warning {
                    return Err(HttpError::conflict(warning));
                }
                return export::respond_off_thread("receipts", format.to_owned(), table).await;
            }
            let link = |row: usize| receipts.get(row).map(|(_, it)| address(it.store.as_str(), it.till.0, it.sequence));
            let mut found =
                Section::new(l10n.tr("found")).table_of(l10n, &table, usize::MAX, &l10n.tr("found-none"), link);
            if let Some(SearchCursor { day, before_ms }) = next {
                let kept = query.iter().filter(|(name, _)| !["day", "before"].contains(&name.as_str()));
                let day_text = day.to_string();
                let before = before_ms.to_string();
                let position = [("day", day_text.as_str()), ("before", before.as_str())];
                let pairs = position.into_iter().chain(kept.map(|(name, value)| (name.as_str(), value.as_str())));
                found.note = l10n.tr_with("searched-until", [("day", l10n.day(day).into())]);
                found.next = Some((l10n.tr("search-on"), with_query(PATH, pairs)));
            }
            if let Some(warning) = warning {
                found.note = format!("{warning} {}", found.note);
            }
            PageLayout { sections: vec![form, found], ..PageLayout::default() }
        }
        Err(invalid) => {
            let why =
                [("field", label(l10n, &invalid.field).into()), ("why", web::forms::explain(l10n, &invalid).into())];
            let flash = Flash::refused(HttpError::bad_request(l10n.tr_with("form-field", why)), FormData::new());
            PageLayout { flash, sections: vec![form], ..PageLayout::default() }
        }
    };
    page.render_sheet(&l10n.tr("menu-receipts"), PATH, &layout)
}
