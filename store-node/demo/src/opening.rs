//! Enters the business of the demonstration at its head office: its name, stores, staff and customers.

use domain::ids::StoreId;
use domain::zone::Zone;
use messages::v1::business::{Business, Safeguards, StoreRecord};
use messages::v1::licence::Product;

use crate::chain::Chain;
use crate::market::Market;
use crate::{customers, goods};

const STORE_NAMES: [&str; 2] = ["High Street", "Station Square"];

/// Sets up the grocery of a country with one store, without its past, its promotions or its tills.
pub async fn open_grocery(chain: &Chain, market: Market, store: &str) -> anyhow::Result<()> {
    open_business(chain, Product::Store, market, &[store]).await?;
    chain.put_items(goods::items(market)).await?;
    publish_basics(chain, Product::Store, market).await
}

pub(crate) async fn open_business(
    chain: &Chain,
    product: Product,
    market: Market,
    stores: &[&str],
) -> anyhow::Result<()> {
    let directory = chain.hq()?.records().directory();
    match &directory.business {
        Some(business) => anyhow::ensure!(
            market == Market::Generic || business.currency == market.currency(),
            "the folder holds the demo of another country: give another --data"
        ),
        None => {
            market.publish_settings(chain).await?;
            name_business(chain, product, market).await?;
        }
    }
    name_stores(chain, stores).await
}

async fn name_business(chain: &Chain, product: Product, market: Market) -> anyhow::Result<()> {
    let records = chain.hq()?.records();
    let name = match product {
        Product::Store => "Corner Grocer",
        Product::Service => "Corner Café",
        Product::Show => "Corner Cinema",
    };
    let zone_name = std::env::var("TZ").or_else(|_| iana_time_zone::get_timezone()).unwrap_or_default();
    let business = Business {
        name: name.to_owned(),
        country: market.country().map_or("other", |country| &country.code).to_owned(),
        currency: market.currency().to_owned(),
        zone: zone_name.trim_start_matches(':').parse().unwrap_or(Zone::UTC),
        language: "en".to_owned(),
        product,
        address: market.choose("12 High Street, Northbridge NB1 2AB", "").to_owned(),
        tax_number: market.choose("GB999999973", "").to_owned(),
        day_end_hour: Some(Business::usual_day_end(product)),
        is_setup_pending: false,
    };
    records.put_safeguards("demo", Safeguards { pin_after_restart: false, ..Safeguards::ALL }).await?;
    Ok(records.put_business("demo", &business).await?)
}

/// The folder is kept between demos, so a store that a visitor has renamed keeps its name.
async fn name_stores(chain: &Chain, stores: &[&str]) -> anyhow::Result<()> {
    let records = chain.hq()?.records();
    for (code, name) in stores.iter().zip(STORE_NAMES) {
        let code = StoreId::new(code)?;
        let store = records.directory().stores.get(&code).cloned().unwrap_or_else(|| StoreRecord::new(code));
        if store.name == store.code.as_str() {
            records.put_store("", &StoreRecord { name: name.to_owned(), ..store }).await?;
        }
    }
    Ok(())
}

pub(crate) async fn publish_basics(chain: &Chain, product: Product, market: Market) -> anyhow::Result<()> {
    if product == Product::Store {
        chain.put_items([goods::particular_items(market), goods::variants(market)].concat()).await?;
        for rule in goods::barcode_rules() {
            chain.put_barcode_rule(rule).await?;
        }
    }
    for goods::DemoOperator { number, name, pin, role } in goods::operators(market) {
        chain.put_operator(number, name.to_owned(), pin, role, None).await?;
    }
    customers::open(chain, market).await
}
