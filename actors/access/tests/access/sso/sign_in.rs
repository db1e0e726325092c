//! Setting the provider up, signing in, and every answer of a provider that must be refused.

use reqwest::Method;
use runtime::clock::Clock;
use sandbox::in_system;
use sandbox::management::{between, status, user};
use serde_json::json;
use web::rights::Role;

use super::{SECRET, SsoChain, UserAgent};

#[test]
#[ignore = "needs OIDC_PROVIDER, the folder of the npm package oidc-provider"]
fn it_is_set_up_on_the_pages_and_nobody_takes_over_a_namesake() {
    in_system(async {
        let mut chain = SsoChain::without_setup().await;
        let manager = user(&mut chain.shop, "manager", Role::StoreAdmin, &[]).await;
        let SsoChain { admin, provider, .. } = &chain;
        assert_eq!(status(&manager, "/users/sso").await, 403);
        chain.refuses("anna", "not turned on").await;

        let save = async |issuer: &str, secret: &str| {
            let form = [
                ("do", "save"),
                ("is_on", "true"),
                ("provider_name", "Acme ID"),
                ("issuer", issuer),
                ("client_id", "openstore"),
                ("client_secret", secret),
                ("public_url", &admin.at),
                ("scopes", "openid profile"),
                ("groups_claim", "groups"),
                ("recheck_seconds", "300"),
                ("trust_seconds", "3600"),
            ];
            admin.post("/users/sso", &form).await
        };
        let check = async || admin.post("/users/sso", &[("do", "check")]).await;
        let refused = save("http://id.invalid", SECRET).await.expect_err("it has no TLS");
        assert!(refused.contains("begins with https://") && !refused.contains("s3cret"));
        save(&format!("{}/", provider.issuer), SECRET).await.expect("it is saved");
        assert!(check().await.expect_err("a wrong issuer").contains("another issuer"));
        chain.refuses("anna", "another issuer").await;
        assert!(save(&provider.issuer, "").await.expect_err("no secret").contains("for a new issuer"));
        save(&provider.issuer, "mistyped").await.expect("it is saved");
        assert!(check().await.expect_err("a wrong secret").contains("refuses the client"));
        save(&provider.issuer, SECRET).await.expect("it is saved");
        save(&provider.issuer, "").await.expect("the secret stays");
        assert!(check().await.expect("it connects").contains("Signing keys: 1"));
        for path in ["/users/sso", "/api/v1/sso", "/api/v1/changes?area=sso", "/sign-in"] {
            let page = admin.page(path).await;
            assert!(page.contains("Acme ID") && !page.contains("s3cret"), "{path}: {page}");
        }

        chain.refuses("anna", "Ask an administrator. (admins)").await;
        assert!(chain.person("anna").await.is_null());
        let add = async |group, role, stores| {
            admin
                .post("/users/sso/groups", &[("do", "add"), ("group", group), ("role", role), ("stores", stores)])
                .await
        };
        add("admins", "hq_admin", "").await.expect("a rule");
        add("north", "hq_analyst", "S1").await.expect("a rule");
        assert!(add("north", "hq_admin", "").await.expect_err("twice").contains("has a rule already"));
        assert!(add("south", "hq_analyst", "S9").await.expect_err("no store").contains("there is no store"));

        let namesake = json!({ "preferred_username": "admin", "groups": "north" });
        provider.control(json!({ "people": { "first": namesake, "second": namesake } })).await;
        let mut first = chain.sign_in("first").await;
        assert!(first.get("/me").await.body.contains("admin (SSO)"));
        assert_eq!([first.status("/sales").await, first.status("/users").await], [200, 403]);
        assert!(chain.sign_in("second").await.get("/me").await.body.contains("admin 2 (SSO)"));
        for (subject, name, shown) in [("third", "Admin", "Admin 3 (SSO)"), ("fourth", "CORP\\Zoë", "CORP Zoë (SSO)")]
        {
            provider.control(json!({ "people": { subject: { "preferred_username": name, "groups": "north" } } })).await;
            assert!(chain.sign_in(subject).await.get("/me").await.body.contains(shown));
        }
        provider.set_groups("first", &["north"]).await;
        assert!(chain.sign_in("first").await.get("/me").await.body.contains("admin (SSO)"), "renamed at the provider");
        admin.submit("/users/sso/groups", &[("do", "remove"), ("rule", "north")]).await;
        assert_eq!(first.status("/sales").await, 303);

        let mut anna = chain.sign_in("anna").await;
        for change in
            ["do=remove", "role=hq_admin", "enabled=true&role=hq_analyst", "enabled=true&role=hq_admin&stores=S1"]
        {
            anna.send("/users/user", Some(&format!("name=admin&{change}"))).await.refuses_with("last administrator");
        }
        admin.submit("/users/sso", &[("do", "remove")]).await;
        assert_eq!(anna.status("/me").await, 303);
        assert!(!admin.page("/sign-in").await.contains("Acme ID"));
        chain.shop.close().await;
    });
}

