//! What the ledger knows besides movements: stores, terms of supply, recipes and margin rules.

use std::collections::{BTreeMap, BTreeSet};

use db::bulk::{self, UpsertSpec};
use db::json::{from_json, to_json};
use db::lookup::{KeyedSelect, LookupSpec};
use db::{Executor, QueryExt, SelectExt};
use domain::ids::StoreId;
use domain::limits::QUANTITY_MAX;
use domain::money::Price;
use domain::promotion::Percent;
use domain::quantity::Quantity;
use domain::require;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use domain::validation::{ValidationError, check_count};
use messages::v1::business::Directory;
use migrations::stock::{stock_recipe, stock_store, stock_terms};
use sea_orm::{ColumnTrait, DbErr, EntityTrait, FromQueryResult, QueryFilter, QuerySelect};
use web::rights::StoreScope;

use crate::documents::review;
use crate::recovery::setup::{SetupStep, recipe_changes};
use crate::rows::{KEYS_MAX, in_keys, row, values};
use crate::rules::recipe::{Recipe, Recipes};
use crate::rules::supply::MarginRule;
use crate::{Stock, StockError, StockTransaction, ledger, offers, settings};

const RULES_MAX: usize = 500;
const MARGINS: &str = "margins";
/// Recipes within recipes are looked up to this depth; [`Recipes::put`] allows no more.
const DEPTH_MAX: usize = 1_000;

const TERMS: UpsertSpec = UpsertSpec {
    key: &["store", "item"],
    replace: &["supplier", "pack", "least_stock"],
    ..UpsertSpec::new("stock_terms", &[])
};
const LEARNED: UpsertSpec = UpsertSpec { replace: &["price"], new: &["supplier"], ..TERMS };
const RECIPE: UpsertSpec =
    UpsertSpec { key: &["item", "from_ms"], replace: &["body"], ..UpsertSpec::new("stock_recipe", &[]) };

/// How an item is bought. What a store leaves open is taken from the chain's terms.
#[derive(Clone, Debug, Default)]
pub struct SupplyTerms {
    pub supplier: Option<String>,
    /// The last delivery had this price.
    pub price: Option<Price>,
    pub pack: Option<Quantity>,
    pub least: Option<Quantity>,
}

impl SupplyTerms {
    fn or(self, other: SupplyTerms) -> SupplyTerms {
        SupplyTerms {
            supplier: self.supplier.or(other.supplier),
            price: self.price.or(other.price),
            pack: self.pack.or(other.pack),
            least: self.least.or(other.least),
        }
    }
}

/// Returns the stores that may link or have sold, and warehouses.
pub(crate) async fn stores(db: &dyn Executor, directory: &Directory) -> Result<BTreeSet<String>, DbErr> {
    // A warehouse that was just added, or a store whose first receipts were just imported, gets its record in a moment.
    let own = ledger_stores(db).await?;
    let trading = trade::stores::all(db).await?;
    Ok(directory.store_codes().map(str::to_owned).chain(own).chain(trading.iter().map(ToString::to_string)).collect())
}

/// Returns the codes of the stores and warehouses that the stock ledger knows.
pub async fn ledger_stores(db: &dyn Executor) -> Result<Vec<String>, DbErr> {
    stock_store::Entity::find().select_only().column(stock_store::Column::Store).fetch_column(db).await
}

async fn terms_rows(
    db: &dyn Executor,
    store: &str,
    items: Option<Vec<&str>>,
) -> Result<Vec<stock_terms::Model>, DbErr> {
    let Some(items) = items else {
        return stock_terms::Entity::find().filter(stock_terms::Column::Store.is_in(["", store])).fetch_all(db).await;
    };

    let items = BTreeSet::from_iter(items);
    let stores = BTreeSet::from(["", store]);
    let keys = stores.iter().flat_map(|store| items.iter().flat_map(move |item| row![*store, *item])).collect();
    LookupSpec::new("stock_terms", &["store", "item"], "stock_terms.*").fetch(db, keys).await
}

/// Returns SQL for the code of an item's supplier in a store, which is empty without one. Both arguments are SQL.
pub(crate) fn supplier_sql(store: &str, item: &str) -> String {
    let in_store =
        |store: &str| format!("(SELECT supplier FROM stock_terms t WHERE t.store = {store} AND t.item = {item})");
    format!("COALESCE({}, {}, '')", in_store(store), in_store("''"))
}

