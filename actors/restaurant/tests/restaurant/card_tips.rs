//! A card that is keyed with more than a check's sum.

use domain::money::Money;
use domain::tender::TenderKind;
use messages::v1::till::TillCommand;
use sandbox::cafe::*;
use sandbox::in_system;

#[test]
fn what_a_card_pays_beyond_a_check_is_its_tip() {
    in_system(async {
        let cafe = Cafe::open(Plan::cafe(1)).await;
        let order = cafe.seat(1, "5").await;
        cafe.send(1, order, &[BORSCHT]).await;
        let due = cafe.claim(1, cafe.order(1, order).checks[0].id).await.expect("the check is claimed");
        let card = |amount| TillCommand::Pay { tender: TenderKind::Card, amount, number: None };
        let tip = Money::from_minor(50);
        assert_eq!(cafe.key(1, card(due + due + tip)).await.expect_err("it is a slip").code(), "tip_too_large");

        cafe.key(1, TillCommand::Tip { amount: due }).await.expect("the keyed sum is going to replace it");
        let receipt = cafe.key(1, card(due + tip)).await.expect("it is paid").receipt.expect("it is closed");
        assert_eq!([receipt.total, receipt.tenders[0].amount, receipt.tips()], [due, due, tip]);
        cafe.close().await;
    });
}
