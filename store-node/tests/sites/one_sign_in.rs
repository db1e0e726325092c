//! Users of the head office at its stores.

use access::second_factor;
use runtime::clock::Clock;

use crate::machine::{Browser, Machine, PASSWORD, eventually, free_port, password_in};

const STORE_PASSWORD: &str = "the store's own";
const TOKEN: &str = "the-token-of-store-one";
/// Twenty zero bytes in Base32.
const APP_KEY: &str = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

struct TwoSites {
    office: Machine,
    store: Machine,
    at_office: Browser,
    at_store: Browser,
}

impl TwoSites {
    fn start(office_settings: &str, server_settings: &str) -> TwoSites {
        let office_port = free_port();
        let store_port = free_port();
        let stores = format!("stores = [{{ store = \"S1\", token = \"{TOKEN}\" }}]");
        let mut office = Machine::new("roles = [\"hq\"]\nstore = \"HQ\"\n")
            .with_head_office(office_port, &format!("admin_password = \"{PASSWORD}\"\n{stores}\n{office_settings}"));
        let mut store = Machine::new(&format!(
            "roles = [\"server\"]\nstore = \"S1\"\nlisten = \"127.0.0.1:{store_port}\"\n\
             [server]\nhq = \"ws://127.0.0.1:{office_port}/link\"\ntoken = \"{TOKEN}\"\n{server_settings}"
        ));
        office.start("serves its pages");
        store.start("serves its pages");
        eventually("the link", || store.said().contains("linked to the node above").then_some(()));
        let at = |port| Browser::at(&format!("http://127.0.0.1:{port}"));
        TwoSites { office, store, at_office: at(office_port), at_store: at(store_port) }
    }

    /// Whether any file of the store's machine holds `text`.
    fn store_knows(&self, text: &str) -> bool {
        !self.store.shell(&format!("grep -rl {text} data")).is_empty()
    }
}

#[test]
#[ignore = "needs curl"]
fn people_sign_in_at_their_own_stores_also_without_a_line() {
    let mut chain = TwoSites::start("", &format!("admin_password = \"{STORE_PASSWORD}\""));
    let at_store = chain.at_store.clone();
    let admin = chain.at_office.sign_in("admin", PASSWORD).unwrap();
    let nina_password = admin.add_user("nina-of-one", "hq_admin", "S1");
    let oleg_password = admin.add_user("oleg-of-two", "store_admin", "S2");
    let analyst_password = admin.add_user("analyst", "hq_analyst", "");

    let nina = at_store.sign_in("nina-of-one", &nina_password).unwrap();
    assert_eq!(["/days", "/users"].map(|path| nina.get(path).status), [200, 200]);
    assert_eq!(nina.get("/nodes/actors").status, 403, "bound to a store, she has a store administrator's rights");
    assert!(at_store.sign_in("oleg-of-two", &oleg_password).is_none());
    assert!(chain.store_knows("nina-of-one"));
    assert!(!chain.store_knows("oleg-of-two"));
    let analyst = at_store.sign_in("analyst", &analyst_password).unwrap();
    assert_eq!(["/sales", "/users", "/labels"].map(|path| analyst.get(path).status), [200, 403, 403]);

    let own_admin = at_store.sign_in("admin", STORE_PASSWORD).unwrap();
    let office_admin = at_store.sign_in("admin", PASSWORD).unwrap();
    assert!(own_admin.get("/me").body.contains("Change the password"));
    assert!(office_admin.get("/me").body.contains("admin (HQ)"));
    let change =
        [("do", "password"), ("current", PASSWORD), ("new", "another password"), ("again", "another password")];
    assert_eq!(office_admin.post("/me", &change).status, 422);

    let code_at = |steps: i64| second_factor::code(&[0; 20], Clock::system().now_ms() + steps * 30_000);
    let turn_on = [("do", "factor_on"), ("secret", APP_KEY), ("code", &code_at(0)), ("current", &nina_password)];
    assert_eq!(chain.at_office.sign_in("nina-of-one", &nina_password).unwrap().post("/me", &turn_on).status, 303);
    assert!(at_store.sign_in("nina-of-one", &nina_password).is_none());

    chain.office.kill();
    chain.store.kill();
    chain.store.start("serves its pages");
    assert!(analyst.is_signed_in());
    let code = code_at(1);
    assert!(at_store.sign_in_with_code("nina-of-one", &nina_password, &code).unwrap().is_signed_in());
    assert!(at_store.sign_in_with_code("nina-of-one", &nina_password, &code).is_none(), "a code is good once");
}

#[test]
#[ignore = "needs curl"]
fn a_change_at_the_head_office_ends_the_sessions_at_the_store() {
    let chain = TwoSites::start("", "own_admin = false");
    assert!(!chain.store.said().contains("password"), "{}", chain.store.said());
    let admin = chain.at_office.sign_in("admin", PASSWORD).unwrap();
    let passwords = ["disabled", "removed", "moved", "renewed", "kept"]
        .map(|name| (name, admin.add_user(name, "store_admin", "S1")));
    let sessions = passwords.each_ref().map(|(name, password)| chain.at_store.sign_in(name, password).unwrap());

    let change = |name: &str, form: &[(&str, &str)]| {
        let answer = admin.post("/users/user", &[&[("name", name)], form].concat());
        assert!([200, 303].contains(&answer.status), "{answer:?}");
        answer
    };
    change("disabled", &[("do", "save"), ("role", "store_admin"), ("stores", "S1")]);
    change("removed", &[("do", "remove")]);
    change("moved", &[("do", "save"), ("role", "store_admin"), ("stores", "S2"), ("enabled", "true")]);
    let new_password = password_in(&change("renewed", &[("do", "new_password")]));

    eventually("the last change at the store", || (!sessions[3].is_signed_in()).then_some(()));
    assert_eq!(sessions.each_ref().map(Browser::is_signed_in), [false, false, false, false, true]);
    assert!(chain.at_store.sign_in("renewed", &new_password).is_some());
    for (name, password) in &passwords[..4] {
        assert!(chain.at_store.sign_in(name, password).is_none(), "{name}");
        // A right password resets the count of wrong ones from this address.
        assert!(chain.at_store.sign_in("admin", PASSWORD).is_some());
    }
}

#[test]
#[ignore = "needs curl"]
fn a_chain_can_keep_its_own_staff_away_from_the_stores() {
    let chain = TwoSites::start("[access]\nusers_at_stores = \"bound\"\n", "own_admin = false");
    let password = chain.at_office.sign_in("admin", PASSWORD).unwrap().add_user("nina", "store_admin", "S1");
    assert!(chain.at_store.sign_in("nina", &password).is_some());
    assert!(chain.at_store.sign_in("admin", PASSWORD).is_none());
}
