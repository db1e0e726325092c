//! The shop's public address and its account at the payment provider.

use actix_web::web::Query;
use devices::checkout::{ProviderAccount, stripe};
use domain::validation::ValidationError;
use serde::Deserialize;
use serde_json::json;
use uuid::Uuid;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form, FormData, button, explain};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::ConnectSystems;
use web::texts::Localizer;

use super::{DoneQuery, SETTINGS, done, render};
use crate::TicketShop;
use crate::settings::{ActiveShopSettings, ShopSettings, ShopSettingsEdit, site_fields};

type OwnerPage = Page<ConnectSystems, TicketShop>;

fn label_key(name: &str) -> String {
    format!("office-field-{}", name.replace('_', "-"))
}

pub(super) fn field(l10n: &Localizer, name: &str, kind: FieldKind) -> Field {
    let key = label_key(name);
    Field::new(name, l10n.tr(&key), kind).help(l10n.find(&format!("{key}-help")).unwrap_or_default())
}

pub(super) fn field_refusal(l10n: &Localizer, invalid: &ValidationError) -> HttpError {
    HttpError::invalid_field(l10n, &invalid.field, &l10n.tr(&label_key(&invalid.field)), &explain(l10n, invalid))
}

fn site_form(l10n: &Localizer, settings: &ShopSettings) -> Form {
    let line = |name| field(l10n, name, FieldKind::Text);
    Form::post("", SETTINGS, vec![button("site", l10n.tr("save"))])
        .fields(vec![line("public_url"), line("terms_url").optional(), line("contact").optional()])
        .editing(&site_fields(settings))
}

fn account_form(l10n: &Localizer, account: &ProviderAccount) -> Form {
    let secret = |name, stored: &str| {
        let field = field(l10n, name, FieldKind::Password).optional();
        if stored.is_empty() { field } else { field.help(l10n.tr("office-secret-stored")) }
    };
    let fields = vec![
        secret("secret_key", &account.secret_key),
        secret("webhook_secret", &account.webhook_secret),
        field(l10n, "address", FieldKind::Text).optional().folded(l10n.tr("office-emulator")),
    ];
    let mut buttons = vec![button("account", l10n.tr("save")), button("try", l10n.tr("office-try"))];
    if !account.secret_key.is_empty() {
        buttons.push(button("forget", l10n.tr("office-forget")).asks(l10n.tr("office-forget-sure")));
    }
    Form::post("", SETTINGS, buttons).fields(fields).editing(&json!({ "address": account.address }))
}

fn show(page: &OwnerPage, settings: &ShopSettings, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let mut site = Section::new(l10n.tr("office-site"));
    site.forms.push(site_form(l10n, settings));

    let mut account = Section::new(l10n.tr("office-account")).note(l10n.tr("office-account-help"));
    if !settings.public_url.is_empty() {
        account.facts.push((l10n.tr("office-webhook"), format!("{}/shop/webhook", settings.public_url)));
        account.facts.push((l10n.tr("office-events"), stripe::EVENTS.join(", ")));
    }
    if settings.account.secret_key.contains("_test_") {
        account.facts.push((l10n.tr("office-mode"), l10n.tr("office-mode-test")));
    }
    account.forms.push(account_form(l10n, &settings.account));
    render(page, SETTINGS, PageLayout { flash, sections: vec![site, account], ..PageLayout::default() })
}

pub(super) async fn page(page: OwnerPage, query: Query<Lenient<DoneQuery>>) -> HttpResult {
    let active = page.settings.fresh().await.map_err(HttpError::internal)?;
    show(&page, &active.settings, done(&page.l10n, &query.done))
}

#[derive(Deserialize)]
pub(super) struct ShopSettingsForm {
    #[serde(rename = "do")]
    action: ShopSettingsAction,
    public_url: String,
    terms_url: String,
    contact: String,
    /// It is the address of the payment provider.
    address: String,
    secret_key: String,
    webhook_secret: String,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum ShopSettingsAction {
    Site,
    Account,
    Try,
    Forget,
    #[serde(other)]
    Unknown,
}

fn typed_site(form: &ShopSettingsForm) -> ShopSettingsEdit {
    let address = form.public_url.trim_end_matches('/');
    ShopSettingsEdit::Site {
        site_id: Uuid::now_v7().simple().to_string(),
        public_url: address.strip_suffix("/shop").unwrap_or(address).to_ascii_lowercase(),
        terms_url: form.terms_url.clone(),
        contact: form.contact.clone(),
    }
}

/// An empty field keeps its secret, but a stored secret is never used with another server.
fn typed_account(form: &ShopSettingsForm, stored: &ProviderAccount) -> ShopSettingsEdit {
    let address = form.address.trim_end_matches('/');
    let secret = |typed: &str, kept: &str| match typed {
        "" if address == stored.address => kept.to_owned(),
        typed => typed.to_owned(),
    };
    ShopSettingsEdit::Account(ProviderAccount {
        provider: "stripe".to_owned(),
        secret_key: secret(&form.secret_key, &stored.secret_key),
        webhook_secret: secret(&form.webhook_secret, &stored.webhook_secret),
        address: address.to_owned(),
    })
}

async fn try_key(l10n: &Localizer, active: &ActiveShopSettings) -> Result<(), HttpError> {
    let provider = active.provider.as_ref().ok_or_else(|| HttpError::against_rules(l10n.tr("office-try-early")))?;
    provider.check().await.map_err(|error| {
        let reason = error.to_string().replace(&active.settings.account.secret_key, db::changes::HIDDEN);
        HttpError::against_rules(l10n.tr_with("office-try-failed", [("reason", reason.into())]))
    })
}

pub(super) async fn act(page: OwnerPage, FormBody(form): FormBody<Lenient<ShopSettingsForm>>) -> HttpResult {
    let l10n = &page.l10n;
    let active = page.settings.fresh().await.map_err(HttpError::internal)?;
    let settings = &active.settings;
    let action = form.action;
    let edit = match action {
        ShopSettingsAction::Site => typed_site(&form),
        ShopSettingsAction::Account | ShopSettingsAction::Try => typed_account(&form, &settings.account),
        ShopSettingsAction::Forget => ShopSettingsEdit::Account(ProviderAccount::default()),
        ShopSettingsAction::Unknown => return Err(HttpError::bad_request(l10n.tr("office-no-action"))),
    };
    let current = if action == ShopSettingsAction::Site {
        site_form(l10n, settings)
    } else {
        account_form(l10n, &settings.account)
    };
    if let Some(flash) = current.stale(l10n, &form.pairs) {
        return show(&page, settings, flash);
    }
    if let Err(invalid) = edit.check() {
        return show(&page, settings, Flash::refused(field_refusal(l10n, &invalid), form.pairs));
    }
    page.settings.save(&page.principal.name, &edit).await.map_err(HttpError::internal)?;
    if action != ShopSettingsAction::Try {
        return Ok(redirect(&format!("{SETTINGS}?done=saved")));
    }

    let saved = page.settings.current().await.map_err(HttpError::internal)?;
    match try_key(l10n, &saved).await {
        Ok(()) => Ok(redirect(&format!("{SETTINGS}?done=tried"))),
        Err(refusal) => show(&page, &saved.settings, Flash::refused(refusal, FormData::new())),
    }
}
