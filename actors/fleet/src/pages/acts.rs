//! Orders from the pages: a store administrator's to tills, and an operator's to actors and parked documents.

use actix_web::web::Query;
use web::body::FormBody;
use web::forms::{ACTION, Field, FieldKind, Form, FormData, button, choice, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::{OperateNode, OperateTills};
use web::texts::Localizer;

use super::{ACTORS, NODE, address, called, clock_of, find, node, render, table};
use crate::Fleet;
use crate::view::{NodeContact, NodeNow};
use crate::wire::{Grid, NodeAction, OrderRejection, store_of};

/// What fits on the narrowest screen of a till.
pub(super) const MESSAGE_CHARS_MAX: usize = 76;
const WHY_CHARS_MAX: usize = 200;

pub(super) fn why(l10n: &Localizer) -> Field {
    Field::new("why", l10n.tr("column-why"), FieldKind::Text)
}

/// A line that somebody typed.
pub(super) fn line<'a>(
    l10n: &Localizer,
    sent: &'a FormData,
    name: &str,
    chars_max: usize,
) -> Result<&'a str, HttpError> {
    match text(sent, name) {
        text if text.chars().count() > chars_max || text.contains(char::is_control) => {
            Err(HttpError::against_rules(l10n.tr_with("act-too-long", [("max", chars_max.into())])))
        }
        text => Ok(text),
    }
}

pub(super) fn reason<'a>(l10n: &Localizer, sent: &'a FormData) -> Result<&'a str, HttpError> {
    line(l10n, sent, "why", WHY_CHARS_MAX)
}

pub(super) fn refusal(l10n: &Localizer, refused: &OrderRejection) -> HttpError {
    HttpError::conflict(refused.message(l10n))
}

async fn order<R>(page: &Page<R, Fleet>, node: &str, act: NodeAction, sent: &FormData) -> Result<(), HttpError> {
    let done = page.order(node, act, &page.principal.name, reason(&page.l10n, sent)?).await;
    done.map(drop).map_err(|refused| refusal(&page.l10n, &refused))
}

/// The server above does it. Of a head office's processes, only the one that holds the link can.
async fn send_catalogue(page: &Page<OperateTills, Fleet>, node: &NodeNow, sent: &FormData) -> Result<(), HttpError> {
    let now = page.now();
    let above = if node.is_till() { store_of(&node.name) } else { "" };
    let mut done = Err(refusal(&page.l10n, &OrderRejection::new("offline", "")));
    for server in now
        .nodes
        .iter()
        .filter(|node| !node.is_till() && store_of(&node.name) == above && node.contact == NodeContact::Online)
    {
        if done.is_err() {
            done = order(page, &server.name, NodeAction::SendCatalogue { node: node.name.clone() }, sent).await;
        }
    }
    done
}

async fn act_at_till(page: &Page<OperateTills, Fleet>, node: &NodeNow, sent: &FormData) -> Result<(), HttpError> {
    let unknown = || refusal(&page.l10n, &OrderRejection::new("unknown_act", ""));
    let act = match text(sent, ACTION) {
        "send_catalogue" => return send_catalogue(page, node, sent).await,
        _ if !node.is_till() => return Err(unknown()),
        "message" => NodeAction::Message { text: line(&page.l10n, sent, "text", MESSAGE_CHARS_MAX)?.to_owned() },
        "lock" => NodeAction::Lock,
        "close_shift" => NodeAction::CloseShift { shift: text(sent, "shift").parse().map_err(|_| unknown())? },
        "restart" => NodeAction::Actor { path: "sales/till".to_owned(), order: "restart".to_owned() },
        _ => return Err(unknown()),
    };
    order(page, &node.name, act, sent).await
}

pub(super) async fn at_till(page: Page<OperateTills, Fleet>, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let node = find(&page, text(&sent, "node"))?;
    match act_at_till(&page, &node, &sent).await {
        Ok(()) => Ok(redirect(&(address(NODE, &node.name) + "&done=yes"))),
        Err(refusal) => node::render_node(&page, &node.name, Flash::refused(refusal, sent)).await,
    }
}

