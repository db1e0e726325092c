//! One's own account: the password and the second factor. Every change asks for the current password.

use data_encoding::BASE32_NOPAD;
use web::address::escaped;
use web::body::FormBody;
use web::forms::{ACTION, Field, FieldKind, Form, FormData, button, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::password::{self, HashingTurn, PASSWORD_CHARS_MAX, PASSWORD_CHARS_MIN};
use web::places::store_names;
use web::rights::KeepOwnAccount;

use super::grants::role_name;
use super::{AccessState, ME, qr};
use crate::people::{self, Account};
use crate::second_factor::{self, FactorSecret, SECRET_BYTES};

type OwnAccountPage = Page<KeepOwnAccount, AccessState>;

/// It is not read with `Lenient`, which trims, because passwords may begin or end with a space.
struct OwnAccountForm<'a> {
    action: &'a str,
    current_password: String,
    new_password: String,
    repeated_password: String,
    code: &'a str,
    secret: Option<Vec<u8>>,
}

impl OwnAccountForm<'_> {
    fn read(sent: &FormData) -> OwnAccountForm<'_> {
        let untrimmed =
            |field: &str| sent.iter().find(|(name, _)| name == field).map(|(_, text)| text.clone()).unwrap_or_default();
        OwnAccountForm {
            action: text(sent, ACTION),
            current_password: untrimmed("current"),
            new_password: untrimmed("new"),
            repeated_password: untrimmed("again"),
            code: text(sent, "code"),
            secret: secret_of(sent),
        }
    }
}

fn secret_of(sent: &FormData) -> Option<Vec<u8>> {
    BASE32_NOPAD.decode(text(sent, "secret").as_bytes()).ok().filter(|secret| secret.len() == SECRET_BYTES)
}

async fn render_account(page: &OwnAccountPage, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let name = &page.principal.name;
    let secret = |name: &str| Field::new(name, l10n.tr(&format!("me-{name}")), FieldKind::Password);
    let form =
        |act: &'static str, label: &str, fields| Form::post("", ME, vec![button(act, l10n.tr(label))]).fields(fields);
    let mut about = Section::new(role_name(l10n, page.principal.role));
    let held = page.site.rights.of_role(page.principal.role).filter(|right| page.may(*right));
    let rights: Vec<_> = held.map(|right| right.label(l10n)).collect();
    let stores = page
        .principal
        .stores
        .only()
        .map_or_else(|| l10n.tr("all-stores"), |codes| store_names(&page.site.directory(), codes));
    about.facts = vec![(l10n.tr("field-stores"), stores), (l10n.tr("field-rights"), rights.join(", "))];
    about.links.push((l10n.tr("tab-interface"), web::openapi::PAGE.to_owned()));
    if page.principal.is_from_office {
        about.note = l10n.tr("me-office");
        return page.render_sheet(name, "", &PageLayout { flash, sections: vec![about], ..PageLayout::default() });
    }
    let mut password = Section::new(l10n.tr("field-password")).note(l10n.tr("me-password-note"));
    password.forms.push(form(
        "password",
        "me-change-password",
        vec![secret("current"), secret("new"), secret("again")],
    ));

    let mut factor = Section::new(l10n.tr("field-second-factor"));
    let code = Field::new("code", l10n.tr("sign-in-code"), FieldKind::Text);
    let mut recovery = None;
    if second_factor::users(&page.database).await.map_err(HttpError::internal)?.contains(name) {
        factor.note = l10n.tr("me-factor-on");
        let left =
            second_factor::recovery_hashes(&page.database.reader, name).await.map_err(HttpError::internal)?.len();
        let mut codes =
            Section::new(l10n.tr("field-recovery-codes")).note(l10n.tr_with("me-codes-left", [("count", left.into())]));
        codes.forms.push(form("recovery_codes", "me-make-codes", vec![secret("current")]));
        recovery = Some(codes);
        factor.forms.push(form("factor_off", "me-turn-off", vec![code, secret("current")]));
    } else {
        // After a mistyped code the app keeps the key that it has scanned.
        let key = BASE32_NOPAD
            .encode(&secret_of(&flash.form_data).unwrap_or_else(|| rand::random::<[u8; SECRET_BYTES]>().into()));
        let issuer = escaped(&format!("OpenStore {}", page.site.name));
        let address = format!("otpauth://totp/{issuer}:{}?secret={key}&issuer={issuer}", escaped(name));
        factor.note = l10n.tr("me-factor-off");
        factor.html = qr::picture(l10n.tr("me-qr"), &address).unwrap_or_default();
        factor.facts.push((l10n.tr("me-key"), key.clone()));
        factor.forms.push(form("factor_on", "me-turn-on", vec![code, secret("current")]).hidden("secret", key));
    }
    let sections = if page.principal.must_visit.is_some() {
        factor.note = format!("{} {}", l10n.tr("me-factor-required"), factor.note);
        vec![factor]
    } else {
        [about, password, factor].into_iter().chain(recovery).collect()
    };
    page.render_sheet(name, "", &PageLayout { flash, sections, ..PageLayout::default() })
}

