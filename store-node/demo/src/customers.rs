//! The customers of the demonstration: their cards, the programme of points, the gift cards.

use domain::customer::Contact;
use domain::ids::ItemCode;
use domain::loyalty::gift::gift_number;
use domain::money::Money;
use domain::vat::VatRate;
use messages::v1::catalogue::Item;
use serde_json::Value;

use crate::chain::Chain;
use crate::chain::accounts::ScriptCustomer;
use crate::market::Market;

/// Number of customers.
pub(super) const CUSTOMERS: u32 = 30;
/// The campaign that pays for the points of the programme.
pub(super) const CAMPAIGN: u64 = 1;
/// The item that is a gift card, and what it costs.
pub(super) const GIFT_ITEM: &str = "0905";
pub(super) const GIFT_PRICE: Money = Money::from_minor(100_000);
/// First digits of the chain's gift cards.
const GIFT_PREFIX: &str = "2777";
/// A new customer starts with one to ten times this many points.
const POINTS_STEP: i64 = 5_000;
/// Every third customer has prepaid this amount.
const PREPAID: Money = Money::from_minor(200_000);
/// A point for every full 10.00; points may pay up to 30 % of a receipt.
const LOYALTY: &str = r#"{
    "programmes": [{
        "asset": 1, "name": "Points", "from": "2026-01-01",
        "campaigns": [{"id": 1, "name": "Everyday"}],
        "earn": [{"name": "A point for 10", "campaign": 1, "give": {"per_step": {"step": "10", "points": "1"}}}],
        "burn": {"share_hundredths_max": 3000},
        "expiry": {"after_days": 365}
    }],
    "gift": {"prefix": "2777", "reload": true}
}"#;
/// In Britain a customer gets 2p back for every full pound.
const BRITISH_EARNING: &str =
    r#"{"name": "2p for every pound", "campaign": 1, "give": {"per_step": {"step": "1", "points": "0.02"}}}"#;
const BRITISH_NAMES: [&str; 10] =
    ["Alice", "Ben", "Chloe", "David", "Emily", "Farah", "George", "Hannah", "Isaac", "Julia"];
const BRITISH_SURNAMES: [&str; 11] =
    ["Baker", "Campbell", "Davies", "Evans", "Khan", "Lewis", "Murphy", "Patel", "Roberts", "Taylor", "Walsh"];
const STREETS: [&str; 4] = ["Mill Lane", "Church Street", "Orchard Close", "Station Road"];
const NAMES: [&str; 10] =
    ["Alexey", "Boris", "Daria", "Elena", "Irina", "Maria", "Nikolai", "Oksana", "Sergei", "Vera"];
const INITIALS: [char; 3] = ['K', 'P', 'S'];

/// The card of a customer, counted from 1: 7000000001.
pub(super) fn card(number: u32) -> String {
    format!("{}", 7_000_000_000 + u64::from(number))
}

pub(super) fn gift_card(random: u64) -> String {
    gift_number(GIFT_PREFIX, random)
}

pub(super) fn british_name(number: u32) -> String {
    let index = number as usize - 1;
    format!("{} {}", BRITISH_NAMES[index % BRITISH_NAMES.len()], BRITISH_SURNAMES[index % BRITISH_SURNAMES.len()])
}

/// The phones are in the range that Ofcom keeps free for fiction.
pub(super) fn british_contact(number: u32) -> Contact {
    Contact {
        phones: vec![format!("07700 900{number:03}")],
        email: format!("{}@example.com", british_name(number).to_lowercase().replace(' ', ".")),
        address: format!("{} {}, Northbridge", number * 3 % 47 + 1, STREETS[number as usize % STREETS.len()]),
        wants_offers: number.is_multiple_of(2),
        ..Contact::default()
    }
}

/// Publish the rules, and open the customers that do not exist from an earlier run.
pub(super) async fn open(chain: &Chain, market: Market) -> anyhow::Result<()> {
    let gift = Item {
        gift_card: true,
        ..Item::new(ItemCode(GIFT_ITEM.to_owned()), "Gift card".to_owned(), market.money(GIFT_PRICE), VatRate::None)
    };
    chain.put_items(vec![gift]).await?;
    let mut loyalty: Value = serde_json::from_str(LOYALTY)?;
    if market == Market::Britain {
        loyalty["programmes"][0]["earn"][0] = serde_json::from_str(BRITISH_EARNING)?;
        loyalty["programmes"][0]["decimals"] = 2.into();
    }
    chain.put_till_settings("loyalty".to_owned(), None, loyalty.to_string()).await?;

    for (index, number) in (0..).zip(1..=CUSTOMERS) {
        let card = card(number);
        if chain.customer_accounts(&card).await?.is_ok() {
            continue;
        }
        let name = format!("{} {}.", NAMES[index % NAMES.len()], INITIALS[index / NAMES.len() % INITIALS.len()]);
        let new = ScriptCustomer {
            card,
            name: market.choose(british_name(number), name),
            contact: market.choose(Some(british_contact(number)), None),
            points: Some(market.money(Money::from_minor(POINTS_STEP * i64::from(1 + number % 10)))),
            prepaid: number.is_multiple_of(3).then_some(market.money(PREPAID)),
            ..ScriptCustomer::default()
        };
        chain.open_customer(new).await??;
    }
    Ok(())
}
