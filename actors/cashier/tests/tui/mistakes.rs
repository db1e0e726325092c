//! What the screen does about a cashier's slips: unusual numbers, double presses, and ways back.

use cashier::ScreenOptions;
use cashier::keyboard::Keyboard;
use cashier::screen::ScreenStage;
use domain::ids::{ItemCode, OperatorNumber};
use domain::quantity::Unit;
use domain::rights::{RightRequest, TillRight};
use domain::sale_error::SaleError;
use domain::tender::TenderKind;
use domain::vat::VatRate;
use messages::v1::till::{
    GoodsTax, GroupChoices, GroupShown, NamedTax, PromptAnswer, TillCommand, TillPrompt, TillReply,
};
use messages::v1::view::{ApprovalShown, TillMode, TillView};
use tui::input::{ScreenEffect, ScreenInput};
use web::texts::Language;

use super::fixture::{
    Fingers, asks, check, command, done, empty, money, quantity, refused, refused_by, sale, shop, text, two_items,
};
use super::scripted::{Till, run};
use super::terminals::locked;

fn asked(ask: TillPrompt) -> TillView {
    TillView { asks: Some(ask), ..sale() }
}

#[tokio::test]
async fn a_number_over_its_limit_is_asked_about_and_one_at_the_limit_is_not() {
    let mut cheese = sale();
    cheese.lines[3].unit = Unit::Kilogram;
    let no_shift = TillView { mode: TillMode::ShiftClosed, shift: None, ..empty() };
    let price = asked(TillPrompt::Price { name: "Букет".into(), from: money("1"), to: money("900000") });
    for (view, keys, most, over, words) in [
        (sale(), "+#<Enter>", "5581.08", "5581.09", "give 5 thousand 581.09?"),
        (sale(), "+#<F11>", "5581", "50000", "give 50 thousand?"),
        (
            asked(TillPrompt::Quantity { name: "Сыр".into(), unit: Unit::Kilogram }),
            "#<Enter>",
            "30",
            "350",
            "350 kilograms?",
        ),
        (sale(), "#*CHEESE<Enter>", "30", "31", "31 kilograms?"),
        (cheese, "#*<Enter>", "30", "350", "key 0.35."),
        (sale(), "#*4600000000015<Enter>", "100", "101", "101 pieces?"),
        (sale(), "#*<Enter>", "100", "1001", "1 thousand 1 pieces?"),
        (sale(), "<F8>4#*77<Enter>", "100", "101", "101 pieces?"),
        (empty(), "<F9>11#<Enter><Enter>", "100000", "2100000", "put 2 million 100 thousand into"),
        (empty(), "<F9>21#<Enter><Enter>", "100000", "100000.01", "take 100 thousand 0.01 out"),
        (no_shift, "7<Enter>1234<Enter>#<Enter>", "100000", "500000", "500 thousand in the drawer?"),
        (sale(), "<F5>4#<Enter><Enter>", "50000", "89900", "price really 89 thousand 900?"),
        (price, "#<Enter>", "50000", "50001", "price really 50 thousand 1?"),
    ] {
        let script = async |number| {
            let mut script = Fingers { keyboard: Keyboard::default(), ..Fingers::on(view.clone()) };
            let commands = script.press(&keys.replace('#', number)).await;
            assert_eq!(commands.len(), 1, "a script is not asked: {keys}");
            commands
        };
        assert_eq!(Fingers::on(view.clone()).press(&keys.replace('#', most)).await, script(most).await, "{keys}");
        let mut fingers = Fingers::on(view.clone());
        assert_eq!(fingers.press(&(keys.replace('#', over) + "<Enter>++")).await, [], "{keys}");
        let frame = text(&fingers, Language::En);
        assert!(frame.contains(words), "{frame}");
        assert_eq!(fingers.press("*").await, script(over).await, "{keys}");
    }
}

