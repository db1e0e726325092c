//! A till sells goods that the catalogue lacks, also when it is cut off, and the owner hears of them.

use domain::ids::TillId;
use domain::money::Money;
use domain::vat::VatRate;
use messages::v1::till::{GoodsTax, TillCommand, TillError, UnknownGoods};
use sandbox::management::shows;
use sandbox::shop::Shop;
use sandbox::{PATIENCE, in_system};

const SOLD_ONCE: &str = "5012345678900";
const ADDED: &str = "5012345678917";

async fn sell(shop: &mut Shop, till: u32, barcode: &str, name: Option<&str>) -> Result<(), TillError> {
    let goods = UnknownGoods {
        barcode: barcode.to_owned(),
        name: name.map(str::to_owned),
        group: "Snacks".to_owned(),
        tax: GoodsTax { class: None, rate: VatRate::percent(22) },
        price: Money::from_minor(350),
    };
    let store = shop.store.clone();
    let reply = shop.chain().ask(&store, TillId(till), PATIENCE, TillCommand::SellUnknown(Box::new(goods))).await;
    reply.unwrap().map(drop)
}

#[test]
fn an_item_that_is_added_at_a_till_without_its_line_reaches_every_till_and_the_inbox() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        assert!(sell(&mut shop, 1, ADDED, Some("Flapjack")).await.is_err(), "a cashier may not change prices");
        shop.run(
            r#"{"do":"open_shift","till":2,"operator":"9","pin":"9999","float":"0"}
{"do":"settle"}
{"do":"link","between":["till","store"],"up":false}"#,
        )
        .await;
        sell(&mut shop, 2, SOLD_ONCE, None).await.unwrap();
        sell(&mut shop, 2, ADDED, Some("Flapjack")).await.unwrap();
        shop.run(
            r#"{"do":"scan","data":"5012345678917"}
{"do":"pay","tender":"cash","amount":"10.50","expect":{"receipt.total":"10.50"}}
{"do":"link","between":["till","store"],"up":true}
{"do":"settle"}"#,
        )
        .await;

        let owner = shop.visitor("admin").await;
        shows(&owner, "/catalogue?name=flapjack", ADDED).await;
        let inbox = shows(&owner, "/inbox", SOLD_ONCE).await;
        assert!(inbox.contains("Flapjack") && inbox.contains("new_group=Snacks"), "{inbox}");
        let groups = owner.json("/api/v1/reports/sales?by=group&from=2026-06-01&to=2026-06-01").await;
        assert_eq!([&groups[0]["group"], &groups[0]["net"]], ["Snacks", "10.50"]);
        shop.run("{\"do\":\"settle\"}\n{\"do\":\"sell\",\"till\":1,\"code\":\"5012345678917\"}").await;
        let item = [("is_new", "true"), ("name", "Fudge"), ("price", "3.50"), ("vat", "22"), ("unit", "pc")];
        owner.submit("/catalogue/edit", &[&item[..], &[("barcodes", SOLD_ONCE)]].concat()).await;
        assert!(!owner.page("/inbox").await.contains(SOLD_ONCE));
        shop.close().await;
    });
}
