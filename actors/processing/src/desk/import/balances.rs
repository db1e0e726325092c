//! Gives known customers the balances that a file of an earlier till states. Other imports leave balances alone.

use domain::ids::OperatorNumber;
use domain::limits::AMOUNT_MAX;
use domain::tender::Wallet;
use serde::{Deserialize, Serialize};

use super::opening;
use crate::desk::changes::{ChangeError, submit};
use crate::desk::words::{MONEY_ASSET, new_operation};
use crate::machine::InputTime;
use crate::machine::customer::{Customer, CustomerWallet};
use crate::machine::root::Root;
use crate::rules::ledger::{Day, NEVER};

/// The question whether the file's balances replace ours has this key, and these answers.
pub(crate) const BALANCES_QUESTION: &str = "balances";
pub(crate) const FROM_FILE: &str = "file";
pub(crate) const OURS: &str = "ours";

/// It says which wallets of known customers get the file's figure.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum RestatedWallets {
    #[default]
    None,
    /// They have never had anything.
    Unused,
    All,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct WalletBalance {
    pub(super) wallet: Wallet,
    asset: u32,
    /// It is in minor units.
    pub(super) amount: i64,
}

/// A balance of a row that is not the one that the customer has here.
pub(super) struct OtherBalance {
    pub(super) stated: WalletBalance,
    pub(super) ours: i64,
    pub(super) is_used: bool,
}

impl OtherBalance {
    pub(super) fn is_among(&self, restated: RestatedWallets) -> bool {
        restated == RestatedWallets::All || restated == RestatedWallets::Unused && !self.is_used
    }
}

/// A debt on credit is no opening balance, so it is left out.
pub(super) fn of_customer(root: &Root, customer: &Customer) -> Vec<WalletBalance> {
    let balance = |&CustomerWallet { wallet, asset, .. }| WalletBalance {
        wallet,
        asset,
        amount: root.net_balance(customer.account(wallet, asset)),
    };
    customer.wallets.iter().filter(|held| held.wallet != Wallet::Credit).map(balance).collect()
}

pub(super) fn add_up(sums: &mut Vec<(Wallet, i64)>, more: impl Iterator<Item = (Wallet, i64)>) {
    for (wallet, amount) in more {
        match sums.iter_mut().find(|(known, _)| *known == wallet) {
            Some((_, sum)) => *sum = sum.saturating_add(amount).min(AMOUNT_MAX.minor()),
            None => sums.push((wallet, amount)),
        }
    }
}

pub(super) fn differing(
    root: &Root,
    customer: &Customer,
    stated: &[(Wallet, i64)],
    programmes: &[u32],
) -> Vec<OtherBalance> {
    let compare = |&(wallet, amount): &(Wallet, i64)| {
        let asset = if wallet == Wallet::Points { *programmes.first()? } else { MONEY_ASSET };
        let account = customer.account(wallet, asset);
        let ours = root.net_balance(account);
        let stated = WalletBalance { wallet, asset, amount };
        (ours != amount).then(|| OtherBalance { stated, ours, is_used: root.is_used(account) })
    };
    stated.iter().filter_map(compare).collect()
}

/// Adds the difference as an opening balance, or takes it back from one, so the books have each balance once.
/// Money that is added to a gift card expires on `last_day`, or else with the card. What a store holds is not taken.
pub(super) fn restate(
    root: &mut Root,
    owner: u64,
    balances: &[WalletBalance],
    last_day: Option<Day>,
    by: &OperatorNumber,
    now: InputTime,
) -> Result<(), ChangeError> {
    for &WalletBalance { wallet, asset, amount } in balances {
        let customer = root.customer(owner).ok_or(ChangeError::NoWallet)?.clone();
        let account = customer.account(wallet, asset);
        let missing = amount - root.net_balance(account);
        if missing <= 0 {
            root.take_back(&opening(wallet, account, -missing, NEVER), now)?;
            continue;
        }

        // A blocked customer takes no money.
        let needs_change = customer.blocked || !customer.has(wallet, asset);
        if needs_change {
            let added = (!customer.has(wallet, asset)).then_some(CustomerWallet { wallet, asset, limit: 0 });
            root.update_customer(owner, |stored| {
                stored.blocked = false;
                stored.wallets.extend(added);
            })?;
        }
        let of_card = root.wallets_now(owner, now.moment.day).into_iter().find(|held| held.account == account);
        let last_day = last_day.or(of_card.and_then(|held| held.last_day)).filter(|_| wallet == Wallet::Gift);
        submit(root, new_operation(), by.clone(), opening(wallet, account, missing, last_day.unwrap_or(NEVER)), now)?;
        if customer.blocked {
            root.update_customer(owner, |stored| stored.blocked = true)?;
        }
    }
    Ok(())
}

/// Gives the customer the balances that they had, and empties the wallets that they have got since.
pub(super) fn restore(
    root: &mut Root,
    owner: u64,
    before: &[WalletBalance],
    by: &OperatorNumber,
    now: InputTime,
) -> Result<(), ChangeError> {
    let mut balances = root.customer(owner).map(|customer| of_customer(root, customer)).unwrap_or_default();
    for balance in &mut balances {
        let earlier = before.iter().find(|it| it.wallet == balance.wallet && it.asset == balance.asset);
        balance.amount = earlier.map_or(0, |earlier| earlier.amount);
    }
    restate(root, owner, &balances, None, by, now)
}
