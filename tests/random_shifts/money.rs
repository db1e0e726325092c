//! Random sales, partial returns, points, gift cards and tenders in two stores: nobody can spend more than was given,
//! and refunds never exceed payments.
//!
//! The model knows only the closed receipts. Each customer finds the connected nodes in agreement, and a store is cut
//! off only while all customers go to it: two offline stores cannot know of each other's returns.

use std::collections::BTreeMap;

use demo::chain::Chain;
use demo::replay::runner::SETTLE_DEADLINE;
use domain::ids::{ItemCode, ReceiptId, StoreId, TillId};
use domain::loyalty::gift::gift_number;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::account::MovementKind;
use domain::tender::{TenderKind, Wallet};
use harness::effort;
use messages::v1::accounts::Identification;
use messages::v1::receipt::Receipt;
use messages::v1::till::{ItemChoice, PromptAnswer, ReturnLine, TillCommand, TillReply};
use processing::desk::changes::wallet_by_number;
use processing::machine::root::Root;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use sandbox::{check_and, eventually};

const CUSTOMERS: [&str; 2] = ["2900000000018", "2900000000025"];
/// Half of the money comes back in points, so that returns often find them spent.
const FIXTURE: &str = r#"
{"do":"settings","section":"loyalty","value":{"programmes":[{"asset":1,"name":"Points","from":"2026-01-01","campaigns":[{"id":1,"name":"Everyday"}],"earn":[{"name":"Half","campaign":1,"give":{"percent":{"hundredths":5000}}}],"burn":{"share_hundredths_max":9000},"clawback":"owe"}],"gift":{"prefix":"2777","reload":true}}}
{"do":"item","code":"GIFT","name":"Gift card","price":"150.00","vat":"none","gift_card":true}
{"do":"account","card":"2900000000018","opening":{"points":"0"}}
{"do":"account","card":"2900000000025","opening":{"points":"0"}}
{"do":"open_shift","till":2,"operator":"9","pin":"9999","float":"90000.00"}
{"do":"open_shift","store":"S2","till":2,"operator":"9","pin":"9999","float":"90000.00"}
"#;
const TILL: TillId = TillId(2);
/// Points are earned, spent, put back and taken back; gift cards are loaded, spent and refunded.
const MOVEMENTS: usize = 7;
/// The long run. The short one ends after three rounds, or as soon after them as it has seen every movement.
const ROUNDS_MAX: u32 = 31;

/// A sale, and what has not gone back yet.
struct Sale {
    uid: ReceiptId,
    store: StoreId,
    /// It has a gift card, which does not come back.
    loads: bool,
    /// The line of each piece.
    pieces: Vec<u32>,
    /// By tender, and by operation on an account.
    open: BTreeMap<String, Money>,
}

struct Trade<'a> {
    chain: &'a Chain,
    random: StdRng,
    store: StoreId,
    is_offline: bool,
    /// What each card was given, less what it spent and what was taken back.
    balances: BTreeMap<(String, Wallet), Money>,
    sales: Vec<Sale>,
    seen: BTreeMap<(MovementKind, Wallet), u32>,
}

