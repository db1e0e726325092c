//! Reads the form of a draft, a count sheet or a matrix of variants into the draft.

use std::collections::{BTreeMap, BTreeSet};

use chrono::NaiveDate;
use db::Executor;
use domain::item::variant::VARIANTS_MAX;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, LandedCharge, StockDocument, StockDocumentKind};
use domain::validation::{ValidationErrors, check_count};
use domain::validation_error;
use domain::word::from_word;
use sea_orm::DbErr;
use sheets::{DecimalMark, cell};
use web::page_layout::ROWS_SHOWN;

use super::{LineRow, StockDraftForm, moment_text};
use crate::catalogue::{self, ItemFinder, ItemMatch};
use crate::documents::items::NamedGoods;
use crate::pages::context::{StockContext, parse_day, parse_quantity};
use crate::pages::{PageResult, StockPageError};
use crate::rules::document::{check_line, exact_sum};
use crate::{StockError, scans};

struct TypedLine {
    line: DocumentLine,
    /// The row was drawn from the draft's line with this index.
    index: Option<usize>,
}

/// Reads the rows of a form's table. It needs only the catalogue, so a store without its line can use it too.
pub(in crate::pages) struct TypedLineReader<'a> {
    db: &'a dyn Executor,
    finder: ItemFinder<'a>,
    decimals: DecimalMark,
}

impl<'a> TypedLineReader<'a> {
    pub(in crate::pages) async fn new(
        db: &'a dyn Executor,
        today: NaiveDate,
        decimals: DecimalMark,
    ) -> Result<TypedLineReader<'a>, DbErr> {
        Ok(TypedLineReader { db, finder: ItemFinder::new(db, today).await?, decimals })
    }

    /// An error names the number of its row. The lines are of no use if there is one.
    pub(in crate::pages) async fn read(
        &self,
        rows: &[&LineRow],
        errors: &mut ValidationErrors,
    ) -> Result<Vec<DocumentLine>, DbErr> {
        let mut lines = Vec::new();
        for (number, row) in (1_usize..).zip(rows) {
            let mut of_row = ValidationErrors::default();
            lines.push(self.read_row(row, &mut of_row).await?);
            errors.0.extend(of_row.0.into_iter().map(|invalid| invalid.within(&number.to_string(), ".")));
        }
        Ok(lines)
    }

    async fn read_row(&self, row: &LineRow, errors: &mut ValidationErrors) -> Result<DocumentLine, DbErr> {
        let LineRow { item: name, quantity, expected, damaged, price, vat_rate, expires, .. } = row;
        let found = self.finder.find_typed(name).await?.unwrap_or_else(|| ItemMatch::one(name));
        let goods = NamedGoods::read(self.db, name, found).await?;
        let read_quantity = |field, text| parse_quantity(field, text, self.decimals, goods.unit);
        let quantity = read_quantity("quantity", quantity).and_then(|typed| {
            typed
                .or(goods.has_quantity().then_some(Quantity::ONE))
                .ok_or_else(|| validation_error!("quantity", "bad-empty"))
        });
        let quantity = errors.note(quantity);

        let line = DocumentLine {
            damaged: errors.note(read_quantity("damaged", damaged)).unwrap_or_default(),
            expected: errors.note(read_quantity("expected", expected)),
            price: errors.note(cell::optional("price", price, |text| cell::price(text, self.decimals))),
            vat: errors.note(cell::optional("vat_rate", vat_rate, cell::vat)),
            expires: errors.note(parse_day("expires", expires)),
            ..DocumentLine::new(name, quantity)
        };
        Ok(if errors.0.is_empty() { errors.note(goods.convert(line)) } else { line })
    }
}

/// A code that `draft` has already stays as it is, also that of an item which has been merged since.
async fn read_lines(
    context: &StockContext,
    draft: &StockDocument,
    rows: Vec<&LineRow>,
    errors: &mut ValidationErrors,
) -> Result<Vec<TypedLine>, StockError> {
    check_count("lines", rows.len(), ROWS_SHOWN * 10)?;
    let reader = TypedLineReader::new(context.db(), context.today(), context.decimals()).await?;
    let lines = reader.read(&rows, errors).await?.into_iter().zip(rows);
    let own = BTreeSet::from_iter(draft.lines.iter().map(|line| line.item.as_str()));
    let typed = |(line, row): (DocumentLine, &LineRow)| {
        let item = if own.contains(row.item.as_str()) { row.item.clone() } else { line.item };
        TypedLine { line: DocumentLine { item, ..line }, index: row.index.parse().ok() }
    };
    Ok(lines.map(typed).collect())
}

