//! The search page: its form, and the list of the receipts that were found.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::web::Query;
use chrono::{Days, NaiveDate};
use domain::books::BookAccount;
use domain::tender::TenderKind;
use domain::validation::ValidationError;
use domain::validation_error;
use domain::word::from_word;
use futures_util::future::try_join;
use messages::v1::business::{Directory, TillRecord};
use program::staff::Staff;
use sea_orm::DbErr;
use sheets::excerpt;
use trade::receipts::{self, ReceiptKey, ReceiptListing};
use web::address::with_query;
use web::components::dotted;
use web::forms::lenient::Lenient;
use web::forms::{Choice, Field, FieldKind, Form, FormData, choice, explain, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::places::account_label;
use web::places::store_choices;
use web::report::{ReportBuilder, ReportTable, export};
use web::texts::Localizer;

use crate::query::{ReceiptSearch, ReceiptSearchQuery};
use crate::search::{FILE_BUDGET, KINDS, PAGE_BUDGET, SearchCursor, SearchResults, search};
use crate::{LoadedReceipt, PATH, ReceiptsPage, ReceiptsState, address, label, number, time_of};

/// The list names this many items of each receipt.
/// A number without its store is looked up once for each store or till, at up to this many.
const TILLS_TRIED_MAX: usize = 200;
/// These fields are shown only when they are in use, as after a link from a report.
const RARE_FIELDS: [&str; 4] = ["shift", "hour", "vat", "group"];

pub(crate) async fn page(page: ReceiptsPage, Query(query): Query<Lenient<ReceiptSearchQuery>>) -> HttpResult {
    if !query.store.is_empty() {
        page.principal.require_store(&query.store)?;
    }
    if !query.number.is_empty() {
        let found = find_numbered(&page, &query).await.map_err(HttpError::internal)?;
        let error = match found.as_slice() {
            [] => validation_error!("number", "bad-receipt", given = excerpt(&query.number)),
            [only] => return Ok(redirect(&address(only.address.store.as_str(), only.address.till, only.sequence))),
            several => {
                let numbers =
                    several.iter().map(|each| number(each.address.store.as_str(), each.address.till, each.sequence));
                validation_error!("number", "bad-receipt-unclear", numbers = Vec::from_iter(numbers).join(", "))
            }
        };
        return render_refusal(&page, &query, &error).await;
    }

    let latest_day = page.clock.of_every_zone().iter().map(|clock| clock.now().date_naive()).max().unwrap_or_default();
    let ReceiptSearch { mut filter, start } = match query.validate(latest_day) {
        Ok(search) => search,
        Err(error) => return render_refusal(&page, &query, &error).await,
    };
    query.resolve_names(&page.reader, &page.principal.stores, &mut filter).await.map_err(HttpError::internal)?;

    if !query.format.is_empty() {
        let results = search(&page.reader, &filter, start, FILE_BUDGET).await.map_err(HttpError::internal)?;
        return respond_with_file(&page, &query.format, &results).await;
    }

    // The form of a large chain takes milliseconds, which the search spends waiting for the database.
    let searching = search(&page.reader, &filter, start, PAGE_BUDGET);
    let building_form = form_section(&page, &query, Some(filter.from));
    let (results, form) = try_join(searching, building_form).await.map_err(HttpError::internal)?;
    let table = results_table(&page, &results.receipts).await.map_err(HttpError::internal)?;
    let sections = vec![
        form,
        results_section(&page.l10n, &query.pairs, &results, &table).in_currency(&table, &page.site.directory()),
    ];
    page.render_sheet(&page.tr("menu-receipts"), PATH, &PageLayout { sections, ..PageLayout::default() })
}

async fn respond_with_file(page: &ReceiptsPage, format: &str, results: &SearchResults) -> HttpResult {
    // A file has no place to say that it may be incomplete.
    if let Some(warning) = damage_warning(&page.l10n, results) {
        return Err(HttpError::conflict(warning));
    }
    let table = results_table(page, &results.receipts).await.map_err(HttpError::internal)?;
    export::respond_off_thread("receipts", format.to_owned(), table).await
}

async fn render_refusal(
    page: &ReceiptsPage,
    typed: &Lenient<ReceiptSearchQuery>,
    error: &ValidationError,
) -> HttpResult {
    let l10n = &page.l10n;
    let arguments = [("field", label(l10n, &error.field).into()), ("why", explain(l10n, error).into())];
    let flash = Flash::refused(HttpError::bad_request(l10n.tr_with("form-field", arguments)), FormData::new());
    let sections = vec![form_section(page, typed, None).await.map_err(HttpError::internal)?];
    page.render_sheet(&page.tr("menu-receipts"), PATH, &PageLayout { flash, sections, ..PageLayout::default() })
}

/// Returns the receipts with the typed number or uid that the visitor may see. "2-117" lacks its store and "117" its
/// till too, so they are looked for at the chosen tills, unless there are more than [`TILLS_TRIED_MAX`].
pub(crate) async fn find_numbered<R>(
    page: &Page<R, ReceiptsState>,
    typed: &ReceiptSearchQuery,
) -> Result<Vec<ReceiptListing>, DbErr> {
    let directory = page.site.directory();
    let short = typed.number.trim_start_matches(['#', '№', ' ']);
    let complete = |till: &TillRecord| match short.split_once('-') {
        Some(_) => format!("{}/{short}", till.store),
        None => format!("{}/{}-{short}", till.store, till.number),
    };
    let tills = offered_tills(page, &directory, typed)
        .filter(|till| typed.till.is_empty() || typed.till == till.number.to_string());
    let mut numbers = BTreeSet::from_iter(tills.map(complete));
    if numbers.len() > TILLS_TRIED_MAX || ReceiptKey::parse(short).is_some() {
        numbers = BTreeSet::from([short.to_owned()]);
        // People type a store's code in either case, but a uid must be looked up only once.
        numbers.extend(short.contains('/').then(|| short.to_uppercase()));
    }

    let mut found = Vec::new();
    for key in numbers.iter().filter_map(|number| ReceiptKey::parse(number)) {
        found.extend(receipts::listing(&page.reader, &key).await?);
    }
    found.retain(|found| page.principal.stores.has(found.address.store.as_str()));
    Ok(found)
}

fn offered_tills<'a, R>(
    page: &'a Page<R, ReceiptsState>,
    directory: &'a Directory,
    typed: &'a ReceiptSearchQuery,
) -> impl Iterator<Item = &'a TillRecord> {
    let is_chosen = |store: &str| page.principal.stores.has(store) && (typed.store.is_empty() || typed.store == store);
    directory.tills.values().filter(move |till| is_chosen(till.store.as_str()))
}

