//! The lists of customer accounts as tables: pages, files and commands show the same.

use std::collections::BTreeMap;

use domain::ledger::{AccountId, AccountKind, NEVER, TransferId};
use messages::v1::business::Directory;
use runtime::clock::Clock;
use web::report::{Rows, Table};
use web::texts::Words;

use super::notation::Notation;
use super::words::{amount_text, card_word, day_text, kind_word, masked, move_word, operation_text, wallet_word};
use crate::machine::customer::{Card, Customer, kind_of};
use crate::machine::root::looks::{BudgetNow, Lease, LotNow, OpenHold, Sum, WalletNow};
use crate::machine::root::{Alert, AskedFor, PeerStanding, Request, RequestState, Root};
use crate::machine::{NodeId, Now};
use crate::statement::Line;

/// Names of stores by number.
#[derive(Clone, Debug, Default)]
pub struct Names(BTreeMap<NodeId, String>);

impl Names {
    pub fn of(root: &Root) -> Names {
        Names(root.stores().map(|(name, store)| (store, name.to_owned())).collect())
    }

    /// For a page: the names that people gave the stores, in place of their codes.
    #[must_use]
    pub fn as_recorded(&self, directory: &Directory) -> Names {
        Names(self.0.iter().map(|(store, code)| (*store, directory.store_name(code).to_owned())).collect())
    }

    pub fn name(&self, words: &Words, store: NodeId) -> String {
        self.0.get(&store).cloned().unwrap_or_else(|| numbered(words, "store-number", store))
    }
}

/// A text whose number is an identifier, so its digits are not grouped.
pub(crate) fn numbered(words: &Words, key: &str, number: impl ToString) -> String {
    words.with(key, [("number", number.to_string().into())])
}

pub fn state_text(words: &Words, customer: &Customer) -> String {
    match customer.forward {
        Some(into) => numbered(words, "state-merged", into),
        None if customer.erased => words.say("state-erased"),
        None if customer.closed => words.say("state-closed"),
        None if customer.blocked => words.say("state-blocked"),
        None => words.say("state-open"),
    }
}

/// A bearer card: anyone who has it may spend it.
fn is_bearers(customer: &Customer) -> bool {
    customer.wallets.iter().any(|held| kind_of(held.wallet) == AccountKind::Gift)
}

pub fn customers(words: &Words, notation: Notation, customers: &[Customer]) -> Table {
    let numbers = |customer: &Customer| {
        let shown =
            |card: &Card| if is_bearers(customer) { masked(&card.number) } else { notation.number(&card.number) };
        customer.cards.iter().map(shown).collect::<Vec<_>>().join(", ")
    };
    let wallets = |customer: &Customer| {
        customer.wallets.iter().map(|held| words.word(wallet_word(held.wallet))).collect::<Vec<_>>().join(", ")
    };
    Rows::new(customers)
        .text("customer", |customer| customer.owner.to_string())
        .text("name", |customer| customer.name.clone())
        .text("cards_and_phones", |customer| numbers(customer))
        .text("wallets", |customer| wallets(customer))
        .text("tier", |customer| customer.tier.clone())
        .text("state", |customer| state_text(words, customer))
        .table()
}

pub fn sums(words: &Words, notation: Notation, sums: &BTreeMap<(u32, AccountKind), Sum>) -> Table {
    Rows::new(sums)
        .word("asset", |((asset, _), _)| notation.asset_word(*asset))
        .text("kind", |((_, kind), _)| kind_word(words, *kind))
        .count("accounts", |(_, sum)| sum.accounts)
        .money("balance", |(_, sum)| i64::try_from(sum.balance).unwrap_or(i64::MAX))
        .table()
}

/// `whole`: do not mask gift card numbers.
pub fn cards(words: &Words, notation: Notation, customer: &Customer, whole: bool) -> Table {
    let number = |card: &Card| match (is_bearers(customer), whole) {
        (false, _) => notation.number(&card.number),
        (true, true) => card.number.clone(),
        (true, false) => masked(&card.number),
    };
    Rows::new(&customer.cards)
        .text("number", |card| number(card))
        .word("state", |card| card_word(card.state))
        .text("limit_of_a_day", |card| {
            card.day_max.map_or_else(|| words.say("limit-none"), |most| amount_text(words, most))
        })
        .table()
}

pub fn wallets(notation: Notation, wallets: &[WalletNow]) -> Table {
    Rows::new(wallets)
        .word("wallet", |now| wallet_word(now.wallet))
        .word("asset", |now| notation.asset_word(now.asset))
        .money("balance", |now| now.balance)
        .money("free", |now| now.free)
        .money("held", |now| now.held)
        .money("at_stores", |now| now.at_stores())
        .money("set_aside", |now| now.set_aside())
        .money("pending", |now| now.pending)
        .money("owed", |now| now.owed)
        .money("credit_limit", |now| now.limit)
        .table()
}

