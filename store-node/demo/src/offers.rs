//! The promotions of the demonstration's grocery.

use domain::money::Money;
use domain::promotion::Promotion;
use promotions::book::{BookError, PublishState};
use serde_json::json;

use crate::chain::Chain;
use crate::market::Market;

/// A demo that has run before keeps what its visitor has made of them.
pub(super) async fn publish(chain: &Chain, market: Market) -> anyhow::Result<()> {
    let kit_price = market.choose(Money::from_minor(500), market.money(Money::from_minor(39_900)));
    let threshold = market.choose(Money::from_minor(4_000), market.money(Money::from_minor(300_000)));
    let sign = market.choose("£", "");
    let coffee = json!({ "items": ["0033"] });
    let chocolate = json!({ "items": ["0035"] });
    let kit = json!({ "parts": [{ "goods": coffee, "count": 1 }, { "goods": chocolate, "count": 1 }], "by": { "price": kit_price } });
    let all: Vec<Promotion> = serde_json::from_value(json!([
        { "name": "Yoghurt: 3 for 2", "goods": { "items": ["0006"] }, "offer": { "x_for_y": { "count": 3, "paid": 2 } } },
        { "name": format!("Coffee and chocolate for {sign}{kit_price}"), "offer": { "kit": kit } },
        { "name": "10 % off coffee", "goods": coffee, "offer": { "off": { "percent": "10" } } },
        { "name": format!("5 % off from {sign}{threshold}"), "offer": { "threshold": [{ "from": threshold, "percent": "5" }] }, "combine": "stack" },
    ]))?;
    let book = chain.hq()?.promotions();
    if matches!(book.get::<Promotion>(1).await, Err(BookError::Unknown)) {
        for promotion in all {
            book.put("demo", promotion, PublishState::Published)
                .await
                .map_err(|error| anyhow::anyhow!(error.english_message()))?;
        }
    }
    Ok(())
}
