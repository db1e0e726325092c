//! A store whose own back-office maintains its items, and the changes to and from that.

use std::io::Write;
use std::path::Path;
use std::time::Duration;

use domain::ids::{ItemCode, StoreId, TillId};
use domain::quantity::Quantity;
use emulators::label_scale::{LabelScaleHandle, LabelScaleKind, LabelScaleSettings};
use exchange::partner::Exchange;
use sandbox::shop::Shop;
use sandbox::{FIXTURE, eventually, in_system, labels_known};
use sea_orm::ConnectionTrait;

fn store() -> StoreId {
    StoreId::new("S1").unwrap()
}

fn new_scale() -> LabelScaleHandle {
    LabelScaleHandle::new(LabelScaleKind::ShtrihPrint, LabelScaleSettings::default())
}

/// The shop runs on `data`, so that a test can start it again with another owner of the items.
async fn start(data: &Path, owner: &str, scale: &LabelScaleHandle) -> Shop {
    let file = data.join("store.toml");
    let partner = format!("[exchange.erp]\nformat = \"frontol\"\nfrom = {:?}", data.join("in"));
    std::fs::write(&file, format!("[catalogue]\nowner = \"{owner}\"\n{partner}")).unwrap();
    let known: Vec<_> = machine::features::all().iter().filter_map(|feature| feature.section).collect();
    let (_, sections): (serde_json::Value, _) = program::settings::read(&file, "OWN_GOODS", &known).unwrap();
    let mut shop = Shop::empty(async |options| {
        options.data = data.to_owned();
        options.sections.insert("S1".to_owned(), sections);
        options.devices_remember = true;
        options.scales.insert(store(), vec![sandbox::label_scale::scale(1, scale)]);
    })
    .await;
    shop.chain().ensure_till(&store(), TillId(1)).await.unwrap();
    shop
}

/// Returns the answer to the partner.
async fn import(shop: &mut Shop, commands: &str) -> String {
    let mut file = tempfile::tempfile().unwrap();
    write!(file, "##@@&&\n#\n{commands}\n").unwrap();
    let exchange = shop.chain().store(&store()).unwrap().site.app_state::<Exchange>().unwrap();
    exchange.partner("erp").unwrap().import("goods.txt", None, file).await.unwrap().answer
}

/// Wait until the till has these prices of milk, bread and pie.
async fn till_has(shop: &mut Shop, prices: [&str; 3]) {
    let catalogue = &shop.chain().till(&store(), TillId(1)).unwrap().catalogue;
    for (code, price) in ["MILK", "BREAD", "PIE"].into_iter().zip(prices) {
        eventually(&format!("{code} at \"{price}\""), Duration::from_secs(60), async || {
            let item = catalogue.by_code(&ItemCode(code.to_owned())).await.unwrap();
            (item.map(|item| item.price.to_string()).unwrap_or_default() == price).then_some(())
        })
        .await;
    }
}

const OWN: &str = "$$$DELETEALLWARES\n$$$ADDQUANTITY\nMILK;;Milk;;70.00;\nPIE;;Pie;;30.00;";

