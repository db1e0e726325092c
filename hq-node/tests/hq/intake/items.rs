//! Items, prices and barcodes from a partner.

use dataserver::browse;
use dataserver::import::importer::StepRequest;
use dataserver::requests::ImportSubject;
use domain::item::Item;
use domain::quantity::Unit;
use domain::vat::VatRate;
use expect_test::expect;
use messages::codec::to_body;
use messages::v1::exchange::{ImportRecord, ImportWarning, ItemChange, PriceChange};
use messages::v1::settings::{TILL_SETTINGS, TaxRules};

use super::{Intake, with_intake};

fn priced(code: &str, price: &str) -> ItemChange {
    ItemChange { price: Some(price.parse().unwrap()), ..ItemChange::of(code) }
}

fn item(code: &str, price: &str, barcodes: &[&str]) -> ImportRecord {
    let barcodes = Some(barcodes.iter().map(ToString::to_string).collect());
    ItemChange { name: Some(code.to_lowercase()), barcodes, ..priced(code, price) }.into()
}

fn barcode(code: &str, barcode: &str) -> ImportRecord {
    ItemChange { add_barcodes: vec![barcode.into()], ..ItemChange::of(code) }.into()
}

impl Intake {
    async fn items(&self) -> Vec<Item> {
        browse::items(&self.node.database().reader, "", "", None, 10).await.unwrap().items
    }

    async fn catalogue(&self) -> String {
        let shown = |item: Item| format!("{} {} {}% [{}]", item.name, item.price, item.vat, item.barcodes.join(" "));
        self.items().await.into_iter().map(shown).collect::<Vec<_>>().join(", ")
    }
}

#[test]
fn records_change_only_what_they_name_and_can_be_undone() {
    with_intake(async |intake| {
        let first = [barcode("TEA", "31"), item("MILK", "80", &["11"]), item("TEA", "5", &[]), barcode("MILK", "12")];
        assert_eq!(intake.take(&first).await, "items: 2 new");
        assert_eq!(intake.take(&first).await, "items: 2 unchanged");
        let before = "milk 80.00 22% [11 12], tea 5.00 22% []";
        assert_eq!(intake.catalogue().await, before);
        let less = ItemChange { remove_barcodes: vec!["11".into()], ..priced("MILK", "90") };
        let second = [priced("MILK", "1").into(), less.into(), ImportRecord::RemoveItem { code: "TEA".into() }];
        assert_eq!(intake.take(&second).await, "items: 1 changed, 1 removed");
        assert_eq!(intake.catalogue().await, "milk 90.00 22% [12]");
        let past: Vec<_> = intake.items().await[0].past_prices.iter().map(|past| past.price.to_string()).collect();
        assert_eq!(past, ["80.00"], "the price in the middle of the file was never in force");
        let step = imports::ImportStep::Undo;
        let scratch = std::env::temp_dir();
        let undo = StepRequest { subject: ImportSubject::Items, who: String::new(), scratch, id: None, step };
        intake.node.importer().start_step(undo).await.unwrap().await.unwrap();
        assert_eq!(intake.catalogue().await, before);
    });
}

