//! Decides which columns have stock, and of which shop.

use std::collections::BTreeSet;

use domain::barcode::looks_like_gtin;
use domain::validation::ValidationError;
use imports::{HeadingMeaning, ImportQuestion, ImportReport, ImportTable, Phrase};
use sheets::{Row, cell};

use super::{OpeningContext, STOCK};

/// In these headings the name of a shop follows.
const SHOP_HEADINGS: [&str; 8] = [
    "current quantity ",
    "new quantity ",
    "stock alert count ",
    "inventory_",
    "reorder_point_",
    "in stock ",
    "low stock ",
    "qty ",
];
const PRICE_WORDS: &str = "price|precio|prix|preis|preço|prezzo|цена|ціна|ราคา";
/// A field that finds the item may be read from a column that the items use too.
const ITEM_KEYS: [&str; 5] = ["code", "barcode", "handle", "name", "option"];

#[derive(Clone)]
pub(super) struct ShopColumn {
    pub(super) at: usize,
    /// It is empty if the heading names none.
    pub(super) shop: String,
}

pub(super) struct StockColumns {
    pub(super) code: Option<usize>,
    pub(super) barcode: Option<usize>,
    pub(super) handle: Option<usize>,
    pub(super) name: Option<usize>,
    options: Vec<usize>,
    pub(super) place: Option<usize>,
    pub(super) quantities: Vec<ShopColumn>,
    pub(super) leasts: Vec<ShopColumn>,
    pub(super) prices: Vec<ShopColumn>,
    pub(super) cost: Option<usize>,
    pub(super) supplier: Option<usize>,
    pub(super) picture: Option<usize>,
    pub(super) own_picture: Option<usize>,
}

fn shop_in(heading: &str) -> Option<String> {
    let in_brackets = heading.split_once('[').and_then(|(_, rest)| rest.strip_suffix(']'));
    let after = |start: &&str| heading.get(..start.len())?.eq_ignore_ascii_case(start).then(|| &heading[start.len()..]);
    let shop = in_brackets.or_else(|| SHOP_HEADINGS.iter().find_map(after))?.replace('_', " ");
    Some(shop).filter(|shop| !["on hand", "in stock", "quantity", "level"].contains(&shop.to_lowercase().as_str()))
}

/// Returns the shop whose own prices stand under this heading: "Price Main St" of Square, "Price [Main St]" of Loyverse.
pub(crate) fn price_shop(system: Option<&str>, heading: &str) -> Option<String> {
    match system? {
        "Square" => heading.strip_prefix("Price ").map(str::to_owned),
        "Loyverse" => {
            let (word, _) = heading.split_once('[')?;
            shop_in(heading).filter(|_| imports::matches_pattern(&imports::heading_key(word), PRICE_WORDS))
        }
        _ => None,
    }
}

/// Columns of stock that have no numbers give way to those with a weaker heading, such as Square's "New Quantity".
fn meanings(table: &ImportTable, context: &OpeningContext) -> Vec<Option<HeadingMeaning>> {
    let header = table.sheet.full_header();
    let mut meanings = Vec::from_iter(header.iter().map(|name| STOCK.headings().meaning(name)));
    let is_used = |at: usize| context.item_rows.as_ref().is_some_and(|rows| rows.used_columns.contains(&at));
    for (at, meaning) in meanings.iter_mut().enumerate() {
        let is_key = meaning.and_then(|it| it.field).is_some_and(|field| ITEM_KEYS.contains(&field));
        // WooCommerce's "In stock?" is yes or no.
        if is_used(at) && !is_key || header[at].ends_with('?') {
            *meaning = Some(HeadingMeaning { field: None, weakness: 0, place: 0 });
        } else if price_shop(context.system(), &header[at]).is_some() {
            *meaning = Some(HeadingMeaning { field: Some("shop_price"), weakness: 0, place: 0 });
        } else if let Some(meaning) = meaning.as_mut().filter(|_| is_key && context.item_rows.is_some()) {
            // The items' own import has found the item of each row, so rivals among these are no question.
            meaning.weakness = if meaning.field == Some("option") { 0 } else { at };
        }
    }

    let has_numbers = |at: usize| table.first_rows.iter().any(|row| cell::is_number(row.cell(at)));
    let quantity_rank = |at: usize| meanings[at].filter(|it| it.field == Some("quantity")).map(|it| it.weakness);
    let filled_ranks = Vec::from_iter((0..header.len()).filter(|at| has_numbers(*at)).filter_map(quantity_rank));
    for meaning in meanings.iter_mut().flatten().filter(|meaning| meaning.field == Some("quantity")) {
        meaning.weakness += if filled_ranks.contains(&meaning.weakness) { 0 } else { 10 };
    }
    meanings
}

