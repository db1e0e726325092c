//! One article of a scale: a preview of its label, and what the scale actually holds under its PLU.

use std::sync::Arc;

use actix_web::HttpResponse;
use actix_web::http::header;
use actix_web::web::{Path, Query};
use askama::Template;
use devices::label_scale::picture::{self, PrintedLabel};
use devices::label_scale::{ItemUnit, ScaleItem};
use domain::quantity::Quantity;
use serde::Deserialize;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::rights::ViewStores;
use web::table::{Cell, Table, TableOf};
use web::texts::Localizer;

use super::PATH;
use super::one::{assortment, keeper};
use crate::pages::{ScalesState, busy};
use crate::plan::ScalePlan;
use crate::reconciler::ReadBackResult;
use crate::requests::ReadBack;
use crate::rights::OperateScales;

/// The weight in the label preview.
const PREVIEW_WEIGHT: Quantity = Quantity::from_thousandths(500);

#[derive(Template)]
#[template(path = "scale_article.html")]
struct ArticleTemplate<'a> {
    l10n: &'a Localizer,
    /// The URL of the scale's page.
    address: String,
    plu: u32,
    table: String,
    /// Why the article could not be read from the scale.
    failure: Option<String>,
    is_read_back: bool,
}

#[derive(Debug, Default, Deserialize)]
pub struct ArticleQuery {
    /// Also read the article from the scale.
    #[serde(default)]
    read: bool,
}

struct PlannedArticle {
    item: ScaleItem,
    plan: Arc<ScalePlan>,
}

async fn find_article(page: &Page<ViewStores, ScalesState>, name: &str, plu: u32) -> Result<PlannedArticle, HttpError> {
    let assortment = assortment(page, name).await?;
    if let Some(plan) = &assortment.wanted
        && let Some(article) = plan.items.get(&plu)
    {
        return Ok(PlannedArticle { item: article.item.clone(), plan: plan.clone() });
    }
    Err(HttpError::not_found(page.l10n.tr_with("article-unknown", [("plu", plu.into()), ("name", name.into())])))
}

pub async fn page(
    page: Page<ViewStores, ScalesState>,
    path: Path<(String, u32)>,
    query: Query<ArticleQuery>,
) -> HttpResult {
    let (name, plu) = path.into_inner();
    if query.read && !page.may(OperateScales) {
        return Err(HttpError::right_missing(&page.principal, OperateScales));
    }
    let l10n = &page.l10n;
    let article = find_article(&page, &name, plu).await?;

    let mut found = None;
    let mut failure = None;
    if query.read {
        match keeper(&page, &name)?.reference().ask(ReadBack { plu }).await.map_err(busy(l10n))? {
            Ok(compared) => found = Some(compared),
            Err(error) => failure = Some(l10n.tr_with("article-unread", [("failure", error.to_string().into())])),
        }
    }

    let body = ArticleTemplate {
        l10n,
        address: super::scale_address(&name),
        plu,
        table: facts(l10n, &article.item, found.as_ref()).render().unwrap_or_default(),
        failure,
        is_read_back: query.read,
    };
    page.render(&article.item.name, PATH, &body)
}

type ArticleField = (&'static str, fn(&Localizer, &ScaleItem) -> String);

const FACTS: [ArticleField; 8] = [
    ("column-name", |_, item| item.name.clone()),
    ("column-price", |l10n, item| l10n.money(item.price)),
    ("article-unit", |l10n, item| {
        l10n.tr(if item.unit == ItemUnit::Weight { "article-weight" } else { "article-piece" })
    }),
    ("article-code", |_, item| item.code.to_string()),
    ("article-prefix", |_, item| format!("{:02}", item.barcode_prefix)),
    ("article-tare", |l10n, item| l10n.number(&item.tare.to_string())),
    ("article-shelf-life", |_, item| item.shelf_life_days.to_string()),
    ("article-text", |_, item| item.text.clone()),
];

/// Expected and actual values side by side. Fields that the scale's protocol does not carry are not compared.
fn facts(l10n: &Localizer, item: &ScaleItem, compared: Option<&ReadBackResult>) -> Table {
    let mut facts = TableOf::new(l10n.tr("article-caption"), FACTS)
        .text(l10n.tr("column-fact"), |(fact, _)| l10n.tr(fact))
        .text(l10n.tr("column-wanted"), |(_, value_of)| Cell::text(value_of(l10n, item)).tone("wide"));
    if let Some(ReadBackResult { kept, found }) = compared {
        facts = facts.text(l10n.tr("column-found"), |(_, value_of)| {
            let Some(found) = found else { return Cell::text(l10n.tr("article-missing")).tone("bad") };
            let expected = value_of(l10n, kept);
            if expected != value_of(l10n, item) {
                return Cell::text(l10n.tr("article-unsaid")).tone("quiet");
            }
            let actual = value_of(l10n, found);
            let tone = if actual == expected { "good" } else { "bad" };
            Cell::text(actual).tone(tone)
        });
    }
    facts.or(String::new())
}

/// Draws the label of half a kilogram or pound, or of one piece, packed today.
pub async fn label(page: Page<ViewStores, ScalesState>, path: Path<(String, u32)>) -> HttpResult {
    let (name, plu) = path.into_inner();
    let PlannedArticle { item, plan } = find_article(&page, &name, plu).await?;
    let quantity = if item.unit == ItemUnit::Weight { PREVIEW_WEIGHT } else { Quantity::ONE };
    let barcode = picture::barcode(&item, quantity, plan.value).unwrap_or_default();
    let directory = page.site.directory();
    let label = PrintedLabel {
        item: &item,
        quantity,
        packed_on: page.clock.now().date_naive(),
        barcode: &barcode,
        shop: directory.store_name(page.store.as_str()),
        wording: if plan.weight_unit.is_metric() { &picture::METRIC_WORDING } else { &picture::POUND_WORDING },
    };
    Ok(HttpResponse::Ok().insert_header((header::CONTENT_TYPE, "image/svg+xml")).body(picture::svg(&label)))
}
