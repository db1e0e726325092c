//! A cashier's day at a real terminal: separate programs, keys as bytes, and the screen read back.

mod day;
mod goods;
mod payment;
mod rights;
mod rules;
mod shift;
mod strokes;

use domain::ids::TillId;
use sandbox::emulator::Emulator;
use sandbox::in_system;
use sandbox::process_shop::{Counter, ProcessShop};
use sandbox::terminal::{CASH, Terminal};

use super::HEAD;

/// A till in use.
struct Desk {
    counter: Counter,
    till: Terminal,
    /// The number of the next receipt.
    next: u64,
}

impl Desk {
    /// Anna opens the shift and sells milk, so the catalogue must have arrived.
    async fn open(shop: &ProcessShop, till: u32) -> Desk {
        Desk::at(shop, shop.counter_with_card(TillId(till)).await).await
    }

    async fn at(shop: &ProcessShop, counter: Counter) -> Desk {
        let mut desk = Desk { till: shop.till(&counter), counter, next: 2 };
        desk.till.open_shift().await;
        desk.till.sell(1).await;
        desk
    }

    /// Scan it, and see its row.
    async fn scan(&mut self, code: &str, row: &str) {
        self.till.scan(code).await;
        self.till.hides("RECEIPT 0").await;
        self.till.shows(row).await;
    }

    /// Pay the exact amount with the key of a tender.
    async fn pay(&mut self, tender: &str, total: &str) {
        self.till.pay(tender).await;
        self.closed(total).await;
    }

    async fn pay_in_cash(&mut self, total: &str) {
        self.pay(CASH, total).await;
    }

    async fn closed(&mut self, total: &str) {
        self.till.closed(self.next).await;
        self.till.shows(&format!("total {total}")).await;
        self.next += 1;
        // Wait until the till has finished it, not only the screen.
        self.till.shows(&format!("receipt {:08}", self.next)).await;
    }

    /// F9 and a digit of the menu.
    async fn menu(&mut self, digit: &str) {
        self.till.press(sandbox::terminal::F9).await;
        self.till.shows("Cashier's menu").await;
        self.till.press(digit).await;
    }

    /// Pavel approves `right`.
    async fn approve(&mut self, right: &str) {
        self.till.shows("A supervisor must allow this").await;
        self.till.shows(&format!("To approve: {right}")).await;
        for field in ["2\r", "2222\r", "seen\r"] {
            self.till.press(field).await;
        }
        self.till.hides("A supervisor must allow this").await;
    }

    /// Everything is sent, the cashier leaves, and the journal is intact.
    async fn leave(mut self, shop: &ProcessShop) {
        self.till.shows("all sent").await;
        self.till.leave().await;
        shop.verify_journal(self.counter.till).await;
    }

    fn terminal(&self) -> &Emulator {
        self.counter.card.as_ref().expect("a payment terminal")
    }

    fn documents(&self) -> usize {
        self.counter.fiscal.documents().len()
    }
}

#[test]
#[ignore = "slow"]
fn goods_come_by_scanner_key_and_search() {
    in_system(async {
        let shop = ProcessShop::prepare();
        let _running = shop.start().await;
        let mut desk = Desk::open(&shop, 1).await;
        goods::quantity_before_and_after(&mut desk).await;
        goods::a_void_stays_in_sight(&mut desk).await;
        goods::bursts_confirm_nothing(&mut desk).await;
        goods::two_returns_after_a_code(&mut desk).await;
        goods::once_more(&mut desk).await;
        goods::a_scan_on_a_cyrillic_layout(&mut desk).await;
        goods::search_by_name_and_code(&mut desk).await;
        let ukrainian = Counter { language: "uk", ..shop.counter(TillId(2)).await };
        let _other = goods::a_sale_in_ukrainian(&shop, &ukrainian).await;
        shop.hq_has(9).await;
        desk.leave(&shop).await;
    });
}

