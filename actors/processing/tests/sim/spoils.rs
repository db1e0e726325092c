//! What nodes are made to do wrong from outside, to see that it is noticed.

use messages::v1::accounts::{Authorise, Identification, WalletState};
use processing::machine::log::{RootNotice, StoreAction, StoreDocument};
use processing::machine::root::Root;
use processing::machine::subordinate::Subordinate;
use processing::machine::wire::{RootReply, StoreMessage, ToRoot};
use processing::machine::{InputTime, LedgerMachine, NodeId, derived};
use processing::rules::ledger::transfer::{IMPORTED, Transfer, TransferCode};
use processing::rules::ledger::{AccountId, AccountKind};

use crate::world::MINUTE_MS;

/// A silent store loses its rights after this.
const RECLAIM_MS: u64 = 30 * MINUTE_MS;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Spoilt {
    /// Documents and entries are taken whatever their number.
    NoDedup,
    /// A store spends from the balance that the root last told, not from rights.
    NoLeases,
    /// The root takes rights back from a store that is silent.
    ReclaimsSilent,
}

/// Documents that the root has already, once more, as if they were others.
pub(crate) fn takes_twice(root: &mut Root, message: &ToRoot, now: InputTime) {
    let StoreMessage::Push { epoch, inc, up, .. } = &message.say else { return };
    let Some(peer) = root.peers().into_iter().find(|peer| peer.store == message.from) else { return };
    if *epoch != root.epoch() || *inc != peer.incarnation || !peer.synced {
        return;
    }
    for entry in up.iter().filter(|entry| entry.seq < peer.up_next) {
        if let Ok(StoreDocument { act: StoreAction::Move(mut transfer), .. }) = entry.read() {
            transfer.id = derived(now, &[b"twice", &root.book().ledger.hash()]).line(1);
            root.post_plain(&[transfer], now);
        }
    }
}

/// Rights that the store has already, once more.
pub(crate) fn has_twice(store: &mut Subordinate, reply: &RootReply, now: InputTime) {
    let (RootReply::Downs { epoch, downs, .. }, standing) = (reply, store.sync_status()) else { return };
    for entry in downs.iter().filter(|entry| *epoch == standing.epoch && entry.seq < standing.down_next) {
        let Ok(RootNotice::Grant { transfers }) = entry.read() else { continue };
        for transfer in transfers {
            adds_right(store, b"twice", transfer, now);
        }
    }
}

/// What the root last said is on the account may be spent, right or no right.
pub(crate) fn needs_no_right(store: &mut Subordinate, asked: &Authorise, now: InputTime) {
    let Identification::Customer(customer) = store.identify(&asked.number, true, now) else { return };
    let is_it = |state: &&WalletState| (state.wallet, state.asset) == (asked.wallet, asked.asset);
    let Some(state) = customer.wallets.iter().find(is_it) else { return };
    let missing = state.balance.minor().min(asked.amount.minor()) - state.here.minor();
    let Some(account) = store.owner_of_number(&asked.number).map(|known| known.account(asked.wallet, asked.asset))
    else {
        return;
    };
    if missing > 0 {
        let right = account.at(AccountKind::Escrow, store.me());
        let id = derived(now, &[b"none"]).line(1);
        adds_right(store, b"pretend", Transfer::plain(id, TransferCode::LeaseGrant, account, right, missing), now);
    }
}

fn adds_right(store: &mut Subordinate, why: &[u8], mut grant: Transfer, now: InputTime) {
    grant.id = derived(now, &[why, &store.book().ledger.hash()]).line(1);
    grant.flags |= IMPORTED;
    grant.debit = AccountId::house(AccountKind::Clearing, grant.debit.asset(), store.me(), 0);
    store.book_mut().post_one(grant, now);
}

/// The rights of silent stores go back to their wallets.
pub(crate) fn reclaims(root: &mut Root, now: InputTime) {
    let is_silent = |heard_ms: u64| now.moment.elapsed_ms.saturating_sub(heard_ms) > RECLAIM_MS;
    let peers = root.peers().into_iter().filter(|peer| is_silent(peer.heard_ms));
    let silent: Vec<NodeId> = peers.map(|peer| peer.store).collect();
    let ledger = &root.book().ledger;
    let rights = ledger.accounts().map(|(_, account)| account).filter(|account| {
        account.id.kind() == Some(AccountKind::Escrow) && silent.contains(&account.id.node()) && account.balance() > 0
    });
    let back = rights.filter_map(|right| {
        let about: [&[u8]; 3] = [b"reclaim", &right.id.0.to_le_bytes(), &right.credits_posted.to_le_bytes()];
        let id = derived(now, &about).line(1);
        let wallet = right.id.underlying()?;
        let plain = Transfer::plain(id, TransferCode::LeaseReturn, right.id, wallet, right.balance());
        let slices = ledger.lots(right.id).map(|lot| lot.slice).collect();
        Some(Transfer { flags: IMPORTED, slices, ..plain })
    });
    let back: Vec<Transfer> = back.collect();
    root.post_plain(&back, now);
}
