//! The last step, with the first till's devices and a test print, and the page that says how to make the first sale.

use askama::Template;
use domain::country::Country;
use domain::ids::{TillAddress, TillId};
use domain::validation::Mistake;
use messages::v1::business::{Business, TillRecord};
use messages::v1::licence::Product;
use web::body::Form;
use web::forms::Filled;
use web::refusal::Refusal;
use web::sheet::seen_at;

use super::{PATH, SetupPage, Step, back_to_start, draw_step, items};
use crate::devices::{self, DevicesForm, Outcome};
use crate::settings::Answer;
use crate::settings::form::{FormError, FormState};

const TEST_PRINT: &str = "test-print";

#[derive(Template)]
#[template(path = "setup_till.html")]
struct Body<'a> {
    form: &'a FormState,
    devices: DevicesForm,
    test_print: Option<Outcome>,
}

fn stored_till(page: &SetupPage) -> TillRecord {
    let address = TillAddress { store: page.first_run.store.clone(), till: TillId(1) };
    let stored = page.settings.records.directory().tills.get(&address).cloned();
    stored.unwrap_or_else(|| TillRecord::new(address.store, address.till))
}

fn draw(
    page: &SetupPage,
    business: &Business,
    form: &FormState,
    mistakes: &[Mistake],
    test_print: Option<Outcome>,
) -> Answer {
    let is_required = Country::with_code(&business.country).is_some_and(|country| country.fiscal_law.requires_device());
    let devices = DevicesForm::new(&*page.drivers, page.words.language(), &form.values, mistakes);
    let body = Body { form, devices: devices.requiring_fiscal(is_required), test_print };
    Ok(form.with_status(draw_step(&page.words, Some(&page.visitor.name), Some(Step::Till), &body)?))
}

pub(super) async fn page(page: SetupPage) -> Answer {
    let Some(business) = page.pending_business() else { return Ok(back_to_start()) };
    let form = FormState::new(page.words, devices::filled(&stored_till(&page).devices));
    draw(&page, &business, &form, &[], None)
}

pub(super) async fn save(page: SetupPage, Form(sent): Form<Filled>) -> Answer {
    let Some(business) = page.pending_business() else { return Ok(back_to_start()) };
    let mut form = FormState::new(page.words, sent);
    let till = match devices::read(&*page.drivers, &form.values) {
        Ok(devices) => stored_till(&page).with_devices(devices),
        Err(mistakes) => {
            form.error = Some(Refusal::against_rules(page.say("setup-devices-invalid")).into());
            return draw(&page, &business, &form, &mistakes, None);
        }
    };
    if let Err(error) = start_till(&page, &business, &till).await {
        return draw(&page, &business, &FormState { error: Some(error), ..form }, &[], None);
    }
    if form.action() == TEST_PRINT {
        let outcome = devices::test_print(&*page.drivers, page.words.language(), &till, &page.visitor.name).await;
        return draw(&page, &business, &form, &[], Some(outcome));
    }
    let finished = Business { is_setup_pending: false, ..business };
    page.settings.records.put_business(&page.visitor.name, &finished).await.map_err(Refusal::failed)?;
    Ok(seen_at(PATH))
}

async fn start_till(page: &SetupPage, business: &Business, till: &TillRecord) -> Result<(), FormError> {
    page.settings.records.put_till(&page.visitor.name, till).await?;
    let store = page.first_run.start_store().await.ok_or_else(|| Refusal::busy(page.say("setup-store-slow")))?;
    let Some(samples) = items::store_samples(page, business).await? else { return Ok(()) };
    if store.product != business.product {
        return Err(Refusal::conflict(page.say("setup-restart-for-kind")).into());
    }
    (store.add_samples)(samples).await.map_err(|error| Refusal::failed(format!("{error:#}")))?;
    Ok(())
}

#[derive(Template)]
#[template(path = "setup_ready.html")]
struct Ready {
    words: web::texts::Words,
    title: String,
    needs_restart: bool,
    steps: Vec<String>,
    links: Vec<NextLink>,
}

struct NextLink {
    href: &'static str,
    label: String,
}

pub(super) async fn ready(page: &SetupPage, business: &Business) -> Answer {
    let words = page.words;
    let product = page.site.directory().profile(&page.first_run.store).product.unwrap_or(business.product);
    let cashier = page.settings.tills.first_cashier().await?;
    let mut steps = vec![
        words.say(if page.first_run.has_screen { "ready-screen" } else { "ready-no-screen" }),
        match cashier {
            Some(cashier) => words.with("ready-sign-on", [("number", cashier.number.0.into())]),
            None => words.say("ready-link-cashiers"),
        },
        words.say(&format!("ready-sell-{}", product.name())),
        words.say("ready-pay"),
        words.say("ready-close"),
    ];
    if business.product == Product::Show && items::store_samples(page, business).await?.is_none() {
        steps.insert(0, words.say("ready-plan-first"));
    }
    let link = |href, label| NextLink { href, label: words.say(label) };
    let mut links = vec![link("/", "ready-link-home"), link("/catalogue", "ready-link-items")];
    match product {
        Product::Store => {}
        Product::Service => links.push(link("/restaurant/menu", "ready-link-menu")),
        Product::Show => links.push(link("/sessions", "ready-link-sessions")),
    }
    links.push(link("/tills/people", "ready-link-cashiers"));
    links.push(link(crate::stores::LIST, "ready-link-tills"));
    let body = Ready {
        words,
        title: words.with("ready-title", [("name", business.name.as_str().into())]),
        needs_restart: page.first_run.running_product().is_some_and(|running| running != product),
        steps,
        links,
    };
    page.draw_console(&page.say("setup-menu"), PATH, None, &body)
}
