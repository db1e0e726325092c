//! The form of a draft, and all that is done to a document.

use askama::Template;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind, WriteOffReason};
use domain::validation::ValidationError;
use domain::validation_error;
use domain::word::word_of;
use serde_json::json;
use sheets::cell;
use strum::VariantArray;
use web::forms::{FieldKind, Form, button, choice};
use web::page_layout::{ROWS_SHOWN, Section};
use web::places::store_choices;

use super::listing::{address_of, named};
use super::page_request::{PageRequest, PageResponse, address, typed};
use super::{DOCUMENTS, LINES_FILE, PageResult, document, label, suppliers};
use crate::catalogue::{ItemFinder, ItemMatch, NamesByCode, unit_of};
use crate::{StockError, rows, scans, setup};

const COLUMNS: [&str; 7] = ["item", "quantity", "expected", "damaged", "price", "vat_rate", "expires"];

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
pub(super) fn first_line(request: &PageRequest, document: &StockDocument) -> usize {
    request.param("from").parse::<usize>().ok().filter(|_| !request.wants_file()).unwrap_or(0).min(document.lines.len())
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

fn moment_text(request: &PageRequest, document: &StockDocument) -> String {
    let local = document.at.map(|at| request.clock_of(&document.store).local(at.timestamp_millis()));
    local.map(|at| at.format("%Y-%m-%dT%H:%M").to_string()).unwrap_or_default()
}

pub(super) async fn sections(
    request: &PageRequest,
    draft: &StockDocument,
    from: usize,
) -> Result<Vec<Section>, StockError> {
    let kind = draft.kind;
    let mut fields = Vec::new();
    if kind.has_supplier() {
        fields.push(
            request.field(
                "supplier",
                FieldKind::Choice(suppliers::choices(request, &setup::suppliers(request.db()).await?)),
            ),
        );
    }
    if kind == StockDocumentKind::Transfer {
        let directory = request.directory();
        let others = setup::stores(request.db(), &directory).await?.into_iter().filter(|store| *store != draft.store);
        let others = store_choices(&directory, others, &[&draft.party]);
        let choices = [choice("", request.tr("none"))].into_iter().chain(others);
        fields.push(request.field("to_store", FieldKind::Choice(choices.collect())));
    }
    let optional = [
        ("reference", FieldKind::Text, matches!(kind, StockDocumentKind::Delivery | StockDocumentKind::SupplierReturn)),
        (
            "reason",
            FieldKind::Choice(request.word_choices(WriteOffReason::VARIANTS.iter().map(word_of))),
            kind == StockDocumentKind::WriteOff,
        ),
        ("due", FieldKind::Day, kind == StockDocumentKind::Order),
        ("at", FieldKind::Moment, kind != StockDocumentKind::Order),
        ("place", FieldKind::Text, kind != StockDocumentKind::Order),
        ("to_place", FieldKind::Text, kind == StockDocumentKind::Move),
        ("note", FieldKind::Text, true),
        ("is_full", FieldKind::Flag, kind == StockDocumentKind::Count),
    ];
    fields.extend(optional.into_iter().filter(|it| it.2).map(|(name, kind, _)| request.field(name, kind)));
    fields[0] = fields[0].clone().heading(request.tr("about"));
    let columns =
        COLUMNS.into_iter().filter(|column| has_column(kind, column)).map(|it| choice(it, label(&request.l10n, it)));
    let typed_at = request.moment(&draft.store, "at", &request.refused_text("at")).ok().flatten();
    if is_long_ago(request, typed_at.or(draft.at)) {
        fields.push(request.field("is_date_right", FieldKind::Flag));
    }
    fields.push(request.field("lines", FieldKind::Rows(columns.collect())).heading(label(&request.l10n, "lines")));
    let line = |line: &DocumentLine| {
        let damaged = Some(line.damaged).filter(|quantity| !quantity.is_zero());
        json!({ "item": line.item, "quantity": line.quantity, "expected": line.expected, "damaged": damaged,
            "price": line.price, "vat_rate": line.vat, "expires": line.expires })
    };
    let lines: Vec<_> = draft.lines.iter().skip(from).take(ROWS_SHOWN).map(line).collect();
    let StockDocument { party, reference, reason, due, place, note, is_full, .. } = draft;
    let values = json!({ "supplier": party, "to_store": party, "to_place": party, "reference": reference, "reason": reason,
        "due": due, "at": moment_text(request, draft), "place": place, "note": note, "is_full": is_full, "lines": lines });
    let buttons = vec![
        button("save", request.tr("save-draft")),
        button("post", request.tr("post")),
        button("delete", request.tr("delete")).asks(request.tr("sure")),
    ];
    // A refused form keeps the version that was typed over, so that it cannot overwrite what came in between.
    let typed_version = request.refused_text("version");
    let typed_over = Some(typed_version.as_str()).filter(|it| !it.is_empty());
    let version = typed_over.map_or_else(|| draft.version.to_string(), str::to_owned);
    let form =
        Form::post("", request.current_address(), buttons).fields(fields).editing(&values).hidden("version", version);
    let form = form.hidden("asks_date", "true");
    let mut edit =
        Section::new(request.tr("edit")).note(request.tr(&format!("note-{}", word_of(&kind).replace('_', "-"))));
    edit.forms.push(form);
    let codes = draft.lines.iter().skip(from).take(ROWS_SHOWN).map(|line| line.item.as_str());
    edit.html = helper(&NamesByCode::of(request.db(), codes.collect()).await?)?;
    let mut file = Section::new(request.tr("lines-file")).note(request.tr("lines-file-note"));
    file.upload = Some(address(LINES_FILE, &[("id", &draft.id.to_string())]));
    Ok(vec![edit, file])
}

/// A row as it was typed.
async fn read_line(request: &PageRequest, finder: &ItemFinder<'_>, row: [&str; 7]) -> Result<DocumentLine, StockError> {
    let [name, quantity, expected, damaged, price, vat, expires] = row;
    let meant = finder.find_typed(name).await?.unwrap_or_else(|| ItemMatch::one(name));
    let unit = unit_of(request.db(), &meant.item).await?;
    let quantity =
        request.quantity("quantity", quantity, unit)?.or((meant.each != Quantity::ONE).then_some(Quantity::ONE));
    let quantity = quantity.ok_or_else(|| validation_error!("quantity", "bad-empty"))?;
    DocumentLine::new(&meant.item, quantity).check()?;
    Ok(DocumentLine {
        damaged: request.quantity("damaged", damaged, unit)?.unwrap_or_default(),
        expected: request.quantity("expected", expected, unit)?,
        price: typed("price", price, |text| cell::price(text, request.decimals()))?,
        vat: typed("vat_rate", vat, cell::vat)?,
        expires: request.day("expires", expires)?.or(meant.expires),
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

async fn read(request: &PageRequest, mut draft: StockDocument) -> Result<StockDocument, StockError> {
    let kind = draft.kind;
    let from = first_line(request, &draft);
    draft.version = version(request)?;
    if request.sent("at") != moment_text(request, &draft) {
        draft.at = request.moment(&draft.store, "at", request.sent("at"))?;
        // Typed counts take the new time; scanned ones know their own.
        draft.lines.iter_mut().filter(|line| line.scans == 0).for_each(|line| line.counted_ms = None);
    }
    if kind != StockDocumentKind::Arrival {
        draft.party = ["supplier", "to_store", "to_place"].map(|name| request.sent(name)).concat();
    }
    [draft.reference, draft.place, draft.note] =
        ["reference", "place", "note"].map(|name| request.sent(name).to_owned());
    (draft.due, draft.is_full) = (request.day("due", request.sent("due"))?, !request.sent("is_full").is_empty());
    draft.reason = named(request.sent("reason")).unwrap_or_default();
    let page = from..draft.lines.len().min(from + ROWS_SHOWN);
    let mut new = Vec::new();
    let finder = ItemFinder::new(request.db(), request.today()).await?;
    let rows = request.sent_rows("lines", COLUMNS);
    domain::validation::check_count("lines", rows.len(), ROWS_SHOWN * 10)?;
    for (number, row) in rows {
        new.push(read_line(request, &finder, row).await.map_err(|error| match error {
            StockError::Invalid(invalid) => invalid.within(&number.to_string(), ".").into(),
            other => other,
        })?);
    }
    // A count is of now, unless somebody has dated it.
    let is_undated = request.sent("at").is_empty() || (draft.is_scanned && draft.replaces == 0);
    let counted_ms = (kind == StockDocumentKind::Count && is_undated).then(|| request.asked.now.timestamp_millis());
    carry_over(kind, draft.lines[page.clone()].to_vec(), &mut new, counted_ms);
    draft.lines.splice(page, new);
    scans::fill_prices(request.db(), &mut draft, &request.principal.stores).await?;
    Ok(draft)
}

/// An older date is more often a slip than a late invoice, and it revalues everything since.
const QUESTIONED_FROM_DAYS: i64 = 60;

fn is_long_ago(request: &PageRequest, at: Option<chrono::DateTime<chrono::FixedOffset>>) -> bool {
    at.is_some_and(|at| (request.asked.now - at).num_days() > QUESTIONED_FROM_DAYS)
}

fn version(request: &PageRequest) -> Result<u32, ValidationError> {
    request.sent("version").parse().map_err(|_| validation_error!("", "bad-changed"))
}

pub(super) async fn act(request: &PageRequest) -> PageResult {
    let document = document::requested_document(request).await?;
    let stock = request.stock();
    let who = request.principal.name.as_str();
    let id = document.id;
    let action = request.action();
    let is_receiving = document.kind == StockDocumentKind::Transfer && ["receive", "lose"].contains(&action);
    if !request.principal.stores.has(if is_receiving { &document.party } else { &document.store }) {
        return Ok(PageResponse::NotYours);
    }
    let dated = |document: StockDocument| StockDocument { at: document.at.or(Some(request.asked.now)), ..document };
    Ok(PageResponse::Go(match action {
        "save" => {
            stock.save(who, read(request, document).await?).await.map(|_| request.address_with("done", "saved"))?
        }
        "post" => {
            let draft = read(request, document).await?;
            // Only the page can ask. A program that posts this form does not know the question.
            let is_unconfirmed = !request.sent("asks_date").is_empty() && request.sent("is_date_right").is_empty();
            if is_long_ago(request, draft.at) && is_unconfirmed {
                return Err(validation_error!("at", "bad-long-ago", max = QUESTIONED_FROM_DAYS).into());
            }
            stock.enter(who, dated(draft)).await.map(|_| address_of(id, "posted"))?
        }
        "delete" => {
            stock.delete(who, id, version(request)?).await.map(|()| address(DOCUMENTS, &[("done", "deleted")]))?
        }
        "reverse" => stock.reverse(who, id).await.map(|()| address_of(id, "reversed"))?,
        "correct" => address_of(stock.correct(who, id).await?.id, "correcting"),
        "receive" => address_of(stock.receive(who, id).await?.id, ""),
        "lose" if is_receiving => {
            let arrival = stock.receive(who, id).await?;
            let answers = crate::documents::answers(request.db(), id).await?;
            let lost =
                document.outstanding(&answers).into_iter().map(|line| DocumentLine { damaged: line.quantity, ..line });
            address_of(stock.enter(who, dated(StockDocument { lines: lost.collect(), ..arrival })).await?.id, "posted")
        }
        _ => return Err(StockError::Unknown),
    }))
}

pub(super) async fn upload(request: &PageRequest) -> PageResult {
    let mut draft = document::requested_document(request).await?;
    if !request.principal.stores.has(&draft.store) {
        return Ok(PageResponse::NotYours);
    }
    request.stock().read_lines(&mut draft, request.take_body()).await?;
    scans::fill_prices(request.db(), &mut draft, &request.principal.stores).await?;
    Ok(PageResponse::Go(address_of(request.stock().save(&request.principal.name, draft).await?.id, "saved")))
}
