//! Simulated cashiers work shifts at real tills, and make one slip in each.
//!
//! A model of the drawer follows the real notes and coins, while the till gets what the cashier keys. A shift has 30 to
//! 90 sales of 1 to 60 pounds, half of them by card, with pickups and cancelled receipts between them. Half of the
//! drawers are also off by a few coins. The slip's kind and place are drawn evenly. One kind is a loss of any amount,
//! which no journal can explain. The mix is our own guess, not a measurement of shops.

use std::collections::BTreeMap;

use domain::drawer::{DrawerCause, DrawerMistake};
use domain::ids::{ItemCode, OperatorNumber, TillId};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::tender::TenderKind;
use harness::effort;
use messages::v1::document::CashKind;
use messages::v1::till::{ItemChoice, TillCommand, TillReply};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use runtime::reference::ActorRef;
use sandbox::shop::Shop;
use sandbox::{PATIENCE, in_system};
use strum::VariantArray;

/// All amounts here are pence.
const NOTES: [i64; 4] = [500, 1_000, 2_000, 5_000];
const PICKUPS: [i64; 4] = [5_000, 10_000, 12_000, 15_000];
const FLOAT: i64 = 45_000;

const POUNDS: &str = r#"
{"do":"operator","store":"S1","till":1,"at":"2026-06-01T09:00:00+01:00","number":"9","name":"Olga","pin":"9999","role":"store_admin"}
{"do":"settings","section":"cash","value":{"denominations":["50","20","10","5","2","1","0.50","0.20","0.10","0.05","0.02","0.01"]}}
{"do":"item","code":"ANY","name":"Goods","price":"1.00","vat":"10"}
{"do":"sign_on","operator":"9","pin":"9999"}
{"do":"link","between":["till","store"],"up":false}
"#;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, VariantArray)]
enum Slip {
    CardKeyedAsCash,
    CashKeyedAsCard,
    ChangeForLargerNote,
    ChangeLeftBehind,
    SaleRungTwice,
    PaidSaleCancelled,
    PickupKeyedTwice,
    PickupNotKeyed,
    PickupLacksZero,
    PickupKeyedAsLoan,
    FloatDigitsSwapped,
    NoteMiscounted,
    CashLost,
}

/// Says what really happened. A loss has no such mistake.
struct Truth {
    mistake: DrawerMistake,
    receipt: Option<u64>,
}

fn pence(amount: i64) -> Money {
    Money::from_minor(amount)
}

struct SimulatedCashier {
    till: ActorRef<TillCommand>,
    random: StdRng,
    /// This is what really lies in the drawer.
    drawer: i64,
}

impl SimulatedCashier {
    async fn keys(&self, command: TillCommand) -> TillReply {
        self.till.ask_within(PATIENCE, command).await.expect("the till answers").expect("it accepts")
    }

    /// Small baskets are the commonest.
    fn basket(&mut self) -> i64 {
        let bound = self.random.random_range(300..6_000);
        self.random.random_range(100..bound)
    }

    /// A fifth of the customers have the exact sum. The others give notes of one worth.
    fn handed_over(&mut self, total: i64) -> i64 {
        let note = *NOTES.choose(&mut self.random).expect("a note");
        if self.random.random_ratio(1, 5) { total } else { (total + note - 1) / note * note }
    }

    async fn rings_up(&self, total: i64) {
        let item = ItemChoice::Code(ItemCode("ANY".to_owned()));
        self.keys(TillCommand::Sell { item, quantity: Quantity::ONE, price: Some(pence(total)), vat: None }).await;
    }

    /// Returns the receipt's number.
    async fn sells(&self, total: i64, tender: TenderKind, given: i64) -> Option<u64> {
        self.rings_up(total).await;
        let paid = self.keys(TillCommand::Pay { tender, amount: pence(given), number: None }).await;
        Some(paid.receipt.expect("it is paid").sequence)
    }

