//! Random receipts with points and a gift card, lost answers, dead lines and power cuts: what was asked is taken once or
//! given back, and when everything has come back the customer has exactly what there was.

use std::sync::{Arc, Mutex};

use domain::ids::ReceiptId;
use domain::money::Money;
use domain::receipt::account::MovementKind;
use domain::tender::{TenderKind, Wallet};
use harness::effort;
use messages::v1::receipt::Receipt;
use messages::v1::till::{TillCommand, TillError, TillReply};
use till::SagaStep;

use crate::accounts::{CARD, GIFT, balance, burn, card, gift, holds, points, settle, until, with_accounts};
use crate::random::Dice;
use crate::shop::accounts::ROUBLES;
use crate::shop::{Counter, TillRig, back, money, pay, sell};

/// A failure names its seed: `TILL_SEED=7 cargo test --test till accounts_random -- --include-ignored` repeats it.
const RECEIPTS: u32 = 60;
/// A seed that has had fewer power cuts goes on.
const CUTS_MIN: u32 = 3;
const CODES: [&str; 6] = ["MILK", "COFFEE", "CHOC", "SHAMPOO", "BATT", "BEER"];
const STEPS: [SagaStep; 7] = [
    SagaStep::AccountAsked,
    SagaStep::AccountAnswered,
    SagaStep::Paying,
    SagaStep::Paid,
    SagaStep::Fiscalising,
    SagaStep::Registered,
    SagaStep::Closed,
];

/// The node is gone; another life goes on.
struct Dead;

struct Story<'a> {
    shop: &'a TillRig,
    dice: Dice,
    cut: Arc<Mutex<Option<SagaStep>>>,
    receipts: u32,
    cuts: u32,
}

#[test]
#[ignore = "slow"]
fn random_receipts_give_back_exactly_what_they_took() {
    let seed = effort::setting("TILL_SEED").unwrap_or_else(effort::first_seed);
    println!("seed {seed}");
    let cut: Arc<Mutex<Option<SagaStep>>> = Arc::default();
    let hook = cut.clone();
    let shop = with_accounts(TillRig::dying(Arc::new(move |step| {
        let mut cut = hook.lock().expect("nobody fails while he holds it");
        if *cut == Some(step) {
            *cut = None;
            drop(cut);
            panic!("power cut at {step:?}");
        }
    })));
    let mut story = Story { shop: &shop, dice: Dice(seed.max(1)), cut, receipts: 0, cuts: 0 };
    while shop.run(async |counter| story.live(counter).await).is_err() {
        story.cuts += 1;
        assert!(story.cut.lock().expect("free").is_none(), "the till died by itself");
    }
    assert!(story.cuts >= CUTS_MIN, "a test that tries nothing proves nothing");
}

