//! Compares what receipts did to customers' accounts with the head office's book.

use std::fmt::Write as _;

use domain::money::Money;
use domain::numbers::NumberSet;
use domain::receipt::account::MovementKind;
use domain::tender::Wallet;
use messages::v1::accounts::AccountOperation;
use processing::machine::root::Root;
use processing::rules::ledger::{AccountId, AccountKind};
use trade::feed::{self, FeedPage};

use super::customers::{self, CAMPAIGN, CUSTOMERS};
use crate::chain::Chain;
use crate::chain::accounts::{MONEY, POINTS};
use crate::closing_check::ClosingCheck;

/// Receipts read at a time.
const PAGE: usize = 500;

/// Sums of everything that receipts did to accounts, less what returns undid.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct AccountSums {
    earned: Money,
    burned: Money,
    loaded: Money,
    paid: Money,
}

impl AccountSums {
    fn add(&mut self, operation: &AccountOperation) {
        match (operation.kind, operation.wallet) {
            (MovementKind::Earn, _) => self.earned += operation.amount,
            (MovementKind::TakeBack, _) => self.earned -= operation.amount,
            (MovementKind::Spend, Wallet::Points) => self.burned += operation.amount,
            (MovementKind::PutBack, Wallet::Points) => self.burned -= operation.amount,
            (MovementKind::Load, _) => self.loaded += operation.amount,
            (MovementKind::Spend, _) => self.paid += operation.amount,
            (MovementKind::PutBack, _) => self.paid -= operation.amount,
        }
    }
}

struct ReceiptTotals {
    sums: AccountSums,
    with_card: u64,
}

/// Lines for the summary, and whether the receipts and the book agree.
pub(super) async fn reconcile(chain: &Chain) -> anyhow::Result<ClosingCheck> {
    let ReceiptTotals { sums, with_card } = receipts(chain).await?;
    let book = chain.hq()?.accounts().ask(Vec::new(), |root, _| booked(root)).await?;

    let mut text = format!("\n{:<22}{:>16}{:>16}\n", "customers' accounts", "receipts", "book");
    let rows = [
        ("points earned", sums.earned, book.earned),
        ("points spent", sums.burned, book.burned),
        ("gift cards loaded", sums.loaded, book.loaded),
        ("paid from accounts", sums.paid, book.paid),
    ];
    for (name, receipts, book) in rows {
        writeln!(text, "{name:<22}{receipts:>16}{book:>16}")?;
    }
    writeln!(
        text,
        "{with_card} receipts with one of {CUSTOMERS} cards, {} to {}",
        customers::card(1),
        customers::card(CUSTOMERS)
    )?;
    Ok(ClosingCheck { text, passed: sums == book })
}

/// Sums of all receipts at the head office, including those of tills in other processes, and how many had a customer.
async fn receipts(chain: &Chain) -> anyhow::Result<ReceiptTotals> {
    let database = chain.hq()?.database();
    let mut sums = AccountSums::default();
    let mut with_card = 0;
    for head in feed::heads(&database.reader, None).await? {
        for first in (1..=head.last_sequence).step_by(PAGE) {
            let last = head.last_sequence.min(first + PAGE as i64 - 1);
            let page = FeedPage { till: &head.address, taken: &NumberSet::below(first), last, limit: PAGE };
            for stored in feed::receipts(&database.reader, page).await? {
                let receipt = stored.decode()?;
                with_card += u64::from(receipt.customer.is_some());
                if stored.kind.is_closed() {
                    for operation in &receipt.accounts {
                        sums.add(operation);
                    }
                }
            }
        }
    }
    Ok(ReceiptTotals { sums, with_card })
}

fn booked(root: &mut Root) -> AccountSums {
    let stores: Vec<_> = root.stores().map(|(_, node)| node).collect();
    let balance = |kind, asset, node, owner| {
        let account = root.book().ledger.account(AccountId::house(kind, asset, node, owner));
        Money::from_minor(account.map_or(0, |account| account.balance()))
    };
    let at_stores = |kind, asset| stores.iter().map(|node| balance(kind, asset, *node, 0)).sum::<Money>();
    AccountSums {
        earned: -balance(AccountKind::Expense, POINTS, 0, CAMPAIGN),
        burned: at_stores(AccountKind::Redeemed, POINTS),
        loaded: -at_stores(AccountKind::TenderIn, MONEY),
        paid: at_stores(AccountKind::Redeemed, MONEY),
    }
}
