//! The list of items with its bulk actions, and the pictures of items.

use std::io::Cursor;

use domain::ids::ItemCode;
use domain::item::Item;
use domain::money::Money;
use domain::vat::VatRate;
use image::{ImageFormat, Rgba, RgbaImage};
use link::datasets::encoded;
use messages::v1::catalogue::ITEM_PICTURES;
use reqwest::Method;
use sandbox::management::{between, status, store, user};
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use sandbox::{in_system, until};
use serde_json::json;
use web::address::with_query;
use web::rights::Role;

use super::console::{says, trading_chain, words};

const BULK: &str = "/catalogue/bulk";

async fn listed(visitor: &Visitor, query: &str) -> Vec<String> {
    let page = visitor.page(&format!("/catalogue?{query}")).await;
    page.split("name=\"pick\"").skip(1).map(|tag| between(tag, "value=\"", "\"").to_owned()).collect()
}

#[test]
#[ignore = "slow"]
fn the_list_filters_sorts_and_counts_the_whole_catalogue_as_it_changes() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let owner = shop.visitor("admin").await;
        says(&owner, "/catalogue?name=creme", &["No items found. Clear the filters"]).await;
        let item = |number: i64| Item {
            group: Some(format!("Sweets/Shelf {}", number % 2)),
            ..Item::new(
                ItemCode(format!("C{number}")),
                format!("Crème {number:04}"),
                Money::from_minor(number * 997 % 2_503),
                VatRate::None,
            )
        };
        let mut items = Vec::from_iter((1..=2_500).map(item));
        shop.chain().put_items(items.clone()).await.unwrap();

        items.sort_by_key(|item| std::cmp::Reverse(item.price));
        for offset in [0, 700, 2_450] {
            let expected = Vec::from_iter(items.iter().skip(offset).take(100).map(|item| item.code.0.as_str()));
            assert_eq!(listed(&owner, &format!("group=Sweets&sort=-price&offset={offset}")).await, expected);
        }
        assert_eq!(listed(&owner, "name=0777+CREME").await, ["C777"]);
        assert_eq!(listed(&owner, "name=c77").await, ["C77"]);
        assert_eq!(listed(&owner, "name=04600000000015").await, ["MILK"]);
        assert_eq!(listed(&owner, "code=C99&after=C997").await, ["C998", "C999"]);

        shop.chain().remove_item(item(777).code).await.unwrap();
        shop.chain().put_items(vec![Item { group: None, ..item(1) }]).await.unwrap();
        says(&owner, "/catalogue?group=Sweets/Shelf+1&offset=100", &["Sweets (2498)", "101–200 of 1,248"]).await;
        shop.close().await;
    });
}

/// Returns the form that applies what the preview shows.
async fn preview<'a>(owner: &Visitor, form: &[(&'a str, &'a str)]) -> Vec<(&'a str, &'a str)> {
    let page = owner.page(&with_query(BULK, form.iter().copied())).await;
    [form, &[("previewed", &*between(&page, "name=\"previewed\" value=\"", "\"").to_owned().leak())]].concat()
}

#[test]
fn a_bulk_action_does_what_was_previewed_and_does_it_once() {
    in_system(async {
        let mut shop = Shop::open().await;
        let owner = shop.visitor("admin").await;
        let gift = Item::new(ItemCode("GIFT".to_owned()), "Gift".to_owned(), Money::from_minor(5_000), VatRate::None);
        let fuel = Item {
            code: ItemCode("FUEL".to_owned()),
            price: "1.459".parse().unwrap(),
            three_decimals: true,
            ..gift.clone()
        };
        shop.chain().put_items(vec![Item { gift_card: true, ..gift }, fuel]).await.unwrap();
        let price = async |code: &str| owner.json(&format!("/api/v1/items/{code}")).await["price"].take();

        let regroup = [("do", "group"), ("pick", "MILK"), ("pick", "GIFT"), ("pick", "FUEL"), ("target", "A & <B")];
        owner.submit(BULK, &preview(&owner, &regroup).await).await;
        let raise = |by| [("do", "prices"), ("all", "true"), ("group", "A & <B"), ("mode", "raise"), ("target", by)];
        for wrong in ["", "-5", "five", "1000", "1,000"] {
            assert!(owner.post(BULK, &raise(wrong)).await.unwrap_err().contains("is not a percentage"), "{wrong}");
        }
        let apply = preview(&owner, &raise("5 %")).await;
        assert_eq!(price("MILK").await, "89.90");
        let (first, second) = tokio::join!(owner.post(BULK, &apply), owner.post(BULK, &apply));
        assert!(first.err().xor(second.err()).expect("one click of two counts").contains("changed since the preview"));
        assert!(owner.post(BULK, &apply).await.unwrap_err().contains("changed since the preview"));
        for (code, expected) in [("MILK", "94.40"), ("FUEL", "1.532"), ("GIFT", "50.00"), ("BREAD", "45.50")] {
            assert_eq!(price(code).await, expected, "{code}");
        }
        says(&owner, "/changes", &["89.90 → 94.40"]).await;

        owner
            .submit(
                BULK,
                &preview(&owner, &[("do", "remove"), ("all", "true"), ("group", "A & <B"), ("except", "MILK")]).await,
            )
            .await;
        assert_eq!(listed(&owner, "group=A+%26+%3CB").await, ["MILK"]);
        assert!(owner.post(BULK, &[("do", "remove")]).await.unwrap_err().contains("No items are selected"));
        let analyst = user(&mut shop, "analyst", Role::HqAnalyst, &[]).await;
        assert!(
            analyst.post(BULK, &raise("5")).await.is_err() && !words(&analyst, "/catalogue").await.contains("Select")
        );
        shop.close().await;
    });
}

