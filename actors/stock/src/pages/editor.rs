//! The form of a draft: its fields, and what it sends back.

mod lines_table;
mod reading;

use askama::Template;
use chrono::{DateTime, FixedOffset};
use domain::stock::document::{SpreadRule, StockDocument, StockDocumentKind, WriteOffReason};
use domain::validation::ValidationError;
use domain::validation_error;
use domain::vat::VatRate;
use domain::word::word_of;
use imports::page::ImportStepForm;
use serde::Deserialize;
use serde_json::{Value, json};
use strum::VariantArray;
use web::forms::lenient::filled_rows;
use web::forms::{self, Field, FieldKind, choice};
use web::page_layout::Section;
use web::places::store_choices;
use web::texts::Localizer;

pub(super) use self::reading::{TypedLineReader, add_counts, read, set_matrix};
use super::context::StockContext;
use super::line_views::{ComparedDocument, LinePage};
use super::{draft_notices, places, suppliers};
use crate::documents::queries;
use crate::rules::document::orders::OrderRest;
use crate::{StockError, rows, setup};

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
    invoice_day: String,
    pay_by: String,
    invoice_total: String,
    charge: String,
    charge_vat: String,
    spread: String,
    reason: String,
    due: String,
    at: String,
    place: String,
    note: String,
    is_full: bool,
    asks_date: bool,
    is_date_right: bool,
    /// It is the [`draft_notices::fingerprint`] of the page that the form stood on.
    pub(super) seen_warnings: String,
    pub(super) is_shortage_right: bool,
    pub(super) is_for_kept_goods: bool,
    rest: String,
    #[serde(deserialize_with = "filled_rows")]
    lines: Vec<LineRow>,
    /// If it is given, all variants of a matrix get it.
    matrix_price: String,
    /// The import of a file into the draft posts to the same address.
    pub(super) import_step: ImportStepForm,
}

impl StockDraftForm {
    pub(super) fn version(&self) -> Result<u32, ValidationError> {
        self.version.parse().map_err(|_| validation_error!("", "bad-changed"))
    }

    /// Programs post this form too, without the fields that only the page has.
    pub(super) fn is_from_page(&self) -> bool {
        !self.seen_warnings.is_empty()
    }

    /// Returns what posting decides about the rest of a delivery's order.
    pub(super) fn rest(&self) -> Option<OrderRest> {
        if self.action == DocumentAction::PostAndClose {
            return Some(OrderRest::Closed);
        }
        [OrderRest::Follows, OrderRest::Closed].into_iter().find(|rest| word_of(rest) == self.rest)
    }

    /// A saved line is removed by clearing its item.
    fn rows(&self) -> Vec<&LineRow> {
        self.lines.iter().filter(|row| row.index.is_empty() || !row.item.is_empty()).collect()
    }

    pub(super) fn matrix_price(&self) -> &str {
        &self.matrix_price
    }

    pub(super) fn typed_quantity(&self, item: &str) -> Option<&str> {
        Some(&self.lines.iter().find(|row| row.item == item)?.quantity)
    }

