//! Finds the item of each row, and asks about the rows that are in doubt.

use std::collections::{BTreeMap, BTreeSet};

use db::Executor;
use domain::item::{CODE_CHARS_MAX, Item};
use domain::quantity::Quantity;
use domain::stock::document::{StockDocument, StockDocumentKind};
use domain::text::{is_same_name, name_form};
use domain::validation::ValidationError;
use domain::validation_error;
use imports::{FileOptions, ImportQuestion, ImportReport, LISTED_MAX, QuestionInput};
use messages::v1::settings::TaxRules;
use rust_decimal::Decimal;
use sea_orm::DbErr;
use web::forms::picker::ITEM_OPTIONS;

use super::articles::{self, KnownArticle};
use super::footer::FooterKind;
use super::new_items::NewItemForm;
use super::parsing::PaperRow;
use crate::catalogue::{self, ItemFinder, ItemMatch};

/// Words of two names are taken for the same if they begin with this many equal letters.
const STEM_LETTERS: usize = 3;
const CLOTHES_SIZES: [&str; 8] = ["XXS", "XS", "S", "M", "L", "XL", "XXL", "XXXL"];
/// The items of this many rows are looked up together.
const BATCH_ROWS: usize = 2_000;

// These are the answers about a row.
const MATCH: &str = "match";
const CREATE: &str = "create";
const LATER: &str = "later";
const SKIP: &str = "skip";

pub(super) struct MatchedRow {
    pub(super) row: PaperRow,
    /// It is `None` until somebody says which item the row means.
    pub(super) item: Option<Box<Item>>,
    /// The row's barcode is that of a pack with this many pieces.
    pub(super) pack: Quantity,
    pub(super) buying_unit: Option<Quantity>,
    /// The row counts in the total, and does not go into stock.
    pub(super) is_left_out: bool,
    /// The catalogue gets the item when the file is applied.
    pub(super) is_new_item: bool,
    /// The row's article is the code of an item of ours that may be another one.
    is_doubtful: bool,
    /// The row's own code leads to this item, and its barcode to `item`.
    rival: Option<String>,
}

impl MatchedRow {
    /// A row without an item gets its article for a code, which the draft shows as not in the catalogue.
    pub(super) fn code(&self) -> String {
        let Some(item) = &self.item else {
            let mark = if self.is_doubtful { " (?)" } else { "" };
            let start: String = self.row.article().chars().take(CODE_CHARS_MAX - mark.len()).collect();
            return start.trim_end().to_owned() + mark;
        };
        item.code.0.clone()
    }
}

struct FoundItem {
    found: ItemMatch,
    /// Only a code led to it, and the supplier's codes need not be ours.
    is_by_code: bool,
    /// The barcode has led to it, and this other item has the row's code.
    rival: Option<String>,
}

/// The barcode comes first, then what this supplier's article meant before, then our own code, and the name.
fn candidates<'a>(row: &'a PaperRow, known: Option<&'a KnownArticle>) -> impl Iterator<Item = &'a str> {
    let sure = [Some(&row.barcode), known.map(|known| &known.item)].into_iter().flatten();
    sure.chain(&row.codes).chain([&row.name]).map(String::as_str).filter(|text| !text.is_empty())
}

async fn find_item(
    finder: &ItemFinder<'_>,
    row: &PaperRow,
    known: Option<&KnownArticle>,
) -> Result<Option<FoundItem>, DbErr> {
    for text in candidates(row, known) {
        if let Some(found) = finder.find(text).await? {
            let is_by_code =
                found.item == text && known.is_none() && row.codes.contains(&found.item) && text != row.barcode;
            let mut rival = None;
            for code in row.codes.iter().filter(|code| text == row.barcode && !code.is_empty()) {
                match finder.find(code).await? {
                    Some(other) if other.item == found.item => {
                        rival = None;
                        break;
                    }
                    other => rival = rival.or(other.map(|other| other.item)),
                }
            }
            return Ok(Some(FoundItem { found, is_by_code, rival }));
        }
    }
    Ok(None)
}

/// Names in different alphabets cannot be compared, and neither can a name that only repeats the code.
fn names_differ(theirs: &str, item: &Item) -> bool {
    let stems = |name: &str| -> BTreeSet<String> {
        let form = name_form(name);
        let words = form.split(|sign: char| !sign.is_alphabetic()).filter(|it| it.chars().count() >= STEM_LETTERS);
        words.map(|word| word.chars().take(STEM_LETTERS).collect()).collect()
    };
    let their_stems = stems(theirs);
    let our_stems = stems(&item.name);
    let share_alphabet = their_stems.iter().any(|a| our_stems.iter().any(|b| a.is_ascii() == b.is_ascii()));
    share_alphabet && their_stems.is_disjoint(&our_stems) && item.name != item.code.0
}

