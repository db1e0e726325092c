//! Which suppliers sell an item, under which article and at what price.

use std::collections::BTreeMap;

use db::bulk::{self, UpsertSpec};
use db::{Executor, QueryExt};
use domain::item::CODE_CHARS_MAX;
use domain::money::Price;
use domain::quantity::Quantity;
use domain::stock::document::DocumentLine;
use domain::validation::{check_count, check_text};
use domain::validation_error;
use schemars::JsonSchema;
use sea_orm::{DatabaseTransaction, DbErr, FromQueryResult};
use serde::{Deserialize, Serialize};

use crate::catalogue::NamesByCode;
use crate::invoice::articles::ARTICLE;
use crate::recovery::setup::SetupStep;
use crate::rows::{KEYS_MAX, in_keys, values};
use crate::rules::document::check_line;
use crate::{Stock, StockError, StockTransaction, suppliers};

/// They are saved under the lock of the ledger.
const OFFERS_AT_ONCE_MAX: usize = 1_000;
const AGREED: UpsertSpec =
    UpsertSpec { key: &["item", "supplier"], replace: &["agreed_price"], ..UpsertSpec::new("stock_offer", &[]) };
const LEARNED: UpsertSpec = UpsertSpec { replace: &["last_price"], ..AGREED };

/// What people agree with a supplier about an item.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub(crate) struct OfferTerms {
    pub(crate) item: String,
    /// It is the supplier's code for the item.
    #[serde(default)]
    pub(crate) article: String,
    /// The supplier's own unit, such as a case, holds this many of ours. It needs an article.
    pub(crate) buying_unit: Option<Quantity>,
    /// It is the price of one of our units, without VAT.
    pub(crate) price: Option<Price>,
}

pub(crate) struct SupplierOffer {
    pub(crate) supplier: String,
    pub(crate) terms: OfferTerms,
    /// Some store has paid this for the supplier's last delivery, which users of other stores must not learn.
    pub(crate) last_price: Option<Price>,
}

/// Prices and the unit are in thousandths.
#[derive(FromQueryResult)]
struct OfferRow {
    item: String,
    supplier: String,
    agreed_price: Option<i64>,
    last_price: Option<i64>,
    article: Option<String>,
    buying_unit: Option<i64>,
}

impl From<OfferRow> for SupplierOffer {
    fn from(row: OfferRow) -> SupplierOffer {
        // Prices and quantities both have three decimals.
        let price = |stored: i64| Price::from_decimal_exact(Quantity::from_thousandths(stored).to_decimal());
        let terms = OfferTerms {
            item: row.item,
            article: row.article.unwrap_or_default(),
            buying_unit: row.buying_unit.map(Quantity::from_thousandths),
            price: row.agreed_price.and_then(price),
        };
        SupplierOffer { supplier: row.supplier, terms, last_price: row.last_price.and_then(price) }
    }
}

/// Selects offers from rows of `item` and `supplier`. Of several articles for one item, the first counts.
fn select_offers(pairs: &str) -> String {
    let of_article = |column| {
        format!(
            "(SELECT {column} FROM stock_article a WHERE a.item = k.item AND a.supplier = k.supplier \
             ORDER BY a.article LIMIT 1) AS {column}"
        )
    };
    format!(
        "SELECT k.item, k.supplier, o.agreed_price, o.last_price, {}, {} FROM ({pairs}) k \
         LEFT JOIN stock_offer o ON o.item = k.item AND o.supplier = k.supplier",
        of_article("article"),
        of_article("buying_unit")
    )
}

/// Articles that earlier releases have learned count as offers too.
fn known_pairs(condition: &str) -> String {
    format!(
        "SELECT item, supplier FROM stock_offer WHERE {condition} UNION SELECT item, supplier FROM stock_article \
         WHERE {condition}"
    )
}

pub(crate) async fn of_item(db: &dyn Executor, item: &str) -> Result<Vec<SupplierOffer>, DbErr> {
    let select = select_offers(&known_pairs("item = $1"));
    let rows: Vec<OfferRow> = db::sql(select, values![item.replace('\0', "")]).fetch_rows(db).await?;
    Ok(rows.into_iter().map(SupplierOffer::from).collect())
}

/// Lists a supplier's offers for the items after this code, in the order of the codes.
pub(crate) async fn of_supplier(
    db: &dyn Executor,
    supplier: &str,
    after: &str,
    limit: usize,
) -> Result<Vec<SupplierOffer>, DbErr> {
    let pairs = format!("{} ORDER BY 1 LIMIT {limit}", known_pairs("supplier = $1 AND item > $2"));
    let select = format!("{} ORDER BY k.item", select_offers(&pairs));
    let rows: Vec<OfferRow> = db::sql(select, values![supplier, after.replace('\0', "")]).fetch_rows(db).await?;
    Ok(rows.into_iter().map(SupplierOffer::from).collect())
}

