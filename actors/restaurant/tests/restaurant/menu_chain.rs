//! The chain's menu through the head office's pages and API, as far as the stores that serve it.

use domain::ids::{ItemCode, StoreId};
use reqwest::Method;
use restaurant::menu::{DiningOption, Dish, Menu};
use restaurant::tree::RestaurantHandle;
use sandbox::cafe::*;
use sandbox::shop::Shop;
use sandbox::visitor::{PASSWORD, Visitor};
use sandbox::webhooks::Receiver;
use sandbox::{in_system, until};
use serde_json::{Value, json};
use web::rights::{Role, StoreScope};

use crate::restaurant::menu_setup::{grid, save};

const API: &str = "/api/v1/menu";

pub(crate) async fn owner(cafe: &Cafe) -> Visitor {
    let office = cafe.chain.hq().unwrap();
    access::sign_in::put(office.database(), "owner", Role::HqAdmin, PASSWORD).await.unwrap();
    Visitor::sign_in(&format!("http://{}", office.addr()), "owner", PASSWORD).await.unwrap()
}

async fn serves(cafe: &Cafe, store: &str, what: &str, is_so: impl Fn(&Menu) -> bool) {
    let site = &cafe.chain.store(&store.parse().unwrap()).unwrap().site;
    let published = &site.app_state::<RestaurantHandle>().unwrap().menu;
    until(what, async || is_so(&published.borrow().menu).then_some(())).await;
}

fn dish<'a>(menu: &'a Menu, code: &str) -> Option<&'a Dish> {
    menu.dish(&ItemCode(code.to_owned()))
}

/// Presses a button of the first store on the page Stores, once it is there.
async fn press(owner: &Visitor, action: &str) {
    let button = format!("value=\"{action}\"");
    let page =
        until(action, async || Some(owner.page("/menu/stores").await).filter(|page| page.contains(&button))).await;
    let (_, version) = page.split_once("name=\"version\" value=\"").unwrap();
    owner.submit("/menu/stores?store=S1", &[("do", action), ("version", &version[..36])]).await;
}

#[test]
#[ignore = "slow"]
fn an_adopted_menu_reaches_a_second_cafe_with_its_overrides() {
    in_system(async {
        let mut cafe = Cafe::open(Plan::cafe(1)).await;
        let owner = owner(&cafe).await;
        let dishes = cafe.view(1).menu.dishes.clone();
        press(&owner, "adopt").await;
        cafe.chain.ensure_store(&StoreId::new("S2").unwrap()).await.unwrap();
        serves(&cafe, "S2", "the same dishes", |menu| menu.dishes == dishes).await;

        until("the second café", async || owner.try_page("/menu?store=S2").await).await;
        owner.submit("/menu/dish?store=S2&name=drinks", &[("off", "yes")]).await;
        owner
            .submit("/menu/modifiers/group?store=S2&name=Toppings", &[("price-Bacon", "120"), ("off-Cheese", "true")])
            .await;
        let renamed = grid("modifiers", "name|price", &["Cheese|60", "Crispy bacon|95"]);
        save(&owner, "/menu/modifiers/group?name=Toppings", &[("group", "Extras")], &[renamed]).await.unwrap();
        let extras = |menu: &Menu| {
            let group = &menu.groups[&dish(menu, BURGER).unwrap().groups[0]];
            Vec::from_iter(group.modifiers.iter().map(|modifier| format!("{} {}", modifier.name, modifier.price)))
        };
        serves(&cafe, "S2", "its overrides", |menu| {
            extras(menu) == ["Crispy bacon 120.00"] && dish(menu, "52").is_none()
        })
        .await;
        cafe.sees(1, "the chain's prices", |view| extras(&view.menu) == ["Cheese 60.00", "Crispy bacon 95.00"]).await;

        owner.submit("/menu/dish?name=Black%20tea", &[("takeaway_price", "150"), ("groups", "Milk")]).await;
        let is_cheaper = |menu: &Menu| {
            dish(menu, TEA).is_some_and(|tea| tea.terms(DiningOption::Takeaway).price.to_string() == "150.00")
        };
        serves(&cafe, "S1", "the takeaway price", is_cheaper).await;
        assert!(owner.page("/menu").await.contains("bar · Course 1 · Milk · Takeaway: 150.00"));
        let logged = owner.json("/api/v1/changes?area=menu").await["changes"][0].take();
        assert_eq!(
            [&logged["who"], &logged["name"], &logged["fields"]["takeaway_price"][1]],
            ["owner", "Black tea", "150.00"]
        );

        press(&owner, "own").await;
        serves(&cafe, "S1", "its own menu again", |menu| menu.dishes == dishes).await;
        press(&owner, "follow").await;
        serves(&cafe, "S1", "the chain's menu again", is_cheaper).await;
        cafe.chain.set_store_link(&cafe.store.clone(), false).await.unwrap();
        cafe.chain.crash_store(&cafe.store).await.unwrap();
        assert!(is_cheaper(&cafe.server().menu.borrow().menu));
        save(&Visitor::admin(&cafe).await, "/restaurant/menu", &[], &[grid("entries", "what", &[TEA])]).await.unwrap();
        assert_eq!(cafe.server().menu.borrow().menu.dishes.len(), 1);
        cafe.close().await;
    });
}

