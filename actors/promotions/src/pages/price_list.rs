//! Imports a price list into a draft price document. The form of a document reads pasted lists with the same code.

pub(super) mod lines;
pub(super) mod routes;
pub(super) mod rows;

use std::collections::{BTreeMap, BTreeSet};

use domain::money::Price;
use domain::prices::{ItemPrices, PriceDocument, PriceKind, PriceQuery, PriceRow, ROWS_MAX};
use domain::promotion::NAME_CHARS_MAX;
use domain::text::name_form;
use domain::validation_error;
use imports::{ChangedField, ChangedRow, FlowError, ImportKind, ImportQuestion, ImportReport, Importer, UploadedFile};
use web::http_error::HttpError;

use self::lines::{PRICE_LIST, PriceLine};
use self::rows::{DoubtfulPacks, ListedGoods, PriceNotation, PriceRowReader, PricedItem};
use crate::book::{BookEntry, BookError, PromotionBook, PublishState};
use crate::catalogue;

pub(crate) const FILE_BYTES_MAX: usize = 32 << 20;
/// Shorter words, such as units, do not show that two names mean the same.
const WORD_CHARS_MIN: usize = 3;

pub(crate) struct PriceListImporter<'a> {
    pub(crate) book: &'a PromotionBook,
    pub(crate) who: &'a str,
}

impl From<BookError> for FlowError {
    fn from(error: BookError) -> FlowError {
        match error {
            BookError::Invalid(invalid) => FlowError::Invalid(invalid),
            BookError::Unknown => FlowError::Refused(HttpError::no_such_page()),
            BookError::Database(error) => FlowError::Database(error),
        }
    }
}

/// Asks what the numbers of pieces mean, if any line has one for an item without a barcode to spare.
fn ask_about_packs(reader: &PriceRowReader<'_>, lines: &[PriceLine], report: &mut ImportReport) -> DoubtfulPacks {
    let doubtful = Vec::from_iter(lines.iter().filter(|line| reader.has_doubtful_pack(line)));
    let Some(first) = doubtful.first() else { return DoubtfulPacks::AsPieces };
    let args = [
        ("count", doubtful.len().to_string()),
        ("given", sheets::excerpt(&first.keys.join(", "))),
        ("pieces", sheets::excerpt(&first.pieces)),
    ];
    let question = ImportQuestion::new("packs", PRICE_LIST.phrase(|words| words.text("price-list-packs", &args)))
        .choice("piece", PRICE_LIST.text("price-list-as-pieces"))
        .choice("pack", PRICE_LIST.text("price-list-as-packs"));
    if report.ask(question).as_deref() == Some("pack") { DoubtfulPacks::AsPacks } else { DoubtfulPacks::AsPieces }
}

fn share_a_word(listed: &str, ours: &str) -> bool {
    let ours = name_form(ours);
    let listed = name_form(listed);
    let mut words = listed.split(|letter: char| !letter.is_alphanumeric());
    listed == ours || words.any(|word| word.chars().count() >= WORD_CHARS_MIN && ours.contains(word))
}

/// Returns the price that holds for the whole chain now. A new pack has none.
fn current_price(priced: &PricedItem, prices: Option<&ItemPrices>, query: PriceQuery<'_>) -> Option<Price> {
    let Some(pack) = &priced.row.pack else {
        let published = prices.and_then(|prices| prices.price(query, query.at.naive_local(), PriceKind::Retail));
        return Some(published.unwrap_or(priced.item.price));
    };
    let published = prices.and_then(|prices| prices.pack(std::slice::from_ref(&pack.barcode), query));
    published.map(|(_, price)| price).or_else(|| priced.item.pack_of(&pack.barcode)?.price).map(Price::from)
}

fn report_change(report: &mut ImportReport, line: &PriceLine, priced: &PricedItem, old: Option<Price>) {
    let PricedItem { item, row } = priced;
    if !line.name.is_empty() && !share_a_word(&line.name, &item.name) {
        report.warn("other-name", "", format_args!("{}: {} ≠ {}", item.code, line.name, item.name));
        report.flag(line.number);
    }
    if line.price.ends_with('%') {
        let example = format_args!("{}: {} {} → {}", item.name, item.price, line.price, row.price);
        if old.is_some_and(|old| old != item.price) {
            report.warn("percent-not-of-current", "", example);
            report.flag(line.number);
        } else {
            report.note("percent", "", example);
        }
    }
    if old == Some(row.price) && row.pack.is_none() {
        report.unchanged += 1;
        return;
    }
    if let Some(old) = old.filter(|old| !old.is_zero()) {
        let before = old.rounded().minor();
        let after = row.price.rounded().minor();
        if after >= before * 2 || after * 2 <= before {
            report.warn("price-jump", "", format_args!("{}: {old} → {}", item.name, row.price));
            report.flag(line.number);
        }
    }

    report.change(old.is_none(), || {
        let mut fields = vec![ChangedField::number("price", old, row.price)];
        let pack = row.pack.as_ref().map(|pack| format!("{} × {}", pack.barcode, pack.pieces));
        fields.extend(pack.map(|pack| ChangedField::text("pieces", "", pack)));
        let code = item.code.to_string();
        ChangedRow { line: line.number, code, name: item.name.clone(), is_new: old.is_none(), fields }
    });
}