impl Story<'_> {
    async fn live(&mut self, counter: &Counter) -> Result<(), Dead> {
        self.heal();
        if counter.view().await.shift.is_none() {
            counter.open_shift("100000.00").await;
        }
        while self.receipts < RECEIPTS || (self.cuts < CUTS_MIN && self.receipts < 10 * RECEIPTS) {
            self.ask(counter, TillCommand::Resume).await?.ok();
            self.ask(counter, TillCommand::Cancel).await?.ok();
            self.receipts += 1;
            self.break_something();
            let done = if self.dice.below(4) == 0 { self.goods_back(counter).await } else { self.sale(counter).await };
            self.heal();
            done?;
        }
        self.ask(counter, TillCommand::Resume).await?.ok();
        self.ask(counter, TillCommand::Cancel).await?.ok();
        self.check(counter).await;
        Ok(())
    }

    async fn ask(&mut self, counter: &Counter, command: TillCommand) -> Result<Result<TillReply, TillError>, Dead> {
        counter.ask(command).await.map_err(|_| Dead)
    }

    fn break_something(&mut self) {
        let upstream = self.shop.upstream.as_ref().expect("accounts");
        match self.dice.below(8) {
            0 | 1 => *self.cut.lock().expect("free") = Some(self.dice.one_of(&STEPS)),
            2 => upstream.knows().accounts.loses_answer = true,
            3 => upstream.knows().no_line = true,
            _ => {}
        }
    }

    fn heal(&mut self) {
        *self.cut.lock().expect("free") = None;
        let mut knows = self.shop.upstream.as_ref().expect("accounts").knows();
        (knows.accounts.loses_answer, knows.no_line) = (false, false);
    }

    async fn sale(&mut self, counter: &Counter) -> Result<(), Dead> {
        for _ in 0..=self.dice.below(3) {
            let code = self.dice.one_of(&CODES);
            let part = (1 + self.dice.below(4)).to_string();
            let sold = self.ask(counter, sell(&part, code)).await?;
            if let Err(TillError::Asks(_)) = sold {
                let answer = TillCommand::Answer(messages::v1::till::PromptAnswer::OldEnough(true));
                self.ask(counter, answer).await?.ok();
            }
        }
        if self.dice.below(4) > 0 {
            self.ask(counter, card()).await?.ok();
        }
        match self.dice.below(4) {
            0 => {
                self.ask(counter, TillCommand::Burn { points: None }).await?.ok();
            }
            1 | 2 => {
                let points = format!("{}.{:02}", self.dice.below(150), self.dice.below(100));
                self.ask(counter, burn(&points)).await?.ok();
            }
            _ => {}
        }
        if self.dice.below(2) == 0 {
            let part = Money::from_minor(counter.view().await.due.minor() / 3);
            self.ask(counter, gift(&part.to_string())).await?.ok();
        }
        if self.dice.below(6) == 0 {
            self.ask(counter, TillCommand::GiveBack).await?.ok();
        }
        if self.dice.below(8) == 0 {
            self.ask(counter, TillCommand::Cancel).await?.ok();
            return Ok(());
        }
        let due = counter.view().await.due;
        self.ask(counter, pay(TenderKind::Cash, &due.to_string())).await?.ok();
        Ok(())
    }

    async fn goods_back(&mut self, counter: &Counter) -> Result<(), Dead> {
        let sales = sales(counter).await;
        if sales.is_empty() {
            return Ok(());
        }
        let of = self.dice.one_of(&sales);
        let line = u32::try_from(1 + self.dice.below(3)).expect("small");
        let part = self.dice.one_of(&["1", "2"]);
        let tender = self.dice.one_of(&[TenderKind::Cash, TenderKind::Gift]);
        self.ask(counter, back(of, &[(line, part)], tender)).await?.ok();
        self.ask(counter, back(of, &[], TenderKind::Cash)).await?.ok();
        Ok(())
    }

    async fn check(&mut self, counter: &Counter) {
        until("all is given back", async || {
            settle(self.shop, counter).await;
            holds(self.shop) == 0
        })
        .await;
        self.balances_agree(counter).await;
        // Everything comes back; then the customer has what there was.
        for sale in sales(counter).await {
            counter.ask(back(sale, &[], TenderKind::Cash)).await.expect("a till").ok();
            counter.ask(TillCommand::Cancel).await.expect("a till").ok();
        }
        settle(self.shop, counter).await;
        self.balances_agree(counter).await;
        assert_eq!(points(self.shop), money("1000.00"), "points are neither won nor lost by returns");
        counter.verify().await;
    }

    /// What the accounts have is what receipts say.
    async fn balances_agree(&self, counter: &Counter) {
        let receipts = closed(counter).await;
        let moved = |wallet| -> Money {
            let operations = receipts.iter().flat_map(|receipt| &receipt.accounts);
            operations
                .filter(|operation| operation.wallet == wallet)
                .map(|operation| match operation.kind {
                    MovementKind::Spend | MovementKind::TakeBack => -operation.amount,
                    MovementKind::Earn | MovementKind::PutBack | MovementKind::Load => operation.amount,
                })
                .sum()
        };
        assert_eq!(points(self.shop), money("1000.00") + moved(Wallet::Points));
        let on_gift = balance(self.shop, GIFT, Wallet::Gift, ROUBLES);
        assert_eq!(on_gift, money("1000.00") + moved(Wallet::Gift));
        assert!(!on_gift.is_negative() && on_gift <= money("1000.00"), "no more goes back than was paid");
        assert!(receipts.iter().flat_map(|receipt| &receipt.accounts).any(|operation| operation.number == CARD));
    }
}

async fn closed(counter: &Counter) -> Vec<Receipt> {
    counter.receipts().await.into_iter().filter(|ended| ended.is_closed()).map(|ended| ended.receipt).collect()
}

async fn sales(counter: &Counter) -> Vec<ReceiptId> {
    closed(counter).await.into_iter().filter(|receipt| receipt.of.is_none()).map(|receipt| receipt.uid).collect()
}
