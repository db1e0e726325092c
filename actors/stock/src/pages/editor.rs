//! Shows the form of a draft, and reads it back into the draft.

use askama::Template;
use chrono::{DateTime, FixedOffset};
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind, WriteOffReason};
use domain::validation::{ValidationError, check_count};
use domain::validation_error;
use domain::word::word_of;
use serde::Deserialize;
use serde_json::{Value, json};
use sheets::cell;
use strum::VariantArray;
use web::address::with_query;
use web::forms::lenient::filled_rows;
use web::forms::{Field, FieldKind, Form, button, choice};
use web::page_layout::{ROWS_SHOWN, Section};
use web::places::store_choices;

use super::context::{StockContext, parse_optional};
use super::listing::from_word;
use super::{LINES_FILE, label, suppliers};
use crate::catalogue::{self, ItemFinder, ItemMatch, NamesByCode, unit_of};
use crate::rules::document::check_line;
use crate::{StockError, rows, scans, setup};

const COLUMNS: [&str; 7] = ["item", "quantity", "expected", "damaged", "price", "vat_rate", "expires"];
/// An older date is more often a slip than a late invoice, and it revalues everything since.
const QUESTIONED_FROM_DAYS: i64 = 60;

/// The buttons of a posted document send only the action.
#[derive(Deserialize)]
pub(super) struct StockDraftForm {
    #[serde(rename = "do")]
    pub(super) action: DocumentAction,
    version: String,
    supplier: String,
    to_store: String,
    to_place: String,
    reference: String,
    reason: String,
    due: String,
    at: String,
    place: String,
    note: String,
    is_full: bool,
    asks_date: bool,
    is_date_right: bool,
    #[serde(deserialize_with = "filled_rows")]
    lines: Vec<LineRow>,
}

impl StockDraftForm {
    pub(super) fn version(&self) -> Result<u32, ValidationError> {
        self.version.parse().map_err(|_| validation_error!("", "bad-changed"))
    }

    pub(super) fn typed_quantity(&self, item: &str) -> Option<&str> {
        Some(&self.lines.iter().find(|row| row.item == item)?.quantity)
    }

