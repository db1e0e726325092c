//! One customer: cards, wallets with all their parts, what stores may still spend, merges, and a wallet's statement.

use std::time::Duration;

use actix_web::web::{Path, Query};
use domain::money::Money;
use messages::v1::business::Directory;
use serde::Deserialize;
use serde_json::Value;
use web::body::FormBody;
use web::components::{KeyFigure, PageLink, Panel, PanelRow, dotted};
use web::contributions::{PageTopic, gather};
use web::forms::lenient::Lenient;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::ViewAccounts;
use web::texts::{Localizer, humanise};

use super::changes::{CustomerAction, CustomerForm};
use super::customer_view::CustomerView;
use super::{
    AccountsState, PATH, ask, changes, contact, customer_path, file_response, flash_for, list_localizer, list_section,
    log, operator_of, personal, query_root, render, rule_refusal, statement,
};
use crate::desk::notation::Notation;
use crate::desk::tables::{self, StoreNames, numbered};
use crate::desk::words::{
    BadMoment, MONEY_ASSET, date_of, moment, operation_of, shown_birthday, wallet_of_key, wallet_word,
};
use crate::machine::customer::Customer;
use crate::machine::root::PeopleError;
use crate::machine::root::Root;
use crate::machine::root::views::WalletNow;
use crate::rights::ChangeAccounts;
use crate::rules::tiers::TierNow;
use crate::statement::StatementQuery;

/// Movements shown on a page.
const LINES_SHOWN: usize = 100;
const TWINS_SHOWN: usize = 3;
const RECALL_TRIES_MAX: u32 = 12;
const RECALL_PAUSE: Duration = Duration::from_millis(250);

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct CustomerQuery {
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

fn no_such_customer(l10n: &Localizer) -> HttpError {
    HttpError::not_found(l10n.tr("refused-no-customer"))
}

async fn load_view<R>(page: &Page<R, AccountsState>, owner: &str) -> Result<CustomerView, HttpError> {
    let owner: u64 = owner.parse().map_err(|_| no_such_customer(&page.l10n))?;
    let notation = Notation::of(&page.site.directory());
    let view = query_root(page, move |root, now| {
        let customer = root.customer(owner)?.clone();
        let merges = root.merges().zip(1..).filter(|(merge, _)| merge.into == owner || merge.from == owner);
        let merges = Vec::from_iter(merges.map(|(merge, number)| (number, merge.clone())));
        let merged = merges.iter().flat_map(|(_, merge)| [merge.from, merge.into]).filter_map(|it| root.customer(it));
        let merged_names = merged.map(|other| (other.owner, other.name.clone())).collect();
        let email = customer.contact.as_ref().map_or("", |contact| &contact.email);
        let namesakes = root.with_name(&customer.name).filter(|other| !other.shares_email_with(&customer));
        let twins = root.with_email(email).chain(namesakes).filter(|twin| twin.owner != owner);
        let twins = twins.take(TWINS_SHOWN).cloned().collect();
        Some(CustomerView {
            twins,
            customer,
            wallets: root.wallets_now(owner, now.moment.day),
            merges,
            merged_names,
            names: StoreNames::of(root),
            notation,
        })
    });
    view.await?.ok_or_else(|| no_such_customer(&page.l10n))
}

pub(super) async fn page(
    page: Page<ViewAccounts, AccountsState>,
    owner: Path<String>,
    query: Query<CustomerQuery>,
) -> HttpResult {
    draw(&page, &owner, &query, flash_for(&page.l10n, &query.done)).await
}

/// The wallet that the query names, or the first.
fn chosen_wallet<'a>(view: &'a CustomerView, query: &CustomerQuery) -> Option<&'a WalletNow> {
    let key = wallet_of_key(&query.wallet);
    view.wallets.iter().find(|wallet| key == Some((wallet.wallet, wallet.asset))).or(view.wallets.first())
}

