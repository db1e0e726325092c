//! A request for a stock page, and what all views need to answer it.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};

use chrono::{DateTime, FixedOffset, NaiveDate, NaiveDateTime};
use domain::quantity::{Quantity, Unit};
use domain::validation::ValidationError;
use domain::validation_error;
use messages::v1::business::Directory;
use runtime::clock::Clock;
use sea_orm::DatabaseConnection;
use serde::{Deserialize, Serialize};
use sheets::cell::DateOrder;
use sheets::{DecimalMark, cell};
use strum::VariantArray;
use web::address::escaped;
use web::authentication::Principal;
use web::forms::{ACTION, Choice, Field, FieldKind, FormData, choice, text};
use web::page_layout::{Flash, PageLayout, Section};
use web::places::store_choices;
use web::report::{ReportTable, export};
use web::rights::{Right, Role, StoreScope};
use web::texts::{Language, Localizer};

use super::{
    DOCUMENTS, MARGINS, ORDERS, PERIODS, PageResult, REPORTS, STOCK, SUPPLIERS, StockBackend, WARNINGS, label,
};
use crate::reports::CostMethod;
use crate::{Stock, StockError, rows, setup};

/// What travels from a store server to the head office.
#[derive(Serialize, Deserialize)]
pub(super) struct RelayedRequest {
    pub(super) who: String,
    pub(super) role: Role,
    pub(super) language: Language,
    /// By the clock of the server that was visited. Its offset counts while the store has no recorded zone.
    pub(super) now: DateTime<FixedOffset>,
    pub(super) path: String,
    pub(super) is_post: bool,
    pub(super) query: FormData,
    pub(super) form: FormData,
}

pub(super) struct PageRequest {
    pub(super) office: StockBackend,
    pub(super) asked: RelayedRequest,
    pub(super) principal: Principal,
    pub(super) l10n: Localizer,
    /// Of a request that is not a form.
    body: Mutex<Vec<u8>>,
    /// The page takes it, with the whole of a refused form.
    pub(super) flash: Mutex<Flash>,
}

pub(super) enum PageResponse {
    Page {
        title: String,
        status: u16,
        html: String,
    },
    Go(String),
    File {
        content_type: &'static str,
        name: Option<String>,
        body: Vec<u8>,
    },
    /// It concerns another store, or the whole chain.
    NotYours,
}

impl PageResponse {
    pub(super) fn json(value: &impl Serialize) -> PageResponse {
        PageResponse::File { content_type: "application/json", name: None, body: rows::to_json(value).into_bytes() }
    }
}

/// A path with those of the parameters that are not empty.
pub(super) fn address(path: &str, query: &[(&str, &str)]) -> String {
    let pairs =
        query.iter().filter(|(_, value)| !value.is_empty()).map(|(name, value)| format!("{name}={}", escaped(value)));
    let query = pairs.collect::<Vec<_>>().join("&");
    if query.is_empty() { path.to_owned() } else { format!("{path}?{query}") }
}

impl PageRequest {
    pub(super) fn new(office: StockBackend, asked: RelayedRequest, stores: StoreScope, body: Vec<u8>) -> PageRequest {
        let l10n = Localizer::new(&crate::TEXTS, asked.language);
        let principal = Principal { language: asked.language, ..Principal::new(asked.who.clone(), asked.role, stores) };
        let flash = Flash::done(l10n.find(&format!("done-{}", text(&asked.query, "done"))));
        PageRequest { office, asked, principal, l10n, body: Mutex::new(body), flash: Mutex::new(flash) }
    }

    /// What a refused form had in this field.
    pub(super) fn refused_text(&self, name: &str) -> String {
        text(&self.flash.lock().unwrap_or_else(PoisonError::into_inner).form_data, name).to_owned()
    }

    /// A large body must not stay in memory beside all that is made of it.
    pub(super) fn take_body(&self) -> Vec<u8> {
        std::mem::take(&mut self.body.lock().unwrap_or_else(PoisonError::into_inner))
    }

    pub(super) fn stock(&self) -> &Stock {
        &self.office.stock
    }

    pub(super) fn db(&self) -> &DatabaseConnection {
        &self.office.stock.database.reader
    }

    pub(super) fn directory(&self) -> Arc<Directory> {
        self.office.stock.clock.directory()
    }

    pub(super) fn store_name(&self, code: &str) -> String {
        self.directory().store_name(code).to_owned()
    }

    pub(super) fn tr(&self, key: &str) -> String {
        self.l10n.tr(key)
    }

