//! The list of promotions, and the page of one.

use actix_web::web::{Path, Query};
use domain::promotion::{Condition, Promotion};
use sea_orm::DbErr;
use web::body::FormBody;
use web::forms::{ACTION, FormData, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, Section, redirect};
use web::report::ReportBuilder;
use web::rights::Right;
use web::texts::Localizer;

use super::{EditorPage, PROMOTIONS, ViewerPage, editor, goods, kinds, label, record, refusal, render, results, trial};
use crate::book::{BookRecord, PromotionBook, PublishState};
use crate::explain;

fn kind_text(l10n: &Localizer, what: &str, kind: &str) -> String {
    l10n.tr(&format!("{what}-{}", kind.replace('_', "-")))
}

pub(super) async fn list(page: ViewerPage, query: Query<FormData>) -> HttpResult {
    let l10n = &page.l10n;
    let mut all = record::list::<Promotion>(&page, PROMOTIONS, l10n.tr("all-promotions"), &query).await?;
    all.links.extend(page.link("download", "/api/v1/promotions".to_owned()));
    let table = ReportBuilder::new(kinds::KINDS)
        .text("kind", |(kind, _)| kind_text(l10n, "kind", kind))
        .text("example", |(kind, _)| kind_text(l10n, "example", kind))
        .table();
    let link = |row: usize| Some(format!("{PROMOTIONS}/new?kind={}", kinds::KINDS[row].0));
    let new = Section::new(l10n.tr("new-promotion")).note(l10n.tr("new-note")).table(l10n, &table, "", link);
    let sections = page.may(Right::ChangeCatalogue).then_some(new).into_iter().chain([all]).collect();
    render(&page, &l10n.tr("tab-promotions"), PROMOTIONS, Flash::default(), sections)
}

fn render_new(page: &EditorPage, kind: &str, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let (kind, inputs) = kinds::of(kind).ok_or_else(HttpError::no_such_page)?;
    let mut section = Section::new(kind_text(l10n, "kind", kind)).note(kind_text(l10n, "example", kind));
    section.forms.push(editor::new(l10n, kind, inputs));
    render(page, &l10n.tr("new-promotion"), PROMOTIONS, flash, vec![section])
}

pub(super) async fn new(page: EditorPage, query: Query<FormData>) -> HttpResult {
    render_new(&page, text(&query, "kind"), Flash::default())
}

fn conditions(l10n: &Localizer, condition: &Condition) -> String {
    let part = |part: &Condition| match part.as_check() {
        Some((word, given)) => explain::condition(l10n, word, &given.join(", ")),
        None => explain::condition(l10n, "", &part.to_string()),
    };
    condition.parts().iter().map(part).collect::<Vec<_>>().join("; ")
}

async fn facts(book: &PromotionBook, l10n: &Localizer, promotion: &Promotion) -> Result<Vec<(String, String)>, DbErr> {
    let (kind, inputs, values) = kinds::values(l10n, &promotion.offer);
    let own = &promotion.goods;
    let mut facts = vec![(l10n.tr("column-kind"), kind_text(l10n, "kind", kind))];
    let named = goods::describe(book, l10n, &goods::text(l10n, &own.items, &own.groups, "\n")).await?;
    let named = if own.is_everything() && kind != "kit" { l10n.tr("all-goods") } else { named };
    let except = goods::describe(book, l10n, &goods::text(l10n, &own.except_items, &own.except_groups, "\n")).await?;
    facts.extend([(label(l10n, "goods"), named), (label(l10n, "except"), except)]);
    facts.extend(kinds::facts(book, l10n, inputs, &values).await?);
    facts.extend(promotion.when.iter().map(|when| (l10n.tr("heading-when"), conditions(l10n, when))));
    facts.extend(promotion.issue.iter().map(|issue| (label(l10n, "issue"), conditions(l10n, issue))));
    facts.push((label(l10n, "combine"), editor::combine(l10n, promotion.combine)));
    facts.extend((promotion.priority > 0).then(|| (label(l10n, "priority"), promotion.priority.to_string())));
    let limits = editor::limit_labels(l10n).into_iter().zip(editor::numbers(&promotion.limits));
    facts.extend(limits.filter_map(|(label, limit)| Some((label, l10n.count(limit?)))));
    let flags = [("line_time", promotion.line_time), ("unchecked", promotion.limits.unchecked)];
    facts.extend(flags.into_iter().filter(|(_, is_set)| *is_set).map(|(name, _)| (label(l10n, name), l10n.tr("yes"))));
    facts.retain(|(_, value)| !value.is_empty());
    Ok(facts)
}

async fn render_one(page: &Page<impl Sized, PromotionBook>, id: u32, query: &FormData, mut flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let (promotion, state) =
        record::visible::<Promotion>(page, id).await?.ok_or_else(|| HttpError::other_stores(&page.principal))?;
    let mut about = Section::new(explain::name_of(l10n, id, None));
    about.facts = record::facts(page, &promotion, state, &promotion.stores);
    about.facts.extend(facts(page, l10n, &promotion).await.map_err(HttpError::internal)?);
    about.forms = record::forms(page, PROMOTIONS, &promotion, state, editor::of(l10n, &promotion));
    let mut sections = vec![about];
    // Results and trials tell about other stores too.
    if !page.principal.stores.is_all() {
        return render(page, &promotion.name, PROMOTIONS, flash, sections);
    }
    if state != PublishState::Draft && page.may(Right::ViewSales) {
        sections.extend(results::sections(page, &promotion).await?);
    }
    let tried = trial::section(page, &format!("{PROMOTIONS}/{id}"), Some(&promotion), query, &mut flash).await?;
    // The answer to a trial is what the visitor has come back for.
    sections.insert(if text(query, "basket").is_empty() { 1 } else { 0 }, tried);
    sections.extend(results::coupon_section(page, &promotion));
    sections.push(record::history(page, Promotion::KIND, id).await?);
    render(page, &promotion.name, PROMOTIONS, flash, sections)
}

pub(super) async fn page(page: ViewerPage, id: Path<u32>, query: Query<FormData>) -> HttpResult {
    render_one(&page, *id, &query, record::flash_for(&page.l10n, &query)).await
}

pub(super) async fn act(page: EditorPage, id: Path<u32>, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let id = *id;
    let l10n = &page.l10n;
    let done = match text(&sent, ACTION) {
        "save" => {
            if id > 0 {
                let (known, _) = page.get::<Promotion>(id).await.map_err(|error| refusal(l10n, error))?;
                if let Some(stale) = editor::of(l10n, &known).stale(l10n, &sent) {
                    return render_one(&page, id, &FormData::new(), stale).await;
                }
            }
            let saved = async {
                let promotion = editor::read(&page, l10n, id, &sent).await?;
                page.put(&page.principal.name, promotion, PublishState::Draft)
                    .await
                    .map_err(|error| refusal(l10n, error))
            };
            saved.await.map(|id| format!("{PROMOTIONS}/{id}?done=save"))
        }
        _ => record::act::<Promotion>(&page, PROMOTIONS, id, &sent).await,
    };
    match done {
        Ok(address) => Ok(redirect(&address)),
        Err(refusal) if id == 0 => render_new(&page, text(&sent, "kind"), Flash::refused(refusal, sent.clone())),
        Err(refusal) => render_one(&page, id, &FormData::new(), Flash::refused(refusal, sent)).await,
    }
}
