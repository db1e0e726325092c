//! Sets the stock of one item, with a reason. It posts a count or a write-off.

use actix_web::web::Query;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind, WriteOffReason};
use domain::validation_error;
use domain::word::{from_word, word_of};
use serde::Deserialize;
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form, button, choice};
use web::page::Page;
use web::page_layout::{Section, redirect};

use super::context::{StockContext, StoreSelection, ViewQuery};
use super::{ADJUST, ITEM, PageResult, STOCK, StockBackend};
use crate::catalogue::{self, NamesByCode};
use crate::rights::HandleGoods;
use crate::{StockError, balances};

const REASONS: [WriteOffReason; 5] = [
    WriteOffReason::Damaged,
    WriteOffReason::Expired,
    WriteOffReason::Lost,
    WriteOffReason::Stolen,
    WriteOffReason::OwnUse,
];

#[derive(Deserialize)]
pub(super) struct AdjustQuery {
    item: String,
}

#[derive(Deserialize)]
pub(super) struct AdjustForm {
    store: String,
    quantity: String,
    /// Anything but a reason for a write-off means that the goods were counted.
    reason: String,
}

async fn draw(context: &StockContext, item: &str) -> PageResult {
    let names = NamesByCode::of(context.db(), vec![item]).await?;
    let name = Some(names.get(item)).filter(|name| !name.is_empty()).ok_or(StockError::Unknown)?;
    let stores = context.stores().await?;
    let unit = catalogue::unit_of(context.db(), item).await?;
    let mut section = Section::new(context.tr("tab-stock"));
    for balance in balances::of_item(context.db(), item, context.scope("").as_deref(), context.method()).await? {
        let quantity = context.l10n.quantity(Quantity::from_thousandths(balance.quantity), unit);
        section.facts.push((context.store_name(&balance.store), quantity));
    }

    let gone = REASONS.iter().map(|reason| choice(word_of(reason), context.l10n.word(word_of(reason))));
    let reasons = [choice("counted", context.tr("adjust-counted"))].into_iter().chain(gone).collect();
    let mut fields = Vec::from_iter(context.store_field(&stores, context.store(&stores)?, StoreSelection::One));
    fields.push(context.field("reason", FieldKind::Choice(reasons)));
    fields.push(Field::new("quantity", context.tr("column-quantity"), FieldKind::Text).help(context.tr("adjust-help")));
    let form = Form::post("", context.current_address(), vec![button("adjust", context.tr("adjust-apply"))]);
    section.forms.push(form.fields(fields));
    context.render(context.l10n.tr_with("adjust-title", [("name", name.into())]), STOCK, vec![section])
}

pub(super) async fn page(
    page: Page<HandleGoods, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<AdjustQuery>>,
) -> PageResult {
    draw(&StockContext::new(page.erase_right(), ADJUST, view), &query.item).await
}

async fn post(context: &StockContext, item: &str, form: &AdjustForm) -> PageResult<()> {
    let stores = context.stores().await?;
    let store = stores.get(&form.store).or(stores.first().filter(|_| stores.len() == 1));
    let store = store.ok_or_else(|| validation_error!("store", "bad-store", given = sheets::excerpt(&form.store)))?;
    let unit = catalogue::unit_of(context.db(), item).await?;
    let quantity = context.quantity("quantity", &form.quantity, unit)?;
    let line = DocumentLine::new(item, quantity.ok_or_else(|| validation_error!("quantity", "bad-empty"))?);
    let mut document = match from_word(&form.reason) {
        Some(reason) => StockDocument { reason, ..StockDocument::new(StockDocumentKind::WriteOff, store) },
        None => StockDocument::new(StockDocumentKind::Count, store),
    };
    document.lines.push(line);
    context.stock().enter(&context.principal.name, document).await?;
    Ok(())
}

pub(super) async fn act(
    page: Page<HandleGoods, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<AdjustQuery>>,
    FormBody(form): FormBody<Lenient<AdjustForm>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), ADJUST, view);
    match post(context, &query.item, &form).await {
        Ok(()) => Ok(redirect(&with_query(ITEM, [("item", query.item.as_str()), ("done", "posted")]))),
        Err(error) => {
            context.refuse_form(error, form.pairs)?;
            draw(context, &query.item).await
        }
    }
}
