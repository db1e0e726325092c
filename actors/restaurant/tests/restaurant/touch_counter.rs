//! A café's counter and a bar's tabs by touch, in a real Chromium.

use chrono::TimeDelta;
use domain::ids::TillId;
use domain::money::Money;
use emulators::emulator::Emulator;
use emulators::escpos::PrinterHandle;
use messages::v1::machines::ScreenRole;
use messages::v1::receipt::Receipt;
use sandbox::cafe::Plan;
use sandbox::touch::Tablet;
use sandbox::{PATIENCE, in_system};
use serde_json::{Value, json};

use crate::restaurant::bar_tabs::Bar;
use crate::restaurant::touch::{TouchEvening, plan};

async fn put_settings(evening: &TouchEvening, section: &str, value: Value) {
    let chain = &evening.cafe.chain;
    chain.put_till_settings(section.to_owned(), None, value.to_string()).await.expect("they are published");
    chain.settle(PATIENCE).await.expect("they arrive");
}

fn counter_plan() -> Plan {
    let mut plan = Plan { has_fiscal_devices: false, ..Plan::cafe(0) };
    plan.setup.house.is_counter_service = true;
    plan.setup.house.is_takeaway_usual = true;
    let sizes = json!([{ "name": "Regular", "is_default": true }, { "name": "Large", "price": "40.00" }]);
    let size = json!({ "name": "Size", "least": 1, "most": 1, "modifiers": sizes });
    plan.setup.groups.push(serde_json::from_value(size).expect("a group"));
    restaurant::setup::entry_mut(&mut plan.setup.entries, sandbox::cafe::ESPRESSO).groups = vec!["Size".to_owned()];
    plan
}

#[test]
#[ignore = "needs Chromium, its driver, and AXE_SCRIPT, the path of axe.min.js"]
fn a_coffee_to_go_takes_two_taps_and_the_guest_chooses_a_tip_on_the_display() {
    in_system(async {
        let mut evening = TouchEvening::begin_with(counter_plan(), |_| {}).await;
        evening.tablet.tap("Drinks").await;
        evening.taps(&["Espresso", "Pay by card"], "is paid and sent").await;
        put_settings(&evening, "tips", json!({ "at_counter": true, "low_percent": 5 })).await;
        evening.taps(&["Still water", "120.00 cash"], "Order 102 is paid").await;
        evening.taps(&["Espresso", "Large", "Eat in"], "200.00").await;
        evening.inspect("counter").await;

        let display = Tablet::switch_on().await;
        let pairings = evening.server.site.till(TillId(1)).expect("the till has joined").pairings;
        let code = pairings.make_code(ScreenRole::Display, TimeDelta::minutes(10)).expect("a code");
        display.pair(&format!("http://{}/?code={code}", evening.server.address)).await;
        display.shows("Large").await;
        evening.taps(&["Pay by card"], "The guest is choosing a tip").await;
        display.shows("Would you like to add a tip?").await;
        display.tap("5%").await;
        display.shows("Your number is").await;
        display.switch_off().await;

        let paid = |receipt: &Receipt| {
            format!("{} {} {}", receipt.check.as_ref().unwrap().place, receipt.total, receipt.tips())
        };
        let receipts = Vec::from_iter(evening.cafe.receipts().await.iter().map(paid));
        assert_eq!(receipts, ["takeaway 160.00 0.00", "takeaway 120.00 0.00", "counter 200.00 10.00"]);
        evening.cafe.printed(3).await;

        evening.taps(&["Espresso", "Tables"], "104").await;
        evening.tablet.browser.holds("document.querySelector('.bar nav .count')?.textContent === '1'").await;

        let code = pairings.make_code(ScreenRole::SelfCheckout, TimeDelta::minutes(10)).expect("a code");
        evening.tablet.pair(&format!("http://{}/?code={code}", evening.server.address)).await;
        evening.taps(&["Start", "Grill"], "Burger").await;
        evening.tablet.hides("Ribeye steak").await;
        evening.end().await;
    });
}

