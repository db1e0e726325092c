//! Forms point at the field that is wrong, and act on several rows at once.

use reqwest::Method;
use sandbox::in_system;
use sandbox::management::{between, user};
use sandbox::shop::Shop;
use web::address::with_query;
use web::rights::Role;

use super::console::{says, words};

#[test]
fn the_reason_for_a_refusal_stands_under_its_field() {
    in_system(async {
        let mut shop = Shop::open().await;
        let owner = shop.visitor("admin").await;
        for (path, typed, field, reason) in [
            ("/catalogue/edit", "is_new=true code=TEA name=Tea unit=pc vat=10 price=<i>", "price", "is not an amount"),
            ("/catalogue/edit", "is_new=true code=MILK", "code", "already"),
            ("/promotions/0", "kind=off name=Tenth combine=stack percent=ten", "percent", "ten"),
            (
                "/promotions/0",
                "kind=x_for_y name=Half combine=best_price count=2 paid=1 rest_percent=150",
                "rest_percent",
                "150",
            ),
            ("/promotions/0", "kind=off name=Tenth combine=stack percent=10 hours=nine-five", "hours", "nine-five"),
            ("/price-documents/0", "name=Winter picked.goods=MILK picked.price=x", "picked.price", "is not an amount"),
            ("/exchange/partner?kind=poslog", "name=erp to=out certificate=abc", "certificate", "whole certificate"),
            ("/deliveries/channel", "sender=a@example.com server=a/b security=tls", "server", "only its name"),
            ("/accounts", "do=add name=Regular phone=none", "phone", "digits"),
            ("/accounts", "do=add name=Regular birthday=soon", "birthday", "irthday"),
        ] {
            let pairs = typed.split(' ').filter_map(|pair| pair.split_once('=')).chain([("do", "save")]);
            let request = owner.ask(Method::POST, path).header("content-type", "application/x-www-form-urlencoded");
            let answer = request.body(with_query("", pairs)[1..].to_owned()).send().await.unwrap();
            assert_eq!(answer.status(), 422, "{typed}");
            let page = answer.text().await.unwrap();
            let own = between(&page, &format!("name=\"{field}\""), "</p>");
            assert!(own.contains("aria-invalid") && own.contains(reason) && !own.contains("<i>"), "{page}");
            assert_eq!(page.matches("aria-invalid").count(), 1);
        }
        shop.close().await;
    });
}

#[test]
fn several_cashiers_get_a_role_or_leave_together() {
    in_system(async {
        let mut shop = Shop::open().await;
        let owner = shop.visitor("admin").await;
        for (number, store) in [("71", "S1"), ("72", "S2")] {
            let person = [
                ("is_new", "true"),
                ("number", number),
                ("name", "Temp"),
                ("role", "cashier"),
                ("pin", "4817"),
                ("stores", store),
            ];
            owner.submit("/tills/people/person", &person).await;
        }
        let bulk = "/tills/people/bulk";
        let both = |action| [("do", action), ("role", "senior_cashier"), ("pick", "71"), ("pick", "72")];
        let manager = user(&mut shop, "manager", Role::StoreAdmin, &["S1"]).await;
        assert!(manager.post(bulk, &both("remove")).await.is_err());
        assert!(owner.post(bulk, &[("do", "remove")]).await.unwrap_err().contains("at least one row"));
        assert!(!says(&owner, &with_query(bulk, both("role")), &["71 Temp", "72 Temp"]).await.contains("Nobody else"));
        says(&manager, &format!("{bulk}?do=remove&pick=71"), &["Nobody else on your list"]).await;

        owner.submit(bulk, &both("role")).await;
        let changed = owner.json("/api/v1/operators/72").await;
        assert!(changed["role"] == "senior_cashier" && changed["stores"][0] == "S2", "{changed}");
        owner.submit(bulk, &both("remove")).await;
        let people = words(&owner, "/tills/people").await;
        let (working, archived) = people.split_once("Archived cashiers").unwrap();
        assert!(!working.contains("Temp") && archived.contains("71 Temp") && archived.contains("72 Temp"), "{people}");
        shop.close().await;
    });
}

#[test]
fn the_preview_says_each_kind_of_offer_in_a_sentence() {
    in_system(async {
        let mut shop = Shop::open().await;
        let owner = shop.visitor("admin").await;
        for (typed, sentence) in [
            ("kind=price price=5", "customers pay 5.00. It runs in all stores, with no end date."),
            (
                "kind=off amount=2 stores=S1 until=2030-01-01T00:00",
                "get 2.00 off. It runs in S1, until 1 Jan 2030 00:00.",
            ),
            (
                "kind=x_for_y count=3 paid=2",
                "any 3 of these items pay for the dearest 2. For the rest they pay nothing.",
            ),
            ("kind=mix count=2 set_price=99", "any 2 of these items together, customers pay 99.00."),
            ("kind=steps steps.from_quantity=6 steps.percent=5", "buy 6 or more get 5 % off each."),
            (
                "kind=threshold steps.from_sum=500 steps.percent=5 steps.amount=90",
                "500.00 or more get 5 % off, up to 90.00.",
            ),
            ("kind=kit parts.part=MILK parts.part=BREAD percent=10", "1 × Milk (MILK) + 1 × Bread (BREAD) together"),
            (
                "kind=gift bought=2 gift=BREAD gift_percent=50",
                "every 2 bought. For Bread (BREAD), customers get 50 % off.",
            ),
        ] {
            let mut form = Vec::from_iter(typed.split(' ').filter_map(|pair| pair.split_once('=')));
            form.extend([("combine", "best_price"), ("goods", "MILK")]);
            let preview = owner.submit("/promotions/preview", &form).await;
            assert!(preview.contains(sentence), "{preview}");
        }
        shop.close().await;
    });
}

#[test]
fn a_cashier_who_was_removed_finishes_the_receipt_and_begins_no_other() {
    in_system(async {
        let mut shop =
            Shop::open_with(async |options| options.unknown_operators = till::UnknownOperators::Refuse).await;
        let owner = shop.visitor("admin").await;
        shop.run(r#"{"do":"sell","code":"MILK"}"#).await;
        owner.submit("/tills/people/bulk", &[("do", "remove"), ("pick", "1")]).await;
        shop.run(
            r#"{"do":"settle"}
{"do":"sell","code":"BREAD"}
{"do":"pay","tender":"cash","amount":"135.40"}
{"do":"sell","code":"MILK","expect":{"error.code":"unknown_operator"}}
{"do":"sell","code":"MILK","expect":{"error.code":"not_signed_on"}}
{"do":"sign_on","operator":"2","pin":"2222"}
{"do":"sell","code":"MILK"}
{"do":"pay","tender":"cash","amount":"89.90"}"#,
        )
        .await;
        shop.close().await;
    });
}