#[test]
fn a_bad_value_costs_only_itself_and_a_truncated_file_changes_nothing() {
    with_intake(async |intake| {
        let milk = ItemChange { name: Some("milk".into()), vat: Some(VatRate::percent(10)), ..priced("MILK", "80") };
        intake.take(&[milk.into(), barcode("MILK", "11")]).await;
        intake.default_vat = None;
        let records = [
            item("TEA", "5", &["4600000000016", "11"]),
            priced("MILK", "0").into(),
            priced("MILK", "-1").into(),
            priced("MILK", "1.299").into(),
            item("FREE", "0", &[]),
            item("A\0", "1", &[]),
            priced("WHAT", "3").into(),
        ];
        expect![[r#"
            line 6: the code is empty or has control characters; skipped
            line 1: item TEA, barcodes: 4600000000016 has a wrong check digit: 5 is expected; the value was left out
            line 2: item MILK: the price is zero; 80.00 is kept
            line 3: item MILK, price: -1.00 is not between 0 and 1000000000.00; the value was left out
            line 4: item MILK, price: 1.299 has three decimals: round it, or allow them for this item (three_decimals); the value was left out
            line 5: item FREE: the price is zero; it waits for a price
            line 1: new items without a VAT rate (2) get VAT 10: see default_vat
            line 1: item MILK has the barcode 11 too; both keep it
            line 7: item WHAT is not in the catalogue; it waits for a name
            items: 1 new, 1 unchanged, 2 waiting for a price or name, 1 skipped"#]].assert_eq(&intake.take(&records).await);
        let cut = intake.read(
            Box::new(|sink| {
                sink.record(1, priced("MILK", "8").into());
                Err(ImportWarning::new(2, "the file ends early"))
            }),
            false,
        );
        assert_eq!(cut.await, "failed: line 2: the file ends early");
        assert_eq!(intake.catalogue().await, "milk 80.00 10% [11], tea 5.00 10% [11]");
    });
}

#[test]
fn goods_are_not_sold_until_a_later_file_brings_their_price() {
    with_intake(async |intake| {
        intake.take(&[ImportRecord::Group { id: "7".into(), name: "Clothes".into() }]).await;
        let product = |code: &str| {
            let name = Some(code.to_lowercase());
            let vat = Some(VatRate::percent(10));
            let group_id = Some("7".into());
            ImportRecord::from(ItemChange { name, vat, group_id, ..ItemChange::of(code) })
        };
        let goods = [product("CAP"), barcode("CAP", "11"), product("HAT"), barcode("HAT", "12")];
        assert_eq!(intake.take(&goods).await, "items: 2 waiting for a price or name");
        assert_eq!(intake.catalogue().await, "");
        let long_code = format!("HAT#{}", "1".repeat(70));
        let red =
            ItemChange { variant_of: Some("HAT".into()), price_excludes_vat: true, ..priced(&long_code, "10.05") };
        let red = ItemChange { default_name: Some("red hat".into()), ..red };
        expect![[r#"
            line 2: variants without a barcode (1) get their product's: a till asks which is meant
            items: 2 new"#]]
        .assert_eq(&intake.take(&[priced("CAP", "7").into(), red.into()]).await);
        let dated_prices = vec![PriceChange::Delete { from: None, until: None }];
        intake.take(&[ItemChange { dated_prices, ..ItemChange::of("CAP") }.into()]).await;
        assert_eq!(intake.catalogue().await, "red hat 11.06 10% [12]");
        intake.take(&[priced("CAP", "7").into()]).await;
        intake.take(&goods[2..]).await;
        assert_eq!(intake.catalogue().await, "cap 7.00 10% [11], red hat 11.06 10% [12]");
        assert!(intake.items().await.iter().all(|item| item.group.as_deref() == Some("Clothes")));
        let gone =
            [ImportRecord::RemoveItem { code: "CAP".into() }, ImportRecord::RemoveVariants { prefix: "HAT#".into() }];
        assert_eq!(intake.take(&gone).await, "items: 2 removed");
        intake.take(&[priced("CAP", "8").into()]).await;
        assert_eq!(intake.catalogue().await, "", "a price alone does not bring a removed item back");
    });
}

#[test]
fn a_guessed_rate_is_only_for_new_items() {
    with_intake(async |intake| {
        for rate in [10, 0] {
            let guessed_vat = Some(VatRate::percent(rate));
            intake.take(&[ItemChange { name: Some("cap".into()), guessed_vat, ..priced("CAP", "7") }.into()]).await;
            assert_eq!(intake.catalogue().await, "cap 7.00 10% []");
        }
    });
}

#[test]
fn a_net_price_is_never_sold_with_a_guessed_rate() {
    with_intake(async |intake| {
        let offer = [ItemChange { name: Some("cap".into()), price_excludes_vat: true, ..priced("CAP", "10") }.into()];
        for (default_vat, on_sale) in [(None, ""), (None, ""), (Some(VatRate::percent(20)), "cap 12.00 20% []")] {
            intake.default_vat = default_vat;
            intake.take(&offer).await;
            assert_eq!(intake.catalogue().await, on_sale);
        }
    });
}

#[test]
fn a_net_price_gets_the_rate_that_its_class_has_today() {
    with_intake(async |intake| {
        let put_rate = async |rate: &str| {
            let classes =
                serde_json::json!([{ "id": "all", "name": "All", "taxes": [{ "name": "VAT", "rate": rate }] }]);
            let rules: TaxRules = serde_json::from_value(serde_json::json!({ "classes": classes })).unwrap();
            let transaction = intake.node.database().begin().await.unwrap();
            link::datasets::put(&transaction, TILL_SETTINGS, vec![("tax".to_owned(), to_body(&rules))]).await.unwrap();
            transaction.commit().await.unwrap();
        };
        put_rate("22").await;
        intake.take(&[item("CAP", "7", &[])]).await;
        put_rate("25").await;
        intake.take(&[ItemChange { price_excludes_vat: true, ..priced("CAP", "100") }.into()]).await;
        assert_eq!(intake.items().await[0].price.to_string(), "125.00");
    });
}

#[test]
fn a_tare_is_converted_to_the_unit_that_its_item_already_has() {
    with_intake(async |intake| {
        for (unit, amount, stated_unit, expected) in [
            (Unit::Pound, "1", Some(Unit::Ounce), "0.063"),
            (Unit::Gram, "20", Some(Unit::Gram), "20"),
            (Unit::Gram, "5", None, "5"),
        ] {
            intake
                .take(&[ItemChange { name: Some("nuts".into()), unit: Some(unit), ..priced("NUTS", "7") }.into()])
                .await;
            let tare = ItemChange { tare: amount.parse().ok(), tare_unit: stated_unit, ..ItemChange::of("NUTS") };
            intake.take(&[tare.into()]).await;
            assert_eq!(intake.items().await[0].tare, Some(expected.parse().unwrap()));
        }
    });
}

#[test]
fn removals_spare_what_later_records_give() {
    with_intake(async |intake| {
        intake.take(&[item("A", "1", &["11", "12"]), item("B", "2", &["21"]), item("C", "3", &["31"])]).await;
        let moved = [ImportRecord::RemoveBarcode { barcode: "11".into() }, barcode("B", "11")];
        assert_eq!(intake.take(&moved).await, "items: 2 changed");
        assert_eq!(intake.catalogue().await, "a 1.00 22% [12], b 2.00 22% [21 11], c 3.00 22% [31]");
        let [items, barcodes] = [ImportRecord::ReplaceItems, ImportRecord::ReplaceBarcodes];
        expect![[r#"
            line 3: item D: the price is zero; it waits for a price
            line 0: the file removes all items and brings none to sell; they are kept
            line 0: the file removes all barcodes and brings none to sell; they are kept
            items: 1 waiting for a price or name"#]]
        .assert_eq(&intake.take(&[items.clone(), barcodes.clone(), item("D", "0", &[])]).await);
        let all = [priced("C", "4").into(), items, barcodes, ItemChange::of("A").into(), barcode("B", "21")];
        assert_eq!(intake.take(&all).await, "items: 2 changed, 1 removed");
        assert_eq!(intake.catalogue().await, "a 1.00 22% [], b 2.00 22% [21]");
    });
}

#[test]
#[ignore = "slow"]
fn replacing_a_large_catalogue_publishes_only_the_difference() {
    with_intake(async |intake| {
        let all = |first: u32| {
            let codes = || (first..first + 2_100).map(|number| format!("G{number}"));
            let records = codes().map(|code| item(&code, "1", &[])).chain(codes().map(|code| barcode(&code, &code)));
            super::file(&[ImportRecord::ReplaceItems].into_iter().chain(records).collect::<Vec<_>>())
        };
        assert_eq!(intake.read(all(0), false).await, "items: 2100 new");
        assert_eq!(intake.read(all(1), false).await, "items: 1 new, 2099 unchanged, 1 removed");
        assert_eq!(link::datasets::version(&intake.node.database().reader, "items").await.unwrap(), 2_102);
        assert!(intake.catalogue().await.starts_with("g1 1.00 22% [G1], "));
    });
}

#[test]
fn the_commonest_rate_counts_the_whole_file_and_the_items_that_wait() {
    with_intake(async |intake| {
        intake.default_vat = None;
        let named =
            |code: &str, vat| ItemChange { name: Some(code.to_lowercase()), vat, ..ItemChange::of(code) }.into();
        intake.take(&[priced("EARLY", "1").into()]).await;
        let rate = Some(VatRate::percent(20));
        intake.take(&[item("FIRST", "1", &[]), named("EARLY", None), named("X", rate), named("Y", rate)]).await;
        assert_eq!(intake.catalogue().await, "early 1.00 20% [], first 1.00 20% []");

        let removals = ["EARLY", "FIRST"].map(|code| ImportRecord::RemoveItem { code: code.into() });
        intake.take(&removals).await;
        intake.take(&[item("LATER", "1", &[])]).await;
        assert_eq!(intake.catalogue().await, "later 1.00 20% []");
    });
}

#[test]
fn a_barcode_of_a_product_that_no_variant_takes_is_named() {
    with_intake(async |intake| {
        let product = ItemChange { name: Some("hat".into()), add_barcodes: vec!["11".into()], ..ItemChange::of("HAT") };
        intake.take(&[product.into()]).await;
        let red =
            ItemChange { variant_of: Some("HAT".into()), add_barcodes: vec!["12".into()], ..priced("HAT#1", "5") };
        let records = [red.into()];
        expect![[r#"
            line 0: item HAT: its barcode 11 is not on sale, because only its variants have prices, and they have other barcodes
            items: 1 new"#]]
        .assert_eq(&intake.take(&records).await);
        assert_eq!(intake.take(&records).await, "items: 1 unchanged");
    });
}

#[test]
fn packs_are_changed_and_removed_like_other_barcodes() {
    with_intake(async |intake| {
        let pack = |text: &str| ItemChange { add_packs: vec![text.parse().unwrap()], ..ItemChange::of("A") }.into();
        let remove = |text: &str| ImportRecord::RemoveBarcode { barcode: text.into() };
        for (records, expected) in [
            (vec![item("A", "1", &["11", "12", "13"]), pack("12 x 6 = 5")], "11, 13, 12 x 6 = 5.00"),
            (vec![pack("12 x 6"), pack("14 x 2")], "11, 13, 12 x 6 = 5.00, 14 x 2"),
            (vec![pack("12 x 8"), pack("13 x 1.5")], "11, 12 x 8, 14 x 2"),
            (vec![barcode("A", "12"), remove("14"), pack("15 x 3")], "11, 12, 15 x 3"),
            (vec![ImportRecord::ReplaceBarcodes, pack("16 x 4")], "16 x 4"),
            (vec![item("A", "1", &[])], ""),
        ] {
            intake.take(&records).await;
            let Item { mut barcodes, pack_barcodes, .. } = intake.items().await.remove(0);
            barcodes.extend(pack_barcodes.into_iter().map(String::from));
            assert_eq!(barcodes.join(", "), expected);
        }
    });
}

#[test]
fn the_barcode_of_weighed_goods_gives_a_plu_and_a_rule_for_their_labels() {
    with_intake(async |intake| {
        let weighed = |code: &str, barcode: &str, plu| {
            let name = Some(code.to_lowercase());
            let add_barcodes = vec![barcode.to_owned()];
            ItemChange { name, add_barcodes, plu, unit: Some(Unit::Kilogram), ..priced(code, "9") }.into()
        };
        let records = [weighed("A", "2700045", None), weighed("B", "2700046", Some(45)), item("C", "1", &["2800047"])];
        expect![[r#"
            line 1: item B has the PLU 45 too; both keep it
            line 1: no barcode rule reads the scale labels that begin with 27: adding one for labels with the weight in grams
            items: 3 new"#]]
        .assert_eq(&intake.take(&records).await);
        assert_eq!(Vec::from_iter(intake.items().await.iter().map(|item| item.plu)), [Some(45), Some(45), None]);
        assert_eq!(intake.take(&records).await, "items: 3 unchanged");
    });
}
