//! The form of a draft, and all that is done to a document.

use actix_web::web::Query;
use askama::Template;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind, WriteOffReason};
use domain::validation::ValidationError;
use domain::validation_error;
use domain::word::word_of;
use serde::Deserialize;
use serde_json::json;
use sheets::cell;
use strum::VariantArray;
use web::address::with_query;
use web::body::{BufferedBody, FormBody};
use web::forms::lenient::{Lenient, filled_rows};
use web::forms::{FieldKind, Form, button, choice};
use web::page::Page;
use web::page_layout::{ROWS_SHOWN, Section, redirect};
use web::places::store_choices;

use super::context::{StockContext, ViewQuery, typed};
use super::document::StockDocumentQuery;
use super::listing::{address_of, named};
use super::{DOCUMENT, DOCUMENTS, LINES_FILE, PageResult, StockBackend, StockPageError, document, label, suppliers};
use crate::catalogue::{ItemFinder, ItemMatch, NamesByCode, unit_of};
use crate::rights::KeepStock;
use crate::rules::document::{check_line, outstanding};
use crate::{StockError, rows, scans, setup};

const COLUMNS: [&str; 7] = ["item", "quantity", "expected", "damaged", "price", "vat_rate", "expires"];

/// The buttons of a posted document send only the action.
#[derive(Deserialize)]
pub(super) struct StockDraftForm {
    #[serde(rename = "do")]
    action: DocumentAction,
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

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum DocumentAction {
    Save,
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

/// The form has a page of the lines; this is the index of its first.
pub(super) fn first_line(context: &StockContext, query: &StockDocumentQuery, document: &StockDocument) -> usize {
    query.from.filter(|_| !context.wants_file()).unwrap_or(0).min(document.lines.len())
}

#[derive(Template)]
#[template(path = "lines.html")]
struct NamesTemplate {
    names: String,
}

/// The script that suggests and names items in a form's table.
pub(super) fn helper(names: &NamesByCode) -> Result<String, StockError> {
    Ok(NamesTemplate { names: rows::to_json(names) }.render().map_err(rows::unreadable)?)
}

fn moment_text(context: &StockContext, document: &StockDocument) -> String {
    let local = document.at.map(|at| context.clock_of(&document.store).local(at.timestamp_millis()));
    local.map(|at| at.format("%Y-%m-%dT%H:%M").to_string()).unwrap_or_default()
}

pub(super) async fn sections(
    context: &StockContext,
    draft: &StockDocument,
    from: usize,
    refused: Option<&StockDraftForm>,
) -> Result<Vec<Section>, StockError> {
    let kind = draft.kind;
    let mut fields = Vec::new();
    if kind.has_supplier() {
        fields.push(
            context.field(
                "supplier",
                FieldKind::Choice(suppliers::choices(context, &setup::suppliers(context.db()).await?)),
            ),
        );
    }
    if kind == StockDocumentKind::Transfer {
        let directory = context.directory();
        let others = setup::stores(context.db(), &directory).await?.into_iter().filter(|store| *store != draft.store);
        let others = store_choices(&directory, others, &[&draft.party]);
        let choices = [choice("", context.tr("none"))].into_iter().chain(others);
        fields.push(context.field("to_store", FieldKind::Choice(choices.collect())));
    }
    let optional = [
        ("reference", FieldKind::Text, matches!(kind, StockDocumentKind::Delivery | StockDocumentKind::SupplierReturn)),
        (
            "reason",
            FieldKind::Choice(context.word_choices(WriteOffReason::VARIANTS.iter().map(word_of))),
            kind == StockDocumentKind::WriteOff,
        ),
        ("due", FieldKind::Day, kind == StockDocumentKind::Order),
        ("at", FieldKind::Moment, kind != StockDocumentKind::Order),
        ("place", FieldKind::Text, kind != StockDocumentKind::Order),
        ("to_place", FieldKind::Text, kind == StockDocumentKind::Move),
        ("note", FieldKind::Text, true),
        ("is_full", FieldKind::Flag, kind == StockDocumentKind::Count),
    ];
    fields.extend(
        optional.into_iter().filter(|(_, _, is_shown)| *is_shown).map(|(name, kind, _)| context.field(name, kind)),
    );
    fields[0] = fields[0].clone().heading(context.tr("about"));
    let columns = COLUMNS
        .into_iter()
        .filter(|column| has_column(kind, column))
        .map(|name| choice(name, label(&context.l10n, name)));
    let typed_at = refused.and_then(|form| context.moment(&draft.store, "at", &form.at).ok().flatten());
    if is_long_ago(context, typed_at.or(draft.at)) {
        fields.push(context.field("is_date_right", FieldKind::Flag));
    }
    fields.push(context.field("lines", FieldKind::Rows(columns.collect())).heading(label(&context.l10n, "lines")));
    let line = |line: &DocumentLine| {
        let damaged = Some(line.damaged).filter(|quantity| !quantity.is_zero());
        json!({ "item": line.item, "quantity": line.quantity, "expected": line.expected, "damaged": damaged,
            "price": line.price, "vat_rate": line.vat, "expires": line.expires })
    };
    let lines: Vec<_> = draft.lines.iter().skip(from).take(ROWS_SHOWN).map(line).collect();
    let StockDocument { party, reference, reason, due, place, note, is_full, .. } = draft;
    let values = json!({ "supplier": party, "to_store": party, "to_place": party, "reference": reference, "reason": reason,
        "due": due, "at": moment_text(context, draft), "place": place, "note": note, "is_full": is_full, "lines": lines });
    let buttons = vec![
        button("save", context.tr("save-draft")),
        button("post", context.tr("post")),
        button("delete", context.tr("delete")).asks(context.tr("sure")),
    ];
    // A refused form keeps the version that was typed over, so that it cannot overwrite what came in between.
    let typed_over = refused.map(|form| form.version.as_str()).filter(|version| !version.is_empty());
    let version = typed_over.map_or_else(|| draft.version.to_string(), str::to_owned);
    let form =
        Form::post("", context.current_address(), buttons).fields(fields).editing(&values).hidden("version", version);
    let form = form.hidden("asks_date", "true");
    let mut edit =
        Section::new(context.tr("edit")).note(context.tr(&format!("note-{}", word_of(&kind).replace('_', "-"))));
    edit.forms.push(form);
    let codes = draft.lines.iter().skip(from).take(ROWS_SHOWN).map(|line| line.item.as_str());
    edit.html = helper(&NamesByCode::of(context.db(), codes.collect()).await?)?;
    let mut file = Section::new(context.tr("lines-file")).note(context.tr("lines-file-note"));
    file.upload = Some(with_query(LINES_FILE, [("id", draft.id.to_string().as_str())]));
    Ok(vec![edit, file])
}

/// A row as it was typed.
async fn read_line(context: &StockContext, finder: &ItemFinder<'_>, row: &LineRow) -> Result<DocumentLine, StockError> {
    let LineRow { item: name, quantity, expected, damaged, price, vat_rate, expires } = row;
    let meant = finder.find_typed(name).await?.unwrap_or_else(|| ItemMatch::one(name));
    let unit = unit_of(context.db(), &meant.item).await?;
    let quantity =
        context.quantity("quantity", quantity, unit)?.or((meant.each != Quantity::ONE).then_some(Quantity::ONE));
    let quantity = quantity.ok_or_else(|| validation_error!("quantity", "bad-empty"))?;
    check_line(&DocumentLine::new(&meant.item, quantity))?;
    Ok(DocumentLine {
        damaged: context.quantity("damaged", damaged, unit)?.unwrap_or_default(),
        expected: context.quantity("expected", expected, unit)?,
        price: typed("price", price, |text| cell::price(text, context.decimals()))?,
        vat: typed("vat_rate", vat_rate, cell::vat)?,
        expires: context.day("expires", expires)?.or(meant.expires),
        ..DocumentLine::new(&meant.item, meant.each.times(quantity))
    })
}

/// Gives typed lines what the form does not show of the old ones. A line that an invoice or a scanner could not name is
/// known again by its quantity. `counted_ms` is for the quantities that are new.
fn carry_over(kind: StockDocumentKind, mut old: Vec<DocumentLine>, new: &mut [DocumentLine], counted_ms: Option<i64>) {
    let mut take = |is_meant: &dyn Fn(&DocumentLine) -> bool| old.iter().position(is_meant).map(|nth| old.remove(nth));
    let same: Vec<_> = new.iter().map(|line| take(&|was| was.item == line.item)).collect();
    for (line, was) in new.iter_mut().zip(same) {
        let was =
            was.or_else(|| take(&|was| was.quantity == line.quantity && (was.scans > 0 || !was.article.is_empty())));
        let is_recounted = was.as_ref().is_none_or(|was| was.quantity != line.quantity);
        let was = was.unwrap_or_default();
        line.expected = if kind == StockDocumentKind::Delivery { line.expected } else { was.expected };
        line.invoiced = was.invoiced.filter(|_| (line.price, line.expected) == (was.price, was.expected));
        line.counted_ms = was.counted_ms.or(counted_ms.filter(|_| is_recounted));
        (line.article, line.description, line.scans) = (was.article, was.description, was.scans);
    }
}

async fn read(
    context: &StockContext,
    query: &StockDocumentQuery,
    form: &StockDraftForm,
    mut draft: StockDocument,
) -> Result<StockDocument, StockError> {
    let kind = draft.kind;
    let from = first_line(context, query, &draft);
    draft.version = version(form)?;
    if form.at != moment_text(context, &draft) {
        draft.at = context.moment(&draft.store, "at", &form.at)?;
        // Typed counts take the new time; scanned ones know their own.
        draft.lines.iter_mut().filter(|line| line.scans == 0).for_each(|line| line.counted_ms = None);
    }
    if kind != StockDocumentKind::Arrival {
        draft.party = [form.supplier.as_str(), &form.to_store, &form.to_place].concat();
    }
    draft.reference = form.reference.clone();
    draft.place = form.place.clone();
    draft.note = form.note.clone();
    draft.due = context.day("due", &form.due)?;
    draft.is_full = form.is_full;
    draft.reason = named(&form.reason).unwrap_or_default();
    let page = from..draft.lines.len().min(from + ROWS_SHOWN);
    let mut new = Vec::new();
    let finder = ItemFinder::new(context.db(), context.today()).await?;
    domain::validation::check_count("lines", form.lines.len(), ROWS_SHOWN * 10)?;
    for (number, row) in (1_usize..).zip(&form.lines) {
        new.push(read_line(context, &finder, row).await.map_err(|error| match error {
            StockError::Invalid(invalid) => invalid.within(&number.to_string(), ".").into(),
            other => other,
        })?);
    }
    // A count is of now, unless somebody has dated it.
    let is_undated = form.at.is_empty() || (draft.is_scanned && draft.replaces == 0);
    let counted_ms = (kind == StockDocumentKind::Count && is_undated).then(|| context.now.timestamp_millis());
    carry_over(kind, draft.lines[page.clone()].to_vec(), &mut new, counted_ms);
    draft.lines.splice(page, new);
    scans::fill_prices(context.db(), &mut draft, &context.principal.stores).await?;
    Ok(draft)
}

/// An older date is more often a slip than a late invoice, and it revalues everything since.
const QUESTIONED_FROM_DAYS: i64 = 60;

fn is_long_ago(context: &StockContext, at: Option<chrono::DateTime<chrono::FixedOffset>>) -> bool {
    at.is_some_and(|at| (context.now - at).num_days() > QUESTIONED_FROM_DAYS)
}

fn version(form: &StockDraftForm) -> Result<u32, ValidationError> {
    form.version.parse().map_err(|_| validation_error!("", "bad-changed"))
}

pub(super) async fn act(
    page: Page<KeepStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockDocumentQuery>>,
    FormBody(form): FormBody<Lenient<StockDraftForm>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), DOCUMENT, view);
    match apply(context, &query, &form).await {
        Ok(next) => Ok(redirect(&next)),
        Err(error) => {
            context.refuse_form(error, form.pairs)?;
            document::draw(context, &query, Some(&form.value)).await
        }
    }
}

