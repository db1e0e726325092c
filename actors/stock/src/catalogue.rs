//! Reads the catalogue. Its dataset has no index but its key, so this keeps one.

mod finder;

use std::collections::{BTreeMap, BTreeSet};

use chrono::NaiveDate;
use db::bulk::{self, UpsertSpec};
use db::filter::SqlFilter;
use db::{Executor, QueryExt};
use domain::barcode;
use domain::country::Country;
use domain::item::Item;
use domain::item::group::GroupRename;
use domain::item::variant::{VARIANTS_MAX, sort_variants};
use domain::quantity::Unit;
use domain::receipt::PriceVat;
use domain::search::{SearchText, fold};
use domain::stock::document::StockDocument;
use domain::tax::Tax;
use domain::text::name_form;
use domain::vat::VatRate;
use link::datasets::read::by_keys;
use link::datasets::{DatasetRow, encoded};
use messages::codec::from_body;
use messages::v1::catalogue::ITEMS;
use messages::v1::settings::TaxRules;
use migrations::stock::stock_item;
use program::items::with_archived;
use sea_orm::{
    ColumnTrait, DatabaseTransaction, DbErr, EntityTrait, FromQueryResult, QueryFilter, QueryOrder, QuerySelect,
};

pub(crate) use self::finder::{ItemFinder, ItemMatch};
use crate::rows::{KEYS_MAX, in_keys, unreadable, values};
use crate::{Stock, StockError, settings, setup};

/// The name changes with the form of the index, so that all items are indexed again.
const VERSION: &str = "catalogue_folded";
const STEP_ITEMS: u64 = 2_000;
/// This is enough for ten million items.
const STEPS_MAX: usize = 5_000;
const GROUPS_MAX: usize = 5_000;
/// This holds for the rows of `stock_item` whose items are not archived.
pub(crate) const ON_SALE: &str = "search <> ''";
const ITEM: UpsertSpec =
    UpsertSpec::new("stock_item", &["code", "name", "search", "item_group", "barcodes", "deposit", "product"]);
const BARCODE: UpsertSpec = UpsertSpec::new("stock_barcode", &["item", "barcode"]);

impl Stock {
    /// Brings the index up to the catalogue's version.
    pub(crate) async fn index_catalogue(&self) -> Result<(), DbErr> {
        let reader = &self.database.reader;
        for _ in 0..STEPS_MAX {
            if settings::read::<u64>(reader, VERSION).await? >= link::datasets::version(reader, ITEMS).await? {
                break;
            }

            let transaction = self.begin().await?.transaction;
            let head = link::datasets::version(&transaction, ITEMS).await?;
            let indexed = settings::read(&transaction, VERSION).await?;
            let changed = encoded::changes(&transaction, ITEMS, indexed, STEP_ITEMS).await?;
            remove_from_index(&transaction, &changed).await?;
            add_to_index(&transaction, &changed).await?;
            crate::merges::index_successors(&transaction).await?;
            settings::write(&transaction, VERSION, changed.last().map_or(head, |row| row.version).to_string()).await?;
            transaction.commit().await?;
        }
        Ok(())
    }

    /// Renames a group in the margins, and in the index's archived items.
    pub(crate) async fn follow_rename(&self, rename: &GroupRename) -> Result<(), StockError> {
        let select = format!("SELECT DISTINCT item_group FROM stock_item WHERE NOT {ON_SALE}");
        for old in db::sql(select, []).fetch_column::<String>(&self.database.reader).await? {
            let Some(new) = rename.applied_to(&old) else { continue };
            let update = "UPDATE stock_item SET item_group = $1 WHERE item_group = $2";
            db::sql(update, values![new, old]).execute(&self.database.writer).await?;
        }
        let margins = setup::margin_settings(&self.database.reader).await?;
        let mut rules = margins.rules.clone();
        rename.follow_rows(&mut rules, |rule| Some(&mut rule.group));
        if rules != margins.rules {
            self.put_margin_rules(rules, margins.is_vat_on_top).await?;
        }
        Ok(())
    }
}

async fn remove_from_index(transaction: &DatabaseTransaction, changed: &[DatasetRow]) -> Result<(), DbErr> {
    let codes = |is_gone| Vec::from_iter(changed.iter().filter(|row| row.deleted == is_gone).map(|row| &*row.key));
    let statements = [
        // An item that is no longer sold keeps its name and its group, for its stock and its history.
        ("UPDATE stock_item SET search = '', barcodes = '', deposit = NULL", "code", codes(true)),
        ("DELETE FROM stock_item", "code", codes(false)),
        ("DELETE FROM stock_barcode", "item", [codes(true), codes(false)].concat()),
    ];
    for (statement, column, codes) in statements {
        for codes in codes.chunks(KEYS_MAX) {
            let filter = in_keys(transaction, column, codes);
            db::sql(format!("{statement} WHERE {}", filter.sql), filter.values).execute(transaction).await?;
        }
    }
    Ok(())
}

