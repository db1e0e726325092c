//! The set-up of stock in the trail. It is redone in one order with the documents, which depend on it.

use std::collections::BTreeMap;

use db::Executor;
use db::changes::{self, LoggedChange};
use db::trail::{self, Redo, TrailAction};
use domain::quantity::Quantity;
use link::datasets::read::by_keys;
use messages::v1::catalogue::{ITEMS, Item};
use sea_orm::{DatabaseTransaction, DbErr};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{NotedStep, REDO};
use crate::documents::places::PlaceChange;
use crate::offers::OfferTerms;
use crate::rules::recipe::{Recipe, Recipes};
use crate::rules::supply::MarginRule;
use crate::setup::SupplyTerms;
use crate::{Stock, StockError};

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum SetupStep {
    Terms { store: String, item: String, supplier: Option<String>, pack: Option<Quantity>, least: Option<Quantity> },
    Cost { item: String, price: Option<domain::money::Price> },
    Recipes { by_item: BTreeMap<String, Recipe>, from_ms: i64 },
    Margins { rules: Vec<MarginRule>, is_vat_on_top: bool },
    Warehouse(String),
    Offers { supplier: String, offers: Vec<OfferTerms> },
    OfferRemoved { supplier: String, item: String },
    Places { store: String, change: PlaceChange },
}

impl SetupStep {
    fn subject(&self) -> String {
        let listed = |items: Vec<&str>| items.join(", ");
        match self {
            SetupStep::Terms { item, .. } | SetupStep::Cost { item, .. } => format!("Terms of {item}"),
            SetupStep::Recipes { by_item, .. } => {
                format!("Recipe of {}", listed(by_item.keys().map(String::as_str).collect()))
            }
            SetupStep::Margins { .. } => "Margin rules".to_owned(),
            SetupStep::Warehouse(code) => format!("Warehouse {code}"),
            SetupStep::Offers { offers, .. } => {
                format!("Offer for {}", listed(offers.iter().map(|offer| offer.item.as_str()).collect()))
            }
            SetupStep::OfferRemoved { item, .. } => format!("Offer for {item}"),
            SetupStep::Places { store, .. } => format!("Places of {store}"),
        }
    }
}

/// Describes how the recipes that hold at `at_ms` change, as entries in the history of their items.
pub(crate) async fn recipe_changes(
    db: &dyn Executor,
    before: &Recipes,
    after: &BTreeMap<String, Recipe>,
    at_ms: i64,
) -> Result<Vec<LoggedChange>, DbErr> {
    let items = by_keys::<Item>(db, ITEMS, after.keys().map(String::as_str)).await?;
    let change = |(code, recipe): (&String, &Recipe)| {
        let name = items.get(code).map(|item| &item.name);
        let old = logged_recipe(name, before.of(code, at_ms));
        LoggedChange::between(ITEMS, code, &old, &logged_recipe(name, Some(recipe)))
    };
    Ok(after.iter().map(change).collect())
}

fn logged_recipe(name: Option<&String>, recipe: Option<&Recipe>) -> Value {
    let Some(recipe) = recipe else { return json!({ "name": name }) };
    let parts = Vec::from_iter(recipe.parts.iter().map(|(part, quantity)| format!("{quantity} × {part}")));
    json!({
        "name": name,
        "ingredients": parts.join(", "),
        "yields": recipe.yields.to_string(),
        "made_to_order": recipe.is_made_to_order,
    })
}

impl Stock {
    /// Call it in the transaction of the step.
    pub(crate) async fn note_setup(&self, db: &dyn Executor, step: SetupStep) -> Result<(), DbErr> {
        if !self.lists_in_trail {
            return Ok(());
        }
        let action = TrailAction::new(crate::RECOVERY.area, "saved", &step.subject()).by(&self.author);
        trail::write(db, &action.redone_by(Redo::step(REDO, &NotedStep::Setup(step)))).await.map(drop)
    }

    /// Does what [`Stock::note_setup`] does for a step that the log of changes shows too.
    pub(crate) async fn log_setup(
        &self,
        transaction: &DatabaseTransaction,
        step: SetupStep,
        changes: Vec<LoggedChange>,
    ) -> Result<(), DbErr> {
        if !self.lists_in_trail {
            return Ok(());
        }
        let redo = Redo::step(REDO, &NotedStep::Setup(step));
        changes::write_together(transaction, &self.author, self.clock.now_ms(), changes, redo).await
    }

    pub(super) async fn redo_setup(&self, step: SetupStep) -> Result<(), StockError> {
        match step {
            SetupStep::Terms { store, item, supplier, pack, least } => {
                self.put_terms(&store, &item, SupplyTerms { supplier, price: None, pack, least }).await
            }
            SetupStep::Cost { item, price } => self.put_cost(&item, price).await,
            SetupStep::Recipes { by_item, from_ms } => self.put_recipes_from(by_item, Some(from_ms)).await,
            SetupStep::Margins { rules, is_vat_on_top } => self.put_margin_rules(rules, is_vat_on_top).await,
            SetupStep::Warehouse(code) => self.add_warehouse(&code).await,
            SetupStep::Offers { supplier, offers } => self.put_offers(&supplier, offers).await,
            SetupStep::OfferRemoved { supplier, item } => Ok(self.remove_offer(&supplier, &item).await?),
            SetupStep::Places { store, change } => self.change_places(&store, change).await,
        }
    }
}