#[test]
#[ignore = "needs OIDC_PROVIDER, the folder of the npm package oidc-provider"]
fn only_a_valid_token_for_this_browser_signs_in() {
    in_system(async {
        let chain = SsoChain::open(json!({})).await;
        let provider = &chain.provider;
        let now = Clock::system().now_ms() / 1_000;
        for (fault, cause) in [
            (json!({ "claims": { "iss": "https://other.invalid" } }), "another issuer"),
            (json!({ "claims": { "exp": now - 120 } }), "has expired"),
            (json!({ "claims": { "exp": null } }), "does not follow"),
            (json!({ "claims": { "nbf": now + 3_000 } }), "not valid yet"),
            (json!({ "claims": { "iat": now + 3_000 } }), "not valid yet"),
            (json!({ "claims": { "nbf": "99999999999" } }), "does not follow"),
            (json!({ "claims": { "aud": "other" } }), "another client"),
            (json!({ "claims": { "aud": ["openstore", "other"], "azp": "other" } }), "another client"),
            (json!({ "claims": { "nonce": null } }), "another sign-in"),
            (json!({ "claims": { "sub": "boris" } }), "another person"),
            (json!({ "claims": { "_claim_names": { "groups": "src1" } } }), "too many groups"),
            (json!({ "claims": { "groups": ["admins"] }, "unsigned": true }), "signature of the ID token"),
            (json!({ "header": { "alg": "none" } }), "signature of the ID token"),
            (json!({ "header": { "alg": "HS256" } }), "signature of the ID token"),
            (json!({ "header": { "crit": ["b64"] } }), "signature of the ID token"),
            (json!({ "header": { "kid": "other" } }), "no usable key"),
        ] {
            provider.control(json!({ "fault": fault })).await;
            chain.refuses("anna", cause).await;
        }
        provider.control(json!({ "fault": { "claims": { "iat": now + 30, "aud": ["openstore"] } } })).await;
        chain.sign_in("anna").await;
        provider.control(json!({ "fault": null })).await;
        chain.refuses("nobody", "access_denied").await;

        let mut anna = UserAgent::at(&chain.admin.at);
        let first_tab = anna.way_back("anna").await.expect("a code");
        let second_tab = anna.way_back("anna").await.expect("a code");
        let mut other = UserAgent::at(&chain.admin.at);
        let own = other.way_back("anna").await.expect("a code");
        other.get(&first_tab).await.refuses_with("another browser");
        other.clone().get(&own.replace("localhost", "elsewhere")).await.refuses_with("another issuer");
        let with_foreign_code = own.replace(between(&own, "code=", "&"), between(&second_tab, "code=", "&"));
        other.get(&with_foreign_code).await.refuses_with("no longer accepts");
        assert_eq!(anna.get(&first_tab).await.status, 200);
        anna.get(&first_tab).await.refuses_with("sign-in is over");

        for algorithm in ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "EdDSA"] {
            provider.control(json!({ "algorithm": algorithm, "claimsInToken": true })).await;
            chain.sign_in("anna").await;
        }

        let claims = |verified| json!({ "realm_access": { "roles": ["admins"] }, "email": "k@x.invalid", "email_verified": verified });
        provider.control(json!({ "people": { "kim": claims(true), "unverified": claims(false) } })).await;
        chain.refuses("kim", "sent no groups").await;
        chain.configure(json!({ "groups_claim": "realm_access.roles" })).await;
        chain.sign_in("kim").await;
        chain.configure(json!({ "groups_claim": "email" })).await;
        let by_address = json!({ "groups": { "k@x.invalid": { "role": "operator", "stores": [] } } });
        chain.admin.send_json(Method::PUT, "/api/v1/sso/groups", &by_address).await;
        chain.sign_in("kim").await;
        chain.refuses("unverified", "sent no groups").await;
        chain.shop.close().await;
    });
}