pub fn lots(words: &Words, notation: Notation, wallets: &[WalletNow], names: &Names) -> Table {
    let place = |lot: &LotNow| match (lot.store, lot.pending) {
        (_, true) => words.say("lot-pending"),
        (Some(store), _) => names.name(words, store),
        (None, _) => words.say("lot-here"),
    };
    let active_from = |lot: &LotNow| match lot.pending {
        true => day_text(words, lot.slice.activates_on),
        false => String::new(),
    };
    Rows::new(wallets.iter().flat_map(|now| now.lots.iter().map(move |lot| (now, lot))))
        .word("wallet", |(now, _)| wallet_word(now.wallet))
        .word("asset", |(now, _)| notation.asset_word(now.asset))
        .text("place", |(_, lot)| place(lot))
        .money("amount", |(_, lot)| lot.slice.amount)
        .money("held", |(_, lot)| lot.held)
        .text("active_from", |(_, lot)| active_from(lot))
        .text("last_day", |(_, lot)| day_text(words, lot.slice.expires_on))
        .count("campaign", |(_, lot)| lot.slice.campaign)
        .table()
}

/// Whether a store may spend it, or it is set aside because the store was lost.
fn right_text(words: &Words, is_set_aside: bool) -> String {
    words.say(if is_set_aside { "right-set-aside" } else { "right-spendable" })
}

/// What stores may still spend from a customer's wallets until they hear of a change made here.
pub fn exposure(words: &Words, notation: Notation, wallets: &[WalletNow], names: &Names) -> Table {
    let parts = wallets.iter().flat_map(|now| {
        let spendable = now.stores.iter().map(move |(store, amount)| (now, *store, *amount, false));
        spendable.chain(now.quarantined.iter().map(move |(store, amount)| (now, *store, *amount, true)))
    });
    Rows::new(parts)
        .text("store", |(_, store, ..)| names.name(words, *store))
        .word("wallet", |(now, ..)| wallet_word(now.wallet))
        .word("asset", |(now, ..)| notation.asset_word(now.asset))
        .text("what", |(.., is_set_aside)| right_text(words, *is_set_aside))
        .money("amount", |(_, _, amount, _)| *amount)
        .table()
}

/// A short description of an account.
pub fn account_text(words: &Words, id: AccountId, names: &Names) -> String {
    let Some(kind) = id.kind() else { return id.to_string() };
    let what = match kind {
        _ if kind.is_wallet() => {
            let of = [("kind", kind_word(words, kind).into()), ("customer", id.owner().to_string().into())];
            return words.with("account-of-customer", of);
        }
        AccountKind::Expense => numbered(words, "account-of-campaign", id.owner()),
        AccountKind::TenderIn => numbered(words, "account-of-tender", id.owner()),
        _ => kind_word(words, kind),
    };
    match id.node() {
        0 => what,
        store => format!("{what}, {}", names.name(words, store)),
    }
}

pub fn statement(words: &Words, lines: &[Line], names: &Names, clock: &Clock) -> Table {
    Rows::new(lines)
        .text("at", |line| line.at_ms.map_or_else(|| day_text(words, line.day), |at_ms| words.time(at_ms, clock)))
        .text("movement", |line| move_word(words, line.code))
        .text("other_side", |line| account_text(words, line.other, names))
        .money("amount", |line| line.amount)
        .money("pending", |line| line.pending)
        .money("held", |line| line.held)
        .money("balance", |line| line.balance)
        .text("operation", |line| operation_text(line.id.operation()))
        .count("block", |line| line.block)
        .table()
}

pub fn holds(words: &Words, holds: &[OpenHold], made: &[(TransferId, i64)], now_ms: i64, clock: &Clock) -> Table {
    let made = |hold: &OpenHold| made.iter().find(|(id, _)| *id == hold.id).map(|(_, at_ms)| *at_ms);
    let time =
        |at_ms: Option<i64>, without: &str| at_ms.map_or_else(|| words.say(without), |at_ms| words.time(at_ms, clock));
    let ends = |in_ms: u64| now_ms.saturating_add(i64::try_from(in_ms).unwrap_or(i64::MAX));
    Rows::new(holds)
        .text("operation", |hold| operation_text(hold.id.operation()))
        .text("customer", |hold| hold.account.owner().to_string())
        .text("wallet", |hold| hold.account.kind().map_or_else(String::new, |kind| kind_word(words, kind)))
        .money("amount", |hold| hold.amount)
        .text("since", |hold| time(made(hold), "time-unknown"))
        .text("age", |hold| made(hold).map_or_else(String::new, |at_ms| words.ago(at_ms, now_ms)))
        .text("ends", |hold| time(hold.ends_in_ms.map(ends), "never"))
        .table()
}

