//! People at the tills.

use dataserver::publisher::edits::{EditRow, RowEdit, RowVersion};
use dataserver::requests::{ImportSubject, NewOperator, PutOperators, RemoveOperators};
use dataserver::{browse, pin};
use domain::ids::OperatorNumber;
use imports::FileOptions;
use link::datasets::DatasetSource;
use link::datasets::table::TableDatasets;
use messages::v1::catalogue::{OPERATORS, OperatorRole};

use crate::{at_hq, notes, published};

#[tokio::test]
async fn an_operator_has_a_hash_and_no_pin() {
    at_hq(async |hq| {
        let anna = |pin: Option<&str>, role| PutOperators {
            operators: vec![NewOperator {
                number: OperatorNumber("7".to_owned()),
                name: "Anna".to_owned(),
                pin: pin.map(str::to_owned),
                role,
                card: None,
                stores: None,
                tax_number: None,
            }],
        };
        assert_eq!(
            hq.ask(anna(None, OperatorRole::Cashier)).await.unwrap_err().to_string(),
            "operator \"7\" is new and needs a PIN"
        );
        assert_eq!(
            hq.ask(anna(Some(""), OperatorRole::Cashier)).await.unwrap_err().to_string(),
            "operator \"7\", PIN: 1 to 32 characters without spaces at the ends are expected"
        );
        assert_eq!(hq.ask(anna(Some("1234"), OperatorRole::Cashier)).await, published(1, 1, 0));
        assert_eq!(hq.ask(anna(Some("1234"), OperatorRole::Cashier)).await, published(1, 0, 1));
        assert_eq!(hq.ask(anna(None, OperatorRole::SeniorCashier)).await, published(2, 1, 0));
        let kept = browse::operators(&hq.database.reader, None, 10).await.unwrap();
        assert!(pin::verify("1234", &kept[0].pin_hash) && !pin::verify("1235", &kept[0].pin_hash));
        assert_eq!(kept[0].role, OperatorRole::SeniorCashier);
        assert_eq!(hq.ask(anna(Some("4321"), OperatorRole::SeniorCashier)).await, published(3, 1, 0));
        let numbers = vec![OperatorNumber("7".to_owned())];
        assert_eq!(hq.ask(RemoveOperators { numbers }).await, published(4, 1, 0));
        assert_eq!(hq.versions(OPERATORS).await, 4);
    })
    .await;
}

fn with_card(number: &str, card: Option<&str>) -> NewOperator {
    NewOperator {
        number: OperatorNumber(number.to_owned()),
        name: format!("Person {number}"),
        pin: Some("1234".to_owned()),
        role: OperatorRole::Cashier,
        card: card.map(str::to_owned),
        stores: None,
        tax_number: None,
    }
}

