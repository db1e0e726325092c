//! No digit of a barcode becomes money, however slowly or unevenly its keys arrive.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use cashier::keyboard::Keyboard;
use devices::scanner::WedgeSettings;
use domain::barcode::expected_check_digit;
use domain::quantity::Unit;
use domain::tender::TenderKind;
use messages::v1::catalogue::Item;
use messages::v1::till::{TillCommand, TillPrompt, TillReply};
use messages::v1::view::{TillMode, TillView};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use tui::input::ScreenInput;
use tui::key_names::parse;
use tui::wedge::KeyboardWedge;

use super::fixture::{Fingers, SHORT_BARCODE, command, empty, found, item, money, quantity, sale, shop, two_items};

fn seeds(count: u64) -> impl Iterator<Item = u64> {
    let set = std::env::var("OPENSTORE_TEST_SEED").ok().filter(|text| !text.is_empty());
    let first: u64 = set.map_or(1, |text| text.parse().unwrap());
    let times = if std::env::var_os("OPENSTORE_TEST_LONG").is_some() { 10 } else { 1 };
    (0..count * times).map(move |n| first.wrapping_add(n))
}

/// Has every short code as a barcode, and those EAN-8 that only a catalogue can tell from a menu's digits and a round
/// amount.
fn catalogue(code: &str) -> Vec<Item> {
    let known = code.len() < 6 || code == SHORT_BARCODE || (code.len() == 8 && code.ends_with("00"));
    known.then(|| Item { barcodes: vec![code.into()], ..item("GUM", "Gum", "39") }).into_iter().collect()
}

fn gtin(random: &mut StdRng, begins: &str, digits: usize) -> String {
    let rest: String = (begins.len() + 1..digits).map(|_| random.random_range('0'..='9')).collect();
    format!("{begins}{rest}{}", expected_check_digit(&format!("{begins}{rest}0")).unwrap())
}

/// In key notation.
fn any_code(random: &mut StdRng) -> String {
    match random.random_range(0..8) {
        0 => SHORT_BARCODE.to_owned(),
        1 => format!("01{}215+y-*z/%9<Ctrl+5>93+500", gtin(random, "0", 14)),
        // A card, or a misread code.
        2 => (0..random.random_range(10..20)).map(|_| random.random_range('0'..='9')).collect(),
        kind => gtin(random, "", [8, 8, 12, 13, 14][kind - 3]),
    }
}

/// What the wedge makes of keys that stall now and then, for up to three seconds.
fn uneven(random: &mut StdRng, keys: &str) -> VecDeque<ScreenInput> {
    let mut at = Instant::now();
    let mut wedge = KeyboardWedge::new(WedgeSettings::default(), at);
    let mut inputs = VecDeque::new();
    let stalls = [1, 3, 10][random.random_range(0..3)];
    for key in parse(keys).unwrap() {
        at += Duration::from_millis(if random.random_ratio(stalls, 10) { random.random_range(36..3_000) } else { 2 });
        wedge.press(key, at, &mut inputs);
    }
    wedge.settle(at + Duration::from_secs(1), &mut inputs);
    inputs
}

async fn sent(fingers: &mut Fingers, inputs: VecDeque<ScreenInput>) -> Vec<TillCommand> {
    let reply = TillReply { line: Some(5), found: Some(Box::new(found())), ..TillReply::default() };
    let view = fingers.view.clone();
    let send = |_| std::future::ready((Ok(reply.clone()), view.clone()));
    fingers.keyboard.take(view.clone(), inputs, send).await.into_iter().filter_map(command).collect()
}

fn keys(text: &str) -> VecDeque<ScreenInput> {
    parse(text).unwrap().into_iter().map(ScreenInput::Key).collect()
}

fn scan(data: &str) -> TillCommand {
    TillCommand::Scan { data: data.into(), quantity: None }
}

/// Wherever a number is typed or a question is answered: the view, and the keys that lead there.
fn places() -> Vec<(TillView, &'static str)> {
    let asked = |ask| (TillView { asks: Some(ask), ..sale() }, "");
    let mut places = vec![
        (TillView { mode: TillMode::Paying, ..sale() }, ""),
        (TillView { mode: TillMode::WaitingForFiscal, ..sale() }, ""),
        (TillView { mode: TillMode::ShiftClosed, shift: None, ..empty() }, "7<Enter>1234<Enter>"),
        asked(TillPrompt::Quantity { name: "Сыр".into(), unit: Unit::Kilogram }),
        asked(TillPrompt::Price { name: "Букет".into(), from: money("1"), to: money("99999999") }),
        asked(TillPrompt::Age { years: 18, name: "Пиво".into() }),
        asked(two_items()),
    ];
    let paths = "<Esc> + +500 +5, +90000<Enter> - <F5> <F5>2 <F5>4 <F5>7 <F10> <F9> <F9>1 <F9>11 <F9>22 <F9>9 \
                 <F9>5<Down> <F8>11<Enter> <F8>11<Enter>*+";
    places.extend(paths.split(' ').map(|keys| (sale(), keys)));
    places.extend(["<F9>4", "<F9>4100<Enter>", "<F9>4100<Enter>f"].map(|keys| (empty(), keys)));
    places
}

