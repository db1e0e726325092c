//! The table of a document's lines. It has only the columns that the document's kind and its lines need.

use std::collections::BTreeSet;

use domain::money::Money;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, DocumentState, StockDocument, StockDocumentKind};
use web::report::{ReportBuilder, ReportCell, ReportColumn, ReportTable};

use super::context::StockContext;
use crate::catalogue::{self, NamesByCode};
use crate::reports::line_effects;
use crate::{StockError, ledger};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum LineFilter {
    All,
    Differing,
}

pub(super) struct LinePage {
    pub(super) table: ReportTable,
    /// It has the item of each row, or an empty text if that is not in the catalogue.
    pub(super) items: Vec<String>,
    pub(super) has_more: bool,
}

/// A line with what it did, or for the draft of a count what it would do.
struct LineView<'a> {
    number: usize,
    line: &'a DocumentLine,
    /// The report of differences has one row for an item, so there it is the sum of the item's lines.
    counted: Quantity,
    change: Quantity,
    value: Option<Money>,
}

impl LineView<'_> {
    /// The differences of a count that is not posted are not known yet.
    fn may_differ(&self, document: &StockDocument) -> bool {
        let agrees_with_book = document.state == DocumentState::Posted && self.change.is_zero();
        self.line.differs() || (document.kind == StockDocumentKind::Count && !agrees_with_book)
    }
}

type LineColumns<'a> = ReportBuilder<&'a LineView<'a>>;

pub(super) async fn read(
    context: &StockContext,
    document: &StockDocument,
    from: usize,
    limit: usize,
    filter: LineFilter,
) -> Result<LinePage, StockError> {
    let is_posted = document.state == DocumentState::Posted;
    let effects = line_effects(context.db(), document).await?;
    let totals = document.quantities();
    let all = document.lines.iter().zip(effects).enumerate().map(|(index, (line, effect))| LineView {
        number: index + 1,
        line,
        counted: if filter == LineFilter::Differing { totals[line.item.as_str()] } else { line.quantity },
        change: effect.quantity,
        value: is_posted.then(|| context.method().of(effect.value)),
    });
    let wanted = all.filter(|view| filter == LineFilter::All || view.may_differ(document));
    let mut views: Vec<LineView> = wanted.skip(from).take(limit.saturating_add(1)).collect();
    let has_more = views.len() > limit;
    views.truncate(limit);

    if document.kind == StockDocumentKind::Count && !is_posted {
        compare_with_book(context, document, &mut views).await?;
        if filter == LineFilter::Differing {
            views.retain(|view| !view.change.is_zero());
        }
    }

    let names = NamesByCode::of(context.db(), views.iter().map(|view| view.line.item.as_str()).collect()).await?;
    let mut columns = item_columns(context, document, &views, &names);
    // A supplier does not know our codes. Programs rely on the columns of the file.
    if document.kind == StockDocumentKind::Order && !context.wants_file() {
        let items = catalogue::items(context.db(), views.iter().map(|view| view.line.item.as_str()).collect()).await?;
        columns = columns
            .text("barcode", |view| {
                items.get(&view.line.item).and_then(|item| item.barcodes.first()).map_or("", String::as_str)
            })
            .word("unit", |view| items.get(&view.line.item).map_or("", |item| item.unit.symbol()));
    }
    let columns = add_quantity_columns(columns, context, document, &views);
    let table = add_money_columns(columns, document, &views).table();

    let known_item =
        |view: &LineView| if names.get(&view.line.item).is_empty() { String::new() } else { view.line.item.clone() };
    Ok(LinePage { table, items: views.iter().map(known_item).collect(), has_more })
}

