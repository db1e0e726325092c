//! From an empty folder to a first sale and a Z report, with one command, a real browser and no edited file.

mod refusals;
mod second_thoughts;
mod settings;
mod shop;
mod touch;

use std::path::Path;

use portable_pty::CommandBuilder;
use sandbox::in_system;
use sandbox::program::{binary, free_port};
use sandbox::terminal::{CASH, Terminal};

use shop::{NewShop, PIN, close_shift, enter};

const NEW_YORK_GOODS: &str = "\
Code,Name,Price,Unit,Sales Tax
101,Bananas,0.69,lb,Not taxed
102,Paper towels,2.49,each,Taxable
103,Batteries,5.99,each,Taxable
";

#[test]
#[ignore = "long; needs Chromium and its driver"]
fn a_new_york_grocery_opens_and_adds_a_till_and_a_store() {
    in_system(async {
        let mut shop = NewShop::claim().await;
        let browser = &shop.browser;
        shop.choose_country("US", "USD").await;
        browser.holds("document.querySelector('[name=zone]').value === 'America/New_York'").await;
        browser.key_in("[name=name]", "Hudson Grocery").await;
        browser.key_in("[name=address]", "14 Mill Street, New York").await;
        browser.retype("[name=class-0-tax-0-name]", "State tax").await;
        browser.key_in("[name=class-0-tax-0-rate]", "4").await;
        for (row, name, rate) in [(1, "City tax", "4.5"), (2, "MCTD", "0.375")] {
            browser.click("[value=add-tax-0]").await;
            browser.key_in(&format!("[name=class-0-tax-{row}-name]"), name).await;
            browser.key_in(&format!("[name=class-0-tax-{row}-rate]"), rate).await;
        }
        shop.previews("MCTD 0.375%").await;
        shop.previews("Hudson Grocery").await;
        browser.click("#next").await;

        shop.import_goods(NEW_YORK_GOODS, "Bananas").await;
        let roll = shop.finish_with_printer().await;

        let till = &mut shop.terminal;
        till.open_shift_with(PIN).await;
        enter(till, "2.5*101", "Bananas").await;
        enter(till, "102", "Paper towels").await;
        enter(till, "103", "Batteries").await;
        for figure in ["10.21", "State tax", "MCTD"] {
            till.shows(figure).await;
        }
        pay(till).await;
        // 4 %, 4.5 % and 0.375 % of 8.48; the bananas are not taxed.
        let taxes = [("State tax 4%", "0.34"), ("City tax 4.5%", "0.38"), ("MCTD 0.375%", "0.03")];
        let receipt = roll.take_with("$10.96").await;
        receipt.has_lines(&[("Hudson Grocery", ""), ("2.5 lb", "1.73"), ("Subtotal", "10.21")]);
        receipt.has_lines(&taxes);
        close_shift(till, "5010.96").await;
        roll.take_with("Z REPORT").await.has_lines(&taxes);

        let second_till = shop.scratch.path().join("second till");
        let mut till = join(&second_till, &shop.code_from("/business/stores/add-till", None).await);
        sell_towels(&mut till).await;
        let second_store = shop.scratch.path().join("second store");
        let mut till = join(&second_store, &shop.code_from("/business/stores/add-store", Some("Harbour Street")).await);
        sell_towels(&mut till).await;
        shop.reports("sales --by store", &["S0001,2,13.67", "S0002,1,2.71"]).await;
        shop.browser.go(&format!("{}/sales?by=product", shop.at)).await;
        let by_item = shop.browser.text("main").await;
        assert!(by_item.contains("Paper towels") && !by_item.contains("UPDATE THIS TILL"), "{by_item}");
        shop.close().await;
    });
}

#[test]
#[ignore = "long; needs Chromium and its driver"]
fn a_london_cafe_opens() {
    in_system(async {
        let mut shop = NewShop::claim().await;
        shop.choose_country("GB", "GBP").await;
        shop.browser.click("[name=product][value=service]").await;
        shop.browser.key_in("[name=name]", "Café Ashcombe").await;
        shop.browser.key_in("[name=tax_number]", "GB 123 4567 89").await;
        shop.previews("VAT no. GB 123 4567 89").await;
        shop.browser.click("#next").await;
        shop.add_samples("Cappuccino").await;
        let roll = shop.finish_with_printer().await;

        let till = &mut shop.terminal;
        till.open_shift_to(PIN, " ORDER").await;
        till.shows("1 2 3").await;
        enter(till, "5", "Guests at table").await;
        enter(till, "2", "guests: 2").await;
        enter(till, "2*capp", "2 Cappuccino").await;
        enter(till, "soup", "1 Soup of the day").await;
        pay(till).await;
        // A sixth of 13.70.
        let vat = ("VAT 20%", "2.28");
        roll.take_with("£13.70").await.has_lines(&[("Café Ashcombe", ""), ("VAT no. GB 123 4567 89", ""), vat]);
        till.back_to("Free tables").await;
        close_shift(till, "5013.70").await;
        roll.take_with("Z REPORT").await.has_lines(&[vat]);
        shop.reports("sales --by store", &["S0001,1,13.70"]).await;
        shop.close().await;
    });
}

#[test]
#[ignore = "long; needs Chromium and its driver"]
fn an_irish_cinema_opens() {
    in_system(async {
        let mut shop = NewShop::claim().await;
        shop.choose_country("IE", "EUR").await;
        shop.browser.click("[name=product][value=show]").await;
        shop.browser.key_in("[name=name]", "Cinema Ó Sé").await;
        shop.browser.click("#next").await;
        shop.add_samples("Popcorn").await;
        let roll = shop.finish_with_printer().await;

        let till = &mut shop.terminal;
        till.open_shift_to(PIN, " TICKETS ").await;
        till.shows("Sample film").await;
        enter(till, "", "○ ○ ○").await;
        enter(till, "2", "2 × Adult").await;
        enter(till, "", "Adult").await;
        enter(till, "1", "Popcorn").await;
        pay(till).await;
        // 13.5 % within 24.00 for the seats, and 23 % within 5.50.
        let taxes = [("VAT 13.5%", "2.85"), ("VAT 23%", "1.03")];
        let receipt = roll.take_with("€29.50").await;
        receipt.has_lines(&[("Cinema Ó Sé", "")]);
        receipt.has_lines(&taxes);
        till.back_to(" TICKETS ").await;
        close_shift(till, "5029.50").await;
        roll.take_with("Z REPORT").await.has_lines(&taxes);
        shop.reports("sales --by store", &["S0001,1,29.50"]).await;
        shop.close().await;
    });
}

async fn pay(till: &mut Terminal) {
    till.read().await;
    till.pay(CASH).await;
    till.closed(1).await;
}

async fn sell_towels(till: &mut Terminal) {
    till.open_shift_with(PIN).await;
    enter(till, "102", "Paper towels").await;
    pay(till).await;
}

/// Runs `store-node join` in a new empty folder.
fn join(folder: &Path, code: &str) -> Terminal {
    std::fs::create_dir(folder).expect("a folder can be made");
    let mut command = CommandBuilder::new(binary("store-node"));
    command.args(["join", code, "--listen", &format!("127.0.0.1:{}", free_port())]);
    command.cwd(folder);
    Terminal::run(command)
}
