//! The page and the routes by which an owner chooses the [`Safeguards`].

use actix_web::web::Query;
use messages::v1::business::Safeguards;
use serde_json::json;
use web::body::{FormBody, Json};
use web::forms::lenient::{ActionForm, EditAction};
use web::forms::{self, Field, FieldKind, Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::routes::api::{JsonResponse, JsonResult};

use super::{OwnerPage, PageQuery};

pub(crate) const PATH: &str = "/settings/safeguards";
pub(super) const API: &str = "/api/v1/business/safeguards";

fn fields(page: &OwnerPage) -> Vec<Field> {
    let field = |name: &str| {
        let label = format!("field-{}", name.replace('_', "-"));
        Field::new(name, page.tr(&label), FieldKind::Flag).wide().help(page.tr(&format!("{label}-help")))
    };
    ["pin_after_restart", "chain_passwords_at_office", "store_admins_need_stores"].map(field).into()
}

/// While nobody has decided, the form proposes all of them.
fn form(page: &OwnerPage) -> Form {
    let shown = page.records.directory().safeguards.unwrap_or(Safeguards::ALL);
    Form::post("", PATH, vec![button("save", page.tr("save"))]).fields(fields(page)).editing(&json!(shown))
}

fn render(page: &OwnerPage, flash: Flash) -> HttpResult {
    let note = if page.records.directory().safeguards.is_some() { "safeguards-help" } else { "safeguards-undecided" };
    let mut section = Section::new(page.tr("safeguards-title")).note(page.tr(note));
    section.forms.push(form(page));
    page.render_sheet(
        &page.tr("safeguards-title"),
        PATH,
        &PageLayout { flash, sections: vec![section], ..PageLayout::default() },
    )
}

pub(super) async fn page(page: OwnerPage, query: Query<PageQuery>) -> HttpResult {
    render(&page, Flash::done(query.saved.then(|| page.tr("safeguards-saved"))))
}

pub(super) async fn save(page: OwnerPage, FormBody(sent): FormBody<ActionForm<EditAction>>) -> HttpResult {
    if let Some(stale) = form(&page).stale(&page.l10n, &sent.pairs) {
        return render(&page, stale);
    }
    let chosen = forms::read_struct(&page.l10n, &fields(&page), &sent.pairs)?;
    page.records.put_safeguards(&page.principal.name, chosen).await.map_err(HttpError::internal)?;
    Ok(redirect(&format!("{PATH}?saved=true")))
}

pub(super) async fn show_json(page: OwnerPage) -> JsonResult<Safeguards> {
    Ok(JsonResponse::ok(&page.records.directory().safeguards.unwrap_or_default()))
}

pub(super) async fn put_json(page: OwnerPage, Json(chosen): Json<Safeguards>) -> JsonResult<Safeguards> {
    page.records.put_safeguards(&page.principal.name, chosen).await.map_err(HttpError::internal)?;
    Ok(JsonResponse::ok(&chosen))
}