/// A visitor who sees no prices cannot change them. A line keeps its own while it stands for the same goods.
fn with_hidden_price(previous: Option<&DocumentLine>, line: DocumentLine) -> DocumentLine {
    let same = previous.filter(|previous| previous.item == line.item || !previous.description.is_empty());
    DocumentLine {
        price: same.and_then(|same| same.price),
        vat: same.and_then(|same| same.vat),
        invoiced: None,
        ..line
    }
}

fn is_scanned_or_imported(line: &DocumentLine) -> bool {
    line.scans > 0 || !line.article.is_empty() || !line.description.is_empty() || line.billed.is_some()
}

/// Finds the line that each typed one was before. `old` has the lines by their index in the draft.
///
/// The page's rows name their lines. A program's form does not, so there a line is known by its item. One that an
/// invoice or a scanner could not name is known by its quantity, and at last by its position.
fn previous_lines(
    mut old: BTreeMap<usize, DocumentLine>,
    typed: &[TypedLine],
    names_lines: bool,
) -> Vec<Option<DocumentLine>> {
    if names_lines {
        return typed.iter().map(|typed| old.remove(&typed.index?)).collect();
    }

    let rules: [fn(&DocumentLine, &DocumentLine, bool) -> bool; 3] = [
        |old, new, _| old.item == new.item,
        |old, new, _| is_scanned_or_imported(old) && old.quantity == new.quantity,
        |old, _, is_same_row| is_scanned_or_imported(old) && is_same_row,
    ];
    let first = old.keys().next().copied().unwrap_or_default();
    let mut previous = vec![None; typed.len()];
    for is_same in rules {
        for (row, (typed, previous)) in typed.iter().zip(&mut previous).enumerate() {
            if previous.is_none() {
                let found = old.iter().find(|(index, old)| is_same(old, &typed.line, **index == first + row));
                *previous = found.map(|(index, _)| *index).and_then(|index| old.remove(&index));
            }
        }
    }
    previous
}

/// Gives a typed line what the form does not show of the line that it was before.
fn carry_over(kind: StockDocumentKind, previous: DocumentLine, mut line: DocumentLine) -> DocumentLine {
    if kind == StockDocumentKind::Arrival {
        line.expected = previous.expected.filter(|_| previous.item == line.item);
    } else if line.invoiced.is_none() && previous.invoiced.is_some() && line.price == previous.price {
        // The sum is more exact than the price, and holds for as long as the price does.
        if kind != StockDocumentKind::Delivery {
            line.expected = Some(line.quantity);
        }
        let quantity = line.expected.filter(|expected| expected.is_positive());
        line.invoiced = quantity.and_then(|quantity| exact_sum(&previous, quantity));
    }
    let DocumentLine { counted_ms, billed, article, description, scans, .. } = previous;
    DocumentLine { counted_ms, billed, article, description, scans, ..line }
}

fn read_invoice(
    context: &StockContext,
    form: &StockDraftForm,
    draft: &mut StockDocument,
    errors: &mut ValidationErrors,
) {
    let money = |field, text| cell::optional(field, text, |text| cell::money(text, context.decimals()));
    draft.invoice_day = errors.note(parse_day("invoice_day", &form.invoice_day));
    draft.pay_by = errors.note(parse_day("pay_by", &form.pay_by));
    if !context.sees_costs() {
        return;
    }
    draft.invoice_total = errors.note(money("invoice_total", &form.invoice_total));
    let vat = errors.note(cell::optional("charge_vat", &form.charge_vat, cell::vat));
    let spread = from_word(&form.spread).unwrap_or_default();
    draft.charge = errors.note(money("charge", &form.charge)).map(|amount| LandedCharge { amount, vat, spread });
}