#[test]
fn a_bulk_action_is_undone_as_a_whole_or_not_at_all() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let owner = shop.visitor("admin").await;
        let apply = async |form: &[(&str, &str)]| {
            let form = [form, &[("pick", "MILK"), ("pick", "BREAD")]].concat();
            let answer = owner.ask(Method::POST, BULK).header("content-type", "application/x-www-form-urlencoded");
            let answer =
                answer.body(with_query("", preview(&owner, &form).await)[1..].to_owned()).send().await.unwrap();
            let list = owner.page(answer.headers()["location"].to_str().unwrap()).await;
            between(&list, "name=\"id\" value=\"", "\"").to_owned()
        };
        let undo = async |id: &str| owner.post("/catalogue/bulk/undo", &[("id", id), ("count", "2")]).await;
        let original = owner.json("/api/v1/items/MILK").await;

        let raised = apply(&[("do", "prices"), ("mode", "raise"), ("target", "5")]).await;
        let removed = apply(&[("do", "remove")]).await;
        assert!(undo(&raised).await.is_err());
        undo(&removed).await.unwrap();
        says(&owner, "/catalogue", &["94.40", "47.78"]).await;
        undo(&raised).await.unwrap();
        assert!(undo(&raised).await.is_err());
        says(&owner, "/catalogue", &["89.90", "45.50"]).await;
        assert_eq!(owner.json("/api/v1/items/MILK").await["barcodes"], original["barcodes"]);
        shop.close().await;
    });
}

#[test]
fn a_rule_from_the_page_reads_a_label_and_a_shared_barcode_is_pointed_out() {
    in_system(async {
        let mut shop = Shop::open().await;
        let owner = shop.visitor("admin").await;
        let item = "is_new=true&code=HAM&name=Ham&price=1+234,50&vat=10&unit=kg&plu=555&barcodes=4600000000015";
        let request =
            owner.ask(Method::POST, "/catalogue/edit").header("content-type", "application/x-www-form-urlencoded");
        let answer = request.body(item).send().await.unwrap();
        says(&owner, answer.headers()["location"].to_str().unwrap(), &["has the same barcode", "1,234.50"]).await;

        let rule = |value_from| {
            [
                ("do", "save"),
                ("prefix", "27"),
                ("length", "11"),
                ("kind", "weight"),
                ("item_from", "3"),
                ("item_digits", "4"),
                ("value_from", value_from),
                ("value_digits", "5"),
            ]
        };
        assert!(owner.post("/catalogue/barcodes", &rule("6")).await.unwrap_err().contains("share no digit"));
        owner.submit("/catalogue/barcodes", &rule("7")).await;
        assert!(owner.post("/catalogue/barcodes", &rule("7")).await.unwrap_err().contains("already have a rule"));
        shop.run(
            r#"{"do":"settle"}
{"do":"scan","data":"27055500200"}
{"do":"pay","tender":"cash","amount":"300.00","expect":{"receipt.total":"246.90"}}"#,
        )
        .await;
        shop.close().await;
    });
}

#[test]
fn a_program_puts_and_removes_a_picture() {
    in_system(async {
        let mut shop = Shop::open().await;
        let owner = shop.visitor("admin").await;
        let mut file = Cursor::new(Vec::new());
        RgbaImage::new(4, 4).write_to(&mut file, ImageFormat::Png).unwrap();
        for (method, served) in [(Method::PUT, 200), (Method::PUT, 200), (Method::DELETE, 404)] {
            let request = owner.ask(method, "/api/v1/item-pictures/MILK").body(file.get_ref().clone());
            assert_eq!(request.send().await.unwrap().status(), 200);
            assert_eq!(status(&owner, "/catalogue/picture?code=MILK").await, served);
        }
        shop.close().await;
    });
}