/// Returns the address to go on to.
async fn apply(
    context: &StockContext,
    query: &StockDocumentQuery,
    form: &StockDraftForm,
) -> Result<String, StockPageError> {
    let document = document::requested_document(context, query).await?;
    let stock = context.stock();
    let who = context.principal.name.as_str();
    let id = document.id;
    let action = form.action;
    let is_receiving = document.kind == StockDocumentKind::Transfer
        && matches!(action, DocumentAction::Receive | DocumentAction::Lose);
    if !context.principal.stores.has(if is_receiving { &document.party } else { &document.store }) {
        return Err(context.other_stores());
    }
    let dated = |document: StockDocument| StockDocument { at: document.at.or(Some(context.now)), ..document };
    Ok(match action {
        DocumentAction::Save => stock
            .save(who, read(context, query, form, document).await?)
            .await
            .map(|_| context.address_with("done", "saved"))?,
        DocumentAction::Post => {
            let draft = read(context, query, form, document).await?;
            // Only the page can ask. A program that posts this form does not know the question.
            let is_unconfirmed = form.asks_date && !form.is_date_right;
            if is_long_ago(context, draft.at) && is_unconfirmed {
                return Err(validation_error!("at", "bad-long-ago", max = QUESTIONED_FROM_DAYS).into());
            }
            stock.enter(who, dated(draft)).await.map(|_| address_of(id, "posted"))?
        }
        DocumentAction::Delete => {
            stock.delete(who, id, version(form)?).await.map(|()| with_query(DOCUMENTS, [("done", "deleted")]))?
        }
        DocumentAction::Reverse => stock.reverse(who, id).await.map(|()| address_of(id, "reversed"))?,
        DocumentAction::Correct => address_of(stock.correct(who, id).await?.id, "correcting"),
        DocumentAction::Receive => address_of(stock.receive(who, id).await?.id, ""),
        DocumentAction::Lose if is_receiving => {
            let arrival = stock.receive(who, id).await?;
            let answers = crate::documents::answers(context.db(), id).await?;
            let lost = outstanding(&document, &answers)
                .into_iter()
                .map(|line| DocumentLine { damaged: line.quantity, ..line });
            address_of(stock.enter(who, dated(StockDocument { lines: lost.collect(), ..arrival })).await?.id, "posted")
        }
        DocumentAction::Lose | DocumentAction::Unknown => return Err(StockError::Unknown.into()),
    })
}

pub(super) async fn upload(
    page: Page<KeepStock, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<StockDocumentQuery>>,
    file: BufferedBody,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), LINES_FILE, view);
    let mut draft = document::requested_document(context, &query).await?;
    if !context.principal.stores.has(&draft.store) {
        return Err(context.other_stores());
    }
    context.stock().read_lines(&mut draft, file.bytes).await?;
    scans::fill_prices(context.db(), &mut draft, &context.principal.stores).await?;
    Ok(redirect(&address_of(context.stock().save(&context.principal.name, draft).await?.id, "saved")))
}
