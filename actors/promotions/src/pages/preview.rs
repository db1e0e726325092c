//! Shows beside the form of a promotion what it will do, and a basket that the till's own code has priced.

use actix_web::HttpResponse;
use actix_web::http::header::ContentType;
use domain::item::Item;
use domain::limits::AMOUNT_MAX;
use domain::money::Money;
use domain::promotion::{ID_MAX, Promotion, PromotionGoods};
use domain::quantity::Quantity;
use domain::rounding::line_amount;
use link::datasets::encoded;
use messages::codec::from_body;
use messages::v1::catalogue::ITEMS;
use sea_orm::DbErr;
use serde_json::{Value, json};
use web::body::FormBody;
use web::components::{Panel, PanelRow};
use web::forms::lenient::Lenient;
use web::forms::rows_of;
use web::http_error::{HttpError, HttpResult};

use super::contributions::one_of;
use super::record::RecordForm;
use super::trial::{self, TrialLine, TrialQuery};
use super::{EditorPage, editor, promotion, refusal, sentence};
use crate::book::{BookError, BookRecord};
use crate::catalogue;

/// A draft needs a valid number to be priced, though the preview stores nothing.
const PREVIEW_ID: u32 = ID_MAX;
/// An example for a group is looked for among this many items.
const SEARCHED_MAX: u64 = 5_000;
const PIECES_MAX: i64 = 1_000;

pub(super) async fn panels(page: EditorPage, FormBody(mut form): FormBody<Lenient<RecordForm>>) -> HttpResult {
    // The name changes no price, and people often type it last.
    form.value.name = page.tr("new-promotion");
    form.pairs.insert(0, ("name".to_owned(), form.value.name.clone()));

    let mut summary = Panel { title: page.tr("preview-title"), ..Panel::default() };
    let mut basket = None;
    match read_valid(&page, &form).await {
        Ok(draft) => {
            let facts = promotion::scope_facts(&page, &page.l10n, &draft).await.map_err(HttpError::internal)?;
            summary.lead = sentence::of_promotion(&page, &draft).await.map_err(HttpError::internal)?;
            summary.rows = facts
                .into_iter()
                .map(|(name, value)| PanelRow { title: format!("{name}: {value}"), ..PanelRow::default() })
                .collect();
            basket = example(&page, draft).await.map_err(|error| refusal(&page.l10n, error))?;
            if basket.is_none() {
                summary.footnote = page.tr("preview-no-basket");
            }
        }
        Err(refused) => summary.empty = refused.message(&page.l10n),
    }
    let html: String = [&summary].into_iter().chain(&basket).map(Panel::to_string).collect();
    Ok(HttpResponse::Ok().insert_header(ContentType::html()).body(html))
}

async fn read_valid(page: &EditorPage, form: &Lenient<RecordForm>) -> Result<Promotion, HttpError> {
    let mut draft = editor::read(page, &page.l10n, PREVIEW_ID, form).await?;
    draft.complete(None);
    draft.check().map_err(|invalid| refusal(&page.l10n, invalid))?;
    Ok(draft)
}

/// The example basket needs this much of some goods.
pub(super) struct WantedGoods {
    pub(super) goods: PromotionGoods,
    pieces: i64,
    amount: Money,
}

/// Returns the least that earns the offer.
pub(super) fn wanted_goods(draft: &Promotion) -> Vec<WantedGoods> {
    let offer = json!(draft.offer);
    let Some((kind, terms)) = offer.as_object().and_then(|offer| offer.iter().next()) else { return Vec::new() };
    let wanted = |goods: &Value, count: &Value| WantedGoods {
        goods: serde_json::from_value(goods.clone()).unwrap_or_default(),
        pieces: count.as_i64().unwrap_or(1),
        amount: Money::ZERO,
    };
    let own = wanted(&json!(draft.goods), &terms["count"]);
    let first_step = terms[0]["from"].clone();
    match kind.as_str() {
        "kit" => rows_of(terms, "parts").map(|part| wanted(&part["goods"], &part["count"])).collect(),
        "gift" => vec![own, wanted(&terms["gift"], &Value::Null)],
        "threshold" => vec![WantedGoods { amount: serde_json::from_value(first_step).unwrap_or_default(), ..own }],
        "steps" => {
            let least: Quantity = serde_json::from_value(first_step).unwrap_or_default();
            vec![WantedGoods { pieces: (least.thousandths() + 999) / 1_000, ..own }]
        }
        _ => vec![own],
    }
}

/// Prefers what is sold by the piece, since most offers count pieces.
async fn sample_item(page: &EditorPage, goods: &PromotionGoods) -> Result<Option<Item>, DbErr> {
    let reader = &page.database.reader;
    let mut items: Vec<Item> =
        catalogue::by_keys(reader, ITEMS, goods.items.iter().map(String::as_str)).await?.into_values().collect();
    if items.is_empty() {
        let rows = encoded::page(reader, ITEMS, "", None, SEARCHED_MAX).await?;
        items.extend(rows.iter().filter_map(|row| from_body::<Item>(&row.body).ok()));
    }
    items.retain(|item| goods.has(&one_of(item)) && item.price.rounded().is_positive());
    Ok(items.into_iter().min_by_key(|item| (!one_of(item).is_discountable, !item.unit.is_piece())))
}

/// Returns `None` if the catalogue has nothing to make an example from.
async fn example(page: &EditorPage, draft: Promotion) -> Result<Option<Panel>, BookError> {
    let mut lines = Vec::new();
    for WantedGoods { goods, pieces, amount } in wanted_goods(&draft) {
        let Some(item) = sample_item(page, &goods).await? else { return Ok(None) };
        let pieces = pieces.max(amount.minor() / item.price.rounded().minor() + 1);
        let quantity = Quantity::from_thousandths(pieces.min(PIECES_MAX) * 1_000);
        if pieces > PIECES_MAX || line_amount(item.price, quantity) > AMOUNT_MAX {
            return Ok(None);
        }
        lines.push(TrialLine { quantity, item });
    }
    let unconditional = Promotion { when: None, ..draft };
    let lines = trial::run(page, &page.l10n, Some(&unconditional), &TrialQuery::default(), lines).await?.lines;

    let regular: Money = lines.iter().map(|line| line.regular).sum();
    let paid: Money = lines.iter().map(|line| line.amount).sum();
    let row = |title, amount: Money| PanelRow { title, value: page.amount(amount), ..PanelRow::default() };
    let mut rows = Vec::from_iter(lines.into_iter().map(|line| row(line.description, line.regular)));
    rows.extend([row(page.tr("try-saves"), regular - paid), row(page.tr("try-pays"), paid)]);
    Ok(Some(Panel { title: page.tr("preview-basket"), rows, footnote: page.tr("preview-note"), ..Panel::default() }))
}