async fn add_to_index(transaction: &DatabaseTransaction, changed: &[DatasetRow]) -> Result<(), DbErr> {
    let mut items = Vec::new();
    let mut barcodes = Vec::new();
    for DatasetRow { key: code, body, .. } in changed.iter().filter(|row| !row.deleted) {
        let item: Item = from_body(body).map_err(unreadable)?;
        for key in lookup_keys(&item) {
            barcodes.extend(values![code, key]);
        }
        // The space keeps it from being empty, whatever the name is made of.
        let search = fold(&format!("{code} {}", item.name)) + " ";
        items.extend(values![code, item.name, search, item.group.unwrap_or_default(), item.barcodes.join("\n")]);
        items.extend(values![item.deposit.map(|deposit| deposit.0), item.variant_of]);
    }
    bulk::write(transaction, &ITEM, items).await?;
    bulk::write(transaction, &BARCODE, barcodes).await
}

fn lookup_keys(item: &Item) -> BTreeSet<String> {
    let barcodes = item.all_barcodes().map(|code| barcode::key(code));
    let plu = item.plu.map(|plu| plu_key(&plu.to_string()));
    barcodes.chain(plu).chain([name_key(&item.name)]).collect()
}

/// Numbers on scales and names share the index of barcodes, which have no line breaks.
fn plu_key(number: &str) -> String {
    format!("plu\n{}", number.trim_start_matches('0'))
}

fn name_key(name: &str) -> String {
    format!("name\n{}", name_form(name))
}

pub(crate) async fn items(db: &dyn Executor, codes: Vec<&str>) -> Result<BTreeMap<String, Item>, DbErr> {
    by_keys(db, ITEMS, codes).await
}

/// Returns the variants of a product in the order of their options, at most [`VARIANTS_MAX`] of them.
pub(crate) async fn variants(db: &dyn Executor, product: &str) -> Result<Vec<Item>, DbErr> {
    let select =
        format!("SELECT code FROM stock_item WHERE product = $1 AND {ON_SALE} ORDER BY code LIMIT {VARIANTS_MAX}");
    let codes: Vec<String> = db::sql(select, values![product.replace('\0', "")]).fetch_column(db).await?;
    let mut variants = Vec::from_iter(items(db, codes.iter().map(String::as_str).collect()).await?.into_values());
    sort_variants(&mut variants);
    Ok(variants)
}

pub(crate) async fn has_variants(db: &dyn Executor) -> Result<bool, DbErr> {
    let select = format!("SELECT product FROM stock_item WHERE product IS NOT NULL AND {ON_SALE} LIMIT 1");
    Ok(db::sql(select, []).fetch_value::<String>(db).await?.is_some())
}

/// Returns the codes of the items that others charge as their deposit.
pub(crate) async fn deposits(db: &dyn Executor) -> Result<BTreeSet<String>, DbErr> {
    let text = "SELECT DISTINCT deposit FROM stock_item WHERE deposit IS NOT NULL";
    Ok(db::sql(text, []).fetch_column::<String>(db).await?.into_iter().collect())
}

/// An item that is not in the catalogue is counted in pieces.
pub(crate) async fn unit_of(db: &dyn Executor, code: &str) -> Result<Unit, DbErr> {
    Ok(with_archived(db, &[code]).await?.get(code).map(|item| item.unit).unwrap_or_default())
}

/// Returns a supplier's draft with the rates that posting will give its lines.
pub(crate) async fn with_purchase_rates(db: &dyn Executor, draft: &StockDocument) -> Result<StockDocument, DbErr> {
    let mut rated = draft.clone();
    if !draft.kind.takes_item_rates() {
        return Ok(rated);
    }
    let unrated = draft.lines.iter().filter(|line| line.vat.is_none());
    let items = items(db, unrated.map(|line| line.item.as_str()).collect()).await?;
    let rules = program::taxes::read_tax_rules(db, Some(&draft.store)).await?;
    let country = program::directory::read_business(db).await?.country();
    for line in &mut rated.lines {
        line.vat = line.vat.or(items.get(&line.item).map(|item| purchase_rate(item, &rules, country)));
    }
    Ok(rated)
}

/// The rate of a supplier's line that names none. Of the taxes that a till adds, goods for resale are bought with only
/// those that the country lets a business reclaim.
pub(crate) fn purchase_rate(item: &Item, rules: &TaxRules, country: Option<&Country>) -> VatRate {
    let Some(class) = item.tax_class.as_ref().filter(|_| rules.price_vat == PriceVat::Added) else {
        return item.rate_among(&rules.classes);
    };
    let is_reclaimed = |tax: &&Tax| country.is_some_and(|country| country.tax.return_taxes.contains(&tax.name));
    let taxes = rules.class(class).into_iter().flat_map(|class| &class.taxes);
    VatRate::sum(taxes.filter(is_reclaimed).map(|tax| tax.rate))
}