#[tokio::test]
async fn no_digit_of_a_barcode_becomes_money_or_answers_a_question() {
    for seed in seeds(100) {
        let mut random = StdRng::seed_from_u64(seed);
        for (view, path) in places() {
            let mut fingers = Fingers { keyboard: Keyboard::of_cashier(catalogue), ..Fingers::on(view) };
            sent(&mut fingers, keys(path)).await;
            let code = any_code(&mut random);
            let end = ["<Enter>", "<Enter><Enter>", "<Enter><Ctrl+J>", "<Tab>"][random.random_range(0..4)];
            let inputs = uneven(&mut random, &format!("{code}{end}"));
            let mut commands = sent(&mut fingers, inputs).await;
            if path == "+" || path == "<F9>11" {
                // Nothing of it stays behind in the field either.
                commands.extend(sent(&mut fingers, keys("<Left><Enter><Enter>")).await);
            }
            for command in commands {
                use TillCommand::{ListReceipts, Lock, PickReturn, ReportX, Scan, SignOff, Train};
                let harmless = match command {
                    Scan { quantity: None, .. } | PickReturn { .. } => true,
                    // A menu acts on the first digit, before anything can be known about the rest.
                    ListReceipts | ReportX | Lock { .. } | SignOff | Train { .. } => path == "<F9>",
                    _ => false,
                };
                assert!(harmless, "seed {seed}: {code}{end} after {path:?} sent {command:?}");
            }
        }
    }
}

#[tokio::test]
async fn a_slow_barcode_is_sold_once_and_whole() {
    for seed in seeds(200) {
        let mut random = StdRng::seed_from_u64(seed);
        for (path, digits, pieces) in [("", 13, None), ("+", 8, None), ("+500", 13, None), ("3*", 13, Some("3"))] {
            let mut fingers = Fingers::on(sale());
            let data = gtin(&mut random, "46", digits);
            fingers.press(path).await;
            let commands = sent(&mut fingers, uneven(&mut random, &format!("{data}<Enter>"))).await;
            assert_eq!(commands, [TillCommand::Scan { data, quantity: pieces.map(quantity) }], "seed {seed}, {path}");
            assert_eq!(fingers.press("12<Enter>").await, [scan("12")], "seed {seed}: the line is empty");
        }
    }
}

#[tokio::test]
async fn the_end_of_a_barcode_that_began_while_the_till_was_busy_is_no_amount() {
    for (head, expected) in [("460000", vec![scan("46000019")]), ("7777", vec![])] {
        let mut fingers = Fingers::on(sale());
        fingers.press("+").await;
        sent(&mut fingers, parse(head).unwrap().into_iter().map(ScreenInput::Early).collect()).await;
        assert_eq!(fingers.press("19<Enter>").await, expected);
    }
}

#[tokio::test]
async fn a_quick_key_that_a_barcode_pressed_is_voided() {
    let mut fingers = Fingers::on(sale());
    fingers.keyboard.screen_mut().set_shop(shop());
    let void = TillCommand::VoidLine { line: 5, quantity: None };
    assert_eq!(sent(&mut fingers, keys("<Ins>2000000000015<Enter>")).await, [scan("000102"), void]);
    let both = [scan("000102"), scan("4600000000015")];
    assert_eq!(sent(&mut fingers, keys("<Ins>24600000000015<Enter>")).await, both, "a finger pressed it");
}

#[tokio::test]
async fn a_barcode_without_its_enter_is_no_tender_and_a_long_amount_has_decimals() {
    for tender in ["<+>", "<F2>", "<F12>", "<F11>"] {
        let commands = Fingers::on(sale()).press(&format!("+46000019{tender}*")).await;
        assert!(commands.iter().all(|command| *command == scan("46000019")), "{tender}: {commands:?}");
    }
    assert_eq!(Fingers::on(sale()).refused("+46000010<Enter>").await, ["code_not_number"]);
    assert_eq!(Fingers::on(sale()).refused("+001234<Enter>").await, ["code_not_number"]);
    let cash = TillCommand::Pay { tender: TenderKind::Cash, amount: money("46000019"), number: None };
    assert_eq!(Fingers::on(sale()).press("+46000019.00<Enter>*").await, [cash]);
}

#[tokio::test]
async fn a_short_barcode_is_an_amount_only_with_decimals_or_a_tender_key() {
    let fingers = || Fingers { keyboard: Keyboard::of_cashier(catalogue), ..Fingers::on(sale()) };
    for keys in ["+731", "+4011", "+40112", "<F9>114011", "<F9>1140112", "<F5>44011"] {
        assert_eq!(fingers().refused(&format!("{keys}<Enter><Enter>")).await, ["short_barcode"], "{keys}");
    }
    for (keys, amount) in [("+4011.00<Enter>", "4011"), ("+4011+", "4011"), ("+1000<Enter>", "1000")] {
        let cash = TillCommand::Pay { tender: TenderKind::Cash, amount: money(amount), number: None };
        assert_eq!(fingers().press(keys).await, [cash]);
    }
}

#[tokio::test]
async fn training_that_a_barcode_started_is_ended() {
    let commands = Fingers::on(empty()).press("<F9>8712345678906<Enter>").await;
    assert_eq!(commands, [true, false].map(|on| TillCommand::Train { on }));
}

#[tokio::test]
async fn a_receipt_that_a_barcode_recalled_is_parked_again() {
    let commands = super::lists::with_parked().await.press("3017620422003<Enter>").await;
    assert_eq!(commands[1..], [TillCommand::Park { name: "дама с собакой".into() }]);
}

#[tokio::test]
async fn a_padded_item_code_is_no_cash_and_picks_its_line_in_a_return() {
    let fingers =
        || Fingers { keyboard: Keyboard::of_cashier(|code| vec![item(code, "Gum", "39")]), ..Fingers::on(sale()) };
    assert_eq!(fingers().refused("+0002<Enter><Esc>731<Enter>").await, ["short_barcode"]);
    let commands = sent(&mut fingers(), keys("<F8>11<Enter>0002<Enter>")).await;
    assert_eq!(commands[1..], [TillCommand::PickReturn { of: found().receipt.uid, data: "0002".into() }]);
}
