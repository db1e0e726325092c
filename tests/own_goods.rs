//! A store whose own back-office maintains its items, and the changes to and from that.

use std::io::Write;
use std::path::Path;
use std::time::Duration;

use demo::chain::{Chain, ChainOptions};
use demo::replay::runner::Runner;
use domain::ids::{ItemCode, StoreId, TillId};
use domain::quantity::Quantity;
use emulators::label_scale::{LabelScaleHandle, LabelScaleKind, LabelScaleSettings};
use exchange::partner::Exchange;
use runtime::clock::Clock;
use sandbox::{FIXTURE, eventually, in_system, labels_known, parse};
use sea_orm::ConnectionTrait;

struct Shop {
    runner: Runner,
    store: StoreId,
    scale: LabelScaleHandle,
}

impl Shop {
    async fn start(data: &Path, owner: &str) -> Shop {
        let file = data.join("store.toml");
        let partner = format!("[exchange.erp]\nformat = \"frontol\"\nfrom = {:?}", data.join("in"));
        std::fs::write(&file, format!("[catalogue]\nowner = \"{owner}\"\n{partner}")).unwrap();
        let known: Vec<_> = machine::features::all().iter().filter_map(|feature| feature.section).collect();
        let (_, sections): (serde_json::Value, _) = program::settings::read(&file, "OWN_GOODS", &known).unwrap();
        let mut options = ChainOptions::new(data.to_owned(), Clock::by_hand(parse(FIXTURE)[0].at));
        options.sections.insert("S1".to_owned(), sections);
        options.devices_remember = true;
        let store = StoreId::new("S1").unwrap();
        let scale = LabelScaleHandle::new(LabelScaleKind::ShtrihPrint, LabelScaleSettings::default());
        options.scales.insert(store.clone(), vec![sandbox::label_scale::scale(1, &scale)]);
        let mut chain = Chain::start(options).await.unwrap();
        chain.ensure_till(&store, TillId(1)).await.unwrap();
        Shop { runner: Runner::new(chain, false), store, scale }
    }

    async fn run(&mut self, script: &str) {
        let mut results = Vec::new();
        let summary = self.runner.run(&parse(script), &mut results, |_| {}).await.unwrap();
        assert!(summary.all_met(), "{}", String::from_utf8_lossy(&results));
    }

    /// Returns the answer to the partner.
    async fn import(&mut self, commands: &str) -> String {
        let mut file = tempfile::tempfile().unwrap();
        write!(file, "##@@&&\n#\n{commands}\n").unwrap();
        let exchange = self.runner.chain().store(&self.store).unwrap().site.app_state::<Exchange>().unwrap();
        exchange.partner("erp").unwrap().import("goods.txt", None, file).await.unwrap().answer
    }

    /// Wait until the till has these prices of milk, bread and pie.
    async fn till_has(&mut self, prices: [&str; 3]) {
        let catalogue = &self.runner.chain().till(&self.store, TillId(1)).unwrap().catalogue;
        for (code, price) in ["MILK", "BREAD", "PIE"].into_iter().zip(prices) {
            eventually(&format!("{code} at \"{price}\""), Duration::from_secs(60), async || {
                let item = catalogue.by_code(&ItemCode(code.to_owned())).await.unwrap();
                (item.map(|item| item.price.to_string()).unwrap_or_default() == price).then_some(())
            })
            .await;
        }
    }

    async fn stop(self) {
        self.runner.into_chain().stop().await;
    }
}

const OWN: &str = "$$$DELETEALLWARES\n$$$ADDQUANTITY\nMILK;;Milk;;70.00;\nPIE;;Pie;;30.00;";

#[test]
fn a_store_takes_over_its_items_and_hands_them_back() {
    let folder = tempfile::tempdir().unwrap();
    in_system(async {
        let mut shop = Shop::start(folder.path(), "head_office").await;
        shop.run(FIXTURE).await;
        let refusal = shop.import(OWN).await;
        assert!(refusal.contains("[catalogue] owner = \"store\""), "{refusal}");
        shop.till_has(["89.90", "45.50", ""]).await;
        shop.stop().await;

        let mut shop = Shop::start(folder.path(), "store").await;
        shop.till_has(["89.90", "45.50", ""]).await;
        labels_known(shop.runner.chain(), &shop.store).await;
        shop.import(OWN).await;
        shop.till_has(["70.00", "", "30.00"]).await;
        let labels = &shop.runner.chain().store(&shop.store).unwrap().shop;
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
        shop.stop().await;

        let mut shop = Shop::start(folder.path(), "head_office").await;
        shop.till_has(["99.00", "45.50", ""]).await;
        shop.run(r#"{"do":"item","code":"PIE","name":"Pie","price":"35.00","vat":"10"}"#).await;
        shop.runner.chain().remove_item(ItemCode("BREAD".to_owned())).await.unwrap();
        shop.till_has(["99.00", "", "35.00"]).await;
        shop.stop().await;
    });
}

#[test]
fn tomorrows_prices_reach_till_and_scale_tomorrow() {
    let folder = tempfile::tempdir().unwrap();
    in_system(async {
        let mut shop = Shop::start(folder.path(), "store").await;
        shop.run(FIXTURE.lines().find(|line| line.contains("barcode_rule")).unwrap()).await;
        let pie = format!("PIE;;Pie;;30.00;;;1{}7", ";".repeat(17));
        let answer = shop.import(&format!("$$$ADDQUANTITY\n{pie}\n$$$ADDPRICES\nPIE;;;35;02.06.2026;0:00:00")).await;
        assert!(answer.contains("1 new, 1 with scheduled prices"), "{answer}");
        for (now, price) in [("2026-06-01T23:59:59+03:00", "30.00"), ("2026-06-02T00:00:00+03:00", "35.00")] {
            shop.runner.chain().clock().set(now.parse().unwrap());
            shop.till_has(["", "", price]).await;
            let label =
                async || shop.scale.weigh(7, Quantity::ONE).into_iter().find(|label| label.sum.to_string() == price);
            eventually(&format!("a label for {price}"), Duration::from_secs(60), label).await;
        }
        shop.stop().await;
    });
}

#[test]
fn own_items_survive_an_empty_head_office_and_reach_the_tills_after_a_restore() {
    let folder = tempfile::tempdir().unwrap();
    in_system(async {
        let mut shop = Shop::start(folder.path(), "store").await;
        shop.import(OWN).await;
        shop.till_has(["70.00", "", "30.00"]).await;
        // The items as in a backup from before the pie.
        let back =
            "DELETE FROM dataset_row WHERE key = 'PIE'; UPDATE dataset_head SET version = 1 WHERE dataset = 'items'";
        shop.runner.chain().store(&shop.store).unwrap().database.writer.execute_unprepared(back).await.unwrap();
        shop.stop().await;

        let mut shop = Shop::start(folder.path(), "head_office").await;
        shop.till_has(["70.00", "", ""]).await;
        shop.stop().await;

        let mut shop = Shop::start(folder.path(), "store").await;
        shop.import("$$$ADDQUANTITY\nBREAD;;Bread;;40.00;").await;
        shop.till_has(["70.00", "40.00", ""]).await;
        shop.stop().await;
    });
}