fn forms(l10n: &Localizer, node: &str, grid: &Grid) -> Vec<Form> {
    let form = |title: &str, button| Form::post(title, ACTORS, vec![button]).hidden("node", node);
    let press = |act: &'static str| button(act, l10n.tr(&format!("act-{}", act.replace('_', "-"))));
    let among = |name, label, choices| Field::new(name, l10n.tr(label), FieldKind::Choice(choices));
    let rows = grid.rows.iter().filter(|row| row.len() > 1);
    match grid.title.as_str() {
        _ if grid.rows.is_empty() => Vec::new(),
        "actors" => {
            let orders = ["restart", "start", "stop", "pause", "resume"].map(|it| choice(it, l10n.word(it)));
            let actors = rows.map(|row| choice(&row[0], &row[0])).collect();
            let fields =
                vec![among("path", "column-actor", actors), among("order", "column-order", orders.into()), why(l10n)];
            vec![form(&l10n.tr("act-order"), press("order")).fields(fields)]
        }
        "letters" => vec![form("", press("put_away_letters")).note(l10n.tr("act-put-away-letters-note"))],
        "parked" => {
            let mut firsts: Vec<_> = rows.collect();
            firsts.dedup_by_key(|row| &row[0]);
            let firsts = firsts.into_iter().map(|row| format!("{} #{}", row[0], row[1])).map(|it| choice(&it, &it));
            let fields = vec![among("document", "column-document", firsts.collect()), why(l10n)];
            let put_away = form(&l10n.tr("act-put-away"), press("put_away")).note(l10n.tr("act-put-away-note"));
            vec![form("", press("retry")), put_away.fields(fields)]
        }
        _ => Vec::new(),
    }
}

async fn shown(page: &Page<OperateNode, Fleet>, name: &str, mut flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let node = find(page, name)?;
    let mut grids = page.order(&node.name, NodeAction::Look, "", "").await.unwrap_or_else(|refused| {
        flash.refusal.get_or_insert(refusal(l10n, &refused));
        Vec::new()
    });
    // What needs a decision comes first.
    grids.sort_by_key(|grid| (grid.rows.is_empty(), grid.title != "parked"));
    let section = |grid: &Grid| {
        let mut section = Section::of(table(l10n, grid, &clock_of(page, name)));
        section.forms = forms(l10n, name, grid);
        section
    };
    let mut sections: Vec<Section> = grids.iter().map(section).collect();
    sections.iter_mut().take(1).for_each(|first| first.links.push((l10n.tr("go-back"), address(NODE, name))));
    let title = format!("{}: {}", called(l10n, &page.directory.current(), name), l10n.tr("grid-actors"));
    render(page, &title, "", PageLayout { flash, sections, ..PageLayout::default() })
}

pub(super) async fn actors(page: Page<OperateNode, Fleet>, query: Query<FormData>) -> HttpResult {
    let done = (!text(&query, "done").is_empty()).then(|| page.tr("act-done"));
    shown(&page, text(&query, "node"), Flash::done(done)).await
}

pub(super) async fn at_node(page: Page<OperateNode, Fleet>, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let node = find(&page, text(&sent, "node"))?.name;
    let [path, name, document] = ["path", "order", "document"].map(|name| text(&sent, name).to_owned());
    let document = document.rsplit_once(" #").and_then(|(till, number)| Some((till.to_owned(), number.parse().ok()?)));
    let act = match (text(&sent, ACTION), document) {
        ("order", _) => NodeAction::Actor { path, order: name },
        ("put_away_letters", _) => NodeAction::PutAwayLetters,
        ("retry", _) => NodeAction::RetryParked,
        ("put_away", Some((till, sequence))) => NodeAction::PutAwayParked { till, sequence },
        _ => NodeAction::Unknown,
    };
    match order(&page, &node, act, &sent).await {
        Ok(()) => Ok(redirect(&(address(ACTORS, &node) + "&done=yes"))),
        Err(refusal) => shown(&page, &node, Flash::refused(refusal, sent)).await,
    }
}