impl Trade<'_> {
    /// `None` if the till refuses.
    async fn try_to(&self, command: TillCommand) -> Option<TillReply> {
        self.chain.ask(&self.store, TILL, SETTLE_DEADLINE, command).await.expect("the till answers").ok()
    }

    async fn must(&self, command: TillCommand) -> TillReply {
        let reply = self.chain.ask(&self.store, TILL, SETTLE_DEADLINE, command.clone()).await;
        reply.expect("the till answers").unwrap_or_else(|error| panic!("{command:?}: {error}"))
    }

    async fn due(&self) -> Money {
        self.chain.view(&self.store, TILL).await.expect("a view").due
    }

    fn pick<T: Copy>(&mut self, of: &[T]) -> T {
        of[self.random.random_range(0..of.len())]
    }

    fn spendable(&self, number: &str, wallet: Wallet) -> Money {
        self.balances.get(&(number.to_owned(), wallet)).copied().unwrap_or_default().max(Money::ZERO)
    }

    /// Tries to pay with all that a card has, up to half of what is due; offline with a penny more first. An online
    /// store waits for other stores before it declines, which is too slow for every customer.
    async fn spend(&self, number: &str, wallet: Wallet, tender: TenderKind) {
        let has = self.spendable(number, wallet);
        let half = Money::from_minor(self.due().await.minor() / 2);
        let pay = |amount| TillCommand::Pay { tender, amount, number: Some(number.to_owned()) };
        if self.is_offline {
            assert!(self.try_to(pay(has + Money::from_minor(1))).await.is_none(), "{number} spent more than {has}");
        }
        self.try_to(pay(has.min(half))).await;
    }

    async fn identify(&self, number: &str) {
        self.must(TillCommand::Customer { number: number.to_owned() }).await;
        let known = async || self.chain.view(&self.store, TILL).await.ok()?.account.clone()?.known;
        if let Identification::Customer(customer) = eventually("the customer", SETTLE_DEADLINE, known).await {
            let points = &customer.wallets[0];
            let has = self.spendable(number, Wallet::Points);
            assert!(points.here <= has, "{number} has {has}, and the store would approve {points:?}");
            assert!(!customer.online || points.balance == has, "{number} has {has}, and is shown {points:?}");
        }
    }

    async fn sell(&mut self) {
        let sell = |code: &str, count: usize| {
            let item = ItemChoice::Code(ItemCode(code.to_owned()));
            let quantity = count.to_string().parse().expect("pieces");
            TillCommand::Sell { item, quantity, price: None, vat: None }
        };
        let mut pieces = Vec::new();
        for _ in 0..self.pick(&[1, 2]) {
            let code = self.pick(&["MILK", "CHOC", "COFFEE"]);
            let count = self.pick(&[1, 2, 3]);
            pieces.extend(vec![self.must(sell(code, count)).await.line.expect("a line"); count]);
        }
        let customer = self.pick(&CUSTOMERS);
        let gift = gift_number("2777", self.pick(&[1, 2]));
        let loads = self.random.random_ratio(1, 3);
        if loads {
            self.try_to(sell("GIFT", 1)).await;
            self.must(TillCommand::Answer(PromptAnswer::Gift(gift.clone()))).await;
        }
        self.identify(customer).await;
        if self.random.random_ratio(2, 3) {
            self.spend(customer, Wallet::Points, TenderKind::Points).await;
        }
        if self.random.random_ratio(2, 3) {
            self.spend(&gift, Wallet::Gift, TenderKind::Gift).await;
        }
        for _ in 0..self.pick(&[0, 1, 2]) {
            let tender = self.pick(&[TenderKind::Card, TenderKind::Qr, TenderKind::Cash]);
            let amount = Money::from_minor(self.due().await.minor() / 3);
            self.must(TillCommand::Pay { tender, amount, number: None }).await;
        }
        let (tender, over) = self.pick(&[(TenderKind::Card, 0), (TenderKind::Cash, 0), (TenderKind::Cash, 5_000)]);
        let amount = self.due().await + Money::from_minor(over);
        let sale = self.must(TillCommand::Pay { tender, amount, number: None }).await.receipt.expect("a closed sale");
        self.count(&sale);
        self.sales.push(Sale { uid: sale.uid, store: self.store.clone(), loads, pieces, open: parts(&sale) });
    }

    /// Returns a piece of a sale of this store, refunded the way it was paid.
    async fn take_back(&mut self) {
        let can = |sale: &Sale| !sale.pieces.is_empty() && sale.store == self.store;
        let places: Vec<usize> = (0..self.sales.len()).filter(|place| can(&self.sales[*place])).collect();
        if places.is_empty() {
            return;
        }
        let place = self.pick(&places);
        let sale = &mut self.sales[place];
        let line = sale.pieces.swap_remove(self.random.random_range(0..sale.pieces.len()));
        let lines = vec![ReturnLine { line, quantity: Quantity::ONE, reason: None }];
        let command = TillCommand::Return { of: Some(sale.uid), lines, tender: TenderKind::Card };
        let returned = self.must(command.clone()).await.receipt.expect("a closed return");
        self.count(&returned);
        for (part, amount) in parts(&returned) {
            let open = self.sales[place].open.entry(part.clone()).or_default();
            assert!(amount <= *open, "{amount} of {part} went back, and only {open} was left of it");
            *open -= amount;
        }
        if !self.sales[place].pieces.contains(&line) {
            assert!(self.try_to(command).await.is_none(), "a piece came back twice");
        }
    }

    fn count(&mut self, receipt: &Receipt) {
        let tendered: Money = receipt.tenders.iter().map(|tender| tender.amount).sum();
        assert_eq!(tendered - receipt.change, receipt.total);
        for operation in &receipt.accounts {
            let balance = self.balances.entry((operation.number.clone(), operation.wallet)).or_default();
            assert!(
                operation.kind != MovementKind::Spend || operation.amount <= *balance,
                "{operation:?} of {balance}"
            );
            match operation.kind {
                MovementKind::Spend | MovementKind::TakeBack => *balance -= operation.amount,
                MovementKind::Earn | MovementKind::PutBack | MovementKind::Load => *balance += operation.amount,
            }
            *self.seen.entry((operation.kind, operation.wallet)).or_default() += 1;
        }
    }

    /// Waits until the connected nodes agree. The head office must then hold no more than may be spent.
    async fn compare(&self) {
        self.chain.settle(SETTLE_DEADLINE).await.expect("settled");
        for ((number, wallet), balance) in self.balances.clone().into_iter().filter(|_| !self.is_offline) {
            let look = move |root: &mut Root, _| {
                let account = wallet_by_number(root, &number, wallet, None).expect("a wallet");
                [root.net_balance(account), root.total(account)].map(Money::from_minor)
            };
            let book = self.chain.hq().expect("hq").accounts().ask(Vec::new(), look).await.expect("an answer");
            assert_eq!(book, [balance, balance.max(Money::ZERO)], "{wallet:?} at the head office");
        }
    }

    async fn customers(&mut self, count: u32) {
        for _ in 0..count {
            if !self.is_offline {
                self.store = StoreId::new(self.pick(&["S1", "S2"])).expect("a store");
            }
            if self.random.random_ratio(1, 2) {
                self.sell().await
            } else {
                self.take_back().await
            }
            self.compare().await;
        }
    }
}