/// Reads the terms in `store`, of `items` or else of all. An empty `store` is the chain.
pub(crate) async fn terms(
    db: &dyn Executor,
    store: &str,
    items: Option<Vec<&str>>,
    reader_stores: &StoreScope,
) -> Result<BTreeMap<String, SupplyTerms>, DbErr> {
    let found = terms_rows(db, store, items).await?;
    let mut all = BTreeMap::<String, SupplyTerms>::new();
    for stock_terms::Model { store, item, supplier, price, pack, least_stock } in found {
        let is_of_chain = store.is_empty();
        let pack = pack.map(Quantity::from_thousandths);
        let least = least_stock.map(Quantity::from_thousandths);
        // The chain's last price is what some store has paid, which users of other stores must not learn.
        let price = price.filter(|_| !is_of_chain || reader_stores.is_all());
        // Both have three decimals.
        let price = price.and_then(|price| Price::from_decimal_exact(Quantity::from_thousandths(price).to_decimal()));

        let new = SupplyTerms { supplier, price, pack, least };
        let terms = all.entry(item).or_default();
        let known = std::mem::take(terms);
        *terms = if is_of_chain { known.or(new) } else { new.or(known) };
    }
    Ok(all)
}

#[derive(FromQueryResult)]
struct LaterDelivery {
    item: String,
    party: String,
}

/// Finds the paid deliveries of these items that the document's store has had after it.
async fn later_deliveries(
    change: &StockTransaction,
    document: &StockDocument,
    items: &[&str],
) -> Result<Vec<LaterDelivery>, DbErr> {
    let select = KeyedSelect {
        columns: "m.item, d.party",
        from: "stock_movement m CROSS JOIN stock_document d",
        filter: "m.store = $1 AND m.item = $2 AND m.at_ms > $3 AND m.kind = 'delivery' AND m.quantity > 0 \
                 AND m.cost_average > 0 AND d.id = m.number",
    };
    let at_ms = document.at.unwrap_or(change.now).timestamp_millis();
    let keys = items.iter().map(|item| values![&document.store, *item, at_ms]).collect();
    Ok(select.fetch_each(&change.transaction, keys).await?.into_iter().flatten().collect())
}

/// A delivery teaches the last price, the supplier of an item that had none, and the supplier's articles. It leaves the
/// price of a later delivery to its store alone.
pub(crate) async fn learn(
    change: &StockTransaction,
    document: &StockDocument,
    lines: &[DocumentLine],
) -> Result<(), DbErr> {
    let delivered =
        lines.iter().filter(|line| document.kind == StockDocumentKind::Delivery && line.quantity.is_positive());
    let mut prices: BTreeMap<_, _> =
        delivered.filter_map(|line| Some((&line.item, line.price?.thousandths()))).collect();

    let transaction = &change.transaction;
    let supplier = &document.party;
    let items = Vec::from_iter(prices.keys().map(|item| item.as_str()));
    let later = later_deliveries(change, document, &items).await?;
    let chain = terms(transaction, "", Some(items), &StoreScope::default()).await?;

    let mut supplier_prices = prices.clone();
    for LaterDelivery { item, party } in &later {
        prices.remove(item);
        if party == supplier {
            supplier_prices.remove(item);
        }
    }
    offers::learn(transaction, supplier, &supplier_prices).await?;
    let mut learned = Vec::new();
    for (item, price) in prices {
        // A store names its supplier only if that is not the chain's, so that a change for the chain reaches it.
        let is_other = chain.get(item).is_some_and(|terms| terms.supplier.as_ref() != Some(supplier));
        learned.extend(values!["", item, Some(supplier.clone()), price]);
        learned.extend(values![&document.store, item, is_other.then(|| supplier.clone()), price]);
    }
    bulk::write(transaction, &LEARNED, learned).await?;
    crate::invoice::articles::learn(transaction, document, lines).await
}

