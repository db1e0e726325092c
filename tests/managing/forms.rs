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
            ("/exchange/partner?kind=poslog", "name=erp to=out certificate=abc", "certificate", "whole certificate"),
            ("/deliveries/channel", "sender=a@example.com server=a:25 security=tls", "server", "only its name"),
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
        says(&owner, &with_query(bulk, both("role")), &["71 Temp", "72 Temp"]).await;

        owner.submit(bulk, &both("role")).await;
        let changed = owner.json("/api/v1/operators/72").await;
        assert!(changed["role"] == "senior_cashier" && changed["stores"][0] == "S2", "{changed}");
        owner.submit(bulk, &both("remove")).await;
        assert!(!words(&owner, "/tills/people").await.contains("Temp"));
        shop.close().await;
    });
}