/// Line breaks separate the barcodes.
#[derive(FromQueryResult)]
pub(crate) struct IndexedItem {
    pub(crate) code: String,
    pub(crate) name: String,
    pub(crate) barcodes: String,
}

pub(crate) async fn groups(db: &dyn Executor) -> Result<Vec<String>, DbErr> {
    let text = format!(
        "SELECT DISTINCT item_group FROM stock_item WHERE item_group <> '' AND {ON_SALE} ORDER BY 1 LIMIT {GROUPS_MAX}"
    );
    db::sql(text, Vec::new()).fetch_column(db).await
}

/// Makes a filter on `stock_item i` for what was searched.
pub(crate) async fn search_filter(db: &dyn Executor, today: NaiveDate, text: &str) -> Result<SqlFilter, DbErr> {
    let scanned = ItemFinder::new(db, today).await?.find(text).await?.map(|found| found.item);

    let mut filter = SqlFilter::default();
    let code = scanned.map(|code| filter.bind(code));
    let has_words = filter.has_words("i.search", &SearchText::new(text));
    filter.sql = match code {
        Some(code) => format!("(i.code = {code} OR ({has_words}))"),
        None => has_words,
    };
    Ok(filter)
}

/// Returns an item of each product with variants that the filter on `stock_item i` finds.
pub(crate) async fn search_products(db: &dyn Executor, filter: SqlFilter, limit: usize) -> Result<Vec<Item>, DbErr> {
    let text = format!(
        "SELECT MIN(code) FROM stock_item i WHERE product IS NOT NULL AND {ON_SALE} AND {} GROUP BY product \
         ORDER BY product LIMIT {limit}",
        filter.sql
    );
    let samples: Vec<String> = db::sql(text, filter.values).fetch_column(db).await?;
    Ok(items(db, samples.iter().map(String::as_str).collect()).await?.into_values().collect())
}

/// The filter is on `stock_item i`.
pub(crate) async fn search(db: &dyn Executor, filter: SqlFilter, limit: usize) -> Result<Vec<IndexedItem>, DbErr> {
    let text = format!(
        "SELECT code, name, barcodes FROM stock_item i WHERE {ON_SALE} AND {} ORDER BY code LIMIT {limit}",
        filter.sql
    );
    db::sql(text, filter.values).fetch_rows(db).await
}

pub(crate) async fn items_after(db: &dyn Executor, code: &str, limit: u64) -> Result<Vec<IndexedItem>, DbErr> {
    stock_item::Entity::find()
        .select_only()
        .columns([stock_item::Column::Code, stock_item::Column::Name, stock_item::Column::Barcodes])
        .filter(stock_item::Column::Code.gt(code))
        .filter(stock_item::Column::Search.ne(""))
        .order_by_asc(stock_item::Column::Code)
        .limit(limit)
        .fetch_rows(db)
        .await
}

#[derive(FromQueryResult)]
struct NameRow {
    code: String,
    name: String,
}

/// Names by code.
#[derive(Default)]
pub(crate) struct NamesByCode(BTreeMap<String, String>);

impl NamesByCode {
    pub(crate) async fn of(db: &dyn Executor, codes: Vec<&str>) -> Result<NamesByCode, DbErr> {
        let mut found = Vec::new();
        for codes in codes.chunks(KEYS_MAX) {
            let filter = in_keys(db, "code", codes);
            let text = format!("SELECT code, name FROM stock_item WHERE {}", filter.sql);
            found.extend(db::sql(text, filter.values).fetch_rows::<NameRow>(db).await?);
        }
        Ok(NamesByCode(found.into_iter().map(|row| (row.code, row.name)).collect()))
    }

    /// Adds the names of those of `codes` that are products.
    pub(crate) async fn add_products(&mut self, db: &dyn Executor, codes: &[&str]) -> Result<(), DbErr> {
        for codes in codes.chunks(KEYS_MAX) {
            let filter = in_keys(db, "product", codes);
            let text = format!("SELECT MIN(code) FROM stock_item WHERE {} GROUP BY product", filter.sql);
            let samples: Vec<String> = db::sql(text, filter.values).fetch_column(db).await?;
            for variant in with_archived(db, &Vec::from_iter(samples.iter().map(String::as_str))).await?.into_values() {
                let name = variant.product_name().to_owned();
                self.0.extend(variant.variant_of.map(|product| (product, name)));
            }
        }
        Ok(())
    }

    /// Empty if the item has never been in the catalogue.
    pub(crate) fn get(&self, code: &str) -> &str {
        self.0.get(code).map_or("", String::as_str)
    }
}
