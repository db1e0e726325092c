//! Takes the choice of the store switcher, and lists the stores of a chain that has too many for its menu or a form.

use actix_web::web::Query;
use actix_web::{HttpRequest, HttpResponse};
use serde::Deserialize;

use super::ShellPage;
use crate::body::FormBody;
use crate::console::CHOOSE_STORE;
use crate::forms::lenient::Lenient;
use crate::forms::picker::{PickerOption, PickerQuery, options_for};
use crate::forms::{Field, FieldKind, Form, button, choice};
use crate::http_error::{HttpError, HttpResult};
use crate::layout::{next_address, previous_address};
use crate::page_layout::{PageLayout, Section, redirect};
use crate::places::store_choices;
use crate::store_choice;

/// These parameters name the store that was shown, a place in its list, or what was done there.
const STALE_PARAMETERS: [&str; 4] = ["store=", "after=", "before=", "done="];

#[derive(Deserialize)]
pub(super) struct StoreChoiceForm {
    /// An empty code stands for all stores.
    choice: String,
    /// If it is empty, the visitor returns to the page that sent the form.
    next: String,
}

pub(super) async fn page(page: ShellPage, request: HttpRequest) -> HttpResult {
    let directory = page.site.directory();
    let codes = store_choice::offered(&directory, &page.principal).map(|store| store.code.as_str());
    let mut stores = vec![choice("", page.tr("switcher-all"))];
    stores.extend(store_choices(&directory, codes, &[]));

    let title = page.tr("switcher-title");
    let field = Field::new("choice", page.tr("switcher-store"), FieldKind::Choice(stores));
    let form = Form::post("", CHOOSE_STORE, vec![button("", page.tr("show"))]);
    let mut section = Section::new(&title);
    section.forms.push(form.hidden("next", previous_address(&request)).fields(vec![field]));
    page.render_sheet(&title, CHOOSE_STORE, &PageLayout { sections: vec![section], ..PageLayout::default() })
}

pub(super) async fn options(page: ShellPage, query: Query<Lenient<PickerQuery>>) -> HttpResponse {
    let directory = page.site.directory();
    let stores = store_choice::offered(&directory, &page.principal).map(PickerOption::of_store);
    HttpResponse::Ok().json(options_for(&query, stores))
}

pub(super) async fn choose(
    page: ShellPage,
    request: HttpRequest,
    form: FormBody<Lenient<StoreChoiceForm>>,
) -> HttpResult {
    if !form.choice.is_empty() {
        page.principal.require_store(&form.choice)?;
        if !page.site.directory().stores.contains_key(form.choice.as_str()) {
            return Err(HttpError::no_such_page());
        }
    }
    let back = if form.next.is_empty() { previous_address(&request) } else { next_address(&form.next).to_owned() };
    let mut answer = redirect(&without_stale_parameters(&back));
    answer.add_cookie(&store_choice::cookie(&form.choice)).map_err(HttpError::internal)?;
    Ok(answer)
}

fn without_stale_parameters(address: &str) -> String {
    let Some((path, query)) = address.split_once('?') else { return address.to_owned() };
    let is_kept = |pair: &&str| !STALE_PARAMETERS.iter().any(|name| pair.starts_with(name));
    let kept: Vec<&str> = query.split('&').filter(is_kept).collect();
    if kept.is_empty() { path.to_owned() } else { format!("{path}?{}", kept.join("&")) }
}