/// Returns the numbers and the sizes of clothes in a name.
fn sizes_in(name: &str) -> BTreeSet<String> {
    let numbers = name.split(|sign: char| !sign.is_ascii_digit()).filter(|digits| !digits.is_empty());
    let words = name.split([' ', ',', '/', '(', ')']).filter(|word| CLOTHES_SIZES.contains(word));
    numbers.chain(words).map(str::to_owned).collect()
}

/// Tells whether anything in a row speaks against the item that only its code has led to.
fn is_other_item(row: &PaperRow, item: &Item) -> bool {
    // Had the row's barcode been the item's, it would have found the item.
    let has_other_barcode = !row.barcode.is_empty() && !item.barcodes.is_empty();
    let their_sizes = sizes_in(&row.name);
    let our_sizes = sizes_in(&item.name);
    let has_other_size = !their_sizes.is_empty() && !our_sizes.is_empty() && their_sizes.is_disjoint(&our_sizes);
    has_other_barcode || has_other_size && item.name != item.code.0 || names_differ(&row.name, item)
}

/// Finds the items of the rows of one file.
pub(super) struct RowMatcher<'a> {
    pub(super) db: &'a dyn Executor,
    pub(super) finder: ItemFinder<'a>,
    pub(super) document: &'a StockDocument,
    /// New items get their taxes from these. It is `None` if this import cannot add items.
    pub(super) rules_of_new_items: Option<&'a TaxRules>,
}

impl RowMatcher<'_> {
    pub(super) async fn match_rows(
        &mut self,
        rows: Vec<PaperRow>,
        report: &mut ImportReport,
    ) -> Result<Vec<MatchedRow>, DbErr> {
        let mut matched = Vec::with_capacity(rows.len());
        let mut rows = rows.into_iter().peekable();
        while rows.peek().is_some() {
            let batch = Vec::from_iter(rows.by_ref().take(BATCH_ROWS));
            matched.extend(self.match_batch(batch, &report.options).await?);
        }

        let for_unknown = self.ask_about_unknown(&matched, report);
        for line in &mut matched {
            self.decide(line, for_unknown, report);
        }
        require_agreeing_new_items(&matched, report);
        Ok(matched)
    }

    async fn match_batch(&mut self, rows: Vec<PaperRow>, options: &FileOptions) -> Result<Vec<MatchedRow>, DbErr> {
        let is_from_supplier = self.document.kind.has_supplier();
        let names = Vec::from_iter(rows.iter().filter(|_| is_from_supplier).map(PaperRow::article));
        let known = articles::known(self.db, &self.document.party, &names).await?;
        let texts = Vec::from_iter(rows.iter().flat_map(|row| candidates(row, known.get(row.article()))));
        self.finder.preload(&texts).await?;

        let mut all_found = Vec::with_capacity(rows.len());
        for row in &rows {
            let typed = options.answer_to(&format!("item:{}", row.number)).filter(|text| !text.is_empty());
            all_found.push(match typed {
                Some(text) => {
                    self.finder.find_typed(text).await?.map(|found| FoundItem { found, is_by_code: false, rival: None })
                }
                None => find_item(&self.finder, row, known.get(row.article())).await?,
            });
        }
        let codes = all_found.iter().flatten().flat_map(|it| [Some(it.found.item.as_str()), it.rival.as_deref()]);
        let codes = codes.flatten().collect();
        let items = catalogue::items(self.db, codes).await?;

        let mut matched = Vec::with_capacity(rows.len());
        for (row, found) in rows.into_iter().zip(all_found) {
            let item = found.as_ref().and_then(|it| items.get(&it.found.item)).cloned().map(Box::new);
            // A supplier's own code may be ours for something else, so there only the name makes it a rival.
            let rival = found.as_ref().and_then(|it| items.get(it.rival.as_ref()?));
            let rival = rival.filter(|rival| !is_from_supplier || is_same_name(&rival.name, &row.name));
            let is_doubtful = rival.is_some()
                || is_from_supplier
                    && found.as_ref().is_some_and(|it| it.is_by_code)
                    && item.as_ref().is_some_and(|item| is_other_item(&row, item));
            let known =
                known.get(row.article()).filter(|known| item.as_ref().is_some_and(|it| it.code.0 == known.item));
            matched.push(MatchedRow {
                pack: found.map_or(Quantity::ONE, |it| it.found.each),
                buying_unit: known.and_then(|known| known.buying_unit).map(Quantity::from_thousandths),
                is_left_out: false,
                is_new_item: false,
                is_doubtful,
                rival: rival.map(|rival| format!("{} {}", rival.code, rival.name)),
                item,
                row,
            });
        }
        Ok(matched)
    }

    /// A list of another program may have rows that never became items. Returns the answer for all such rows.
    fn ask_about_unknown(&self, rows: &[MatchedRow], report: &mut ImportReport) -> &'static str {
        if self.document.kind != StockDocumentKind::Count || rows.iter().all(|row| row.item.is_some()) {
            return LATER;
        }
        let question = ImportQuestion::new("unknown", report.kind.text("import-ask-unknown"))
            .choice(LATER, report.kind.text("import-later"))
            .choice(SKIP, report.kind.text("import-skip-lines"))
            .assuming(Some(LATER));
        if report.ask(question).as_deref() == Some(SKIP) { SKIP } else { LATER }
    }

    /// Asks what to do with a row whose item is unknown, doubtful, or typed by a person.
    fn decide(&self, line: &mut MatchedRow, for_unknown: &'static str, report: &mut ImportReport) {
        let row = &line.row;
        let typed = report.options.answer_to(&format!("item:{}", row.number)).unwrap_or_default().to_owned();
        if line.item.is_some() && !line.is_doubtful && typed.is_empty() || row.quantity < Decimal::ZERO {
            return;
        }

        let form = self.rules_of_new_items.map(|_| NewItemForm::of(row, &report.options));
        let is_charge = self.document.kind.has_supplier() && FooterKind::of(&row.name) == Some(FooterKind::Charge);
        let assumed = match &line.item {
            Some(_) if line.is_doubtful => None,
            Some(_) => Some(MATCH),
            None if !typed.is_empty() => None,
            None if form.as_ref().is_some_and(NewItemForm::has_price) => Some(CREATE),
            None if is_charge => Some(SKIP),
            None => Some(for_unknown),
        };
        // Beyond those that fit on the page, a doubtful row waits on the draft like an unknown one.
        let answer = if report.questions.len() < LISTED_MAX {
            let question = question_about(line, typed, form.as_ref(), report);
            report.ask(question.assuming(assumed))
        } else {
            Some(assumed.unwrap_or(LATER).to_owned())
        };

        match (answer.as_deref(), form.zip(self.rules_of_new_items)) {
            (Some(SKIP), _) => line.is_left_out = true,
            (Some(LATER), _) => line.is_doubtful = line.item.take().is_some(),
            (Some(CREATE), Some((form, rules))) => match form.item(row, line.code(), rules) {
                Ok(item) => {
                    line.item = Some(Box::new(item));
                    line.is_new_item = true;
                }
                Err(invalid) => reopen(row.number, &invalid, report),
            },
            _ => {}
        }
    }
}

