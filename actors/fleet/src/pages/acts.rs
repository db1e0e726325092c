//! Orders from the pages: a store administrator's to tills, and an operator's to actors and parked documents.

use actix_web::web::Query;
use web::body::Form as Sent;
use web::forms::{ACTION, Field, Filled, Form, Kind, button, choice, text};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::{OperateNode, OperateTills};
use web::sheet::{Section, Sheet, Told, seen_at};
use web::texts::Words;

use super::{ACTORS, Answer, NODE, address, called, clock_of, draw, find, node, table};
use crate::Fleet;
use crate::view::{Contact, NodeNow};
use crate::wire::{Act, Grid, Refused, store_of};

/// What fits on the narrowest screen of a till.
pub(super) const MESSAGE_CHARS_MAX: usize = 76;
const WHY_CHARS_MAX: usize = 200;

pub(super) fn why(words: &Words) -> Field {
    Field::new("why", words.say("column-why"), Kind::Text)
}

/// A line that somebody typed.
pub(super) fn line<'a>(words: &Words, sent: &'a Filled, name: &str, chars_max: usize) -> Result<&'a str, Refusal> {
    match text(sent, name) {
        text if text.chars().count() > chars_max || text.contains(char::is_control) => {
            Err(Refusal::against_rules(words.with("act-too-long", [("max", chars_max.into())])))
        }
        text => Ok(text),
    }
}

pub(super) fn reason<'a>(words: &Words, sent: &'a Filled) -> Result<&'a str, Refusal> {
    line(words, sent, "why", WHY_CHARS_MAX)
}

pub(super) fn refusal(words: &Words, refused: &Refused) -> Refusal {
    Refusal::conflict(refused.said(words))
}

async fn order<R>(page: &Page<R, Fleet>, node: &str, act: Act, sent: &Filled) -> Result<(), Refusal> {
    let done = page.order(node, act, &page.visitor.name, reason(&page.words, sent)?).await;
    done.map(drop).map_err(|refused| refusal(&page.words, &refused))
}

/// The server above does it. Of a head office's processes, only the one that holds the link can.
async fn send_catalogue(page: &Page<OperateTills, Fleet>, node: &NodeNow, sent: &Filled) -> Result<(), Refusal> {
    let (now, above) = (page.now(), if node.is_till() { store_of(&node.name) } else { "" });
    let mut done = Err(refusal(&page.words, &Refused::new("offline", "")));
    for server in
        now.nodes.iter().filter(|it| !it.is_till() && store_of(&it.name) == above && it.contact == Contact::Online)
    {
        if done.is_err() {
            done = order(page, &server.name, Act::SendCatalogue { node: node.name.clone() }, sent).await;
        }
    }
    done
}

async fn act_at_till(page: &Page<OperateTills, Fleet>, node: &NodeNow, sent: &Filled) -> Result<(), Refusal> {
    let unknown = || refusal(&page.words, &Refused::new("unknown_act", ""));
    let act = match text(sent, ACTION) {
        "send_catalogue" => return send_catalogue(page, node, sent).await,
        _ if !node.is_till() => return Err(unknown()),
        "message" => Act::Message { text: line(&page.words, sent, "text", MESSAGE_CHARS_MAX)?.to_owned() },
        "lock" => Act::Lock,
        "close_shift" => Act::CloseShift { shift: text(sent, "shift").parse().map_err(|_| unknown())? },
        "restart" => Act::Actor { path: "sales/till".to_owned(), order: "restart".to_owned() },
        _ => return Err(unknown()),
    };
    order(page, &node.name, act, sent).await
}

pub(super) async fn at_till(page: Page<OperateTills, Fleet>, Sent(sent): Sent<Filled>) -> Answer {
    let node = find(&page, text(&sent, "node"))?;
    match act_at_till(&page, &node, &sent).await {
        Ok(()) => Ok(seen_at(&(address(NODE, &node.name) + "&done=yes"))),
        Err(refusal) => node::shown(&page, &node.name, Told::refused(refusal, sent)).await,
    }
}

