//! What the handlers of all stock pages share: the chosen store and its clock, fields, tables and the tabs.

use std::borrow::Cow;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use actix_web::HttpResponse;
use actix_web::web::Query;
use chrono::{DateTime, Datelike, FixedOffset, NaiveDate};
use domain::quantity::{Quantity, Unit};
use domain::stock::document::StockDocumentKind;
use domain::validation::ValidationError;
use domain::{require, validation_error};
use messages::v1::business::Directory;
use program::recovery::action_of;
use runtime::clock::Clock;
use schemars::JsonSchema;
use sea_orm::DatabaseConnection;
use serde::Deserialize;
use sheets::cell::DateOrder;
use sheets::{DecimalMark, cell};
use strum::VariantArray;
use web::address::with_query;
use web::authentication::Principal;
use web::components::KeyFigure;
use web::forms::lenient::Lenient;
use web::forms::{Choice, Field, FieldKind, FormData, choice, text};
use web::http_error::HttpError;
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::places::store_choices;
use web::report::{ReportTable, export};
use web::routes::AcceptedRequest;
use web::routes::api::EmptyObject;
use web::texts::Localizer;

use super::{MENU, PageResult, StockBackend, StockPageError, costs, label};
use crate::needs::{self, ItemNeed};
use crate::ports::Reservations;
use crate::reports::CostMethod;
use crate::rights::{HandleGoods, KeepStock, ViewStock};
use crate::rules::document::is_warehouse_work;
use crate::{Stock, StockError, setup};

/// A worksheet holds this many rows.
pub(super) const FILE_ROWS_MAX: usize = 1_000_000;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StoreSelection {
    One,
    /// The first choice is all stores.
    OneOrAll,
}

/// These parameters mean the same on every stock page.
#[derive(Deserialize, JsonSchema)]
// Its fields are for pages, so the API lists none of them.
#[schemars(with = "EmptyObject")]
pub(super) struct ViewQuery {
    pub(super) store: String,
    pub(super) method: String,
    /// It asks for the table as a file.
    pub(super) format: String,
    /// A long list goes on after this key.
    pub(super) after: String,
    /// A draft offers to add this item, which has just been made for it.
    pub(super) add: String,
    /// It names what the form before has done.
    done: String,
}

pub(super) struct StockContext {
    pub(super) page: Page<(), StockBackend>,
    /// A store of an earlier release sends only the role, and checks narrower rights at the route.
    pub(super) principal: Principal,
    pub(super) l10n: Localizer,
    /// The server that was visited gives it. Its offset counts while the store has no recorded zone.
    pub(super) now: DateTime<FixedOffset>,
    pub(super) path: &'static str,
    pub(super) view: Lenient<ViewQuery>,
    /// The page takes it, with the whole of a refused form.
    flash: RefCell<Flash>,
    errors: RefCell<Vec<ValidationError>>,
}

impl StockContext {
    pub(super) fn new(
        page: Page<(), StockBackend>,
        path: &'static str,
        Query(view): Query<Lenient<ViewQuery>>,
    ) -> StockContext {
        let principal = page.principal.clone();
        let flash = RefCell::new(Flash::done(page.l10n.find(&format!("done-{}", view.done))));
        let errors = RefCell::default();
        StockContext { principal, l10n: page.l10n, now: page.visited_at(), path, view, flash, errors, page }
    }

    /// Makes the page show a mistake, and the form as it was filled in. Any other error is returned.
    pub(super) fn refuse_form(&self, error: StockPageError, form: FormData) -> Result<(), StockPageError> {
        let errors = match error {
            StockPageError::Ledger(StockError::Invalid(invalid)) => vec![invalid],
            StockPageError::Fields(errors) => errors,
            other => return Err(other),
        };
        let errors = Vec::from_iter(errors.into_iter().map(|invalid| self.told(invalid)));
        self.show(Flash::refused(super::layer::refuse_fields(&self.l10n, &errors), form));
        self.errors.replace(errors);
        Ok(())
    }

