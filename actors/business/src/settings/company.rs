//! The page Business: its name, country, currency and time zone. Set-up shows the same fields.

use std::collections::BTreeSet;

use actix_web::web::Query;
use askama::Template;
use domain::country::{Country, FiscalLaw};
use domain::validation::ValidationError;
use domain::zone::Zone;
use domain::{require, validation_error};
use messages::v1::business::{Business, Safeguards, StoreRecord};
use messages::v1::licence::Product;
use web::authentication::Principal;
use web::body::{FormBody, Json};
use web::forms::{Choice, FormData, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::redirect;
use web::rights::ViewStores;
use web::routes::api::{JsonResponse, JsonResult};
use web::texts::{Language, Localizer};

use super::form::{FormError, FormState};
use super::{BusinessSettings, OwnerPage, PageQuery, preview};
use crate::checks::check_business;
use crate::controls::FormControl;
use crate::day_end;
use crate::registering::zone::machine_zone;

pub(crate) const PATH: &str = "/settings/business";
pub(crate) const API: &str = "/api/v1/business";
/// The button that fills the form from the country that was chosen.
pub(crate) const CHOOSE_COUNTRY: &str = "country";
/// The hidden field with the country from which the form was last filled.
const FILLED_FROM: &str = "filled_from";
/// The hidden field with the zone about which the owner has been warned.
const CONFIRMED_ZONE: &str = "confirmed_zone";
/// The hidden field in which the page's script reports the zone of the owner's computer.
const BROWSER_ZONE: &str = "browser_zone";
const NAMED_STORES_MAX: usize = 10;

/// The kinds of business, in the order in which they are offered.
pub(crate) const KINDS: [ProductChoice; 3] = [
    ProductChoice { product: Product::Store, icon: "basket" },
    ProductChoice { product: Product::Service, icon: "dish" },
    ProductChoice { product: Product::Show, icon: "ticket" },
];

pub(crate) struct ProductChoice {
    pub product: Product,
    pub icon: &'static str,
}

impl ProductChoice {
    pub(crate) fn label(&self, l10n: &Localizer) -> String {
        l10n.tr(&format!("kind-{}", self.product.name()))
    }

    pub(crate) fn hint(&self, l10n: &Localizer) -> String {
        l10n.tr(&format!("kind-{}-hint", self.product.name()))
    }
}

/// The fields of a business within a form.
impl FormState {
    pub(crate) fn country(&self) -> Option<&'static Country> {
        Country::with_code(self.value("country"))
    }

    /// Fills the fields from the record. Without one it suggests the country that this machine's zone is in.
    pub(crate) fn fill_business(&mut self, business: Option<&Business>) {
        let Some(business) = business else {
            let zone = machine_zone();
            let country = Country::all().iter().find(|country| zone.iter().any(|zone| country.zones.contains(zone)));
            self.set("country", country.map_or("", |country| &country.code));
            self.set("product", Product::Store.name());
            self.fill_from_country();
            return;
        };
        self.set("name", &business.name);
        self.set("country", &business.country);
        self.set(FILLED_FROM, &business.country);
        self.set("currency", &business.currency);
        self.set("zone", business.zone.name());
        self.set("language", &business.language);
        self.set("product", business.product.name());
        self.set("address", &business.address);
        self.set("tax_number", &business.tax_number);
        self.set(day_end::FIELD, day_end::value(business.day_end_hour));
    }

    /// Whether the owner has chosen a country whose currency and zones the form does not show yet.
    pub(crate) fn has_new_country(&self) -> bool {
        self.action() == CHOOSE_COUNTRY || (self.has(FILLED_FROM) && self.value(FILLED_FROM) != self.value("country"))
    }

    pub(crate) fn fill_from_country(&mut self) {
        self.set(FILLED_FROM, self.value("country").to_owned());
        let Some(country) = self.country() else { return };
        let is_local = |zone: &Zone| country.zones.contains(zone) || country.zones.is_empty();
        let browser_zone = self.value(BROWSER_ZONE).parse().ok();
        let zone =
            browser_zone.into_iter().chain(machine_zone()).find(is_local).or_else(|| country.zones.first().cloned());
        self.set("zone", zone.as_ref().map_or("", Zone::name));
        // Where a country's file lists many currencies, none of them is a fair guess.
        self.set("currency", if let [only] = &country.currencies[..] { &only.code } else { "" });
        self.set("language", &country.language);
    }

    pub(crate) fn read_business(&self) -> Result<Business, ValidationError> {
        require!(self.country().is_some(), "country", "bad-not-chosen");
        require!(!self.value("currency").is_empty(), "currency", "bad-not-chosen");
        require!(!self.value("zone").is_empty(), "zone", "bad-not-chosen");

        let zone = self
            .value("zone")
            .parse()
            .map_err(|_| validation_error!("zone", "bad-zone", given = self.value("zone")))?;
        let kind = KINDS.iter().find(|kind| kind.product.name() == self.value("product"));
        Ok(Business {
            name: self.value("name").to_owned(),
            country: self.value("country").to_owned(),
            currency: self.value("currency").to_owned(),
            zone,
            language: self.value("language").to_owned(),
            product: kind.ok_or_else(|| validation_error!("product", "bad-not-chosen"))?.product,
            address: self.value("address").to_owned(),
            tax_number: self.value("tax_number").to_owned(),
            day_end_hour: day_end::read(self.value(day_end::FIELD))?,
            is_setup_pending: false,
        })
    }

    pub(crate) fn country_options(&self) -> Vec<Choice> {
        let option = |country: &Country| {
            choice(&country.code, country.names.in_language(self.l10n.language().code()).unwrap_or_default())
        };
        let mut options: Vec<Choice> = Country::all().iter().map(option).collect();
        // The last file is the one for all other countries, and it stays last.
        if let Some((_, named)) = options.split_last_mut() {
            named.sort_by(|first, second| first.label.cmp(&second.label));
        }
        options
    }

    pub(crate) fn currency_options(&self) -> Vec<Choice> {
        let currencies = self.country().into_iter().flat_map(|country| &country.currencies);
        let options = currencies.map(|currency| {
            let name = currency.names.in_language(self.l10n.language().code()).unwrap_or(&currency.code);
            let label = if name == currency.symbol { name.to_owned() } else { format!("{name} ({})", currency.symbol) };
            choice(&currency.code, label)
        });
        options.collect()
    }

    /// The country's own zones by their cities, and then all others.
    pub(crate) fn zone_options(&self) -> Vec<Choice> {
        let own: Vec<&str> = self.country().into_iter().flat_map(|country| &country.zones).map(Zone::name).collect();
        let by_city = |name: &&str| choice(*name, name.rsplit('/').next().unwrap_or(name).replace('_', " "));
        let others = Zone::names().into_iter().filter(|name| !own.contains(&name.as_str()));
        own.iter().map(by_city).chain(others.map(|name| choice(&name, name.replace('_', " ")))).collect()
    }

    pub(crate) fn language_options(&self) -> Vec<Choice> {
        Language::ALL.into_iter().map(|language| choice(language.code(), language.name())).collect()
    }

    /// Until an hour is chosen, the list also offers the rule of earlier releases.
    pub(crate) fn day_end_control(&self) -> FormControl {
        let unset = self.value(day_end::FIELD).is_empty().then(|| choice("", self.l10n.tr("day-end-unset")));
        let control = self.required_text(day_end::FIELD, "field-day-end-hour").hint(self.l10n.tr("day-end-hint"));
        FormControl { is_required: false, ..control.among(unset.into_iter().chain(day_end::choices())) }
    }

    /// Returns what the owner must know about the country's fiscal law before trading.
    pub(crate) fn law_warning(&self) -> Option<String> {
        match self.country()?.fiscal_law {
            FiscalLaw::NoDevice => None,
            FiscalLaw::DevicePartial => Some(self.l10n.tr("law-device-partial")),
            FiscalLaw::Unknown => Some(self.l10n.tr("law-unknown")),
        }
    }
}