/// A search asks for a till's number. Its name stands beside it, unless the tills of several stores differ in theirs.
fn till_choices(page: &ReceiptsPage, typed: &ReceiptSearchQuery) -> Vec<Choice> {
    let directory = page.site.directory();
    let mut names: BTreeMap<u32, &str> = typed.till.parse().map(|number| (number, "")).into_iter().collect();
    let mut seen = BTreeSet::new();
    for till in offered_tills(page, &directory, typed) {
        let name = names.entry(till.number.0).or_default();
        *name = if seen.insert(till.number) || *name == till.name { &till.name } else { "" };
    }
    names.into_iter().map(|(number, name)| choice(number.to_string(), dotted(&[&number.to_string(), name]))).collect()
}

/// `first_day` shows how far back a search has gone, even if no day was typed.
async fn form_section(
    page: &ReceiptsPage,
    typed: &Lenient<ReceiptSearchQuery>,
    first_day: Option<NaiveDate>,
) -> Result<Section, DbErr> {
    let l10n = &page.l10n;
    let field = |name: &str, kind| {
        let field = Field::new(name, label(l10n, name), kind).optional().with(text(&typed.pairs, name));
        match l10n.find(&format!("help-{name}")) {
            Some(help) => field.help(help),
            None => field,
        }
    };
    let text_field = |name| field(name, FieldKind::Text);
    let choice_field = |name, empty_label, mut choices: Vec<_>| {
        choices.insert(0, choice("", l10n.tr(empty_label)));
        field(name, FieldKind::Choice(choices))
    };

    let chosen_store = typed.store.as_str();
    let mut stores: Vec<String> = trade::stores::all(&page.reader).await?.iter().map(ToString::to_string).collect();
    stores.retain(|store| page.principal.stores.has(store));
    let stores = store_choices(&page.site.directory(), stores, &[chosen_store]);
    let kinds = KINDS.map(|kind| choice(kind, l10n.word(kind)));
    let tenders = TenderKind::ALL.iter().map(|kind| choice(kind.name(), l10n.word(kind.name())));

    let mut from = field("from", FieldKind::Day);
    if let Some(day) = first_day {
        from = from.with(day.to_string());
    }
    let mut fields = vec![from, field("to", FieldKind::Day)];
    fields.extend(["time", "item"].map(text_field));
    fields.extend([text_field("total").folded(l10n.tr("more-filters")), text_field("cashier")]);
    if stores.len() > 1 || !chosen_store.is_empty() {
        fields.push(choice_field("store", "all-stores", stores));
    }
    let tills = till_choices(page, typed);
    // An installation that was set up by files has no records of its tills.
    let has_tills = !page.site.directory().tills.is_empty();
    fields.push(if has_tills { choice_field("till", "any", tills) } else { field("till", FieldKind::Whole) });
    fields.push(choice_field("kind", "any", kinds.into()));
    fields.push(choice_field("tender", "any", tenders.collect()));
    let ways = page.site.directory().payment_ways.iter().map(|(id, way)| choice(id, &way.name)).collect::<Vec<_>>();
    fields.extend((!ways.is_empty()).then(|| choice_field("way", "any", ways)));
    if let Some(account) = from_word::<BookAccount>(&typed.account) {
        fields.push(choice_field("account", "any", vec![choice(account.name(), account_label(l10n, account))]));
    }
    fields.extend(["card", "customer", "number"].map(text_field));
    fields.extend(RARE_FIELDS.into_iter().filter(|name| !text(&typed.pairs, name).is_empty()).map(text_field));

    let mut section = Section::new(l10n.tr("menu-receipts"));
    let today = page.clock.of_store(chosen_store).today();
    for (label, day) in [("day-today", today), ("day-yesterday", today - Days::new(1))] {
        let day = day.to_string();
        let address = with_query(PATH, [("from", day.as_str()), ("to", &day), ("store", chosen_store)]);
        section.switch.push((l10n.tr(label), address, typed.from == day && typed.to == day));
    }
    section.filter = Some(Form::get(PATH, fields, l10n.tr("find")));
    Ok(section)
}