fn forms(words: &Words, node: &str, grid: &Grid) -> Vec<Form> {
    let form = |title: &str, button| Form::post(title, ACTORS, vec![button]).hidden("node", node);
    let press = |act: &'static str| button(act, words.say(&format!("act-{}", act.replace('_', "-"))));
    let among = |name, label, choices| Field::new(name, words.say(label), Kind::Choice(choices));
    let rows = grid.rows.iter().filter(|row| row.len() > 1);
    match grid.title.as_str() {
        _ if grid.rows.is_empty() => Vec::new(),
        "actors" => {
            let orders = ["restart", "start", "stop", "pause", "resume"].map(|it| choice(it, words.word(it)));
            let actors = rows.map(|row| choice(&row[0], &row[0])).collect();
            let fields =
                vec![among("path", "column-actor", actors), among("order", "column-order", orders.into()), why(words)];
            vec![form(&words.say("act-order"), press("order")).fields(fields)]
        }
        "letters" => vec![form("", press("put_away_letters")).note(words.say("act-put-away-letters-note"))],
        "parked" => {
            let mut firsts: Vec<_> = rows.collect();
            firsts.dedup_by_key(|row| &row[0]);
            let firsts = firsts.into_iter().map(|row| format!("{} #{}", row[0], row[1])).map(|it| choice(&it, &it));
            let fields = vec![among("document", "column-document", firsts.collect()), why(words)];
            let put_away = form(&words.say("act-put-away"), press("put_away")).note(words.say("act-put-away-note"));
            vec![form("", press("retry")), put_away.fields(fields)]
        }
        _ => Vec::new(),
    }
}

async fn shown(page: &Page<OperateNode, Fleet>, name: &str, mut told: Told) -> Answer {
    let (words, node) = (&page.words, find(page, name)?);
    let mut grids = page.order(&node.name, Act::Look, "", "").await.unwrap_or_else(|refused| {
        told.refusal.get_or_insert(refusal(words, &refused));
        Vec::new()
    });
    // What needs a decision comes first.
    grids.sort_by_key(|grid| (grid.rows.is_empty(), grid.title != "parked"));
    let section = |grid: &Grid| {
        let mut section = Section::of(table(words, grid, &clock_of(page, name)));
        section.forms = forms(words, name, grid);
        section
    };
    let mut sections: Vec<Section> = grids.iter().map(section).collect();
    sections.iter_mut().take(1).for_each(|first| first.links.push((words.say("go-back"), address(NODE, name))));
    let title = format!("{}: {}", called(words, &page.directory.current(), name), words.say("grid-actors"));
    draw(page, &title, "", Sheet { told, sections, ..Sheet::default() })
}

pub(super) async fn actors(page: Page<OperateNode, Fleet>, query: Query<Filled>) -> Answer {
    let done = (!text(&query, "done").is_empty()).then(|| page.say("act-done"));
    shown(&page, text(&query, "node"), Told::done(done)).await
}

pub(super) async fn at_node(page: Page<OperateNode, Fleet>, Sent(sent): Sent<Filled>) -> Answer {
    let node = find(&page, text(&sent, "node"))?.name;
    let [path, name, document] = ["path", "order", "document"].map(|name| text(&sent, name).to_owned());
    let document = document.rsplit_once(" #").and_then(|(till, number)| Some((till.to_owned(), number.parse().ok()?)));
    let act = match (text(&sent, ACTION), document) {
        ("order", _) => Act::Actor { path, order: name },
        ("put_away_letters", _) => Act::PutAwayLetters,
        ("retry", _) => Act::RetryParked,
        ("put_away", Some((till, sequence))) => Act::PutAwayParked { till, sequence },
        _ => Act::Unknown,
    };
    match order(&page, &node, act, &sent).await {
        Ok(()) => Ok(seen_at(&(address(ACTORS, &node) + "&done=yes"))),
        Err(refusal) => shown(&page, &node, Told::refused(refusal, sent)).await,
    }
}