    /// Refuses an old date that nobody has confirmed. A correction may keep the day of the document that it replaces.
    pub(super) async fn check_date(&self, context: &StockContext, draft: &StockDocument) -> Result<(), StockError> {
        // Only the page can ask. A program that posts this form does not know the question.
        let is_unconfirmed = self.asks_date && !self.is_date_right;
        if !is_unconfirmed || !is_long_ago(context, draft.at) {
            return Ok(());
        }
        let replaced = if draft.replaces == 0 { None } else { context.stock().document(draft.replaces).await?.at };
        if replaced.zip(draft.at).is_some_and(|(replaced, at)| (replaced - at).num_days() == 0) {
            return Ok(());
        }
        Err(validation_error!("at", "bad-long-ago", max = QUESTIONED_FROM_DAYS).into())
    }
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum DocumentAction {
    Save,
    AddCounts,
    SetMatrix,
    Post,
    PostAndClose,
    Delete,
    Reverse,
    Credit,
    Charge,
    SendBack,
    Correct,
    Receive,
    Lose,
    CloseRest,
    AwaitRest,
    Mail,
    #[serde(other)]
    Unknown,
}

#[derive(Default, PartialEq, Deserialize)]
pub(super) struct LineRow {
    /// It is that of the draft's line which the row shows, and empty for a new row.
    index: String,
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
        "price" => kind.has_supplier() || kind.changes_cost() || kind == StockDocumentKind::Count,
        "vat_rate" => kind.has_supplier(),
        "expires" => !matches!(kind, StockDocumentKind::Order | StockDocumentKind::Move) && !kind.changes_cost(),
        _ => true,
    }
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
        let choices = suppliers::choices_in_use(context, &crate::suppliers::all(context.db()).await?, &draft.party);
        fields.push(context.field("supplier", FieldKind::Choice(choices)));
    }
    if kind == StockDocumentKind::Transfer {
        let directory = context.directory();
        let others = setup::stores(context.db(), &directory).await?.into_iter().filter(|store| *store != draft.store);
        let others = store_choices(&directory, others, &[&draft.party]);
        let choices = [choice("", context.tr("none"))].into_iter().chain(others);
        fields.push(context.field("to_store", FieldKind::Choice(choices.collect())));
    }
    if kind.has_supplier() && kind != StockDocumentKind::Order {
        fields.push(context.field("reference", FieldKind::Text));
        fields.push(context.field("invoice_day", FieldKind::Day));
        fields.extend(kind.is_invoiced().then(|| context.field("pay_by", FieldKind::Day)));
        fields.extend(context.sees_costs().then(|| context.field("invoice_total", FieldKind::Amount)));
    }
    if kind == StockDocumentKind::LandedCost {
        fields.push(context.field("charge", FieldKind::Amount));
        fields.push(context.field("charge_vat", FieldKind::Text));
        let rules = context.word_choices(SpreadRule::VARIANTS.iter().map(word_of));
        fields.push(context.field("spread", FieldKind::Choice(rules)));
    }
    if kind == StockDocumentKind::WriteOff {
        let reasons = context.word_choices(WriteOffReason::VARIANTS.iter().map(word_of));
        fields.push(context.field("reason", FieldKind::Choice(reasons)));
    }

    if kind == StockDocumentKind::Order {
        fields.push(context.field("due", FieldKind::Day));
    } else {
        fields.push(context.field("at", FieldKind::Moment));
    }
    if !matches!(kind, StockDocumentKind::Order | StockDocumentKind::LandedCost) {
        let places = places::choices(context, &draft.store, &draft.place).await?;
        fields.push(context.field("place", FieldKind::Choice(places)));
    }
    if kind == StockDocumentKind::Move {
        let places = places::choices(context, &draft.store, &draft.party).await?;
        fields.push(context.field("to_place", FieldKind::Choice(places)));
    }
    fields.push(context.field("note", FieldKind::Text));
    if kind == StockDocumentKind::Count {
        fields.push(context.field("is_full", FieldKind::Flag));
    }

    fields[0] = fields[0].clone().heading(context.tr("about"));
    Ok(fields)
}

/// Freight without a sum yet is offered the rate of the store's last freight, or else the highest of its delivery.
async fn charge_vat(context: &StockContext, draft: &StockDocument) -> Result<Option<VatRate>, StockError> {
    if draft.kind != StockDocumentKind::LandedCost || draft.charge.is_some() {
        return Ok(draft.charge.and_then(|charge| charge.vat));
    }
    let last = queries::newest_posted(context.db(), draft.kind, Some(&draft.store), None, 1).await?.pop();
    if let Some(charge) = last.and_then(|last| last.charge) {
        return Ok(charge.vat);
    }
    let delivery = queries::posted(context.db(), draft.basis).await?.unwrap_or_default();
    Ok(delivery.lines.iter().filter_map(|line| line.vat).max())
}

