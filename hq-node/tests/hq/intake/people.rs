//! Customers, cards and cashiers from a partner.

use dataserver::{browse, pin};
use domain::ids::OperatorNumber;
use domain::money::Money;
use expect_test::expect;
use hq_node::intake::ImportWriters;
use messages::v1::exchange::{CashierChange, CustomerChange, ImportRecord, ItemChange};

use super::with_intake;

fn card(number: &str, change: impl FnOnce(&mut CustomerChange)) -> ImportRecord {
    let mut customer = CustomerChange { cards: vec![number.into()], ..CustomerChange::default() };
    change(&mut customer);
    ImportRecord::Customer(Box::new(customer))
}

fn cashier(number: &str, name: &str, pin: &str, card: &str) -> ImportRecord {
    let [name, pin, card] = [name, pin, card].map(|text| (!text.is_empty()).then(|| text.to_owned()));
    ImportRecord::Cashier(Box::new(CashierChange {
        number: number.into(),
        name,
        pin,
        card,
        ..CashierChange::default()
    }))
}

#[test]
fn customers_and_gift_cards_are_opened_once() {
    with_intake(async |intake| {
        let records = [
            card("7001", |anna| (anna.name, anna.phone) = (Some("Anna".into()), Some("none".into()))),
            card("9001", |gift| gift.gift_balance = Some(Money::from_minor(50_000))),
            card("9002", |gift| gift.gift_balance = Some(Money::from_minor(-1))),
            card("7002", |boris| boris.points = Some(Money::from_minor(100))),
        ];
        expect![[r#"
            line 1: "none" is not a card or phone number; separate several with semicolons; the value was left out
            line 3: -0.01 is not between 0 and 9999999999.99; the customer was skipped
            line 4: points need exactly one published programme; the customer was skipped
            customers: 2 new, 2 skipped"#]]
        .assert_eq(&intake.take(&records).await);
        assert!(intake.take(&records).await.ends_with("customers: 2 unchanged, 2 skipped"));
        assert_eq!(intake.take(&[card("7001", |anna| anna.blocked = Some(true))]).await, "customers: 1 changed");
        let found = intake
            .node
            .accounts()
            .ask(Vec::new(), |root, _| ["7001", "9001"].map(|card| root.owner_of_number(card).cloned()));
        let [anna, gift] = found.await.unwrap().map(Option::unwrap);
        assert_eq!((anna.name.as_str(), anna.blocked, gift.is_gift_card()), ("Anna", true, true));
    });
}

#[test]
fn cashiers_are_checked_like_those_of_any_import() {
    with_intake(async |intake| {
        let records = [
            cashier("1", "Anna", "1111", "A-CARD"),
            cashier("2", "Boris", "2222", "A-CARD"),
            cashier("3", "Vera", "", ""),
            cashier("4", "Gleb", "4", ""),
            cashier("1", "Anna Ivanova", "", ""),
        ];
        expect![[r#"
            line 2: operator "2", card: operator "1" has this card already; skipped
            line 3: operator "3" is new and needs a PIN; skipped
            line 4: operator "4", PIN: use digits only, at least 4; skipped
            cashiers: 1 new, 3 skipped"#]]
        .assert_eq(&intake.take(&records).await);
        let staff = async || browse::operators(&intake.node.database().reader, None, 10).await.unwrap();
        let [anna] = staff().await.try_into().unwrap();
        assert!(anna.name == "Anna Ivanova" && pin::verify("1111", &anna.pin_hash));
        intake.take(&[ImportRecord::RemoveCashier { number: OperatorNumber("1".into()) }]).await;
        assert_eq!(staff().await, []);
    });
}

#[test]
fn a_store_says_what_it_cannot_take_in() {
    with_intake(async |intake| {
        let tea = ItemChange { name: Some("Tea".into()), price: "5".parse().ok(), ..ItemChange::of("TEA") };
        let records = [tea.into(), card("7001", |_| ()), cashier("1", "Anna", "1111", "")];
        let folder = std::env::temp_dir();
        let importer = dataserver::tree::start_importer(intake.node.database(), &intake.node.site().clock).await;
        intake.writers = ImportWriters::of_store(&folder, None);
        expect![[r#"
            line 2: only the head office takes in customers and cards
            failed: line 1: a store takes in items only with [catalogue] owner = "store""#]]
        .assert_eq(&intake.take(&records[..2]).await);
        intake.writers = ImportWriters::of_store(&folder, Some(importer));
        expect![[r#"
            line 2: only the head office takes in customers and cards
            line 3: only the head office takes in cashiers
            items: 1 new; customers: 1 skipped; cashiers: 1 skipped"#]]
        .assert_eq(&intake.take(&records).await);
    });
}
