//! The form of a draft: its fields, and what it sends back.

mod adding;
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
use web::places::store_choices;
use web::texts::Localizer;

pub(super) use self::adding::add_line;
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
    /// It names goods that get a new line.
    pub(super) add: String,
    /// It is the index of a line that is to go.
    remove: String,
    /// If it is given, all variants of a matrix get it.
    matrix_price: String,
    /// The import of a file into the draft posts to the same address.
    pub(super) import_step: ImportStepForm,
}

impl StockDraftForm {
    /// The button that removes a line names no action.
    pub(super) fn chosen_action(&self) -> DocumentAction {
        if self.remove.is_empty() { self.action } else { DocumentAction::Save }
    }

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

    /// A saved line is removed by its button, or by clearing its item.
    fn rows(&self) -> Vec<&LineRow> {
        self.lines
            .iter()
            .filter(|row| row.index.is_empty() || (!row.item.is_empty() && row.index != self.remove))
            .collect()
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

    if kind == StockDocumentKind::Count {
        fields.push(context.field("is_full", FieldKind::Flag));
    }
    if kind == StockDocumentKind::Order {
        fields.push(context.field("due", FieldKind::Day));
    }
    // Goods cannot be moved without their places, so those are not folded away.
    let first_rare = fields.len() + if kind == StockDocumentKind::Move { 2 } else { 0 };
    if !matches!(kind, StockDocumentKind::Order | StockDocumentKind::LandedCost) {
        let places = places::choices(context, &draft.store, &draft.place).await?;
        fields.push(context.field("place", FieldKind::Choice(places)));
    }
    if kind == StockDocumentKind::Move {
        let places = places::choices(context, &draft.store, &draft.party).await?;
        fields.push(context.field("to_place", FieldKind::Choice(places)));
    }
    fields.extend((kind != StockDocumentKind::Order).then(|| context.field("at", FieldKind::Moment)));
    fields.extend(kind.is_invoiced().then(|| context.field("pay_by", FieldKind::Day)));
    fields.push(context.field("note", FieldKind::Text));

    fields[0] = fields[0].clone().heading(context.tr("about"));
    if first_rare > 0 {
        fields[first_rare] = fields[first_rare].clone().folded(context.tr("more-details"));
    }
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
    /// These fields answer the notices.
    consent: String,
    notices: String,
    may_close_order: bool,
    post_label: String,
    note: String,
    /// It is what was typed to add a line, if that has failed.
    add: &'a str,
    add_error: Option<String>,
    /// It leads to the form of a new item for that text.
    new_item: Option<(String, String)>,
    figures: Vec<(String, String)>,
    links: Vec<(String, String)>,
}

/// The form has one page of the lines. `links` lead to the draft's other pages.
pub(super) async fn form_html(
    context: &StockContext,
    compared: &ComparedDocument<'_>,
    page: &LinePage<'_>,
    refused: Option<&StockDraftForm>,
    links: Vec<(String, String)>,
) -> Result<String, StockError> {
    use DocumentAction::{Delete, Post, PostAndClose, Save};
    let draft = compared.document;
    let refused = refused.filter(|form| matches!(form.chosen_action(), Save | Post | PostAndClose | Delete));
    let fields = header_fields(context, draft).await?;
    let mut consent = Vec::from_iter(draft_notices::consent_field(context, compared).await?);
    let typed_at = refused.and_then(|form| context.moment(&draft.store, "at", &form.at).ok().flatten());
    let saved_at = draft.at.filter(|_| draft.replaces == 0);
    if is_long_ago(context, typed_at.or(saved_at)) {
        consent.push(context.field("is_date_right", FieldKind::Flag));
    }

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

    let add = refused.map_or(context.view.add.as_str(), |form| form.add.as_str());
    let add_error = context.errors().into_iter().find(|invalid| invalid.field == adding::FIELD);
    let kind = word_of(&draft.kind).replace('_', "-");
    let figures = draft_notices::figures(context, compared).await?.into_iter();
    let items =
        crate::catalogue::items(context.db(), page.views.iter().map(|view| view.line.item.as_str()).collect()).await?;
    let template = EditorTemplate {
        l10n: &context.l10n,
        address: context.address_with("done", ""),
        hidden,
        header: render(&fields)?,
        lines: lines_table::render(context, compared, page, &items, refused.map(StockDraftForm::rows))?,
        consent: render(&consent)?.trim().to_owned(),
        notices: draft_notices::html(context, compared).await?,
        may_close_order,
        post_label: context.l10n.find(&format!("post-{kind}")).unwrap_or_else(|| context.tr("post")),
        note: context.tr(&format!("note-{kind}")),
        add,
        new_item: add_error.as_ref().and_then(|_| adding::new_item_link(context, draft, add)),
        add_error: add_error.map(|invalid| forms::as_sentence(&forms::explain(&context.l10n, &invalid))),
        figures: figures.map(|(name, value)| (super::label(&context.l10n, name), value)).collect(),
        links,
    };
    Ok(template.render().map_err(rows::unreadable)?)
}

fn is_long_ago(context: &StockContext, at: Option<DateTime<FixedOffset>>) -> bool {
    at.is_some_and(|at| (context.now - at).num_days() > QUESTIONED_FROM_DAYS)
}