fn header_values(context: &StockContext, draft: &StockDocument, charge_vat: Option<VatRate>) -> Value {
    json!({
        "supplier": draft.party,
        "to_store": draft.party,
        "to_place": draft.party,
        "reference": draft.reference,
        "invoice_day": draft.invoice_day,
        "pay_by": draft.pay_by,
        "invoice_total": draft.invoice_total,
        "charge": draft.charge.map(|charge| charge.amount),
        "charge_vat": charge_vat,
        "spread": draft.charge.map(|charge| charge.spread).unwrap_or_default(),
        "reason": draft.reason,
        "due": draft.due,
        "at": moment_text(context, draft),
        "place": draft.place,
        "note": draft.note,
        "is_full": draft.is_full,
    })
}

#[derive(Template)]
#[template(path = "editor.html")]
struct EditorTemplate<'a> {
    l10n: &'a Localizer,
    address: String,
    hidden: Vec<(&'static str, String)>,
    header: String,
    lines: String,
    /// These fields stand beside the buttons.
    consent: String,
    may_close_order: bool,
}

/// The form has one page of the lines.
async fn form_html(
    context: &StockContext,
    compared: &ComparedDocument<'_>,
    page: &LinePage<'_>,
    refused: Option<&StockDraftForm>,
) -> Result<String, StockError> {
    use DocumentAction::{Delete, Post, PostAndClose, Save};
    let draft = compared.document;
    let refused = refused.filter(|form| matches!(form.action, Save | Post | PostAndClose | Delete));
    let mut fields = header_fields(context, draft).await?;
    let typed_at = refused.and_then(|form| context.moment(&draft.store, "at", &form.at).ok().flatten());
    let saved_at = draft.at.filter(|_| draft.replaces == 0);
    if is_long_ago(context, typed_at.or(saved_at)) {
        fields.push(context.field("is_date_right", FieldKind::Flag));
    }
    let consent = draft_notices::consent_field(context, compared).await?;

    let flash = context.flash();
    let values = match refused {
        Some(_) => flash.form_data,
        None => forms::fill(&fields, &header_values(context, draft, charge_vat(context, draft).await?)),
    };
    let render = |fields: &[Field]| {
        forms::render(&context.l10n, "save", fields, &values, flash.refusal.as_ref()).map_err(rows::unreadable)
    };

    // A refused form keeps the version that was typed over, so that it cannot overwrite what came in between.
    let typed_over = refused.map(|form| form.version.as_str()).filter(|version| !version.is_empty());
    let mut hidden = vec![
        ("version", typed_over.map_or_else(|| draft.version.to_string(), str::to_owned)),
        ("asks_date", "true".to_owned()),
        ("seen_warnings", draft_notices::fingerprint(&compared.review)),
    ];
    let may_close_order = compared.order.as_ref().is_some_and(|order| !order.is_closed);
    if may_close_order {
        hidden.push(("rest", word_of(&OrderRest::Follows).to_owned()));
    }

    let template = EditorTemplate {
        l10n: &context.l10n,
        address: context.current_address(),
        hidden,
        header: render(&fields)?,
        lines: lines_table::render(context, compared, page, refused.map(StockDraftForm::rows))?,
        consent: render(consent.as_slice())?.trim().to_owned(),
        may_close_order,
    };
    Ok(template.render().map_err(rows::unreadable)?)
}

pub(super) async fn section(
    context: &StockContext,
    compared: &ComparedDocument<'_>,
    page: &LinePage<'_>,
    refused: Option<&StockDraftForm>,
) -> Result<Section, StockError> {
    let note = context.tr(&format!("note-{}", word_of(&compared.document.kind).replace('_', "-")));
    let mut edit = Section::new(context.tr("edit")).note(note);
    edit.html = form_html(context, compared, page, refused).await?;
    Ok(edit)
}

fn is_long_ago(context: &StockContext, at: Option<DateTime<FixedOffset>>) -> bool {
    at.is_some_and(|at| (context.now - at).num_days() > QUESTIONED_FROM_DAYS)
}
