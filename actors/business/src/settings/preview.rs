//! The example receipt beside a form: what is stored, with whatever the form says in its place.

use actix_web::HttpResponse;
use actix_web::http::header::ContentType;
use askama::Template;
use domain::ids::StoreId;
use domain::vat::VatRate;
use messages::v1::business::{Directory, StoreRecord};
use web::body::FormBody;
use web::forms::FormState;
use web::forms::lenient::Lenient;
use web::http_error::{HttpError, HttpResult};
use web::site::Site;
use web::texts::Localizer;

use super::company::BusinessForm;
use super::ports::{ExampleReceipt, PaperLine};
use super::receipt::ReceiptForm;
use super::tax_form::TaxForm;
use super::{BusinessSettings, OwnerPage, company, defaults, logo};

pub(crate) const PATH: &str = "/settings/preview";

#[derive(Template)]
#[template(path = "settings_preview.html")]
struct PreviewTemplate<'a> {
    l10n: &'a Localizer,
    logo: Option<String>,
    lines: Vec<PaperLine>,
}

pub(super) async fn fragment(page: OwnerPage, FormBody(sent): FormBody<Lenient<BusinessForm>>) -> HttpResult {
    let preview = html(&page, &page.site, &FormState::new(page.l10n, sent.pairs)).await?;
    Ok(HttpResponse::Ok().insert_header(ContentType::html()).body(preview))
}

pub(crate) async fn html(settings: &BusinessSettings, site: &Site, form: &FormState) -> Result<String, HttpError> {
    html_with_taxes(settings, site, form, TaxForm::sent(form).as_ref()).await
}

/// A part of the form that is not valid yet is shown as it is stored.
pub(crate) async fn html_with_taxes(
    settings: &BusinessSettings,
    site: &Site,
    form: &FormState,
    typed_taxes: Option<&TaxForm>,
) -> Result<String, HttpError> {
    let business: BusinessForm = form.read();
    let receipt: ReceiptForm = form.read();
    let chosen_store = StoreId::new(&receipt.store).ok();
    let (store, directory) =
        draft_directory(&settings.records.directory(), &form.l10n, &business, chosen_store.as_ref());
    let mut profile = directory.profile(&store);
    if form.has("country") {
        // Until the form is complete, the receipt is in the language of the page.
        profile.language.get_or_insert_with(|| form.l10n.language().code().to_owned());
    }

    let mut taxes = settings.tax_rules(chosen_store.as_ref()).await?;
    if let Some(country) = profile.country
        && taxes.classes.is_empty()
    {
        taxes = defaults::tax_rules(country);
    } else if profile.country.is_none() && business.is_first_store {
        // No rate is known before a country is chosen.
        taxes.default_vat = VatRate::None;
    }
    let taxes = typed_taxes.and_then(|typed| typed.read(&taxes).ok()).unwrap_or(taxes);

    let text = settings.receipt_text(chosen_store.as_ref()).await?;
    let text = receipt.text(&text).unwrap_or(text);

    let now = site.clock.now();
    let now = profile.zone.as_ref().map_or(now, |zone| zone.local(&now));
    let logo = text.logo.as_ref().and_then(logo::data_url);
    let lines = (settings.draw_example)(&ExampleReceipt { profile, text, taxes, now });
    PreviewTemplate { l10n: &form.l10n, logo, lines }.render().map_err(HttpError::internal)
}

/// The store whose receipt is shown, and the records as they would be after saving the form.
fn draft_directory(
    stored: &Directory,
    l10n: &Localizer,
    form: &BusinessForm,
    chosen: Option<&StoreId>,
) -> (StoreId, Directory) {
    let is_shown = |store: &&StoreRecord| chosen.map_or(!store.is_closed, |code| store.code == *code);
    let stored_store = stored.stores.values().find(is_shown).cloned();
    let mut business = form.business().ok().or_else(|| stored.business.clone());
    if let Some(business) = business.as_mut().filter(|business| business.name.is_empty()) {
        business.name = l10n.tr("preview-name");
    }
    let mut store = stored_store.clone().unwrap_or_else(|| StoreRecord::new(example_store()));
    if stored_store.is_none() || form.is_first_store {
        store.name = business.as_ref().map_or_else(|| l10n.tr("preview-name"), |business| business.name.clone());
        store.address.clone_from(&form.address);
    } else if let Some(business) = &business {
        store = company::following(&store, stored.business.as_ref(), business).unwrap_or(store);
    }
    let code = store.code.clone();
    (code.clone(), Directory { business, stores: [(code, store)].into(), ..Directory::default() })
}

/// The store of an example receipt while the business has none.
fn example_store() -> StoreId {
    StoreId::new("S0001").expect("the code is well formed")
}