/// A document is named after its file.
fn document_name(file_name: &str) -> String {
    let stem = file_name.rsplit_once('.').map_or(file_name, |(stem, _)| stem).trim();
    let name = if stem.is_empty() { PRICE_LIST.name } else { stem };
    name.chars().take(NAME_CHARS_MAX).collect::<String>().trim_end().to_owned()
}

impl Importer for PriceListImporter<'_> {
    type Plan = Vec<PriceRow>;

    fn kind(&self) -> &'static ImportKind {
        &PRICE_LIST
    }

    async fn check(&self, file: UploadedFile, report: &mut ImportReport) -> Result<Vec<PriceRow>, FlowError> {
        let db = &self.book.database.reader;
        let currency = self.book.directory().currency().map(|currency| currency.code.as_str());
        let file = file.converted(|bytes| Ok(lines::with_separator(bytes))).await?;
        let reading = file.read(report, move |table, report| {
            let decimals = table.sheet.decimals();
            Ok((lines::of_table(table, report, currency)?, decimals))
        });
        let (lines, decimals) = reading.await?;

        let goods = ListedGoods::look_up(db, &lines).await?;
        let mut reader = PriceRowReader {
            goods: &goods,
            notation: PriceNotation::Sheet(decimals),
            currency,
            ending: None,
            packs: DoubtfulPacks::AsPieces,
            priced: BTreeMap::new(),
        };
        reader.packs = ask_about_packs(&reader, &lines, report);
        let too_few_or_many = || FlowError::from(validation_error!("", "bad-rows", max = ROWS_MAX));
        let mut found = Vec::new();
        for line in &lines {
            report.rows += 1;
            match reader.read(line) {
                Ok(rows) => found.extend(rows.into_iter().map(|priced| (line, priced))),
                Err(invalid) => report.refuse(line.number, invalid),
            }
            if found.len() > ROWS_MAX {
                return Err(too_few_or_many());
            }
        }
        if found.is_empty() && report.checked_phase() == imports::FilePhase::Previewed {
            return Err(too_few_or_many());
        }

        let codes = BTreeSet::from_iter(found.iter().map(|(_, priced)| priced.row.item.0.as_str()));
        let prices = catalogue::prices(db, codes).await?;
        let query = PriceQuery { places: &[], at: self.book.now().and_utc().fixed_offset(), version: u64::MAX };
        for (line, priced) in &found {
            report_change(report, line, priced, current_price(priced, prices.get(&priced.row.item.0), query));
        }
        Ok(found.into_iter().map(|(_, priced)| priced.row).collect())
    }

    async fn apply(&self, rows: Vec<PriceRow>, report: &mut ImportReport) -> Result<Vec<u8>, FlowError> {
        let mut draft = PriceDocument { name: document_name(&report.name), rows, ..PriceDocument::default() };
        draft.id = self.book.put(self.who, draft.clone(), PublishState::Draft).await?;
        report.document = Some(draft.id.into());
        report.changed = draft.rows.len() as u64;
        Ok(serde_json::to_vec(&draft).map_err(HttpError::internal)?)
    }

    async fn undo(&self, record: &[u8], report: &mut ImportReport) -> Result<(), FlowError> {
        let imported: PriceDocument = serde_json::from_slice(record).map_err(HttpError::internal)?;
        let BookEntry { record: stored, state } = match self.book.get::<PriceDocument>(imported.id).await {
            Err(BookError::Unknown) => return Err(validation_error!("", "bad-undo-deleted").into()),
            other => other?,
        };
        if state != PublishState::Draft {
            return Err(validation_error!("", "bad-undo-published").into());
        }
        if stored != imported {
            return Err(validation_error!("", "bad-undo-edited").into());
        }
        self.book.put(self.who, stored, PublishState::Deleted).await?;
        report.document = None;
        Ok(())
    }
}
