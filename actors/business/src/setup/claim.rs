//! The page behind the one-time link, where the owner chooses a name and a password.

use actix_web::http::header;
use actix_web::web::{Data, Query};
use actix_web::{HttpRequest, HttpResponse};
use askama::Template;
use domain::require;
use domain::validation::{Mistake, check_text};
use web::body::Form;
use web::doors::Doors;
use web::forms::Filled;
use web::page::Ground;
use web::password::{PASSWORD_CHARS_MAX, PASSWORD_CHARS_MIN};
use web::refusal::Refusal;
use web::texts::{Language, Words};

use super::{Owner, Setup, Step, draw_step};
use crate::checks::NAME_CHARS_MAX;
use crate::settings::Answer;
use crate::settings::form::{FormError, FormState};

pub(super) const PATH: &str = "/start";

#[derive(Template)]
#[template(path = "setup_claim.html")]
struct Body<'a> {
    form: &'a FormState,
    is_link_valid: bool,
}

impl Body<'_> {
    fn password_help(&self) -> String {
        self.form.words.with("claim-password-help", [("min", PASSWORD_CHARS_MIN.into())])
    }
}

fn form_of(request: &HttpRequest, values: Filled) -> FormState {
    FormState::new(Words::new(Setup::texts(), Language::of(request)), values)
}

fn draw(form: &FormState) -> Answer {
    Ok(form.with_status(draw_step(&form.words, None, None, &Body { form, is_link_valid: true })?))
}

fn draw_dead_link(form: &FormState) -> Answer {
    let mut page = draw_step(&form.words, None, None, &Body { form, is_link_valid: false })?;
    *page.status_mut() = actix_web::http::StatusCode::FORBIDDEN;
    Ok(page)
}

pub(super) async fn page(request: HttpRequest, setup: Data<Setup>, Query(query): Query<Filled>) -> Answer {
    let form = form_of(&request, query);
    if setup.first_run.is_key(form.value("key")) { draw(&form) } else { draw_dead_link(&form) }
}

fn read_owner(form: &FormState) -> Result<Owner, Mistake> {
    // Spaces at the ends of a password belong to it, as they do when signing in.
    let untrimmed = |name: &str| form.values.iter().find(|(known, _)| known == name).map_or("", |(_, text)| text);
    let name = form.value("owner");
    let password = untrimmed("password");
    check_text("owner", name, NAME_CHARS_MAX)?;
    // The log of changes marks tokens by a bracket after their name.
    require!(!name.contains('('), "owner", "bad-owner-bracket");
    let is_long_enough = (PASSWORD_CHARS_MIN..=PASSWORD_CHARS_MAX).contains(&password.chars().count());
    require!(is_long_enough, "password", "bad-password", min = PASSWORD_CHARS_MIN, max = PASSWORD_CHARS_MAX);
    require!(password == untrimmed("repeated"), "repeated", "bad-password-differs");
    Ok(Owner { name: name.to_owned(), password: password.to_owned() })
}

pub(super) async fn save(
    request: HttpRequest,
    setup: Data<Setup>,
    doors: Data<Doors>,
    Form(sent): Form<Filled>,
) -> Result<HttpResponse, Refusal> {
    let form = form_of(&request, sent);
    let key = form.value("key");
    if !setup.first_run.is_key(key) {
        return draw_dead_link(&form);
    }
    let Owner { name, password } = match read_owner(&form) {
        Ok(owner) => owner,
        Err(mistake) => return draw(&FormState { error: Some(FormError::Field(mistake)), ..form }),
    };
    if !setup.first_run.spend_key(key) {
        return draw_dead_link(&form);
    }
    let added = (setup.add_owner)(Owner { name: name.clone(), password: password.clone() }).await;
    if !added.inspect_err(|_| setup.first_run.restore_key(key))? {
        return draw_dead_link(&form);
    }
    let session = doors.sign_in(&request, [&name, &password, ""]).await?;
    Ok(HttpResponse::SeeOther().cookie(session).insert_header((header::LOCATION, Step::Business.path())).finish())
}
