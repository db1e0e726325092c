//! Customer accounts of a chain: opening them at the root, reading them, and waiting until nodes agree.

use domain::customer::{Contact, new_id};
use domain::ids::StoreId;
use domain::money::Money;
use domain::tender::Wallet;
use hq_node::tiers;
use processing::campaigns;
use processing::machine::customer::{Card, Customer, CustomerWallet, kind_of};
use processing::machine::derived;
use processing::machine::root::{DeskAction, DeskRequest, Root};
use processing::machine::subordinate::limits::pin_of;
use processing::rules::ledger::transfer::LotTerms;
use processing::rules::ledger::{AccountId, AccountKind};
use serde_json::{Value, json};
use uuid::Uuid;

use super::{Chain, ChainRefusal};

/// The programme of points that scripts use.
pub const POINTS: u32 = 1;
/// The currency of money wallets, as an ISO 4217 number.
pub const MONEY: u32 = 643;

/// A customer as described in a script.
#[derive(Clone, Debug, Default)]
pub struct ScriptCustomer {
    pub card: String,
    pub name: String,
    pub contact: Option<Contact>,
    pub pin: Option<String>,
    /// The certificate by which the customer pays no tax.
    pub tax_certificate: Option<String>,
    pub points: Option<Money>,
    pub gift: Option<Money>,
    pub prepaid: Option<Money>,
    /// How much may be owed.
    pub credit: Option<Money>,
}

impl Chain {
    /// Open a customer at the root. The inner error says what is wrong with the request.
    pub async fn open_customer(&self, new: ScriptCustomer) -> anyhow::Result<Result<(), ChainRefusal>> {
        let opened = self.hq()?.accounts().ask(Vec::new(), move |root, now| open(root, &new, now)).await?;
        Ok(opened)
    }

    /// A customer's wallets at the root, one row each.
    pub async fn customer_accounts(&self, card: &str) -> anyhow::Result<Result<Value, ChainRefusal>> {
        let card = card.to_owned();
        Ok(self.hq()?.accounts().ask(Vec::new(), move |root, _| wallet_rows(root, &card)).await?)
    }

    /// Do one step of the root's time-dependent work on accounts. True: there is more to do.
    pub(super) async fn accounts_turn(&self) -> anyhow::Result<bool> {
        let Ok(hq) = self.hq() else { return Ok(false) };
        // The head office looks at the settings every few seconds, and a script does not wait that long.
        let loyalty = tiers::published(&hq.database().reader).await?;
        let day = self.clock().now().date_naive();
        let trusted = hq.site().clock.trusted();
        let turn = move |root: &mut Root, now| {
            campaigns::sync_to_root(root, loyalty.as_ref(), day);
            root.tick(now, trusted)
        };
        Ok(hq.accounts().ask(Vec::new(), turn).await.unwrap_or(false))
    }

    /// Whether a store's centre has read all receipts of the store and, while its line is up, it and the root have
    /// everything of each other.
    pub(super) async fn accounts_agree(&self, store: &StoreId, line_up: bool) -> anyhow::Result<bool> {
        let node = self.store(store)?;
        let Ok(me) = node.accounts.ask(Vec::new(), |store, _| store.me()).await else { return Ok(false) };
        if me == 0 {
            // The root has never answered, so nothing can have been done here.
            return Ok(!line_up);
        }

        for head in trade::feed::heads(&node.database.reader, Some(store.as_str())).await? {
            let till = head.address.till.0;
            if node.accounts.ask(Vec::new(), move |store, _| store.fed(till)).await? < head.last_sequence {
                return Ok(false);
            }
        }
        if !line_up {
            return Ok(true);
        }

        // A store does this with its next tick, and a script does not wait that long.
        node.accounts.ask(Vec::new(), |store, now| store.return_expired(now)).await?;
        let status = node.accounts.ask(Vec::new(), |store, _| store.sync_status()).await?;
        if !status.agreed || status.unsent > 0 || status.waiting > 0 {
            return Ok(false);
        }

        let is_last = self.stores.iter().rfind(|(_, place)| place.line_up).is_some_and(|(last, _)| last == store);
        if is_last { self.root_agrees_with_stores().await } else { Ok(true) }
    }

