//! The demo's till for a browser. No simulated shopper uses it.

use cashier::touch::TouchSite;
use chrono::TimeDelta;
use domain::ids::{StoreId, TillAddress, TillId};
use machine::touch::TouchServer;
use messages::v1::licence::Product;
use messages::v1::machines::ScreenRole;
use messages::v1::settings::{QuickKey, QuickKeys, SettingsSection};
use web::client::TrustedProxies;

use crate::chain::{Chain, ChainOptions};
use crate::market::Market;
use crate::{ANY_PORT, SETTLE_DEADLINE, goods};

const TILL: TillId = TillId(4);
/// The printed links must work for as long as people leave a demo running.
const LINK_LIFETIME: TimeDelta = TimeDelta::days(1);
/// The places of the favourites among the goods, counted from 1.
const FAVOURITES: [usize; 20] = [14, 13, 15, 18, 17, 9, 10, 11, 12, 36, 1, 8, 3, 5, 6, 38, 33, 37, 35, 48];
/// This lies on the emulated scale.
const WEIGHT: &str = "weight:0.845";

pub(crate) struct DemoTouchTill {
    store: StoreId,
    server: TouchServer,
}

impl DemoTouchTill {
    pub(crate) async fn plan(options: &mut ChainOptions, store: StoreId) -> anyhow::Result<DemoTouchTill> {
        let server = TouchServer::start(TouchSite::default(), ANY_PORT, None, TrustedProxies::default()).await?;
        options.touch_tills.insert(TillAddress { store: store.clone(), till: TILL }, server.site.clone());
        Ok(DemoTouchTill { store, server })
    }

    /// Starts the till, and returns the lines of the welcome that lead to it.
    pub(crate) async fn open(&self, chain: &mut Chain, product: Product, market: Market) -> anyhow::Result<String> {
        market.equip(chain, &self.store, TILL).await?;
        chain.ensure_till(&self.store, TILL).await?;
        chain.settle_catalogue(&self.store, TILL, SETTLE_DEADLINE).await?;
        // A visitor's own favourites stay.
        let has_favourites =
            !chain.till(&self.store, TILL)?.catalogue.section::<QuickKeys>(&self.store).keys.is_empty();
        if product == Product::Store && !has_favourites {
            let json = serde_json::to_string(&favourites(market))?;
            chain.put_till_settings(QuickKeys::NAME.to_owned(), None, json).await?;
        }
        if !market.has_own_devices() {
            chain.set_fault(&self.store, TILL, "scale", WEIGHT)?;
        }

        let till = self.server.site.till(TILL).ok_or_else(|| anyhow::anyhow!("the touch till has no screen"))?;
        let address = self.server.address;
        let link =
            |role| till.pairings.make_code(role, LINK_LIFETIME).map(|code| format!("http://{address}/?code={code}"));
        Ok(format!(
            "  A touch till     {}    operator 1, PIN 1111\n  Self-checkout    {}    the same till, once its shift is open",
            link(ScreenRole::Till)?,
            link(ScreenRole::SelfCheckout)?,
        ))
    }

    pub(crate) async fn close(self) {
        self.server.stop().await;
    }
}

fn favourites(market: Market) -> QuickKeys {
    let items = goods::items(market);
    let key = |place: &usize| {
        let item = items.get(place - 1)?;
        Some(QuickKey { item: item.code.clone(), label: item.name.clone() })
    };
    QuickKeys { keys: FAVOURITES.iter().filter_map(key).collect() }
}
