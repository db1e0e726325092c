//! One list of stores: it fills itself, pages show its names, and what is closed leaves choices but not reports.

use std::collections::BTreeMap;

use business::registering::register_nodes;
use db::scratch;
use domain::ids::{StoreId, TillId};
use hq_node::node::HqNode;
use hq_node::settings::HqSettings;
use link::admit::TokenTable;
use link::apply::{Peer, PeerRole};
use messages::v1::business::{StoreRecord, TillRecord};
use sandbox::program::binary;
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use sandbox::{in_system, until};

fn code(text: &str) -> StoreId {
    StoreId::new(text).expect("a code")
}

fn named(store: &str, name: &str) -> StoreRecord {
    StoreRecord { name: name.to_owned(), ..StoreRecord::new(code(store)) }
}

async fn count(hq: &HqNode, table: &str) -> i64 {
    let counts = db::scratch::rows(&hq.database().reader, &format!("SELECT COUNT(*) FROM {table}"), []).await;
    counts.expect("it is read")[0]
}

#[test]
#[ignore = "slow"]
fn a_thousand_stores_of_an_earlier_release_have_records_at_the_first_start() {
    in_system(async {
        let folder = tempfile::tempdir().expect("a folder");
        let hq = HqNode::start(HqSettings::in_process(folder.path())).await.expect("it starts");
        let tokens = TokenTable::new(hq.database().clone());
        hq.node().shutdown().await;
        for number in 0..1_000 {
            tokens.add(&Peer { name: format!("S{number}"), role: PeerRole::Store }, "a token").await.expect("added");
        }
        link::below::revoke(hq.database(), "S0").await.expect("revoked");
        let logged = count(&hq, "change_log").await;
        hq.shutdown().await;

        let hq = HqNode::start(HqSettings::in_process(folder.path())).await.expect("it starts");
        assert_eq!(hq.site().directory().stores.len(), 999);
        assert_eq!(count(&hq, "change_log").await, logged);

        for command in [&["store", "add", "BY-TOKEN"][..], &["node", "add", "store", "BY-KEY"]] {
            // The head office runs on this thread, and a blocking wait could stop it inside a transaction.
            let mut program = tokio::process::Command::new(binary("hq-node"));
            let ran = program.args(command).arg("--data").arg(folder.path()).output().await.expect("it runs");
            assert!(ran.status.success(), "{ran:?}");
        }
        let has = |store: &str| hq.site().directory().stores.contains_key(&code(store));
        until("both records", async || (has("BY-TOKEN") && has("BY-KEY")).then_some(())).await;
        hq.shutdown().await;
    });
}

#[test]
fn registering_never_undoes_what_a_person_wrote_at_another_process() {
    in_system(async {
        let folder = tempfile::tempdir().expect("a folder");
        let database = scratch::address(folder.path(), "hq").await;
        let settings = HqSettings { database, ..HqSettings::in_process(folder.path()) };
        let first = HqNode::start(settings.clone()).await.expect("it starts");
        let second = HqNode::start(settings).await.expect("it starts");
        let mut expected = BTreeMap::new();
        for number in 0..20 {
            let store = named(&format!("S{number}"), &format!("Branch {number}"));
            let nodes = [format!("S{number}/1"), "/1".to_owned()];
            let write = first.records().put_store("owner", &store);
            // In every other round the person is first, and the other process has not heard of it yet.
            if number % 2 == 0 {
                write.await.expect("it is stored");
                register_nodes(second.records(), &nodes).await.expect("it is registered");
            } else {
                let (written, registered) = tokio::join!(write, register_nodes(second.records(), &nodes));
                written.expect("it is stored");
                registered.expect("it is registered");
            }
            expected.insert(store.code.clone(), store);
        }
        let directory =
            until("all tills", async || Some(first.site().directory()).filter(|it| it.tills.len() == 20)).await;
        assert_eq!(directory.stores, expected);
        second.shutdown().await;
        first.shutdown().await;
    });
}