    /// The documents of the last store may have made the root recall a right from an earlier one, so all are checked.
    async fn root_agrees_with_stores(&self) -> anyhow::Result<bool> {
        let Ok(hq) = self.hq() else { return Ok(true) };
        let Ok(peers) = hq.accounts().ask(Vec::new(), |root, _| root.peers()).await else { return Ok(false) };
        for (other, _) in self.stores.iter().filter(|(_, place)| place.line_up) {
            let status = self.store(other)?.accounts.ask(Vec::new(), |store, _| store.sync_status()).await?;
            let ends = (status.up_next, status.down_next);
            if peers.iter().any(|peer| peer.store == status.node && (peer.up_next, peer.down_next) != ends) {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

fn wallet_rows(root: &Root, card: &str) -> Result<Value, ChainRefusal> {
    let customer = root.owner_of_number(card).ok_or_else(|| ChainRefusal::UnknownCard(card.to_owned()))?;
    let mut rows = Vec::new();
    for held in &customer.wallets {
        let account = customer.account(held.wallet, held.asset);
        let pending = AccountId::wallet(AccountKind::BonusPending, held.asset, customer.owner);
        let is_points = held.wallet == Wallet::Points;
        rows.push(json!({
            "wallet": held.wallet,
            "balance": Money::from_minor(root.total(account)),
            "pending": Money::from_minor(if is_points { root.total(pending) } else { 0 }),
            "stores": Money::from_minor(root.holders(account).map(|(_, right)| right).sum()),
        }));
    }
    Ok(Value::Array(rows))
}

struct OpeningWallet {
    wallet: Wallet,
    asset: u32,
    /// This is the limit of a credit wallet, and the first balance of any other.
    sum: Money,
}

fn opening_wallets(new: &ScriptCustomer) -> Vec<OpeningWallet> {
    let wallets = [
        (Wallet::Points, POINTS, new.points),
        (Wallet::Gift, MONEY, new.gift),
        (Wallet::Prepaid, MONEY, new.prepaid),
        (Wallet::Credit, MONEY, new.credit),
    ];
    wallets.into_iter().filter_map(|(wallet, asset, sum)| Some(OpeningWallet { wallet, asset, sum: sum? })).collect()
}

fn open(root: &mut Root, new: &ScriptCustomer, now: processing::machine::InputTime) -> Result<(), ChainRefusal> {
    let wallets = opening_wallets(new);
    let held = wallets.iter().map(|opening| CustomerWallet {
        wallet: opening.wallet,
        asset: opening.asset,
        limit: if opening.wallet == Wallet::Credit { opening.sum.minor() } else { 0 },
    });

    let pin = new.pin.as_ref().map(|pin| pin_of(&new.card, pin));
    let card = Card { pin, ..Card::new(new.card.clone()) };
    let id = new.contact.as_ref().map(|_| Card::new(new_id(Uuid::new_v5(&Uuid::nil(), new.card.as_bytes()))));
    let customer = Customer {
        name: new.name.clone(),
        contact: new.contact.clone().map(Box::new),
        cards: [card].into_iter().chain(id).collect(),
        wallets: held.collect(),
        tax_certificate: new.tax_certificate.clone(),
        ..Customer::default()
    };
    let owner = root.open_customer(customer).map_err(ChainRefusal::BadCustomer)?;

    for OpeningWallet { wallet, asset, sum } in wallets {
        if wallet == Wallet::Credit || !sum.is_positive() {
            continue;
        }
        let account = AccountId::wallet(kind_of(wallet), asset, owner);
        let what = match wallet {
            Wallet::Points => DeskAction::Give { account, amount: sum.minor(), campaign: 0, lot: Some(LotTerms::NONE) },
            _ => DeskAction::TopUp { account, amount: sum.minor(), tender: 1, lot: Some(LotTerms::NONE) },
        };
        let operation = derived(now, &[b"opening", &account.0.to_le_bytes()]);
        let by = domain::ids::OperatorNumber("script".to_owned());
        root.ask(&DeskRequest { operation, by, reference: 0, what }, now).map_err(ChainRefusal::BadOpeningBalance)?;
    }
    Ok(())
}
