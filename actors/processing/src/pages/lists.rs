//! Pages of open holds, alerts and campaign budgets.

use web::forms::{Filled, Form, Kind, button, text};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::{ChangeAccounts, Right, ViewAccounts};
use web::sheet::{Section, Sheet, Told, seen_at};
use web::texts::Words;

use super::refused::Reason;
use super::{
    Accounts, Answer, Query, ask, customer_path, draw, field, file, given, list, look, told, typed_amount, words_of,
};
use crate::desk::tables::{self, Names};
use crate::desk::words::{amount, decimal};
use crate::machine::root::looks::BudgetNow;
use crate::statement;

pub(super) const HOLDS: &str = "/accounts/holds";
pub(super) const ALERTS: &str = "/accounts/alerts";
pub(super) const BUDGETS: &str = "/accounts/budgets";
/// Most holds or alerts in a file.
const LISTED_MAX: usize = 10_000;

pub(super) async fn holds(page: Page<ViewAccounts, Accounts>, query: actix_web::web::Query<Query>) -> Answer {
    let (mut holds, wall_ms) = look(&page, |root, now| (root.open_holds(LISTED_MAX, now), now.wall_ms)).await?;
    let words = &page.words;
    let store = page.root.store().map_err(|error| Refusal::busy(error.said(words)))?;
    let ids: Vec<_> = holds.iter().map(|hold| hold.id).collect();
    let made = statement::posted_at(store.as_ref(), &ids).await;
    let made = made.map_err(|error| Refusal::failed(error.to_string()))?;
    // The oldest first; one that is older than the blocks that were searched comes before them all.
    holds.sort_by_key(|hold| made.iter().find(|(id, _)| *id == hold.id).map(|(_, at_ms)| *at_ms));
    let table = tables::holds(&words_of(words, &query.format), &holds, &made, wall_ms, &page.clock);
    if let Some(file) = file("holds", &query.format, &table) {
        return file;
    }
    let link = |row: usize| holds.get(row).map(|hold| customer_path(hold.account.owner()));
    let section = Section::new(words.say("holds-list")).note(words.say("holds-note"));
    let sections = vec![section.table(words, &table, &words.say("holds-none"), link).files(HOLDS)];
    draw(&page, &words.say("holds-title"), Sheet { tab: HOLDS, sections, ..Sheet::default() })
}

pub(super) async fn alerts(page: Page<ViewAccounts, Accounts>, query: actix_web::web::Query<Query>) -> Answer {
    let (alerts, names) = look(&page, |root, _| (root.last_alerts(LISTED_MAX), Names::of(root))).await?;
    let words = &page.words;
    let names = super::names_for(&page, &query.format, names);
    let table = tables::alerts(&words_of(words, &query.format), &alerts, &names, &page.clock);
    if let Some(file) = file("alerts", &query.format, &table) {
        return file;
    }
    let sections = vec![list(words, "alerts-list", &table, "alerts-none").files(ALERTS)];
    draw(&page, &words.say("alerts-title"), Sheet { tab: ALERTS, sections, ..Sheet::default() })
}

pub(super) async fn budgets(page: Page<ViewAccounts, Accounts>, query: actix_web::web::Query<Query>) -> Answer {
    budgets_shown(&page, &query, told(&page.words, &query.done)).await
}

async fn budgets_shown<R>(page: &Page<R, Accounts>, query: &Query, told: Told) -> Answer {
    let words = &page.words;
    let budgets = look(page, |root, _| root.budgets_now()).await?;
    let table = tables::budgets(&words_of(words, &query.format), &budgets);
    if let Some(file) = file("budgets", &query.format, &table) {
        return file;
    }
    let mut section =
        list(words, "budgets-list", &table, "budgets-none").note(words.say("budgets-note")).files(BUDGETS);
    if page.may(Right::ChangeAccounts) {
        section.forms.push(budget_form(words, &budgets));
    }
    let sheet = Sheet { told, tab: BUDGETS, sections: vec![section], ..Sheet::default() };
    draw(page, &words.say("budgets-title"), sheet)
}

/// Parse the programme, campaign and budget. The error is a translated message.
fn budget_of(words: &Words, sent: &Filled) -> Result<(u32, u32, Option<i64>), String> {
    let number = |name: &str, key: &str| {
        let given = text(sent, name);
        given.parse::<u32>().map_err(|_| words.with(key, [("given", given.into())]))
    };
    let most = given(sent, "budget").map(|_| amount(&typed_amount(sent, "budget")));
    let most = most.transpose().map_err(|error| error.said(words))?;
    Ok((number("asset", "refused-programme-number")?, number("campaign", "refused-campaign-number")?, most))
}

pub(super) async fn set_budget(page: Page<ChangeAccounts, Accounts>, sent: web::body::Form<Filled>) -> Answer {
    let (words, wanted) = (page.words, sent.clone());
    let saved = ask(&page, Vec::new(), move |root, now| {
        let (asset, campaign, most) = budget_of(&words, &wanted).map_err(Refusal::against_rules)?;
        let stale = budget_form(&words, &root.budgets_now()).stale(&words, &wanted);
        if stale.is_none() {
            root.mark_time(now);
            root.set_budget(asset, campaign, most);
        }
        Ok(stale)
    });
    let told = match saved.await.flatten() {
        Ok(None) => {
            super::log::write(&page, "budgets", &serde_json::Value::Null, &super::log::form(&sent), None).await;
            return Ok(seen_at(&format!("{BUDGETS}?done=saved")));
        }
        Ok(Some(stale)) => stale,
        Err(refusal) => Told::refused(refusal, sent.into_inner()),
    };
    budgets_shown(&page, &Query::default(), told).await
}

fn budget_form(words: &Words, budgets: &[BudgetNow]) -> Form {
    let form = Form::post(words.say("budget-set"), BUDGETS, vec![button("set", words.say("save"))]).fields(vec![
        field(words, "campaign", "column-campaign", Kind::Whole),
        field(words, "asset", "field-programme", Kind::Whole).with("1"),
        field(words, "budget", "field-budget", Kind::Amount).optional(),
    ]);
    budgets.iter().fold(form.guarded(), |form, now| {
        let label = format!("{} {}", words.say("column-campaign"), now.campaign);
        form.watching(format!("{}.{}", now.asset, now.campaign), label, now.budget.map(decimal).unwrap_or_default())
    })
}