/// Works out what a count would change. An item on several lines gets its whole difference on the last one.
async fn compare_with_book(
    context: &StockContext,
    document: &StockDocument,
    views: &mut [LineView<'_>],
) -> Result<(), StockError> {
    let dated = StockDocument { at: document.at.or(Some(context.now)), lines: Vec::new(), ..document.clone() };
    let counted = document.quantities();
    let mut seen = BTreeSet::new();
    for view in views.iter_mut().rev() {
        let item = view.line.item.as_str();
        if !seen.insert(item) {
            continue;
        }
        let at_ms = dated.moment_of(view.line).timestamp_millis();
        let book = ledger::quantity_before(context.db(), &document.store, item, &document.place, at_ms).await?;
        view.change = counted[item] - book;
    }
    Ok(())
}

fn item_columns<'a>(
    context: &StockContext,
    document: &StockDocument,
    views: &'a [LineView<'a>],
    names: &NamesByCode,
) -> LineColumns<'a> {
    let name = |line: &DocumentLine| match names.get(&line.item) {
        "" => context.tr("not-in-catalogue"),
        name => name.to_owned(),
    };
    let mut columns =
        ReportBuilder::new(views).text("item", |view| &view.line.item).text("name", |view| name(view.line));
    if document.state == DocumentState::Draft {
        if views.iter().any(|view| !view.line.description.is_empty()) {
            columns = columns.text("in_file", |view| &view.line.description);
        }
        columns = columns.count("line", |view| view.number);
    }
    columns
}

fn add_quantity_columns<'a>(
    mut columns: LineColumns<'a>,
    context: &StockContext,
    document: &StockDocument,
    views: &[LineView],
) -> LineColumns<'a> {
    if views.iter().any(|view| view.line.expected.is_some()) {
        columns = columns.quantity("expected", |view| view.line.expected);
    }

    if document.kind == StockDocumentKind::Count {
        let time = |at_ms| context.time(&document.store, at_ms);
        columns = columns
            .text("at", |view| view.line.counted_ms.map(time).unwrap_or_default())
            .quantity("book", |view| view.counted - view.change)
            .quantity("counted", |view| view.counted)
            .quantity("difference", |view| view.change);
    } else {
        let heading = if document.kind.receives() { "received" } else { "quantity" };
        columns = columns.quantity(heading, |view| view.line.quantity);
    }

    if views.iter().any(|view| view.line.differs()) {
        columns = columns
            .quantity("difference", |view| difference_from_expected(view.line))
            .quantity("damaged", |view| view.line.damaged)
            .quantity("accepted", |view| view.line.accepted());
    }
    if views.iter().any(|view| view.line.expires.is_some()) {
        columns = columns.text("expires", |view| view.line.expires.map(|day| day.to_string()).unwrap_or_default());
    }
    columns
}

fn difference_from_expected(line: &DocumentLine) -> Option<Quantity> {
    line.expected.map(|expected| line.quantity - expected).filter(|quantity| !quantity.is_zero())
}

fn add_money_columns<'a>(
    mut columns: LineColumns<'a>,
    document: &StockDocument,
    views: &[LineView],
) -> LineColumns<'a> {
    if views.iter().any(|view| view.line.price.is_some()) {
        columns = columns.column(ReportColumn::money("price"), |view| price_cell(view.line));
    }

    if document.kind.has_supplier() {
        columns = columns
            .money("amount", |view| view.line.amount().minor())
            .summed()
            .text("vat_rate", |view| view.line.vat.map(|rate| rate.to_string()).unwrap_or_default())
            .money("vat", |view| view.line.vat_amount().minor())
            .summed();
    } else if document.state == DocumentState::Posted && document.kind != StockDocumentKind::Move {
        // Only a count changes stock in both directions, so only its values keep their sign.
        let is_signed = document.kind == StockDocumentKind::Count;
        let minor = |value: Money| if is_signed { value.minor() } else { value.abs().minor() };
        columns = columns.money("value", |view| view.value.map(minor)).summed();
    }
    columns
}

/// A price with a third decimal is no amount of money, so it is shown as text.
fn price_cell(line: &DocumentLine) -> ReportCell {
    let Some(price) = line.price else { return ReportCell::Text(String::new()) };
    match price.exact() {
        Some(amount) => ReportCell::Money(amount),
        None => ReportCell::Text(price.to_string()),
    }
}