#[tokio::test]
async fn after_a_no_only_the_number_is_typed_again() {
    let mut fingers = Fingers::on(asked(TillPrompt::Quantity { name: "Сыр".into(), unit: Unit::Kilogram }));
    let weight = TillCommand::Answer(PromptAnswer::Quantity(quantity("0.35")));
    assert_eq!(fingers.press("350<Enter><Esc>0.35<Enter>").await, [weight]);
    let mut fingers = Fingers::on(sale());
    fingers.press("+2100000<Enter>").await;
    check("ask_number", &fingers);
    let cash = TillCommand::Pay { tender: TenderKind::Cash, amount: money("2100"), number: None };
    assert_eq!(fingers.press("<Esc>2100<Enter>").await, [cash]);
}

#[tokio::test]
async fn a_shift_is_counted_then_compared_then_closed() {
    let count = |sum| TillCommand::Count { counted: money(sum).into() };
    let close = |sum| TillCommand::CloseShift { counted: Some(money(sum).into()) };
    let mut fingers = Fingers::on(empty());
    let short = TillReply { over_short: Some(money("-7061.30")), ..TillReply::default() };
    let outcomes = fingers.press_with("<F9>4780<Enter><Enter>+", Ok(short)).await;
    assert_eq!(outcomes.into_iter().filter_map(command).collect::<Vec<_>>(), [count("780")]);
    check("ask_close", &fingers);
    assert_eq!(fingers.press("r7841.30<Enter>z").await, [count("7841.30"), close("7841.30")]);
    assert_eq!(Fingers::on(empty()).press("<F9>5780<Enter>zr781<Enter>").await, [count("780"), count("781")]);
    let mut script = Fingers { keyboard: Keyboard::default(), ..Fingers::on(empty()) };
    assert_eq!(script.press("<F9>4780<Enter>").await, [close("780")]);
}

#[tokio::test]
async fn the_total_of_the_cards_is_negative_after_more_refunds_than_payments() {
    let mut view = empty();
    view.counter.has_card_terminal = false;
    for (keys, cards) in [("-207.90", "-207.90"), ("207.90-", "-207.90"), ("-207.90-", "207.90")] {
        let counted = messages::v1::till::CountedCash { cards: Some(money(cards)), ..money("780").into() };
        let sent = Fingers::on(view.clone()).press(&format!("<F9>4780<End>{keys}<F2>")).await;
        assert_eq!(sent, [TillCommand::Count { counted }], "{keys}");
    }
}

#[tokio::test]
async fn a_count_of_only_the_cards_asks_for_the_cash() {
    let mut view = empty();
    view.counter.has_card_terminal = false;
    assert_eq!(Fingers::on(view).refused("<F9>4<End>2.49<F2>").await, ["cash_not_counted"]);
}

#[tokio::test]
async fn a_new_line_ends_the_selection() {
    for keys in ["12<Enter>", "<F6>", "12/", ""] {
        let mut fingers = Fingers::on(sale());
        fingers.press(&format!("<Home>{keys}")).await;
        if keys.is_empty() {
            fingers.scan_with("4600000000015", done()).await;
        }
        assert_eq!(fingers.press("-<Enter>").await, [TillCommand::VoidLine { line: 4, quantity: None }], "{keys}");
    }
}

#[test]
fn a_key_that_repeats_quickly_confirms_nothing() {
    run(async {
        let mut till = Till::open_with(ScreenOptions::default(), sale()).await;
        till.fingers("--<Esc>++++++987").await;
        till.sees("▸ 987").await;
        assert_eq!(*till.commands.borrow(), []);
        till.node.shutdown().await;
    });
}

#[tokio::test]
async fn the_newest_refusal_is_shown_and_a_long_one_is_whole() {
    let mut fingers = Fingers::on(sale());
    for n in 10..40 {
        fingers.scan_with(&format!("code{n}"), refused("not_for_sale", "")).await;
    }
    let long = "the printer of the fiscal device reports that its cutter is jammed: open the cover and turn the wheel";
    fingers.press_with("<Ctrl+P>", refused_by(SaleError::Printer(long.into()))).await;
    let frame = text(&fingers, Language::En);
    assert!(long.split(' ').all(|word| frame.contains(word)) && frame.contains("TOTAL"), "{frame}");
    let places = ["wheel", "code39:", "code38:"].map(|word| frame.find(word).unwrap());
    assert!(places.is_sorted(), "{frame}");
}