fn results_section(l10n: &Localizer, typed: &FormData, results: &SearchResults, table: &ReportTable) -> Section {
    let row_link = |row: usize| results.receipts.get(row).map(LoadedReceipt::address);
    let mut section =
        Section::new(l10n.tr("found")).table_of(l10n, table, usize::MAX, &l10n.tr("found-none"), row_link);
    if let Some(next) = results.next {
        section.note = l10n.tr_with("searched-until", [("day", l10n.day(next.day).into())]);
        section.next = Some((l10n.tr("search-on"), next_page_address(typed, next)));
    }
    if let Some(warning) = damage_warning(l10n, results) {
        section.note = format!("{warning} {}", section.note);
    }
    section
}

fn next_page_address(typed: &FormData, next: SearchCursor) -> String {
    let day = next.day.to_string();
    let before = next.before_ms.to_string();
    let cursor = [("day", day.as_str()), ("before", before.as_str())];
    let criteria = typed
        .iter()
        .filter(|(name, _)| name != "day" && name != "before")
        .map(|(name, value)| (name.as_str(), value.as_str()));
    with_query(PATH, cursor.into_iter().chain(criteria))
}

fn damage_warning(l10n: &Localizer, results: &SearchResults) -> Option<String> {
    let first = results.damaged.first()?;
    Some(l10n.tr_with("search-damaged", [("count", results.damaged.len().into()), ("number", first.as_str().into())]))
}

async fn results_table(page: &ReceiptsPage, rows: &[LoadedReceipt]) -> Result<ReportTable, DbErr> {
    let cashiers = Staff::with_numbers(&page.reader, rows.iter().map(|row| row.receipt.operator.0.as_str())).await?;
    Ok(ReportBuilder::new(rows)
        .text("number", |row| row.number())
        .text("at", |row| page.l10n.time(row.receipt.at.timestamp_millis(), *row.receipt.at.offset()))
        .word("kind", |row| row.kind.as_str())
        .money("total", |row| row.receipt.total.minor())
        .text("cashier", |row| cashiers.member(&row.receipt.operator.0, time_of(&row.receipt)).name_and_number())
        .text("items", |row| row.receipt.item_names())
        .table())
}