    pub(super) fn sees_costs(&self) -> bool {
        self.principal.may(ViewStock)
    }

    /// Returns a mistake as the visitor may be told it.
    pub(super) fn told(&self, invalid: ValidationError) -> ValidationError {
        if self.sees_costs() { invalid } else { costs::out_of_mistake(invalid) }
    }

    /// Returns the columns that the visitor may see.
    pub(super) fn shown(&self, table: ReportTable) -> ReportTable {
        if self.sees_costs() { table } else { costs::out_of_table(table) }
    }

    /// Tells whether the visitor may write and post documents of this kind.
    pub(super) fn may_write(&self, kind: StockDocumentKind) -> bool {
        if is_warehouse_work(kind) { self.principal.may(HandleGoods) } else { self.may_buy() }
    }

    /// Reversing a delivery takes back what its supplier is owed, which a storekeeper does not see.
    pub(super) fn may_reverse(&self, kind: StockDocumentKind) -> bool {
        if kind == StockDocumentKind::Delivery { self.may_buy() } else { self.may_write(kind) }
    }

    /// Tells whether the visitor may order from suppliers, send goods back and change costs.
    pub(super) fn may_buy(&self) -> bool {
        self.principal.may(KeepStock) && self.sees_costs()
    }

    /// Refuses what needs [`StockContext::may_buy`].
    pub(super) fn not_buying(&self) -> StockPageError {
        let missing = if self.principal.may(KeepStock) { ViewStock } else { KeepStock };
        HttpError::right_missing(&self.principal, missing).into()
    }

    /// A form with a template of its own reads from this how it was filled in.
    pub(super) fn flash(&self) -> Flash {
        self.flash.borrow().clone()
    }

    /// Returns why the form was refused.
    pub(super) fn errors(&self) -> Vec<ValidationError> {
        self.errors.borrow().clone()
    }

    pub(super) fn show(&self, flash: Flash) {
        self.flash.replace(flash);
    }

    /// Lists an accepted form as lost after a restore.
    pub(super) fn note_and_redirect(&self, form: FormData, next: &str) -> HttpResponse {
        let form = self.view.pairs.iter().cloned().chain(form).collect();
        let accepted = AcceptedRequest { who: self.principal.name.clone(), path: self.path.to_owned(), form };
        self.page.trail.note(action_of(crate::RECOVERY.area, &accepted));
        redirect(next)
    }

    /// Refuses what concerns another store, or the whole chain.
    pub(super) fn other_stores(&self) -> StockPageError {
        HttpError::other_stores(&self.principal).into()
    }

    pub(super) fn stock(&self) -> &Stock {
        &self.page.stock
    }

    /// Changes of the set-up go through this handle, so that they have the visitor's name.
    pub(super) fn visitors_stock(&self) -> Stock {
        self.page.stock.acting_for(&self.principal.name)
    }

    pub(super) fn db(&self) -> &DatabaseConnection {
        &self.page.stock.database.reader
    }

    pub(super) fn reservations(&self) -> &dyn Reservations {
        &*self.page.ports.reservations
    }

    pub(super) async fn needs(&self, store: &str) -> Result<BTreeMap<String, ItemNeed>, StockError> {
        Ok(needs::of_store(self.db(), self.reservations(), store, &self.principal.stores, self.now_in(store)).await?)
    }

    pub(super) fn directory(&self) -> Arc<Directory> {
        self.page.stock.clock.directory()
    }

    pub(super) fn store_name(&self, code: &str) -> String {
        self.directory().store_name(code).to_owned()
    }

    pub(super) fn tr(&self, key: &str) -> String {
        self.l10n.tr(key)
    }

    /// The clock by which the times of `store` are typed and shown. An empty `store` is the chain.
    pub(super) fn clock_of(&self, store: &str) -> Clock {
        let clock = self.page.stock.clock.of_store(store);
        let agrees = clock.local(self.now.timestamp_millis()).timezone() == self.now.timezone();
        if agrees || clock.zone().is_some() { clock } else { Clock::by_hand(self.now) }
    }