#[test]
fn a_manager_changes_only_the_overrides_of_their_store() {
    in_system(async {
        let cafe = Cafe::open(Plan::cafe(0)).await;
        let owner = owner(&cafe).await;
        press(&owner, "adopt").await;
        let menu = owner.json(API).await;
        let stores = StoreScope(vec![cafe.store.clone()]);
        let database = cafe.chain.hq().unwrap().database();
        access::sign_in::put_for(database, "maria", Role::StoreAdmin, &stores, PASSWORD).await.unwrap();
        let manager = Visitor::sign_in(&owner.at, "maria", PASSWORD).await.unwrap();

        manager.submit("/menu/dish?name=53", &[("off", "yes")]).await;
        manager.submit("/menu/modifiers/group?name=Milk", &[("do", "remove")]).await;
        serves(&cafe, "S1", "no tea", |menu| dish(menu, TEA).is_none()).await;
        for (method, path) in
            [(Method::PUT, API), (Method::PUT, "/api/v1/menu/stores/S2"), (Method::POST, "/api/v1/menu/import")]
        {
            let request = manager.ask(method, path).json(&json!({ "entries": [], "groups": [], "modifiers": [] }));
            assert_eq!(request.send().await.unwrap().status(), 403, "{path}");
        }
        assert_eq!(owner.json(API).await, menu);
        assert_eq!(manager.json("/api/v1/menu/stores/S1").await["overrides"]["entries"][0]["is_off"], true);
        cafe.close().await;
    });
}

#[test]
fn a_program_replaces_the_menu_once_and_a_webhook_hears_of_it() {
    in_system(async {
        let cafe = Cafe::open(Plan { setup: Default::default(), ..Plan::cafe(0) }).await;
        let owner = owner(&cafe).await;
        let receiver = Receiver::start();
        let url = format!("http://{}/menu", receiver.address);
        owner
            .submit("/deliveries/channel?kind=webhook", &[("name", "site"), ("url", &url), ("events", "menu.changed")])
            .await;
        let put = async |key: &str, entry: Value| {
            let request = owner.ask(Method::PUT, API).header("Idempotency-Key", key);
            request.json(&json!({ "entries": [entry], "groups": [] })).send().await.unwrap().status()
        };

        assert_eq!(put("first", json!({ "what": "Drinks", "takeaway_tax": "low" })).await, 422);
        assert_eq!(put("first", json!({ "what": "Drinks" })).await, 200);
        assert_eq!(put("second", json!({ "what": "Grill" })).await, 200);
        assert_eq!(put("first", json!({ "what": "Drinks" })).await, 200);
        assert_eq!(put("first", json!({ "what": "Mains" })).await, 422);
        assert_eq!(owner.json(API).await["entries"][0]["what"], "Grill");
        serves(&cafe, "S1", "the grill", |menu| menu.dishes.len() == 3).await;
        let calls = until("two calls", async || Some(receiver.calls()).filter(|calls| calls.len() == 2)).await;
        assert!(calls.iter().all(|call| call.event["type"] == "menu.changed" && call.event["data"]["store"].is_null()));
        receiver.stop().await;
        cafe.close().await;
    });
}

#[test]
fn an_export_comes_back_unchanged_and_an_import_can_be_undone() {
    in_system(async {
        let cafe = Cafe::open(Plan::cafe(0)).await;
        let owner = owner(&cafe).await;
        let import = async |step: &str, file: &[u8]| -> Value {
            owner
                .ask(Method::POST, &format!("{API}/import{step}"))
                .body(file.to_vec())
                .send()
                .await
                .unwrap()
                .json()
                .await
                .unwrap()
        };
        let first = json!(Plan::cafe(0).setup.own_menu());
        owner.send_json(Method::PUT, API, &first).await;

        let file =
            b"Dish;Modifier groups;Days;Modifier group;Modifier;Price\nburger;size;Sat-Sun;;;\n;;;Size;Small;-50,00\n";
        assert_eq!(import("", file).await["changed"], 2);
        let changed = owner.json(API).await;
        let burger = &changed["entries"][2];
        assert_eq!([&burger["station"], &burger["groups"][0], &burger["days"][1]], ["grill", "Size", "sun"]);
        assert!(import("", b"Dish,Station\nPizza,oven\n").await.to_string().contains("The catalogue has no"));
        import("/undo", b"").await;
        assert_eq!(owner.json(API).await, first);

        import("", file).await;
        for format in ["csv", "xlsx"] {
            let export = owner.ask(Method::GET, &format!("/menu/files/export?format={format}")).send().await.unwrap();
            owner.send_json(Method::PUT, API, &json!({ "entries": [], "groups": [] })).await;
            assert!(import("/undo", b"").await.to_string().contains("edited meanwhile"));
            let report = import("", &export.bytes().await.unwrap()).await;
            assert_eq!(owner.json(API).await, changed, "{report}");
        }
        cafe.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn only_a_business_with_a_restaurant_has_the_menu_in_its_sidebar() {
    const LINE: &str = "href=\"/menu\"";
    in_system(async {
        let mut shop = Shop::open().await;
        assert!(!shop.visitor("admin").await.page("/").await.contains(LINE));
        shop.close().await;
        let cafe = Cafe::open(Plan::cafe(0)).await;
        let owner = owner(&cafe).await;
        until("the line", async || owner.page("/").await.contains(LINE).then_some(())).await;
        cafe.close().await;
    });
}
