//! An operator's page of one node: its actors, dead letters and parked documents, and the orders about them.

use actix_web::web::Query;
use serde::Deserialize;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form, button, choice};
use web::http_error::HttpResult;
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::OperateNode;
use web::texts::Localizer;

use super::orders::{reason_field, refusal, send_order};
use super::{ACTORS, NODE, NodeQuery, address, clock_of, find, grid_table, render};
use crate::Fleet;
use crate::wire::{Grid, NodeAction};
use crate::wording::node_title;

const ACTOR_ORDERS: [&str; 5] = ["restart", "start", "stop", "pause", "resume"];

#[derive(Deserialize)]
pub(super) struct NodeOrderForm {
    #[serde(rename = "do")]
    button: NodeButton,
    node: String,
    path: String,
    order: String,
    /// It names a till and a sequence number, as in "S1/2 #117".
    document: String,
    why: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum NodeButton {
    Order,
    PutAwayLetters,
    Retry,
    PutAway,
    #[serde(other)]
    Unknown,
}

impl NodeOrderForm {
    fn action(&self) -> Option<NodeAction> {
        match self.button {
            NodeButton::Order => Some(NodeAction::Actor { path: self.path.clone(), order: self.order.clone() }),
            NodeButton::PutAwayLetters => Some(NodeAction::PutAwayLetters),
            NodeButton::Retry => Some(NodeAction::RetryParked),
            NodeButton::PutAway => {
                let (till, sequence) = self.document.rsplit_once(" #")?;
                Some(NodeAction::PutAwayParked { till: till.to_owned(), sequence: sequence.parse().ok()? })
            }
            NodeButton::Unknown => None,
        }
    }
}

pub(super) async fn page(page: Page<OperateNode, Fleet>, query: Query<Lenient<NodeQuery>>) -> HttpResult {
    render_actors(&page, &query.node, query.flash(&page.l10n)).await
}

pub(super) async fn submit(
    page: Page<OperateNode, Fleet>,
    FormBody(form): FormBody<Lenient<NodeOrderForm>>,
) -> HttpResult {
    let node = find(&page, &form.node)?.name;
    let action = form.action().unwrap_or(NodeAction::Unknown);
    match send_order(&page, &node, action, &form.why).await {
        Ok(()) => Ok(redirect(&(address(ACTORS, &node) + "&done=yes"))),
        Err(refusal) => render_actors(&page, &node, Flash::refused(refusal, form.pairs)).await,
    }
}

async fn render_actors(page: &Page<OperateNode, Fleet>, name: &str, mut flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let node = find(page, name)?;
    let mut grids = page.order(&node.name, NodeAction::Look, "", "").await.unwrap_or_else(|rejection| {
        flash.refusal.get_or_insert(refusal(l10n, &rejection));
        Vec::new()
    });
    // Parked documents need a decision, so they come first.
    grids.sort_by_key(|grid| (grid.rows.is_empty(), grid.title != "parked"));

    let mut sections = Vec::new();
    for grid in &grids {
        let mut section = Section::of(grid_table(l10n, grid, &clock_of(page, name)));
        section.forms = forms(l10n, name, grid);
        sections.push(section);
    }
    if let Some(first) = sections.first_mut() {
        first.links.push((l10n.tr("go-back"), address(NODE, name)));
    }
    let title = format!("{}: {}", node_title(l10n, &page.directory.current(), name), l10n.tr("grid-actors"));
    render(page, &title, "", PageLayout { flash, sections, ..PageLayout::default() })
}

fn forms(l10n: &Localizer, node: &str, grid: &Grid) -> Vec<Form> {
    let form = |title: &str, action: &'static str| {
        let label = l10n.tr(&format!("act-{}", action.replace('_', "-")));
        Form::post(title, ACTORS, vec![button(action, label)]).hidden("node", node)
    };
    let select = |name, label, choices| Field::new(name, l10n.tr(label), FieldKind::Choice(choices));
    let rows = grid.rows.iter().filter(|row| row.len() > 1);
    match grid.title.as_str() {
        _ if grid.rows.is_empty() => Vec::new(),
        "actors" => {
            let orders = ACTOR_ORDERS.map(|order| choice(order, l10n.word(order)));
            let actors = rows.map(|row| choice(&row[0], &row[0])).collect();
            let fields = vec![
                select("path", "column-actor", actors),
                select("order", "column-order", orders.into()),
                reason_field(l10n),
            ];
            vec![form(&l10n.tr("act-order"), "order").fields(fields)]
        }
        "letters" => vec![form("", "put_away_letters").note(l10n.tr("act-put-away-letters-note"))],
        "parked" => {
            let mut first_of_each_till: Vec<_> = rows.collect();
            first_of_each_till.dedup_by_key(|row| &row[0]);
            let documents = first_of_each_till.into_iter().map(|row| format!("{} #{}", row[0], row[1]));
            let documents = documents.map(|document| choice(&document, &document)).collect();
            let fields = vec![select("document", "column-document", documents), reason_field(l10n)];
            let put_away = form(&l10n.tr("act-put-away"), "put_away").note(l10n.tr("act-put-away-note"));
            vec![form("", "retry"), put_away.fields(fields)]
        }
        _ => Vec::new(),
    }
}