pub fn stores(words: &Words, peers: &[PeerStanding], names: &Names, now: Now) -> Table {
    let state = |peer: &PeerStanding| match () {
        () if peer.retired => "store-given-up",
        () if peer.recovering => "store-fenced",
        () if !peer.synced => "store-silent",
        () => "store-in-touch",
    };
    let heard = |peer: &PeerStanding| {
        if peer.heard_ms == 0 {
            return words.say("heard-never");
        }
        let silent_ms = i64::try_from(now.moment.elapsed_ms.saturating_sub(peer.heard_ms)).unwrap_or(i64::MAX);
        let ago = words.ago(now.wall_ms.saturating_sub(silent_ms), now.wall_ms);
        words.with("heard-ago", [("time", ago.into())])
    };
    let tills = |peer: &PeerStanding| peer.tills.iter().map(u32::to_string).collect::<Vec<_>>().join(", ");
    Rows::new(peers)
        .text("store", |peer| names.name(words, peer.store))
        .count("number", |peer| peer.store)
        .text("state", |peer| words.say(state(peer)))
        .text("heard", |peer| heard(peer))
        .count("incarnation", |peer| peer.incarnation)
        .count("documents", |peer| peer.up_next)
        .count("to_tell", |peer| peer.down_next.saturating_sub(peer.applied))
        .text("tills_to_be_heard", |peer| if peer.recovering { tills(peer) } else { String::new() })
        .text("tills", |peer| tills(peer))
        .table()
}

pub fn leases(words: &Words, notation: Notation, leases: &[Lease], names: &Names) -> Table {
    Rows::new(leases)
        .text("store", |lease| names.name(words, lease.store))
        .text("what", |lease| right_text(words, lease.quarantined))
        .text("wallet", |lease| kind_word(words, lease.wallet))
        .word("asset", |lease| notation.asset_word(lease.asset))
        .count("customers", |lease| lease.accounts)
        .money("amount", |lease| lease.amount)
        .table()
}

pub fn alerts(words: &Words, alerts: &[Alert], names: &Names, clock: &Clock) -> Table {
    Rows::new(alerts)
        .text("number", |alert| alert.number.to_string())
        .text("at", |alert| words.time(alert.wall_ms, clock))
        .text("store", |alert| names.name(words, alert.store))
        .text("what", |alert| alert.sentence.clone())
        .text("operation", |alert| operation_text(alert.operation))
        .table()
}

pub fn budgets(words: &Words, budgets: &[BudgetNow]) -> Table {
    let or_none =
        |minor: Option<i64>| minor.map_or_else(|| words.say("budget-none"), |minor| amount_text(words, minor));
    Rows::new(budgets)
        .count("campaign", |now| now.campaign)
        .word("asset", |now| now.asset.to_string())
        .money("given", |now| now.given)
        .text("budget", |now| or_none(now.budget))
        .text("left", |now| or_none(now.budget.map(|budget| budget - now.given)))
        .table()
}

/// What was requested, as a sentence without its full stop.
pub fn asked_text(words: &Words, what: &AskedFor, names: &Names) -> String {
    let of_store = |key: &str, store: NodeId, reason: &str| {
        words.with(key, [("store", names.name(words, store).into()), ("reason", reason.into())])
    };
    match what {
        AskedFor::Adjust { account, amount, reason } => {
            let key = if *amount < 0 { "asked-take" } else { "asked-give" };
            let amount = amount_text(words, amount.saturating_abs());
            let account = account_text(words, *account, names);
            words.with(key, [("amount", amount.into()), ("account", account.into()), ("reason", reason.into())])
        }
        AskedFor::WriteOff { store, reason } => of_store("asked-write-off", *store, reason),
        AskedFor::Fence { store, reason } => of_store("asked-fence", *store, reason),
        other => format!("{other:?}"),
    }
}

pub fn requests<'a>(words: &Words, requests: impl Iterator<Item = &'a Request>, names: &Names, clock: &Clock) -> Table {
    let state = |request: &Request| match &request.state {
        RequestState::Waits => words.say("request-waits"),
        RequestState::Done { by } => words.with("request-allowed", [("name", by.0.as_str().into())]),
        RequestState::Refused { by } => words.with("request-refused", [("name", by.0.as_str().into())]),
    };
    Rows::new(requests)
        .text("operation", |request| operation_text(request.operation))
        .text("at", |request| words.time(request.wall_ms, clock))
        .text("asked_by", |request| request.by.0.clone())
        .text("what", |request| asked_text(words, &request.what, names))
        .text("state", |request| state(request))
        .table()
}

/// With full numbers: anyone who has the file can spend the money.
pub fn gift_cards(words: &Words, cards: &[(Customer, Option<WalletNow>)]) -> Table {
    let last_day = |wallet: &Option<WalletNow>| {
        let lots = wallet.iter().flat_map(|now| &now.lots);
        lots.map(|lot| lot.slice.expires_on).max().unwrap_or(NEVER)
    };
    Rows::new(cards)
        .text("number", |(card, _)| card.cards.first().map(|card| card.number.clone()).unwrap_or_default())
        .money("balance", |(_, wallet)| wallet.as_ref().map_or(0, |now| now.balance))
        .text("last_day", |(_, wallet)| day_text(words, last_day(wallet)))
        .text("state", |(card, _)| state_text(words, card))
        .table()
}
