//! Operations of a script that the head office performs: catalogue, promotions, staff, settings, customers.

use domain::item::{FIELDS, Item};
use domain::money::Money;
use domain::promotion::Promotion;
use promotions::book::PublishState;
use serde::Deserialize;
use serde::de::Error as _;
use serde_json::{Map, Value};

use super::runner::{OperationError, Runner, refuse};
use super::script::ScriptAction;
use crate::chain::accounts::ScriptCustomer;

/// An item with its fields as the catalogue has them. Without a name it is called by its code.
#[derive(Clone, Debug, Deserialize)]
#[serde(try_from = "Map<String, Value>")]
pub struct ItemAct {
    item: Item,
    deleted: bool,
    /// What is not deleted needs a price, and a VAT rate or a tax class.
    is_priced: bool,
}

impl TryFrom<Map<String, Value>> for ItemAct {
    type Error = serde_json::Error;

    fn try_from(mut fields: Map<String, Value>) -> Result<ItemAct, serde_json::Error> {
        let mut known: Vec<&str> = FIELDS.iter().map(|field| field.name).collect();
        // Keep its position in the error message stable.
        known.insert(11, "deleted");
        if let Some(unknown) = fields.keys().find(|name| !known.contains(&name.as_str())) {
            let known = known.join("`, `");
            return Err(serde_json::Error::custom(format!("unknown field `{unknown}`, expected one of `{known}`")));
        }

        let deleted = fields.remove("deleted").map(serde_json::from_value).transpose()?.unwrap_or_default();
        let is_missing = |fields: &Map<String, Value>, name| fields.get(name).is_none_or(Value::is_null);
        let is_taxed = !is_missing(&fields, "vat") || !is_missing(&fields, "tax_class");
        let is_priced = is_taxed && !is_missing(&fields, "price");

        let code = fields.get("code").cloned().unwrap_or_else(|| "".into());
        for (name, default) in [("name", code), ("price", "0".into()), ("vat", "none".into())] {
            if is_missing(&fields, name) {
                fields.insert(name.to_owned(), default);
            }
        }
        Ok(ItemAct { item: serde_json::from_value(Value::Object(fields))?, deleted, is_priced })
    }
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AccountAct {
    pub card: String,
    #[serde(default)]
    pub name: String,
    /// The PIN that the till asks for when the card pays.
    pub pin: Option<String>,
    pub tax_certificate: Option<String>,
    #[serde(default)]
    pub opening: OpeningBalances,
}

/// Opening balances of the wallets. A wallet that is not named is not opened; `credit` is how much may be owed.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct OpeningBalances {
    pub points: Option<Money>,
    pub gift: Option<Money>,
    pub prepaid: Option<Money>,
    pub credit: Option<Money>,
}

impl Runner {
    /// Returns `None` if the operation is not for the head office.
    pub(super) async fn head_office(
        &mut self,
        act: &ScriptAction,
    ) -> Option<Result<Map<String, Value>, OperationError>> {
        let done = match act {
            ScriptAction::Item(item) => self.item(item).await,
            ScriptAction::BarcodeRule { prefix, length, item, value, decimals, kind } => {
                let rule = messages::v1::catalogue::BarcodeRule {
                    prefix: prefix.clone(),
                    length: *length,
                    item: *item,
                    value: *value,
                    decimals: *decimals,
                    kind: *kind,
                };
                self.catalogue_changed = true;
                self.chain().put_barcode_rule(rule).await.map_err(|error| refuse("bad_barcode_rule", error.to_string()))
            }
            ScriptAction::Operator { number, name, pin, role, card } => {
                self.catalogue_changed = true;
                self.pins.insert(number.clone(), pin.clone());
                let put =
                    self.chain().put_operator(number.clone(), name.clone(), pin.clone(), *role, card.clone()).await;
                put.map_err(|error| refuse("bad_operator", error.to_string()))
            }
            ScriptAction::Settings { section, value, r#for } => {
                self.catalogue_changed = true;
                let put = self.chain().put_till_settings(section.clone(), r#for.clone(), value.to_string()).await;
                put.map_err(|error| refuse("bad_settings", error.to_string()))
            }
            ScriptAction::Account(AccountAct { card, name, pin, tax_certificate, opening }) => {
                let OpeningBalances { points, gift, prepaid, credit } = opening.clone();
                let new = ScriptCustomer {
                    card: card.clone(),
                    name: name.clone(),
                    contact: None,
                    pin: pin.clone(),
                    tax_certificate: tax_certificate.clone(),
                    points,
                    gift,
                    prepaid,
                    credit,
                };
                match self.chain().open_customer(new).await {
                    Ok(opened) => opened.map_err(|error| refuse("bad_account", error.to_string())),
                    Err(error) => Err(OperationError::Node(error)),
                }
            }
            ScriptAction::Promotion(_)
            | ScriptAction::Prices(_)
            | ScriptAction::Groups(_)
            | ScriptAction::EndPromotion { .. } => self.publish(act).await,
            _ => return None,
        };
        Some(done.map(|()| Map::new()))
    }

    async fn publish(&mut self, act: &ScriptAction) -> Result<(), OperationError> {
        const WHO: &str = "script";
        self.catalogue_changed = true;
        let book = self.chain().hq()?.promotions();
        let done = match act {
            ScriptAction::Promotion(promotion) => {
                book.put(WHO, Promotion::clone(promotion), PublishState::Published).await.map(drop)
            }
            ScriptAction::Prices(document) => book.put(WHO, document.clone(), PublishState::Published).await.map(drop),
            ScriptAction::Groups(groups) => book.put_groups(WHO, groups).await,
            ScriptAction::EndPromotion { number, until } => book.end::<Promotion>(WHO, *number, *until).await,
            _ => Ok(()),
        };
        done.map_err(|error| refuse("bad_promotion", error.english_message()))
    }

    async fn item(&mut self, ItemAct { item, deleted, is_priced }: &ItemAct) -> Result<(), OperationError> {
        self.catalogue_changed = true;
        let done = match (deleted, is_priced) {
            (true, _) => self.chain().remove_item(item.code.clone()).await,
            (false, true) => self.chain().put_items(vec![item.clone()]).await,
            (false, false) => return Err(refuse("bad_item", format!("item {}: price and vat are needed", item.code))),
        };
        done.map_err(|error| refuse("bad_item", error.to_string()))
    }
}