#[test]
fn a_picture_is_made_small_and_reaches_the_store() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let owner = shop.visitor("admin").await;
        let address = "/catalogue/picture?code=MILK";
        let upload = async |file: Vec<u8>| owner.ask(Method::POST, address).body(file).send().await.unwrap();
        assert!(upload(b"<svg/>".to_vec()).await.text().await.unwrap().contains("not a PNG or JPEG"));

        let half_red = RgbaImage::from_fn(600, 300, |x, _| Rgba(if x < 300 { [255, 0, 0, 255] } else { [0; 4] }));
        let mut png = Cursor::new(Vec::new());
        half_red.write_to(&mut png, ImageFormat::Png).unwrap();
        assert_eq!(upload(png.into_inner()).await.status(), 204);
        let file = owner.ask(Method::GET, address).send().await.unwrap().bytes().await.unwrap();
        let picture = image::load_from_memory_with_format(&file, ImageFormat::Jpeg).unwrap().into_rgb8();
        assert_eq!(picture.dimensions(), (256, 128));
        assert!(picture[(10, 10)][1] < 10 && picture[(250, 10)].0.iter().all(|channel| *channel > 245));
        for page in ["/catalogue", "/catalogue/items/MILK", "/search?find=milk"] {
            assert!(owner.page(page).await.contains(&format!("src=\"{address}")), "{page}");
        }

        let reader = shop.chain().store(&store("S1")).unwrap().database.reader.clone();
        let at_store = async || encoded::row(&reader, ITEM_PICTURES, "MILK").await.unwrap();
        assert_eq!(until("the picture at the store", at_store).await.body, file);
        owner.submit("/catalogue/picture/remove?code=MILK", &[]).await;
        until("its removal at the store", async || at_store().await.is_none().then_some(())).await;
        assert_eq!(status(&owner, address).await, 404);
        shop.close().await;
    });
}

#[test]
fn ukrainian_names_sort_by_their_alphabet_and_a_group_may_have_a_semicolon() {
    in_system(async {
        let mut shop = Shop::open().await;
        let owner = shop.visitor("admin").await;
        let names = ["Горіх", "Ґудзик", "Єнот", "Імбир", "Їжак", "Йогурт", "Яблуко"];
        let item = |name: &str| Item {
            group: Some("Cakes; buns".to_owned()),
            ..Item::new(ItemCode(name.to_owned()), name.to_owned(), Money::from_minor(1_000), VatRate::None)
        };
        shop.chain().put_items(names.map(item).into()).await.unwrap();
        assert_eq!(listed(&owner, "group=Cakes%3B+buns").await, names);

        let picked = owner.json("/catalogue/options?of=goods&find=buns").await[0]["value"].take();
        let goods = format!("{}; MILK", picked.as_str().unwrap());
        let form = [
            ("do", "save"),
            ("kind", "price"),
            ("name", "A"),
            ("price", "5"),
            ("combine", "best_price"),
            ("goods", &goods),
        ];
        owner.submit("/promotions/0", &form).await;
        says(&owner, "/promotions/1?basket=Їжак", &["Їжак 10.00 5.00", "Milk (MILK)"]).await;
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_tab_narrows_the_list_and_its_bulk_actions() {
    in_system(async {
        let mut shop = trading_chain().await;
        let owner = shop.visitor("admin").await;
        says(&owner, "/catalogue?tab=low-stock", &["Milk"]).await;
        assert!(!listed(&owner, "tab=low-stock").await.contains(&"CHOC".to_owned()));
        for (code, discountable) in [("BRIE", true), ("EDAM", true), ("FETA", false)] {
            let item = json!({ "name": code, "price": "5.00", "vat": "10", "group": "Dairy/Cheese", "discountable": discountable });
            owner.send_json(Method::PUT, &format!("/api/v1/items/{code}"), &item).await;
        }
        assert_eq!(listed(&owner, "tab=no-barcode&group=Dairy").await, ["BRIE", "EDAM", "FETA"]);

        for (goods, from) in [
            (json!({ "groups": ["Dairy"], "items": ["BREAD"], "except_items": ["EDAM"] }), None),
            (json!({ "items": ["CHOC"] }), Some("2030-01-01T00:00:00")),
            (json!({}), None),
        ] {
            let promotion =
                json!({ "name": "Tenth", "offer": { "off": { "percent": "10" } }, "goods": goods, "from": from });
            owner.send_json(Method::POST, "/api/v1/promotions", &promotion).await;
        }
        assert_eq!(listed(&owner, "tab=promoted").await, ["BREAD", "BRIE", "MILK"]);
        let regroup = |code| format!("{BULK}?do=group&pick={code}&target=Fresh");
        says(&owner, &regroup("BRIE"), &["drop out of these promotions Tenth"]).await;
        assert!(!words(&owner, &regroup("BREAD")).await.contains("drop out"));
        let remove = |tab| [("do", "remove"), ("all", "true"), ("group", "Dairy"), ("tab", tab)];
        assert!(owner.post(BULK, &remove("unknown")).await.unwrap_err().contains("No items are selected"));
        owner.submit(BULK, &preview(&owner, &remove("promoted")).await).await;
        assert_eq!(listed(&owner, "group=Dairy").await, ["EDAM", "FETA"]);

        says(&owner, "/promotions/end?pick=1&pick=2", &["Tenth 1", "Tenth 2"]).await;
        for _ in 0..2 {
            owner.submit("/promotions/end", &[("pick", "1"), ("pick", "2")]).await;
        }
        assert!(listed(&owner, "tab=promoted").await.is_empty());
        assert_eq!(owner.page("/promotions").await.matches("name=\"pick\"").count(), 1);
        shop.close().await;
    });
}
