//! The first step: country, kind of business, name, taxes and receipt.

use askama::Template;
use domain::country::Country;
use domain::ids::TillId;
use messages::v1::business::{Business, StoreRecord, TillRecord};
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{FormError, FormState};
use web::http_error::HttpResult;
use web::page_layout::redirect;

use super::{SetupPage, SetupProgress, SetupStep, back_to_start, items, render_step};
use crate::settings::company::{BusinessForm, follow_new_country};
use crate::settings::receipt::ReceiptForm;
use crate::settings::tax_form::TaxForm;
use crate::settings::{defaults, preview};

#[derive(Template)]
#[template(path = "setup_business.html")]
struct CompanyStepTemplate<'a> {
    form: &'a FormState,
    business: BusinessForm,
    taxes: &'a TaxForm,
    has_fixed_classes: bool,
    preview: String,
}

async fn render(page: &SetupPage, form: &FormState, taxes: &TaxForm) -> HttpResult {
    let preview = preview::html_with_taxes(&page.settings, &page.site, form, Some(taxes)).await?;
    let body = CompanyStepTemplate { form, business: form.read(), taxes, has_fixed_classes: false, preview };
    Ok(form.with_status(render_step(&page.l10n, Some(&page.principal.name), Some(SetupStep::Business), &body)?))
}

fn suggested_taxes(form: &FormState) -> TaxForm {
    form.read::<BusinessForm>()
        .country()
        .map(|country| TaxForm::suggesting(&defaults::tax_rules(country)))
        .unwrap_or_default()
}

pub(super) async fn page(page: SetupPage) -> HttpResult {
    let stored = match page.progress() {
        SetupProgress::Finished(_) => return Ok(back_to_start()),
        SetupProgress::NotBegun => None,
        SetupProgress::Pending(business) => Some(business),
    };
    let mut business = BusinessForm::of(stored.as_ref());
    business.is_first_store = true;
    let mut form = FormState::of(page.l10n, &business);
    form.fill(&ReceiptForm::of("", &page.settings.receipt_text(None).await?));
    let taxes =
        if stored.is_some() { TaxForm::of(&page.settings.tax_rules(None).await?) } else { suggested_taxes(&form) };
    render(&page, &form, &taxes).await
}

pub(super) async fn save(page: SetupPage, FormBody(sent): FormBody<Lenient<BusinessForm>>) -> HttpResult {
    if matches!(page.progress(), SetupProgress::Finished(_)) {
        return Ok(back_to_start());
    }
    let mut form = FormState::new(page.l10n, sent.pairs);
    if follow_new_country(&mut form) {
        return render(&page, &form, &suggested_taxes(&form)).await;
    }

    let mut taxes = TaxForm::sent(&form).unwrap_or_else(|| suggested_taxes(&form));
    if taxes.press(form.action()) {
        return render(&page, &form, &taxes).await;
    }
    match publish(&page, &form, &taxes).await {
        Ok(()) => Ok(redirect(SetupStep::Items.path())),
        Err(error) => {
            // The field that is at fault may be a name, which the short form hides.
            taxes.is_expanded |=
                matches!(&error, FormError::Invalid(all) if all.iter().any(|invalid| invalid.field.ends_with("-name")));
            render(&page, &form.refused(error), &taxes).await
        }
    }
}

/// The records come last: while there is no business, this step is shown again and writes everything anew.
async fn publish(page: &SetupPage, form: &FormState, taxes: &TaxForm) -> Result<(), FormError> {
    let settings = &page.settings;
    let owner = &page.principal;
    let typed = form.read::<BusinessForm>().business()?;
    let business =
        Business { is_setup_pending: true, day_end_hour: Some(Business::usual_day_end(typed.product)), ..typed };
    settings.check_business(&business).await?;
    let country_rules = Country::with_code(&business.country).map(defaults::tax_rules).unwrap_or_default();
    let rules = taxes.read(&country_rules)?;
    let text = form.read::<ReceiptForm>().text(&settings.receipt_text(None).await?)?;
    items::remove_outdated_samples(page, &business).await?;
    settings.require_used_classes(form, &rules).await?;

    settings.put_section(owner, None, &text).await?;
    settings.put_section(owner, None, &rules).await?;

    let code = &page.first_run.store;
    let directory = settings.records.directory();
    let store = StoreRecord {
        name: business.name.clone(),
        address: business.address.clone(),
        product: Some(business.product),
        ..directory.stores.get(code).cloned().unwrap_or_else(|| StoreRecord::new(code.clone()))
    };
    settings.records.put_store(&owner.name, &store).await?;
    if directory.tills_of(code).next().is_none() {
        settings.records.put_till(&owner.name, &TillRecord::new(code.clone(), TillId(1))).await?;
    }
    settings.save_business(owner, &business).await
}