#[tokio::test]
async fn a_card_is_hashed_and_belongs_to_one_person() {
    at_hq(async |hq| {
        let put = |operators: Vec<NewOperator>| PutOperators { operators };
        let secret = "OPERATOR-CARD-77";
        assert_eq!(hq.ask(put(vec![with_card("7", Some(secret))])).await, published(1, 1, 0));
        let kept = browse::operator(&hq.database.reader, "7").await.unwrap().unwrap();
        assert_eq!(kept.card_hash, Some(pin::card_hash(secret)));
        assert_eq!(pin::card_hash("abc"), "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
        let rows = TableDatasets::new(hq.database.clone()).changes(OPERATORS, 0, 10).await.unwrap();
        assert!(!rows[0].body.windows(secret.len()).any(|window| window == secret.as_bytes()));

        let shared = "operator \"8\", card: operator \"7\" has this card already";
        assert_eq!(hq.ask(put(vec![with_card("8", Some(secret))])).await.unwrap_err().to_string(), shared);
        let both = put(vec![with_card("8", Some("X")), with_card("9", Some("X"))]);
        assert!(hq.ask(both).await.unwrap_err().to_string().ends_with("has this card already"));
        let spaced = hq.ask(put(vec![with_card("8", Some(" X"))])).await.unwrap_err();
        assert_eq!(
            spaced.to_string(),
            "operator \"8\", card: 1 to 200 characters without spaces at the ends are expected"
        );
        assert_eq!(hq.ask(put(vec![with_card("7", None)])).await, published(1, 0, 1), "left out, it stays");
        // In one request a card may go from one person to another.
        assert_eq!(hq.ask(put(vec![with_card("7", Some("")), with_card("8", Some(secret))])).await, published(3, 2, 0));
        assert_eq!(browse::operator(&hq.database.reader, "7").await.unwrap().unwrap().card_hash, None);
        let shown = format!("{:?}", with_card("8", Some(secret)));
        assert!(!shown.contains(secret) && !shown.contains("1234"), "{shown}");
    })
    .await;
}

#[tokio::test]
async fn of_two_edits_of_one_version_only_the_first_is_published() {
    at_hq(async |hq| {
        let version = async || Some(RowVersion::read(&hq.database.reader, OPERATORS, "7").await.unwrap());
        let put = |expected, card| EditRow { expected, edit: RowEdit::PutOperator(with_card("7", Some(card))) };
        for (first, second) in [("CARD-1", "CARD-2"), ("CARD-3", "CARD-4")] {
            let read = version().await;
            assert!(hq.ask(put(read.clone(), first)).await.unwrap().is_some());
            assert_eq!(hq.ask(put(read, second)).await, Ok(None));
            let stored = browse::operator(&hq.database.reader, "7").await.unwrap().unwrap();
            assert_eq!(stored.card_hash, Some(pin::card_hash(first)));
        }
    })
    .await;
}

#[tokio::test]
async fn a_tax_number_is_checked_and_stays_until_it_is_removed() {
    at_hq(async |hq| {
        let put = |text: Option<&str>| PutOperators {
            operators: vec![NewOperator { tax_number: text.map(str::to_owned), ..with_card("7", None) }],
        };
        let stored = async || browse::operator(&hq.database.reader, "7").await.unwrap().unwrap().tax_number;
        // The second is a valid INN, but that of a company.
        for wrong in ["500100732258", "7707083893", "50010073225x"] {
            assert_eq!(
                hq.ask(put(Some(wrong))).await.unwrap_err().to_string(),
                "operator \"7\", tax_number: a person's INN is expected: 12 digits, with the right check digits"
            );
        }
        assert_eq!(hq.ask(put(Some("500100732259"))).await, published(1, 1, 0));
        assert_eq!(hq.ask(put(None)).await, published(1, 0, 1));
        assert_eq!(stored().await.as_deref(), Some("500100732259"));
        assert_eq!(hq.ask(put(Some(""))).await, published(2, 1, 0));
        assert_eq!(stored().await, None);
    })
    .await;
}

#[tokio::test]
async fn a_file_of_cashiers_loses_no_tax_number_without_a_warning() {
    at_hq(async |hq| {
        let import = async |file: &str| {
            notes(&hq.step(ImportSubject::Cashiers, hq.file(file, FileOptions::default())).await.unwrap())
        };
        let stored = async || {
            let all = browse::operators(&hq.database.reader, None, 9).await.unwrap();
            Vec::from_iter(all.into_iter().map(|operator| operator.tax_number.unwrap_or_default()))
        };
        let file = "Номер;ФИО;ПИН;ИНН\n1;Анна;4817;5001 0073 2259\n2;Олег;9152;27412345680\n3;Ольга;7310;3012345678\n";
        assert_eq!(
            import(file).await,
            ["unread-value tax_number: 3: 3012345678", "zero-restored tax_number: 2: 27412345680 → 027412345680"]
        );
        let all = ["500100732259", "027412345680", ""];
        assert_eq!(stored().await, all);

        import("number,name\n1,Anne\n").await;
        assert_eq!(import("number,inn\n1,\"5,001E+11\"\n").await, ["unread-value tax_number: 1: 5,001E+11"]);
        assert_eq!(stored().await, all);
        assert_eq!(import("number,tax_number\n1,\n").await, ["cleared tax_number: 1"]);
        assert_eq!(stored().await[0], "");
        hq.step(ImportSubject::Cashiers, imports::ImportStep::Undo).await.unwrap();
        assert_eq!(stored().await, all);
    })
    .await;
}