/// Several rows may add the same item, if they say the same about it.
fn require_agreeing_new_items(rows: &[MatchedRow], report: &mut ImportReport) {
    let mut first_by_code = BTreeMap::new();
    for line in rows.iter().filter(|line| line.is_new_item) {
        let first = first_by_code.entry(line.code()).or_insert(line);
        if first.item != line.item {
            reopen(line.row.number, &validation_error!("", "bad-new-item-twice", line = first.row.number), report);
        }
    }
}

fn question_about(
    line: &MatchedRow,
    typed: String,
    form: Option<&NewItemForm>,
    report: &ImportReport,
) -> ImportQuestion {
    let kind = report.kind;
    let row = &line.row;
    let key = match &line.rival {
        Some(_) => "import-ask-rivals",
        None if line.is_doubtful => "import-ask-same",
        None => "import-ask-item",
    };
    let ours = line.item.as_ref().map(|item| item.name.clone()).unwrap_or_default();
    let rival = line.rival.clone().unwrap_or_default();
    let args = [("row", row.title()), ("code", sheets::excerpt(row.article())), ("ours", ours), ("rival", rival)];
    let mut question = ImportQuestion::new(format!("line:{}", row.number), kind.phrase(|it| it.text(key, &args)));
    if line.item.is_some() {
        question = question.choice(MATCH, kind.phrase(|words| words.text("import-is-item", &args)));
    } else if form.is_some() {
        question = question.choice(CREATE, kind.text("import-create-item"));
    }

    let mut inputs = vec![QuestionInput {
        key: format!("item:{}", row.number),
        label: kind.text("import-our-item"),
        value: typed,
        offers_from: ITEM_OPTIONS,
    }];
    inputs.extend(form.into_iter().flat_map(|form| form.inputs(report)));
    let question = question.choice(LATER, kind.text("import-later")).choice(SKIP, kind.text("import-skip-line"));
    question.about_line(row.number, inputs)
}

/// The answer about a row cannot be carried out, so the question stays open and says why.
fn reopen(line: u64, invalid: &ValidationError, report: &mut ImportReport) {
    let reason = report.kind.phrase(|words| words.explain(invalid));
    if let Some(question) = report.question_about_line(line) {
        question.answer = None;
        question.remark = Some(reason);
    }
}
