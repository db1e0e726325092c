//! The list of promotions, and the page of one.

use actix_web::web::{Path, Query};
use domain::promotion::{Condition, Promotion};
use sea_orm::DbErr;
use web::body::Form as Sent;
use web::forms::{ACTION, Filled, text};
use web::page::Page;
use web::refusal::Refusal;
use web::report::Rows;
use web::rights::Right;
use web::sheet::{Section, Told, seen_at};
use web::texts::Words;

use super::{Answer, Editor, PROMOTIONS, Viewer, draw, editor, goods, kinds, label, record, refusal, results, trial};
use crate::book::{Book, Record, State};
use crate::explain;

fn kind_text(words: &Words, what: &str, kind: &str) -> String {
    words.say(&format!("{what}-{}", kind.replace('_', "-")))
}

pub(super) async fn list(page: Viewer, query: Query<Filled>) -> Answer {
    let words = &page.words;
    let mut all = record::list::<Promotion>(&page, PROMOTIONS, words.say("all-promotions"), &query).await?;
    all.links.extend(page.link("download", "/api/v1/promotions".to_owned()));
    let table = Rows::new(kinds::KINDS)
        .text("kind", |(kind, _)| kind_text(words, "kind", kind))
        .text("example", |(kind, _)| kind_text(words, "example", kind))
        .table();
    let link = |row: usize| Some(format!("{PROMOTIONS}/new?kind={}", kinds::KINDS[row].0));
    let new = Section::new(words.say("new-promotion")).note(words.say("new-note")).table(words, &table, "", link);
    let sections = page.may(Right::ChangeCatalogue).then_some(new).into_iter().chain([all]).collect();
    draw(&page, &words.say("tab-promotions"), PROMOTIONS, Told::default(), sections)
}

fn draw_new(page: &Editor, kind: &str, told: Told) -> Answer {
    let (words, (kind, inputs)) = (&page.words, kinds::of(kind).ok_or_else(Refusal::no_such_page)?);
    let mut section = Section::new(kind_text(words, "kind", kind)).note(kind_text(words, "example", kind));
    section.forms.push(editor::new(words, kind, inputs));
    draw(page, &words.say("new-promotion"), PROMOTIONS, told, vec![section])
}

pub(super) async fn new(page: Editor, query: Query<Filled>) -> Answer {
    draw_new(&page, text(&query, "kind"), Told::default())
}

fn conditions(words: &Words, condition: &Condition) -> String {
    let part = |part: &Condition| match part.as_check() {
        Some((word, given)) => explain::condition(words, word, &given.join(", ")),
        None => explain::condition(words, "", &part.to_string()),
    };
    condition.parts().iter().map(part).collect::<Vec<_>>().join("; ")
}

async fn facts(book: &Book, words: &Words, promotion: &Promotion) -> Result<Vec<(String, String)>, DbErr> {
    let ((kind, inputs, values), own) = (kinds::values(words, &promotion.offer), &promotion.goods);
    let mut facts = vec![(words.say("column-kind"), kind_text(words, "kind", kind))];
    let named = goods::shown(book, words, &goods::text(words, &own.items, &own.groups, "\n")).await?;
    let named = if own.is_everything() && kind != "kit" { words.say("all-goods") } else { named };
    let except = goods::shown(book, words, &goods::text(words, &own.except_items, &own.except_groups, "\n")).await?;
    facts.extend([(label(words, "goods"), named), (label(words, "except"), except)]);
    facts.extend(kinds::facts(book, words, inputs, &values).await?);
    facts.extend(promotion.when.iter().map(|when| (words.say("heading-when"), conditions(words, when))));
    facts.extend(promotion.issue.iter().map(|issue| (label(words, "issue"), conditions(words, issue))));
    facts.push((label(words, "combine"), editor::combine(words, promotion.combine)));
    facts.extend((promotion.priority > 0).then(|| (label(words, "priority"), promotion.priority.to_string())));
    let limits = editor::limit_labels(words).into_iter().zip(editor::numbers(&promotion.limits));
    facts.extend(limits.filter_map(|(label, limit)| Some((label, words.count(limit?)))));
    let flags = [("line_time", promotion.line_time), ("unchecked", promotion.limits.unchecked)];
    facts.extend(
        flags.into_iter().filter(|(_, is_set)| *is_set).map(|(name, _)| (label(words, name), words.say("yes"))),
    );
    facts.retain(|(_, value)| !value.is_empty());
    Ok(facts)
}

async fn draw_one(page: &Page<impl Sized, Book>, id: u32, query: &Filled, mut told: Told) -> Answer {
    let words = &page.words;
    let (promotion, state) =
        record::visible::<Promotion>(page, id).await?.ok_or_else(|| Refusal::other_stores(&page.visitor))?;
    let mut about = Section::new(explain::name_of(words, id, None));
    about.facts = record::facts(page, &promotion, state, &promotion.stores);
    about.facts.extend(facts(page, words, &promotion).await.map_err(Refusal::failed)?);
    about.forms = record::forms(page, PROMOTIONS, &promotion, state, editor::of(words, &promotion));
    let mut sections = vec![about];
    // Results and trials tell about other stores too.
    if !page.visitor.stores.is_all() {
        return draw(page, &promotion.name, PROMOTIONS, told, sections);
    }
    if state != State::Draft && page.may(Right::ViewSales) {
        sections.extend(results::sections(page, &promotion).await?);
    }
    let tried = trial::section(page, &format!("{PROMOTIONS}/{id}"), Some(&promotion), query, &mut told).await?;
    // The answer to a trial is what the visitor has come back for.
    sections.insert(if text(query, "basket").is_empty() { 1 } else { 0 }, tried);
    sections.extend(results::coupon_section(page, &promotion));
    sections.push(record::history(page, Promotion::KIND, id).await?);
    draw(page, &promotion.name, PROMOTIONS, told, sections)
}

pub(super) async fn page(page: Viewer, id: Path<u32>, query: Query<Filled>) -> Answer {
    draw_one(&page, *id, &query, record::told(&page.words, &query)).await
}

pub(super) async fn act(page: Editor, id: Path<u32>, Sent(sent): Sent<Filled>) -> Answer {
    let (id, words) = (*id, &page.words);
    let done = match text(&sent, ACTION) {
        "save" => {
            if id > 0 {
                let (known, _) = page.get::<Promotion>(id).await.map_err(|error| refusal(words, error))?;
                if let Some(stale) = editor::of(words, &known).stale(words, &sent) {
                    return draw_one(&page, id, &Filled::new(), stale).await;
                }
            }
            let saved = async {
                let promotion = editor::read(&page, words, id, &sent).await?;
                page.put(&page.visitor.name, promotion, State::Draft).await.map_err(|error| refusal(words, error))
            };
            saved.await.map(|id| format!("{PROMOTIONS}/{id}?done=save"))
        }
        _ => record::act::<Promotion>(&page, PROMOTIONS, id, &sent).await,
    };
    match done {
        Ok(address) => Ok(seen_at(&address)),
        Err(refusal) if id == 0 => draw_new(&page, text(&sent, "kind"), Told::refused(refusal, sent.clone())),
        Err(refusal) => draw_one(&page, id, &Filled::new(), Told::refused(refusal, sent)).await,
    }
}