/// Takes back the last prices that a reversed delivery has taught. The store's latest delivery that stands gives them now.
pub(crate) async fn unlearn(change: &StockTransaction, reversed: &StockDocument) -> Result<(), DbErr> {
    if reversed.kind != StockDocumentKind::Delivery {
        return Ok(());
    }
    let transaction = &change.transaction;
    let taught = BTreeMap::from_iter(reversed.lines.iter().filter_map(|line| Some((line.item.as_str(), line.price?))));
    let next = StockDocument { id: i64::MAX, ..StockDocument::new(StockDocumentKind::Delivery, &reversed.store) };
    let standing = review::last_prices(transaction, &next, &Vec::from_iter(taught.keys().copied()), change.now).await?;
    for (item, price) in taught.into_iter().filter(|(item, price)| standing.get(*item) != Some(price)) {
        let before = standing.get(item).map(|price| price.thousandths());
        let update = "UPDATE stock_terms SET price = $1 WHERE item = $2 AND store IN ('', $3) AND price = $4";
        db::sql(update, values![before, item, &reversed.store, price.thousandths()]).execute(transaction).await?;
        let update = "UPDATE stock_offer SET last_price = NULL WHERE item = $1 AND supplier = $2 AND last_price = $3";
        db::sql(update, values![item, &reversed.party, price.thousandths()]).execute(transaction).await?;
    }
    Ok(())
}

fn add_recipes(recipes: &mut Recipes, found: Vec<stock_recipe::Model>) -> Result<(), DbErr> {
    for stock_recipe::Model { item, from_ms, body } in found {
        recipes.0.entry(item).or_default().insert(from_ms, from_json(&body)?);
    }
    Ok(())
}

/// Reads the recipes of these items, which may repeat, and of their parts.
pub(crate) async fn recipes_of(db: &dyn Executor, items: Vec<&str>) -> Result<Recipes, DbErr> {
    let mut recipes = Recipes::default();
    if !has_recipes(db).await? {
        return Ok(recipes);
    }

    let mut requested: BTreeSet<String> = BTreeSet::from_iter(items).into_iter().map(str::to_owned).collect();
    let mut pending = Vec::from_iter(requested.clone());
    for _ in 0..DEPTH_MAX {
        for items in Vec::from_iter(pending.iter().map(String::as_str)).chunks(KEYS_MAX) {
            let filter = in_keys(db, "item", items);
            let text = format!("SELECT item, from_ms, body FROM stock_recipe WHERE {}", filter.sql);
            add_recipes(&mut recipes, db::sql(text, filter.values).fetch_rows(db).await?)?;
        }

        let parts = recipes.0.values().flat_map(BTreeMap::values).flat_map(|recipe| &recipe.parts);
        pending.clear();
        for (part, _) in parts {
            if requested.insert(part.clone()) {
                pending.push(part.clone());
            }
        }
        if pending.is_empty() {
            break;
        }
    }
    Ok(recipes)
}

async fn has_recipes(db: &dyn Executor) -> Result<bool, DbErr> {
    Ok(db::sql("SELECT item FROM stock_recipe LIMIT 1", []).fetch_value::<String>(db).await?.is_some())
}

pub(crate) struct MarginSettings {
    pub(crate) rules: Vec<MarginRule>,
    /// Shelf prices are without VAT.
    pub(crate) is_vat_on_top: bool,
}

pub(crate) async fn margin_settings(db: &dyn Executor) -> Result<MarginSettings, DbErr> {
    let (rules, is_vat_on_top) = settings::read(db, MARGINS).await?;
    Ok(MarginSettings { rules, is_vat_on_top })
}

fn check_rules(rules: &[MarginRule]) -> Result<(), ValidationError> {
    check_count("rules", rules.len(), RULES_MAX)?;
    let mut seen = BTreeSet::new();
    for rule in rules {
        let fits = (Percent::default()..Percent::ALL).contains(&rule.margin);
        require!(fits, "margin", "bad-range", given = rule.margin, min = 0, max = 99);
        if let Some(ending) = rule.ending {
            require!((0..100_000).contains(&ending.minor()), "ending", "bad-range", given = ending, min = 0, max = 999);
        }
        require!(seen.insert(&rule.group), "group", "bad-part-twice", given = rule.group);
    }
    Ok(())
}

fn check_terms(item: &str, terms: &SupplyTerms) -> Result<(), ValidationError> {
    domain::item::check_code("item", &domain::ids::ItemCode(item.to_owned()))?;
    for (field, quantity) in [("pack", terms.pack.unwrap_or_default()), ("least", terms.least.unwrap_or_default())] {
        let fits = (Quantity::ZERO..=QUANTITY_MAX).contains(&quantity);
        require!(fits, field, "bad-range", given = quantity, min = 0, max = QUANTITY_MAX);
    }
    Ok(())
}