async fn draw<R>(page: &Page<R, AccountsState>, owner: &str, query: &CustomerQuery, mut flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let view = load_view(page, owner).await?;
    let path = customer_path(view.customer.owner);
    let may_change = page.may(ChangeAccounts) && !view.customer.erased;
    let tier = (page.tier)(view.customer.clone()).await.map_err(HttpError::internal)?;
    let mut sections = Vec::new();
    add_account_sections(&mut sections, l10n, &view, &path, may_change);

    if let Some(wallet) = chosen_wallet(&view, query) {
        let clock = &page.clock;
        let typed = moment(&query.as_of, clock);
        let is_file = !query.format.is_empty();
        let as_of = typed.ok();
        let bad_moment = typed.err().filter(|_| !query.as_of.is_empty());
        if let Some(bad) = bad_moment {
            let key = if bad == BadMoment::Malformed { "refused-moment" } else { "form-skipped-time" };
            let refusal = HttpError::bad_request(l10n.tr_with(key, [("given", query.as_of.as_str().into())]));
            if is_file {
                return Err(refusal);
            }
            flash.refusal = Some(refusal);
        }

        let lines_max = if is_file { statement::LINES_EXPORTED } else { LINES_SHOWN };
        let wanted = StatementQuery { wallet: wallet.account, as_of, lines_max, with_rights: query.rights };
        let read = if is_file {
            statement::read_all(l10n, &page.root, &query.from, &wanted).await?
        } else {
            statement::read(l10n, &page.root, &query.from, &wanted).await?
        };
        let table = tables::statement(&list_localizer(l10n, &query.format), &read.lines, &view.names, clock);
        if let Some(file) = file_response("statement", &query.format, &table) {
            return file;
        }
        let table = if query.rights { table } else { table.without(&["operation", "block"]) };
        let section = statement::section(l10n, &view, query, &path, wallet, &read, &table);
        // The note would give today's balance as that of the mistyped moment.
        sections.push(if bad_moment.is_some() { section.note("") } else { section });
    }

    if !view.merges.is_empty() {
        sections.push(merges(l10n, &view, &path, may_change));
    }
    if may_change {
        sections.push(personal::section(l10n, &path));
    }
    // The accounts stay out of sight, unless the visitor is at work in them.
    let is_at_work = flash.refusal.is_some() || !query.done.is_empty() || !query.wallet.is_empty();
    sections.iter_mut().for_each(|section| section.is_folded |= !is_at_work);
    if may_change && view.customer.forward.is_none() {
        let mut details = Section::new(l10n.tr("customer-contact"));
        details.forms.push(changes::details_form(l10n, &page.site.directory(), &view.customer, &path));
        details
            .forms
            .extend(view.twins.iter().filter_map(|twin| changes::twin_form(l10n, &view.customer, twin, &path)));
        details.forms.push(changes::merge_form(l10n, &path));
        details.forms.extend((!view.wallets.is_empty()).then(|| changes::adjust_form(l10n, &view, &path)));
        sections.insert(0, details);
    }

    let spendable = view.wallets.iter().filter(|_| !view.customer.erased);
    let figures = spendable.map(|wallet| balance_figure(page, wallet)).collect();
    let panels = vec![facts(l10n, &page.site.directory(), &view, tier.as_ref())];
    let numbers = view.customer.numbers().cloned().collect();
    let others =
        gather(&page.site, &page.principal, PageTopic::Customer { numbers, may_see_numbers: may_change }).await;
    let layout = PageLayout { flash, tab: PATH, figures, panels, sections, ..PageLayout::default() };
    render(page, &customer_title(l10n, &view.customer), layout.joined(others))
}

pub(super) fn customer_title(l10n: &Localizer, customer: &Customer) -> String {
    if customer.name.is_empty() { numbered(l10n, "customer-title", customer.owner) } else { customer.name.clone() }
}

fn balance_figure<R>(page: &Page<R, AccountsState>, wallet: &WalletNow) -> KeyFigure {
    let balance = Money::from_minor(wallet.balance);
    let value = if wallet.asset == MONEY_ASSET { page.amount(balance) } else { page.l10n.money(balance) };
    KeyFigure::new(humanise(&page.l10n.word(wallet_word(wallet.wallet))), value)
}

