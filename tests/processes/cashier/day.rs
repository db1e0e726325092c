//! A day full of slips, in any language, with a scanner whose keys arrive one by one.

use cashier::texts::ScreenTexts;
use domain::money::Money;
use sandbox::process_shop::{Counter, ProcessShop};
use sandbox::terminal::{BREAD, CARD, CASH, COFFEE, CTRL_L, ESC, F5, F7, F8, F9, MILK, Terminal, UP};
use serde_json::json;
use till::SagaStep;

/// EAN-8: as an amount it would be 46 million.
const GUM: &str = "46000019";
const ANNAS_BADGE: &str = "BADGE-OF-ANNA-1";
pub(super) const BADGE: &str = "BADGE-OF-PAVEL-2";

pub(super) async fn settings(shop: &ProcessShop) {
    shop.put("till-settings/limits", &json!({ "change_max": "2000.00" })).await;
    let pavel = json!({ "name": "Pavel Smirnov", "pin": "2222", "role": "senior_cashier", "card": BADGE });
    shop.put("operators/2", &pavel).await;
    let anna = json!({ "name": "Anna Ivanova", "pin": "1111", "role": "cashier", "card": ANNAS_BADGE });
    shop.put("operators/1", &anna).await;
    let goods = "code,name,price,vat,barcodes,unit,buy_back\n";
    let rows =
        format!("GUM,Gum,39.00,22,{GUM},piece,false\n21,Cheese,749.00,10,,kg,false\n77,Bottle,5.00,22,,piece,true\n");
    shop.import(format!("{goods}{rows}")).await;
}

pub(super) struct Day {
    counter: Counter,
    till: Terminal,
    texts: ScreenTexts,
}

impl Day {
    /// Opens the shift and sells gum; the till dies as that receipt closes, and then shows its change.
    pub(super) async fn begin(shop: &ProcessShop, counter: Counter) -> Day {
        let texts = ScreenTexts::new(counter.language.parse().expect("a language"));
        let mut day = Day { till: shop.mortal_till(&counter, SagaStep::Closed), counter, texts };
        day.says("form-open-shift").await;
        day.till.press("1\r").await;
        day.until_loaded(&["1111\r", "5000\r"], &texts.tr("hint-sale")).await;
        day.until_loaded(&[&format!("{GUM}\r")], "1 Gum").await;
        day.total().await;
        day.till.press("100\r").await;
        assert_eq!(day.till.ended().await.as_deref(), Some("Killed"));
        day.till = shop.till(&day.counter);
        day.closed(1, "tender-cash", "100").await;
        day.says("change").await;
        day.till.press(ESC).await;
        day.sum("change-before", "61").await;
        day
    }

    /// Repeats the keys while the till refuses them for want of its staff list or catalogue.
    async fn until_loaded(&mut self, keys: &[&str], seen: &str) {
        let refused = self.texts.tr("way-out");
        let look = |words: &str| words.contains(seen).then_some(true).or(words.contains(&refused).then_some(false));
        for _ in 0..200 {
            self.keys(keys).await;
            if self.till.look(seen, look).await.expect("the till stays") {
                return;
            }
            self.dismiss().await;
        }
        panic!("the till never got its data:\n{}", self.till.screen());
    }

    async fn keys(&mut self, keys: &[&str]) {
        for key in keys {
            self.till.press(key).await;
        }
    }

    async fn says(&mut self, key: &str) {
        self.till.shows(&self.texts.tr(key)).await;
    }

    async fn after(&mut self, key: &str, says: &str) {
        self.till.press(key).await;
        self.says(says).await;
    }

    async fn sum(&mut self, key: &str, amount: &str) {
        let amount: Money = amount.parse().expect("an amount");
        self.till.shows(&format!("{} {}", self.texts.tr(key), self.texts.money(amount))).await;
    }

    /// Esc, which takes the text `key` off the screen.
    async fn escape(&mut self, key: &str) {
        self.says(key).await;
        self.till.press(ESC).await;
        self.till.hides(&self.texts.tr(key)).await;
    }

    async fn dismiss(&mut self) {
        self.escape("way-out").await;
    }

    async fn total(&mut self) {
        self.after("+", "hint-payment").await;
    }

    async fn scan(&mut self, code: &str, row: &str) {
        self.till.scan(code).await;
        self.till.hides(&self.texts.tr("hint-next-customer")).await;
        self.till.shows(row).await;
    }

    async fn slow_gum(&mut self) {
        self.till.key_in(&format!("{GUM}\r")).await;
    }

    async fn closed(&mut self, sequence: u64, tender: &str, amount: &str) {
        self.till.shows(&self.texts.tr_with("closed", [("n", format!("{sequence:08}").into())])).await;
        self.sum(tender, amount).await;
    }