    /// The clock by which the times of `store` are typed and shown. An empty `store` is the chain.
    pub(super) fn clock_of(&self, store: &str) -> Clock {
        let clock = self.office.stock.clock.of_store(store);
        let agrees = clock.local(self.asked.now.timestamp_millis()).timezone() == self.asked.now.timezone();
        if agrees || clock.zone().is_some() { clock } else { Clock::by_hand(self.asked.now) }
    }

    pub(super) fn now_in(&self, store: &str) -> DateTime<FixedOffset> {
        self.clock_of(store).local(self.asked.now.timestamp_millis())
    }

    /// In the store of the address or the visitor's only store, or else in the zone of the business.
    pub(super) fn today(&self) -> NaiveDate {
        let only_own = self.principal.stores.only().filter(|own| own.len() == 1).map(|own| own[0]);
        self.now_in(only_own.unwrap_or(self.param("store"))).date_naive()
    }

    pub(super) fn time(&self, store: &str, at_ms: i64) -> String {
        self.l10n.time(at_ms, &self.clock_of(store))
    }

    /// A parameter of the address.
    pub(super) fn param(&self, name: &str) -> &str {
        text(&self.asked.query, name)
    }

    /// A field of the form.
    pub(super) fn sent(&self, name: &str) -> &str {
        text(&self.asked.form, name)
    }

    pub(super) fn action(&self) -> &str {
        self.sent(ACTION)
    }

    /// The rows of a table of inputs that are not empty, each with its number on the page.
    pub(super) fn sent_rows<const N: usize>(&self, table: &str, columns: [&str; N]) -> Vec<(usize, [&str; N])> {
        let columns = columns.map(|column| {
            let name = format!("{table}.{column}");
            self.asked.form.iter().filter(|(of, _)| *of == name).map(|(_, text)| text.trim()).collect::<Vec<_>>()
        });
        let row = |nth: usize| columns.each_ref().map(|column| column.get(nth).copied().unwrap_or_default());
        let rows = (0..columns.iter().map(Vec::len).max().unwrap_or(0)).map(row);
        (1..).zip(rows.filter(|row| row.iter().any(|text| !text.is_empty()))).collect()
    }

    /// This address, with one parameter changed.
    pub(super) fn address_with(&self, name: &str, value: &str) -> String {
        let kept = self.asked.query.iter().filter(|(of, _)| ![name, "done", "format"].contains(&of.as_str()));
        let kept = kept.filter(|(of, _)| of.bytes().all(|letter| letter.is_ascii_lowercase() || letter == b'_'));
        let pairs: Vec<_> = kept.map(|(of, value)| (of.as_str(), value.as_str())).chain([(name, value)]).collect();
        address(&self.asked.path, &pairs)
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

    /// The store of the address, or the only one. Empty if there are several.
    pub(super) fn store<'a>(&'a self, stores: &'a BTreeSet<String>) -> Result<&'a str, StockError> {
        match self.param("store") {
            "" => Ok(stores.first().filter(|_| stores.len() == 1).map_or("", String::as_str)),
            store => stores.get(store).map(String::as_str).ok_or(StockError::Unknown),
        }
    }

    /// For queries: `store`, or else the visitor's stores. `None` is the whole chain.
    pub(super) fn scope(&self, store: &str) -> Option<Vec<String>> {
        let own = || self.principal.stores.only().map(|own| own.into_iter().map(str::to_owned).collect());
        if store.is_empty() { own() } else { Some(vec![store.to_owned()]) }
    }

    pub(super) fn method(&self) -> CostMethod {
        self.param("method").parse().unwrap_or_default()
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
        Field::new(name, label(&self.l10n, name), kind).optional().with(self.param(name))
    }

    pub(super) fn word_choices<'a>(&self, words: impl IntoIterator<Item = &'a str>) -> Vec<Choice> {
        words.into_iter().map(|word| choice(word, self.l10n.word(word))).collect()
    }

    pub(super) fn method_field(&self) -> Field {
        let methods =
            CostMethod::VARIANTS.iter().map(|method| choice(method.to_string(), self.l10n.word(&method.to_string())));
        self.filter("method", FieldKind::Choice(methods.collect()))
    }

    /// None if there is nothing to choose. With `all` the first choice is all stores.
    pub(super) fn store_field(&self, stores: &BTreeSet<String>, store: &str, all: bool) -> Option<Field> {
        let offered = store_choices(&self.directory(), stores, &[store]);
        let choices = all.then(|| choice("", self.tr("all-stores"))).into_iter().chain(offered);
        (stores.len() > 1).then(|| self.filter("store", FieldKind::Choice(choices.collect())).with(store))
    }