/// Adds the cards, the wallets, the rights at stores and the lots.
fn add_account_sections(
    sections: &mut Vec<Section>,
    l10n: &Localizer,
    view: &CustomerView,
    path: &str,
    may_change: bool,
) {
    let carried = Vec::from_iter(view.customer.carried_cards().cloned());
    let mut cards = list_section(
        l10n,
        "cards-title",
        &tables::cards(l10n, view.notation, &view.customer, &carried, may_change),
        "cards-none",
    );
    let mut wallets =
        list_section(l10n, "wallets-title", &tables::wallets(view.notation, &view.wallets), "wallets-none")
            .note(l10n.tr("wallets-note"));
    let exposed = view.wallets.iter().map(WalletNow::at_stores).sum();
    let exposed = [("amount", l10n.money(Money::from_minor(exposed)).into())];
    let rights = tables::exposure(l10n, view.notation, &view.wallets, &view.names);
    let exposure =
        list_section(l10n, "exposure-title", &rights, "leases-none").note(l10n.tr_with("exposure-note", exposed));

    if may_change && view.customer.forward.is_none() {
        cards.forms = changes::card_forms(l10n, view, path);
        wallets.forms = changes::wallet_forms(l10n, view, path);
        cards.forms.push(changes::block_form(l10n, view, path));
    }

    sections.extend([cards, wallets, exposure.folded()]);
    let lots = tables::lots(l10n, view.notation, &view.wallets, &view.names);
    if !lots.rows.is_empty() {
        sections.push(Section::new(l10n.tr("lots-title")).table(l10n, &lots, "", |_| None).folded());
    }
}

/// The customer's tier, until when, and how much is missing for the next one.
fn tier_text(l10n: &Localizer, now: &TierNow) -> String {
    let name = |tier: &Option<String>| tier.clone().unwrap_or_else(|| l10n.tr("none"));
    let mut text = name(&now.current);
    if let Some(until) = now.keeps_until {
        let until = [("tier", text.into()), ("day", l10n.day(until).into()), ("then", name(&now.projected).into())];
        text = l10n.tr_with(if now.projected == now.current { "tier-until" } else { "tier-until-then" }, until);
    }
    if let Some(next) = &now.next {
        let more = [("now", text.into()), ("missing", l10n.money(next.missing).into()), ("next", (&next.tier).into())];
        text = l10n.tr_with("tier-next", more);
    }
    text
}

fn facts(l10n: &Localizer, directory: &Directory, view: &CustomerView, tier: Option<&TierNow>) -> Panel {
    let customer = &view.customer;
    let non_empty = |text: &str| Some(text.to_owned()).filter(|text| !text.is_empty());
    let home = (customer.home != 0).then(|| directory.store_name(&view.names.name(l10n, customer.home)).to_owned());
    let tier = tier.map(|now| tier_text(l10n, now)).or_else(|| non_empty(&customer.tier));
    let brought_by = customer.referred_by.map(|by| numbered(l10n, "customer-number", by));

    let price_list = customer.contact.as_ref().and_then(|contact| directory.price_list_in_use(&contact.price_list));

    let is_open = !(customer.blocked || customer.closed || customer.erased || customer.provisional);
    let facts = [
        ("fact-state", (!is_open).then(|| tables::state_text(l10n, customer))),
        ("fact-tier", tier),
        ("column-price-list", price_list.map(str::to_owned)),
        ("fact-brought-by", brought_by),
        ("fact-birthday", customer.birthday.map(|born| shown_birthday(l10n, born))),
        ("fact-home", home.filter(|_| directory.stores.len() > 1)),
        ("fact-tax-certificate", customer.tax_certificate.clone()),
    ];
    let facts = facts.into_iter().filter_map(|(key, value)| Some((key, value?)));
    let all = contact::facts(l10n, view.notation, customer).into_iter().chain(facts);
    let row = |(key, value)| PanelRow { title: value, note: l10n.tr(key), ..PanelRow::default() };
    Panel {
        is_aside: true,
        title: numbered(l10n, "customer-title", customer.owner),
        link: customer.forward.map(|into| PageLink::new(numbered(l10n, "customer-open", into), customer_path(into))),
        rows: all.map(row).collect(),
        ..Panel::default()
    }
}