    /// Refuses an old date that nobody has confirmed.
    pub(super) fn check_date(&self, context: &StockContext, draft: &StockDocument) -> Result<(), ValidationError> {
        // Only the page can ask. A program that posts this form does not know the question.
        let is_unconfirmed = self.asks_date && !self.is_date_right;
        if is_long_ago(context, draft.at) && is_unconfirmed {
            return Err(validation_error!("at", "bad-long-ago", max = QUESTIONED_FROM_DAYS));
        }
        Ok(())
    }
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum DocumentAction {
    Save,
    AddCounts,
    Post,
    Delete,
    Reverse,
    Correct,
    Receive,
    Lose,
    #[serde(other)]
    Unknown,
}

#[derive(Default, PartialEq, Deserialize)]
struct LineRow {
    item: String,
    quantity: String,
    expected: String,
    damaged: String,
    price: String,
    vat_rate: String,
    expires: String,
}

fn has_column(kind: StockDocumentKind, column: &str) -> bool {
    match column {
        "expected" => kind == StockDocumentKind::Delivery,
        "damaged" => kind.receives(),
        "price" => kind.has_supplier() || kind == StockDocumentKind::Count,
        "vat_rate" => kind.has_supplier(),
        "expires" => !matches!(kind, StockDocumentKind::Order | StockDocumentKind::Move),
        _ => true,
    }
}

#[derive(Template)]
#[template(path = "lines.html")]
struct NamesTemplate {
    names: String,
}

/// Renders the script that suggests and names items in a form's table.
pub(super) fn item_script(names: &NamesByCode) -> Result<String, StockError> {
    Ok(NamesTemplate { names: rows::to_json(names) }.render().map_err(rows::unreadable)?)
}

fn moment_text(context: &StockContext, document: &StockDocument) -> String {
    let local = document.at.map(|at| context.clock_of(&document.store).local(at.timestamp_millis()));
    local.map(|at| at.format("%Y-%m-%dT%H:%M").to_string()).unwrap_or_default()
}

/// Makes the fields above the lines.
async fn header_fields(context: &StockContext, draft: &StockDocument) -> Result<Vec<Field>, StockError> {
    let kind = draft.kind;
    let mut fields = Vec::new();
    if kind.has_supplier() {
        let choices = suppliers::choices(context, &setup::suppliers(context.db()).await?);
        fields.push(context.field("supplier", FieldKind::Choice(choices)));
    }
    if kind == StockDocumentKind::Transfer {
        let directory = context.directory();
        let others = setup::stores(context.db(), &directory).await?.into_iter().filter(|store| *store != draft.store);
        let others = store_choices(&directory, others, &[&draft.party]);
        let choices = [choice("", context.tr("none"))].into_iter().chain(others);
        fields.push(context.field("to_store", FieldKind::Choice(choices.collect())));
    }
    if matches!(kind, StockDocumentKind::Delivery | StockDocumentKind::SupplierReturn) {
        fields.push(context.field("reference", FieldKind::Text));
    }
    if kind == StockDocumentKind::WriteOff {
        let reasons = context.word_choices(WriteOffReason::VARIANTS.iter().map(word_of));
        fields.push(context.field("reason", FieldKind::Choice(reasons)));
    }

    if kind == StockDocumentKind::Order {
        fields.push(context.field("due", FieldKind::Day));
    } else {
        fields.push(context.field("at", FieldKind::Moment));
        fields.push(context.field("place", FieldKind::Text));
    }
    if kind == StockDocumentKind::Move {
        fields.push(context.field("to_place", FieldKind::Text));
    }
    fields.push(context.field("note", FieldKind::Text));
    if kind == StockDocumentKind::Count {
        fields.push(context.field("is_full", FieldKind::Flag));
    }

    fields[0] = fields[0].clone().heading(context.tr("about"));
    Ok(fields)
}

fn lines_field(context: &StockContext, kind: StockDocumentKind) -> Field {
    let columns = COLUMNS
        .into_iter()
        .filter(|column| has_column(kind, column))
        .map(|name| choice(name, label(&context.l10n, name)));
    context
        .field("lines", FieldKind::Rows(columns.collect()))
        .with_decimals_in(["quantity", "expected", "damaged", "price", "vat_rate"])
        .heading(label(&context.l10n, "lines"))
}

fn line_values(line: &DocumentLine) -> Value {
    let damaged = Some(line.damaged).filter(|quantity| !quantity.is_zero());
    json!({
        "item": line.item,
        "quantity": line.quantity,
        "expected": line.expected,
        "damaged": damaged,
        "price": line.price,
        "vat_rate": line.vat,
        "expires": line.expires,
    })
}

fn form_values(context: &StockContext, draft: &StockDocument, from: usize) -> Value {
    let lines: Vec<_> = draft.lines.iter().skip(from).take(ROWS_SHOWN).map(line_values).collect();
    json!({
        "supplier": draft.party,
        "to_store": draft.party,
        "to_place": draft.party,
        "reference": draft.reference,
        "reason": draft.reason,
        "due": draft.due,
        "at": moment_text(context, draft),
        "place": draft.place,
        "note": draft.note,
        "is_full": draft.is_full,
        "lines": lines,
    })
}

/// The form has one page of the lines, which begins at the index `from`.
pub(super) async fn sections(
    context: &StockContext,
    draft: &StockDocument,
    from: usize,
    refused: Option<&StockDraftForm>,
) -> Result<Vec<Section>, StockError> {
    let kind = draft.kind;
    let mut fields = header_fields(context, draft).await?;
    let typed_at = refused.and_then(|form| context.moment(&draft.store, "at", &form.at).ok().flatten());
    if is_long_ago(context, typed_at.or(draft.at)) {
        fields.push(context.field("is_date_right", FieldKind::Flag));
    }
    fields.push(lines_field(context, kind));

    let buttons = vec![
        button("save", context.tr("save-draft")),
        button("post", context.tr("post")),
        button("delete", context.tr("delete")).asks(context.tr("sure")),
    ];
    // A refused form keeps the version that was typed over, so that it cannot overwrite what came in between.
    let typed_over = refused.map(|form| form.version.as_str()).filter(|version| !version.is_empty());
    let version = typed_over.map_or_else(|| draft.version.to_string(), str::to_owned);
    let form = Form::post("", context.current_address(), buttons)
        .fields(fields)
        .editing(&form_values(context, draft, from))
        .hidden("version", version)
        .hidden("asks_date", "true");

    let mut edit =
        Section::new(context.tr("edit")).note(context.tr(&format!("note-{}", word_of(&kind).replace('_', "-"))));
    edit.forms.push(form);
    let codes = draft.lines.iter().skip(from).take(ROWS_SHOWN).map(|line| line.item.as_str());
    edit.html = item_script(&NamesByCode::of(context.db(), codes.collect()).await?)?;

    let mut file = Section::new(context.tr("lines-file")).note(context.tr("lines-file-note"));
    file.upload = Some(with_query(LINES_FILE, [("id", draft.id.to_string().as_str())]));
    file.upload_label = Some(context.tr("lines-file-apply"));
    Ok(vec![edit, file])
}

async fn read_line(context: &StockContext, finder: &ItemFinder<'_>, row: &LineRow) -> Result<DocumentLine, StockError> {
    let LineRow { item: name, quantity, expected, damaged, price, vat_rate, expires } = row;
    let found = finder.find_typed(name).await?.unwrap_or_else(|| ItemMatch::one(name));
    let unit = unit_of(context.db(), &found.item).await?;
    let quantity = match context.quantity("quantity", quantity, unit)? {
        Some(quantity) => quantity,
        // The barcode of a pack or a label states a quantity by itself.
        None if found.each != Quantity::ONE => Quantity::ONE,
        None => return Err(validation_error!("quantity", "bad-empty").into()),
    };
    check_line(&DocumentLine::new(&found.item, quantity))?;

    Ok(DocumentLine {
        damaged: context.quantity("damaged", damaged, unit)?.unwrap_or_default(),
        expected: context.quantity("expected", expected, unit)?,
        price: parse_optional("price", price, |text| cell::price(text, context.decimals()))?,
        vat: parse_optional("vat_rate", vat_rate, cell::vat)?,
        expires: context.day("expires", expires)?.or(found.expires),
        ..DocumentLine::new(&found.item, found.each.times(quantity))
    })
}

async fn read_lines(context: &StockContext, rows: &[LineRow]) -> Result<Vec<DocumentLine>, StockError> {
    let finder = ItemFinder::new(context.db(), context.today()).await?;
    check_count("lines", rows.len(), ROWS_SHOWN * 10)?;

    let mut lines = Vec::new();
    for (number, row) in (1_usize..).zip(rows) {
        match read_line(context, &finder, row).await {
            Ok(line) => lines.push(line),
            Err(StockError::Invalid(invalid)) => return Err(invalid.within(&number.to_string(), ".").into()),
            Err(other) => return Err(other),
        }
    }
    Ok(lines)
}

fn take_first(lines: &mut Vec<DocumentLine>, matches: impl Fn(&DocumentLine) -> bool) -> Option<DocumentLine> {
    let index = lines.iter().position(matches)?;
    Some(lines.remove(index))
}

fn is_scanned_or_imported(line: &DocumentLine) -> bool {
    line.scans > 0 || !line.article.is_empty()
}

/// Gives typed lines what the form does not show of the old ones. A line that an invoice or a scanner could not name is
/// known again by its quantity. `counted_ms` is for the quantities that are new.
fn carry_over(kind: StockDocumentKind, mut old: Vec<DocumentLine>, new: &mut [DocumentLine], counted_ms: Option<i64>) {
    let same_items: Vec<_> = new.iter().map(|line| take_first(&mut old, |old| old.item == line.item)).collect();
    for (line, same_item) in new.iter_mut().zip(same_items) {
        let previous = same_item
            .or_else(|| take_first(&mut old, |old| old.quantity == line.quantity && is_scanned_or_imported(old)));
        let is_recounted = previous.as_ref().is_none_or(|previous| previous.quantity != line.quantity);
        let previous = previous.unwrap_or_default();

        if kind != StockDocumentKind::Delivery {
            line.expected = previous.expected;
        }
        let is_as_invoiced = line.price == previous.price && line.expected == previous.expected;
        line.invoiced = if is_as_invoiced { previous.invoiced } else { None };
        line.counted_ms = if is_recounted { previous.counted_ms.or(counted_ms) } else { previous.counted_ms };
        line.article = previous.article;
        line.description = previous.description;
        line.scans = previous.scans;
    }
}

/// The form's lines replace the page of the draft's lines that begins at the index `from`.
pub(super) async fn read(
    context: &StockContext,
    form: &StockDraftForm,
    mut draft: StockDocument,
    from: usize,
) -> Result<StockDocument, StockError> {
    let kind = draft.kind;
    draft.version = form.version()?;
    if form.at != moment_text(context, &draft) {
        draft.at = context.moment(&draft.store, "at", &form.at)?;
        // Typed counts take the new time; scanned ones know their own.
        for line in draft.lines.iter_mut().filter(|line| line.scans == 0) {
            line.counted_ms = None;
        }
    }
    if kind != StockDocumentKind::Arrival {
        // A form has at most one of these fields.
        draft.party = [form.supplier.as_str(), &form.to_store, &form.to_place].concat();
    }
    draft.reference = form.reference.clone();
    draft.place = form.place.clone();
    draft.note = form.note.clone();
    draft.due = context.day("due", &form.due)?;
    draft.is_full = form.is_full;
    draft.reason = from_word(&form.reason).unwrap_or_default();

    let page = from..draft.lines.len().min(from + ROWS_SHOWN);
    let mut new = read_lines(context, &form.lines).await?;

    // A count is of now, unless somebody has dated it.
    let is_undated = form.at.is_empty() || (draft.is_scanned && draft.replaces == 0);
    let counted_ms = (kind == StockDocumentKind::Count && is_undated).then(|| context.now.timestamp_millis());
    carry_over(kind, draft.lines[page.clone()].to_vec(), &mut new, counted_ms);
    draft.lines.splice(page, new);
    scans::fill_prices(context.db(), &mut draft, &context.principal.stores).await?;
    Ok(draft)
}

/// Adds the rows of a count sheet that have a quantity. An empty row is not counted, which is not the same as zero.
pub(super) async fn add_counts(
    context: &StockContext,
    form: &StockDraftForm,
    mut count: StockDocument,
) -> Result<StockDocument, StockError> {
    check_count("lines", form.lines.len(), ROWS_SHOWN)?;
    let items = catalogue::items(context.db(), form.lines.iter().map(|row| row.item.as_str()).collect()).await?;
    let is_undated = count.at.is_none() || (count.is_scanned && count.replaces == 0);
    let counted_ms = is_undated.then(|| context.now.timestamp_millis());
    for row in &form.lines {
        let item = items.get(&row.item);
        let name = item.map_or(&row.item, |item| &item.name);
        let unit = item.map(|item| item.unit).unwrap_or_default();
        let misread =
            |_| validation_error!("", "bad-sheet-quantity", given = sheets::excerpt(&row.quantity), item = name);
        let Some(quantity) = context.quantity("quantity", &row.quantity, unit).map_err(misread)? else { continue };
        // The lines of an item add up, so a sheet that is sent twice would double its stock.
        if count.lines.iter().any(|line| line.item == row.item) {
            return Err(validation_error!("", "bad-counted-already", given = name).into());
        }
        let line = DocumentLine { counted_ms, ..DocumentLine::new(&row.item, quantity) };
        check_line(&line).map_err(misread)?;
        count.lines.push(line);
    }
    Ok(count)
}

fn is_long_ago(context: &StockContext, at: Option<DateTime<FixedOffset>>) -> bool {
    at.is_some_and(|at| (context.now - at).num_days() > QUESTIONED_FROM_DAYS)
}