/// The store after a change of the business, if it changes too. A single shop has one name and one address, which
/// set-up wrote into both records, and its owner expects to correct them in one place.
pub(super) fn following(store: &StoreRecord, before: Option<&Business>, after: &Business) -> Option<StoreRecord> {
    let before = before.filter(|before| before.name == store.name)?;
    let address = if store.address == before.address { &after.address } else { &store.address };
    let followed = StoreRecord { name: after.name.clone(), address: address.clone(), ..store.clone() };
    (followed != *store).then_some(followed)
}

impl BusinessSettings {
    /// Refuses a record that is not valid, or that would turn the amounts of past sales into another currency.
    pub(crate) async fn check_business(&self, business: &Business) -> Result<(), FormError> {
        let directory = self.records.directory();
        check_business(business, &directory)?;
        let previous = directory.business.as_ref().filter(|previous| previous.currency != business.currency);
        if let Some(previous) = previous
            && self.tills.has_sales().await?
        {
            return Err(validation_error!("currency", "bad-currency-in-use", currency = previous.currency).into());
        }
        Ok(())
    }

    pub(crate) async fn save_business(&self, who: &Principal, business: &Business) -> Result<(), FormError> {
        self.check_business(business).await?;
        let directory = self.records.directory();
        let previous = directory.business.as_ref().and_then(|previous| Country::with_code(&previous.country));
        if let Some(country) = Country::with_code(&business.country) {
            self.adopt_country(who, previous, country).await?;
        }

        let before = self.records.directory();
        if before.business.is_none() && before.safeguards.is_none() && self.tills.last_shifts().await?.is_empty() {
            self.records.put_safeguards(&who.name, Safeguards::ALL).await.map_err(HttpError::internal)?;
        }
        self.records.put_business(&who.name, business).await?;
        for store in directory.stores.values() {
            if let Some(followed) = following(store, directory.business.as_ref(), business) {
                self.records.put_store(&who.name, &followed).await?;
            }
        }
        Ok(())
    }
}

