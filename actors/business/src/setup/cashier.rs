//! The third step: the first cashier, who may do everything at the till, since nobody else is there to approve.

use askama::Template;
use domain::require;
use domain::validation::{Mistake, check_text};
use web::body::Form;
use web::forms::Filled;
use web::sheet::seen_at;

use super::{SetupPage, Step, back_to_start, draw_step};
use crate::checks::NAME_CHARS_MAX;
use crate::settings::Answer;
use crate::settings::form::{FormError, FormState};
use crate::settings::ports::NewCashier;

const FIRST_NUMBER: &str = "1";
const PIN_DIGITS: std::ops::RangeInclusive<usize> = 4..=12;

#[derive(Template)]
#[template(path = "setup_cashier.html")]
struct Body<'a> {
    form: &'a FormState,
    help: String,
    pin_help: String,
}

fn draw(page: &SetupPage, form: &FormState, number: &str) -> Answer {
    let help = page.words.with("setup-cashier-help", [("number", number.into())]);
    let pin_help = page.words.with("setup-cashier-pin-help", [("min", (*PIN_DIGITS.start()).into())]);
    let body = Body { form, help, pin_help };
    Ok(form.with_status(draw_step(&page.words, Some(&page.visitor.name), Some(Step::Cashier), &body)?))
}

pub(super) async fn page(page: SetupPage) -> Answer {
    if page.pending_business().is_none() {
        return Ok(back_to_start());
    }
    let stored = page.settings.tills.first_cashier().await?;
    let name = stored.as_ref().map_or(&page.visitor.name, |cashier| &cashier.name);
    let form = FormState::new(page.words, vec![("cashier".to_owned(), name.clone())]);
    draw(&page, &form, stored.as_ref().map_or(FIRST_NUMBER, |cashier| &cashier.number.0))
}

fn read_cashier(form: &FormState, number: &str) -> Result<NewCashier, Mistake> {
    let pin = form.value("pin");
    check_text("cashier", form.value("cashier"), NAME_CHARS_MAX)?;
    let is_pin = PIN_DIGITS.contains(&pin.len()) && pin.bytes().all(|byte| byte.is_ascii_digit());
    require!(is_pin, "pin", "bad-first-pin", min = PIN_DIGITS.start(), max = PIN_DIGITS.end());
    Ok(NewCashier { number: number.to_owned(), name: form.value("cashier").to_owned(), pin: pin.to_owned() })
}

pub(super) async fn save(page: SetupPage, Form(sent): Form<Filled>) -> Answer {
    if page.pending_business().is_none() {
        return Ok(back_to_start());
    }
    let form = FormState::new(page.words, sent);
    let stored = page.settings.tills.first_cashier().await?;
    let number = stored.as_ref().map_or(FIRST_NUMBER, |cashier| &cashier.number.0);
    let saving = async {
        let cashier = read_cashier(&form, number)?;
        Ok::<(), FormError>(page.settings.tills.put_head_cashier(&page.visitor, cashier).await?)
    };
    match saving.await {
        Ok(()) => Ok(seen_at(Step::Till.path())),
        Err(error) => draw(&page, &FormState { error: Some(error), ..form }, number),
    }
}