    async fn moves(&self, kind: CashKind, amount: i64) {
        self.keys(TillCommand::MoveCash { kind, amount: pence(amount), reason: String::new() }).await;
    }

    async fn works_without_a_slip(&mut self, sales: u32) {
        for _ in 0..sales {
            let total = self.basket();
            if self.random.random_ratio(1, 30) {
                self.rings_up(total).await;
                self.keys(TillCommand::Cancel).await;
            } else if self.random.random_bool(0.5) {
                self.sells(total, TenderKind::Card, total).await;
            } else {
                let given = self.handed_over(total);
                self.sells(total, TenderKind::Cash, given).await;
                self.drawer += total;
            }
            if self.drawer > FLOAT + 15_000 && self.random.random_ratio(1, 5) {
                let pickup = *PICKUPS.choose(&mut self.random).expect("a sum");
                self.moves(CashKind::Pickup, pickup).await;
                self.drawer -= pickup;
            }
        }
    }

    async fn slips_in_a_sale(&mut self, slip: Slip) -> Truth {
        let total = self.basket();
        let mut receipt = None;
        let mistake = match slip {
            Slip::CardKeyedAsCash => {
                receipt = self.sells(total, TenderKind::Cash, total).await;
                return Truth { mistake: DrawerMistake::CashWasCard, receipt };
            }
            Slip::CashKeyedAsCard => {
                receipt = self.sells(total, TenderKind::Card, total).await;
                DrawerMistake::CardWasCash
            }
            Slip::ChangeForLargerNote => {
                let place = self.random.random_range(0..NOTES.len() - 1);
                let given = NOTES[place];
                let keyed = NOTES[place + 1];
                let total = total.min(self.random.random_range(100..given));
                receipt = self.sells(total, TenderKind::Cash, keyed).await;
                self.drawer += given - (keyed - total);
                return Truth {
                    mistake: DrawerMistake::WrongNote { keyed: pence(keyed), given: pence(given) },
                    receipt,
                };
            }
            Slip::ChangeLeftBehind => {
                let given = (total / 1_000 + 1) * 1_000;
                receipt = self.sells(total, TenderKind::Cash, given).await;
                self.drawer += given - total;
                DrawerMistake::ChangeKept
            }
            Slip::SaleRungTwice => {
                self.sells(total, TenderKind::Cash, total).await;
                receipt = self.sells(total, TenderKind::Cash, total).await;
                DrawerMistake::SaleTwice
            }
            _ => {
                self.rings_up(total).await;
                self.keys(TillCommand::Cancel).await;
                DrawerMistake::CancelledButPaid
            }
        };
        self.drawer += total;
        Truth { mistake, receipt }
    }

    async fn slips_in_a_pickup(&mut self, slip: Slip) -> DrawerMistake {
        let taken = *PICKUPS.choose(&mut self.random).expect("a sum");
        self.drawer -= taken;
        match slip {
            Slip::PickupKeyedTwice => {
                self.moves(CashKind::Pickup, taken).await;
                let sales_between = self.random.random_range(0..3);
                self.works_without_a_slip(sales_between).await;
                self.moves(CashKind::Pickup, taken).await;
                DrawerMistake::MovedTwice { keyed: pence(-taken) }
            }
            Slip::PickupLacksZero => {
                self.moves(CashKind::Pickup, taken / 10).await;
                DrawerMistake::MoveMistyped { keyed: pence(-taken / 10), meant: pence(-taken) }
            }
            Slip::PickupKeyedAsLoan => {
                self.moves(CashKind::Loan, taken).await;
                DrawerMistake::MovedWrongWay { keyed: pence(taken) }
            }
            _ => DrawerMistake::MoveNotKeyed,
        }
    }