pub(super) async fn page(page: OwnAccountPage) -> HttpResult {
    render_account(&page, Flash::default()).await
}

/// Returns the recovery codes, if it has made new ones.
async fn apply_action(page: &OwnAccountPage, form: OwnAccountForm<'_>) -> Result<Vec<String>, HttpError> {
    if page.principal.is_from_office {
        return Err(HttpError::against_rules(page.tr("me-office")));
    }
    let name = &page.principal.name;
    page.throttle.attempt(&[name]).map_err(HttpError::from)?;
    let wrong = |key: &str| HttpError::against_rules(page.tr(key));
    let account = people::find(&page.database.reader, name).await.map_err(HttpError::internal)?;
    let current = form.current_password;
    let stored = account.as_ref().map(|account| account.password_hash.clone());
    let is_right = HashingTurn::wait().await?.run(move || password::is_right(&current, stored.as_deref())).await?;
    let account = account.filter(|_| is_right).ok_or_else(|| wrong("me-wrong-password"))?;
    let has_factor = second_factor::users(&page.database).await.map_err(HttpError::internal)?.contains(name);
    let mut codes = Vec::new();
    let stored = match form.action {
        "recovery_codes" if has_factor => {
            second_factor::make_recovery_codes(&page.database, name).await.map(|made| codes = made)
        }
        "factor_on" if !has_factor => {
            let proved = form.secret.and_then(|secret| {
                let last_step = second_factor::step_of(&secret, form.code)?;
                Some(FactorSecret { secret, last_step })
            });
            people::set_second_factor(&page.database, name, name, Some(proved.ok_or_else(|| wrong("me-wrong-code"))?))
                .await
        }
        "factor_off"
            if second_factor::passes(&page.database, name, form.code).await.map_err(HttpError::internal)? =>
        {
            people::set_second_factor(&page.database, name, name, None).await
        }
        "password" => {
            page.throttle.forgive(&[name]);
            let new = form.new_password;
            let again = form.repeated_password;
            let hash =
                HashingTurn::wait().await?.run(move || password::hash(&new).ok().filter(|_| new == again)).await?;
            let lengths = [("min", PASSWORD_CHARS_MIN.into()), ("max", PASSWORD_CHARS_MAX.into())];
            let password_hash =
                hash.ok_or_else(|| HttpError::against_rules(page.l10n.tr_with("me-bad-password", lengths)))?;
            people::put(&page.database, name, name, Some(Account { password_hash, ..account })).await
        }
        _ => return Err(wrong("me-wrong-code")),
    };
    page.throttle.forgive(&[name]);
    stored.map(|()| codes).map_err(HttpError::internal)
}

pub(super) async fn change(page: OwnAccountPage, FormBody(sent): FormBody<FormData>) -> HttpResult {
    match apply_action(&page, OwnAccountForm::read(&sent)).await {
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
        Err(refusal) => render_account(&page, Flash::refused(refusal, sent)).await,
    }
}
