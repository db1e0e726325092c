//! The sales of a restaurant or a venue. Its store server is asked for them.

use actix_web::web::Query;
use chrono::NaiveDate;
use serde::Deserialize;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Field, FieldKind, Form};
use web::http_error::HttpResult;
use web::page::Page;
use web::page_layout::Section;
use web::rights::ViewSales;

use super::orders::answer_layout;
use super::{SALES, find, render};
use crate::Fleet;
use crate::wire::NodeAction;

#[derive(Deserialize)]
pub(super) struct NodeSalesQuery {
    node: String,
    #[serde(deserialize_with = "parsed")]
    from: Option<NaiveDate>,
    #[serde(deserialize_with = "parsed")]
    to: Option<NaiveDate>,
}

pub(super) async fn page(page: Page<ViewSales, Fleet>, query: Query<Lenient<NodeSalesQuery>>) -> HttpResult {
    let l10n = &page.l10n;
    let store = find(&page, &query.node)?;
    let figure = store.report.as_ref().and_then(|report| report.figures.first());
    let today = figure.map(|figure| figure.day).unwrap_or_default();
    let from = query.from.unwrap_or(today);
    let to = query.to.unwrap_or(today);

    let fields = vec![
        Field::new("from", l10n.tr("period-from"), FieldKind::Day).with(from.to_string()),
        Field::new("to", l10n.tr("period-to"), FieldKind::Day).with(to.to_string()),
    ];
    let mut period = Section::new(l10n.tr("period"));
    period.filter = Some(Form::get(SALES, fields, l10n.tr("show")).hidden("node", &store.name));

    let action = NodeAction::Sales { language: page.principal.language, days: [from, to] };
    let answer = page.order(&store.name, action, "", "").await;
    let title = format!("{}: {}", page.directory.current().node_name(&store.name), l10n.tr("link-product-sales"));
    render(&page, &title, "", answer_layout(&page, &store.name, vec![period], answer))
}