#[tokio::test]
async fn one_esc_dismisses_all_refusals_and_the_next_closes_the_search() {
    let mut fingers = Fingers::on(sale());
    fingers.scan_with("4600000000992", refused("unknown_code", "")).await;
    fingers.press("*<F2>milk").await;
    assert_eq!(fingers.keyboard.screen().overlay().refusals_unread(), 2);
    fingers.press("<Esc><Esc>").await;
    assert_eq!(text(&fingers, Language::En), text(&Fingers::on(sale()), Language::En));
}

#[tokio::test]
async fn after_a_good_scan_only_unsold_goods_are_still_mentioned() {
    let mut fingers = Fingers::on(sale());
    fingers.scan_with("4600000000992", refused("unknown_code", "")).await;
    fingers.press_with("*999<Enter>", refused("unknown_code", "")).await;
    fingers.scan_with("4600000000015", done()).await;
    assert!(text(&fingers, Language::En).contains("4600000000992: an earlier scan, NOT added"));
    fingers.scan_with("4600000000992", done()).await;
    assert_eq!(fingers.keyboard.screen().overlay().refusal(), None);
}

#[tokio::test]
async fn only_a_scan_that_is_sold_leaves_the_payment() {
    for (answer, stage) in
        [(refused("unknown_code", ""), ScreenStage::Payment { begun: false }), (done(), ScreenStage::Sale)]
    {
        let mut fingers = Fingers::on(sale());
        fingers.press("+").await;
        fingers.scan_with("4600000000992", answer).await;
        assert_eq!(fingers.keyboard.screen().stage(&fingers.view), stage);
    }
}

#[tokio::test]
async fn an_approved_form_closes_even_if_the_view_comes_before_the_reply() {
    let mut fingers = Fingers::on(empty());
    fingers.press_with("<F9>21500<Enter><Enter>", asks(TillPrompt::Approval { right: "move_cash".into() })).await;
    let screen = fingers.keyboard.screen_mut();
    let after = TillView { version: 9, ..empty() };
    screen.reduce(&fingers.view, ScreenInput::Scan("BADGE-2".into()));
    let Some(ScreenEffect::Send(approve)) = screen.reduce(&fingers.view, ScreenInput::Known(Vec::new())) else {
        panic!("no approval")
    };
    // Like a frame, this only makes the screen look at the view.
    screen.reduce(&after, ScreenInput::Found { text: String::new(), items: Vec::new() });
    screen.answered(&after, &approve, Ok(TillReply::default()));
    assert_eq!(screen.stage(&after), ScreenStage::Sale);
}

#[tokio::test]
async fn a_slow_barcode_at_a_locked_till_is_a_badge_or_goods_but_no_pin() {
    let badge = TillCommand::SignOn { operator: OperatorNumber("2000000000015".into()), pin: String::new() };
    assert_eq!(Fingers::on(locked(false)).press("4600000000015<Enter>2000000000015<Enter>").await, [badge]);
}

#[tokio::test]
async fn a_supervisor_sees_what_is_approved_and_a_refused_approval_is_left_with_two_keys() {
    let approval = ApprovalShown {
        asked: RightRequest::Discount { hundredths: 5_000 },
        limit: Some(RightRequest::Discount { hundredths: 500 }),
        item: Some("Сыр «Российский»".into()),
        amount: Some(money("177.89")),
    };
    let view =
        TillView { approval: Some(Box::new(approval)), ..asked(TillPrompt::Approval { right: "discount".into() }) };
    let mut fingers = Fingers::on(view);
    let no = refused_by(SaleError::MissingRight { name: "Pavel".into(), right: TillRight::Discount });
    fingers.press_with("2<Enter>2222<Enter>old<Enter>", no).await;
    check("asks_approval", &fingers);
    assert_eq!(fingers.press("<Esc><Esc>").await, [TillCommand::Decline]);
}

