//! The touch screens in a real Chromium, with touch events, at real tills.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on stops where it stands")]

mod camera;
mod customers;
mod kills;
mod looks;
mod lost_line;
mod pairing;
mod same_receipts;
mod self_checkout;
mod selling;

use std::net::SocketAddr;

use cashier::touch::{CODE_LIFETIME, TouchSite};
use domain::ids::{TillAddress, TillId};
use machine::touch::TouchServer;
use messages::v1::machines::ScreenRole;
use messages::v1::receipt::Receipt;
use sandbox::shop::Shop;
use sandbox::touch::Tablet;
use web::client::TrustedProxies;

const TILL: TillId = TillId(1);
const APPLE_TILE: &str = "Apples";

/// This follows the goods and the open shift of the scenarios.
const COUNTER: &str = r#"
{"do":"settings","section":"quick_keys","value":{"keys":[{"item":"APPLE","label":"Apples"},{"item":"BAG","label":"Bag"}]}}
{"do":"settings","section":"loyalty","value":{"programmes":[{"asset":1,"name":"Points","from":"2026-01-01","campaigns":[{"id":1,"name":"Everyday"}],"earn":[{"name":"A point for 10","campaign":1,"give":{"per_step":{"step":"10","points":"1"}}}],"burn":{"share_hundredths_max":3000}}]}}
{"do":"promotion","id":1,"name":"3 for 2","goods":{"items":["CHOC"]},"offer":{"x_for_y":{"count":3,"paid":2}}}
{"do":"account","card":"2900000000018","name":"Vera Lind","opening":{"points":"1000"}}
{"do":"account","card":"2900000000025","opening":{"gift":"50.00"}}
{"do":"item","code":"VEST-S","name":"Vest S","price":"500.00","vat":"22","variant_of":"VEST","base_name":"Vest","variant_options":["Size: S"]}
{"do":"item","code":"VEST-M","name":"Vest M","price":"550.00","vat":"22","variant_of":"VEST","base_name":"Vest","variant_options":["Size: M"]}
{"do":"device","device":"scale","fault":"weight:0.500"}
{"do":"settle"}
"#;

/// The shop of the scenarios, whose first till serves touch screens.
struct TouchShop {
    shop: Shop,
    server: TouchServer,
}

impl TouchShop {
    async fn open() -> TouchShop {
        let server = TouchServer::start(TouchSite::default(), "127.0.0.1:0", None, TrustedProxies::default());
        let server = server.await.unwrap();
        let till = TillAddress { store: "S1".parse().unwrap(), till: TILL };
        let mut shop =
            Shop::open_with(async |options| drop(options.touch_tills.insert(till, server.site.clone()))).await;
        shop.run(COUNTER).await;
        TouchShop { shop, server }
    }

    fn code(&self, role: ScreenRole) -> String {
        self.server.site.till(TILL).unwrap().pairings.make_code(role, CODE_LIFETIME).unwrap()
    }

    async fn pair_through(&self, address: SocketAddr, tablet: &Tablet, role: ScreenRole) {
        tablet.pair(&format!("http://{address}/?code={}", self.code(role))).await;
    }

    async fn tablet(&self, role: ScreenRole) -> Tablet {
        let tablet = Tablet::switch_on().await;
        self.pair_through(self.server.address, &tablet, role).await;
        tablet
    }

    async fn closed_receipts(&mut self) -> Vec<Receipt> {
        let store = self.shop.store.clone();
        let ended = till::records::receipts(&self.shop.chain().till(&store, TILL).unwrap().database, 0, 1_000).await;
        ended.unwrap().into_iter().filter(|ended| ended.is_closed()).map(|ended| ended.receipt).collect()
    }

    /// Lists the amounts that the card terminal has charged.
    fn charges(&mut self) -> Vec<String> {
        let store = self.shop.store.clone();
        let charges = self.shop.chain().emulated_devices(&store, TILL).unwrap().card_terminal.charges();
        charges.iter().filter(|charge| !charge.reversed).map(|charge| charge.amount.to_string()).collect()
    }

    async fn close(self) {
        self.server.stop().await;
        self.shop.close().await;
    }
}
