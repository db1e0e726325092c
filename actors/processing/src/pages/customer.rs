//! One customer: cards, wallets with all their parts, what stores may still spend, merges, and a wallet's statement.

use domain::ledger::AccountId;
use domain::loyalty::TierNow;
use domain::money::Money;
use domain::tender::Wallet;
use serde::Deserialize;
use web::forms::Filled;
use web::page::Page;
use web::refusal::Refusal;
use web::rights::{ChangeAccounts, Right, ViewAccounts};
use web::sheet::{Section, Sheet, Told, seen_at};
use web::texts::Words;

use super::{
    Accounts, Answer, PATH, against, ask, by, changes, customer_path, draw, file, list, log, look, personal, statement,
    told, words_of,
};
use crate::desk::notation::Notation;
use crate::desk::tables::{self, Names, numbered};
use crate::desk::words::{BadMoment, birthday_text, moment, operation_of, wallet_of_key};
use crate::machine::customer::Customer;
use crate::machine::root::Merge;
use crate::machine::root::looks::WalletNow;
use crate::statement::Wanted;

/// Movements shown on a page.
const LINES_SHOWN: usize = 100;

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Query {
    /// As "points.1".
    wallet: String,
    pub(super) as_of: String,
    /// Include grants and returns of store rights.
    pub(super) rights: bool,
    /// Where to continue.
    pub(super) from: String,
    format: String,
    done: String,
}

pub(super) struct Seen {
    pub(super) customer: Customer,
    pub(super) wallets: Vec<WalletNow>,
    merges: Vec<(u64, Merge)>,
    names: Names,
    pub(super) notation: Notation,
}

fn missing(words: &Words) -> Refusal {
    Refusal::not_found(words.say("refused-no-customer"))
}

async fn seen<R>(page: &Page<R, Accounts>, owner: &str) -> Result<Seen, Refusal> {
    let owner: u64 = owner.parse().map_err(|_| missing(&page.words))?;
    let notation = Notation::of(&page.site.directory());
    let seen = look(page, move |root, now| {
        let customer = root.customer(owner)?.clone();
        let merges = root.merges().zip(1..).filter(|(merge, _)| merge.into == owner || merge.from == owner);
        let merges = merges.map(|(merge, number)| (number, merge.clone())).collect();
        Some(Seen {
            customer,
            wallets: root.wallets_now(owner, now.moment.day),
            merges,
            names: Names::of(root),
            notation,
        })
    });
    seen.await?.ok_or_else(|| missing(&page.words))
}

pub(super) async fn page(
    page: Page<ViewAccounts, Accounts>,
    owner: actix_web::web::Path<String>,
    query: actix_web::web::Query<Query>,
) -> Answer {
    shown(&page, &owner, &query, told(&page.words, &query.done)).await
}

/// The wallet that the query names, or the first.
fn chosen(seen: &Seen, query: &Query) -> Option<(Wallet, u32, AccountId)> {
    let named = wallet_of_key(&query.wallet);
    let now = seen.wallets.iter().find(|now| named == Some((now.wallet, now.asset))).or(seen.wallets.first())?;
    Some((now.wallet, now.asset, now.account))
}

async fn shown<R>(page: &Page<R, Accounts>, owner: &str, query: &Query, mut told: Told) -> Answer {
    let (words, seen) = (&page.words, seen(page, owner).await?);
    let path = customer_path(seen.customer.owner);
    let may_change = page.may(Right::ChangeAccounts) && !seen.customer.erased;
    let tier = (page.tier)(seen.customer.clone()).await.map_err(Refusal::failed)?;
    let mut sections = vec![facts(words, &seen, tier.as_ref())];

    let mut cards =
        list(words, "cards-title", &tables::cards(words, seen.notation, &seen.customer, may_change), "cards-none");
    let mut wallets = list(words, "wallets-title", &tables::wallets(seen.notation, &seen.wallets), "wallets-none")
        .note(words.say("wallets-note"));
    let exposed = seen.wallets.iter().map(WalletNow::at_stores).sum();
    let exposed = [("amount", words.money(Money::from_minor(exposed)).into())];
    let rights = tables::exposure(words, seen.notation, &seen.wallets, &seen.names);
    let mut exposure = list(words, "exposure-title", &rights, "leases-none").note(words.with("exposure-note", exposed));
    if may_change && seen.customer.forward.is_none() {
        cards.forms = changes::card_forms(words, &seen, &path);
        wallets.forms = changes::wallet_forms(words, &seen, &path);
        exposure.forms.push(changes::block_form(words, &seen, &path));
    }
    sections.extend([cards, wallets, exposure]);
    let lots = tables::lots(words, seen.notation, &seen.wallets, &seen.names);
    if !lots.rows.is_empty() {
        sections.push(Section::new(words.say("lots-title")).table(words, &lots, "", |_| None));
    }

    if let Some((wallet, asset, account)) = chosen(&seen, query) {
        let clock = &page.clock;
        let (typed, is_file) = (moment(&query.as_of, clock), !query.format.is_empty());
        let as_of = typed.ok();
        let bad_moment = typed.err().filter(|_| !query.as_of.is_empty());
        if let Some(bad) = bad_moment {
            let key = if bad == BadMoment::Malformed { "refused-moment" } else { "form-skipped-time" };
            let refusal = Refusal::bad_request(words.with(key, [("given", query.as_of.as_str().into())]));
            if is_file {
                return Err(refusal);
            }
            told.refusal = Some(refusal);
        }
        let lines_max = if is_file { statement::LINES_EXPORTED } else { LINES_SHOWN };
        let wanted = Wanted { wallet: account, as_of, lines_max, with_rights: query.rights };
        let read = if is_file {
            statement::read_all(words, &page.root, &query.from, &wanted).await?
        } else {
            statement::read(words, &page.root, &query.from, &wanted).await?
        };
        let made = tables::statement(&words_of(words, &query.format), &read.lines, &seen.names, clock);
        if let Some(file) = file("statement", &query.format, &made) {
            return file;
        }
        let section = statement::section(words, &seen, query, &path, (wallet, asset), &read, &made);
        // The note would give today's balance as that of the mistyped moment.
        sections.push(if bad_moment.is_some() { section.note("") } else { section });
    }
    if !seen.merges.is_empty() {
        sections.push(merges(words, &seen, &path, may_change));
    }
    sections.extend(may_change.then(|| personal::section(words, &path)));
    let title = numbered(words, "customer-title", seen.customer.owner);
    draw(page, &title, Sheet { told, tab: PATH, sections, ..Sheet::default() })
}