#[test]
#[ignore = "slow"]
fn money_is_taken_once() {
    in_system(async {
        let shop = ProcessShop::prepare();
        let _running = shop.start().await;
        let mut desk = Desk::open(&shop, 1).await;
        payment::a_double_press_pays_once(&mut desk).await;
        payment::an_approval_without_an_answer(&mut desk).await;
        payment::a_terminal_that_hangs_is_stopped(&mut desk).await;
        payment::a_refused_document_is_settled(&mut desk).await;
        shop.hq_has(6).await;
        desk.leave(&shop).await;
    });
}

#[test]
#[ignore = "slow"]
fn supervisors_allow_what_a_cashier_may_not() {
    in_system(async {
        let shop = ProcessShop::prepare();
        let _running = shop.start().await;
        let mut desk = Desk::open(&shop, 1).await;
        rights::a_discount_asks_each_time(&mut desk).await;
        rights::cancelling_asks(&mut desk).await;
        rights::a_locked_till_keeps_its_receipt(&mut desk).await;
        shop.hq_has(3).await;
        desk.leave(&shop).await;
        let cancelled = shop.rows("cancelled?format=json").await.expect("the head office answers");
        assert_eq!(cancelled.len(), 1, "{cancelled:?}");
        assert_eq!((&cancelled[0]["total"], &cancelled[0]["approver"]), (&"232.30".into(), &"2".into()));
        // 10 % off the coffee is also 10 % off its tax: 8.17 for the milk, 56.64 for the coffee, 4.14 for the bread.
        assert_eq!(shop.report(), format!("{HEAD}S1/1,3,449.50,0.00,449.50,68.95\n"));
    });
}

#[test]
#[ignore = "slow"]
fn goods_that_are_not_for_everybody() {
    in_system(async {
        let shop = ProcessShop::prepare();
        let _running = shop.start().await;
        let mut desk = Desk::open(&shop, 1).await;
        rules::a_marked_bottle(&mut desk).await;
        rules::beer_asks_the_age(&mut desk).await;
        shop.hq_has(3).await;
        desk.leave(&shop).await;
    });
}

#[test]
#[ignore = "slow"]
fn a_shift_from_its_float_to_its_count() {
    in_system(async {
        let shop = ProcessShop::prepare();
        let _running = shop.start().await;
        shift::settings(&shop).await;
        let mut desk = Desk::open(&shop, 1).await;
        let mut other = Desk::open(&shop, 2).await;
        shift::set_aside_here_and_taken_up_there(&mut desk, &mut other).await;
        shift::training_leaves_nothing(&mut other).await;
        shift::goods_come_back_up_to_what_was_sold(&mut desk).await;
        shift::the_count_is_blind(&mut desk).await;
        shop.hq_has(8).await;
        desk.leave(&shop).await;
        other.leave(&shop).await;
    });
}

#[test]
#[ignore = "slow"]
fn a_day_of_slips_and_slow_barcodes_ends_with_an_exact_drawer_in_every_language() {
    in_system(async {
        let shop = ProcessShop::prepare();
        let _running = shop.start().await;
        day::settings(&shop).await;
        let work = async |till, language| {
            let counter = Counter { language, ..shop.counter_with_card(TillId(till)).await };
            let mut day = day::Day::begin(&shop, counter).await;
            day.slow_barcodes_and_wrong_numbers().await;
            day.a_return_and_an_exchange().await;
            day.a_badge_approves_and_cash_is_corrected_to_card().await;
            day.a_lost_answer_is_parked_and_settled_by_the_slip().await;
            day.a_badge_unlocks().await;
            day.end().await;
        };
        if harness::effort::is_long() {
            tokio::join!(work(1, "en"), work(2, "ru"), work(3, "uk"));
        } else {
            Box::pin(work(1, harness::effort::some_of(&["en", "ru", "uk"], 1)[0])).await;
        }
    });
}

#[test]
#[ignore = "slow"]
fn usual_receipts_take_two_to_six_keys() {
    in_system(async {
        let shop = ProcessShop::prepare();
        let _running = shop.start().await;
        day::settings(&shop).await;
        strokes::usual_receipts(&mut Desk::open(&shop, 1).await).await;
    });
}