    /// Receipt 2: milk, gum, bread and 350 g of cheese.
    pub(super) async fn slow_barcodes_and_wrong_numbers(&mut self) {
        self.scan(MILK, "1 Milk").await;
        self.total().await;
        self.slow_gum().await;
        self.till.shows("2 Gum").await;
        self.after("-", "foot-ask").await;
        self.slow_gum().await;
        self.dismiss().await;
        self.escape("foot-ask").await;
        self.after(UP, "selected-line").await;
        // The scanner stalls after three digits.
        self.keys(&[&BREAD[..3], &format!("{}\r", &BREAD[3..])]).await;
        self.till.shows("3 Bread").await;
        self.says("last-line").await;
        self.after("21\r", "field-weight").await;
        self.slow_gum().await;
        self.dismiss().await;
        self.till.press("350\r").await;
        self.escape("ask-number").await;
        self.till.press("0.35\r").await;
        self.till.shows("4 Cheese").await;
        self.after("5%", "discount").await;
        self.sum("discount", "-21.83").await;
        self.keys(&[F5, "7"]).await;
        self.after("\r", "done-no-discount").await;
        self.total().await;
        self.till.press("50\r").await;
        self.sum("tender-cash", "50").await;
        self.after(F8, "done-undone").await;
        // Over this shop's limit, though not over the default one.
        self.till.press("5000\r").await;
        self.escape("ask-number").await;
        self.till.press("500\r").await;
        self.closed(2, "tender-cash", "500").await;
        self.sum("total-small", "436.55").await;
    }

    async fn pick_from_receipt_2(&mut self, code: &str, row: &str) {
        self.keys(&[F8, "1"]).await;
        self.after("2\r", "foot-back").await;
        self.scan(code, row).await;
    }

    /// Receipts 3 to 5.
    pub(super) async fn a_return_and_an_exchange(&mut self) {
        self.pick_from_receipt_2(MILK, "Milk 1 / 1").await;
        self.till.press("+").await;
        self.sum("to-give-back", "89.90").await;
        self.till.press(CASH).await;
        self.closed(3, "tender-cash", "89.90").await;
        self.pick_from_receipt_2(BREAD, "Bread 1 / 1").await;
        self.till.press(F8).await;
        self.sum("taken-back", "-45.50").await;
        self.scan(COFFEE, "1 Coffee").await;
        self.total().await;
        self.till.press(CASH).await;
        self.closed(4, "tender-cash", "303.50").await;
    }

    /// Receipts 6 to 8.
    pub(super) async fn a_badge_approves_and_cash_is_corrected_to_card(&mut self) {
        self.scan(COFFEE, "1 Coffee").await;
        self.after("20%", "asks-approval-title").await;
        self.sum("field-amount", "69.80").await;
        self.till.scan(BADGE).await;
        self.till.hides(&self.texts.tr("asks-approval-title")).await;
        self.total().await;
        self.till.press(CASH).await;
        self.closed(6, "tender-cash", "279.20").await;
        self.keys(&[F8, "5"]).await;
        self.till.hides(&self.texts.tr("menu-buy-back")).await;
        self.after("\r", "ask-correct-what").await;
        self.till.press(CARD).await;
        self.closed(8, "tender-card", "279.20").await;
    }

    pub(super) async fn a_lost_answer_is_parked_and_settled_by_the_slip(&mut self) {
        self.scan(MILK, "1 Milk").await;
        self.total().await;
        let terminal = self.counter.card.as_mut().expect("a payment terminal");
        terminal.fault("no_answer_after_commit");
        self.till.press(CARD).await;
        let charged = async || terminal.charges().get(1).cloned();
        sandbox::eventually("the charge", sandbox::PATIENCE, charged).await;
        terminal.kill();
        self.says("terminal-do-park").await;
        self.after(F7, "hint-sale").await;
        self.scan(BREAD, "1 Bread").await;
        self.keys(&[F8, "4"]).await;
        self.says("lead-buy-back").await;
        self.after("2*77\r", "done-exchange").await;
        self.total().await;
        self.till.press(CASH).await;
        self.sum("tender-cash", "35.50").await;
        self.after(F7, "list-parked").await;
        self.after("1", "terminal-do-s").await;
        self.keys(&["s", "1"]).await;
        self.after("\r", "asks-approval-title").await;
        self.till.scan(BADGE).await;
        // Keys are dropped until the payment has ended.
        self.says("hint-next-customer").await;
        self.sum("tender-card", "89.90").await;
    }

    pub(super) async fn a_badge_unlocks(&mut self) {
        self.after(CTRL_L, "hint-locked").await;
        self.till.scan("BADGE-OF-NOBODY").await;
        self.dismiss().await;
        self.says("hint-locked").await;
        self.till.scan(ANNAS_BADGE).await;
        self.says("hint-sale").await;
    }

    /// The drawer holds exactly what the receipts say, so no barcode became money.
    pub(super) async fn end(mut self) {
        self.keys(&[F9, "4"]).await;
        self.says("lead-close").await;
        self.slow_gum().await;
        self.dismiss().await;
        self.after("5700\r", "ask-close").await;
        self.sum("short", "24.65").await;
        self.after("r", "lead-close").await;
        self.till.press("5724.65").await;
        self.till.shows("5724.65").await;
        self.after("\r", "ask-close").await;
        self.after("z", "report-z").await;
        self.sum("exact", "0").await;
    }
}
