//! Reads stock by store, costs, suppliers and the addresses of pictures, from a file of items or from one of its own.

mod columns;

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use domain::item::Item;
use domain::limits::{AMOUNT_MAX, QUANTITY_MAX};
use domain::money::{Money, Price};
use domain::quantity::Quantity;
use domain::rounding::line_amount;
use domain::validation::{ValidationError, check_amount};
use domain::{require, validation_error};
use imports::{
    FlowError, ImportKind, ImportQuestion, ImportReport, ImportTable, Importer, LISTED_MAX, Phrase, UploadedFile,
};
use program::items::{BuyingTerms, MovedCount, MovedStock, MovedTerms, StorePrices};
use rust_decimal::Decimal;
use sheets::{DecimalMark, Row, cell};

use self::columns::StockColumns;
pub(crate) use self::columns::price_shop;
use crate::catalogue::ItemLookup;
use crate::mover::Mover;
use crate::pictures::PictureSource;
use crate::places::{PlacesOfFile, StoreChoices};
use crate::tally::{ContentTally, FileAndOurs, MovedContent};

pub(crate) static STOCK: ImportKind =
    ImportKind::new("opening-stock", &crate::TEXTS, include_str!("stock-columns.txt"));

const COUNTS_MAX: usize = 2_000_000;
const SUPPLIER_CHARS_MAX: usize = 200;
/// A higher cost times the largest quantity would exceed the largest amount.
const COST_MAX: i64 = 99_999_999;
const LEAVE_OUT: &str = "-";

/// It is what the import of the same file's items has found.
#[derive(Clone, Default)]
pub(crate) struct ItemRows {
    pub(crate) codes: BTreeMap<u64, String>,
    /// These columns are fields of the items.
    pub(crate) used_columns: Vec<usize>,
    pub(crate) system: Option<&'static str>,
    pub(crate) has_minor_prices: bool,
}

#[derive(Clone)]
pub(crate) struct OpeningContext {
    pub(crate) items: Arc<ItemLookup>,
    pub(crate) stores: StoreChoices,
    /// It is `None` for a file that has only stock.
    pub(crate) item_rows: Option<Arc<ItemRows>>,
    /// Earlier files have given stores these prices of their own.
    pub(crate) earlier_prices: StorePrices,
    pub(crate) currency: Option<&'static str>,
}

impl OpeningContext {
    fn system(&self) -> Option<&'static str> {
        self.item_rows.as_ref()?.system
    }
}

pub(crate) struct OpeningList {
    pub(crate) stock: MovedStock,
    pub(crate) pictures: Vec<PictureSource>,
    pub(crate) prices: StorePrices,
    pub(crate) tally: ContentTally,
}

pub(crate) struct StockImporter<'a> {
    pub(crate) context: OpeningContext,
    /// It is `None` while files are only checked.
    pub(crate) mover: Option<&'a Mover<'a>>,
}

impl Importer for StockImporter<'_> {
    type Plan = OpeningList;

    fn kind(&self) -> &'static ImportKind {
        &STOCK
    }

    async fn check(&self, file: UploadedFile, report: &mut ImportReport) -> Result<OpeningList, FlowError> {
        let context = self.context.clone();
        file.read(report, move |table, report| read(table, &context, report)).await
    }

    async fn apply(&self, list: OpeningList, _: &mut ImportReport) -> Result<Vec<u8>, FlowError> {
        self.mover.ok_or_else(|| validation_error!("", "move-not-ready"))?.open_stock(list).await?;
        Ok(Vec::new())
    }

    /// The whole move is undone, and never one of its files.
    async fn undo(&self, _: &[u8], _: &mut ImportReport) -> Result<(), FlowError> {
        Err(validation_error!("", "import-no-undo").into())
    }
}

#[derive(Default)]
struct PlaceLevel {
    quantity: Option<Quantity>,
    least: Option<Quantity>,
}

struct StockReader<'a> {
    context: &'a OpeningContext,
    columns: StockColumns,
    decimals: DecimalMark,
    places: PlacesOfFile,
    /// The key is the shop's name in the file, and then the item's code.
    levels: BTreeMap<String, BTreeMap<String, PlaceLevel>>,
    /// Its keys are the same.
    prices: StorePrices,
    terms: BTreeMap<String, BuyingTerms>,
    pictures: BTreeMap<String, String>,
    /// Variants share the picture that their product has first.
    product_pictures: HashMap<String, String>,
    tally: ContentTally,
    value_in_file: Money,
}

