//! One's own account: the password and the second factor. Every change asks for the current password.

use data_encoding::BASE32_NOPAD;
use web::address::escaped;
use web::body::Form as Sent;
use web::forms::{ACTION, Field, Filled, Form, Kind, button, text};
use web::page::Page;
use web::password::{self, HashingTurn, PASSWORD_CHARS_MAX, PASSWORD_CHARS_MIN};
use web::places::store_names;
use web::refusal::Refusal;
use web::rights::KeepOwnAccount;
use web::sheet::{Section, Sheet, Told, seen_at};

use super::grants::role_name;
use super::{Access, Answer, ME, qr};
use crate::people::{self, Account};
use crate::second_factor::{self, SECRET_BYTES};

type Own = Page<KeepOwnAccount, Access>;

fn secret_of(sent: &Filled) -> Option<Vec<u8>> {
    BASE32_NOPAD.decode(text(sent, "secret").as_bytes()).ok().filter(|secret| secret.len() == SECRET_BYTES)
}

async fn shown(page: &Own, told: Told) -> Answer {
    let (words, name) = (&page.words, &page.visitor.name);
    let secret = |name: &str| Field::new(name, words.say(&format!("me-{name}")), Kind::Password);
    let form =
        |act: &'static str, label: &str, fields| Form::post("", ME, vec![button(act, words.say(label))]).fields(fields);
    let mut about = Section::new(role_name(words, page.visitor.role));
    let rights: Vec<_> =
        page.visitor.role.rights().iter().filter(|it| page.may(**it)).map(|it| it.said(words)).collect();
    let stores = page
        .visitor
        .stores
        .only()
        .map_or_else(|| words.say("all-stores"), |codes| store_names(&page.site.directory(), codes));
    about.facts = vec![(words.say("field-stores"), stores), (words.say("field-rights"), rights.join(", "))];
    about.links.push((words.say("tab-interface"), web::openapi::PAGE.to_owned()));
    if page.visitor.is_from_office {
        about.note = words.say("me-office");
        return page.draw_sheet(name, "", &Sheet { told, sections: vec![about], ..Sheet::default() });
    }
    let mut password = Section::new(words.say("field-password")).note(words.say("me-password-note"));
    password.forms.push(form(
        "password",
        "me-change-password",
        vec![secret("current"), secret("new"), secret("again")],
    ));

    let (mut factor, code) =
        (Section::new(words.say("field-second-factor")), Field::new("code", words.say("sign-in-code"), Kind::Text));
    let mut recovery = None;
    if second_factor::users(&page.database).await.map_err(Refusal::failed)?.contains(name) {
        factor.note = words.say("me-factor-on");
        let left = second_factor::recovery_hashes(&page.database.reader, name).await.map_err(Refusal::failed)?.len();
        let mut codes =
            Section::new(words.say("field-recovery-codes")).note(words.with("me-codes-left", [("count", left.into())]));
        codes.forms.push(form("recovery_codes", "me-make-codes", vec![secret("current")]));
        recovery = Some(codes);
        factor.forms.push(form("factor_off", "me-turn-off", vec![code, secret("current")]));
    } else {
        // After a mistyped code the app keeps the key that it has scanned.
        let key = BASE32_NOPAD
            .encode(&secret_of(&told.filled).unwrap_or_else(|| rand::random::<[u8; SECRET_BYTES]>().into()));
        let issuer = escaped(&format!("OpenStore {}", page.site.name));
        let address = format!("otpauth://totp/{issuer}:{}?secret={key}&issuer={issuer}", escaped(name));
        factor.note = words.say("me-factor-off");
        factor.html = qr::picture(words.say("me-qr"), &address).unwrap_or_default();
        factor.facts.push((words.say("me-key"), key.clone()));
        factor.forms.push(form("factor_on", "me-turn-on", vec![code, secret("current")]).hidden("secret", key));
    }
    let sections = if page.visitor.must_visit.is_some() {
        factor.note = format!("{} {}", words.say("me-factor-required"), factor.note);
        vec![factor]
    } else {
        [about, password, factor].into_iter().chain(recovery).collect()
    };
    page.draw_sheet(name, "", &Sheet { told, sections, ..Sheet::default() })
}

pub(super) async fn page(page: Own) -> Answer {
    shown(&page, Told::default()).await
}

/// Returns the recovery codes, if it has made new ones.
async fn changed(page: &Own, sent: &Filled) -> Result<Vec<String>, Refusal> {
    if page.visitor.is_from_office {
        return Err(Refusal::against_rules(page.say("me-office")));
    }
    let name = &page.visitor.name;
    page.throttle.attempt(&[name]).map_err(Refusal::from)?;
    // Passwords may begin or end with a space.
    let typed =
        |field: &str| sent.iter().find(|(name, _)| name == field).map(|(_, text)| text.clone()).unwrap_or_default();
    let wrong = |key: &str| Refusal::against_rules(page.say(key));
    let account = people::find(&page.database.reader, name).await.map_err(Refusal::failed)?;
    let (current, stored) = (typed("current"), account.as_ref().map(|account| account.password_hash.clone()));
    let is_right = HashingTurn::wait().await?.run(move || password::is_right(&current, stored.as_deref())).await?;
    let account = account.filter(|_| is_right).ok_or_else(|| wrong("me-wrong-password"))?;
    let has_factor = second_factor::users(&page.database).await.map_err(Refusal::failed)?.contains(name);
    let mut codes = Vec::new();
    let stored = match text(sent, ACTION) {
        "recovery_codes" if has_factor => {
            second_factor::make_recovery_codes(&page.database, name).await.map(|made| codes = made)
        }
        "factor_on" if !has_factor => {
            let proved = secret_of(sent)
                .and_then(|secret| second_factor::step_of(&secret, text(sent, "code")).map(|step| (secret, step)));
            people::set_second_factor(&page.database, name, name, Some(proved.ok_or_else(|| wrong("me-wrong-code"))?))
                .await
        }
        "factor_off"
            if second_factor::passes(&page.database, name, text(sent, "code")).await.map_err(Refusal::failed)? =>
        {
            people::set_second_factor(&page.database, name, name, None).await
        }
        "password" => {
            page.throttle.forgive(&[name]);
            let (new, again) = (typed("new"), typed("again"));
            let hash =
                HashingTurn::wait().await?.run(move || password::hash(&new).ok().filter(|_| new == again)).await?;
            let lengths = [("min", PASSWORD_CHARS_MIN.into()), ("max", PASSWORD_CHARS_MAX.into())];
            let password_hash =
                hash.ok_or_else(|| Refusal::against_rules(page.words.with("me-bad-password", lengths)))?;
            people::put(&page.database, name, name, Some(Account { password_hash, ..account })).await
        }
        _ => return Err(wrong("me-wrong-code")),
    };
    page.throttle.forgive(&[name]);
    stored.map(|()| codes).map_err(Refusal::failed)
}

pub(super) async fn change(page: Own, Sent(sent): Sent<Filled>) -> Answer {
    match changed(&page, &sent).await {
        Ok(codes) if codes.is_empty() => Ok(seen_at(ME)),
        Ok(codes) => {
            let mut section = Section::new(page.say("field-recovery-codes")).note(page.say("me-codes-made"));
            section.facts = (1..).map(|nth: u32| nth.to_string()).zip(codes).collect();
            section.links.push((page.say("me-codes-kept"), ME.to_owned()));
            page.draw_sheet(&page.visitor.name, "", &Sheet { sections: vec![section], ..Sheet::default() })
        }
        Err(refusal) => shown(&page, Told::refused(refusal, sent)).await,
    }
}
