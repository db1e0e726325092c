//! Tells by its headings what a table lists.

use std::fs::File;

use domain::require;
use domain::validation::ValidationError;
use imports::{heading_key, matches_pattern};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use sheets::{Row, Sheet, SheetOptions};

use crate::opening_stock::STOCK;
use crate::sales::{SALES, is_date};

const RECEIPT_SIGNS: &str = "receipt*|transaction id|transaction no|transaction number|invoice*|order id|order no|\
    order number|sale id|sales id|ticket*|bill no|lineitem*|line type|payment type|payment method|tender*|\
    *номер чека|чек|numéro de reçu|número de recibo|id de transacción|belegnummer|bonnummer|kvitt*nummer";
/// Only reports of sales have these, and they may have no dates.
const SOLD_SIGNS: &str = "gross sales|net sales|total collected|sold|items sold|units sold|qty sold|quantity sold";
const PERSON_SIGNS: &str = "*email*|e-mail*|*phone*|mobile*|first name|last name|given name|surname|customer*|\
    loyalty*|points*|gift card number|gift card code|gift card no|card number|*balance|birth*|date of birth|\
    телефон*|фио|піб|почта|пошта|*карт*|баллы|бали|correo*|teléfono|téléphone|prénom|vorname|apellido*";
const GOODS_SIGNS: &str = "*sku|*price*|barcode*|upc|ean|gtin|handle|item*|product*|variation*|*cost|category|cents|\
    артикул|цена*|ціна*|штрихкод|наименование|найменування|товар*|precio*|prix*|*preis|prezzo*|preço*|producto*";
const PRICE_SIGNS: &str = "*price*|rrp|msrp|rate|cents|*цена*|*ціна*|precio*|prix*|*preis|prezzo*|preço*";
const COST_PRICES: &str = "cost price|purchase price|supply price|*закуп*";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum FileKind {
    Items,
    Stock,
    Customers,
    Sales,
    Pictures,
}

impl FileKind {
    pub(crate) const OF_TABLES: [FileKind; 4] =
        [FileKind::Items, FileKind::Stock, FileKind::Customers, FileKind::Sales];

    pub(crate) fn name(self) -> &'static str {
        match self {
            FileKind::Items => "items",
            FileKind::Stock => "stock",
            FileKind::Customers => "customers",
            FileKind::Sales => "sales",
            FileKind::Pictures => "pictures",
        }
    }
}

fn is_heading(text: &str) -> bool {
    SALES.headings().meaning(text).is_some()
        || STOCK.headings().meaning(text).is_some()
        || ["email", "phone", "firstname", "lastname", "balance"].contains(&heading_key(text).as_str())
}

/// Returns `None` if the headings do not tell. It blocks.
///
/// # Errors
/// The file is no table, or has nothing below its header.
pub(crate) fn kind_of(file: File) -> Result<Option<FileKind>, ValidationError> {
    let mut sheet = Sheet::read(file, &SheetOptions::default(), &is_heading)?;
    let mut first = Row::default();
    let has_rows = sheet.next_row(&mut first)?;
    require!(has_rows || !sheet.other_worksheets().is_empty(), "", "move-no-rows");
    // No list of goods or people begins with a date, whatever its headings seem to say.
    let begins_with_date = (0..2).map(|at| first.cell(at)).any(|text| text.contains(['-', '/']) && is_date(text));
    Ok(kind_of_header(sheet.header()).filter(|kind| *kind == FileKind::Sales || !begins_with_date))
}

fn kind_of_header(header: &[String]) -> Option<FileKind> {
    let keys = Vec::from_iter(header.iter().map(|name| heading_key(name)));
    let count = |signs: &str| keys.iter().filter(|key| matches_pattern(key, signs)).count();
    let sales_fields = Vec::from_iter(header.iter().filter_map(|name| SALES.headings().meaning(name)?.field));
    let stock_fields = Vec::from_iter(header.iter().filter_map(|name| STOCK.headings().meaning(name)?.field));
    let has_sums = ["total", "net", "gross"].iter().any(|field| sales_fields.contains(field));
    let has_date = sales_fields.contains(&"date");
    let has_price = count(PRICE_SIGNS) > count(COST_PRICES);
    let is_of_people = count(PERSON_SIGNS) > count(GOODS_SIGNS);

    let is_charged = has_sums || has_price || sales_fields.contains(&"quantity");
    let is_listing = stock_fields.contains(&"cost") || count("*stock*|*on hand*|*inventory*") > 0;
    if count(SOLD_SIGNS) > 0 && (has_date || !has_price)
        || has_date && is_charged && count(RECEIPT_SIGNS) > 0
        || has_date && has_sums && !is_listing && count(PERSON_SIGNS) < 3
    {
        return Some(FileKind::Sales);
    }
    if is_of_people {
        return Some(FileKind::Customers);
    }
    let names_goods = stock_fields.contains(&"name");
    if !has_price && stock_fields.contains(&"quantity") && (stock_fields.contains(&"place") || !names_goods) {
        return Some(FileKind::Stock);
    }
    (has_price || count(GOODS_SIGNS) > 0).then_some(FileKind::Items)
}