#[test]
#[ignore = "slow"]
fn a_store_takes_over_its_items_and_hands_them_back() {
    let folder = tempfile::tempdir().unwrap();
    in_system(async {
        let mut shop = start(folder.path(), "head_office", &new_scale()).await;
        shop.run(FIXTURE).await;
        let refusal = import(&mut shop, OWN).await;
        assert!(refusal.contains("[catalogue] owner = \"store\""), "{refusal}");
        till_has(&mut shop, ["89.90", "45.50", ""]).await;
        shop.close().await;

        let mut shop = start(folder.path(), "store", &new_scale()).await;
        till_has(&mut shop, ["89.90", "45.50", ""]).await;
        labels_known(shop.chain(), &store()).await;
        import(&mut shop, OWN).await;
        till_has(&mut shop, ["70.00", "", "30.00"]).await;
        let labels = &shop.chain().store(&store()).unwrap().shop;
        let are_due = async || (labels.borrow().coherence.labels.of > 0).then_some(());
        eventually("the planner of scales and labels follows", Duration::from_secs(60), are_due).await;
        shop.run(
            r#"
{"do":"item","at":"2026-06-01T10:00:00+03:00","code":"MILK","name":"Milk","price":"99.00","vat":"10"}
{"do":"settle"}
{"do":"sign_on","store":"S1","till":1,"operator":"1","pin":"1111"}
{"do":"receipt","lines":[{"code":"MILK","quantity":"1"}],"tenders":[{"tender":"cash","amount":"70.00"}]}
{"do":"settle"}
{"do":"report","name":"sales","args":{"by":"store"},"expect":{"rows.0.net":"70.00"}}
"#,
        )
        .await;
        shop.close().await;

        let mut shop = start(folder.path(), "head_office", &new_scale()).await;
        till_has(&mut shop, ["99.00", "45.50", ""]).await;
        shop.run(r#"{"do":"item","code":"PIE","name":"Pie","price":"35.00","vat":"10"}"#).await;
        shop.chain().remove_item(ItemCode("BREAD".to_owned())).await.unwrap();
        till_has(&mut shop, ["99.00", "", "35.00"]).await;
        shop.close().await;
    });
}

#[test]
fn tomorrows_prices_reach_till_and_scale_tomorrow() {
    let folder = tempfile::tempdir().unwrap();
    in_system(async {
        let scale = new_scale();
        let mut shop = start(folder.path(), "store", &scale).await;
        shop.run(FIXTURE.lines().find(|line| line.contains("barcode_rule")).unwrap()).await;
        let pie = format!("PIE;;Pie;;30.00;;;1{}7", ";".repeat(17));
        let answer =
            import(&mut shop, &format!("$$$ADDQUANTITY\n{pie}\n$$$ADDPRICES\nPIE;;;35;02.06.2026;0:00:00")).await;
        assert!(answer.contains("1 new, 1 with scheduled prices"), "{answer}");
        for (now, price) in [("2026-06-01T23:59:59+03:00", "30.00"), ("2026-06-02T00:00:00+03:00", "35.00")] {
            shop.chain().clock().set(now.parse().unwrap());
            till_has(&mut shop, ["", "", price]).await;
            let label = async || scale.weigh(7, Quantity::ONE).into_iter().find(|label| label.sum.to_string() == price);
            eventually(&format!("a label for {price}"), Duration::from_secs(60), label).await;
        }
        shop.close().await;
    });
}

#[test]
fn own_items_survive_an_empty_head_office_and_reach_the_tills_after_a_restore() {
    let folder = tempfile::tempdir().unwrap();
    in_system(async {
        let mut shop = start(folder.path(), "store", &new_scale()).await;
        import(&mut shop, OWN).await;
        till_has(&mut shop, ["70.00", "", "30.00"]).await;
        // The items as in a backup from before the pie.
        let back =
            "DELETE FROM dataset_row WHERE key = 'PIE'; UPDATE dataset_head SET version = 1 WHERE dataset = 'items'";
        shop.chain().store(&store()).unwrap().database.writer.execute_unprepared(back).await.unwrap();
        shop.close().await;

        let mut shop = start(folder.path(), "head_office", &new_scale()).await;
        till_has(&mut shop, ["70.00", "", ""]).await;
        shop.close().await;

        let mut shop = start(folder.path(), "store", &new_scale()).await;
        import(&mut shop, "$$$ADDQUANTITY\nBREAD;;Bread;;40.00;").await;
        till_has(&mut shop, ["70.00", "40.00", ""]).await;
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn tills_get_all_items_of_the_head_office_when_the_store_that_owned_theirs_is_lost() {
    let folder = tempfile::tempdir().unwrap();
    in_system(async {
        let mut shop = start(folder.path(), "store", &new_scale()).await;
        import(&mut shop, OWN).await;
        till_has(&mut shop, ["70.00", "", "30.00"]).await;
        // The head office's milk and bread get versions that the till has passed.
        shop.run(FIXTURE.split("{\"do\":\"barcode_rule").next().unwrap()).await;
        let database = shop.chain().store(&store()).unwrap().database.clone();
        shop.close().await;
        database.close().await.unwrap();
        std::fs::remove_file(machine::nodes::server_file(folder.path(), &store())).unwrap();

        let mut shop = start(folder.path(), "head_office", &new_scale()).await;
        till_has(&mut shop, ["89.90", "45.50", ""]).await;
        shop.close().await;
    });
}
