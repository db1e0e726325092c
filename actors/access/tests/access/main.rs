//! Users, tokens and the second factor; the log of changes, and undoing them.

mod packs;
mod sso;

use access::second_factor::code;
use data_encoding::BASE32_NOPAD;
use reqwest::Method;
use runtime::clock::Clock;
use sandbox::in_system;
use sandbox::management::{between, json, status, user};
use sandbox::shop::Shop;
use sandbox::visitor::{PASSWORD, Visitor, shown_password};
use serde_json::json;
use web::rights::Role;

#[test]
fn codes_are_those_of_rfc_6238() {
    for (seconds, expected) in
        [(59, "287082"), (1_111_111_109, "081804"), (1_234_567_890, "005924"), (20_000_000_000, "353130")]
    {
        assert_eq!(code(b"12345678901234567890", seconds * 1_000), expected);
    }
}

#[test]
fn nobody_gives_more_than_they_have_and_a_token_keeps_to_its_scopes() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let admin = shop.visitor("admin").await;
        let own = user(&mut shop, "own", Role::StoreAdmin, &["S1"]).await;
        let add = async |role, stores, right| {
            own.post(
                "/users",
                &[("do", "add"), ("name", "deputy"), ("role", role), ("stores", stores), ("rights", right)],
            )
            .await
        };
        for (role, stores, right) in [
            ("store_admin", "", "ViewSales"),
            ("store_admin", "S1\nS2", "ViewSales"),
            ("hq_admin", "S1", "ChangeCatalogue"),
        ] {
            assert!(add(role, stores, right).await.is_err(), "{role} {stores}");
        }
        let added = add("store_admin", "S1", "ViewSales").await.expect("a user");
        let password = shown_password(&added);
        let deputy = Visitor::sign_in(&own.at, "deputy", password).await.unwrap_or_else(|| panic!("{added}"));
        assert_eq!(
            [status(&deputy, "/sales").await, status(&deputy, "/stock").await, status(&deputy, "/users").await],
            [200, 403, 403]
        );
        for name in ["admin", "own"] {
            assert!(own.post("/users/user", &[("do", "remove"), ("name", name)]).await.is_err(), "{name}");
        }
        assert!(!own.page("/users").await.contains("name=admin"));

        // Disabling ends the session at once, and is undone from the log.
        let off =
            [("do", "save"), ("name", "deputy"), ("role", "store_admin"), ("stores", "S1"), ("rights", "ViewSales")];
        own.post("/users/user", &off).await.expect("it is saved");
        assert_eq!(status(&deputy, "/sales").await, 303);
        let log = json(&admin, "/api/v1/changes?area=users&subject=deputy").await["changes"].take();
        assert_eq!((&log[0]["who"], &log[0]["fields"]), (&json!("own"), &json!({ "enabled": [true, false] })));
        assert!(!log.to_string().contains("argon"), "{log}");
        let undo = [("id", log[0]["id"].as_str().expect("an id"))];
        admin.post("/users/undo", &undo).await.expect("it is undone");
        assert!(admin.post("/users/undo", &undo).await.is_err(), "it has changed since");
        assert!(Visitor::sign_in(&own.at, "deputy", password).await.is_some());

        let form = [
            ("do", "issue"),
            ("name", "BI"),
            ("days", "30"),
            ("role", "store_admin"),
            ("stores", "S1"),
            ("rights", "ViewSales"),
        ];
        let offered = own.page("/users/tokens").await;
        assert!(offered.contains("value=\"ViewSales\"") && !offered.contains("ManageUsers"), "{offered}");
        let issued = own.post("/users/tokens", &form).await.expect("a token");
        let token = format!("os_{}", between(&issued, "os_", "<").split([' ', '.']).next().expect("a token"));
        let asked = async |path: &str| {
            harness::http_client()
                .get(format!("{}/api/v1/{path}", own.at))
                .bearer_auth(&token)
                .send()
                .await
                .expect("an answer")
                .status()
                .as_u16()
        };
        assert_eq!(
            [asked("reports/sales").await, asked("reports/sales?store=S2").await, asked("items").await],
            [200, 403, 403]
        );
        assert!(!own.page("/users/tokens").await.contains(&token));
        own.post("/users/tokens", &[("do", "revoke"), ("name", "BI")]).await.expect("it is revoked");
        assert_eq!(asked("reports/sales").await, 401);
        shop.close().await;
    });
}