/// Returns the supplier's offer for each of these items of the catalogue, which may say nothing.
pub(crate) async fn for_items(
    db: &dyn Executor,
    supplier: &str,
    items: &[&str],
) -> Result<BTreeMap<String, SupplierOffer>, DbErr> {
    let mut offers = BTreeMap::new();
    for items in items.chunks(KEYS_MAX) {
        let mut filter = in_keys(db, "i.code", items);
        filter.and("s.id = ?", supplier);
        let pairs =
            format!("SELECT i.code AS item, s.id AS supplier FROM stock_item i, stock_supplier s WHERE {}", filter.sql);
        let rows: Vec<OfferRow> = db::sql(select_offers(&pairs), filter.values).fetch_rows(db).await?;
        offers.extend(rows.into_iter().map(|row| (row.item.clone(), row.into())));
    }
    Ok(offers)
}

/// Notes the prices of a delivery, which are in thousandths.
pub(crate) async fn learn(
    transaction: &DatabaseTransaction,
    supplier: &str,
    prices: &BTreeMap<&String, i64>,
) -> Result<(), DbErr> {
    let rows = prices.iter().flat_map(|(item, price)| values![*item, supplier, *price]);
    bulk::write(transaction, &LEARNED, rows.collect()).await
}

impl Stock {
    /// Saves all or none. A mistake names the number of its offer, unless there is only one.
    pub(crate) async fn put_offers(&self, supplier: &str, all: Vec<OfferTerms>) -> Result<(), StockError> {
        check_count("lines", all.len(), OFFERS_AT_ONCE_MAX)?;
        let change = self.begin().await?;
        let is_list = all.len() > 1;
        for (number, terms) in (1_usize..).zip(all.clone()) {
            match change.put_offer(supplier, terms).await {
                Err(StockError::Invalid(invalid)) if is_list => {
                    return Err(invalid.within(&number.to_string(), ".").into());
                }
                outcome => outcome?,
            }
        }
        self.note_setup(&change.transaction, SetupStep::Offers { supplier: supplier.to_owned(), offers: all }).await?;
        Ok(change.transaction.commit().await?)
    }

    pub(crate) async fn remove_offer(&self, supplier: &str, item: &str) -> Result<(), DbErr> {
        let change = self.begin().await?;
        change.delete_from("stock_article", supplier, item).await?;
        change.delete_from("stock_offer", supplier, item).await?;
        let step = SetupStep::OfferRemoved { supplier: supplier.to_owned(), item: item.to_owned() };
        self.note_setup(&change.transaction, step).await?;
        change.transaction.commit().await
    }
}

impl StockTransaction {
    async fn put_offer(&self, supplier: &str, terms: OfferTerms) -> Result<(), StockError> {
        let transaction = &self.transaction;
        let OfferTerms { item, article, buying_unit, price } = terms;
        check_text("item", &item, CODE_CHARS_MAX)?;
        let as_line = DocumentLine { price, article: article.clone(), ..DocumentLine::new(&item, Quantity::ONE) };
        check_line(&as_line)?;
        if let Some(unit) = buying_unit {
            let is_valid = unit.is_positive() && check_line(&DocumentLine::new(&item, unit)).is_ok();
            if !is_valid || article.is_empty() {
                return Err(validation_error!("buying_unit", "bad-buying-unit").into());
            }
        }
        if NamesByCode::of(transaction, vec![&item]).await?.get(&item).is_empty() {
            return Err(validation_error!("item", "bad-item", given = item).into());
        }
        let supplier = suppliers::get(transaction, supplier).await?.id;

        let owner = "SELECT item FROM stock_article WHERE supplier = $1 AND article = $2 AND item <> $3";
        if let Some(other) =
            db::sql(owner, values![&supplier, &article, &item]).fetch_value::<String>(transaction).await?
        {
            return Err(validation_error!("article", "bad-article-taken", given = other).into());
        }
        // Other articles of the item, such as that of a larger case, stay unless the article is changed.
        let known = for_items(transaction, &supplier, &[&item]).await?.remove(&item);
        if known.is_none_or(|known| known.terms.article != article) {
            self.delete_from("stock_article", &supplier, &item).await?;
        }
        if !article.is_empty() {
            let row = values![&supplier, article, &item, buying_unit.map(Quantity::thousandths)];
            bulk::write(transaction, &ARTICLE, row).await?;
        }
        Ok(bulk::write(transaction, &AGREED, values![item, supplier, price.map(Price::thousandths)]).await?)
    }

    async fn delete_from(&self, table: &str, supplier: &str, item: &str) -> Result<(), DbErr> {
        let delete = format!("DELETE FROM {table} WHERE supplier = $1 AND item = $2");
        db::sql(delete, values![supplier.replace('\0', ""), item.replace('\0', "")])
            .execute(&self.transaction)
            .await
            .map(drop)
    }
}