fn read(
    table: ImportTable,
    context: &OpeningContext,
    report: &mut ImportReport,
) -> Result<OpeningList, ValidationError> {
    let columns = StockColumns::settle(&table, context, report)?;
    let mut sheet = table.sheet;
    let mut reader = StockReader {
        context,
        columns,
        decimals: sheet.decimals(),
        places: PlacesOfFile::default(),
        levels: BTreeMap::new(),
        prices: BTreeMap::new(),
        terms: BTreeMap::new(),
        pictures: BTreeMap::new(),
        product_pictures: HashMap::new(),
        tally: ContentTally::new(MovedContent::Stock, FileAndOurs::default()),
        value_in_file: Money::ZERO,
    };
    let mut row = Row::default();
    let has_open_columns = report.has_open_questions();
    while !has_open_columns && sheet.next_row(&mut row)? {
        if !row.is_total() {
            report.rows += 1;
            require!(reader.tally.count.in_file < COUNTS_MAX as u64, "", "move-many-rows", max = COUNTS_MAX);
            reader.take(&row, report)?;
        }
    }
    reader.finish(report)
}

impl<'a> StockReader<'a> {
    fn take(&mut self, row: &Row, report: &mut ImportReport) -> Result<(), ValidationError> {
        let line = row.number();
        let item = self.item_of(row, report);
        // The import of the items has refused such a row already.
        if let Err(invalid) = row.check_width()
            && self.context.item_rows.is_none()
        {
            report.refuse(line, invalid);
            return Ok(());
        }
        let cost = self.cost(row).unwrap_or_else(|invalid| {
            report.refuse(line, invalid.within("cost", ""));
            None
        });
        if let Some(item) = item {
            self.take_terms(row, item, cost);
            self.take_prices(row, item, report)?;
        }

        for column in self.columns.quantities.clone() {
            let place = self.columns.place_of(row, &column).to_owned();
            let Some(quantity) = self.quantity(row, column.at, item, report) else { continue };
            let value = cost.map_or(Money::ZERO, |cost| line_amount(cost, quantity));
            self.tally.count.in_file += u64::from(!quantity.is_zero());
            self.value_in_file += value;
            match item.ok_or("no-item").and_then(|item| obstacle(item, quantity).map_or(Ok(item), Err)) {
                Ok(item) => {
                    self.places.note(&place, line)?;
                    let level = self.levels.entry(place).or_default().entry(item.code.0.clone()).or_default();
                    self.tally.joined +=
                        u64::from(level.quantity.is_some_and(Quantity::is_positive) && quantity.is_positive());
                    level.quantity = Some((level.quantity.unwrap_or_default() + quantity).min(QUANTITY_MAX));
                }
                Err(_) if quantity.is_zero() => {}
                Err(reason) => {
                    self.tally.leave_out(reason, 1, value);
                    report.warn(
                        reason,
                        "",
                        format_args!("{line}: {} ({:.20})", self.columns.title(row), row.cell(column.at)),
                    );
                    report.flag(line);
                    // It replaces the quantity of an older file.
                    if let Some(item) = item.filter(|item| reason == "negative" && !item.service && !item.gift_card) {
                        self.places.note(&place, line)?;
                        let level = self.levels.entry(place).or_default().entry(item.code.0.clone()).or_default();
                        level.quantity.get_or_insert_default();
                    }
                }
            }
        }
        for column in self.columns.leasts.clone() {
            let least = self.quantity(row, column.at, item, report).filter(|least| least.is_positive());
            if let Some((item, least)) = item.zip(least.filter(|least| *least <= QUANTITY_MAX)) {
                let place = self.columns.place_of(row, &column).to_owned();
                self.places.note(&place, line)?;
                self.levels.entry(place).or_default().entry(item.code.0.clone()).or_default().least = Some(least);
            }
        }
        Ok(())
    }

    fn item_of(&self, row: &Row, report: &mut ImportReport) -> Option<&'a Item> {
        let items: &'a ItemLookup = &self.context.items;
        let text = |at: Option<usize>| at.map(|at| row.cell(at).trim_start_matches('\'')).filter(|it| !it.is_empty());
        let by_code = text(self.columns.code).and_then(|code| items.with_code(code));
        if let Some(rows) = &self.context.item_rows {
            // Some tills repeat an item's row for each shop.
            let of_other_shop = || by_code.filter(|_| self.columns.place.is_some());
            return rows.codes.get(&row.number()).and_then(|code| items.get(code)).or_else(of_other_shop);
        }