#[test]
fn the_first_zone_of_a_business_moves_no_store_without_a_word() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(r#"{"do":"settle"}"#).await;
        let admin = shop.visitor("admin").await;
        let records = shop.chain().hq().expect("it runs").records().clone();
        records.put_store("owner", &named("S1", "Arbat")).await.expect("it is stored");
        let business =
            [("name", "Grocer"), ("country", "RU"), ("currency", "RUB"), ("language", "ru"), ("product", "store")];
        let far_east = [&business[..], &[("zone", "Asia/Vladivostok")]].concat();
        let page = admin.post("/settings/business", &far_east).await.expect_err("the shift was opened at +03:00");
        assert!(page.contains("another time zone: Arbat"), "{page}");
        assert!(page.contains(r#"name="confirmed_zone" value="Asia/Vladivostok""#), "{page}");
        admin.post("/settings/business", &[&business[..], &[("zone", "Europe/Moscow")]].concat()).await.expect("saved");

        register_nodes(&records, &["S1/1000007".to_owned()]).await.expect("it is passed over");
        assert!(records.directory().tills.keys().all(|till| till.till < TillId(1_000_000)));
    });
}

#[test]
#[ignore = "slow"]
fn pages_show_names_files_keep_codes_and_a_closed_store_stays_only_in_reports() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(
            r#"{"do":"sell","code":"MILK","quantity":"1"}
{"do":"pay","tender":"cash","amount":"89.90"}
{"do":"open_shift","store":"S2","till":1,"operator":"1","pin":"1111","float":"0"}
{"do":"sell","code":"BREAD","quantity":"1"}
{"do":"pay","tender":"cash","amount":"45.50"}
{"do":"close_shift","counted":"45.50"}
{"do":"settle"}"#,
        )
        .await;
        let admin = shop.visitor("admin").await;
        let local = Visitor::admin_of(shop.chain(), &code("S1")).await;
        let hq = shop.chain().hq().expect("it runs").clone();
        let records = hq.records();
        hq.stock().add_warehouse("DEPOT").await.expect("a warehouse");
        let is_complete = || records.directory().tills.len() == 2 && records.directory().stores.len() == 3;
        until("the records of tills and warehouse", async || is_complete().then_some(())).await;
        records.put_store("owner", &named("S1", "High <Street>")).await.expect("it is stored");
        records.put_store("owner", &named("S2", "Harbour")).await.expect("it is stored");
        let bakery = TillRecord { name: "Bakery".to_owned(), ..TillRecord::new(code("S1"), TillId(1)) };
        records.put_till("owner", &bakery).await.expect("it is stored");

        let high_street = "High &#60;Street&#62;";
        let shows = async |visitor: &Visitor, path: &str, text: &str, is_shown: bool| {
            let look = async || (visitor.page(path).await.contains(text) == is_shown).then_some(());
            until(&format!("{text} on {path} is {is_shown}"), look).await;
        };
        let choices = [
            "/today",
            "/sales",
            "/reports/shifts",
            "/receipts",
            "/stock",
            "/tills/settings/cash",
            "/tills/people/person",
        ];
        for path in ["/", "/nodes", "/receipts/S1/1/1"].iter().chain(&choices) {
            shows(&admin, path, high_street, true).await;
        }
        shows(&admin, "/sales?by=till", &format!("{high_street}/Bakery"), true).await;
        shows(&admin, "/reports/shifts", ">Bakery<", true).await;
        shows(&admin, "/today", "href=\"/today?store=S1&", true).await;
        shows(&local, "/prices", &format!(">{high_street}<"), true).await;
        let file = admin.page("/sales/export?by=till&format=csv").await;
        assert!(file.contains("S1/1") && !file.contains("High"), "{file}");

        records.put_store("owner", &StoreRecord { is_closed: true, ..named("S2", "Harbour") }).await.expect("stored");
        for path in choices {
            shows(&admin, path, "value=\"S2\"", false).await;
        }
        shows(&admin, "/nodes", "Harbour", false).await;
        shows(&admin, "/sales?by=store", ">Harbour<", true).await;
        shows(&admin, "/reports/shifts?store=S2", "value=\"S2\" selected", true).await;
        shop.close().await;
    });
}
