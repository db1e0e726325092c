//! The page on which the identity provider is set up and tried.

use actix_web::HttpRequest;
use serde::Deserialize;
use serde_json::json;
use web::body::FormBody;
use web::forms::lenient::ActionForm;
use web::forms::{self, Field, FieldKind, Form, FormData, button};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, Section};

use super::{PROVIDER, administrator, field_label, refusal, render};
use crate::pages::AdminPage;
use crate::pages::sso_sign_in::requested_origin;
use crate::sso::settings::{SsoClient, SsoSettings};
use crate::sso::setup;

const SECRET: &str = "client_secret";

fn fields(page: &AdminPage) -> Vec<Field> {
    let field = |name: &str, kind| {
        let help = page.l10n.find(&format!("sso-help-{}", name.replace('_', "-")));
        Field::new(name, field_label(page, name), kind).help(help.unwrap_or_default())
    };
    vec![
        field("provider_name", FieldKind::Text).heading(page.tr("sso-connection")),
        field("issuer", FieldKind::Text).wide(),
        field("client_id", FieldKind::Text),
        field(SECRET, FieldKind::Password).optional(),
        field("public_url", FieldKind::Text).wide(),
        field("scopes", FieldKind::Text).wide(),
        field("groups_claim", FieldKind::Text),
        field("is_on", FieldKind::Flag),
        field("recheck_seconds", FieldKind::Whole).folded(page.tr("sso-more")),
        field("trust_seconds", FieldKind::Whole),
        field("extra_parameters", FieldKind::Text).optional(),
        field("store_url", FieldKind::Text).wide().optional(),
        field("certificate", FieldKind::Area).optional(),
    ]
}

fn settings_form(page: &AdminPage, settings: &SsoSettings) -> Form {
    Form::post("", PROVIDER, vec![button("save", page.tr("save"))]).fields(fields(page)).editing(&json!(settings))
}

pub(super) async fn stored_settings(page: &AdminPage) -> Result<Option<SsoSettings>, HttpError> {
    Ok(SsoClient::stored(&page.database.reader).await.map_err(HttpError::internal)?.map(|client| client.settings))
}

async fn render_provider(page: &AdminPage, request: &HttpRequest, flash: Flash) -> HttpResult {
    let stored = stored_settings(page).await?;
    let mut section = Section::new(page.tr("sso-provider")).note(page.tr("sso-provider-note"));
    if stored.is_some() {
        let remove = button("remove", page.tr("sso-remove")).asks(page.tr("sso-remove-sure"));
        section.forms.push(Form::post("", PROVIDER, vec![button("check", page.tr("sso-check")), remove]));
    }
    let proposed = || SsoSettings { is_on: true, public_url: requested_origin(request), ..SsoSettings::default() };
    let settings = stored.unwrap_or_else(proposed);
    section.facts.push((page.tr("sso-redirect-uri"), settings.redirect_uri()));
    section.forms.push(settings_form(page, &settings));
    render(page, PROVIDER, flash, vec![section])
}

pub(super) async fn page(page: AdminPage, request: HttpRequest) -> HttpResult {
    render_provider(&page, &request, Flash::default()).await
}

async fn save(page: &AdminPage, form: &FormData) -> Result<Flash, HttpError> {
    let who = administrator(page)?;
    if let Some(stale) =
        stored_settings(page).await?.and_then(|stored| settings_form(page, &stored).stale(&page.l10n, form))
    {
        return Ok(stale);
    }
    let mut values = forms::read(&page.l10n, &fields(page), form)?;
    let secret = values.remove(SECRET).and_then(|secret| Some(secret.as_str()?.to_owned()));
    values.retain(|_, value| !value.is_null());
    let settings = serde_json::from_value(values.into()).map_err(HttpError::internal)?;
    setup::save_provider(&page.database, &page.secrets, who, settings, secret)
        .await
        .map_err(|error| refusal(page, error))?;
    Ok(Flash::done(Some(page.tr("sso-saved"))))
}

async fn check(page: &AdminPage) -> Result<Flash, HttpError> {
    let l10n = &page.l10n;
    let found = page.party.check_connection().await.map_err(|error| HttpError::against_rules(error.explain(l10n)))?;
    let mut sentences = vec![l10n.tr_with("sso-connected", [("keys", found.signing_keys.into())])];
    if !found.unlisted_scopes.is_empty() {
        sentences.push(l10n.tr_with("sso-unlisted-scopes", [("scopes", found.unlisted_scopes.join(", ").into())]));
    }
    Ok(Flash::done(Some(sentences.join(" "))))
}

async fn remove(page: &AdminPage) -> Result<Flash, HttpError> {
    setup::remove_provider(&page.database, administrator(page)?).await.map_err(|error| refusal(page, error))?;
    Ok(Flash::done(Some(page.tr("done"))))
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum ProviderAction {
    Check,
    Remove,
    #[serde(other)]
    Save,
}

pub(super) async fn change(
    page: AdminPage,
    request: HttpRequest,
    FormBody(form): FormBody<ActionForm<ProviderAction>>,
) -> HttpResult {
    let outcome = match form.action {
        ProviderAction::Check => check(&page).await,
        ProviderAction::Remove => remove(&page).await,
        ProviderAction::Save => save(&page, &form.pairs).await,
    };
    render_provider(&page, &request, outcome.unwrap_or_else(|refusal| Flash::refused(refusal, form.pairs))).await
}
