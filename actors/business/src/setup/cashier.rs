//! The third step: the first cashier, who may do everything at the till, since nobody else is there to approve.

use askama::Template;
use domain::require;
use domain::validation::{ValidationError, check_text};
use serde::{Deserialize, Serialize};
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, FormError, FormState};
use web::http_error::HttpResult;
use web::page_layout::redirect;

use super::{SetupPage, SetupStep, back_to_start, render_step};
use crate::checks::NAME_CHARS_MAX;
use crate::settings::ports::NewCashier;

const FIRST_NUMBER: &str = "1";
const PIN_DIGITS: std::ops::RangeInclusive<usize> = 4..=12;

#[derive(Template)]
#[template(path = "setup_cashier.html")]
struct CashierStepTemplate<'a> {
    form: &'a FormState,
    help: String,
    pin: Field,
}

#[derive(Serialize, Deserialize)]
pub(super) struct FirstCashierForm {
    cashier: String,
    pin: String,
}

fn render(page: &SetupPage, form: &FormState, number: &str) -> HttpResult {
    let help = page.l10n.tr_with("setup-cashier-help", [("number", number.into())]);
    let pin_help = page.l10n.tr_with("setup-cashier-pin-help", [("min", (*PIN_DIGITS.start()).into())]);
    let pin = form.field("pin", "setup-cashier-pin", FieldKind::Password).aside(pin_help).autocomplete("new-password");
    let body = CashierStepTemplate { form, help, pin };
    Ok(form.with_status(render_step(&page.l10n, Some(&page.principal.name), Some(SetupStep::Cashier), &body)?))
}

pub(super) async fn page(page: SetupPage) -> HttpResult {
    if page.pending_business().is_none() {
        return Ok(back_to_start());
    }
    let stored = page.settings.tills.first_cashier().await?;
    let name = stored.as_ref().map_or(&page.principal.name, |cashier| &cashier.name);
    let form = FormState::of(page.l10n, &FirstCashierForm { cashier: name.clone(), pin: String::new() });
    render(&page, &form, stored.as_ref().map_or(FIRST_NUMBER, |cashier| &cashier.number.0))
}

fn read_cashier(form: FirstCashierForm, number: &str) -> Result<NewCashier, ValidationError> {
    let FirstCashierForm { cashier: name, pin } = form;
    check_text("cashier", &name, NAME_CHARS_MAX)?;
    let is_pin = PIN_DIGITS.contains(&pin.len()) && pin.bytes().all(|byte| byte.is_ascii_digit());
    require!(is_pin, "pin", "bad-first-pin", min = PIN_DIGITS.start(), max = PIN_DIGITS.end());
    Ok(NewCashier { number: number.to_owned(), name, pin })
}

pub(super) async fn save(page: SetupPage, FormBody(sent): FormBody<Lenient<FirstCashierForm>>) -> HttpResult {
    if page.pending_business().is_none() {
        return Ok(back_to_start());
    }
    let form = FormState::new(page.l10n, sent.pairs);
    let stored = page.settings.tills.first_cashier().await?;
    let number = stored.as_ref().map_or(FIRST_NUMBER, |cashier| &cashier.number.0);
    let saving = async {
        let cashier = read_cashier(sent.value, number)?;
        Ok::<(), FormError>(page.settings.tills.put_head_cashier(&page.principal, cashier).await?)
    };
    match saving.await {
        Ok(()) => Ok(redirect(SetupStep::Till.path())),
        Err(error) => render(&page, &form.refused(error), number),
    }
}