        let by_barcode = text(self.columns.barcode).and_then(|it| items.with_barcode(it).or_else(|| items.get(it)));
        let by_handle = self.columns.with_options(row, self.columns.handle).and_then(|code| items.with_code(&code));
        let by_name = self.columns.with_options(row, self.columns.name).and_then(|name| items.with_name(&name));
        // Variants may share a code, which then finds the first of them.
        let is_sibling =
            |item: &&Item| by_code.is_none_or(|it| it.variant_of.is_some() && it.variant_of == item.variant_of);
        if let Some(item) = by_handle.or(by_name).filter(is_sibling).filter(|_| by_barcode.is_none()) {
            return Some(item);
        }
        let mut found = Vec::from_iter([by_code, by_barcode, by_name].into_iter().flatten());
        found.sort_by_key(|item| &item.code);
        found.dedup_by_key(|item| &item.code);
        if found.len() < 2 {
            return found.pop();
        }

        let title = self.columns.title(row);
        let text = STOCK.phrase(|words| words.text("import-ask-which-item", &[("row", title.clone())]));
        let mut question = ImportQuestion::new(format!("line:{}", row.number()), text);
        for item in &found {
            question = question
                .choice(format!("item {}", item.code), Phrase::verbatim(&format!("{} {}", item.code, item.name)));
        }
        question = question.choice(LEAVE_OUT, STOCK.text("import-leave-out")).about_line(row.number(), Vec::new());
        if report.questions.len() >= LISTED_MAX {
            report.refuse(row.number(), validation_error!("", "move-rival-items"));
            return None;
        }
        items.get(report.ask(question)?.strip_prefix("item ")?)
    }

    fn cost(&self, row: &Row) -> Result<Option<Price>, ValidationError> {
        let Some(text) = self.columns.cost.map(|at| row.cell(at)).filter(|text| text.contains(char::is_numeric)) else {
            return Ok(None);
        };
        cell::require_currency(text, self.context.currency)?;
        let mut cost = cell::figure(text, self.decimals)?;
        if self.context.item_rows.as_ref().is_some_and(|rows| rows.has_minor_prices) && cost.scale() == 0 {
            cost /= Decimal::ONE_HUNDRED;
        }
        let is_in_range = (Decimal::ZERO..=Decimal::from(COST_MAX)).contains(&cost);
        require!(is_in_range, "", "bad-amount", given = sheets::excerpt(text));
        Ok(Price::from_decimal_exact(cost.round_dp(3)).filter(|cost| !cost.is_zero()))
    }

    /// Words such as "not stocked" are no quantity.
    fn quantity(&self, row: &Row, at: usize, item: Option<&Item>, report: &mut ImportReport) -> Option<Quantity> {
        let text = Some(row.cell(at)).filter(|text| text.contains(char::is_numeric))?;
        let as_figure =
            cell::figure(text, self.decimals).ok().and_then(|figure| Quantity::from_decimal_exact(figure.round_dp(3)));
        let with_unit = || cell::quantity(text, self.decimals)?.in_unit(item.map(|item| item.unit).unwrap_or_default());
        let quantity = as_figure.map_or_else(with_unit, Ok);
        // Some tills write a huge number for stock that is not counted.
        let limit = QUANTITY_MAX + Quantity::ONE;
        let quantity = quantity.map(|quantity| quantity.clamp(-limit, limit));
        quantity.map_err(|invalid| report.refuse(row.number(), invalid.within("quantity", ""))).ok()
    }

    fn take_prices(&mut self, row: &Row, item: &Item, report: &mut ImportReport) -> Result<(), ValidationError> {
        let had_own_price = self.context.earlier_prices.values().any(|prices| prices.contains_key(&item.code.0));
        for column in &self.columns.prices {
            let text = row.cell(column.at);
            if !text.contains(char::is_numeric) {
                if had_own_price {
                    self.places.note(&column.shop, row.number())?;
                    self.prices.entry(column.shop.clone()).or_default().insert(item.code.0.clone(), item.price);
                }
                continue;
            }
            let price =
                cell::require_currency(text, self.context.currency).and_then(|()| cell::money(text, self.decimals));
            match price.and_then(|price| check_amount("", price, AMOUNT_MAX).map(|()| price)) {
                Ok(price) => {
                    self.places.note(&column.shop, row.number())?;
                    self.prices.entry(column.shop.clone()).or_default().insert(item.code.0.clone(), price.into());
                }
                Err(invalid) => report.refuse(row.number(), invalid.within("shop_price", "")),
            }
        }
        Ok(())
    }

    fn take_terms(&mut self, row: &Row, item: &Item, cost: Option<Price>) {
        let text = |at: Option<usize>| at.and_then(|at| cell::text(row.cell(at)).ok()).filter(|text| !text.is_empty());
        let supplier = text(self.columns.supplier).filter(|name| name.contains(char::is_alphanumeric));
        let supplier =
            supplier.map(|name| name.replace(char::is_control, "").chars().take(SUPPLIER_CHARS_MAX).collect());
        if cost.is_some() || supplier.is_some() {
            let terms = self.terms.entry(item.code.0.clone()).or_default();
            terms.cost = terms.cost.or(cost);
            terms.supplier = terms.supplier.take().or(supplier);
        }

        // A cell may list several pictures.
        let first = |at| text(at).and_then(|list| Some(list.split([';', '|']).next()?.split(", ").next()?.to_owned()));
        let mut shared = first(self.columns.picture);
        if let Some(product) =
            item.variant_of.as_ref().filter(|_| self.columns.own_picture.is_some() || shared.is_none())
        {
            shared = self.product_pictures.get(product).cloned().or(shared);
        }
        if let Some((product, address)) = item.variant_of.clone().zip(shared.clone()) {
            self.product_pictures.entry(product).or_insert(address);
        }
        self.pictures.extend(first(self.columns.own_picture).or(shared).map(|address| (item.code.0.clone(), address)));
    }

    fn finish(mut self, report: &mut ImportReport) -> Result<OpeningList, ValidationError> {
        let stores = self.context.stores.assign(&self.places, report)?;
        let mut by_store = BTreeMap::<(&String, String), PlaceLevel>::new();
        let value_of = |item: &String, quantity| {
            self.terms.get(item).and_then(|terms| terms.cost).map_or(Money::ZERO, |cost| line_amount(cost, quantity))
        };
        for (place, levels) in self.levels {
            for (item, PlaceLevel { quantity, least }) in levels {
                let stocked = quantity.filter(|quantity| quantity.is_positive());
                let Some(store) = stores.get(&place) else {
                    self.tally.leave_out(
                        "shop",
                        u64::from(stocked.is_some()),
                        value_of(&item, stocked.unwrap_or_default()),
                    );
                    continue;
                };
                self.tally.count.ours += u64::from(stocked.is_some());
                let level = by_store.entry((store, item)).or_default();
                level.quantity = quantity
                    .map(|more| (more + level.quantity.unwrap_or_default()).min(QUANTITY_MAX))
                    .or(level.quantity);
                level.least = level.least.max(least);
            }
        }

        let mut stock = MovedStock::default();
        let mut value = Money::ZERO;
        for ((store, item), PlaceLevel { quantity, least }) in by_store {
            let terms = BuyingTerms { least, ..BuyingTerms::default() };
            stock.terms.extend(least.map(|_| MovedTerms { store: store.clone(), item: item.clone(), terms }));
            let Some(quantity) = quantity else { continue };
            value += value_of(&item, quantity);
            let cost = self.terms.get(&item).and_then(|terms| terms.cost);
            if cost.is_none() && quantity.is_positive() {
                report.note("no-cost", "", &item);
            }
            stock.counts.push(MovedCount { store: store.clone(), item, quantity, cost });
        }
        self.tally.terms = self.terms.len() as u64;
        stock.terms.extend(self.terms.into_iter().map(|(item, terms)| MovedTerms {
            store: String::new(),
            item,
            terms,
        }));

        let counted = stock.counts.iter().map(|count| count.store.as_str()).collect();
        stock.recounted = self.context.stores.ask_about_sales(&counted, report);
        let prices = StorePrices::from_iter(
            self.prices.into_iter().filter_map(|(shop, all)| Some((stores.get(&shop)?.clone(), all))),
        );
        let is_own =
            |(code, price): &(&String, &Price)| self.context.items.get(code).is_some_and(|it| it.price != **price);
        self.tally.changed = prices.values().flatten().filter(is_own).count() as u64;

        report.new = self.tally.count.ours;
        report.updated = self.tally.terms;
        self.tally.quantity = Some(stock.counts.iter().map(|count| count.quantity).sum());
        self.tally.value = self.columns.cost.map(|_| FileAndOurs { in_file: self.value_in_file, ours: value });
        let pictures = self.pictures.into_iter().map(|(item, address)| PictureSource { item, address }).collect();
        Ok(OpeningList { stock, pictures, prices, tally: self.tally.with_troubles_of(report) })
    }
}

/// Returns why a count cannot take this quantity of the item.
fn obstacle(item: &Item, quantity: Quantity) -> Option<&'static str> {
    if quantity < Quantity::ZERO {
        Some("negative")
    } else if quantity > QUANTITY_MAX || item.service || item.gift_card {
        Some("not-counted")
    } else {
        (item.unit.is_piece() && !quantity.is_whole()).then_some("fraction")
    }
}
