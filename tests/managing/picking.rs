//! Zones, groups of customers and price changes, whose members are picked from lists.

use sandbox::in_system;
use sandbox::shop::Shop;

use super::console::says;

#[test]
fn a_zone_and_its_prices_are_picked_and_a_till_sells_at_them() {
    in_system(async {
        let mut shop = Shop::open().await;
        let owner = shop.visitor("admin").await;
        let zone = |members| [("do", "save"), ("name", "North"), ("members", members)];
        let new_zone = "/promotions/group?of=zones";
        assert!(owner.post(new_zone, &zone("S1\n S9")).await.unwrap_err().contains("S9"));
        owner.submit(new_zone, &zone("S1")).await;
        assert!(owner.post(new_zone, &zone("")).await.unwrap_err().contains("not taken"));

        owner
            .submit(
                "/accounts",
                &[("do", "add"), ("name", "Night shift"), ("card", "7000000001"), ("phone", "+44 7700 900123")],
            )
            .await;
        let id = owner.json("/api/accounts/customers/7000000001").await["id"].as_str().unwrap().to_owned();
        assert_eq!(owner.json("/accounts/options?find=night").await[0]["value"], format!("7000000001, {id}"));
        assert_eq!(owner.json("/accounts/options?value=7000000001").await[0]["label"], "Night shift · 7000000001");
        owner.submit("/promotions/group?of=customers", &[("name", "staff"), ("members", "7000000001")]).await;
        says(&owner, "/promotions/groups", &["North", "Customers: 1"]).await;
        let offer = |group| {
            [
                ("do", "save"),
                ("kind", "off"),
                ("name", "Ours"),
                ("percent", "5"),
                ("combine", "stack"),
                ("checks_names", "true"),
                ("customers", group),
            ]
        };
        assert!(owner.post("/promotions/0", &offer("stuff")).await.unwrap_err().contains("no group or tier"));
        owner.submit("/promotions/0", &offer("staff")).await;
        owner.submit("/promotions/group?of=customers&name=staff", &[("do", "delete")]).await;
        assert!(!says(&owner, "/promotions/groups", &["North"]).await.contains("Customers: 1"));

        let prices = [
            ("do", "save"),
            ("name", "Winter"),
            ("stores", "North"),
            ("picked.goods", "MILK"),
            ("picked.price", "+10%"),
            ("rows", "BREAD; 40"),
        ];
        owner.submit("/price-documents/0", &prices).await;
        let page = owner.page("/price-documents/1").await;
        let digest = sandbox::management::between(&page, "name=\"digest\" value=\"", "\"");
        owner.submit("/price-documents/1", &[("do", "publish"), ("digest", digest)]).await;
        shop.run(
            r#"{"do":"settle"}
{"do":"sell","code":"MILK"}
{"do":"sell","code":"BREAD"}
{"do":"pay","tender":"cash","amount":"200.00","expect":{"receipt.total":"138.89"}}"#,
        )
        .await;
        shop.close().await;
    });
}

#[test]
fn a_group_keeps_a_member_with_a_new_card_or_a_phone_in_other_digits() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let owner = shop.visitor("admin").await;
        owner.submit("/accounts", &[("name", "Night shift"), ("card", "7000000001")]).await;
        owner.submit("/accounts", &[("name", "Day shift"), ("card", "7000000003"), ("phone", "+44 7700 900123")]).await;
        tokio::join!(
            owner
                .submit("/promotions/group?of=customers", &[("name", "club"), ("members", "7000000001, 447700900123")]),
            owner.submit("/promotions/group?of=zones", &[("name", "North"), ("members", "S1")]),
        );
        let offer = [
            ("do", "save_and_publish"),
            ("kind", "off"),
            ("name", "Tenth"),
            ("percent", "10"),
            ("combine", "stack"),
            ("customers", "club"),
            ("stores", "North"),
        ];
        owner.submit("/promotions/0", &offer).await;
        for query in ["of=zones&name=North", "of=customers&name=club"] {
            says(&owner, &format!("/promotions/group?{query}"), &["Among them are: Tenth."]).await;
        }
        let found = owner.page("/accounts?q=night").await;
        let customer = sandbox::management::between(&found, "<th scope=\"row\"><a href=\"", "\"");
        owner.submit(customer, &[("do", "replace_card"), ("card", "7000000001"), ("number", "7000000002")]).await;
        owner.submit(customer, &[("do", "add_card"), ("number", "7000000009")]).await;
        says(&owner, customer, &["Customer groups See all club"]).await;

        for (number, total) in
            [("7000000002", "80.91"), ("07700900123", "80.91"), ("7000000003", "89.90"), ("7000000009", "89.90")]
        {
            let script = format!(
                r#"{{"do":"settle"}}
{{"do":"sell","code":"MILK"}}
{{"do":"card","number":"{number}"}}
{{"do":"pay","tender":"cash","amount":"100.00","expect":{{"receipt.total":"{total}"}}}}"#
            );
            shop.run(&script).await;
        }
        shop.close().await;
    });
}