fn propose(context: &OpeningContext, report: &mut ImportReport) -> Result<(), ValidationError> {
    let numbers = report.unknown_columns(|text| cell::is_number(text) && !looks_like_gtin(text));
    let has_fractions = |at: &usize| report.first_values(*at).iter().any(|text| text.contains(['.', ',']));
    let (fractions, wholes): (Vec<usize>, Vec<usize>) = numbers.iter().partition(|at| has_fractions(at));
    let Some(rows) = &context.item_rows else {
        if !ITEM_KEYS.iter().any(|field| report.has_or_asks(field)) {
            report.require_column("code", &report.unknown_columns(|_| true))?;
        }
        return report.require_column("quantity", &[wholes, fractions].concat());
    };
    let addresses = report.unknown_columns(|text| text.starts_with("http"));
    for (field, columns) in [("quantity", wholes), ("cost", fractions), ("picture", addresses)] {
        if rows.system.is_none() && !columns.is_empty() {
            report.ask_about_missing(field, &columns);
        }
    }
    Ok(())
}

/// Two quantities of one shop must not be added up, since one may be a threshold.
fn one_for_each_shop(columns: Vec<ShopColumn>, report: &mut ImportReport) -> Vec<ShopColumn> {
    let mut kept = columns.clone();
    for shop in BTreeSet::from_iter(columns.iter().map(|column| &column.shop)) {
        let rivals = Vec::from_iter(columns.iter().filter(|column| column.shop == *shop).map(|column| column.at));
        if rivals.len() < 2 {
            continue;
        }
        let text = STOCK.phrase(|words| words.text("import-which-column", &[("field", words.label("quantity"))]));
        let mut question = ImportQuestion::new(format!("quantity:{}", rivals[0] + 1), text);
        for at in rivals {
            question = question.choice(format!("#{}", at + 1), Phrase::verbatim(&report.columns.all[at].name));
        }
        let answer = report.ask(question);
        kept.retain(|column| column.shop != *shop || answer == Some(format!("#{}", column.at + 1)));
    }
    kept
}

impl StockColumns {
    pub(super) fn settle(
        table: &ImportTable,
        context: &OpeningContext,
        report: &mut ImportReport,
    ) -> Result<StockColumns, ValidationError> {
        report.forget_recognised_columns();
        report.assign_meanings(&meanings(table, context), &table.first_rows);
        report.notes.retain(|note| note.kind != "rival-columns" || context.item_rows.is_none());
        propose(context, report)?;

        let columns = &report.columns;
        let of_shops = |field: &str| {
            let all = columns.all_of(field);
            let shop = |at: usize| {
                let heading = &columns.all[at].name;
                shop_in(heading).unwrap_or_else(|| if all.len() > 1 { heading.clone() } else { String::new() })
            };
            Vec::from_iter(all.iter().map(|at| ShopColumn { at: *at, shop: shop(*at) }))
        };
        let rivals = of_shops("quantity");
        let mut leasts = of_shops("least");
        let mut prices = of_shops("shop_price");
        for column in &mut prices {
            let heading = &columns.all[column.at].name;
            column.shop = price_shop(context.system(), heading).unwrap_or_else(|| heading.clone());
        }
        let quantities = one_for_each_shop(rivals, report);
        let columns = &report.columns;
        if let ([quantity], [least]) = (&quantities[..], &mut leasts[..]) {
            least.shop.clone_from(&quantity.shop);
        }
        Ok(StockColumns {
            code: columns.of("code"),
            barcode: columns.of("barcode"),
            handle: columns.of("handle"),
            name: columns.of("name"),
            options: columns.all_of("option"),
            place: columns.of("place").filter(|_| quantities.len() == 1),
            quantities,
            leasts,
            prices,
            cost: columns.of("cost"),
            supplier: columns.of("supplier"),
            picture: columns.of("picture"),
            own_picture: columns.of("own_picture"),
        })
    }

    pub(super) fn place_of<'r>(&self, row: &'r Row, column: &'r ShopColumn) -> &'r str {
        self.place.map_or(&column.shop, |at| row.cell(at))
    }

    /// Returns the cell with the options of the row's variant behind it, unless it is empty.
    pub(super) fn with_options(&self, row: &Row, column: Option<usize>) -> Option<String> {
        let text = column.map(|at| row.cell(at)).filter(|text| !text.is_empty())?;
        let options = self.options.iter().map(|at| row.cell(*at)).filter(|option| crate::sales::is_variant(option));
        Some(Vec::from_iter([text].into_iter().chain(options)).join(" "))
    }

    pub(super) fn title(&self, row: &Row) -> String {
        let name = self.with_options(row, self.name).or_else(|| self.with_options(row, self.handle));
        let keys = [self.code, self.barcode].into_iter().flatten().map(|at| row.cell(at));
        let mut parts = Vec::from_iter(keys.chain(name.as_deref()).filter(|text| !text.is_empty()));
        if parts.is_empty() {
            parts.extend(row.cells().filter(|text| !text.is_empty()).take(2));
        }
        sheets::excerpt(&parts.join(" "))
    }
}
