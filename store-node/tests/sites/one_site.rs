//! A single shop with `one_site`: one address, one menu and one session.

use crate::machine::{Browser, Machine, between, free_port};

/// Lists the lines of the sidebar at `path`, and the tabs that they lead to.
fn menu_of(browser: &Browser, path: &str) -> Vec<String> {
    let addresses = |menu: &str| {
        // A group that has several lines repeats its first.
        let lines = menu.split("<a href=\"").skip(1).filter(|link| !link.contains("<ul>"));
        Vec::from_iter(lines.map(|link| link.split('"').next().unwrap().to_owned()))
    };
    let with_tabs = |line: String| match browser.get(&line).body.split_once("page-tabs") {
        Some((_, tabs)) => addresses(between(tabs, ">", "</nav>")),
        None => vec![line],
    };
    addresses(between(&browser.get(path).body, "<nav", "</nav>")).into_iter().flat_map(with_tabs).collect()
}

#[test]
#[ignore = "needs curl"]
fn a_restaurant_has_one_address_for_its_owner_and_its_waiters() {
    let office_port = free_port();
    let store_port = free_port();
    let mut machine = Machine::new(&format!(
        "roles = [\"hq\", \"server\"]\nproduct = \"service\"\nstore = \"S1\"\none_site = true\n\
         listen = \"127.0.0.1:{store_port}\"\n[link]\ntls = true\n[server]\n"
    ))
    .with_head_office(office_port, "[link]\ntls = true\nplain_on_loopback = true\n");
    machine.start("store S1 serves tills");
    let said = machine.said();
    assert_eq!(said.matches("with the password").count(), 1, "{said}");
    let password = between(&said, "with the password ", ";");

    let local = Browser::at(&format!("http://localhost:{office_port}"));
    let form = [("name", "admin"), ("password", password)];
    let signed_in = local.post("/sign-in", &form);
    assert!(!signed_in.header("set-cookie").unwrap().contains("Secure"));
    assert_eq!(signed_in.header("strict-transport-security"), None);
    assert_eq!(local.with("--header", "X-Forwarded-For: 192.0.2.1").get("/sign-in").status, 307);
    assert_eq!(Browser::at(&format!("http://rebound.example:{office_port}")).get("/sign-in").status, 307);

    let owner = local.sign_in("admin", password).unwrap();
    let menu = menu_of(&owner, "/days");
    for path in
        ["/", "/catalogue", "/sales", "/days", "/prices", "/scales", "/labels", "/tables", "/kitchen", "/licence"]
    {
        assert_eq!(menu.iter().filter(|line| *line == path).count(), 1, "{path} in {menu:?}");
    }
    for path in menu.iter().filter(|path| *path != "/ops") {
        let answer = owner.get(path);
        let answer = answer.header("location").map(|location| owner.get(location)).unwrap_or(answer);
        assert_eq!(answer.status, 200, "{path}");
    }
    let stream = owner.with("--max-time", "2").get("/live/prices");
    assert!(stream.header("content-type").unwrap().starts_with("text/event-stream"), "{stream:?}");

    machine.write("phone.crt", &local.get("/trust/openstore.crt").body);
    let trusting = |site: &str| Browser::at(site).with("--cacert", machine.path("phone.crt").to_str().unwrap());
    let phone = trusting(&format!("https://127.0.0.1:{office_port}"));
    let signed_in = phone.post("/sign-in", &form);
    assert!(signed_in.header("set-cookie").unwrap().contains("Secure"));
    assert!(signed_in.header("strict-transport-security").is_some());
    assert_eq!(
        trusting(&format!("https://localhost:{office_port}")).get("/").header("strict-transport-security"),
        None
    );
    let from_plain_page = phone.with("--header", &format!("Origin: http://127.0.0.1:{office_port}"));
    assert_eq!(from_plain_page.with("--data", "language=uk").get("/language").status, 403);

    let anna = [("is_new", "true"), ("number", "7"), ("name", "Anna"), ("role", "cashier"), ("pin", "4711")];
    assert_eq!(owner.post("/tills/people/person", &[&anna[..], &[("do", "save")]].concat()).status, 303);
    let waiter = phone.sign_in("7", "4711").unwrap();
    assert_eq!(waiter.get("/").header("location"), Some("/tables"));
    assert_eq!(["/tables", "/kitchen", "/sales", "/days"].map(|path| waiter.get(path).status), [200, 200, 403, 403]);

    for (name, store, status) in [("nina", "S1", 200), ("oleg", "S2", 403)] {
        let manager = local.sign_in(name, &owner.add_user(name, "store_admin", store)).unwrap();
        assert_eq!(["/days", "/tables", "/prices"].map(|path| manager.get(path).status), [status; 3], "{name}");
        assert_eq!(menu_of(&manager, "/sales").contains(&"/days".to_owned()), status == 200, "{name}");
    }

    let store = trusting(&format!("https://127.0.0.1:{store_port}"));
    assert_eq!(store.get("/health/ready").status, 200);
    assert_eq!(store.get("/ops").status, 401);
    let sent_on = store.get("/tables?table=3");
    assert_eq!(sent_on.header("location"), Some(format!("https://127.0.0.1:{office_port}/tables?table=3").as_str()));
}

#[test]
fn one_site_needs_a_head_office_on_the_machine() {
    let settings = "roles = [\"server\"]\nstore = \"S1\"\none_site = true\n[server]\nhq = \"ws://127.0.0.1:1/link\"\n";
    Machine::new(settings).start("one_site needs the roles");
}