/// What a receipt moved: by tender, and by the sale's operation on an account.
fn parts(receipt: &Receipt) -> BTreeMap<String, Money> {
    let mut parts = BTreeMap::from([(super::word(TenderKind::Cash), -receipt.change)]);
    let tenders = receipt.tenders.iter().map(|tender| (super::word(tender.tender), tender.amount));
    let operations = receipt.accounts.iter().map(|what| (what.of.unwrap_or(what.operation).to_string(), what.amount));
    for (part, amount) in tenders.chain(operations) {
        *parts.entry(part).or_default() += amount;
    }
    parts
}

#[test]
#[ignore = "slow"]
fn nobody_spends_more_than_was_given_and_every_refund_was_paid() {
    let seed = effort::setting("OPENSTORE_SHIFTS_SEED").unwrap_or_else(effort::first_seed);
    println!("seed {seed}");
    check_and(FIXTURE, async |chain| {
        let mut random = StdRng::seed_from_u64(seed);
        let mut store = super::store();
        let (mut balances, mut sales, mut seen) = Default::default();
        for round in 1..=ROUNDS_MAX {
            let is_offline = round % 2 == 0;
            chain.set_store_link(&store, !is_offline).await.expect("a link");
            let mut trade = Trade { chain, random, store, is_offline, balances, sales, seen };
            trade.compare().await;
            trade.customers(25).await;
            // The store that is cut off next has seen every customer since their last visit elsewhere.
            for customer in CUSTOMERS {
                trade.identify(customer).await;
                trade.must(TillCommand::Cancel).await;
            }
            trade.compare().await;
            Trade { random, store, balances, sales, seen, .. } = trade;
            if round >= effort::share(3, ROUNDS_MAX) && !is_offline && seen.len() == MOVEMENTS {
                break;
            }
        }
        println!("{seen:?}");
        assert_eq!(seen.len(), MOVEMENTS, "points and gift cards were given, spent and returned: {seen:?}");
        for sale in sales.iter().filter(|sale| sale.pieces.is_empty() && !sale.loads) {
            assert!(sale.open.values().all(|open| open.is_zero()), "all goods came back, but not {:?}", sale.open);
        }
    });
}
