//! What the cashier sees of promotions: the saving at once, and the reasons by a key.

use std::sync::Arc;

use domain::promotion::{ConsideredPromotion, PromotionVerdict};
use domain::receipt::off::{Deduction, OffBy};
use domain::tender::TenderKind;
use machine::promoting::PROMOTION_TEXTS;
use messages::v1::till::{PriceExplanation, TillCommand, TillReply};
use messages::v1::view::TillView;

use super::fixture::{Fingers, check, closed, command, empty, line, money, sum};

fn promoted() -> TillView {
    let mut view = empty();
    view.lines = vec![line(1, "Хлеб ржаной", "1", "45.50"), line(2, "Йогурт", "3", "39.90")];
    let yoghurt = &mut view.lines[1];
    let saved = money("39.90");
    yoghurt.off = vec![Deduction { by: OffBy::Promotion(7), amount: saved }];
    (yoghurt.discount, yoghurt.amount) = (saved, money("79.80"));
    (view.discount, view.promotions) = (saved, vec![(7, "3 = 2".to_owned())]);
    sum(&mut view);
    view.due_by_tender = vec![(TenderKind::Card, money("119.04"))];
    view
}

fn on_promoted() -> Fingers {
    Fingers { promotion_texts: PROMOTION_TEXTS, ..Fingers::on(promoted()) }
}

#[tokio::test]
async fn the_saving_is_shown_while_scanning_at_the_payment_and_after_it() {
    check("promoted", &on_promoted());
    let mut fingers = on_promoted();
    fingers.press("<+>").await;
    check("promoted_payment", &fingers);
    let after = Arc::new(TillView { sequence: 42_918, ..empty() });
    let reply = TillReply { receipt: Some(Box::new(closed(&promoted(), "200"))), ..TillReply::default() };
    let send = |_| std::future::ready((Ok(reply.clone()), after.clone()));
    fingers.keyboard.press(fingers.view.clone(), tui::key_names::parse("200<Enter>").unwrap(), send).await;
    fingers.view = after.clone();
    check("promoted_change", &fingers);
}

#[tokio::test]
async fn the_card_key_asks_for_the_sum_with_the_cards_promotion() {
    let paid = on_promoted().press("<+><F2>").await;
    assert!(
        matches!(paid[..], [TillCommand::Pay { tender: TenderKind::Card, amount, .. }] if amount == money("119.04"))
    );
}

#[tokio::test]
async fn a_key_says_why_each_line_costs_what_it_does() {
    let considered = [
        (7, "3 = 2", PromotionVerdict::Taken, vec![2]),
        (8, "-10 %", PromotionVerdict::Worse { than: 7 }, vec![2]),
        (9, "-5 %", PromotionVerdict::Unmet { check: "tender".to_owned(), given: "card".to_owned() }, vec![1, 2]),
    ];
    let considered = considered.map(|(promotion, name, verdict, lines)| ConsideredPromotion {
        promotion,
        name: name.into(),
        verdict,
        lines,
    });
    let explained = Some(Box::new(PriceExplanation { lines: promoted().lines, considered: considered.into() }));
    let mut fingers = on_promoted();
    let sent = fingers.press_with("<Ctrl+E>", Ok(TillReply { explained, ..TillReply::default() })).await;
    assert!(matches!(sent.into_iter().find_map(command), Some(TillCommand::Explain)));
    check("promoted_why", &fingers);
}