/// The customer's tier, until when, and how much is missing for the next one.
fn tier_text(words: &Words, now: &TierNow) -> String {
    let name = |tier: &Option<String>| tier.clone().unwrap_or_else(|| words.say("none"));
    let mut text = name(&now.current);
    if let Some(until) = now.keeps_until {
        let until = [("tier", text.into()), ("day", words.day(until).into()), ("then", name(&now.projected).into())];
        text = words.with(if now.projected == now.current { "tier-until" } else { "tier-until-then" }, until);
    }
    if let Some(next) = &now.next {
        let more = [("now", text.into()), ("missing", words.money(next.missing).into()), ("next", (&next.tier).into())];
        text = words.with("tier-next", more);
    }
    text
}

fn facts(words: &Words, seen: &Seen, tier: Option<&TierNow>) -> Section {
    let customer = &seen.customer;
    let or = |text: Option<String>, without: &str| text.unwrap_or_else(|| words.say(without));
    let named = |text: &str| Some(text.to_owned()).filter(|text| !text.is_empty());
    let home = (customer.home != 0).then(|| seen.names.name(words, customer.home));
    let tier = tier.map(|now| tier_text(words, now)).or_else(|| named(&customer.tier));
    let brought_by = customer.referred_by.map(|by| numbered(words, "customer-number", by));
    let mut section = Section::new(or(named(&customer.name), "none"));
    section.facts = vec![
        (words.say("fact-state"), tables::state_text(words, customer)),
        (words.say("fact-tier"), or(tier, "none")),
        (words.say("fact-brought-by"), or(brought_by, "brought-by-nobody")),
        (words.say("fact-birthday"), or(customer.birthday.map(birthday_text), "none")),
        (words.say("fact-home"), or(home, "home-none")),
    ];
    section.facts.extend(customer.tax_certificate.clone().map(|number| (words.say("fact-tax-certificate"), number)));
    if let Some(into) = customer.forward {
        section.links.push((numbered(words, "customer-open", into), customer_path(into)));
    }
    section
}

fn merges(words: &Words, seen: &Seen, path: &str, may_change: bool) -> Section {
    let mut section = Section::new(words.say("merges-title"));
    for (number, merge) in &seen.merges {
        let key = if merge.undone { "merge-undone" } else { "merge-done" };
        let text = words.with(key, [("from", merge.from.to_string().into()), ("into", merge.into.to_string().into())]);
        let other = if merge.from == seen.customer.owner { merge.into } else { merge.from };
        section.links.push((text, customer_path(other)));
        if may_change && !merge.undone && merge.into == seen.customer.owner {
            section.forms.push(changes::unmerge_form(words, *number, merge.from, path));
        }
    }
    section
}

pub(super) async fn change(
    page: Page<ChangeAccounts, Accounts>,
    owner: actix_web::web::Path<String>,
    sent: web::body::Form<Filled>,
) -> Answer {
    let number: u64 = owner.parse().map_err(|_| missing(&page.words))?;
    let (sent, person) = (sent.into_inner(), by(&page));
    if web::forms::text(&sent, web::forms::ACTION) == "erase" {
        return match personal::erase(&page, number).await {
            Ok(()) => Ok(seen_at(&format!("{}?done=saved", customer_path(number)))),
            Err(refusal) => shown(&page, &owner, &Query::default(), Told::refused(refusal, sent)).await,
        };
    }
    let operation = operation_of(web::forms::text(&sent, "operation"));
    let ids = operation.map(|operation| operation.line(1)).into_iter().collect();
    let (words, wanted) = (page.words, sent.clone());
    let notation = Notation::of(&page.site.directory());
    let changed = ask(&page, ids, move |root, now| {
        let customer = root.customer(number).ok_or_else(|| missing(&words))?;
        if let Some(stale) = changes::stale(&words, notation, customer, &wanted) {
            return Ok(Err(stale));
        }
        let before = log::customer(root, number, now);
        let carried =
            changes::carry(root, notation, number, &wanted, person, now).map_err(|error| against(&words, &error))?;
        Ok(Ok((carried, before, log::customer(root, number, now))))
    });
    let told = match changed.await.flatten() {
        Ok(Ok((changes::Carried { word, redo }, before, mut after))) => {
            if word == "asked" {
                after["requested"] = log::form(&sent);
            }
            log::write(&page, &number.to_string(), &before, &after, redo).await;
            return Ok(seen_at(&format!("{}?done={word}", customer_path(number))));
        }
        Ok(Err(stale)) => stale,
        Err(refusal) => Told::refused(refusal, sent),
    };
    shown(&page, &owner, &Query::default(), told).await
}