fn merges(l10n: &Localizer, view: &CustomerView, path: &str, may_change: bool) -> Section {
    let mut section = Section::new(l10n.tr("merges-title"));
    for (number, merge) in &view.merges {
        let key = if merge.undone { "merge-undone" } else { "merge-done" };
        let text =
            l10n.tr_with(key, [("from", merge.from.to_string().into()), ("into", merge.into.to_string().into())]);
        let other = if merge.from == view.customer.owner { merge.into } else { merge.from };
        let name = view.merged_names.get(&other).map_or("", String::as_str);
        let day = date_of(merge.day).map(|day| l10n.day(day)).unwrap_or_default();
        section.links.push((dotted(&[name, &day, &text]), customer_path(other)));
        if may_change && !merge.undone && merge.into == view.customer.owner {
            section.forms.push(changes::unmerge_form(l10n, *number, merge.from, path));
        }
    }
    section
}

enum FormOutcome {
    /// The log of changes gets the customer as it was `before` and `after`.
    Applied { applied: changes::AppliedChange, before: Value, after: Value },
    /// The customer was changed after the form had been opened.
    Stale(Flash),
}

/// Gives the stores that are connected the time to hand back what `recall` asks of them.
async fn await_recall(
    page: &Page<ChangeAccounts, AccountsState>,
    recall: impl Fn(&mut Root) -> Result<(), PeopleError> + Clone + Send + 'static,
) -> Result<(), HttpError> {
    for _ in 0..RECALL_TRIES_MAX {
        let recall = recall.clone();
        if ask(page, Vec::new(), move |root, _| recall(root)).await? != Err(PeopleError::AtStores) {
            break;
        }
        tokio::time::sleep(RECALL_PAUSE).await;
    }
    Ok(())
}

pub(super) async fn change(
    page: Page<ChangeAccounts, AccountsState>,
    owner: Path<String>,
    FormBody(form): FormBody<Lenient<CustomerForm>>,
) -> HttpResult {
    let number: u64 = owner.parse().map_err(|_| no_such_customer(&page.l10n))?;
    let sent = form.pairs.clone();
    let person = operator_of(&page);
    if form.action == CustomerAction::Erase {
        return match personal::erase(&page, number).await {
            Ok(()) => Ok(redirect(&format!("{}?done=saved", customer_path(number)))),
            Err(refusal) => draw(&page, &owner, &CustomerQuery::default(), Flash::refused(refusal, sent)).await,
        };
    }

    if let Some(merge) = form.merge.parse().ok().filter(|_| form.action == CustomerAction::Unmerge) {
        await_recall(&page, move |root| root.recall_merged(merge)).await?;
    }
    if form.action == CustomerAction::Merge {
        let typed = form.number.clone();
        await_recall(&page, move |root| root.prepare_merge(changes::other_customer(root, &typed)?, number)).await?;
    }

    let operation = operation_of(&form.operation);
    let ids = operation.map(|operation| operation.line(1)).into_iter().collect();
    let l10n = page.l10n;

    let notation = Notation::of(&page.site.directory());
    let closed_until = program::books::closed_until(&page.log.reader).await.map_err(HttpError::internal)?;
    let is_late = changes::is_paid_by(&form, notation.date_order, closed_until);
    let directory = page.site.directory();
    let changed = ask(&page, ids, move |root, now| {
        let customer = root.customer(number).ok_or_else(|| no_such_customer(&l10n))?;
        if let Some(stale) = changes::stale(&l10n, &directory, customer, &form) {
            return Ok(FormOutcome::Stale(stale));
        }
        let logged = |root: &Root| match form.action {
            CustomerAction::Merge | CustomerAction::Unmerge => log::wallets(root, number, now),
            _ => log::customer(root, number, now),
        };
        let before = logged(root);
        let applied =
            changes::apply(root, notation, number, &form, person, now).map_err(|error| rule_refusal(&l10n, &error))?;
        let after = logged(root);
        Ok(FormOutcome::Applied { applied, before, after })
    });

    let flash = match changed.await.flatten() {
        Ok(FormOutcome::Applied { applied, before, mut after }) => {
            let changes::AppliedChange { word, redo } = applied;
            if word == "asked" {
                after["requested"] = log::form(&sent);
            }
            log::write(&page, &number.to_string(), &before, &after, redo).await;
            let word = if is_late && word == "saved" { "late" } else { word };
            return Ok(redirect(&format!("{}?done={word}", customer_path(number))));
        }
        Ok(FormOutcome::Stale(stale)) => stale,
        Err(refusal) => Flash::refused(refusal, sent),
    };
    draw(&page, &owner, &CustomerQuery::default(), flash).await
}
