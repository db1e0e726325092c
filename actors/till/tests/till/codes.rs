//! A code that means several items: the till asks which, and never guesses.

use domain::ids::ItemCode;
use messages::v1::catalogue::Item;
use messages::v1::till::{ItemChoice, PromptAnswer, TillCommand, TillPrompt};

use crate::shop::{Counter, TillRig, money, quantity, scan};

const MILK: &str = "4600000000015";

fn choose(code: &str) -> TillCommand {
    TillCommand::Answer(PromptAnswer::Item(ItemCode(code.to_owned())))
}

async fn give_barcode(counter: &Counter, code: &str, barcode: &str) {
    counter.put_item(&Item { barcodes: vec![barcode.to_owned()], ..counter.item(code).await }).await;
}

async fn offered(counter: &Counter, command: TillCommand) -> Vec<String> {
    let TillPrompt::Item { items, .. } = counter.asked(command).await else { panic!("the till asks something else") };
    items.iter().map(|item| format!("{} {}", item.code, item.price)).collect()
}

#[test]
fn a_shared_code_is_a_question_at_every_scan_and_price_check() {
    TillRig::new().run(async |counter| {
        counter.open_shift("0.00").await;
        give_barcode(counter, "BAG", MILK).await;
        let both = ["BAG 7.00", "MILK 89.90"];
        assert_eq!(offered(counter, TillCommand::CheckPrice { data: MILK.to_owned() }).await, both);
        assert_eq!(counter.give(choose("MILK")).await.item.expect("an item").price, money("89.90"));
        let two = TillCommand::Scan { data: MILK.to_owned(), quantity: Some(quantity("2")) };
        assert_eq!(offered(counter, two).await, both);
        assert_eq!(offered(counter, choose("COFFEE")).await, both);
        assert!(counter.view().await.lines.is_empty());
        assert_eq!(counter.give(choose("MILK")).await.due, Some(money("179.80")));
        assert_eq!(counter.give(TillCommand::RepeatLast).await.due, Some(money("269.70")));

        // The chosen item loses the barcode while the question is open.
        assert_eq!(offered(counter, scan(MILK)).await, both);
        give_barcode(counter, "BAG", "BREAD").await;
        assert_eq!(counter.refused(choose("BAG")).await, "unknown_code");
        assert_eq!(offered(counter, scan("BREAD")).await, ["BREAD 45.50", "BAG 7.00"]);
        assert_eq!(counter.sell("1", "BREAD").await.due, Some(money("315.20")));
    });
}

#[test]
fn the_chosen_item_keeps_its_label_and_its_own_questions() {
    TillRig::new().run(async |counter| {
        counter.open_shift("0.00").await;
        counter.put_item(&Item { plu: Some(123), ..counter.item("HAM").await }).await;
        let weigh = TillCommand::Weigh { data: "123".to_owned(), tare: None };
        assert_eq!(offered(counter, weigh).await, ["APPLE 129.90", "HAM 500.00"]);
        offered(counter, scan("2200123012500")).await;
        assert_eq!(counter.give(choose("HAM")).await.due, Some(money("625.00")));

        give_barcode(counter, "FLOWERS", MILK).await;
        offered(counter, scan(MILK)).await;
        assert!(matches!(counter.asked(choose("FLOWERS")).await, TillPrompt::Price { .. }));
        assert_eq!(
            counter.refused(TillCommand::Answer(PromptAnswer::Price(money("1.00")))).await,
            "price_out_of_range"
        );
        assert_eq!(counter.answer(PromptAnswer::Price(money("75.00"))).await.due, Some(money("700.00")));

        give_barcode(counter, "WATER", MILK).await;
        offered(counter, scan(MILK)).await;
        assert!(matches!(counter.asked(choose("WATER")).await, TillPrompt::Mark { .. }));
        assert_eq!(counter.scan("010460000000001521abcdef\u{1d}93AAAA").await.due, Some(money("764.90")));
    });
}

#[test]
fn an_item_is_sold_by_its_name_typed_with_plain_spaces() {
    TillRig::new().run(async |counter| {
        counter.open_shift("0.00").await;
        counter.put_item(&Item { name: "Milk  1\u{a0}l".to_owned(), ..counter.item("MILK").await }).await;
        let item = ItemChoice::Name("Milk 1 l".to_owned());
        let sold = counter.give(TillCommand::Sell { item, quantity: quantity("1"), price: None, vat: None }).await;
        assert_eq!(sold.due, Some(money("89.90")));
    });
}