    pub(super) fn decimals(&self) -> DecimalMark {
        if self.asked.language == Language::En { DecimalMark::Point } else { DecimalMark::Unknown }
    }

    /// In `unit`, which a bare number means too.
    pub(super) fn quantity(&self, field: &str, text: &str, unit: Unit) -> Result<Option<Quantity>, ValidationError> {
        typed(field, text, |text| cell::quantity(text, self.decimals())?.in_unit(unit))
    }

    pub(super) fn day(&self, field: &str, text: &str) -> Result<Option<NaiveDate>, ValidationError> {
        let day = typed(field, text, |text| cell::date(text, DateOrder::Unknown))?;
        domain::require!(
            day.is_none_or(|day| (2000..=2999).contains(&chrono::Datelike::year(&day))),
            field,
            "bad-year"
        );
        Ok(day)
    }

    /// A wall time of `store`.
    pub(super) fn moment(
        &self,
        store: &str,
        field: &str,
        text: &str,
    ) -> Result<Option<DateTime<FixedOffset>>, ValidationError> {
        typed(field, text, |text| {
            let local = ["%Y-%m-%dT%H:%M", "%Y-%m-%dT%H:%M:%S"]
                .iter()
                .find_map(|form| NaiveDateTime::parse_from_str(text, form).ok());
            let local = local.ok_or_else(|| validation_error!("", "form-not-day", given = sheets::excerpt(text)))?;
            self.clock_of(store).instant_of(local).map_err(|skipped| skipped.mistake(""))
        })
    }

    /// A section with a table and its downloads.
    pub(super) fn table(&self, title: String, table: &ReportTable, link: impl Fn(usize) -> Option<String>) -> Section {
        let named = table.with_names(&self.directory());
        Section::new(title).table(&self.l10n, &named, &self.tr("nothing-here"), link).totals(&self.l10n, table)
    }

    /// The table as a file, if the address asks for one.
    pub(super) fn wants_file(&self) -> bool {
        !self.param("format").is_empty()
    }

    pub(super) async fn file(&self, name: &'static str, table: ReportTable) -> PageResult {
        let format = self.param("format").to_owned();
        domain::validation::check_count("lines", table.rows.len(), FILE_ROWS_MAX)?;
        if !web::report::FILES.iter().any(|(_, known)| *known == format) {
            return Err(validation_error!("", "form-not-choice", given = sheets::excerpt(&format)).into());
        }
        let made = tokio::task::spawn_blocking(move || export::file(name, &format, &table)).await;
        let (content_type, name, body) = made.map_err(rows::unreadable)?.map_err(rows::unreadable)?;
        Ok(PageResponse::File { content_type, name, body })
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
        let tabs = [
            (STOCK, "tab-stock"),
            (DOCUMENTS, "tab-documents"),
            (ORDERS, "tab-orders"),
            (WARNINGS, "tab-warnings"),
            (REPORTS, "tab-reports"),
            (SUPPLIERS, "tab-suppliers"),
            (MARGINS, "tab-margins"),
            (PERIODS, "tab-periods"),
        ];
        let tabs = tabs.into_iter().filter(|(path, _)| *path != MARGINS || self.principal.may(Right::ChangeCatalogue));
        let tabs = tabs.map(|(path, key)| (path, self.tr(key))).collect();
        let figures =
            figures.into_iter().map(|(name, value)| (label(&self.l10n, name), value, String::new())).collect();
        let flash = std::mem::take(&mut *self.flash.lock().unwrap_or_else(PoisonError::into_inner));
        let layout = PageLayout { flash, tabs, tab, figures, sections };
        let html = layout.html(self.asked.language, &self.tr("menu-stock")).map_err(rows::unreadable)?.0;
        Ok(PageResponse::Page {
            title,
            status: layout.flash.refusal.as_ref().map_or(200, |refusal| refusal.status().as_u16()),
            html,
        })
    }
}

/// What a worksheet holds.
pub(super) const FILE_ROWS_MAX: usize = 1_000_000;

/// `None` if nothing was typed.
pub(super) fn typed<T>(
    field: &str,
    text: &str,
    read: impl FnOnce(&str) -> Result<T, ValidationError>,
) -> Result<Option<T>, ValidationError> {
    (!text.is_empty()).then(|| read(text).map_err(|invalid| invalid.within(field, "."))).transpose()
}
