//! Tokens of machines: issued with a role, stores, scopes and an expiry, shown once, and revoked.

use migrations::{rows, run};
use runtime::clock::Clock;
use serde_json::{Value, json};
use web::body::Form as Sent;
use web::doors::{hash_of, random_token};
use web::forms::{ACTION, Field, Filled, Form, Kind, button, choice, text};
use web::refusal::Refusal;
use web::rights::Right;
use web::sheet::{Section, Told};
use web::table::{Cell, TableOf};

use super::grants::{self, Grant, role_name};
use super::{Admin, Answer, TOKENS, draw};
use crate::people::log;

const DAYS: [i64; 4] = [365, 30, 90, 1_825];
const TOKENS_MAX: usize = 2_000;

struct Token {
    name: String,
    grant: Grant,
    issued_by: String,
    expires_ms: i64,
}

async fn all(page: &Admin) -> Result<Vec<Token>, Refusal> {
    let select = "SELECT name, role, stores, rights, issued_by, expires_ms FROM api_token ORDER BY name";
    let token = |(name, role, stores, rights, issued_by, expires_ms): (_, String, String, String, _, _)| {
        let rights = rights.split(',').map(str::to_owned).collect();
        let grant = Grant { role: role.parse().ok()?, stores: serde_json::from_str(&stores).ok()?, rights };
        Some(Token { name, grant, issued_by, expires_ms })
    };
    Ok(rows(&page.database.reader, select, []).await.map_err(Refusal::failed)?.into_iter().filter_map(token).collect())
}

async fn shown(page: &Admin, told: Told) -> Answer {
    let (words, mut tokens, clock) = (&page.words, all(page).await?, &page.clock);
    tokens.retain(|token| token.grant.is_within(&page.visitor));
    let tone = |token: &Token| if token.expires_ms < Clock::system().now_ms() { "bad" } else { "" };
    let table = TableOf::new(words.say("tab-tokens"), &tokens)
        .text(words.say("field-name"), |it| it.name.clone())
        .text(words.say("field-role"), |it| role_name(words, it.grant.role))
        .text(words.say("field-stores"), |it| it.grant.stores_text(words, &page.site.directory()))
        .text(words.say("field-rights"), |it| it.grant.rights_text(words))
        .text(words.say("token-issued-by"), |it| it.issued_by.clone())
        .text(words.say("token-expires"), |it| Cell::text(words.time(it.expires_ms, clock)).tone(tone(it)));
    let mut list = Section::of(table.or(words.say("nothing"))).note(words.say("tokens-note"));
    let days = DAYS.map(|days| choice(days.to_string(), words.with("ago-days", [("n", days.into())])));
    let own = vec![
        Field::new("name", words.say("field-name"), Kind::Text).heading(words.say("token-new")),
        Field::new("days", words.say("token-lasts"), Kind::Choice(days.into())),
    ];
    let issue = Form::post(words.say("token-issue"), TOKENS, vec![button("issue", words.say("token-issue"))]);
    list.forms.push(issue.fields([own, grants::fields(page, None)].concat()));
    if !tokens.is_empty() {
        let which = Field::new(
            "name",
            words.say("field-name"),
            Kind::Choice(tokens.iter().map(|it| choice(&it.name, &it.name)).collect()),
        );
        let revoke = button("revoke", words.say("token-revoke")).asks(words.say("token-revoke-sure"));
        list.forms.push(Form::post(words.say("token-revoke"), TOKENS, vec![revoke]).fields(vec![which]));
    }
    draw(page, &words.say("tab-tokens"), TOKENS, told, vec![list])
}

pub(super) async fn page(page: Admin) -> Answer {
    shown(&page, Told::default()).await
}

/// The sentence that says what was done.
async fn changed(page: &Admin, sent: &Filled) -> Result<String, Refusal> {
    let (who, name, tokens) = (&page.visitor.name, grants::name(&page.words, sent)?, all(page).await?);
    let known = tokens.iter().find(|token| token.name == name);
    let (statement, values, records, done) = if text(sent, ACTION) == "revoke" {
        let grant = &known.ok_or_else(Refusal::no_such_page)?.grant;
        grant.require_within(&page.visitor)?;
        ("DELETE FROM api_token WHERE name = $1", vec![name.into()], [json!(grant), Value::Null], page.say("done"))
    } else if known.is_some() || tokens.len() >= TOKENS_MAX {
        return Err(Refusal::conflict(page.say(if known.is_some() { "name-taken" } else { "tokens-limit" })));
    } else {
        let (mut grant, token) = (Grant::read(page, sent)?, format!("os_{}", random_token()));
        // A token that could issue tokens would never expire.
        let rights = grant.rights().filter(|right| ![Right::ManageUsers, Right::KeepOwnAccount].contains(right));
        grant.rights = rights.map(|right| right.id().to_owned()).collect();
        if grant.rights.is_empty() {
            return Err(Refusal::against_rules(page.say("no-right-of-role")));
        }
        let days = text(sent, "days").parse().ok().filter(|days| DAYS.contains(days)).unwrap_or(DAYS[0]);
        let values = vec![
            name.into(),
            hash_of(&token).to_vec().into(),
            grant.role.as_str().into(),
            json!(grant.stores).to_string().into(),
            grant.rights.join(",").into(),
            who.into(),
            (Clock::system().now_ms() + days * 86_400_000).into(),
        ];
        let done = page.words.with("token-is", [("token", token.into())]);
        ("INSERT INTO api_token VALUES ($1, $2, $3, $4, $5, $6, $7)", values, [Value::Null, json!(grant)], done)
    };
    let stored = async {
        let transaction = page.database.begin().await?;
        let redo = crate::recovery::of_token(&transaction, name).await?;
        run(&transaction, statement, values).await?;
        log(&transaction, who, "tokens", name, records, redo).await?;
        transaction.commit().await
    };
    stored.await.map(|()| done).map_err(Refusal::failed)
}

pub(super) async fn change(page: Admin, Sent(sent): Sent<Filled>) -> Answer {
    let told = changed(&page, &sent)
        .await
        .map_or_else(|refusal| Told::refused(refusal, sent.clone()), |done| Told::done(Some(done)));
    shown(&page, told).await
}