    pub(super) fn now_in(&self, store: &str) -> DateTime<FixedOffset> {
        self.clock_of(store).local(self.now.timestamp_millis())
    }

    /// Returns the date in the visitor's only store or that of the address, or else in the zone of the business.
    pub(super) fn today(&self) -> NaiveDate {
        let only_own = self.principal.stores.only().filter(|own| own.len() == 1).map(|own| own[0]);
        self.now_in(only_own.unwrap_or(&self.view.store)).date_naive()
    }

    pub(super) fn time(&self, store: &str, at_ms: i64) -> String {
        self.l10n.time(at_ms, &self.clock_of(store))
    }

    pub(super) fn number(&self, quantity: Quantity) -> String {
        self.l10n.number(&quantity.to_string())
    }

    /// This address, with one parameter changed.
    pub(super) fn address_with(&self, name: &str, value: &str) -> String {
        let others = self.view.pairs.iter().filter(|(key, _)| ![name, "done", "format"].contains(&key.as_str()));
        let others = others.filter(|(key, _)| key.bytes().all(|letter| letter.is_ascii_lowercase() || letter == b'_'));
        with_query(self.path, others.map(|(key, value)| (key.as_str(), value.as_str())).chain([(name, value)]))
    }

    pub(super) fn current_address(&self) -> String {
        self.address_with("done", "")
    }

    /// The stores that the visitor may see.
    pub(super) async fn stores(&self) -> Result<BTreeSet<String>, StockError> {
        Ok(match self.principal.stores.only() {
            Some(own) => own.into_iter().map(str::to_owned).collect(),
            None => setup::stores(self.db(), &self.directory()).await?,
        })
    }

    /// Returns the store of the address, or the only one. The result is empty if there are several.
    pub(super) fn store<'a>(&'a self, stores: &'a BTreeSet<String>) -> Result<&'a str, StockError> {
        match self.view.store.as_str() {
            "" => Ok(stores.first().filter(|_| stores.len() == 1).map_or("", String::as_str)),
            store => stores.get(store).map(String::as_str).ok_or(StockError::Unknown),
        }
    }

    /// Returns the stores for a query: `store`, or else the visitor's. `None` is the whole chain.
    pub(super) fn scope(&self, store: &str) -> Option<Vec<String>> {
        if !store.is_empty() {
            return Some(vec![store.to_owned()]);
        }
        self.principal.stores.only().map(|own| own.into_iter().map(str::to_owned).collect())
    }

    pub(super) fn method(&self) -> CostMethod {
        self.view.method.parse().unwrap_or_default()
    }

    pub(super) fn field(&self, name: &str, kind: FieldKind) -> Field {
        let field = Field::new(name, label(&self.l10n, name), kind).optional();
        match self.l10n.find(&format!("help-{}", name.replace('_', "-"))) {
            Some(help) => field.help(help),
            None => field,
        }
    }

    /// A field of a filter, with the address's value.
    pub(super) fn filter(&self, name: &str, kind: FieldKind) -> Field {
        Field::new(name, label(&self.l10n, name), kind).optional().with(text(&self.view.pairs, name))
    }

