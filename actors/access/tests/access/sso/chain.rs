//! Single sign-on at store servers, in a real browser, and across several processes of the head office.

use reqwest::Method;
use sandbox::browser::Browser;
use sandbox::cluster::HqCluster;
use sandbox::management::{shows, store};
use sandbox::visitor::Visitor;
use sandbox::{in_system, until};
use serde_json::json;

use super::{SsoChain, TestProvider, UserAgent, usual_rules};

#[test]
#[ignore = "needs OIDC_PROVIDER, the folder of the npm package oidc-provider"]
fn stores_sign_their_people_in_through_the_head_office() {
    in_system(async {
        let mut chain = SsoChain::open(json!({ "recheck_seconds": 1, "store_url": "http://{store}.invalid" })).await;
        let north = Visitor::admin_of(chain.shop.chain(), &store("S1")).await;
        let south = Visitor::admin_of(chain.shop.chain(), &store("S2")).await;
        shows(&north, "/sign-in", "Sign in with Acme ID").await;
        chain.provider.set_groups("nina", &["managers-S1"]).await;
        let mut nina = UserAgent::signed_in(&north.at, "nina").await;
        assert!(nina.get("/me").await.body.contains("nina (SSO)"));
        nina.send("/users/tokens", Some("name=own&role=store_admin")).await.refuses_with("can issue a token");
        assert!(Visitor::sign_in(&north.at, "nina (SSO)", "").await.is_none());
        UserAgent::is_refused(&south.at, "nina", "no access to the pages of this store").await;
        UserAgent::is_refused(&south.at, "nobody", "access_denied").await;

        // All servers of a test are on one host, so each of them gets the attempt's cookie.
        let mut anna = UserAgent::at(&north.at);
        let back = anna.way_back("anna").await.expect("a code");
        anna.clone().get(&back.replace(&north.at, &south.at)).await.refuses_with("sign-in is over");
        anna.clone().get(&back.replace(&north.at, &chain.admin.at)).await.refuses_with("no longer accepts");
        assert_eq!(anna.get(&back).await.status, 200);
        for (host, status) in [("s1.invalid", 303), ("s2.invalid", 403)] {
            let answer = north.ask(Method::GET, "/sign-in/sso").header("host", host).send().await.expect("an answer");
            assert_eq!(answer.status(), status, "{host}");
        }

        chain.provider.set_groups("nina", &["managers-S2"]).await;
        nina.comes_to("/me", 303).await;
        UserAgent::signed_in(&south.at, "nina").await;

        chain.shop.chain().set_store_link(&store("S1"), false).await.expect("the line is cut");
        shows(&north, "/sign-in/sso", "needs the line to the head office").await;
        assert_eq!(anna.status("/me").await, 200);
        chain.shop.close().await;
    });
}

#[test]
#[ignore = "needs chromium and OIDC_PROVIDER"]
fn a_browser_comes_back_signed_in_from_another_site() {
    in_system(async {
        let mut chain = SsoChain::open(json!({})).await;
        let north = Visitor::admin_of(chain.shop.chain(), &store("S1")).await;
        let browser = Browser::open(chain.provider.folder.path()).await;
        for site in [&chain.admin, &north] {
            shows(site, "/sign-in", "Acme ID").await;
            let wanted = format!("{}/changes?area=sso&text=a", site.at);
            browser.go(&wanted).await;
            browser.click("a.provider").await;
            browser.holds("location.hostname === 'localhost' && document.forms.length === 1").await;
            browser.key_in("input", "anna").await;
            browser.click("button").await;
            browser
                .holds(&format!("location.href === '{wanted}' && document.body.textContent.includes('anna (SSO)')"))
                .await;
        }
        browser.close().await;
        chain.shop.close().await;
    });
}

#[test]
#[ignore = "needs PostgreSQL, nats-server and OIDC_PROVIDER"]
fn any_process_finishes_a_sign_in_and_no_two_use_one_refresh_token() {
    in_system(async {
        let mut office = HqCluster::open().await;
        let mut sites = Vec::new();
        for (name, roles) in [("first", "root,web"), ("second", "web")] {
            office.start(name, roles).await;
            let request = office.ask(name, Method::GET, "/").build().expect("a request");
            sites.push(request.url().origin().ascii_serialization());
        }
        let provider = TestProvider::start(&sites[0]).await;
        let setup = provider.setup(json!({ "recheck_seconds": 1 }));
        for (path, body) in [("/api/v1/sso", setup), ("/api/v1/sso/groups", usual_rules())] {
            let answer = office.ask("second", Method::PUT, path).json(&body).send().await.expect("an answer");
            assert_eq!(answer.status(), 200, "{path}");
        }

        let mut anna = UserAgent::at(&sites[0]);
        let back = anna.way_back("anna").await.expect("a code");
        assert_eq!(anna.get(&back.replace(&sites[0], &sites[1])).await.status, 200);
        for login in (0..12).map(|nth| format!("analyst{nth}")) {
            provider.set_groups(&login, &["analysts"]).await;
            UserAgent::signed_in(&sites[0], &login).await;
        }
        let seen = until("forty rechecks", async || {
            Some(provider.control(json!({})).await).filter(|seen| seen["refreshes"].as_u64() >= Some(40))
        });
        assert_eq!(seen.await["refusals"], 0);
        assert_eq!(anna.status("/users").await, 200);
        provider.set_groups("anna", &["analysts"]).await;
        anna.comes_to("/users", 403).await;
    });
}
