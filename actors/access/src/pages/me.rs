//! One's own account: the password and the second factor. Every change asks for the current password.

use data_encoding::BASE32_NOPAD;
use serde::Deserialize;
use web::address::escaped;
use web::body::FormBody;
use web::forms::lenient::{self, Lenient, Untrimmed};
use web::forms::{Field, FieldKind, Form, FormData, button};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::password::{self, HashingTurn, PASSWORD_CHARS_MAX, PASSWORD_CHARS_MIN};
use web::places::store_names;
use web::rights::KeepOwnAccount;

use super::grants::role_name;
use super::{AccessState, ME};
use crate::people::{self, Account};
use crate::second_factor::{self, FactorSecret, SECRET_BYTES};
use crate::sso::users::is_sso_name;
use crate::{account_changes, factor_codes};

type OwnAccountPage = Page<KeepOwnAccount, AccessState>;

#[derive(Deserialize)]
pub(super) struct OwnAccountForm {
    #[serde(rename = "do")]
    action: OwnAccountAction,
    current: Untrimmed,
    new: Untrimmed,
    again: Untrimmed,
    code: String,
    /// It is the key of a new second factor, in Base32.
    secret: String,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum OwnAccountAction {
    RecoveryCodes,
    FactorOn,
    FactorOff,
    Password,
    #[serde(other)]
    Unknown,
}

impl OwnAccountForm {
    fn secret(&self) -> Option<Vec<u8>> {
        BASE32_NOPAD.decode(self.secret.as_bytes()).ok().filter(|secret| secret.len() == SECRET_BYTES)
    }
}

fn password_field(page: &OwnAccountPage, name: &str) -> Field {
    Field::new(name, page.tr(&format!("me-{name}")), FieldKind::Password)
}

fn action_form(page: &OwnAccountPage, action: &'static str, label: &str, fields: Vec<Field>) -> Form {
    Form::post("", ME, vec![button(action, page.tr(label))]).fields(fields)
}

fn factor_form(page: &OwnAccountPage, action: &'static str, label: &str) -> Form {
    let code = Field::new("code", page.tr("sign-in-code"), FieldKind::Text);
    action_form(page, action, label, vec![code, password_field(page, "current")])
}

fn role_section(page: &OwnAccountPage) -> Section {
    let l10n = &page.l10n;
    let rights = page.site.rights.of_role(page.principal.role).filter(|right| page.may(*right));
    let rights: Vec<_> = rights.map(|right| right.label(l10n)).collect();
    let stores = match page.principal.stores.only() {
        Some(codes) => store_names(&page.site.directory(), codes),
        None => l10n.tr("all-stores"),
    };

    let mut section = Section::new(role_name(l10n, page.principal.role));
    section.facts = vec![(l10n.tr("field-stores"), stores), (l10n.tr("field-rights"), rights.join(", "))];
    section.links.push((l10n.tr("interface-link"), web::openapi::PAGE.to_owned()));
    section
}

fn password_section(page: &OwnAccountPage) -> Section {
    let fields = ["current", "new", "again"].map(|name| password_field(page, name));
    let mut section = Section::new(page.tr("field-password")).note(page.tr("me-password-note"));
    section.forms.push(action_form(page, "password", "me-change-password", fields.into()));
    section
}

fn active_factor_section(page: &OwnAccountPage) -> Section {
    let mut section = Section::new(page.tr("field-second-factor")).note(page.tr("me-factor-on"));
    section.forms.push(factor_form(page, "factor_off", "me-turn-off"));
    section
}

fn factor_setup_section(page: &OwnAccountPage, refused_form: &FormData) -> Section {
    // After a mistyped code the app keeps the key that it has scanned.
    let refused: OwnAccountForm = lenient::read(refused_form);
    let secret = refused.secret().unwrap_or_else(|| rand::random::<[u8; SECRET_BYTES]>().into());
    let key = BASE32_NOPAD.encode(&secret);
    let issuer = escaped(&format!("OpenStore {}", page.site.name));
    let address = format!("otpauth://totp/{issuer}:{}?secret={key}&issuer={issuer}", escaped(&page.principal.name));

    let mut section = Section::new(page.tr("field-second-factor")).note(page.tr("me-factor-off"));
    section.html = web::qr::picture(page.tr("me-qr"), &address).unwrap_or_default();
    section.facts.push((page.tr("me-key"), key.clone()));
    section.forms.push(factor_form(page, "factor_on", "me-turn-on").hidden("secret", key));
    section
}

async fn recovery_section(page: &OwnAccountPage) -> Result<Section, HttpError> {
    let name = &page.principal.name;
    let hashes = second_factor::recovery_hashes(&page.database.reader, name).await.map_err(HttpError::internal)?;
    let note = page.l10n.tr_with("me-codes-left", [("count", hashes.len().into())]);
    let mut section = Section::new(page.tr("field-recovery-codes")).note(note);
    section.forms.push(action_form(page, "recovery_codes", "me-make-codes", vec![password_field(page, "current")]));
    Ok(section)
}

/// Says where the visitor changes their password, if that is not here.
fn kept_elsewhere(page: &OwnAccountPage) -> Option<String> {
    if is_sso_name(&page.principal.name) {
        return Some(page.tr("me-sso"));
    }
    page.principal.is_from_office.then(|| page.tr("me-office"))
}

async fn render_account(page: &OwnAccountPage, flash: Flash) -> HttpResult {
    let name = &page.principal.name;
    if let Some(note) = kept_elsewhere(page) {
        let sections = vec![role_section(page).note(note)];
        return page.render_sheet(name, "", &PageLayout { flash, sections, ..PageLayout::default() });
    }

    let has_factor = second_factor::users(&page.database).await.map_err(HttpError::internal)?.contains(name);
    let recovery = if has_factor { Some(recovery_section(page).await?) } else { None };
    let mut factor =
        if has_factor { active_factor_section(page) } else { factor_setup_section(page, &flash.form_data) };
    let sections = if page.principal.must_visit.is_some() {
        factor.note = format!("{} {}", page.tr("me-factor-required"), factor.note);
        vec![factor]
    } else {
        [role_section(page), password_section(page), factor].into_iter().chain(recovery).collect()
    };
    page.render_sheet(name, "", &PageLayout { flash, sections, ..PageLayout::default() })
}

pub(super) async fn page(page: OwnAccountPage) -> HttpResult {
    render_account(&page, Flash::default()).await
}

/// Returns the visitor's account if `typed` is its password.
async fn verify_password(page: &OwnAccountPage, typed: String) -> Result<Account, HttpError> {
    let account = people::find(&page.database.reader, &page.principal.name).await.map_err(HttpError::internal)?;
    let hash = account.as_ref().map(|account| account.password_hash.clone());
    let is_right = HashingTurn::wait().await?.run(move || password::is_right(&typed, hash.as_deref())).await?;
    match account {
        Some(account) if is_right => Ok(account),
        _ => Err(HttpError::about_field("current", &page.tr("me-wrong-password"))),
    }
}

async fn hash_new_password(page: &OwnAccountPage, new: String, repeated: String) -> Result<String, HttpError> {
    let is_confirmed = new == repeated;
    match HashingTurn::wait().await?.run(move || password::hash(&new)).await? {
        Ok(hash) if is_confirmed => Ok(hash),
        _ => {
            let lengths = [("min", PASSWORD_CHARS_MIN.into()), ("max", PASSWORD_CHARS_MAX.into())];
            Err(HttpError::about_field("new", &page.l10n.tr_with("me-bad-password", lengths)))
        }
    }
}

/// Returns the recovery codes, if it has made new ones.
async fn apply_action(page: &OwnAccountPage, form: &OwnAccountForm) -> Result<Vec<String>, HttpError> {
    if let Some(note) = kept_elsewhere(page) {
        return Err(HttpError::against_rules(note));
    }
    let name = &page.principal.name;
    page.throttle.attempt(&[name]).map_err(HttpError::from)?;
    let account = verify_password(page, form.current.0.clone()).await?;
    let has_factor = second_factor::users(&page.database).await.map_err(HttpError::internal)?.contains(name);

    let wrong_code = || HttpError::about_field("code", &page.tr("me-wrong-code"));
    let mut codes = Vec::new();
    let stored = match form.action {
        OwnAccountAction::RecoveryCodes if has_factor => {
            factor_codes::make_recovery_codes(&page.database, name).await.map(|made| codes = made)
        }
        OwnAccountAction::FactorOn if !has_factor => {
            let secret = form.secret().ok_or_else(wrong_code)?;
            let last_step = second_factor::step_of(&secret, &form.code).ok_or_else(wrong_code)?;
            account_changes::set_second_factor(&page.database, name, name, Some(FactorSecret { secret, last_step }))
                .await
        }
        OwnAccountAction::FactorOff => {
            if !factor_codes::passes(&page.database, name, &form.code).await.map_err(HttpError::internal)? {
                return Err(wrong_code());
            }
            account_changes::set_second_factor(&page.database, name, name, None).await
        }
        OwnAccountAction::Password => {
            page.throttle.forgive(&[name]);
            let password_hash = hash_new_password(page, form.new.0.clone(), form.again.0.clone()).await?;
            account_changes::put(&page.database, name, name, Some(Account { password_hash, ..account })).await
        }
        _ => return Err(wrong_code()),
    };
    page.throttle.forgive(&[name]);
    stored.map(|()| codes).map_err(HttpError::internal)
}

pub(super) async fn change(page: OwnAccountPage, FormBody(form): FormBody<Lenient<OwnAccountForm>>) -> HttpResult {
    match apply_action(&page, &form).await {
        Ok(codes) if codes.is_empty() => Ok(redirect(ME)),
        Ok(codes) => {
            let mut section = Section::new(page.tr("field-recovery-codes")).note(page.tr("me-codes-made"));
            section.facts = (1..).map(|nth: u32| nth.to_string()).zip(codes).collect();
            section.links.push((page.tr("me-codes-kept"), ME.to_owned()));
            page.render_sheet(
                &page.principal.name,
                "",
                &PageLayout { sections: vec![section], ..PageLayout::default() },
            )
        }
        Err(refusal) => render_account(&page, Flash::refused(refusal, form.pairs)).await,
    }
}