#[test]
fn with_a_second_factor_a_password_is_not_enough_and_a_code_is_good_once() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let own = user(&mut shop, "own", Role::HqAnalyst, &[]).await;
        let key = between(&own.page("/me").await, "name=\"secret\" value=\"", "\"").to_owned();
        let secret = BASE32_NOPAD.decode(key.as_bytes()).expect("Base32");
        let now_ms = Clock::system().now_ms();
        let turn_on = [("do", "factor_on"), ("secret", &key), ("current", PASSWORD), ("code", &code(&secret, now_ms))];
        own.post("/me", &turn_on).await.expect("it is on");
        let next = code(&secret, now_ms + 30_000);
        let sign_in = async |code: &str| {
            own.post("/sign-in", &[("name", "own"), ("password", PASSWORD), ("code", code)]).await.is_ok()
        };
        assert_eq!([sign_in("").await, sign_in(&next).await, sign_in(&next).await], [false, true, false]);
        let admin = shop.visitor("admin").await;
        admin.post("/users/user", &[("do", "drop_second_factor"), ("name", "own")]).await.expect("it is off");
        assert!(sign_in("").await);
        shop.close().await;
    });
}

#[test]
fn a_price_change_is_logged_with_before_and_after_and_undone_down_to_the_till() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let admin = shop.visitor("admin").await;
        let editor = user(&mut shop, "editor", Role::HqAdmin, &[]).await;
        let mut milk = json(&editor, "/api/v1/items/MILK").await;
        milk["price"] = json!("99.00");
        let put = editor.ask(Method::PUT, "/api/v1/items/MILK").json(&milk).send().await.expect("an answer");
        assert_eq!(put.status(), 200);
        let person = json!({ "name": "Anna Ivanova", "role": "cashier", "pin": "8642" });
        editor.ask(Method::PUT, "/api/v1/operators/1").json(&person).send().await.expect("an answer");
        let log = json(&admin, "/api/v1/changes?text=editor").await["changes"].take();
        assert_eq!(log[0]["fields"], json!({ "pin": ["••••", "••••"] }), "{log}");
        assert_eq!((&log[1]["subject"], &log[1]["fields"]), (&json!("MILK"), &json!({ "price": ["89.90", "99.00"] })));

        let analyst = user(&mut shop, "analyst", Role::HqAnalyst, &[]).await;
        let undo = [("id", log[1]["id"].as_str().expect("an id"))];
        let seen = json(&analyst, "/api/v1/changes").await["changes"].take();
        assert!(seen.as_array().is_some_and(
            |all| !all.is_empty() && all.iter().all(|it| it["area"] != "users" && it["area"] != "operators")
        ));
        assert!(analyst.post("/catalogue/undo", &undo).await.is_err());
        admin.post("/catalogue/undo", &undo).await.expect("it is undone");
        shop.run("{\"do\":\"settle\"}\n{\"do\":\"sell\",\"code\":\"MILK\"}\n{\"do\":\"pay\",\"tender\":\"cash\",\"amount\":\"100.00\",\"expect\":{\"receipt.total\":\"89.90\"}}").await;
        assert_eq!(json(&admin, "/api/v1/changes?subject=MILK").await["changes"][0]["who"], "admin");
        shop.close().await;
    });
}