#[tokio::test]
async fn a_pin_typed_at_a_locked_till_is_hidden_and_unlocks_it() {
    let sign_on = |number: &str| TillCommand::SignOn { operator: OperatorNumber(number.into()), pin: "4321".into() };
    let mut fingers = Fingers::on(locked(false));
    fingers.press("<Esc><Esc>4321").await;
    assert!(!text(&fingers, Language::En).contains("4321"));
    assert_eq!(fingers.press("<Enter>").await, [sign_on("7")]);
    assert_eq!(Fingers::on(locked(false)).press("<Up>9<Enter>4321<Enter>").await, [sign_on("9")]);
}

#[tokio::test]
async fn a_code_of_two_items_is_asked_about_unless_the_item_was_picked() {
    let item = |code: &str| TillCommand::Answer(PromptAnswer::Item(ItemCode(code.into())));
    let mut script = Fingers { keyboard: Keyboard::default(), ..Fingers::on(asked(two_items())) };
    assert_eq!(script.press("22<Enter><Esc><Enter>").await, [], "the code typed again picks nothing");
    let mut fingers = Fingers::on(asked(two_items()));
    assert_eq!(fingers.press("<Enter>22<Enter><Esc>2").await, []);
    assert!(text(&fingers, Language::En).contains("1.195"));
    assert_eq!(fingers.press("<Enter>").await, [item("SCREW")]);
    let mut fingers = Fingers::on(sale());
    fingers.keyboard.screen_mut().set_shop(shop());
    let outcomes = fingers.press_with("<Ins>1", asks(two_items())).await;
    assert_eq!(outcomes.into_iter().filter_map(command).collect::<Vec<_>>(), [item("000101")]);
}

#[tokio::test]
async fn a_price_that_was_skipped_or_mistyped_is_not_zero() {
    for keys in ["<Down>", "89..90<Tab>"] {
        let mut fingers = Fingers::on(sale());
        assert_eq!(fingers.refused(&format!("<F5>4{keys}<Enter>")).await, ["bad_amount"]);
        let price = TillCommand::ChangePrice { line: 4, price: money("89.90"), reason: String::new() };
        assert_eq!(fingers.press("89.90<Enter><Enter>").await, [price]);
    }
}

#[tokio::test]
async fn goods_that_the_catalogue_lacks_keep_the_quantity_that_was_keyed() {
    let tax = GoodsTax { class: None, rate: VatRate::percent(20) };
    let groups = vec![GroupShown { name: "Snacks".into(), min_age: None, tax: 0 }];
    let choices = GroupChoices { groups, taxes: vec![NamedTax { name: String::new(), tax }] };
    for (refused_keys, keys, expected) in [
        ("3*5012345678900<Enter>", "<Ctrl+A>2.50<Enter>", "3"),
        ("5012345678900<Enter>", "<Ctrl+A>2.50<Enter>", "1"),
        ("4*2.50<Enter>", "<Ctrl+A><Enter>", "4"),
        ("", "5*<Ctrl+A>2.50<Enter>", "5"),
        ("", "6*2.50<Ctrl+A><Enter>", "6"),
    ] {
        let mut fingers = Fingers::on(sale());
        fingers.press_with(refused_keys, refused("unknown_code", "5012345678900 or 2.50 is not known")).await;
        let outcomes = fingers.press_with(keys, Ok(TillReply { groups: Some(choices.clone()), ..Default::default() }));
        let sent = outcomes.await.into_iter().filter_map(command).next_back();
        let Some(TillCommand::SellUnknown(goods)) = sent else { panic!("{refused_keys}{keys} sent {sent:?}") };
        assert_eq!((goods.quantity, goods.price), (quantity(expected), money("2.50")), "{refused_keys}{keys}");
    }
}