    async fn slips(&mut self, slip: Slip, keyed_float: i64) -> Option<Truth> {
        let mistake = match slip {
            Slip::PickupKeyedTwice | Slip::PickupNotKeyed | Slip::PickupLacksZero | Slip::PickupKeyedAsLoan => {
                self.slips_in_a_pickup(slip).await
            }
            Slip::FloatDigitsSwapped => DrawerMistake::FloatMistyped { keyed: pence(keyed_float), meant: pence(FLOAT) },
            Slip::NoteMiscounted => {
                let worth = *NOTES.choose(&mut self.random).expect("a note");
                self.drawer += if self.random.random_bool(0.5) { worth } else { -worth };
                DrawerMistake::PiecesMiscounted { worth: pence(worth) }
            }
            Slip::CashLost => {
                self.drawer -= self.basket();
                return None;
            }
            _ => return Some(self.slips_in_a_sale(slip).await),
        };
        Some(Truth { mistake, receipt: None })
    }

    /// Returns true if the till names the slip, with its amounts and its receipt.
    async fn works_a_shift(&mut self, slip: Slip) -> bool {
        self.drawer = FLOAT;
        let float = if slip == Slip::FloatDigitsSwapped { 54_000 } else { FLOAT };
        let operator = OperatorNumber("9".to_owned());
        self.keys(TillCommand::OpenShift { operator, pin: "9999".to_owned(), float: pence(float) }).await;
        let sales = self.random.random_range(30..=90);
        let before = self.random.random_range(0..=sales);
        self.works_without_a_slip(before).await;
        let truth = self.slips(slip, float).await;
        self.works_without_a_slip(sales - before).await;
        if self.random.random_bool(0.5) {
            self.drawer += self.random.random_range(-20..=20);
        }

        let causes = self.keys(TillCommand::Count { counted: pence(self.drawer).into() }).await.causes;
        self.keys(TillCommand::CloseShift { counted: Some(pence(self.drawer).into()) }).await;
        assert!(causes.len() <= 3, "{causes:?}");
        let names = |truth: &Truth, cause: &DrawerCause| {
            cause.mistake == truth.mistake && truth.receipt.is_none_or(|receipt| cause.receipts.contains(&receipt))
        };
        truth.is_some_and(|truth| causes.iter().any(|cause| names(&truth, cause)))
    }
}

/// Returns whether each slip was named. A card that a connected terminal has charged cannot have been cash.
async fn shifts_at_a_till(has_terminal: bool, count: usize) -> Vec<(Slip, bool)> {
    let mut shop = Shop::empty(async |options| {
        options.has_fiscal_devices = false;
        options.till_file =
            (!has_terminal).then(|| serde_json::from_str(r#"{"number":1,"fiscal":"none"}"#).expect("settings"));
    })
    .await;
    shop.run(POUNDS).await;
    let store = shop.store.clone();
    let till = shop.chain().commands(&store, TillId(1)).expect("the till runs");
    let random = StdRng::seed_from_u64(effort::first_seed() * 2 + u64::from(has_terminal));
    let mut cashier = SimulatedCashier { till, random, drawer: 0 };
    let possible = Slip::VARIANTS.iter().filter(|slip| !has_terminal || **slip != Slip::CashKeyedAsCard);
    let mut results = Vec::new();
    for slip in possible.cycle().take(count) {
        results.push((*slip, cashier.works_a_shift(*slip).await));
    }
    shop.close().await;
    results
}

#[test]
#[ignore = "long"]
fn the_true_cause_is_among_the_first_three_for_four_slips_in_five() {
    in_system(async {
        let shifts = effort::share(12, 100);
        let (connected, apart) = tokio::join!(shifts_at_a_till(true, shifts), shifts_at_a_till(false, shifts));
        let mut missed = BTreeMap::<Slip, usize>::new();
        for (slip, _) in connected.iter().chain(&apart).filter(|(_, is_named)| !is_named) {
            *missed.entry(*slip).or_default() += 1;
        }
        let named = 2 * shifts - missed.values().sum::<usize>();
        println!("{named} of {} slips were named; missed: {missed:?}", 2 * shifts);
        assert!(named * 5 >= 2 * shifts * 4, "{missed:?}");
    });
}