#[test]
fn a_required_second_factor_must_be_set_up_first_and_a_recovery_code_is_good_once() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let own = user(&mut shop, "own", Role::HqAnalyst, &[]).await;
        shop.visitor("admin").await.submit("/users/second-factor", &[("required", "true")]).await;
        assert_eq!(status(&own, "/sales").await, 303);
        let key = between(&own.page("/me").await, "name=\"secret\" value=\"", "\"").to_owned();
        let first_code = code(&BASE32_NOPAD.decode(key.as_bytes()).unwrap(), Clock::system().now_ms());
        own.submit("/me", &[("do", "factor_on"), ("secret", &key), ("current", PASSWORD), ("code", &first_code)]).await;
        assert_eq!(status(&own, "/sales").await, 200);
        let codes = own.submit("/me", &[("do", "recovery_codes"), ("current", PASSWORD)]).await;
        let form = [("name", "own"), ("password", PASSWORD), ("code", between(&codes, "<dd>", "</dd>"))];
        assert!(own.post("/sign-in", &form).await.is_ok());
        assert!(own.post("/sign-in", &form).await.is_err());
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_customers_data_is_exported_however_the_phone_was_typed_and_then_leaves_the_pages() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let admin = shop.visitor("admin").await;
        let customer = [("do", "add"), ("name", "МАР’ЯНА"), ("card", "7000000001"), ("phone", "+44 7700 900789")];
        admin.submit("/accounts", &customer).await;
        let sale = r#"{"do":"card","number":"07700900789"}
            {"do":"sell","code":"MILK"}
            {"do":"pay","tender":"cash","amount":"89.90"}"#;
        shop.run(sale).await;
        assert_eq!(json(&admin, "/api/v1/changes?text=мар'яна").await["changes"][0]["name"], "МАР’ЯНА");
        let address = "/api/accounts/customers/7000000001/personal-data";
        assert!(admin.page(address).await.contains("S1/1-1"));
        admin.send_json(Method::DELETE, address, &json!(null)).await;
        sandbox::management::shows(&admin, "/nodes/journal?node=S1%2F1", "…0789").await;
        for path in ["/accounts", "/accounts/1", "/changes", "/receipts/S1/1/1", "/nodes/journal?node=S1%2F1"] {
            let page = admin.page(path).await;
            assert!(!page.contains("ЯНА") && !page.contains("7700900789"), "{path}: {page}");
        }
        assert_eq!(json(&admin, "/api/v1/reports/sales?by=store&format=json").await[0]["sales"], "89.90");
        shop.close().await;
    });
}

#[test]
fn a_damaged_receipt_is_counted_and_stops_neither_a_search_nor_a_customers_export() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        let admin = shop.visitor("admin").await;
        admin.submit("/accounts", &[("do", "add"), ("name", "Regular"), ("card", "7000000001")]).await;
        let sales = r#"{"do":"card","number":"7000000001"}
            {"do":"sell","code":"MILK"}
            {"do":"pay","tender":"cash","amount":"89.90"}
            {"do":"card","number":"7000000001"}
            {"do":"sell","code":"BREAD"}
            {"do":"pay","tender":"cash","amount":"45.50"}"#;
        shop.run(sales).await;
        let cut_off = "UPDATE receipt SET body = substr(body, 1, 40) WHERE sequence = 2";
        assert_eq!(db::scratch::run(&sandbox::management::office(&mut shop).writer, cut_off, []).await.unwrap(), 1);

        let page = admin.page("/receipts?customer=7000000001").await;
        assert!(page.contains("/receipts/S1/1/1") && page.contains("could not be searched: 1."), "{page}");
        // The index still knows that the damaged receipt has no milk.
        let page = admin.page("/receipts?item=MILK").await;
        assert!(page.contains("/receipts/S1/1/1") && !page.contains("could not be searched"), "{page}");
        assert_eq!(status(&admin, "/receipts?format=csv").await, 409);
        let export = json(&admin, "/api/accounts/customers/7000000001/personal-data").await;
        let card = &export["records"][0]["cards"][0];
        assert_eq!(card["purchases"][0]["receipt"], "S1/1-1");
        assert_eq!(card["damaged_receipts"], 1);
        shop.close().await;
    });
}

#[test]
fn nobody_gives_back_by_an_undo_more_than_they_have() {
    in_system(async {
        let mut shop = Shop::open().await;
        let admin = shop.visitor("admin").await;
        let own = user(&mut shop, "own", Role::StoreAdmin, &["S1"]).await;
        for (name, role, stores, right, is_within) in [
            ("wider", "store_admin", "", "ViewSales", false),
            ("higher", "hq_admin", "S1", "ChangeCatalogue", false),
            ("deputy", "store_admin", "S1", "ViewSales", true),
        ] {
            let first = [("do", "add"), ("name", name), ("role", role), ("stores", stores), ("rights", right)];
            admin.submit("/users", &first).await;
            // This form also disables the user, so it changes each of them.
            let narrowed =
                [("do", "save"), ("name", name), ("role", "store_admin"), ("stores", "S1"), ("rights", "ViewSales")];
            admin.submit("/users/user", &narrowed).await;

            let log = json(&admin, &format!("/api/v1/changes?area=users&subject={name}")).await;
            let undo = [("id", log["changes"][0]["id"].as_str().expect("an id"))];
            assert_eq!(own.post("/users/undo", &undo).await.is_ok(), is_within, "{name}");
            assert_eq!(admin.post("/users/undo", &undo).await.is_err(), is_within, "{name} is undone once");
        }
        shop.close().await;
    });
}