#[test]
#[ignore = "needs Chromium, its driver, and AXE_SCRIPT, the path of axe.min.js"]
fn a_tab_is_held_closed_tipped_and_cashed_up_and_its_bartender_clocks_out() {
    in_system(async {
        let (file, bank) = Bar::connect("stripe").await;
        let plan = Plan { has_fiscal_devices: false, ..plan() };
        let mut evening =
            TouchEvening::begin_with(plan, |it| it.till_file = serde_json::from_value(file).unwrap()).await;
        put_settings(&evening, "tips", json!({ "asked": "on_slip", "tab_hold": "100.00" })).await;
        put_settings(&evening, "time_clock", json!({ "is_used": true })).await;
        evening.taps(&["Bar tab"], "Open a tab").await;
        evening.tablet.fill_in(&["rafi"]).await;
        evening.taps(&["Drinks", "Espresso", "Send"], "Kitchen has it").await;
        evening.taps(&["Other actions", "Hold a card for this tab"], "60.00 over").await;
        evening.taps(&["Other actions", "Write the check off"], "This tab has a card").await;
        evening.tablet.shows("Write off only the 60.00").await;
        evening.tablet.tap("Back").await;
        evening.taps(&["Tables", "My shift", "rafi"], "60.00 over").await;
        evening.inspect("tabs").await;
        evening.taps(&["Close to card"], "Paid").await;
        evening.taps(&["OK", "My shift"], "Tip on the slip").await;
        evening.tablet.tap_all(&["3", "3", "00"]).await;
        evening.inspect("tips").await;
        evening.taps(&["Save tip"], "Tips that can be changed").await;
        let tips: Money = evening.cafe.receipts().await.iter().map(Receipt::tips).sum();
        assert_eq!(tips.to_string(), "33.00");
        evening.cafe.chain.settle(PATIENCE).await.expect("the receipts arrive");
        evening.taps(&["Cash-up"], "The house owes you 33.00").await;
        evening.inspect("tips-cash-up").await;
        assert_eq!(bank.as_ref().expect("a terminal").0.charges()[0].amount.to_string(), "160.00");

        evening.cafe.key(1, messages::v1::till::TillCommand::SignOff).await.expect("he signs off");
        evening.tablet.tap("Theo").await;
        evening.tablet.fill_in(&["1111"]).await;
        evening.tablet.shows("Bar tab").await;
        evening.tablet.hides("The house owes you").await;

        evening.taps(&["Shop", "Receipts", "12:00 Order 101 · Theo · Receipt", "Reopen the check"], "supervisor").await;
        evening.approve().await;
        evening.taps(&["OK"], "Its tip of 33.00 stays on the card").await;
        evening.taps(&["My shift", "rafi", "No tip"], "Refund 33.00 of it?").await;
        evening.tablet.tap("Back").await;

        evening.cafe.key(1, messages::v1::till::TillCommand::SignOff).await.expect("he signs off");
        evening.tablet.tap("Olga").await;
        evening.tablet.key_in("9999").await;
        evening.taps(&["Clock in"], "Since 12:00").await;
        evening.tablet.tap("Olga").await;
        evening.tablet.key_in("9999").await;
        evening.inspect("sign-on").await;
        evening.taps(&["Clock out"], "You are clocked out").await;
        evening.end().await;
    });
}

#[test]
#[ignore = "needs Chromium, its driver, and AXE_SCRIPT, the path of axe.min.js"]
fn a_decline_stays_with_its_payment_and_each_card_of_a_check_gets_a_slip() {
    in_system(async {
        let (mut file, bank) = Bar::connect("stripe").await;
        let printer = PrinterHandle::new();
        let listener = printer.tcp(([127, 0, 0, 1], 0).into()).await.expect("a port");
        file["printer"] = json!(listener.address().to_string());
        let terminal = &bank.as_ref().expect("a terminal").0;
        let plan = Plan { has_fiscal_devices: false, ..plan() };
        let evening = TouchEvening::begin_with(plan, |it| it.till_file = serde_json::from_value(file).unwrap()).await;
        put_settings(&evening, "tips", json!({ "asked": "on_slip" })).await;
        evening.taps(&["Table 3", "2", "Drinks", "Espresso", "Send"], "Kitchen has it").await;
        evening.taps(&["Pay", "Cash or other"], "Exact").await;
        terminal.inject("refuse 51").expect("a known fault");
        evening.taps(&["Card"], "declined").await;
        evening.tablet.tap("Gift card").await;
        evening.tablet.hides("declined").await;
        evening.taps(&["Back"], "Exact").await;

        terminal.inject("none").expect("a known fault");
        evening.tablet.tap_all(&["3", "0"]).await;
        evening.taps(&["Card"], "146.00").await;
        evening.taps(&["Card"], "Paid").await;
        // A slip has three lines to write on.
        let has_two_slips = async || {
            let paper = printer.paper();
            let blanks = paper.iter().filter(|line| line.ends_with("____")).count();
            if blanks == 6 { Ok(()) } else { Err(paper.join("\n")) }
        };
        harness::eventually("two slips", PATIENCE, std::time::Duration::from_millis(50), has_two_slips).await;
        evening.end().await;
    });
}