    pub(super) fn word_choices<'a>(&self, words: impl IntoIterator<Item = &'a str>) -> Vec<Choice> {
        words.into_iter().map(|word| choice(word, self.l10n.word(word))).collect()
    }

    pub(super) fn method_field(&self) -> Field {
        let methods =
            CostMethod::VARIANTS.iter().map(|method| choice(method.to_string(), self.l10n.word(&method.to_string())));
        self.filter("method", FieldKind::Choice(methods.collect()))
    }

    /// Returns `None` if there is nothing to choose.
    pub(super) fn store_field(
        &self,
        stores: &BTreeSet<String>,
        store: &str,
        selection: StoreSelection,
    ) -> Option<Field> {
        if stores.len() <= 1 {
            return None;
        }
        let mut choices = Vec::new();
        if selection == StoreSelection::OneOrAll {
            choices.push(choice("", self.tr("all-stores")));
        }
        choices.extend(store_choices(&self.directory(), stores, &[store]));
        Some(self.filter("store", FieldKind::Choice(choices)).with(store))
    }

    pub(super) fn decimals(&self) -> DecimalMark {
        self.l10n.decimal_mark()
    }

    /// Reads a quantity and converts it to `unit`. A bare number is in that unit already.
    pub(super) fn quantity(&self, field: &str, text: &str, unit: Unit) -> Result<Option<Quantity>, ValidationError> {
        parse_quantity(field, text, self.decimals(), unit)
    }

    /// Reads a wall time of `store`.
    pub(super) fn moment(
        &self,
        store: &str,
        field: &str,
        text: &str,
    ) -> Result<Option<DateTime<FixedOffset>>, ValidationError> {
        cell::optional(field, text, |text| {
            let local = cell::moment(text, DateOrder::Unknown)?;
            self.clock_of(store).instant_of(local).map_err(|skipped| skipped.for_field(""))
        })
    }

    /// A section with a table and its downloads.
    pub(super) fn table(&self, title: String, table: &ReportTable, link: impl Fn(usize) -> Option<String>) -> Section {
        let table = &if self.sees_costs() { Cow::Borrowed(table) } else { Cow::Owned(self.shown(table.clone())) };
        let named = table.with_names(&self.directory());
        Section::new(title)
            .table(&self.l10n, &named, &self.tr("nothing-here"), link)
            .totals(&self.l10n, table)
            .in_currency(table, &self.directory())
    }

    pub(super) fn wants_file(&self) -> bool {
        !self.view.format.is_empty()
    }

    pub(super) async fn file(&self, name: &'static str, table: ReportTable) -> PageResult {
        let format = self.view.format.clone();
        domain::validation::check_count("lines", table.rows.len(), FILE_ROWS_MAX)?;
        if !web::report::FILES.iter().any(|(_, known)| *known == format) {
            return Err(validation_error!("", "form-not-choice", given = sheets::excerpt(&format)).into());
        }
        Ok(export::respond_off_thread(name, format, self.shown(table)).await?)
    }

    pub(super) fn render(&self, title: String, tab: &'static str, sections: Vec<Section>) -> PageResult {
        self.render_with(title, tab, Vec::new(), sections)
    }

    pub(super) fn render_with(
        &self,
        title: String,
        tab: &'static str,
        figures: Vec<(&str, String)>,
        sections: Vec<Section>,
    ) -> PageResult {
        let figures = figures.into_iter().map(|(name, value)| KeyFigure::new(label(&self.l10n, name), value)).collect();
        self.render_layout(title, tab, PageLayout { figures, sections, ..PageLayout::default() })
    }

    pub(super) fn render_layout(&self, title: String, tab: &'static str, layout: PageLayout) -> PageResult {
        let tabs =
            MENU[..super::RELAYED_TABS].iter().filter(|line| self.page.is_relayed() && self.principal.may(line.right));
        let tabs = tabs.map(|line| (line.href, self.tr(line.label))).collect();
        let layout = PageLayout { flash: self.flash.take(), tabs, tab, ..layout };
        Ok(self.page.render_sheet(&title, tab, &layout)?)
    }
}

pub(super) fn parse_quantity(
    field: &str,
    text: &str,
    decimals: DecimalMark,
    unit: Unit,
) -> Result<Option<Quantity>, ValidationError> {
    cell::optional(field, text, |text| cell::quantity(text, decimals)?.in_unit(unit))
}

pub(super) fn parse_day(field: &str, text: &str) -> Result<Option<NaiveDate>, ValidationError> {
    let day = cell::optional(field, text, |text| cell::date(text, DateOrder::Unknown))?;
    require!(day.is_none_or(|day| (2000..=2999).contains(&day.year())), field, "bad-year");
    Ok(day)
}