impl Stock {
    /// Sets the terms of a store, or with an empty `store` those of the chain. The price stays.
    pub async fn put_terms(&self, store: &str, item: &str, terms: SupplyTerms) -> Result<(), StockError> {
        check_terms(item, &terms)?;
        let change = self.begin().await?;
        crate::former_suppliers::keep(&change, store, item, terms.supplier.as_deref()).await?;
        let transaction = change.transaction;
        let pack = terms.pack.map(Quantity::thousandths);
        let least = terms.least.map(Quantity::thousandths);
        bulk::write(&transaction, &TERMS, values![store, item, terms.supplier.clone(), pack, least]).await?;
        let SupplyTerms { supplier, pack, least, .. } = terms;
        let step = SetupStep::Terms { store: store.to_owned(), item: item.to_owned(), supplier, pack, least };
        self.note_setup(&transaction, step).await?;
        Ok(transaction.commit().await?)
    }

    /// Sets the price that the chain expects to pay, until a delivery tells it better.
    pub(crate) async fn put_cost(&self, item: &str, price: Option<Price>) -> Result<(), StockError> {
        let transaction = self.begin().await?.transaction;
        let row = values!["", item, None::<String>, price.map(Price::thousandths)];
        bulk::write(&transaction, &LEARNED, row).await?;
        self.note_setup(&transaction, SetupStep::Cost { item: item.to_owned(), price }).await?;
        Ok(transaction.commit().await?)
    }

    /// It holds from now on; what was sold before keeps its recipe.
    pub async fn put_recipe(&self, item: &str, recipe: Recipe) -> Result<(), StockError> {
        self.put_recipes(BTreeMap::from([(item.to_owned(), recipe)])).await
    }

    /// Saves the recipes of several items, all or none.
    pub(crate) async fn put_recipes(&self, by_item: BTreeMap<String, Recipe>) -> Result<(), StockError> {
        self.put_recipes_from(by_item, None).await
    }

    /// Without `from_ms` they hold from now on.
    pub(crate) async fn put_recipes_from(
        &self,
        by_item: BTreeMap<String, Recipe>,
        from_ms: Option<i64>,
    ) -> Result<(), StockError> {
        let StockTransaction { transaction, now, .. } = self.begin().await?;
        if let Some(from_ms) = from_ms {
            crate::stale_costs::note_stale_stores(&transaction, from_ms).await?;
        }
        let from_ms = from_ms.unwrap_or(now.timestamp_millis());
        let mut recipes = Recipes::default();
        add_recipes(&mut recipes, stock_recipe::Entity::find().fetch_all(&transaction).await?)?;

        let mut rows = Vec::new();
        for (item, recipe) in &by_item {
            check_terms(item, &SupplyTerms::default())?;
            rows.extend(values![item, from_ms, to_json(recipe)]);
        }
        let changes = recipe_changes(&transaction, &recipes, &by_item, from_ms).await?;
        recipes.put_all(by_item.iter().map(|(item, recipe)| (item.as_str(), recipe.clone())), from_ms)?;
        bulk::write(&transaction, &RECIPE, rows).await?;
        self.log_setup(&transaction, SetupStep::Recipes { by_item, from_ms }, changes).await?;
        Ok(transaction.commit().await?)
    }

    pub async fn put_margin_rules(&self, rules: Vec<MarginRule>, is_vat_on_top: bool) -> Result<(), StockError> {
        check_rules(&rules)?;
        let transaction = self.database.begin().await?;
        settings::write(&transaction, MARGINS, to_json(&(&rules, is_vat_on_top))).await?;
        self.note_setup(&transaction, SetupStep::Margins { rules, is_vat_on_top }).await?;
        Ok(transaction.commit().await?)
    }

    /// Adds a store without tills.
    pub async fn add_warehouse(&self, code: &str) -> Result<(), StockError> {
        StoreId::new(code).map_err(|_| domain::validation_error!("warehouse", "bad-store", given = code))?;
        let transaction = self.begin().await?.transaction;
        ledger::add_store(&transaction, code).await?;
        self.note_setup(&transaction, SetupStep::Warehouse(code.to_owned())).await?;
        Ok(transaction.commit().await?)
    }
}