#[derive(Template)]
#[template(path = "settings_business.html")]
struct CompanyTemplate<'a> {
    form: &'a FormState,
    is_saved: bool,
    preview: String,
}

async fn render(page: &OwnerPage, form: &FormState, is_saved: bool) -> HttpResult {
    let body = CompanyTemplate { form, is_saved, preview: preview::html(page, &page.site, form).await? };
    Ok(form.with_status(page.render_console(&page.tr("business-title"), PATH, None, &body)?))
}

pub(super) async fn page(page: OwnerPage, query: Query<PageQuery>) -> HttpResult {
    let directory = page.records.directory();
    let mut form = FormState::new(page.l10n, FormData::new());
    form.fill_business(directory.business.as_ref());
    form.stamp(&directory.business);
    render(&page, &form, query.saved).await
}

pub(super) async fn save(page: OwnerPage, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let mut form = FormState::new(page.l10n, sent);
    if form.has_new_country() {
        form.fill_from_country();
        return render(&page, &form, false).await;
    }

    let saving = async {
        form.require_fresh(&page.records.directory().business)?;
        let business = form.read_business()?;
        confirm_zone(&page, &mut form, &business.zone).await?;
        save_as_owner(&page, business).await
    };
    match saving.await {
        Ok(()) => Ok(redirect(&format!("{PATH}?saved=true"))),
        Err(error) => render(&page, &FormState { error: Some(error), ..form }, false).await,
    }
}

/// The first record of a business gives its zone to every store that has none. Refuses once if that would move the
/// clocks of stores that have traded.
async fn confirm_zone(page: &OwnerPage, form: &mut FormState, zone: &Zone) -> Result<(), FormError> {
    let directory = page.records.directory();
    if directory.business.is_some() || form.value(CONFIRMED_ZONE) == zone.name() {
        return Ok(());
    }

    let shifts = page.tills.last_shifts().await?;
    let elsewhere: BTreeSet<&str> =
        shifts.iter().filter(|shift| !shift.is_in(zone)).map(|shift| &*shift.store).collect();
    let would_move =
        |store: &&StoreRecord| !store.is_closed && store.zone.is_none() && elsewhere.contains(store.code.as_str());
    let mut names: Vec<&str> = directory.stores.values().filter(would_move).map(|store| &*store.name).collect();
    if names.is_empty() {
        return Ok(());
    }

    if names.len() > NAMED_STORES_MAX {
        names.truncate(NAMED_STORES_MAX);
        names.push("…");
    }
    form.set(CONFIRMED_ZONE, zone.name());
    Err(validation_error!("zone", "bad-zone-differs", stores = names.join(", ")).into())
}

/// Only set-up itself says whether it is finished. A program that knows no end of the day leaves that as it is.
async fn save_as_owner(page: &OwnerPage, business: Business) -> Result<(), FormError> {
    let directory = page.records.directory();
    let is_setup_pending = directory.business.as_ref().is_some_and(|stored| stored.is_setup_pending);
    let day_end_hour = business.day_end_hour.or(directory.day_rule(None).end);
    page.save_business(&page.principal, &Business { day_end_hour, is_setup_pending, ..business }).await
}

fn stored_json(settings: &BusinessSettings) -> JsonResult<Business> {
    match &settings.records.directory().business {
        Some(business) => Ok(JsonResponse::ok(business)),
        None => Err(HttpError::not_found("The business has not been set up.").into()),
    }
}

pub(super) async fn show_json(page: Page<ViewStores, BusinessSettings>) -> JsonResult<Business> {
    stored_json(&page)
}

pub(super) async fn put_json(page: OwnerPage, Json(business): Json<Business>) -> JsonResult<Business> {
    match save_as_owner(&page, business).await {
        Ok(()) => stored_json(&page),
        Err(FormError::Refused(refusal)) => Err(refusal.into()),
        Err(FormError::Field(invalid)) => {
            let why = web::forms::explain(&page.l10n, &invalid);
            Err(HttpError::against_rules(format!("{}: {why}", invalid.field)).into())
        }
    }
}