/// The form's lines replace the page of the draft's lines that begins at the index `from`.
pub(in crate::pages) async fn read(
    context: &StockContext,
    form: &StockDraftForm,
    mut draft: StockDocument,
    from: usize,
) -> PageResult<StockDocument> {
    let mut errors = ValidationErrors::default();
    let kind = draft.kind;
    draft.version = form.version()?;
    if form.at != moment_text(context, &draft) {
        draft.at = errors.note(context.moment(&draft.store, "at", &form.at));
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
    read_invoice(context, form, &mut draft, &mut errors);
    draft.place = form.place.clone();
    draft.note = form.note.clone();
    draft.due = errors.note(parse_day("due", &form.due));
    draft.is_full = form.is_full;
    draft.reason = from_word(&form.reason).unwrap_or_default();

    let page = from..draft.lines.len().min(from + ROWS_SHOWN);
    let typed = read_lines(context, &draft, form.rows(), &mut errors).await?;
    errors.or(()).map_err(StockPageError::Fields)?;
    let old = page.clone().zip(draft.lines[page.clone()].iter().cloned()).collect();
    let names_lines = form.lines.iter().any(|row| !row.index.is_empty());
    let previous = previous_lines(old, &typed, names_lines);

    // A count is of now, unless somebody has dated it.
    let is_undated = form.at.is_empty() || (draft.is_scanned && draft.replaces == 0);
    let counted_ms = (kind == StockDocumentKind::Count && is_undated).then(|| context.now.timestamp_millis());
    let mut new = Vec::with_capacity(typed.len());
    for (TypedLine { line, .. }, previous) in typed.into_iter().zip(previous) {
        let is_recounted = previous.as_ref().is_none_or(|previous| previous.quantity != line.quantity);
        let line = if context.sees_costs() { line } else { with_hidden_price(previous.as_ref(), line) };
        let line = carry_over(kind, previous.unwrap_or_default(), line);
        new.push(DocumentLine { counted_ms: line.counted_ms.or(counted_ms.filter(|_| is_recounted)), ..line });
    }
    draft.lines.splice(page, new);
    scans::fill_prices(context.db(), &mut draft, &context.principal.stores).await?;
    Ok(draft)
}

/// Adds the rows of a count sheet that have a quantity. An empty row is not counted, which is not the same as zero.
pub(in crate::pages) async fn add_counts(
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

/// Gives each variant of a matrix the quantity of its cell. An empty cell takes its lines out of the draft, and a cell
/// that was not changed leaves them as they are.
pub(in crate::pages) async fn set_matrix(
    context: &StockContext,
    form: &StockDraftForm,
    mut draft: StockDocument,
) -> Result<StockDocument, StockError> {
    check_count("lines", form.lines.len(), VARIANTS_MAX)?;
    draft.version = form.version()?;
    let price = cell::optional("matrix_price", &form.matrix_price, |text| cell::price(text, context.decimals()))?;
    let price = price.filter(|_| context.sees_costs());
    let items = catalogue::items(context.db(), form.lines.iter().map(|row| row.item.as_str()).collect()).await?;
    let is_count = draft.kind == StockDocumentKind::Count;
    let is_undated = draft.at.is_none() || (draft.is_scanned && draft.replaces == 0);
    let counted_ms = (is_count && is_undated).then(|| context.now.timestamp_millis());

    for row in &form.lines {
        let item = items
            .get(&row.item)
            .ok_or_else(|| validation_error!("", "bad-item", given = sheets::excerpt(&row.item)))?;
        let misread =
            |_| validation_error!("", "bad-sheet-quantity", given = sheets::excerpt(&row.quantity), item = item.name);
        let typed = context.quantity("quantity", &row.quantity, item.unit).map_err(misread)?;
        let first = draft.lines.iter().position(|line| line.item == row.item);
        // Goods that were invoiced or sent keep their line, which then says that they are missing.
        let is_expected = draft.kind.receives() && first.is_some_and(|index| draft.lines[index].expected.is_some());
        let typed = typed.filter(|quantity| is_count || !quantity.is_zero()).or(is_expected.then_some(Quantity::ZERO));
        let listed =
            first.map(|_| draft.lines.iter().filter(|line| line.item == row.item).map(|line| line.quantity).sum());
        if typed != listed {
            if item.unit.is_piece() && typed.is_some_and(|quantity| !quantity.is_whole()) {
                return Err(validation_error!("", "bad-not-whole", given = row.quantity, item = item.name).into());
            }
            let old = first.map(|index| draft.lines[index].clone()).unwrap_or_default();
            draft.lines.retain(|line| line.item != row.item);
            let Some(quantity) = typed else { continue };
            let line = DocumentLine { item: row.item.clone(), quantity, counted_ms, scans: 0, ..old };
            check_line(&line).map_err(misread)?;
            draft.lines.insert(first.unwrap_or(draft.lines.len()), line);
        }
        for line in
            draft.lines.iter_mut().filter(|line| line.item == row.item && price.is_some() && line.price != price)
        {
            line.price = price;
            line.invoiced = None;
        }
    }
    scans::fill_prices(context.db(), &mut draft, &context.principal.stores).await?;
    Ok(draft)
}
